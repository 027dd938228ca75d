//! The addresses of this machine, read from /proc without sending a packet.

use crate::config::{Config, Service};
use std::net::{IpAddr, Ipv6Addr};

/// `IFA_F_TEMPORARY` and `IFA_F_DEPRECATED`: such an address does not last.
const SHORT_LIVED: u32 = 0x21;

/// The addresses on which the node takes SMTP, sorted. Blocks.
pub fn local_addresses(config: &Config) -> Vec<IpAddr> {
    let read = |path| std::fs::read_to_string(path).unwrap_or_default();
    let interfaces = parse(&read("/proc/net/fib_trie"), &read("/proc/net/if_inet6"));
    let mut addresses = Vec::new();
    for bound in config.listeners.get(&Service::Smtp).into_iter().flatten() {
        if bound.ip().is_unspecified() {
            addresses.extend(interfaces.iter().filter(|address| address.is_ipv4() || bound.is_ipv6()));
        } else {
            addresses.push(bound.ip());
        }
    }
    addresses.sort_unstable();
    addresses.dedup();
    addresses
}

fn parse(fib_trie: &str, if_inet6: &str) -> Vec<IpAddr> {
    let (mut addresses, mut leaf) = (Vec::new(), None);
    for line in fib_trie.lines().map(str::trim) {
        if let Some(address) = line.strip_prefix("|-- ") {
            leaf = address.parse::<IpAddr>().ok();
        } else if line == "/32 host LOCAL" {
            addresses.extend(leaf.filter(|address| !address.is_loopback()));
        }
    }
    addresses.extend(if_inet6.lines().filter_map(|line| {
        // Address, interface, prefix length, scope (0 is global), flags, name.
        let [address, _, _, "00", flags, _] = Vec::from_iter(line.split_whitespace())[..] else { return None };
        let address = Ipv6Addr::from(u128::from_str_radix(address, 16).ok()?);
        (u32::from_str_radix(flags, 16).ok()? & SHORT_LIVED == 0).then_some(IpAddr::V6(address))
    }));
    addresses
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_lasting_addresses_of_global_scope_count() {
        let four = "  |-- 127.0.0.1\n   /32 host LOCAL\n  |-- 192.0.2.7\n   /32 link UNICAST\n   /32 host LOCAL\n  \
                    |-- 192.0.2.255\n   /32 link BROADCAST\n";
        let six = "fe800000000000000000000000000001 02 40 20 80  eth0\n\
                   20010db8000000000000000000000001 02 40 00 80  eth0\n\
                   20010db8000000000000000000000002 02 40 00 01  eth0\n";
        assert_eq!(format!("{:?}", super::parse(four, six)), "[192.0.2.7, 2001:db8::1]");
    }
}
