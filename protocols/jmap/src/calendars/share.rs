//! The property `shareWith` of a calendar: CalDAV's four levels of rights, by address or group.

use super::{Access, Members};
use crate::error::{MethodError, SetError};
use crate::patch;
use model::mailbox::sharing::Grantee;
use protocols_dav::{Collection, Rights, sharing};
use serde_json::{Value, json};

pub const NAME: &str = "shareWith";

const LEVELS: [(&str, Rights); 4] =
    [("freeBusy", Rights::FreeBusy), ("read", Rights::Read), ("write", Rights::Write), ("share", Rights::Share)];

/// As [`sharing::edit`] takes it.
type Edit = (Grantee, String, Option<Rights>);

/// Null for a user who may not share the calendar.
pub fn show(access: &Access<'_>, calendar: &Collection) -> Result<Value, MethodError> {
    if calendar.rights < Rights::Share {
        return Ok(Value::Null);
    }
    let level = |rights: Rights| LEVELS.iter().find(|(_, known)| *known == rights).map(|(name, _)| *name);
    let grants = grants(access, calendar)?.into_iter().map(|(key, _, rights)| (key, json!(level(rights))));
    Ok(Value::Object(grants.collect()))
}

/// The keys that a patch names, in lower case, with their new values.
pub fn entries(patch: &Members) -> Vec<(String, &Value)> {
    let whole = patch.get(NAME).and_then(Value::as_object).into_iter().flatten();
    let mut entries = Vec::from_iter(whole.map(|(key, value)| (key.to_lowercase(), value)));
    for (path, value) in patch {
        let key = path.strip_prefix(NAME).and_then(|rest| rest.strip_prefix('/'));
        entries.extend(key.map(|key| (patch::unescape(key).to_lowercase(), value)));
    }
    entries
}

/// What a patch changes. The context has the grantees of its [`entries`].
pub fn edits(access: &Access<'_>, calendar: &Collection, patch: &Members) -> Result<Vec<Edit>, SetError> {
    let invalid = |text: String| SetError::invalid_properties([NAME], text);
    let (entries, whole) = (entries(patch), patch.get(NAME));
    if whole.is_some_and(|whole| !whole.is_null() && !whole.is_object()) {
        return Err(invalid("it must be an object".to_owned()));
    }
    // A guest who may not share can repeat the null that it was shown.
    if entries.is_empty() && (whole.is_none() || calendar.rights < Rights::Share) {
        return Ok(Vec::new());
    }
    calendar.require(Rights::Share)?;
    let (present, mut edits) = (grants(access, calendar)?, Vec::<Edit>::new());
    for (key, value) in entries {
        let level = LEVELS.iter().find(|(name, _)| value.as_str() == Some(*name)).map(|(_, rights)| *rights);
        if level.is_none() && !value.is_null() {
            return Err(invalid(format!("{key} must be freeBusy, read, write, share or null")));
        }
        // One who has left the tenant can still be removed, or keep what they have.
        let listed = present.iter().find(|(shown, ..)| shown.to_lowercase() == key);
        let listed = listed.filter(|(.., rights)| level.is_none_or(|level| level == *rights));
        match listed.map(|(_, grantee, _)| grantee).or_else(|| access.context.grantees.get(&key)) {
            Some(grantee) => edits.push((grantee.clone(), key, level)),
            None if level.is_none() => {}
            None => return Err(invalid(format!("{key} is no account or group to share with"))),
        }
    }
    for (key, grantee, _) in present {
        if whole.is_some() && edits.iter().all(|(named, ..)| *named != grantee) {
            edits.insert(0, (grantee, key, None));
        }
    }
    Ok(edits)
}

/// By their present addresses, or else by those under which they were given.
fn grants(access: &Access<'_>, calendar: &Collection) -> Result<Vec<(String, Grantee, Rights)>, MethodError> {
    let (grants, labels) = (sharing::grants(access.store, calendar)?, sharing::sharees(access.store, calendar)?);
    let mut shown = Vec::new();
    for ((grantee, rights), (label, _)) in grants.into_iter().zip(labels) {
        shown.push(((access.identifier)(&grantee)?.unwrap_or(label), grantee, rights));
    }
    Ok(shown)
}
