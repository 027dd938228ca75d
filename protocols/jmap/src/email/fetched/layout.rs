//! A structure for fetched `textBody`, `htmlBody` and `attachments`, which may have several parts and share some:
//! the reverse of RFC 8621 section 4.1.4.

use super::key;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// `None` without parts.
pub fn structure([mut text, mut html, mut attachments]: [Vec<Value>; 3]) -> Option<Value> {
    let in_body = BTreeSet::from_iter(text.iter().chain(&html).map(key));
    attachments.retain(|part| !in_body.contains(&key(part)));
    let is_shared = |(one, other): &(&Value, &Value)| key(one) == key(other);
    let count = text.iter().zip(&html).take_while(is_shared).count();
    html.drain(..count);
    let mut before = Vec::from_iter(text.drain(..count));
    let count = text.iter().rev().zip(html.iter().rev()).take_while(is_shared).count();
    html.truncate(html.len() - count);
    let mut after = text.split_off(text.len() - count);
    set_default_type(before.iter_mut().chain(&mut text).chain(&mut after), "text/plain");
    set_default_type(html.iter_mut(), "text/html");
    if let Some(page) = html.iter_mut().chain(&mut before).chain(&mut after).find(|part| part["type"] == "text/html") {
        let shown = attachments.extract_if(.., |part| part["cid"].is_string() && part["disposition"] != "attachment");
        *page = multipart("related", std::iter::once(page.take()).chain(shown).collect())?;
    }
    let forms = [text, html].into_iter().filter_map(|parts| multipart("mixed", parts));
    let body = before.into_iter().chain(multipart("alternative", forms.collect())).chain(after);
    multipart("mixed", body.chain(attachments).collect())
}

fn set_default_type<'a>(parts: impl Iterator<Item = &'a mut Value>, media_type: &str) {
    for part in parts.filter(|part| part.is_object() && part["type"].is_null()) {
        part["type"] = media_type.into();
    }
}

/// A single part needs no multipart.
fn multipart(subtype: &str, mut parts: Vec<Value>) -> Option<Value> {
    if parts.len() > 1 {
        Some(json!({ "type": format!("multipart/{subtype}"), "subParts": parts }))
    } else {
        parts.pop()
    }
}
