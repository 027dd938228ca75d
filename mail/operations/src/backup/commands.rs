//! The admin commands of backup and restore.

use super::configure::{key_of, target_of};
use super::error::{BackupError, Result};
use super::format::{Key, Repository, Work};
use super::progress::{Job, Progress};
use super::restore::{DryRun, Live};
use super::service::{Backup, paused};
use super::{inspect, prune, restore};
use crate::limits::backup::{FLUSH_TIMEOUT, POLL_WAIT};
use cluster::runtime::{blocking_with, timeout};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::{
    BackupAccess, BackupItem, BackupPruned, BackupReply, BackupSaved, BackupSet, BackupTask, BackupVerified, command,
};
use mail_core::backup_settings::{Settings, State};
use mail_core::directory::Directory;
use mail_mailbox::Mailboxes;
use model::{GroupId, UnixMillis};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

/// A command at work.
pub type Running = BoxFuture<'static, Result<BackupReply>>;

/// What a command does in its task.
pub trait Run: BackupTask {
    fn run(self, backup: Backup, work: Work) -> impl Future<Output = Result<Self::Outcome>> + Send;
}

impl Run for command::BackupSet {
    async fn run(self, backup: Backup, work: Work) -> Result<BackupSet> {
        backup.set(self.access, (self.every_seconds, self.keep_seconds), work).await
    }
}

impl Run for command::BackupOff {
    async fn run(self, backup: Backup, _: Work) -> Result<Option<String>> {
        let settings = backup.latest_settings().await?.ok_or_else(not_set)?;
        let unsaved = backup.flush().await.err().map(|error| error.to_string());
        backup.store(Settings { state: State::Off, ..settings }).await.map(|()| unsaved)
    }
}

impl Run for command::BackupNow {
    async fn run(self, backup: Backup, work: Work) -> Result<BackupSaved> {
        backup.now(self.snapshot, self.full, &work).await
    }
}

impl Run for command::BackupList {
    async fn run(self, backup: Backup, work: Work) -> Result<Vec<BackupItem>> {
        backup.with(self.0, work, inspect::list).await
    }
}

impl Run for command::BackupVerify {
    async fn run(self, backup: Backup, work: Work) -> Result<BackupVerified> {
        let Self(access) = self;
        let (generation, is_own) = (backup.progress.borrow().generation, access.is_none());
        let verified = backup.with(access, work, inspect::verify).await?;
        if is_own {
            let is_damaged = verified.damaged_generations.contains(&generation);
            backup.update(generation, |progress| progress.verified = (backup.clock.now(), is_damaged));
        }
        Ok(verified)
    }
}

impl Run for command::BackupPrune {
    async fn run(self, backup: Backup, work: Work) -> Result<BackupPruned> {
        let Self { keep_seconds, dry_run } = self;
        let is_off = backup.latest_settings().await?.is_some_and(|settings| settings.state == State::Off);
        let keep_s = match keep_seconds {
            Some(keep_s) if is_off => keep_s,
            // Also refuses while it is paused: the cluster that was backed up may still run.
            _ => keep_seconds.unwrap_or(backup.active_settings().await?.keep_s),
        };
        let now = backup.clock.trusted_now().ok_or_else(|| {
            BackupError::Refused(format!("nothing was pruned: this node's clock {}", backup.cluster.clock_trust()))
        })?;
        let horizon = now.saturating_sub(keep_s.saturating_mul(1000));
        // A period that the operator names is by the calendar, since it may be meant to erase purged mail.
        let horizon = if keep_seconds.is_some() { horizon } else { backup.clock.leap().horizon(horizon) };
        let prune = move |repository: &Repository| {
            let size = prune::prune(repository, horizon, dry_run)?;
            let versioned = repository.target.is_versioned().then_some(true);
            Ok(BackupPruned { objects: size.objects, bytes: size.bytes, versioned })
        };
        let pruned = backup.with(None, work, prune).await?;
        backup.progress.send_modify(|progress| drop(progress.outcomes.remove(&Job::Prune)));
        Ok(pruned)
    }
}

impl Backup {
    /// Starts a command. One that takes long replies [`BackupReply::Running`] and must be polled. `wrap` encloses the
    /// whole task, not only its first poll.
    ///
    /// # Errors
    /// Why the command failed.
    pub async fn execute<C: Run>(&self, command: C, wrap: impl FnOnce(Running) -> Running) -> Result<BackupReply> {
        let work = self.work();
        let running = command.run(self.clone(), work.clone());
        let running = wrap(async { running.await.map(C::finished) }.boxed());
        self.poll(self.tasks.start(work, running)?).await
    }

    /// As [`Self::execute`], for the command that changes the cluster. With a `dry_run`, it changes only that.
    ///
    /// # Errors
    /// Why the command failed.
    pub async fn restore_account(
        &self,
        command::BackupRestore { access, request }: command::BackupRestore,
        (mailboxes, directory): (Mailboxes, Directory),
        dry_run: Option<Arc<dyn DryRun>>,
        wrap: impl FnOnce(Running) -> Running,
    ) -> Result<BackupReply> {
        let work = self.work();
        let (backup, own_work) = (self.clone(), work.clone());
        let running = async move {
            let permit = backup.account_restores.clone().acquire_owned().await?;
            let restore = move |repository: &Repository| {
                let _permit = permit;
                let live = Live { mailboxes: &mailboxes, directory: &directory, dry_run: dry_run.as_deref() };
                restore::restore_account(repository, live, &request)
            };
            backup.with(Some(access), own_work, restore).await.map(BackupReply::Restored)
        };
        self.poll(self.tasks.start(work, wrap(running.boxed()))?).await
    }

    /// The next reply of a command that is running.
    ///
    /// # Errors
    /// Why the command failed.
    pub async fn poll(&self, task: u32) -> Result<BackupReply> {
        self.tasks.poll(task).await
    }

    pub(crate) async fn retention_seconds(&self) -> Result<Option<u64>> {
        let kept = |settings: Settings| if settings.state == State::Off { u64::MAX } else { settings.keep_s };
        Ok(self.latest_settings().await?.map(kept))
    }

    /// Saves the last changes, then ends the jobs and commands of this node.
    pub async fn stop(&self) {
        if let Err(error) = self.flush().await {
            tracing::warn!(%error, "the last changes are not in the backup yet");
        }
        self.stopped.cancel();
    }

    async fn flush(&self) -> Result<()> {
        let settings = blocking_with(self, Backup::settings).await?;
        let Some(settings) = settings.filter(|settings| settings.state == State::On) else { return Ok(()) };
        self.enter(settings.generation);
        let saved = timeout(FLUSH_TIMEOUT, self.request(settings.generation, false, &self.work())).await;
        saved.map_err(|_| BackupError::Unavailable("the upload did not finish in time".into()))?.map(drop)
    }

    /// Runs `operation` on the backup that `access` names, or on the cluster's own.
    async fn with<T: Send + 'static>(
        &self,
        access: Option<BackupAccess>,
        work: Work,
        operation: impl FnOnce(&Repository) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let run = move |backup: &Backup| {
            let other_keys = access.as_ref().map(|access| access.other_keys.clone()).unwrap_or_default();
            let (target, key) = match (access, backup.settings()?) {
                (Some(access), known) => (target_of(&access, known.as_ref()), key_of(&access, known.as_ref())?),
                (None, Some(settings)) => (settings.target, Some(Key(settings.key))),
                (None, None) => return Err(not_set()),
            };
            let key = key.ok_or_else(|| BackupError::Refused("give the key of the backup with --key-file".into()))?;
            operation(&backup.connect(&target, key, work)?.or_with_keys(&other_keys))
        };
        blocking_with(self, run).await
    }

    async fn active_settings(&self) -> Result<Settings> {
        match self.latest_settings().await? {
            Some(settings) if settings.state == State::On => Ok(settings),
            Some(settings) if settings.state == State::Paused => Err(BackupError::Refused(paused(&settings))),
            _ => Err(not_set()),
        }
    }

    async fn now(&self, snapshot: bool, full: bool, work: &Work) -> Result<BackupSaved> {
        let mut settings = self.active_settings().await?;
        if full {
            settings.generation = self.clock.now().max(settings.generation + 1);
            self.store(settings.clone()).await?;
        }
        self.enter(settings.generation);
        // Only a snapshot saves bodies that were repaired meanwhile.
        let snapshot = snapshot || self.progress.borrow().groups.values().any(|saved| saved.unreadable > 0);
        let mut progress = self.request(settings.generation, snapshot, work).await?;
        // The reported moment must be restorable, so it has to follow the snapshots of all groups.
        if progress.groups.values().any(|saved| Some(saved.snapshot_at) > progress.checkpoint) {
            progress = self.request(settings.generation, false, work).await?;
        }
        Ok(BackupSaved {
            until: mail_core::time::rfc3339_millis(progress.checkpoint.unwrap_or_default()),
            unreadable: progress.groups.values().map(|saved| saved.unreadable).sum(),
        })
    }

    /// Asks all leaders to upload, and waits for the checkpoint that follows.
    async fn request(&self, generation: UnixMillis, snapshot: bool, work: &Work) -> Result<Progress> {
        let (mut changes, transferred) = (self.progress.subscribe(), self.transferred.load(Relaxed));
        let request = self.clock.now().max(changes.borrow().request + 1);
        let snapshot_request = if snapshot { request } else { 0 };
        self.update(generation, |known| {
            known.merge(Progress { generation, request, snapshot_request, ..Default::default() })
        });
        loop {
            let progress = changes.borrow_and_update().clone();
            let has_snapshot = |group: &GroupId| progress.completed(Job::Snapshot(*group)) >= snapshot_request;
            if progress.completed(Job::Checkpoint) >= request && progress.groups.keys().all(has_snapshot) {
                return Ok(progress);
            }
            if let Some(error) = progress.error_since(request) {
                return Err(BackupError::Unavailable(error.to_owned()));
            }
            if timeout(POLL_WAIT, changes.changed()).await.is_err() {
                self.check_can_finish(generation).await?;
            }
            work.transferred.fetch_max(self.transferred.load(Relaxed) - transferred, Relaxed);
        }
    }

    async fn check_can_finish(&self, generation: UnixMillis) -> Result<()> {
        if let Some(shard) = self.cluster.shards().find(|shard| self.cluster.has_lost_quorum(*shard)) {
            return Err(BackupError::Unavailable(format!("{shard} cannot be saved")));
        }
        match self.active_settings().await?.generation == generation {
            true => Ok(()),
            false => Err(BackupError::Unavailable("the backup's settings have changed; run the command again".into())),
        }
    }
}

fn not_set() -> BackupError {
    BackupError::Refused("no backup is set; see: mailnode backup set --help".into())
}
