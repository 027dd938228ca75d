//! Where certificates come from: this machine's files, and ACME with its DNS and HTTPS client.

use super::BootError;
use super::protocols::{not_started, resolver};
use crate::acme::{Client, Names};
use crate::config::Config;
use crate::dns::Authoritative;
use crate::tls::{self, CertificateFiles, TlsError};
use cluster::Cluster;
use mail::directory::Directory;
use mail::settings::Settings;
use mail_operations::acme::Acme;
use std::sync::Arc;

/// The operator's certificate, else the one in the data directory, made at the first start.
pub fn files(config: &Config) -> Result<CertificateFiles, TlsError> {
    if let Some(files) = &config.certificate {
        return Ok(files.clone());
    }
    let directory = config.data.join("tls");
    let files = CertificateFiles {
        certificate: directory.join("self-signed.pem"),
        private_key: directory.join("self-signed.key"),
    };
    if files.modified().contains(&None) {
        tls::write_self_signed(&files, &self_signed_names(config))?;
    }
    Ok(files)
}

fn self_signed_names(config: &Config) -> Vec<String> {
    let mut names = vec![config.hostname.clone()];
    if config.hostname != "localhost" {
        names.push("localhost".to_owned());
    }
    names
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
