//! Undoes a COPY or MULTIAPPEND that did not reach its last part, as far as that loses nothing (I22).
//!
//! Clients see the early parts, and act on them. One that finds 5,250 of 20,000 messages in the destination copies the
//! rest and empties the source. If the 5,250 were then removed, they would exist nowhere. So a copy is removed only
//! while it is spare:
//!
//! - If nothing else has arrived in the destination, it is spare while its original is still in place.
//! - Otherwise a client may have resumed the command. It is spare only if the destination has got the message again.
//!
//! An appended message has no original, so it stays.

use super::copy::open_live;
use super::copy_part::UnfinishedCopy;
use super::email::{EmailId, Location};
use super::owner::Owner;
use super::{Place, lookup, row, view};
use crate::flags::Flags;
use crate::ids::{AccountId, OperationId, Uid};
use crate::key;
use crate::limits::{COPIES_UNDONE_PER_ENTRY, PLACES_EXAMINED_PER_COPY};
use crate::outcome::Outcome;
use crate::reply::Reply;
use crate::txn::{Read, ReadError, Txn};
use crate::uidset::UidSet;
use faults::Fault;

/// Examines a bounded number of the copies that the command `whole` made; [`Reply::Reaped`] says whether there are
/// more. The newest go first, so that a client that looks meanwhile finds the beginning of the command.
pub fn undo(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    whole: OperationId,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let record = key::unfinished_copy(account, whole);
    let Some(unfinished) = UnfinishedCopy::read(txn, &record)? else { return Ok(Reply::Reaped { more: false }) };
    txn.delete(&record);

    // A folder that is being removed takes the copies with it.
    let folder = unfinished.destination;
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Reaped { more: false }) };
    let Some(mut writer) = open_live(txn, &mut owner, folder)? else { return Ok(Reply::Reaped { more: false }) };

    let undisturbed_uidnext = unfinished.undo.unwrap_or_else(|| undisturbed_uidnext(&unfinished.uids));
    let may_be_resumed = writer.row().uidnext != undisturbed_uidnext;
    let (left, examined) = split_last(&unfinished.uids, COPIES_UNDONE_PER_ENTRY);
    for was in view::states_of(txn, account, folder, &examined)?.into_iter().rev() {
        let is_spare = is_spare(txn, account, Location { folder, uid: was.uid }, may_be_resumed)?;
        faults::mark_if("an undo keeps a copy", || !is_spare);
        if (is_spare || faults::planted(Fault::UndoTakesLastPlace)) && !faults::planted(Fault::UndoneCopyStays) {
            writer.remove(txn, &mut owner, was, outcome)?;
        }
    }
    writer.finish(txn, &mut owner, outcome)?;
    owner.finish(txn)?;

    let more = !left.is_empty();
    if more {
        let rest = UnfinishedCopy { destination: folder, uids: left, at: place.now, undo: Some(undisturbed_uidnext) };
        txn.put(&record, &rest.encode());
    }
    Ok(Reply::Reaped { more })
}

/// The UIDNEXT of a folder that has given out nothing but `uids` since the first of them.
fn undisturbed_uidnext(uids: &UidSet) -> Uid {
    uids.iter().next().map_or(0, |first| first.saturating_add(uids.len() as Uid))
}

/// All but the highest `count` UIDs, and those.
fn split_last(uids: &UidSet, count: usize) -> (UidSet, UidSet) {
    let descending = uids.ranges().iter().rev().flat_map(|(first, last)| (*first..=*last).rev());
    let Some(lowest) = descending.take(count).last() else { return Default::default() };

    let rest = if lowest > 1 { uids.intersection(&UidSet::range(1, lowest - 1)) } else { UidSet::new() };
    (rest, uids.intersection(&UidSet::range(lowest, Uid::MAX)))
}

fn is_spare(from: &dyn Read, account: AccountId, copy: Location, may_be_resumed: bool) -> Result<bool, ReadError> {
    let Some(message) = row::message(from, account, copy.folder, copy.uid)? else { return Ok(false) };
    let places = lookup::first_locations(from, account, EmailId::of(&message.hash), PLACES_EXAMINED_PER_COPY)?;
    // Among so many equal messages, a later one need not be a repetition of this one.
    if may_be_resumed && places.len() == PLACES_EXAMINED_PER_COPY {
        return Ok(false);
    }

    for other in places {
        let stands_in = if may_be_resumed {
            other.folder == copy.folder && other.uid > copy.uid
        } else {
            // An original that was moved since, to Trash for example, has a later index.
            let row = row::message(from, account, other.folder, other.uid)?;
            row.is_some_and(|row| row.file_index < message.file_index)
        };
        if stands_in && stays(from, account, other)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether neither the message nor its folder is on its way out.
fn stays(from: &dyn Read, account: AccountId, at: Location) -> Result<bool, ReadError> {
    let state = row::state(from, account, at.folder, at.uid)?;
    let is_undeleted = state.is_some_and(|state| !state.flags.contains(Flags::DELETED));
    Ok(is_undeleted && from.get(&key::garbage(account, at.folder))?.is_none())
}
