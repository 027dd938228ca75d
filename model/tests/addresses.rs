//! Renaming, forwarding, lists and domain aliases, by where addresses lead afterwards; password links; swapped settings.

use crate::common::Group;
use model::directory::DirectoryCommand::{self, *};
use model::directory::aliases::{self, Senders};
use model::directory::forward::Forward;
use model::directory::password_link::PasswordLink;
use model::directory::registry::{self, SettingKey};
use model::directory::rename::Referrer;
use model::directory::row::Credentials;
use model::directory::row::key;
use model::directory::settings::Swap;
use model::directory::view::{self, Target};
use model::txn::Txn as _;
use model::{AccountId, Command, GroupId, Refusal, Reply};

const ANN: AccountId = AccountId(1);
const BOB: AccountId = AccountId(2);

struct Directory(Group);

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

fn credentials() -> Credentials {
    Credentials::foreign("{PLAIN}x".into())
}

impl Directory {
    fn new() -> Directory {
        let mut directory = Directory(Group::new(GroupId::DIRECTORY));
        words("x y z").into_iter().for_each(|name| directory.run(AddDomain { name }));
        for address in words("ann@x bob@x") {
            directory.run(AddAccount { address, shard: GroupId(1), credentials: credentials(), admin: false });
        }
        directory
    }

    fn refusal(&mut self, command: DirectoryCommand) -> Option<Refusal> {
        if let Reply::Refused(refusal) = self.0.apply(Command::Directory(command)).reply { Some(refusal) } else { None }
    }

    #[track_caller]
    fn run(&mut self, command: DirectoryCommand) {
        assert_eq!(self.refusal(command), None);
    }

    fn alias(&mut self, address: &str, targets: &str) {
        self.run(SetAlias { address: address.into(), targets: words(targets) });
    }

    fn forward(&mut self, account: AccountId, targets: &str, keeps_copy: bool) {
        self.run(SetForward { account, forward: Some(Forward { targets: words(targets), keeps_copy }) });
    }

    fn reaches(&self, address: &str) -> String {
        let shown = |target| match target {
            Target::Account { address, folder: Some(folder), .. } => format!("{address}/{folder}"),
            other => other.address().to_owned(),
        };
        match view::expand(&self.0.rows, address).unwrap() {
            Ok(found) => found.targets.into_iter().map(shown).collect::<Vec<_>>().join(" "),
            Err(reason) => format!("{reason:?}"),
        }
    }
}

fn rename(old: &str, new: &str) -> DirectoryCommand {
    RenameAccount { old: old.into(), new: new.into() }
}

#[test]
fn a_renamed_account_keeps_its_mail_and_takes_nobody_elses() {
    let mut directory = Directory::new();
    directory.alias("all@x", "ann+Work@x bob@x");
    for (new, refusal) in [("bob@x", Refusal::Exists), ("all@x", Refusal::Exists), ("ann@far", Refusal::NotFound)] {
        assert_eq!(directory.refusal(rename("ann@x", new)), Some(refusal));
    }
    for (old, new) in [("ann@x", "berg@y"), ("berg@y", "ann@x"), ("ann@x", "berg@y")] {
        directory.run(rename(old, new));
        assert_eq!(directory.reaches(&old.replace('@', "+shop@")), format!("{new}/shop"));
    }
    let update = UpdateReferrer { referrer: Referrer::Alias("all@x".into()), old: "ann@x".into() };
    directory.run(update.clone());
    directory.alias("ann@x", "bob@x");
    assert_eq!(directory.reaches("all@x"), "berg@y/Work bob@x");
    assert_eq!(directory.reaches("ann+shop@x"), "bob@x/shop");
    assert_eq!(directory.refusal(update), Some(Refusal::Stale));
}

#[test]
fn forwarding_loses_no_mail_and_gives_no_claim_to_the_address() {
    let mut directory = Directory::new();
    directory.forward(ANN, "bob@x a@far", true);
    assert_eq!(directory.reaches("ann+w@x"), "ann@x/w bob@x a@far");
    directory.forward(ANN, "bob@x", false);
    assert_eq!(directory.reaches("ann@x"), "bob@x");
    let owners = view::resolve(&directory.0.rows, "ann@x").unwrap().unwrap();
    assert!(matches!(owners[..], [Target::Account { account: ANN, .. }]));
    directory.forward(BOB, "ann@x", false);
    assert_eq!(directory.reaches("ann@x"), "ann@x");
    directory.run(RemoveAccount { address: "bob@x".into() });
    assert_eq!(directory.reaches("ann@x"), "ann@x");
}

#[test]
fn the_first_restricted_list_on_each_path_decides() {
    let mut directory = Directory::new();
    for (alias, targets) in
        [("inner@x", "ann@x"), ("outer@x", "inner@x"), ("open@x", "outer@x"), ("both@x", "outer@x inner@x")]
    {
        directory.alias(alias, targets);
    }
    for address in words("inner@x outer@x") {
        directory.run(RestrictAlias { address, senders: Some(Senders::default()) });
    }
    directory.run(SetDomainAlias { domain: "y".into(), target: Some("x".into()) });
    directory.forward(BOB, "inner@x", true);
    for (address, lists) in
        [("open@x", "outer@x"), ("inner+a@y", "inner@x"), ("both@x", "inner@x outer@x"), ("bob@x", "")]
    {
        assert_eq!(Vec::from_iter(view::expand(&directory.0.rows, address).unwrap().unwrap().restricted), words(lists));
    }
}

#[test]
fn lists_that_all_contain_each_other_are_resolved() {
    let mut directory = Directory::new();
    let lists: String = (0..20).map(|number| format!("l{number}@x ")).collect();
    words(&lists).iter().for_each(|list| directory.alias(list, &lists));
    assert_eq!(directory.reaches("l0@x"), "Loop");
    directory.run(ChangeMembers { address: "l7@x".into(), add: words("ann@x"), remove: words("l3@x") });
    assert_eq!(directory.reaches("l0@x"), "ann@x");
}

#[test]
fn a_domain_alias_has_its_own_addresses_first_and_forms_no_chain() {
    let mut directory = Directory::new();
    let alias = |domain: &str, target: &str| SetDomainAlias { domain: domain.into(), target: Some(target.into()) };
    directory.run(alias("y", "x"));
    directory.alias("bob@y", "b@far");
    assert_eq!(["ann+w@y", "bob@y", "eve@y"].map(|to| directory.reaches(to)), ["ann@x/w", "b@far", "Unknown"]);
    directory.run(SetCatchAll { domain: "x".into(), target: Some("bob@x".into()) });
    assert_eq!(directory.reaches("eve@y"), "bob@x");
    for chain in [alias("z", "y"), alias("x", "z"), alias("z", "z")] {
        assert_eq!(directory.refusal(chain), Some(Refusal::Cannot));
    }
    directory.run(alias("y", "z"));
    assert_eq!(directory.refusal(RemoveDomain { name: "z".into() }), Some(Refusal::Cannot));
}

#[test]
fn the_catch_all_does_not_replace_a_removed_member() {
    let mut directory = Directory::new();
    directory.0.rows.put(&key::counter("format"), &19_u64.to_be_bytes());
    directory.run(SetCatchAll { domain: "x".into(), target: Some("all@far".into()) });
    directory.run(SetDomainAlias { domain: "y".into(), target: Some("x".into()) });
    directory.alias("inner@x", "ann@x");
    directory.alias("hr@x", "ann@x bob@x bob+w@y inner@x");
    directory.alias("gone@x", "bob@x");
    directory.alias("meant@x", "never@x");
    directory.forward(ANN, "bob@x", false);
    let listed = words("@far ann@x bob@x").into_iter().collect();
    directory.run(RestrictAlias { address: "hr@x".into(), senders: Some(Senders { listed, ..Senders::default() }) });
    directory.run(RemoveAccount { address: "bob@x".into() });
    directory.run(RemoveAlias { address: "inner@x".into() });
    assert_eq!(["hr@x", "ann@x", "gone@x"].map(|to| directory.reaches(to)), ["ann@x", "ann@x", "Unknown"]);
    assert_eq!(["bob@x", "inner@x", "meant@x"].map(|to| directory.reaches(to)), ["all@far"; 3]);
    let senders = aliases::senders_in_force(&directory.0.rows, "hr@x").unwrap().unwrap();
    assert_eq!(Vec::from_iter(senders.listed), words("@far ann@x"));
    directory.alias("bob@x", "b@far");
    assert_eq!(directory.reaches("gone@x"), "b@far");
}

#[test]
fn a_sub_address_passes_through_aliases_to_local_accounts_without_their_own() {
    let mut directory = Directory::new();
    directory.alias("inner@x", "ann@x bob+own@x a@far");
    directory.alias("outer@x", "inner@x");
    directory.alias("two@x", "inner+a@x inner+b@x");
    assert_eq!(directory.reaches("outer+w@x"), "ann@x/w bob@x/own a@far");
    assert_eq!(directory.reaches("two+w@x"), "ann@x/a ann@x/b bob@x/own a@far");
    directory.alias("ann+taken@x", "b@far");
    assert_eq!(directory.reaches("outer+taken@x"), "ann@x bob@x/own a@far");
    directory.run(SetCatchAll { domain: "x".into(), target: Some("ann@x".into()) });
    assert_eq!(directory.reaches("nobody+w@x"), "ann@x");
}

#[test]
fn a_password_link_works_once_and_in_time() {
    let mut directory = Directory::new();
    let set = |expires_at| SetPasswordLink { account: ANN, link: Some(PasswordLink { hash: [1; 32], expires_at }) };
    let redeem = |account, byte| RedeemPasswordLink { account, hash: [byte; 32], credentials: credentials() };
    directory.run(set(u64::MAX));
    let tries = [redeem(BOB, 1), redeem(ANN, 2), redeem(ANN, 1), redeem(ANN, 1), set(1), redeem(ANN, 1)];
    assert_eq!(tries.map(|command| directory.refusal(command).is_none()), [false, false, true, false, true, false]);
}

#[test]
fn settings_are_swapped_all_or_none() {
    let mut directory = Directory::new();
    let create =
        |keys: [SettingKey; 2]| SwapSettings { swaps: keys.map(|key| Swap::new(key, None, Some("1".into()))).into() };
    let token = |name| registry::API_TOKEN.of(name);
    directory.run(create([token("a"), registry::AUTH_REVISION]));
    assert_eq!(directory.refusal(create([token("b"), token("a")])), Some(Refusal::Stale));
    assert_eq!(registry::API_TOKEN.all(&directory.0.rows).unwrap(), [("a".into(), "1".into())].into());
}

#[test]
fn large_lists_and_groups_begin_with_format_18() {
    let mut directory = Directory::new();
    let members = |count: usize| Vec::from_iter((0..count).map(|number| format!("u{number}@far")));
    let set = |targets| SetAlias { address: "all@x".into(), targets };
    let add = |add| ChangeMembers { address: "all@x".into(), add, remove: Vec::new() };
    for (format, limit, of_group) in [(17_u64, 1_000, Some(Refusal::Invalid)), (18, 20_000, None)] {
        directory.0.rows.put(&key::counter("format"), &format.to_be_bytes());
        assert_eq!(directory.refusal(set(members(limit + 1))), Some(Refusal::Limit));
        directory.run(set(members(1)));
        directory.run(add(members(limit)));
        assert_eq!(directory.refusal(add(words("ann@x"))), Some(Refusal::Limit));
        assert_eq!(directory.refusal(set(words("group:staff"))), of_group);
    }
    assert_eq!(directory.reaches("all@x"), "Unknown");
    for (account, group) in [(ANN, "staff"), (BOB, "staff-eu")] {
        directory
            .run(SetSetting { name: registry::groups_of(account).of(group), value: Some("yes".to_owned().into()) });
    }
    assert_eq!(directory.reaches("all@x"), "ann@x");
}
