//! Turns the backlog into samples, one batch at a time.

use super::backlog::Batch;
use super::stored::{ReadStored, Stored};
use crate::limits::spam::learning::{BACKLOG_DRAIN_TIMEOUT, BATCH_PAUSE, STORE_ATTEMPTS, STORE_RETRY_WAIT};
use crate::spam::Learner;
use cluster::runtime::{blocking, sleep, timeout};
use mail_core::delegation::{Query, Target};
use mail_core::runner::JobHandle;
use mail_mailbox::signals::{AccountRows, Observation, Observer, Signal};
use model::directory::spam::{Label, Origin, Sample, learned, pools};
use model::{AccountId, Read, ReadError};
use serde::{Deserialize, Serialize};

/// The corrections among `learned` that the user has taken back since.
#[derive(Serialize, Deserialize)]
pub(super) struct Reversals {
    pub account: AccountId,
    pub learned: Vec<Observation>,
}

impl Query for Reversals {
    const KIND: &'static str = "spam.reversals";
    type Answer = Vec<Observation>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let rows = AccountRows { from, account: self.account };
        self.learned.into_iter().filter_map(|earlier| rows.reversal(earlier).transpose()).collect()
    }
}

impl Observer for Learner {
    fn is_observing(&self) -> bool {
        self.node.is_on()
    }

    fn observe(&self, account: AccountId, observations: Vec<Observation>) {
        self.backlog.push(account, observations);
    }

    fn imported(&self, account: AccountId) {
        self.backlog.push_filled(account);
    }
}

impl Learner {
    /// Never ends.
    pub async fn learn_from_backlog(self, job: JobHandle) {
        loop {
            if self.learn_next_batch().await {
                job.report(Ok(()));
                sleep(BATCH_PAUSE).await;
            } else {
                self.backlog.added().await;
            }
        }
    }

    /// Learns what is waiting, without pauses. Call it after sessions and jobs have ended, before the cluster stops.
    pub async fn drain_backlog(&self) {
        let drain = async { while self.learn_next_batch().await {} };
        if timeout(BACKLOG_DRAIN_TIMEOUT, drain).await.is_err() {
            tracing::warn!("stopping before the spam filter has learned all corrections");
        }
    }

    /// Returns whether there was one.
    async fn learn_next_batch(&self) -> bool {
        let Some(Batch { observed, trapped, filled, dropped }) = self.backlog.current() else {
            return false;
        };
        if dropped > 0 {
            tracing::warn!(messages = dropped, "the spam filter's backlog is full, not learning from some mail");
        }
        self.learn_with_retries(&trapped).await;
        if let Some((account, observations)) = observed.filter(|_| self.node.is_on()) {
            self.record_uploaded_sent(account, &observations).await;
            if observations.iter().any(|observation| observation.signal.only_reverses()) {
                self.node.directory.catch_up().await;
            }
            let messages = self.samples_of(account, observations.clone()).await;
            if !messages.is_empty() {
                self.learn_and_count(&messages).await;
                self.queue_reversals(account, observations).await;
            }
        }
        for account in filled {
            if let Err(error) = self.request_learning(account).await {
                tracing::warn!(%error, account = account.0, "imported mail is not learned; run `mailnode spam learn`");
            }
        }
        self.backlog.complete();
        true
    }

    /// A sample that the directory has already is not stored again, so a move counts once on all nodes together.
    async fn learn_and_count(&self, messages: &[Stored]) {
        let kind = |message: &Stored| (message.sample.label, message.is_counted());
        let runs: Vec<_> = messages.chunk_by(|a, b| kind(a) == kind(b)).collect();
        for run in runs {
            let samples: Vec<_> = run.iter().map(|message| message.sample.clone()).collect();
            let stored = self.learn_with_retries(&samples).await;
            match kind(&run[0]) {
                (Label::Spam, true) => self.node.metrics.spam.corrected_to_spam.add(stored),
                (Label::Ham, true) => self.node.metrics.spam.corrected_to_ham.add(stored),
                (_, false) => {}
            }
        }
    }

    async fn record_uploaded_sent(&self, account: AccountId, observations: &[Observation]) {
        let sent: Vec<_> =
            observations.iter().rev().filter(|it| it.signal == Signal::Sent).map(|it| (it.body, it.size)).collect();
        if !sent.is_empty() && self.learn_sent(account, &sent).await.is_err() {
            self.backlog.push_filled(account);
        }
    }

    /// Another node may have learned a later action first. The mailbox shows which came last.
    async fn queue_reversals(&self, account: AccountId, learned: Vec<Observation>) {
        let Ok(Some(row)) = self.node.directory.account_by_id(account) else { return };
        let reversals =
            self.node.delegator().query(Target { shard: row.shard, account }, Reversals { account, learned });
        self.backlog.push(account, reversals.await.unwrap_or_default());
    }

    async fn samples_of(&self, account: AccountId, observations: Vec<Observation>) -> Vec<Stored> {
        if observations.iter().all(|observation| observation.signal.only_reverses()) {
            let learner = self.clone();
            if !blocking(move || learner.has_spam_samples(account)).await.unwrap_or_default() {
                return Vec::new();
            }
        }
        let (mut signals, mut messages) = (Vec::new(), Vec::new());
        for Observation { body, size, signal } in observations {
            let (label, origin) = match signal {
                Signal::Junk => (Label::Spam, Origin::Correction),
                Signal::NotJunk | Signal::Withdrawn | Signal::Uploaded => (Label::Ham, Origin::Correction),
                Signal::Answered => (Label::Ham, Origin::Answered),
                Signal::Kept => (Label::Ham, Origin::Kept),
                Signal::Sent => continue,
            };
            signals.push(signal);
            messages.push(((body, size), label, origin));
        }
        if messages.is_empty() {
            return Vec::new();
        }
        let stored = self.near_mail_of(account, ReadStored { account, messages }).await.unwrap_or_default();
        let learner = self.clone();
        blocking(move || learner.worth_learning(signals.into_iter().zip(stored))).await.unwrap_or_default()
    }

    /// Blocks.
    fn worth_learning(&self, messages: impl Iterator<Item = (Signal, Option<Stored>)>) -> Vec<Stored> {
        let mut samples = Vec::new();
        for (signal, stored) in messages {
            if let Some(stored) = stored
                && !stored.is_own
                // A script may file spam in the inbox, where POP3 marks everything as read.
                && !(signal == Signal::Kept && stored.was_judged_spam)
                && (!signal.only_reverses() || self.was_learned_as_spam(&stored.sample, &samples))
            {
                samples.push(stored);
            }
        }
        samples
    }

    fn has_spam_samples(&self, account: AccountId) -> bool {
        let pools = self.node.directory.with_rows(pools).unwrap_or_default();
        pools.iter().any(|pool| pool.account == Some(account) && pool.label == Label::Spam)
    }

    fn was_learned_as_spam(&self, sample: &Sample, pending: &[Stored]) -> bool {
        let stored = self.node.directory.with_rows(|rows| learned(rows, sample.account, sample.message));
        matches!(stored, Ok(Some(earlier)) if earlier.label == Label::Spam)
            || pending.iter().any(|it| it.sample.message == sample.message && it.sample.label == Label::Spam)
    }

    async fn learn_with_retries(&self, samples: &[Sample]) -> u64 {
        for attempt in 1..=STORE_ATTEMPTS {
            match self.samples.learn(samples.to_vec()).await {
                Ok(stored) => return stored,
                Err(_) if attempt < STORE_ATTEMPTS => sleep(STORE_RETRY_WAIT).await,
                Err(error) => tracing::warn!(%error, samples = samples.len(), "failed to store spam samples"),
            }
        }
        0
    }
}
