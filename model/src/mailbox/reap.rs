//! Takes away what deleted folders and removed accounts left, a bounded piece per entry.

use super::email::{self, Location};
use super::owner::Owner;
use super::retained::Retainer;
use super::{Place, Rules, dav, row, writer};
use crate::codec;
use crate::ids::{AccountId, FolderId, Uid};
use crate::key;
use crate::limits::{INDEXED_PER_ENTRY_MAX, REAPED_PER_ENTRY};
use crate::outcome::{Outcome, Touch};
use crate::reply::Reply;
use crate::txn::{ReadError, Txn, prefix_end};
use std::ops::ControlFlow;

/// The last garbage of a removed account with an index: what belongs to no folder. No folder has this id.
pub const REST: FolderId = FolderId(u64::MAX);
/// Where messages of removed folders are remembered: no folder has this id either.
pub const REMOVED_FOLDERS: FolderId = row::NO_FOLDER;
/// Tables with rows of an account that belong to no folder (format 5).
const TABLES_OF_REST: [u8; 12] = *b"ELTJWVSHYI^~";

/// Removes up to a bound of rows of one garbage folder, then the folder, then a removed account.
pub fn reap(txn: &mut dyn Txn, place: Place, account: AccountId, outcome: &mut Outcome) -> Result<Reply, ReadError> {
    if place.rules.retains() || row::account(txn, account)?.is_some_and(|row| row.index.is_some()) {
        return reap_part(txn, place, account, INDEXED_PER_ENTRY_MAX as u32, outcome);
    }
    reap_rows(txn, place, account, outcome)
}

fn reap_rows(txn: &mut dyn Txn, place: Place, account: AccountId, outcome: &mut Outcome) -> Result<Reply, ReadError> {
    if let Some(folder) = first_garbage(txn, account)? {
        if folder == REST {
            reap_rest(txn, place, account, outcome)?;
        } else if !reap_messages(txn, account, folder, outcome)? {
            Retainer::new(place, account).folder(txn, folder)?;
            reap_folder(txn, account, folder, outcome)?;
        }
        return Ok(Reply::Reaped { more: true });
    }
    if row::account(txn, account)?.is_some_and(|row| row.removed) {
        let subscriptions = key::subscription(account, "");
        for prefix in [subscriptions, key::folder_name(account, ""), key::unfinished_copies_of(account)] {
            first_rows(txn, &prefix, usize::MAX)?.iter().for_each(|row| txn.delete(row));
        }
        txn.delete(&key::account(account));
        outcome.touched.push(Touch::Account(account));
    }
    Ok(Reply::Reaped { more: false })
}

/// As [`reap`], `count` messages of a folder at most, in UID order. The folder's garbage row says where the next entry goes
/// on: a scan from the first message would walk over the marks of all that were removed before.
pub fn reap_part(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    count: u32,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let Some(folder) = first_garbage(txn, account)? else { return reap_rows(txn, place, account, outcome) };
    let garbage = key::garbage(account, folder);
    let from = txn.get(&garbage)?.and_then(|value| value.first_chunk::<4>().map(|uid| Uid::from_be_bytes(*uid)));
    let count = (count as usize).clamp(1, REAPED_PER_ENTRY);
    let start = key::message(account, folder, from.unwrap_or(0));
    let rows = first_rows_from(txn, &start, &key::in_folder(b'M', account, folder), count)?;
    let uids: Vec<Uid> = rows.iter().filter_map(|row| key::trailing_uid(row)).collect();
    let Some(last) = uids.last() else {
        if folder == REST || place.rules < Rules::Format20 {
            return reap_rows(txn, place, account, outcome);
        }
        return reap_vanished(txn, place, account, folder, outcome);
    };
    Retainer::new(place, account).reaped(txn, folder, &uids, outcome)?;
    leave_emails(txn, account, folder, &uids)?;
    for uid in &uids {
        if let Some(state) = row::state(txn, account, folder, *uid)? {
            txn.delete(&key::change(account, folder, state.modseq, *uid));
        }
        txn.delete(&key::state(account, folder, *uid));
        txn.delete(&key::message(account, folder, *uid));
        outcome.touched.push(Touch::Message(account, folder, *uid));
    }
    txn.put(&garbage, &last.saturating_add(1).to_be_bytes());
    Ok(Reply::Reaped { more: true })
}

/// Removes the next `X` rows of a folder that has no messages left, at last the folder. The garbage row then holds the
/// highest UID, so that no messages are looked for again, and the last key that was removed.
fn reap_vanished(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    folder: FolderId,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let (garbage, prefix) = (key::garbage(account, folder), key::in_folder(b'X', account, folder));
    let cursor = txn.get(&garbage)?.unwrap_or_default();
    let no_uid = Uid::MAX.to_be_bytes();
    let start = cursor.strip_prefix(&no_uid).filter(|last| !last.is_empty()).unwrap_or(&prefix);
    let rows = first_rows_from(txn, start, &prefix, REAPED_PER_ENTRY)?;
    // One pass over all tables of the folder finds what earlier rules have left.
    let Some(last) = rows.last() else { return reap_rows(txn, place, account, outcome) };

    // The folder's choice of retention is retained before the garbage row has a cursor.
    Retainer::new(place, account).reaped(txn, folder, &[], outcome)?;
    keep_vanished(txn, account, &rows)?;
    rows.iter().for_each(|row| txn.delete(row));
    txn.put(&garbage, &[&no_uid, last.as_slice()].concat());
    Ok(Reply::Reaped { more: true })
}

/// Messages of a removed folder leave their Emails; `X` rows record it for [`super::changes`].
fn leave_emails(txn: &mut dyn Txn, account: AccountId, folder: FolderId, uids: &[Uid]) -> Result<(), ReadError> {
    let Some(mut owner) = Owner::open_any(txn, account)? else { return Ok(()) };
    let Some(modseq) = owner.modseq() else { return Ok(()) };
    for uid in uids.iter().copied() {
        let (message, state) = (row::message(txn, account, folder, uid)?, row::state(txn, account, folder, uid)?);
        let Some((message, state)) = message.zip(state) else { continue };
        let at = Location { folder, uid };
        let (_, vanished) = email::leave(txn, &mut owner, &message.hash, (at, state.flags))?;
        if let Some(vanished) = vanished {
            let row = key::vanished(account, REMOVED_FOLDERS, modseq, uid);
            remember(txn, &mut owner, &row, &codec::encode(&vanished));
            owner.index_mut().into_iter().for_each(|index| index.emails = modseq);
        }
    }
    finish(txn, owner)
}

/// Writes an `X` row of a removed folder; a removed account needs none.
fn remember(txn: &mut dyn Txn, owner: &mut Owner, row: &[u8], value: &[u8]) {
    if !owner.row().removed
        && let Some(index) = owner.index_mut()
    {
        txn.put(row, value);
        index.vanished += 1;
    }
}

fn finish(txn: &mut dyn Txn, mut owner: Owner) -> Result<(), ReadError> {
    let account = owner.account;
    if let Some(index) = owner.index_mut() {
        writer::forget_vanished(txn, (account, REMOVED_FOLDERS), &mut index.vanished, &mut index.floor)?;
    }
    owner.finish(txn)
}

/// Copies `X` rows of a removed folder to its account. MODSEQ and UID stay unique, since a command removes
/// messages of one folder only.
fn keep_vanished(txn: &mut dyn Txn, account: AccountId, rows: &[Vec<u8>]) -> Result<(), ReadError> {
    let Some(mut owner) = Owner::open_any(txn, account)?.filter(|owner| owner.row().index.is_some()) else {
        return Ok(());
    };
    for row in rows {
        let value = txn.get(row)?.filter(|value| !value.is_empty());
        if let (Some(value), Some(modseq), Some(uid)) = (value, key::number_at(row, 17), key::trailing_uid(row)) {
            remember(txn, &mut owner, &key::vanished(account, REMOVED_FOLDERS, modseq, uid), &value);
        }
    }
    finish(txn, owner)
}

fn first_garbage(txn: &dyn Txn, account: AccountId) -> Result<Option<FolderId>, ReadError> {
    let row = first_rows(txn, &key::garbage_of(account), 1)?;
    Ok(row.first().and_then(|key| key::number_at(key, 9)).map(FolderId))
}

/// Whether there was anything to remove.
fn reap_messages(
    txn: &mut dyn Txn,
    account: AccountId,
    folder: FolderId,
    outcome: &mut Outcome,
) -> Result<bool, ReadError> {
    let vanished = first_rows(txn, &key::in_folder(b'X', account, folder), REAPED_PER_ENTRY)?;
    keep_vanished(txn, account, &vanished)?;
    let mut any = false;
    for table in *b"MUCX" {
        for row in first_rows(txn, &key::in_folder(table, account, folder), REAPED_PER_ENTRY)? {
            txn.delete(&row);
            any = true;
            if let (b'M', Some(uid)) = (table, key::trailing_uid(&row)) {
                outcome.touched.push(Touch::Message(account, folder, uid));
            }
        }
    }
    Ok(any)
}

fn reap_folder(
    txn: &mut dyn Txn,
    account: AccountId,
    folder: FolderId,
    outcome: &mut Outcome,
) -> Result<(), ReadError> {
    txn.delete(&key::folder(account, folder));
    txn.delete(&key::garbage(account, folder));
    txn.delete(&key::keywords_in_use(account, folder));
    outcome.touched.push(Touch::Folder(account, folder));
    Ok(())
}

/// Removes a bounded number of rows that belong to no folder, at last the mark that there are any. From format 20 on,
/// the mark holds the last key that was removed, for the same reason as in [`reap_part`].
fn reap_rest(txn: &mut dyn Txn, place: Place, account: AccountId, outcome: &mut Outcome) -> Result<(), ReadError> {
    let (garbage, has_cursor) = (key::garbage(account, REST), place.rules >= Rules::Format20);
    let cursor = if has_cursor { txn.get(&garbage)?.unwrap_or_default() } else { Vec::new() };
    let mut rows = rest_from(txn, account, &cursor)?;
    if rows.is_empty() && !cursor.is_empty() {
        // One pass from the start finds what was written behind the cursor meanwhile.
        rows = rest_from(txn, account, &[])?;
    }

    let mut retainer = Retainer::new(place, account);
    for row in &rows {
        let mut resources = dav::Writer { txn: &mut *txn, place, account, retainer: &mut retainer, outcome };
        resources.reap(row)?;
        retainer.object(txn, row)?;
        txn.delete(row);
    }

    match rows.last() {
        Some(last) if has_cursor => txn.put(&garbage, last),
        Some(_) => {}
        None => txn.delete(&garbage),
    }
    Ok(())
}

/// The next rows that belong to no folder, all of one table. An empty `cursor` is the start of the first table.
fn rest_from(txn: &dyn Txn, account: AccountId, cursor: &[u8]) -> Result<Vec<Vec<u8>>, ReadError> {
    let tables = TABLES_OF_REST.iter().map(|table| key::of_account(*table, account));
    let tables = tables.chain([key::in_folder(b'X', account, REMOVED_FOLDERS)]);
    for prefix in tables.skip_while(|prefix| !cursor.is_empty() && !cursor.starts_with(prefix)) {
        let start = if cursor.starts_with(&prefix) { cursor } else { &prefix };
        let rows = first_rows_from(txn, start, &prefix, REAPED_PER_ENTRY)?;
        if !rows.is_empty() {
            return Ok(rows);
        }
    }
    Ok(Vec::new())
}

fn first_rows(txn: &dyn Txn, prefix: &[u8], count: usize) -> Result<Vec<Vec<u8>>, ReadError> {
    first_rows_from(txn, prefix, prefix, count)
}

fn first_rows_from(txn: &dyn Txn, start: &[u8], prefix: &[u8], count: usize) -> Result<Vec<Vec<u8>>, ReadError> {
    let mut rows = Vec::new();
    txn.scan(start..&prefix_end(prefix), &mut |key, _| {
        rows.push(key.to_vec());
        if rows.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    Ok(rows)
}
