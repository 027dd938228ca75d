//! A stored resource as one user gets it: its bytes, ETag and schedule tag.

use super::collection::{Collection, Rights};
use super::context::Context;
use super::error::Error;
use super::store::Store;
use bytes::Bytes;
use model::mailbox::dav::{Stored, UidKey};
use model::mailbox::journal::Kind;
use model::{AccountId, BodyHash, ModSeq, codec, hex};
use protocols_ical::object::Object;
use protocols_ical::{itip, view};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// What the server keeps beside the bytes of a calendar resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Details {
    /// Of a scheduling object resource (RFC 6638 section 3.2.10).
    pub schedule_tag: Option<[u8; 16]>,
    /// In the form of [`view::alarms`].
    pub guest_alarms: BTreeMap<AccountId, Vec<u8>>,
    /// SEQUENCE and DTSTAMP of the latest replies (RFC 5546 section 2.1.5).
    pub replies: BTreeMap<String, (u32, i64)>,
    /// The address by which the account organises or attends. The account may have lost it since.
    pub scheduled_as: Option<String>,
}

impl Details {
    /// The default for a card.
    pub fn of(stored: &Stored) -> Details {
        // A card's details are a hash, which may decode by chance. Only calendar resources have a span.
        stored.resource.span.and_then(|_| codec::decode(&stored.resource.details).ok()).unwrap_or_default()
    }

    /// The account's `addresses`, with any other by which it takes part in the stored `object`.
    pub fn own_addresses(&self, object: &Object, addresses: &[String]) -> Vec<String> {
        let mut own = itip::invited_as(object, addresses);
        let further = self.scheduled_as.clone().filter(|address| !own.contains(address));
        own.extend(further);
        own
    }

    pub fn encode(&self) -> Bytes {
        codec::encode(self).into()
    }
}

/// With its quotes. What a calendar's guest gets also depends on the details, so its ETag has `changed`.
/// It never has the hash, against which the guest could test guesses at a private event.
pub fn etag(collection: &Collection, hash: &BodyHash, changed: ModSeq) -> String {
    if is_guests_calendar(collection) {
        return format!("\"{:x}-{changed}\"", collection.history);
    }
    format!("\"{}\"", hex::encode(&hash.0[..16]))
}

/// The bytes that the user gets. A guest has its own alarms, and sees of a private event only when it is.
pub fn served(store: &dyn Store, context: &Context, collection: &Collection, stored: &Stored) -> Result<Bytes, Error> {
    collection.require(Rights::Read)?;
    if !is_guests_calendar(collection) {
        return store.content(&stored.resource.body);
    }
    Ok(served_event(store, context, collection, stored)?.0.write().into())
}

/// As [`served`], parsed, and whether it is a private event of which the user sees only the times.
pub fn served_event(
    store: &dyn Store,
    context: &Context,
    calendar: &Collection,
    stored: &Stored,
) -> Result<(Object, bool), Error> {
    calendar.require(Rights::Read)?;
    let object = Object::parse(&store.content(&stored.resource.body)?)?;
    if !is_guests_calendar(calendar) {
        return Ok((object, false));
    }
    if object.is_private() {
        return Ok((view::busy_only(&object), true));
    }
    let alarms = Details::of(stored).guest_alarms.remove(&context.user.account).unwrap_or_default();
    Ok((view::with_alarms(&object, &alarms), false))
}

/// With its quotes.
pub fn schedule_tag(stored: &Stored) -> Option<String> {
    Details::of(stored).schedule_tag.map(|tag| quoted_tag(&tag))
}

pub(super) fn quoted_tag(tag: &[u8; 16]) -> String {
    format!("\"{}\"", hex::encode(tag))
}

/// The key under which a collection finds a UID.
pub fn uid_key(uid: &str) -> UidKey {
    UidKey(hash_of(uid.as_bytes()).0.first_chunk().copied().unwrap_or_default())
}

pub fn hash_of(bytes: &[u8]) -> BodyHash {
    BodyHash(*blake3::hash(bytes).as_bytes())
}

fn is_guests_calendar(collection: &Collection) -> bool {
    collection.kind == Kind::EVENT && collection.rights < Rights::Owner
}
