//! EmailSubmission/get and /changes (RFC 8621 sections 7.1 and 7.2). How far a submission is stands in the queue's rows.

use super::Kept;
use crate::jmap::arguments::{check_account, read};
use crate::jmap::email::header::utc_date;
use crate::jmap::error::MethodError;
use crate::jmap::object;
use crate::jmap::standard::{self, Get, Wanted};
use crate::jmap::store::Store;
use model::limits::OBJECTS_PER_KIND_MAX;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::objects;
use model::queue::row::{Progress, QueueRow};
use model::queue::view;
use model::{OperationId, UnixMillis};
use serde_json::{Map, Value, json};

const PROPERTIES: [&str; 10] = [
    "id",
    "identityId",
    "emailId",
    "threadId",
    "envelope",
    "sendAt",
    "undoStatus",
    "deliveryStatus",
    "dsnBlobIds",
    "mdnBlobIds",
];

/// The submissions that are kept, by id.
pub fn all(store: &dyn Store) -> Result<Vec<(String, Kept)>, MethodError> {
    let rows = objects(store.rows(), store.account(), Kind::SUBMISSION, None, OBJECTS_PER_KIND_MAX as usize)?;
    let read = |(id, row): (Vec<u8>, model::mailbox::object::ObjectRow)| {
        (String::from_utf8_lossy(&id).into_owned(), serde_json::from_slice(&row.value).unwrap_or_default())
    };
    Ok(rows.into_iter().map(read).collect())
}

/// The state of submissions.
pub fn state(store: &dyn Store) -> Result<u64, MethodError> {
    Ok(journal::kind(store.rows(), store.account(), Kind::SUBMISSION)?.state)
}

/// The queued messages that carry a submission.
pub fn messages(kept: &Kept) -> Vec<OperationId> {
    let ids = kept.get("messages").and_then(Value::as_array).into_iter().flatten();
    ids.filter_map(|id| OperationId::from_hex(id.as_str()?)).collect()
}

fn send_at(kept: &Kept) -> UnixMillis {
    kept.get("sendAt").and_then(Value::as_u64).unwrap_or_default()
}

/// `pending` while it can be taken back.
pub fn undo_status(kept: &Kept, now: UnixMillis) -> &'static str {
    match kept.get("isCancelled") {
        Some(Value::Bool(true)) => "canceled",
        _ if send_at(kept) > now => "pending",
        _ => "final",
    }
}

/// As clients see it.
pub fn show(store: &dyn Store, id: &str, kept: &Kept) -> Result<Value, MethodError> {
    let mut rows = Vec::new();
    for message in messages(kept) {
        rows.extend(view::message(store.rows(), message)?);
    }
    let envelope = kept.get("envelope").cloned().unwrap_or_default();
    let recipients = envelope["rcptTo"].as_array().into_iter().flatten().filter_map(|to| to["email"].as_str());
    let status: Map<String, Value> = recipients.map(|email| (email.to_owned(), status(email, &rows))).collect();
    Ok(json!({
        "id": id,
        "identityId": kept.get("identityId"),
        "emailId": kept.get("emailId"),
        "threadId": kept.get("threadId"),
        "envelope": envelope,
        "sendAt": utc_date(i64::try_from(send_at(kept) / 1000).unwrap_or_default()),
        "undoStatus": undo_status(kept, store.now()),
        "deliveryStatus": status,
        "dsnBlobIds": [],
        "mdnBlobIds": [],
    }))
}

/// How far a recipient is. One that is in no row any more was handed over, or a report was sent.
fn status(email: &str, rows: &[QueueRow]) -> Value {
    let is_it = |address: &str| address.eq_ignore_ascii_case(email);
    let found = rows.iter().flat_map(|row| &row.recipients).find(|to| {
        let original = to.original.as_deref().and_then(|original| original.split_once(';'));
        is_it(&to.address) || original.is_some_and(|(_, address)| is_it(address))
    });
    let (delivered, said) = match found {
        None => ("unknown", "250 2.0.0 done"),
        Some(to) if to.progress == Progress::Pending => ("queued", to.last_text.as_str()),
        Some(to) if to.progress == Progress::Failed => ("no", to.last_text.as_str()),
        Some(to) => ("unknown", to.last_text.as_str()),
    };
    json!({ "smtpReply": if said.is_empty() { "250 2.0.0 queued" } else { said }, "delivered": delivered, "displayed": "unknown" })
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read(arguments)?;
    check_account(store, &arguments.account_id)?;
    let wanted = Wanted::new(arguments.properties, &PROPERTIES)?;
    let (all, state) = (all(store)?, state(store)?.to_string());
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    let ids = match arguments.ids {
        Some(ids) => standard::ids(ids)?,
        None => standard::ids(all.iter().map(|(id, _)| id.clone()).collect())?,
    };
    for id in ids {
        match all.iter().find(|(other, _)| *other == id) {
            Some((_, kept)) => list.push(wanted.of(show(store, &id, kept)?)),
            None => not_found.push(id),
        }
    }
    Ok(standard::got(&arguments.account_id, &state, list, not_found))
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    object::get_changes(store, Kind::SUBMISSION, arguments)
}
