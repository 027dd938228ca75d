//! What a source must not reach: other groups and other domains. Also how it reports what it leaves out.

use super::{Site, at, numbered, user};
use crate::sources::sync::{SyncOptions, report, withheld};
use crate::sources::{Group, User};
use model::directory::DirectoryCommand::{AddDomain, SendAs, SetAlias, SetSetting, SwapSettings};
use model::directory::groups::Memberships;
use model::directory::recovery::FORMAT_COUNTER;
use model::directory::registry::{self, SettingKey};
use model::directory::row::key;
use model::directory::view;
use model::{AccountId, Txn};

/// Each group is `NAME` or `NAME,PLACE`.
fn member(local: &str, groups: &[&str]) -> User {
    let group = |id: &&str| Group { name: id.split(',').next().unwrap().to_owned(), id: (*id).into() };
    User { groups: groups.iter().map(group).collect(), ..user(local, local) }
}

fn members(site: &Site, group: &str) -> String {
    Memberships::default().addresses(&site.rows, group).unwrap().join(" ").replace("@example.org", "")
}

fn set(site: &mut Site, name: SettingKey, value: &str) {
    site.run(SetSetting { name, value: Some(value.to_owned().into()) });
}

/// With the account `boss@firm.example`, which another source made.
fn beside_a_firm() -> (Site, AccountId) {
    let mut site = Site::with(&[]);
    site.run(AddDomain { name: "firm.example".into() });
    let ours = site.source.clone();
    (site.source.name, site.source.domains) = ("firm".into(), vec!["firm.example".into()]);
    site.sync(&[User { address: "boss@firm.example".into(), ..member("boss", &["board"]) }]);
    site.source = ours;
    let boss = view::account_id(&site.rows, "boss@firm.example").unwrap().unwrap();
    (site, boss)
}

#[test]
fn groups_with_one_name_are_not_merged() {
    let users = [member("ann", &["Top Team,Berlin"]), member("bob", &["top-team,Paris"])];
    let mut site = Site::with(&[]);
    let warning = site.sync(&users).warnings.remove(0);
    assert!(warning.contains("Berlin") && warning.contains("Paris"), "{warning}");
    assert_eq!(members(&site, "top-team"), "");
    site.sync(&users[..1]);
    site.sync(&users);
    assert_eq!(members(&site, "top-team"), "ann", "a namesake takes nothing from the first group");
    site.source.merge_groups = Some(vec!["top-team".into()]);
    assert_eq!((site.sync(&users).warnings.len(), members(&site, "top-team")), (0, "ann bob".into()));
}

#[test]
fn twins_with_the_same_members_are_one_group() {
    let site = Site::with(&[member("ann", &["staff,groups", "staff,compat"])]);
    assert_eq!(members(&site, "staff"), "ann");
}

#[test]
fn a_group_that_others_use_is_joined_only_on_request() {
    let (mut site, boss) = beside_a_firm();
    set(&mut site, registry::groups_of(boss).of("local"), "yes");
    set(&mut site, registry::shared_with_group("shared").of(boss), "yes");
    site.rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FLOOR).to_be_bytes());
    site.run(SetAlias { address: "all@firm.example".into(), targets: vec!["group:listed".into()] });
    let names = ["board", "local", "shared", "listed", "free"];
    let joined = |site: &Site| names.map(|name| members(site, name).contains("ann"));
    let users = [member("ann", &names)];
    site.log_in(users[0].clone()).unwrap();
    assert_eq!(joined(&site), [false, false, false, false, true]);
    assert_eq!((site.sync(&users).warnings.len(), joined(&site)), (4, [false, false, false, false, true]));
    site.source.merge_groups = Some(vec!["board".into()]);
    assert_eq!((site.sync(&users).warnings.len(), joined(&site)), (3, [true, false, false, false, true]));
    site.source.group_prefix = Some("hr.".into());
    assert_eq!((site.sync(&users).warnings.len(), joined(&site)), (0, [false; 5]));
    assert_eq!(members(&site, "hr.board"), "ann");
}

#[test]
fn a_merged_group_stays_usable_wherever_the_run_is_interrupted() {
    for interrupted_at in 0..3 {
        let (mut site, boss) = beside_a_firm();
        site.sync(&[member("ann", &["staff"]), member("bob", &[])]);
        set(&mut site, registry::groups_of(boss).of("staff"), "yes");
        let (context, users) = (site.begin(), [member("ann", &[]), member("bob", &["staff"])]);
        let steps = site.plan(&context, &users).steps;
        site.apply(&context, &steps[..interrupted_at]);
        assert!(site.sync(&users).warnings[0].contains("merged with that of boss@firm.example"));
        assert_eq!(members(&site, "staff"), "boss@firm.example bob");
    }
}

#[test]
fn a_run_stops_when_many_or_all_groups_vanish() {
    let listing = |groups: usize, staff: usize| {
        let mut users = numbered(20);
        users[0].groups = (0..groups).map(|number| format!("g{number}").into()).collect();
        users[1..=staff].iter_mut().for_each(|user| user.groups.push("staff".into()));
        users
    };
    for (before, after, stops) in [
        (listing(1, 1), listing(0, 0), true),
        (listing(1, 5), listing(1, 0), false),
        (listing(1, 6), listing(1, 0), true),
        (listing(9, 1), listing(4, 1), false),
        (listing(9, 1), listing(3, 1), true),
    ] {
        let report = Site::with(&before).sync(&after);
        assert_eq!(report.stopped.is_some(), stops, "{report:?}");
    }
}

#[test]
fn an_account_cannot_be_pulled_out_of_a_domain_that_others_have_now() {
    let other = r#"{"name": "next", "domains": ["example.org"], "options": {"pam": {}}}"#;
    for (row, address) in [
        (None, "ann@new.example"),
        (Some((registry::AUTH_SOURCE.of("next"), other)), "ann@example.org"),
        (Some((registry::TENANT.of("example.org"), "shop")), "ann@example.org"),
    ] {
        let mut site = Site::with(&[user("A", "ann")]);
        site.run(AddDomain { name: "new.example".into() });
        site.source.domains = vec!["new.example".into()];
        if let Some((name, value)) = row {
            set(&mut site, name, value);
        }
        site.sync(&[User { address: "ann@new.example".into(), ..user("A", "ann") }]);
        assert_eq!(site.of("A").row.address, address);
    }
}

#[test]
fn a_skipped_user_comes_before_any_number_of_skipped_values() {
    let mut users = numbered(300);
    for user in &mut users {
        user.aliases = vec![format!("{}@tenant.example", user.id)];
        user.name = "\x07".into();
    }
    users.push(user("Z", "zoe"));
    let mut site = Site::with(&[]);
    site.add_local("zoe", false);
    assert!(site.sync(&users).warnings[0].starts_with(&at("zoe")));
    users.iter_mut().for_each(|user| user.name.clear());
    let warnings = site.sync(&users).warnings;
    assert!(matches!(&warnings[..], [_, summary] if summary.contains("300 aliases")), "{warnings:?}");
}

#[test]
fn a_renamed_group_does_not_hold_up_the_disabling_of_leavers() {
    let mut site = Site::with(&[member("ann", &["sales"]), member("bob", &[]), member("cat", &[])]);
    let context = site.begin();
    let mut plan = site.plan(&context, &[member("ann", &["trade"]), User { disabled: true, ..member("bob", &[]) }]);
    assert!(plan.stopped.is_some() && plan.stops_only_groups, "{plan:?}");
    plan.hold_groups();
    site.apply(&context, &plan.steps);
    assert_eq!(["ann", "bob", "cat"].map(|id| site.of(id).row.enabled), [true, false, false]);
    assert_eq!(["sales", "trade"].map(|name| members(&site, name)), ["ann", ""]);
    let report = report::of(String::new(), SyncOptions::default(), plan);
    assert_eq!(report.changes, ["ann@example.org: join trade, leave sales"]);
    assert!(report.warnings[0].contains("bob@example.org: disable"), "{report:?}");
}

#[test]
fn a_tenants_source_keeps_its_groups_but_takes_no_name_without_a_prefix() {
    let (mut site, _) = beside_a_firm();
    site.sync(&[member("ann", &["old"])]);
    set(&mut site, registry::TENANT.of("example.org"), "shop");
    let users = [member("ann", &["old", "staff"]), member("bob", &["old"])];
    assert!(site.sync(&users).warnings[0].contains("--group-prefix"));
    assert_eq!(["old", "staff"].map(|name| members(&site, name)), ["ann bob", ""]);
    site.source.group_prefix = Some("shop.".into());
    site.sync(&users);
    assert_eq!(members(&site, "shop.staff"), "ann");
}

#[test]
fn mail_waits_while_the_source_gives_its_address_to_a_user_who_cannot_have_it() {
    let sync = |site: &mut Site, users: &[User]| {
        site.sync(users);
        let addresses = site.plan(&site.begin(), users).withheld.unwrap();
        let swaps = withheld::swaps(&site.rows, &site.source, &addresses).unwrap();
        site.run(SwapSettings { swaps });
    };
    let waits = |site: &Site, local: &str| withheld::is_withheld(&site.rows, &at(local)).unwrap();
    // The former holder is renamed, has vanished, or cannot be renamed.
    for former in [vec![user("A", "berg")], vec![], vec![user("A", "root")]] {
        let keeps_address = former.iter().any(|user| user.address == at("root"));
        let mut site = Site::with(&[user("A", "ann")]);
        site.run(SetAlias { address: at("early"), targets: vec![at("ann")] });
        site.add_local("root", false);
        site.rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FLOOR).to_be_bytes());
        let json = serde_json::to_string(&site.source).unwrap();
        set(&mut site, registry::AUTH_SOURCE.of("hr"), &json);
        set(&mut site, registry::DOMAIN_CAP.of("example.org"), "2 -");
        sync(&mut site, &[former, vec![user("N", "ann"), user("M", "new")]].concat());
        let locals = ["ann", "ann+x", "new", "berg", "root"];
        assert_eq!(locals.map(|local| waits(&site, local)), [true, true, true, false, false]);
        site.run(SetAlias { address: at("late"), targets: vec![at("ann")] });
        set(&mut site, registry::DOMAIN_CAP.of("example.org"), "9 -");
        site.log_in(user("M", "new")).unwrap();
        assert!(!waits(&site, "new"));
        sync(&mut site, &[user("A", "berg"), user("N", "ann"), user("M", "new")]);
        assert_eq!(site.receivers("ann"), "N");
        assert_eq!(["early", "late"].map(|local| site.receivers(local)), ["A", if keeps_address { "A" } else { "N" }]);
        assert!(registry::AUTH_WITHHELD.all(&site.rows).unwrap().is_empty());
    }
}

#[test]
fn no_listing_gives_a_withheld_address_back_to_its_former_holder() {
    let sync = |site: &mut Site, users: &[User]| {
        let report = site.sync(users);
        let addresses = site.plan(&site.begin(), users).withheld.unwrap();
        let swaps = withheld::swaps(&site.rows, &site.source, &addresses).unwrap();
        site.run(SwapSettings { swaps });
        report.warnings.join("\n")
    };
    // The new user is missing, and the former holder stays, is renamed again, or is renamed back.
    for local in ["berg", "lee", "ann"] {
        let mut site = Site::with(&[user("A", "ann")]);
        site.rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FLOOR).to_be_bytes());
        let json = serde_json::to_string(&site.source).unwrap();
        set(&mut site, registry::AUTH_SOURCE.of("hr"), &json);
        set(&mut site, registry::DOMAIN_CAP.of("example.org"), "1 -");
        sync(&mut site, &[user("A", "berg"), user("N", "ann"), user("M", "new")]);
        site.run(SetAlias { address: at("late"), targets: vec![at("ann")] });
        assert!(sync(&mut site, &[user("A", local)]).contains("alias add ann@example.org"), "{local}");
        assert_eq!(Vec::from_iter(registry::AUTH_WITHHELD.all(&site.rows).unwrap().into_keys()), [at("ann")]);
        assert_eq!(site.receivers("late"), at("ann"), "{local}");
        set(&mut site, registry::DOMAIN_CAP.of("example.org"), "9 -");
        sync(&mut site, &[user("A", "berg"), user("N", "ann")]);
        assert_eq!(site.receivers("late"), "N", "{local}");
    }
}

#[test]
fn who_leaves_the_source_leaves_its_groups_and_returns_to_them() {
    let users = [member("ann", &["staff"]), member("bob", &["staff", "solo"])];
    let mut site = Site::with(&users);
    let bob = site.of("bob").account;
    set(&mut site, registry::groups_of(bob).of("local"), "yes");
    let all = |site: &Site| ["staff", "solo", "local"].map(|name| members(site, name));
    // Also while other changes of groups are held back.
    let context = site.begin();
    let mut plan = site.plan(&context, &[member("ann", &[])]);
    plan.hold_groups();
    site.apply(&context, &plan.steps);
    assert_eq!(all(&site), ["ann", "", "bob"]);
    site.sync(&users);
    assert_eq!(all(&site), ["ann bob", "bob", "bob"]);
    site.run(AddDomain { name: "new.example".into() });
    site.source.domains = vec!["new.example".into()];
    site.sync(&users);
    assert_eq!(all(&site), ["", "", "bob"]);
}

#[test]
fn a_group_spans_tenants_only_on_request() {
    let mut site = Site::with(&[member("ann", &["staff"])]);
    site.run(AddDomain { name: "shop.example".into() });
    site.source.domains.push("shop.example".into());
    set(&mut site, registry::TENANT.of("shop.example"), "shop");
    let ben = User { address: "ben@shop.example".into(), ..member("ben", &["staff", "till"]) };
    let users = [member("ann", &["staff"]), ben];
    assert!(site.sync(&users).warnings[0].contains("another tenant"));
    assert_eq!(["staff", "till"].map(|name| members(&site, name)), ["ann", "ben@shop.example"]);
    site.source.merge_groups = Some(vec!["staff".into()]);
    site.sync(&users);
    assert_eq!(members(&site, "staff"), "ann ben@shop.example");
}

#[test]
fn grants_end_when_the_source_drops_their_alias() {
    let mut site = Site::with(&[User { aliases: vec![at("sales")], ..user("A", "ann") }, user("B", "bob")]);
    let account = site.of("B").account;
    site.run(SendAs { account, add: vec![at("ann"), at("sales")], remove: Vec::new() });
    let plan = site.plan(&site.begin(), &[user("A", "ann"), user("B", "bob")]);
    assert_eq!(Vec::from_iter(plan.revoked.into_iter().map(|grant| grant.sender)), [at("sales")]);
}

#[test]
fn grants_end_when_their_address_passes_to_another_user() {
    let mut site = Site::with(&[user("A", "ann"), user("B", "bob")]);
    let account = site.of("B").account;
    site.run(SendAs { account, add: vec![at("ann"), at("ann+x"), at("anna")], remove: Vec::new() });
    let revoked =
        |users: &[User]| Vec::from_iter(site.plan(&site.begin(), users).revoked.into_iter().map(|grant| grant.sender));
    assert!(revoked(&[user("A", "berg"), user("B", "bob")]).is_empty());
    assert_eq!(revoked(&[user("N", "ann"), user("B", "bob")]), [at("ann+x"), at("ann")]);
}
