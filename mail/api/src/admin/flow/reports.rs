//! What other hosts report on the domains here.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Reports of other hosts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ReceivedReports {
    /// The latest first.
    pub reports: Vec<ReportItem>,
    /// Nodes that did not answer, each with the reason: what they received is missing.
    pub missing: Vec<String>,
    /// Mail that looks like a report but cannot be read, the latest first.
    pub unreadable: Vec<UnreadableReport>,
}

/// A report that cannot be read. Its mail was delivered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct UnreadableReport {
    /// When it arrived, RFC 3339.
    pub received: String,
    /// The authenticated domain, or else the author's address.
    pub from: String,
    /// The domain that the mail's header names; may be empty.
    pub domain: String,
    /// The id of the message in logs and in its `Received` field.
    pub message: String,
    /// Why it cannot be read.
    pub error: String,
}

/// A report.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ReportItem {
    /// When it arrived, RFC 3339.
    pub received: String,
    /// The domain that answers for it; empty when that was not checked.
    pub from: String,
    /// Who made it, in its own words.
    pub organization: String,
    /// `dmarc` or `tls`.
    pub kind: String,
    /// The domain that it is about.
    pub domain: String,
    /// The beginning of its period, RFC 3339.
    pub begin: String,
    /// The end of its period, RFC 3339.
    pub end: String,
    /// Messages, or sessions, that passed.
    pub passed: u64,
    /// The others.
    pub failed: u64,
    /// By source address, those with the most failures first. Reports on TLS name failures only.
    pub sources: Vec<ReportSourceItem>,
}

/// What came from one address.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ReportSourceItem {
    /// The address; empty for all that are not listed one by one.
    pub address: String,
    /// Messages, or sessions, that passed.
    pub passed: u64,
    /// The others.
    pub failed: u64,
}
