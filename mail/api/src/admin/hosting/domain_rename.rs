//! The result of a domain's rename. Plain data; a field is only ever added with a default.

use crate::admin::{DnsRecordItem, Effects};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What this run has moved, or would move. After an interruption that is only the rest.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DomainRenamed {
    pub old: String,
    pub new: String,
    /// They log in with their new addresses.
    pub accounts: u64,
    /// Lists included.
    pub aliases: u64,
    /// The other kinds of the domain's inventory that have changed, such as `catch-all` or `route`.
    pub others: Vec<String>,
    /// The records that the new name needs; empty for a dry run.
    pub dns: Vec<DnsRecordItem>,
    /// Sentences about what is left to the operator.
    pub warnings: Vec<String>,
    #[serde(flatten)]
    pub effects: Effects,
}
