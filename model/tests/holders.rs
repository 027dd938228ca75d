//! The former holders of addresses, and the accounts that continue removed ones.

use crate::common::{Group, LOG_START_MS};
use model::directory::DirectoryCommand::{self, *};
use model::directory::holders;
use model::directory::recovery::FORMAT_COUNTER;
use model::directory::row::{Credentials, key};
use model::{AccountId, Command, GroupId, Reply, Txn};

const ANN: AccountId = AccountId(1);
const BOB: AccountId = AccountId(2);

struct Directory(Group);

impl Directory {
    fn at_format(format: u64) -> Directory {
        let mut directory = Directory(Group::new(GroupId::DIRECTORY));
        directory.0.rows.put(&key::counter(FORMAT_COUNTER), &format.to_be_bytes());
        directory.run([AddDomain { name: "x".into() }, add("ann@x"), add("bob@x")]);
        directory
    }

    #[track_caller]
    fn run(&mut self, commands: impl IntoIterator<Item = DirectoryCommand>) {
        for command in commands {
            let reply = self.0.apply(Command::Directory(command)).reply;
            assert!(!matches!(reply, Reply::Refused(_)), "{reply:?}");
        }
    }

    /// The time of the next entry.
    fn now(&self) -> u64 {
        self.0.entry(Command::Noop).proposed_at
    }

    fn former(&self, address: &str, since: u64) -> Vec<AccountId> {
        holders::former(&self.0.rows, address, &(since..self.now())).unwrap()
    }

    fn living(&self, account: AccountId) -> Option<AccountId> {
        holders::living(&self.0.rows, account).unwrap().map(|(account, _)| account)
    }

    /// Whether `new` now continues `old`.
    fn restore(&mut self, address: &str, old: AccountId, new: AccountId) -> bool {
        let link = holders::continuation(&self.0.rows, address, old, new).unwrap();
        self.run(link.clone());
        link.is_some()
    }
}

fn add(address: &str) -> DirectoryCommand {
    let credentials = Credentials::foreign("{PLAIN}x".into());
    AddAccount { address: address.into(), shard: GroupId(1), credentials, admin: false }
}

fn remove(address: &str) -> DirectoryCommand {
    RemoveAccount { address: address.into() }
}

fn rename(old: &str, new: &str) -> DirectoryCommand {
    RenameAccount { old: old.into(), new: new.into() }
}

fn remove_alias(address: &str) -> DirectoryCommand {
    RemoveAlias { address: address.into() }
}

#[test]
fn losses_are_listed_by_address_and_period_the_earliest_first() {
    let mut directory = Directory::at_format(19);
    directory.run([remove("bob@x")]);
    let between = directory.now();
    directory.run([rename("ann@x", "bob@x"), RetireAccount { address: "bob@x".into() }]);
    assert_eq!(directory.former("bob@x", LOG_START_MS), [BOB, ANN]);
    assert_eq!(directory.former("bob@x", between), [ANN]);
    assert_eq!(holders::former(&directory.0.rows, "bob@x", &(0..between)).unwrap(), [BOB]);
    assert_eq!(directory.former("ann@x", LOG_START_MS), [ANN]);
    // A clock that was ahead has accepted the message.
    assert!(directory.former("bob@x", u64::MAX).is_empty());
}

#[test]
fn no_loss_is_recorded_while_an_earlier_release_may_apply_the_log() {
    let mut directory = Directory::at_format(18);
    directory.run([remove("bob@x"), rename("ann@x", "lee@x"), remove_alias("ann@x")]);
    assert!(directory.former("ann@x", 0).is_empty() && directory.former("bob@x", 0).is_empty());
}

#[test]
fn a_renamed_account_loses_its_old_address_again_with_the_alias() {
    let mut directory = Directory::at_format(19);
    directory.run([rename("ann@x", "lee@x")]);
    let renamed = directory.now();
    directory.run([remove_alias("ann@x")]);
    assert_eq!(directory.former("ann@x", renamed), [ANN]);
}

#[test]
fn an_alias_that_was_given_to_another_account_is_no_loss_of_its_first_owner() {
    for removal in [None, Some(remove("lee@x"))] {
        let mut directory = Directory::at_format(19);
        directory.run([rename("ann@x", "lee@x"), SetAlias { address: "ann@x".into(), targets: vec!["bob@x".into()] }]);
        directory.run(removal);
        let given = directory.now();
        directory.run([rename("bob@x", "ann@x")]);
        assert!(directory.former("ann@x", given).is_empty());
    }
}

#[test]
fn only_an_account_at_its_address_continues_a_removed_one_and_only_once() {
    let mut directory = Directory::at_format(19);
    let [second, third, fourth] = [3, 4, 5].map(AccountId);
    directory.run([remove("ann@x"), add("ann@x")]);
    assert!(!directory.restore("bob@x", ANN, BOB));
    assert!(!directory.restore("ann@x", ANN, third));
    assert_eq!(directory.living(ANN), None);
    assert!(directory.restore("ann@x", ANN, second));
    directory.run([remove("ann@x"), add("ann@x")]);
    assert_eq!(directory.living(ANN), None);
    assert!(directory.restore("ann@x", second, third));
    directory.run([rename("ann@x", "lee@x"), remove_alias("ann@x"), add("ann@x")]);
    assert!(!directory.restore("ann@x", ANN, fourth));
    assert!(!directory.restore("ann@x", third, fourth));
    assert_eq!(directory.living(ANN), Some(third));
}
