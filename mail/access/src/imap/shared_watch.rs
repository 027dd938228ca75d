//! Follows the mailboxes that others share with a user, for NOTIFY (RFC 5465). A change costs a read of what its owner
//! shares, in which the user's rights are checked again.

use super::reading::{self, Freshness, RowRead, Rows};
use super::sharing::{namespace, owner_and_id, shared_by, stand_in};
use super::views;
use futures::future::select_all;
use mail_core::accounts::Account;
use mail_core::delegation::Target;
use mail_mailbox::seen::Guest;
use mail_mailbox::{Listener, Mailboxes};
use model::mailbox::{row, seen};
use model::{AccountId, ReadError};
use protocols_imap::store::{MailboxInfo, MailboxStatus};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// See the module.
#[derive(Default)]
pub(super) struct SharedWatch {
    groups: BTreeSet<String>,
    owners: BTreeMap<AccountId, WatchedOwner>,
    /// For the owners that the last refresh could not read.
    stand_ins: Vec<MailboxInfo>,
}

/// The accounts that may share mailboxes with a user.
pub(super) struct Sharers {
    /// The user's.
    pub groups: BTreeSet<String>,
    pub owners: Vec<Account>,
}

struct WatchedOwner {
    all: Listener,
    /// For what the user reads there.
    seen: Listener,
    is_due: bool,
    mailboxes: Vec<MailboxInfo>,
    /// Read and not yet taken.
    counts: Vec<MailboxStatus>,
}

impl SharedWatch {
    /// Waits for a change. Cancel-safe.
    pub async fn news(&mut self) {
        if self.owners.is_empty() {
            return std::future::pending().await;
        }
        let mut waits = Vec::with_capacity(self.owners.len());
        for owner in self.owners.values_mut() {
            waits.push(Box::pin(owner.news()));
        }
        select_all(waits).await;
    }

    /// Whether there was a change since this or [`Self::news`] was last called.
    pub fn take_news(&mut self) -> bool {
        self.owners.values_mut().fold(false, |any, owner| any | owner.take_news())
    }

    /// Reads what has changed, and returns whether names or rights have. An owner whose shard cannot be read keeps
    /// its mailboxes, and is retried by the next call.
    pub async fn refresh(&mut self, mailboxes: &Mailboxes, user: AccountId, sharers: Sharers) -> bool {
        let Sharers { groups, owners } = sharers;
        let (mut before, mut has_new_names) = (std::mem::take(&mut self.owners), false);
        let (mut due, mut reads) = (Vec::new(), Vec::new());
        for owner in &owners {
            let id = owner.id;
            let mut watched = before.remove(&id).unwrap_or_else(|| WatchedOwner::new(mailboxes, id, user));
            watched.take_news();
            watched.is_due |= groups != self.groups;
            if watched.is_due
                && !mailboxes.proposer.cluster.has_lost_quorum(owner.shard)
                && let Ok(namespace) = namespace(mailboxes, id)
                && let Ok(groups) = mailboxes.groups_at(id, user, &groups)
            {
                let (target, namespace) = (Target::from(owner), namespace.to_owned());
                due.push(id);
                reads.push((target, SharedCounts { namespace, owner: owner.clone(), user, groups }));
            }
            self.owners.insert(id, watched);
        }
        let results = reading::each(mailboxes, Freshness::CURRENT, reads).await;
        for (id, result) in due.into_iter().zip(results) {
            if let (Some(watched), Ok(((shared, counts), _))) = (self.owners.get_mut(&id), result) {
                has_new_names |= shared != watched.mailboxes;
                (watched.is_due, watched.mailboxes, watched.counts) = (false, shared, counts);
            }
        }
        let is_unread = |owner: &&Account| self.owners.get(&owner.id).is_some_and(|watched| watched.is_due);
        self.stand_ins = owners.iter().filter(is_unread).map(|owner| stand_in(mailboxes, owner)).collect();
        self.groups = groups;
        has_new_names || !before.is_empty()
    }

    /// Whether the last refresh could not read some owner.
    pub fn is_partial(&self) -> bool {
        !self.stand_ins.is_empty()
    }

    pub fn mailboxes(&self) -> Vec<MailboxInfo> {
        self.owners.values().flat_map(|owner| &owner.mailboxes).chain(&self.stand_ins).cloned().collect()
    }

    /// Counts of the readable mailboxes that may have changed.
    pub fn take_counts(&mut self) -> Vec<MailboxStatus> {
        self.owners.values_mut().flat_map(|owner| std::mem::take(&mut owner.counts)).collect()
    }
}

impl WatchedOwner {
    fn new(mailboxes: &Mailboxes, owner: AccountId, user: AccountId) -> Self {
        let all = mailboxes.fanout.listen_to_all(owner);
        let seen = mailboxes.fanout.listen_to_objects(owner, seen::kind(user));
        Self { all, seen, is_due: true, mailboxes: Vec::new(), counts: Vec::new() }
    }

    async fn news(&mut self) {
        tokio::select! {
            biased;
            () = self.all.news() => {}
            () = self.seen.news() => {}
        }
        self.is_due = true;
    }

    fn take_news(&mut self) -> bool {
        let has_news = self.all.take_news() | self.seen.take_news();
        self.is_due |= has_news;
        has_news
    }
}

/// The mailboxes that an owner shares with a user, and the counts of those that the user may read.
#[derive(Serialize, Deserialize)]
pub(super) struct SharedCounts {
    namespace: String,
    owner: Account,
    user: AccountId,
    groups: BTreeSet<String>,
}

impl RowRead for SharedCounts {
    const KIND: &'static str = "imap.shared-counts";
    type Answer = (Vec<MailboxInfo>, Vec<MailboxStatus>);

    fn read(self, Rows { from, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let SharedCounts { namespace, owner, user, groups } = self;
        let shared = shared_by(from, &(namespace.as_str(), owner), (user, &groups))?;
        let mut counts = Vec::new();
        for shown in shared.iter().filter(|info| !info.is_unreadable()).filter_map(|info| info.folder) {
            if let Some((account, folder)) = owner_and_id(shown)
                && let Some(row) = row::folder(from, account, folder)?
            {
                let status = Guest(user).status(from, account, views::status(folder, &row))?;
                counts.push(MailboxStatus { folder: shown, ..status });
            }
        }
        Ok((shared, counts))
    }
}
