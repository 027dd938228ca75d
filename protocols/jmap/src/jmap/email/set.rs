//! Email/set (RFC 8621 section 4.6): Emails are written, change mailboxes and keywords, and are destroyed. One replicated command
//! takes all changes of a call; the bytes of new Emails are staged before.

use super::create::{NewEmail, create};
use super::{facts, index_of};
use crate::jmap::arguments::{check_account, check_set_size, read};
use crate::jmap::compose::Composition;
use crate::jmap::error::{MethodError, SetError};
use crate::jmap::exchange::{Created, Done, Outcome, Step, Work};
use crate::jmap::ids::{BlobId, parse_mailbox};
use crate::jmap::object::unknown;
use crate::jmap::patch::unescape;
use crate::jmap::snooze::Snoozes;
use crate::jmap::store::Store;
use crate::jmap::{guest, standard};
use model::limits::KEYWORD_BYTES_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges, EmailResult, FlagPatch, Patch};
use model::{BodyRef, Flags, FolderId, ModSeq, Reply};
use protocols_base::store::StoreError;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    #[serde(default)]
    if_in_state: Option<String>,
    #[serde(default)]
    create: Option<BTreeMap<String, Map<String, Value>>>,
    #[serde(default)]
    update: Option<BTreeMap<String, Map<String, Value>>>,
    #[serde(default)]
    destroy: Option<Vec<String>>,
}

/// Which object a change is for.
pub enum Of {
    Create(String, BodyRef),
    Update(String),
    Destroy(String),
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let arguments: Arguments = read(arguments)?;
    check_account(store, &arguments.account_id)?;
    let (new, update) = (arguments.create.unwrap_or_default(), arguments.update.unwrap_or_default());
    let destroy = arguments.destroy.unwrap_or_default();
    check_set_size(new.len() + update.len() + destroy.len())?;
    let (old_state, if_in_state) = check_state(store, arguments.if_in_state.as_deref())?;
    let mut answer = Answer { account_id: arguments.account_id, old_state, ..Answer::default() };
    let (mut written, mut of, mut changes) = (Vec::new(), Vec::new(), Vec::new());
    for (name, properties) in new {
        match create(store, properties, created) {
            Ok((email, composition)) => written.push((name, email, composition)),
            Err(error) => drop(answer.not_created.insert(name, error.to_json())),
        }
    }
    let mut snoozes = Snoozes::default();
    for (id, mut patch) in update {
        let snoozed = patch.remove("snoozed");
        let planned = update_of(&id, patch, created).and_then(|(email, change)| match snoozed {
            Some(value) if store.guest().is_none() => snoozes.add(store, &id, email, &value).map(|()| change),
            None | Some(Value::Null) => Ok(change),
            Some(_) => Err(SetError::new("forbidden", "only the owner may snooze an Email")),
        });
        match planned {
            Ok(change) => {
                changes.push(change);
                of.push(Of::Update(id));
            }
            Err(error) => drop(answer.not_updated.insert(id, error.to_json())),
        }
    }
    for id in destroy {
        match EmailId::parse(&id) {
            Some(email) => {
                changes.push(EmailChange::Destroy(email));
                of.push(Of::Destroy(id));
            }
            None => drop(answer.not_destroyed.insert(id, not_found().to_json())),
        }
    }
    let Some(command) = snoozes.command(store) else {
        return Ok(answer.carry_out(store, if_in_state, written, of, changes));
    };
    let with_times = move |store: &dyn Store, done: Done, _: &mut Created| {
        let Some(Ok(Reply::Objects { results, .. })) = done.changes().into_iter().next() else {
            return Err(unknown());
        };
        // An Email without a time would never return.
        answer.not_updated.extend(snoozes.failed(&results).map(|(id, error)| (id, error.to_json())));
        let is_wanted =
            |(of, _): &(Of, EmailChange)| !matches!(of, Of::Update(id) if answer.not_updated.contains_key(id));
        let (of, changes) = of.into_iter().zip(changes).filter(is_wanted).unzip();
        Ok(answer.carry_out(store, if_in_state, written, of, changes))
    };
    Ok(Step::Do(Work::Changes(vec![command]), Box::new(with_times)))
}

/// Checks `ifInState`. Returns the state, and the condition for the owner's entry.
pub fn check_state(store: &dyn Store, wanted: Option<&str>) -> Result<(String, Option<ModSeq>), MethodError> {
    let modseq = index_of(store)?.emails;
    let state = standard::state(store, modseq);
    if wanted.is_some_and(|wanted| wanted != state) {
        return Err(changed());
    }
    Ok((state, wanted.map(|_| modseq)))
}

fn changed() -> MethodError {
    MethodError::new("stateMismatch", "Emails have changed")
}

pub fn not_found() -> SetError {
    SetError::new("notFound", "no such Email")
}

/// System flags that are keywords here.
const SYSTEM: [(&str, Flags); 4] =
    [("$seen", Flags::SEEN), ("$answered", Flags::ANSWERED), ("$flagged", Flags::FLAGGED), ("$draft", Flags::DRAFT)];

/// A patch of an Email: whole properties, or single members of them (RFC 8620 section 5.3).
fn update_of(id: &str, patch: Map<String, Value>, created: &Created) -> Result<(EmailId, EmailChange), SetError> {
    let id = id.strip_prefix('#').map_or(Some(id), |name| created.get(name).map(String::as_str));
    let id = id.and_then(EmailId::parse).ok_or_else(not_found)?;
    check_patch(&patch)?;
    let (mut mailboxes, mut flags, mut keywords) = (Patch::default(), FlagPatch::default(), Patch::default());
    for (name, value) in patch {
        let invalid = |text: &str| SetError::invalid_properties([name.as_str()], text);
        let (property, member) =
            name.split_once('/').map_or((name.as_str(), None), |(name, member)| (name, Some(member)));
        match (property, member) {
            ("mailboxIds", None) => {
                let all = members(&value).ok_or_else(|| invalid("mailboxes must have the form { id: true }"))?;
                let all = all.into_iter().map(|id| mailbox(id, created)).collect::<Option<_>>();
                mailboxes = Patch::Replace(all.ok_or_else(|| invalid("no such mailbox"))?);
            }
            ("mailboxIds", Some(member)) => {
                let id = mailbox(&unescape(member), created).ok_or_else(|| invalid("no such mailbox"))?;
                change(&mut mailboxes, id, &value).ok_or_else(|| invalid("a member must be set to true or null"))?;
            }
            ("keywords", None) => {
                let all = members(&value).ok_or_else(|| invalid("keywords must have the form { keyword: true }"))?;
                flags.clear = SYSTEM.iter().map(|(_, flag)| *flag).collect();
                let mut others = Vec::new();
                for keyword in all {
                    match system(keyword) {
                        Some(flag) => flags.set |= flag,
                        None => others.push(check_keyword(keyword).ok_or_else(|| invalid("invalid keyword"))?),
                    }
                }
                keywords = Patch::Replace(others);
            }
            ("keywords", Some(member)) => {
                let keyword = unescape(member);
                match (system(&keyword), &value) {
                    (Some(flag), Value::Bool(true)) => flags.set |= flag,
                    (Some(flag), Value::Null | Value::Bool(false)) => flags.clear |= flag,
                    _ => {
                        let keyword = check_keyword(&keyword).ok_or_else(|| invalid("invalid keyword"))?;
                        change(&mut keywords, keyword, &value)
                            .ok_or_else(|| invalid("a member must be set to true or null"))?;
                    }
                }
            }
            _ => return Err(invalid("this property cannot be changed")),
        }
    }
    Ok((id, EmailChange::Update { id, mailboxes, flags, keywords }))
}

/// RFC 8620 section 5.3: no patch is for a part of what another one sets.
fn check_patch(patch: &Map<String, Value>) -> Result<(), SetError> {
    let is_covered = |name: &&String| name.split_once('/').is_some_and(|(property, _)| patch.contains_key(property));
    match patch.keys().find(is_covered) {
        Some(name) => Err(SetError::new("invalidPatch", format!("{name} overlaps another patch"))),
        None => Ok(()),
    }
}

pub fn system(keyword: &str) -> Option<Flags> {
    SYSTEM.iter().find(|(known, _)| known.eq_ignore_ascii_case(keyword)).map(|(_, flag)| *flag)
}

/// RFC 8621 section 4.1.1.
pub fn check_keyword(keyword: &str) -> Option<String> {
    let is_allowed = |octet: u8| (0x21..=0x7e).contains(&octet) && !b"(){]%*\"\\".contains(&octet);
    let is_keyword = !keyword.is_empty() && keyword.len() <= KEYWORD_BYTES_MAX && keyword.bytes().all(is_allowed);
    is_keyword.then(|| keyword.to_ascii_lowercase())
}

pub fn mailbox(id: &str, created: &Created) -> Option<FolderId> {
    let id = id.strip_prefix('#').map_or(Some(id), |name| created.get(name).map(String::as_str))?;
    parse_mailbox(id)
}

/// The members of a set; `None` when it is none.
pub fn members(value: &Value) -> Option<Vec<&String>> {
    let members = value.as_object()?;
    members.values().all(|value| *value == Value::Bool(true)).then(|| members.keys().collect())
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

/// A new Email with its creation id, and its body.
type Staged = ((String, NewEmail), Result<BodyRef, StoreError>);

/// The response as far as it is known.
#[derive(Default)]
pub struct Answer {
    pub account_id: String,
    pub old_state: String,
    /// The response is that of Email/import, which only creates.
    pub is_import: bool,
    pub not_created: Map<String, Value>,
    pub not_updated: Map<String, Value>,
    pub not_destroyed: Map<String, Value>,
}

impl Answer {
    /// Stages the bytes of new Emails, then makes all changes in one entry.
    pub fn carry_out(
        mut self,
        store: &dyn Store,
        if_in_state: Option<ModSeq>,
        new: Vec<(String, NewEmail, Composition)>,
        of: Vec<Of>,
        changes: Vec<EmailChange>,
    ) -> Step {
        let (mut emails, mut compositions) = (Vec::new(), Vec::new());
        for (name, email, composition) in new {
            if let Some(Err(error)) = store.guest().map(|guest| guest::set::check_new(guest, &email)) {
                self.not_created.insert(name, error.to_json());
                continue;
            }
            emails.push((name, email));
            compositions.push(composition);
        }
        let next = move |store: &dyn Store, done: Done, _: &mut Created| {
            Ok(self.with_bodies(store, if_in_state, emails.into_iter().zip(done.bodies()).collect(), of, changes))
        };
        Step::Do(Work::Bodies(compositions), Box::new(next))
    }

    /// The second half of [`Self::carry_out`].
    pub fn with_bodies(
        mut self,
        store: &dyn Store,
        if_in_state: Option<ModSeq>,
        new: Vec<Staged>,
        of: Vec<Of>,
        changes: Vec<EmailChange>,
    ) -> Step {
        let (mut all_of, mut all) = (Vec::new(), Vec::new());
        for ((name, email), body) in new {
            match body {
                Ok(body) => {
                    all_of.push(Of::Create(name, BodyRef { inline: None, ..body.clone() }));
                    let mailboxes = email.mailboxes.clone();
                    all.push(EmailChange::Create { message: email.message(body), mailboxes });
                }
                Err(error) => drop(self.not_created.insert(name, not_staged(error).to_json())),
            }
        }
        all_of.extend(of);
        all.extend(changes);
        if let Some(guest) = store.guest() {
            return guest::set::start(store, guest, self, all_of, all);
        }
        let changes = EmailChanges { if_in_state, changes: all };
        let command = (!all_of.is_empty()).then(|| MailboxCommand::Emails { account: store.account(), changes });
        let finish = move |store: &dyn Store, done: Done, created: &mut Created| {
            self.finish(store, all_of, done.changes().into_iter().next(), created).map(Step::Answer)
        };
        Step::Do(Work::Changes(command.into_iter().collect()), Box::new(finish))
    }

    fn finish(
        self,
        store: &dyn Store,
        of: Vec<Of>,
        outcome: Option<Outcome>,
        names: &mut Created,
    ) -> Result<Value, MethodError> {
        let (state, results) = match outcome {
            None => (None, Vec::new()),
            Some(Ok(Reply::Emails { state, results })) => (Some(state), results),
            Some(Err(StoreError::Stale)) => return Err(changed()),
            Some(Err(StoreError::OverQuota)) => {
                let error = SetError::new("overQuota", "the account has reached its quota");
                return self.respond(store, None, of.into_iter().map(|of| (of, Some(error.clone()))).collect(), names);
            }
            Some(Err(StoreError::DiskFull)) => return Err(MethodError::new("serverFail", "the server's disk is full")),
            Some(_) => {
                let text = "the outcome is unknown: check the Emails before retrying";
                return Err(MethodError::new("serverUnavailable", text));
            }
        };
        let outcomes = of.into_iter().zip(results).map(|(of, result)| {
            let error = match (&of, result) {
                (Of::Create(_, body), EmailResult::Exists) => Some(exists(EmailId::of(&body.hash))),
                _ => refused(result),
            };
            (of, error)
        });
        self.respond(store, state, outcomes.collect(), names)
    }

    /// The response. `state` is the one right after the changes, if that is known.
    pub fn respond(
        mut self,
        store: &dyn Store,
        state: Option<ModSeq>,
        outcomes: Vec<(Of, Option<SetError>)>,
        names: &mut Created,
    ) -> Result<Value, MethodError> {
        let state = standard::state(store, state.unwrap_or(index_of(store)?.emails));
        let (mut created, mut updated, mut destroyed) = (Map::new(), Map::new(), Vec::new());
        for outcome in outcomes {
            match outcome {
                (Of::Create(name, body), None) => {
                    names.insert(name.clone(), EmailId::of(&body.hash).to_string());
                    created.insert(name, show_created(store, &body)?);
                }
                (Of::Create(name, _), Some(error)) => drop(self.not_created.insert(name, error.to_json())),
                (Of::Update(id), None) => drop(updated.insert(id, Value::Null)),
                (Of::Destroy(id), None) => destroyed.push(id),
                (Of::Update(id), Some(error)) => drop(self.not_updated.insert(id, error.to_json())),
                (Of::Destroy(id), Some(error)) => drop(self.not_destroyed.insert(id, error.to_json())),
            }
        }
        let some = |list: Map<String, Value>| if list.is_empty() { Value::Null } else { Value::Object(list) };
        if self.is_import {
            return Ok(json!({
                "accountId": self.account_id,
                "oldState": self.old_state,
                "newState": state,
                "created": some(created),
                "notCreated": some(self.not_created),
            }));
        }
        Ok(json!({
            "accountId": self.account_id,
            "oldState": self.old_state,
            "newState": state,
            "created": some(created),
            "updated": some(updated),
            "destroyed": if destroyed.is_empty() { Value::Null } else { json!(destroyed) },
            "notCreated": some(self.not_created),
            "notUpdated": some(self.not_updated),
            "notDestroyed": some(self.not_destroyed),
        }))
    }
}

/// What the server has set of a new Email.
fn show_created(store: &dyn Store, body: &BodyRef) -> Result<Value, MethodError> {
    let id = EmailId::of(&body.hash);
    let thread = facts::find(store, id)?.map(|(email, _)| email.thread.to_string());
    let blob = BlobId::email(id).to_string();
    Ok(json!({ "id": id.to_string(), "blobId": blob, "threadId": thread, "size": body.size }))
}

fn not_staged(error: StoreError) -> SetError {
    match error {
        StoreError::DiskFull => SetError::new("overQuota", "the server's disk is full"),
        StoreError::Limit => SetError::new("tooLarge", "the message exceeds the size limit"),
        _ => SetError::new("serverUnavailable", "the message cannot be stored now, try again later"),
    }
}

/// RFC 8621 section 4.8.
pub fn exists(id: EmailId) -> SetError {
    SetError::new("alreadyExists", "this Email already exists").with("existingId", json!(id.to_string()))
}

/// What became of one new Email, as clients read it: its id, or a SetError.
pub fn show_outcome(id: EmailId, result: EmailResult) -> Value {
    match refused(result) {
        None => json!({ "id": id.to_string() }),
        Some(_) if result == EmailResult::Exists => exists(id).to_json(),
        Some(error) => error.to_json(),
    }
}

fn refused(result: EmailResult) -> Option<SetError> {
    Some(match result {
        EmailResult::Done => return None,
        EmailResult::NotFound => not_found(),
        EmailResult::NoMailbox => SetError::invalid_properties(["mailboxIds"], "no such mailbox"),
        EmailResult::Nowhere => {
            SetError::invalid_properties(["mailboxIds"], "an Email must be in at least one mailbox")
        }
        EmailResult::Exists => SetError::new("alreadyExists", "this Email already exists"),
        EmailResult::Keywords => {
            SetError::new("tooManyKeywords", "a mailbox of this Email has reached its keyword limit")
        }
        EmailResult::Full => SetError::new("overQuota", "the mailbox has reached its message limit"),
    })
}
