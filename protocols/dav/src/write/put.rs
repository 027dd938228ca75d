//! PUT of an event or a card. The client's bytes are stored, unless they have control characters, or scheduling or a
//! guest's alarms change them.
//!
//! Also checks what a collection accepts (RFC 4791 section 5.3.2.1, RFC 6352 section 6.3.2.1), from PUT and from an
//! import.

use super::target::{Target, rely_on_card};
use super::{Step, refile};
use crate::collection::{Collection, Rights};
use crate::context::Context;
use crate::error::Error;
use crate::limits::dav::GUEST_ALARM_BYTES_MAX;
use crate::path::Service;
use crate::plan::Plan;
use crate::request::Request;
use crate::resource::{Details, etag, hash_of, quoted_tag, uid_key};
use crate::response::Head;
use crate::schedule;
use crate::store::Store;
use crate::xml::Name;
use bytes::Bytes;
use model::AccountId;
use model::mailbox::dav::{Resource, UidKey};
use protocols_ical::content::{Component, Invalid, without_controls};
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;
use protocols_ical::object::Object;
use protocols_ical::{recurrence, view};

/// A calendar resource as it is or will be stored.
#[derive(Clone)]
struct Event {
    object: Object,
    bytes: Bytes,
    details: Details,
}

pub fn put(store: &dyn Store, context: &Context, request: &Request) -> Result<Step, Error> {
    let repaired = without_controls(&request.body).map(|text| Request { body: text.into(), ..request.clone() });
    let request = repaired.as_ref().unwrap_or(request);
    let target = Target::destination(store, context, &request.path)?;
    let service = target.collection.service;
    // A guest who only reads may still set alarms on an event.
    if service == Service::AddressBooks || target.stored.is_none() {
        target.collection.require(Rights::Write)?;
    }
    target.check_not_private(store)?;
    target.check_headers(&request.headers)?;
    check_media_type(service, request.headers.content_type.as_deref())?;
    let (mut plan, mut head) = (Plan::default(), Head::new(if target.stored.is_some() { 204 } else { 201 }));
    let is_served_as_sent = match service {
        Service::Calendars => {
            let event = match put_event(store, context, request, &target, &mut plan) {
                Ok(event) => event,
                Err(error) => return quirk_davx5_conflict(store, request, &target, error),
            };
            if let Some(tag) = &event.details.schedule_tag {
                head = head.with("schedule-tag", quoted_tag(tag));
            }
            target.collection.rights == Rights::Owner && event.bytes == request.body
        }
        Service::AddressBooks => {
            put_card(store, &target, &request.body, &mut plan)?;
            true
        }
    };
    // RFC 4791 section 5.3.4.
    if is_served_as_sent && repaired.is_none() {
        head = head.with("etag", etag(&target.collection, &hash_of(&request.body), 0));
    }
    Ok(Step::done(plan, head))
}

/// After any 403 but `need-privileges`, DAVx5 ends the sync and repeats the upload next time. After a 409 it drops its
/// edit, and loads the event again once that is reported as changed. Other clients keep the 403, since Thunderbird
/// offers to overwrite after a 409. So does a new event, which DAVx5 would lose, unless its meeting is kept elsewhere.
fn quirk_davx5_conflict(store: &dyn Store, request: &Request, target: &Target, error: Error) -> Result<Step, Error> {
    let is_davx5 = request.headers.user_agent.as_deref().is_some_and(|agent| agent.starts_with("DAVx5"));
    let conflict = match error {
        Error::Precondition { status: 403, name, href, text }
            if is_davx5
                && name != Name::dav("need-privileges")
                && (target.stored.is_some() || request.headers.refiling.is_some()) =>
        {
            Error::Precondition { status: 409, name, href, text }
        }
        other => return Err(other),
    };
    let Some(stored) = target.stored.as_ref().filter(|_| target.collection.require(Rights::Write).is_ok()) else {
        return Err(conflict);
    };

    let mut plan = Plan::default();
    let body = plan.body(store.content(&stored.resource.body)?);
    plan.put(&target.collection, stored.id.clone(), Some(stored), Resource { body, ..stored.resource.clone() });
    Ok(Step::Done(plan, conflict.response()))
}

fn put_card(store: &dyn Store, target: &Target, bytes: &Bytes, plan: &mut Plan) -> Result<(), Error> {
    let uid = check_card(bytes)?;
    target.check_uid(store, uid, None)?;
    if let Some(old) = &target.stored {
        rely_on_card(store, old, plan)?;
        if old.resource.body.hash == hash_of(bytes) {
            return Ok(());
        }
    }
    plan.put_card(store, &target.collection, target.name, target.stored.as_ref(), uid, bytes.clone())
}

fn put_event(
    store: &dyn Store,
    context: &Context,
    request: &Request,
    target: &Target,
    plan: &mut Plan,
) -> Result<Event, Error> {
    let (calendar, stored) = (&target.collection, target.stored.as_ref());
    let sent = check_event(calendar, &request.body)?;
    if sent.method().is_some() {
        return Err(Invalid::Object("A calendar object resource has no METHOD.".into()).into());
    }
    let taken_over = refile::taken_over(context, target, &request.headers, &sent)?;
    let (is_rewritten, sent) = (taken_over.is_some(), taken_over.unwrap_or(sent));
    target.check_uid(store, Some(uid_key(&sent.uid)), None)?;
    let old = match stored {
        Some(stored) => {
            let bytes = store.content(&stored.resource.body)?;
            Some(Event { object: Object::parse(&bytes)?, bytes, details: Details::of(stored) })
        }
        None => None,
    };
    let guests_alarms = (calendar.rights < Rights::Owner).then(|| view::alarms(&sent));
    let is_guest = guests_alarms.is_some();
    let is_same = |old: &Event| {
        if is_guest { !view::differs_beyond_alarms(&old.object, &sent) } else { old.bytes == request.body }
    };
    let mut new = match &old {
        Some(old) if is_same(old) => old.clone(),
        _ => {
            calendar.require(Rights::Write)?;
            let old_object = old.as_ref().map(|old| &old.object);
            let owners_alarms = || old_object.map(view::alarms).unwrap_or_default();
            let object = if is_guest { view::with_alarms(&sent, &owners_alarms()) } else { sent };
            let before = stored.zip(old_object);
            let scheduled = schedule::put(store, context, calendar, before, &object, &request.headers, plan)?;
            let is_as_sent = !is_guest && !is_rewritten && scheduled.object.is_none();
            let object = scheduled.object.unwrap_or(object);
            let bytes = if is_as_sent { request.body.clone() } else { object.write().into() };
            let guest_alarms = old.as_ref().map(|old| old.details.guest_alarms.clone()).unwrap_or_default();
            Event { object, bytes, details: Details { guest_alarms, ..scheduled.details } }
        }
    };
    if let Some(alarms) = guests_alarms {
        set_alarms(&mut new.details, context.user.account, alarms)?;
    }
    let is_unchanged = |old: &Event| old.bytes == new.bytes && old.details.guest_alarms == new.details.guest_alarms;
    if let Some(old) = old.filter(|old| plan.is_empty() && is_unchanged(old)) {
        return Ok(old);
    }
    let save = if request.headers.only_deletes { Plan::put_event_beyond_quota } else { Plan::put_event };
    save(plan, store, calendar, target.name, stored, &new.object, new.bytes.clone(), &new.details)?;
    Ok(new)
}

fn set_alarms(details: &mut Details, guest: AccountId, alarms: Vec<u8>) -> Result<(), Error> {
    details.guest_alarms.remove(&guest);
    if alarms.is_empty() {
        return Ok(());
    }
    details.guest_alarms.insert(guest, alarms);
    if details.guest_alarms.values().map(Vec::len).sum::<usize>() > GUEST_ALARM_BYTES_MAX {
        return Err(Error::Status(507, "The event has too many alarms of guests.".into()));
    }
    Ok(())
}

/// A request without `Content-Type` is judged by its content.
pub fn check_media_type(service: Service, content_type: Option<&str>) -> Result<(), Error> {
    let Some(given) = content_type.and_then(|field| field.split(';').next()) else { return Ok(()) };
    match (service, given.trim().to_ascii_lowercase().as_str()) {
        (Service::Calendars, "text/calendar") => Ok(()),
        (Service::AddressBooks, "text/vcard" | "text/x-vcard" | "text/directory") => Ok(()),
        (Service::Calendars, _) => Err(refused(Name::caldav("supported-calendar-data"), "Send text/calendar.")),
        (Service::AddressBooks, _) => Err(refused(Name::carddav("supported-address-data"), "Send text/vcard.")),
    }
}

/// Reads a calendar object. It may have a METHOD.
pub fn check_event(calendar: &Collection, bytes: &[u8]) -> Result<Object, Error> {
    check_size(Name::caldav("max-resource-size"), bytes)?;
    let object = Object::parse(bytes)?;
    if object.calendar.value("VERSION").is_some_and(|version| version.trim() == "1.0") {
        return Err(refused(Name::caldav("supported-calendar-data"), "vCalendar 1.0 is not supported."));
    }
    check_component(calendar, &object)?;
    recurrence::check(&object)?;
    Ok(object)
}

pub fn check_component(calendar: &Collection, object: &Object) -> Result<(), Error> {
    let name = object.kind.name();
    if calendar.components.iter().any(|supported| supported == name) {
        return Ok(());
    }
    Err(refused(Name::caldav("supported-calendar-component"), &format!("This calendar holds no {name}.")))
}

/// Reads a vCard, and returns its UID if it has one.
pub fn check_card(bytes: &[u8]) -> Result<Option<UidKey>, Error> {
    check_size(Name::carddav("max-resource-size"), bytes)?;
    let invalid = |text: &str| refused(Name::carddav("valid-address-data"), text);
    let card = Component::parse(bytes).map_err(|error| match error {
        Invalid::TooLarge(text) => refused(Name::carddav("max-resource-size"), &text),
        Invalid::Syntax(text) | Invalid::Object(text) => invalid(&text),
    })?;
    match (card.name.as_str(), card.value("VERSION").map(str::trim)) {
        ("VCARD", Some("3.0" | "4.0")) => {}
        ("VCARD", Some(_)) => return Err(refused(Name::carddav("supported-address-data"), "Send vCard 3.0 or 4.0.")),
        _ => return Err(invalid("This is no vCard with a VERSION.")),
    }
    let uid = card.property("UID").map(|uid| uid.text_value());
    Ok(uid.as_deref().map(str::trim).filter(|uid| !uid.is_empty()).map(uid_key))
}

fn check_size(name: Name, bytes: &[u8]) -> Result<(), Error> {
    if bytes.len() > RESOURCE_BYTES_MAX {
        return Err(refused(name, &format!("A resource is limited to {RESOURCE_BYTES_MAX} bytes.")));
    }
    Ok(())
}

fn refused(name: Name, text: &str) -> Error {
    Error::precondition(403, name, text)
}
