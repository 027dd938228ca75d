//! Wires ACME to this machine's DNS and HTTPS client.

use super::BootError;
use super::protocols::{not_started, resolver};
use crate::acme::{Client, Names};
use crate::config::Config;
use crate::dns::Authoritative;
use cluster::Cluster;
use mail::directory::Directory;
use mail::settings::Settings;
use mail_operations::acme::Acme;
use std::sync::Arc;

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
