//! Follows the states of the calendars that others share with a user. Changes in other calendars cause no event.

use super::calendar_list::{Candidate, Sharing, calendar_sharers, shared_calendars};
use super::shared_list::Freshness;
use super::shared_watch::next_news;
use crate::limits::{SHARED_ACCOUNTS_INTERVAL, SHARED_ACCOUNTS_WATCHED_MAX, WATCH_RETRY_WAIT};
use cluster::runtime::Instant;
use futures::FutureExt;
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_mailbox::{Listener, Mailboxes};
use model::AccountId;
use model::mailbox::journal::Kind;
use protocols_jmap::calendar_states::CalendarStates;
use std::collections::{BTreeMap, BTreeSet};

/// What a guest's view of calendars is made of.
const KINDS: [Kind; 4] = [Kind::CALENDAR, Kind::EVENT, Kind::DAV_SHARING, Kind::DAV_GUEST];

type Known = BTreeMap<AccountId, CalendarStates>;

pub struct CalendarWatch {
    mailboxes: Mailboxes,
    directory: Directory,
    user: Account,
    /// Signals that an account is about to share with the user by name.
    hints: Listener,
    /// Also of accounts that share nothing now, because a hint comes before its grant.
    listeners: BTreeMap<AccountId, [Listener; 4]>,
    /// Accounts whose states may have changed.
    due: BTreeSet<AccountId>,
    next_listing: Instant,
    /// The states that the client knows.
    pub known: Known,
}

impl CalendarWatch {
    /// Follows from the states of the client's last event, or from now on.
    pub async fn start(mailboxes: Mailboxes, directory: Directory, user: Account, last: Option<Known>) -> Self {
        let hints = mailboxes.fanout.listen_to_objects(user.id, Kind::DAV_SHARED_BY);
        let (is_resumed, known) = (last.is_some(), last.unwrap_or_default());
        let (listeners, due, next_listing) = (BTreeMap::new(), BTreeSet::new(), Instant::now());
        let mut watch = CalendarWatch { mailboxes, directory, user, hints, listeners, due, next_listing, known };
        let listed = watch.list(Freshness::Local).boxed().await;
        if !is_resumed {
            watch.known = listed;
        }
        watch
    }

    /// Waits for changed states. The last ones of an account that shares no calendar any more are the default.
    pub async fn next(&mut self) -> (AccountId, CalendarStates) {
        loop {
            // Boxed, so that an idle client does not keep the room that reading takes.
            if let Some(change) = self.read_due().boxed().await {
                return change;
            }
            match next_news(&mut self.hints, &mut self.listeners, self.next_listing).await {
                Some(Some(id)) => self.due.extend([id]),
                Some(None) => drop(self.list(Freshness::Barrier).boxed().await),
                None => drop(self.list(Freshness::Local).boxed().await),
            }
        }
    }

    /// Chooses the accounts to listen to, and returns their states.
    async fn list(&mut self, freshness: Freshness) -> Known {
        let mut listed = Known::new();
        self.next_listing = Instant::now() + SHARED_ACCOUNTS_INTERVAL;
        let Ok(mut candidates) = calendar_sharers(&self.mailboxes, &self.user, &self.directory, freshness).await else {
            self.next_listing = Instant::now() + WATCH_RETRY_WAIT;
            return listed;
        };
        candidates.sort_by_key(|candidate| candidate.sharing == Sharing::Nothing);
        let mut before = std::mem::take(&mut self.listeners);
        for Candidate { owner, sharing } in candidates.into_iter().take(SHARED_ACCOUNTS_WATCHED_MAX) {
            if let Sharing::Calendars { states, .. } = sharing {
                listed.insert(owner.id, states);
            }
            let kept = before.remove(&owner.id);
            // A new one may have changed since it was read.
            if kept.is_none() || sharing == Sharing::Unknown || listed.get(&owner.id) != self.known.get(&owner.id) {
                self.due.insert(owner.id);
            }
            let listen = || KINDS.map(|kind| self.mailboxes.fanout.listen_to_objects(owner.id, kind));
            let listeners = kept.unwrap_or_else(listen);
            self.listeners.insert(owner.id, listeners);
        }
        self.due.extend(self.known.keys().filter(|id| !listed.contains_key(*id)));
        listed
    }

    async fn read_due(&mut self) -> Option<(AccountId, CalendarStates)> {
        while let Some(id) = self.due.pop_first() {
            let (user, owners) = (self.user.id, BTreeSet::from([id]));
            let read = shared_calendars(&self.mailboxes, user, &self.directory, owners, Freshness::Barrier).await;
            let now = match read.map(|found| found.first().map(|candidate| candidate.sharing)) {
                Ok(Some(Sharing::Calendars { states, .. })) => Some(states),
                Ok(Some(Sharing::Nothing) | None) => None,
                Ok(Some(Sharing::Unknown)) | Err(_) => {
                    // The next listing then reads it again.
                    self.listeners.remove(&id);
                    self.next_listing = Instant::now() + WATCH_RETRY_WAIT;
                    continue;
                }
            };
            let before = match now {
                Some(states) => self.known.insert(id, states),
                None => self.known.remove(&id),
            };
            if before != now {
                return Some((id, now.unwrap_or_default()));
            }
        }
        None
    }
}
