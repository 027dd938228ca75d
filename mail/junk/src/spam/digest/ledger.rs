//! One object of an account that records what the digest has done with each message in Junk.
//!
//! ```text
//! unexamined ─┬─ doubtful → waiting → sending ─┬─ listed → may go after the notice
//!             │                                └─ kept → listed, if its digest is opened in time
//!             └─ otherwise may go
//! ```
//!
//! Disabling the account, or a change of its targets, makes all its mail unexamined again, once something was listed.
//!
//! The id of a digest is recorded before its delivery, so any leader repeats the delivery under the same id (I7).

use super::switch::Periods;
use crate::limits::spam::digest::{ENTRIES_MAX, EXAMINED_MAX, GAP, KEPT_RANGES_MAX, REMEMBERED_MAX, WAITING_MAX};
use mail_core::time::is_far_ahead;
use mail_mailbox::mailbox::signals::state::Role;
use model::limits::{OPERATION_MEMORY_MS, RESUMABLE_FOR_MS};
use model::mailbox::deliver::has_delivered;
use model::mailbox::email::EmailId;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, object};
use model::mailbox::row::{self, MessageRow};
use model::mailbox::view::{self, FolderView};
use model::mailbox::{MailboxCommand, lookup};
use model::{AccountId, Flags, FolderId, MessageId, ModSeq, Read, ReadError, Uid, UidSet, UnixMillis, codec};
use serde::{Deserialize, Serialize};

const ID: &[u8] = b"ledger";

/// The object's value. UIDs are those of `folder`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Ledger {
    /// The Junk folder and its UIDVALIDITY.
    folder: (FolderId, u32),
    /// The first UID that has not been examined.
    pub unexamined: Uid,
    /// Doubtful and not listed. Read messages too, since they can be marked as unread again.
    pub waiting: UidSet,
    pub sending: Option<Sending>,
    /// The latest digests, the oldest first. One without UIDs marks a new start.
    pub listed: Vec<Listed>,
    /// The fingerprint of the targets that its links are bound to, or 0.
    pub route: u64,
    /// Listed in digests that are [`Receipt::Unconfirmed`].
    pub kept: UidSet,
}

/// How far a digest or a list of held spam has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Receipt {
    /// Its mail is listed again.
    Missing,
    /// It is unopened where perhaps nobody looks, or a remote host has taken it and may still drop it. Its mail is
    /// kept, and not listed again.
    Unconfirmed,
    /// Its mail may go after the notice.
    Confirmed,
}

/// A digest that may or may not have been delivered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sending {
    pub id: MessageId,
    pub uids: UidSet,
    /// Unread doubtful messages that did not fit.
    pub more: u64,
    /// How long the digest promises to keep them. A later change of the retention does not shorten it.
    pub notice_ms: u64,
}

/// A digest that was delivered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Listed {
    /// Not before its delivery, unless it was unconfirmed at first: then the notice is longer by the difference.
    pub at: UnixMillis,
    pub uids: UidSet,
    pub notice_ms: u64,
    /// Its id, while it is unconfirmed and shards still remember where they have stored it.
    pub awaited: Option<MessageId>,
}

/// An account's Junk folder at one moment.
pub(super) struct Junk<'a> {
    pub from: &'a dyn Read,
    pub account: AccountId,
    pub folder: &'a FolderView,
    /// By a trusted clock.
    pub now: UnixMillis,
}

impl Ledger {
    /// With the MODSEQ of the object, if there is one. Starts anew for another folder or UIDVALIDITY.
    pub fn read(from: &dyn Read, account: AccountId, junk: &FolderView) -> Result<(Ledger, Option<ModSeq>), ReadError> {
        let folder = (junk.id, junk.row.uidvalidity);
        let (waiting, kept) = (UidSet::new(), UidSet::new());
        let mut ledger = Ledger { folder, unexamined: 1, waiting, sending: None, listed: Vec::new(), route: 0, kept };
        let row = object(from, account, Kind::JUNK_DIGEST, ID)?;
        if let Some(row) = &row {
            let stored: Ledger = codec::decode(&row.value)?;
            if stored.folder == folder {
                ledger = stored;
            } else {
                ledger.listed.extend(stored.listed.last().map(|last| Listed { uids: UidSet::new(), ..*last }));
            }
        }
        // What a folder had before it got the role was not filed as spam.
        ledger.unexamined = ledger.unexamined.max(junk.row.settings.role_from);
        Ok((ledger, row.map(|row| row.changed)))
    }

    /// Replaces the object that was read at `changed`, unless another leader was first.
    pub fn store(&self, account: AccountId, changed: Option<ModSeq>) -> MailboxCommand {
        let value = codec::encode(self).into();
        let action = match changed {
            None => ObjectAction::Create(value),
            unchanged_since => ObjectAction::Update { value, unchanged_since },
        };
        let changes = vec![ObjectChange { id: ID.to_vec(), action }];
        let changes = ObjectChanges { kind: Kind::JUNK_DIGEST, if_in_state: None, changes };
        MailboxCommand::Objects { account, changes }
    }

    /// Whether [`Self::settle`], [`Self::examine`] or [`Self::begin`] could change it.
    pub fn has_work(&self, junk: &Junk<'_>) -> bool {
        self.unexamined < junk.folder.row.uidnext
            || !self.waiting.is_empty()
            || self.sending.is_some()
            || self.listed.iter().any(|listed| listed.awaited.is_some() || is_far_ahead(listed.at, junk.now))
    }

    /// Whether a digest has been delivered since the last start.
    pub fn has_listed(&self) -> bool {
        self.listed.last().is_some_and(|last| !last.uids.is_empty())
    }

    /// For a disabled account, whose links do not work: what was listed must be listed again. Not all digests are
    /// remembered, so the folder is examined anew. Repeating it changes nothing.
    pub fn start_over(&mut self, junk: &FolderView) {
        if self.has_listed() {
            let mark = self.listed.last().map(|last| Listed { uids: UidSet::new(), ..*last });
            self.listed.extend(mark);
            (self.unexamined, self.waiting) = (junk.row.settings.role_from.max(1), UidSet::new());
            self.kept = UidSet::new();
            self.listed.iter_mut().for_each(|listed| listed.awaited = None);
        }
    }

    /// The new targets have not seen what was listed, and links that are bound to other targets have ended.
    pub fn reroute(&mut self, junk: &FolderView, route: u64) {
        if self.route != route {
            if let Some(sending) = self.sending.take() {
                self.waiting = UidSet::from_ranges(self.waiting.ranges().iter().chain(sending.uids.ranges()).copied());
            }
            self.start_over(junk);
        }
        self.route = route;
    }

    /// Records a delivery, gives up a digest that cannot be repeated, and corrects times from a wrong clock.
    pub fn settle(&mut self, junk: &Junk<'_>, is_reachable: bool) -> Result<(), ReadError> {
        let now = junk.now;
        self.listed.iter_mut().filter(|listed| is_far_ahead(listed.at, now)).for_each(|listed| listed.at = now);
        self.settle_awaited(junk)?;
        let Some(sending) = self.sending.take() else { return Ok(()) };
        let age_ms = now.saturating_sub(sending.id.millis());
        if has_delivered(junk.from, sending.id, junk.account)? {
            self.remember(Listed { at: now, uids: sending.uids, notice_ms: sending.notice_ms, awaited: None });
        } else if u128::from(age_ms) >= GAP.as_millis()
            && has_delivered(junk.from, unconfirmed_id(sending.id), junk.account)?
        {
            // It makes way for the next digest.
            self.keep(&sending.uids);
            let notice_ms = sending.notice_ms.saturating_add(age_ms);
            self.remember(Listed { at: sending.id.millis(), uids: sending.uids, notice_ms, awaited: Some(sending.id) });
        } else if is_reachable
            && now.abs_diff(sending.id.millis()) < RESUMABLE_FOR_MS
            && !junk.flags(&sending.uids)?.is_empty()
        {
            self.sending = Some(sending);
        } else {
            self.waiting = UidSet::from_ranges(self.waiting.ranges().iter().chain(sending.uids.ranges()).copied());
        }
        Ok(())
    }

    /// The notice of a digest that is opened late begins then.
    fn settle_awaited(&mut self, junk: &Junk<'_>) -> Result<(), ReadError> {
        for listed in &mut self.listed {
            let Some(id) = listed.awaited else { continue };
            if has_delivered(junk.from, id, junk.account)? {
                self.kept = self.kept.without(listed.uids.iter());
                listed.notice_ms = listed.notice_ms.saturating_add(junk.now.saturating_sub(listed.at));
                listed.awaited = None;
            } else if junk.now.abs_diff(id.millis()) >= OPERATION_MEMORY_MS {
                listed.awaited = None;
            }
        }
        Ok(())
    }

    fn remember(&mut self, listed: Listed) {
        self.listed.push(listed);
        self.listed.drain(..self.listed.len().saturating_sub(REMEMBERED_MAX));
    }

    fn keep(&mut self, uids: &UidSet) {
        let ranges = self.kept.ranges();
        let last_joined = ranges.get(ranges.len().saturating_sub(KEPT_RANGES_MAX));
        let oldest = ranges.first().zip(last_joined).map(|(first, last)| (first.0, last.1));
        self.kept = UidSet::from_ranges(ranges.iter().chain(uids.ranges()).copied().chain(oldest));
    }

    /// Forgets the messages that have left, and examines a batch of new ones.
    pub fn examine(&mut self, junk: &Junk<'_>, is_doubtful: &dyn Fn(&MessageRow) -> bool) -> Result<(), ReadError> {
        self.waiting = junk.flags(&self.waiting)?.into_iter().map(|(uid, _)| uid).collect();
        let end = junk.folder.row.uidnext;
        if self.unexamined >= end || self.waiting.len() >= WAITING_MAX {
            return Ok(());
        }
        let new = junk.flags(&UidSet::range(self.unexamined, end - 1))?;
        let end = new.get(EXAMINED_MAX).map_or(end, |(uid, _)| *uid);
        let (uids, mut doubtful) = (UidSet::range(self.unexamined, end - 1), Vec::new());
        view::messages_of(junk.from, junk.account, junk.folder.id, &uids, &mut |uid, row| {
            doubtful.extend(is_doubtful(&row).then_some(uid));
            Ok(())
        })?;
        for uid in doubtful {
            if !junk.is_also_elsewhere(uid)? {
                self.waiting.append(uid, uid);
            }
        }
        self.unexamined = end;
        Ok(())
    }

    /// Begins the digest `id` with the oldest unread messages, if one is due.
    pub fn begin(&mut self, junk: &Junk<'_>, periods: Periods, id: MessageId) -> Result<(), ReadError> {
        let is_recent = |listed: &Listed| u128::from(junk.now.saturating_sub(listed.at)) < GAP.as_millis();
        if self.sending.is_some() || self.listed.last().is_some_and(is_recent) {
            return Ok(());
        }
        let (mut unread, mut copied) = (Vec::new(), Vec::new());
        for (uid, _) in junk.flags(&self.waiting)?.into_iter().filter(|(_, flags)| !is_noticed(*flags)) {
            // It may have been copied since it was examined.
            if unread.len() < ENTRIES_MAX && junk.is_also_elsewhere(uid)? {
                copied.push(uid);
            } else {
                unread.push(uid);
            }
        }
        self.waiting = self.waiting.without(copied);
        let Some(&oldest) = unread.first() else { return Ok(()) };
        let Some(oldest) = row::message(junk.from, junk.account, junk.folder.id, oldest)? else { return Ok(()) };
        // One that a wrong clock dated in the future must not hold up the others.
        let young = row::seconds(junk.now.saturating_sub(periods.delay_ms)) + 1..=row::seconds(junk.now);
        if !young.contains(&oldest.saved_at) {
            let uids: UidSet = unread.iter().copied().take(ENTRIES_MAX).collect();
            self.waiting = self.waiting.without(uids.iter());
            let more = unread.len() as u64 - uids.len();
            self.sending = Some(Sending { id, uids, more, notice_ms: periods.notice_ms });
        }
        Ok(())
    }
}

impl Junk<'_> {
    /// Whether its owner has the message in a folder that is neither Junk nor Trash.
    fn is_also_elsewhere(&self, uid: Uid) -> Result<bool, ReadError> {
        let Some(message) = row::message(self.from, self.account, self.folder.id, uid)? else { return Ok(false) };
        let Some(email) = lookup::email(self.from, self.account, EmailId::of(&message.hash))? else { return Ok(false) };
        for at in email.locations.iter().filter(|at| at.folder != self.folder.id) {
            let folder = row::folder(self.from, self.account, at.folder)?;
            if folder.is_some_and(|folder| !matches!(Role::of(&folder), Role::Junk | Role::Trash)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Of those of `uids` that exist, ascending.
    fn flags(&self, uids: &UidSet) -> Result<Vec<(Uid, Flags)>, ReadError> {
        let states = view::states_of(self.from, self.account, self.folder.id, uids)?;
        Ok(states.into_iter().map(|state| (state.uid, state.flags)).collect())
    }
}

/// A delivery to the owner under this id records that the digest `id` is [`Receipt::Unconfirmed`].
pub fn unconfirmed_id(mut id: MessageId) -> MessageId {
    // The last byte numbers the rows in the queue.
    id.0[14] ^= 1;
    id
}

/// Whether its owner has dealt with a message.
pub(super) fn is_noticed(flags: Flags) -> bool {
    flags.intersects(Flags::SEEN | Flags::DELETED)
}
