//! DMARC (RFC 9989): which policy the domain of the author has, and whether SPF or DKIM speak for that domain.

mod record;

pub use record::Policy;

use super::Outcome;
use super::lookup::{Answer, Answers, Missing, Question, is_name};
use crate::limits::authentication::DMARC_LABELS_MAX;
use protocols_base::address::is_at_or_below;
use record::{Boundary, Record};
use serde::{Deserialize, Serialize};

/// What DMARC says of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dmarc {
    /// `None` when the author's domain has no policy.
    pub outcome: Outcome,
    /// The author's domain, in A-labels.
    pub domain: String,
    /// What the domain asks for when the outcome is `Fail`.
    pub policy: Policy,
    /// What goes into a report; `None` when the domain wants none.
    pub feedback: Option<Box<Feedback>>,
}

/// What a domain wants to hear of a message (RFC 9990).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feedback {
    /// Its record.
    pub published: Published,
    /// The value of `rua`.
    pub destinations: String,
    /// The policy for this author, without what the tag `t` takes from it.
    pub asked: Policy,
    /// Whether a signature speaks for the author.
    pub is_dkim_aligned: bool,
    /// Whether SPF does.
    pub is_spf_aligned: bool,
}

/// The record that was applied (RFC 9990 section 3.1.1.5).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Published {
    /// Where it was found, without `_dmarc.`.
    pub domain: String,
    /// The tag `p`.
    pub policy: Policy,
    /// The tag `sp`, or what stands for it.
    pub policy_below: Policy,
    /// The tag `np`, or what stands for it.
    pub policy_of_nothing: Policy,
    /// Whether `adkim` is `s`.
    pub is_dkim_strict: bool,
    /// Whether `aspf` is `s`.
    pub is_spf_strict: bool,
    /// Whether `t` is `y`.
    pub is_test: bool,
}

/// A domain that SPF or DKIM found to answer for the message, or perhaps would have: then the DNS gave no answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Identifier {
    /// In A-labels, in lower case.
    pub(super) domain: String,
    pub(super) is_dkim: bool,
    pub(super) is_certain: bool,
}

/// Why there is no result yet, or none at all.
enum Stop {
    Ask(Vec<Question>),
    Trouble,
}

/// The valid records from a domain upwards (RFC 9989 section 4.10).
type Walk = Vec<(String, Record)>;

/// Evaluates the message of an author at `domain`, which is in A-labels and lower case.
///
/// # Errors
/// The questions whose answers are missing.
pub(super) fn evaluate(domain: &str, identifiers: &[Identifier], answers: &Answers) -> Result<Dmarc, Vec<Question>> {
    match try_to_evaluate(domain, identifiers, answers) {
        Ok(dmarc) => Ok(dmarc),
        Err(Stop::Trouble) => Ok(Dmarc { outcome: Outcome::TempError, ..Dmarc::none(domain) }),
        Err(Stop::Ask(questions)) => Err(questions),
    }
}

impl Dmarc {
    /// The result for a domain without a policy.
    pub(super) fn none(domain: &str) -> Dmarc {
        Dmarc { outcome: Outcome::None, domain: domain.to_owned(), policy: Policy::None, feedback: None }
    }
}

fn try_to_evaluate(domain: &str, identifiers: &[Identifier], answers: &Answers) -> Result<Dmarc, Stop> {
    let walk = walk(domain, answers)?;
    let organization = organization(&walk, domain);
    let Some((at, record, is_own)) = applicable(&walk, domain, &organization) else { return Ok(Dmarc::none(domain)) };
    let Some(asked) = policy(record, is_own, domain, answers)? else { return Ok(Dmarc::none(domain)) };
    let wants_reports = !record.reports.is_empty();
    let (mut dkim, mut spf, mut perhaps) = (false, false, false);
    for identifier in identifiers {
        let (is_strict, is_known) =
            if identifier.is_dkim { (record.is_dkim_strict, dkim) } else { (record.is_spf_strict, spf) };
        // A report says of both methods whether they speak for the author; the result needs one.
        if is_known || (dkim || spf) && !wants_reports {
            continue;
        }
        match is_aligned(&identifier.domain, domain, &organization, is_strict, answers) {
            Ok(true) if !identifier.is_certain => perhaps = true,
            Ok(true) if identifier.is_dkim => dkim = true,
            Ok(true) => spf = true,
            Ok(false) => {}
            Err(Stop::Trouble) if dkim || spf => {}
            Err(stop) => return Err(stop),
        }
    }
    let outcome = match (dkim || spf, perhaps) {
        (true, _) => Outcome::Pass,
        // RFC 9989 section 5.3.6: without an answer of the DNS it neither passes nor fails.
        (false, true) => Outcome::TempError,
        (false, false) => Outcome::Fail,
    };
    let feedback = || {
        Box::new(Feedback {
            published: record.published(at),
            destinations: record.reports.clone(),
            asked,
            is_dkim_aligned: dkim,
            is_spf_aligned: spf,
        })
    };
    let policy = record.eased(asked);
    Ok(Dmarc { outcome, domain: domain.to_owned(), policy, feedback: wants_reports.then(feedback) })
}

/// The record of the author's domain, of its organization, or of the public suffix above (RFC 9989 section 4.10.1), and whether it is
/// the first. With the domain that has it.
fn applicable<'a>(walk: &'a Walk, domain: &str, organization: &str) -> Option<(&'a str, &'a Record, bool)> {
    let of = |wanted: &str| walk.iter().find(|(name, _)| name == wanted);
    let suffix = || walk.iter().find(|(_, record)| record.boundary == Boundary::PublicSuffix);
    let (name, record) = of(domain).or_else(|| of(organization)).or_else(suffix)?;
    Some((name.as_str(), record, name == domain))
}

/// `None` when DMARC does not apply.
fn policy(record: &Record, is_own: bool, domain: &str, answers: &Answers) -> Result<Option<Policy>, Stop> {
    if !record.is_valid {
        return Ok((!record.reports.is_empty()).then_some(Policy::None));
    }
    Ok(Some(if is_own {
        record.policy
    } else if record.policy_of_nothing != record.policy_below && !exists(domain, answers)? {
        record.policy_of_nothing
    } else {
        record.policy_below
    }))
}

impl Record {
    /// RFC 9989 section 4.7, `t`: one level below.
    fn eased(&self, policy: Policy) -> Policy {
        match policy {
            Policy::Reject if self.is_test => Policy::Quarantine,
            Policy::Quarantine if self.is_test => Policy::None,
            policy => policy,
        }
    }

    fn published(&self, domain: &str) -> Published {
        let Record { policy, policy_below, policy_of_nothing, is_dkim_strict, is_spf_strict, is_test, .. } = *self;
        let domain = domain.to_owned();
        Published { domain, policy, policy_below, policy_of_nothing, is_dkim_strict, is_spf_strict, is_test }
    }
}

/// The organizational domain of a domain, which is in A-labels and lower case (RFC 9989 section 4.10.2).
///
/// # Errors
/// The questions whose answers are missing. Trouble with the DNS makes the domain its own organization.
pub fn organization_of(domain: &str, answers: &Answers) -> Result<String, Vec<Question>> {
    match walk(domain, answers) {
        Ok(walk) => Ok(organization(&walk, domain)),
        Err(Stop::Trouble) => Ok(domain.to_owned()),
        Err(Stop::Ask(questions)) => Err(questions),
    }
}

/// Whether the TXT records at `DOMAIN._report._dmarc.HOST` let reports on the domain go to the host, and the other value of `rua` that they
/// give, if any (RFC 9990 section 4).
pub fn permits_reports(texts: &[Vec<u8>]) -> Option<Option<String>> {
    let mut records = texts.iter().filter_map(|text| Record::parse(std::str::from_utf8(text).ok()?)).peekable();
    records.peek()?;
    Some(records.map(|record| record.reports).find(|reports| !reports.is_empty()))
}

/// RFC 9989 section 3.2.13: no A, AAAA or MX record.
fn exists(domain: &str, answers: &Answers) -> Result<bool, Stop> {
    let questions = [Question::Addresses4, Question::Addresses6, Question::Exchanges].map(|ask| ask(domain.to_owned()));
    let known = all(questions.to_vec(), answers)?;
    if known.iter().any(|answer| matches!(answer, Answer::Trouble)) {
        return Err(Stop::Trouble);
    }
    Ok(known.iter().any(|answer| !matches!(answer, Answer::Nothing { .. })))
}

/// RFC 9989 section 4.10.2.
fn is_aligned(
    domain: &str,
    author: &str,
    organization: &str,
    is_strict: bool,
    answers: &Answers,
) -> Result<bool, Stop> {
    if domain == author || is_strict {
        return Ok(domain == author);
    }
    // The organization of a domain is the domain or above it.
    Ok(is_at_or_below(domain, organization) && self::organization(&walk(domain, answers)?, domain) == organization)
}

/// All levels are asked at once: two or three for most domains, eight for the deepest.
fn walk(domain: &str, answers: &Answers) -> Result<Walk, Stop> {
    if !is_name(domain) {
        return Ok(Vec::new());
    }
    let names = levels(domain);
    let questions = names.iter().map(|name| Question::Texts(format!("_dmarc.{name}"))).collect();
    let mut found = Vec::new();
    for (name, answer) in names.into_iter().zip(all(questions, answers)?) {
        let record = match answer {
            Answer::Texts(texts) => Record::only(texts),
            Answer::Trouble => return Err(Stop::Trouble),
            _ => None,
        };
        let Some(record) = record else { continue };
        let is_end = record.boundary != Boundary::Unknown;
        found.push((name.to_owned(), record));
        if is_end {
            break;
        }
    }
    Ok(found)
}

/// The domain and those above it, at most eight.
fn levels(domain: &str) -> Vec<&str> {
    let mut levels = vec![domain];
    let mut above = domain.split_once('.').map(|(_, above)| above);
    while let Some(name) = above {
        if name.split('.').count() < DMARC_LABELS_MAX {
            levels.push(name);
        }
        above = name.split_once('.').map(|(_, above)| above);
    }
    levels
}

/// RFC 9989 section 4.10.2.
fn organization(walk: &Walk, domain: &str) -> String {
    for (name, record) in walk {
        match record.boundary {
            Boundary::Organization => return name.clone(),
            Boundary::PublicSuffix if name != domain => return one_below(name, domain).to_owned(),
            _ => {}
        }
    }
    walk.last().map_or(domain, |(name, _)| name).to_owned()
}

/// The part of `domain` with one label more than `suffix`.
fn one_below<'a>(suffix: &str, domain: &'a str) -> &'a str {
    let above = domain.strip_suffix(suffix).and_then(|above| above.strip_suffix('.')).unwrap_or_default();
    let start = above.rfind('.').map_or(0, |dot| dot + 1);
    domain.get(start..).unwrap_or(domain)
}

/// All answers, or all questions that are still to be asked.
fn all(questions: Vec<Question>, answers: &Answers) -> Result<Vec<&Answer>, Stop> {
    let (mut known, mut missing) = (Vec::new(), Vec::new());
    for question in questions {
        match answers.get(question) {
            Ok(answer) => known.push(answer),
            Err(Missing(question)) => missing.push(question),
        }
    }
    if missing.is_empty() { Ok(known) } else { Err(Stop::Ask(missing)) }
}

#[cfg(test)]
mod tests;
