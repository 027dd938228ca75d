//! Thread/get and Thread/changes (RFC 8621 section 3).

use super::arguments::{read, read_for};
use super::email::facts;
use super::error::MethodError;
use super::standard::{self, Get, GetChanges, Wanted};
use super::store::Store;
use model::mailbox::email::EmailId;
use model::mailbox::thread::ThreadId;
use model::mailbox::{changes, lookup};
use serde_json::{Map, Value, json};

/// The Emails of a thread that the user may read; `None` without any.
pub fn members(store: &dyn Store, thread: ThreadId) -> Result<Option<Vec<EmailId>>, MethodError> {
    let mut readable = Vec::new();
    for id in lookup::thread(store.rows(), store.account(), thread)?.unwrap_or_default() {
        if store.guest().is_none() || facts::find(store, id)?.is_some() {
            readable.push(id);
        }
    }
    Ok((!readable.is_empty()).then_some(readable))
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    let wanted = Wanted::new(arguments.properties, &["id", "emailIds"])?;
    let Some(ids) = arguments.ids else {
        return Err(MethodError::new("requestTooLarge", "ids is required for threads"));
    };
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    for id in standard::ids(ids)? {
        let thread = ThreadId::parse(&id);
        let emails = thread.map(|thread| members(store, thread)).transpose()?.flatten();
        match emails {
            Some(emails) => {
                let emails: Vec<String> = emails.iter().map(ToString::to_string).collect();
                list.push(wanted.of(json!({ "id": id, "emailIds": emails })));
            }
            None => not_found.push(id),
        }
    }
    let state = standard::state(store, super::email::index_of(store)?.threads);
    Ok(standard::got(&arguments.account_id, &state, list, not_found))
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: GetChanges = read(arguments)?;
    let (since, most) = arguments.check(store)?;
    let changes = match store.guest() {
        Some(guest) => guest.changed_threads(store, &since, most)?,
        None => changes::threads(store.rows(), store.account(), &since, most)?,
    };
    arguments.response(store, changes, |thread| thread.to_string()).map(Value::Object)
}
