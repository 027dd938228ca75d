//! The weights of the logistic regression: a shared table, and a table of what single accounts see differently.

use super::{JUNK_LOGIT, Label, Sample, math};
use crate::features::Features;

pub(super) const SHARED_SLOTS: usize = 1 << 19;
const PERSONAL_SLOTS: usize = 1 << 17;

/// The shared weights learn as if each logit were this much worse, which separates the labels further.
const MARGIN: f32 = 1.0;

/// The size of a step of an account's part, relative to a shared one.
const PERSONAL_RATE: f32 = 0.5;

/// Steps that an account's part takes for one sample.
const PERSONAL_STEPS_MAX: usize = 8;

#[derive(Clone)]
pub(super) struct Weights {
    shared: Vec<f32>,
    /// Each weight with its key, so that an account does not read another's. The larger weight keeps a contested slot.
    personal: Vec<(u32, f32)>,
}

impl Weights {
    pub(super) fn new() -> Self {
        Self { shared: vec![0.0; SHARED_SLOTS], personal: vec![(0, 0.0); PERSONAL_SLOTS] }
    }

    /// The log odds of spam.
    pub(super) fn logit(&self, account: Option<u64>, features: &Features) -> f32 {
        let hashes = features.hashes().iter();
        let mut sum: f32 = hashes.clone().map(|hash| self.shared[math::slot(*hash, SHARED_SLOTS)]).sum();
        if let Some(salt) = account.map(salt) {
            for key in hashes.map(|hash| hash ^ salt) {
                let (owner, weight) = self.personal[math::slot(key, PERSONAL_SLOTS)];
                sum += if owner == key { weight } else { 0.0 };
            }
        }
        sum * math::value(features)
    }

    /// One step of AdaGrad. `squares` has the sum of squared gradients for each shared weight.
    /// `settling` slows common features further.
    pub(super) fn learn_shared(&mut self, sample: &Sample, squares: &mut [f32], settling: f32) {
        let logit = self.logit(None, &sample.features) - MARGIN * sample.label.sign();
        let gradient = math::error(sample.label, logit) * math::value(&sample.features);
        for slot in sample.features.hashes().iter().map(|hash| math::slot(*hash, SHARED_SLOTS)) {
            squares[slot] += gradient * gradient;
            self.shared[slot] += math::step(gradient, squares[slot]) / (1.0 + settling * squares[slot]);
        }
    }

    /// Learns what the shared weights get wrong for the sample's account. By their `squares`, common words move least.
    pub(super) fn learn_personal(&mut self, sample: &Sample, squares: &[f32]) {
        let Some(salt) = sample.account.map(salt) else { return };
        let goal = if sample.label == Label::Spam { JUNK_LOGIT } else { 0.0 };
        for _ in 0..PERSONAL_STEPS_MAX {
            let logit = self.logit(sample.account, &sample.features) - goal;
            if logit * sample.label.sign() > 0.0 {
                return;
            }
            let gradient = math::error(sample.label, logit) * math::value(&sample.features);
            for hash in sample.features.hashes() {
                let step = math::step(gradient, squares[math::slot(*hash, SHARED_SLOTS)] + gradient * gradient)
                    * PERSONAL_RATE;
                let key = hash ^ salt;
                let (owner, weight) = &mut self.personal[math::slot(key, PERSONAL_SLOTS)];
                if *owner == key {
                    *weight += step;
                } else if weight.abs() < step.abs() {
                    (*owner, *weight) = (key, step);
                }
            }
        }
    }

    pub(super) fn digest(&self) -> u64 {
        let personal = self.personal.iter().flat_map(|(key, weight)| [*key, weight.to_bits()]);
        let words = self.shared.iter().map(|weight| weight.to_bits()).chain(personal);
        words.fold(0, |digest, word| math::mix(digest ^ u64::from(word)))
    }
}

fn salt(account: u64) -> u32 {
    math::mix(account) as u32
}
