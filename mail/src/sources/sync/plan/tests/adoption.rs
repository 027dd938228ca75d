//! An address that has changed hands does not show whose account it is.

use super::{Site, at, user};
use crate::sources::sync::plan::{Context, login};
use mail_api::admin::SourceOptions;
use model::directory::DirectoryCommand::{RemoveAccount, RemoveAlias, RenameAccount, RetireAccount, SetAlias};
use model::directory::inventory::departure;
use model::directory::recovery::FORMAT_COUNTER;
use model::directory::row::key;
use model::{AccountId, Feature, Txn};

fn with_bob() -> Site {
    let mut site = Site::with(&[]);
    site.rows.put(&key::counter(FORMAT_COUNTER), &u64::from(Feature::SickNodes.since()).to_be_bytes());
    site.sync(&[user("A", "bob")]);
    site
}

fn become_provider(site: &mut Site) {
    (site.source.name, site.source.adopt) = ("id".into(), true);
    site.source.options = SourceOptions::Oidc(Box::default());
}

#[test]
fn a_provider_does_not_adopt_the_account_of_a_recent_successor() {
    for former in [vec![user("A", "berg")], vec![]] {
        let mut site = with_bob();
        site.sync(&former);
        site.sync(&[former, vec![user("N", "bob")]].concat());
        become_provider(&mut site);
        let users = site.users(&[user("issuer old", "bob")]);
        let plan = login(&site.rows, &site.begin(), &users).unwrap();
        assert!(plan.steps.is_empty(), "{plan:?}");
        assert!(plan.warnings.iter().any(|(_, text)| text.ends_with("auth link bob@example.org --subject old")));
        let later = Context { recent_since: 2, ..site.begin() };
        assert!(!login(&site.rows, &later, &users).unwrap().steps.is_empty());
    }
}

#[test]
fn a_run_does_not_adopt_the_namesake_of_a_removed_account() {
    let mut site = with_bob();
    site.source.adopt = true;
    site.run(RemoveAccount { address: at("bob") });
    site.add_local("bob", false);
    assert_eq!((site.sync(&[user("N", "bob")]).adopted, site.receivers("bob")), (0, "local".into()));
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
fn an_account_that_was_created_again_is_no_successor() {
    let mut site = Site::with(&[]);
    site.add_local("bob", false);
    site.run(RetireAccount { address: at("bob") });
    site.add_local("bob", false);
    become_provider(&mut site);
    assert_eq!(site.log_in(user("A", "bob")), None);
    let record = departure::record_recreation(&site.rows, AccountId(1), AccountId(2)).unwrap();
    site.run(record);
    assert_eq!(site.log_in(user("A", "bob")), Some(AccountId(2)));
}

#[test]
fn a_user_without_a_name_is_reported_by_id() {
    let mut site = with_bob();
    site.sync(&[user("A", "berg")]);
    become_provider(&mut site);
    let plan = login(&site.rows, &site.begin(), &site.users(&[user("N", "bob")])).unwrap();
    assert!(plan.warnings.iter().any(|(_, text)| text.contains("not given to user \"N\", because")), "{plan:?}");
}
