//! MOVE and COPY of a resource within one account. Neither schedules (RFC 6638 sections 3.2.3.3 and 3.2.3.4).

use super::target::{Target, check_user, precondition_failed, rely_on_card};
use super::{Step, put};
use crate::collection::Rights;
use crate::context::Context;
use crate::error::Error;
use crate::plan::Plan;
use crate::request::{Method, Request};
use crate::resource::{Details, hash_of, quoted_tag};
use crate::response::Head;
use crate::store::Store;
use crate::xml::Name;
use bytes::Bytes;
use model::mailbox::dav::{Resource, Stored};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectRow};
use protocols_ical::object::Object;
use serde_json::{Map, Value, json};

pub fn transfer(store: &dyn Store, context: &Context, request: &Request) -> Result<Step, Error> {
    let is_move = request.method == Method::Move;
    let from = Target::find(store, context, &request.path)?.ok_or_else(Error::not_found)?;
    let source = from.stored.as_ref().ok_or_else(Error::not_found)?;
    if is_move {
        from.collection.require(Rights::Write)?;
    }
    from.check_not_private(store)?;
    from.check_headers(&request.headers)?;
    let to = destination(store, context, request)?;
    if to.collection.kind != from.collection.kind || to.stored.as_ref().is_some_and(|it| it.id == source.id) {
        return Err(Error::Status(403, "The resource cannot be stored at this destination.".into()));
    }
    to.check_uid(store, source.resource.uid, is_move.then_some(source))?;
    let (mut plan, mut head) = (Plan::default(), Head::new(if to.stored.is_some() { 204 } else { 201 }));
    let (kind, replaced) = (to.collection.kind, to.stored.as_ref());
    plan.rely_on(&from.collection);
    plan.require_object(kind, &source.id, Some(source.changed));
    let bytes = store.content(&source.resource.body)?;
    let details: Bytes = if kind == Kind::VCARD {
        let card = rely_on_card(store, source, &mut plan)?;
        if let Some(replaced) = replaced {
            rely_on_card(store, replaced, &mut plan)?;
        }
        if !is_move {
            plan.put_card(store, &to.collection, to.name, replaced, source.resource.uid, bytes)?;
            return Ok(Step::done(plan, head));
        }
        move_card(source, card, &to.collection.id, &mut plan)?
    } else {
        let (object, mut details) = (Object::parse(&bytes)?, Details::of(source));
        put::check_component(&to.collection, &object)?;
        if !is_move {
            refuse_second_meeting(&details)?;
            plan.put_event(store, &to.collection, to.name, replaced, &object, bytes, &Details::default())?;
            return Ok(Step::done(plan, head));
        }
        // RFC 6638 section 3.2.10.
        if let Some(tag) = &mut details.schedule_tag {
            *tag = store.random();
            head = head.with("schedule-tag", quoted_tag(tag));
        }
        details.encode()
    };
    if let Some(replaced) = replaced {
        plan.remove(&to.collection, replaced);
    }
    let (collection, name, body) = (to.collection.id.clone(), to.name.to_owned(), plan.body(bytes));
    let moved = Resource { collection, name, body, details, ..source.resource.clone() };
    plan.put(&to.collection, source.id.clone(), Some(source), moved);
    Ok(Step::done(plan, head))
}

fn destination<'a>(store: &dyn Store, context: &Context, request: &'a Request) -> Result<Target<'a>, Error> {
    let path = request.headers.destination.as_ref().ok_or_else(|| Error::bad_request("Destination is missing."))?;
    check_user(context, path)?;
    // No entry spans two accounts. The caller uses `refile::crossing` for that.
    if path.owner().unwrap_or(context.user.account) != store.account() {
        return Err(Error::Status(502, "The destination belongs to another account.".into()));
    }
    let to = Target::destination(store, context, path)?;
    to.collection.require(Rights::Write)?;
    to.check_not_private(store)?;
    if to.stored.is_some() && !request.headers.overwrite { Err(precondition_failed()) } else { Ok(to) }
}

/// Replies would update only one of two copies, and deleting the other would cancel the meeting.
fn refuse_second_meeting(details: &Details) -> Result<(), Error> {
    if details.schedule_tag.is_none() {
        return Ok(());
    }
    let text = "A scheduled event can be moved, but not copied.";
    Err(Error::precondition(403, Name::caldav("unique-scheduling-object-resource"), text))
}

/// Changes only the book of the JSContact, which may say more than its vCard. Returns the vCard's new details.
fn move_card(vcard: &Stored, card: Option<ObjectRow>, book: &str, plan: &mut Plan) -> Result<Bytes, Error> {
    let Some(card) = card.filter(|_| vcard.resource.collection != book) else {
        return Ok(vcard.resource.details.clone());
    };
    let mut members: Map<String, Value> = serde_json::from_slice(&card.value).map_err(|_| Error::Unavailable)?;
    members.insert("addressBookIds".into(), json!({ book: true }));
    let value = Bytes::from(Value::Object(members).to_string());
    let details = Bytes::copy_from_slice(&hash_of(&value).0);
    let action = ObjectAction::Update { value, unchanged_since: Some(card.changed) };
    plan.change(Kind::CONTACT_CARD, ObjectChange { id: vcard.id.clone(), action });
    Ok(details)
}
