//! Plans the changes of Calendar/set as MKCALENDAR, PROPPATCH and DELETE. A guest's properties are the guest's own.

use super::calendar_get::default_alerts::{self, WITH_TIME, WITHOUT_TIME};
use super::calendar_get::{COLOR, ORDER, SUBSCRIPTION, hidden, is_color, show};
use super::set::Planned;
use super::{Access, Members, share};
use crate::error::SetError;
use bytes::Bytes;
use model::hex;
use model::mailbox::journal::Kind;
use protocols_dav::limits::dav::COLLECTION_NAME_BYTES_MAX;
use protocols_dav::subscription::{self, FeedUrl};
use protocols_dav::write::set_properties;
use protocols_dav::{
    Collection, Element, Error, Headers, Method, Name, Path, Rights, Segment, Service, Step, User, sharing,
};
use serde_json::{Value, json};

const IS_PUBLIC: &str = "isPublic";

pub fn create(access: &Access<'_>, given: &Members) -> Planned {
    if access.context.is_guest() {
        return Err(SetError::new("forbidden", "only its owner can add a calendar to an account"));
    }
    if !given.contains_key("name") {
        return Err(SetError::invalid_properties(["name"], "a calendar needs a name"));
    }
    let properties = given.iter().filter(|(name, _)| *name != SUBSCRIPTION);
    let instructions = properties.map(|(name, value)| instruction(access, name, value));
    let body = Element::new(Name::caldav("mkcalendar")).with_all(instructions.collect::<Result<Vec<_>, _>>()?);
    if let Some(value) = given.get(SUBSCRIPTION).filter(|value| !value.is_null()) {
        let (plan, id) = subscription::create(access.store, feed_url(value)?, &body)?;
        return Ok((plan, Some(json!({ "id": id, "isDefault": false }))));
    }
    let (user, segment) = (User::Id(access.store.account()), Segment::Own(hex::encode(&access.store.random())));
    let path = Path::Collection(Service::Calendars, user, segment);
    let (Step::Done(plan, _) | Step::More(plan)) =
        access.request(Method::Mkcalendar, path, Headers::default(), body.document().into())?;
    let id = plan.transaction.objects.first().and_then(|batch| batch.changes.first()).ok_or(Error::Unavailable)?;
    let created = json!({ "id": String::from_utf8_lossy(&id.id), "isDefault": false });
    Ok((plan, Some(created)))
}

pub fn update(access: &Access<'_>, id: &str, patch: &Members) -> Planned {
    let calendar = find(access, id)?;
    let (current, mut update) = (show(access, &calendar)?, Element::new(Name::dav("propertyupdate")));
    for (path, value) in patch {
        let is_sharing = path == IS_PUBLIC || path.split('/').next() == Some(share::NAME);
        if !is_sharing && path != SUBSCRIPTION && current.pointer(&format!("/{path}")) != Some(value) {
            update = update.with(instruction(access, path, value)?);
        }
    }
    let is_published = match patch.get(IS_PUBLIC) {
        Some(Value::Bool(true)) => Some(true),
        Some(Value::Bool(false)) => (calendar.rights == Rights::Owner).then_some(false),
        Some(_) => return Err(SetError::invalid_properties([IS_PUBLIC], "it must be true or false")),
        None => None,
    };
    let mut plan = match patch.get(SUBSCRIPTION).filter(|value| current.get(SUBSCRIPTION) != Some(value)) {
        Some(value) if value.is_null() || calendar.subscription.is_none() => {
            let text = "only a new calendar can be a subscription, which it stays and only its owner can change";
            return Err(SetError::invalid_properties([SUBSCRIPTION], text));
        }
        Some(value) => subscription::change(access.store, &calendar, feed_url(value)?, &update)?,
        None => set_properties(access.store, access.context, &access.path_of(&calendar), &update)?,
    };
    let grants = share::edits(access, &calendar, patch)?;
    if grants.is_empty() && is_published.is_none() {
        return Ok((plan, Some(Value::Null)));
    }
    let (mut shared, secret) = sharing::edit(access.store, &calendar, &grants, is_published)?;
    // Both plans give a restored calendar its object.
    if plan.transaction.objects.iter().any(|batch| batch.kind == Kind::CALENDAR) {
        shared.transaction.objects.retain(|batch| batch.kind != Kind::CALENDAR);
    }
    plan.append(shared);
    let link = secret.map(|secret| json!({ "publicUrl": Path::Published(access.store.account(), secret).href() }));
    Ok((plan, Some(link.unwrap_or_default())))
}

/// A guest only leaves the share.
pub fn destroy(access: &Access<'_>, id: &str, removes_events: bool) -> Planned {
    let calendar = find(access, id)?;
    let is_deleted = calendar.rights == Rights::Owner && !calendar.is_default();
    if is_deleted && calendar.state.count > 0 && !removes_events {
        return Err(SetError::new("calendarHasEvent", "the calendar has events"));
    }
    Ok(match access.request(Method::Delete, access.path_of(&calendar), Headers::default(), Bytes::new())? {
        Step::Done(plan, _) => (plan, Some(Value::Null)),
        Step::More(plan) => (plan, None),
    })
}

fn find(access: &Access<'_>, id: &str) -> Result<Collection, SetError> {
    let found = access.calendars()?.into_iter().find(|calendar| calendar.id == id);
    found.ok_or_else(|| SetError::new("notFound", "no such calendar"))
}

fn feed_url(subscription: &Value) -> Result<FeedUrl, SetError> {
    let invalid = |text: String| SetError::invalid_properties([SUBSCRIPTION], text);
    let url = subscription.get("url").and_then(Value::as_str).unwrap_or_default();
    FeedUrl::parse(url).map_err(|error| invalid(error.to_string()))
}

/// The `set` or `remove` of WebDAV that gives a property this value.
fn instruction(access: &Access<'_>, property: &str, value: &Value) -> Result<Element, SetError> {
    let is_name =
        |text: &str| (1..=COLLECTION_NAME_BYTES_MAX).contains(&text.len()) && !text.contains(char::is_control);
    let is_text = |text: &str| !text.contains(|it: char| it.is_control() && it != '\n' && it != '\t');
    let (name, text) = match (property, value) {
        ("name", Value::String(name)) if is_name(name) => (Name::dav("displayname"), Some(name.clone())),
        ("description", Value::String(text)) if is_text(text) => {
            (Name::caldav("calendar-description"), Some(text.clone()))
        }
        ("description", Value::Null) => (Name::caldav("calendar-description"), None),
        ("color", Value::String(color)) if is_color(color) => (COLOR, Some(color.clone())),
        ("color", Value::Null) => (COLOR, None),
        ("sortOrder", _) if value.as_u64().is_some_and(|order| order < (1 << 31)) => (ORDER, Some(value.to_string())),
        ("sortOrder", Value::Null) => (ORDER, None),
        ("isVisible", Value::Bool(false)) => (hidden(access), Some(String::new())),
        ("isVisible", Value::Bool(true) | Value::Null) => (hidden(access), None),
        (WITH_TIME | WITHOUT_TIME, _) => {
            (default_alerts::dav_name(property), Some(default_alerts::text(access, property, value)?))
        }
        _ => return Err(SetError::invalid_properties([property], "the property cannot be given this value")),
    };
    let (verb, element) = match text {
        Some(text) => ("set", Element::new(name).with_text(&text)),
        None => ("remove", Element::new(name)),
    };
    Ok(Element::new(Name::dav(verb)).with(Element::new(Name::dav("prop")).with(element)))
}
