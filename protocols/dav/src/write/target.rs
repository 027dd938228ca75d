//! What a request's URL names, and the conditional header fields on it.

use crate::collection::{self, Collection, Rights};
use crate::context::Context;
use crate::error::Error;
use crate::path::{Path, Segment, Service, User};
use crate::plan::Plan;
use crate::request::Headers;
use crate::resource::{etag, hash_of, schedule_tag};
use crate::store::Store;
use crate::xml::Name;
use model::limits::RESOURCE_NAME_BYTES_MAX;
use model::mailbox::dav::{self, Stored, UidKey};
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectRow};
use protocols_ical::object::Object;

/// A name in a collection, and the resource that has it.
pub struct Target<'a> {
    user: &'a User,
    pub collection: Collection,
    pub name: &'a str,
    pub stored: Option<Stored>,
}

/// Nobody writes in another user's home: shared collections are in the guest's own.
pub fn check_user(context: &Context, path: &Path) -> Result<(), Error> {
    let is_own = match path.user() {
        Some(User::Id(account)) => *account == context.user.account,
        Some(User::Address(address)) => context.user.addresses.contains(&address.to_lowercase()),
        None => true,
    };
    if is_own { Ok(()) } else { Err(Error::forbidden()) }
}

/// The collection that a path names or is in.
pub fn collection_of(store: &dyn Store, context: &Context, path: &Path) -> Result<Option<Collection>, Error> {
    match path {
        Path::Collection(_, _, Segment::Outbox | Segment::Directory)
        | Path::Resource(_, _, Segment::Outbox | Segment::Directory, _) => Err(Error::forbidden()),
        Path::Collection(service, _, segment) | Path::Resource(service, _, segment, _) => {
            collection::find(store, context, *service, segment)
        }
        _ => Ok(None),
    }
}

pub fn precondition_failed() -> Error {
    Error::Status(412, "The resource is not in the state that the request expects.".into())
}

impl<'a> Target<'a> {
    /// `None` without the collection. The user may read it.
    pub fn find(store: &dyn Store, context: &Context, path: &'a Path) -> Result<Option<Target<'a>>, Error> {
        let Path::Resource(_, user, _, name) = path else { return Err(Error::forbidden()) };
        let Some(collection) = collection_of(store, context, path)? else { return Ok(None) };
        collection.require(Rights::Read)?;
        if name.len() > RESOURCE_NAME_BYTES_MAX {
            return Err(Error::Status(414, format!("A name is limited to {RESOURCE_NAME_BYTES_MAX} bytes.")));
        }
        let stored = dav::by_name(store.rows(), store.account(), collection.kind, &collection.id, name)?;
        Ok(Some(Target { user, collection, name, stored }))
    }

    /// Where a client may store a resource, if it has the rights.
    pub fn destination(store: &dyn Store, context: &Context, path: &'a Path) -> Result<Target<'a>, Error> {
        let found = Target::find(store, context, path)?;
        let target = found.ok_or_else(|| Error::Status(409, "The collection does not exist.".into()))?;
        if target.collection.kind == Kind::ITIP { Err(Error::forbidden()) } else { Ok(target) }
    }

    /// RFC 9110 section 13.2.2 and RFC 6638 section 8.3.
    pub fn check_headers(&self, headers: &Headers) -> Result<(), Error> {
        let stored = self.stored.as_ref();
        let current = stored.map(|it| etag(&self.collection, &it.resource.body.hash, it.changed));
        let tag = stored.and_then(schedule_tag);
        let holds = headers.if_match.as_deref().is_none_or(|field| has_tag(field, current.as_deref()))
            && headers.if_none_match.as_deref().is_none_or(|it| !has_tag(&it.replace("W/", ""), current.as_deref()))
            && headers.if_schedule_tag_match.as_deref().is_none_or(|field| has_tag(field, tag.as_deref()));
        if holds { Ok(()) } else { Err(precondition_failed()) }
    }

    /// `no-uid-conflict`: a name keeps its UID, and a UID has one name. `leaving` is about to lose its name.
    pub fn check_uid(&self, store: &dyn Store, uid: Option<UidKey>, leaving: Option<&Stored>) -> Result<(), Error> {
        let Some(uid) = uid else { return Ok(()) };
        let Collection { service, id, segment, kind, .. } = &self.collection;
        let holder = dav::by_uid(store.rows(), store.account(), *kind, id, uid)?;
        let holder = holder.filter(|it| it.resource.name != self.name && leaving.is_none_or(|old| old.id != it.id));
        let is_replaced = self.stored.as_ref().and_then(|it| it.resource.uid).is_some_and(|old| old != uid);
        let (other, text) = match holder {
            Some(holder) => (holder.resource.name, "Another resource of the collection has this UID."),
            None if is_replaced => (self.name.to_owned(), "The resource has another UID."),
            None => return Ok(()),
        };
        let name = match service {
            Service::Calendars => Name::caldav("no-uid-conflict"),
            Service::AddressBooks => Name::carddav("no-uid-conflict"),
        };
        let href = Path::Resource(*service, self.user.clone(), segment.clone(), other).href();
        Err(Error::Precondition { status: 409, name, href: Some(href), text: text.into() })
    }

    /// Keeps a guest from doing anything with a private event.
    pub fn check_not_private(&self, store: &dyn Store) -> Result<(), Error> {
        if let Some(stored) = &self.stored
            && self.collection.kind == Kind::EVENT
            && self.collection.rights < Rights::Owner
            && Object::parse(&store.content(&stored.resource.body)?)?.is_private()
        {
            return Err(Error::forbidden());
        }
        Ok(())
    }
}

/// The JSContact that a vCard mirrors; a restored vCard may have none. The plan then commits only while JMAP leaves
/// that card alone.
pub fn rely_on_card(store: &dyn Store, vcard: &Stored, plan: &mut Plan) -> Result<Option<ObjectRow>, Error> {
    let card = object::object(store.rows(), store.account(), Kind::CONTACT_CARD, &vcard.id)?;
    // JMAP has changed the card since the mirror caught up, so the client's ETag says nothing about it.
    if card.as_ref().is_some_and(|card| vcard.resource.details != hash_of(&card.value).0.as_slice()) {
        return Err(Error::Unavailable);
    }
    plan.require_object(Kind::CONTACT_CARD, &vcard.id, card.as_ref().map(|card| card.changed));
    Ok(card)
}

/// Whether a field is `*` or lists `current`. Some clients drop the quotes.
fn has_tag(field: &str, current: Option<&str>) -> bool {
    let Some(current) = current else { return false };
    field.split(',').map(str::trim).any(|tag| tag == "*" || tag.trim_matches('"') == current.trim_matches('"'))
}
