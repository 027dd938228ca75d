//! Email/set (RFC 8621 section 4.6): Emails are written, change mailboxes and keywords, and are destroyed. One replicated command
//! takes all changes of a call; the bytes of new Emails are staged before.

use super::create::{NewEmail, create};
use super::{facts, index_of, update};
use crate::arguments::{check_set_size, read_for};
use crate::compose::Composition;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, Outcome, Step, Work};
use crate::ids::{BlobId, parse_mailbox};
use crate::limits::jmap::MESSAGES_IN_SET_MAX;
use crate::object::unknown;
use crate::properties::Invalid;
use crate::snooze::{self, Snoozes};
use crate::standard::{self, or_null};
use crate::store::Store;
use crate::{guest, reminder};
use model::limits::{KEYWORD_BYTES_MAX, KEYWORDS_PER_FOLDER_MAX};
use model::mailbox::email::{self, EmailId};
use model::mailbox::email_set::{EmailChange, EmailChanges, EmailResult};
use model::mailbox::{MailboxCommand, row};
use model::{BodyRef, Flags, FolderId, ModSeq, Reply};
use protocols_base::store::StoreError;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    if_in_state: Option<String>,
    create: Option<BTreeMap<String, Map<String, Value>>>,
    update: Option<BTreeMap<String, Map<String, Value>>>,
    destroy: Option<Vec<String>>,
}

/// Which object a change is for.
pub enum Of {
    Create(String, BodyRef),
    Update(String),
    Destroy(String),
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let arguments: Arguments = read_for(store, arguments)?;
    let (new, update) = (arguments.create.unwrap_or_default(), arguments.update.unwrap_or_default());
    let destroy = arguments.destroy.unwrap_or_default();
    check_set_size(new.len() + update.len() + destroy.len())?;
    let (old_state, if_in_state) = check_state(store, arguments.if_in_state.as_deref())?;
    let mut answer = Answer { account_id: arguments.account_id, old_state, ..Answer::default() };
    let (mut written, mut of, mut changes) = (Vec::new(), Vec::new(), Vec::new());
    let mut text_bytes = 0;
    for (name, properties) in new {
        match create(store, properties, created, &mut text_bytes) {
            Ok((email, composition)) => written.push((name, email, composition)),
            Err(error) => drop(answer.not_created.insert(name, error.to_json())),
        }
    }
    let mut snoozes = Snoozes::default();
    for (id, patch) in update {
        match read_update(store, &id, patch, created, &mut snoozes) {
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

/// Reads a patch, and notes its times once all of it is valid.
fn read_update(
    store: &dyn Store,
    id: &str,
    mut patch: Map<String, Value>,
    created: &Created,
    snoozes: &mut Snoozes,
) -> Result<EmailChange, SetError> {
    let (snoozed, remind) = (patch.remove("snoozed"), patch.remove(reminder::PROPERTY));
    let (email, mut change) = update::read(store, id, patch, created)?;
    let time = remind.map(|value| reminder::set(store, email, &value, &mut change)).transpose()?.flatten();
    match snoozed {
        Some(value) if store.guest().is_none() => snoozes.add(store, id, email, &value)?,
        None | Some(Value::Null) => {}
        Some(value) => check_same_snooze(store, email, &value)?,
    }
    if let Some(time) = time {
        snoozes.push(id, time);
    }
    Ok(change)
}

/// A guest may only repeat the time.
fn check_same_snooze(store: &dyn Store, id: EmailId, value: &Value) -> Result<(), SetError> {
    match facts::find(store, id)? {
        Some((_, facts)) if snooze::property(store, id, &facts).map_err(MethodError::from)? == *value => Ok(()),
        _ => Err(SetError::new("forbidden", "only the owner may snooze an Email")),
    }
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
pub const SYSTEM: [(&str, Flags); 4] =
    [("$seen", Flags::SEEN), ("$answered", Flags::ANSWERED), ("$flagged", Flags::FLAGGED), ("$draft", Flags::DRAFT)];

pub fn system(keyword: &str) -> Option<Flags> {
    SYSTEM.iter().find(|(known, _)| known.eq_ignore_ascii_case(keyword)).map(|(_, flag)| *flag)
}

/// RFC 8621 section 4.1.1.
pub fn check_keyword(keyword: &str) -> Result<String, String> {
    if keyword.len() > KEYWORD_BYTES_MAX {
        return Err(format!("a keyword is limited to {KEYWORD_BYTES_MAX} bytes"));
    }
    let is_allowed = |octet: u8| (0x21..=0x7e).contains(&octet) && !b"(){]%*\"\\".contains(&octet);
    let is_keyword = !keyword.is_empty() && keyword.bytes().all(is_allowed);
    is_keyword.then(|| keyword.to_ascii_lowercase()).ok_or_else(|| "invalid keyword".to_owned())
}

pub fn mailbox(id: &str, created: &Created) -> Option<FolderId> {
    let id = id.strip_prefix('#').map_or(Some(id), |name| created.get(name).map(String::as_str))?;
    parse_mailbox(id)
}

/// Names a missing mailbox along with the other invalid properties. A guest must not learn which mailboxes exist.
pub fn check_mailboxes(store: &dyn Store, ids: &[FolderId], invalid: &mut Invalid) {
    let is_missing = |id: &FolderId| matches!(row::folder(store.rows(), store.account(), *id), Ok(None));
    if store.guest().is_none() && ids.iter().any(is_missing) {
        invalid.add("mailboxIds", "no such mailbox");
    }
}

/// The members of a set, of which null has none; `None` when it is no set.
pub fn members(value: &Value) -> Option<Vec<&String>> {
    let Value::Object(members) = value else { return value.is_null().then(Vec::new) };
    members.values().all(|value| *value == Value::Bool(true)).then(|| members.keys().collect())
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
                Err(error) => drop(self.not_created.insert(name, not_staged(store, error).to_json())),
            }
        }
        let mut room = MESSAGES_IN_SET_MAX;
        for (of, change) in of.into_iter().zip(changes) {
            match (room.checked_sub(messages_changed(store, &change)), of) {
                (None, Of::Update(id)) => drop(self.not_updated.insert(id, too_many_copies().to_json())),
                (None, Of::Destroy(id)) => drop(self.not_destroyed.insert(id, too_many_copies().to_json())),
                (left, of) => {
                    room = left.unwrap_or_default();
                    all_of.push(of);
                    all.push(change);
                }
            }
        }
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
                let error = over_quota(store);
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
        if self.is_import {
            return Ok(json!({
                "accountId": self.account_id,
                "oldState": self.old_state,
                "newState": state,
                "created": or_null(created),
                "notCreated": or_null(self.not_created),
            }));
        }
        Ok(json!({
            "accountId": self.account_id,
            "oldState": self.old_state,
            "newState": state,
            "created": or_null(created),
            "updated": or_null(updated),
            "destroyed": if destroyed.is_empty() { Value::Null } else { json!(destroyed) },
            "notCreated": or_null(self.not_created),
            "notUpdated": or_null(self.not_updated),
            "notDestroyed": or_null(self.not_destroyed),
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

/// How many messages the changed Email consists of. A row that cannot be read is the entry's to report.
fn messages_changed(store: &dyn Store, change: &EmailChange) -> u64 {
    let (EmailChange::Update { id, .. } | EmailChange::Destroy(id)) = change else { return 0 };
    email::read(store.rows(), store.account(), *id).ok().flatten().map_or(0, |row| row.places())
}

fn too_many_copies() -> SetError {
    let text = format!(
        "one call can change {MESSAGES_IN_SET_MAX} copies of Emails: change fewer, use IMAP, or destroy their mailbox"
    );
    SetError::new("tooLarge", text)
}

fn not_staged(store: &dyn Store, error: StoreError) -> SetError {
    match error {
        StoreError::DiskFull => SetError::new("overQuota", "the server's disk is full"),
        StoreError::Limit => too_large(store.message_bytes_max()),
        _ => SetError::new("serverUnavailable", "the message cannot be stored now, try again later"),
    }
}

/// RFC 8621 section 7.5.
pub fn too_large(bytes_max: u64) -> SetError {
    let text = format!("a message is limited to {bytes_max} bytes (message-size)");
    SetError::new("tooLarge", text).with("maxSize", json!(bytes_max))
}

fn over_quota(store: &dyn Store) -> SetError {
    let quota = &store.owner().quota;
    let limits =
        [quota.bytes.map(|bytes| format!("{bytes} bytes")), quota.messages.map(|count| format!("{count} messages"))];
    let limits = Vec::from_iter(limits.into_iter().flatten()).join(" and ");
    SetError::new("overQuota", format!("the account has reached its quota of {limits}"))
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
        EmailResult::Keywords => SetError::new(
            "tooManyKeywords",
            format!("a mailbox is limited to {KEYWORDS_PER_FOLDER_MAX} different keywords"),
        ),
        EmailResult::Full => SetError::new("overQuota", format!("the mailbox has used all of its {} UIDs", u32::MAX)),
    })
}
