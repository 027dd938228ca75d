//! Plans, applied to rows in memory.

mod adoption;
mod boundaries;
mod races;

use super::*;
use crate::sources::sync::{SyncOptions, apply::entries, report};
use crate::sources::{Listing, User, former};
use mail_api::admin::{SourceOptions, SyncReport};
use model::directory::DirectoryCommand::{self, *};
use model::directory::quota::{Quota, Scope};
use model::directory::registry;
use model::directory::row::Credentials;
use model::directory::view::{self, Target};
use model::directory::{self, groups};
use model::memory::MemoryTxn;
use model::{AccountId, Outcome};
use proptest::prelude::*;

struct Site {
    rows: MemoryTxn,
    source: Source,
}

fn at(local: &str) -> String {
    format!("{local}@example.org")
}

fn user(id: &str, local: &str) -> User {
    User { id: id.into(), address: at(local), ..User::default() }
}

fn numbered(count: usize) -> Vec<User> {
    (0..count).map(|number| user(&number.to_string(), &format!("u{number}"))).collect()
}

impl Site {
    fn with(users: &[User]) -> Site {
        let json = r#"{"name": "hr", "domains": ["example.org"], "options": {"pam": {}}}"#;
        let mut site = Site { rows: MemoryTxn::new(), source: serde_json::from_str(json).unwrap() };
        site.run(AddDomain { name: "example.org".into() });
        site.sync(users);
        site
    }

    fn run(&mut self, command: DirectoryCommand) -> Reply {
        directory::apply(&mut self.rows, 1, &command, &mut Outcome::default()).unwrap()
    }

    fn add_local(&mut self, local: &str, admin: bool) {
        let credentials = Credentials::foreign("{PLAIN}x".into());
        self.run(AddAccount { address: at(local), shard: GroupId(1), credentials, admin });
    }

    fn begin(&self) -> Context {
        let run = Run { id: mail_core::ids::operation(1), revision: links::revision(&self.rows).unwrap() };
        let kind = crate::sources::sync::link_kind(&self.source);
        Context { source: self.source.clone(), kind, run, shards: vec![GroupId(1), GroupId(2)] }
    }

    fn users(&self, users: &[User]) -> Users {
        Users::new(Listing { users: users.to_vec(), warnings: Vec::new() }, &self.source)
    }

    fn plan(&self, context: &Context, users: &[User]) -> Plan {
        all(&self.rows, context, &self.users(users)).unwrap()
    }

    fn apply(&mut self, context: &Context, steps: &[Step]) {
        entries(steps).for_each(|entry| assert_eq!(self.run(Sync(context.batch(entry.concat()))), Reply::Done));
    }

    /// By force. Also checks that a second run, in another order, has nothing to write.
    fn sync(&mut self, users: &[User]) -> SyncReport {
        let context = self.begin();
        let plan = self.plan(&context, users);
        self.apply(&context, &plan.steps);
        let again = self.plan(&self.begin(), &Vec::from_iter(users.iter().rev().cloned()));
        assert_eq!((again.steps, &again.warnings), (Vec::new(), &plan.warnings));
        report::of(String::new(), SyncOptions::default(), plan)
    }

    fn log_in(&mut self, user: User) -> Option<AccountId> {
        let (context, id) = (self.begin(), user.id.clone());
        self.apply(&context, &login(&self.rows, &context, &self.users(&[user])).unwrap().steps);
        context.linked(&self.rows, &id).unwrap().map(|linked| linked.account)
    }

    fn of(&self, id: &str) -> Linked {
        self.begin().linked(&self.rows, id).unwrap().unwrap()
    }

    /// The ids of the users who get the mail for an address.
    fn receivers(&self, local: &str) -> String {
        let id = |target| match target {
            Target::Account { account, .. } => {
                links::of(&self.rows, account, LinkKind::Password).unwrap().map_or("local".into(), |link| link.id)
            }
            Target::Outside(address) | Target::Waiting { address, .. } => address,
        };
        view::resolve(&self.rows, &at(local)).unwrap().unwrap_or_default().into_iter().map(id).collect()
    }
}

#[test]
fn an_address_that_no_sender_writes_is_not_given_but_who_has_one_keeps_it() {
    let users = [User { aliases: vec![at("smtp:al")], ..user("A", "cy ") }];
    let mut site = Site::with(&users);
    assert_eq!(site.receivers("cy "), "");
    // As an earlier release planned it.
    let (context, mut earlier) = (site.begin(), site.users(&users));
    earlier.implausible.clear();
    let plan = all(&site.rows, &context, &earlier).unwrap();
    site.apply(&context, &plan.steps);
    site.sync(&[User { aliases: vec![at("smtp:al"), at("smtp:new")], ..user("A", "cy ") }]);
    assert!(site.of("A").row.enabled);
    assert_eq!(["cy ", "smtp:al", "smtp:new"].map(|local| site.receivers(local)), ["A", "A", ""]);
}

#[test]
fn attributes_come_and_go_with_the_source() {
    let (aliases, groups) = (vec![at("Sales")], vec!["Domain Users".into()]);
    let mut site =
        Site::with(&[User { name: "Ann".into(), aliases, groups, quota_bytes: Some(9), ..user("A", "Ann") }]);
    let Linked { account, row, .. } = site.of("A");
    assert_eq!((&row.address, row.name.as_str(), row.credentials.is_external()), (&at("ann"), "Ann", true));
    let state = |site: &Site| {
        let groups = String::from_iter(groups::groups_of(&site.rows, account).unwrap());
        (site.receivers("sales"), groups, Quota::of(&site.rows, account, &row.address).unwrap().bytes)
    };
    assert_eq!(state(&site), ("A".into(), "domain-users".into(), Some(9)));
    assert_eq!(site.sync(&[user("A", "ann")]).updated, 1);
    assert_eq!(state(&site), Default::default());
}

#[test]
fn what_an_administrator_has_set_stays() {
    let mut site = Site::with(&[User { aliases: vec![at("team")], ..user("A", "ann") }]);
    let account = site.of("A").account;
    site.run(SetAlias { address: at("sales"), targets: vec![at("ann")] });
    site.run(SetAlias { address: at("team"), targets: vec!["x@example.net".into()] });
    site.run(SetSetting { name: registry::groups_of(account).of("staff"), value: Some("yes".to_owned().into()) });
    site.run(SetSetting { name: Scope::Account(account).setting(), value: Some("5 -".to_owned().into()) });
    let (aliases, groups) = (vec![at("sales")], vec!["staff".into()]);
    site.sync(&[User { aliases, groups, quota_bytes: Some(9), disabled: true, ..user("A", "ann") }]);
    site.run(SetEnabled { address: at("ann"), enabled: false });
    site.sync(&[user("A", "ann")]);
    assert_eq!([site.receivers("sales"), site.receivers("team")], ["A", "x@example.net"]);
    assert!(groups::groups_of(&site.rows, account).unwrap().contains("staff") && !site.of("A").row.enabled);
    assert_eq!(Scope::Account(account).read(&site.rows).unwrap().unwrap().bytes, Some(5));
}

#[test]
fn swapped_users_keep_their_accounts_and_lists_wherever_the_run_is_interrupted() {
    for interrupted_at in 0..12 {
        let mut site = Site::with(&[user("A", "ann"), user("B", "bob")]);
        site.run(SetAlias { address: at("board"), targets: vec![at("ann+Board")] });
        let (account, context, swapped) = (site.of("A").account, site.begin(), [user("A", "bob"), user("B", "ann")]);
        let mut steps = site.plan(&context, &swapped).steps;
        steps.truncate(interrupted_at);
        site.apply(&context, &steps);
        assert!(["ann", "bob"].iter().all(|local| !site.receivers(local).is_empty()));
        assert!(site.sync(&swapped).warnings.is_empty());
        assert_eq!(["ann", "bob", "board"].map(|local| site.receivers(local)), ["B", "A", "A"]);
        assert_eq!(site.of("A").account, account);
    }
}

#[test]
fn a_reused_address_brings_neither_the_account_nor_its_lists() {
    for (former, address) in [(vec![user("A", "berg")], "berg"), (vec![], "ann.former-1")] {
        let mut site = Site::with(&[user("A", "ann")]);
        site.source.adopt = true;
        site.run(SetAlias { address: at("board"), targets: vec![at("ann")] });
        assert_eq!(site.log_in(user("N", "ann")), None);
        site.sync(&former);
        assert_eq!(site.receivers("ann"), "A");
        assert_eq!(site.sync(&[former, vec![user("N", "ann")]].concat()).created, 1);
        assert_eq!(["ann", "board", address].map(|local| site.receivers(local)), ["N", "A", "A"]);
    }
}

#[test]
fn a_vanished_user_is_disabled_until_it_returns() {
    let mut site = Site::with(&numbered(2));
    assert_eq!(site.sync(&numbered(1)).changes, ["u1@example.org: disable (vanished)"]);
    assert!(!site.of("1").row.enabled);
    assert_eq!(site.sync(&numbered(2)).enabled, 1);
    assert!(site.of("1").row.enabled);
}

#[test]
fn a_run_stops_when_many_or_all_vanish() {
    for (before, after, stops) in
        [(0, 0, false), (1, 0, true), (6, 1, false), (7, 1, true), (100, 90, false), (100, 89, true)]
    {
        let report = Site::with(&numbered(before)).sync(&numbered(after));
        assert_eq!(report.stopped.is_some(), stops, "{before} to {after}");
    }
}

#[test]
fn a_run_stops_when_many_users_lose_aliases() {
    for (count, stops) in [(5, false), (6, true)] {
        let mut users = numbered(100);
        users[..count].iter_mut().for_each(|user| user.aliases.push(at(&user.id)));
        assert_eq!(Site::with(&users).sync(&numbered(100)).stopped.is_some(), stops, "{count}");
    }
}

#[test]
fn new_ids_call_for_a_new_source_which_names_the_accounts_left_behind() {
    let (mut site, moved) = (Site::with(&numbered(2)), [user("new", "u0")]);
    assert!(site.plan(&site.begin(), &moved).stopped.unwrap().ends_with("--adopt"));
    (site.source.name, site.source.adopt) = ("ad".into(), true);
    let warnings = site.sync(&moved).warnings;
    assert!(matches!(&warnings[..], [only] if only.starts_with("u1@example.org: still linked to hr")), "{warnings:?}");
    site.run(SetEnabled { address: at("u1"), enabled: false });
    assert!(site.sync(&moved).warnings.is_empty());
}

#[test]
fn an_alias_of_several_users_is_reported_until_it_is_a_list() {
    let users = [user("A", "ann"), user("B", "bob")].map(|user| User { aliases: vec![at("sales")], ..user });
    let mut site = Site::with(&[]);
    let warning = site.sync(&users).warnings.remove(0);
    assert!(warning.contains(&at("ann")) && warning.ends_with("alias add"), "{warning}");
    site.run(SetAlias { address: at("sales"), targets: vec![at("ann"), at("bob")] });
    assert_eq!((site.sync(&users).warnings.len(), site.receivers("sales")), (0, "AB".into()));
}

#[test]
fn conflicts_and_invalid_values_are_reported_and_the_rest_is_applied() {
    let mut site = Site::with(&[user("A", "ann"), user("D", "dan")]);
    site.add_local("root", true);
    let odd =
        User { name: "\x1b[2J".into(), aliases: vec![at("root")], groups: vec!["a/b".into()], ..user("O", "odd") };
    let users = [("A", "ann"), ("B", "ANN"), ("D", "d1"), ("D", "d2"), ("", "e"), ("F", "\0"), ("G", "x"), ("H", "x")];
    let report = site.sync(&[users.map(|(id, local)| user(id, local)).as_slice(), &[odd]].concat());
    assert_eq!((report.created, report.vanished, report.warnings.len()), (1, 0, 9), "{report:?}");
    assert_eq!(["ann", "dan", "x", "root"].map(|local| site.receivers(local)), ["A", "D", "", "local"]);
}

#[test]
fn adoption_is_optional_and_spares_roles_and_unlinked_accounts() {
    let (mut site, users) = (Site::with(&[]), [user("A", "ann"), user("R", "root")]);
    site.add_local("ann", false);
    site.add_local("root", true);
    assert_eq!(site.sync(&users).adopted, 0);
    site.source.adopt = true;
    assert_eq!((site.sync(&users).adopted, site.receivers("root")), (1, "local".into()));
    let set_password = SetCredentials { address: at("ann"), credentials: Credentials::foreign("{PLAIN}y".into()) };
    assert_eq!(site.run(set_password.clone()), Reply::Refused(Refusal::Cannot));
    site.apply(&site.begin(), &[vec![("A".into(), UserChange::Unlink)]]);
    assert_eq!((site.sync(&users).adopted, site.run(set_password)), (0, Reply::Done));
}

/// Removes the account of the user A as `account remove` does.
fn remove_ann(site: &mut Site) {
    let record = former::record(&site.rows, site.of("A").account, site.begin().kind, former::End::Removal);
    site.run(record.unwrap().unwrap());
    site.run(RemoveAccount { address: at("ann") });
}

#[test]
fn a_removed_subject_gets_no_account_until_it_is_linked() {
    let mut site = Site::with(&[]);
    (site.source.options, site.source.adopt) = (SourceOptions::Oidc(Box::default()), true);
    site.log_in(user("A", "ann")).unwrap();
    remove_ann(&mut site);
    assert_eq!([site.log_in(user("A", "ann")), site.log_in(user("A", "other"))], [None, None]);
    site.add_local("ann", false);
    assert_eq!(site.log_in(user("A", "ann")), None);
    let account = view::account_id(&site.rows, &at("ann")).unwrap().unwrap();
    site.apply(&site.begin(), &[vec![("A".into(), UserChange::Adopt { account, is_explicit: true })]]);
    assert_eq!(site.log_in(user("A", "ann")), Some(account));
}

#[test]
fn a_run_creates_a_removed_account_again_unless_it_was_disabled_by_hand() {
    let users = [user("A", "ann")];
    let mut site = Site::with(&users);
    site.source.adopt = true;
    remove_ann(&mut site);
    site.add_local("ann", false);
    assert_eq!((site.sync(&users).adopted, site.receivers("ann")), (0, "local".into()));
    site.run(RemoveAccount { address: at("ann") });
    assert_eq!(site.sync(&users).created, 1);

    site.run(SetEnabled { address: at("ann"), enabled: false });
    remove_ann(&mut site);
    let plan = site.plan(&site.begin(), &users);
    assert!(plan.steps.is_empty() && plan.withheld == Some(BTreeMap::new()), "{plan:?}");
    assert!(plan.warnings.iter().any(|(_, text)| text.ends_with("mailnode auth link ann@example.org")), "{plan:?}");
    assert_eq!(site.log_in(user("A", "ann")), None);
    assert_eq!((site.sync(&[user("B", "ann")]).created, site.receivers("ann")), (1, "B".into()));
}

#[test]
fn a_provider_adopts_an_account_for_one_subject_and_leaves_its_password() {
    let mut site = Site::with(&[]);
    site.add_local("ann", false);
    (site.source.options, site.source.adopt) = (SourceOptions::Oidc(Box::default()), true);
    assert_eq!([site.log_in(user("A", "ann")), site.log_in(user("B", "ann"))], [Some(AccountId(1)), None]);
    assert!(!site.of("A").row.credentials.is_external());
}

#[test]
fn an_old_listing_undoes_no_login_before_or_after_it_is_planned() {
    let stamped = |stamp: &str| User { password_stamp: stamp.into(), ..user("A", "ann") };
    let mut site = Site::with(&[stamped("1")]);
    let (old, listing) = (site.begin(), [stamped("2"), user("C", "cat")]);
    let planned = site.plan(&old, &listing);
    site.log_in(stamped("3"));
    site.log_in(user("B", "bob"));
    let rows = site.rows.clone();
    assert_eq!(site.run(Sync(old.batch(planned.steps.concat()))), Reply::Refused(Refusal::Stale));
    assert!(site.rows == rows);
    let plan = site.plan(&old, &listing);
    assert!(plan.is_outdated && plan.steps.iter().flatten().all(|(id, _)| id == "C"));
}

#[test]
fn a_vanished_system_user_returns_only_with_the_same_uid_and_hash() {
    let kim = |uid, hash: &str| User { uid, password_stamp: hash.into(), ..user("kim", "kim") };
    for (before, after, is_same) in [
        (kim(Some(1000), "a"), kim(Some(1000), "a"), true),
        (kim(Some(1000), ""), kim(Some(1000), ""), true),
        (kim(Some(1000), "a"), kim(Some(7001), "a"), false),
        (kim(Some(1000), "a"), kim(Some(1000), "b"), false),
        (kim(Some(1000), "a"), kim(Some(1000), ""), false),
        (kim(Some(1000), ""), kim(Some(7001), ""), false),
        // An earlier release has stored no uid.
        (kim(None, "a"), kim(Some(1000), "a"), true),
        (kim(None, "a"), kim(Some(1000), "b"), false),
        // LDAP does not reuse ids.
        (kim(None, "a"), kim(None, "b"), true),
    ] {
        let mut site = Site::with(std::slice::from_ref(&before));
        site.sync(&[]);
        site.log_in(after.clone());
        let report = site.sync(std::slice::from_ref(&after));
        let is_named = format!("{:?}", report.warnings).contains("mailnode auth link kim@example.org");
        assert_eq!((site.of("kim").row.enabled, is_named), (is_same, !is_same), "{before:?} {after:?}");
    }
}

#[test]
fn another_uid_alone_ends_no_sessions() {
    let kim = |uid| User { uid, password_stamp: "a".into(), ..user("kim", "kim") };
    for before in [None, Some(1000)] {
        assert_eq!(Site::with(&[kim(before)]).sync(&[kim(Some(1001))]).updated, 0);
    }
}

#[test]
fn a_removed_account_is_created_anew() {
    let mut site = Site::with(&[user("A", "ann")]);
    site.run(RetireAccount { address: at("ann") });
    assert_eq!((site.sync(&[user("A", "ann")]).created, site.of("A").account), (1, AccountId(2)));
}

#[test]
fn a_long_cycle_of_addresses_takes_a_step_for_each_user() {
    let mut site = Site::with(&numbered(2_000));
    let rotated = Vec::from_iter((0..2_000).map(|n| user(&n.to_string(), &format!("u{}", (n + 1) % 2_000))));
    assert_eq!(site.plan(&site.begin(), &rotated).steps.len(), 2_002);
    let report = site.sync(&rotated);
    assert_eq!((report.renamed, report.changes.len()), (2_000, 201));
}

proptest! {
    #[test]
    fn any_listing_converges_in_one_run_and_lists_keep_their_members(
        listings in prop::collection::vec(
            prop::collection::btree_map("[0-4]", ("u[0-6]", prop::option::of("u[0-6]"), any::<bool>()), 0..5),
            1..8,
        ),
    ) {
        let mut site = Site::with(&numbered(3));
        site.run(SetAlias { address: at("board"), targets: vec![at("u0"), at("u1")] });
        for listing in listings {
            let users = Vec::from_iter(listing.iter().map(|(id, (local, alias, disabled))| {
                User { aliases: Vec::from_iter(alias.as_deref().map(at)), disabled: *disabled, ..user(id, local) }
            }));
            let report = site.sync(&users);
            prop_assert_eq!(site.receivers("board"), "01");
            for (id, (local, alias, _)) in listing.iter().filter(|_| report.warnings.is_empty()) {
                prop_assert!(alias.iter().chain([local]).all(|local| site.receivers(local) == *id));
            }
        }
    }
}
