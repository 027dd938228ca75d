//! Documents by which mail clients and other servers discover this cluster over HTTPS.

pub mod autoconfig;
pub mod mta_sts;

use mta_sts::OwnPolicy;

/// What the HTTPS port serves of them.
pub struct Documents {
    /// For other mail servers.
    pub policy: OwnPolicy,
    /// For mail clients: see [`autoconfig::document`].
    pub autoconfig: String,
}

impl mail_api::mail::Discovery for Documents {
    fn sts_policy(&self, host: &str) -> Option<String> {
        self.policy.at(host)
    }

    fn autoconfig(&self) -> String {
        self.autoconfig.clone()
    }
}
