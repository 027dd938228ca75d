//! Follows the mailboxes of an account for a session that has asked for notifications (RFC 5465). Each change costs a read of what
//! changed alone.

use super::metadata_changes::NotedEntries;
use super::reading;
use super::reads::AccountNews;
use super::shared_watch::{SharedWatch, Sharers};
use super::sharing::merged;
use crate::limits::WATCH_RETRY_WAIT;
use cluster::runtime::{Instant, sleep_until};
use mail_core::accounts::Account;
use mail_mailbox::metadata::SPECIAL_USE;
use mail_mailbox::{Listener, Mailboxes};
use model::{FolderId, ModSeq};
use protocols_base::store::StoreError;
use protocols_imap::store::{AccountChanges, MailboxInfo, SpecialUse};
use std::collections::BTreeMap;

/// See the module.
pub struct AccountWatch {
    all: Listener,
    names: Listener,
    /// The list of mailboxes has changed and was not read since.
    has_new_names: bool,
    /// What clients noted about mailboxes, once the session follows that.
    entries: NotedEntries,
    /// The roles of own mailboxes, which clients see as a metadata entry.
    roles: BTreeMap<FolderId, SpecialUse>,
    shared: Box<SharedWatch>,
    /// When to read again what could not be read. The end of an outage is no change, so no listener hears of it.
    retry_at: Option<Instant>,
}

impl AccountWatch {
    /// From now on; the first changes are all that there is.
    pub fn new(mailboxes: &Mailboxes, owner: &Account) -> AccountWatch {
        let names = mailboxes.fanout.listen_to_names(owner.id);
        AccountWatch {
            all: mailboxes.fanout.listen_to_all(owner.id),
            names,
            has_new_names: true,
            entries: NotedEntries::default(),
            roles: BTreeMap::new(),
            shared: Box::default(),
            retry_at: None,
        }
    }

    /// Waits for a change. Cancel-safe.
    pub async fn news(&mut self) {
        let retry_at = self.retry_at;
        let retry = async move {
            match retry_at {
                // Boxed: it is rare, and every idle session would hold room for it.
                Some(at) => Box::pin(sleep_until(at)).await,
                None => std::future::pending().await,
            }
        };
        // Of one change of the list both hear, one after the other.
        tokio::select! {
            biased;
            () = self.names.news() => self.has_new_names = true,
            () = self.all.news() => {}
            () = self.shared.news() => {}
            () = retry => self.retry_at = None,
        }
    }

    /// Whether there was a change since this or [`Self::news`] was last asked.
    pub fn take_news(&mut self) -> bool {
        let names = self.names.take_news();
        self.has_new_names |= names;
        self.all.take_news() | self.shared.take_news() | names
    }

    /// To be called after each attempt to read changes. Returns whether it has missed any; [`Self::news`] then returns
    /// again soon.
    pub fn plan_retry(&mut self, has_failed: bool) -> bool {
        let is_behind = has_failed || self.shared.is_partial();
        self.retry_at = is_behind.then(|| Instant::now() + WATCH_RETRY_WAIT);
        is_behind
    }

    /// What changed since `since`, also in the mailboxes of `sharers`. With `metadata`, that counts too.
    ///
    /// # Errors
    /// As [`Mailboxes::read`]; what changed is found again then.
    pub(super) async fn changes(
        &mut self,
        mailboxes: &Mailboxes,
        owner: &Account,
        (since, metadata): (Option<ModSeq>, bool),
        sharers: Option<Sharers>,
    ) -> Result<AccountChanges, StoreError> {
        if let Some(sharers) = sharers {
            self.has_new_names |= self.shared.refresh(mailboxes, owner.id, sharers).await;
        }
        self.has_new_names |= self.names.take_news();
        let entries_state = metadata.then_some(self.entries.state());
        let news = AccountNews { since, with_names: self.has_new_names, entries_state };
        let read = reading::current(mailboxes, owner, news).await;
        self.has_new_names &= read.is_err();
        let (mut changes, entries) = read?;
        let reassigned = changes.mailboxes.as_deref().map(|own| self.update_roles(own)).unwrap_or_default();
        changes.mailboxes = changes.mailboxes.map(|own| merged(own, self.shared.mailboxes()));
        changes.counts.extend(self.shared.take_counts());
        if let Some(entries) = entries {
            changes.has_too_much_metadata = entries.is_full();
            if since.is_some() {
                changes.metadata = self.entries.changes(&entries);
            }
            self.entries = entries;
        }
        if metadata && since.is_some() {
            changes.metadata.extend(reassigned.into_iter().map(|folder| (Some(folder), vec![SPECIAL_USE.to_owned()])));
        }
        Ok(changes)
    }

    /// Returns the mailboxes whose role has changed.
    fn update_roles(&mut self, own: &[MailboxInfo]) -> Vec<FolderId> {
        let before = std::mem::take(&mut self.roles);
        self.roles = own.iter().filter_map(|info| info.folder.zip(info.special_use)).collect();
        own.iter().filter_map(|info| info.folder).filter(|id| before.get(id) != self.roles.get(id)).collect()
    }
}
