//! DELETE of a resource, and of a collection in bounded steps. Undelete can bring back what they remove.

use super::Step;
use super::target::{Target, collection_of, precondition_failed, rely_on_card};
use crate::collection::{Collection, Rights};
use crate::context::Context;
use crate::error::Error;
use crate::limits::dav::DELETED_PER_STEP_MAX;
use crate::path::Service;
use crate::plan::Plan;
use crate::request::Request;
use crate::response::Head;
use crate::store::Store;
use crate::xml::Name;
use crate::{record, schedule, sharing};
use model::mailbox::dav::{self, Condition};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object;
use protocols_ical::object::Object;

pub fn resource(store: &dyn Store, context: &Context, request: &Request) -> Result<Step, Error> {
    let target = Target::find(store, context, &request.path)?.ok_or_else(Error::not_found)?;
    let (collection, stored) = (&target.collection, target.stored.as_ref().ok_or_else(Error::not_found)?);
    collection.require(Rights::Write)?;
    target.check_not_private(store)?;
    target.check_headers(&request.headers)?;
    let mut plan = Plan::default();
    if collection.kind == Kind::VCARD {
        rely_on_card(store, stored, &mut plan)?;
    }
    // The owner can also delete an event that this release cannot read.
    if collection.kind == Kind::EVENT
        && let Ok(object) = Object::parse(&store.content(&stored.resource.body)?)
    {
        schedule::delete(store, context, collection, (stored, &object), &request.headers, &mut plan)?;
    }
    plan.remove(collection, stored);
    Ok(Step::done(plan, Head::new(204)))
}

/// It sends no mail: a calendar of past meetings would cancel them all.
pub fn collection(store: &dyn Store, context: &Context, request: &Request) -> Result<Step, Error> {
    let collection = collection_of(store, context, &request.path)?.ok_or_else(Error::not_found)?;
    // A collection exists and has no ETag.
    let headers = &request.headers;
    if headers.if_match.as_deref().is_some_and(|tags| tags != "*") || headers.if_none_match.as_deref() == Some("*") {
        return Err(precondition_failed());
    }
    if collection.rights < Rights::Owner {
        return Ok(Step::done(sharing::leave(store, context, &collection)?, Head::new(204)));
    }
    if collection.kind == Kind::ITIP {
        return Err(Error::forbidden());
    }
    match (collection.is_default(), collection.service) {
        (false, _) => next_step(store, &collection),
        (true, Service::AddressBooks) => Err(Error::Status(403, "The default address book cannot be deleted.".into())),
        (true, Service::Calendars) => {
            let text = "The default calendar cannot be deleted.";
            Err(Error::precondition(403, Name::caldav("default-calendar-needed"), text))
        }
    }
}

/// Grants and the link end with the first step, and the collection's object with the last.
fn next_step(store: &dyn Store, collection: &Collection) -> Result<Step, Error> {
    let (rows, account) = (store.rows(), store.account());
    let (service, kind, id) = (collection.service, collection.kind, collection.id.as_str());
    let mut plan = Plan::default();
    plan.rely_on(collection);
    let sharing = record::sharing(store, service, id)?;
    plan.destroy(sharing.kind, sharing.id.as_bytes(), sharing.changed);
    let prefix = record::guest_prefix(service, id).into_bytes();
    let mut guests = object::objects(rows, account, Kind::DAV_GUEST, Some(&prefix), DELETED_PER_STEP_MAX)?;
    guests.retain(|(guest, _)| guest.starts_with(&prefix));
    for (guest, row) in &guests {
        plan.destroy(Kind::DAV_GUEST, guest, Some(row.changed));
    }
    let members = dav::members(rows, account, kind, id, None, DELETED_PER_STEP_MAX + 1)?;
    for member in members.iter().take(DELETED_PER_STEP_MAX) {
        let stored = dav::resource(rows, account, kind, &member.id)?.ok_or(Error::Unavailable)?;
        if kind == Kind::VCARD {
            rely_on_card(store, &stored, &mut plan)?;
        }
        plan.remove(collection, &stored);
    }
    // A restored collection ends with its last member in any case.
    let has_more_guests = guests.len() == DELETED_PER_STEP_MAX && collection.changed.is_some();
    if members.len() > DELETED_PER_STEP_MAX || has_more_guests {
        return Ok(Step::More(plan));
    }
    plan.require(Condition::Collection { kind, collection: id.to_owned(), state: collection.state.state });
    if kind == Kind::VCARD {
        // A card that JMAP adds to the book has no vCard at first.
        let state = journal::kind(rows, account, Kind::CONTACT_CARD)?.state;
        plan.require(Condition::KindState { kind: Kind::CONTACT_CARD, state });
    }
    plan.destroy(service.collection_kind(), id.as_bytes(), collection.changed);
    Ok(Step::done(plan, Head::new(204)))
}
