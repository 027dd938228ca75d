//! A new Email out of its properties (RFC 8621 section 4.6).
//!
//! Its body is given as either its whole structure, or a text, its HTML form and attachments, which are put together
//! here (RFC 8621 section 4.6).

use super::header::HeaderProperty;
use super::new_part::{BINARY, Reading};
use super::set::{check_keyword, check_mailboxes, mailbox, members, system};
use super::{fetched, header_write};
use crate::compose::{Composition, Content, NewPart};
use crate::error::SetError;
use crate::exchange::Created;
use crate::limits::jmap::{NEW_FIELD_BYTES_MAX, PROPERTIES_MAX};
use crate::properties::Invalid;
use crate::store::Store;
use chrono::DateTime;
use model::mailbox::NewMessage;
use model::{BodyRef, Flags, FolderId, hex};
use protocols_base::mime::write::{date_field, message_id_field};
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// Where a new Email is to be, and how it is marked.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NewEmail {
    /// The mailboxes that have it.
    pub mailboxes: Vec<FolderId>,
    flags: Flags,
    keywords: Vec<String>,
    pub(super) received: Option<i64>,
}

impl NewEmail {
    /// Takes one of the properties that creation and import share; `None` when it is another one.
    fn take(&mut self, name: &str, value: &Value, created: &Created) -> Option<Result<(), SetError>> {
        let invalid = |text: &str| Some(Err(SetError::invalid_properties([name], text)));
        match name {
            "mailboxIds" => {
                let all = members(value).map(|all| all.into_iter().map(|id| mailbox(id, created)).collect());
                let Some(Some(all)) = all else { return invalid("mailboxes must have the form { id: true }") };
                self.mailboxes = all;
            }
            "keywords" => {
                let Some(all) = members(value) else { return invalid("keywords must have the form { keyword: true }") };
                for keyword in all {
                    match (system(keyword), check_keyword(keyword)) {
                        (Some(flag), _) => self.flags |= flag,
                        (None, Ok(keyword)) => self.keywords.push(keyword),
                        (None, Err(reason)) => return invalid(&reason),
                    }
                }
            }
            "receivedAt" if value.is_null() => {}
            "receivedAt" => {
                let date = value.as_str().and_then(|date| DateTime::parse_from_rfc3339(date).ok());
                let Some(date) = date else { return invalid("invalid date") };
                self.received = Some(date.timestamp());
            }
            _ => return None,
        }
        Some(Ok(()))
    }

    /// Removes and reads the properties that creation, import and copy share.
    pub(super) fn read(properties: &mut Map<String, Value>, created: &Created, invalid: &mut Invalid) -> NewEmail {
        let mut email = NewEmail::default();
        if members(properties.get("mailboxIds").unwrap_or(&Value::Null)).is_some_and(|all| all.is_empty()) {
            invalid.add("mailboxIds", "an Email must be in at least one mailbox");
        }
        properties.retain(|name, value| email.take(name, value, created).map(|taken| invalid.check(taken)).is_none());
        email
    }

    /// Reads the properties of an Email that is imported (RFC 8621 section 4.8), as JSON without `blobId`; `None` when one is wrong.
    pub fn parse(json: &str) -> Option<NewEmail> {
        let mut email = NewEmail::default();
        for (name, value) in serde_json::from_str::<Map<String, Value>>(json).ok()? {
            email.take(&name, &value, &Created::default())?.ok()?;
        }
        (!email.mailboxes.is_empty()).then_some(email)
    }

    /// The message once its bytes are staged.
    pub fn message(self, body: BodyRef) -> NewMessage {
        let NewEmail { flags, keywords, received, .. } = self;
        NewMessage { body, flags, keywords, internal_date: received, internal_zone: 0 }
    }
}

/// Properties that tell what is in the message.
const OF_BODY: [&str; 5] = ["bodyStructure", "bodyValues", "textBody", "htmlBody", "attachments"];

/// Reads the properties of a new Email, and adds its texts to the `text_bytes` of the call.
pub fn create(
    store: &dyn Store,
    mut properties: Map<String, Value>,
    created: &Created,
    text_bytes: &mut usize,
) -> Result<(NewEmail, Composition), SetError> {
    if properties.len() > PROPERTIES_MAX {
        return Err(SetError::new("tooLarge", format!("an Email is limited to {PROPERTIES_MAX} properties")));
    }
    let mut invalid = Invalid::default();
    invalid.check(fetched::normalize(&mut properties));
    let email = NewEmail::read(&mut properties, created, &mut invalid);
    check_mailboxes(store, &email.mailboxes, &mut invalid);
    let (mut header, mut body) = (Header::default(), Map::new());
    for (name, value) in properties {
        if OF_BODY.contains(&name.as_str()) {
            body.insert(name, value);
        } else {
            invalid.check(header.add(&name, &value));
        }
    }
    let part = read_body(store, body, invalid, text_bytes)?;
    let unique = hex::encode(&store.random());
    let composition = Composition::message(header.finish(store, &unique), &part, &format!("b{unique}p"));
    Ok((email, composition))
}

/// The header section of a new message, or that of a part.
#[derive(Default)]
pub struct Header {
    /// Names in lower case.
    names: BTreeSet<String>,
    /// Fields with their places.
    fields: Vec<(usize, String)>,
}

/// The usual order of fields; others follow.
const ORDER: [&str; 11] =
    ["Date", "From", "Sender", "Reply-To", "To", "Cc", "Bcc", "Subject", "Message-ID", "In-Reply-To", "References"];

/// Whether a field of a message is written from its parts.
pub fn is_of_body(field: &str) -> bool {
    field.get(..8).is_some_and(|start| start.eq_ignore_ascii_case("Content-"))
        || field.eq_ignore_ascii_case("MIME-Version")
}

impl Header {
    /// Adds what a property stands for.
    fn add(&mut self, name: &str, value: &Value) -> Result<(), SetError> {
        let invalid = |text: &str| SetError::invalid_properties([name], text);
        let property = HeaderProperty::parse(name).ok_or_else(|| invalid("this property cannot be set"))?;
        let property = property.map_err(|_| invalid("invalid header field name or form"))?;
        if is_of_body(&property.field) && !value.is_null() {
            return Err(invalid("this field is derived from the body parts"));
        }
        self.add_field(name, &property, value)
    }

    /// As [`Self::add`], whatever the field.
    pub fn add_field(&mut self, name: &str, property: &HeaderProperty, value: &Value) -> Result<(), SetError> {
        let invalid = |text: &str| SetError::invalid_properties([name], text);
        let fields =
            header_write::fields(property, value).ok_or_else(|| invalid("invalid value for this header field"))?;
        if fields.len() > NEW_FIELD_BYTES_MAX {
            return Err(invalid(&format!("a header field is limited to {NEW_FIELD_BYTES_MAX} bytes")));
        }
        if !fields.is_empty() && !self.names.insert(property.field.to_ascii_lowercase()) {
            return Err(invalid("duplicate header field"));
        }
        let place = ORDER.iter().position(|known| known.eq_ignore_ascii_case(&property.field));
        self.fields.push((place.unwrap_or(ORDER.len()), fields));
        Ok(())
    }

    /// All fields; those that a message must have are added (RFC 8621 section 4.6).
    fn finish(mut self, store: &dyn Store, unique: &str) -> String {
        let time = i64::try_from(store.now() / 1000).unwrap_or_default();
        if !self.names.contains("date") {
            self.fields.push((0, date_field(time)));
        }
        if !self.names.contains("message-id") {
            self.fields.push((8, message_id_field(unique, &store.owner().hostname)));
        }
        self.text()
    }

    /// All fields in their order.
    pub fn text(mut self) -> String {
        self.fields.sort_by_key(|(place, _)| *place);
        self.fields.into_iter().map(|(_, fields)| fields).collect()
    }
}

/// Reads the properties of the body. Its errors join those in `invalid`.
pub fn read_body(
    store: &dyn Store,
    mut body: Map<String, Value>,
    mut invalid: Invalid,
    text_bytes: &mut usize,
) -> Result<NewPart, SetError> {
    body.retain(|_, value| !value.is_null());
    let mut reading = Reading::new(store, invalid.take(&mut body, "bodyValues").unwrap_or_default(), text_bytes);
    let structure = body.remove("bodyStructure").and_then(|structure| {
        for name in body.keys().flat_map(|other| ["bodyStructure", other.as_str()]) {
            invalid.add(name, "the body is specified twice");
        }
        invalid.check(reading.part(structure, ("bodyStructure", BINARY), 0))
    });
    let mut list = |name: &str, media_type: &str| {
        let parts: Vec<Value> = invalid.take(&mut body, name).unwrap_or_default();
        let parts = parts.into_iter().map(|part| reading.part(part, (name, media_type), 0));
        let parts: Vec<NewPart> = invalid.check(parts.collect()).unwrap_or_default();
        if media_type != BINARY && (parts.len() > 1 || parts.iter().any(|part| part.media_type != media_type)) {
            invalid.add(name, &format!("must be a single part of type {media_type}"));
        }
        parts
    };
    let (text, html) = (list("textBody", "text/plain").pop(), list("htmlBody", "text/html").pop());
    let attachments = list("attachments", BINARY);
    invalid.finish()?;
    reading.finish()?;
    Ok(structure.unwrap_or_else(|| assemble(text, html, attachments)))
}

fn multipart(subtype: &str, parts: Vec<NewPart>) -> NewPart {
    let media_type = format!("multipart/{subtype}");
    NewPart { media_type, parameters: Vec::new(), fields: String::new(), content: Content::Parts(parts) }
}

fn assemble(text: Option<NewPart>, html: Option<NewPart>, attachments: Vec<NewPart>) -> NewPart {
    // What the HTML shows lies beside it.
    let is_shown = |part: &NewPart| html.is_some() && part.fields.contains("Content-ID: ");
    let (shown, attached): (Vec<_>, Vec<_>) = attachments.into_iter().partition(is_shown);
    let html = html.map(|html| match shown.is_empty() {
        true => html,
        false => multipart("related", [vec![html], shown].concat()),
    });
    let body = match (text, html) {
        (Some(text), Some(html)) => Some(multipart("alternative", vec![text, html])),
        (text, html) => text.or(html),
    };
    if attached.is_empty() {
        let empty = || NewPart {
            media_type: "text/plain".into(),
            parameters: Vec::new(),
            fields: String::new(),
            content: Content::Text(String::new()),
        };
        return body.unwrap_or_else(empty);
    }
    multipart("mixed", body.into_iter().chain(attached).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_import_has_places_and_no_other_properties_than_its_own() {
        let email = NewEmail::parse(
            r#"{"mailboxIds":{"F2":true},"keywords":{"$seen":true,"Work":true},"receivedAt":"2026-01-02T03:04:05Z"}"#,
        );
        let keywords = vec!["work".to_owned()];
        let (mailboxes, received) = (vec![FolderId(2)], Some(1_767_323_045));
        assert_eq!(email, Some(NewEmail { mailboxes, flags: Flags::SEEN, keywords, received }));
        for wrong in [
            "",
            "{}",
            r#"{"mailboxIds":{}}"#,
            r#"{"mailboxIds":{"F2":false}}"#,
            r#"{"mailboxIds":{"F2":true},"subject":"x"}"#,
            r#"{"mailboxIds":{"F2":true},"receivedAt":"soon"}"#,
        ] {
            assert_eq!(NewEmail::parse(wrong), None, "{wrong}");
        }
    }
}
