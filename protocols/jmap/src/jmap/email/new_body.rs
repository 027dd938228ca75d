//! The body of a new Email: either its whole structure, or a text, its HTML form and attachments, which are put together here
//! (RFC 8621 section 4.6).

use super::new_part::{BINARY, Reading};
use crate::jmap::compose::{Content, NewPart};
use crate::jmap::error::SetError;
use crate::jmap::properties::Invalid;
use crate::jmap::store::Store;
use serde_json::{Map, Value};

/// Reads the properties of the body. Its errors join those in `invalid`.
pub fn read(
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
