//! Lookups that see a new record at once. A resolver caches a name's absence for up to hours, so the zone's own servers
//! are asked first. Nothing is validated: the answers decide when to act, never whom to trust.

use super::{Dns, DnsError, name, plain};
use crate::limits::acme::{ALIASES_MAX, DIRECT_QUERY_TIMEOUT, DIRECT_QUERY_TRIES_MAX, ZONE_SERVERS_MAX};
use futures::future::join_all;
use hickory_resolver::proto::op::{Message, Query, ResponseCode};
use hickory_resolver::proto::rr::{Name, RData, RecordType};
use protocols_auth::tlsa::Tlsa;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use tokio::net::UdpSocket;

/// RFC 1035 section 2.3.4.
const UDP_BYTES_MAX: usize = 512;

/// Asks authoritative servers, and the resolver when they do not answer. A negative answer is an empty list.
pub struct Authoritative {
    /// Finds the servers.
    pub resolver: Dns,
    uncached: Dns,
}

impl Authoritative {
    /// # Errors
    /// When the resolver cannot be made.
    pub fn new(resolver: Dns) -> Result<Authoritative, DnsError> {
        let uncached = Dns { servers: Arc::new(resolver.servers.uncached()?), validator: None };
        Ok(Authoritative { resolver, uncached })
    }

    /// The A and AAAA records of a host.
    ///
    /// # Errors
    /// When either lookup fails.
    pub async fn addresses(&self, host: &str) -> Result<Vec<IpAddr>, DnsError> {
        let (four, six) = futures::join!(self.records(host, RecordType::A), self.records(host, RecordType::AAAA));
        Ok(four?.iter().chain(&six?).filter_map(RData::ip_addr).collect())
    }

    /// For each CAA record the CA that it allows, if it is an `issue` property.
    ///
    /// # Errors
    /// When the lookup fails.
    pub async fn caa(&self, domain: &str) -> Result<Vec<Option<String>>, DnsError> {
        Ok(self.records(domain, RecordType::CAA).await?.iter().map(super::issuer).collect())
    }

    /// Cached records count first, because senders may still have them too. A cached absence does not.
    ///
    /// # Errors
    /// When the lookup fails.
    pub async fn tlsa(&self, at: &str) -> Result<Vec<Tlsa>, DnsError> {
        match self.resolver.unvalidated_tlsa(at).await {
            Ok(cached) if !cached.is_empty() => Ok(cached),
            _ => Ok(self.records(at, RecordType::TLSA).await?.iter().filter_map(super::dnssec::tlsa).collect()),
        }
    }

    async fn records(&self, at: &str, kind: RecordType) -> Result<Vec<RData>, DnsError> {
        Ok(self.follow(at, kind).await?.1)
    }

    /// The name at the end of all aliases, and its records.
    pub(super) async fn follow(&self, at: &str, kind: RecordType) -> Result<(Name, Vec<RData>), DnsError> {
        let mut owner = name(at)?;
        for _ in 0..ALIASES_MAX {
            let records = self.lookup(&owner, kind).await?;
            let Some(RData::CNAME(alias)) = records.first() else { return Ok((owner, records)) };
            owner = alias.0.clone();
        }
        Err(DnsError::Trouble("too many CNAME records".to_owned()))
    }

    async fn lookup(&self, owner: &Name, kind: RecordType) -> Result<Vec<RData>, DnsError> {
        for server in self.servers(owner).await.into_iter().take(DIRECT_QUERY_TRIES_MAX) {
            if let Some(records) = ask(server, owner, kind).await {
                return Ok(records);
            }
        }
        match self.uncached.records(owner, kind).await {
            Err(DnsError::NoSuchName | DnsError::NoRecord) => Ok(Vec::new()),
            found => found,
        }
    }

    /// The servers of the closest zone below the top level. The name itself is not looked up, so that the resolver does
    /// not cache its absence; if it is a zone of its own, its parent's servers give no authoritative answer.
    pub(super) async fn servers(&self, owner: &Name) -> Vec<IpAddr> {
        for labels in (2..owner.num_labels().max(3)).rev() {
            let records = match self.resolver.records(&owner.trim_to(labels.into()), RecordType::NS).await {
                Ok(records) => records,
                Err(DnsError::NoSuchName | DnsError::NoRecord) => continue,
                Err(_) => break,
            };
            let host = |data: &RData| if let RData::NS(server) = data { Some(plain(&server.0)) } else { None };
            let hosts: Vec<String> = records.iter().filter_map(host).take(ZONE_SERVERS_MAX).collect();
            let found = join_all(hosts.iter().map(|host| self.resolver.addresses(host))).await;
            return found.into_iter().flatten().flatten().collect();
        }
        Vec::new()
    }
}

pub(super) fn query(owner: &Name, kind: RecordType) -> Message {
    let mut message = Message::query();
    message.add_query(Query::query(owner.clone(), kind));
    message
}

/// The records or the alias at a name; `None` without a complete, authoritative answer.
pub(super) async fn ask(server: IpAddr, owner: &Name, kind: RecordType) -> Option<Vec<RData>> {
    let any = if server.is_ipv4() { IpAddr::from(Ipv4Addr::UNSPECIFIED) } else { Ipv6Addr::UNSPECIFIED.into() };
    let (socket, request) = (UdpSocket::bind(SocketAddr::new(any, 0)).await.ok()?, query(owner, kind));
    socket.connect(SocketAddr::new(server, 53)).await.ok()?;
    socket.send(&request.to_vec().ok()?).await.ok()?;
    let mut buffer = [0; UDP_BYTES_MAX];
    let length = tokio::time::timeout(DIRECT_QUERY_TIMEOUT, socket.recv(&mut buffer)).await.ok()?.ok()?;
    let Message { metadata, answers, .. } = Message::from_vec(&buffer[..length]).ok()?;
    let is_clear = matches!(metadata.response_code, ResponseCode::NoError | ResponseCode::NXDomain);
    let records = answers.into_iter().filter(|record| record.name == *owner).map(|record| record.data);
    (metadata.id == request.id && metadata.authoritative && !metadata.truncation && is_clear).then(|| records.collect())
}
