//! The JSON objects that describe collections: their properties, each guest's own properties, and their sharing.

use super::error::Error;
use super::path::{Path, Segment, Service};
use super::store::Store;
use super::subscription::Subscription;
use super::xml::Element;
use model::mailbox::journal::Kind;
use model::mailbox::object;
use model::mailbox::sharing::Grantee;
use model::{AccountId, ModSeq, Read, ReadError};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The id of the scheduling inbox: as a collection, and of its properties in `DAV_STATE`.
pub const INBOX: &str = "inbox";

/// What a user may do with a collection. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Rights {
    FreeBusy,
    Read,
    Write,
    Share,
    Owner,
}

/// The properties of a collection, a home or a principal. An address book's record is also its JMAP object.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Record {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    pub description: Option<String>,
    pub dav: DavMembers,
    /// JMAP's other members.
    #[serde(flatten)]
    pub others: Map<String, Value>,
}

/// What JMAP keeps and never shows.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct DavMembers {
    /// The segment of the URL, unless that is the id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub components: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timezone: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transparent: Option<bool>,
    /// Of a calendar that follows a URL (format 20).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subscription: Option<Subscription>,
    /// XML documents by their names in Clark's notation.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub dead: BTreeMap<String, String>,
}

impl Record {
    /// The record of a collection that has none yet.
    pub fn named(service: Service, name: &str) -> Record {
        let others = match service {
            Service::Calendars => Map::new(),
            Service::AddressBooks => {
                Map::from_iter([("sortOrder".to_owned(), Value::from(0)), ("isSubscribed".to_owned(), true.into())])
            }
        };
        Record { name: Some(name.to_owned()), others, ..Record::default() }
    }

    pub fn dead(&self) -> BTreeMap<String, Element> {
        let parsed = |(name, xml): (&String, &String)| Some((name.clone(), Element::parse(xml.as_bytes()).ok()?));
        self.dav.dead.iter().filter_map(parsed).collect()
    }
}

/// The ACL and the secret link of a collection.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Sharing {
    pub grants: Vec<Grant>,
    /// Accounts that have removed the collection from their home, although a group's grant covers them.
    pub left: BTreeSet<AccountId>,
    /// BLAKE3 of the link's secret, in hex (I14).
    pub link: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Grant {
    pub grantee: Grantee,
    /// The address under which it was granted.
    pub label: String,
    pub rights: Rights,
}

impl Sharing {
    /// The highest rights of a guest whom the grantees in `access` cover.
    pub fn rights_of(&self, user: AccountId, access: &[Grantee]) -> Option<Rights> {
        highest(self.grants.iter().map(|grant| (&grant.grantee, grant.rights)), &self.left, user, access)
    }
}

/// [`Sharing::rights_of`] for its parts.
pub fn highest<'a>(
    grants: impl Iterator<Item = (&'a Grantee, Rights)>,
    left: &BTreeSet<AccountId>,
    user: AccountId,
    access: &[Grantee],
) -> Option<Rights> {
    let covering = grants.filter(|(grantee, _)| access.contains(grantee));
    covering.map(|(_, rights)| rights.min(Rights::Share)).max().filter(|_| !left.contains(&user))
}

/// An object as it was read.
#[derive(Clone, Debug)]
pub struct Row<T> {
    pub kind: Kind,
    pub id: String,
    /// `None` if it does not exist; the value is then the default.
    pub changed: Option<ModSeq>,
    pub value: T,
}

pub fn read<T: Default + DeserializeOwned>(store: &dyn Store, kind: Kind, id: &str) -> Result<Row<T>, Error> {
    let row = object::object(store.rows(), store.account(), kind, id.as_bytes())?;
    let value = row.as_ref().and_then(|row| serde_json::from_slice(&row.value).ok()).unwrap_or_default();
    Ok(Row { kind, id: id.to_owned(), changed: row.map(|row| row.changed), value })
}

/// The sharing of a collection. A row is void unless it was written while this collection's object existed: JMAP
/// destroys a book without it, and an undelete or a restore brings the id back.
pub fn sharing(store: &dyn Store, service: Service, id: &str) -> Result<Row<Sharing>, Error> {
    let mut row: Row<Sharing> = read(store, Kind::DAV_SHARING, &sharing_id(service, id))?;
    if let Some(changed) = row.changed
        && is_void(store.rows(), store.account(), (service, id), changed)?
    {
        row.value = Sharing::default();
    }
    Ok(row)
}

/// For the [`sharing`] of a collection that was written at `changed`.
pub fn is_void(
    rows: &dyn Read,
    account: AccountId,
    (service, id): (Service, &str),
    changed: ModSeq,
) -> Result<bool, ReadError> {
    if id == service.default_id() {
        return Ok(false);
    }
    let collection = object::object(rows, account, service.collection_kind(), id.as_bytes())?;
    Ok(collection.is_none_or(|collection| collection.created > changed))
}

pub fn sharing_id(service: Service, id: &str) -> String {
    match service {
        Service::Calendars => format!("c/{id}"),
        Service::AddressBooks => format!("a/{id}"),
    }
}

/// What the ids of all guests' records of a collection begin with.
pub fn guest_prefix(service: Service, id: &str) -> String {
    format!("{}/", sharing_id(service, id))
}

pub fn guest(store: &dyn Store, service: Service, id: &str, guest: AccountId) -> Result<Row<Record>, Error> {
    read(store, Kind::DAV_GUEST, &format!("{}{:x}", guest_prefix(service, id), guest.0))
}

/// The id in `DAV_STATE` of the properties of a principal, a home or the inbox.
pub fn state_id(path: &Path) -> Option<&'static str> {
    match path {
        Path::Principal(_) => Some("principal"),
        Path::Home(Service::Calendars, _) => Some("calendars"),
        Path::Home(Service::AddressBooks, _) => Some("addressbooks"),
        Path::Collection(Service::Calendars, _, Segment::Inbox) => Some(INBOX),
        _ => None,
    }
}
