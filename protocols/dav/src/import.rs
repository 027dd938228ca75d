//! Stores events and cards from a file or another server. An import sends no mail and replaces nothing, so it can be
//! repeated.

mod batch;
mod target;

pub use batch::Batch;
pub use target::{Ensured, Wanted, ensure_collection, header};

use super::collection::{self, Collection, Rights};
use super::error::Error;
use super::path::{self, Service};
use super::plan::{Plan, over_quota};
use super::resource::{Details, hash_of, uid_key};
use super::store::Store;
use super::write::put;
use crate::limits::dav::IMPORT_BYTES_PER_STEP_MAX;
use bytes::Bytes;
use model::limits::{
    INLINE_BODY_BYTES_MAX, OBJECT_BYTES_MAX, OBJECT_BYTES_PER_ENTRY_MAX, RESOURCE_NAME_BYTES_MAX,
    RESOURCES_PER_ENTRY_MAX,
};
use model::mailbox::dav::{self, Condition, Resource, ResourceAction, UidKey};
use model::mailbox::object::ObjectAction;
use model::{BodyHash, BodyRef, hex};
use protocols_ical::content::{Component, without_controls};
use protocols_ical::file;
use protocols_ical::object::Object;
use serde::{Deserialize, Serialize};

/// One calendar object or one vCard.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Item {
    /// The decoded name that it had on another server. It is kept if it is free.
    pub name: Option<String>,
    pub bytes: Bytes,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Imported {
    Created,
    Unchanged,
    /// The collection has its UID with other content, which stays.
    Kept,
    /// The calendar of this name has the meeting, and only one may (RFC 6638 section 3.2.4.1).
    Elsewhere(String),
    /// With the reason.
    Refused(String),
}

/// An item that the collection accepts.
struct Valid {
    uid: Option<UidKey>,
    bytes: Bytes,
    /// `None` for a card.
    object: Option<Object>,
}

impl Imported {
    /// Why an item is left out on purpose.
    pub fn why_left_out(&self) -> Option<String> {
        match self {
            Imported::Kept => Some("another version is here already, and was kept".to_owned()),
            Imported::Elsewhere(name) => Some(format!("the calendar {name:?} has this meeting already")),
            Imported::Created | Imported::Unchanged | Imported::Refused(_) => None,
        }
    }
}

impl Valid {
    /// A card's UID with or without `urn:uuid:`, whichever it is not. Programs add and drop that, and so do we for a
    /// contact that was not stored as a vCard.
    fn respelled_uid(&self) -> Option<UidKey> {
        if self.object.is_some() {
            return None;
        }
        let uid = Component::parse(&self.bytes).ok()?.property("UID")?.text_value();
        let uid = uid.trim();
        Some(uid.strip_prefix("urn:uuid:").map_or_else(|| uid_key(&format!("urn:uuid:{uid}")), uid_key))
    }

    fn is_meeting(&self) -> bool {
        self.object.iter().flat_map(Object::instances).any(|instance| instance.property("ORGANIZER").is_some())
    }

    /// Whether a stored event differs only in its spelling, or in DTSTAMP, which Google sets to the time of the export.
    fn is_same_as(&self, store: &dyn Store, other: &BodyRef) -> bool {
        let lasting = |object: &Object| {
            let mut instances: Vec<Component> = object.detached_instances();
            instances.iter_mut().for_each(|instance| instance.remove("DTSTAMP"));
            instances
        };
        let is_comparable = other.size <= (INLINE_BODY_BYTES_MAX + self.bytes.len()) as u64;
        let Some(object) = self.object.as_ref().filter(|_| is_comparable) else { return false };
        let stored = store.content(other).ok().and_then(|bytes| Object::parse(&bytes).ok());
        stored.is_some_and(|stored| lasting(&stored) == lasting(object))
    }
}

enum Place {
    Free(String),
    Taken(Imported),
}

/// Plans as many of the first items as fit one entry, at least one, and returns their results.
///
/// # Errors
/// 507 if the first item does not fit the quota.
pub fn plan(store: &dyn Store, collection: &Collection, items: &[Item]) -> Result<(Plan, Vec<Imported>), Error> {
    collection.require(Rights::Write)?;
    let (mut plan, mut results) = (Plan::default(), Vec::new());
    let mut others = collection::own(store, collection.service)?;
    others.retain(|other| other.id != collection.id && !other.is_subscribed);
    let mut has_meeting = false;
    let (room, mut added_bytes) = (store.room()?.unwrap_or(u64::MAX), 0);
    for item in items.iter().take(RESOURCES_PER_ENTRY_MAX) {
        if added_bytes >= IMPORT_BYTES_PER_STEP_MAX || !fits_another(&plan) {
            break;
        }
        let valid = match validate(collection, &item.bytes) {
            Ok(valid) => valid,
            Err(error) => {
                results.push(Imported::Refused(error.to_string()));
                continue;
            }
        };
        let name = match place(store, collection, &plan, item.name.as_deref(), &valid)? {
            Place::Free(name) => name,
            Place::Taken(result) => {
                results.push(result);
                continue;
            }
        };
        let is_meeting = valid.is_meeting();
        if let Some(uid) = valid.uid.filter(|_| is_meeting)
            && let Some(other) = holder(store, &others, uid)?
        {
            results.push(Imported::Elsewhere(other.name.clone()));
            continue;
        }
        added_bytes += valid.bytes.len();
        if added_bytes as u64 > room {
            if results.is_empty() {
                return Err(over_quota());
            }
            break;
        }
        has_meeting |= is_meeting;
        let mut one = Plan::default();
        match &valid.object {
            Some(object) => {
                let details = Details { schedule_tag: is_meeting.then(|| store.random()), ..Details::default() };
                one.put_event(store, collection, &name, None, object, valid.bytes, &details)?;
            }
            None => one.put_card(store, collection, &name, None, valid.uid, valid.bytes)?,
        }
        // The mirror chooses a card's id from the rows, which lack this plan's cards.
        if one.transaction.resources.iter().any(|new| plan.transaction.resources.iter().any(|it| it.id == new.id)) {
            break;
        }
        plan.append(one);
        results.push(Imported::Created);
    }
    for other in others.into_iter().filter(|_| has_meeting) {
        plan.require(Condition::Collection { kind: other.kind, collection: other.id, state: other.state.state });
    }
    Ok((plan, results))
}

fn holder<'a>(store: &dyn Store, calendars: &'a [Collection], uid: UidKey) -> Result<Option<&'a Collection>, Error> {
    for calendar in calendars {
        if dav::by_uid(store.rows(), store.account(), calendar.kind, &calendar.id, uid)?.is_some() {
            return Ok(Some(calendar));
        }
    }
    Ok(None)
}

fn validate(collection: &Collection, bytes: &Bytes) -> Result<Valid, Error> {
    let repaired = without_controls(bytes).map(Bytes::from);
    let bytes = repaired.as_ref().unwrap_or(bytes);
    if collection.service == Service::AddressBooks {
        return Ok(Valid { uid: put::check_card(bytes)?, bytes: bytes.clone(), object: None });
    }
    let (mut object, mut bytes) = match put::check_event(collection, bytes) {
        Ok(object) => (object, bytes.clone()),
        Err(error) => {
            let mended = str::from_utf8(bytes).ok().and_then(file::mended).map(Bytes::from);
            mended.and_then(|bytes| Some((put::check_event(collection, &bytes).ok()?, bytes))).ok_or(error)?
        }
    };
    if object.method().is_some() {
        object.calendar.remove("METHOD");
        bytes = object.write().into();
    }
    Ok(Valid { uid: Some(uid_key(&object.uid)), bytes, object: Some(object) })
}

/// An item is known by its UID. A card without one is known by its name, and without that by its content.
fn place(
    store: &dyn Store,
    collection: &Collection,
    plan: &Plan,
    name: Option<&str>,
    valid: &Valid,
) -> Result<Place, Error> {
    let (rows, account, hash) = (store.rows(), store.account(), hash_of(&valid.bytes));
    let known = |other: BodyHash| Place::Taken(if other == hash { Imported::Unchanged } else { Imported::Kept });
    for uid in valid.uid.into_iter().chain(valid.respelled_uid()) {
        let stored = dav::by_uid(rows, account, collection.kind, &collection.id, uid)?.map(|it| it.resource);
        if let Some(other) = stored.as_ref().or_else(|| planned(plan).find(|it| it.uid == Some(uid))) {
            let is_same = other.body.hash == hash || (stored.is_some() && valid.is_same_as(store, &other.body));
            return Ok(Place::Taken(if is_same { Imported::Unchanged } else { Imported::Kept }));
        }
    }
    let is_name = |name: &&str| is_segment(name, RESOURCE_NAME_BYTES_MAX);
    let stem = valid.uid.map_or_else(|| hash.to_hex(), |uid| hex::encode(&uid.0));
    let derived = format!("{stem}.{}", if valid.object.is_some() { "ics" } else { "vcf" });
    for name in name.filter(is_name).into_iter().chain([derived.as_str()]) {
        let stored = dav::by_name(rows, account, collection.kind, &collection.id, name)?.map(|it| it.resource);
        match stored.as_ref().or_else(|| planned(plan).find(|it| it.name == name)) {
            None => return Ok(Place::Free(name.to_owned())),
            Some(other) if valid.uid.is_none() && (other.uid.is_none() || name == derived) => {
                return Ok(known(other.body.hash));
            }
            Some(_) => {}
        }
    }
    Ok(Place::Taken(Imported::Refused(format!("Another resource has the name {derived}."))))
}

/// Whether a URL can have it as one segment.
fn is_segment(name: &str, bytes_max: usize) -> bool {
    (1..=bytes_max).contains(&name.len()) && path::decode(&path::encode(name)).is_some()
}

fn planned(plan: &Plan) -> impl Iterator<Item = &Resource> {
    plan.transaction.resources.iter().filter_map(|change| match &change.action {
        ResourceAction::Put(resource) => Some(resource),
        ResourceAction::Remove { .. } | ResourceAction::Replace => None,
    })
}

/// Whether the entry has room for the largest resource with the largest JSContact.
fn fits_another(plan: &Plan) -> bool {
    let changes = plan.transaction.objects.iter().flat_map(|batch| &batch.changes);
    let objects = changes.map(|change| match &change.action {
        ObjectAction::Create(value) | ObjectAction::Update { value, .. } => value.len(),
        ObjectAction::Destroy => 0,
    });
    let resources = planned(plan).map(|it| it.body.inline.as_ref().map_or(0, Bytes::len) + it.name.len());
    objects.chain(resources).sum::<usize>() + OBJECT_BYTES_MAX + 2 * INLINE_BODY_BYTES_MAX <= OBJECT_BYTES_PER_ENTRY_MAX
}
