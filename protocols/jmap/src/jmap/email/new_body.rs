//! The body of a new Email: either its whole structure, or a text, its HTML form and attachments, which are put together here
//! (RFC 8621 section 4.6).

use super::create::Header;
use super::header::HeaderProperty;
use crate::jmap::blob;
use crate::jmap::compose::{Content, NewPart};
use crate::jmap::error::{MethodError, SetError};
use crate::jmap::ids::BlobId;
use crate::jmap::store::Store;
use crate::limits::jmap::{NEW_PARTS_DEPTH_MAX, NEW_PARTS_MAX};
use protocols_base::mime::write::{field, parameter, text, with_parameters};
use serde_json::{Map, Value};

struct Reading<'a> {
    store: &'a dyn Store,
    values: Map<String, Value>,
    parts: usize,
}

fn invalid(property: &str, text: &str) -> SetError {
    SetError::invalid_properties([property], text)
}

/// Reads the properties of the body.
pub fn read(store: &dyn Store, mut body: Map<String, Value>) -> Result<NewPart, SetError> {
    let values = match body.remove("bodyValues") {
        None | Some(Value::Null) => Map::new(),
        Some(Value::Object(values)) => values,
        Some(_) => return Err(invalid("bodyValues", "body values must be keyed by part id")),
    };
    let mut reading = Reading { store, values, parts: 0 };
    if let Some(structure) = body.remove("bodyStructure").filter(|structure| !structure.is_null()) {
        if let Some((other, _)) = body.into_iter().next() {
            return Err(SetError::invalid_properties(["bodyStructure", &other], "the body is specified twice"));
        }
        return reading.part(structure, "bodyStructure", 0);
    }
    let mut list = |name: &str| match body.remove(name) {
        None | Some(Value::Null) => Ok(Vec::new()),
        Some(Value::Array(parts)) => parts.into_iter().map(|part| reading.part(part, name, 0)).collect(),
        Some(_) => Err(invalid(name, "must be a list of parts")),
    };
    let text = only(list("textBody")?, "textBody", "text/plain")?;
    let html = only(list("htmlBody")?, "htmlBody", "text/html")?;
    Ok(assemble(text, html, list("attachments")?))
}

/// RFC 8621 section 4.6: exactly one part of this type.
fn only(parts: Vec<NewPart>, name: &str, media_type: &str) -> Result<Option<NewPart>, SetError> {
    if parts.len() > 1 || parts.iter().any(|part| part.media_type != media_type) {
        return Err(invalid(name, "must be a single part of the matching type"));
    }
    Ok(parts.into_iter().next())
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

impl Reading<'_> {
    fn part(&mut self, part: Value, of: &str, depth: usize) -> Result<NewPart, SetError> {
        self.parts += 1;
        if self.parts > NEW_PARTS_MAX || depth > NEW_PARTS_DEPTH_MAX {
            return Err(invalid(of, "the message has too many parts"));
        }
        let Value::Object(mut part) = part else { return Err(invalid(of, "a part must be an object")) };
        let mut string = |name: &str| match part.remove(name) {
            None | Some(Value::Null) => Ok(None),
            Some(Value::String(text)) => Ok(Some(text)),
            Some(_) => Err(invalid(of, "a part property must be a string")),
        };
        let (part_id, blob_id, charset) = (string("partId")?, string("blobId")?, string("charset")?);
        let (name, disposition, cid) = (string("name")?, string("disposition")?, string("cid")?);
        let (location, media_type) = (string("location")?, string("type")?.map(|name| name.to_ascii_lowercase()));
        let sub_parts = part.remove("subParts").filter(|parts| !parts.is_null());
        let content = match (sub_parts, part_id, blob_id) {
            (Some(Value::Array(parts)), None, None) => {
                let parts = parts.into_iter().map(|part| self.part(part, of, depth + 1));
                Content::Parts(parts.collect::<Result<_, _>>()?)
            }
            (None, Some(_), None) if charset.is_some() => {
                return Err(invalid(of, "a part with a partId must not have a charset"));
            }
            (None, Some(id), None) => Content::Text(self.value(&id)?),
            (None, None, Some(id)) => Content::Blob(self.blob(&id)?.parked()),
            _ => return Err(invalid(of, "a part must have exactly one of partId, blobId and subParts")),
        };
        let usual = match content {
            Content::Parts(_) => "multipart/mixed",
            Content::Text(_) => "text/plain",
            Content::Blob(_) => "application/octet-stream",
        };
        let media_type = media_type.unwrap_or_else(|| usual.to_owned());
        let is_multipart = matches!(content, Content::Parts(_));
        if !is_media_type(&media_type) || media_type.starts_with("multipart/") != is_multipart {
            return Err(invalid(of, "the part's type does not match its content"));
        }
        let mut parameters = Vec::new();
        parameters.extend(charset.map(|charset| ("charset", charset)));
        if let ("text/calendar", Content::Text(text)) = (media_type.as_str(), &content) {
            parameters.extend(calendar_method(text).map(|method| ("method", method)));
        }
        let mut fields = String::new();
        match disposition.as_deref() {
            None => parameters.extend(name.map(|name| ("name", name))),
            Some(kind) if is_token(kind) => {
                let name = name.map(|name| parameter("filename", &name));
                fields = field("Content-Disposition", &with_parameters(kind, name));
            }
            Some(_) => return Err(invalid(of, "invalid disposition")),
        }
        if let Some(cid) = cid {
            let is_odd = |character: char| !character.is_ascii_graphic() || "<>".contains(character);
            if cid.is_empty() || cid.len() > 900 || cid.contains(is_odd) {
                return Err(invalid(of, "invalid Content-ID"));
            }
            fields.push_str(&format!("Content-ID: <{cid}>\r\n"));
        }
        fields.extend(location.map(|location| field("Content-Location", &text(&location))));
        fields.push_str(&self.rest(part, of)?);
        Ok(NewPart { media_type, parameters, fields, content })
    }

    /// Languages and header fields; what the server finds out itself is passed over.
    fn rest(&self, part: Map<String, Value>, of: &str) -> Result<String, SetError> {
        let (mut header, mut languages) = (Header::default(), String::new());
        for (name, value) in part {
            if name == "size" || value.is_null() {
                continue;
            }
            if name == "language" {
                let tags = value.as_array().map(|tags| tags.iter().map(|tag| tag.as_str().filter(|tag| is_token(tag))));
                let tags = tags.and_then(|tags| tags.collect::<Option<Vec<_>>>()).map(|tags| tags.join(", "));
                languages = tags.map(|tags| format!("Content-Language: {tags}\r\n")).unwrap_or_default();
                continue;
            }
            let property = HeaderProperty::parse(&name).filter(|_| name.starts_with("header:"));
            let Some(Ok(property)) = property else { return Err(invalid(of, "unknown part property")) };
            let own = ["content-type", "content-transfer-encoding", "content-disposition", "content-id"];
            if own.contains(&property.field.to_ascii_lowercase().as_str()) {
                return Err(invalid(of, "this field is already set by other properties"));
            }
            header.add_field(of, &property, &value)?;
        }
        Ok(languages + &header.text())
    }

    fn value(&self, id: &str) -> Result<String, SetError> {
        let value = self.values.get(id).ok_or_else(|| invalid("bodyValues", "a part has no body value"))?;
        let has = |flag: &str| value.get(flag).is_some_and(|flag| *flag != Value::Bool(false));
        if has("isEncodingProblem") || has("isTruncated") {
            return Err(invalid("bodyValues", "the text is truncated or has encoding problems"));
        }
        let text = value.get("value").and_then(Value::as_str);
        text.map(str::to_owned).ok_or_else(|| invalid("bodyValues", "a body value must be a string"))
    }

    fn blob(&self, id: &str) -> Result<blob::Source, SetError> {
        let found = BlobId::parse(id).map_or(Ok(None), |id| blob::find(self.store, &id));
        found.map_err(|error: MethodError| SetError::from(error))?.ok_or_else(|| SetError::blob_not_found(id))
    }
}

/// The method of an iCalendar object, which its type must name as well (RFC 6047 section 2.4).
fn calendar_method(text: &str) -> Option<String> {
    let method = text.lines().find_map(|line| line.strip_prefix("METHOD:"))?.trim();
    is_token(method).then(|| method.to_owned())
}

fn is_media_type(text: &str) -> bool {
    text.split_once('/').is_some_and(|(kind, subtype)| is_token(kind) && is_token(subtype))
}

/// RFC 2045 section 5.1.
fn is_token(text: &str) -> bool {
    let is_allowed = |octet: u8| octet.is_ascii_graphic() && !b"()<>@,;:\\\"/[]?=".contains(&octet);
    !text.is_empty() && text.len() <= 127 && text.bytes().all(is_allowed)
}
