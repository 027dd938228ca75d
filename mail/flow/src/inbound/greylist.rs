//! Greylisting (RFC 6647): a host that nobody has heard of is asked to come back with its message, which servers do and
//! most spam programs do not. Pure but for its lock: the time is an argument. What it learns is told to the other nodes
//! in notices and forgotten at a restart.

use crate::limits::inbound::{
    GREYLIST_EARLIEST_MS, GREYLIST_LATEST_MS, GREYLIST_NEWS_MAX, GREYLIST_ORIGIN_LIFETIME_MS, GREYLIST_ORIGINS_MAX,
    GREYLIST_TOLD_AGAIN_MS, GREYLIST_TRIES_MAX,
};
use hmac::{Hmac, KeyInit as _, Mac as _};
use mail_core::peer_messages::Broadcast;
use mail_logins::auth::logins::{Key, address_of, network_of};
use model::{ReadError, UnixMillis, codec};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;

/// The memory of a node. Clones share it.
#[derive(Clone)]
pub struct Greylist {
    key: Hmac<Sha256>,
    earliest_ms: u64,
    state: Arc<Mutex<State>>,
}

/// What a host is known by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin<'a> {
    /// Its network: large senders come back from another address.
    Network(IpAddr),
    /// The domain that lets it send: the largest come back from another network.
    Domain(&'a str),
}

struct State {
    /// When a message was first tried.
    tries: Times,
    /// When an origin that had come back last sent something.
    origins: Times,
    news: News,
}

/// What nodes tell each other: keys with their times in `State`.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct News {
    tries: Vec<(Key, UnixMillis)>,
    origins: Vec<(Key, UnixMillis)>,
}

impl Greylist {
    /// Remembers under keys made of `secret`, which is the cluster's.
    pub fn new(secret: &[u8; 32]) -> Greylist {
        let state = State {
            tries: Times::new(GREYLIST_TRIES_MAX),
            origins: Times::new(GREYLIST_ORIGINS_MAX),
            news: News::default(),
        };
        let key = Hmac::new_from_slice(secret).expect("HMAC takes keys of any length");
        Greylist { key, earliest_ms: GREYLIST_EARLIEST_MS, state: Arc::new(Mutex::new(state)) }
    }

    /// The same, with another wait than [`GREYLIST_EARLIEST_MS`].
    pub fn waiting(self, earliest_ms: u64) -> Greylist {
        Greylist { earliest_ms, ..self }
    }

    /// Whether an origin has come back within the last weeks.
    pub fn knows(&self, origin: Origin<'_>, now: UnixMillis) -> bool {
        let (key, mut state) = (self.origin(origin), self.state.lock());
        let Some(last) = state.origins.get(key).filter(|last| now.saturating_sub(*last) < GREYLIST_ORIGIN_LIFETIME_MS)
        else {
            return false;
        };
        if now.saturating_sub(last) > GREYLIST_TOLD_AGAIN_MS {
            state.admit(key, now);
        }
        true
    }

    /// An unknown origin tries to send. Whether it has come back for this message, and is known from now on.
    pub fn has_come_back(&self, origin: Origin<'_>, sender: &str, recipient: &str, now: UnixMillis) -> bool {
        let origin = self.origin(origin);
        let message = self.name(&[b"message", &origin.bytes(), sender.as_bytes(), recipient.as_bytes()]);
        let mut state = self.state.lock();
        let waited = state.tries.get(message).map(|first| now.saturating_sub(first));
        match waited.filter(|waited| *waited <= GREYLIST_LATEST_MS) {
            Some(waited) if waited >= self.earliest_ms => {
                state.admit(origin, now);
                true
            }
            Some(_) => false,
            None => {
                state.tries.set(message, now);
                push(&mut state.news.tries, (message, now));
                false
            }
        }
    }

    /// What the other nodes have not been told, as a notice.
    pub fn take_news(&self) -> Option<Vec<u8>> {
        let news = std::mem::take(&mut self.state.lock().news);
        (news != News::default()).then(|| codec::encode_as(Broadcast::Greylist.tag(), &news))
    }

    /// A notice of another node, whose clock may differ.
    ///
    /// # Errors
    /// When the bytes are of another kind.
    pub fn hear(&self, notice: &[u8], now: UnixMillis) -> Result<(), ReadError> {
        let news: News = codec::decode_as(Broadcast::Greylist.tag(), notice)?;
        let mut state = self.state.lock();
        for (message, first) in news.tries.into_iter().take(GREYLIST_NEWS_MAX) {
            let known = state.tries.get(message).filter(|known| now.saturating_sub(*known) <= GREYLIST_LATEST_MS);
            state.tries.set(message, known.unwrap_or(first).min(first).min(now));
        }
        for (origin, last) in news.origins.into_iter().take(GREYLIST_NEWS_MAX) {
            let known = state.origins.get(origin).unwrap_or_default();
            state.origins.set(origin, known.max(last.min(now)));
        }
        Ok(())
    }

    fn origin(&self, origin: Origin<'_>) -> Key {
        match origin {
            // RFC 6647 section 5: blocks of addresses, here /24 and /64. Addresses of this machine are none.
            Origin::Network(address) => {
                let network = if address.is_ipv4() { network_of(address) } else { address_of(address) };
                self.name(&[b"network", &network.map(Key::bytes).unwrap_or_default()])
            }
            Origin::Domain(domain) => self.name(&[b"domain", domain.as_bytes()]),
        }
    }

    /// Neither memory nor notices name people.
    fn name(&self, parts: &[&[u8]]) -> Key {
        let mut context = self.key.clone();
        for part in parts {
            context.update(&(part.len() as u64).to_be_bytes());
            context.update(part);
        }
        let mut name = [0; 16];
        name.iter_mut().zip(context.finalize().into_bytes()).for_each(|(to, from)| *to = from);
        Key::from_bytes(name)
    }
}

impl State {
    fn admit(&mut self, origin: Key, now: UnixMillis) {
        self.origins.set(origin, now);
        push(&mut self.news.origins, (origin, now));
    }
}

/// What does not fit is not told: the other nodes delay that once more.
fn push(news: &mut Vec<(Key, UnixMillis)>, one: (Key, UnixMillis)) {
    if news.len() < GREYLIST_NEWS_MAX {
        news.push(one);
    }
}

/// Times by key. When half of the places are taken since the last time, those that were not set or read meanwhile are
/// forgotten.
struct Times {
    recent: HashMap<Key, UnixMillis>,
    older: HashMap<Key, UnixMillis>,
    half: usize,
}

impl Times {
    fn new(places: usize) -> Times {
        Times { recent: HashMap::new(), older: HashMap::new(), half: places / 2 }
    }

    fn get(&mut self, key: Key) -> Option<UnixMillis> {
        match self.recent.get(&key) {
            Some(at) => Some(*at),
            None => self.older.remove(&key).inspect(|at| self.set(key, *at)),
        }
    }

    fn set(&mut self, key: Key, at: UnixMillis) {
        if self.recent.len() >= self.half && !self.recent.contains_key(&key) {
            self.older = std::mem::take(&mut self.recent);
        }
        self.recent.insert(key, at);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: UnixMillis = 1_800_000_000_000;

    fn network(address: &str) -> Origin<'static> {
        Origin::Network(address.parse().unwrap())
    }

    #[test]
    fn a_host_that_comes_back_in_time_is_known_for_weeks_with_its_network() {
        let greylist = Greylist::new(&[1; 32]);
        let tries =
            |from: &str, sender: &str, now| greylist.has_come_back(network(from), sender, "ann@example.org", now);
        assert!(
            !tries("192.0.2.1", "a@x.test", NOW) && !tries("192.0.2.1", "a@x.test", NOW + GREYLIST_EARLIEST_MS - 1)
        );
        assert!(!tries("192.0.2.1", "b@x.test", NOW + GREYLIST_EARLIEST_MS), "another message");
        assert!(!tries("198.51.100.1", "a@x.test", NOW + GREYLIST_EARLIEST_MS), "another network");
        assert!(!greylist.knows(network("192.0.2.1"), NOW));
        let back = NOW + GREYLIST_EARLIEST_MS;
        assert!(tries("192.0.2.200", "a@x.test", back));
        assert!(greylist.knows(network("192.0.2.3"), back) && !greylist.knows(network("192.0.3.1"), back));
        let end = back + GREYLIST_ORIGIN_LIFETIME_MS;
        assert!(
            greylist.knows(network("192.0.2.3"), end - 1) && greylist.knows(network("192.0.2.3"), end),
            "it is in use"
        );
        assert!(!greylist.knows(network("192.0.2.3"), end + GREYLIST_ORIGIN_LIFETIME_MS));
        let late = NOW + 2 * GREYLIST_LATEST_MS;
        assert!(
            !tries("198.51.100.1", "a@x.test", late) && tries("198.51.100.1", "a@x.test", late + GREYLIST_EARLIEST_MS)
        );
    }

    #[test]
    fn a_host_may_come_back_to_another_node() {
        let [one, other] = [(); 2].map(|()| Greylist::new(&[1; 32]));
        let domain = Origin::Domain("x.test");
        assert!(!one.has_come_back(domain, "", "ann@example.org", NOW));
        other.hear(&one.take_news().unwrap(), NOW + 1).unwrap();
        assert_eq!(one.take_news(), None);
        assert!(other.has_come_back(domain, "", "ann@example.org", NOW + GREYLIST_EARLIEST_MS));
        one.hear(&other.take_news().unwrap(), NOW).unwrap();
        assert!(one.knows(domain, NOW) && !one.knows(Origin::Domain("y.test"), NOW));
        assert!(one.hear(b"\x03garbage", NOW).is_err());
    }

    #[test]
    fn keys_are_the_same_in_every_release() {
        let key = Greylist::new(&[1; 32]).origin(Origin::Domain("x.test"));
        assert_eq!(model::hex::encode(&key.bytes()), "283a58010e657a769f0934147321a183");
    }

    #[test]
    fn the_memory_is_bounded_and_keeps_what_is_used() {
        let (mut times, key) = (Times::new(10), |number: u8| Key::from_bytes([number; 16]));
        times.set(key(0), 7);
        for number in 1..=255 {
            times.set(key(number), 1);
            assert_eq!(times.get(key(0)), Some(7));
            assert!(times.recent.len() <= 5 && times.older.len() <= 5);
        }
        assert_eq!((times.get(key(255)), times.get(key(1))), (Some(1), None));
    }
}
