//! Expiry and eviction in an account in memory. All of its mail was saved on day 0.

use super::batch::Batch;
use super::eviction;
use super::schedule::{Moment, Schedule};
use crate::limits::expiry::EXAMINED_PER_BATCH_MAX;
use crate::spam::digest::announced::Notice;
use mail_mailbox::sample::Sample;
use model::directory::quota::Usage;
use model::mailbox::email::EmailId;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::row::SpecialUse;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{MailboxCommand, Rules, StoreMode, retained, view};
use model::{BodyHash, Flags, FolderId, Reply, Uid, UidSet};
use protocols_base::retention::{self, Days, Defaults, Selector};
use protocols_jmap::snooze::{self, Snooze};

const DAY_SECONDS: u64 = 86_400;

/// Junk, Trash and the folder News keep mail for 10 days.
fn on_day(day: u64) -> Moment {
    let seconds = 10 * DAY_SECONDS;
    let folders = vec![(Selector::Role(SpecialUse::Trash), seconds), (Selector::Name("News".into()), seconds)];
    let defaults = Defaults { folders, junk_seconds: Some(seconds) };
    Moment { defaults, now: 1_000_000_000_000 + day * DAY_SECONDS * 1000, junk_since: Some(0), ..Moment::default() }
}

fn sample() -> Sample {
    let mut sample = Sample::by(Rules::Format5);
    sample.apply(MailboxCommand::CreateFolder { account: sample.account, name: "News".into(), special_use: None });
    sample
}

fn id(sample: &Sample, name: &str) -> FolderId {
    view::folder_id(sample.rows(), sample.account, name).unwrap().unwrap()
}

fn uids(sample: &Sample, name: &str) -> Vec<Uid> {
    view::states(sample.rows(), sample.account, id(sample, name)).unwrap().iter().map(|state| state.uid).collect()
}

fn mark(sample: &mut Sample, name: &str, (first, last): (Uid, Uid), flags: Flags, keywords: &[&str]) {
    let (account, folder, uids) = (sample.account, id(sample, name), UidSet::range(first, last));
    let (mode, keywords) = (StoreMode::Add, keywords.iter().map(|name| (*name).to_owned()).collect());
    sample.apply(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since: None });
}

fn change(sample: &mut Sample, kind: Kind, change: ObjectChange) {
    let changes = ObjectChanges { kind, if_in_state: None, changes: vec![change] };
    sample.apply(MailboxCommand::Objects { account: sample.account, changes });
}

fn choose(sample: &mut Sample, name: &str, days: Option<Days>) {
    let folder = id(sample, name);
    let choice = retention::change(sample.rows(), sample.account, folder, days).unwrap();
    change(sample, Kind::RETENTION, choice.unwrap());
}

fn remove(sample: &mut Sample, command: Option<MailboxCommand>) {
    if let Some(command) = command {
        sample.apply(command);
    }
}

/// Returns the number of batches that were followed by another.
fn search(sample: &mut Sample, moment: &Moment) -> usize {
    let Schedule { records, due } = Schedule::read(sample.rows(), sample.account, moment).unwrap();
    for record in records {
        sample.apply(record);
    }
    let mut continued = 0;
    for due in due {
        let mut next = Some(0);
        while let Some(start) = next {
            let batch = Batch::read(sample.rows(), sample.account, &due, start, moment).unwrap();
            remove(sample, batch.command);
            next = batch.next;
            continued += usize::from(next.is_some());
        }
    }
    continued
}

fn left_on(sample: &mut Sample, day: u64, name: &str) -> Vec<Uid> {
    search(sample, &on_day(day));
    uids(sample, name)
}

#[test]
fn each_kind_of_folder_spares_its_marks() {
    let sample = &mut sample();
    for name in ["Junk", "Trash", "News"] {
        for number in 1..=8 {
            sample.append(name, &[format!("{name} {number}").as_str()]);
        }
        for (uid, flags) in (1..).zip([Flags::FLAGGED, Flags::ANSWERED, Flags::DRAFT]) {
            mark(sample, name, (uid, uid), flags, &[]);
        }
        for (uid, keyword) in (4..).zip(["$NOTJUNK", "NotJunk", "NonJunk", "$nonjunk", "$Junk"]) {
            mark(sample, name, (uid, uid), Flags::NONE, &[keyword]);
        }
    }
    search(sample, &on_day(1));
    assert_eq!(left_on(sample, 11, "Junk"), [1, 2, 3, 4, 5, 6, 7]);
    assert_eq!((uids(sample, "Trash"), uids(sample, "News")), (vec![1], vec![1, 2, 3]));
}

#[test]
fn an_archive_keeps_all_but_its_trash_unless_it_has_chosen_a_time() {
    let sample = &mut sample();
    for folder in ["Junk", "News", "Trash"] {
        sample.append(folder, &[folder]);
    }
    let archives = std::collections::BTreeSet::from([sample.account]);
    let on_day = |day| Moment { archives: archives.clone(), ..on_day(day) };

    search(sample, &Moment { junk_since: Some(on_day(1).now), ..on_day(1) });
    assert_eq!(retention::choice(sample.rows(), sample.account, id(sample, "Junk")).unwrap(), Some(0));
    search(sample, &on_day(100));
    assert_eq!(["Junk", "News", "Trash"].map(|folder| uids(sample, folder).len()), [1, 1, 0]);

    choose(sample, "Junk", Some(5));
    search(sample, &on_day(100));
    search(sample, &on_day(106));
    assert!(uids(sample, "Junk").is_empty());
}

#[test]
fn the_time_counts_from_when_a_rule_began() {
    let sample = &mut sample();
    let account = sample.account;
    sample.append("Archive", &["old"]);
    search(sample, &on_day(1));
    sample.apply(MailboxCommand::DeleteFolder { account, name: "News".into() });
    sample.apply(MailboxCommand::RenameFolder { account, from: "Archive".into(), to: "News".into() });
    assert_eq!([100, 109].map(|day| left_on(sample, day, "News").len()), [1, 1]);
    choose(sample, "News", Some(2));
    assert_eq!([110, 111, 112].map(|day| left_on(sample, day, "News").len()), [1, 1, 0]);
}

#[test]
fn a_leap_of_the_clock_lets_no_folder_expire() {
    let sample = &mut sample();
    sample.append("News", &["old"]);
    search(sample, &on_day(1));
    let mut leapt = on_day(101);
    leapt.leap = cluster::clock::Leap::between(leapt.now - 100 * DAY_SECONDS * 1000, leapt.now);
    search(sample, &leapt);
    assert_eq!(uids(sample, "News"), [1]);
}

#[test]
fn junk_that_was_kept_by_choice_gets_its_time_when_the_choice_ends() {
    let sample = &mut sample();
    sample.append("Junk", &["kept"]);
    choose(sample, "Junk", Some(0));
    assert_eq!([1, 100].map(|day| left_on(sample, day, "Junk").len()), [1, 1]);
    choose(sample, "Junk", None);
    assert_eq!([101, 110, 111].map(|day| left_on(sample, day, "Junk").len()), [1, 1, 0]);
}

#[test]
fn a_choice_that_is_taken_back_between_two_searches_restarts_the_time() {
    for (name, days) in [("Archive", Some(10)), ("News", None), ("Junk", None)] {
        let sample = &mut sample();
        sample.append(name, &["kept"]);
        if days.is_some() {
            choose(sample, name, days);
        }
        search(sample, &on_day(1));
        choose(sample, name, Some(0));
        choose(sample, name, days);
        assert_eq!([11, 20, 21].map(|day| left_on(sample, day, name).len()), [1, 1, 0], "{name}");
    }
}

#[test]
fn a_choice_ends_with_its_folder() {
    let sample = &mut sample();
    choose(sample, "News", Some(1));
    search(sample, &on_day(1));
    sample.apply(MailboxCommand::DeleteFolder { account: sample.account, name: "News".into() });
    while sample.apply(MailboxCommand::Reap { account: sample.account }) == (Reply::Reaped { more: true }) {}
    search(sample, &on_day(2));
    assert!(retention::choices(sample.rows(), sample.account).unwrap().is_empty());
    let starts = retention::by_folder(sample.rows(), sample.account, Kind::RETENTION_START).unwrap();
    assert_eq!(Vec::from_iter(starts.into_keys()), [id(sample, "Trash")]);
}

#[test]
fn mail_from_before_a_change_of_roles_stays() {
    let sample = &mut sample();
    sample.append("Archive", &["kept for years"]);
    sample.append("Junk", &["in the former Junk"]);
    let (account, special_use) = (sample.account, Some(Some(SpecialUse::Junk)));
    sample.apply(MailboxCommand::ConfigureFolder { account, name: "Archive".into(), special_use, sort_order: None });
    sample.append("Archive", &["new spam"]);
    assert_eq!(["Archive", "Junk"].map(|name| left_on(sample, 100, name)), [[1], [1]]);
}

#[test]
fn a_message_that_is_flagged_after_the_read_stays() {
    // The only copy, one of two, and one that has `\Deleted`.
    for (copy, flags) in [("other", Flags::NONE), ("wanted", Flags::NONE), ("other", Flags::DELETED)] {
        let sample = &mut sample();
        sample.append("Junk", &["wanted", "copied"]);
        sample.append("INBOX", &[copy, "copied"]);
        mark(sample, "Junk", (1, 1), flags, &[]);
        let moment = on_day(11);
        let due = Schedule::read(sample.rows(), sample.account, &moment).unwrap().due.remove(0);
        let outdated = Batch::read(sample.rows(), sample.account, &due, 0, &moment).unwrap().command;
        mark(sample, "Junk", (1, 1), Flags::FLAGGED, &[]);
        remove(sample, outdated);
        assert_eq!((left_on(sample, 11, "Junk"), uids(sample, "INBOX")), (vec![1], vec![1, 2]));
        let states = view::states(sample.rows(), sample.account, id(sample, "Junk")).unwrap();
        assert_eq!(states[0].flags, flags | Flags::FLAGGED);
    }
}

#[test]
fn spared_mail_shields_nothing_and_is_examined_in_parts() {
    let sample = &mut sample();
    for number in 0..EXAMINED_PER_BATCH_MAX + 2 {
        sample.append("Junk", &[number.to_string().as_str()]);
    }
    mark(sample, "Junk", (1, EXAMINED_PER_BATCH_MAX as Uid + 1), Flags::FLAGGED, &[]);
    assert_eq!(search(sample, &on_day(11)), 1);
    assert_eq!(uids(sample, "Junk").len(), EXAMINED_PER_BATCH_MAX + 1);
}

#[test]
fn mail_that_is_snoozed_or_scheduled_stays() {
    let sample = &mut sample();
    sample.append("News", &["snoozed", "scheduled", "sent"]);
    let email = |body: &str| EmailId::of(&BodyHash(*blake3::hash(body.as_bytes()).as_bytes()));
    let action = ObjectAction::Create(Snooze { until: u64::MAX, mailbox: id(sample, "News").0 }.encode());
    change(sample, Kind::SNOOZE, ObjectChange { id: snooze::object_id(email("snoozed")), action });
    for (body, is_scheduled) in [("scheduled", true), ("sent", false)] {
        let value = serde_json::json!({ "emailId": email(body).to_string(), "isScheduled": is_scheduled });
        let action = ObjectAction::Create(value.to_string().into());
        change(sample, Kind::SUBMISSION, ObjectChange { id: body.into(), action });
    }
    search(sample, &on_day(1));
    assert_eq!(left_on(sample, 11, "News"), [1, 2]);
}

#[test]
fn eviction_passes_over_what_is_spared() {
    let sample = &mut sample();
    sample.append("Junk", &["good", "oldest spam", "newer spam"]);
    mark(sample, "Junk", (1, 1), Flags::NONE, &["NonJunk"]);
    let down_to = |sample: &Sample, messages: u64| {
        let used = Usage { bytes: 100, messages: 3 };
        eviction::command(sample.rows(), sample.account, Notice::default(), used, |left| left.messages <= messages)
            .unwrap()
    };
    assert_eq!(down_to(sample, 0), None);
    choose(sample, "Junk", Some(0));
    assert_eq!(down_to(sample, 2), None);
    choose(sample, "Junk", None);
    let command = down_to(sample, 2);
    remove(sample, command);
    assert_eq!(uids(sample, "Junk"), [1, 3]);
}

#[test]
fn only_mail_that_the_digest_alone_keeps_is_held() {
    let sample = &mut sample();
    sample.append("Junk", &["read", "flagged", "unread"]);
    mark(sample, "Junk", (1, 1), Flags::SEEN, &[]);
    mark(sample, "Junk", (2, 2), Flags::FLAGGED, &[]);
    let held = |sample: &Sample, is_on: bool| {
        eviction::held(sample.rows(), sample.account, Notice { is_on, ..Notice::default() }).unwrap()
    };
    assert_eq!([held(sample, true), held(sample, false)], [Usage { bytes: 6, messages: 1 }, Usage::default()]);
    choose(sample, "Junk", Some(0));
    assert_eq!(held(sample, true), Usage::default());
}

#[test]
fn an_undeleted_folder_that_never_expired_still_keeps_its_mail() {
    let (sample, name) = (&mut Sample::by(Rules::Retaining), || "News".to_owned());
    let account = sample.account;
    sample.apply(MailboxCommand::CreateFolder { account, name: name(), special_use: None });
    sample.append("News", &["kept"]);
    search(sample, &on_day(1));
    choose(sample, "News", Some(0));
    assert_eq!(left_on(sample, 100, "News"), [1]);
    sample.apply(MailboxCommand::DeleteFolder { account, name: name() });
    search(sample, &on_day(100));
    while sample.apply(MailboxCommand::Reap { account }) == (Reply::Reaped { more: true }) {}
    let ids = retained::oldest_ids(sample.rows(), 9).unwrap();
    let items = ids.into_iter().map(|id| (id, ThreadKeys::default())).collect();
    sample.apply(MailboxCommand::Undelete { account, source: account, items });
    assert_eq!([101, 110, 111].map(|day| left_on(sample, day, "News").len()), [1, 1, 1]);
}
