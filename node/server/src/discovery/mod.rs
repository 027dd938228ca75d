//! Documents by which mail clients and other servers discover this cluster over HTTPS.

pub mod autoconfig;
pub mod mta_sts;
pub mod servers;

use crate::context::Services;
use mail_api::admin::ListenerItem;
use mail_api::servers::Servers;
use mta_sts::OwnPolicy;

/// What the HTTPS port serves of them.
pub struct Documents {
    /// For other mail servers.
    pub policy: OwnPolicy,
    /// Has the host name for mail clients.
    pub services: Services,
    /// Has their ports.
    pub listeners: Vec<ListenerItem>,
}

impl mail_api::mail::Discovery for Documents {
    fn sts_policy(&self, host: &str) -> Option<String> {
        self.policy.at(host)
    }

    fn autoconfig(&self) -> String {
        autoconfig::document(&self.servers())
    }

    fn servers(&self) -> Servers {
        servers::of(&self.services, &self.listeners)
    }
}
