//! EmailSubmission/get and /changes (RFC 8621 sections 7.1 and 7.2).

use super::scheduled::{IS_CANCELLED, has_returned};
use super::{Kept, delivery_status};
use crate::arguments::read_for;
use crate::email::header::utc_date;
use crate::error::MethodError;
use crate::object;
use crate::standard::{self, Get, Wanted};
use crate::store::Store;
use model::limits::OBJECTS_PER_KIND_MAX;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectRow, objects};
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
    rows.into_iter().map(|(id, row)| Ok((String::from_utf8_lossy(&id).into_owned(), decoded(store, &row)?))).collect()
}

/// One submission.
pub fn find(store: &dyn Store, id: &str) -> Result<Option<Kept>, MethodError> {
    let row = model::mailbox::object::object(store.rows(), store.account(), Kind::SUBMISSION, id.as_bytes())?;
    row.map(|row| decoded(store, &row)).transpose()
}

fn decoded(store: &dyn Store, row: &ObjectRow) -> Result<Kept, MethodError> {
    let mut kept: Kept = serde_json::from_slice(&row.value).unwrap_or_default();
    if has_returned(store.rows(), store.account(), &kept, row.created)? {
        kept.insert(IS_CANCELLED.into(), true.into());
    }
    Ok(kept)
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

pub fn send_at(kept: &Kept) -> UnixMillis {
    kept.get("sendAt").and_then(Value::as_u64).unwrap_or_default()
}

/// `pending` while it can be taken back.
pub fn undo_status(kept: &Kept, now: UnixMillis) -> &'static str {
    match kept.get(IS_CANCELLED) {
        Some(Value::Bool(true)) => "canceled",
        _ if send_at(kept) > now => "pending",
        _ => "final",
    }
}

/// As clients see it.
pub fn show(store: &dyn Store, id: &str, kept: &Kept) -> Result<Value, MethodError> {
    Ok(json!({
        "id": id,
        "identityId": kept.get("identityId"),
        "emailId": kept.get("emailId"),
        "threadId": kept.get("threadId"),
        "envelope": kept.get("envelope"),
        "sendAt": utc_date(i64::try_from(send_at(kept) / 1000).unwrap_or_default()),
        "undoStatus": undo_status(kept, store.now()),
        "deliveryStatus": delivery_status::property(store.rows(), kept)?,
        "dsnBlobIds": [],
        "mdnBlobIds": [],
    }))
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    let wanted = Wanted::new(arguments.properties, &PROPERTIES)?;
    let state = state(store)?.to_string();
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    let ids = match arguments.ids {
        Some(ids) => standard::ids(ids)?,
        None => standard::ids(all(store)?.into_iter().map(|(id, _)| id).collect())?,
    };
    for id in ids {
        match find(store, &id)? {
            Some(kept) => list.push(wanted.of(show(store, &id, &kept)?)),
            None => not_found.push(id),
        }
    }
    Ok(standard::got(&arguments.account_id, &state, list, not_found))
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    object::get_changes(store, Kind::SUBMISSION, arguments)
}
