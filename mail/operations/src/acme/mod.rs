//! Certificates by ACME (RFC 8555), one for each name. The directory's leader orders them; every step is a row, so that
//! any node answers challenges and serves the result, and the next leader resumes an order.
//!
//! ```text
//! scheduler → attempt → precheck, order → outside (CA, DNS)
//! commands, listing → snapshot, timing → rows
//! ```

mod attempt;
mod commands;
mod configuration;
mod fallback;
mod listing;
mod order;
mod outside;
mod precheck;
mod rows;
mod scheduler;
mod snapshot;
mod timing;

pub use configuration::{Configuration, check_directory_url};
pub use fallback::Fallback;
pub use listing::expiry_warning;
pub use outside::{Authority, CaError, NameService, OrderStatus, Polled, RenewalWindow, Session};
pub use rows::{Account, Key, Keys, Validity, keys};

use cluster::live::Live;
use cluster::{Clock, Cluster};
use mail_core::directory::Directory;
use model::directory::registry;
use model::directory::view;
use std::sync::Arc;

/// One node's part in ordering certificates.
#[derive(Clone)]
pub struct Acme {
    /// Takes proposals.
    pub cluster: Cluster,
    /// This node's replica of the rows.
    pub directory: Directory,
    /// The wall clock.
    pub clock: Arc<dyn Clock>,
    /// The CA.
    pub authority: Arc<dyn Authority>,
    /// The DNS.
    pub dns: Arc<dyn NameService>,
    /// The common name of the balancer.
    pub public_hostname: Live<Option<String>>,
}

impl Acme {
    /// The key authorization for the token of an open challenge (RFC 8555 section 8.3).
    pub async fn challenge_by_token(&self, token: &str) -> Option<String> {
        self.catch_up_with_challenges().await;
        let open = self.read(|rows| registry::ACME_CHALLENGE.all(rows)).await.ok()?;
        open.into_values().find(|authorization| authorization.split('.').next() == Some(token))
    }

    /// The key authorization of a name's open challenge (RFC 8737).
    pub async fn challenge_by_name(&self, name: &str) -> Option<String> {
        self.catch_up_with_challenges().await;
        let row = registry::ACME_CHALLENGE.of(name);
        self.read(move |rows| view::setting(rows, &row)).await.ok()?
    }

    /// The CA may be faster than replication. Without a quorum, the local rows are still the best answer.
    async fn catch_up_with_challenges(&self) {
        if !faults::planted(faults::Fault::ChallengeReadsStale) {
            self.directory.catch_up().await;
        }
    }
}
