//! Deleted mail, events and contacts that can be restored. Plain data; a field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A kind of deleted items.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DeletedKind {
    /// Messages and folders, and the filters and settings of a removed account.
    Mail,
    /// Events, tasks and their calendars.
    Events,
    /// Contacts and their address books.
    Contacts,
}

impl DeletedKind {
    /// As the command line and JSON write it.
    pub fn name(self) -> &'static str {
        match self {
            DeletedKind::Mail => "mail",
            DeletedKind::Events => "events",
            DeletedKind::Contacts => "contacts",
        }
    }
}

/// Which deleted items of an account are meant.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Selection {
    /// Without it, a listing has mail. So has a restore, unless it names ids or is of a removed account, and a purge
    /// erases all kinds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kind: Option<DeletedKind>,
    /// Only from this folder and those below it; for events and contacts, from the collection with this name or id.
    pub folder: Option<String>,
    /// Only what was deleted at this time or later, in milliseconds since 1970.
    pub since: Option<u64>,
    /// Only these items.
    pub ids: Option<Vec<String>>,
    /// [`DeletedPage::next`] of the page before.
    pub cursor: Option<String>,
}

impl Selection {
    /// Whether its kind is events or contacts.
    pub fn is_of_resources(&self) -> bool {
        self.kind.is_some_and(|kind| kind != DeletedKind::Mail)
    }
}

/// What is done with one page of a selection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum UndeleteAction {
    /// Lists the messages, the oldest deletion first.
    List,
    /// Restores them into the account with this address.
    Restore(String),
    /// Erases them for good.
    Purge,
}

/// The result for one page of a selection. If its kind is events or contacts, they take the place of messages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedPage {
    /// The messages of a listing.
    pub messages: Vec<DeletedMessage>,
    /// Messages restored or erased. In an owner's listing, the messages of all pages.
    pub count: u64,
    /// Messages that were not restored because their folder already has them.
    pub skipped: u64,
    /// Events and contacts that a selection without a kind has restored or erased.
    pub resources: u64,
    /// The events among them.
    #[serde(default)]
    pub events: u64,
    /// What else a restore has left out, or switched off.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// Where to continue; `None` after the last page. An empty page need not be the last.
    pub next: Option<String>,
}

/// A deleted message, event or contact.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DeletedMessage {
    /// Its id while it is retained.
    pub id: String,
    /// When it was deleted, RFC 3339.
    pub deleted: String,
    /// The name of its folder, calendar or address book at that time.
    pub folder: String,
    /// Its bytes.
    pub size: u64,
    /// The name or address of a message's author; empty when the header cannot be read.
    pub from: String,
    /// Its subject, likewise; an event's title, or a contact's name.
    pub subject: String,
}

/// The accounts that have or had an address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddressOwners {
    /// Whether an account has it now.
    pub exists: bool,
    /// Removed accounts whose mail may be retained: id and time of removal in RFC 3339, the oldest first.
    pub removed: Vec<(u64, String)>,
    /// Says so if a low disk has erased mail that would still be retained.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub erased: Option<String>,
    /// The account, existing or removed, for which this is a former address or one in a domain alias.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stands_for: Option<String>,
}

/// A removed account that can still be restored.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RetainedAccount {
    /// The address that it had.
    pub address: String,
    /// Its id.
    pub id: u64,
    /// When it was removed (RFC 3339).
    pub removed: String,
    /// Says so if a low disk has erased its mail, or some of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub erased: Option<String>,
}
