//! Follows the states of the accounts that share folders with a user. Changes in hidden folders cause no event.

use super::shared_list::{Freshness, shared_accounts};
use super::sharing::{Access, find_account, guest_access};
use crate::limits::{SHARED_ACCOUNTS_AT_ONCE, SHARED_ACCOUNTS_INTERVAL, SHARED_ACCOUNTS_WATCHED_MAX, WATCH_RETRY_WAIT};
use cluster::runtime::{Instant, timeout_at};
use futures::FutureExt;
use futures::future::{BoxFuture, join_all, ready, select_all};
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_mailbox::seen::Guest;
use mail_mailbox::{Listener, Mailboxes};
use model::AccountId;
use model::mailbox::journal::Kind;
use protocols_base::store::StoreError;
use protocols_jmap::guest::GuestState;
use std::collections::{BTreeMap, BTreeSet};

/// The states that a client knows.
pub type SharedStates = BTreeMap<AccountId, GuestState>;

pub struct SharedWatch {
    mailboxes: Mailboxes,
    directory: Directory,
    user: Account,
    /// Signals that an account has begun or ceased to share with the user by name.
    hints: Listener,
    /// For each account, of its mail and of the user's `\Seen`.
    listeners: BTreeMap<AccountId, [Listener; 2]>,
    /// Accounts whose state may have changed.
    due: BTreeSet<AccountId>,
    next_listing: Instant,
    pub known: SharedStates,
}

impl SharedWatch {
    /// Follows from the states of the client's last event, or from now on.
    pub async fn start(mailboxes: Mailboxes, directory: Directory, user: Account, last: Option<SharedStates>) -> Self {
        let hints = mailboxes.fanout.listen_to_objects(user.id, Kind::SHARED_BY);
        let (is_resumed, known) = (last.is_some(), last.unwrap_or_default());
        let (listeners, due, next_listing) = (BTreeMap::new(), BTreeSet::new(), Instant::now());
        let mut watch = SharedWatch { mailboxes, directory, user, hints, listeners, due, next_listing, known };
        watch.list(Freshness::Local).await;
        if !is_resumed {
            watch.read_all_due().await;
        }
        watch
    }

    /// Waits for a changed state. The last one of an account that is no longer shared is the default.
    pub async fn next(&mut self) -> (AccountId, GuestState) {
        loop {
            // Boxed, so that an idle client does not keep the room that reading takes.
            if let Some(change) = self.read_due().boxed().await {
                return change;
            }
            match next_news(&mut self.hints, &mut self.listeners, self.next_listing).await {
                Some(Some(id)) => self.due.extend([id]),
                // A hint may reach this node before the ACL does.
                Some(None) => self.list(Freshness::Barrier).boxed().await,
                None => self.list(Freshness::Local).boxed().await,
            }
        }
    }

    async fn list(&mut self, freshness: Freshness) {
        self.next_listing = Instant::now() + SHARED_ACCOUNTS_INTERVAL;
        let Ok(accounts) = shared_accounts(&self.mailboxes, &self.user, &self.directory, freshness).await else {
            self.next_listing = Instant::now() + WATCH_RETRY_WAIT;
            return;
        };
        self.listeners.clear();
        for account in accounts.into_iter().take(SHARED_ACCOUNTS_WATCHED_MAX) {
            let seen = self.mailboxes.listen_for_guest(account.id, Guest(self.user.id));
            self.listeners.insert(account.id, [self.mailboxes.fanout.listen_to_all(account.id), seen]);
        }
        self.due.extend(self.listeners.keys().chain(self.known.keys()));
    }

    async fn read_all_due(&mut self) {
        let due = Vec::from_iter(std::mem::take(&mut self.due));
        for ids in due.chunks(SHARED_ACCOUNTS_AT_ONCE) {
            let reads = Vec::from_iter(ids.iter().map(|id| self.read(*id)));
            let results = join_all(reads).await;
            for (id, read) in ids.iter().zip(results) {
                self.note(*id, read);
            }
        }
    }

    async fn read_due(&mut self) -> Option<(AccountId, GuestState)> {
        while let Some(id) = self.due.pop_first() {
            let reading = self.read(id);
            let read = reading.await;
            if let Some(state) = self.note(id, read) {
                return Some((id, state));
            }
        }
        None
    }

    fn read(&self, id: AccountId) -> BoxFuture<'static, Result<Access, StoreError>> {
        match find_account(&self.directory, id) {
            Ok(owner) => guest_access(&self.mailboxes, owner, self.user.id),
            Err(error) => ready(Err(error)).boxed(),
        }
    }

    /// Returns the state if it has changed.
    fn note(&mut self, id: AccountId, read: Result<Access, StoreError>) -> Option<GuestState> {
        let state = match read {
            Ok(access) => access.may_look_up.then_some(access.state),
            Err(StoreError::NonExistent) => None,
            Err(_) => {
                self.next_listing = Instant::now() + WATCH_RETRY_WAIT;
                return None;
            }
        };
        let before = match state {
            Some(state) => self.known.insert(id, state),
            None => self.known.remove(&id),
        };
        (before != state).then_some(state.unwrap_or_default())
    }
}

/// Waits for news of an account, or for a hint, which names none. `None` at the deadline.
pub(super) async fn next_news<const N: usize>(
    hints: &mut Listener,
    listeners: &mut BTreeMap<AccountId, [Listener; N]>,
    deadline: Instant,
) -> Option<Option<AccountId>> {
    let mut news = vec![hints.news().map(|()| None).boxed()];
    for (&id, listeners) in listeners {
        for listener in listeners {
            news.push(listener.news().map(move |()| Some(id)).boxed());
        }
    }
    timeout_at(deadline, select_all(news)).await.ok().map(|(id, ..)| id)
}
