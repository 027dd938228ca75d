//! Calendars and address books as one user sees them: which exist, under which URL, and with which rights.

pub use super::record::Rights;

use super::context::{Context, Person};
use super::error::Error;
use super::path::{Path, Segment, Service};
use super::record::{self, INBOX, Record};
use super::store::{RowsOnly, Store};
use super::subscription::Subscription;
use super::xml::{Element, Name};
use model::mailbox::dav::{self, CollectionState};
use model::mailbox::journal::Kind;
use model::mailbox::object;
use model::mailbox::sharing::Grantee;
use model::{AccountId, ModSeq, Read};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// What a calendar holds unless it was created for other components.
pub(super) const COMPONENTS: [&str; 3] = ["VEVENT", "VTODO", "VJOURNAL"];

/// The VALARMs that clients give a new event with a time (draft-daboo-valarm-extensions section 11).
pub const DEFAULT_ALARMS_WITH_TIME: Name = Name::caldav("default-alarm-vevent-datetime");
/// The same for an all-day event.
pub const DEFAULT_ALARMS_WITHOUT_TIME: Name = Name::caldav("default-alarm-vevent-date");

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Collection {
    pub service: Service,
    pub id: String,
    /// In the user's home.
    pub segment: Segment,
    /// Of its resources.
    pub kind: Kind,
    pub rights: Rights,
    /// Of its object. The defaults and restored collections may have none.
    pub changed: Option<ModSeq>,
    /// Of the `DAV_SHARING` row from which a guest has its rights.
    pub granted: Option<ModSeq>,
    pub name: String,
    pub description: Option<String>,
    /// `VEVENT` and so on; empty for an address book.
    pub components: Vec<String>,
    /// A VCALENDAR with one VTIMEZONE.
    pub timezone: Option<String>,
    pub is_transparent: bool,
    /// Whether it follows a URL. Then nobody may change its members.
    pub is_subscribed: bool,
    /// Only for the owner, because the URL may hold a secret.
    pub subscription: Option<Subscription>,
    /// By their names in Clark's notation. A guest's own replace the owner's.
    pub dead: BTreeMap<String, Element>,
    pub state: CollectionState,
    /// See [`dav::history`].
    pub history: u64,
}

/// A shared collection in a guest's home.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Listing {
    pub owner: Person,
    pub collection: Collection,
}

impl Collection {
    pub fn is_default(&self) -> bool {
        self.id == self.service.default_id()
    }

    /// Fails with `need-privileges` unless the user has these rights.
    pub fn require(&self, rights: Rights) -> Result<(), Error> {
        let is_allowed = if rights == Rights::Write { self.may_write() } else { self.rights >= rights };
        if is_allowed { Ok(()) } else { Err(Error::forbidden()) }
    }

    /// Whether the user may add, change and remove members.
    pub fn may_write(&self) -> bool {
        self.rights >= Rights::Write && !self.is_subscribed
    }

    /// Shows the properties that a record has, in place of those that it had.
    fn overlay(&mut self, record: Record) {
        self.dead.extend(record.dead());
        if let Some(name) = record.name {
            self.name = name;
        }
        if let Some(components) = record.dav.components {
            self.components = components;
        }
        self.description = record.description.or(self.description.take());
        self.timezone = record.dav.timezone.or(self.timezone.take());
        self.is_transparent = record.dav.transparent.unwrap_or(self.is_transparent);
    }
}

/// For the owner all collections but the inbox, the default first. For a guest those that it may read.
pub fn list(store: &dyn Store, context: &Context, service: Service) -> Result<Vec<Collection>, Error> {
    if context.user.account == store.account() {
        return own(store, service);
    }
    shared(store.rows(), store.account(), service, context.user.account, &context.access)
}

/// The owner's collections that a guest may read, whom the grantees in `access` cover.
pub fn shared(
    rows: &dyn Read,
    owner: AccountId,
    service: Service,
    guest: AccountId,
    access: &[Grantee],
) -> Result<Vec<Collection>, Error> {
    let (store, mut readable) = (RowsOnly(rows, owner), Vec::new());
    for collection in own(&store, service)? {
        readable.extend(as_guest(&store, guest, access, collection)?.filter(|shared| shared.rights >= Rights::Read));
    }
    Ok(readable)
}

/// The owner's collections: the default, the others in the order of their creation, then the restored ones.
pub fn own(store: &dyn Store, service: Service) -> Result<Vec<Collection>, Error> {
    let (rows, account) = (store.rows(), store.account());
    let mut objects = object::objects(rows, account, service.collection_kind(), None, usize::MAX)?;
    objects.sort_by_key(|(_, row)| row.created);
    let mut found: Vec<(String, Option<ModSeq>, Record)> = Vec::new();
    for (id, row) in objects {
        let record = serde_json::from_slice(&row.value).unwrap_or_default();
        found.push((String::from_utf8_lossy(&id).into_owned(), Some(row.changed), record));
    }
    let mut states = BTreeMap::from_iter(dav::collections(rows, account, service.resource_kind())?);
    let mut taken: BTreeSet<String> = found.iter().map(|(id, ..)| id.clone()).collect();
    let with_members = states.iter().filter(|(_, state)| state.count > 0).map(|(id, _)| id.as_str());
    for id in with_members.chain([service.default_id()]) {
        if taken.insert(id.to_owned()) {
            found.push((id.to_owned(), None, Record::default()));
        }
    }
    found.sort_by_key(|(id, ..)| id != service.default_id());
    let history = dav::history(rows, account)?;
    let mut collections = Vec::new();
    for (id, changed, record) in found {
        // Even without a row, a collection's state is not 0 after a recovery.
        let state = match states.remove(&id) {
            Some(state) => state,
            None => dav::collection(rows, account, service.resource_kind(), &id)?,
        };
        let mut collection = bare(service, &id, state, history);
        collection.changed = changed;
        // A restore can bring back a path that is in use again. The later collection is then served under its id.
        if let Some(path) = record.dav.path.clone().filter(|path| taken.insert(path.clone())) {
            collection.segment = Segment::Own(path);
        }
        collection.subscription = record.dav.subscription.clone();
        collection.is_subscribed = collection.subscription.is_some();
        collection.is_transparent = collection.is_subscribed;
        collection.overlay(record);
        collections.push(collection);
    }
    Ok(collections)
}

/// The owner's calendars that follow no URL. Only these take part in scheduling.
pub fn writable(store: &dyn Store) -> Result<Vec<Collection>, Error> {
    Ok(own(store, Service::Calendars)?.into_iter().filter(Collection::may_write).collect())
}

/// The owner's book of colleagues, if there is one. Any change is a new history, which ends its sync tokens.
pub fn directory(store: &dyn Store) -> Result<Option<Collection>, Error> {
    let Some(book) = store.directory()? else { return Ok(None) };
    let bare = bare(Service::AddressBooks, "~directory", CollectionState::default(), book.version());
    Ok(Some(Collection { segment: Segment::Directory, rights: Rights::Read, name: "Directory".into(), ..bare }))
}

/// The owner's scheduling inbox (RFC 6638 section 2.2).
pub fn inbox(store: &dyn Store) -> Result<Collection, Error> {
    let (rows, account) = (store.rows(), store.account());
    let state = dav::collection(rows, account, Kind::ITIP, INBOX)?;
    let bare = bare(Service::Calendars, INBOX, state, dav::history(rows, account)?);
    let mut inbox = Collection { segment: Segment::Inbox, kind: Kind::ITIP, name: "Inbox".into(), ..bare };
    inbox.overlay(record::read::<Record>(store, Kind::DAV_STATE, INBOX)?.value);
    Ok(inbox)
}

/// A collection of the user's home; `None` if there is none, or the user has no right on it.
pub fn find(
    store: &dyn Store,
    context: &Context,
    service: Service,
    segment: &Segment,
) -> Result<Option<Collection>, Error> {
    let is_owner = context.user.account == store.account();
    match segment {
        Segment::Own(_) if is_owner => Ok(own(store, service)?.into_iter().find(|it| it.segment == *segment)),
        Segment::Inbox if is_owner && matches!(service, Service::Calendars) => inbox(store).map(Some),
        Segment::Directory if is_owner => directory(store),
        Segment::Shared { owner, id } if !is_owner && *owner == store.account() => {
            let found = own(store, service)?.into_iter().find(|it| it.id == *id);
            found.map_or(Ok(None), |collection| as_guest(store, context.user.account, &context.access, collection))
        }
        _ => Ok(None),
    }
}

/// Of the owner's principal, one of its homes, or its inbox.
pub fn dead_properties(store: &dyn Store, path: &Path) -> Result<BTreeMap<String, Element>, Error> {
    let Some(id) = record::state_id(path) else { return Ok(BTreeMap::new()) };
    Ok(record::read::<Record>(store, Kind::DAV_STATE, id)?.value.dead())
}

/// The owner's view of a collection without a record.
fn bare(service: Service, id: &str, state: CollectionState, history: u64) -> Collection {
    let (default_name, components) = match service {
        Service::Calendars => ("Calendar", COMPONENTS.map(String::from).to_vec()),
        Service::AddressBooks => ("Contacts", Vec::new()),
    };
    let restored = state.restored_name.as_deref().filter(|name| !name.is_empty()).unwrap_or("Restored");
    let name = (if id == service.default_id() { default_name } else { restored }).to_owned();
    Collection {
        service,
        id: id.to_owned(),
        segment: Segment::Own(id.to_owned()),
        kind: service.resource_kind(),
        rights: Rights::Owner,
        changed: None,
        granted: None,
        name,
        description: None,
        components,
        timezone: None,
        is_transparent: false,
        is_subscribed: false,
        subscription: None,
        dead: BTreeMap::new(),
        state,
        history,
    }
}

fn as_guest(
    store: &dyn Store,
    user: AccountId,
    access: &[Grantee],
    collection: Collection,
) -> Result<Option<Collection>, Error> {
    let service = collection.service;
    let sharing = record::sharing(store, service, &collection.id)?;
    let Some(rights) = sharing.value.rights_of(user, access) else { return Ok(None) };
    let segment = Segment::Shared { owner: store.account(), id: collection.id.clone() };
    let mut shared = Collection { segment, rights, granted: sharing.changed, subscription: None, ..collection };
    for alarms in [DEFAULT_ALARMS_WITH_TIME, DEFAULT_ALARMS_WITHOUT_TIME] {
        shared.dead.remove(&alarms.clark());
    }
    shared.overlay(record::guest(store, service, &shared.id, user)?.value);
    Ok(Some(shared))
}
