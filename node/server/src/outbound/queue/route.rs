//! The hosts of a next hop: its relay, else the MX hosts of its domain.
//! Answers hosts in the order to try them, and addresses of a host; connects to nothing.

use super::connection::Peer;
use super::sources::Families;
use super::tls_policy::{Demand, Records};
use crate::dns::{Dns, DnsError, Exchange};
use crate::limits::HOST_ADDRESSES_MAX;
use cluster::live::Live;
use mail_core::directory::routing::Endpoint;
use mail_core::hold_reason::RelayFault;
use mail_core::ids;
use mail_flow::queue::NextHop;
use mail_flow::queue::result::Obstacle;
use protocols_auth::authentication::{Answer, Question};
use protocols_auth::tlsa::TlsaRecords;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

/// A host to hand mail to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NextHost {
    /// Name, an address in text form, or `unix:` and a path.
    pub name: String,
    /// TCP port; 0 for a Unix socket.
    pub port: u16,
    /// Whether the domain itself, by DNSSEC, says that this is its host: then the host's TLSA records count.
    pub is_signed: bool,
}

/// Finds the way. Clones share the resolver.
#[derive(Clone)]
pub struct Router {
    dns: Dns,
    hostname: String,
    /// The other names under which the cluster may be an MX host.
    cluster_names: Live<Vec<String>>,
    port: u16,
    families: Families,
}

impl Router {
    /// `hostname` is this node's own, so that it is never its own next host; `port` is where MX hosts listen: 25.
    pub fn new(dns: Dns, hostname: &str, port: u16) -> Self {
        let hostname = hostname.to_ascii_lowercase();
        Router { dns, hostname, cluster_names: Live::default(), port, families: Families::Both }
    }

    /// The same, in a cluster with these host names: as a backup MX it sends only to hosts better than all of them.
    #[must_use]
    pub fn among(self, cluster_names: Live<Vec<String>>) -> Router {
        Router { cluster_names, ..self }
    }

    /// The same, for connections from these addresses: only their families are used.
    #[must_use]
    pub fn coming_from(self, sources: &[IpAddr]) -> Router {
        Router { families: Families::of(sources), ..self }
    }

    /// The address families in which mail is sent.
    pub fn families(&self) -> Families {
        self.families
    }

    /// The hosts to try for a domain, best first, at least one; those of equal preference in random order.
    ///
    /// # Errors
    /// The obstacle for every recipient in that domain.
    pub async fn hosts(&self, hop: &NextHop) -> Result<Vec<NextHost>, Obstacle> {
        if let Some(relay) = &hop.relay {
            let (name, port) = match &relay.address {
                Endpoint::Tcp(address) => (address.host.clone(), address.port),
                Endpoint::Unix(_) => (relay.address.to_string(), 0),
            };
            return Ok(vec![NextHost { name, port, is_signed: false }]);
        }
        let domain = hop.domain.as_str();
        if let Some(address) = literal(domain) {
            return Ok(vec![NextHost { name: address.to_string(), port: self.port, is_signed: false }]);
        }
        let exchanges = self.dns.exchanges(domain).await.map_err(|error| no_exchange(domain, &error))?;
        let mut own = if hop.is_downstream { self.cluster_names.get() } else { Vec::new() };
        own.push(self.hostname.clone());
        let hosts = spread(before_ourselves(exchanges, &own), draw);
        if hosts.is_empty() {
            // RFC 5321 section 5.1: the best host is this one, yet the domain is not local.
            return Err(loops(domain));
        }
        let host =
            |exchange: Exchange| NextHost { name: exchange.host, port: self.port, is_signed: exchange.is_signed };
        Ok(hosts.into_iter().map(host).collect())
    }

    /// The names of a domain's MX hosts; none if the DNS says that it has none.
    ///
    /// # Errors
    /// When they cannot be known now.
    pub async fn exchanges(&self, domain: &str) -> Result<Vec<String>, Obstacle> {
        if literal(domain).is_some() {
            return Ok(Vec::new());
        }
        match self.dns.exchanges(domain).await {
            Ok(exchanges) => Ok(exchanges.into_iter().map(|exchange| exchange.host).collect()),
            Err(error @ (DnsError::Bogus | DnsError::Trouble(_))) => Err(no_exchange(domain, &error)),
            Err(_) => Ok(Vec::new()),
        }
    }

    /// What the host's TLSA records demand of the way to it; `None` when it has none.
    ///
    /// # Errors
    /// When they cannot be known: the host must not be used then (RFC 7672 section 2.1.2).
    pub async fn tlsa(&self, domain: &str, host: &NextHost) -> Result<Option<Demand>, DnsError> {
        if !host.is_signed {
            return Ok(None);
        }
        let found = self.dns.tlsa(&host.name, host.port).await?;
        Ok(found.map(|(base, records)| match TlsaRecords::new(records) {
            Some(tlsa) => Demand::Records(Arc::new(Records { host: base, domain: domain.to_owned(), tlsa })),
            None => Demand::Encryption(base),
        }))
    }

    /// Where a host of a domain is, within `families`; at most [`HOST_ADDRESSES_MAX`] addresses, both families taking turns, each in random order.
    ///
    /// # Errors
    /// The obstacle in the way to this host; another host of the domain may still do.
    pub async fn addresses(&self, hop: &NextHop, host: &NextHost, families: Families) -> Result<Vec<Peer>, Obstacle> {
        if let Some(Endpoint::Unix(path)) = hop.relay.as_ref().map(|relay| &relay.address) {
            return Ok(vec![Peer::Unix(path.as_path().into())]);
        }
        let is_relay = hop.relay.is_some();
        let all = match host.name.parse::<IpAddr>() {
            Ok(address) => vec![address],
            Err(_) => self.dns.addresses(&host.name).await.map_err(|error| no_address(&host.name, &error, is_relay))?,
        };
        // The operator has named the relay: the source addresses do not rule it out, on this machine or in the other family.
        let is_exempt = is_relay && families == self.families;
        let fits = |address: &IpAddr| families.include(*address) || (is_exempt && address.is_loopback());
        let mut found: Vec<IpAddr> = all.iter().copied().filter(fits).collect();
        if found.is_empty() && !is_exempt {
            return Err(self.other_family(&host.name, families).await);
        }
        if found.is_empty() {
            found = all;
        }
        shuffle(&mut found, draw);
        Ok(take_turns(found).into_iter().map(|address| Peer::Tcp(SocketAddr::new(address, host.port))).collect())
    }

    /// What stands in the way to a host that has no address in `families`.
    async fn other_family(&self, host: &str, families: Families) -> Obstacle {
        let text = format!("{host} has no {} address", if families == Families::Ipv6 { "IPv6" } else { "IPv4" });
        if families == self.families {
            return Obstacle::later(4, 4, format!("{text}, and --source-address excludes the other address family"));
        }
        // The retry after a refusal over IPv6.
        let is_name = host.parse::<IpAddr>().is_err();
        if is_name && matches!(self.dns.answer(&Question::Addresses4(host.to_owned())).await, Answer::Trouble) {
            return Obstacle::later(4, 3, format!("{host}: DNS lookup failed"));
        }
        Obstacle::refused(4, 4, text)
    }
}

/// RFC 5321 section 5.1: a host that is itself an MX of the domain hands mail only to better ones.
fn before_ourselves(mut exchanges: Vec<Exchange>, names: &[String]) -> Vec<Exchange> {
    let is_own = |exchange: &&Exchange| names.iter().any(|name| name.eq_ignore_ascii_case(&exchange.host));
    if let Some(own) = exchanges.iter().filter(is_own).map(|own| own.preference).min() {
        exchanges.retain(|exchange| exchange.preference < own);
    }
    exchanges
}

/// RFC 5321 section 5.1: hosts of equal preference are tried in random order, so that load spreads over them.
fn spread(mut exchanges: Vec<Exchange>, draw: impl Fn(usize) -> usize) -> Vec<Exchange> {
    shuffle(&mut exchanges, draw);
    exchanges.sort_by_key(|exchange| exchange.preference);
    exchanges
}

/// Fisher-Yates. `draw` gives a random number below its argument.
fn shuffle<T>(items: &mut [T], draw: impl Fn(usize) -> usize) {
    for last in (1..items.len()).rev() {
        items.swap(last, draw(last + 1).min(last));
    }
}

fn draw(below: usize) -> usize {
    usize::try_from(u64::from_le_bytes(ids::random()) % below.max(1) as u64).unwrap_or_default()
}

/// Mail for a domain would come back to this node.
pub fn loops(domain: &str) -> Obstacle {
    Obstacle::refused(4, 6, format!("mail for {domain} loops back to this host"))
}

fn no_exchange(domain: &str, error: &DnsError) -> Obstacle {
    match error {
        // RFC 7505 section 4.2: 556 with 5.1.10.
        DnsError::NullMx => Obstacle::refused(1, 10, format!("{domain} does not accept mail (null MX)")),
        DnsError::NoSuchName | DnsError::BadName => Obstacle::refused(1, 2, format!("{domain}: {error}")),
        DnsError::NoRecord | DnsError::Bogus | DnsError::Trouble(_) => {
            Obstacle::later(4, 3, format!("{domain}: {error}"))
        }
    }
}

/// What stands in the way to a host whose TLSA records cannot be known.
pub fn no_records(host: &str, error: &DnsError) -> Obstacle {
    Obstacle::later(4, 3, format!("TLSA lookup for {host} failed (DANE): {error}"))
}

/// A relay without an address is a wrong setting here (RFC 3463 X.3.5), no fault of the recipient.
fn no_address(host: &str, error: &DnsError, is_relay: bool) -> Obstacle {
    match error {
        _ if is_relay => Obstacle::deferred(RelayFault::Address.reply(format!("relay {host}: {error}"))),
        DnsError::Bogus | DnsError::Trouble(_) => Obstacle::later(4, 3, format!("{host}: {error}")),
        _ => Obstacle::refused(1, 2, format!("{host}: {error}")),
    }
}

/// The address in a domain such as `[192.0.2.1]` or `[IPv6:2001:db8::1]` (RFC 5321 section 4.1.3).
fn literal(domain: &str) -> Option<IpAddr> {
    let inner = domain.strip_prefix('[')?.strip_suffix(']')?;
    inner.strip_prefix("IPv6:").unwrap_or(inner).parse().ok()
}

/// IPv6 and IPv4 in turns, so that one broken family costs one attempt, not all.
fn take_turns(addresses: Vec<IpAddr>) -> Vec<IpAddr> {
    let (four, six): (Vec<_>, Vec<_>) = addresses.into_iter().partition(IpAddr::is_ipv4);
    let (mut four, mut six) = (four.into_iter(), six.into_iter());
    let mut mixed = Vec::new();
    loop {
        let pair = [six.next(), four.next()];
        if pair == [None, None] || mixed.len() >= HOST_ADDRESSES_MAX {
            mixed.truncate(HOST_ADDRESSES_MAX);
            return mixed;
        }
        mixed.extend(pair.into_iter().flatten());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_flow::queue::result::Verdict;

    fn exchange(host: &str, preference: u16) -> Exchange {
        Exchange { host: host.into(), preference, is_signed: false }
    }

    #[test]
    fn only_better_hosts_than_ourselves_are_tried() {
        let all = vec![exchange("a.example", 5), exchange("us.example", 10), exchange("b.example", 10)];
        assert_eq!(before_ourselves(all.clone(), &["us.example".into()]), [exchange("a.example", 5)]);
        assert_eq!(before_ourselves(all.clone(), &["other.example".into()]), all);
        assert_eq!(before_ourselves(all, &["us.example".into(), "A.example".into()]), []);
        assert_eq!(before_ourselves(vec![exchange("us.example", 0)], &["us.example".into()]), []);
    }

    #[test]
    fn equal_hosts_come_in_every_order_and_better_ones_first() {
        let all = vec![exchange("c", 20), exchange("a", 10), exchange("b", 10)];
        let order = |draw: fn(usize) -> usize| {
            spread(all.clone(), draw).into_iter().map(|exchange| exchange.host).collect::<Vec<_>>().concat()
        };
        assert_eq!([order(|_| 1), order(|below| below - 1)], ["bac", "abc"]);
        let drawn: std::collections::BTreeSet<usize> = (0..200).map(|_| draw(3)).collect();
        assert_eq!(drawn.into_iter().collect::<Vec<_>>(), [0, 1, 2]);
    }

    #[test]
    fn families_take_turns_within_the_bound() {
        let address = |text: &str| text.parse::<IpAddr>().unwrap();
        let mixed = take_turns(vec![address("192.0.2.1"), address("192.0.2.2"), address("2001:db8::1")]);
        assert_eq!(mixed, [address("2001:db8::1"), address("192.0.2.1"), address("192.0.2.2")]);
        let many = (0..50).map(|last| IpAddr::from([192, 0, 2, last])).collect();
        assert_eq!(take_turns(many).len(), HOST_ADDRESSES_MAX);
    }

    #[test]
    fn a_relay_that_is_not_found_makes_mail_wait() {
        let verdict = |error, is_relay| no_address("mx.example", &error, is_relay).verdict;
        assert_eq!(verdict(DnsError::NoSuchName, true), Verdict::Later);
        assert_eq!(verdict(DnsError::NoSuchName, false), Verdict::Refused);
        assert_eq!(verdict(DnsError::NoRecord, false), Verdict::Refused);
        assert_eq!(verdict(DnsError::Trouble("x".into()), false), Verdict::Later);
    }

    #[test]
    fn literals_are_addresses() {
        assert_eq!(literal("[192.0.2.1]"), Some("192.0.2.1".parse().unwrap()));
        assert_eq!(literal("[IPv6:2001:db8::1]"), Some("2001:db8::1".parse().unwrap()));
        assert_eq!(literal("example.org"), None);
    }
}
