//! The patch of an Email (RFC 8620 section 5.3). Mailboxes and keywords change; all else may only be repeated.
//!
//! The immutable properties in a patch must be those of the Email, whichever arguments Email/get had.

use super::get::{self, Asked, Wanted};
use super::set::{SYSTEM, check_keyword, check_mailboxes, mailbox, members, not_found, system};
use crate::error::SetError;
use crate::exchange::Created;
use crate::limits::jmap::{BODY_VALUES_BYTES_MAX, PROPERTIES_MAX};
use crate::object::Members;
use crate::patch::unescape;
use crate::properties::Invalid;
use crate::store::Store;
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
    let mut invalid = check_unchanged(store, id, &mut patch, &["mailboxIds", "keywords"])?;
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

const WITH_PARTS: [&str; 4] = ["bodyStructure", "textBody", "htmlBody", "attachments"];

/// As [`Invalid::of_update`].
pub fn check_unchanged(
    store: &dyn Store,
    id: EmailId,
    patch: &mut Members,
    settable: &[&str],
) -> Result<Invalid, SetError> {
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
