//! COPY and MOVE: one entry, so both are atomic (I5, RFC 6851 section 3.3).

use super::owner::Owner;
use super::row::{self, MessageRow, MessageState};
use super::view;
use super::writer::FolderWriter;
use super::{Place, Rules};
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId};
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use crate::uidset::UidSet;

/// Copies messages in UID order, with flags and internal date (RFC 9051 section 6.4.7): all or, from format 4 on, none.
pub fn copy(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    (source, destination): (FolderId, FolderId),
    uids: &UidSet,
    remove: bool,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if place.rules >= Rules::Format4 && (view::states_of(txn, account, source, uids)?.len() as u64) < uids.len() {
        return Ok(Reply::Refused(Refusal::Gone));
    }
    copy_existing(txn, place, account, (source, destination), uids, remove, outcome)
}

/// As [`copy`]; UIDs that do not exist are passed over.
pub fn copy_existing(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    (source, destination): (FolderId, FolderId),
    uids: &UidSet,
    remove: bool,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let Some(mut from) = open_live(txn, &mut owner, source)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let Some(to) = open_live(txn, &mut owner, destination)? else { return Ok(Reply::Refused(Refusal::NoFolder)) };
    let states = view::states_of(txn, account, source, uids)?;
    if !to.has_uids(states.len()) {
        return Ok(Reply::Refused(Refusal::UidsExhausted));
    }
    // Source and destination may be the same folder: then one writer does both.
    let mut to = (source != destination).then_some(to);
    let uidvalidity = to.as_ref().unwrap_or(&from).row().uidvalidity;
    if let Some(to) = &mut to {
        let keywords = from.keyword_names(states.iter().map(|state| state.flags).collect());
        to.make_room(txn, place.rules, &keywords)?;
    }
    let flags = match all_flags(place.rules, &mut from, to.as_mut(), &states) {
        Ok(flags) => flags,
        Err(refusal) => return Ok(Reply::Refused(refusal)),
    };
    let (mut old, mut new) = (Vec::with_capacity(states.len()), Vec::with_capacity(states.len()));
    for (ordinal, (was, flags)) in states.iter().zip(flags).enumerate() {
        let Some(message) = row::message(txn, account, source, was.uid)? else { continue };
        let row = MessageRow {
            saved_at: row::seconds(place.now),
            file_index: place.index,
            file_ordinal: ordinal as u32,
            ..message
        };
        new.push(if remove {
            from.transfer(txn, &mut owner, to.as_mut(), (*was, flags), &row, outcome)?
        } else {
            to.as_mut().unwrap_or(&mut from).add(txn, &mut owner, &row, flags, &[], outcome)?
        });
        old.push(was.uid);
    }
    let modseq = from.highest_modseq(&owner);
    from.finish(txn, &mut owner, outcome)?;
    if let Some(to) = to {
        to.finish(txn, &mut owner, outcome)?;
    }
    owner.finish(txn)?;
    Ok(Reply::Copied {
        folder: destination,
        uidvalidity,
        from: old.into_iter().collect(),
        to: new.into_iter().collect(),
        modseq,
    })
}

/// The flags of each message in the destination, whose keyword table may order them differently. Nothing is written yet,
/// so a refusal leaves everything as it was.
fn all_flags(
    rules: Rules,
    from: &mut FolderWriter,
    mut to: Option<&mut FolderWriter>,
    states: &[MessageState],
) -> Result<Vec<Flags>, Refusal> {
    let mut flags = Vec::with_capacity(states.len());
    for was in states {
        let keywords = match &mut to {
            Some(to) if was.flags.intersects(Flags::KEYWORDS) => {
                to.keyword_bits_of_new(rules, &from.keyword_names(was.flags))?
            }
            _ => was.flags & Flags::KEYWORDS,
        };
        flags.push(was.flags & Flags::SYSTEM | keywords);
    }
    Ok(flags)
}

/// A writer for a folder that is not being removed.
pub fn open_live(txn: &dyn Txn, owner: &mut Owner, folder: FolderId) -> Result<Option<FolderWriter>, ReadError> {
    match FolderWriter::open(txn, owner, folder)? {
        Some(writer) if !writer.is_removed(txn)? => Ok(Some(writer)),
        _ => Ok(None),
    }
}
