//! The clients of login sources.

pub mod ldap;
pub mod oidc;
pub mod pam;

use crate::dns::Dns;
use cluster::Clock;
use mail_api::admin::{Source, SourceOptions};
use mail_logins::sources::{Connector, LoginSource};
use rustls::RootCertStore;
use std::path::PathBuf;
use std::sync::Arc;

/// What the clients need from the node.
pub struct NodeConnector {
    /// The configured resolver.
    pub dns: Dns,
    /// The certificate authorities that the system trusts.
    pub authorities: Arc<RootCertStore>,
    /// For the expiry of tokens and accounts.
    pub clock: Arc<dyn Clock>,
    /// Where the privileged PAM helper listens, if there is one.
    pub pam_socket: PathBuf,
}

impl Connector for NodeConnector {
    fn client(&self, source: &Source) -> Result<Arc<dyn LoginSource>, String> {
        match &source.options {
            SourceOptions::Pam(options) => pam::client(source, options, &self.pam_socket),
            SourceOptions::Ldap(options) => ldap::client(source, options, self),
            SourceOptions::Oidc(options) => oidc::client(source, options, self),
        }
    }
}
