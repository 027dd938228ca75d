//! `check_host()` of SPF (RFC 7208 section 4): whether a domain lets an address send for it.

mod macros;
mod record;

use super::Outcome;
use super::lookup::{Answer, Answers, Missing, Question, is_name};
use crate::limits::authentication::{SPF_ADDRESS_LOOKUPS_MAX, SPF_TERMS_MAX, SPF_VOID_LOOKUPS_MAX};
use macros::MacroString;
use protocols_base::address::is_at_or_below;
use record::{Mechanism, Prefixes, Record};
use std::net::IpAddr;

/// What SPF says of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spf {
    /// The result.
    pub outcome: Outcome,
    /// The domain that was asked, in lower case.
    pub domain: String,
    /// Whether that is the domain of HELO, as for the null sender (RFC 7208 section 2.4).
    pub is_helo: bool,
}

/// The arguments of `check_host()` but for the domain, which changes on the way.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sender<'a> {
    pub(super) address: IpAddr,
    /// The domain of HELO.
    pub(super) helo: &'a str,
    pub(super) local_part: &'a str,
    pub(super) domain: &'a str,
}

/// Whether a domain lets an address send; `sender` is `local@domain`.
///
/// # Errors
/// The question whose answer is missing.
pub fn check_host(
    address: IpAddr,
    domain: &str,
    sender: &str,
    helo: &str,
    answers: &Answers,
) -> Result<Outcome, Question> {
    let (local_part, sender_domain) = sender.rsplit_once('@').unwrap_or(("postmaster", sender));
    let local_part = if local_part.is_empty() { "postmaster" } else { local_part };
    let sender = Sender { address: address.to_canonical(), helo, local_part, domain: sender_domain };
    let mut check = Check { sender, answers, terms: 0, voids: 0 };
    match check.host(domain) {
        Ok(outcome) | Err(Stop::Outcome(outcome)) => Ok(outcome),
        Err(Stop::Ask(Missing(question))) => Err(question),
    }
}

/// Why evaluation ends early.
enum Stop {
    Ask(Missing),
    /// TempError or PermError.
    Outcome(Outcome),
}

impl From<Missing> for Stop {
    fn from(missing: Missing) -> Self {
        Stop::Ask(missing)
    }
}

const PERM_ERROR: Stop = Stop::Outcome(Outcome::PermError);
const TEMP_ERROR: Stop = Stop::Outcome(Outcome::TempError);

struct Check<'a> {
    sender: Sender<'a>,
    answers: &'a Answers,
    /// Terms so far that ask the DNS, and such questions without an answer (RFC 7208 section 4.6.4).
    terms: usize,
    voids: usize,
}

impl<'a> Check<'a> {
    /// The recursion is bounded by the number of terms.
    fn host(&mut self, domain: &str) -> Result<Outcome, Stop> {
        let domain = domain.trim_end_matches('.').to_lowercase();
        // RFC 7208 section 4.3: no name of several labels has no record.
        if !is_name(&domain) || !domain.contains('.') {
            return Ok(Outcome::None);
        }
        let Some(record) = self.record(&domain)? else { return Ok(Outcome::None) };
        for directive in &record.directives {
            if self.matches(&directive.mechanism, &domain)? {
                return Ok(directive.outcome);
            }
        }
        // RFC 7208 section 5.1: it is ignored when there is an `all`, which would have matched.
        let Some(redirect) = &record.redirect else { return Ok(Outcome::Neutral) };
        self.count_term()?;
        let target = self.expand(redirect, &domain)?;
        match self.host(&target)? {
            // RFC 7208 section 6.1.
            Outcome::None => Ok(Outcome::PermError),
            outcome => Ok(outcome),
        }
    }

    /// RFC 7208 sections 4.4 and 4.5: the one record that begins with the version.
    fn record(&mut self, domain: &str) -> Result<Option<Record>, Stop> {
        let texts = match self.answers.get(Question::Texts(domain.to_owned()))? {
            Answer::Texts(texts) => texts.as_slice(),
            Answer::Trouble => return Err(TEMP_ERROR),
            _ => &[],
        };
        let mut records = texts.iter().filter(|text| record::is_record(text));
        match (records.next(), records.next()) {
            (None, _) => Ok(None),
            (Some(record), None) => Record::parse(record).map(Some).ok_or(PERM_ERROR),
            (Some(_), Some(_)) => Err(PERM_ERROR),
        }
    }

    fn matches(&mut self, mechanism: &Mechanism, domain: &str) -> Result<bool, Stop> {
        match mechanism {
            Mechanism::All => Ok(true),
            Mechanism::Network(network, bits) => Ok(is_in(self.sender.address, *network, *bits)),
            Mechanism::Include(target) => {
                self.count_term()?;
                let target = self.expand(target, domain)?;
                // RFC 7208 section 5.2 has the table.
                match self.host(&target)? {
                    Outcome::Pass => Ok(true),
                    Outcome::Fail | Outcome::SoftFail | Outcome::Neutral => Ok(false),
                    Outcome::TempError => Err(TEMP_ERROR),
                    Outcome::None | Outcome::PermError => Err(PERM_ERROR),
                }
            }
            Mechanism::Address(target, prefixes) => {
                self.count_term()?;
                let target = self.target(target.as_ref(), domain)?;
                let addresses = self.own_addresses(&target)?;
                self.count_void(addresses.is_empty())?;
                Ok(self.is_one_of(&addresses, *prefixes))
            }
            Mechanism::Exchange(target, prefixes) => {
                self.count_term()?;
                let target = self.target(target.as_ref(), domain)?;
                self.exchange(&target, *prefixes)
            }
            Mechanism::Pointer(target) => {
                self.count_term()?;
                let target = self.target(target.as_ref(), domain)?.to_lowercase();
                Ok(self.validated_names()?.iter().any(|name| is_at_or_below(name, &target)))
            }
            Mechanism::Exists(target) => {
                self.count_term()?;
                let target = self.expand(target, domain)?;
                // RFC 7208 section 5.7: an A record, whatever the family of the client.
                let addresses = self.addresses(&target, false)?;
                self.count_void(addresses.is_empty())?;
                Ok(!addresses.is_empty())
            }
        }
    }

    fn exchange(&mut self, target: &str, prefixes: Prefixes) -> Result<bool, Stop> {
        let hosts = match self.ask(target, Question::Exchanges)? {
            Some(Answer::Names(hosts)) => hosts.as_slice(),
            Some(Answer::Trouble) => return Err(TEMP_ERROR),
            _ => &[],
        };
        self.count_void(hosts.is_empty())?;
        for (place, host) in hosts.iter().enumerate() {
            if place == SPF_ADDRESS_LOOKUPS_MAX {
                return Err(PERM_ERROR);
            }
            if self.is_one_of(&self.own_addresses(host)?, prefixes) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The names of the client's address that lead back to it (RFC 7208 section 5.5).
    fn validated_names(&self) -> Result<Vec<String>, Stop> {
        let Answer::Names(names) = self.answers.get(Question::Names(self.sender.address))? else {
            return Ok(Vec::new());
        };
        let mut validated = Vec::new();
        for name in names.iter().take(SPF_ADDRESS_LOOKUPS_MAX) {
            match self.own_addresses(name) {
                Ok(addresses) if addresses.contains(&self.sender.address) => validated.push(name.to_lowercase()),
                Err(Stop::Ask(missing)) => return Err(missing.into()),
                _ => {}
            }
        }
        Ok(validated)
    }

    /// The addresses of a host in the family of the client.
    fn own_addresses(&self, host: &str) -> Result<Vec<IpAddr>, Stop> {
        self.addresses(host, self.sender.address.is_ipv6())
    }

    fn addresses(&self, host: &str, six: bool) -> Result<Vec<IpAddr>, Stop> {
        match self.ask(host, if six { Question::Addresses6 } else { Question::Addresses4 })? {
            Some(Answer::Addresses(addresses)) => Ok(addresses.clone()),
            Some(Answer::Trouble) => Err(TEMP_ERROR),
            _ => Ok(Vec::new()),
        }
    }

    /// `None` for what cannot be a name: nothing matches it (RFC 7208 section 4.8).
    fn ask(&self, name: &str, question: fn(String) -> Question) -> Result<Option<&'a Answer>, Missing> {
        let name = name.trim_end_matches('.').to_lowercase();
        if is_name(&name) { self.answers.get(question(name)).map(Some) } else { Ok(None) }
    }

    fn is_one_of(&self, addresses: &[IpAddr], prefixes: Prefixes) -> bool {
        let bits = if self.sender.address.is_ipv6() { prefixes.six } else { prefixes.four };
        addresses.iter().any(|address| is_in(self.sender.address, *address, bits))
    }

    fn target(&self, target: Option<&MacroString>, domain: &str) -> Result<String, Stop> {
        target.map_or_else(|| Ok(domain.to_owned()), |target| self.expand(target, domain))
    }

    fn expand(&self, text: &MacroString, domain: &str) -> Result<String, Stop> {
        let pointer = if text.needs_pointer() { self.pointer(domain)? } else { String::new() };
        Ok(text.expand(&self.sender, domain, &pointer))
    }

    /// The macro `p` (RFC 7208 section 7.3).
    fn pointer(&self, domain: &str) -> Result<String, Stop> {
        let names = self.validated_names()?;
        let same = names.iter().find(|name| *name == domain);
        let below = || names.iter().find(|name| is_at_or_below(name, domain));
        Ok(same.or_else(below).or(names.first()).cloned().unwrap_or_else(|| "unknown".to_owned()))
    }

    fn count_term(&mut self) -> Result<(), Stop> {
        self.terms += 1;
        if self.terms > SPF_TERMS_MAX { Err(PERM_ERROR) } else { Ok(()) }
    }

    fn count_void(&mut self, is_void: bool) -> Result<(), Stop> {
        self.voids += usize::from(is_void);
        if self.voids > SPF_VOID_LOOKUPS_MAX { Err(PERM_ERROR) } else { Ok(()) }
    }
}

/// Whether the first `bits` of both are equal.
fn is_in(address: IpAddr, network: IpAddr, bits: u8) -> bool {
    let same = |one: u128, other: u128, length: u32| {
        let rest = length.saturating_sub(u32::from(bits));
        rest >= length || one >> rest == other >> rest
    };
    match (address, network) {
        (IpAddr::V4(one), IpAddr::V4(other)) => same(one.to_bits().into(), other.to_bits().into(), 32),
        (IpAddr::V6(one), IpAddr::V6(other)) => same(one.to_bits(), other.to_bits(), 128),
        _ => false,
    }
}

#[cfg(test)]
mod tests;
