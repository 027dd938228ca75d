//! Runs on every node: starts the leaders' jobs while a target is set, gives them their ticks, broadcasts their
//! progress, and has every local replica keep the log that is not saved yet, because it may lead next.
//!
//! The directory's leader also writes checkpoints, and prunes on schedule.

use super::{Context, group};
use crate::backup::error::Result;
use crate::backup::fallback::Fallback;
use crate::backup::format::{Checkpoint, Key, Repository, Work};
use crate::backup::progress::{Job, Progress};
use crate::backup::prune::prune;
use crate::backup::service::Backup;
use crate::limits::backup::{
    FIRST_PRUNE_DELAY, IDLE_CHECKPOINT_MS, PRUNE_INTERVAL, RETAINED_LOG_BYTES_MAX, STALE_MS, SUPERVISE_INTERVAL,
};
use cluster::DirectoryState;
use cluster::runtime::{Instant, beat, blocking_with, sleep, spawn};
use mail_core::backup_settings::{Settings, State};
use mail_core::peer_messages::Broadcast;
use mail_core::replication::format::active_format;
use mail_core::runner::{JobHandle, Runner, Scope};
use mail_core::time::is_far_ahead;
use model::codec;
use model::mailbox::retained;
use std::sync::Arc;
use std::time::Duration;
use storage::disk::{read_small, replace_durably};
use tokio_util::sync::DropGuard;

/// Keeps the age of the backup known after a restart while the target is down.
const PROGRESS_FILE: &str = "backup-progress";
const PROGRESS_BYTES_MAX: usize = 1024 * 1024;

struct Supervisor {
    backup: Backup,
    runner: Runner,
    /// The state of the directory in which the settings were read.
    read_in: Option<DirectoryState>,
    /// What the jobs run with, and their guard; `None` while the backup is off.
    running: Option<(Settings, DropGuard)>,
    next_tick: Instant,
    broadcast: Progress,
}

/// Never ends; dropping it ends the jobs.
pub async fn supervise(backup: Backup, runner: Runner, job: JobHandle) {
    let shared = Arc::new(backup.clone());
    backup.cluster.set_body_fallback(Arc::new(Fallback(Arc::downgrade(&shared))));
    if let Err(error) = blocking_with(&backup, load_progress).await {
        tracing::warn!(%error, "failed to read the progress of the backup");
    }
    let broadcast = Progress::default();
    let mut supervisor =
        Supervisor { backup, runner, read_in: None, running: None, next_tick: Instant::now(), broadcast };
    loop {
        job.report(supervisor.step().await.map_err(Into::into));
        beat(SUPERVISE_INTERVAL).await;
    }
}

impl Supervisor {
    async fn step(&mut self) -> Result<()> {
        self.follow_settings().await?;
        if self.running.is_none() {
            return Ok(());
        }
        let backup = &self.backup;
        let led = backup.cluster.leaderships();
        let own = backup.progress.borrow().of(|group| led.iter().any(|(led, _)| *led == group));
        let is_tick = Instant::now() >= self.next_tick;
        if !is_tick && own == self.broadcast {
            return Ok(());
        }
        if is_tick {
            self.next_tick = Instant::now() + backup.options.interval;
            backup.ticks.send_replace(());
        }
        let (cluster, notice) = (backup.cluster.clone(), codec::encode_as(Broadcast::Backup.tag(), &own));
        spawn(async move { cluster.notify_members(notice.into()).await });
        let has_checkpoint = std::mem::replace(&mut self.broadcast, own).checkpoint != self.broadcast.checkpoint;
        blocking_with(backup, |backup| retain_logs(backup, true)).await?;
        if has_checkpoint { blocking_with(backup, save_progress).await } else { Ok(()) }
    }

    async fn follow_settings(&mut self) -> Result<()> {
        let state = self.backup.cluster.directory_state();
        if state == self.read_in {
            return Ok(());
        }
        let settings = blocking_with(&self.backup, Backup::settings).await?.filter(|read| read.state == State::On);
        if self.read_in.is_none() || settings.as_ref() != self.running.as_ref().map(|(settings, _)| settings) {
            self.read_in = None;
            self.running = None;
            let context = blocking_with(&self.backup, |backup| configure(backup, settings)).await?;
            self.running = context.map(|context| (context.settings.clone(), start_jobs(&self.runner, context)));
        }
        self.read_in = state;
        Ok(())
    }
}

fn configure(backup: &Backup, settings: Option<Settings>) -> Result<Option<Context>> {
    let Some(settings) = settings else { return retain_logs(backup, false).map(|()| None) };
    backup.enter(settings.generation);
    let work = Work { transferred: backup.transferred.clone(), ..backup.work() };
    let repository: Repository = backup.connect(&settings.target, Key(settings.key), work)?;
    Ok(Some(Context { backup: backup.clone(), settings, repository }))
}

fn start_jobs(runner: &Runner, context: Context) -> DropGuard {
    let stop = context.repository.work.cancelled.clone();
    let runner = runner.until(stop.clone());
    runner.serve("backup-checkpoints", Scope::Directory, context.clone(), lead_directory);
    runner.serve("backup-groups", Scope::Groups, context, group::run);
    stop.drop_guard()
}

/// A failing target must neither fill the disk nor keep erased mail on it (C7). Then the log is released, and the
/// backup needs a snapshot.
fn retain_logs(backup: &Backup, is_on: bool) -> Result<()> {
    let (saved, now) = (backup.progress.borrow().groups.clone(), backup.clock.now());
    let is_full = backup.cluster.store().space().full;
    for (group, replica) in backup.cluster.groups().filter_map(|group| Some((group, backup.cluster.export(group)?))) {
        let (saved, log) = (saved.get(&group).copied().unwrap_or_default(), replica.log());
        let delays_erasure = || {
            let erased_at = replica.state().read().ok().and_then(|rows| retained::erased_at(&rows).ok()?);
            erased_at > Some(saved.indexes.log)
        };
        let is_stuck = now.saturating_sub(saved.until) > STALE_MS && (is_full || delays_erasure());
        let retains = is_on && !is_stuck && log.size().bytes <= RETAINED_LOG_BYTES_MAX;
        log.retain_after(retains.then_some(saved.indexes.log))?;
    }
    Ok(())
}

fn load_progress(backup: &Backup) -> Result<()> {
    if let Some(bytes) = read_small(&*backup.cluster.store().disk(), PROGRESS_FILE, PROGRESS_BYTES_MAX)? {
        let saved: Progress = codec::decode(&bytes)?;
        backup.enter(saved.generation);
        backup.progress.send_modify(|progress| progress.merge(saved));
    }
    Ok(())
}

fn save_progress(backup: &Backup) -> Result<()> {
    let bytes = codec::encode(&*backup.progress.borrow());
    Ok(replace_durably(&*backup.cluster.store().disk(), PROGRESS_FILE, &bytes)?)
}

/// Never ends.
pub async fn lead_directory(mut context: Context, handle: JobHandle) {
    let _work = context.guard_work();
    futures::future::join(write_checkpoints(&context, &handle), prune_regularly(&context, &handle)).await;
}

async fn write_checkpoints(context: &Context, handle: &JobHandle) {
    let (backup, generation) = (&context.backup, context.settings.generation);
    let (mut changes, mut attempted) = (backup.progress.subscribe(), (0, 0));
    while changes.changed().await.is_ok() {
        let Some((request, mut checkpoint)) = due(context, &changes.borrow_and_update()) else { continue };
        let at = checkpoint.at;
        // The time has gone back, and no group has reported since.
        if backup.clock.trusted_now().is_some_and(|now| is_far_ahead(at, now)) {
            continue;
        }
        // Groups report one by one, and each report moves the time a little.
        let is_early = at < attempted.1 + backup.options.interval.as_millis() as u64 / 2;
        if request <= attempted.0 && is_early && !is_far_ahead(attempted.1, backup.clock.now()) {
            continue;
        }
        attempted = (request, at);
        checkpoint.format = active_format(&backup.cluster, model::FORMAT).await.unwrap_or(checkpoint.format);
        let written = blocking_with(context, move |context| write(context, &checkpoint)).await;
        if written.is_ok() {
            backup.update(generation, |progress| progress.checkpoint = progress.checkpoint.max(Some(at)));
        }
        handle.note(&written);
        backup.report(generation, Job::Checkpoint, request, written);
    }
}

/// The next checkpoint, with the latest request that it satisfies.
fn due(context: &Context, progress: &Progress) -> Option<(u64, Checkpoint)> {
    if progress.groups.len() <= context.backup.cluster.shards().count() {
        return None;
    }
    let request = progress.groups.keys().map(|group| progress.completed(Job::Log(*group))).min()?;
    let at = progress.groups.values().map(|saved| saved.until).min()?;
    let changed_at = progress.groups.values().map(|saved| saved.changed_at).max()?;
    let is_due = progress
        .checkpoint
        .is_none_or(|last| at > last && (last < changed_at || at - last >= IDLE_CHECKPOINT_MS))
        || progress.outcomes.get(&Job::Checkpoint).is_none_or(|last| last.error.is_some() || request > last.request);
    let groups = progress.groups.values().map(|saved| saved.indexes).collect();
    let (every_s, keep_s) = (context.settings.every_s, context.settings.keep_s);
    let format = context.backup.cluster.active_format_stale();
    is_due.then_some((request, Checkpoint { format, at, groups, every_s, keep_s }))
}

fn write(context: &Context, checkpoint: &Checkpoint) -> Result<()> {
    context.check_target()?;
    let generation = context.repository.generation(context.settings.generation);
    generation.put_checkpoint(checkpoint)?;
    // One that a wrong clock has dated in the future would hide its successors.
    let now = context.backup.clock.trusted_now();
    let is_misdated = |at| at > checkpoint.at && now.is_some_and(|now| is_far_ahead(at, now));
    // A target that forbids deletion fails the prune, not the backup.
    if let Err(error) = generation.delete_checkpoints(|at| at < checkpoint.at || is_misdated(at)) {
        tracing::debug!(%error, "failed to delete old checkpoints");
    }
    Ok(())
}

async fn prune_regularly(context: &Context, handle: &JobHandle) {
    let Context { backup, settings, .. } = context;
    let interval = PRUNE_INTERVAL.min(Duration::from_secs(settings.keep_s));
    sleep(FIRST_PRUNE_DELAY.min(interval)).await;
    loop {
        let Some(now) = backup.clock.trusted_now() else {
            sleep(FIRST_PRUNE_DELAY.min(interval)).await;
            continue;
        };
        // One interval late, so that a restore of the oldest promised moment has time to finish.
        let horizon = now.saturating_sub((settings.keep_s + interval.as_secs()) * 1000);
        let horizon = backup.clock.leap().horizon(horizon);
        let pruned = blocking_with(context, move |context| {
            context.check_target()?;
            prune(&context.repository, horizon, false).map(drop)
        });
        let pruned = pruned.await;
        handle.note(&pruned);
        backup.report(settings.generation, Job::Prune, 0, pruned);
        sleep(interval).await;
    }
}
