//! What a card must be like to be kept: the forms that RFC 9553 gives the properties which programs rely on. Others are kept as they
//! are.

use crate::limits::contacts::UID_BYTES_MAX;
use crate::object::Members;
use crate::properties::Invalid;
use chrono::DateTime;
use serde_json::Value;

const TEXTS: [&str; 6] = ["@type", "version", "uid", "kind", "language", "prodId"];
const DATES: [&str; 2] = ["created", "updated"];
/// Sets: each member is `true`.
const SETS: [&str; 3] = ["addressBookIds", "keywords", "members"];
/// Objects by id, and the text that each of them has.
const LISTS: [(&str, Option<&str>); 17] = [
    ("addresses", None),
    ("anniversaries", None),
    ("calendars", Some("uri")),
    ("cryptoKeys", Some("uri")),
    ("directories", Some("uri")),
    ("emails", Some("address")),
    ("links", Some("uri")),
    // `blobId` in the place of `uri` (RFC 9610 section 3) is not supported.
    ("media", Some("uri")),
    ("nicknames", Some("name")),
    ("notes", Some("note")),
    ("onlineServices", None),
    ("organizations", None),
    ("personalInfo", Some("value")),
    ("phones", Some("number")),
    ("preferredLanguages", Some("language")),
    ("schedulingAddresses", Some("uri")),
    ("titles", Some("name")),
];

/// Records every property that is wrong or missing.
pub fn card(card: &Members, invalid: &mut Invalid) {
    for (name, _) in card.iter().filter(|(name, value)| !fits(name, value)) {
        invalid.add(name, "does not have the form required by RFC 9553");
    }
    if card.get("@type").is_none_or(|kind| kind != "Card") {
        invalid.add("@type", "must be Card");
    }
    let uid = card.get("uid").and_then(Value::as_str).unwrap_or_default();
    if uid.is_empty() || uid.len() > UID_BYTES_MAX {
        invalid.add("uid", &format!("the uid must be 1 to {UID_BYTES_MAX} octets long"));
    }
    let books = card.get("addressBookIds").and_then(Value::as_object);
    if books.is_none_or(|books| books.len() != 1) {
        invalid.add("addressBookIds", "a card must be in exactly one address book");
    }
}

/// Whether a property of a card has the form that its name asks for.
pub fn fits(name: &str, value: &Value) -> bool {
    match name {
        "name" => is_name(value),
        _ if DATES.contains(&name) => value.as_str().is_some_and(|text| DateTime::parse_from_rfc3339(text).is_ok()),
        _ if TEXTS.contains(&name) => value.is_string(),
        _ if SETS.contains(&name) => {
            value.as_object().is_some_and(|set| set.values().all(|member| *member == Value::Bool(true)))
        }
        _ => LISTS.iter().find(|(list, _)| *list == name).is_none_or(|(_, text)| is_list(value, *text)),
    }
}

fn is_list(value: &Value, text: Option<&str>) -> bool {
    let is_item =
        |item: &Value| item.is_object() && text.is_none_or(|text| item.get(text).is_some_and(Value::is_string));
    value.as_object().is_some_and(|list| list.values().all(is_item))
}

/// RFC 9553 section 2.2.1.
fn is_name(value: &Value) -> bool {
    let is_component = |item: &Value| ["kind", "value"].iter().all(|name| item.get(name).is_some_and(Value::is_string));
    let full = value.get("full").is_none_or(Value::is_string);
    let components = value.get("components");
    let components = components.is_none_or(|list| list.as_array().is_some_and(|list| list.iter().all(is_component)));
    value.is_object() && full && components
}
