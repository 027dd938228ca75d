//! STORE, COPY, MOVE and EXPUNGE of a session.
//!
//! In a mailbox of another user, a STORE changes what the session's user has read, and the other flags of the message.

use super::super::{copying, cross_account_copy, reading};
use super::access::Needs;
use super::limits::named;
use super::{Answer, MailboxSession, views};
use crate::imap::cross_account_copy::Between;
use crate::imap::reads::{FolderNamed, Keywords, SeenBy, States, StoredStates};
use crate::limits::READ_PATIENCE;
use mail_core::accounts::Account;
use mail_mailbox::parts::{self, PartOf, Transfer};
use mail_mailbox::seen::Guest;
use model::limits::SEEN_RANGES_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::seen::Seen;
use model::{AccountId, Flags, FolderId, ModSeq, Uid, UidSet};
use protocols_base::store::{Limit, StoreError};
use protocols_imap::rights::store_steps;
use protocols_imap::store::{Absent, FlagNames, Reply, Rights, StoreMode, Stored};

/// The rights to change all flags.
const FLAGS: Rights = Rights::SEEN.with(SHARED_FLAGS);
/// The rights to change those that a message has for all users of its mailbox.
const SHARED_FLAGS: Rights = Rights::WRITE.with(Rights::DELETE_MESSAGES);

/// What a STORE asks for.
pub(super) struct Storing {
    pub uids: UidSet,
    pub mode: StoreMode,
    pub flags: FlagNames,
    pub unchanged_since: Option<ModSeq>,
}

impl MailboxSession {
    pub(super) async fn copy(&self, source: FolderId, uids: UidSet, absent: Absent, to: &str, remove: bool) -> Answer {
        let (owner, place) = (self.owner()?, self.place(to, Needs::all(Rights::INSERT)).await?);
        let target = &place.owner;
        let destination = reading::current(&self.mailboxes, target, FolderNamed(place.name.clone())).await?;
        let destination = destination.ok_or(StoreError::NonExistent)?;
        let user = self.user()?.id;
        // One account can do it in one step, if all flags go along.
        let is_one_step = target.id == owner.id && place.rights.contains(SHARED_FLAGS);
        let (copied, read) = if is_one_step {
            let read = match self.guest() {
                Some(guest) => self.read(SeenBy { folder: source, guest }).await?,
                None => Seen::default(),
            };
            let transfer = Transfer { source, destination, remove };
            (copying::copy(&self.mailboxes, &owner, transfer, uids, absent).await?, read.uids().clone())
        } else {
            let (source, target) = ((&*owner, source), (&**target, destination));
            let may_mute = self.may_mute(target.0).await?;
            let between = Between { user, source, target, rights: place.rights, may_mute };
            let copied = cross_account_copy::copy(&self.mailboxes, between, uids, absent).await;
            copied.map_err(|error| self.mailboxes.name_quota(target.0, error))?
        };
        if target.id != user && place.rights.contains(Rights::SEEN) {
            let read =
                copied.pairs.iter().filter(|(original, _)| read.contains(*original)).map(|pair| pair.1).collect();
            self.keep_seen((&**target, destination), &read).await;
        }
        if remove && !is_one_step {
            let moved = copied.pairs.iter().map(|pair| pair.0).collect();
            cross_account_copy::remove(&self.mailboxes, (&*owner, source), moved)
                .await
                .map_err(StoreError::after_a_change)?;
        }
        Ok(Reply::Copied(copied))
    }

    pub(super) async fn expunge(&self, folder: FolderId, uids: UidSet) -> Answer {
        for (before, uids) in self.parts(folder, uids, PartOf::Files).await?.into_iter().enumerate() {
            let expunge = |account| MailboxCommand::Expunge { account, folder, uids: Some(uids) };
            self.done(expunge).await.map_err(after_steps(before))?;
        }
        Ok(Reply::Done)
    }

    async fn parts(&self, folder: FolderId, uids: UidSet, of: PartOf) -> Result<Vec<UidSet>, StoreError> {
        parts::divide(&self.mailboxes, &*self.owner()?, folder, uids, of).await
    }

    pub(super) async fn store(&mut self, folder: FolderId, rights: Rights, asked: Storing) -> Answer {
        match self.guest() {
            Some(guest) => self.store_as_guest((guest, folder), rights, asked).await,
            None => self.store_flags(folder, rights, asked).await?.map(Reply::Stored).ok_or(StoreError::NotPermitted),
        }
    }

    /// Changes the flags of messages that the rights allow to change; `None` when they allow none of those asked for.
    pub(super) async fn store_flags(
        &mut self,
        folder: FolderId,
        rights: Rights,
        asked: Storing,
    ) -> Result<Option<Stored>, StoreError> {
        let Storing { mut uids, mode, flags, mut unchanged_since } = asked;
        let keywords = match mode {
            StoreMode::Replace if !rights.contains(FLAGS) => self.keywords_of(folder).await?,
            _ => Vec::new(),
        };
        let steps = store_steps(mode, flags, rights, &keywords);
        if steps.is_empty() {
            return Ok(None);
        }
        let mut all = Stored::default();
        for (before, (mode, flags)) in steps.into_iter().enumerate() {
            let storing = Storing { uids: uids.clone(), mode, flags, unchanged_since: unchanged_since.take() };
            let stored = self.store_step(folder, storing).await.map_err(after_steps(before))?;
            uids = uids.without(stored.modified.iter().copied());
            let modified = [all.modified, stored.modified.clone()].concat();
            all = Stored { modified, keywords: stored.keywords.clone().or(all.keywords), ..stored };
        }
        Ok(Some(all))
    }

    async fn keywords_of(&self, folder: FolderId) -> Result<Vec<String>, StoreError> {
        self.read(Keywords(folder)).await?.ok_or(StoreError::NonExistent)
    }

    async fn store_step(&mut self, folder: FolderId, step: Storing) -> Result<Stored, StoreError> {
        let Storing { uids, mode, flags, unchanged_since } = step;
        let (mut done, mut table) = (Vec::new(), Vec::new());
        for uids in self.parts(folder, uids, PartOf::Rows).await? {
            let stored = self
                .change(|account| MailboxCommand::Store {
                    account,
                    folder,
                    uids: uids.clone(),
                    mode,
                    flags: flags.system,
                    keywords: flags.keywords.clone(),
                    unchanged_since,
                })
                .await
                .map_err(after_steps(done.len()))?;
            let model::Reply::Stored { changed, modified, keywords, modseq } = stored else {
                return Err(StoreError::Internal);
            };
            table = keywords;
            done.push(views::StoreDone { uids, changed, modified, modseq });
        }
        let modseq = done.last().map(|done| done.modseq);
        let mut stored = match views::stored_as_replied(&done) {
            Some(stored) => stored,
            None => {
                let states = self.read_after(folder, modseq, READ_PATIENCE, StoredStates { folder, done }).await;
                // The flags are stored, but an OK would have to name them.
                states.map_err(|_| StoreError::Unknown)?
            }
        };
        self.selected.iter_mut().for_each(|selected| selected.stored = modseq);
        stored.keywords = views::if_other(table, &self.keywords_known(folder));
        self.note_keywords(folder, stored.keywords.as_ref());
        Ok(stored)
    }
}

impl MailboxSession {
    /// The user, when the latest request works on a mailbox of another.
    pub(super) fn guest(&self) -> Option<Guest> {
        self.user.as_ref().filter(|_| !self.works_on_own()).map(|user| Guest(user.id))
    }

    pub(super) async fn store_as_guest(
        &mut self,
        (guest, folder): (Guest, FolderId),
        rights: Rights,
        asked: Storing,
    ) -> Answer {
        let mut states = self.read(States { folder, uids: asked.uids.clone(), guest: Some(guest) }).await?;
        let since = asked.unchanged_since.unwrap_or(u64::MAX);
        let modified: Vec<Uid> = states.iter().filter(|state| state.modseq > since).map(|state| state.uid).collect();
        states.retain(|state| state.modseq <= since);
        let is_seen = asked.marks_as_seen().filter(|_| rights.contains(Rights::SEEN));
        let uids: UidSet = states.iter().map(|state| state.uid).collect();
        let stored = self.store_flags(folder, rights & !Rights::SEEN, Storing { uids, ..asked }).await?;
        let failed = after_steps(usize::from(stored.is_some()));
        let mut stored = match stored {
            Some(stored) => stored,
            None if is_seen.is_some() => Stored { states, ..Stored::default() },
            None => return Err(StoreError::NotPermitted),
        };
        let uids: UidSet = stored.states.iter().map(|state| state.uid).collect();
        let seen = match is_seen {
            Some(is_seen) => self.mark_for_guest(guest, (&*self.owner()?, folder), (&uids, is_seen)).await,
            None => self.read(SeenBy { folder, guest }).await,
        };
        let seen = seen.map_err(failed)?;
        seen.mark(&mut stored.states);
        stored.modified.extend(modified);
        stored.modified.sort_unstable();
        Ok(Reply::Stored(stored))
    }

    async fn mark_for_guest(
        &self,
        guest: Guest,
        mailbox: (&Account, FolderId),
        marks: (&UidSet, bool),
    ) -> Result<Seen, StoreError> {
        // Ids ascend: the directory here knows of all accounts that are older than the user's own.
        let exists = |user: AccountId| user >= guest.0 || !matches!(self.identities.by_id(user), Ok(None));
        let limit = Limit::new(SEEN_RANGES_MAX, "ranges of read messages in a mailbox of another user");
        self.mailboxes.mark_for_guest(mailbox, guest, marks, exists).await.map_err(|error| named(error, limit))
    }

    /// The user has read new messages, which are there already: what they are is worth more than a flag.
    pub(super) async fn keep_seen(&self, mailbox: (&Account, FolderId), uids: &UidSet) {
        let Ok(user) = self.user() else { return };
        if user.id != mailbox.0.id
            && !uids.is_empty()
            && let Err(error) = self.mark_for_guest(Guest(user.id), mailbox, (uids, true)).await
        {
            tracing::warn!(%error, "failed to mark new messages as seen in another user's mailbox");
        }
    }
}

/// What an error means for a command of which so many steps were carried out before.
fn after_steps(steps: usize) -> impl Fn(StoreError) -> StoreError {
    move |error| if steps == 0 { error } else { error.after_a_change() }
}

impl Storing {
    /// Whether it sets `\Seen` or removes it; `None` when it does neither.
    fn marks_as_seen(&self) -> Option<bool> {
        let is_named = self.flags.system.contains(Flags::SEEN);
        match self.mode {
            StoreMode::Replace => Some(is_named),
            StoreMode::Add | StoreMode::Remove => is_named.then_some(self.mode == StoreMode::Add),
        }
    }
}
