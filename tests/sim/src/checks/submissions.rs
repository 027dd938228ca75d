//! Mail that is sent by JMAP (RFC 8621 section 7.5): what was acknowledged is kept, what was cancelled never left, and everything
//! else leaves, which [`super::outside`] checks.

use crate::world::{World, shard_of};
use model::mailbox::journal::Kind;
use model::mailbox::object::objects;
use model::{AccountId, OperationId};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt::Display;

/// Compares the submissions of an account with what clients know, and gives the messages that must leave to [`super::outside`].
pub fn check(world: &World, account: AccountId) {
    let shard = shard_of(account);
    let found = match read(world, account) {
        Ok(found) => found,
        Err(violation) => return world.violation(violation),
    };
    let mut kept = BTreeMap::new();
    for (id, submission) in found {
        let is_cancelled = submission["isCancelled"] == true;
        if is_cancelled_by_deletion(&submission) {
            world.happened("scheduled message cancelled by deletion");
        }
        let messages = submission["messages"].as_array().into_iter().flatten();
        for message in messages.filter_map(|message| OperationId::from_hex(message.as_str()?)) {
            // What is not accepted must not arrive.
            if !is_cancelled {
                world.elsewhere.lock().accepted.insert(message, shard);
            }
        }
        kept.insert(id, is_cancelled);
    }
    let known = world.book.lock().submissions.0.clone();
    for ((_, id), was_cancelled) in known.iter().filter(|((of, _), _)| *of == account) {
        let is_wrong = kept.get(id).is_none_or(|is_cancelled| *was_cancelled && !is_cancelled);
        if is_wrong {
            let kept = kept.get(id);
            world.violation(format!("I1: submission {id}, cancelled: {was_cancelled}, is kept as cancelled: {kept:?}"));
        }
    }
}

/// How many submissions the deletion of their message has cancelled so far; `None` when they cannot be read.
pub fn cancelled_by_deletion(world: &World, account: AccountId) -> Option<usize> {
    Some(read(world, account).ok()?.values().filter(|submission| is_cancelled_by_deletion(submission)).count())
}

fn is_cancelled_by_deletion(submission: &Value) -> bool {
    submission["isCancelled"] == true && submission["isScheduled"].is_null()
}

/// The submissions by id, on the leader: it has applied every cancellation whose message has left its queue.
fn read(world: &World, account: AccountId) -> Result<BTreeMap<String, Value>, String> {
    let shard = shard_of(account);
    let leader = super::outside::leader(world, shard);
    let Some((_, store)) = world.stores_with(shard).into_iter().find(|(machine, _)| Some(*machine) == leader) else {
        return Err(format!("liveness: {shard} has no leader"));
    };
    let unreadable = |error: &dyn Display| format!("submissions of account {}: {error}", account.0);
    let rows = store.state(shard).and_then(|state| state.read()).map_err(|error| unreadable(&error))?;
    let found = objects(&rows, account, Kind::SUBMISSION, None, usize::MAX).map_err(|error| unreadable(&error))?;
    let decoded = found.iter().map(|(id, row)| {
        (String::from_utf8_lossy(id).into_owned(), serde_json::from_slice(&row.value).unwrap_or_default())
    });
    Ok(decoded.collect())
}
