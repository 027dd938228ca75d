//! Makes clients resynchronise after a recovery (I6). The recovered rows may be older than what clients have seen, so
//! every counter jumps past what the lost history can have assigned. The jump follows from the time of the recovery,
//! which also separates two recoveries of the same copy.

use super::index::AccountIndex;
use super::journal::KindRow;
use super::row::{self, AccountRow};
use super::{dav, kept_uids, view};
use crate::codec;
use crate::ids::{AccountId, ModSeq, UnixMillis};
use crate::key;
use crate::limits::{
    KEPT_UID_MAX, MODSEQS_PER_MILLISECOND_MAX, RESYNCED_PER_ENTRY, UIDS_SKIPPED, UIDVALIDITY_LEAD_MAX,
};
use crate::outcome::{Change, Outcome};
use crate::reply::Reply;
use crate::txn::{Read, ReadError, Txn, first_in, prefix_end};
use serde::{Deserialize, Serialize};

/// The latest recovery of a shard.
#[derive(Serialize, Deserialize)]
struct Epoch {
    at: UnixMillis,
    /// The time of the recovery before; 0 when there was none.
    previous: UnixMillis,
    /// Where the next entry continues.
    next: AccountId,
}

impl Epoch {
    fn read(from: &dyn Read) -> Result<Option<Epoch>, ReadError> {
        from.get(&key::epoch())?.map(|value| codec::decode(&value)).transpose()
    }

    /// Raises the counters of an account and returns its new MODSEQ.
    fn raise(&self, account: &mut AccountRow) -> ModSeq {
        let seconds = |at: UnixMillis| u32::try_from(at / 1000).unwrap_or(u32::MAX);
        let by_clock = seconds(self.at).saturating_add(UIDVALIDITY_LEAD_MAX);
        // Soon after a recovery the counter is above `by_clock`, and the result must still depend on the time.
        let elapsed = seconds(self.at).saturating_sub(seconds(self.previous));
        let elapsed = if elapsed < UIDVALIDITY_LEAD_MAX { elapsed } else { 0 };
        account.last_uidvalidity = by_clock.max(account.last_uidvalidity.saturating_add(elapsed));
        // Each new folder raises both counters, so this is above the lost ids too. IMAP needs them to fit 32 bits.
        account.next_folder = account.next_folder.max(account.last_uidvalidity.into());
        let floor = self.at.saturating_mul(MODSEQS_PER_MILLISECOND_MAX);
        let index = account.index.get_or_insert_with(AccountIndex::unfinished);
        let modseq = floor.max(index.modseq.saturating_add(1));
        [index.modseq, index.floor, index.emails, index.threads, index.mailboxes] = [modseq; 5];
        index.recent.clear();
        modseq
    }
}

/// States below this MODSEQ are from before the shard's latest recovery; 0 when there was none.
pub fn floor(from: &dyn Read) -> Result<ModSeq, ReadError> {
    Ok(Epoch::read(from)?.map_or(0, |epoch| epoch.at.saturating_mul(MODSEQS_PER_MILLISECOND_MAX)))
}

/// Raises the counters of an account that is new in a recovered shard: the lost history may have had it.
pub(super) fn raise_new(from: &dyn Read, account: &mut AccountRow) -> Result<(), ReadError> {
    if let Some(epoch) = Epoch::read(from)? {
        epoch.raise(account);
    }
    Ok(())
}

/// Resynchronises the next [`RESYNCED_PER_ENTRY`] accounts. No session exists yet, so none is notified.
pub(super) fn resync(txn: &mut dyn Txn, now: UnixMillis, is_first: bool) -> Result<Reply, ReadError> {
    let mut epoch = match Epoch::read(txn)? {
        Some(epoch) if !is_first => epoch,
        earlier => {
            let previous = earlier.map_or(0, |epoch| epoch.at);
            Epoch { at: now.max(previous.saturating_add(1)), previous, next: AccountId(0) }
        }
    };
    for (key, value) in first_in(txn, &key::account(epoch.next)..&prefix_end(b"A"), RESYNCED_PER_ENTRY)? {
        let Some(account) = key::number_at(&key, 1).map(AccountId) else { continue };
        epoch.next = AccountId(account.0.saturating_add(1));
        let row = row::decode_account(&value)?;
        if !row.removed {
            resync_account(txn, &epoch, account, row)?;
        }
    }
    txn.put(&key::epoch(), &codec::encode(&epoch));
    Ok(Reply::Done)
}

/// Resynchronises one account of a running cluster, above the `uidvalidity` of a history that it has lost.
pub(super) fn resync_live(
    txn: &mut dyn Txn,
    now: UnixMillis,
    account: AccountId,
    uidvalidity: u32,
    outcome: &mut Outcome,
) -> Result<(), ReadError> {
    let Some(mut row) = row::account(txn, account)? else { return Ok(()) };
    row.last_uidvalidity = row.last_uidvalidity.max(uidvalidity);
    let modseq = resync_account(txn, &Epoch { at: now, previous: 0, next: account }, account, row)?;
    dav::forbid_earlier_positions(txn, account, modseq);
    for folder in view::folders(txn, account)? {
        outcome.changes.push(Change::Folder { account, folder: folder.id, modseq: folder.row.highest_modseq });
    }
    outcome.changes.push(Change::FolderList(account));
    Ok(())
}

/// Returns the account's new MODSEQ.
fn resync_account(
    txn: &mut dyn Txn,
    epoch: &Epoch,
    account: AccountId,
    mut row: AccountRow,
) -> Result<ModSeq, ReadError> {
    let modseq = epoch.raise(&mut row);
    let mut folders = view::folders(txn, account)?;
    folders.sort_unstable_by_key(|folder| folder.id);
    for mut folder in folders {
        // One each, because RENAME can give a folder the name of another.
        row.last_uidvalidity = row.last_uidvalidity.saturating_add(1);
        folder.row.uidvalidity = row.last_uidvalidity;
        folder.row.uidnext = folder.row.uidnext.saturating_add(UIDS_SKIPPED).min(KEPT_UID_MAX).max(folder.row.uidnext);
        folder.row.highest_modseq = folder.row.highest_modseq.max(modseq);
        row::put_folder(txn, account, folder.id, &folder.row);
    }
    let kinds = key::of_account(b'S', account);
    for (key, value) in first_in(txn, &kinds..&prefix_end(&kinds), usize::MAX)? {
        txn.put(&key, &codec::encode(&KindRow { state: modseq, ..codec::decode(&value)? }));
    }
    kept_uids::forbid(txn, account);
    row::put_account(txn, account, &row);
    Ok(modseq)
}
