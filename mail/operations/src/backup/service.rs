//! This node's part of the backup: what its jobs and commands share, and the status.

use super::error::{BackupError, Result};
use super::format::{Key, Repository, Work};
use super::progress::{Job, Outcome, Progress};
use super::target::Connector;
use super::tasks::Tasks;
use crate::limits::backup::{LOG_UPLOADS_MAX, SNAPSHOT_UPLOADS_MAX, STALE_MS};
use cluster::runtime::blocking;
use cluster::{Clock, Cluster};
use mail_api::admin::{BackupStatus, BackupTarget};
use mail_core::backup_settings::{Settings, State};
use mail_core::peer_messages::Broadcast;
use mail_core::runner::{Runner, Scope};
use model::{GroupId, ReadError, UnixMillis, codec};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;
use tokio::sync::{Semaphore, watch};
use tokio_util::sync::CancellationToken;

/// What a backup needs from its machine.
pub struct Options {
    /// Reaches targets.
    pub connector: Connector,
    /// See [`Work::scratch`].
    pub scratch: Option<PathBuf>,
    /// Between uploads of the log.
    pub interval: Duration,
}

/// This node's part of the backup. Clones share it.
#[derive(Clone)]
pub struct Backup {
    pub(super) cluster: Cluster,
    pub(super) clock: Arc<dyn Clock>,
    pub(super) options: Arc<Options>,
    pub(super) progress: watch::Sender<Progress>,
    /// Wakes the jobs of all groups together.
    pub(super) ticks: watch::Sender<()>,
    pub(super) transferred: Arc<AtomicU64>,
    pub(super) snapshot_uploads: Arc<Semaphore>,
    log_uploads: Arc<Semaphore>,
    /// One at a time: two would both find the same mail missing, and one outlasts its killed command for a while.
    pub(super) account_restores: Arc<Semaphore>,
    pub(super) tasks: Arc<Tasks>,
    /// Ends the jobs and commands.
    pub(super) stopped: CancellationToken,
}

impl Backup {
    /// Does nothing until it is [started](Self::start).
    pub fn new(cluster: Cluster, clock: Arc<dyn Clock>, options: Options) -> Backup {
        Backup {
            cluster,
            clock,
            options: Arc::new(options),
            progress: watch::Sender::default(),
            ticks: watch::Sender::default(),
            transferred: Arc::default(),
            snapshot_uploads: Arc::new(Semaphore::new(SNAPSHOT_UPLOADS_MAX)),
            log_uploads: Arc::new(Semaphore::new(LOG_UPLOADS_MAX)),
            account_restores: Arc::new(Semaphore::new(1)),
            tasks: Arc::default(),
            stopped: CancellationToken::new(),
        }
    }

    /// Saves the groups that this node leads whenever a target is set, and repairs bodies from it. Ends with
    /// [`Self::stop`].
    pub fn start(&self, runner: &Runner) {
        let runner = runner.until(self.stopped.clone());
        runner.serve("backup", Scope::Node, (self.clone(), runner.clone()), |(backup, runner), job| {
            super::save::supervise(backup, runner, job)
        });
    }

    /// Takes a [`Broadcast::Backup`] of another node.
    ///
    /// # Errors
    /// When it cannot be decoded.
    pub fn hear(&self, notice: &[u8]) -> Result<(), ReadError> {
        let heard: Progress = codec::decode_as(Broadcast::Backup.tag(), notice)?;
        self.enter(heard.generation);
        self.update(heard.generation, |progress| progress.merge(heard));
        Ok(())
    }

    /// `None` when no backup is set. Blocks.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub fn status(&self) -> Result<Option<BackupStatus>> {
        let Some(settings) = self.settings()?.filter(|settings| settings.state != State::Off) else { return Ok(None) };
        let progress = Some(self.progress.borrow().clone()).filter(|known| known.generation == settings.generation);
        let progress = progress.unwrap_or_default();
        let age_ms = progress.saved_until().map(|until| self.clock.now().saturating_sub(until));
        let unreadable: u64 = progress.groups.values().map(|saved| saved.unreadable).sum();
        let problem = match progress.error_since(0) {
            _ if settings.state == State::Paused => Some(paused(&settings)),
            Some(error) => Some(format!("the backup is failing: {error}")),
            None if progress.verified.1 => Some("the backup is damaged; see: mailnode backup verify".into()),
            None if age_ms > Some(STALE_MS) => {
                Some("the backup is behind: its target is slow or a shard is down".into())
            }
            None if unreadable > 0 => {
                Some(format!("damaged messages not in the backup: {unreadable}; see: mailnode verify"))
            }
            None => None,
        };
        Ok(Some(BackupStatus {
            target: settings.target.url,
            paused: settings.state == State::Paused,
            saved_until: progress.saved_until().map(mail_core::time::rfc3339_millis),
            age_seconds: age_ms.map(|age| age / 1000),
            every_seconds: settings.every_s,
            keep_seconds: settings.keep_s,
            problem,
        }))
    }

    /// As the local replica of the directory has them. Blocks.
    pub(super) fn settings(&self) -> Result<Option<Settings>> {
        Ok(Settings::read(&self.cluster.read_stale(GroupId::DIRECTORY)?)?)
    }

    pub(super) fn work(&self) -> Work {
        Work { cancelled: self.stopped.child_token(), scratch: self.options.scratch.clone(), ..Work::default() }
    }

    /// Blocks.
    pub(super) fn connect(&self, target: &BackupTarget, key: Key, work: Work) -> Result<Repository> {
        let (url, target) = (target.url.clone(), (self.options.connector)(target).map_err(BackupError::Refused)?);
        Ok(Repository { target, url, key, work })
    }

    /// Runs a short upload. Its permit stays with its thread, so a hung target blocks only a few.
    pub(super) async fn limited<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let permit = self.log_uploads.clone().acquire_owned().await?;
        blocking(move || (work(), permit).0).await?
    }

    /// Forgets the progress of an earlier generation.
    pub(super) fn enter(&self, generation: UnixMillis) {
        self.progress.send_modify(|progress| {
            if generation > progress.generation {
                *progress = Progress { generation, ..Progress::default() };
            }
        });
    }

    /// Changes the progress, unless it is of another generation. A new request wakes the jobs.
    pub(super) fn update(&self, generation: UnixMillis, change: impl FnOnce(&mut Progress)) {
        let before = self.progress.borrow().request;
        let change = |progress: &mut Progress| {
            change(progress);
            if let Some(now) = self.clock.trusted_now() {
                progress.forget_future(now);
            }
        };
        self.progress
            .send_if_modified(|progress| (progress.generation == generation).then(|| change(progress)).is_some());
        if self.progress.borrow().request > before {
            self.ticks.send_replace(());
        }
    }

    /// Records the outcome of a job, and logs when the backup starts or stops failing.
    pub(super) fn report(&self, generation: UnixMillis, job: Job, request: u64, result: Result<()>) {
        let error = result.err().map(|error| format!("{error} (on {})", self.cluster.status().node_name));
        self.update(generation, |progress| {
            let was_failing = progress.error_since(0).is_some();
            progress.outcomes.insert(job, Outcome { request, error });
            match (was_failing, progress.error_since(0)) {
                (false, Some(error)) => tracing::warn!(error, "backup failed, will retry"),
                (true, None) => tracing::info!("backup resumed"),
                _ => {}
            }
        });
    }
}

pub(super) fn paused(settings: &Settings) -> String {
    let (what, them) = if settings.alerts_paused { ("and alerts are", "them") } else { ("is", "it") };
    let url = &settings.target.url;
    format!("the backup {what} paused since the restore; resume {them} with: mailnode backup set {url}")
}
