//! EmailSubmission/set (RFC 8621 section 7.5): sends Emails, perhaps later, and takes back those that have not left.

use super::envelope::{self, Envelope};
use super::get::{all, messages, state, undo_status};
use super::scheduled::{IS_SCHEDULED, with_date};
use super::{Kept, Outgoing};
use crate::jmap::arguments::read;
use crate::jmap::blob::Source;
use crate::jmap::email::header::utc_date;
use crate::jmap::error::{MethodError, SetError};
use crate::jmap::exchange::{Created, Done, Step, Work};
use crate::jmap::identity::Identity;
use crate::jmap::object::{self, Of, SetAnswer, SetArguments, changed, encoded, not_found, unknown};
use crate::jmap::request::Call;
use crate::jmap::store::Store;
use model::mailbox::email::EmailId;
use model::mailbox::object::{ObjectAction, ObjectChange};
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::mailbox::{MailboxCommand, lookup};
use model::{Reply, hex};
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{FilterMode, TransferEncoding, filter_fields, read_range};
use protocols_base::store::StoreError;
use protocols_smtp::smtp::Body;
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

/// A submission that is to be made.
struct New {
    name: String,
    id: String,
    kept: Kept,
}

/// What happens to Emails when their submissions succeed.
struct After {
    update: BTreeMap<String, Value>,
    destroy: Vec<String>,
    /// Emails of submissions that were there before.
    emails: BTreeMap<String, String>,
}

pub fn set(store: &dyn Store, arguments: Map<String, Value>, created: &Created) -> Result<Step, MethodError> {
    let Arguments { set, on_success_update_email, on_success_destroy_email } = read(arguments)?;
    let state = state(store)?;
    set.check(store, state)?;
    let if_in_state = set.if_in_state.as_ref().map(|_| state);
    let mut answer = SetAnswer { account_id: set.account_id, old_state: state, ..SetAnswer::default() };
    let known: BTreeMap<String, Kept> = all(store)?.into_iter().collect();
    let email_of = |kept: &Kept| kept.get("emailId").and_then(Value::as_str).unwrap_or_default().to_owned();
    let mut after = After {
        update: on_success_update_email.unwrap_or_default(),
        destroy: on_success_destroy_email.unwrap_or_default(),
        emails: known.iter().map(|(id, kept)| (id.clone(), email_of(kept))).collect(),
    };
    let (mut new, mut outgoing) = (Vec::new(), Vec::new());
    for (name, properties) in set.create.unwrap_or_default() {
        match create(store, properties, created) {
            Ok((mut kept, message)) => {
                // This client keeps no copy of what it sends.
                if after.destroy.contains(&format!("#{name}")) {
                    kept.remove(IS_SCHEDULED);
                }
                new.push(New { name, id: hex::encode(&store.random()), kept });
                outgoing.push(message);
            }
            Err(error) => answer.refuse(Of::Create(name, String::new(), Value::Null), &error),
        }
    }
    let (mut of, mut changes) = (Vec::new(), Vec::new());
    for (id, properties) in set.update.unwrap_or_default() {
        match known.get(&id).ok_or_else(not_found).and_then(|kept| cancel(kept, &properties, store.now())) {
            Ok((action, effect)) => {
                changes.push(SubmissionChange { object: ObjectChange { id: id.as_bytes().to_vec(), action }, effect });
                of.push(Of::Update(id, Value::Null));
            }
            Err(error) => answer.refuse(Of::Update(id, Value::Null), &error),
        }
    }
    for id in set.destroy.unwrap_or_default() {
        let object = ObjectChange { id: id.as_bytes().to_vec(), action: ObjectAction::Destroy };
        changes.push(SubmissionChange { object, effect: Effect::Nothing });
        of.push(Of::Destroy(id));
    }
    let with_messages = move |store: &dyn Store, done: Done, _: &mut Created| {
        for (New { name, id, mut kept }, queued) in new.into_iter().zip(done.outgoing()) {
            let shown = json!({
                "id": id, "threadId": kept.get("threadId"), "envelope": kept.get("envelope"), "undoStatus": undo_status(&kept, store.now()),
                "sendAt": utc_date(i64::try_from(kept.get("sendAt").and_then(Value::as_u64).unwrap_or_default() / 1000).unwrap_or_default()),
            });
            match queued {
                Ok(queued) => {
                    let ids: Vec<String> = queued.iter().map(|new| new.message.to_hex()).collect();
                    kept.insert("messages".into(), json!(ids));
                    after.emails.insert(id.clone(), email_of(&kept));
                    let action = ObjectAction::Create(encoded(&kept));
                    let object = ObjectChange { id: id.as_bytes().to_vec(), action };
                    changes.push(SubmissionChange { object, effect: Effect::Send(queued) });
                    of.push(Of::Create(name, id, shown));
                }
                Err(refused) => answer.refuse(Of::Create(name, id, Value::Null), &refused.to_error()),
            }
        }
        let command = (!of.is_empty()).then(|| MailboxCommand::Submissions {
            account: store.account(),
            changes: SubmissionChanges { if_in_state, changes },
        });
        let finish = move |_: &dyn Store, done: Done, names: &mut Created| {
            let (state, results) = match done.changes().into_iter().next() {
                None => (state, Vec::new()),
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
        Ok(Step::Do(Work::Changes(command.into_iter().collect()), Box::new(finish)))
    };
    Ok(Step::Do(Work::Outgoing(outgoing), Box::new(with_messages)))
}

fn create(
    store: &dyn Store,
    mut properties: Map<String, Value>,
    created: &Created,
) -> Result<(Kept, Outgoing), SetError> {
    let invalid = |name: &str, text: &str| SetError::invalid_properties([name], text);
    let mut id = |name: &str| match properties.remove(name) {
        Some(Value::String(id)) => Ok(id.strip_prefix('#').map_or(Some(id.clone()), |name| created.get(name).cloned())),
        _ => Err(invalid(name, "this property is required")),
    };
    let (email, identity) = (id("emailId")?, id("identityId")?);
    let given = envelope::parse(properties.remove("envelope").unwrap_or_default())?;
    if let Some((name, _)) = properties.into_iter().next() {
        return Err(invalid(&name, "this property cannot be set"));
    }
    let email = match email.as_deref().and_then(EmailId::parse) {
        Some(id) => lookup::email(store.rows(), store.account(), id).map_err(MethodError::from)?,
        None => None,
    };
    let email = email.ok_or_else(|| invalid("emailId", "no such Email"))?;
    let identity_id = identity.unwrap_or_default();
    let identity = object::find::<Identity>(store, &identity_id)?;
    let identity = identity.ok_or_else(|| invalid("identityId", "no such identity"))?;
    let digest = store.digest(&email).map_err(MethodError::from)?;
    let header = &digest.envelope;
    let from = identity.get("email").and_then(Value::as_str).unwrap_or_default();
    let envelope = given.unwrap_or_else(|| Envelope::of(header, from));
    if !store.may_send_as(&envelope.mail_from.email) {
        return Err(SetError::new("forbiddenMailFrom", "the envelope sender does not belong to your account"));
    }
    // RFC 6409 section 6.1: who sends in the name of others is refused.
    if header.from.is_empty()
        || !header.from.iter().filter_map(|from| from.address()).all(|from| store.may_send_as(&from))
    {
        return Err(SetError::new("forbiddenFrom", "the From address does not belong to your account"));
    }
    let envelope::Read { mut mail, recipients, send_at, is_scheduled } = envelope.read(store.now())?;
    let range = digest.structure.root().map_or(0..0, |root| root.header.clone());
    if range.end > HEADER_SECTION_BYTES_MAX as u64 {
        return Err(SetError::new("invalidEmail", "the header of the message is too long"));
    }
    let content = range.end..email.size;
    let header = store.body(&email).and_then(|mut body| read_range(&mut *body, range, HEADER_SECTION_BYTES_MAX));
    // RFC 8621 section 7.5: nobody learns of hidden recipients.
    let header = filter_fields(&header.map_err(MethodError::from)?, &["Bcc"], FilterMode::Drop);
    let header = if send_at > store.now() { with_date(header, send_at) } else { header };
    mail.body = Body::EightBit;
    mail.smtputf8 = !header.is_ascii() || recipients.iter().any(|to| !to.address.is_ascii());
    let kept = json!({
        "identityId": identity_id,
        "emailId": email.id.to_string(),
        "threadId": email.thread.to_string(),
        "envelope": envelope,
        "sendAt": send_at,
        IS_SCHEDULED: is_scheduled,
    });
    let (encoding, held) = (TransferEncoding::Identity, None);
    let content = Source { hash: email.hash, size: email.size, range: content, encoding, held, derived: None };
    let outgoing = Outgoing { header, content, mail, recipients, send_at };
    Ok((kept.as_object().cloned().unwrap_or_default(), outgoing))
}

/// The only change there is: `undoStatus` becomes `canceled`.
fn cancel(kept: &Kept, properties: &Map<String, Value>, now: u64) -> Result<(ObjectAction, Effect), SetError> {
    if properties.len() != 1 || properties.get("undoStatus") != Some(&json!("canceled")) {
        return Err(SetError::invalid_properties(properties.keys().cloned(), "a submission can only be canceled"));
    }
    if undo_status(kept, now) != "pending" {
        return Err(SetError::new("cannotUnsend", "the message is already being sent"));
    }
    let mut cancelled = kept.clone();
    cancelled.insert("isCancelled".into(), json!(true));
    let action = ObjectAction::Update { value: encoded(&cancelled), unchanged_since: None };
    Ok((action, Effect::Cancel(messages(kept))))
}

impl After {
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
