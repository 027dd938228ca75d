//! Removes mail that has been in Junk, Trash or another folder for that folder's retention, as [`mail_junk::expiry`] decides.
//! What is removed is retained for undelete.

use crate::delivery::Delivery;
use crate::digest::withheld_list;
use crate::limits::expiry::{ARCHIVES_INTERVAL, BATCHES_MAX, SEARCH_INTERVAL};
use futures::FutureExt as _;
use mail_core::live::Live;
use mail_core::metrics::Metrics;
use mail_core::runner::{JobContext, Outcome};
use mail_junk::expiry::batch::Batch;
use mail_junk::expiry::removal;
use mail_junk::expiry::schedule::{Moment, Schedule};
use mail_junk::spam::digest::announced::Notice;
use mail_mailbox::{on_blocking_thread, read_group, unread};
use model::directory::registry;
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view::FolderView;
use model::mailbox::{MailboxCommand, lookup};
use model::{AccountId, FolderId, GroupId, Read, ReadError, Uid, UnixMillis};
use protocols_base::retention::Defaults;
use protocols_base::store::StoreError;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// What the two jobs of expiry work with.
#[derive(Clone)]
pub(super) struct Expiry {
    pub context: JobContext,
    /// The site's retentions.
    pub defaults: Live<Defaults>,
    pub metrics: Arc<Metrics>,
    /// Knows where an account's Junk digests go.
    pub delivery: Delivery,
}

/// What a shard's leader remembers between rounds.
#[derive(Clone, Default)]
pub(super) struct Searches {
    last: UnixMillis,
    /// The shard's archive accounts at the last search. A new one must not wait for the next.
    archives: BTreeSet<AccountId>,
    archives_read: UnixMillis,
    /// Where the next search continues in the folders that the last one did not finish.
    unfinished: BTreeMap<(AccountId, FolderId), Uid>,
}

/// Keeps [`registry::JUNK_SINCE`] in step with the settings.
pub(super) async fn record_start(job: &Expiry) -> Outcome {
    let is_on = job.defaults.get().junk_seconds.is_some();
    let since = job.context.stored_time(&registry::JUNK_SINCE)?;
    if since.is_some() != is_on {
        job.context.swap_time(&registry::JUNK_SINCE, since, is_on.then(|| job.context.clock.now())).await?;
        tracing::info!("Junk expiry switched {}", if is_on { "on" } else { "off" });
    }
    Ok(())
}

/// Does nothing until the next search is due.
pub(super) async fn round(job: &Expiry, shard: GroupId, searches: &mut Searches) -> Outcome {
    let Some(moment) = moment(job) else { return Ok(()) };
    let retentions = moment.defaults.folders.iter().map(|item| item.1).chain(moment.defaults.junk_seconds);
    let interval = retentions.map(|seconds| Duration::from_secs(seconds) / 2).fold(SEARCH_INTERVAL, Duration::min);
    let (now, has_expired_junk) = (moment.now, moment.junk_horizon().is_some());
    let is_due = Duration::from_millis(now.abs_diff(searches.last)) >= interval;
    if !is_due && Duration::from_millis(now.abs_diff(searches.archives_read)) < ARCHIVES_INTERVAL {
        return Ok(());
    }
    searches.archives_read = now;

    // Most searches find nothing, and need no quorum for that.
    let rows = job.context.cluster.read_stale(shard).map_err(|_| StoreError::Unavailable)?;
    let (directory, known) = (job.context.directory.clone(), searches.archives.clone());
    let search = move || {
        let mut archives = directory.archive_accounts().map_err(|_| StoreError::Unavailable)?;
        archives.retain(|account| matches!(row::account(&rows, *account), Ok(Some(_))));
        if !is_due && archives == known {
            return Ok(None);
        }
        let moment = Moment { archives, ..moment };
        let accounts = with_work(&rows, &moment).map_err(|error| unread(&rows, &error))?;
        Ok(Some((accounts, moment.archives)))
    };
    let Some((accounts, archives)) = on_blocking_thread(search).await? else { return Ok(()) };
    if has_expired_junk || !accounts.is_empty() {
        // A stale copy of the directory may have a shorter retention.
        job.context.directory.catch_up().await.then_some(()).ok_or("the directory cannot be read")?;
    }
    let mut unfinished = BTreeMap::new();
    for account in accounts {
        for folder in record_rules(job, shard, account).await? {
            let start = searches.unfinished.get(&(account, folder.id)).copied().unwrap_or(0);
            let next = expire_folder(job, shard, account, &folder, start).await?;
            unfinished.extend(next.map(|next| ((account, folder.id), next)));
        }
    }
    // The settings may have changed meanwhile.
    if let Some(before) = self::moment(job).filter(|_| has_expired_junk).and_then(|moment| moment.junk_horizon()) {
        withheld_list::expire(&job.context, shard, row::seconds(before)).await?;
    }
    *searches = Searches { last: now, archives, archives_read: now, unfinished };
    Ok(())
}

/// `None` while the clock is not trusted. It names no archives.
fn moment(job: &Expiry) -> Option<Moment> {
    Some(Moment {
        archives: BTreeSet::new(),
        now: job.context.clock.trusted_now()?,
        leap: job.context.clock.leap(),
        defaults: job.defaults.get(),
        junk_since: job.context.stored_time(&registry::JUNK_SINCE).ok().flatten(),
        notice: Notice::for_all(&job.context),
    })
}

fn with_work(from: &dyn Read, moment: &Moment) -> Result<Vec<AccountId>, ReadError> {
    let mut found = Vec::new();
    for (account, _) in lookup::accounts(from, None, usize::MAX)? {
        let Schedule { records, due } = Schedule::read(from, account, moment)?;
        let mut has_work = !records.is_empty();
        for due in due {
            has_work = has_work || Batch::read(from, account, &due, 0, moment)? != Batch::default();
        }
        found.extend(has_work.then_some(account));
    }
    Ok(found)
}

/// Returns the folders in which mail may have expired.
async fn record_rules(job: &Expiry, shard: GroupId, account: AccountId) -> Result<Vec<FolderView>, StoreError> {
    let Some(moment) = moment(job) else { return Ok(Vec::new()) };
    let directory = job.context.directory.clone();
    let read = move |from: &dyn Read| {
        Schedule::read(from, account, &Moment { archives: directory.archive_accounts()?, ..moment })
    };
    let Schedule { records, due } = read_group(&job.context.cluster, shard, read).await?;
    for command in records {
        propose(job, shard, command).await?;
    }
    Ok(due.into_iter().map(|due| due.folder).collect())
}

/// Returns where to continue, if the search has not reached the end.
async fn expire_folder(
    job: &Expiry,
    shard: GroupId,
    account: AccountId,
    folder: &FolderView,
    mut start: Uid,
) -> Result<Option<Uid>, StoreError> {
    let (id, is_junk) = (folder.id, folder.row.special_use == Some(SpecialUse::Junk));
    let counter = if is_junk { &job.metrics.spam.expired } else { &job.metrics.messages_expired_from_folders };
    for _ in 0..BATCHES_MAX {
        let Some(moment) = moment(job) else { break };
        let mut notice = Notice::for_account(&job.context, account);
        notice.is_disabled |=
            is_junk && job.delivery.forwarding().have_links_ended(job.delivery.spam(), shard, account).boxed().await;
        let moment = Moment { notice, ..moment };
        let batch = read_group(&job.context.cluster, shard, move |from| {
            // The rule may have changed since the last batch.
            let due = Schedule::read(from, account, &moment)?.due.into_iter().find(|due| due.folder.id == id);
            due.map_or_else(|| Ok(Batch::default()), |due| Batch::read(from, account, &due, start, &moment))
        });
        let Batch { command, next } = batch.await?;
        if let Some(command) = command {
            let Some(removed) = propose(job, shard, command).await? else { continue };
            counter.add(removed);
            if removed > 0 {
                tracing::info!(account = account.0, folder = id.0, removed, "expired mail removed");
            }
        }
        let Some(next) = next else { return Ok(None) };
        start = next;
    }
    Ok(Some(start))
}

/// Returns how many messages are gone; `None` when the command was outdated, or is no removal.
async fn propose(job: &Expiry, shard: GroupId, command: MailboxCommand) -> Result<Option<u64>, StoreError> {
    match job.context.proposer().propose(shard, command).await {
        Ok(reply) => Ok(removal::count(&reply)),
        Err(StoreError::Stale | StoreError::NonExistent | StoreError::NotPermitted) => Ok(None),
        Err(error) => Err(error),
    }
}
