//! The model on made-up features. `bench/spam.py` measures it on real mail.

use std::ops::Range;

use super::Label::{Ham, Spam};
use super::*;

/// Words of a label's vocabulary, common words and rare words, a third each.
fn message(kind: Label, number: u64) -> Features {
    let word = |place: u64| {
        let random = math::mix((number * 2 + kind as u64) * 100 + place);
        math::mix([random % 100 + 100 * kind as u64, 200 + random % 100, random][place as usize % 3]) as u32
    };
    Features::from_hashes((0..90).map(word).collect())
}

fn marks(account: u64, kind: Label, label: Label, numbers: Range<u64>) -> Vec<Sample> {
    numbers.map(|number| Sample { account: Some(account), label, features: message(kind, number) }).collect()
}

fn honest(account: u64, count: u64) -> Vec<Sample> {
    [Ham, Spam].map(|label| marks(account, label, label, account * 1000..account * 1000 + count)).concat()
}

fn model(samples: &[Sample]) -> Model {
    let mut trainer = Trainer::default();
    (0..).zip(samples).for_each(|(sequence, sample)| trainer.insert(sequence, sample.clone()));
    trainer.model()
}

/// Of 100 new messages of ham and of spam, how many go to Junk.
fn junked(model: &Model, account: u64) -> [usize; 2] {
    let is_junk = |kind, number| model.points(Some(account), &message(kind, number)) >= Some(50);
    [Ham, Spam].map(|kind| (0..100).filter(|number| is_junk(kind, *number)).count())
}

#[test]
fn is_silent_until_it_has_enough_of_both_labels() {
    let samples = honest(1, SAMPLES_MIN as u64);
    assert!(model(&[]).weights.is_none());
    assert_eq!(model(&samples[1..]).points(Some(1), &message(Spam, 0)), None);
    assert!(model(&samples).is_ready());
}

#[test]
fn one_account_teaches_all() {
    let model = model(&honest(1, 100));
    assert_eq!([junked(&model, 1), junked(&model, 2)], [[0, 100]; 2]);
}

#[test]
fn weights_depend_only_on_the_samples_on_every_platform() {
    let samples = [honest(1, 40), honest(2, 30), marks(3, Ham, Spam, 200..211)].concat();
    let mut trainer = Trainer::default();
    trainer.insert(0, samples[70].clone());
    for (count, sample) in (1..).zip(&samples) {
        trainer.insert(7 * count, sample.clone());
        trainer.retain(|sequence| sequence > 0 || count < 150);
        trainer.model();
    }
    assert_eq!([trainer.model().digest(), model(&samples).digest()], [9_868_022_913_090_237_396; 2]);
}

#[test]
fn wrong_marks_count_only_for_their_account() {
    for label in [Spam, Ham] {
        for place in [0, 2, 3] {
            let mut batches = vec![honest(1, 300), honest(2, 300), honest(3, 300)];
            batches.insert(place, marks(3, label.opposite(), label, 10_000..11_000));
            let model = model(&batches.concat());
            assert_eq!((model.distrusted(), junked(&model, 1), junked(&model, 9)), (vec![3], [0, 100], [0, 100]));
            assert_ne!(junked(&model, 3), [0, 100]);
        }
    }
}

#[test]
fn one_mark_on_mail_that_others_want_counts_only_for_its_account() {
    let model = model(&[marks(1, Ham, Spam, 0..1), honest(1, 50), honest(2, 50), honest(3, 50)].concat());
    let points = [1, 2].map(|account| model.points(Some(account), &message(Ham, 0)).unwrap());
    assert!(points[0] > 0 && points[1] < 0, "{points:?}");
    assert_eq!((model.shared, model.distrusted()), ([150, 150], vec![]));
}

#[test]
fn one_correction_changes_the_verdict_for_its_account() {
    for label in [Spam, Ham] {
        let model = model(&[honest(1, 100), marks(2, label.opposite(), label, 0..1)].concat());
        assert_eq!(model.points(Some(2), &message(label.opposite(), 0)) >= Some(50), label == Spam);
    }
}

#[test]
fn a_surplus_of_spam_lowers_the_points_but_not_below_zero() {
    let model = model(&[honest(1, 25), marks(1, Spam, Spam, 2000..7000)].concat());
    assert_eq!(model.points(Some(1), &message(Spam, 0)), Some(0));
}

#[test]
fn right_marks_of_a_distrusted_account_are_shared() {
    let model = model(&[honest(1, 40), honest(2, 40), marks(2, Ham, Spam, 10_000..11_000)].concat());
    assert_eq!(model.distrusted(), [2]);
    assert!((70..=80).contains(&model.shared[Spam as usize]), "{:?}", model.shared);
}
