//! The header fields of a fetched Email or part, each as one property: a short name such as `subject` comes before
//! `header:Subject`, and that before `headers`.

use crate::email::create::is_of_body;
use crate::email::header::HeaderProperty;
use crate::object::Members;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Fields of a part that are written from another property, if that is given.
const OF_PROPERTIES: [(&str, &str); 4] = [
    ("content-disposition", "disposition"),
    ("content-id", "cid"),
    ("content-language", "language"),
    ("content-location", "location"),
];
/// Fields that describe the old bytes.
const OF_BYTES: [&str; 5] =
    ["content-type", "content-transfer-encoding", "content-length", "content-md5", "mime-version"];

pub fn of_email(email: &mut Members) {
    keep_once(email, |field| !is_of_body(field));
}

pub fn of_part(part: &mut Members, is_root: bool) {
    let given = OF_PROPERTIES.into_iter().filter(|(_, property)| part.contains_key(*property));
    let written = Vec::from_iter(given.map(|(field, _)| field).chain(OF_BYTES));
    keep_once(part, |field| !written.contains(&field) && (!is_root || is_of_body(field)));
}

/// `is_wanted` gets the names of fields in lower case.
fn keep_once(object: &mut Members, is_wanted: impl Fn(&str) -> bool) {
    let mut given = Vec::from_iter(object.keys().filter_map(|name| HeaderProperty::parse(name)?.ok()));
    given.sort_by_key(|property| (property.name.starts_with("header:"), !property.all));
    let mut seen = BTreeSet::new();
    for property in given {
        let field = property.field.to_ascii_lowercase();
        if !is_wanted(&field) || !seen.insert(field) {
            object.remove(&property.name);
        }
    }
    let headers = object.remove("headers").unwrap_or_default();
    let mut others: BTreeMap<String, (String, Vec<Value>)> = BTreeMap::new();
    for header in headers.as_array().into_iter().flatten() {
        let name = header["name"].as_str().unwrap_or_default();
        let (field, property) = (name.to_ascii_lowercase(), format!("header:{name}:asRaw:all"));
        // Stored mail can have lines that are no fields.
        if is_wanted(&field) && !seen.contains(&field) && matches!(HeaderProperty::parse(&property), Some(Ok(_))) {
            others.entry(field).or_insert((property, Vec::new())).1.push(header["value"].clone());
        }
    }
    object.extend(others.into_values().map(|(property, values)| (property, Value::Array(values))));
}
