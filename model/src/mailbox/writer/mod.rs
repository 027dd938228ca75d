//! One folder opened for change: keeps its counters, change index and modseq right whatever a command does to its messages.

mod keywords;

use super::email::{self, Location, Vanished};
use super::index::FolderIndex;
use super::owner::Owner;
use super::row::{self, FolderRow, MessageRow, MessageState};
use super::thread::{Counted, ThreadKey, Weight};
use crate::codec;
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, ModSeq, Uid};
use crate::key;
use crate::limits::VANISHED_PER_FOLDER_MAX;
use crate::outcome::{Change, Outcome, Touch};
use crate::txn::{ReadError, Txn};
use faults::Fault;
use std::ops::ControlFlow;

/// A folder being changed by one command. Its changes share one new modseq. [`Self::finish`] writes its row.
pub struct FolderWriter {
    account: AccountId,
    folder: FolderId,
    row: FolderRow,
    /// Messages and bytes of this folder within the sums of its account.
    summed: (u64, u64),
    /// The counters of a JMAP Mailbox as they were.
    shown: [u64; 5],
    /// Whether the row says if the folder is removed.
    knows_removal: bool,
    dirty: bool,
}

fn shown(row: &FolderRow) -> [u64; 5] {
    let index = row.index.as_ref();
    let counts = index.map_or([0; 3], |index| [index.unread, index.threads, index.unread_threads]);
    [row.messages, row.deleted, counts[0], counts[1], counts[2]]
}

impl FolderWriter {
    /// Opens a folder; `None` when it does not exist. Every folder that a command changes is opened before any is changed.
    pub fn open(txn: &dyn Txn, owner: &mut Owner, folder: FolderId) -> Result<Option<Self>, ReadError> {
        let Some(mut row) = row::folder(txn, owner.account, folder)? else { return Ok(None) };
        owner.exceed(row.highest_modseq);
        let knows_removal = row.index.is_some();
        let summed = if knows_removal { (row.messages, row.bytes) } else { (0, 0) };
        if owner.row().index.is_some() && !knows_removal {
            row.index = Some(FolderIndex { old: row.uidnext, ..FolderIndex::default() });
        }
        let shown = shown(&row);
        Ok(Some(Self { account: owner.account, folder, row, summed, shown, knows_removal, dirty: false }))
    }

    /// Whether the folder waits to be reaped.
    pub fn is_removed(&self, txn: &dyn Txn) -> Result<bool, ReadError> {
        match &self.row.index {
            Some(index) if self.knows_removal => Ok(index.removed),
            _ => Ok(txn.get(&key::garbage(self.account, self.folder))?.is_some()),
        }
    }

    /// The row with the changes so far.
    pub fn row(&self) -> &FolderRow {
        &self.row
    }

    fn modseq(&self, owner: &Owner) -> ModSeq {
        owner.modseq().unwrap_or(self.row.highest_modseq + 1)
    }

    /// HIGHESTMODSEQ with the changes so far.
    pub fn highest_modseq(&self, owner: &Owner) -> ModSeq {
        if self.dirty { self.modseq(owner) } else { self.row.highest_modseq }
    }

    /// Whether `count` more UIDs can be given.
    pub fn has_uids(&self, count: usize) -> bool {
        u64::from(self.row.uidnext) + (count as u64) < u64::from(u32::MAX)
    }

    /// Leaves UIDs out, so that the next message gets this one; UIDNEXT never falls.
    pub fn pass_uids_before(&mut self, uid: Uid) {
        self.row.uidnext = self.row.uidnext.max(uid);
    }

    /// Puts a message at the end; the caller has checked [`Self::has_uids`]. `keys` find the thread of a new Email.
    pub fn add(
        &mut self,
        txn: &mut dyn Txn,
        owner: &mut Owner,
        message: &MessageRow,
        flags: Flags,
        keys: &[ThreadKey],
        outcome: &mut Outcome,
    ) -> Result<Uid, ReadError> {
        let uid = self.put_message(txn, owner, message, flags, outcome);
        let counted = email::enter(txn, owner, message, keys, (self.at(uid), flags))?;
        self.sum_up(counted);
        Ok(uid)
    }

    fn at(&self, uid: Uid) -> Location {
        Location { folder: self.folder, uid }
    }

    fn put_message(
        &mut self,
        txn: &mut dyn Txn,
        owner: &Owner,
        message: &MessageRow,
        flags: Flags,
        outcome: &mut Outcome,
    ) -> Uid {
        let local = faults::planted(Fault::UidFromLocalCounter);
        let uid = if local { faults::local_counter() } else { self.row.uidnext };
        self.row.uidnext = uid + 1;
        self.count(flags, message.size, 1);
        txn.put(&key::message(self.account, self.folder, uid), &codec::encode(message));
        self.put_state(txn, MessageState { uid, modseq: self.modseq(owner), flags });
        outcome.touched.push(Touch::Message(self.account, self.folder, uid));
        uid
    }

    /// Moves a message to the end of another folder, or of this one without `to`.
    pub fn transfer(
        &mut self,
        txn: &mut dyn Txn,
        owner: &mut Owner,
        mut to: Option<&mut FolderWriter>,
        (was, flags): (MessageState, Flags),
        message: &MessageRow,
        outcome: &mut Outcome,
    ) -> Result<Uid, ReadError> {
        let target = to.as_deref_mut().unwrap_or(self);
        let uid = target.put_message(txn, owner, message, flags, outcome);
        let to_place = (target.at(uid), flags);
        let (left, entered, vanished) = match owner.modseq() {
            Some(_) => email::relocate(txn, owner, message, (self.at(was.uid), was.flags), to_place)?,
            None => Default::default(),
        };
        to.unwrap_or(self).sum_up(entered);
        self.sum_up(left);
        self.take_message(txn, owner, was, message.size, vanished, outcome);
        Ok(uid)
    }

    /// Changes the flags of a message that is there.
    pub fn set_flags(
        &mut self,
        txn: &mut dyn Txn,
        owner: &Owner,
        was: MessageState,
        flags: Flags,
        outcome: &mut Outcome,
    ) -> Result<MessageState, ReadError> {
        self.count(was.flags, 0, -1);
        self.count(flags, 0, 1);
        self.note_loss(txn, was.flags & !flags);
        txn.delete(&key::change(self.account, self.folder, was.modseq, was.uid));
        let modseq = if faults::planted(Fault::FlagsKeepModseq) { was.modseq } else { self.modseq(owner) };
        let state = MessageState { uid: was.uid, modseq, flags };
        self.put_state(txn, state);
        if was.flags & Flags::SYSTEM != flags & Flags::SYSTEM {
            outcome.touched.push(Touch::Flags(self.account, self.folder, was.uid));
        }
        let weights = (Weight::of(was.flags), Weight::of(flags));
        if weights.0 != weights.1
            && owner.modseq().is_some()
            && let Some(message) = row::message(txn, self.account, self.folder, was.uid)?
        {
            let counted = email::reweigh(txn, self.account, &message.hash, self.at(was.uid), weights)?;
            self.sum_up(counted);
        }
        Ok(state)
    }

    /// Takes a message out and remembers that it vanished. Returns its row.
    pub fn remove(
        &mut self,
        txn: &mut dyn Txn,
        owner: &mut Owner,
        was: MessageState,
        outcome: &mut Outcome,
    ) -> Result<Option<MessageRow>, ReadError> {
        let message = row::message(txn, self.account, self.folder, was.uid)?;
        let (counted, vanished) = match &message {
            Some(message) if owner.modseq().is_some() => {
                email::leave(txn, owner, &message.hash, (self.at(was.uid), was.flags))?
            }
            _ => Default::default(),
        };
        self.sum_up(counted);
        self.take_message(txn, owner, was, message.as_ref().map_or(0, |message| message.size), vanished, outcome);
        Ok(message)
    }

    fn take_message(
        &mut self,
        txn: &mut dyn Txn,
        owner: &Owner,
        was: MessageState,
        size: u64,
        vanished: Option<Vanished>,
        outcome: &mut Outcome,
    ) {
        self.count(was.flags, size, -1);
        self.note_loss(txn, was.flags);
        txn.delete(&key::change(self.account, self.folder, was.modseq, was.uid));
        txn.delete(&key::message(self.account, self.folder, was.uid));
        txn.delete(&key::state(self.account, self.folder, was.uid));
        if !faults::planted(Fault::VanishedForgotten) {
            let value = vanished.map_or_else(Vec::new, |vanished| codec::encode(&vanished));
            txn.put(&key::vanished(self.account, self.folder, self.modseq(owner), was.uid), &value);
        }
        self.row.vanished += 1;
        self.dirty = true;
        outcome.touched.push(Touch::Message(self.account, self.folder, was.uid));
    }

    /// Writes the folder's row when anything changed, and announces the change.
    pub fn finish(mut self, txn: &mut dyn Txn, owner: &mut Owner, outcome: &mut Outcome) -> Result<(), ReadError> {
        if !self.dirty {
            return Ok(());
        }
        let (account, folder, modseq) = (self.account, self.folder, self.modseq(owner));
        self.row.highest_modseq = modseq;
        forget_vanished(txn, (account, folder), &mut self.row.vanished, &mut self.row.vanished_floor)?;
        let is_shown = shown(&self.row) != self.shown;
        if let Some(index) = owner.index_mut() {
            index.changed(folder, modseq);
            index.floor = index.floor.max(self.row.vanished_floor);
            index.mailboxes = if is_shown { modseq } else { index.mailboxes };
        }
        if let Some(index) = self.row.index.as_mut().filter(|_| is_shown) {
            index.counted = modseq;
        }
        self.settle(txn, owner);
        outcome.changes.push(Change::Folder { account, folder, modseq });
        Ok(())
    }

    /// Writes the folder's row and the sums of its account, without a change that sessions must hear of.
    pub fn settle(self, txn: &mut dyn Txn, owner: &mut Owner) {
        if let Some(account) = owner.index_mut() {
            account.messages = account.messages.saturating_sub(self.summed.0).saturating_add(self.row.messages);
            account.bytes = account.bytes.saturating_sub(self.summed.1).saturating_add(self.row.bytes);
        }
        row::put_folder(txn, self.account, self.folder, &self.row);
    }

    /// Adds to the counters of format 5.
    pub fn sum_up(&mut self, counted: Counted) {
        if let Some(index) = &mut self.row.index {
            index.unread = index.unread.saturating_add_signed(counted.unread);
            index.threads = index.threads.saturating_add_signed(counted.threads);
            index.unread_threads = index.unread_threads.saturating_add_signed(counted.unread_threads);
        }
    }

    fn put_state(&mut self, txn: &mut dyn Txn, state: MessageState) {
        txn.put(&key::state(self.account, self.folder, state.uid), &state.to_bytes());
        txn.put(&key::change(self.account, self.folder, state.modseq, state.uid), &[]);
        self.dirty = true;
    }

    fn count(&mut self, flags: Flags, size: u64, sign: i64) {
        let step = |counter: &mut u64, by: u64| {
            *counter = if sign > 0 { counter.saturating_add(by) } else { counter.saturating_sub(by) };
        };
        step(&mut self.row.unseen, u64::from(!flags.contains(Flags::SEEN)));
        step(&mut self.row.deleted, u64::from(flags.contains(Flags::DELETED)));
        // A flag change passes size 0 and comes as a pair, so the message count evens out.
        step(&mut self.row.messages, 1);
        step(&mut self.row.bytes, size);
    }
}

/// Keeps the memory of expunged UIDs bounded: the oldest go, and the floor says that they may be missing.
pub(super) fn forget_vanished(
    txn: &mut dyn Txn,
    (account, folder): (AccountId, FolderId),
    vanished: &mut u64,
    floor: &mut ModSeq,
) -> Result<(), ReadError> {
    let excess = vanished.saturating_sub(VANISHED_PER_FOLDER_MAX);
    if excess == 0 {
        return Ok(());
    }
    let mut old = Vec::new();
    crate::txn::scan_prefix(txn, &key::in_folder(b'X', account, folder), &mut |row, _| {
        old.push(row.to_vec());
        if (old.len() as u64) < excess { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    for gone in &old {
        txn.delete(gone);
        *floor = (*floor).max(key::number_at(gone, 17).unwrap_or(0));
    }
    *vanished -= old.len() as u64;
    Ok(())
}
