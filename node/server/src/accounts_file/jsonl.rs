//! Accounts as JSON (RFC 8259): objects one after another, or in an array. Errors name fields and never show values.

use super::{Accounts, Line, Wrong, fields};
use crate::limits::{IMPORT_LINE_BYTES_MAX, IMPORT_LINE_TOO_LONG};
use crate::table_file;
use mail::limits::console::TABLE_LINES_MAX;
use mail_api::admin::ImportItem;
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Map, Value, json};
use std::collections::BTreeSet;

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
    let (mut lines, mut skipped) = (Vec::new(), BTreeSet::new());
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
            let item = match value {
                _ if length > IMPORT_LINE_BYTES_MAX => Err(Wrong::new(IMPORT_LINE_TOO_LONG)),
                Ok(Value::Object(object)) => account(&object, &mut skipped),
                Ok(_) => Err(Wrong::new("not a JSON object")),
                Err(error) => Err(Wrong::new(syntax(&error, number))),
            };
            lines.push(Line { number, item });
        }
        let (read, after) = rest.split_at(length);
        (rest, number) = (after, number + read.matches('\n').count());
    }
    Ok(Accounts { lines, notes: skipped.iter().map(|name| format!("unknown field {name:?} was skipped")).collect() })
}

fn syntax(error: &serde_json::Error, first_line: usize) -> String {
    format!("invalid JSON at line {}, column {}", first_line + error.line() - 1, error.column())
}

fn account(object: &Map<String, Value>, skipped: &mut BTreeSet<String>) -> Result<ImportItem, Wrong> {
    let names: Vec<&str> = object.keys().map(String::as_str).collect();
    let places = table_file::assign(&names, fields::COLUMNS).map_err(Wrong::new)?;
    let unknown = names.iter().enumerate().filter(|(at, _)| places.iter().all(|(_, place)| place != at));
    skipped.extend(unknown.map(|(_, name)| name.chars().take(40).collect()));
    fields::account(|name| {
        let value = places.iter().find(|(column, _)| *column == name).and_then(|(_, at)| object.values().nth(*at));
        as_text(name, value.unwrap_or(&Value::Null))
    })
}

fn as_text(name: &str, value: &Value) -> Result<String, String> {
    match (name, value) {
        (_, Value::Null) => Ok(String::new()),
        (_, Value::String(text)) => Ok(text.clone()),
        ("admin" | "disabled" | "active", _) => Ok(value.to_string()),
        ("aliases" | "send_as", _) => {
            let words = value.as_array().and_then(|list| list.iter().map(Value::as_str).collect::<Option<Vec<_>>>());
            words.map(|words| fields::joined(&words)).ok_or_else(|| format!("field {name} must be an array of strings"))
        }
        _ => Err(format!("field {name} must be a string")),
    }
}

/// The line of an account.
pub fn write(item: &ImportItem) -> String {
    let ImportItem { address, name, hash, aliases, admin, disabled, send_as, .. } = item;
    let line = json!({
        "address": address, "name": name, "hash": hash, "aliases": aliases, "admin": admin, "disabled": disabled,
        "send_as": send_as
    });
    format!("{line}\n")
}
