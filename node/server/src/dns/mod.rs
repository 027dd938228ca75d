//! The DNS resolver of a node, with its cache and DNSSEC validation. Distinguishes answers, negative answers and
//! temporary failures; decides nothing about delivery.

mod authoritative;
mod dnssec;
mod name_servers;
mod update;

pub use authoritative::Authoritative;
pub use update::Updater;

use crate::limits::{DNS_ATTEMPTS, DNS_QUERIES_MAX, DNS_TIMEOUT};
use dnssec::{Validated, Validator};
use futures::future::BoxFuture;
use hickory_resolver::config::{NameServerConfig, ResolveHosts, ResolverConfig, ResolverOpts};
use hickory_resolver::net::NetError;
use hickory_resolver::proto::dnssec::{Proof, TrustAnchors};
use hickory_resolver::proto::op::ResponseCode;
use hickory_resolver::proto::rr::domain::Label;
use hickory_resolver::proto::rr::rdata::TXT;
use hickory_resolver::proto::rr::{Name, RData, RecordType};
use hickory_resolver::system_conf::{parse_resolv_conf, read_system_conf};
use name_servers::NameServers;
use protocols_auth::authentication::{Answer, Question};
use protocols_auth::tlsa::Tlsa;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

/// Where systemd-resolved listens, and where it lists the servers that it asks.
const RESOLVED_STUB: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 53);
const RESOLVED_UPSTREAM: &str = "/run/systemd/resolve/resolv.conf";

/// A resolver with its cache. Clones share it.
#[derive(Clone)]
pub struct Dns {
    servers: Arc<NameServers>,
    /// Checks signatures, for those who rely on them.
    validator: Option<Arc<Validator>>,
}

/// A host that takes mail for a domain (RFC 5321 section 5.1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exchange {
    /// Its name, lower-case, without the final dot.
    pub host: String,
    /// Lower is tried first.
    pub preference: u16,
    /// Whether the record was signed, so that nobody on the way has changed it. Without a record the host's address decides.
    pub is_signed: bool,
}

/// Why there is no answer to work with. Only a clear answer of a name server is one of the first three.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DnsError {
    /// The name does not exist.
    #[error("no such domain")]
    NoSuchName,
    /// The name exists but has no record of the kind.
    #[error("no address record")]
    NoRecord,
    /// The domain takes no mail (RFC 7505).
    #[error("the domain does not accept mail")]
    NullMx,
    /// Something the DNS cannot hold as a name.
    #[error("not a domain name")]
    BadName,
    /// The domain's signatures do not fit its answer.
    #[error("DNSSEC validation failed: the response is forged, or the domain's signatures are invalid")]
    Bogus,
    /// No server answered, one failed, or its reply could not be parsed.
    #[error("DNS lookup failed: {0}")]
    Trouble(String),
}

impl mail_core::dns::Resolver for Dns {
    fn answer<'a>(&'a self, question: &'a Question) -> BoxFuture<'a, Answer> {
        Box::pin(Dns::answer(self, question))
    }
}

impl Dns {
    /// The configured resolver, else the system's. A machine that has none still takes mail: what it sends waits in the queue.
    ///
    /// # Errors
    /// When the resolver cannot be made.
    pub fn configured(server: Option<SocketAddr>) -> Result<Self, DnsError> {
        server.map_or_else(Dns::system, Dns::at).or_else(|error| {
            tracing::warn!(%error, "system DNS configuration is unusable, falling back to a resolver on localhost");
            Dns::at(SocketAddr::from((Ipv4Addr::LOCALHOST, 53)))
        })
    }

    /// As [`Self::configured`], to see what others see. It bypasses /etc/hosts, which often maps the machine's own name
    /// to 127.0.1.1, and systemd-resolved's stub, which answers from that file too.
    ///
    /// # Errors
    /// When the resolver cannot be made.
    pub fn without_hosts_file(server: Option<SocketAddr>) -> Result<Self, DnsError> {
        let Some(Ok(system)) = server.is_none().then(read_system_conf) else { return Dns::configured(server) };
        let is_stub = system.0.name_servers().iter().all(|server| server.ip == RESOLVED_STUB);
        let upstream = is_stub.then(|| parse_resolv_conf(std::fs::read(RESOLVED_UPSTREAM).ok()?).ok()).flatten();
        let (config, mut options) = upstream.unwrap_or(system);
        options.use_hosts_file = ResolveHosts::Never;
        Self::build(config, options)
    }

    /// Asks the machine's configured name servers.
    ///
    /// # Errors
    /// When the machine's configuration cannot be read.
    pub fn system() -> Result<Self, DnsError> {
        let (config, options) = read_system_conf().map_err(|error| DnsError::Trouble(error.to_string()))?;
        Self::build(config, options)
    }

    /// Asks only the server at this address; the machine's configuration and hosts file are not looked at.
    ///
    /// # Errors
    /// When the resolver cannot be made.
    pub fn at(server: SocketAddr) -> Result<Self, DnsError> {
        Self::among(&[server])
    }

    /// As [`Self::at`], with several servers.
    ///
    /// # Errors
    /// When the resolver cannot be made.
    pub fn among(servers: &[SocketAddr]) -> Result<Self, DnsError> {
        let name_server = |server: &SocketAddr| {
            let mut name_server = NameServerConfig::udp_and_tcp(server.ip());
            name_server.connections.iter_mut().for_each(|connection| connection.port = server.port());
            name_server
        };
        let config = ResolverConfig::from_name_servers(servers.iter().map(name_server).collect());
        let mut options = ResolverOpts::default();
        options.use_hosts_file = ResolveHosts::Never;
        Self::build(config, options)
    }

    fn build(config: ResolverConfig, mut options: ResolverOpts) -> Result<Self, DnsError> {
        options.timeout = DNS_TIMEOUT;
        options.attempts = DNS_ATTEMPTS;
        options.max_active_requests = DNS_QUERIES_MAX;
        options.preserve_intermediates = false;
        Ok(Dns { servers: Arc::new(NameServers::new(config, options, None)?), validator: None })
    }

    /// From now on signatures of MX records are checked, if the name server sends them. `anchors` are the keys of the root zone; by
    /// default those that IANA publishes.
    ///
    /// # Errors
    /// When the resolver cannot be made.
    pub fn validating(self, anchors: Option<Arc<TrustAnchors>>) -> Result<Self, DnsError> {
        let validator = Validator::new(self.servers.validating(anchors.unwrap_or_default())?);
        Ok(Dns { validator: Some(Arc::new(validator)), ..self })
    }

    /// Whether the name server returns signatures that validate.
    pub async fn can_validate(self) -> bool {
        let Ok(dns) = self.validating(None) else { return false };
        dns.validator().await.is_some()
    }

    async fn validator(&self) -> Option<&Validator> {
        let validator = self.validator.as_deref()?;
        validator.works().await.then_some(validator)
    }

    /// The TLSA records of a host that a signed MX record names, and the name for which its certificate must be valid; `None` when it
    /// has no signed ones.
    ///
    /// # Errors
    /// `Trouble` and `Bogus`: the host must not be used then (RFC 7672 section 2.1.2).
    pub async fn tlsa(&self, host: &str, port: u16) -> Result<Option<(String, Vec<Tlsa>)>, DnsError> {
        match self.validator().await {
            Some(validator) => validator.tlsa(host, port).await,
            None => Ok(None),
        }
    }

    /// The hosts that take mail for a domain, best first.
    ///
    /// # Errors
    /// `NoSuchName`, `NullMx`, `BadName`, `Bogus`, `Trouble`; never `NoRecord`: a domain without MX records is its own host.
    pub async fn exchanges(&self, domain: &str) -> Result<Vec<Exchange>, DnsError> {
        let (name, validator) = (name(domain)?, self.validator().await);
        let found = match validator {
            Some(validator) => validator.lookup(&name, RecordType::MX).await.map(Validated::into_data),
            None => self.records(&name, RecordType::MX).await.map(|records| (records, false)),
        };
        let (records, is_signed) = match found {
            Ok(found) => found,
            // RFC 5321 section 5.1: without MX records the domain itself is the host, an implicit MX.
            Err(DnsError::NoRecord) => return Ok(implicit(domain, validator.is_some())),
            Err(error) => return Err(error),
        };
        let mut hosts: Vec<Exchange> = records
            .iter()
            .filter_map(|data| match data {
                RData::MX(mx) => Some(Exchange { host: plain(&mx.exchange), preference: mx.preference, is_signed }),
                _ => None,
            })
            .collect();
        if hosts.is_empty() {
            return Ok(implicit(domain, is_signed));
        }
        // RFC 7505 section 3: a single MX whose host is the root says that the domain takes no mail.
        if hosts.iter().all(|exchange| exchange.host.is_empty()) {
            return Err(DnsError::NullMx);
        }
        hosts.retain(|exchange| !exchange.host.is_empty());
        hosts.sort_by_key(|exchange| exchange.preference);
        Ok(hosts)
    }

    /// The addresses of a host.
    ///
    /// # Errors
    /// `NoSuchName` or `NoRecord` when both families were answered with a clear no; `BadName`; `Trouble` when one was not
    /// answered and the other has no address: a host may have IPv6 only.
    pub async fn addresses(&self, host: &str) -> Result<Vec<IpAddr>, DnsError> {
        let name = name(host)?;
        let (four, six) = futures::join!(self.records(&name, RecordType::A), self.records(&name, RecordType::AAAA));
        let found: Vec<IpAddr> = [&four, &six].into_iter().flatten().flatten().filter_map(RData::ip_addr).collect();
        if !found.is_empty() {
            return Ok(found);
        }
        let errors = [four.err(), six.err()];
        let trouble = errors.iter().flatten().find(|error| matches!(error, DnsError::Trouble(_)));
        let gone = errors.iter().flatten().find(|error| **error == DnsError::NoSuchName);
        Err(trouble.or(gone).cloned().unwrap_or(DnsError::NoRecord))
    }

    /// As [`Self::addresses`], for a host that may be given as an IP address.
    ///
    /// # Errors
    /// As [`Self::addresses`].
    pub async fn addresses_or_literal(&self, host: &str) -> Result<Vec<IpAddr>, DnsError> {
        match host.parse() {
            Ok(address) => Ok(vec![address]),
            Err(_) => self.addresses(host).await,
        }
    }

    /// The answer to a question about the sender of a message. A name that cannot be one does not exist.
    pub async fn answer(&self, question: &Question) -> Answer {
        let (found, kind) = match question {
            Question::Texts(text) => (name(text), RecordType::TXT),
            Question::Addresses4(text) => (name(text), RecordType::A),
            Question::Addresses6(text) => (name(text), RecordType::AAAA),
            Question::Exchanges(text) => (name(text), RecordType::MX),
            Question::Names(address) => (Ok(Name::from(*address)), RecordType::PTR),
        };
        let records = match found {
            Ok(name) => self.records(&name, kind).await,
            Err(error) => Err(error),
        };
        match records {
            Ok(records) => answer(question, &records),
            Err(DnsError::NoSuchName | DnsError::BadName) => Answer::Nothing { name_exists: false },
            Err(DnsError::NoRecord | DnsError::NullMx) => Answer::Nothing { name_exists: true },
            Err(DnsError::Bogus | DnsError::Trouble(_)) => Answer::Trouble,
        }
    }

    /// The hosts and ports of a service (RFC 2782).
    ///
    /// # Errors
    /// As [`Self::addresses`].
    pub async fn services(&self, service: &str) -> Result<Vec<(String, u16)>, DnsError> {
        let records = self.records(&name(service)?, RecordType::SRV).await?;
        let service = |data: &RData| match data {
            RData::SRV(service) => Some((plain(&service.target), service.port)),
            _ => None,
        };
        Ok(records.iter().filter_map(service).collect())
    }

    /// The TLSA records at a name, signed or not: for display, never to trust a host.
    ///
    /// # Errors
    /// As [`Self::addresses`].
    pub async fn unvalidated_tlsa(&self, at: &str) -> Result<Vec<Tlsa>, DnsError> {
        Ok(self.records(&name(at)?, RecordType::TLSA).await?.iter().filter_map(dnssec::tlsa).collect())
    }

    /// The authorities in the `issue` properties of a domain's CAA records; an empty name allows none (RFC 8659 section 4.2).
    ///
    /// # Errors
    /// As [`Self::addresses`].
    pub async fn issuers(&self, domain: &str) -> Result<Vec<String>, DnsError> {
        Ok(self.records(&name(domain)?, RecordType::CAA).await?.iter().filter_map(issuer).collect())
    }

    async fn records(&self, name: &Name, kind: RecordType) -> Result<Vec<RData>, DnsError> {
        let answer = self.servers.lookup(name, kind).await?;
        Ok(answer.answers().iter().map(|record| record.data.clone()).collect())
    }
}

fn answer(question: &Question, records: &[RData]) -> Answer {
    let joined = |text: &TXT| text.txt_data.iter().flat_map(|string| string.to_vec()).collect();
    let texts: Vec<Vec<u8>> =
        records.iter().filter_map(|data| if let RData::TXT(text) = data { Some(joined(text)) } else { None }).collect();
    let addresses: Vec<IpAddr> = records.iter().filter_map(RData::ip_addr).collect();
    let mut names: Vec<(u16, String)> = records
        .iter()
        .filter_map(|data| match data {
            RData::MX(mx) => Some((mx.preference, plain(&mx.exchange))),
            RData::PTR(name) => Some((0, plain(&name.0))),
            _ => None,
        })
        .collect();
    names.sort_by_key(|(preference, _)| *preference);
    match question {
        Question::Texts(_) if !texts.is_empty() => Answer::Texts(texts),
        Question::Addresses4(_) | Question::Addresses6(_) if !addresses.is_empty() => Answer::Addresses(addresses),
        Question::Exchanges(_) | Question::Names(_) if !names.is_empty() => {
            Answer::Names(names.into_iter().map(|(_, name)| name).collect())
        }
        _ => Answer::Nothing { name_exists: true },
    }
}

fn issuer(data: &RData) -> Option<String> {
    match data {
        RData::CAA(caa) if caa.tag.eq_ignore_ascii_case("issue") => {
            Some(caa.value_as_issue().ok().and_then(|(name, _)| name).as_ref().map(plain).unwrap_or_default())
        }
        _ => None,
    }
}

fn implicit(domain: &str, is_signed: bool) -> Vec<Exchange> {
    vec![Exchange { host: domain.to_owned(), preference: 0, is_signed }]
}

/// The absolute name, so that no search list is tried. The DNS itself allows any octet in a label (RFC 2181 section 11):
/// a name with an underscore is queried like any other.
fn name(text: &str) -> Result<Name, DnsError> {
    let labels: Result<Vec<Label>, _> = text.trim_end_matches('.').split('.').map(label).collect();
    let name = labels.and_then(Name::from_labels).map_err(|_| DnsError::BadName)?;
    // RFC 1035 section 2.3.4: 255 octets.
    if name.len() > 255 { Err(DnsError::BadName) } else { Ok(name) }
}

fn label(text: &str) -> Result<Label, hickory_resolver::proto::ProtoError> {
    if text.is_ascii() { Label::from_raw_bytes(text.as_bytes()) } else { Label::from_utf8(text) }
}

/// In lower case, with A-labels, without the final dot.
fn plain(name: &Name) -> String {
    let labels: Vec<_> = name.iter().map(|label| String::from_utf8_lossy(label).to_ascii_lowercase()).collect();
    labels.join(".")
}

fn classify(error: &NetError) -> DnsError {
    if error.is_nx_domain() {
        return DnsError::NoSuchName;
    }
    match error {
        // RFC 2308 section 2.2: name servers without SOA are a referral, not an answer.
        NetError::Dns(hickory_resolver::net::DnsError::NoRecordsFound(none))
            if none.response_code == ResponseCode::NoError && (none.ns.is_none() || none.soa.is_some()) =>
        {
            DnsError::NoRecord
        }
        NetError::Dns(hickory_resolver::net::DnsError::DnssecBogus) => DnsError::Bogus,
        // That there is no record, from a zone which is not signed as a whole (RFC 5155 section 6).
        NetError::Dns(hickory_resolver::net::DnsError::Nsec { response, proof: Proof::Insecure, .. }) => {
            match response.response_code {
                ResponseCode::NXDomain => DnsError::NoSuchName,
                _ => DnsError::NoRecord,
            }
        }
        error => DnsError::Trouble(error.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_may_hold_any_octet_and_are_bounded() {
        let plain_of = |text: &str| name(text).map(|name| plain(&name));
        assert_eq!(plain_of("M_x.under.test.").as_deref(), Ok("m_x.under.test"));
        assert_eq!(plain_of("*.a/b.test").as_deref(), Ok("*.a/b.test"));
        assert_eq!(plain_of("bücher.example").as_deref(), Ok("xn--bcher-kva.example"));
        for bad in ["", "a..b", &"x".repeat(64), &"abcdefg.".repeat(40)] {
            assert_eq!(plain_of(bad), Err(DnsError::BadName), "{bad}");
        }
    }
}
