//! An EmailBodyPart of a new Email (RFC 8621 section 4.6).

use super::create::Header;
use super::header::HeaderProperty;
use crate::blob;
use crate::compose::{Content, NewPart};
use crate::error::SetError;
use crate::ids::BlobId;
use crate::limits::jmap::{CONTENT_ID_BYTES_MAX, NEW_PARTS_DEPTH_MAX, NEW_PARTS_MAX, NEW_TEXT_BYTES_MAX};
use crate::object::Members;
use crate::store::Store;
use protocols_base::mime::write::{field, parameter, text_field, with_parameters};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The type of bytes that have none.
pub const BINARY: &str = "application/octet-stream";

/// Reads the parts of one Email.
pub struct Reading<'a> {
    store: &'a dyn Store,
    values: Members,
    parts: usize,
    /// Of all Emails of the call, which are in memory together.
    text_bytes: &'a mut usize,
    missing_blobs: BTreeSet<String>,
}

fn invalid(property: &str, text: &str) -> SetError {
    SetError::invalid_properties([property], text)
}

fn take_string(part: &mut Members, name: &str, of: &str) -> Result<Option<String>, SetError> {
    match part.remove(name) {
        None => Ok(None),
        Some(Value::String(text)) => Ok(Some(text)),
        Some(_) => Err(invalid(of, &format!("a part's {name} must be a string"))),
    }
}

impl<'a> Reading<'a> {
    /// With the Email's `bodyValues`.
    pub fn new(store: &'a dyn Store, values: Members, text_bytes: &'a mut usize) -> Self {
        Reading { store, values, parts: 0, text_bytes, missing_blobs: BTreeSet::new() }
    }

    /// Fails with all blobs that were not found; their parts are empty.
    pub fn finish(self) -> Result<(), SetError> {
        match self.missing_blobs.first() {
            Some(id) => Err(SetError::blob_not_found(id).with("notFound", json!(self.missing_blobs))),
            None => Ok(()),
        }
    }

    /// A part within the property `of`, whose blobs have the type `usual` by default.
    pub fn part(&mut self, part: Value, (of, usual): (&str, &str), depth: usize) -> Result<NewPart, SetError> {
        self.parts += 1;
        if self.parts > NEW_PARTS_MAX || depth > NEW_PARTS_DEPTH_MAX {
            let text = format!("a message is limited to {NEW_PARTS_MAX} parts, nested {NEW_PARTS_DEPTH_MAX} deep");
            return Err(invalid(of, &text));
        }
        let Value::Object(mut part) = part else { return Err(invalid(of, "a part must be an object")) };
        part.retain(|name, value| name != "size" && !value.is_null());
        let (content, usual) = self.content(&mut part, (of, usual), depth)?;
        let mut string = |name: &str| take_string(&mut part, name, of);
        let media_type = string("type")?.map_or_else(|| usual.to_owned(), |name| name.to_ascii_lowercase());
        if !is_media_type(&media_type) || media_type.starts_with("multipart/") != matches!(content, Content::Parts(_)) {
            return Err(invalid(of, "the part's type does not match its content"));
        }
        let mut parameters = Vec::from_iter(string("charset")?.map(|charset| ("charset", charset)));
        if let ("text/calendar", Content::Text(text)) = (media_type.as_str(), &content) {
            parameters.extend(calendar_method(text).map(|method| ("method", method)));
        }
        let (name, mut fields) = (string("name")?, String::new());
        match string("disposition")?.as_deref() {
            None => parameters.extend(name.map(|name| ("name", name))),
            Some(kind) if is_token(kind) => {
                let name = name.map(|name| parameter("filename", &name));
                fields = field("Content-Disposition", &with_parameters(kind, name));
            }
            Some(_) => return Err(invalid(of, "invalid disposition")),
        }
        Ok(NewPart { media_type, parameters, fields: with_other_fields(fields, part, of)?, content })
    }

    /// The content and its default type.
    fn content<'t>(
        &mut self,
        part: &mut Members,
        (of, usual): (&str, &'t str),
        depth: usize,
    ) -> Result<(Content, &'t str), SetError> {
        match (part.remove("subParts"), take_string(part, "partId", of)?, take_string(part, "blobId", of)?) {
            (Some(Value::Array(parts)), None, None) => {
                let parts = parts.into_iter().map(|part| self.part(part, (of, BINARY), depth + 1));
                Ok((Content::Parts(parts.collect::<Result<_, _>>()?), "multipart/mixed"))
            }
            (None, Some(_), None) if part.contains_key("charset") => {
                Err(invalid(of, "a part with a partId must not have a charset"))
            }
            (None, Some(id), None) => {
                Ok((Content::Text(self.value(&id)?), if usual == BINARY { "text/plain" } else { usual }))
            }
            (None, None, Some(id)) => Ok((self.blob(id)?, usual)),
            _ => Err(invalid(of, "a part must have exactly one of partId, blobId and subParts")),
        }
    }

    fn value(&mut self, id: &str) -> Result<String, SetError> {
        let value = self.values.get(id).ok_or_else(|| invalid("bodyValues", "a part has no body value"))?;
        if !is_intact(value) {
            return Err(invalid("bodyValues", "the text is truncated or has encoding problems"));
        }
        let text = value["value"].as_str().ok_or_else(|| invalid("bodyValues", "a body value must be a string"))?;
        *self.text_bytes += text.len();
        if *self.text_bytes > NEW_TEXT_BYTES_MAX {
            let text = format!("the texts of a call are limited to {NEW_TEXT_BYTES_MAX} bytes");
            return Err(SetError::new("tooLarge", text));
        }
        Ok(text.to_owned())
    }

    fn blob(&mut self, id: String) -> Result<Content, SetError> {
        if let Some(source) = BlobId::parse(&id).map_or(Ok(None), |id| blob::find(self.store, &id))? {
            return Ok(Content::Blob(source.parked()));
        }
        self.missing_blobs.insert(id);
        Ok(Content::Text(String::new()))
    }
}

/// Whether a body value is the whole text of its part.
pub fn is_intact(value: &Value) -> bool {
    ["isEncodingProblem", "isTruncated"].iter().all(|flag| value.get(flag).is_none_or(|flag| *flag == false))
}

/// Adds Content-ID, location, languages and header properties.
fn with_other_fields(mut fields: String, mut part: Members, of: &str) -> Result<String, SetError> {
    if let Some(cid) = take_string(&mut part, "cid", of)? {
        if cid.len() > CONTENT_ID_BYTES_MAX
            || cid.contains(|c: char| c.is_control() && c != '\t')
            || cid.starts_with('<')
        {
            let text = format!("a cid is limited to {CONTENT_ID_BYTES_MAX} bytes of text without angle brackets");
            return Err(invalid(of, &text));
        }
        fields.push_str(&format!("Content-ID: <{cid}>\r\n"));
    }
    fields.extend(take_string(&mut part, "location", of)?.map(|location| text_field("Content-Location", &location)));
    if let Some(Value::Array(tags)) = part.remove("language") {
        let tags = Vec::from_iter(tags.iter().filter_map(Value::as_str).filter(|tag| is_token(tag))).join(", ");
        fields.extend((!tags.is_empty()).then(|| text_field("Content-Language", &tags)));
    }
    let header = header_fields(fields.lines(), part, of)?;
    Ok(fields + &header)
}

/// The fields of a part's header properties. None may repeat a field in the `lines` of its other properties.
fn header_fields<'a>(lines: impl Iterator<Item = &'a str>, part: Members, of: &str) -> Result<String, SetError> {
    let names = lines.filter_map(|line| line.split(':').next()).chain(["Content-Type", "Content-Transfer-Encoding"]);
    let written: BTreeSet<String> = names.filter(|name| is_token(name)).map(str::to_ascii_lowercase).collect();
    let mut header = Header::default();
    for (name, value) in part {
        let property = HeaderProperty::parse(&name).filter(|_| name.starts_with("header:"));
        let Some(Ok(property)) = property else { return Err(invalid(of, &format!("a part's {name} cannot be set"))) };
        if written.contains(&property.field.to_ascii_lowercase()) {
            return Err(invalid(of, "this field is already set by other properties"));
        }
        header.add_field(of, &property, &value)?;
    }
    Ok(header.text())
}

/// The method of an iCalendar object, which its type must name as well (RFC 6047 section 2.4).
fn calendar_method(text: &str) -> Option<String> {
    let method = text.lines().find_map(|line| line.strip_prefix("METHOD:"))?.trim();
    is_token(method).then(|| method.to_owned())
}

pub fn is_media_type(text: &str) -> bool {
    text.split_once('/').is_some_and(|(kind, subtype)| is_token(kind) && is_token(subtype))
}

/// RFC 2045 section 5.1.
pub fn is_token(text: &str) -> bool {
    let is_allowed = |octet: u8| octet.is_ascii_graphic() && !b"()<>@,;:\\\"/[]?=".contains(&octet);
    !text.is_empty() && text.len() <= 127 && text.bytes().all(is_allowed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    #[test]
    fn a_long_field_of_a_part_is_not_read_again_for_each_other_field() {
        let location = format!("Content-Location: a\r\n{}", " b\r\n".repeat(99));
        let read = Cell::new(0);
        let lines = location.lines().inspect(|_| read.set(read.get() + 1));
        let part = (0..50).map(|number| (format!("header:A{number}"), json!("a"))).collect();
        assert_eq!(header_fields(lines, part, "bodyStructure").unwrap().lines().count(), 50);
        assert_eq!(read.get(), 100);
    }
}
