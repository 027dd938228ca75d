//! An account's calendars and address books, and who else may use them.

use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CollectionKind {
    Calendar,
    AddressBook,
}

/// Each level includes those before it. `free-busy` is for calendars only.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CollectionRights {
    FreeBusy,
    Read,
    Write,
    Share,
}

/// A calendar or an address book.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct CollectionItem {
    pub kind: CollectionKind,
    /// `calendar` and `contacts` are those that every account has.
    pub id: String,
    pub name: String,
    /// Its events, tasks or contacts. A series counts once.
    pub count: u64,
    pub bytes: u64,
    pub grants: Vec<CollectionGrant>,
    /// Whether it has a secret link.
    pub published: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct CollectionGrant {
    /// An account's address, `group:NAME` or `anyone`.
    pub grantee: String,
    pub rights: CollectionRights,
}

/// The secret link of a calendar. It cannot be shown again.
#[derive(Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct CalendarLink {
    pub url: String,
}

impl fmt::Display for CollectionKind {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            CollectionKind::Calendar => "calendar",
            CollectionKind::AddressBook => "address book",
        })
    }
}

impl fmt::Display for CollectionRights {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            CollectionRights::FreeBusy => "free-busy",
            CollectionRights::Read => "read",
            CollectionRights::Write => "write",
            CollectionRights::Share => "share",
        })
    }
}

/// Keeps the secret out of logs.
impl fmt::Debug for CalendarLink {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("CalendarLink(not shown)")
    }
}
