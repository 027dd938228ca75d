//! Ends the retention of deleted mail. A shard's leader erases what has expired, any replica erases early when its own
//! disk is low, and every replica purges its log after an urgent erasure so that the files go (C7).
//!
//! [`EarlyErasure`] records that a low disk has erased mail early: a row for listings and findings, written in one
//! entry with its audit record (I17).

use super::low_disk::LowDisk;
use super::remnants::Remnants;
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::limits::undelete::{EXPIRY_INTERVAL, LOW_DISK_MESSAGES_MAX};
use cluster::runtime::{Instant, blocking};
use cluster::{Cluster, ReadView};
use futures::future::join_all;
use mail_core::accounts::Proposer;
use mail_core::live::Live;
use mail_core::replication::propose::propose_until;
use mail_core::runner::Outcome;
use mail_core::time::rfc3339;
use model::audit::{Record, Row};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, registry, undelete, view};
use model::mailbox::{MailboxCommand, retained};
use model::{Command, GroupId, Read, ReadError, Reply, UnixMillis};
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// What a local replica of a shard retains.
#[derive(Clone)]
struct Shard {
    group: GroupId,
    /// See [`retained::oldest`].
    oldest: Option<UnixMillis>,
    /// See [`retained::erased_at`].
    erased_at: Option<u64>,
}

/// What one round leaves for the next.
#[derive(Clone)]
pub struct Retention {
    proposer: Proposer,
    shards: Vec<Shard>,
    low_disk: LowDisk,
    alert_delay: Live<Duration>,
    /// A full disk may take its record only after the erasure has made room.
    unrecorded: Option<EarlyErasure>,
    remnants: Remnants,
}

impl Retention {
    pub fn new(proposer: Proposer, alert_delay: Live<Duration>) -> Retention {
        let (shards, low_disk, remnants) = Default::default();
        Retention { proposer, shards, low_disk, alert_delay, unrecorded: None, remnants }
    }

    /// What fails in one round is found again in the next.
    pub async fn round(&mut self) -> Outcome {
        let outcome = self.erase().await;
        if let Some(erasure) = &self.unrecorded {
            erasure.record(&self.proposer).await?;
            self.unrecorded = None;
        }
        outcome
    }

    async fn erase(&mut self) -> Outcome {
        let Retention { proposer, shards, low_disk, alert_delay, unrecorded, remnants } = self;
        let cluster = &proposer.cluster;
        // Those of the round before: by now the other replicas have these entries, and need no snapshot for them.
        let is_purged = purge_logs(cluster, shards).await;
        if is_purged && !shards.is_empty() {
            let erasures = shards.iter().filter_map(|shard| Some((shard.group, shard.erased_at?)));
            remnants.erase(cluster, erasures.collect(), proposer.clock.now()).await;
        }
        *shards = read_shards(cluster).await;
        if shards.iter().all(|shard| shard.oldest.is_none()) || proposer.clock.trusted_now().is_none() {
            *low_disk = LowDisk::default();
            return Ok(());
        }
        // While the backup holds a log, the space of the last round is still to come.
        let shortage = if is_purged { low_disk.due(cluster, alert_delay.get()).await } else { None };
        let Some(shortage) = shortage else { return expire_led(proposer, shards).await };
        let local = cluster.clone();
        let Some((before, messages)) = blocking(move || early_horizon(&local, shortage)).await? else { return Ok(()) };
        let deleted_before = mail_core::time::rfc3339(before);
        tracing::warn!(messages, deleted_before, "disk space is low, erasing deleted mail before its retention ends");
        *unrecorded = Some(EarlyErasure { before, at: proposer.clock.now(), node: cluster.status().node_name });
        let outcome = expire(proposer, shards.iter().collect(), before, true).await;
        // The next round must see the space that this one frees.
        *shards = read_shards(cluster).await;
        purge_logs(cluster, shards).await;
        outcome
    }
}

/// Returns whether all are purged.
async fn purge_logs(cluster: &Cluster, shards: &[Shard]) -> bool {
    let purges = shards.iter().filter_map(|shard| Some(cluster.purge_log(shard.group, shard.erased_at?)));
    !join_all(purges).await.contains(&false)
}

async fn read_shards(cluster: &Cluster) -> Vec<Shard> {
    let groups: Vec<GroupId> = cluster.groups().filter(|group| !group.is_directory()).collect();
    let cluster = cluster.clone();
    let read = move |group| {
        let rows = cluster.read_stale(group).ok()?;
        Some(Shard { group, oldest: retained::oldest(&rows).ok()?, erased_at: retained::erased_at(&rows).ok()? })
    };
    blocking(move || groups.into_iter().filter_map(read).collect()).await.unwrap_or_default()
}

/// The time before which enough was deleted to make up a shortage, and the number of those messages. Blocks.
fn early_horizon(cluster: &Cluster, (bytes, files): (u64, u64)) -> Option<(UnixMillis, u64)> {
    let views: Vec<ReadView> = cluster.shards().filter_map(|shard| cluster.read_stale(shard).ok()).collect();
    let ids = |rows| retained::oldest_ids(rows, LOW_DISK_MESSAGES_MAX).into_iter().flatten().map(move |id| (id, rows));
    let mut oldest: Vec<_> = views.iter().flat_map(|rows| ids(rows)).collect();
    oldest.sort_unstable_by_key(|(id, _)| *id);
    let (mut before, mut freed, mut messages) = (None, 0, 0);
    for (id, rows) in oldest.into_iter().take(LOW_DISK_MESSAGES_MAX) {
        before = Some(id.millis() + 1);
        if let Ok(Some((_, size))) = model::held_body::body_of(rows, id) {
            (freed, messages) = (freed + size, messages + 1);
        }
        if freed >= bytes && messages >= files {
            break;
        }
    }
    Some((before?, messages))
}

/// What was deleted before this time has expired.
fn horizon(proposer: &Proposer, directory: Option<ReadView>) -> Option<UnixMillis> {
    let seconds = undelete::retention_seconds(&directory?).ok()?;
    let before = proposer.clock.trusted_now()?.saturating_sub(seconds.saturating_mul(1000));
    Some(proposer.clock.leap().horizon(before))
}

async fn expire_led(proposer: &Proposer, shards: &[Shard]) -> Outcome {
    let cluster = &proposer.cluster;
    let Some(likely) = horizon(proposer, cluster.read_stale(GroupId::DIRECTORY).ok()) else { return Ok(()) };
    let due: Vec<_> = shards.iter().filter(|shard| shard.has_older(likely) && cluster.leads(shard.group)).collect();
    // A stale copy of the directory may have a shorter retention.
    if !due.is_empty()
        && let Some(before) = horizon(proposer, cluster.read(GroupId::DIRECTORY).await.ok())
    {
        expire(proposer, due, before, false).await?;
    }
    Ok(())
}

impl Shard {
    fn has_older(&self, before: UnixMillis) -> bool {
        self.oldest.is_some_and(|oldest| oldest < before)
    }
}

/// Erases for one interval at most, so that neither a large backlog nor a shard without quorum holds up the rounds.
async fn expire(proposer: &Proposer, shards: Vec<&Shard>, before: UnixMillis, is_urgent: bool) -> Outcome {
    let began = Instant::now();
    let expire = |group| async move {
        while began.elapsed() < EXPIRY_INTERVAL {
            let reply = proposer.propose(group, MailboxCommand::ExpireRetained { before, is_urgent }).await?;
            if reply != (Reply::Reaped { more: true }) {
                break;
            }
        }
        Outcome::Ok(())
    };
    let due: Vec<GroupId> =
        shards.into_iter().filter(|shard| shard.has_older(before)).map(|shard| shard.group).collect();
    join_all(due.into_iter().map(expire)).await.into_iter().collect()
}

/// Forgets the removed accounts and domains whose retention has ended.
pub async fn forget_accounts(proposer: &Proposer) -> Outcome {
    let cluster = &proposer.cluster;
    let Some(before) = horizon(proposer, Some(cluster.read(GroupId::DIRECTORY).await?)) else { return Ok(()) };
    let rows = cluster.read_stale(GroupId::DIRECTORY)?;
    for retired in blocking(move || undelete::retired_before(&rows, before)).await?? {
        let command = DirectoryCommand::ForgetRetired { address: retired.address, account: retired.account };
        cluster.propose(GroupId::DIRECTORY, proposer.operation(), Command::Directory(command)).await?;
    }
    let rows = cluster.read_stale(GroupId::DIRECTORY)?;
    for name in blocking(move || model::directory::inventory::departure::expired(&rows, before)).await?? {
        let command = DirectoryCommand::SetSetting { name, value: None };
        cluster.propose(GroupId::DIRECTORY, proposer.operation(), Command::Directory(command)).await?;
    }
    Ok(())
}

/// The latest early erasure. Stored as JSON.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EarlyErasure {
    /// What was deleted before this time is erased.
    pub before: UnixMillis,
    /// When that began.
    pub at: UnixMillis,
    /// The name of the node whose disk was low.
    pub node: String,
}

impl EarlyErasure {
    /// `None` if there has been none.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn latest(rows: &dyn Read) -> Result<Option<EarlyErasure>, ReadError> {
        Ok(view::setting(rows, &registry::UNDELETE_ERASED)?.as_deref().and_then(EarlyErasure::parse))
    }

    fn parse(row: &str) -> Option<EarlyErasure> {
        serde_json::from_str(row).ok()
    }

    /// What was lost, and why.
    pub fn text(&self) -> String {
        let (before, node) = (rfc3339(self.before), &self.node);
        format!("mail deleted before {before} was erased early, because the disk of {node} was low")
    }

    /// Can be repeated: it does nothing if the row already covers this erasure.
    pub(crate) async fn record(&self, proposer: &Proposer) -> Outcome {
        let cluster = &proposer.cluster;
        let rows = cluster.read(GroupId::DIRECTORY).await?;
        let stored = blocking(move || view::setting(&rows, &registry::UNDELETE_ERASED)).await??;
        if stored.as_deref().and_then(EarlyErasure::parse).is_some_and(|known| known.before >= self.before) {
            return Ok(());
        }
        let swaps = vec![Swap::new(registry::UNDELETE_ERASED, stored, Some(serde_json::to_string(self)?))];
        let record = Record {
            id: proposer.operation(),
            actor: "mailnode".to_owned(),
            interface: "job".to_owned(),
            peer: None,
            node: self.node.clone(),
            action: format!("undelete: {}", self.text()),
            domain: None,
            opened: None,
            idempotency_key: None,
            is_unfinished: false,
        };
        let change = Command::Directory(DirectoryCommand::SwapSettings { swaps });
        let command = Command::audited(Row { record, subjects: None }, Some(change));
        match propose_until(cluster, GroupId::DIRECTORY, proposer.operation(), command, ADMIN_PROPOSE_TIMEOUT).await? {
            Reply::Refused(refusal) => Err(format!("the record of an early erasure was rejected: {refusal:?}").into()),
            _ => Ok(()),
        }
    }
}
