//! The spam filter's rows: replacement, bounds, fair eviction, and removal with their owner.

use crate::common::Group;
use model::directory::DirectoryCommand;
use model::directory::row::Credentials;
use model::directory::spam::Label::{Ham, Spam};
use model::directory::spam::Origin::{Correction, Kept};
use model::directory::spam::{self, AddressHash, Label, Listing, MessageKey, Origin, Sample, Scope, SpamCommand};
use model::limits::*;
use model::{AccountId, Command, GroupId, Refusal, Reply};
use std::ops::Range;

const ANN: AccountId = AccountId(1);
const BEN: AccountId = AccountId(2);
const SENDER: AddressHash = AddressHash(7);

fn directory() -> Group {
    let mut directory = Group::new(GroupId::DIRECTORY);
    for name in ["x", "xy"] {
        directory.apply(Command::Directory(DirectoryCommand::AddDomain { name: name.into() }));
    }
    for address in ["ann@xy", "ben@xy"].map(String::from) {
        let credentials = Credentials::foreign("{PLAIN}x".into());
        let add = DirectoryCommand::AddAccount { address, shard: GroupId(1), credentials, admin: false };
        directory.apply(Command::Directory(add));
    }
    directory
}

fn run(directory: &mut Group, command: SpamCommand) -> Reply {
    let outcome = directory.apply(Command::Directory(DirectoryCommand::Spam(command)));
    assert_eq!(outcome.changes, [], "no watcher of the directory wakes");
    outcome.reply
}

fn key(number: u64) -> MessageKey {
    MessageKey(u128::from(number).to_le_bytes())
}

fn sample(account: AccountId, number: u64, label: Label, origin: Origin) -> Sample {
    let (account, message) = (Some(account), key(number));
    Sample { account, message, label, origin, sender: Some(SENDER), features_version: 1, features: vec![1] }
}

fn learn(directory: &mut Group, account: AccountId, numbers: Range<u64>, label: Label, origin: Origin) -> u64 {
    let samples: Vec<_> = numbers.map(|number| sample(account, number, label, origin)).collect();
    let store = |samples: &[Sample]| match run(directory, SpamCommand::Learn { samples: samples.to_vec() }) {
        Reply::Counted { messages } => messages,
        other => panic!("{other:?}"),
    };
    samples.chunks(SPAM_SAMPLES_PER_ENTRY_MAX).map(store).sum()
}

fn label(directory: &Group, account: AccountId, number: u64) -> Option<Label> {
    spam::learned(&directory.rows, Some(account), key(number)).unwrap().map(|learned| learned.label)
}

fn set(directory: &mut Group, scope: &Scope, sender: &str, listing: Option<Listing>) -> Reply {
    run(directory, SpamCommand::SetListing { scope: scope.clone(), sender: sender.into(), listing })
}

fn keys(directory: &Group) -> Vec<&[u8]> {
    directory.rows.rows().keys().map(Vec::as_slice).filter(|key| key.starts_with(b"+")).collect()
}

#[test]
fn a_correction_replaces_any_label_and_can_be_taken_back() {
    let mut directory = directory();
    for (given, origin, stored, expected, mark) in [
        (Ham, Kept, 1, Ham, None),
        (Ham, Kept, 0, Ham, None),
        (Spam, Correction, 1, Spam, Some(Spam)),
        (Ham, Kept, 0, Spam, Some(Spam)),
        (Spam, Correction, 0, Spam, Some(Spam)),
        (Ham, Correction, 1, Ham, Some(Ham)),
    ] {
        assert_eq!(learn(&mut directory, ANN, 0..1, given, origin), stored);
        assert_eq!(label(&directory, ANN, 0), Some(expected));
        assert_eq!([ANN, BEN].map(|account| spam::marked(&directory.rows, account, SENDER).unwrap()), [mark, None]);
    }
    let forget = SpamCommand::Forget { account: Some(ANN), messages: vec![key(0), key(1)] };
    assert_eq!(run(&mut directory, forget), Reply::Counted { messages: 1 });
    assert_eq!(keys(&directory), [b"+t"]);
}

#[test]
fn a_flood_evicts_only_its_own_samples_and_corrections_last() {
    let mut directory = directory();
    learn(&mut directory, BEN, 0..1_000, Ham, Kept);
    learn(&mut directory, ANN, 0..1, Ham, Correction);
    learn(&mut directory, ANN, 1..6_000, Ham, Kept);
    assert_eq!(spam::pools(&directory.rows).unwrap()[0].samples, SPAM_SAMPLES_PER_POOL_MAX);
    learn(&mut directory, ANN, 6_000..12_000, Spam, Correction);
    let sizes: Vec<u64> = spam::pools(&directory.rows).unwrap().iter().map(|pool| pool.samples).collect();
    assert_eq!(sizes, [4_375, 4_625, 1_000]);
    assert_eq!(spam::totals(&directory.rows).unwrap().stored(), SPAM_SAMPLES_MAX);
    assert_eq!(spam::samples_after(&directory.rows, 0, usize::MAX).unwrap().len() as u64, SPAM_SAMPLES_MAX);
    assert_eq!([0, 1, 5_999].map(|number| label(&directory, ANN, number)), [Some(Ham), None, Some(Ham)]);
}

#[test]
fn rows_go_with_their_account_or_domain_and_do_not_come_back() {
    let mut directory = directory();
    let scopes = [Scope::Cluster, Scope::Domain("xy".into()), Scope::Account(BEN)];
    for scope in &scopes {
        set(&mut directory, scope, "a@z", Some(Listing::Allow));
    }
    learn(&mut directory, BEN, 0..3, Spam, Correction);
    let before = keys(&directory).concat();
    let fill = |directory: &mut Group| {
        learn(directory, ANN, 0..3, Spam, Correction);
        learn(directory, ANN, 3..6, Ham, Kept);
        run(directory, SpamCommand::AddCorrespondents { account: ANN, addresses: vec![SENDER] });
        [Scope::Account(ANN), Scope::Domain("x".into())].map(|scope| set(directory, &scope, "z", Some(Listing::Block)))
    };
    assert_eq!(fill(&mut directory), [Reply::Done, Reply::Done]);
    directory.apply(Command::Directory(DirectoryCommand::RetireAccount { address: "ann@xy".into() }));
    directory.apply(Command::Directory(DirectoryCommand::RemoveDomain { name: "x".into() }));
    assert_eq!(fill(&mut directory), [Refusal::NotFound; 2].map(Reply::Refused));
    assert_eq!(keys(&directory).concat(), before);
    assert_eq!(
        spam::all_lists(&directory.rows).unwrap(),
        scopes.map(|scope| (scope, "a@z".to_owned(), Listing::Allow))
    );
}

#[test]
fn the_oldest_correspondents_make_room() {
    let mut directory = directory();
    let all: Vec<_> = (0..=SENDER_BUCKETS * SENDERS_PER_BUCKET_MAX as u64).map(AddressHash).collect();
    for addresses in all.chunks(CORRESPONDENTS_PER_ENTRY_MAX) {
        run(&mut directory, SpamCommand::AddCorrespondents { account: ANN, addresses: addresses.to_vec() });
    }
    let gone = all.into_iter().filter(|address| !spam::is_correspondent(&directory.rows, ANN, *address).unwrap());
    assert_eq!(gone.collect::<Vec<_>>(), [AddressHash(0)]);
}

#[test]
fn entries_and_lists_beyond_their_bounds_are_refused() {
    let (mut directory, usual, scope) = (directory(), sample(ANN, 0, Ham, Kept), Scope::Account(ANN));
    let long = Sample { features: vec![0; SPAM_FEATURES_MAX + 1], ..usual.clone() };
    for samples in [vec![usual.clone(), long], vec![usual; SPAM_SAMPLES_PER_ENTRY_MAX + 1]] {
        assert_eq!(run(&mut directory, SpamCommand::Learn { samples }), Reply::Refused(Refusal::Limit));
    }
    assert!(keys(&directory).is_empty());
    for number in 0..scope.entries_max() {
        assert_eq!(set(&mut directory, &scope, &number.to_string(), Some(Listing::Block)), Reply::Done);
    }
    assert_eq!(set(&mut directory, &scope, "more", Some(Listing::Block)), Reply::Refused(Refusal::Limit));
    assert_eq!(set(&mut directory, &scope, "more", None), Reply::Refused(Refusal::NotFound));
    assert_eq!(set(&mut directory, &scope, "0", Some(Listing::Allow)), Reply::Done);
}
