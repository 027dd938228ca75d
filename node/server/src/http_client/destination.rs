//! Where requests may go. Clients and senders of mail choose the URLs, so a request must not reach what only this machine can reach
//! (RFC 8620 section 8.6): the addresses of a host are looked up here, and the connection is made to one that passed.

use crate::dns::{Dns, DnsError};
use crate::limits::HOST_ADDRESSES_MAX;
use ipnet::IpNet;
use mail_core::ip::is_public;
use std::net::IpAddr;
use std::sync::Arc;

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
        let mut found = self.dns.addresses_or_literal(host).await?;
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
