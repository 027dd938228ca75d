//! Derives the model from the samples. The oldest samples, up to a checkpoint that depends only on their number, are
//! audited and learned in shuffled order; the few behind it are learned one by one. So an append is cheap, and the
//! result does not depend on how the samples were inserted and removed.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::audit::Audit;
use super::corrections::Corrections;
use super::variants::VARIANT_PERCENT;
use super::weights::{SHARED_SLOTS, Weights};
use super::{JUNK_LOGIT, Label, Model, Sample, math};
use crate::limits::SAMPLES_MIN;

/// How much the last pass, and the samples behind the checkpoint, slow common features. Without it, the last few
/// samples shift the score of every message.
const SETTLING: f32 = 1000.0;

/// Samples from one checkpoint to the next.
const CHECKPOINT_INTERVAL_MAX: usize = 32;

/// A sample that the shared weights contradict by this logit is shared only after an audit.
const SURPRISE_LOGIT: f32 = 2.0;

/// The samples, and the state of learning them. Allocates nothing while there are none.
#[derive(Default)]
pub struct Trainer {
    samples: BTreeMap<u64, Sample>,
    fit: Option<Fit>,
}

/// The state after learning the oldest samples.
struct Fit {
    /// Without weights.
    model: Model,
    weights: Arc<Weights>,
    squares: Vec<f32>,
    learned: usize,
}

impl Trainer {
    /// Adds a sample, or replaces that of the same sequence number.
    pub fn insert(&mut self, sequence: u64, sample: Sample) {
        if self.samples.last_key_value().is_some_and(|(last, _)| sequence <= *last) {
            self.fit = None;
        }
        self.samples.insert(sequence, sample);
    }

    /// Keeps the samples whose sequence number passes.
    pub fn retain(&mut self, mut keep: impl FnMut(u64) -> bool) {
        let count = self.samples.len();
        self.samples.retain(|sequence, _| keep(*sequence));
        if self.samples.len() < count {
            self.fit = None;
        }
    }

    /// The model of the present samples. Blocks: at a checkpoint and after a removal, all are learned again.
    pub fn model(&mut self) -> Model {
        let count = self.samples.len();
        if count == 0 {
            return Model::default();
        }
        let checkpoint = count - count % (count / 32).next_power_of_two().min(CHECKPOINT_INTERVAL_MAX);
        self.fit.take_if(|fit| fit.learned < checkpoint);
        let fit = self.fit.get_or_insert_with(|| Fit::of(self.samples.values().take(checkpoint)));
        self.samples.values().skip(fit.learned).for_each(|sample| fit.append(sample));
        let corrections = Arc::new(Corrections::of(self.samples.values()));
        Model { weights: Some(Arc::clone(&fit.weights)), corrections, ..fit.model.clone() }
    }
}

impl Fit {
    fn of<'a>(samples: impl Iterator<Item = &'a Sample>) -> Self {
        // An import brings all ham and then all spam, the worst order for gradient descent. The order is by content,
        // so that one account's samples do not reorder those of the others.
        let mut samples: Vec<&Sample> = samples.collect();
        samples.sort_by_cached_key(|sample| math::mix(sample.features.hashes().iter().copied().map(u64::from).sum()));
        let Audit { is_shared, distrusted } = Audit::of(&samples);
        let shared = samples.iter().zip(&is_shared).filter(|(_, is_shared)| **is_shared).map(|(sample, _)| *sample);
        let mut weights = Weights::new(shared.clone().filter(|sample| sample.label == Label::Spam));
        let mut squares = vec![0.0; SHARED_SLOTS];
        for settling in [0.0, SETTLING / 10.0, SETTLING] {
            shared.clone().for_each(|sample| weights.learn_shared(sample, &mut squares, settling));
        }
        let mut model = Model { distrusted, ..Model::default() };
        for (sample, is_shared) in samples.iter().zip(is_shared) {
            model.add(sample, is_shared);
            weights.learn_personal(sample, &squares);
        }
        Self { model, weights: Arc::new(weights), squares, learned: samples.len() }
    }

    fn append(&mut self, sample: &Sample) {
        let is_shared = self.is_shared_without_audit(sample);
        let weights = Arc::make_mut(&mut self.weights);
        if is_shared {
            weights.learn_shared(sample, &mut self.squares, SETTLING);
        }
        weights.learn_personal(sample, &self.squares);
        self.model.add(sample, is_shared);
        self.learned += 1;
    }

    fn is_shared_without_audit(&self, sample: &Sample) -> bool {
        let Some(account) = sample.account else { return true };
        let margin = self.weights.logit(None, &sample.features) * sample.label.sign();
        if self.model.distrusted.contains(&(account, sample.label)) || margin <= -SURPRISE_LOGIT {
            return false;
        }
        // Spam that is new to the shared weights may be taste, if other accounts mark spam too.
        let variants = &self.model.variants;
        sample.label == Label::Ham
            || margin >= JUNK_LOGIT
            || variants.shared_spam_of_others(account) < SAMPLES_MIN
            || variants.of(&sample.features, Label::Spam, VARIANT_PERCENT).any(|spam| spam.account != sample.account)
    }
}
