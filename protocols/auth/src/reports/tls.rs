//! Reports on the TLS of sessions with the hosts of a domain (RFC 8460 section 4): JSON out, JSON in.

mod read;

pub use read::read;

use super::Author;
use chrono::{DateTime, SecondsFormat};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::net::IpAddr;

/// What the domain demanded of a session.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Policy {
    /// How it said so.
    pub kind: PolicyKind,
    /// The domain of the policy in A-labels; for TLSA records the host that has them.
    pub domain: String,
    /// Its lines or records.
    pub texts: Vec<String>,
    /// Patterns of the MX hosts that an MTA-STS policy names.
    pub hosts: Vec<String>,
}

/// The kind of a policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum PolicyKind {
    /// TLSA records (RFC 7672).
    Tlsa,
    /// An MTA-STS policy (RFC 8461).
    Sts,
    /// Neither.
    None,
}

/// What was wrong with a session (RFC 8460 section 4.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Fault {
    /// The host offers no STARTTLS, or refuses it.
    StartTlsNotSupported,
    /// The certificate is for another name.
    CertificateHostMismatch,
    /// It is too old.
    CertificateExpired,
    /// Nobody who is trusted vouches for it.
    CertificateNotTrusted,
    /// Anything else.
    ValidationFailure,
    /// No TLSA record of the host can be used.
    TlsaInvalid,
    /// The signatures of its TLSA records are wrong.
    DnssecInvalid,
    /// The MTA-STS policy cannot be fetched.
    StsPolicyFetchError,
    /// It is no policy.
    StsPolicyInvalid,
    /// The host that has the policy shows a wrong certificate.
    StsWebpkiInvalid,
}

impl Fault {
    /// As it is written.
    pub fn name(self) -> &'static str {
        match self {
            Fault::StartTlsNotSupported => "starttls-not-supported",
            Fault::CertificateHostMismatch => "certificate-host-mismatch",
            Fault::CertificateExpired => "certificate-expired",
            Fault::CertificateNotTrusted => "certificate-not-trusted",
            Fault::ValidationFailure => "validation-failure",
            Fault::TlsaInvalid => "tlsa-invalid",
            Fault::DnssecInvalid => "dnssec-invalid",
            Fault::StsPolicyFetchError => "sts-policy-fetch-error",
            Fault::StsPolicyInvalid => "sts-policy-invalid",
            Fault::StsWebpkiInvalid => "sts-webpki-invalid",
        }
    }
}

/// A session that failed, or any number of sessions that failed alike.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Failure {
    /// What was wrong.
    pub fault: Fault,
    /// Why, for people; may be empty.
    pub reason: String,
    /// The MX host.
    pub host: String,
    /// The address from which it was tried, and that of the host; `None` when it did not come so far.
    pub addresses: Option<(IpAddr, IpAddr)>,
}

/// Sessions under one policy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sessions {
    /// Those as the policy demands them; without a policy, those with TLS.
    pub successful: u64,
    /// The others.
    pub failures: BTreeMap<Failure, u64>,
    /// Others whose details were too many to be kept.
    pub failures_without_details: u64,
}

impl Sessions {
    /// All that failed.
    pub fn failed(&self) -> u64 {
        self.failures.values().sum::<u64>() + self.failures_without_details
    }
}

/// The file, not packed.
pub fn write(author: &Author<'_>, policies: &BTreeMap<Policy, Sessions>) -> String {
    let Author { submitter, unique, period, .. } = author;
    let policies: Vec<Value> = policies.iter().map(|(policy, sessions)| policy_section(policy, sessions)).collect();
    let report = json!({
        "organization-name": submitter,
        "date-range": { "start-datetime": time(period.begin), "end-datetime": time(period.end) },
        "contact-info": author.contact(),
        "report-id": format!("{unique}@{submitter}"),
        "policies": policies,
    });
    report.to_string()
}

fn policy_section(policy: &Policy, sessions: &Sessions) -> Value {
    let kind = match policy.kind {
        PolicyKind::Tlsa => "tlsa",
        PolicyKind::Sts => "sts",
        PolicyKind::None => "no-policy-found",
    };
    let mut described = json!({ "policy-type": kind, "policy-domain": policy.domain });
    if !policy.texts.is_empty() {
        described["policy-string"] = json!(policy.texts);
    }
    if !policy.hosts.is_empty() {
        described["mx-host"] = json!(policy.hosts);
    }
    let failures: Vec<Value> = sessions.failures.iter().map(|(failure, count)| details(failure, *count)).collect();
    json!({
        "policy": described,
        "summary": {
            "total-successful-session-count": sessions.successful,
            "total-failure-session-count": sessions.failed(),
        },
        "failure-details": failures,
    })
}

fn details(failure: &Failure, count: u64) -> Value {
    let mut details = json!({ "result-type": failure.fault.name(), "failed-session-count": count });
    if !failure.host.is_empty() {
        details["receiving-mx-hostname"] = json!(failure.host);
    }
    if let Some((from, to)) = failure.addresses {
        details["sending-mta-ip"] = json!(from.to_canonical());
        details["receiving-ip"] = json!(to.to_canonical());
    }
    if !failure.reason.is_empty() {
        details["failure-reason-code"] = json!(failure.reason);
    }
    details
}

fn time(seconds: u64) -> String {
    let time = i64::try_from(seconds).ok().and_then(|seconds| DateTime::from_timestamp(seconds, 0));
    time.unwrap_or_default().to_rfc3339_opts(SecondsFormat::Secs, true)
}

#[cfg(test)]
mod tests {
    use super::super::{Period, Source};
    use super::*;
    use crate::limits::reports::JSON_BYTES_MAX;

    /// RFC 8460 appendix B, shortened.
    const EXAMPLE: &str = r#"{
        "organization-name": "Company-X",
        "date-range": { "start-datetime": "2016-04-01T00:00:00Z", "end-datetime": "2016-04-01T23:59:59Z" },
        "contact-info": "sts-reporting@company-x.example",
        "report-id": "5065427c-23d3-47ca-b6e0-946ea0e8c4be",
        "policies": [{
            "policy": { "policy-type": "sts", "policy-string": ["version: STSv1"], "policy-domain": "company-y.example",
                "mx-host": "*.mail.company-y.example" },
            "summary": { "total-successful-session-count": 5326, "total-failure-session-count": 303 },
            "failure-details": [
                { "result-type": "certificate-expired", "sending-mta-ip": "2001:db8:abcd:0012::1", "failed-session-count": 100 },
                { "result-type": "starttls-not-supported", "sending-mta-ip": "2001:db8:abcd:0013::1", "failed-session-count": 203 }]
        }]
    }"#;

    #[test]
    fn the_example_of_appendix_b_is_read() {
        let summary = read(EXAMPLE.as_bytes()).unwrap();
        assert_eq!((summary.domain.as_str(), summary.organization.as_str()), ("company-y.example", "Company-X"));
        assert_eq!((summary.begin, summary.end), (1_459_468_800, 1_459_555_199));
        assert_eq!((summary.passed, summary.failed, summary.sources.len()), (5326, 303, 2));
        let first = Source { address: "2001:db8:abcd:0013::1".into(), passed: 0, failed: 203 };
        assert_eq!(summary.sources[0], first);
    }

    #[test]
    fn what_is_written_is_read() {
        let addresses = Some(("192.0.2.1".parse().unwrap(), "::ffff:192.0.2.2".parse().unwrap()));
        let failure = |fault| Failure { fault, reason: "\"x\"".into(), host: "mx.y.example".into(), addresses };
        let sessions = Sessions {
            successful: 5,
            failures: [(failure(Fault::CertificateExpired), 2), (failure(Fault::TlsaInvalid), 1)].into(),
            failures_without_details: 4,
        };
        let policy = Policy {
            kind: PolicyKind::Sts,
            domain: "y.example".into(),
            texts: vec!["version: STSv1".into()],
            hosts: vec!["*.y.example".into()],
        };
        let none = Policy { kind: PolicyKind::None, domain: "y.example".into(), texts: Vec::new(), hosts: Vec::new() };
        let period = Period { begin: 1_459_468_800, end: 1_459_555_199 };
        let author = Author { submitter: "x.example", domain: "y.example", period, unique: "0a" };
        let policies = [(policy, sessions), (none, Sessions { successful: 1, ..Sessions::default() })].into();
        let text = write(&author, &policies);
        assert!(text.contains(r#""receiving-ip":"192.0.2.2""#) && text.contains("2016-04-01T23:59:59Z"), "{text}");
        let summary = read(text.as_bytes()).unwrap();
        assert_eq!((summary.passed, summary.failed, summary.id.as_str()), (6, 7, "0a@x.example"));
        assert_eq!(summary.sources, [Source { address: "192.0.2.1".into(), passed: 0, failed: 3 }]);
        assert_eq!((summary.begin, summary.end), (period.begin, period.end));
    }

    #[test]
    fn hostile_files_are_refused() {
        let deep = "[".repeat(100_000);
        let long = format!("{}{}", " ".repeat(JSON_BYTES_MAX as usize), EXAMPLE);
        let negative = EXAMPLE.replace("5326", "-1");
        for wrong in ["", "{}", &deep, &long, &negative, "[1]"] {
            assert!(read(wrong.as_bytes()).is_err(), "{}", &wrong[..wrong.len().min(40)]);
        }
        let endless = EXAMPLE.replace("5326", "18446744073709551615").replace("100 }", "18446744073709551615 }");
        assert_eq!(read(endless.as_bytes()).unwrap().passed, u64::MAX);
    }
}
