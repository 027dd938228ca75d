//! Notices a milter or relay that greets, and so passes its probe, but fails on all real mail; MX hosts that
//! refuse all mail of this node; and private clients whose mail goes to Junk.

use super::{Finding, Kind, Level};
use crate::limits::health::{BLOCK_LIFETIME, STREAK_FAILURES_MIN, STREAK_LIFETIME, STREAKS_MAX};
use cluster::runtime::Instant;
use parking_lot::Mutex;
use std::net::IpAddr;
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
    /// MX hosts refused a message by policy. Their address is a pattern of `mx:` rules.
    Exchanges,
    /// An untrusted client with a private address failed DMARC. The reason is the author's domain.
    PrivateClient,
}

/// The last attempt that MX hosts refused.
pub struct Block {
    /// The recipients' domain.
    pub domain: String,
    /// This node's address in that connection.
    pub source: Option<IpAddr>,
}

struct Streak {
    service: Service,
    address: String,
    failures: u64,
    last_at: Instant,
    last_reason: String,
    block: Option<Block>,
}

impl Streaks {
    /// Counts a failure.
    pub fn failed(&self, service: Service, address: &str, reason: String) {
        self.count(service, address, reason, None);
    }

    /// Counts a failure of [`Service::Exchanges`].
    pub fn blocked(&self, hosts: &str, block: Block, reason: String) {
        self.count(Service::Exchanges, hosts, reason, Some(block));
    }

    fn count(&self, service: Service, address: &str, reason: String, block: Option<Block>) {
        let mut all = self.0.lock();
        all.retain(Streak::is_recent);
        let known = all.iter().position(|streak| streak.service == service && streak.address == address);
        let failures = known.map_or(0, |index| all.remove(index).failures) + 1;
        if all.len() >= STREAKS_MAX {
            all.remove(0);
        }
        // A reply may have several lines.
        let last_reason = Vec::from_iter(reason.split_whitespace()).join(" ");
        let address = address.to_owned();
        all.push(Streak { service, address, failures, last_at: Instant::now(), last_reason, block });
    }

    /// Ends a streak.
    pub fn worked(&self, service: Service, address: &dyn ToString) {
        self.0.lock().retain(|streak| streak.service != service || streak.address != address.to_string());
    }

    /// Ends the streaks that would be findings of this kind, except for the services that the settings still name.
    pub fn forget(&self, kind: Kind, kept: &[String]) {
        self.0.lock().retain(|streak| streak.kind() != kind || kept.contains(&streak.address));
    }

    /// Ends the streaks of the MX hosts for which `is_avoided` holds: a pattern of theirs, and their last domain.
    pub fn forget_blocks(&self, is_avoided: impl Fn(&str, &str) -> bool) {
        let is_over =
            |streak: &Streak| streak.block.as_ref().is_some_and(|last| is_avoided(&streak.address, &last.domain));
        self.0.lock().retain(|streak| !is_over(streak));
    }

    /// Ends the streaks of the private clients that the settings have come to name.
    pub fn forget_clients(&self, is_named: impl Fn(IpAddr) -> bool) {
        let is_over = |streak: &Streak| {
            streak.service == Service::PrivateClient && streak.address.parse::<IpAddr>().is_ok_and(&is_named)
        };
        self.0.lock().retain(|streak| !is_over(streak));
    }

    /// Only warnings: a few odd messages in a row can cause one.
    pub fn findings(&self, node: &str) -> Vec<Finding> {
        let all = self.0.lock();
        let long = all.iter().filter(|streak| streak.is_long() && streak.is_recent());
        long.map(|streak| streak.finding(node)).collect()
    }
}

impl Streak {
    /// A device may send one message a day, and nobody looks for it in Junk.
    fn is_long(&self) -> bool {
        self.failures >= STREAK_FAILURES_MIN || self.service == Service::PrivateClient
    }

    fn is_recent(&self) -> bool {
        let is_rare = self.block.is_some() || self.service == Service::PrivateClient;
        self.last_at.elapsed() < if is_rare { BLOCK_LIFETIME } else { STREAK_LIFETIME }
    }

    fn kind(&self) -> Kind {
        match self.service {
            Service::Milter => Kind::Milter,
            Service::Relay => Kind::RelayDown,
            Service::Exchanges => Kind::Blocked,
            Service::PrivateClient => Kind::Other,
        }
    }

    fn finding(&self, node: &str) -> Finding {
        let Streak { address, failures, last_reason, .. } = self;
        let (text, remedy) = match self.service {
            Service::Milter => (
                format!("the milter {address} has failed on the last {failures} messages of {node}: {last_reason}"),
                "see its log, or correct the setting milter".to_owned(),
            ),
            Service::Relay => (
                format!("the relay {address} has refused the last {failures} attempts of {node}: {last_reason}"),
                "let the relay accept this node, or check the settings relay and route".to_owned(),
            ),
            Service::PrivateClient => (
                format!("{node}: mail of the private client {address} went to Junk: it fails DMARC for {last_reason}"),
                "if it is your own device, let it log in or add it to the setting trusted-network; a mail server \
                 belongs in gateway-network; never list a proxy or NAT gateway, which must pass on the sender's address"
                    .to_owned(),
            ),
            Service::Exchanges => {
                let domain = self.block.as_ref().map_or("", |block| &block.domain);
                let source = self.block.as_ref().and_then(|block| block.source);
                let source = source.map(|source| format!(" from {source}")).unwrap_or_default();
                (
                    format!(
                        "the MX hosts of {domain} ({address}) have refused the last {failures} attempts of \
                         {node}{source}: {last_reason}"
                    ),
                    format!(
                        "ask them to unblock the address, or send their mail through a relay: mailnode route add \
                         'mx:{address}=HOST:587', with its login in route-login and its SPF term in relay-spf"
                    ),
                )
            }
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
