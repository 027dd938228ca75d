//! Audit records and roles.

use crate::common::{ANN, Group, LOG_START_MS};
use model::audit::{self, Record, Row, Subjects};
use model::directory::roles::{self, Role};
use model::directory::row::Credentials;
use model::directory::{DirectoryCommand, view};
use model::limits::AUDIT_RETENTION_MS;
use model::{AccountId, Command, Entry, GroupId, OperationId, Refusal, Reply};

pub fn record(number: u8) -> Record {
    Record {
        id: OperationId::new(LOG_START_MS + u64::from(number), [0; 10]),
        actor: "ann@x".into(),
        interface: "api".into(),
        peer: Some("192.0.2.1".into()),
        node: "one".into(),
        action: "domain add x".into(),
        domain: Some("x".into()),
        opened: Some(ANN),
        idempotency_key: Some([number; 16]),
        is_unfinished: false,
    }
}

pub fn subjects() -> Subjects {
    Subjects { domains: vec!["x".into(), "y".into()], is_password_link: true }
}

fn records(rows: Vec<Row>) -> Vec<Record> {
    rows.into_iter().map(|row| row.record).collect()
}

pub fn add_domain(name: &str, record: Record) -> Command {
    Command::Audited(record.into(), Some(Command::Directory(DirectoryCommand::AddDomain { name: name.into() }).into()))
}

#[test]
fn only_changes_that_happen_are_recorded_and_a_key_works_once() {
    let mut directory = Group::new(GroupId::DIRECTORY);
    let retry = Record { idempotency_key: record(1).idempotency_key, ..record(3) };
    let log = [("x", record(1)), ("x", record(2)), ("y", retry), ("z", record(4))];
    assert_eq!(
        log.map(|(name, record)| directory.apply(add_domain(name, record)).reply),
        [Reply::Done, Reply::Refused(Refusal::Exists), Reply::Refused(Refusal::Used), Reply::Done]
    );
    let rows = &directory.rows;
    assert_eq!(view::domain(rows, "y").unwrap(), None);
    assert_eq!(records(audit::list(rows, None, 9).unwrap()), [record(4), record(1)]);
    assert_eq!(records(audit::list(rows, Some(record(4).id), 9).unwrap()), [record(1)]);
    assert_eq!(records(audit::openings(rows, ANN, 1).unwrap()), [record(4)]);
    assert_eq!(records(audit::openings(rows, AccountId(8), 1).unwrap()), []);
}

#[test]
fn records_with_and_without_subjects_share_a_log() {
    let mut directory = Group::new(GroupId::DIRECTORY);
    let old = Row { record: record(1), subjects: None };
    let new = Row { record: record(2), subjects: Some(subjects()) };
    directory.apply(Command::audited(old.clone(), None));
    directory.apply(Command::audited(
        new.clone(),
        Some(Command::Directory(DirectoryCommand::AddDomain { name: "x".into() })),
    ));
    assert!(view::domain(&directory.rows, "x").unwrap().is_some());
    assert_eq!(audit::openings(&directory.rows, ANN, 9).unwrap(), [new, old]);
}

#[test]
fn a_finished_record_stays_finished() {
    let mut directory = Group::new(GroupId::DIRECTORY);
    for is_unfinished in [true, false, true] {
        directory.apply(Command::Audited(Record { is_unfinished, ..record(1) }.into(), None));
    }
    assert_eq!(records(audit::list(&directory.rows, None, 9).unwrap()), [record(1)]);
}

#[test]
fn an_expired_record_leaves_no_row() {
    let mut directory = Group::new(GroupId::DIRECTORY);
    directory.apply(add_domain("x", record(1)));
    directory.apply(add_domain("y", record(5)));
    let entry = directory.entry(add_domain("z", record(6)));
    directory.apply_entry(&Entry { proposed_at: LOG_START_MS + 3 + AUDIT_RETENTION_MS, ..entry });
    assert_eq!(records(audit::list(&directory.rows, None, 9).unwrap()), [record(6), record(5)]);
    assert_eq!(directory.rows.rows().keys().filter(|key| b"#$&".contains(&key[0])).count(), 6);
}

#[test]
fn a_role_replaces_the_last_and_ends_with_its_account() {
    let (mut directory, account) = (Group::new(GroupId::DIRECTORY), AccountId(1));
    directory.apply(add_domain("x", record(1)));
    let mut role_after = |command| {
        directory.apply(Command::Directory(command));
        roles::of(&directory.rows, account).unwrap()
    };
    let (address, credentials) = ("ann@x".to_owned(), Credentials::foreign(String::new()));
    let add = DirectoryCommand::AddAccount { address: address.clone(), shard: GroupId(1), credentials, admin: true };
    assert_eq!(role_after(add), Some(Role::Admin));
    for role in [Some(Role::HelpDesk), Some(Role::Admin), None, Some(Role::DomainAdmin(vec!["x".into()]))] {
        assert_eq!(role_after(DirectoryCommand::SetRole { account, role: role.clone() }), role);
    }
    assert_eq!(role_after(DirectoryCommand::RetireAccount { address }), None);
}
