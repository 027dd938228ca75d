//! Accounts as JSON (RFC 8259): objects one after another, or in an array. Errors name fields and never show values.

use super::origin::{self, Origin};
use super::{Accounts, Line, Notes, Wrong, addresses, fields};
use crate::limits::{IMPORT_LINE_BYTES_MAX, IMPORT_LINE_TOO_LONG};
use crate::table_file;
use mail_api::admin::ImportItem;
use mail_operations::limits::console::TABLE_LINES_MAX;
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Map, Value, json};
use std::collections::BTreeMap;

/// Whether the text begins with an object or an array of objects.
pub fn is_json(text: &str) -> bool {
    below_comments(text).trim_start_matches('[').trim_start().starts_with(['{', ']'])
}

/// JSON has no comments, but a file with one should get the error of JSON and not that of a table.
fn below_comments(mut text: &str) -> &str {
    while text.trim_start().starts_with(['#', '/', '`']) {
        text = text.trim_start().split_once('\n').unwrap_or_default().1;
    }
    text.trim_start()
}

/// A syntax error spoils its line, or the whole file if that is an array.
pub fn parse(text: &str) -> Result<Accounts, String> {
    let is_array = below_comments(text).starts_with('[');
    if is_array && let Some(error) = Deserializer::from_str(text).into_iter::<IgnoredAny>().find_map(Result::err) {
        return Err(syntax(&error, 1));
    }
    let (mut lines, mut notes) = (Vec::new(), Notes::new());
    let mut may_lack_passwords = false;
    let mut read_object = |object: &Map<String, Value>| {
        let names: Vec<&str> = object.keys().map(String::as_str).collect();
        let origin = Origin::of(&names).of_line(object.get("hash").and_then(Value::as_str).unwrap_or_default());
        may_lack_passwords |= origin == Origin::Provider;
        account(object, origin, &mut notes)
    };
    let (mut rest, mut number, mut strays) = (text, 1, 0);
    while let Some(first) = rest.chars().next() {
        let mut length = first.len_utf8();
        if !(first.is_whitespace() || first == ',' || is_array && matches!(first, '[' | ']')) {
            let mut values = Deserializer::from_str(rest).into_iter();
            let Some(value) = values.next() else { break };
            length = if value.is_ok() { values.byte_offset() } else { rest.find('\n').unwrap_or(rest.len()) };
            // Two bytes make such a value, and its report takes hundreds.
            strays += usize::from(value.as_ref().is_ok_and(|value: &Value| !value.is_object()));
            if strays > TABLE_LINES_MAX {
                return Err(format!("more than {TABLE_LINES_MAX} values are not JSON objects"));
            }
            if let Some(users) = value.as_ref().ok().and_then(wrapped) {
                lines.extend(users.into_iter().map(|user| Line { number, item: read_object(user) }));
            } else {
                let item = match value {
                    _ if length > IMPORT_LINE_BYTES_MAX => Err(Wrong::new(IMPORT_LINE_TOO_LONG)),
                    Ok(Value::Object(object)) => read_object(&object),
                    Ok(_) => Err(Wrong::new("not a JSON object")),
                    Err(error) => Err(Wrong::new(syntax(&error, number))),
                };
                lines.push(Line { number, item });
            }
        }
        let (read, after) = rest.split_at(length);
        (rest, number) = (after, number + read.matches('\n').count());
    }
    Ok(Accounts { lines, notes: Vec::from_iter(notes), may_lack_passwords })
}

/// The accounts of Google's download, `{"users": […]}`, or of Microsoft Graph's `{"value": […]}`.
fn wrapped(value: &Value) -> Option<Vec<&Map<String, Value>>> {
    let list = value.get("users").or(value.get("value"))?.as_array().filter(|list| !list.is_empty())?;
    list.iter().map(|user| user.as_object().filter(|user| !user.is_empty())).collect()
}

fn syntax(error: &serde_json::Error, first_line: usize) -> String {
    format!("invalid JSON at line {}, column {}", first_line + error.line() - 1, error.column())
}

fn account(object: &Map<String, Value>, origin: Origin, notes: &mut Notes) -> Result<ImportItem, Wrong> {
    let names: Vec<&str> = object.keys().map(String::as_str).collect();
    let places = table_file::assign(&names, fields::COLUMNS).map_err(Wrong::new)?;
    let unknown = names.iter().enumerate().filter(|(at, _)| places.iter().all(|(_, place)| place != at));
    let unknown = unknown.map(|(_, name)| name.chars().take(40).collect::<String>());
    notes.extend(unknown.map(|name| format!("unknown field {name:?} was skipped")));
    let mut requoted = BTreeMap::<&str, String>::new();
    for name in fields::WITH_ADDRESSES.into_iter().filter(|_| origin == Origin::Export) {
        let stored: Option<Vec<&str>> = match object.get(name) {
            Some(Value::String(address)) if name == "address" => Some(vec![address.as_str()]),
            Some(Value::Array(list)) if name != "address" => list.iter().map(Value::as_str).collect(),
            _ => None,
        };
        requoted.extend(stored.map(|stored| (name, origin::exported(&stored, notes))));
    }
    let get = |name: &str| {
        if let Some(text) = requoted.get(name) {
            return Ok(text.clone());
        }
        let value = places.iter().find(|(column, _)| *column == name).and_then(|(_, at)| object.values().nth(*at));
        as_text(name, value.unwrap_or(&Value::Null))
    };
    fields::account(get, origin, notes)
}

fn as_text(name: &str, value: &Value) -> Result<String, String> {
    match (name, value) {
        (_, Value::Null) => Ok(String::new()),
        (_, Value::String(text)) => Ok(text.clone()),
        ("admin" | "disabled" | "active" | "status", _) => Ok(value.to_string()),
        ("aliases" | "send_as", _) => {
            let words = value.as_array().and_then(|list| list.iter().map(Value::as_str).collect::<Option<Vec<_>>>());
            let field = words.map(|words| addresses::from_array(&words));
            field.ok_or_else(|| format!("field {name} must be an array of strings"))
        }
        _ => Err(format!("field {name} must be a string")),
    }
}

/// The line of an account.
pub fn write(item: &ImportItem) -> String {
    let ImportItem { address, name, hash, aliases, admin, disabled, send_as, .. } = item;
    let (address, aliases) = (addresses::quoted(address), addresses::all_quoted(aliases));
    let line = json!({
        "address": address, "name": name, "hash": hash, "aliases": aliases, "admin": admin, "disabled": disabled,
        "send_as": send_as
    });
    format!("{line}\n")
}
