//! One object of an account that records what the digest has done with each message in Junk.
//!
//! ```text
//! unexamined ─┬─ doubtful → waiting → sending → listed → may go after the notice
//!             └─ otherwise may go
//! ```
//!
//! Disabling the account, or a change of its targets, makes all its mail unexamined again, once something was listed.
//!
//! The id of a digest is recorded before its delivery, so any leader repeats the delivery under the same id (I7).

use super::switch::Periods;
use crate::limits::spam::digest::{ENTRIES_MAX, EXAMINED_MAX, GAP, REMEMBERED_MAX, WAITING_MAX};
use crate::mailbox::signals::state::Role;
use crate::time::is_far_ahead;
use model::limits::RESUMABLE_FOR_MS;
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
}

/// A digest that may or may not have been delivered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sending {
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
    /// Not before its delivery.
    pub at: UnixMillis,
    pub uids: UidSet,
    pub notice_ms: u64,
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
        let mut ledger =
            Ledger { folder, unexamined: 1, waiting: UidSet::new(), sending: None, listed: Vec::new(), route: 0 };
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
            || self.listed.iter().any(|listed| is_far_ahead(listed.at, junk.now))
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
        }
    }

    /// Links that are bound to other targets have ended, so their mail must be listed again.
    pub fn reroute(&mut self, junk: &FolderView, route: u64) {
        if self.route != 0 && self.route != route {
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
        let Some(sending) = self.sending.take() else { return Ok(()) };
        if has_delivered(junk.from, sending.id, junk.account)? {
            self.listed.push(Listed { at: now, uids: sending.uids, notice_ms: sending.notice_ms });
            self.listed.drain(..self.listed.len().saturating_sub(REMEMBERED_MAX));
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

/// Whether its owner has dealt with a message.
pub(super) fn is_noticed(flags: Flags) -> bool {
    flags.intersects(Flags::SEEN | Flags::DELETED)
}
