//! Whether the immutable properties in a patch are those of the Email, whichever arguments Email/get had.

use super::get::{self, Asked, Wanted};
use super::set::not_found;
use crate::jmap::error::SetError;
use crate::jmap::object::Members;
use crate::jmap::properties::Invalid;
use crate::jmap::store::Store;
use crate::limits::jmap::{BODY_VALUES_BYTES_MAX, PROPERTIES_MAX};
use model::mailbox::email::EmailId;
use serde_json::Value;

const WITH_PARTS: [&str; 4] = ["bodyStructure", "textBody", "htmlBody", "attachments"];

/// As [`Invalid::of_update`].
pub fn check(store: &dyn Store, id: EmailId, patch: &mut Members, settable: &[&str]) -> Result<Invalid, SetError> {
    let body_properties = WITH_PARTS.iter().find_map(|name| part_properties(patch.get(*name)?));
    let texts = patch.get("bodyValues").cloned();
    Invalid::of_update(patch, settable, |names| {
        let known = Vec::from_iter(names.iter().filter(|name| get::is_property(name)).map(|name| (*name).to_owned()));
        if known.len() > PROPERTIES_MAX {
            return Err(SetError::new("tooLarge", format!("an Email is limited to {PROPERTIES_MAX} properties")));
        }
        // Parts with unknown properties differ from the usual ones too.
        let wanted = Wanted::new(Asked::with_all_texts(known.clone(), body_properties))
            .or_else(|_| Wanted::new(Asked::with_all_texts(known, None)))?;
        let mut text_left = BODY_VALUES_BYTES_MAX;
        let mut email = get::one(store, id, &wanted, &mut text_left)?.ok_or_else(not_found)?;
        if let Some(texts) = texts.filter(|texts| is_excerpt(texts, &email["bodyValues"])) {
            email["bodyValues"] = texts;
        }
        Ok(email)
    })
}

/// The `bodyProperties` that a list or tree of parts was fetched with: those of its first leaf.
fn part_properties(parts: &Value) -> Option<Vec<String>> {
    match parts {
        Value::Array(parts) => parts.iter().find_map(part_properties),
        Value::Object(part) => {
            part.get("subParts").and_then(part_properties).or_else(|| Some(part.keys().cloned().collect()))
        }
        _ => None,
    }
}

/// Whether each given body value is that of its part, or its beginning if it is truncated.
fn is_excerpt(given: &Value, all: &Value) -> bool {
    let is_same = |(part, text): (&String, &Value)| match (text["value"].as_str(), all[part]["value"].as_str()) {
        (Some(start), Some(whole)) if text["isTruncated"] == true => whole.starts_with(start),
        (text, whole) => text.is_some() && text == whole,
    };
    given.as_object().is_some_and(|given| given.iter().all(is_same))
}
