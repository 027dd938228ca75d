//! Calendar/get. Colour and order are the properties that CalDAV clients use.

pub(super) mod default_alerts;

use super::{Access, Members, share};
use crate::arguments::read;
use crate::calendar_call::Subject;
use crate::error::MethodError;
use crate::standard::{self, Get, Wanted};
use chrono::DateTime;
use default_alerts::{WITH_TIME, WITHOUT_TIME};
use protocols_dav::subscription::Subscription;
use protocols_dav::{Collection, Element, Name, Rights, sharing};
use serde_json::{Value, json};

pub const COLOR: Name = Name::apple("calendar-color");
pub const ORDER: Name = Name::apple("calendar-order");
pub const SUBSCRIPTION: &str = "subscription";

const PROPERTIES: [&str; 11] = [
    "id",
    "name",
    "description",
    "color",
    "sortOrder",
    "isVisible",
    "isDefault",
    "myRights",
    WITH_TIME,
    WITHOUT_TIME,
    SUBSCRIPTION,
];
/// Only returned on request.
const EXTENSIONS: [&str; 4] = ["shareWith", "isPublic", "publicUrl", "davUrl"];

pub fn get(access: &Access<'_>, arguments: Members) -> Result<Value, MethodError> {
    let Get { account_id, ids, properties } = read(arguments)?;
    let properties = properties.unwrap_or_else(|| PROPERTIES.map(str::to_owned).to_vec());
    let wanted = Wanted::new(Some(properties), &[PROPERTIES.as_slice(), EXTENSIONS.as_slice()].concat())?;
    let (calendars, mut list, mut not_found) = (access.calendars()?, Vec::new(), Vec::new());
    let ids = ids.unwrap_or_else(|| calendars.iter().map(|calendar| calendar.id.clone()).collect());
    for id in standard::ids(ids)? {
        match calendars.iter().find(|calendar| calendar.id == id) {
            Some(calendar) => list.push(wanted.of(show(access, calendar)?)),
            None => not_found.push(id),
        }
    }
    Ok(standard::got(&account_id, &access.state(Subject::Calendars)?, list, not_found))
}

/// With all properties.
pub fn show(access: &Access<'_>, calendar: &Collection) -> Result<Value, MethodError> {
    let text = |name: Name| calendar.dead.get(&name.clark()).map(Element::text).map(|text| text.trim().to_owned());
    let (rights, is_owner) = (calendar.rights, calendar.rights == Rights::Owner);
    let is_public = is_owner && sharing::is_published(access.store, calendar)?;
    Ok(json!({
        "id": calendar.id,
        "name": calendar.name,
        "description": calendar.description,
        "color": text(COLOR).map(without_alpha).filter(|color| is_color(color)),
        "sortOrder": text(ORDER).and_then(|order| order.parse::<u32>().ok()).unwrap_or(0),
        "isVisible": text(hidden(access)).is_none(),
        "isDefault": is_owner && calendar.is_default(),
        "myRights": {
            "mayReadFreeBusy": true,
            "mayReadItems": true,
            "mayWriteAll": calendar.may_write(),
            "mayShare": rights >= Rights::Share,
            "mayDelete": is_owner && !calendar.is_default(),
        },
        WITH_TIME: default_alerts::show(access, calendar, WITH_TIME)?,
        WITHOUT_TIME: default_alerts::show(access, calendar, WITHOUT_TIME)?,
        SUBSCRIPTION: calendar.subscription.as_ref().map(show_subscription),
        "shareWith": share::show(access, calendar)?,
        "isPublic": is_public,
        // Only the hash of a link is stored.
        "publicUrl": null,
        "davUrl": access.path_of(calendar).href(),
    }))
}

fn show_subscription(Subscription { url, fetched_at, failure, .. }: &Subscription) -> Value {
    let fetched_at = fetched_at.and_then(|at| DateTime::from_timestamp_millis(i64::try_from(at).ok()?));
    let fetched_at = fetched_at.map(|at| at.format("%Y-%m-%dT%H:%M:%SZ").to_string());
    json!({ "url": url, "fetchedAt": fetched_at, "error": failure })
}

/// The property of a calendar that the user has hidden. It names the user, because guests inherit the owner's.
pub fn hidden(access: &Access<'_>) -> Name {
    Name::new("urn:mailnode:jmap", &format!("hidden-{:x}", access.context.user.account.0))
}

/// A name or a hexadecimal colour of CSS.
pub fn is_color(text: &str) -> bool {
    match text.strip_prefix('#') {
        Some(digits) => matches!(digits.len(), 3 | 6) && digits.bytes().all(|digit| digit.is_ascii_hexdigit()),
        None => (1..=32).contains(&text.len()) && text.bytes().all(|letter| letter.is_ascii_alphabetic()),
    }
}

/// Apple's clients write `#RRGGBBAA`.
fn without_alpha(color: String) -> String {
    let opaque = color.get(..7).filter(|_| color.len() == 9 && color.starts_with('#')).map(str::to_owned);
    opaque.unwrap_or(color)
}
