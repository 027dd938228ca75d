//! The ledger and what it holds back, on an account in memory.

use super::announced::{Announced, Notice};
use super::ledger::{Junk, Ledger, Sending, unconfirmed_id};
use super::switch::{self, Periods, Removals};
use crate::limits::spam::digest::ENTRIES_MAX;
use mail_mailbox::sample::Sample;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::row::{MessageRow, SpecialUse};
use model::mailbox::{FilingRecipient, LocalRecipient, MailboxCommand, Rules, view};
use model::{BodyHash, BodyRef, Flags, MessageId, Uid, UnixMillis, codec};
use protocols_base::retention::{self, Defaults, Selector};

/// When the messages of a [`Sample`] arrive.
const START: UnixMillis = 1_000_000_000_000;
const DAY: u64 = 24 * 3600 * 1000;
const PERIODS: Periods = Periods { delay_ms: DAY, notice_ms: 7 * DAY, link_ms: 60 * DAY };
const SURE: &str = "sure spam";

/// Junk has [`SURE`] under UID 1, and doubtful messages behind it.
fn sample(doubtful: usize) -> Sample {
    let mut sample = Sample::by(Rules::Format5);
    sample.append("Junk", &[SURE]);
    (0..doubtful).for_each(|number| sample.append("Junk", &[&number.to_string()]));
    sample
}

fn advance(sample: &mut Sample, now: UnixMillis) -> Option<Sending> {
    let (from, account) = (sample.rows(), sample.account);
    let folder = &view::special(from, account, Some(SpecialUse::Junk)).unwrap().unwrap();
    let (junk, (mut ledger, changed)) =
        (Junk { from, account, folder, now }, Ledger::read(from, account, folder).unwrap());
    ledger.settle(&junk, true).unwrap();
    ledger.examine(&junk, &|row: &MessageRow| row.size != SURE.len() as u64).unwrap();
    ledger.begin(&junk, PERIODS, MessageId::new(now, [1; 10])).unwrap();
    sample.apply(ledger.store(account, changed));
    ledger.sending
}

fn deliver(sample: &mut Sample, sending: &Sending) {
    let body = BodyRef { hash: BodyHash(*blake3::hash(b"digest").as_bytes()), size: 6, inline: Some("digest".into()) };
    let recipients = vec![LocalRecipient { account: sample.account, folder: None }];
    sample.apply(MailboxCommand::Deliver { message: sending.id, body, recipients });
}

fn may_go(sample: &Sample, uid: Uid, now: UnixMillis) -> bool {
    may_go_by(sample, uid, Notice { is_on: true, now, ..Notice::default() })
}

fn may_go_by(sample: &Sample, uid: Uid, notice: Notice) -> bool {
    Announced::read(sample.rows(), sample.account, notice).unwrap().may_go(uid, Flags::NONE)
}

#[test]
fn old_doubtful_mail_stays_until_its_digest_has_been_there_for_the_notice() {
    let (mut sample, now) = (sample(1), START + 100 * DAY);
    assert!(!may_go(&sample, 1, now) && !may_go(&sample, 2, now));
    let sending = advance(&mut sample, now).unwrap();
    assert!(may_go(&sample, 1, now) && !may_go(&sample, 2, now + 99 * DAY));
    // The next leader finds the same digest.
    assert_eq!(advance(&mut sample, now + 1).as_ref(), Some(&sending));
    deliver(&mut sample, &sending);
    assert_eq!(advance(&mut sample, now + DAY), None);
    assert!(!may_go(&sample, 2, now + 8 * DAY) && may_go(&sample, 2, now + 8 * DAY + 1));
    assert_eq!(advance(&mut sample, now + 5 * DAY), None);
}

#[test]
fn a_forwarded_digest_counts_only_once_a_target_has_taken_it() {
    let (mut sample, now) = (sample(1), START + 2 * DAY);
    let lost = advance(&mut sample, now).unwrap();
    let again = advance(&mut sample, now + 2 * DAY).unwrap();
    assert!(again.id != lost.id && again.uids == lost.uids && !may_go(&sample, 2, now + 99 * DAY));
    let recipients = vec![FilingRecipient { account: sample.account, copies: Vec::new() }];
    sample.apply(MailboxCommand::File { message: again.id, bodies: Vec::new(), recipients });
    assert_eq!(advance(&mut sample, now + 2 * DAY), None);
    assert!(may_go(&sample, 2, now + 99 * DAY));
}

#[test]
fn the_mail_of_an_unconfirmed_digest_is_listed_once_and_stays() {
    let (mut sample, now, last) = (sample(ENTRIES_MAX + 1), START + 2 * DAY, ENTRIES_MAX as Uid + 2);
    let first = advance(&mut sample, now).unwrap();
    let recipients = vec![FilingRecipient { account: sample.account, copies: Vec::new() }];
    sample.apply(MailboxCommand::File { message: unconfirmed_id(first.id), bodies: Vec::new(), recipients });
    // A local target may still receive it.
    assert_eq!(advance(&mut sample, now + DAY - 1), Some(first));
    assert_eq!(Vec::from_iter(advance(&mut sample, now + DAY).unwrap().uids.iter()), [last]);
    let later = now + 99 * DAY;
    assert!(may_go(&sample, 1, later) && !may_go(&sample, 2, later));
    decline(&mut sample);
    assert!(may_go(&sample, 2, later));
}

#[test]
fn a_digest_that_is_opened_days_later_counts_from_then() {
    let (mut sample, now) = (sample(1), START + 2 * DAY);
    let mark = |sample: &mut Sample, message: MessageId| {
        let recipients = vec![FilingRecipient { account: sample.account, copies: Vec::new() }];
        sample.apply(MailboxCommand::File { message, bodies: Vec::new(), recipients });
    };
    let first = advance(&mut sample, now).unwrap();
    mark(&mut sample, unconfirmed_id(first.id));
    assert!((1..5).all(|days| advance(&mut sample, now + days * DAY).is_none()));
    assert!(!may_go(&sample, 2, now + 99 * DAY));
    mark(&mut sample, first.id);
    assert_eq!(advance(&mut sample, now + 5 * DAY), None);
    assert!(!may_go(&sample, 2, now + 12 * DAY) && may_go(&sample, 2, now + 14 * DAY));
}

#[test]
fn what_does_not_fit_is_kept_for_the_next_day() {
    let (mut sample, now, last) = (sample(ENTRIES_MAX + 1), START + 2 * DAY, ENTRIES_MAX as Uid + 2);
    assert_eq!(advance(&mut sample, START + DAY / 2), None);
    let first = advance(&mut sample, now).unwrap();
    assert_eq!((first.uids.len(), first.more), (ENTRIES_MAX as u64, 1));
    deliver(&mut sample, &first);
    assert_eq!([advance(&mut sample, now), advance(&mut sample, now + DAY - 1)], [None, None]);
    assert!(!may_go(&sample, last, now + 99 * DAY));
    assert_eq!(Vec::from_iter(advance(&mut sample, now + DAY).unwrap().uids.iter()), [last]);
}

#[test]
fn a_wrong_clock_neither_loses_a_digest_nor_holds_mail_for_years() {
    let (mut sample, now, wrong) = (sample(1), START + 2 * DAY, START + 999 * DAY);
    let abandoned = advance(&mut sample, wrong).unwrap();
    let sending = advance(&mut sample, now).unwrap();
    assert!(sending.id != abandoned.id && sending.uids == abandoned.uids);
    deliver(&mut sample, &sending);
    assert_eq!([advance(&mut sample, wrong), advance(&mut sample, now)], [None, None]);
    assert!(!may_go(&sample, 2, now + DAY) && may_go(&sample, 2, now + 8 * DAY));
}

#[test]
fn nothing_is_held_once_it_is_read_or_the_digest_is_off() {
    let mut sample = sample(1);
    let read = |sample: &Sample, notice| Announced::read(sample.rows(), sample.account, notice).unwrap();
    assert!(read(&sample, Notice::default()).may_go(2, Flags::NONE));
    let on = Notice { is_on: true, ..Notice::default() };
    assert!(read(&sample, on).may_go(2, Flags::SEEN) && !may_go(&sample, 2, START));
    decline(&mut sample);
    assert!(may_go(&sample, 2, START));
}

fn decline(sample: &mut Sample) {
    let action = ObjectAction::Create(codec::encode(&false).into());
    let changes = vec![ObjectChange { id: switch::ID.to_vec(), action }];
    let changes = ObjectChanges { kind: Kind::SETTINGS, if_in_state: None, changes };
    sample.apply(MailboxCommand::Objects { account: sample.account, changes });
}

#[test]
fn the_named_date_holds_after_digests_are_switched_off() {
    let (mut sample, now) = (sample(1), START + 2 * DAY);
    let off = |now| Notice { now, ..Notice::default() };
    let sending = advance(&mut sample, now).unwrap();
    deliver(&mut sample, &sending);
    assert!(!may_go_by(&sample, 2, off(now + 7 * DAY)) && may_go_by(&sample, 2, off(now + 99 * DAY)));
    advance(&mut sample, now);
    assert!(!may_go_by(&sample, 2, off(now + 7 * DAY)) && may_go_by(&sample, 2, off(now + 8 * DAY)));
    decline(&mut sample);
    assert!(!may_go(&sample, 2, now + 7 * DAY) && may_go(&sample, 2, now + 8 * DAY));
}

#[test]
fn a_disabled_account_keeps_listed_mail_and_gets_it_listed_again() {
    let (mut sample, now, later) = (sample(1), START + 2 * DAY, START + 99 * DAY);
    let first = advance(&mut sample, now).unwrap();
    deliver(&mut sample, &first);
    advance(&mut sample, now);
    let disabled = Notice { is_on: true, now: later, is_disabled: true, ..Notice::default() };
    assert!(may_go(&sample, 2, later) && !may_go_by(&sample, 2, disabled));

    let account = sample.account;
    let junk = view::special(sample.rows(), account, Some(SpecialUse::Junk)).unwrap().unwrap();
    let (mut ledger, changed) = Ledger::read(sample.rows(), account, &junk).unwrap();
    ledger.start_over(&junk);
    sample.apply(ledger.store(account, changed));
    assert!(!may_go(&sample, 2, later));
    assert_eq!(advance(&mut sample, later).unwrap().uids, first.uids);
    // Sure spam still goes.
    assert!(may_go_by(&sample, 1, disabled));
}

#[test]
fn mail_is_listed_again_when_forwarding_begins_changes_or_ends() {
    let (mut sample, now, later) = (sample(1), START + 2 * DAY, START + 99 * DAY);
    let reroute = |sample: &mut Sample, route: u64| {
        let account = sample.account;
        let junk = view::special(sample.rows(), account, Some(SpecialUse::Junk)).unwrap().unwrap();
        let (mut ledger, changed) = Ledger::read(sample.rows(), account, &junk).unwrap();
        ledger.reroute(&junk, route);
        sample.apply(ledger.store(account, changed));
    };
    for (days, route) in [(0, 1), (2, 3), (4, 0)] {
        let sending = advance(&mut sample, now + days * DAY).unwrap();
        assert_eq!(Vec::from_iter(sending.uids.iter()), [2]);
        deliver(&mut sample, &sending);
        advance(&mut sample, now + days * DAY);
        assert!(may_go(&sample, 2, later));
        reroute(&mut sample, route);
        assert!(!may_go(&sample, 2, later));
    }
}

#[test]
fn mail_that_is_also_in_an_ordinary_folder_is_not_listed() {
    let mut sample = sample(3);
    sample.append("INBOX", &["0"]);
    sample.append("Trash", &["1"]);
    assert_eq!(advance(&mut sample, START + DAY / 2), None);
    sample.append("INBOX", &["2"]);
    assert_eq!(Vec::from_iter(advance(&mut sample, START + 2 * DAY).unwrap().uids.iter()), [3]);
}

#[test]
fn the_digest_runs_whenever_junk_can_lose_mail_although_the_filter_is_off() {
    // The site's rule, `junk-retention` and the owner's choice in days, a quota, and the resulting notice in days.
    for (site, eviction, choice, has_quota, notice) in [
        (None, 30, None, false, None),
        (None, 0, None, true, None),
        (None, 30, None, true, Some(7)),
        (Some(4), 0, None, false, Some(2)),
        (None, 0, Some(2), false, Some(1)),
        (Some(4), 30, Some(0), true, None),
    ] {
        let mut sample = sample(0);
        let (account, seconds) = (sample.account, |days: u64| days * DAY / 1000);
        let junk = view::folder_id(sample.rows(), account, "Junk").unwrap().unwrap();
        let changes = Vec::from_iter(retention::change(sample.rows(), account, junk, choice).unwrap());
        let changes = ObjectChanges { kind: Kind::RETENTION, if_in_state: None, changes };
        sample.apply(MailboxCommand::Objects { account, changes });
        let folders = Vec::from_iter(site.map(|days| (Selector::Role(SpecialUse::Junk), seconds(days))));
        let defaults = Defaults { folders, junk_seconds: None };
        let removals = Removals { defaults, eviction_seconds: seconds(eviction) };
        let found = removals.threatened(sample.rows(), account, || Ok(has_quota)).unwrap();
        assert_eq!(found.map(|(_, periods)| periods.notice_ms / DAY), notice, "{site:?} {eviction} {choice:?}");
    }
}
