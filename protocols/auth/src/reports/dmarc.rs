//! What a report on DMARC holds (RFC 9990 section 3.1): rows made from the results of messages, and the XML file made from rows.

mod read;

pub use read::read;

use super::Author;
use crate::authentication::{Outcome, Policy, Published, Results};
use crate::dkim::Word;
use crate::limits::reports::SIGNATURES_MAX;
use protocols_base::address::is_at_or_below;
use quick_xml::escape::escape;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::IpAddr;

/// What messages have in common that are counted together.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Row {
    /// The host that brought them.
    pub source: IpAddr,
    /// What was done with them.
    pub disposition: Policy,
    /// Why that is not what the domain asks for.
    pub reason: Option<Reason>,
    /// Whether a signature speaks for the author.
    pub is_dkim_aligned: bool,
    /// Whether SPF does.
    pub is_spf_aligned: bool,
    /// The author's domain.
    pub author: String,
    /// The domain of the envelope's sender; empty for the null sender.
    pub envelope: String,
    /// Domain, selector and result of signatures, the most telling first.
    pub signatures: Vec<(String, String, Word)>,
    /// The domain that SPF asked, and its result.
    pub spf: (String, Outcome),
}

/// Why a policy was not applied (RFC 9990 section 3.1.6).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Reason {
    /// The receiver does not apply policies.
    LocalPolicy,
    /// The domain tests its policy.
    PolicyTestMode,
    /// A trusted forwarder found the message good (RFC 7489 appendix C).
    TrustedForwarder,
}

impl Row {
    /// The row of a message that `source` brought; `applied` is what was done. `None` when its author's domain wants no reports.
    pub fn new(source: IpAddr, results: &Results, applied: Policy) -> Option<Row> {
        let Results { spf, dkim, dmarc, .. } = results;
        let feedback = dmarc.feedback.as_ref()?;
        let reason = match dmarc.outcome {
            Outcome::Fail if results.voucher().is_some() => Some(Reason::TrustedForwarder),
            Outcome::Fail if applied != dmarc.policy => Some(Reason::LocalPolicy),
            Outcome::Fail if applied != feedback.asked => Some(Reason::PolicyTestMode),
            _ => None,
        };
        // RFC 9990 section 3.1.3.
        let rank = |(domain, _, word): &(String, String, Word)| {
            let is_near = is_at_or_below(domain, &dmarc.domain) || is_at_or_below(&dmarc.domain, domain);
            (*word != Word::Pass, *domain != dmarc.domain, !is_near)
        };
        let read =
            dkim.iter().filter_map(|one| one.by.as_ref().map(|by| (by.0.clone(), by.1.clone(), one.verdict.word)));
        let mut signatures: Vec<_> = read.collect();
        signatures.sort_by_key(rank);
        signatures.truncate(SIGNATURES_MAX);
        Some(Row {
            source: source.to_canonical(),
            disposition: applied,
            reason,
            is_dkim_aligned: feedback.is_dkim_aligned,
            is_spf_aligned: feedback.is_spf_aligned,
            author: dmarc.domain.clone(),
            envelope: if spf.is_helo { String::new() } else { spf.domain.clone() },
            signatures,
            spf: (spf.domain.clone(), spf.outcome),
        })
    }

    /// Octets of its texts.
    pub fn bytes(&self) -> usize {
        let signatures = self.signatures.iter().map(|(domain, selector, _)| 64 + domain.len() + selector.len());
        self.author.len() + self.envelope.len() + self.spf.0.len() + signatures.sum::<usize>()
    }
}

/// The file, not packed. There is at least one row.
pub fn write(author: &Author<'_>, published: &Published, rows: &BTreeMap<Row, u64>) -> String {
    let Author { submitter, unique, period, .. } = author;
    let mut xml = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    let generator = concat!("mailnode ", env!("CARGO_PKG_VERSION"));
    let (begin, end) = (period.begin.to_string(), period.end.to_string());
    let range = section("date_range", &[("begin", &begin), ("end", &end)], "");
    let metadata = [("org_name", *submitter), ("email", &author.contact()), ("report_id", unique)];
    let metadata = section("report_metadata", &metadata, &(range + &element("generator", generator)));
    let mode = |is_strict| if is_strict { "s" } else { "r" };
    let policy = [
        ("domain", published.domain.as_str()),
        ("discovery_method", "treewalk"),
        ("p", published.policy.name()),
        ("sp", published.policy_below.name()),
        ("np", published.policy_of_nothing.name()),
        ("adkim", mode(published.is_dkim_strict)),
        ("aspf", mode(published.is_spf_strict)),
        ("testing", if published.is_test { "y" } else { "n" }),
    ];
    let records: String = rows.iter().map(|(row, count)| record(row, *count)).collect();
    xml += "<feedback xmlns=\"urn:ietf:params:xml:ns:dmarc-2.0\">\n";
    xml + &element("version", "1.0")
        + &metadata
        + &section("policy_published", &policy, "")
        + &records
        + "</feedback>\n"
}

fn record(row: &Row, count: u64) -> String {
    let result = |is_aligned| if is_aligned { "pass" } else { "fail" };
    let reason = row.reason.map(|reason| match reason {
        Reason::LocalPolicy => "local_policy",
        Reason::PolicyTestMode => "policy_test_mode",
        Reason::TrustedForwarder => "trusted_forwarder",
    });
    let reason = reason.map(|reason| section("reason", &[("type", reason)], "")).unwrap_or_default();
    // A message that passes has the disposition "none" too: readers of RFC 7489 know no "pass".
    let evaluated = [
        ("disposition", row.disposition.name()),
        ("dkim", result(row.is_dkim_aligned)),
        ("spf", result(row.is_spf_aligned)),
    ];
    let evaluated = section("policy_evaluated", &evaluated, &reason);
    let counted = section("row", &[("source_ip", &row.source.to_string()), ("count", &count.to_string())], &evaluated);
    let identifiers = section("identifiers", &[("header_from", &row.author), ("envelope_from", &row.envelope)], "");
    let signature = |(domain, selector, word): &(String, String, Word)| {
        section("dkim", &[("domain", domain), ("selector", selector), ("result", word.name())], "")
    };
    let spf = section("spf", &[("domain", &row.spf.0), ("scope", "mfrom"), ("result", row.spf.1.name())], "");
    let results = row.signatures.iter().map(signature).collect::<String>() + &spf;
    section("record", &[], &(counted + &identifiers + &section("auth_results", &[], &results)))
}

fn section(name: &str, elements: &[(&str, &str)], behind: &str) -> String {
    let elements: String = elements.iter().map(|(name, text)| element(name, text)).collect();
    format!("<{name}>\n{elements}{behind}</{name}>\n")
}

fn element(name: &str, text: &str) -> String {
    // XML 1.0 has no way to write control characters.
    let text: String = text.chars().map(|character| if character.is_control() { '?' } else { character }).collect();
    format!("<{name}>{}</{name}>\n", escape(text))
}

#[cfg(test)]
mod tests {
    use super::super::{Period, Source};
    use super::*;
    use crate::authentication::SignatureResult;
    use crate::authentication::{Arc, Dmarc, Feedback, Spf};
    use crate::dkim::Verdict;

    fn published() -> Published {
        Published {
            domain: "x.example".into(),
            policy: Policy::Reject,
            policy_below: Policy::Quarantine,
            policy_of_nothing: Policy::Reject,
            is_dkim_strict: true,
            is_spf_strict: false,
            is_test: false,
        }
    }

    fn results(outcome: Outcome, policy: Policy, asked: Policy) -> Results {
        let signature = |domain: &str, word| SignatureResult {
            verdict: Verdict::new(word, ""),
            by: Some((domain.into(), "one".into(), "rsa-sha256")),
            start: String::new(),
        };
        let feedback = Feedback {
            published: published(),
            destinations: "mailto:a@x.example".into(),
            asked,
            is_dkim_aligned: outcome == Outcome::Pass,
            is_spf_aligned: false,
        };
        Results {
            client: None,
            spf: Spf { outcome: Outcome::SoftFail, domain: "e<vil\u{1}".into(), is_helo: false },
            dkim: vec![
                signature("list.example", Word::Pass),
                signature("x.example", Word::Fail),
                signature("a.x.example", Word::Pass),
            ],
            dmarc: Dmarc { outcome, domain: "x.example".into(), policy, feedback: Some(Box::new(feedback)) },
            arc: None,
        }
    }

    #[test]
    fn what_is_written_is_read_and_hostile_names_stay_texts() {
        let source = "::ffff:192.0.2.1".parse().unwrap();
        let good = Row::new(source, &results(Outcome::Pass, Policy::Reject, Policy::Reject), Policy::None).unwrap();
        let bad = Row::new(source, &results(Outcome::Fail, Policy::Reject, Policy::Reject), Policy::Reject).unwrap();
        let domains: Vec<&str> = good.signatures.iter().map(|(domain, ..)| domain.as_str()).collect();
        assert_eq!((domains, good.reason), (vec!["a.x.example", "list.example", "x.example"], None));
        let period = Period { begin: 86_400, end: 172_799 };
        let author = Author { submitter: "example.org", domain: "x.example", period, unique: "0a" };
        let file = write(&author, &published(), &[(good, 3), (bad, 2)].into());
        assert!(file.contains("<envelope_from>e&lt;vil?</envelope_from>"), "{file}");
        let summary = read(file.as_bytes()).unwrap();
        assert_eq!((summary.organization.as_str(), summary.id.as_str()), ("example.org", "0a"));
        assert_eq!((summary.domain.as_str(), summary.begin, summary.end), ("x.example", 86_400, 172_799));
        assert_eq!(summary.sources, [Source { address: "192.0.2.1".into(), passed: 3, failed: 2 }]);
    }

    #[test]
    fn the_reason_says_why_a_policy_was_not_applied() {
        let source = "192.0.2.1".parse().unwrap();
        let reason = |results: &Results, applied| Row::new(source, results, applied).unwrap().reason;
        let failed = results(Outcome::Fail, Policy::Reject, Policy::Reject);
        assert_eq!((reason(&failed, Policy::Reject), reason(&failed, Policy::None)), (None, Some(Reason::LocalPolicy)));
        let tested = results(Outcome::Fail, Policy::Quarantine, Policy::Reject);
        assert_eq!(reason(&tested, Policy::Quarantine), Some(Reason::PolicyTestMode));
        let arc = Some(Arc { outcome: Outcome::Pass, reason: "", voucher: Some("list.example".into()) });
        assert_eq!(reason(&Results { arc, ..failed.clone() }, Policy::None), Some(Reason::TrustedForwarder));
        let without = Results { dmarc: Dmarc { feedback: None, ..failed.dmarc.clone() }, ..failed };
        assert_eq!(Row::new(source, &without, Policy::None), None);
    }
}
