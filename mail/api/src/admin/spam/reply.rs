//! What the commands of the spam filter return.

use super::SpamList;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// What the filter has done and learned.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamStatus {
    /// Whether the filter is on.
    pub enabled: bool,
    /// The score at which mail goes to Junk.
    pub threshold: f64,
    /// Whether the model has enough samples to give points.
    pub ready: bool,
    /// How many samples of each label that takes.
    pub samples_needed: u64,
    /// How many more samples of spam it needs. Those that count only for their own account do not help.
    pub spam_lacking: u64,
    /// How many more samples of good mail it needs.
    pub ham_lacking: u64,
    /// Samples of spam.
    pub spam_samples: u64,
    /// Samples of good mail.
    pub ham_samples: u64,
    /// The same samples by origin.
    pub origins: Vec<SpamSamples>,
    /// Accounts whose samples contradict the others', and count only for themselves.
    pub distrusted: Vec<String>,
    /// A hash of this node's model, equal on all nodes that have the same samples.
    pub digest: String,
    /// The last 24 hours.
    pub day: SpamFigures,
    /// The last 30 days.
    pub month: SpamFigures,
    /// Up to 13 weeks, the current one first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub weeks: Vec<SpamWeek>,
    /// The names of the nodes that did not answer, whose figures are left out.
    pub missing: Vec<String>,
}

/// The samples of one origin.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamSamples {
    /// `correction`, `answered`, `kept`, `import`, `trap` or `operator`.
    pub origin: String,
    /// Samples of spam.
    pub spam: u64,
    /// Samples of good mail.
    pub ham: u64,
}

/// Verdicts and corrections on all nodes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamFigures {
    /// Verdicts of the spam filter for Junk, one for each message and account.
    pub judged_spam: u64,
    /// Its verdicts for the inbox.
    pub judged_ham: u64,
    /// Messages that the filter passed, and users moved into Junk or marked as spam.
    pub corrected_to_spam: u64,
    /// Junked messages that users moved out of Junk or marked as not spam.
    pub corrected_to_ham: u64,
}

/// The figures of one calendar week. They lack mistakes that no user corrected, and the share of removed nodes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamWeek {
    /// Monday at midnight in UTC; RFC 3339.
    pub from: String,
    /// False for the current week.
    pub over: bool,
    /// The sums over all nodes that answered.
    pub figures: SpamFigures,
    /// The names of the nodes that did not answer, or have no record of a part of the week.
    pub gaps: Vec<String>,
}

/// What the filter makes of a message.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamVerdict {
    /// Whether it would go to Junk.
    pub spam: bool,
    /// The sum of the points.
    pub score: f64,
    /// The score at which mail goes to Junk.
    pub threshold: f64,
    /// What counts for and against it.
    pub reasons: Vec<SpamReason>,
}

/// One reason of a verdict.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamReason {
    /// As in the `X-Junk-Score` field.
    pub name: String,
    /// Negative in favour of the message.
    pub points: f64,
    /// The reason in English.
    pub detail: String,
}

/// How many messages were learned.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamLearned {
    /// As spam.
    pub spam: u64,
    /// As good mail.
    pub ham: u64,
    /// Messages that were left out, by reason: `known`, `own`, `unconfirmed`, `older` or `unreadable`.
    pub skipped: BTreeMap<String, u64>,
    /// The folders in which good mail was found, new or known. Absent for files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folders: Option<u64>,
    /// Recipients of sent mail that were newly recorded. Absent for files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub correspondents: Option<u64>,
}

/// What the filter has forgotten.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamForgotten {
    /// The number of samples.
    pub samples: u64,
}

/// An entry of an allow or block list. Without a domain and an account, it is the cluster's.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamListEntry {
    /// An address or a domain.
    pub sender: String,
    /// What happens to its mail.
    pub list: SpamList,
    /// The local domain whose list it is on.
    pub domain: Option<String>,
    /// The account whose list it is on.
    pub account: Option<String>,
}

/// Entries of the cluster, then of domains, then of accounts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamListPage {
    /// The entries.
    pub items: Vec<SpamListEntry>,
    /// The `cursor` of the next page; null at the end.
    pub next: Option<String>,
}

/// An account whose outgoing mail is held.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamHold {
    /// Its address.
    pub account: String,
    /// RFC 3339.
    pub since: String,
    /// `spam` or `bounces`.
    pub reason: String,
    /// The figures that led to the hold, in English.
    pub detail: String,
}

/// The end of a hold.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpamReleased {
    /// Held messages that are now being sent, or were discarded.
    pub messages: u64,
}
