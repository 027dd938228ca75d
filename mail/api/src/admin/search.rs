//! Searchable lists with cursors. A search text matches any substring, ignoring case.

use super::flow::queue::QueueItem;
use super::people::items::{AccountItem, AliasItem, DomainItem};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Which domains are listed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct DomainSearch {
    /// Part of the name.
    pub q: Option<String>,
    /// The `next` of the previous page.
    pub cursor: Option<String>,
    /// Items in a page; 50 by default.
    #[schema(minimum = 1, maximum = 1000)]
    pub limit: Option<u32>,
}

/// Which accounts are listed; all conditions must hold.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AccountSearch {
    /// Part of the address or of the owner's name.
    pub q: Option<String>,
    /// Only this domain.
    pub domain: Option<String>,
    /// Only accounts with a role, or only those without.
    pub has_role: Option<bool>,
    /// The order; `address` by default. A cursor is valid only for the order that it came from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(inline)]
    pub sort: Option<AccountOrder>,
    /// The `next` of the previous page.
    pub cursor: Option<String>,
    /// Items in a page; 50 by default.
    #[schema(minimum = 1, maximum = 1000)]
    pub limit: Option<u32>,
}

/// How accounts are sorted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AccountOrder {
    /// By domain and local part.
    Address,
    /// The largest mailbox first.
    Size,
    /// Those without a recorded login first, then the longest unused.
    LastLogin,
}

impl AccountOrder {
    /// Items are sorted by this number, ascending, and then by address.
    pub fn rank(self, item: &AccountItem) -> u64 {
        match self {
            AccountOrder::Address => 0,
            AccountOrder::Size => u64::MAX - item.used_bytes.unwrap_or(0),
            AccountOrder::LastLogin => {
                item.last_login.as_ref().and_then(|day| day.replace('-', "").parse().ok()).unwrap_or(0)
            }
        }
    }
}

/// Which aliases are listed; all conditions must hold.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AliasSearch {
    /// Part of the address or of a target.
    pub q: Option<String>,
    /// Only this domain.
    pub domain: Option<String>,
    /// The `next` of the previous page.
    pub cursor: Option<String>,
    /// Items in a page; 50 by default.
    #[schema(minimum = 1, maximum = 1000)]
    pub limit: Option<u32>,
}

/// Which queued messages are listed; all conditions must hold.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct QueueSearch {
    /// Part of the sender or of a recipient, or at least the first 8 digits of the id.
    pub q: Option<String>,
    /// Only messages in this state.
    #[schema(inline)]
    pub state: Option<QueueState>,
    /// The `next` of the previous page.
    pub cursor: Option<String>,
    /// Items in a page; 50 by default.
    #[schema(minimum = 1, maximum = 1000)]
    pub limit: Option<u32>,
}

/// Domains by name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct DomainPage {
    /// This page.
    pub items: Vec<DomainItem>,
    /// The cursor of the next page; null at the end.
    pub next: Option<String>,
}

/// Accounts, in the order that was asked for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AccountPage {
    /// This page.
    pub items: Vec<AccountItem>,
    /// The cursor of the next page; null at the end.
    pub next: Option<String>,
    /// Accounts in the domains that were searched, whether they match or not.
    pub total: u64,
}

/// Aliases by domain and local part.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AliasPage {
    /// This page.
    pub items: Vec<AliasItem>,
    /// The cursor of the next page; null at the end.
    pub next: Option<String>,
    /// Aliases in the domains that were searched, whether they match or not.
    pub total: u64,
}

/// Queued messages, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct QueuePage {
    /// This page.
    pub items: Vec<QueueEntry>,
    /// The cursor of the next page; null at the end.
    pub next: Option<String>,
    /// Of the whole queue, whatever the search.
    pub counts: QueueCounts,
    /// Shards of which no replica answered, whose messages are left out.
    pub missing_shards: Vec<u32>,
}

/// Why a message is in the queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum QueueState {
    /// It is due, being delivered, or deferred.
    Waiting,
    /// Its sender has chosen a later time.
    Scheduled,
    /// An operator has put it on hold.
    Held,
    /// A content filter or its junk score has put it on hold.
    Quarantined,
}

/// Queued messages by [`QueueState`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct QueueCounts {
    pub waiting: u64,
    pub scheduled: u64,
    pub held: u64,
    pub quarantined: u64,
}

/// A queued message with its state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct QueueEntry {
    /// As in `mailnode queue list`.
    #[serde(flatten)]
    pub item: QueueItem,
    /// Why it is in the queue.
    pub state: QueueState,
    /// Why it is in quarantine.
    pub reason: Option<String>,
}

/// One queued message.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct QueueDetails {
    /// As in lists.
    #[serde(flatten)]
    pub entry: QueueEntry,
    /// Its `Subject`; only for the role `admin`.
    pub subject: Option<String>,
    /// Its `From`; only for the role `admin`.
    pub from: Option<String>,
}
