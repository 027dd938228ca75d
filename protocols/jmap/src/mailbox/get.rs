//! Mailbox/get and Mailbox/changes (RFC 8621 sections 2.1 and 2.2).

use super::rights::{SHARE_WITH, share_with};
use super::{Counts, all, changed};
use crate::arguments::{read, read_for};
use crate::email::index_of;
use crate::error::MethodError;
use crate::ids;
use crate::standard::{self, Get, GetChanges, Wanted};
use crate::store::Store;
use serde_json::{Map, Value, json};

const PROPERTIES: [&str; 12] = [
    "id",
    "name",
    "parentId",
    "role",
    "sortOrder",
    "totalEmails",
    "unreadEmails",
    "totalThreads",
    "unreadThreads",
    "myRights",
    "isSubscribed",
    SHARE_WITH,
];

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    let wants_shares = arguments.properties.iter().flatten().any(|name| name == SHARE_WITH);
    let wanted = Wanted::new(arguments.properties, &PROPERTIES)?;
    let state = standard::state(store, index_of(store)?.mailboxes);
    let (mailboxes, counts) = (all(store)?, Counts::new(store)?);
    let show = |mailbox: &super::Mailbox| {
        let mut shown = wanted.of(mailbox.show(&counts));
        if wants_shares {
            shown[SHARE_WITH] = share_with(store, mailbox.id)?;
        }
        Ok::<_, MethodError>(shown)
    };
    let Some(named) = arguments.ids else {
        let list = mailboxes.iter().map(show).collect::<Result<_, _>>()?;
        return Ok(standard::got(&arguments.account_id, &state, list, Vec::new()));
    };
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    for id in standard::ids(named)? {
        match mailboxes.iter().find(|mailbox| Some(mailbox.id) == ids::parse_mailbox(&id)) {
            Some(mailbox) => list.push(show(mailbox)?),
            None => not_found.push(id),
        }
    }
    Ok(standard::got(&arguments.account_id, &state, list, not_found))
}

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: GetChanges = read(arguments)?;
    let (since, most) = arguments.check(store)?;
    let found = changed(store, &since, most)?;
    let (changes, only_counts) = found.map_or((None, false), |(changes, only_counts)| (Some(changes), only_counts));
    let mut response = arguments.response(store, changes, ids::mailbox)?;
    let counts = ["totalEmails", "unreadEmails", "totalThreads", "unreadThreads"];
    response.insert("updatedProperties".into(), if only_counts { json!(counts) } else { Value::Null });
    Ok(Value::Object(response))
}
