//! MailboxRetention/get and /set, an extension of this server: one object for each mailbox, under its id, for the owner.

use crate::arguments::{read, read_for};
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, Step, Work};
use crate::ids;
use crate::limits::jmap::RETENTION_DAYS_MAX;
use crate::object::{Members, Of, SetAnswer, SetArguments, not_found, unknown};
use crate::patch::refuse_paths;
use crate::standard::{self, Get, Wanted};
use crate::store::Store;
use model::Reply;
use model::limits::OBJECTS_PER_ENTRY_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::ObjectChanges;
use model::mailbox::view::FolderView;
use protocols_base::retention::{self, Days, Defaults};
use protocols_base::store::StoreError;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

const PROPERTIES: [&str; 5] = ["id", "days", "defaultSeconds", "seconds", "maySet"];

/// The mailboxes by id, with their owner's choices.
fn all(store: &dyn Store) -> Result<BTreeMap<String, (FolderView, Option<Days>)>, MethodError> {
    if store.guest().is_some() {
        return Err(MethodError::new("forbidden", "only the owner can see and set how long a mailbox keeps mail"));
    }
    let choices = retention::choices(store.rows(), store.account())?;
    let item = |folder: FolderView| {
        let days = choices.get(&folder.id).copied();
        (ids::mailbox(folder.id), (folder, days))
    };
    Ok(retention::folders(store.rows(), store.account())?.into_iter().map(item).collect())
}

fn state(store: &dyn Store) -> Result<u64, MethodError> {
    Ok(journal::kind(store.rows(), store.account(), Kind::RETENTION)?.state)
}

fn shown(defaults: &Defaults, FolderView { id, row }: &FolderView, days: Option<Days>) -> Value {
    json!({
        "id": ids::mailbox(*id),
        "days": days,
        "defaultSeconds": defaults.seconds(row, None),
        "seconds": defaults.seconds(row, days),
        "maySet": retention::may_expire(row.special_use),
    })
}

/// MailboxRetention/get. The state is that of the choices alone.
pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    let wanted = Wanted::new(arguments.properties, &PROPERTIES)?;
    let (all, defaults) = (all(store)?, store.retention_defaults());
    let ids = arguments.ids.map(standard::ids).transpose()?.unwrap_or_else(|| all.keys().cloned().collect());
    let (mut list, mut missing) = (Vec::new(), Vec::new());
    for id in ids {
        match all.get(&id) {
            Some((folder, days)) => list.push(wanted.of(shown(&defaults, folder, *days))),
            None => missing.push(id),
        }
    }
    Ok(standard::got(&arguments.account_id, &state(store)?.to_string(), list, missing))
}

/// MailboxRetention/set.
pub fn set(store: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    attempt(store, read(arguments)?, 1)
}

fn attempt(store: &dyn Store, arguments: SetArguments, tries: u32) -> Result<Step, MethodError> {
    let (all, old_state, defaults) = (all(store)?, state(store)?, store.retention_defaults());
    arguments.check(store, old_state)?;
    let mut answer = SetAnswer { account_id: arguments.account_id.clone(), old_state, ..SetAnswer::default() };
    let missing = not_found();
    let fixed = SetError::new("forbidden", "each mailbox has one such object, which can only be updated");
    for name in arguments.create.iter().flat_map(BTreeMap::keys) {
        answer.refuse(Of::Create(name.clone(), String::new(), Value::Null), &fixed);
    }
    for id in arguments.destroy.iter().flatten() {
        answer.refuse(Of::Destroy(id.clone()), if all.contains_key(id) { &fixed } else { &missing });
    }
    let (mut of, mut changes) = (Vec::new(), Vec::new());
    for (id, patch) in arguments.update.iter().flatten() {
        let wanted = all
            .get(id)
            .ok_or_else(not_found)
            .and_then(|(folder, old)| Ok((folder.id, patched(&defaults, folder, *old, patch)?)));
        let change = match wanted {
            Ok((folder, days)) => Ok(retention::change(store.rows(), store.account(), folder, days)?),
            Err(error) => Err(error),
        };
        match change {
            Ok(Some(change)) => {
                of.push(Of::Update(id.clone(), Value::Null));
                changes.push(change);
            }
            Ok(None) => answer.unchanged.push(id.clone()),
            Err(error) => answer.refuse(Of::Update(id.clone(), Value::Null), &error),
        }
    }
    if changes.len() > OBJECTS_PER_ENTRY_MAX {
        let text = format!("a call is limited to {OBJECTS_PER_ENTRY_MAX} changes");
        return Err(MethodError::new("requestTooLarge", text));
    }
    let changes = ObjectChanges { kind: Kind::RETENTION, if_in_state: Some(old_state), changes };
    let command = MailboxCommand::Objects { account: store.account(), changes };
    let commands = if of.is_empty() { Vec::new() } else { vec![command] };
    let next = move |store: &dyn Store, done: Done, names: &mut Created| match done.changes().into_iter().next() {
        None => Ok(Step::Answer(answer.finish(old_state, of, &[], names))),
        Some(Ok(Reply::Objects { state, results })) => Ok(Step::Answer(answer.finish(state, of, &results, names))),
        Some(Err(StoreError::Stale)) => {
            arguments.check_again(tries)?;
            attempt(store, arguments, tries + 1)
        }
        Some(_) => Err(unknown()),
    };
    Ok(Step::Do(Work::Changes(commands), Box::new(next)))
}

fn patched(
    defaults: &Defaults,
    folder: &FolderView,
    old: Option<Days>,
    patch: &Members,
) -> Result<Option<Days>, SetError> {
    refuse_paths(patch)?;
    let new = match patch.get("days") {
        None => Some(old),
        Some(Value::Null) => Some(None),
        Some(value) => {
            let days = value.as_u64().and_then(|days| Days::try_from(days).ok());
            days.filter(|days| *days <= RETENTION_DAYS_MAX).map(Some)
        }
    };
    // RFC 8620 section 5.3: a patch may repeat what the server has set.
    let current = shown(defaults, folder, old);
    let is_wrong = |name: &str, value: &Value| match name {
        "days" => new.is_none(),
        _ => current.get(name) != Some(value),
    };
    let wrong: Vec<String> =
        patch.iter().filter(|(name, value)| is_wrong(name, value)).map(|(name, _)| name.clone()).collect();
    let Some(days) = new.filter(|_| wrong.is_empty()) else {
        let text = format!("only days can be set: to null, 0 for never, or at most {RETENTION_DAYS_MAX}");
        return Err(SetError::invalid_properties(wrong, text));
    };
    if days.is_none() || days == old {
        Ok(days)
    } else if !retention::may_expire(folder.row.special_use) {
        Err(SetError::new("forbidden", "mail never expires in a mailbox with this role"))
    } else {
        Ok(days)
    }
}
