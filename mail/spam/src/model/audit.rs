//! Keeps one account's mistakes and taste out of the shared weights, by cross-validation: accounts are dealt into
//! folds, and each account's labels are checked by a small model of the other folds.

use std::array;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::{Label, Sample, is_bulk, math};
use crate::limits::SAMPLES_MIN;

const FOLDS: usize = 8;
const SLOTS: usize = 1 << 15;

/// Contradicted samples of one label from which an account can be distrusted.
const CONTRADICTED_MIN: usize = 5;

/// The share of the account's samples of that label that they must be. About half of all wrong labels are contradicted.
const CONTRADICTED_PERCENT_MIN: usize = 8;

/// The same where the other folds have too few samples of that label, and know only what the opposite looks like.
const CONTRADICTED_ONE_SIDED_PERCENT_MIN: usize = 40;

/// The logit from which the other folds can confirm a sample.
const CONFIRMED_LOGIT: f32 = 1.0;

/// A model of few samples confirms some wrong labels: about this many, times contradicted samples per other sample.
const DOUBT: usize = 20;

/// The estimate of right labels from which a distrusted account's samples are reviewed.
const RIGHT_MIN: usize = 10;

/// The logit from which a review shares a sample. Negative, since the review learns the right labels reversed too.
const REVIEWED_LOGIT: f32 = -0.5;

/// Times that the validators are trained. Each round distrusts the worst suspect, and the last one all that remain.
const ROUNDS_MAX: usize = 5;

/// The other folds agree with a mark if its logit is this far from their typical ham to their typical spam.
const AGREED: f32 = 0.6;

/// The same for lists and newsletters, on which tastes differ most.
const AGREED_BULK: f32 = 0.8;

/// Which samples the shared weights learn.
pub(super) struct Audit {
    /// For each sample.
    pub(super) is_shared: Vec<bool>,
    /// An account's samples of this label are shared only where the other folds confirm them.
    pub(super) distrusted: BTreeSet<(u64, Label)>,
}

/// For each fold, the model of all other folds.
struct Validators {
    weights: Vec<[f32; FOLDS]>,
    /// By fold and label, the median logit of samples before they were learned; `None` with too few.
    typical: [[Option<f32>; 2]; FOLDS],
}

/// An account whose samples of one label are contradicted too often.
struct Suspect {
    account: u64,
    contradicted: usize,
    is_partly_right: bool,
    /// Indexes of its samples that the other folds do not confirm.
    unconfirmed: Vec<usize>,
}

impl Audit {
    /// `samples` must be shuffled. Those without an account are the operator's, and trusted.
    pub(super) fn of(samples: &[&Sample]) -> Self {
        let mut audit = Self { is_shared: vec![true; samples.len()], distrusted: BTreeSet::new() };
        if samples.windows(2).all(|pair| pair[0].account == pair[1].account) {
            return audit;
        }
        let accounts: BTreeSet<u64> = samples.iter().filter_map(|sample| sample.account).collect();
        let folds: BTreeMap<u64, usize> = accounts.into_iter().zip((0..FOLDS).cycle()).collect();
        let fold = |sample: &Sample| sample.account.map(|account| folds[&account]);
        let mut partly_right = BTreeSet::new();
        for round in 1..=ROUNDS_MAX {
            let shared = samples.iter().zip(&audit.is_shared).filter(|(_, is_shared)| **is_shared);
            let validators = Validators::train(shared.map(|(sample, _)| (*sample, sample.label, fold(sample))));
            let [ham, spam] = [Label::Ham, Label::Spam].map(|label| {
                let mut suspects = validators.suspects(label, samples, &folds);
                suspects.retain(|suspect| !audit.distrusted.contains(&(suspect.account, label)));
                suspects.sort_by_key(|suspect| Reverse(suspect.contradicted));
                suspects
            });
            // Contradiction is mutual. Ham loses only as a clear minority: in doubt, the others keep getting the mail.
            let blames_ham = match (ham.first(), spam.first()) {
                (None, None) => {
                    audit.withhold_taste(samples, &validators, &folds);
                    break;
                }
                (Some(worst), Some(rival)) => ham.len() < spam.len() && worst.contradicted > rival.contradicted,
                (worst, _) => worst.is_some(),
            };
            let (label, suspects) = if blames_ham { (Label::Ham, ham) } else { (Label::Spam, spam) };
            for suspect in suspects.into_iter().take(if round < ROUNDS_MAX { 1 } else { usize::MAX }) {
                audit.distrusted.insert((suspect.account, label));
                partly_right.extend(suspect.is_partly_right.then_some((suspect.account, label)));
                suspect.unconfirmed.into_iter().for_each(|index| audit.is_shared[index] = false);
            }
        }
        if !partly_right.is_empty() {
            audit.review(samples, &partly_right);
        }
        audit
    }

    /// Keeps spam to its account unless the other folds agree, but never so much that the model falls silent.
    fn withhold_taste(&mut self, samples: &[&Sample], validators: &Validators, folds: &BTreeMap<u64, usize>) {
        let spam = (0..samples.len()).filter(|index| self.is_shared[*index] && samples[*index].label == Label::Spam);
        let spare = spam.clone().count().saturating_sub(SAMPLES_MIN);
        let agreements = spam.filter_map(|index| Some((index, validators.agreement(samples[index], folds)?)));
        let mut taste: Vec<(usize, f32)> = agreements.filter(|(_, agreement)| *agreement < 0.0).collect();
        taste.sort_by(|left, right| left.1.total_cmp(&right.1));
        taste.into_iter().take(spare).for_each(|(index, _)| self.is_shared[index] = false);
    }

    /// Recovers the right marks of distrusted accounts. Their unshared samples are mostly wrong, so validators learn
    /// them with the opposite label, and a sample that still looks like its own label is shared.
    fn review(&mut self, samples: &[&Sample], partly_right: &BTreeSet<(u64, Label)>) {
        let fold = |index: usize| {
            partly_right.contains(&(samples[index].account?, samples[index].label)).then_some(index % FOLDS)
        };
        let validators = Validators::train(samples.iter().enumerate().map(|(index, sample)| {
            (*sample, if self.is_shared[index] { sample.label } else { sample.label.opposite() }, fold(index))
        }));
        for (index, sample) in samples.iter().enumerate() {
            let Some(fold) = fold(index) else { continue };
            self.is_shared[index] |= validators.logits(sample)[fold] * sample.label.sign() > REVIEWED_LOGIT;
        }
    }
}

impl Suspect {
    /// `margins` has each sample's index and its logit in favour of `label`. A sample is contradicted if it looks more
    /// like the opposite label than half of that label's samples do. `total` counts all accounts' samples.
    fn of(
        account: u64,
        label: Label,
        mut margins: Vec<(usize, f32)>,
        typical: [Option<f32>; 2],
        total: usize,
    ) -> Option<Self> {
        let typical = typical.map(|logit| logit.map(|logit| logit * label.sign()));
        let (same, opposite) = (typical[label as usize], typical[label.opposite() as usize]?);
        let contradicted = margins.iter().filter(|(_, margin)| *margin < opposite).count();
        let percent_min = if same.is_some() { CONTRADICTED_PERCENT_MIN } else { CONTRADICTED_ONE_SIDED_PERCENT_MIN };
        if contradicted < CONTRADICTED_MIN || 100 * contradicted < percent_min * margins.len() {
            return None;
        }
        // Half of the right labels lie above the median and hardly any wrong one, which gives their number.
        let right = same.map_or(0, |same| 2 * margins.iter().filter(|(_, margin)| *margin > same).count());
        let is_partly_right = right >= RIGHT_MIN;
        let right = right.saturating_sub(DOUBT * contradicted / (total - margins.len()).max(1));
        margins.sort_by(|left, right| right.1.total_cmp(&left.1));
        let confirmed = right.min(margins.partition_point(|(_, margin)| *margin > CONFIRMED_LOGIT));
        Some(Self {
            account,
            contradicted,
            is_partly_right,
            unconfirmed: margins[confirmed..].iter().map(|(index, _)| *index).collect(),
        })
    }
}

impl Validators {
    /// Each sample comes with the label to learn, and the fold that must not see it.
    fn train<'a>(samples: impl Iterator<Item = (&'a Sample, Label, Option<usize>)>) -> Self {
        let mut validators = Self { weights: vec![[0.0; FOLDS]; SLOTS], typical: Default::default() };
        let mut squares = vec![[0.0; FOLDS]; SLOTS];
        let mut seen: [[Vec<f32>; 2]; FOLDS] = Default::default();
        for (sample, label, own) in samples {
            let logits = validators.logits(sample);
            let mut gradients = [0.0; FOLDS];
            for fold in (0..FOLDS).filter(|fold| Some(*fold) != own) {
                gradients[fold] = math::error(label, logits[fold]) * math::value(&sample.features);
                seen[fold][label as usize].push(logits[fold]);
            }
            for slot in sample.features.hashes().iter().map(|hash| math::slot(*hash, SLOTS)) {
                let (weights, squares) = (&mut validators.weights[slot], &mut squares[slot]);
                *squares = array::from_fn(|fold| squares[fold] + gradients[fold] * gradients[fold]);
                *weights = array::from_fn(|fold| weights[fold] + math::step(gradients[fold], squares[fold]));
            }
        }
        validators.typical = seen.map(|labels| labels.map(late_median));
        validators
    }

    fn suspects(&self, label: Label, samples: &[&Sample], folds: &BTreeMap<u64, usize>) -> Vec<Suspect> {
        let mut margins = BTreeMap::<u64, Vec<(usize, f32)>>::new();
        for (index, sample) in samples.iter().enumerate().filter(|(_, sample)| sample.label == label) {
            let Some(account) = sample.account else { continue };
            margins.entry(account).or_default().push((index, self.logits(sample)[folds[&account]] * label.sign()));
        }
        let suspect =
            |(account, margins)| Suspect::of(account, label, margins, self.typical[folds[&account]], samples.len());
        margins.into_iter().filter_map(suspect).collect()
    }

    /// Negative unless the other folds take an account's spam for spam too. `None` if they have too few samples.
    fn agreement(&self, sample: &Sample, folds: &BTreeMap<u64, usize>) -> Option<f32> {
        let fold = folds[&sample.account?];
        let [Some(ham), Some(spam)] = self.typical[fold] else { return None };
        let needed = if is_bulk(&sample.features) { AGREED_BULK } else { AGREED };
        Some(self.logits(sample)[fold] - (ham + needed * (spam - ham)))
    }

    fn logits(&self, sample: &Sample) -> [f32; FOLDS] {
        let rows = sample.features.hashes().iter().map(|hash| &self.weights[math::slot(*hash, SLOTS)]);
        let sums = rows.fold([0.0; FOLDS], |sums, row| array::from_fn(|fold| sums[fold] + row[fold]));
        sums.map(|sum| sum * math::value(&sample.features))
    }
}

/// The median of the second half, when the model was nearly trained.
fn late_median(mut logits: Vec<f32>) -> Option<f32> {
    let count = logits.len();
    (count >= SAMPLES_MIN).then(|| *logits[count / 2..].select_nth_unstable_by(count / 4, f32::total_cmp).1)
}
