//! An SPF record, parsed whole: an error anywhere makes it worthless (RFC 7208 section 4.6).
//!
//! ```abnf
//! record     = version terms *SP
//! version    = "v=spf1"
//! terms      = *( 1*SP ( directive / modifier ) )
//! directive  = [ qualifier ] mechanism
//! qualifier  = "+" / "-" / "?" / "~"
//! modifier   = redirect / explanation / unknown-modifier
//! ```

use super::super::Outcome;
use super::macros::MacroString;
use crate::limits::authentication::SPF_RECORD_BYTES_MAX;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

const VERSION: &str = "v=spf1";

/// A record.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Record {
    pub(super) directives: Vec<Directive>,
    pub(super) redirect: Option<MacroString>,
}

/// A mechanism and the result when it matches.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Directive {
    pub(super) outcome: Outcome,
    pub(super) mechanism: Mechanism,
}

/// RFC 7208 section 5.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Mechanism {
    All,
    Include(MacroString),
    Address(Option<MacroString>, Prefixes),
    Exchange(Option<MacroString>, Prefixes),
    Pointer(Option<MacroString>),
    Network(IpAddr, u8),
    Exists(MacroString),
}

/// How many bits of an address count, by family.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Prefixes {
    pub(super) four: u8,
    pub(super) six: u8,
}

/// Whether a TXT record is one for SPF (RFC 7208 section 4.5).
pub(super) fn is_record(text: &[u8]) -> bool {
    let version = text.split(|octet| *octet == b' ').next().unwrap_or_default();
    version.eq_ignore_ascii_case(VERSION.as_bytes())
}

impl Record {
    /// `None` when it breaks the grammar.
    pub(super) fn parse(text: &[u8]) -> Option<Record> {
        let text = std::str::from_utf8(text).ok().filter(|text| text.len() <= SPF_RECORD_BYTES_MAX)?;
        let mut record = Record { directives: Vec::new(), redirect: None };
        let mut explained = false;
        for term in text.split(' ').skip(1).filter(|term| !term.is_empty()) {
            match modifier(term) {
                // RFC 7208 section 6: each at most once; unknown modifiers are ignored.
                Some((name, value)) if name.eq_ignore_ascii_case("redirect") => {
                    if record.redirect.replace(MacroString::domain(value)?).is_some() {
                        return None;
                    }
                }
                Some((name, value)) if name.eq_ignore_ascii_case("exp") => {
                    if std::mem::replace(&mut explained, true) || MacroString::domain(value).is_none() {
                        return None;
                    }
                }
                Some((_, value)) => drop(MacroString::parse(value)?),
                None => record.directives.push(directive(term)?),
            }
        }
        Some(record)
    }
}

/// `name = ALPHA *( ALPHA / DIGIT / "-" / "_" / "." )`
fn modifier(term: &str) -> Option<(&str, &str)> {
    let (name, value) = term.split_once('=')?;
    let allowed = |octet: u8| octet.is_ascii_alphanumeric() || b"-_.".contains(&octet);
    let is_name = name.starts_with(|first: char| first.is_ascii_alphabetic()) && name.bytes().all(allowed);
    is_name.then_some((name, value))
}

fn directive(term: &str) -> Option<Directive> {
    let (outcome, term) = match term.as_bytes().first()? {
        b'+' => (Outcome::Pass, &term[1..]),
        b'-' => (Outcome::Fail, &term[1..]),
        b'~' => (Outcome::SoftFail, &term[1..]),
        b'?' => (Outcome::Neutral, &term[1..]),
        _ => (Outcome::Pass, term),
    };
    let end = term.find([':', '/']).unwrap_or(term.len());
    let (name, argument) = term.split_at(end);
    Some(Directive { outcome, mechanism: mechanism(&name.to_ascii_lowercase(), argument)? })
}

fn mechanism(name: &str, argument: &str) -> Option<Mechanism> {
    let given = argument.strip_prefix(':');
    match name {
        "all" => argument.is_empty().then_some(Mechanism::All),
        "include" => Some(Mechanism::Include(MacroString::domain(given?)?)),
        "exists" => Some(Mechanism::Exists(MacroString::domain(given?)?)),
        "ptr" if argument.is_empty() => Some(Mechanism::Pointer(None)),
        "ptr" => Some(Mechanism::Pointer(Some(MacroString::domain(given?)?))),
        "a" => with_prefixes(argument).map(|(target, prefixes)| Mechanism::Address(target, prefixes)),
        "mx" => with_prefixes(argument).map(|(target, prefixes)| Mechanism::Exchange(target, prefixes)),
        "ip4" => {
            let (address, bits) = network(given?, 32)?;
            Some(Mechanism::Network(address.parse::<Ipv4Addr>().ok()?.into(), bits))
        }
        "ip6" => {
            let (address, bits) = network(given?, 128)?;
            Some(Mechanism::Network(address.parse::<Ipv6Addr>().ok()?.into(), bits))
        }
        _ => None,
    }
}

fn network(text: &str, bits_max: u8) -> Option<(&str, u8)> {
    match text.split_once('/') {
        Some((address, bits)) => Some((address, prefix(bits, bits_max)?)),
        None => Some((text, bits_max)),
    }
}

/// A number without leading zeros.
fn prefix(text: &str, bits_max: u8) -> Option<u8> {
    let is_plain = text.bytes().all(|octet| octet.is_ascii_digit()) && (text == "0" || !text.starts_with('0'));
    text.parse().ok().filter(|bits| is_plain && *bits <= bits_max)
}

/// `[ ":" domain-spec ] [ "/" ip4-cidr-length ] [ "//" ip6-cidr-length ]`. A slash may also be in the domain: only digits at the end are a
/// length.
fn with_prefixes(argument: &str) -> Option<(Option<MacroString>, Prefixes)> {
    let (argument, six) = without_length(argument, "//");
    let (target, four) = without_length(argument, "/");
    let length = |digits: Option<&str>, bits_max| digits.map_or(Some(bits_max), |digits| prefix(digits, bits_max));
    let prefixes = Prefixes { four: length(four, 32)?, six: length(six, 128)? };
    let target = match target {
        "" => None,
        target => Some(MacroString::domain(target.strip_prefix(':')?)?),
    };
    Some((target, prefixes))
}

fn without_length<'a>(text: &'a str, separator: &str) -> (&'a str, Option<&'a str>) {
    let is_length =
        |(_, digits): &(&str, &str)| !digits.is_empty() && digits.bytes().all(|octet| octet.is_ascii_digit());
    text.rsplit_once(separator).filter(is_length).map_or((text, None), |(rest, digits)| (rest, Some(digits)))
}
