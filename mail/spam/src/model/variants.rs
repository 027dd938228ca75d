//! Finds the samples of which a message is a variant, by a scan of their MinHash sketches (one permutation, 8 bits).

use super::{Label, Sample, math};
use crate::features::Features;

/// Octets of a sketch. They give the overlap to within about 6 %.
const BUCKETS: usize = 64;

/// The overlap (Jaccard index) above which two messages are variants. Unrelated mail of one kind has about 20 %.
pub(super) const VARIANT_PERCENT: usize = 45;

/// That above which two short messages have the same text. Their header alone may give them two thirds.
pub(super) const COPY_PERCENT: usize = 85;

/// An entry for each sample, by label.
#[derive(Clone, Default)]
pub(super) struct Variants([Vec<Entry>; 2]);

#[derive(Clone)]
pub(super) struct Entry {
    pub(super) account: Option<u64>,
    is_shared: bool,
    sketch: Sketch,
}

/// For each bucket of features, an octet of the least one; 0 if there is none.
#[derive(Clone)]
struct Sketch([u8; BUCKETS]);

impl Variants {
    pub(super) fn add(&mut self, sample: &Sample, is_shared: bool) {
        let sketch = Sketch::of(&sample.features);
        self.0[sample.label as usize].push(Entry { account: sample.account, is_shared, sketch });
    }

    /// The message's variants among all accounts' samples of a label.
    pub(super) fn of(&self, features: &Features, label: Label, overlap_percent: usize) -> impl Iterator<Item = &Entry> {
        let sketch = Sketch::of(features);
        self.0[label as usize].iter().filter(move |entry| entry.sketch.overlaps(&sketch, overlap_percent))
    }

    pub(super) fn shared_spam_of_others(&self, account: u64) -> usize {
        self.0[Label::Spam as usize].iter().filter(|spam| spam.is_shared && spam.account != Some(account)).count()
    }
}

impl Entry {
    pub(super) fn counts_for(&self, account: Option<u64>) -> bool {
        self.is_shared || self.account == account
    }
}

impl Sketch {
    fn of(features: &Features) -> Self {
        let mut least = [u64::MAX; BUCKETS];
        for hash in features.hashes().iter().map(|hash| math::mix(u64::from(*hash))) {
            let bucket = &mut least[hash as usize % BUCKETS];
            *bucket = hash.min(*bucket);
        }
        Self(least.map(|hash| if hash == u64::MAX { 0 } else { ((hash >> 8) as u8).max(1) }))
    }

    fn overlaps(&self, other: &Self, percent: usize) -> bool {
        let (mut equal, mut empty) = (0_u8, 0_u8);
        for (left, right) in self.0.iter().zip(&other.0) {
            // Cannot overflow; without the checks the loop is vectorised.
            equal = equal.wrapping_add(u8::from(left == right));
            empty = empty.wrapping_add(u8::from((left | right) == 0));
        }
        100 * usize::from(equal - empty) > percent * (BUCKETS - usize::from(empty))
    }
}
