//! Tells spam from mail that only is of the same kind, by its specific words, the prior and its variants.

use super::variants::{COPY_PERCENT, VARIANT_PERCENT};
use super::weights::Specific;
use super::{JUNK_LOGIT, JUNK_TENTHS, Label, Model, bulk_fields};
use crate::features::Features;
use crate::limits::SAMPLES_MIN;

/// The logits of its specific features and its prior from which a message is more than of the same kind as spam. It
/// needs both. The first keeps the cap on letters, and the second on newsletters.
const PROOF_LOGITS: [(Specific, f32); 2] = [(Specific::Uncommon, 2.4), (Specific::Rare, 1.6)];

/// Features beyond which proof counts less. A long newsletter has many words and phrases that only spam has had so far.
const BRIEF_FEATURES_MAX: usize = 160;

/// Features below which a message is mostly its form: header fields and types of parts. It is a variant of any other
/// short message from the same mail program.
const WORDY_FEATURES_MIN: usize = 60;

impl Model {
    /// Whether a high logit is more than the model's ignorance of good mail of the message's kind.
    pub(super) fn is_proven(&self, account: Option<u64>, features: &Features, prior_tenths: i32) -> bool {
        let prior = if is_wordy(features) { prior_tenths as f32 / JUNK_TENTHS * JUNK_LOGIT } else { 0.0 };
        let reaches = |(specific, least)| self.specific_logit(account, features, specific) + prior >= least;
        PROOF_LOGITS.into_iter().all(reaches) || self.has_similar_spam(account, features)
    }

    /// Whether a message is a variant of learned spam by its words. A short one has to be nearly a copy.
    fn has_similar_spam(&self, account: Option<u64>, features: &Features) -> bool {
        let overlap_percent = if is_wordy(features) { VARIANT_PERCENT } else { COPY_PERCENT };
        self.variants.of(features, Label::Spam, overlap_percent).any(|spam| spam.counts_for(account))
    }

    fn specific_logit(&self, account: Option<u64>, features: &Features, specific: Specific) -> f32 {
        let Some(weights) = &self.weights else { return 0.0 };
        // The footer and fields of a list that passed spam on are specific too.
        let mut fields = bulk_fields(features).into_iter().zip(self.bulk_ham);
        let logit = if fields.any(|(is_present, ham)| is_present && ham < SAMPLES_MIN) {
            weights.personal_logit(account, features)
        } else {
            weights.specific_logit(account, features, specific)
        };
        match specific {
            Specific::Uncommon => logit * brevity(features) * brevity(features),
            Specific::Rare => logit * brevity(features),
        }
    }
}

/// Whether a message is more than its form.
pub(super) fn is_wordy(features: &Features) -> bool {
    features.hashes().len() >= WORDY_FEATURES_MIN
}

/// 1 up to [`BRIEF_FEATURES_MAX`] features, and a half at twice as many.
fn brevity(features: &Features) -> f32 {
    BRIEF_FEATURES_MAX as f32 / features.hashes().len().max(BRIEF_FEATURES_MAX) as f32
}
