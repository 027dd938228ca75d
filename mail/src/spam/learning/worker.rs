//! Turns the backlog into samples, one batch at a time.

use super::backlog::Batch;
use crate::limits::spam::learning::{BATCH_PAUSE, STORE_ATTEMPTS, STORE_RETRY_WAIT};
use crate::mailbox::signals::{Observation, Observer, Signal};
use crate::spam::SpamFilter;
use cluster::runtime::{blocking, sleep};
use model::AccountId;
use model::directory::spam::{Label, Origin, Sample, learned};

impl Observer for SpamFilter {
    fn is_observing(&self) -> bool {
        self.is_on()
    }

    fn observe(&self, account: AccountId, observations: Vec<Observation>) {
        self.learning.push(account, observations);
    }
}

impl SpamFilter {
    /// Never ends.
    pub(crate) async fn learn_from_backlog(self) {
        loop {
            let Batch { observed, trapped: mut samples, dropped } = self.learning.next().await;
            if dropped > 0 {
                tracing::warn!(messages = dropped, "the spam filter's backlog is full, not learning from some mail");
            }
            if let Some((account, observations)) = observed.filter(|_| self.is_on()) {
                if observations.iter().any(|observation| observation.signal == Signal::Withdrawn) {
                    self.directory.catch_up().await;
                }
                let filter = self.clone();
                samples.extend(blocking(move || filter.samples_of(account, observations)).await.unwrap_or_default());
            }
            let runs: Vec<_> = samples.chunk_by(|a, b| (a.label, a.origin) == (b.label, b.origin)).collect();
            for run in runs {
                let stored = self.learn_with_retries(run).await;
                match (run[0].origin, run[0].label) {
                    (Origin::Correction, Label::Spam) => self.metrics.spam.corrected_to_spam.add(stored),
                    (Origin::Correction, Label::Ham) => self.metrics.spam.corrected_to_ham.add(stored),
                    _ => {}
                }
            }
            sleep(BATCH_PAUSE).await;
        }
    }

    /// Blocks.
    fn samples_of(&self, account: AccountId, observations: Vec<Observation>) -> Vec<Sample> {
        let mut samples = Vec::new();
        for Observation { body, size, signal } in observations {
            let (label, origin) = match signal {
                Signal::Junk => (Label::Spam, Origin::Correction),
                Signal::NotJunk | Signal::Withdrawn => (Label::Ham, Origin::Correction),
                Signal::Answered => (Label::Ham, Origin::Answered),
                Signal::Kept => (Label::Ham, Origin::Kept),
            };
            if let Some(stored) = self.read_stored(account, (body, size), label, origin)
                && !stored.is_own
                && (signal != Signal::Withdrawn || self.was_learned_as_spam(&stored.sample, &samples))
            {
                samples.push(stored.sample);
            }
        }
        samples
    }

    fn was_learned_as_spam(&self, sample: &Sample, pending: &[Sample]) -> bool {
        let stored = self.directory.with_rows(|rows| learned(rows, sample.account, sample.message));
        matches!(stored, Ok(Some(earlier)) if earlier.label == Label::Spam)
            || pending.iter().any(|earlier| earlier.message == sample.message && earlier.label == Label::Spam)
    }

    async fn learn_with_retries(&self, samples: &[Sample]) -> u64 {
        for attempt in 1..=STORE_ATTEMPTS {
            match self.learn(samples.to_vec()).await {
                Ok(stored) => return stored,
                Err(_) if attempt < STORE_ATTEMPTS => sleep(STORE_RETRY_WAIT).await,
                Err(error) => tracing::warn!(%error, samples = samples.len(), "failed to store spam samples"),
            }
        }
        0
    }
}
