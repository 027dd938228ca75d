//! Derives this node's model from the samples in its copy of the directory (I13), on a blocking thread.

use crate::limits::spam::samples::{
    FIRST_MODEL_WAIT_MAX, POLL_INTERVAL, SAMPLES_PER_READ, TRAINING_PAUSE_FACTOR, TRAINING_PAUSE_MAX,
};
use crate::spam::Samples;
use cluster::runtime::{Instant, beat, blocking, timeout};
use cluster::{Notice, ProposeError};
use faults::Fault;
use mail_core::replication::following::follow;
use mail_core::runner::{JobHandle, Runner, Scope};
use model::directory::spam::{self as rows, Label, StoredSample, Totals};
use model::{GroupId, Read, ReadError};
use parking_lot::Mutex;
use spam::{Features, Model, Trainer};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

#[derive(Default)]
pub(super) struct Follower {
    model: Mutex<Model>,
    training: Arc<tokio::sync::Mutex<Training>>,
    /// A snapshot may have replaced the rows, so equal sequence numbers no longer mean equal samples.
    must_reload: AtomicBool,
    first_wait: tokio::sync::OnceCell<()>,
}

#[derive(Default)]
struct Training {
    trainer: Trainer,
    /// Of the rows that the trainer has.
    totals: Totals,
}

impl Samples {
    /// The latest model of this node, which may be seconds behind the samples.
    pub fn model(&self) -> Model {
        self.follower.model.lock().clone()
    }

    /// The model to judge mail by. The first callers after a start share one bounded wait for its training.
    pub(super) async fn trained_model(&self) -> Model {
        let wait = || async {
            // `poll_samples` reports errors.
            if timeout(FIRST_MODEL_WAIT_MAX, self.refresh_model()).await.is_err() {
                tracing::warn!("the spam model is still being trained, judging mail without waiting for it");
            }
        };
        self.follower.first_wait.get_or_init(wait).await;
        self.model()
    }

    /// The model of all samples that were acknowledged anywhere before the call. Also works while the filter is off.
    ///
    /// # Errors
    /// `Unavailable` when the directory has no quorum or cannot be read.
    pub async fn caught_up(&self) -> Result<Model, ProposeError> {
        self.node.directory.catch_up_for_change(&self.node.cluster).await?;
        self.refresh_model().await.map_err(|_| ProposeError::Unavailable)?;
        Ok(self.model())
    }

    /// Keeps the model current while the filter is on.
    pub fn start_following(&self, runner: &Runner) {
        runner.serve("spam-model", Scope::Node, self.clone(), Samples::follow_samples);
    }

    async fn follow_samples(self, job: JobHandle) {
        let snapshots = follow(&self.node.cluster, GroupId::DIRECTORY, |notice| {
            self.follower.must_reload.fetch_or(notice == Notice::Lagged, Ordering::Relaxed);
        });
        futures::future::join(snapshots, self.poll_samples(&job)).await;
    }

    async fn poll_samples(&self, job: &JobHandle) {
        loop {
            let started = Instant::now();
            let refreshed = if self.node.is_on() { self.refresh_model().await } else { Ok(()) };
            job.report(refreshed.map_err(Into::into));
            beat((started.elapsed() * TRAINING_PAUSE_FACTOR).clamp(POLL_INTERVAL, TRAINING_PAUSE_MAX)).await;
        }
    }

    async fn refresh_model(&self) -> Result<(), ReadError> {
        let mut current = Arc::clone(&self.follower.training).lock_owned().await;
        let totals = self.node.directory.with_rows(rows::totals)?;
        if self.follower.must_reload.swap(false, Ordering::Relaxed) {
            *current = Training::default();
        } else if current.totals == totals {
            return Ok(());
        }
        let replica =
            self.node.cluster.export(GroupId::DIRECTORY).ok_or_else(|| ReadError("no local directory".into()))?;
        let follower = Arc::clone(&self.follower);
        let trained = blocking(move || {
            // After an error or a panic, the next attempt starts from nothing.
            let mut training = std::mem::take(&mut *current);
            let view = replica.state().read().map_err(|error| ReadError(error.to_string()))?;
            // The trainer keeps the samples, so the block cache would hold a second copy.
            training.read_changes(&view.uncached())?;
            let model = training.trainer.model();
            *follower.model.lock() = model;
            *current = training;
            Ok(())
        });
        trained.await.map_err(|error| ReadError(error.to_string()))?
    }
}

impl Training {
    fn read_changes(&mut self, from: &dyn Read) -> Result<(), ReadError> {
        let totals = rows::totals(from)?;
        if totals.removed != self.totals.removed && !faults::planted(Fault::RemovedSamplesKept) {
            let stored: BTreeSet<u64> = rows::all_learned(from)?.iter().map(|learned| learned.sequence).collect();
            self.trainer.retain(|sequence| stored.contains(&sequence));
        }
        let mut after = self.totals.added;
        loop {
            let samples = rows::samples_after(from, after, SAMPLES_PER_READ)?;
            let Some(last) = samples.last() else { break };
            after = last.sequence;
            samples.into_iter().for_each(|stored| self.insert(stored));
        }
        self.totals = totals;
        Ok(())
    }

    /// Ignores hashes of another version, which stand for other features.
    fn insert(&mut self, StoredSample { sequence, sample, .. }: StoredSample) {
        if sample.features_version == Features::VERSION {
            let account = sample.account.map(|account| account.0);
            let label = if sample.label == Label::Spam { spam::Label::Spam } else { spam::Label::Ham };
            self.trainer
                .insert(sequence, spam::Sample { account, label, features: Features::from_hashes(sample.features) });
        }
    }
}
