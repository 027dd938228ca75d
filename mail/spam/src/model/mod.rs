//! The learned model: logistic regression on hashed features, with shared weights and a part for each account.
//! A pure function of the sequence of samples, bit for bit. See docs/decisions/spam-model.md.

mod audit;
mod corrections;
mod math;
mod proof;
#[cfg(test)]
mod tests;
mod trainer;
mod variants;
mod weights;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use crate::features::Features;
use crate::limits::SAMPLES_MIN;
use crate::reason::{Cause, Points, Reason};
use crate::rules::points::{PRIOR_FADE, PRIOR_MAX, PRIOR_MIN};
use corrections::Corrections;
pub use trainer::Trainer;
use variants::Variants;
use weights::Weights;

/// The logit that is worth [`JUNK_TENTHS`].
const JUNK_LOGIT: f32 = 3.2;

/// The default threshold for Junk, in tenths of a point.
const JUNK_TENTHS: f32 = 50.0;

/// Tenths for each unit of the logit below 0 and above [`JUNK_LOGIT`].
const OUTER_SLOPE: f32 = 5.0;

/// The caution with 16 times as much spam as ham.
const IMBALANCE_LOGIT: f32 = 5.0;

/// The most that mail gets for its kind alone. One more reason of 2.5 points does not make it Junk.
const UNPROVEN_TENTHS_MAX: i32 = 24;

/// The features of the fields List-Id and List-Unsubscribe.
const BULK_FEATURES: [u32; 2] = [0x0955_597b, 0x5970_0d43];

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
    variants: Arc<Variants>,
    corrections: Arc<Corrections>,
    /// By label.
    samples: [usize; 2],
    /// By label, the samples that the shared weights have learned.
    shared: [usize; 2],
    /// For each of [`BULK_FEATURES`], the shared good samples that have it.
    bulk_ham: [usize; 2],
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
    /// The reason `model`, and what the site's marks leave of `prior`, which is from [`crate::prior::points`].
    /// Mail gets at most 2.4 points from `model` if it only is of the same kind as spam.
    pub fn reasons(&self, account: Option<u64>, features: &Features, prior: Points) -> Vec<Reason> {
        let prior = self.corrected(account, features, prior);
        let learned = self.uncapped_points(account, features).unwrap_or(0);

        // Both have read the same words, so their doubts add up only with proof.
        let needs_proof = learned > UNPROVEN_TENTHS_MAX || (learned > 0 && prior > 0);
        let (prior, learned) = if needs_proof && self.is_proven(account, features, prior) {
            (prior, learned)
        } else {
            let faded = prior + learned.min(0) * PRIOR_FADE;
            let prior = if faded >= PRIOR_MIN { faded } else { 0 };
            // What stays below the threshold with either must not reach it with both.
            let room = if prior < JUNK_TENTHS as i32 { JUNK_TENTHS as i32 - 1 - prior } else { i32::MAX };
            let for_its_kind = if proof::is_wordy(features) { UNPROVEN_TENTHS_MAX } else { 0 };
            (prior, learned.min(for_its_kind).min(room))
        };

        let reasons = [Reason::new(Cause::Prior, prior), Reason::new(Cause::Model, learned)];
        reasons.into_iter().filter(|reason| reason.points.0 != 0).collect()
    }

    /// Whether the model gives points for every account.
    pub fn is_ready(&self) -> bool {
        self.shared.iter().all(|count| *count >= SAMPLES_MIN)
    }

    /// How many more samples with this label it needs to be ready.
    pub fn lacking(&self, label: Label) -> u64 {
        SAMPLES_MIN.saturating_sub(self.shared[label as usize]) as u64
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

    /// Tenths of a point from -50 to 100, where 0 is undecided and 50 is Junk. `None` with too few samples.
    fn uncapped_points(&self, account: Option<u64>, features: &Features) -> Option<i32> {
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

    /// The tenths of the prior after an account's corrections, or 0 for a variant of good mail.
    fn corrected(&self, account: Option<u64>, features: &Features, prior: Points) -> i32 {
        if prior.0 <= 0 || self.has_similar_ham(account, features) {
            return 0;
        }
        PRIOR_MAX.min((prior.0 as f32 * self.corrections.remaining(account, features)) as i32)
    }

    /// Whether the message is a variant of good mail, the account's own or the operator's. Works from the first sample.
    /// Scans all good samples.
    fn has_similar_ham(&self, account: Option<u64>, features: &Features) -> bool {
        let mut variants = self.variants.of(features, Label::Ham, variants::VARIANT_PERCENT);
        variants.any(|ham| ham.account.is_none() || ham.account == account)
    }

    /// Taken off a positive logit, because a model that has seen mostly spam takes any unfamiliar mail for spam.
    fn caution(&self) -> f32 {
        let [ham, spam] = self.shared.map(|count| count.max(1) as f32);
        IMBALANCE_LOGIT * ((spam / ham).max(1.0).sqrt().sqrt() - 1.0)
    }

    fn add(&mut self, sample: &Sample, is_shared: bool) {
        self.samples[sample.label as usize] += 1;
        self.shared[sample.label as usize] += usize::from(is_shared);
        for (count, is_present) in self.bulk_ham.iter_mut().zip(bulk_fields(&sample.features)) {
            *count += usize::from(is_present && is_shared && sample.label == Label::Ham);
        }
        Arc::make_mut(&mut self.variants).add(sample, is_shared);
    }
}

impl fmt::Debug for Model {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Model").field("samples", &self.samples).finish_non_exhaustive()
    }
}

/// Whether it is mail of a list or a newsletter.
fn is_bulk(features: &Features) -> bool {
    bulk_fields(features).contains(&true)
}

/// Which of [`BULK_FEATURES`] it has.
fn bulk_fields(features: &Features) -> [bool; 2] {
    BULK_FEATURES.map(|hash| features.hashes().binary_search(&hash).is_ok())
}
