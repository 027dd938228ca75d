//! What an address is called, where it leads and what it answers.

use crate::admin::Note;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Where an account's mail goes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Forwarding {
    /// Addresses, local or not.
    pub targets: Vec<String>,
    /// Whether the account gets the mail as well.
    pub keeps_copy: bool,
}

/// The vacation reply that the account's owner sees in the webmail (RFC 8621 section 8).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Vacation {
    /// Whether it is sent between its times.
    pub enabled: bool,
    /// When it begins, RFC 3339.
    pub from: Option<String>,
    /// When it ends, RFC 3339.
    pub until: Option<String>,
    /// Without one, the reply repeats the subject of the message.
    pub subject: Option<String>,
    /// The plain text.
    pub text: Option<String>,
}

/// What a change did besides the obvious.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AddressChange {
    /// The targets or senders that were there before, if they were others or the alias is removed.
    pub replaced: Vec<String>,
    /// What named the old address of a renamed account, and now names the new one.
    #[schema(value_type = Vec<String>)]
    pub updated: Vec<Note>,
    /// Sentences about what probably was not meant.
    #[schema(value_type = Vec<String>)]
    pub warnings: Vec<Note>,
}
