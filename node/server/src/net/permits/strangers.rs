//! The sessions of a pool that have not logged in: how many of each address and network, and whose place a newcomer gets.

use super::{PoolBounds, Refused};
use crate::limits::sessions::{CONNECTIONS_COUNTED_MAX, CONNECTIONS_RULE};
use mail_logins::auth::logins::{Counters, Key, address_of, network_of};
use std::collections::{BTreeSet, HashMap};
use std::net::IpAddr;
use tokio_util::sync::CancellationToken;

/// See the module. Times are milliseconds of any monotonic clock.
pub(super) struct Strangers {
    next: u64,
    /// Connections that ended without a login, by address.
    lately: Counters,
    all: HashMap<u64, Stranger>,
    by_address: HashMap<Key, usize>,
    /// Numbers rise, so the oldest is the first.
    by_network: HashMap<Option<Key>, BTreeSet<u64>>,
}

struct Stranger {
    /// `None` on this machine, and before a balancer has said for whom it speaks.
    address: Option<Key>,
    network: Option<Key>,
    displaced: CancellationToken,
    kept: bool,
}

impl Strangers {
    pub(super) fn new() -> Strangers {
        Strangers {
            next: 0,
            lately: Counters::new(CONNECTIONS_RULE, CONNECTIONS_COUNTED_MAX),
            all: HashMap::new(),
            by_address: HashMap::new(),
            by_network: HashMap::new(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.all.len()
    }

    /// Counts one more connection of `peer`, if it is allowed.
    pub(super) fn admit(&mut self, bounds: &PoolBounds, peer: Option<IpAddr>, now: u64) -> Result<(), Refused> {
        let (address, network) = (peer.and_then(address_of), peer.and_then(network_of));
        if address.is_some_and(|address| self.lately.is_full(address, now)) {
            return Err(Refused::TooOftenFromAddress);
        }
        if address.is_some_and(|address| self.by_address.get(&address).is_some_and(|n| *n >= bounds.per_address_max)) {
            return Err(Refused::TooManyFromAddress);
        }
        if network.is_some() && self.of_network(network) >= bounds.per_network_max {
            return Err(Refused::TooManyFromNetwork);
        }
        if let Some(address) = address {
            self.lately.add(address, 1, now);
        }
        Ok(())
    }

    /// A session logs in; whether it was there.
    pub(super) fn log_in(&mut self, number: u64, now: u64) -> bool {
        let stranger = self.take(number);
        if let Some(address) = stranger.as_ref().and_then(|stranger| stranger.address) {
            self.lately.forgive(address, now);
        }
        stranger.is_some()
    }

    /// Gives its number.
    pub(super) fn add(&mut self, peer: Option<IpAddr>, displaced: CancellationToken) -> u64 {
        self.next += 1;
        let (address, network) = (peer.and_then(address_of), peer.and_then(network_of));
        self.put(self.next, Stranger { address, network, displaced, kept: false });
        self.next
    }

    /// The client of a balancer is known now.
    pub(super) fn count(&mut self, number: u64, peer: IpAddr) {
        if let Some(stranger) = self.take(number) {
            self.put(number, Stranger { address: address_of(peer), network: network_of(peer), ..stranger });
        }
    }

    /// Whether it was there.
    pub(super) fn remove(&mut self, number: u64) -> bool {
        self.take(number).is_some()
    }

    pub(super) fn keep(&mut self, number: u64, kept: bool) {
        if let Some(stranger) = self.all.get_mut(&number) {
            stranger.kept = kept;
        }
    }

    /// Ends the oldest session of the network that has the most, if it has more than that of `newcomer` would have.
    pub(super) fn displace_for(&mut self, newcomer: Option<IpAddr>) -> bool {
        let own = self.of_network(newcomer.and_then(network_of));
        let largest = self.by_network.iter().max_by_key(|(_, numbers)| numbers.len());
        let Some((_, numbers)) = largest.filter(|(_, numbers)| numbers.len() > own + 1) else { return false };
        let may_go = |number: &u64| self.all.get(number).is_some_and(|stranger| !stranger.kept);
        let Some(number) = numbers.iter().copied().find(may_go) else { return false };
        if let Some(stranger) = self.take(number) {
            stranger.displaced.cancel();
        }
        true
    }

    fn of_network(&self, network: Option<Key>) -> usize {
        self.by_network.get(&network).map_or(0, BTreeSet::len)
    }

    fn put(&mut self, number: u64, stranger: Stranger) {
        if let Some(address) = stranger.address {
            *self.by_address.entry(address).or_insert(0) += 1;
        }
        self.by_network.entry(stranger.network).or_default().insert(number);
        self.all.insert(number, stranger);
    }

    fn take(&mut self, number: u64) -> Option<Stranger> {
        let stranger = self.all.remove(&number)?;
        if let Some(address) = stranger.address {
            match self.by_address.get_mut(&address) {
                Some(count) if *count > 1 => *count -= 1,
                _ => {
                    self.by_address.remove(&address);
                }
            }
        }
        if let Some(numbers) = self.by_network.get_mut(&stranger.network) {
            numbers.remove(&number);
            if numbers.is_empty() {
                self.by_network.remove(&stranger.network);
            }
        }
        Some(stranger)
    }
}
