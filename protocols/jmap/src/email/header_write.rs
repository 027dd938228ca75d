//! Values of header properties as fields of a new message: the forms of [`super::header`], the other way round.

use super::header::{Form, HeaderProperty};
use chrono::DateTime;
use protocols_base::mime::write::{field, mailbox, phrase, text_field, zoned_date_time};
use serde_json::Value;

/// The fields that a property stands for, each with its CRLF; none for null. `None` when the value has another form.
pub fn fields(property: &HeaderProperty, value: &Value) -> Option<String> {
    match (value, property.all) {
        (Value::Null, _) => Some(String::new()),
        (Value::Array(values), true) => {
            values.iter().filter(|value| !value.is_null()).map(|value| one(property, value)).collect()
        }
        (_, true) => None,
        (value, false) => one(property, value),
    }
}

fn one(property: &HeaderProperty, value: &Value) -> Option<String> {
    let words = match property.form {
        Form::Raw => return raw(&property.field, value.as_str()?),
        Form::Text => return Some(text_field(&property.field, value.as_str()?)),
        Form::Addresses => addresses(value.as_array()?)?,
        Form::GroupedAddresses => {
            list(value.as_array()?.iter().map(|group| match group.get("name").and_then(Value::as_str) {
                None => addresses(group.get("addresses")?.as_array()?),
                Some(name) => {
                    let mut words = phrase(name);
                    words.last_mut().into_iter().for_each(|word| word.push(':'));
                    words.extend(addresses(group.get("addresses")?.as_array()?)?);
                    words.last_mut().into_iter().for_each(|word| word.push(';'));
                    Some(words)
                }
            }))?
        }
        Form::MessageIds => value.as_array()?.iter().map(|id| bracketed(id.as_str()?)).collect::<Option<_>>()?,
        Form::Urls => list(value.as_array()?.iter().map(|url| Some(vec![bracketed(url.as_str()?)?])))?,
        Form::Date => vec![zoned_date_time(DateTime::parse_from_rfc3339(value.as_str()?).ok()?)],
    };
    // An empty list of people is no field at all.
    Some(if words.is_empty() { String::new() } else { field(&property.field, &words) })
}

/// Text whose line ends are folds. Those of stored mail may be a bare LF, and its lines may be blank.
fn raw(name: &str, value: &str) -> Option<String> {
    let mut lines = value.split('\n').map(|line| line.trim_end_matches('\r'));
    let separator = if value.is_empty() || value.starts_with([' ', '\t', '\r', '\n']) { "" } else { " " };
    let is_text = |line: &&str| !line.contains(['\r', '\0']);
    let mut field = format!("{name}:{separator}{}\r\n", lines.next().filter(is_text)?);
    for line in lines {
        if !line.starts_with([' ', '\t']) || !is_text(&line) {
            return None;
        }
        if !line.trim().is_empty() {
            field.extend([line, "\r\n"]);
        }
    }
    Some(field)
}

/// An address with the quotes that it needs to be read back as one (RFC 5322 section 3.4.1). That of a draft or of
/// received mail need not be valid.
fn addr_spec(email: &str) -> String {
    let is_special = |character: char| character.is_whitespace() || "()<>[]:;@\\,\"".contains(character);
    let is_literal = |domain: &str| {
        let inner = domain.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
        inner.is_some_and(|inner| inner.chars().all(|character| character == ':' || !is_special(character)))
    };
    let split = email.rsplit_once('@').filter(|(_, domain)| !domain.contains(is_special) || is_literal(domain));
    let (local, domain) = email.split_at(split.map_or(email.len(), |(local, _)| local.len()));
    let inner = local.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    let is_quoted = inner.is_some_and(|inner| !inner.replace("\\\\", "").replace("\\\"", "").contains(['"', '\\']));
    if is_quoted || !local.is_empty() && !local.contains(is_special) {
        return email.to_owned();
    }
    format!("\"{}\"{domain}", local.replace('\\', "\\\\").replace('"', "\\\""))
}

fn addresses(people: &[Value]) -> Option<Vec<String>> {
    list(people.iter().map(|person| {
        let name = person.get("name").and_then(Value::as_str);
        mailbox(name, &addr_spec(person.get("email")?.as_str()?))
    }))
}

/// Items with commas between.
fn list(items: impl Iterator<Item = Option<Vec<String>>>) -> Option<Vec<String>> {
    let mut words: Vec<String> = Vec::new();
    for item in items {
        words.last_mut().into_iter().for_each(|word| word.push(','));
        words.extend(item?);
    }
    Some(words)
}

fn bracketed(text: &str) -> Option<String> {
    let is_odd = |character: char| character.is_control() || character.is_whitespace() || "<>".contains(character);
    (!text.is_empty() && !text.contains(is_odd)).then(|| format!("<{text}>"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn written(name: &str, value: Value) -> Option<String> {
        fields(&HeaderProperty::parse(name).unwrap().unwrap(), &value)
    }

    #[test]
    fn what_is_written_is_read_back() {
        let ann = json!({ "name": "Ann, Bé", "email": "ann@x" });
        for (name, value) in [
            ("subject", json!("café au lait")),
            ("to", json!([ann, { "name": null, "email": "bob@x" }])),
            ("cc", json!([{ "name": null, "email": "no one@x" }, { "name": "A", "email": "a@x>, <b@y" }])),
            ("from", json!([{ "name": null, "email": "" }, { "name": null, "email": "a@[IPv6:::1]" }])),
            ("references", json!(["a@x", "b@y"])),
            ("sentAt", json!("2026-01-02T03:04:05+01:00")),
            ("header:X-Odd", json!(" a\r\n b")),
            ("header:X-Odd:asText:all", json!(["one", "two"])),
            ("header:List-Post:asURLs", json!(["mailto:a@x"])),
            ("header:Cc:asGroupedAddresses", json!([{ "name": "Friends", "addresses": [ann] }])),
        ] {
            let field = written(name, value.clone()).unwrap();
            let property = HeaderProperty::parse(name).unwrap().unwrap();
            assert_eq!(property.value(format!("{field}\r\n").as_bytes()), value, "{field}");
        }
    }

    #[test]
    fn nothing_begins_another_field() {
        for (name, value) in [
            ("header:X-Odd", json!("a\r\nBcc: x@y")),
            ("header:X-Odd", json!("a\r\n \r\n\r\nbody")),
            ("messageId", json!(["a>\r\nX: y"])),
            ("to", json!([{ "email": "a@x\r\nX: y" }])),
            ("to", json!("a@x")),
            ("sentAt", json!("today")),
        ] {
            assert_eq!(written(name, value), None, "{name}");
        }
        assert_eq!(written("subject", json!("a\r\nBcc: x@y")).unwrap(), "Subject: =?utf-8?B?YSAgQmNjOiB4QHk=?=\r\n");
    }
}
