//! Under which keys a peer's failures are counted: its address, its network, and with an account.

use hmac::{Hmac, KeyInit as _, Mac};
use protocols_base::sasl::Password;
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use std::net::IpAddr;

/// Names what is counted; 16 bytes that are the same on every node of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Key([u8; 16]);

impl Key {
    /// The bytes, for the file of known networks.
    pub fn bytes(self) -> [u8; 16] {
        self.0
    }

    /// A key from its bytes.
    pub fn from_bytes(bytes: [u8; 16]) -> Key {
        Key(bytes)
    }
}

/// A peer's address as it is counted: an IPv4 address, or the /64 of an IPv6 one, since one machine has all of that.
/// `None` on this machine: a webmail or proxy there speaks for many.
pub fn address(peer: IpAddr) -> Option<Key> {
    prefix(peer, 32, 64)
}

/// A peer's network: the /24 of an IPv4 address, the /56 of an IPv6 one. `None` on this machine.
pub fn network(peer: IpAddr) -> Option<Key> {
    prefix(peer, 24, 56)
}

fn prefix(peer: IpAddr, v4_bits: u32, v6_bits: u32) -> Option<Key> {
    let bits = match peer.to_canonical() {
        peer if peer.is_loopback() => return None,
        IpAddr::V4(peer) => peer.to_ipv6_mapped().to_bits() & mask(96 + v4_bits),
        IpAddr::V6(peer) => peer.to_bits() & mask(v6_bits),
    };
    Some(Key(bits.to_be_bytes()))
}

fn mask(bits: u32) -> u128 {
    u128::MAX.checked_shl(128 - bits).unwrap_or(0)
}

/// A password that is tried. It is another guess once the account has another password.
#[derive(Clone, Copy)]
pub struct Guess<'a> {
    /// What the client has sent.
    pub password: &'a Password,
    /// The hash of the account's password; empty without one.
    pub stored: &'a str,
}

/// Makes keys of names under a secret of the cluster, so that neither memory nor file nor messages name accounts.
#[derive(Clone)]
pub struct Namer(pub [u8; 32]);

impl Namer {
    /// An account name, existing or not.
    pub fn account(&self, name: &str) -> Key {
        self.key(&[b"account\0", name.as_bytes()])
    }

    /// An account in a peer's network, for what is known.
    pub fn account_in_network(&self, name: &str, peer: IpAddr) -> Key {
        self.pair(b"network\0", name, network(peer))
    }

    /// An account at a peer's address.
    pub fn account_at_address(&self, name: &str, peer: IpAddr) -> Key {
        self.pair(b"address\0", name, address(peer))
    }

    /// A guess for an account at a peer's address.
    pub fn guess(&self, name: &str, peer: IpAddr, Guess { password, stored }: Guess<'_>) -> Key {
        let at_address = self.account_at_address(name, peer).bytes();
        self.key(&[b"guess\0", &at_address, stored.as_bytes(), b"\0", password.as_bytes()])
    }

    fn pair(&self, purpose: &[u8], name: &str, place: Option<Key>) -> Key {
        let place = place.map_or([0; 16], Key::bytes);
        self.key(&[purpose, &place, name.as_bytes()])
    }

    fn key(&self, parts: &[&[u8]]) -> Key {
        let mut key = [0; 16];
        // HMAC takes keys of any length; the error type exists for other MACs.
        if let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(&self.0) {
            parts.iter().for_each(|part| mac.update(part));
            key.iter_mut().zip(mac.finalize().into_bytes()).for_each(|(to, from)| *to = from);
        }
        Key(key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn peer(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    #[test]
    fn addresses_and_networks_are_cut_where_one_customer_ends() {
        let same = |of: fn(IpAddr) -> Option<Key>, one: &str, other: &str| of(peer(one)) == of(peer(other));
        assert!(same(address, "192.0.2.1", "::ffff:192.0.2.1") && !same(address, "192.0.2.1", "192.0.2.2"));
        assert!(same(network, "192.0.2.1", "192.0.2.254") && !same(network, "192.0.2.1", "192.0.3.1"));
        assert!(same(address, "2001:db8::1", "2001:db8::ffff:1") && !same(address, "2001:db8::1", "2001:db8:0:1::1"));
        assert!(same(network, "2001:db8:0:1::1", "2001:db8:0:ff::1"));
        assert!(!same(network, "2001:db8:0:ff::1", "2001:db8:0:100::1"));
        assert_eq!((address(peer("127.0.0.1")), network(peer("::1"))), (None, None));
    }

    #[test]
    fn keys_of_names_differ_by_purpose_and_secret() {
        let namer = Namer([1; 32]);
        let keys = [
            namer.account("ann@example.org"),
            namer.account_in_network("ann@example.org", peer("192.0.2.1")),
            namer.account_at_address("ann@example.org", peer("192.0.2.1")),
            namer.account("bob@example.org"),
            Namer([2; 32]).account("ann@example.org"),
        ];
        let unique: std::collections::BTreeSet<Key> = keys.into_iter().collect();
        assert_eq!(unique.len(), keys.len());
    }
}
