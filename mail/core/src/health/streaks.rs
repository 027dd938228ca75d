//! Notices a milter or relay that greets, and so passes its probe, but fails on all real mail.

use super::{Finding, Kind, Level};
use crate::limits::health::{STREAK_FAILURES_MIN, STREAK_LIFETIME};
use cluster::runtime::Instant;
use parking_lot::Mutex;
use std::sync::Arc;

/// The failures since each service last worked. Clones share them.
#[derive(Clone, Default)]
pub struct Streaks(Arc<Mutex<Vec<Streak>>>);

/// What is counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Service {
    /// It broke off, timed out or violated the protocol.
    Milter,
    /// It refused or deferred a message for all recipients.
    Relay,
}

struct Streak {
    service: Service,
    address: String,
    failures: u64,
    last_at: Instant,
    last_reason: String,
}

impl Streaks {
    /// Counts a failure.
    pub fn failed(&self, service: Service, address: &str, reason: String) {
        let mut all = self.0.lock();
        all.retain(Streak::is_recent);
        let known = all.iter().position(|streak| streak.service == service && streak.address == address);
        let failures = known.map_or(0, |index| all.remove(index).failures) + 1;
        let address = address.to_owned();
        all.push(Streak { service, address, failures, last_at: Instant::now(), last_reason: reason });
    }

    /// Ends a streak.
    pub fn worked(&self, service: Service, address: &dyn ToString) {
        self.0.lock().retain(|streak| streak.service != service || streak.address != address.to_string());
    }

    /// Ends the streaks that would be findings of this kind, because the settings have changed.
    pub fn forget(&self, kind: Kind) {
        self.0.lock().retain(|streak| streak.kind() != kind);
    }

    /// Only warnings: a few odd messages in a row can cause one.
    pub fn findings(&self, node: &str) -> Vec<Finding> {
        let all = self.0.lock();
        let long = all.iter().filter(|streak| streak.failures >= STREAK_FAILURES_MIN && streak.is_recent());
        long.map(|streak| streak.finding(node)).collect()
    }
}

impl Streak {
    fn is_recent(&self) -> bool {
        self.last_at.elapsed() < STREAK_LIFETIME
    }

    fn kind(&self) -> Kind {
        match self.service {
            Service::Milter => Kind::Milter,
            Service::Relay => Kind::RelayDown,
        }
    }

    fn finding(&self, node: &str) -> Finding {
        let Streak { address, failures, last_reason, .. } = self;
        let (text, remedy) = match self.service {
            Service::Milter => (
                format!("the milter {address} has failed on the last {failures} messages of {node}: {last_reason}"),
                "see its log, or correct the setting milter",
            ),
            Service::Relay => (
                format!("the relay {address} has refused the last {failures} attempts of {node}: {last_reason}"),
                "let the relay accept this node, or check the settings relay and route",
            ),
        };
        Finding::new(self.kind(), Level::Warning, node, text).remedy(remedy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_streak_is_a_finding_until_a_success_or_its_lifetime_ends_it() {
        let streaks = Streaks::default();
        let fail = |times| (0..times).for_each(|_| streaks.failed(Service::Relay, "r:25", "554 no".to_owned()));
        fail(STREAK_FAILURES_MIN - 1);
        streaks.worked(Service::Relay, &"r:25");
        fail(STREAK_FAILURES_MIN - 1);
        assert!(streaks.findings("a").is_empty());
        fail(1);
        streaks.worked(Service::Relay, &"other:25");
        assert_eq!(streaks.findings("a")[0].text, "the relay r:25 has refused the last 5 attempts of a: 554 no");
        cluster::runtime::sleep(STREAK_LIFETIME).await;
        assert!(streaks.findings("a").is_empty());
    }
}
