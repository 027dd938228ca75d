//! How long a node may count on its claim of a queue message.

use super::pacing::destinations::LOCAL;
use crate::limits::queue::{
    LEASE_MARGIN, LEASE_MS, LEASE_RENEWAL, LOCAL_LEASE_MARGIN, LOCAL_LEASE_MS, LOCAL_LEASE_RENEWAL,
};
use std::time::Duration;

/// See the module. A simulation, whose runs last seconds, has shorter ones.
#[derive(Clone, Copy, Debug)]
pub struct ClaimTerms {
    /// How long a claim holds.
    pub length_ms: u64,
    /// How often it is renewed.
    pub renewal: Duration,
    /// With less than this left a node stops sending.
    pub margin: Duration,
}

impl Default for ClaimTerms {
    fn default() -> Self {
        ClaimTerms { length_ms: LEASE_MS, renewal: LEASE_RENEWAL, margin: LEASE_MARGIN }
    }
}

impl ClaimTerms {
    /// The terms for a message whose first destination is this one: [`LOCAL`] when all recipients have mailboxes here.
    pub(super) fn of(self, destination: &str) -> ClaimTerms {
        if destination != LOCAL {
            return self;
        }
        ClaimTerms {
            length_ms: self.length_ms.min(LOCAL_LEASE_MS),
            renewal: self.renewal.min(LOCAL_LEASE_RENEWAL),
            margin: self.margin.min(LOCAL_LEASE_MARGIN),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mail_for_mailboxes_here_waits_seconds_for_a_dead_node_and_other_mail_minutes() {
        let terms = ClaimTerms::default();
        assert_eq!(terms.of("example.net").length_ms, LEASE_MS);
        let local = terms.of(LOCAL);
        assert_eq!(local.length_ms, LOCAL_LEASE_MS);
        // Two chances to renew a claim before its margin.
        assert!(2 * local.renewal + local.margin < Duration::from_millis(local.length_ms));
    }
}
