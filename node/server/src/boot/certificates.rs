//! Where certificates come from: this machine's files, and ACME with its DNS and HTTPS client.

use super::BootError;
use super::protocols::{not_started, resolver};
use crate::acme::{Client, Names};
use crate::admin::obstacle;
use crate::config::Config;
use crate::context::Services;
use crate::dns::Authoritative;
use crate::limits::acme::{ADMISSION_DELAY, READINESS_POLL_INTERVAL, READINESS_WAIT_MAX};
use crate::tls::self_signed::{self, Sharing};
use crate::tls::{CertificateFiles, TlsError};
use cluster::Cluster;
use futures::FutureExt;
use mail_core::directory::Directory;
use mail_core::runner::Scope;
use mail_core::settings::Settings;
use mail_operations::acme::Acme;
use std::sync::Arc;
use tokio::time::{sleep, timeout};

/// The operator's certificate, else the self-signed one in the data directory.
pub fn files(config: &Config) -> Result<CertificateFiles, TlsError> {
    match &config.certificate {
        Some(files) => Ok(files.clone()),
        None => self_signed::prepare(&config.data, &config.hostname),
    }
}

/// Without a certificate of the operator, shows the same one as the other nodes of this host name.
pub async fn share_self_signed(services: &Services, files: &CertificateFiles) {
    let Services { config, acme, tls, runner, .. } = services;
    if config.certificate.is_some() {
        return;
    }

    let hostname = config.hostname.clone();
    let sharing = Sharing { acme: acme.clone(), tls: tls.clone(), files: files.clone(), hostname };
    if let Err(error) = sharing.adopt_known().await {
        tracing::warn!(%error, "failed to adopt the cluster's self-signed certificate");
    }
    runner.serve("fallback-certificate", Scope::Node, sharing, Sharing::run);
}

pub fn service(
    config: &Config,
    cluster: &Cluster,
    directory: &Directory,
    settings: &Settings,
) -> Result<Acme, BootError> {
    let dns = resolver(config)?;
    Ok(Acme {
        cluster: cluster.clone(),
        directory: directory.clone(),
        clock: cluster.clock(),
        authority: Arc::new(Client::new(dns.clone())),
        dns: Arc::new(Names(Authoritative::new(dns).map_err(not_started)?)),
        public_hostname: settings.live(|values| values.public_hostname.clone()),
    })
}

/// A balancer turns the CA away until it has seen a node ready, and failed validations count against rate limits.
pub fn start_ordering(services: &Services) {
    let node = services.clone();
    let reachable = async move {
        let has_public_name = node.settings.current().public_hostname.is_some();
        if has_public_name || !node.config.proxy_protocol_from.is_empty() {
            admission(|| obstacle(&node).is_none()).await;
        }
    };
    services.acme.start(&services.runner, reachable.boxed().shared());
}

async fn admission(is_ready: impl Fn() -> bool) {
    let readiness = async move {
        while !is_ready() {
            sleep(READINESS_POLL_INTERVAL).await;
        }
    };
    let _ = timeout(READINESS_WAIT_MAX, readiness).await;
    sleep(ADMISSION_DELAY).await;
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::Instant;

    #[tokio::test(start_paused = true)]
    async fn orders_wait_for_readiness_and_the_balancer_but_not_for_ever() {
        let ready_at = Instant::now() + READINESS_WAIT_MAX / 2;
        admission(|| Instant::now() >= ready_at).await;
        assert!(Instant::now() >= ready_at + ADMISSION_DELAY);

        assert!(timeout(2 * READINESS_WAIT_MAX, admission(|| false)).await.is_ok());
    }
}
