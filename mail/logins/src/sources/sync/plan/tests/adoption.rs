//! An address that has changed hands does not show whose account it is.

use super::{Site, at, numbered, user};
use crate::sources::adoption::adoptable;
use crate::sources::sync::plan::login;
use mail_api::admin::SourceOptions;
use model::directory::DirectoryCommand::{
    ForgetRetired, RemoveAccount, RemoveAlias, RenameAccount, RetireAccount, SetAlias, SetEnabled, SetSetting,
};
use model::directory::inventory::departure;
use model::directory::recovery::FORMAT_COUNTER;
use model::directory::row::key;
use model::{AccountId, Txn};

fn upgrade(site: &mut Site) {
    site.rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FLOOR).to_be_bytes());
}

fn with_bob() -> Site {
    let mut site = Site::with(&[]);
    upgrade(&mut site);
    site.sync(&[user("A", "bob")]);
    site
}

fn become_provider(site: &mut Site) {
    (site.source.name, site.source.adopt) = ("id".into(), true);
    site.source.options = SourceOptions::Oidc(Box::default());
}

#[test]
fn a_provider_does_not_adopt_the_account_of_a_successor() {
    for former in [vec![user("A", "berg")], vec![]] {
        let mut site = with_bob();
        site.sync(&former);
        site.sync(&[former, vec![user("N", "bob")]].concat());
        become_provider(&mut site);
        let users = site.users(&[user("issuer old", "bob")]);
        let plan = login(&site.rows, &site.begin(), &users).unwrap();
        assert!(plan.steps.is_empty(), "{plan:?}");
        assert!(plan.warnings.iter().any(|(_, text)| text.ends_with("auth link bob@example.org --subject old")));
    }
}

#[test]
fn a_run_does_not_adopt_the_namesake_of_a_removed_account() {
    let mut site = with_bob();
    site.source.adopt = true;
    site.run(RemoveAccount { address: at("bob") });
    site.add_local("bob", false);
    let report = site.sync(&[user("N", "bob")]);
    assert_eq!((report.adopted, site.receivers("bob")), (0, "local".into()));
    assert!(report.warnings.iter().any(|text| text.contains("may be another person's")), "{report:?}");
}

#[test]
fn an_alias_is_handed_over_unless_it_was_the_accounts_own() {
    let alias = |target: &str| SetAlias { address: at("help"), targets: vec![at(target)] };
    for (first, is_removed) in [("bob", true), ("bob", false), ("cy", true), ("cy", false)] {
        let mut site = with_bob();
        site.add_local("cy", false);
        site.run(alias(first));
        site.run(if is_removed { RemoveAlias { address: at("help") } } else { alias("cy") });
        site.run(RenameAccount { old: at("cy"), new: at("help") });
        become_provider(&mut site);
        assert_eq!(site.log_in(user("X", "help")).is_some(), first == "cy", "{first} {is_removed}");
    }
}

#[test]
fn a_removal_before_format_19_counts_after_its_mail_is_erased() {
    let mut site = Site::with(&[]);
    site.add_local("bob", false);
    site.run(RetireAccount { address: at("bob") });
    site.add_local("bob", false);
    become_provider(&mut site);
    assert_eq!(site.log_in(user("A", "bob")), None);
    upgrade(&mut site);
    site.run(ForgetRetired { address: at("bob"), account: AccountId(1) });
    assert_eq!(site.log_in(user("A", "bob")), None);
}

#[test]
fn a_subject_that_never_signed_on_gets_no_account_at_a_removed_address() {
    let mut site = with_bob();
    site.run(SetAlias { address: at("b"), targets: vec![at("bob")] });
    site.run(RemoveAlias { address: at("b") });
    site.run(RemoveAccount { address: at("bob") });
    become_provider(&mut site);
    assert_eq!(["bob", "b", "new"].map(|local| site.log_in(user(local, local)).is_some()), [false, false, true]);
}

#[test]
fn a_disabled_account_is_not_adopted_nor_a_leavers_that_is_enabled_again() {
    for has_left in [false, true] {
        let mut site = Site::with(&[]);
        site.add_local("bob", false);
        become_provider(&mut site);
        site.run(SetEnabled { address: at("bob"), enabled: false });
        assert_eq!(site.log_in(user("A", "bob")), None);
        let value = has_left.then(|| "1".to_owned().into());
        site.run(SetSetting { name: departure::last_leave(AccountId(1)), value });
        site.run(SetEnabled { address: at("bob"), enabled: true });
        assert_eq!(site.log_in(user("A", "bob")).is_none(), has_left);
    }
}

#[test]
fn adoptions_are_known_in_advance_and_new_accounts_do_not_hide_them() {
    let mut site = with_bob();
    site.add_local("zoe", false);
    site.add_local("root", true);
    assert!(adoptable(&site.rows, &site.source).unwrap().is_empty());
    site.source.adopt = true;
    assert_eq!(adoptable(&site.rows, &site.source).unwrap(), [at("zoe")]);
    let report = site.sync(&[numbered(300), vec![user("A", "bob"), user("Z", "zoe")]].concat());
    assert_eq!(report.changes[0], "zoe@example.org: adopt");
    assert!(adoptable(&site.rows, &site.source).unwrap().is_empty());
    become_provider(&mut site);
    assert_eq!(adoptable(&site.rows, &site.source).unwrap().len(), 302);
}

#[test]
fn a_user_without_a_name_is_reported_by_id() {
    let mut site = with_bob();
    site.sync(&[user("A", "berg")]);
    become_provider(&mut site);
    let plan = login(&site.rows, &site.begin(), &site.users(&[user("N", "bob")])).unwrap();
    assert!(plan.warnings.iter().any(|(_, text)| text.contains("not given to user \"N\", because")), "{plan:?}");
}
