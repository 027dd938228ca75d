//! Email/changes (RFC 8621 section 4.3).

use super::facts;
use crate::jmap::arguments::read;
use crate::jmap::error::MethodError;
use crate::jmap::guest::Guest;
use crate::jmap::standard::GetChanges;
use crate::jmap::store::Store;
use model::mailbox::changes::{self, Changes, Since};
use model::mailbox::email::EmailId;
use model::{AccountId, Read, ReadError};
use serde_json::{Map, Value};

pub fn changes(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: GetChanges = read(arguments)?;
    let (since, most) = arguments.check(store)?;
    let changes = changed(store.rows(), store.account(), store.guest(), &since, most)?;
    let changes = changes.map(|changes| shown(store, changes)).transpose()?;
    arguments.response(store, changes, |email| email.to_string()).map(Value::Object)
}

/// The Emails that changed for the owner or a guest; `None` when they cannot be calculated.
pub fn changed(
    from: &dyn Read,
    account: AccountId,
    guest: Option<&Guest>,
    since: &Since,
    most: usize,
) -> Result<Option<Changes<EmailId>>, ReadError> {
    match guest {
        Some(guest) => guest.changed_emails(from, account, since, most),
        None => changes::emails(from, account, since, most),
    }
}

/// The changes as clients see them: an Email of which every place has `\Deleted` is destroyed (RFC 8621 section 4.1.1).
fn shown(store: &dyn Store, changes: Changes<EmailId>) -> Result<Changes<EmailId>, MethodError> {
    let mut shown = Changes { created: Vec::new(), updated: Vec::new(), ..changes };
    for (ids, list) in [(changes.created, &mut shown.created), (changes.updated, &mut shown.updated)] {
        for id in ids {
            let is_there = facts::find(store, id)?.is_some();
            if is_there { list.push(id) } else { shown.destroyed.push(id) }
        }
    }
    Ok(shown)
}
