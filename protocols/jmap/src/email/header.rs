//! Header fields as properties: `header:{name}[:as{Form}][:all]` (RFC 8621 section 4.1.3) and their short names.

use crate::error::MethodError;
use chrono::DateTime;
use protocols_base::mime::{Address, Field, SentDate, addresses, decode_text, fields, header_in_utf8, unfold};
use serde_json::{Value, json};
use std::borrow::Cow;
use unicode_normalization::UnicodeNormalization;

/// How a value is shown (RFC 8621 section 4.1.2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    Raw,
    Text,
    Addresses,
    GroupedAddresses,
    MessageIds,
    Date,
    Urls,
}

/// A header field that is asked for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HeaderProperty {
    /// As it was asked for, which is how it is answered.
    pub name: String,
    /// The field.
    pub field: String,
    /// In which form its value is.
    pub form: Form,
    /// Whether all fields of this name are wanted.
    pub all: bool,
}

/// Short names of properties with what they stand for.
const SHORT: [(&str, &str, Form); 11] = [
    ("messageId", "Message-ID", Form::MessageIds),
    ("inReplyTo", "In-Reply-To", Form::MessageIds),
    ("references", "References", Form::MessageIds),
    ("sender", "Sender", Form::Addresses),
    ("from", "From", Form::Addresses),
    ("to", "To", Form::Addresses),
    ("cc", "Cc", Form::Addresses),
    ("bcc", "Bcc", Form::Addresses),
    ("replyTo", "Reply-To", Form::Addresses),
    ("subject", "Subject", Form::Text),
    ("sentAt", "Date", Form::Date),
];

/// Fields of RFC 5322 and RFC 2369, and the one form that each may be had in beside the raw one. All others may be had in all.
const FORMS: [(&str, &[Form]); 32] = [
    ("Subject", &[Form::Text]),
    ("Comments", &[Form::Text]),
    ("Keywords", &[Form::Text]),
    ("List-Id", &[Form::Text]),
    ("From", &[Form::Addresses, Form::GroupedAddresses]),
    ("Sender", &[Form::Addresses, Form::GroupedAddresses]),
    ("Reply-To", &[Form::Addresses, Form::GroupedAddresses]),
    ("To", &[Form::Addresses, Form::GroupedAddresses]),
    ("Cc", &[Form::Addresses, Form::GroupedAddresses]),
    ("Bcc", &[Form::Addresses, Form::GroupedAddresses]),
    ("Resent-From", &[Form::Addresses, Form::GroupedAddresses]),
    ("Resent-Sender", &[Form::Addresses, Form::GroupedAddresses]),
    ("Resent-Reply-To", &[Form::Addresses, Form::GroupedAddresses]),
    ("Resent-To", &[Form::Addresses, Form::GroupedAddresses]),
    ("Resent-Cc", &[Form::Addresses, Form::GroupedAddresses]),
    ("Resent-Bcc", &[Form::Addresses, Form::GroupedAddresses]),
    ("Message-ID", &[Form::MessageIds]),
    ("In-Reply-To", &[Form::MessageIds]),
    ("References", &[Form::MessageIds]),
    ("Resent-Message-ID", &[Form::MessageIds]),
    ("Date", &[Form::Date]),
    ("Resent-Date", &[Form::Date]),
    ("List-Help", &[Form::Urls]),
    ("List-Unsubscribe", &[Form::Urls]),
    ("List-Subscribe", &[Form::Urls]),
    ("List-Post", &[Form::Urls]),
    ("List-Owner", &[Form::Urls]),
    ("List-Archive", &[Form::Urls]),
    ("Return-Path", &[]),
    ("Received", &[]),
    ("Resent-Reference", &[]),
    ("Path", &[]),
];

impl HeaderProperty {
    /// Reads the name of a property; `None` when it is none of a header field.
    pub fn parse(name: &str) -> Option<Result<HeaderProperty, MethodError>> {
        if let Some((_, field, form)) = SHORT.iter().find(|(short, ..)| *short == name) {
            return Some(Ok(HeaderProperty { name: name.into(), field: (*field).into(), form: *form, all: false }));
        }
        let bad = || MethodError::invalid_arguments(format!("{name}: invalid header field name or form"));
        name.strip_prefix("header:").map(|rest| HeaderProperty::of(name, rest).ok_or_else(bad))
    }

    fn of(name: &str, rest: &str) -> Option<HeaderProperty> {
        let (rest, all) = rest.strip_suffix(":all").map_or((rest, false), |rest| (rest, true));
        let (field, form) = match rest.split_once(':') {
            None => (rest, Form::Raw),
            Some((field, "asRaw")) => (field, Form::Raw),
            Some((field, "asText")) => (field, Form::Text),
            Some((field, "asAddresses")) => (field, Form::Addresses),
            Some((field, "asGroupedAddresses")) => (field, Form::GroupedAddresses),
            Some((field, "asMessageIds")) => (field, Form::MessageIds),
            Some((field, "asDate")) => (field, Form::Date),
            Some((field, "asURLs")) => (field, Form::Urls),
            Some(_) => return None,
        };
        let is_name = !field.is_empty() && field.bytes().all(|octet| (33..=126).contains(&octet) && octet != b':');
        let known = FORMS.iter().find(|(known, _)| known.eq_ignore_ascii_case(field));
        let is_allowed = form == Form::Raw || known.is_none_or(|(_, forms)| forms.contains(&form));
        (is_name && is_allowed).then(|| HeaderProperty { name: name.into(), field: field.into(), form, all })
    }

    /// Its value in a header section.
    pub fn value(&self, header: &[u8]) -> Value {
        let header = if self.form == Form::Raw { Cow::Borrowed(header) } else { header_in_utf8(header) };
        let values = fields(&header).filter(|field| field.is(&self.field)).map(|field| show(&field, self.form));
        if self.all { values.collect::<Vec<_>>().into() } else { values.last().unwrap_or(Value::Null) }
    }
}

/// The header section as a list of fields (`headers`).
pub fn all(header: &[u8]) -> Value {
    let shown = |field: Field<'_>| json!({ "name": String::from_utf8_lossy(field.name), "value": raw(field.value) });
    fields(header).map(shown).collect::<Vec<_>>().into()
}

fn show(field: &Field<'_>, form: Form) -> Value {
    match form {
        Form::Raw => raw(field.value).into(),
        Form::Text => text(field.value).into(),
        Form::Addresses => people(&addresses(field.value)).into(),
        Form::GroupedAddresses => groups(&addresses(field.value)).into(),
        Form::MessageIds => in_brackets(field.value, |id| !id.is_empty()),
        Form::Date => SentDate::parse(field.value).map_or(Value::Null, |date| sent_at(&date).into()),
        Form::Urls => in_brackets(field.value, |url| url.contains(':')),
    }
}

/// The octets behind the colon; stray ones are replaced, and NULs dropped.
fn raw(value: &[u8]) -> String {
    let value = value.strip_suffix(b"\n").unwrap_or(value);
    let value = value.strip_suffix(b"\r").unwrap_or(value);
    String::from_utf8_lossy(value).replace('\0', "")
}

/// RFC 8621 section 4.1.2.2.
pub fn text(value: &[u8]) -> String {
    printable(&decode_text(&unfold(value))).nfc().collect()
}

/// Decoded text without control characters. A tab is white space, often that of a fold, and stays.
pub fn printable(text: &str) -> String {
    text.chars().filter(|character| *character == '\t' || !character.is_control()).collect()
}

fn display_name(decoded: &str) -> String {
    printable(decoded).trim().nfc().collect()
}

/// RFC 8621 section 4.1.2.3: the mailboxes without their groups.
pub fn people(list: &[Address]) -> Vec<Value> {
    list.iter().filter_map(person).collect()
}

fn person(address: &Address) -> Option<Value> {
    let email = address.address()?.replace(char::is_control, "");
    let name = address.decoded_name().as_deref().map(display_name).filter(|name| !name.is_empty());
    Some(json!({ "name": name, "email": email }))
}

/// RFC 8621 section 4.1.2.4. In the list a group begins with its name and ends with nothing.
fn groups(list: &[Address]) -> Vec<Value> {
    let mut groups: Vec<(Option<String>, Vec<Value>, bool)> = Vec::new();
    for address in list {
        match (person(address), &address.mailbox) {
            (Some(person), _) => match groups.last_mut().filter(|(.., is_open)| *is_open) {
                Some((_, people, _)) => people.push(person),
                None => groups.push((None, vec![person], true)),
            },
            (None, Some(name)) => groups.push((Some(display_name(&name.decoded())), Vec::new(), true)),
            (None, None) => groups.last_mut().into_iter().for_each(|group| group.2 = false),
        }
    }
    groups.into_iter().map(|(name, people, _)| json!({ "name": name, "addresses": people })).collect()
}

/// What stands in angle brackets, without comments and white space; null when nothing does.
fn in_brackets(value: &[u8], is_one: impl Fn(&str) -> bool) -> Value {
    let value = String::from_utf8_lossy(&unfold(value)).into_owned();
    let mut found = Vec::new();
    let mut rest = value.as_str();
    while let Some((_, behind)) = rest.split_once('<') {
        let Some((inner, behind)) = behind.split_once('>') else { break };
        // What precedes another `<` was cut off.
        let inner = inner.rsplit('<').next().unwrap_or(inner);
        let inner: String =
            inner.chars().filter(|character| !character.is_whitespace() && !character.is_control()).collect();
        if is_one(&inner) {
            found.push(inner);
        }
        rest = behind;
    }
    if found.is_empty() { Value::Null } else { found.into() }
}

/// A `Date` with the zone it was written in.
fn sent_at(date: &SentDate) -> Option<String> {
    let zone = chrono::FixedOffset::east_opt(i32::from(date.zone_minutes) * 60)?;
    let at = DateTime::from_timestamp(date.utc_seconds, 0)?.with_timezone(&zone);
    Some(match date.zone_minutes {
        0 => at.format("%Y-%m-%dT%H:%M:%SZ").to_string(),
        _ => at.format("%Y-%m-%dT%H:%M:%S%:z").to_string(),
    })
}

/// A `UTCDate` (RFC 8620 section 1.4).
pub fn utc_date(seconds: i64) -> String {
    let at = DateTime::from_timestamp(seconds, 0).unwrap_or_default();
    at.format("%Y-%m-%dT%H:%M:%SZ").to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEADER: &[u8] = b"Subject: first\r\nTo: \"  James Smythe\" <james@example.com>, Friends:\r\n jane@example.com, \
        =?UTF-8?Q?John_Sm=C3=AEth?=\r\n <john@example.com>;\r\nSubject:  =?utf-8?q?caf=C3=A9?=\r\nDate: Tue, 1 Jan 2019 \
        10:00:00 +0100\r\nReferences: <a@x>\r\n <b@y> (c)\r\nList-Post: <mailto:l@x> (list)\r\n\r\n";

    fn value(name: &str) -> Value {
        HeaderProperty::parse(name).unwrap().unwrap().value(HEADER)
    }

    #[test]
    fn fields_are_shown_in_the_forms_of_the_rfc() {
        assert_eq!(value("subject"), "café");
        assert_eq!(value("header:Subject"), "  =?utf-8?q?caf=C3=A9?=");
        assert_eq!(value("header:SUBJECT:asText:all"), json!(["first", "café"]));
        assert_eq!(value("header:X-None"), Value::Null);
        assert_eq!(value("header:X-None:all"), json!([]));
        assert_eq!(value("sentAt"), "2019-01-01T10:00:00+01:00");
        assert_eq!(value("references"), json!(["a@x", "b@y"]));
        assert_eq!(value("messageId"), Value::Null);
        assert_eq!(value("header:List-POST:asURLs"), json!(["mailto:l@x"]));
        let (james, jane) = (
            json!({ "name": "James Smythe", "email": "james@example.com" }),
            json!({ "name": null, "email": "jane@example.com" }),
        );
        let john = json!({ "name": "John Smîth", "email": "john@example.com" });
        assert_eq!(value("to"), json!([james, jane, john]));
        let friends = json!({ "name": "Friends", "addresses": [jane, john] });
        assert_eq!(value("header:To:asGroupedAddresses"), json!([{ "name": null, "addresses": [james] }, friends]));
    }

    #[test]
    fn text_keeps_the_white_space_of_a_fold_and_is_read_in_the_charset_of_the_message() {
        assert_eq!(
            text(b" Remove unnecessary\r\n\tsemicolons =?utf-8?q?a=07b?=\r\n"),
            "Remove unnecessary\tsemicolons ab"
        );
        let property = HeaderProperty::parse("header:Organization:asText").unwrap().unwrap();
        assert_eq!(property.value(b"Organization: \xc4\xe0\r\nContent-Type: text/plain; charset=cp1251\r\n\r\n"), "Да");
    }

    #[test]
    fn forms_that_make_no_sense_are_refused() {
        for name in ["header:From:asDate", "header:", "header:a b", "header:X:asNothing", "header:Date:all:asDate"] {
            assert!(HeaderProperty::parse(name).unwrap().is_err(), "{name}");
        }
        assert!(HeaderProperty::parse("preview").is_none());
    }
}
