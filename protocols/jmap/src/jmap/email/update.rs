//! The patch of an Email (RFC 8620 section 5.3). Mailboxes and keywords change; all else may only be repeated.

use super::set::{SYSTEM, check_keyword, check_mailboxes, mailbox, members, not_found, system};
use super::unchanged;
use crate::jmap::error::SetError;
use crate::jmap::exchange::Created;
use crate::jmap::patch::unescape;
use crate::jmap::store::Store;
use model::FolderId;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, FlagPatch, Patch};
use serde_json::{Map, Value};

const NOT_A_MEMBER: &str = "a member must be set to true or null";

#[derive(Default)]
struct Update {
    mailboxes: Patch<FolderId>,
    flags: FlagPatch,
    keywords: Patch<String>,
}

/// Reads whole properties, or single members of them.
pub fn read(
    store: &dyn Store,
    id: &str,
    mut patch: Map<String, Value>,
    created: &Created,
) -> Result<(EmailId, EmailChange), SetError> {
    let id = id.strip_prefix('#').map_or(Some(id), |name| created.get(name).map(String::as_str));
    let id = id.and_then(EmailId::parse).ok_or_else(not_found)?;
    check_patch(&patch)?;
    let mut invalid = unchanged::check(store, id, &mut patch, &["mailboxIds", "keywords"])?;
    let mut update = Update::default();
    for (path, value) in &patch {
        let (property, member) =
            path.split_once('/').map_or((path.as_str(), None), |(name, member)| (name, Some(unescape(member))));
        let taken = match (property, member) {
            ("mailboxIds", member) => update.set_mailboxes(member, value, created).map_err(str::to_owned),
            (_, None) => update.replace_keywords(value),
            (_, Some(keyword)) => update.set_keyword(&keyword, value),
        };
        if let Err(reason) = taken {
            invalid.add(path, &reason);
        }
    }
    let (Patch::Replace(added) | Patch::Change { add: added, .. }) = &update.mailboxes;
    check_mailboxes(store, added, &mut invalid);
    invalid.finish()?;
    let Update { mailboxes, flags, keywords } = update;
    Ok((id, EmailChange::Update { id, mailboxes, flags, keywords }))
}

impl Update {
    fn set_mailboxes(&mut self, member: Option<String>, value: &Value, created: &Created) -> Result<(), &'static str> {
        let find = |id: &String| mailbox(id, created).ok_or("no such mailbox");
        if let Some(id) = member {
            return change(&mut self.mailboxes, find(&id)?, value).ok_or(NOT_A_MEMBER);
        }
        let all = members(value).ok_or("mailboxes must have the form { id: true }")?;
        self.mailboxes = Patch::Replace(all.into_iter().map(find).collect::<Result<_, _>>()?);
        Ok(())
    }

    fn replace_keywords(&mut self, value: &Value) -> Result<(), String> {
        self.flags.clear = SYSTEM.iter().map(|(_, flag)| *flag).collect();
        let mut others = Vec::new();
        for keyword in members(value).ok_or("keywords must have the form { keyword: true }")? {
            match system(keyword) {
                Some(flag) => self.flags.set |= flag,
                None => others.push(check_keyword(keyword)?),
            }
        }
        self.keywords = Patch::Replace(others);
        Ok(())
    }

    fn set_keyword(&mut self, keyword: &str, value: &Value) -> Result<(), String> {
        match (system(keyword), value) {
            (Some(flag), Value::Bool(true)) => self.flags.set |= flag,
            (Some(flag), Value::Null | Value::Bool(false)) => self.flags.clear |= flag,
            _ => change(&mut self.keywords, check_keyword(keyword)?, value).ok_or(NOT_A_MEMBER)?,
        }
        Ok(())
    }
}

/// RFC 8620 section 5.3: no patch is for a part of what another one sets.
fn check_patch(patch: &Map<String, Value>) -> Result<(), SetError> {
    let is_covered = |name: &&String| name.split_once('/').is_some_and(|(property, _)| patch.contains_key(property));
    match patch.keys().find(is_covered) {
        Some(name) => Err(SetError::new("invalidPatch", format!("{name} overlaps another patch"))),
        None => Ok(()),
    }
}

/// One member comes or goes. A whole property and its members are not given together.
fn change<T>(patch: &mut Patch<T>, member: T, value: &Value) -> Option<()> {
    let Patch::Change { add, remove } = patch else { return None };
    match value {
        Value::Bool(true) => add.push(member),
        Value::Null | Value::Bool(false) => remove.push(member),
        _ => return None,
    }
    Some(())
}
