//! The I/O behind [`mail_operations::acme`]: the client of the CA, the DNS, and the responses to challenges.

mod authority;
mod challenges;
mod name_service;
mod session;
mod transport;

pub use challenges::Responder;
pub use {authority::Client, name_service::Names};

use crate::limits::acme::CONFIGURE_RETRY_INTERVAL;
use mail_api::admin::AcmeOptions;
use mail_operations::acme::Acme;

/// Stores the options of `--acme`, as soon as the cluster has a quorum.
pub async fn turn_on(acme: Acme, options: AcmeOptions) {
    loop {
        match acme.turn_on(options.clone(), false).await {
            Ok(status) => return tracing::info!(directory = status.directory, "ACME is on"),
            Err(error) if error.is_refusal() => {
                return tracing::error!(error = error.text, "the ACME options were rejected");
            }
            Err(_) => {}
        }
        tokio::time::sleep(CONFIGURE_RETRY_INTERVAL).await;
    }
}
