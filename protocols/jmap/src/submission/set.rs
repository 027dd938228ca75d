//! EmailSubmission/set (RFC 8621 section 7.5): sends Emails, perhaps later, and takes back those that have not left.

use super::create::create;
use super::delivery_status::{OVERLAPS, submission_id};
use super::get::{all, find, messages, send_at, show, state, undo_status};
use super::scheduled::{Cancellation, IS_CANCELLED, IS_SCHEDULED, on_destroy};
use super::{Kept, Prepared};
use crate::arguments::{read, text_member};
use crate::email::header::utc_date;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, Step, Work};
use crate::limits::jmap::SUBMISSIONS_KEPT_MAX;
use crate::object::{Members, Of, SetAnswer, SetArguments, changed, encoded, not_found, unknown};
use crate::patch::refuse_paths;
use crate::properties::Invalid;
use crate::request::Call;
use crate::store::Store;
use model::limits::OBJECTS_PER_ENTRY_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, ObjectChange};
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::queue::view;
use model::{Reply, hex};
use protocols_base::store::StoreError;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Arguments {
    #[serde(flatten)]
    set: SetArguments,
    #[serde(default)]
    on_success_update_email: Option<BTreeMap<String, Value>>,
    #[serde(default)]
    on_success_destroy_email: Option<Vec<String>>,
}

/// The changes of one call, and its response as far as it is known.
struct Plan {
    answer: SetAnswer,
    after: After,
    of: Vec<Of>,
    changes: Vec<SubmissionChange>,
    /// See [`Cancellation::marks`].
    marks: Vec<MailboxCommand>,
}

/// What happens to Emails when their submissions succeed.
struct After {
    update: BTreeMap<String, Value>,
    destroy: Vec<String>,
    /// The Email of each submission in the call.
    emails: BTreeMap<String, String>,
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let Arguments { set, on_success_update_email, on_success_destroy_email } = read(arguments)?;
    let state = state(store)?;
    set.check(store, state)?;
    let if_in_state = set.if_in_state.as_ref().map(|_| state);
    let answer = SetAnswer { account_id: set.account_id, old_state: state, ..SetAnswer::default() };
    let after = After {
        update: on_success_update_email.unwrap_or_default(),
        destroy: on_success_destroy_email.unwrap_or_default(),
        emails: BTreeMap::new(),
    };
    let mut plan = Plan { answer, after, of: Vec::new(), changes: Vec::new(), marks: Vec::new() };
    let (mut new, mut outgoing) = (Vec::new(), Vec::new());
    for (name, properties) in set.create.unwrap_or_default() {
        match create(store, properties, created) {
            Ok((kept, message)) => {
                new.push((name, kept));
                outgoing.push(message);
            }
            Err(error) => plan.answer.refuse(Of::Create(name, String::new(), Value::Null), &error),
        }
    }
    for (id, patch) in set.update.unwrap_or_default() {
        if let Err(error) = plan.update(store, id.clone(), patch) {
            plan.answer.refuse(Of::Update(id, Value::Null), &error);
        }
    }
    for id in set.destroy.unwrap_or_default() {
        match find(store, &id)? {
            Some(kept) => plan.destroy(store, id, &kept)?,
            None => plan.answer.refuse(Of::Destroy(id), &not_found()),
        }
    }
    let with_messages = move |store: &dyn Store, done: Done, _: &mut Created| {
        for ((name, kept), prepared) in new.into_iter().zip(done.outgoing()) {
            match prepared {
                Ok(prepared) => plan.send(store, name, kept, prepared),
                Err(refused) => plan.answer.refuse(Of::Create(name, String::new(), Value::Null), &refused.to_error()),
            }
        }
        plan.propose(store, if_in_state)
    };
    Ok(Step::Do(Work::Outgoing(outgoing), Box::new(with_messages)))
}

impl Plan {
    fn add(&mut self, of: Of, kept: &Kept, action: ObjectAction, effect: Effect) {
        let (Of::Create(_, id, _) | Of::Update(id, _) | Of::Destroy(id)) = &of;
        self.after.note(id, kept);
        self.changes.push(SubmissionChange { object: ObjectChange { id: id.as_bytes().to_vec(), action }, effect });
        self.of.push(of);
    }

    fn send(&mut self, store: &dyn Store, name: String, mut kept: Kept, Prepared { queued, overlaps }: Prepared) {
        kept.insert(OVERLAPS.into(), json!(overlaps));
        // This client keeps no copy of what it sends.
        if self.after.destroy.contains(&format!("#{name}")) {
            kept.remove(IS_SCHEDULED);
        }
        let id = queued.first().map_or_else(|| hex::encode(&store.random()), |new| submission_id(new.message));
        kept.insert("messages".into(), queued.iter().map(|new| new.message.to_hex()).collect());
        let shown = json!({
            "id": id,
            "threadId": kept.get("threadId"),
            "envelope": kept.get("envelope"),
            "undoStatus": undo_status(&kept, store.now()),
            "sendAt": utc_date((send_at(&kept) / 1000).cast_signed()),
        });
        self.add(Of::Create(name, id, shown), &kept, ObjectAction::Create(encoded(&kept)), Effect::Send(queued));
    }

    /// The only change there is: `undoStatus` becomes `canceled`.
    fn update(&mut self, store: &dyn Store, id: String, mut patch: Members) -> Result<(), SetError> {
        let mut kept = find(store, &id)?.ok_or_else(not_found)?;
        let status = undo_status(&kept, store.now());
        let cancels = status != "canceled" && patch.get("undoStatus").is_some_and(|wanted| wanted == "canceled");
        if cancels || patch.get("undoStatus").is_some_and(|wanted| wanted == status) {
            patch.remove("undoStatus");
        }
        let mut invalid = Invalid::of_update(&mut patch, &["undoStatus"], |_| Ok(show(store, &id, &kept)?))?;
        refuse_paths(&patch)?;
        patch.keys().for_each(|name| invalid.add(name, "a submission can only be canceled"));
        invalid.finish()?;
        if !cancels {
            self.after.note(&id, &kept);
            self.answer.unchanged.push(id);
            return Ok(());
        }
        if status != "pending" {
            return Err(SetError::new("cannotUnsend", "the message is already being sent"));
        }
        kept.insert(IS_CANCELLED.into(), json!(true));
        let action = ObjectAction::Update { value: encoded(&kept), unchanged_since: None };
        self.add(Of::Update(id, Value::Null), &kept, action, Effect::Cancel(messages(&kept)));
        Ok(())
    }

    fn destroy(&mut self, store: &dyn Store, id: String, kept: &Kept) -> Result<(), MethodError> {
        let Cancellation { marks, messages } = on_destroy(store.rows(), store.account(), kept)?;
        // The only update there is has cancelled it.
        let is_updated = self.changes.iter().any(|change| change.object.id == id.as_bytes());
        let effect = if is_updated || messages.is_empty() {
            Effect::Nothing
        } else {
            self.marks.extend(marks);
            Effect::Cancel(Vec::from_iter(messages))
        };
        self.add(Of::Destroy(id), kept, ObjectAction::Destroy, effect);
        Ok(())
    }

    fn propose(self, store: &dyn Store, if_in_state: Option<u64>) -> Result<Step, MethodError> {
        let Plan { answer, after, of, mut changes, marks } = self;
        if of.iter().any(|of| matches!(of, Of::Create(..))) {
            changes.extend(expired(store, OBJECTS_PER_ENTRY_MAX.saturating_sub(changes.len()))?);
        }
        let changes = SubmissionChanges { if_in_state, changes };
        let command = (!of.is_empty()).then(|| MailboxCommand::Submissions { account: store.account(), changes });
        let finish = move |_: &dyn Store, done: Done, names: &mut Created| {
            let (state, results) = match done.changes().into_iter().next() {
                None => (answer.old_state, Vec::new()),
                Some(Ok(Reply::Objects { state, results })) => (state, results),
                Some(Err(StoreError::Stale)) => return Err(changed()),
                Some(Err(StoreError::DiskFull)) => {
                    return Err(MethodError::new("serverFail", "the server's disk is full"));
                }
                Some(_) => return Err(unknown()),
            };
            let account = answer.account_id.clone();
            let response = answer.finish(state, of, &results, names);
            Ok(match after.call(account, &response, names) {
                Some(call) => Step::AnswerAnd(response, call),
                None => Step::Answer(response),
            })
        };
        Ok(Step::Do(Work::Changes(command.into_iter().chain(marks).collect()), Box::new(finish)))
    }
}

/// Destroys up to `count` of the oldest submissions that have left the queue, once there are too many: few clients
/// destroy theirs, and at the limit of objects the account could not send (RFC 8621 section 7).
fn expired(store: &dyn Store, count: usize) -> Result<Vec<SubmissionChange>, MethodError> {
    if journal::kind(store.rows(), store.account(), Kind::SUBMISSION)?.count < SUBMISSIONS_KEPT_MAX {
        return Ok(Vec::new());
    }
    let mut all = all(store)?;
    all.sort_by_key(|(_, kept)| send_at(kept));
    let has_left = |message| matches!(view::message(store.rows(), message), Ok(None));
    let finished = all.into_iter().filter(|(_, kept)| messages(kept).into_iter().all(has_left));
    let objects =
        finished.take(count).map(|(id, _)| ObjectChange { id: id.into_bytes(), action: ObjectAction::Destroy });
    Ok(objects.map(|object| SubmissionChange { object, effect: Effect::Nothing }).collect())
}

impl After {
    fn note(&mut self, id: &str, kept: &Kept) {
        let email = text_member(kept, "emailId");
        self.emails.insert(id.to_owned(), email.to_owned());
    }

    /// The Email/set that follows, for the submissions that succeeded.
    fn call(self, account: String, response: &Value, names: &Created) -> Option<Call> {
        let succeeded = |id: &str| {
            let is_in = |list: &str| response[list].get(id).is_some();
            let is_destroyed = || response["destroyed"].as_array().is_some_and(|ids| ids.contains(&json!(id)));
            match id.strip_prefix('#') {
                Some(name) => response["created"].get(name).is_some(),
                None => is_in("updated") || is_destroyed(),
            }
        };
        let email = |id: &str| match id.strip_prefix('#') {
            Some(name) => self.new_email(name, names),
            None => self.emails.get(id).cloned(),
        };
        let update: Map<String, Value> = self
            .update
            .iter()
            .filter(|(id, _)| succeeded(id))
            .filter_map(|(id, patch)| Some((email(id)?, patch.clone())))
            .collect();
        let destroy: Vec<String> = self.destroy.iter().filter(|id| succeeded(id)).filter_map(|id| email(id)).collect();
        if update.is_empty() && destroy.is_empty() {
            return None;
        }
        let arguments = json!({ "accountId": account, "update": update, "destroy": destroy });
        let arguments = arguments.as_object().cloned().unwrap_or_default();
        Some(Call { method: "Email/set".into(), arguments, id: String::new() })
    }

    fn new_email(&self, name: &str, names: &Created) -> Option<String> {
        self.emails.get(names.get(name)?).cloned()
    }
}
