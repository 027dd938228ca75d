//! The gateway of the container in which this node runs. Docker's proxy connects from it on behalf of outside clients.
//!
//! With `-p 25:25` on a network without IPv6, every sender on IPv6 appears as 172.17.0.1. Such mail fails SPF and
//! escapes block lists. Only the arrival of such mail shows how ports are published.

use crate::limits::GATEWAY_FINDING_LIFETIME;
use mail_core::health::{Finding, Kind, Level};
use parking_lot::Mutex;
use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;
use std::sync::Arc;
use tokio::time::Instant;

/// Notices mail from the gateway. Clones share what was seen.
#[derive(Clone, Default)]
pub struct ContainerGateway {
    address: Option<IpAddr>,
    last_mail: Arc<Mutex<Option<Instant>>>,
}

impl ContainerGateway {
    /// That of this process. Blocks.
    pub fn find() -> ContainerGateway {
        ContainerGateway { address: of_container(), ..ContainerGateway::default() }
    }

    /// A stranger has sent a message to port 25.
    pub fn note_mail(&self, peer: IpAddr) {
        if self.address == Some(peer.to_canonical()) {
            *self.last_mail.lock() = Some(Instant::now());
        }
    }

    /// It causes no alert, because the host's own programs connect from the gateway too.
    pub fn finding(&self, node: &str) -> Option<Finding> {
        self.last_mail.lock().filter(|at| at.elapsed() < GATEWAY_FINDING_LIFETIME)?;
        let text = format!(
            "{node}: port 25 has received mail from the container's gateway {}, which hides the sender's address: \
             such mail skips block lists, and goes to Junk if its DMARC policy needs SPF",
            self.address?
        );
        let remedy = "unless the host itself sent it, publish the ports on IPv4 only (-p 0.0.0.0:25:25), or give the \
                      container's network IPv6";
        Some(Finding::new(Kind::Other, Level::Warning, node, text).remedy(remedy))
    }
}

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
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn mail_from_the_gateway_is_a_finding_for_a_while() {
        let gateway = ContainerGateway { address: "172.17.0.1".parse().ok(), ..ContainerGateway::default() };
        gateway.note_mail("172.17.0.3".parse().unwrap());
        assert_eq!(gateway.finding("a"), None);

        gateway.note_mail("::ffff:172.17.0.1".parse().unwrap());
        assert!(gateway.finding("a").unwrap().text.contains("gateway 172.17.0.1"));

        tokio::time::sleep(GATEWAY_FINDING_LIFETIME).await;
        assert_eq!(gateway.finding("a"), None);
    }

    #[test]
    fn the_gateway_is_that_of_the_default_route() {
        let gateway = u32::from_ne_bytes([172, 17, 0, 1]);
        let routes =
            format!("Iface\tDestination\tGateway\neth0\t000011AC\t00000000\neth0\t00000000\t{gateway:08X}\t3\n");
        assert_eq!(default_gateway(&routes), "172.17.0.1".parse().ok());
    }
}
