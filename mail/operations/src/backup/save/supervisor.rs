//! Runs on every node: starts the leaders' jobs while a target is set, gives them their ticks, broadcasts their
//! progress, and has every local replica keep the log that is not saved yet, because it may lead next.

use super::{Context, checkpoint, group};
use crate::backup::error::Result;
use crate::backup::fallback::Fallback;
use crate::backup::format::{Key, Repository, Work};
use crate::backup::progress::Progress;
use crate::backup::service::Backup;
use crate::limits::backup::{RETAINED_LOG_BYTES_MAX, STALE_MS, SUPERVISE_INTERVAL};
use cluster::DirectoryState;
use cluster::runtime::{Instant, beat, blocking_with, spawn};
use mail::backup_settings::{Settings, State};
use mail::peer_messages::Broadcast;
use mail::runner::{JobHandle, Runner, Scope};
use model::codec;
use model::mailbox::retained;
use std::sync::Arc;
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
    runner.serve("backup-checkpoints", Scope::Directory, context.clone(), checkpoint::run);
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
