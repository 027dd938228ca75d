//! The gateway of the container in which this node runs. Docker's proxy connects from it on behalf of outside clients.

use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;

/// `None` outside Docker and Podman. Blocks.
pub fn of_container() -> Option<IpAddr> {
    ["/.dockerenv", "/run/.containerenv"].iter().find(|marker| Path::new(marker).exists())?;
    default_gateway(&std::fs::read_to_string("/proc/net/route").ok()?)
}

fn default_gateway(routes: &str) -> Option<IpAddr> {
    routes.lines().find_map(|line| {
        // Interface, destination, gateway. The kernel prints the bytes of an address as a native integer.
        let [_, "00000000", gateway, ..] = Vec::from_iter(line.split_whitespace())[..] else { return None };
        Some(IpAddr::V4(Ipv4Addr::from(u32::from_str_radix(gateway, 16).ok()?.to_ne_bytes())))
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_gateway_is_that_of_the_default_route() {
        let gateway = u32::from_ne_bytes([172, 17, 0, 1]);
        let routes =
            format!("Iface\tDestination\tGateway\neth0\t000011AC\t00000000\neth0\t00000000\t{gateway:08X}\t3\n");
        assert_eq!(super::default_gateway(&routes), "172.17.0.1".parse().ok());
    }
}
