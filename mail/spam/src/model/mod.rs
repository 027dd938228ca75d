//! The learned model: logistic regression on hashed features, with shared weights and a part for each account.
//! A pure function of the sequence of samples, bit for bit. See docs/decisions/spam-model.md.

mod audit;
mod math;
#[cfg(test)]
mod tests;
mod trainer;
mod weights;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use crate::features::Features;
use crate::limits::SAMPLES_MIN;
pub use trainer::Trainer;
use weights::Weights;

/// The logit that is worth [`JUNK_TENTHS`].
const JUNK_LOGIT: f32 = 3.2;

/// The default threshold for Junk, in tenths of a point.
const JUNK_TENTHS: f32 = 50.0;

/// Tenths for each unit of the logit below 0 and above [`JUNK_LOGIT`].
const OUTER_SLOPE: f32 = 5.0;

/// The caution with 16 times as much spam as ham.
const IMBALANCE_LOGIT: f32 = 5.0;

/// What a sample is an example of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Label {
    /// Wanted mail.
    Ham,
    /// Unwanted mail.
    Spam,
}

/// A labelled message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sample {
    /// The account that labelled it; `None` for the operator and for traps.
    pub account: Option<u64>,
    /// Ham or spam.
    pub label: Label,
    /// Those of the message.
    pub features: Features,
}

/// An immutable model, made by a [`Trainer`]. Clones share the weights. The default has no samples.
#[derive(Clone, Default)]
pub struct Model {
    weights: Option<Arc<Weights>>,
    /// By label.
    samples: [usize; 2],
    /// By label, the samples that the shared weights have learned.
    shared: [usize; 2],
    distrusted: BTreeSet<(u64, Label)>,
}

impl Label {
    fn sign(self) -> f32 {
        if self == Self::Spam { 1.0 } else { -1.0 }
    }

    fn opposite(self) -> Self {
        if self == Self::Spam { Self::Ham } else { Self::Spam }
    }
}

impl Model {
    /// Tenths of a point from -50 to 100, where 0 is undecided and 50 is Junk. `None` with too few samples.
    pub fn points(&self, account: Option<u64>, features: &Features) -> Option<i32> {
        let has_enough = |label: Label| {
            let has_unshared = account.is_some_and(|account| self.distrusted.contains(&(account, label)));
            (if has_unshared { self.samples } else { self.shared })[label as usize] >= SAMPLES_MIN
        };
        let weights = self.weights.as_ref().filter(|_| has_enough(Label::Ham) && has_enough(Label::Spam))?;
        let logit = weights.logit(account, features);
        let logit = logit - logit.clamp(0.0, self.caution());
        let inner = logit.clamp(0.0, JUNK_LOGIT);
        let tenths = inner / JUNK_LOGIT * JUNK_TENTHS + (logit - inner) * OUTER_SLOPE;
        Some(tenths.clamp(-JUNK_TENTHS, 2.0 * JUNK_TENTHS) as i32)
    }

    /// Whether the model gives points for every account.
    pub fn is_ready(&self) -> bool {
        self.shared.iter().all(|count| *count >= SAMPLES_MIN)
    }

    /// The number of samples with this label.
    pub fn samples(&self, label: Label) -> usize {
        self.samples[label as usize]
    }

    /// Accounts whose marks contradict the others' so often that they count only for themselves. Ascending.
    pub fn distrusted(&self) -> Vec<u64> {
        let mut accounts: Vec<u64> = self.distrusted.iter().map(|(account, _)| *account).collect();
        accounts.dedup();
        accounts
    }

    /// A checksum of all weights, to compare nodes; 0 without samples. Reads 3 MB.
    pub fn digest(&self) -> u64 {
        self.weights.as_ref().map_or(0, |weights| weights.digest())
    }

    /// Taken off a positive logit, because a model that has seen mostly spam takes any unfamiliar mail for spam.
    fn caution(&self) -> f32 {
        let [ham, spam] = self.shared.map(|count| count.max(1) as f32);
        IMBALANCE_LOGIT * ((spam / ham).max(1.0).sqrt().sqrt() - 1.0)
    }

    fn count(&mut self, label: Label, is_shared: bool) {
        self.samples[label as usize] += 1;
        self.shared[label as usize] += usize::from(is_shared);
    }
}

impl fmt::Debug for Model {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Model").field("samples", &self.samples).finish_non_exhaustive()
    }
}
