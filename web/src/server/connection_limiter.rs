//! Places for connections. There is always one for a newcomer: the oldest connection of the network that has the most
//! loses its own. Requests here are answered in milliseconds, so the oldest is an idle one, as a rule of a flood.

use super::proxies::Proxies;
use crate::limits::Bounds;
use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::oneshot;

/// All places of one port. Clones share them.
#[derive(Clone)]
pub struct Places {
    pools: Arc<[Mutex<Pool>; 2]>,
    bounds: Bounds,
    proxies: Proxies,
}

/// One connection's place, given back when dropped.
pub struct Place {
    pools: Arc<[Mutex<Pool>; 2]>,
    network: IpAddr,
    number: u64,
    /// Ends when the connection has to make room.
    pub lost: oneshot::Receiver<()>,
}

#[derive(Default)]
struct Pool {
    /// Connections by network, each list from the oldest on.
    networks: HashMap<IpAddr, VecDeque<Held>>,
    count: usize,
    next: u64,
}

struct Held {
    number: u64,
    /// Dropped to take the place away.
    _taken: oneshot::Sender<()>,
}

impl Places {
    /// So many places. A proxy may have all of them: many clients are behind it.
    pub fn new(bounds: Bounds, proxies: Proxies) -> Places {
        Places { pools: Arc::default(), bounds, proxies }
    }

    /// A place for a connection from `peer`; another connection may lose its own.
    pub fn take(&self, peer: IpAddr) -> Place {
        let network = network_of(peer);
        let (taken, lost) = oneshot::channel();
        let Bounds { connections_max, local_connections_max, connections_per_network_max, .. } = self.bounds;
        let max = if network.is_loopback() { local_connections_max } else { connections_max };
        let own_max = if self.proxies.has(peer) { max } else { connections_per_network_max };
        let number = pool(&self.pools, network).add(network, taken, (max, own_max));
        Place { pools: self.pools.clone(), network, number, lost }
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        pool(&self.pools, self.network).remove(self.network, self.number);
    }
}

/// This machine has a pool of its own.
fn pool(pools: &[Mutex<Pool>; 2], network: IpAddr) -> MutexGuard<'_, Pool> {
    let [others, local] = pools;
    let pool = if network.is_loopback() { local } else { others };
    pool.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Pool {
    fn add(&mut self, network: IpAddr, taken: oneshot::Sender<()>, (max, per_network): (usize, usize)) -> u64 {
        let own = self.networks.get(&network).map_or(0, VecDeque::len);
        if own >= per_network.min(max) {
            self.evict(network);
        } else if self.count >= max {
            // At most `max` networks are looked at.
            let largest = self.networks.iter().max_by_key(|(_, held)| held.len()).map(|(network, _)| *network);
            largest.into_iter().for_each(|network| self.evict(network));
        }
        self.next += 1;
        self.count += 1;
        self.networks.entry(network).or_default().push_back(Held { number: self.next, _taken: taken });
        self.next
    }

    fn evict(&mut self, network: IpAddr) {
        if let Some(oldest) = self.networks.get(&network).and_then(|held| held.front()) {
            let number = oldest.number;
            self.remove(network, number);
        }
    }

    /// Nothing happens when it was taken away already.
    fn remove(&mut self, network: IpAddr, number: u64) {
        let Some(held) = self.networks.get_mut(&network) else { return };
        if let Ok(at) = held.binary_search_by_key(&number, |held| held.number) {
            held.remove(at);
            self.count -= 1;
        }
        if held.is_empty() {
            self.networks.remove(&network);
        }
    }
}

/// One machine owns all of an IPv6 /64.
fn network_of(peer: IpAddr) -> IpAddr {
    match peer.to_canonical() {
        IpAddr::V6(peer) if !peer.is_loopback() => IpAddr::V6(Ipv6Addr::from_bits(peer.to_bits() >> 64 << 64)),
        peer => peer,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::CHECKS;

    fn address(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    fn is_lost(place: &mut Place) -> bool {
        place.lost.try_recv() == Err(oneshot::error::TryRecvError::Closed)
    }

    #[test]
    fn a_network_that_has_its_share_makes_room_for_itself() {
        let places = Places::new(CHECKS, Proxies::default());
        let mut flood: Vec<_> = (0..CHECKS.connections_per_network_max)
            .map(|host| places.take(address(&format!("2001:db8::{host:x}"))))
            .collect();
        let mut other = places.take(address("2001:db8:0:1::1"));
        let mut more = places.take(address("2001:db8::ffff"));
        assert!(is_lost(&mut flood[0]) && !is_lost(&mut flood[1]) && !is_lost(&mut other) && !is_lost(&mut more));
        drop(flood.swap_remove(0));
        drop((flood, other, more));
        let [others, local] = &*places.pools;
        assert!(others.lock().unwrap().networks.is_empty() && local.lock().unwrap().networks.is_empty());
        assert_eq!(others.lock().unwrap().count, 0);
    }

    #[test]
    fn when_all_are_taken_the_largest_network_loses_one_and_this_machine_none() {
        let places = Places::new(CHECKS, Proxies::default());
        let mut local = places.take(address("127.0.0.1"));
        let mut check = places.take(address("192.0.2.1"));
        let mut flood = Vec::new();
        for host in 0..20 {
            flood.extend(
                (0..CHECKS.connections_per_network_max).map(|_| places.take(address(&format!("198.51.100.{host}")))),
            );
        }
        let kept = flood.iter_mut().filter_map(|place| (!is_lost(place)).then_some(())).count();
        assert_eq!(kept, CHECKS.connections_max - 1);
        assert!(!is_lost(&mut check) && !is_lost(&mut local));
    }
}
