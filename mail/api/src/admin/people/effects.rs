//! What a command changes for people: where mail goes, who reads what, who can log in, what is archived.

use crate::admin::AddressChange;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The difference between the state before a command and after it, as far as the caller may see it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Effects {
    /// Sorted by kind, change, subject and object.
    pub effects: Vec<EffectItem>,
    /// The same in a few sentences, each for many effects.
    pub effects_summary: Vec<String>,
    /// False if there may be more effects than those listed.
    pub effects_complete: bool,
}

/// A fact that begins or ceases to hold. An account is named by the address that it has afterwards.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct EffectItem {
    pub kind: EffectKind,
    pub change: EffectChange,
    /// An account. For `mail` and `unread` an address, or `@domain` for those that a catch-all takes.
    pub subject: String,
    /// Empty for `login` and `reply`.
    pub object: String,
    /// One sentence.
    pub text: String,
}

/// What a fact says of its subject. Later releases add kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum EffectKind {
    /// Its mail is copied to the archive `object`.
    Archive,
    /// It can log in.
    Login,
    /// Its mail reaches `object`, an account or an outside address.
    Mail,
    /// It can read `OWNER folder NAME`, `OWNER calendar NAME` or `OWNER address-book NAME`.
    Reads,
    /// It answers mail automatically.
    Reply,
    /// It administers in the role `object`. A domain administrator has one for each domain.
    Role,
    /// It can send as `object`: an address, `@domain` or `*`.
    SendAs,
    /// Its mail reaches only mailboxes that nobody reads, such as `object`.
    Unread,
}

/// Whether a fact holds afterwards, or held before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum EffectChange {
    Begins,
    Ends,
}

/// What a change did, or would do.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ChangeReport {
    #[serde(flatten)]
    pub change: AddressChange,
    #[serde(flatten)]
    pub effects: Effects,
}
