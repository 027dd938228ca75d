//! The model on made-up features. `bench/spam.py` measures it on real mail.

use std::ops::Range;

use super::Label::{Ham, Spam};
use super::*;
use crate::excerpt::Excerpt;

impl Model {
    /// Its tenths for a message without a prior; `None` with too few samples.
    fn points(&self, account: Option<u64>, features: &Features) -> Option<i32> {
        self.uncapped_points(account, features)?;
        Some(self.reasons(account, features, Points(0)).iter().map(|reason| reason.points.0).sum())
    }
}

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
    let is_junk = |kind, number| model.uncapped_points(Some(account), &message(kind, number)) >= Some(50);
    [Ham, Spam].map(|kind| (0..100).filter(|number| is_junk(kind, *number)).count())
}

#[test]
fn is_silent_until_it_has_enough_of_both_labels() {
    let samples = honest(1, SAMPLES_MIN as u64);
    assert!(model(&[]).weights.is_none());
    assert_eq!(model(&samples[1..]).uncapped_points(Some(1), &message(Spam, 0)), None);
    assert!(model(&samples).is_ready());
    let lacking = |model: Model| model.lacking(Ham) + model.lacking(Spam);
    assert_eq!([model(&[]), model(&samples[1..]), model(&samples)].map(lacking), [2 * SAMPLES_MIN as u64, 1, 0]);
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
    assert_eq!([trainer.model().digest(), model(&samples).digest()], [2_853_604_498_729_447_337; 2]);
}

#[test]
fn wrong_marks_count_only_for_their_account() {
    for label in [Spam, Ham] {
        for place in [0, 2, 3] {
            let mut batches = vec![honest(1, 300), honest(2, 300), honest(3, 300)];
            batches.insert(place, marks(3, label.opposite(), label, 10_000..11_000));
            let model = model(&batches.concat());
            assert_eq!((model.distrusted(), junked(&model, 1), junked(&model, 9)), (vec![3], [0, 100], [0, 100]));
            let is_junk =
                |number: &u64| model.uncapped_points(Some(3), &message(label.opposite(), *number)) >= Some(50);
            assert_eq!((10_000..11_000).filter(is_junk).count() > 500, label == Spam);
        }
    }
}

#[test]
fn one_mark_on_mail_that_others_want_counts_only_for_its_account() {
    let model = model(&[marks(1, Ham, Spam, 0..1), honest(1, 50), honest(2, 50), honest(3, 50)].concat());
    let points = [1, 2].map(|account| model.uncapped_points(Some(account), &message(Ham, 0)).unwrap());
    assert!(points[0] > 0 && points[1] < 0, "{points:?}");
    assert_eq!((model.shared, model.distrusted()), ([150, 150], vec![]));
}

#[test]
fn one_correction_changes_the_verdict_for_its_account() {
    for label in [Spam, Ham] {
        let model = model(&[honest(1, 100), marks(2, label.opposite(), label, 0..1)].concat());
        assert_eq!(model.uncapped_points(Some(2), &message(label.opposite(), 0)) >= Some(50), label == Spam);
    }
}

#[test]
fn a_surplus_of_spam_lowers_the_points_but_not_below_zero() {
    let model = model(&[honest(1, 25), marks(1, Spam, Spam, 2000..7000)].concat());
    assert_eq!(model.uncapped_points(Some(1), &message(Spam, 0)), Some(0));
}

#[test]
fn right_marks_of_a_distrusted_account_are_shared() {
    let model = model(&[honest(1, 40), honest(2, 40), marks(2, Ham, Spam, 10_000..11_000)].concat());
    assert_eq!(model.distrusted(), [2]);
    assert!((70..=80).contains(&model.shared[Spam as usize]), "{:?}", model.shared);
}

/// Words of a kind of mail (30), of one of its topics (10) and of this message alone (30).
fn of_kind(kind: u64, topic: u64, number: u64) -> Features {
    let words = [(0, 0, 30), (topic, 0, 10), (topic, number + 1, 30)].into_iter().flat_map(|(topic, number, count)| {
        (0..count).map(move |place| math::mix((kind << 56) | (topic << 40) | (number << 8) | place) as u32)
    });
    Features::from_hashes(words.collect())
}

fn letter(topic: u64, number: u64) -> Features {
    of_kind(1, topic, number)
}

fn letter_of_many_topics() -> Features {
    let words = |topic| letter(topic, 0).into_hashes().into_iter();
    let shared = |topic| words(topic).filter(move |word| letter(topic, 1).hashes().contains(word));
    Features::from_hashes((1..=12).flat_map(shared).collect())
}

fn bulk(kind: u64, topic: u64, number: u64) -> Features {
    Features::from_hashes([of_kind(kind, topic, number).hashes(), &BULK_FEATURES[1..]].concat())
}

fn newsletter(number: u64) -> Features {
    Features::from_hashes([bulk(3, 1, 0).hashes(), &[number as u32]].concat())
}

fn mark(account: Option<u64>, label: Label, features: Features) -> Sample {
    Sample { account, label, features }
}

/// Receipts as good mail, and letters of twenty topics as spam.
fn receipts_and_scams(account: u64) -> Vec<Sample> {
    let pair = |number| [(Ham, of_kind(2, 1 + number % 10, number)), (Spam, letter(1 + number % 20, number))];
    (account * 1000..account * 1000 + 96).flat_map(pair).map(|(label, one)| mark(Some(account), label, one)).collect()
}

#[test]
fn mail_is_not_junked_for_its_kind_alone() {
    let model = model(&receipts_and_scams(1));
    for account in [None, Some(1), Some(2)] {
        assert!(model.uncapped_points(account, &letter(99, 0)) >= Some(50));
        assert_eq!(model.points(account, &letter(99, 0)), Some(UNPROVEN_TENTHS_MAX));
    }
}

#[test]
fn mail_is_not_junked_for_a_kind_that_is_a_small_part_of_spam() {
    let adverts = (0..16).map(|number| mark(Some(1), Spam, of_kind(3, 1 + number, number)));
    let model = model(&receipts_and_scams(1).into_iter().chain(adverts).collect::<Vec<_>>());
    assert!(model.uncapped_points(None, &of_kind(3, 99, 0)) >= Some(50));
    assert_eq!(model.points(None, &of_kind(3, 99, 0)), Some(UNPROVEN_TENTHS_MAX));
}

#[test]
fn specific_words_prove_spam() {
    let model = model(&receipts_and_scams(1));
    let scam = letter_of_many_topics();
    assert_eq!(model.variants.of(&scam, Spam, variants::VARIANT_PERCENT).count(), 0);
    assert!(model.points(Some(2), &scam) >= Some(50));
}

#[test]
fn a_variant_is_junked_even_if_all_spam_is_alike() {
    let pair = |number| [mark(None, Ham, of_kind(2, 1, number)), mark(None, Spam, letter(1, 0))];
    let model = model(&(0..50).flat_map(pair).collect::<Vec<_>>());
    let variant = Features::from_hashes([&letter(1, 0).hashes()[5..], &[1, 2, 3]].concat());
    assert!(model.points(Some(1), &variant) >= Some(50));
}

#[test]
fn a_short_note_gets_nothing_for_having_the_form_of_spam_unless_it_is_a_copy() {
    let note = |number: u32| Features::from_hashes((1..=20).chain((0..5).map(|word| 100 * number + word)).collect());
    let pair = |number| [mark(None, Ham, of_kind(2, 1, number)), mark(None, Spam, note(1 + number as u32))];
    let model = model(&(0..50).flat_map(pair).collect::<Vec<_>>());

    assert_eq!(model.points(Some(1), &note(99)), Some(0));
    assert_eq!(sum(&model, &note(99), 39), 39);
    assert!(model.points(Some(1), &note(7)) >= Some(50));
}

#[test]
fn one_good_sample_has_variants_and_a_message_without_features_has_none() {
    let model = model(&[mark(Some(1), Ham, letter(1, 0)), mark(Some(1), Ham, Features::default())]);
    let variant = Features::from_hashes(letter(1, 0).hashes()[10..].to_vec());
    let found = [variant, letter(2, 0), Features::default()].map(|one| model.has_similar_ham(Some(1), &one));
    assert_eq!(found, [true, false, false]);
}

#[test]
fn taste_counts_for_its_account_until_another_agrees() {
    let tired = |account| (0..10).map(move |number| mark(Some(account), Spam, newsletter(100 * account + number)));
    // Moves the marks before a checkpoint.
    let filler = marks(4, Ham, Ham, 0..32);
    for filler in [&filler[..0], &filler] {
        let mut samples: Vec<Sample> = (1..=4).flat_map(receipts_and_scams).chain(tired(1)).collect();
        let is_junk = |samples: &[Sample]| {
            let model = model(&[samples, filler].concat());
            [1, 2].map(|account| model.points(Some(account), &newsletter(0)) >= Some(50))
        };
        assert_eq!(is_junk(&samples), [true, false]);
        samples.extend(tired(3).chain(marks(4, Ham, Ham, 100..132)));
        assert_eq!(is_junk(&samples), [true, true]);
    }
}

#[test]
fn the_operator_and_the_only_account_that_marks_spam_need_no_agreement() {
    let mut samples = [marks(2, Ham, Ham, 0..100), receipts_and_scams(1)].concat();
    assert_eq!(model(&samples).shared[Spam as usize], 96);
    samples.extend((0..40).map(|number| mark(None, Spam, newsletter(number))));
    assert!(model(&samples).points(Some(2), &newsletter(99)) >= Some(50));
}

/// Receipts and scams, and so little spam from a list that the list's words are specific.
fn spam_through(list: impl Fn(u64, u64) -> Features) -> Vec<Sample> {
    let passed_on = (0..32).map(|number| mark(Some(1), Spam, list(1 + number, number)));
    let others = (1..=7).flat_map(receipts_and_scams).map(|sample| Sample { account: Some(1), ..sample });
    others.chain(passed_on).collect()
}

#[test]
fn a_list_that_passed_spam_on_is_not_junked_before_good_list_mail_is_known() {
    let mut samples = spam_through(|topic, number| bulk(3, topic, number));
    assert_eq!(model(&samples).points(Some(2), &bulk(3, 99, 0)), Some(UNPROVEN_TENTHS_MAX));
    samples.extend((0..32).map(|number| mark(Some(1), Ham, bulk(4, 1, number))));
    assert!(model(&samples).points(Some(2), &bulk(3, 99, 0)) >= Some(50));
}

#[test]
fn accounts_that_agree_on_nothing_leave_the_model_ready() {
    let spam = (0..64).map(|number| mark(Some(1 + number % 2), Spam, bulk(5 + number % 2, 1, number)));
    let samples: Vec<Sample> = spam.chain(marks(1, Ham, Ham, 0..32)).chain(marks(2, Ham, Ham, 32..64)).collect();
    assert_eq!(model(&samples).shared, [64, SAMPLES_MIN]);
}

#[test]
fn bulk_mail_is_known_by_its_stored_features() {
    let is_bulk = |field| is_bulk(&Features::of(&Excerpt::of(format!("{field}: <a>\r\n\r\nText").as_bytes())));
    assert_eq!(["List-Id", "List-Unsubscribe", "Sender"].map(is_bulk), [true, true, false]);
}

/// The sum of the reasons.
fn sum(model: &Model, features: &Features, prior: i32) -> i32 {
    model.reasons(Some(2), features, Points(prior)).iter().map(|one| one.points.0).sum()
}

/// With 330 unknown words.
fn long(features: &Features) -> Features {
    Features::from_hashes(features.hashes().iter().copied().chain(1..=330).collect())
}

#[test]
fn the_prior_confirms_the_model_but_a_hint_does_not_junk_a_letter() {
    let model = model(&receipts_and_scams(1));
    assert_eq!([25, 35].map(|prior| sum(&model, &letter(99, 0), prior)), [UNPROVEN_TENTHS_MAX, 49]);
    assert!(sum(&model, &letter(99, 0), 40) >= 90);
    assert!(sum(&model, &of_kind(2, 99, 0), 50) < 0);
}

#[test]
fn a_long_message_needs_more_proof() {
    let model = model(&receipts_and_scams(1));
    let specific = letter_of_many_topics();
    assert_eq!([&specific, &long(&specific)].map(|one| model.is_proven(None, one, 0)), [true, false]);
}

#[test]
fn without_samples_the_prior_counts_from_three_points_to_seven() {
    assert_eq!([29, 30, 200].map(|prior| sum(&Model::default(), &letter(1, 0), prior)), [0, 30, PRIOR_MAX]);
}

#[test]
fn one_good_sample_cancels_the_prior_of_its_variants() {
    let model = model(&[mark(Some(2), Ham, letter(1, 0))]);
    assert_eq!([letter(1, 0), letter(2, 0)].map(|one| sum(&model, &one, 70)), [0, 70]);
    assert_eq!(model.reasons(Some(1), &letter(1, 0), Points(70)), [Reason::new(Cause::Prior, 70)]);
}

#[test]
fn one_mark_as_spam_does_not_junk_the_next_message_of_a_contact_form() {
    let variant = Features::from_hashes(letter(1, 0).hashes()[10..].to_vec());
    let marked_by = |account| model(&[mark(account, Spam, letter(1, 0))]);
    assert_eq!([Some(2), Some(1), None].map(|account| sum(&marked_by(account), &variant, 45)), [45; 3]);
}

#[test]
fn good_newsletters_tell_nothing_about_lists() {
    let list = |topic, number| Features::from_hashes([bulk(3, topic, number).hashes(), &BULK_FEATURES].concat());
    let mut samples = spam_through(list);
    samples.extend((0..32).map(|number| mark(Some(1), Ham, bulk(4, 1, number))));
    assert_eq!(model(&samples).points(Some(2), &list(99, 0)), Some(UNPROVEN_TENTHS_MAX));
}

#[test]
fn a_line_of_spam_is_known_again_under_another_subject() {
    let line = |subject: &str, text: &str| {
        let header = format!("From: joe@sender.example\r\nMessage-ID: <1@sender.example>\r\nSubject: {subject}");
        Features::of(&Excerpt::of(format!("{header}\r\n\r\n{text}\r\n").as_bytes()))
    };
    let (spam, ham) = ("cheap pills casino bonus winner claim your prize", "minutes agenda meeting budget review");
    let pair =
        |number| [(Spam, spam), (Ham, ham)].map(|(label, text)| mark(None, label, line(&format!("n{number}"), text)));
    let model = model(&(0..60).flat_map(pair).collect::<Vec<_>>());

    assert!(model.points(Some(1), &line("offer", spam)) >= Some(50));
}
