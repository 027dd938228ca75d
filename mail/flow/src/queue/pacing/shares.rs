//! This node's part of the limits on mail to a destination, which hold for all nodes together: the limit divided by the nodes that are
//! up, at least 1. Nothing is replicated and no node asks another, so the sum is exact only while all nodes see each other.
//! A source address belongs to one node, which has all of its limit.

use crate::limits::queue::LIMITS_REMEMBERED;
use cluster::runtime::Instant;
use cluster::{Cluster, DirectoryState};
use mail_core::directory::Directory;
use mail_core::directory::routing::{Pattern, Routing};
use model::directory::sending::{self, ALL_SOURCES, CONNECTIONS_DEFAULT, EXCHANGE_PREFIX, SendingLimit, SendingLimits};
use parking_lot::Mutex;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// What this node may do at one destination.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Share {
    /// Deliveries, and so connections, at a time.
    pub deliveries: usize,
    /// The least time between the beginnings of two deliveries.
    pub interval: Duration,
}

/// Knows the share of a destination as the queue names it. Clones share what was read.
#[derive(Clone, Default)]
pub struct Shares {
    source: Option<(Directory, Cluster)>,
    known: Arc<Mutex<Known>>,
    /// The names of this node's source addresses.
    addresses: Arc<[String]>,
}

/// What counts until it is read again; at first the default limit, for one node.
#[derive(Default)]
struct Known {
    limits: SendingLimits,
    /// Whether any limit names MX hosts.
    has_exchange_limits: bool,
    /// Other full nodes that are up.
    others: u32,
    read_at: Option<Instant>,
    /// The state of the directory that has these limits.
    state: Option<DirectoryState>,
}

impl Shares {
    /// Of the limits in this directory, as of the latest [`Self::refresh`].
    pub fn new(directory: Directory, cluster: Cluster) -> Shares {
        Shares { source: Some((directory, cluster)), ..Shares::default() }
    }

    /// For a node that connects from these addresses.
    pub fn coming_from(self, addresses: &[IpAddr]) -> Shares {
        Shares { addresses: addresses.iter().copied().map(sending::source).collect(), ..self }
    }

    /// Of limits that do not change, for one node.
    #[cfg(test)]
    pub(in crate::queue) fn fixed(limits: SendingLimits) -> Shares {
        Shares { known: Arc::new(Mutex::new(Known { limits, ..Known::default() })), ..Shares::default() }
    }

    /// Reads the limits when the directory has changed, and now and then for the number of nodes.
    /// When they cannot be read, those known count. Blocks.
    pub fn refresh(&self) {
        let Some((directory, cluster)) = &self.source else { return };
        let (now, state) = (Instant::now(), directory.state());
        let is_current =
            |known: &Known| known.state == state && known.read_at.is_some_and(|at| now < at + LIMITS_REMEMBERED);
        if is_current(&self.known.lock()) {
            return;
        }
        let limits = directory.with_rows(|rows| SendingLimits::read(rows));
        let limits = limits.map(|limits| with_those_of_providers(limits, &directory.routing()));
        let (peers, witnesses) = (cluster.peers(), cluster.witnesses());
        let full = peers.iter().filter(|peer| !witnesses.contains(&peer.node));
        let others = full.filter(|peer| peer.connected || peer.connects_here).count();
        let mut known = self.known.lock();
        if known.read_at > Some(now) {
            // Another shard has read later rows meanwhile.
            return;
        }
        (known.read_at, known.state, known.others) = (Some(now), state, u32::try_from(others).unwrap_or(u32::MAX));
        match limits {
            Ok(limits) => {
                known.has_exchange_limits = limits.has_exchanges();
                known.limits = limits;
            }
            Err(error) => tracing::warn!(%error, "failed to read outgoing mail limits"),
        }
    }

    /// This node's.
    pub fn of(&self, destination: &str) -> Share {
        let known = self.known.lock();
        share(known.limits.of(destination), known.others.saturating_add(1))
    }

    pub(in crate::queue) fn has_exchange_limits(&self) -> bool {
        self.known.lock().has_exchange_limits
    }

    /// The name of the most specific limit for any of a domain's MX hosts, unless the domain has a limit of its own.
    pub(in crate::queue) fn exchange_limit(&self, domain: &str, exchanges: &[String]) -> Option<String> {
        let mut names = Pattern::matching_hosts(exchanges).into_iter().map(|hosts| format!("{EXCHANGE_PREFIX}{hosts}"));
        let limits = &self.known.lock().limits;
        names.find(|name| limits.own(name).is_some()).filter(|_| limits.own(domain).is_none())
    }

    /// This node's over all destinations; `None` without a limit. The strictest of its addresses counts: a delivery learns its address
    /// only when it connects.
    pub fn of_sources(&self) -> Option<Share> {
        let known = self.known.lock();
        let names = self.addresses.iter().map(|name| (name.as_str(), 1));
        let shares = names.chain([(ALL_SOURCES, known.others.saturating_add(1))]).filter_map(|(name, nodes)| {
            let limit = known.limits.own(name)?;
            Some(share(SendingLimit { connections: limit.connections.or(Some(u32::MAX)), ..limit }, nodes))
        });
        shares.reduce(|one, other| Share {
            deliveries: one.deliveries.min(other.deliveries),
            interval: one.interval.max(other.interval),
        })
    }
}

/// Adds what relay services allow, where the operator has set nothing for the relay.
fn with_those_of_providers(mut limits: SendingLimits, routing: &Routing) -> SendingLimits {
    for (name, allowed) in routing.provider_limits() {
        limits.cap(&name, allowed);
    }
    limits
}

fn share(limit: SendingLimit, nodes: u32) -> Share {
    let part = |limit: u32| (limit / nodes).max(1);
    let per_minute = limit.per_minute.filter(|limit| *limit > 0).map(part);
    Share {
        deliveries: part(limit.connections.unwrap_or(CONNECTIONS_DEFAULT)) as usize,
        interval: per_minute.map_or(Duration::ZERO, |per_minute| Duration::from_secs(60) / per_minute),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_divide_a_limit_and_each_has_at_least_one() {
        let of = |connections, per_minute, nodes| {
            let limit = SendingLimit { connections: Some(connections), per_minute: Some(per_minute) };
            let Share { deliveries, interval } = share(limit, nodes);
            (deliveries, interval.as_secs())
        };
        assert_eq!([of(20, 0, 1), of(20, 0, 3), of(2, 0, 5)], [(20, 0), (6, 0), (1, 0)]);
        assert_eq!([of(9, 60, 1), of(9, 60, 3), of(9, 1, 3)], [(9, 1), (3, 3), (3, 60)]);
    }

    #[test]
    fn a_node_has_the_strictest_limit_of_its_addresses_and_of_its_part_of_all() {
        let mut limits = SendingLimits::default();
        let mut set = |name, connections, per_minute| limits.set(Some(name), SendingLimit { connections, per_minute });
        set("source:192.0.2.1", None, Some(6));
        set("source:192.0.2.2", Some(1), None);
        set(ALL_SOURCES, Some(9), Some(60));
        let shares = Shares::fixed(limits).coming_from(&["192.0.2.1".parse().unwrap()]);
        shares.known.lock().others = 2;
        assert_eq!(shares.of_sources(), Some(Share { deliveries: 3, interval: Duration::from_secs(10) }));
        assert_eq!(Shares::default().of_sources(), None);
    }
}
