//! Reads a TLS report (RFC 8460 section 4.4). Providers leave out members or set them to `null`, so only the policies
//! and their totals are required.

use super::super::summary::{Kind, Summary, Tally, bounded, domain_name};
use crate::limits::reports::JSON_BYTES_MAX;
use chrono::{DateTime, NaiveDateTime};
use serde::de::{self, Visitor};
use serde::{Deserialize, Deserializer};
use std::fmt;
use std::io::{self, Read};

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct File {
    organization_name: Option<Scalar>,
    date_range: Option<DateRange>,
    report_id: Option<Scalar>,
    policies: Vec<PolicySection>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "kebab-case")]
struct DateRange {
    start_datetime: Option<Scalar>,
    end_datetime: Option<Scalar>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct PolicySection {
    policy: Option<Described>,
    summary: Totals,
    failure_details: Option<Vec<Details>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Described {
    policy_domain: Option<Scalar>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Totals {
    total_successful_session_count: Option<Scalar>,
    total_failure_session_count: Option<Scalar>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
struct Details {
    sending_mta_ip: Option<Scalar>,
    failed_session_count: Option<Scalar>,
}

/// A string or a whole number: providers write either for the other.
#[derive(Default)]
struct Scalar(Box<str>);

impl<'de> Deserialize<'de> for Scalar {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Scalar, D::Error> {
        from.deserialize_any(Scalar::default())
    }
}

impl Visitor<'_> for Scalar {
    type Value = Scalar;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a string or a whole number")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Scalar, E> {
        Ok(Scalar(bounded(text).into()))
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Scalar, E> {
        self.visit_str(&number.to_string())
    }
}

/// Reads a report, and nothing after it. Its domain is empty if no policy names one.
///
/// # Errors
/// When it is none or exceeds its size limit, or the reader fails.
pub fn read(file: impl Read) -> io::Result<Summary> {
    let mut json = serde_json::Deserializer::from_reader(io::BufReader::new(file.take(JSON_BYTES_MAX)));
    let file = File::deserialize(&mut json)?;
    let (mut passed, mut failed, mut tally, mut domain) = (0_u64, 0_u64, Tally::default(), String::new());
    for PolicySection { policy, summary, failure_details } in file.policies {
        let mut detailed = 0_u64;
        for details in failure_details.into_iter().flatten() {
            let sessions = count(details.failed_session_count)?.unwrap_or(1);
            detailed = detailed.saturating_add(sessions);
            tally.add(&text(details.sending_mta_ip), 0, sessions);
        }
        let totals = (count(summary.total_successful_session_count)?, count(summary.total_failure_session_count)?);
        if totals == (None, None) {
            return Err(io::ErrorKind::InvalidData.into());
        }
        passed = passed.saturating_add(totals.0.unwrap_or(0));
        failed = failed.saturating_add(totals.1.unwrap_or(detailed));
        if domain.is_empty() {
            domain = domain_name(&text(policy.and_then(|policy| policy.policy_domain)));
        }
    }
    let range = file.date_range.unwrap_or_default();
    let [begin, end] = [range.start_datetime, range.end_datetime].map(|time| seconds(&text(time)));
    let (organization, id, sources) = (text(file.organization_name), text(file.report_id), tally.into_sources());
    Ok(Summary { kind: Kind::Tls, organization, id, domain, begin, end, passed, failed, sources })
}

fn text(value: Option<Scalar>) -> String {
    value.unwrap_or_default().0.into()
}

fn count(value: Option<Scalar>) -> io::Result<Option<u64>> {
    value.map(|value| value.0.parse().map_err(|_| io::ErrorKind::InvalidData.into())).transpose()
}

/// A time without a zone is in UTC.
fn seconds(time: &str) -> u64 {
    let zoned = time.parse::<DateTime<chrono::Utc>>();
    let time = zoned.or_else(|_| time.replace(' ', "T").parse::<NaiveDateTime>().map(|time| time.and_utc()));
    time.ok().and_then(|time| time.timestamp().try_into().ok()).unwrap_or_default()
}
