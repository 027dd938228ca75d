//! Thread/get and Thread/changes (RFC 8621 section 3).

use super::arguments::{check_account, read};
use super::error::MethodError;
use super::standard::{self, Get, GetChanges, Wanted};
use super::store::Store;
use model::mailbox::thread::ThreadId;
use model::mailbox::{changes, lookup};
use serde_json::{Map, Value, json};

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read(arguments)?;
    check_account(store, &arguments.account_id)?;
    let wanted = Wanted::new(arguments.properties, &["id", "emailIds"])?;
    let Some(ids) = arguments.ids else {
        return Err(MethodError::new("requestTooLarge", "ids is required for threads"));
    };
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    for id in standard::ids(ids)? {
        let thread = ThreadId::parse(&id);
        let emails = thread.map(|thread| lookup::thread(store.rows(), store.account(), thread)).transpose()?.flatten();
        match emails {
            Some(emails) => {
                let emails: Vec<String> = emails.iter().map(ToString::to_string).collect();
                list.push(wanted.of(json!({ "id": id, "emailIds": emails })));
            }
            None => not_found.push(id),
        }
    }
    let state = super::email::index_of(store)?.threads.to_string();
    Ok(standard::got(&arguments.account_id, &state, list, not_found))
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: GetChanges = read(arguments)?;
    let (since, most) = arguments.check(store)?;
    let changes = changes::threads(store.rows(), store.account(), &since, most)?;
    arguments.response(changes, |thread| thread.to_string()).map(Value::Object)
}
