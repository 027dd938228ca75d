//! A DMARC policy record (RFC 9989 sections 4.7 and 4.8). Errors behind the version cost the tag, not the record.
//!
//! ```abnf
//! dmarc-record  = dmarc-version *(dmarc-sep dmarc-tag) [dmarc-sep]
//! dmarc-version = "v" equals %s"DMARC1"
//! ```

use serde::{Deserialize, Serialize};

/// What is asked for mail that fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Policy {
    /// Nothing.
    None,
    /// To treat it as suspicious.
    Quarantine,
    /// To refuse it.
    Reject,
}

impl Policy {
    /// As it is written.
    pub fn name(self) -> &'static str {
        match self {
            Policy::None => "none",
            Policy::Quarantine => "quarantine",
            Policy::Reject => "reject",
        }
    }

    fn parse(text: &str) -> Option<Policy> {
        [Policy::None, Policy::Quarantine, Policy::Reject].into_iter().find(|one| text.eq_ignore_ascii_case(one.name()))
    }
}

/// The tag `psd`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Boundary {
    Unknown,
    Organization,
    PublicSuffix,
}

/// A record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Record {
    /// Whether `p` is there, and no policy is written wrongly.
    pub(super) is_valid: bool,
    pub(super) policy: Policy,
    /// For subdomains that exist, and for those that do not.
    pub(super) policy_below: Policy,
    pub(super) policy_of_nothing: Policy,
    pub(super) is_dkim_strict: bool,
    pub(super) is_spf_strict: bool,
    pub(super) boundary: Boundary,
    pub(super) is_test: bool,
    /// The value of `rua`, where reports go; empty when it names no address.
    pub(super) reports: String,
}

impl Record {
    /// The record among the TXT records of a name. RFC 9989 section 4.10: of several all are discarded.
    pub(super) fn only(texts: &[Vec<u8>]) -> Option<Record> {
        let mut records = texts.iter().filter_map(|text| Record::parse(std::str::from_utf8(text).ok()?));
        records.next().filter(|_| records.next().is_none())
    }

    pub(super) fn parse(text: &str) -> Option<Record> {
        let mut tags =
            text.split(';').filter_map(|tag| tag.split_once('=')).map(|(name, value)| (name.trim(), value.trim()));
        let has_version = |(name, value): (&str, &str)| name.eq_ignore_ascii_case("v") && value == "DMARC1";
        if !text.split(';').next()?.contains('=') || !tags.next().is_some_and(has_version) {
            return None;
        }
        let tags: Vec<(&str, &str)> = tags.collect();
        let get =
            |wanted: &str| tags.iter().find(|(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, value)| *value);
        let is = |name: &str, wanted: &str| get(name).is_some_and(|value| value.eq_ignore_ascii_case(wanted));
        let policies = ["p", "sp", "np"].map(get);
        let [own, below, nothing] = policies.map(|text| text.and_then(Policy::parse));
        let is_written = |(text, policy): (&Option<&str>, &Option<Policy>)| text.is_none() || policy.is_some();
        let policy = own.unwrap_or(Policy::None);
        let policy_below = below.unwrap_or(policy);
        Some(Record {
            is_valid: own.is_some() && policies.iter().zip(&[own, below, nothing]).all(is_written),
            policy,
            policy_below,
            policy_of_nothing: nothing.unwrap_or(policy_below),
            is_dkim_strict: is("adkim", "s"),
            is_spf_strict: is("aspf", "s"),
            boundary: match get("psd") {
                Some("n" | "N") => Boundary::Organization,
                Some("y" | "Y") => Boundary::PublicSuffix,
                _ => Boundary::Unknown,
            },
            is_test: is("t", "y"),
            reports: get("rua").filter(|uris| uris.contains(':')).unwrap_or_default().to_owned(),
        })
    }
}
