//! The suggested DNS lists, which are a front for the settings `dnsbl` and `uribl`.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The DNS lists that the cluster's settings name, and those that it could use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DnsLists {
    /// Always all of them.
    pub suggested: Vec<SuggestedDnsList>,
    /// Whether the suggested lists of Spamhaus are asked with a key.
    pub has_spamhaus_key: bool,
    /// The operator's own entries, as `SETTING ITEM` and without keys.
    pub own: Vec<String>,
    /// Sentences about other settings that change what the lists do.
    pub warnings: Vec<String>,
}

/// A list that can be switched on by its id.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SuggestedDnsList {
    /// Such as `zen`.
    pub id: String,
    /// Such as `Spamhaus ZEN`.
    pub name: String,
    /// What it lists.
    pub lists: String,
    /// Its terms of use, in one line.
    pub terms: String,
    /// The points of its mildest and its gravest answer; negative for an allow list.
    pub points: Vec<i32>,
    /// Whether a key of Spamhaus applies to it.
    pub takes_key: bool,
    /// Whether it is in use.
    pub state: DnsListState,
}

/// Whether a suggested list is in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DnsListState {
    /// It is not asked.
    Off,
    /// It counts as suggested.
    On,
    /// The operator has an entry of another form for its zone, which only a change of the setting alters.
    Own,
}

/// A change of the suggested lists. Those that it does not name stay as they are.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct DnsListChoice {
    /// Ids of the lists to switch on.
    pub on: Vec<String>,
    /// Ids of the lists to switch off.
    pub off: Vec<String>,
    /// A key of the Spamhaus Data Query Service. Absent keeps the stored one, and empty removes it.
    pub spamhaus_key: Option<String>,
}
