//! A plan: one transaction, with the bodies to stage for it and the mail to queue in it. Each change brings the
//! conditions that it relies on, so a plan from old rows is refused as stale.

use super::collection::{Collection, Rights};
use super::error::Error;
use super::record::{self, Record, Row};
use super::resource::{Details, hash_of, uid_key};
use super::store::Store;
use super::xml::Name;
use crate::limits::dav::TITLE_BYTES_MAX;
use bytes::Bytes;
use model::limits::{INLINE_BODY_BYTES_MAX, OBJECT_BYTES_MAX, RESOURCE_DETAILS_BYTES_MAX};
use model::mailbox::dav::{Condition, Resource, ResourceAction, ResourceChange, Span, Stored, Transaction, UidKey};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::{BodyRef, ModSeq, hex};
use protocols_ical::object::Object;
use protocols_ical::recurrence;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default)]
pub struct Plan {
    pub transaction: Transaction,
    /// The bodies that are not inside the transaction.
    pub large: Vec<Bytes>,
    pub messages: Vec<Mail>,
}

/// A scheduling message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mail {
    pub from: String,
    pub to: Vec<String>,
    /// The whole RFC 5322 message with CRLF, Date and Message-ID.
    pub message: Vec<u8>,
}

impl Plan {
    /// Whether committing it would change nothing.
    pub fn is_empty(&self) -> bool {
        let Transaction { conditions: _, objects, resources, messages } = &self.transaction;
        objects.is_empty() && resources.is_empty() && messages.is_empty() && self.messages.is_empty()
    }

    /// Names bytes for the transaction.
    pub fn body(&mut self, bytes: Bytes) -> BodyRef {
        let (hash, size) = (hash_of(&bytes), bytes.len() as u64);
        if bytes.len() <= INLINE_BODY_BYTES_MAX {
            return BodyRef { hash, size, inline: Some(bytes) };
        }
        if !self.large.contains(&bytes) {
            self.large.push(bytes);
        }
        BodyRef { hash, size, inline: None }
    }

    /// Stores `bytes`, which are `object`, in a calendar or the inbox. Fails with 507 if they do not fit the quota.
    #[expect(clippy::too_many_arguments)]
    pub fn put_event(
        &mut self,
        store: &dyn Store,
        collection: &Collection,
        name: &str,
        old: Option<&Stored>,
        object: &Object,
        bytes: Bytes,
        details: &Details,
    ) -> Result<(), Error> {
        if collection.kind != Kind::ITIP {
            check_room(store, bytes.len(), old)?;
        }
        self.put_event_beyond_quota(store, collection, name, old, object, bytes, details)
    }

    #[expect(clippy::too_many_arguments)]
    pub(super) fn put_event_beyond_quota(
        &mut self,
        store: &dyn Store,
        collection: &Collection,
        name: &str,
        old: Option<&Stored>,
        object: &Object,
        bytes: Bytes,
        details: &Details,
    ) -> Result<(), Error> {
        let (is_inbox, details) = (collection.kind == Kind::ITIP, details.encode());
        if details.len() > RESOURCE_DETAILS_BYTES_MAX {
            return Err(Error::Status(507, "The event has too many replies and alarms of guests.".into()));
        }
        let bounds = recurrence::bounds(object);
        let resource = Resource {
            collection: collection.id.clone(),
            name: name.to_owned(),
            uid: (!is_inbox).then(|| uid_key(&object.uid)),
            body: self.body(bytes),
            span: Some(Span { start: bounds.start, end: bounds.end }),
            title: cut(&object.title(), TITLE_BYTES_MAX).to_owned(),
            is_generated: false,
            details,
        };
        let id = old.map_or_else(|| new_id(store).into_bytes(), |old| old.id.clone());
        self.put(collection, id, old, resource);
        Ok(())
    }

    /// Stores a vCard and its JSContact. Fails with 507 if it does not fit the quota.
    pub(super) fn put_card(
        &mut self,
        store: &dyn Store,
        book: &Collection,
        name: &str,
        old: Option<&Stored>,
        uid: Option<UidKey>,
        bytes: Bytes,
    ) -> Result<(), Error> {
        check_room(store, bytes.len(), old)?;
        let mirror = store.mirror(&book.id, old.map(|old| old.id.as_slice()), &bytes)?;
        mirror.conditions.into_iter().for_each(|condition| self.require(condition));
        self.change_all(mirror.changes);
        let resource = Resource {
            collection: book.id.clone(),
            name: name.to_owned(),
            uid,
            body: self.body(bytes),
            span: None,
            title: cut(&mirror.title, TITLE_BYTES_MAX).to_owned(),
            is_generated: false,
            details: mirror.details,
        };
        self.put(book, mirror.id, old, resource);
        Ok(())
    }

    /// Stores a resource in `collection`, in place of `old`.
    pub(super) fn put(&mut self, collection: &Collection, id: Vec<u8>, old: Option<&Stored>, resource: Resource) {
        self.rely_on(collection);
        let (unchanged_since, action) = (old.map(|old| old.changed), ResourceAction::Put(resource));
        self.transaction.resources.push(ResourceChange { kind: collection.kind, id, unchanged_since, action });
    }

    /// Removes a resource, which undelete can bring back unless it is in the inbox or came from a feed.
    pub fn remove(&mut self, collection: &Collection, stored: &Stored) {
        self.rely_on(collection);
        let action = match collection.is_subscribed {
            true => ResourceAction::Replace,
            false => ResourceAction::Remove { collection_name: collection.name.clone() },
        };
        self.transaction.resources.push(ResourceChange {
            kind: collection.kind,
            id: stored.id.clone(),
            unchanged_since: Some(stored.changed),
            action,
        });
    }

    /// Commits only while the collection is as it was read, and so are a guest's rights on it (I18).
    pub fn rely_on(&mut self, collection: &Collection) {
        if collection.kind == Kind::ITIP {
            return;
        }
        self.require_object(collection.service.collection_kind(), collection.id.as_bytes(), collection.changed);
        if collection.rights < Rights::Owner {
            let id = record::sharing_id(collection.service, &collection.id);
            self.require_object(Kind::DAV_SHARING, id.as_bytes(), collection.granted);
        }
    }

    /// Adds the changes of a plan that touches other rows.
    pub fn append(&mut self, other: Plan) {
        let Transaction { conditions, objects, resources, messages } = other.transaction;
        conditions.into_iter().for_each(|condition| self.require(condition));
        objects.into_iter().for_each(|batch| self.change_all(batch));
        self.transaction.resources.extend(resources);
        self.transaction.messages.extend(messages);
        self.large.extend(other.large);
        self.messages.extend(other.messages);
    }

    pub fn require(&mut self, condition: Condition) {
        if !self.transaction.conditions.contains(&condition) {
            self.transaction.conditions.push(condition);
        }
    }

    pub(super) fn require_object(&mut self, kind: Kind, id: &[u8], changed: Option<ModSeq>) {
        self.require(Condition::Object { kind, id: id.to_vec(), changed });
    }

    /// Stores a row's value, unless the row has changed since it was read.
    pub(super) fn save<T: Serialize>(&mut self, row: &Row<T>) -> Result<(), Error> {
        let value = Bytes::from(serde_json::to_vec(&row.value).map_err(|_| Error::Unavailable)?);
        if value.len() > OBJECT_BYTES_MAX {
            return Err(Error::Status(507, "The collection's properties or grants are too large.".into()));
        }
        let action = match row.changed {
            Some(_) => ObjectAction::Update { value, unchanged_since: row.changed },
            None => ObjectAction::Create(value),
        };
        self.change(row.kind, ObjectChange { id: row.id.clone().into_bytes(), action });
        Ok(())
    }

    /// Gives a restored collection its object.
    pub(super) fn adopt(&mut self, collection: &Collection) -> Result<(), Error> {
        if collection.changed.is_some() || collection.is_default() {
            return Ok(());
        }
        let (kind, value) = (collection.service.collection_kind(), Record::named(collection.service, &collection.name));
        self.save(&Row { kind, id: collection.id.clone(), changed: None, value })
    }

    /// Destroys an object that was read at `changed`, or requires that it is still absent.
    pub(super) fn destroy(&mut self, kind: Kind, id: &[u8], changed: Option<ModSeq>) {
        self.require_object(kind, id, changed);
        if changed.is_some() {
            self.change(kind, ObjectChange { id: id.to_vec(), action: ObjectAction::Destroy });
        }
    }

    fn change_all(&mut self, ObjectChanges { kind, if_in_state, changes }: ObjectChanges) {
        if let Some(state) = if_in_state {
            self.require(Condition::KindState { kind, state });
        }
        changes.into_iter().for_each(|change| self.change(kind, change));
    }

    pub(super) fn change(&mut self, kind: Kind, change: ObjectChange) {
        match self.transaction.objects.last_mut().filter(|batch| batch.kind == kind) {
            Some(batch) => batch.changes.push(change),
            None => self.transaction.objects.push(ObjectChanges { kind, if_in_state: None, changes: vec![change] }),
        }
    }
}

/// The id of a new collection or calendar resource.
pub(super) fn new_id(store: &dyn Store) -> String {
    hex::encode(&store.random())
}

/// A change that does not grow always fits, so that a full account can still be tidied.
fn check_room(store: &dyn Store, size: usize, old: Option<&Stored>) -> Result<(), Error> {
    let freed = old.filter(|old| !old.resource.is_generated).map_or(0, |old| old.resource.body.size);
    let growth = (size as u64).saturating_sub(freed);
    if growth > 0 && store.room()?.is_some_and(|room| growth > room) { Err(over_quota()) } else { Ok(()) }
}

/// RFC 4331 section 6.
pub(super) fn over_quota() -> Error {
    Error::precondition(507, Name::dav("quota-not-exceeded"), "The account's quota is used up.")
}

/// The longest beginning of at most `bytes_max`.
pub(super) fn cut(text: &str, bytes_max: usize) -> &str {
    text.get(..text.floor_char_boundary(bytes_max)).unwrap_or_default()
}
