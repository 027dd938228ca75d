//! The mail queue as operators see it, and what they may do with a message.

use crate::admin::QueueState;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A queued message.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct QueueItem {
    /// Its id.
    pub id: String,
    /// Its reverse path; empty for reports.
    pub sender: String,
    /// Bytes.
    pub size: u64,
    /// RFC 3339.
    pub accepted: String,
    /// When it is tried next, RFC 3339.
    pub next_attempt: String,
    /// When trying ends or withheld spam is deleted, RFC 3339. Without effect if `never_expires` is set.
    pub expires: String,
    /// Whether it is withheld spam that is kept until it is released or removed. Absent if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub never_expires: bool,
    /// Attempts so far.
    pub attempts: u32,
    /// Whether it is being tried now.
    pub trying: bool,
    /// Whether it is on hold.
    pub held: bool,
    /// Whether that hold is a quarantine, which a release of a selection leaves alone. Absent if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub quarantined: bool,
    /// Its recipients.
    pub recipients: Vec<RecipientItem>,
}

impl QueueItem {
    /// The text of the first pending recipient when the account is held. It is stored, so it never changes.
    pub const HELD_TEXT: &str = "held with its account's outgoing mail; see: mailnode spam held";

    /// As [`Self::HELD_TEXT`], for a message that was to be sent later by an account that no longer may.
    pub const LEAVER_TEXT: &str = "held because its account was disabled or removed when it was due";

    /// Which of the two texts it is on hold with.
    pub fn account_hold(&self) -> Option<&str> {
        let mut texts = self.recipients.iter().map(|to| to.said.as_str());
        texts.find(|text| self.held && [Self::HELD_TEXT, Self::LEAVER_TEXT].contains(text))
    }

    /// Whether it is on hold because of its account. Only a release that names it or its sender may send it.
    pub fn is_held_with_account(&self) -> bool {
        self.account_hold().is_some()
    }
}

/// A recipient of a queued message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RecipientItem {
    /// Its address.
    pub address: String,
    /// `pending`, `delivered` or `failed`.
    pub state: String,
    /// What was last said about it.
    pub said: String,
    /// The relay that the asked node would send it to, when its configuration names one for the domain.
    pub relay: Option<String>,
}

/// Which queued messages are meant; all conditions must hold.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct QueueFilter {
    /// The sender: an address, or a domain.
    pub from: Option<String>,
    /// A recipient that is still pending: an address, or a domain.
    pub to: Option<String>,
    /// Messages on hold alone, or those that are not.
    pub held: Option<bool>,
    /// Why it is queued.
    pub state: Option<QueueState>,
    /// A search text: part of the sender or of a recipient, or the beginning of the id.
    pub q: Option<String>,
}

/// What becomes of a queued message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum QueueChange {
    /// It is tried now.
    Retry,
    /// It waits until it is released.
    Hold,
    /// It is no longer on hold, and tried now.
    Release,
    /// It is deleted; its sender gets no report.
    Remove,
    /// A pending recipient gets another address.
    Redirect {
        /// The recipient's address in the queue.
        from: String,
        /// The new address.
        to: String,
    },
}

/// What is done with a limit on mail to a destination.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum SendingLimitChange {
    /// Sets it; what is `None` is as in the default.
    Set {
        /// Connections at a time, at least 1.
        connections: Option<u32>,
        /// Messages per minute; 0 is no limit.
        per_minute: Option<u32>,
    },
    /// The default counts again.
    Remove,
}

/// A limit on mail to a destination, for all nodes together.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SendingLimitItem {
    /// A domain, a relay, or `default`.
    pub of: String,
    /// Connections at a time; `None`: as in the default.
    pub connections: Option<u32>,
    /// Messages per minute, 0 for no limit; `None`: as in the default.
    pub per_minute: Option<u32>,
}
