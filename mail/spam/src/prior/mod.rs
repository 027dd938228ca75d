//! What the filter knows before a site has marked anything. A new site has no samples, so its own model is silent;
//! the prior is a logistic regression on English words that was trained beforehand, by `bench/spam_prior.py`.
//! See docs/decisions/spam-prior.md.

mod terms;
#[cfg(test)]
mod tests;

use std::sync::LazyLock;

use rustc_hash::FxHashMap;

use crate::reason::Points;
use crate::rules::points::PRIOR_PLAIN;
use crate::{Excerpt, Features};
pub use terms::Passages;

/// Added to the number of a message's terms, so that a few words weigh less.
const TERMS_ADDED: f32 = 40.0;

/// Terms below which the prior does not decide, about 25 words. A terse request to confirm an address or to answer
/// reads the same whether it is honest or not.
const TERSE_TERMS: usize = 50;

/// The most for such a message: below the threshold even beside `unauthenticated`.
const TERSE_TENTHS_MAX: i32 = 39;

/// The sum of the weights is divided by this power of the number of terms. At 0.5 long newsletters score too high.
const LENGTH_EXPONENT: f32 = 0.6;

/// By term. The file has a line for each: the weight, a space and the term.
static WEIGHTS: LazyLock<FxHashMap<&str, i16>> = LazyLock::new(|| {
    let lines = include_str!("weights.txt").lines().filter_map(|line| line.split_once(' '));
    lines.filter_map(|(weight, term)| Some((term, weight.parse().ok()?))).collect()
});

/// How much a message reads like spam: 5 points are the default threshold. It is 0 for good mail, and for mail of which
/// the prior knows nothing. It counts only through [`crate::Model::reasons`].
pub fn points(excerpt: &Excerpt) -> Points {
    let Some(passages) = Passages::of(excerpt) else { return Points(0) };
    let terms = passages.terms();

    let sum: i32 = terms.iter().filter_map(|term| WEIGHTS.get(term)).copied().map(i32::from).sum();
    let length = (terms.len() as f32 + TERMS_ADDED).powf(LENGTH_EXPONENT);
    let tenths = (sum.max(0) as f32 / length) as i32;
    Points(if terms.len() < TERSE_TERMS { tenths.min(TERSE_TENTHS_MAX) } else { tenths })
}

/// The features to store for a message. A sample has no text, so they also record whether the prior took it for spam.
pub fn sample_features(excerpt: &Excerpt) -> Features {
    let features = Features::of(excerpt);
    if points(excerpt).0 >= PRIOR_PLAIN { features.spam_by_prior() } else { features }
}
