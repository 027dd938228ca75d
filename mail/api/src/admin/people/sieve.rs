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

/// A script of an account, with the recipients of its `redirect` and `notify` commands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UserScriptItem {
    /// Its name.
    pub name: String,
    /// Whether it filters new mail; at most one does.
    pub active: bool,
    /// Whether it is the active one, or that one includes it.
    pub in_use: bool,
    /// Recipients whose mail stays in mailboxes here.
    pub local_targets: Vec<String>,
    /// The other recipients. They get nothing while the account is disabled.
    pub outside_targets: Vec<String>,
    /// Whether further recipients come from variables or an address book.
    pub computed_targets: bool,
}

/// The text of an account's script.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UserScriptText {
    /// The script's name.
    pub name: String,
    /// Its source.
    pub text: String,
}
