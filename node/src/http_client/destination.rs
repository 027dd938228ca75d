//! Where requests may go. Clients and senders of mail choose the URLs, so a request must not reach what only this machine can reach
//! (RFC 8620 section 8.6): the addresses of a host are looked up here, and the connection is made to one that passed.

use crate::dns::{Dns, DnsError};
use crate::limits::HOST_ADDRESSES_MAX;
use ipnet::{IpNet, Ipv4Net, Ipv6Net};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::sync::Arc;

/// IPv4 addresses that are not those of one public host (RFC 6890 section 2.2.2, as IANA's registry has it today).
const NOT_PUBLIC_4: [Ipv4Net; 15] = [
    Ipv4Net::new_assert(Ipv4Addr::new(0, 0, 0, 0), 8),
    Ipv4Net::new_assert(Ipv4Addr::new(10, 0, 0, 0), 8),
    Ipv4Net::new_assert(Ipv4Addr::new(100, 64, 0, 0), 10),
    Ipv4Net::new_assert(Ipv4Addr::new(127, 0, 0, 0), 8),
    Ipv4Net::new_assert(Ipv4Addr::new(169, 254, 0, 0), 16),
    Ipv4Net::new_assert(Ipv4Addr::new(172, 16, 0, 0), 12),
    Ipv4Net::new_assert(Ipv4Addr::new(192, 0, 0, 0), 24),
    Ipv4Net::new_assert(Ipv4Addr::new(192, 0, 2, 0), 24),
    Ipv4Net::new_assert(Ipv4Addr::new(192, 88, 99, 0), 24),
    Ipv4Net::new_assert(Ipv4Addr::new(192, 168, 0, 0), 16),
    Ipv4Net::new_assert(Ipv4Addr::new(198, 18, 0, 0), 15),
    Ipv4Net::new_assert(Ipv4Addr::new(198, 51, 100, 0), 24),
    Ipv4Net::new_assert(Ipv4Addr::new(203, 0, 113, 0), 24),
    // Multicast.
    Ipv4Net::new_assert(Ipv4Addr::new(224, 0, 0, 0), 4),
    Ipv4Net::new_assert(Ipv4Addr::new(240, 0, 0, 0), 4),
];
/// Global unicast addresses. Others are local, multicast, or lead to an IPv4 address (mapped, or translated by NAT64).
const PUBLIC_6: Ipv6Net = Ipv6Net::new_assert(Ipv6Addr::new(0x2000, 0, 0, 0, 0, 0, 0, 0), 3);
/// Among them those that are not of one public host, or lead to an IPv4 address (RFC 6890 section 2.2.3).
const NOT_PUBLIC_6: [Ipv6Net; 4] = [
    // Protocol assignments, with Teredo.
    Ipv6Net::new_assert(Ipv6Addr::new(0x2001, 0, 0, 0, 0, 0, 0, 0), 23),
    Ipv6Net::new_assert(Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 0), 32),
    // 6to4.
    Ipv6Net::new_assert(Ipv6Addr::new(0x2002, 0, 0, 0, 0, 0, 0, 0), 16),
    Ipv6Net::new_assert(Ipv6Addr::new(0x3fff, 0, 0, 0, 0, 0, 0, 0), 20),
];

/// Whether an address is that of a host on the Internet.
pub fn is_public(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => !NOT_PUBLIC_4.iter().any(|network| network.contains(&address)),
        IpAddr::V6(address) => {
            PUBLIC_6.contains(&address) && !NOT_PUBLIC_6.iter().any(|network| network.contains(&address))
        }
    }
}

/// Names and addresses under which the nodes of the cluster are reached now.
pub type Members = Arc<dyn Fn() -> Vec<String> + Send + Sync>;

/// Finds the addresses of other servers. Clones share everything.
#[derive(Clone)]
pub struct Destinations {
    dns: Dns,
    /// Networks that the operator allows, whatever they are.
    allowed: Arc<[IpNet]>,
    members: Members,
}

/// Why there is no address to connect to.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoAddress {
    /// All of the host's addresses are forbidden.
    #[error("the host has no permitted address (see --push-networks)")]
    Forbidden,
    /// They are not known.
    #[error(transparent)]
    Dns(#[from] DnsError),
}

impl Destinations {
    /// `allowed` are networks to which requests may go although they are not public.
    pub fn new(dns: Dns, allowed: &[IpNet], members: Members) -> Destinations {
        Destinations { dns, allowed: allowed.into(), members }
    }

    /// The addresses of a host that may be connected to, at least one.
    ///
    /// # Errors
    /// [`NoAddress`].
    pub async fn addresses(&self, host: &str) -> Result<Vec<IpAddr>, NoAddress> {
        let mut found = match host.parse() {
            Ok(address) => vec![address],
            Err(_) => self.dns.addresses(host).await?,
        };
        let own = self.own_addresses().await;
        found.retain(|address| self.is_allowed(*address) || is_public(*address) && !own.contains(address));
        found.truncate(HOST_ADDRESSES_MAX);
        if found.is_empty() { Err(NoAddress::Forbidden) } else { Ok(found) }
    }

    /// Whether the operator allows the address, whatever it is.
    pub fn is_allowed(&self, address: IpAddr) -> bool {
        self.allowed.iter().any(|network| network.contains(&address.to_canonical()))
    }

    async fn own_addresses(&self) -> Vec<IpAddr> {
        let mut own = Vec::new();
        for member in (self.members)() {
            match member.parse() {
                Ok(address) => own.push(address),
                // The resolver remembers the answer; a name without one leads nowhere.
                Err(_) => own.extend(self.dns.addresses(&member).await.unwrap_or_default()),
            }
        }
        own
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_addresses_of_public_hosts_are_public() {
        let forbidden = [
            "0.0.0.0",
            "0.1.2.3",
            "10.0.0.1",
            "100.64.0.1",
            "100.127.255.255",
            "127.0.0.1",
            "127.9.9.9",
            "169.254.169.254",
            "172.16.0.1",
            "172.31.255.255",
            "192.0.0.8",
            "192.0.2.1",
            "192.88.99.1",
            "192.168.1.1",
            "198.18.0.1",
            "198.19.255.255",
            "198.51.100.7",
            "203.0.113.7",
            "224.0.0.1",
            "239.255.255.255",
            "240.0.0.1",
            "255.255.255.255",
            "::",
            "::1",
            "::ffff:127.0.0.1",
            "::ffff:8.8.8.8",
            "::127.0.0.1",
            "64:ff9b::7f00:1",
            "64:ff9b:1::1",
            "100::1",
            "2001::1",
            "2001:1ff::1",
            "2001:db8::1",
            "2002:7f00:1::1",
            "3fff::1",
            "5f00::1",
            "fc00::1",
            "fd12:3456::1",
            "fe80::1",
            "fec0::1",
            "ff02::1",
        ];
        for text in forbidden {
            assert!(!is_public(text.parse().unwrap()), "{text}");
        }
        for text in
            ["1.1.1.1", "100.63.255.255", "172.32.0.1", "192.0.1.1", "223.255.255.255", "2001:200::1", "2a00:1450::1"]
        {
            assert!(is_public(text.parse().unwrap()), "{text}");
        }
    }

    #[tokio::test]
    async fn the_cluster_itself_is_forbidden_and_allowed_networks_are_not() {
        let dns = Dns::at("127.0.0.1:1".parse().unwrap()).unwrap();
        let members = Arc::new(|| vec!["9.9.9.9".to_owned()]);
        let destinations = Destinations::new(dns, &["10.1.0.0/16".parse().unwrap()], members);
        let host = |host: &'static str| destinations.addresses(host);
        assert_eq!(host("9.9.9.9").await, Err(NoAddress::Forbidden));
        assert_eq!(host("8.8.8.8").await, Ok(vec!["8.8.8.8".parse().unwrap()]));
        assert_eq!(host("10.1.2.3").await, Ok(vec!["10.1.2.3".parse().unwrap()]));
        assert_eq!(host("10.2.2.3").await, Err(NoAddress::Forbidden));
        assert_eq!(host("localhost").await, Err(NoAddress::Forbidden));
    }
}
