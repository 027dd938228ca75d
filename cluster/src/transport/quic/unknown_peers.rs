//! Nodes that have a certificate of this cluster and are not in its directory. Only a member issues one, so a node that
//! keeps meeting them has a directory from before they joined (I19). Nodes of another cluster are counted likewise.

use crate::limits::{UNKNOWN_PEER_FORGOTTEN_AFTER, UNKNOWN_PEER_REPORTED_AFTER};
use crate::runtime::Instant;
use model::limits::NODES_MAX;
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};

/// When each was first and last seen.
#[derive(Default)]
pub struct UnknownPeers(BTreeMap<IpAddr, (Instant, Instant)>);

impl UnknownPeers {
    pub fn record(&mut self, from: SocketAddr, now: Instant) {
        let address = from.ip().to_canonical();
        self.0.retain(|_, (_, last)| now < *last + UNKNOWN_PEER_FORGOTTEN_AFTER);
        if self.0.len() < NODES_MAX || self.0.contains_key(&address) {
            self.0.entry(address).or_insert((now, now)).1 = now;
        }
    }

    /// Those that are still seen.
    pub fn current(&self, now: Instant) -> BTreeSet<IpAddr> {
        let current = self.0.iter().filter(|(_, (_, last))| now < *last + UNKNOWN_PEER_FORGOTTEN_AFTER);
        current.map(|(address, _)| *address).collect()
    }

    /// Those that are still seen, for longer than the news of a join takes.
    pub fn persistent(&self, now: Instant) -> BTreeSet<IpAddr> {
        let persists = |(first, last): (Instant, Instant)| {
            last >= first + UNKNOWN_PEER_REPORTED_AFTER && now < last + UNKNOWN_PEER_FORGOTTEN_AFTER
        };
        self.0.iter().filter(|(_, times)| persists(**times)).map(|(address, _)| *address).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn an_unknown_peer_is_reported_only_while_it_keeps_connecting() {
        let (mut unknown_peers, address, start) =
            (UnknownPeers::default(), IpAddr::from([192, 0, 2, 4]), Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        let end = UNKNOWN_PEER_REPORTED_AFTER.as_secs();
        for second in 0..=end {
            assert_eq!(unknown_peers.persistent(at(second)), [].into());
            unknown_peers.record((address, 7025).into(), at(second));
        }
        assert_eq!(unknown_peers.persistent(at(end + 1)), [address].into());
        assert_eq!(unknown_peers.persistent(at(end) + UNKNOWN_PEER_FORGOTTEN_AFTER), [].into());
    }
}
