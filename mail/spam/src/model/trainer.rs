//! Derives the model from the samples. The oldest samples, up to a checkpoint that depends only on their number, are
//! audited and learned in shuffled order; the few behind it are learned one by one. So an append is cheap, and the
//! result does not depend on how the samples were inserted and removed.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::audit::Audit;
use super::weights::{SHARED_SLOTS, Weights};
use super::{Model, Sample, math};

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
        Model { weights: Some(Arc::clone(&fit.weights)), ..fit.model.clone() }
    }
}

impl Fit {
    fn of<'a>(samples: impl Iterator<Item = &'a Sample>) -> Self {
        // An import brings all ham and then all spam, the worst order for gradient descent. The order is by content,
        // so that one account's samples do not reorder those of the others.
        let mut samples: Vec<&Sample> = samples.collect();
        samples.sort_by_cached_key(|sample| math::mix(sample.features.hashes().iter().copied().map(u64::from).sum()));
        let Audit { is_shared, distrusted } = Audit::of(&samples);
        let (mut weights, mut squares) = (Weights::new(), vec![0.0; SHARED_SLOTS]);
        for settling in [0.0, SETTLING / 10.0, SETTLING] {
            for (sample, _) in samples.iter().zip(&is_shared).filter(|(_, is_shared)| **is_shared) {
                weights.learn_shared(sample, &mut squares, settling);
            }
        }
        let mut model = Model { distrusted, ..Model::default() };
        for (sample, is_shared) in samples.iter().zip(is_shared) {
            model.count(sample.label, is_shared);
        }
        samples.iter().for_each(|sample| weights.learn_personal(sample, &squares));
        Self { model, weights: Arc::new(weights), squares, learned: samples.len() }
    }

    fn append(&mut self, sample: &Sample) {
        let weights = Arc::make_mut(&mut self.weights);
        let is_shared = sample.account.is_none_or(|account| {
            !self.model.distrusted.contains(&(account, sample.label))
                && weights.logit(None, &sample.features) * sample.label.sign() > -SURPRISE_LOGIT
        });
        if is_shared {
            weights.learn_shared(sample, &mut self.squares, SETTLING);
        }
        weights.learn_personal(sample, &self.squares);
        self.model.count(sample.label, is_shared);
        self.learned += 1;
    }
}
