//! The messages that neither expire nor are evicted. `docs/guide/expiry.md` gives the reasons.

use crate::spam::digest::announced::{Announced, Notice};
use mail_mailbox::signals::state::{NOT_JUNK, State};
use model::mailbox::email::EmailId;
use model::mailbox::journal::Kind;
use model::mailbox::object::object;
use model::mailbox::row::{self, MessageRow, SpecialUse};
use model::mailbox::view::FolderView;
use model::{AccountId, Flags, Read, ReadError, Uid};
use protocols_jmap::snooze::{self, Snooze};
use protocols_jmap::{reminder, scheduled};
use std::collections::BTreeSet;

/// Those of one folder, in one state.
pub(super) struct Spared<'a> {
    from: &'a dyn Read,
    account: AccountId,
    folder: &'a FolderView,
    /// Only Junk has it.
    announced: Option<Announced>,
    /// The Emails that wait to be sent, read when the first message would go. Removing one cancels it.
    scheduled: Option<BTreeSet<EmailId>>,
}

impl<'a> Spared<'a> {
    pub fn read(
        from: &'a dyn Read,
        account: AccountId,
        folder: &'a FolderView,
        notice: Notice,
    ) -> Result<Self, ReadError> {
        let is_junk = folder.row.special_use == Some(SpecialUse::Junk);
        let announced = is_junk.then(|| Announced::read(from, account, notice)).transpose()?;
        Ok(Spared { from, account, folder, announced, scheduled: None })
    }

    pub fn contains(&mut self, uid: Uid, message: &MessageRow) -> Result<bool, ReadError> {
        let Some(state) = row::state(self.from, self.account, self.folder.id, uid)? else { return Ok(true) };
        Ok(self.is_held(uid, state.flags) || self.is_wanted(uid, state.flags, message)?)
    }

    /// Whether the digest is the only reason why the message stays.
    pub fn is_only_held(&mut self, uid: Uid, message: &MessageRow) -> Result<bool, ReadError> {
        let Some(state) = row::state(self.from, self.account, self.folder.id, uid)? else { return Ok(false) };
        Ok(self.is_held(uid, state.flags) && !self.is_wanted(uid, state.flags, message)?)
    }

    fn is_held(&self, uid: Uid, flags: Flags) -> bool {
        self.announced.as_ref().is_some_and(|announced| !announced.may_go(uid, flags))
    }

    /// Whether its owner has marked, snoozed or scheduled it, or waits for an answer.
    fn is_wanted(&mut self, uid: Uid, flags: Flags, message: &MessageRow) -> Result<bool, ReadError> {
        let (from, account, folder) = (self.from, self.account, self.folder);
        if State::of(&folder.row, flags).flags.intersects(self.marks(uid)) {
            return Ok(true);
        }
        let email = EmailId::of(&message.hash);
        let time = object(from, account, Kind::SNOOZE, &snooze::object_id(email))?;
        if time.as_ref().and_then(Snooze::decode).is_some_and(|time| time.folder() == folder.id) {
            return Ok(true);
        }
        if object(from, account, Kind::SNOOZE, &reminder::object_id(email))?.is_some() {
            return Ok(true);
        }
        if self.scheduled.is_none() {
            self.scheduled = Some(scheduled::waiting(from, account)?);
        }
        Ok(self.scheduled.as_ref().is_some_and(|waiting| waiting.contains(&email)))
    }

    /// Clients set `$NotJunk` on all mail that their own filter lets through, so it is a user's word only in Junk.
    fn marks(&self, uid: Uid) -> Flags {
        let ordinary = Flags::FLAGGED | Flags::ANSWERED | Flags::DRAFT;
        match self.folder.row.special_use {
            Some(SpecialUse::Junk) => ordinary | NOT_JUNK,
            Some(SpecialUse::Trash) if uid >= self.folder.row.settings.role_from => Flags::FLAGGED,
            _ => ordinary,
        }
    }
}
