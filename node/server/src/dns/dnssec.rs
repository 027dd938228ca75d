//! Validated answers of the DNS (RFC 4035): whether a record is signed all the way from the root, and the TLSA records of a host
//! (RFC 7672 section 2.2). Answers that fail validation are errors: nobody may use them.

use super::name_servers::NameServers;
use super::{DnsError, name, plain};
use crate::limits::{DNS_ALIASES_MAX, DNS_TIMEOUT, DNSSEC_RETRY_WAIT, DNSSEC_TROUBLE_WAIT};
use hickory_resolver::proto::rr::{Name, RData, Record, RecordType};
use protocols_auth::tlsa::Tlsa;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

/// Asks for signatures and checks them.
pub struct Validator {
    servers: NameServers,
    state: Mutex<State>,
}

/// Whether the name server passes signatures on.
enum State {
    /// It does. That it stops to is what an attacker would like, so this is not asked again.
    Works,
    /// To be asked again from then on.
    Off { until: Instant },
}

/// Records of one name and type, with the aliases that led to them.
pub(super) struct Validated {
    records: Vec<Record>,
    kind: RecordType,
}

impl Validated {
    pub fn data(&self) -> impl Iterator<Item = &RData> {
        self.records.iter().filter(|record| record.record_type() == self.kind).map(|record| &record.data)
    }

    /// The same, found by these aliases.
    fn behind(mut self, aliases: Vec<Record>) -> Validated {
        self.records.extend(aliases);
        self
    }

    /// The records, and whether they are signed.
    pub fn into_data(self) -> (Vec<RData>, bool) {
        (self.data().cloned().collect(), self.is_signed())
    }

    /// Whether each record and each alias on the way is signed.
    pub fn is_signed(&self) -> bool {
        !self.records.is_empty() && self.records.iter().all(|record| record.proof.is_secure())
    }
}

impl Validator {
    /// `servers` validate their answers.
    pub(super) fn new(servers: NameServers) -> Validator {
        Validator { servers, state: Mutex::new(State::Off { until: Instant::now() }) }
    }

    /// Whether answers can be validated here. Many name servers of home networks and containers drop signatures, and then every
    /// answer would look forged.
    pub async fn works(&self) -> bool {
        let mut state = self.state.lock().await;
        match *state {
            State::Works => return true,
            State::Off { until } if Instant::now() < until => return false,
            State::Off { .. } => {}
        }
        // The root has name servers and no address: one answer proves that records exist, the other that they do not.
        let root = Name::root();
        let asked = async { futures::join!(self.lookup(&root, RecordType::NS), self.lookup(&root, RecordType::A)) };
        let silence = |_| (Err(DnsError::Trouble("no response from the resolver".into())), Err(DnsError::NoRecord));
        let (wait, reason) = match timeout(DNS_TIMEOUT, asked).await.unwrap_or_else(silence) {
            (Ok(found), Err(DnsError::NoRecord)) if found.is_signed() => {
                *state = State::Works;
                return true;
            }
            (Err(DnsError::Trouble(reason)), _) | (_, Err(DnsError::Trouble(reason))) => (DNSSEC_TROUBLE_WAIT, reason),
            _ => (DNSSEC_RETRY_WAIT, "the resolver returns no signatures".to_owned()),
        };
        tracing::info!(reason, "DNSSEC validation is unavailable, sending mail without DANE");
        *state = State::Off { until: Instant::now() + wait };
        false
    }

    /// The records of a name.
    ///
    /// # Errors
    /// As [`super::Dns::addresses`]; `Bogus` for an answer that is forged or damaged.
    pub(super) async fn lookup(&self, name: &Name, kind: RecordType) -> Result<Validated, DnsError> {
        match self.ask(name, kind).await {
            Err(DnsError::Bogus) => self.ask_in_steps(name.clone(), kind).await,
            found => found,
        }
    }

    /// The resolver takes some good answers for bogus: that an alias leads to a name without such records, and records made from a
    /// wildcard in a zone with NSEC. Alias, target and wildcard by themselves are validated well.
    async fn ask_in_steps(&self, mut name: Name, kind: RecordType) -> Result<Validated, DnsError> {
        let mut aliases = Vec::new();
        for _ in 0..DNS_ALIASES_MAX {
            let Ok(found) = self.ask(&name, RecordType::CNAME).await else { break };
            let target = found
                .data()
                .find_map(|data| if let RData::CNAME(target) = data { Some(target.0.clone()) } else { None });
            let Some(target) = target else { break };
            name = target;
            aliases.extend(found.records);
            match self.ask(&name, kind).await {
                Err(DnsError::Bogus) => {}
                found => return found.map(|found| found.behind(aliases)),
            }
        }
        let mut parent = name.base_name();
        while parent.num_labels() > 1 {
            let wildcard = parent.prepend_label("*").map_err(|_| DnsError::BadName)?;
            match self.ask(&wildcard, kind).await {
                Ok(mut found) if found.is_signed() => {
                    found.records.iter_mut().for_each(|record| record.name = name.clone());
                    return Ok(found.behind(aliases));
                }
                _ => parent = parent.base_name(),
            }
        }
        Err(DnsError::Bogus)
    }

    async fn ask(&self, name: &Name, kind: RecordType) -> Result<Validated, DnsError> {
        let answer = self.servers.lookup(name, kind).await?;
        let counts = |record: &&Record| record.record_type() == kind || record.record_type() == RecordType::CNAME;
        Ok(Validated { records: answer.answers().iter().filter(counts).cloned().collect(), kind })
    }

    /// The TLSA records of a host that a signed MX record names, and the name for which its certificate must be valid; `None` when it
    /// has no signed ones.
    ///
    /// # Errors
    /// `Trouble` and `Bogus`: the host must not be used then (RFC 7672 section 2.1.2).
    pub async fn tlsa(&self, host: &str, port: u16) -> Result<Option<(String, Vec<Tlsa>)>, DnsError> {
        for base in self.bases(&name(host)?).await? {
            let base = plain(&base);
            match self.lookup(&name(&format!("_{port}._tcp.{base}"))?, RecordType::TLSA).await {
                Ok(found) if found.is_signed() => return Ok(Some((base, found.data().filter_map(tlsa).collect()))),
                Ok(_) | Err(DnsError::NoRecord | DnsError::NoSuchName) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(None)
    }

    /// Where to look for TLSA records: the name to which an alias leads, then the host itself. Nowhere when the address is not
    /// signed: name servers of such zones fail at these questions (RFC 7672 section 2.2.2).
    async fn bases(&self, host: &Name) -> Result<Vec<Name>, DnsError> {
        let found = match self.lookup(host, RecordType::A).await {
            Err(DnsError::NoRecord) => self.lookup(host, RecordType::AAAA).await,
            found => found,
        };
        let found = match found {
            Ok(found) => found,
            Err(DnsError::NoRecord | DnsError::NoSuchName) => return Ok(Vec::new()),
            Err(error) => return Err(error),
        };
        let first = found.records.iter().find(|record| record.name == *host);
        if first.is_none_or(|record| !record.proof.is_secure()) {
            return Ok(Vec::new());
        }
        let last = found.records.iter().find(|record| record.record_type() == found.kind).map(|record| &record.name);
        let expanded = last.filter(|last| *last != host && found.is_signed()).cloned();
        Ok(expanded.into_iter().chain([host.clone()]).collect())
    }
}

pub(super) fn tlsa(data: &RData) -> Option<Tlsa> {
    let RData::TLSA(tlsa) = data else { return None };
    let (usage, selector, matching) = (tlsa.cert_usage.into(), tlsa.selector.into(), tlsa.matching.into());
    Some(Tlsa { usage, selector, matching, data: tlsa.cert_data.clone() })
}
