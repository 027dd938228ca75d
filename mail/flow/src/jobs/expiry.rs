//! Removes mail that has been in Junk, Trash or another folder for that folder's retention, as [`mail_junk::expiry`] decides.
//! What is removed is retained for undelete.

use crate::delivery::Delivery;
use crate::digest::withheld_expiry;
use crate::limits::expiry::{BATCHES_MAX, SEARCH_INTERVAL};
use futures::FutureExt as _;
use mail_core::accounts::Proposer;
use mail_core::runner::Outcome;
use mail_junk::expiry::batch::Batch;
use mail_junk::expiry::removal;
use mail_junk::expiry::schedule::{Moment, Schedule};
use mail_junk::spam::SpamFilter;
use mail_mailbox::mailbox::throttle::Pace;
use mail_mailbox::mailbox::{on_blocking_thread, unread};
use model::directory::registry;
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::view::FolderView;
use model::mailbox::{MailboxCommand, lookup};
use model::{AccountId, FolderId, GroupId, Read, ReadError, Uid, UnixMillis};
use protocols::imap::store::StoreError;
use std::collections::BTreeMap;
use std::time::Duration;

/// What a shard's leader remembers between rounds.
#[derive(Clone, Default)]
pub(super) struct Searches {
    last: UnixMillis,
    /// Where the next search continues in the folders that the last one did not finish.
    unfinished: BTreeMap<(AccountId, FolderId), Uid>,
}

/// Keeps [`registry::JUNK_SINCE`] in step with the settings.
pub(super) async fn record_start(filter: &SpamFilter) -> Outcome {
    let is_on = filter.retention_defaults().junk_seconds.is_some();
    let since = filter.context().stored_time(&registry::JUNK_SINCE)?;
    if since.is_some() != is_on {
        filter.context().swap_time(&registry::JUNK_SINCE, since, is_on.then(|| filter.clock.now())).await?;
        tracing::info!("Junk expiry switched {}", if is_on { "on" } else { "off" });
    }
    Ok(())
}

/// Does nothing until the next search is due.
pub(super) async fn round(
    filter: &SpamFilter,
    delivery: &Delivery,
    shard: GroupId,
    searches: &mut Searches,
) -> Outcome {
    let Some(moment) = moment(filter) else { return Ok(()) };
    let retentions = moment.defaults.folders.iter().map(|item| item.1).chain(moment.defaults.junk_seconds);
    let interval = retentions.map(|seconds| Duration::from_secs(seconds) / 2).fold(SEARCH_INTERVAL, Duration::min);
    let (now, has_expired_junk) = (moment.now, moment.junk_horizon().is_some());
    if Duration::from_millis(now.abs_diff(searches.last)) < interval {
        return Ok(());
    }
    // Most searches find nothing, and need no quorum for that.
    let rows = filter.cluster.read_stale(shard).map_err(|_| StoreError::Unavailable)?;
    let accounts = on_blocking_thread(move || with_work(&rows, &moment).map_err(|error| unread(&rows, &error))).await?;
    if has_expired_junk || !accounts.is_empty() {
        // A stale copy of the directory may have a shorter retention.
        filter.directory.catch_up().await.then_some(()).ok_or("the directory cannot be read")?;
    }
    let mut unfinished = BTreeMap::new();
    for account in accounts {
        for folder in record_rules(filter, shard, account).await? {
            let start = searches.unfinished.get(&(account, folder.id)).copied().unwrap_or(0);
            let next = expire_folder(filter, delivery, shard, account, &folder, start).await?;
            unfinished.extend(next.map(|next| ((account, folder.id), next)));
        }
    }
    // The settings may have changed meanwhile.
    if let Some(before) = self::moment(filter).filter(|_| has_expired_junk).and_then(|moment| moment.junk_horizon()) {
        withheld_expiry::expire(filter, shard, row::seconds(before)).await?;
    }
    *searches = Searches { last: now, unfinished };
    Ok(())
}

/// `None` while the clock is not trusted.
fn moment(filter: &SpamFilter) -> Option<Moment> {
    Some(Moment {
        now: filter.clock.trusted_now()?,
        leap: filter.clock.leap(),
        defaults: filter.retention_defaults(),
        junk_since: filter.context().stored_time(&registry::JUNK_SINCE).ok().flatten(),
        notice: filter.digest_notice(),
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
async fn record_rules(filter: &SpamFilter, shard: GroupId, account: AccountId) -> Result<Vec<FolderView>, StoreError> {
    let Some(moment) = moment(filter) else { return Ok(Vec::new()) };
    let Schedule { records, due } =
        filter.read_shard(shard, move |from| Schedule::read(from, account, &moment)).await?;
    for command in records {
        propose(filter, shard, command).await?;
    }
    Ok(due.into_iter().map(|due| due.folder).collect())
}

/// Returns where to continue, if the search has not reached the end.
async fn expire_folder(
    filter: &SpamFilter,
    delivery: &Delivery,
    shard: GroupId,
    account: AccountId,
    folder: &FolderView,
    mut start: Uid,
) -> Result<Option<Uid>, StoreError> {
    let (id, is_junk) = (folder.id, folder.row.special_use == Some(SpecialUse::Junk));
    let counter = if is_junk { &filter.metrics.spam.expired } else { &filter.metrics.messages_expired_from_folders };
    let mut pace = Pace::new(&filter.cluster, shard);
    for _ in 0..BATCHES_MAX {
        pace.next().await;
        let Some(moment) = moment(filter) else { break };
        let mut notice = filter.digest_notice_for(account);
        notice.is_disabled |=
            is_junk && delivery.forwarding().have_links_ended(delivery.spam(), shard, account).boxed().await;
        let moment = Moment { notice, ..moment };
        let batch = filter.read_shard(shard, move |from| {
            // The rule may have changed since the last batch.
            let due = Schedule::read(from, account, &moment)?.due.into_iter().find(|due| due.folder.id == id);
            due.map_or_else(|| Ok(Batch::default()), |due| Batch::read(from, account, &due, start, &moment))
        });
        let Batch { command, next } = batch.await?;
        if let Some(command) = command {
            let Some(removed) = propose(filter, shard, command).await? else { continue };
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
async fn propose(filter: &SpamFilter, shard: GroupId, command: MailboxCommand) -> Result<Option<u64>, StoreError> {
    let proposer = Proposer { cluster: filter.cluster.clone(), clock: filter.clock.clone() };
    match proposer.propose(shard, command).await {
        Ok(reply) => Ok(removal::count(&reply)),
        Err(StoreError::Stale | StoreError::NonExistent | StoreError::NotPermitted) => Ok(None),
        Err(error) => Err(error),
    }
}
