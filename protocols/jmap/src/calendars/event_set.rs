//! Plans the changes of CalendarEvent/set as the PUT, DELETE and MOVE that a CalDAV client would send after editing
//! the bytes that it gets. Those of one change are one transaction.

use super::event::{self, Event};
use super::set::{Options, Planned, Reach};
use super::{Access, Members};
use crate::error::SetError;
use crate::jscalendar::{self, Edited, Editor, Scope, Viewer};
use crate::patch::unescape;
use bytes::Bytes;
use model::hex;
use model::mailbox::dav::{self, ResourceAction};
use model::mailbox::journal::Kind;
use protocols_dav::resource::uid_key;
use protocols_dav::{Collection, Error, Headers, Method, Path, Plan, Service, Step, User};
use protocols_ical::object::Object;
use serde_json::{Value, json};
use std::collections::BTreeSet;

const CALENDAR_IDS: &str = "calendarIds";

pub fn create(access: &Access<'_>, given: &Members, options: &Options) -> Planned {
    let (calendars, mut given) = (access.calendars()?, given.clone());
    let calendar = take_calendar(&calendars, None, &mut given, options)?;
    let text = with_editor(access, &access.context.owner.addresses, |editor| jscalendar::create(&given, editor))?;
    let uid = Object::parse(text.as_bytes()).map_err(Error::from)?.uid;
    for other in &calendars {
        let holder = dav::by_uid(access.store.rows(), access.store.account(), Kind::EVENT, &other.id, uid_key(&uid));
        if let Some(holder) = holder.map_err(Error::from)? {
            let error = SetError::new("alreadyExists", "an event has this uid");
            return Err(error.with("existingId", json!(event::id(&holder.id, None))));
        }
    }
    let (plan, id) = add(access, calendar, text, options)?;
    Ok((plan, Some(json!({ "id": id, "uid": uid }))))
}

/// Applies a patch, or without one destroys.
pub fn change(access: &Access<'_>, id: &str, patch: Option<&Members>, options: &Options) -> Planned {
    let (calendars, not_found) = (access.calendars()?, || SetError::new("notFound", "no such event"));
    let (resource, key) = event::parse_id(id).ok_or_else(not_found)?;
    let event = Event::load(access, &calendars, resource)?.ok_or_else(not_found)?;
    if options.versions.get(id).is_some_and(|version| *version != event.version()) {
        return Err(SetError::new("versionMismatch", "the event has changed"));
    }
    let scope = match (key, options.reach) {
        (None, _) => Scope::Whole,
        (Some(key), Reach::This) => Scope::This(key),
        (Some(key), Reach::Following) => Scope::Following(key),
        (Some(key), Reach::All) => Scope::All(key),
    };
    let (is_update, mut patch) = (patch.is_some(), patch.cloned().unwrap_or_default());
    let target = take_calendar(&calendars, Some(event.calendar), &mut patch, options)?;
    let Edited { kept, split } = with_editor(access, &event.own, |editor| match is_update {
        true => jscalendar::update(&event.object, scope, &patch, editor),
        false => jscalendar::destroy(&event.object, scope, editor),
    })?;
    let method = if kept.is_some() { Method::Put } else { Method::Delete };
    let path = path_of(access, event.calendar, event.stored.resource.name.clone());
    let headers = Headers { only_deletes: !is_update, schedules: options.schedules, ..Headers::default() };
    let mut plan = request(access, method, path, headers, kept.unwrap_or_default())?;
    if let Some(text) = split {
        let (second, id) = add(access, target, text, options)?;
        plan.append(second);
        return Ok((plan, Some(json!({ "baseEventId": id }))));
    }
    if method == Method::Put && target.id != event.calendar.id {
        relocate(access, &event, target, &mut plan)?;
    }
    Ok((plan, Some(Value::Null)))
}

/// Removes `calendarIds` from an event or a patch, and returns the one calendar that it leaves.
fn take_calendar<'a>(
    calendars: &'a [Collection],
    present: Option<&Collection>,
    members: &mut Members,
    options: &Options,
) -> Result<&'a Collection, SetError> {
    let invalid = || SetError::invalid_properties([CALENDAR_IDS], "an event is in exactly one existing calendar");
    let mut ids = BTreeSet::from_iter(present.map(|calendar| calendar.id.clone()));
    let mut entries = Vec::new();
    if let Some(whole) = members.remove(CALENDAR_IDS) {
        let Value::Object(whole) = whole else { return Err(invalid()) };
        ids.clear();
        entries.extend(whole);
    }
    members.retain(|path, value| {
        let id = path.strip_prefix(CALENDAR_IDS).and_then(|rest| rest.strip_prefix('/'));
        entries.extend(id.map(|id| (unescape(id), value.clone())));
        id.is_none()
    });
    for (id, value) in entries {
        let created = id.strip_prefix('#').and_then(|name| options.created.get(name)).cloned();
        let id = created.unwrap_or(id);
        match value {
            Value::Bool(true) => ids.insert(id),
            Value::Null => ids.remove(&id),
            _ => return Err(invalid()),
        };
    }
    calendars.iter().find(|calendar| ids.len() == 1 && ids.contains(&calendar.id)).ok_or_else(invalid)
}

/// `own` are the addresses of the calendar's owner.
fn with_editor<T>(access: &Access<'_>, own: &[String], edit: impl FnOnce(&Editor<'_>) -> T) -> T {
    let (owner, is_own) = (&access.context.owner, |address: &str| own.iter().any(|own| own == address));
    let viewer = Viewer { is_own: &is_own, address: &owner.address, name: &owner.name };
    let (now, fresh_uid) = (access.context.now / 1000, hex::encode(&access.store.random()));
    edit(&Editor { viewer, now: i64::try_from(now).unwrap_or_default(), fresh_uid: &fresh_uid })
}

/// Plans a new resource, and returns its id.
fn add(access: &Access<'_>, calendar: &Collection, text: String, options: &Options) -> Result<(Plan, String), Error> {
    let headers = Headers { schedules: options.schedules, ..Headers::default() };
    let plan = request(access, Method::Put, path_of(access, calendar, new_name(access)), headers, text)?;
    let id = plan.transaction.resources.first().map(|change| event::id(&change.id, None));
    Ok((plan, id.ok_or(Error::Unavailable)?))
}

/// Makes `plan` also move the event. A transaction changes a resource once, so new bytes go to the new place.
fn relocate(access: &Access<'_>, event: &Event<'_>, target: &Collection, plan: &mut Plan) -> Result<(), Error> {
    let name = new_name(access);
    let headers = Headers { destination: Some(path_of(access, target, name.clone())), ..Headers::default() };
    let source = path_of(access, event.calendar, event.stored.resource.name.clone());
    let (Step::Done(mut moving, _) | Step::More(mut moving)) =
        access.request(Method::Move, source, headers, Bytes::new())?;
    if let Some(ResourceAction::Put(resource)) = plan.transaction.resources.first_mut().map(|it| &mut it.action) {
        (resource.collection, resource.name) = (target.id.clone(), name);
        moving.transaction.resources.clear();
        moving.large.clear();
    }
    plan.append(moving);
    Ok(())
}

fn request(access: &Access<'_>, method: Method, path: Path, headers: Headers, text: String) -> Result<Plan, Error> {
    let (Step::Done(plan, _) | Step::More(plan)) = access.request(method, path, headers, text.into())?;
    Ok(plan)
}

fn path_of(access: &Access<'_>, calendar: &Collection, name: String) -> Path {
    Path::Resource(Service::Calendars, User::Id(access.context.user.account), calendar.segment.clone(), name)
}

fn new_name(access: &Access<'_>) -> String {
    format!("{}.ics", hex::encode(&access.store.random()))
}
