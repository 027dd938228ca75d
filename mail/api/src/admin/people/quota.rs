//! Quotas: the most that accounts may store. Plain data; a field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A quota.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct QuotaItem {
    /// An account, a domain, or `default`.
    pub of: String,
    /// The most bytes; `None`: no limit.
    pub bytes: Option<u64>,
    /// The most messages; `None`: no limit.
    pub messages: Option<u64>,
    /// Bytes that the account stores; `None` for domains and the default.
    pub used_bytes: Option<u64>,
    /// Messages that the account stores.
    pub used_messages: Option<u64>,
}
