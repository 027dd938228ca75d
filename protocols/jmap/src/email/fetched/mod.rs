//! Rewrites what Email/get or Email/parse returned as the properties of a new Email.
//!
//! Such an object says much twice, which RFC 8621 section 4.6 lets a server reject or resolve. It is recognised by
//! the ids that this server gave it; other objects must follow the RFC's constraints.

mod fields;
mod layout;

use super::get::OF_CONTENT;
use super::new_part::{BINARY, is_intact, is_media_type, is_token};
use crate::error::SetError;
use crate::ids::BlobId;
use crate::object::Members;
use model::mailbox::email::EmailId;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

const LISTS: [&str; 3] = ["textBody", "htmlBody", "attachments"];
const STRUCTURE: &str = "bodyStructure";
/// What a new Email does not inherit.
const NOT_COPIED: [&str; 7] = ["id", "blobId", "threadId", "size", "hasAttachment", "preview", "snoozed"];

/// Leaves a fetched Email with a `bodyStructure` and one property for each header field.
pub fn normalize(email: &mut Members) -> Result<(), SetError> {
    let bodies = Vec::from_iter(LISTS.iter().chain(&[STRUCTURE]).filter_map(|name| email.get(*name)));
    let parts = Vec::from_iter(bodies.iter().flat_map(|body| leaves(body)));
    let has_id = email.get("id").and_then(Value::as_str).and_then(EmailId::parse).is_some();
    if bodies.is_empty() || !(has_id || parts.iter().any(|part| is_fetched(part))) {
        return Ok(());
    }
    let texts = with_text(&parts, email.get("bodyValues").unwrap_or(&Value::Null));
    email.retain(|name, _| !NOT_COPIED.contains(&name.as_str()) && !OF_CONTENT.contains(&name.as_str()));
    fields::of_email(email);
    if let Some(mut structure) = take_structure(email)? {
        normalize_part(&mut structure, &texts, true);
        email.insert(STRUCTURE.into(), structure);
    }
    Ok(())
}

/// The parts without children in a list or tree. The JSON parser bounds the depth.
fn leaves(parts: &Value) -> Vec<&Value> {
    match parts.as_array().or_else(|| parts["subParts"].as_array()) {
        Some(parts) => parts.iter().flat_map(leaves).collect(),
        None => Vec::from_iter(parts.is_object().then_some(parts)),
    }
}

fn is_fetched(part: &Value) -> bool {
    let index = part["blobId"].as_str().and_then(BlobId::parse).and_then(|blob| blob.parts.last().map(u32::to_string));
    index.is_some_and(|index| part["partId"] == index)
}

/// What identifies a part within an Email.
fn key(part: &Value) -> (Option<&str>, Option<&str>) {
    (part["partId"].as_str(), part["blobId"].as_str())
}

/// The blobs that a body value replaces. Parts from several Emails may share a `partId`: its value belongs to the part
/// without a blob, or else to the first one.
fn with_text(parts: &[&Value], values: &Value) -> BTreeSet<String> {
    let mut owners = BTreeMap::new();
    for part in parts.iter().filter(|part| part["type"].as_str().is_none_or(|name| name.starts_with("text/"))) {
        if let (Some(id), blob) = key(part)
            && values.get(id).is_some_and(is_intact)
            && (blob.is_none() || !owners.contains_key(id))
        {
            owners.insert(id, blob);
        }
    }
    owners.into_values().flatten().map(str::to_owned).collect()
}

/// The given structure, or one that has the given lists.
fn take_structure(email: &mut Members) -> Result<Option<Value>, SetError> {
    let [text, html, attachments] = LISTS.map(|name| match email.remove(name) {
        None | Some(Value::Null) => Ok(None),
        Some(Value::Array(parts)) => Ok(Some(parts)),
        Some(_) => Err(SetError::invalid_properties([name], "must be a list of parts")),
    });
    let lists = [text?, html?, attachments?];
    let Some(structure) = email.remove(STRUCTURE).filter(|structure| !structure.is_null()) else {
        return Ok(layout::structure(lists.map(Option::unwrap_or_default)));
    };
    // A change in the lists alone would be lost.
    let all = BTreeSet::from_iter(leaves(&structure).into_iter().map(Value::to_string));
    let listed = BTreeSet::from_iter(lists.iter().flatten().flatten().map(Value::to_string));
    if !listed.is_subset(&all) || lists.iter().all(Option::is_some) && listed != all {
        let given = LISTS.into_iter().zip(&lists).filter(|(_, list)| list.is_some()).map(|(name, _)| name);
        return Err(SetError::invalid_properties(
            given.chain([STRUCTURE]),
            "the body is specified twice, with different parts",
        ));
    }
    Ok(Some(structure))
}

fn normalize_part(part: &mut Value, texts: &BTreeSet<String>, is_root: bool) {
    let is_blob = part["blobId"].as_str().is_some_and(|blob| !texts.contains(blob));
    // The fields of the topmost part are those of the message.
    let is_root = is_root || part["partId"] == "0";
    let Value::Object(part) = part else { return };
    part.retain(|name, _| if is_blob { name != "partId" } else { name != "blobId" && name != "charset" });
    fields::of_part(part, is_root);
    // RFC 2049 section 2 and RFC 2183 section 2.8 say what unknown values mean.
    if part.get("type").and_then(Value::as_str).is_some_and(|name| !is_media_type(name)) {
        part.insert("type".into(), BINARY.into());
    }
    if part.get("disposition").and_then(Value::as_str).is_some_and(|kind| !is_token(kind)) {
        part.insert("disposition".into(), "attachment".into());
    }
    for child in part.get_mut("subParts").and_then(Value::as_array_mut).into_iter().flatten() {
        normalize_part(child, texts, false);
    }
}
