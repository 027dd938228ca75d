//! Sieve scripts of accounts. Plain data; a field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Why a script did not decide about a message, which was kept in the inbox.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SieveFailureItem {
    /// The script's name.
    pub script: String,
    /// When, in RFC 3339.
    pub failed: String,
    /// The id of the message in logs and in its `Received` field.
    pub message: String,
    /// The line of the script; the first one is 1.
    pub line: u32,
    /// What went wrong.
    pub error: String,
}
