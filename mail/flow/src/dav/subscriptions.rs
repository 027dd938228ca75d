//! Refreshes the calendars that follow a URL. A shard's leader fetches the feeds of its accounts, one after the other.
//!
//! When a feed is due is in its calendar's record, which is written last. So a new leader repeats a refresh that was
//! interrupted, and stores what is still missing.

use super::{Writing, look, transact};
use crate::due::{self, Work};
use crate::limits::dav::{FEED_PAUSE, FEED_RESCAN_WAIT, FEED_STORE_RETRY_WAIT, FEEDS_AT_ONCE_MAX};
use bytes::Bytes;
use cluster::runtime::{blocking, sleep};
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_core::runner::{Runner, Scope};
use mail_mailbox::Mailboxes;
use model::mailbox::journal::Kind;
use model::mailbox::row;
use model::{AccountId, GroupId, UnixMillis};
use protocols_base::store::StoreError;
use protocols_dav::subscription::{self, Due, Failure, FailureKind, Feed, FeedUrl, Validators};
use protocols_dav::{Error, Store};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;

/// Asks the servers that users name.
pub trait FeedClient: Send + Sync {
    /// Fetches a feed, within bounds of its own on size, time and addresses.
    fn fetch<'a>(&'a self, url: &'a FeedUrl, known: &'a Validators) -> BoxFuture<'a, Result<Fetched, Failure>>;
}

pub enum Fetched {
    Unchanged,
    Changed(Bytes, Validators),
}

#[derive(Clone)]
struct Refresher {
    mailboxes: Mailboxes,
    client: Arc<dyn FeedClient>,
    places: Arc<Semaphore>,
}

/// The job in one shard.
struct Shard {
    refresher: Refresher,
    shard: GroupId,
}

/// Starts the job.
pub fn start(runner: &Runner, mailboxes: Mailboxes, client: Arc<dyn FeedClient>) {
    let refresher = Refresher { mailboxes, client, places: Arc::new(Semaphore::new(FEEDS_AT_ONCE_MAX)) };
    runner.serve("calendar-subscriptions", Scope::Shards, refresher, |refresher, job| {
        let (cluster, shard) = (refresher.mailboxes.proposer.cluster.clone(), job.group());
        due::serve(cluster, job, Shard { refresher, shard })
    });
}

impl Work for Shard {
    const KIND: Kind = Kind::CALENDAR;
    const SLEEP_MIN: Duration = FEED_PAUSE;
    const RESCAN_WAIT: Duration = FEED_RESCAN_WAIT;

    fn now(&self) -> UnixMillis {
        self.refresher.mailboxes.proposer.clock.now()
    }

    /// Refreshes only one subscription, so that the shard's accounts take turns.
    async fn look_at(&mut self, id: AccountId, now: UnixMillis) -> Result<Option<UnixMillis>, StoreError> {
        let rows = self.refresher.mailboxes.view(self.shard).await?;
        let read = move || -> Result<Option<(String, Due)>, Error> {
            let address = row::account(&rows, id)?.filter(|row| !row.removed).map(|row| row.address);
            Ok(address.zip(subscription::due(&rows, id)?))
        };
        let read = blocking(read).await.ok().and_then(Result::ok).ok_or(StoreError::Unavailable)?;
        let Some((address, due)) = read else { return Ok(None) };
        if due.at > now {
            return Ok(Some(due.at));
        }

        let owner = Account { id, shard: self.shard, address };
        if Box::pin(self.refresher.refresh(&owner, due)).await.is_err() {
            sleep(FEED_STORE_RETRY_WAIT).await;
            return Err(StoreError::Unavailable);
        }
        Ok(Some(now))
    }
}

impl Refresher {
    /// A feed's failure is the owner's to see, and none of the job's.
    async fn refresh(&self, owner: &Account, due: Due) -> Result<(), Error> {
        let _place = self.places.acquire().await.map_err(|_| Error::Unavailable)?;
        let outcome = match self.client.fetch(&due.url, &due.validators).await {
            Ok(Fetched::Unchanged) => Ok(due.validators.clone()),
            Ok(Fetched::Changed(bytes, validators)) => match self.store(owner, &due, bytes).await {
                Ok(Some(outcome)) => outcome.map(|()| validators),
                Ok(None) => return Ok(()),
                Err(error) if error.status() == 507 => Err(Failure::new(FailureKind::OverQuota, error.to_string())),
                Err(error) => return Err(error),
            },
            Err(failure) => Err(failure),
        };
        if let Err(Failure { kind, .. }) = &outcome {
            tracing::info!(account = owner.address, calendar = due.calendar, ?kind, "failed to refresh a subscription");
        }

        let now = self.mailboxes.proposer.clock.now();
        let record = move |store: &dyn Store| Ok((subscription::record(store, &due, outcome.clone(), now)?, ()));
        transact(&self.mailboxes, owner, record).await
    }

    /// Makes the calendar equal to the feed. `None` if a user has changed the calendar meanwhile: it then stays due.
    async fn store(&self, owner: &Account, due: &Due, bytes: Bytes) -> Result<Option<Result<(), Failure>>, Error> {
        let feed = match blocking(move || Feed::read(&bytes)).await.map_err(|_| Error::Unavailable)? {
            Ok(feed) => feed,
            Err(failure) => return Ok(Some(Err(failure))),
        };
        let (omissions, due) = (feed.omissions(), due.clone());
        for plan in look(&self.mailboxes, owner, move |store| feed.plans(store, &due)).await? {
            if !Writing::begin(&self.mailboxes, owner).await.commit(plan).await? {
                return Ok(None);
            }
        }
        Ok(Some(omissions.map_or(Ok(()), Err)))
    }
}
