//! `myRights` and `shareWith` of a mailbox: its ACL (RFC 4314) in the terms of RFC 8621 section 2. The keys of
//! `shareWith` are IMAP's identifiers. Negative rights are neither shown nor changed.

use crate::error::{MethodError, SetError};
use crate::exchange::Share;
use crate::patch;
use crate::store::{Store, require, rights_in};
use model::FolderId;
use model::mailbox::sharing::{Grantee, Rights, acl};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// Only for clients that ask for it: its changes do not change the state of mailboxes.
pub const SHARE_WITH: &str = "shareWith";

const NAMES: [(&str, Rights); 10] = [
    ("mayReadItems", Rights::READ),
    ("mayAddItems", Rights::INSERT),
    ("mayRemoveItems", Rights::DELETE_MESSAGES.with(Rights::EXPUNGE)),
    ("maySetSeen", Rights::SEEN),
    ("maySetKeywords", Rights::WRITE),
    ("mayCreateChild", Rights::CREATE),
    ("mayRename", Rights::DELETE),
    ("mayDelete", Rights::DELETE),
    ("maySubmit", Rights::POST),
    ("mayShare", Rights::ADMINISTER),
];

pub fn show(rights: Rights) -> Value {
    NAMES.into_iter().map(|(name, right)| (name, rights.contains(right))).collect()
}

fn invalid(text: impl Into<String>) -> SetError {
    SetError::invalid_properties([SHARE_WITH], text)
}

/// Any right includes that of looking the mailbox up.
fn parse(value: &Value) -> Result<Rights, SetError> {
    let mut rights = Rights::NONE;
    for (name, is_granted) in value.as_object().ok_or_else(|| invalid("rights must have the form of myRights"))? {
        match (NAMES.iter().find(|(known, _)| known == name), is_granted.as_bool()) {
            (Some((_, right)), Some(true)) => rights = rights | *right | Rights::LOOKUP,
            (Some(_), Some(false)) => {}
            _ => return Err(invalid(format!("{name} is not a right that is true or false"))),
        }
    }
    if (value["mayRename"] == true) != (value["mayDelete"] == true) {
        return Err(invalid("mayRename and mayDelete must be equal"));
    }
    Ok(rights)
}

type Entries = BTreeMap<String, (Grantee, Rights)>;

/// Accounts that were removed are left out.
fn entries(store: &dyn Store, folder: FolderId) -> Result<Entries, MethodError> {
    let mut entries = Entries::new();
    for (grantee, grant) in acl(store.rows(), store.account(), folder)?.shown().0 {
        let identifier = store.identifier(&grantee)?.filter(|_| grant.allowed != Rights::NONE);
        entries.extend(identifier.map(|identifier| (identifier, (grantee, grant.allowed))));
    }
    Ok(entries)
}

fn show_entries(entries: &Entries) -> Value {
    entries.iter().map(|(identifier, (_, rights))| (identifier.as_str(), show(*rights))).collect()
}

/// Null for a user who may not administer the mailbox, as GETACL is refused.
pub fn share_with(store: &dyn Store, folder: FolderId) -> Result<Value, MethodError> {
    if !rights_in(store, folder).contains(Rights::ADMINISTER) {
        return Ok(Value::Null);
    }
    let entries = entries(store, folder)?;
    Ok(if entries.is_empty() { Value::Null } else { show_entries(&entries) })
}

/// Takes `shareWith` out of an update, and returns the entries that change.
pub fn take_shares(
    store: &dyn Store,
    folder: FolderId,
    update: &mut Map<String, Value>,
) -> Result<Vec<Share>, SetError> {
    let (ours, rest): (Map<_, _>, Map<_, _>) =
        std::mem::take(update).into_iter().partition(|(path, _)| path.split('/').next() == Some(SHARE_WITH));
    *update = rest;
    // A user who may not share gets null, and may send that back.
    let is_null = ours.len() == 1 && ours.get(SHARE_WITH) == Some(&Value::Null);
    if ours.is_empty() || is_null && !rights_in(store, folder).contains(Rights::ADMINISTER) {
        return Ok(Vec::new());
    }
    require(rights_in(store, folder), Rights::ADMINISTER, "share")?;
    let before = entries(store, folder)?;
    let mut patched = patch::apply(Map::from_iter([(SHARE_WITH.to_owned(), show_entries(&before))]), ours)?;
    let Value::Object(after) = patched.remove(SHARE_WITH).unwrap_or_else(|| json!({})) else {
        return Err(invalid("shareWith must be an object or null"));
    };
    let removed = before.iter().filter(|(identifier, _)| !after.contains_key(*identifier));
    let mut changed: BTreeMap<_, _> = removed.map(|(_, (grantee, _))| (grantee.clone(), Rights::NONE)).collect();
    for (identifier, value) in &after {
        let grantee = match before.get(identifier) {
            // IMAP's rights are finer, so an entry that looks the same is left alone.
            Some((_, rights)) if show(*rights) == *value => continue,
            Some((grantee, _)) => Some(grantee.clone()),
            None => store.grantee(identifier).map_err(MethodError::from)?,
        };
        let grantee = grantee.filter(|grantee| *grantee != Grantee::Account(store.account()));
        let unknown = || invalid(format!("{identifier} is not another account or a group of this server"));
        changed.insert(grantee.ok_or_else(unknown)?, parse(value)?);
    }
    Ok(changed.into_iter().map(|(grantee, rights)| Share { folder, grantee, rights }).collect())
}
