//! The admin commands of backup and restore.

use super::configure::{key_of, target_of};
use super::error::{BackupError, Result};
use super::format::{Key, Repository, Work};
use super::progress::{Job, Progress};
use super::service::{Backup, paused};
use super::{inspect, prune, restore};
use cluster::runtime::{blocking_with, timeout};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail::backup_settings::{Settings, State};
use mail::limits::backup::{FLUSH_TIMEOUT, POLL_WAIT};
use mail::mailbox::Mailboxes;
use mail_api::admin::{BackupAccess, BackupCommand, BackupReply};
use model::{GroupId, UnixMillis};
use std::sync::atomic::Ordering::Relaxed;

impl Backup {
    /// Executes a command. One that takes long replies [`BackupReply::Running`] and must be polled.
    ///
    /// # Errors
    /// Why the command failed.
    pub async fn execute(&self, command: BackupCommand, mailboxes: &Mailboxes) -> Result<BackupReply> {
        self.execute_within(command, mailboxes, |task| task).await
    }

    /// As [`Self::execute`]; `wrap` encloses the whole task, not only its first poll.
    pub(crate) async fn execute_within(
        &self,
        command: BackupCommand,
        mailboxes: &Mailboxes,
        wrap: impl FnOnce(BoxFuture<'static, Result<BackupReply>>) -> BoxFuture<'static, Result<BackupReply>>,
    ) -> Result<BackupReply> {
        let (backup, mailboxes, work) = (self.clone(), mailboxes.clone(), self.work());
        let task = match command {
            BackupCommand::Poll { task } => task,
            command => self.tasks.start(work.clone(), wrap(backup.run_command(command, mailboxes, work).boxed()))?,
        };
        self.tasks.poll(task).await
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

    async fn run_command(self, command: BackupCommand, mailboxes: Mailboxes, work: Work) -> Result<BackupReply> {
        match command {
            BackupCommand::Poll { task } => self.tasks.poll(task).await,
            BackupCommand::Set { access, every_seconds, keep_seconds } => {
                self.set(access, (every_seconds, keep_seconds), work).await
            }
            BackupCommand::Off => {
                let settings = self.latest_settings().await?.ok_or_else(not_set)?;
                let unsaved = self.flush().await.err().map(|error| error.to_string());
                self.store(Settings { state: State::Off, ..settings }).await.map(|()| BackupReply::Off(unsaved))
            }
            BackupCommand::Now { snapshot, full } => self.now(snapshot, full, &work).await,
            BackupCommand::List(access) => self.with(access, work, inspect::list).await.map(BackupReply::Listed),
            BackupCommand::Verify(access) => {
                let (generation, is_own) = (self.progress.borrow().generation, access.is_none());
                let verified = self.with(access, work, inspect::verify).await?;
                if is_own {
                    let is_damaged = verified.damaged_generations.contains(&generation);
                    self.update(generation, |progress| progress.verified = (self.clock.now(), is_damaged));
                }
                Ok(BackupReply::Verified(verified))
            }
            BackupCommand::Prune { keep_seconds, dry_run } => {
                let is_off = self.latest_settings().await?.is_some_and(|settings| settings.state == State::Off);
                let keep_s = match keep_seconds {
                    Some(keep_s) if is_off => keep_s,
                    // Also refuses while it is paused: the cluster that was backed up may still run.
                    _ => keep_seconds.unwrap_or(self.active_settings().await?.keep_s),
                };
                let now = self.clock.trusted_now().ok_or_else(|| {
                    BackupError::Refused(format!(
                        "nothing was pruned: this node's clock {}",
                        self.cluster.clock_trust()
                    ))
                })?;
                let horizon = now.saturating_sub(keep_s.saturating_mul(1000));
                let prune = move |repository: &Repository| prune::prune(repository, horizon, dry_run);
                let pruned = self.with(None, work, prune).await?;
                self.progress.send_modify(|progress| drop(progress.outcomes.remove(&Job::Prune)));
                Ok(BackupReply::Pruned(pruned))
            }
            BackupCommand::RestoreAccount { access, request } => {
                let permit = self.account_restores.clone().acquire_owned().await?;
                let restore = move |repository: &Repository| {
                    let _permit = permit;
                    restore::restore_account(repository, &mailboxes, &request)
                };
                self.with(Some(access), work, restore).await.map(BackupReply::Restored)
            }
        }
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

    async fn now(&self, snapshot: bool, full: bool, work: &Work) -> Result<BackupReply> {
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
        Ok(BackupReply::Saved {
            until: mail::time::rfc3339_millis(progress.checkpoint.unwrap_or_default()),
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
