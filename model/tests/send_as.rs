//! Send-as grants, and the mode of the `From` check through founding and upgrades.

use crate::common::Group;
use model::directory::DirectoryCommand;
use model::directory::import::NewAccount;
use model::directory::members::MemberCommand;
use model::directory::registry;
use model::directory::row::{Credentials, NodeFacts, NodeNames};
use model::directory::send_as::{FromCheck, grants, is_granted};
use model::directory::view;
use model::limits::SEND_AS_PER_ACCOUNT_MAX;
use model::{AccountId, Command, FORMAT, GroupId, Imported, NodeId, Refusal, Reply};

const ANN: AccountId = AccountId(1);

fn run(directory: &mut Group, command: DirectoryCommand) -> Reply {
    directory.apply(Command::Directory(command)).reply
}

fn account(address: &str) -> NewAccount {
    let credentials = Credentials::foreign("{PLAIN}x".into());
    let (address, name) = (address.into(), String::new());
    NewAccount { address, name, shard: GroupId(1), credentials, admin: false, aliases: Vec::new() }
}

fn with_ann() -> Group {
    let mut directory = Group::new(GroupId::DIRECTORY);
    run(&mut directory, DirectoryCommand::AddDomain { name: "x".into() });
    run(&mut directory, DirectoryCommand::ImportAccounts { accounts: vec![account("ann@x")] });
    directory
}

fn change(directory: &mut Group, add: &[&str], remove: &[&str]) -> Reply {
    let [add, remove] = [add, remove].map(|grants| grants.iter().map(|grant| grant.to_string()).collect());
    run(directory, DirectoryCommand::SendAs { account: ANN, add, remove })
}

#[test]
fn a_grant_covers_its_address_with_details_or_its_domain_without_subdomains() {
    let mut directory = with_ann();
    assert_eq!(change(&mut directory, &["scan@x", "a+b@x", "@y"], &[]), Reply::Done);
    let granted = |account, address| is_granted(&directory.rows, account, address).unwrap();
    for address in ["scan@x", "scan+2@x", "a+b@x", "any@y"] {
        assert!(granted(ANN, address) && !granted(AccountId(2), address), "{address}");
    }
    for address in ["boss@x", "scan@z", "a@x", "a+c@x", "any@sub.y", "any@yy", "any@y@z"] {
        assert!(!granted(ANN, address), "{address}");
    }
}

#[test]
fn a_refused_change_changes_nothing() {
    let mut directory = with_ann();
    change(&mut directory, &["a@x"], &[]);
    let many: Vec<String> = (0..SEND_AS_PER_ACCOUNT_MAX).map(|n| format!("{n}@x")).collect();
    let many: Vec<&str> = many.iter().map(String::as_str).collect();
    assert_eq!(change(&mut directory, &["b@x"], &["a@x", "c@x"]), Reply::Refused(Refusal::NotFound));
    assert_eq!(change(&mut directory, &many, &[]), Reply::Refused(Refusal::Limit));
    assert_eq!(change(&mut directory, &[&format!("@{}", "d".repeat(256))], &[]), Reply::Refused(Refusal::Limit));
    for invalid in ["", "@", "x", "a@"] {
        assert_eq!(change(&mut directory, &["b@x", invalid], &[]), Reply::Refused(Refusal::Invalid), "{invalid}");
    }
    assert_eq!(grants(&directory.rows, ANN).unwrap(), ["a@x".to_owned()].into());
    assert_eq!(change(&mut directory, &many, &["a@x"]), Reply::Done);
}

#[test]
fn grants_are_removed_with_the_account() {
    let mut directory = with_ann();
    change(&mut directory, &["@y"], &[]);
    run(&mut directory, DirectoryCommand::RemoveAccount { address: "ann@x".into() });
    assert!(grants(&directory.rows, ANN).unwrap().is_empty());
    assert_eq!(change(&mut directory, &["@y"], &[]), Reply::Refused(Refusal::NoAccount));
}

#[test]
fn an_account_is_imported_with_its_grants_or_not_at_all() {
    let mut directory = with_ann();
    let new = |address, grant: &str| (account(address), [grant.to_owned()].into());
    let accounts = vec![new("ann@x", "@y"), new("ben@x", "y"), new("cat@x", "@y")];
    let reply = run(&mut directory, DirectoryCommand::ImportAccountsWithSendAs { accounts, enabled: true });
    let [exists, invalid] = [Refusal::Exists, Refusal::Invalid].map(Imported::Refused);
    assert_eq!(reply, Reply::Imported(vec![exists, invalid, Imported::Made(AccountId(2))]));
    assert_eq!([ANN, AccountId(2)].map(|id| grants(&directory.rows, id).unwrap().len()), [0, 1]);
}

fn upgrade(directory: &mut Group, format: u32) -> FromCheck {
    let facts = NodeFacts { name: "one".into(), key: [1; 32], format, ..NodeFacts::default() };
    for command in [MemberCommand::Announce { node: NodeId(1), facts }, MemberCommand::Activate { format }] {
        assert_eq!(run(directory, DirectoryCommand::Members(command)), Reply::Done);
    }
    FromCheck::read(&directory.rows).unwrap()
}

#[test]
fn only_a_cluster_that_never_had_the_check_starts_by_logging() {
    for (old, mode) in [(2, FromCheck::Log), (6, FromCheck::Log), (7, FromCheck::Enforce), (11, FromCheck::Enforce)] {
        let mut directory = Group::new(GroupId::DIRECTORY);
        assert_eq!(upgrade(&mut directory, old), mode, "before format {old} is raised");
        assert!(directory.rows.rows().keys().all(|key| key[0] != b's'), "earlier releases write no setting");
        assert_eq!(upgrade(&mut directory, FORMAT), mode, "after format {old} is raised");
        let (name, value) = (registry::FROM_CHECK, Some("enforce".to_owned().into()));
        run(&mut directory, DirectoryCommand::SetSetting { name, value });
        assert_eq!(upgrade(&mut directory, FORMAT + 1), FromCheck::Enforce);
    }
}

#[test]
fn only_an_empty_directory_is_founded_at_a_format() {
    let found = MemberCommand::Found { node: NodeId(1), replicas: vec![(GroupId::DIRECTORY, 1)], format: FORMAT };
    let mut new = Group::new(GroupId::DIRECTORY);
    run(&mut new, DirectoryCommand::Members(found.clone()));
    assert_eq!(view::active_format(&new.rows).unwrap(), FORMAT);
    assert_eq!(upgrade(&mut new, FORMAT + 1), FromCheck::Enforce);

    let mut old = Group::new(GroupId::DIRECTORY);
    let row = NodeNames { name: "one".into(), hostname: "one".into(), version: "0".into() };
    run(&mut old, DirectoryCommand::SetNode { node: NodeId(1), row });
    run(&mut old, DirectoryCommand::Members(found));
    assert_eq!(view::active_format(&old.rows).unwrap(), 1);
    assert_eq!(upgrade(&mut old, FORMAT), FromCheck::Log);
}
