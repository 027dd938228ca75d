//! Snoozed Emails return to the inbox whatever happens to leaders: in the end none waits beyond its time.
//! The answer to a muted letter is there once.

use crate::world::{World, shard_of};
use cluster::runtime::{Instant, sleep};
use model::mailbox::journal::Kind;
use model::mailbox::name::INBOX;
use model::mailbox::object::objects;
use model::mailbox::row::SpecialUse;
use model::mailbox::{lookup, retained, row};
use model::{AccountId, Flags, Read, ReadError, UnixMillis};
use protocols_jmap::reminder;
use protocols_jmap::snooze::{Snooze, parse_object_id};
use std::ops::ControlFlow;
use std::time::Duration;

/// Elections and the look at all accounts that follows them are over by then.
const PATIENCE: Duration = Duration::from_secs(30);

/// Waits until no Email of an account is overdue.
pub async fn check(world: &World, account: AccountId) {
    let (shard, deadline) = (shard_of(account), Instant::now() + PATIENCE);
    loop {
        let Some((machine, store)) = world.stores_with(shard).into_iter().next() else { return };
        let Some(now) = world.cluster(machine).map(|cluster| cluster.clock().now()) else { return };
        let rows = store.state(shard).and_then(|state| state.read()).map_err(|error| error.to_string());
        let waiting = rows.and_then(|rows| overdue(&rows, account, now).map_err(|error| error.to_string()));
        if waiting == Ok(0) {
            let has_reminders = world.book.lock().has_reminders;
            if has_reminders && let Ok(rows) = store.state(shard).and_then(|state| state.read()) {
                // A disk may fail; then nothing is known.
                let _ = check_muted(world, &rows, account);
            }
            return;
        }
        if Instant::now() >= deadline {
            return world.violation(format!("snoozed Emails of account {} do not return: {waiting:?}", account.0));
        }
        sleep(Duration::from_millis(500)).await;
    }
}

/// Only muted letters have answers. One is in the inbox if the format lacked muting, or a read failed.
fn check_muted(world: &World, rows: &dyn Read, account: AccountId) -> Result<(), ReadError> {
    let (mut letters, inbox) = (Vec::<lookup::Listed>::new(), row::folder_id(rows, account, INBOX)?);
    lookup::emails(rows, account, &mut |email| letters.extend((email.thread.founder == email.id).then_some(email)))?;
    let mut expired = expired_from_junk(rows, account)?;
    for letter in letters {
        let Some(at) = letter.location else { continue };
        let state = row::state(rows, account, at.folder, at.uid)?;
        let is_acknowledged = state.is_some_and(|state| state.flags.contains(Flags::ANSWERED));
        let mut places = Vec::new();
        for id in lookup::thread(rows, account, letter.thread)?.into_iter().flatten().filter(|id| *id != letter.id) {
            places.extend(lookup::email(rows, account, id)?.into_iter().flat_map(|email| email.locations));
        }
        let is_missing = is_acknowledged && places.is_empty();
        if is_missing && expired > 0 {
            expired -= 1;
        } else if is_missing || places.len() > 1 {
            world.violation(format!("the answer to a muted letter is not there once: {places:?}"));
        } else if places.iter().any(|at| Some(at.folder) != inbox) {
            world.happened("muted answer archived");
        }
    }
    Ok(())
}

/// These are answers: an organiser gives Archive the Junk role, and with an administrator Junk expires in seconds.
fn expired_from_junk(rows: &dyn Read, account: AccountId) -> Result<usize, ReadError> {
    let mut count = 0;
    retained::visit(rows, account, retained::first_id_at(0), &mut |_, item| {
        count += usize::from(item.origin.is_some_and(|origin| origin.special_use == Some(SpecialUse::Junk)));
        ControlFlow::Continue(())
    })?;
    Ok(count)
}

/// How many Emails wait in Snoozed though their time has come, lack their reminder, or have had it twice.
fn overdue(rows: &dyn Read, account: AccountId, now: UnixMillis) -> Result<usize, ReadError> {
    let mut count = 0;
    for (id, row) in objects(rows, account, Kind::SNOOZE, None, usize::MAX)? {
        if let Some(id) = reminder::parse_object_id(&id) {
            count += usize::from(reminder::is_pending(rows, account, id)?);
            let inbox = row::folder_id(rows, account, INBOX)?;
            for at in lookup::email(rows, account, id)?.into_iter().flat_map(|email| email.locations) {
                let state = row::state(rows, account, at.folder, at.uid)?;
                let was_filed = state.is_some_and(|state| state.flags.contains(Flags::FLAGGED));
                count += usize::from(was_filed && Some(at.folder) == inbox);
            }
        }
        let due = Snooze::decode(&row).filter(|snooze| snooze.until <= now).zip(parse_object_id(&id));
        let Some((snooze, id)) = due else { continue };
        for at in lookup::email(rows, account, id)?.into_iter().flat_map(|email| email.locations) {
            let state = row::state(rows, account, at.folder, at.uid)?;
            let is_there = state.is_some_and(|state| !state.flags.contains(Flags::DELETED));
            count += usize::from(is_there && at.folder == snooze.folder());
        }
    }
    Ok(count)
}
