//! `\Seen` of a session that uses a mailbox of another: a STORE changes what its user has read, and the other flags of the message.

use super::changing::Storing;
use super::limits::named;
use super::{Answer, MailboxSession};
use crate::imap::reads::{SeenBy, States};
use mail_core::accounts::Account;
use mail_mailbox::mailbox::seen::Guest;
use model::limits::SEEN_RANGES_MAX;
use model::mailbox::seen::Seen;
use model::{AccountId, Flags, FolderId, Uid, UidSet};
use protocols::imap::store::{Limit, Reply, Rights, StoreError, StoreMode, Stored};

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
        let mut stored = match self.store_flags(folder, rights & !Rights::SEEN, Storing { uids, ..asked }).await? {
            Some(stored) => stored,
            None if is_seen.is_some() => Stored { states, ..Stored::default() },
            None => return Err(StoreError::NotPermitted),
        };
        let uids: UidSet = stored.states.iter().map(|state| state.uid).collect();
        let seen = match is_seen {
            Some(is_seen) => self.mark_for_guest(guest, (&*self.owner()?, folder), (&uids, is_seen)).await?,
            None => self.read(SeenBy { folder, guest }).await?,
        };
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
