//! Comparisons of directories in memory.

use super::*;
use mail_core::settings::Overrides;
use model::Outcome;
use model::directory::DirectoryCommand::{self, *};
use model::directory::forward::Forward;
use model::directory::registry;
use model::directory::row::{Credentials, key};
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights};
use model::memory::MemoryTxn;
use model::txn::Txn;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// The accounts have the ids 1, 2, and so on.
struct Site {
    rows: Rows,
    holdings: ByAccount,
    audience: Audience,
}

impl Site {
    fn with(accounts: impl IntoIterator<Item = impl Into<String>>) -> Site {
        let mut rows = MemoryTxn::new();
        rows.put(&key::counter(model::directory::recovery::FORMAT_COUNTER), &u64::from(model::FORMAT).to_be_bytes());
        let audience = Audience { is_admin: true, domains: None };
        let mut site = Site { rows: Rows::new(rows, None), holdings: ByAccount::new(), audience };

        for name in ["a.test", "b.test"] {
            site.apply(AddDomain { name: name.into() });
        }
        for address in accounts {
            let (address, credentials) = (address.into(), Credentials::foreign(String::new()));
            site.apply(AddAccount { address, shard: GroupId(1), credentials, admin: false });
        }
        site
    }

    fn apply(&mut self, command: DirectoryCommand) {
        let reply = self.rows.write(|txn| model::directory::apply(txn, 1, &command, &mut Outcome::default())).unwrap();
        assert!(!matches!(reply, model::Reply::Refused(_)), "{command:?}: {reply:?}");
    }

    fn alias(&mut self, address: &str, targets: &[&str]) {
        self.apply(SetAlias { address: address.into(), targets: targets.iter().map(|to| (*to).into()).collect() });
    }

    fn share(&mut self, owner: u64, folder: &str, grantee: Grantee) {
        let acl = Acl([(grantee, Grant { allowed: Rights::ALL, denied: Rights::NONE })].into());
        Arc::make_mut(self.holdings.entry(AccountId(owner)).or_default()).folders.push((folder.into(), acl));
    }

    fn effects_of(&mut self, command: DirectoryCommand) -> Effects {
        let state = |site: &Site| State::read(site.rows.clone(), &Overrides::default(), site.holdings.clone(), 1);
        let before = state(self).unwrap();
        self.apply(command);
        let (facts, is_complete) = Comparison::new(&before, &state(self).unwrap(), &[], &self.audience).run();
        words::effects(&facts, is_complete)
    }
}

fn disable(address: &str) -> DirectoryCommand {
    SetEnabled { address: address.into(), enabled: false }
}

#[test]
fn a_rename_into_another_tenant_swaps_the_shares_and_nothing_else_that_follows() {
    let mut site = Site::with(["ann@a.test", "bob@a.test", "cy@b.test"]);
    site.apply(SetSetting { name: registry::TENANT.of("a.test"), value: Some("firm".to_owned().into()) });
    site.alias("all@a.test", &["ann@a.test", "bob@a.test"]);
    site.share(1, "Plans", Grantee::Account(AccountId(2)));
    site.share(3, "Offers", Grantee::Anyone);

    let effects = site.effects_of(RenameAccount { old: "ann@a.test".into(), new: "ann@b.test".into() });
    assert_eq!(
        effects.effects_summary,
        [
            "mail for ann@b.test now goes to ann@b.test",
            "bob@a.test can no longer read the folder \"Plans\" of ann@b.test",
            "ann@b.test can now read the folder \"Offers\" of cy@b.test",
            "ann@b.test can no longer send as all@a.test and ann@a.test",
        ]
    );
}

#[test]
fn mail_is_unread_only_if_nobody_reads_any_of_its_mailboxes() {
    let mut site = Site::with(["ann@a.test", "bob@a.test", "info@a.test"]);
    site.alias("all@a.test", &["ann@a.test", "bob@a.test"]);
    site.alias("orders@a.test", &["ann@a.test"]);
    site.apply(SetCatchAll { domain: "a.test".into(), target: Some("ann@a.test".into()) });
    site.apply(disable("info@a.test"));
    site.share(3, "INBOX", Grantee::Account(AccountId(1)));

    let effects = site.effects_of(disable("ann@a.test")).effects.into_iter();
    let unread = effects.filter(|item| item.kind == mail_api::admin::EffectKind::Unread).map(|item| item.subject);
    let expected = ["@a.test", "ann@a.test", "info@a.test", "orders@a.test", "postmaster@a.test"];
    assert_eq!(Vec::from_iter(unread), expected);
}

#[test]
fn a_reply_begins_when_a_forwarding_without_a_copy_loses_its_target() {
    let mut site = Site::with(["ann@a.test", "bob@a.test"]);
    let forward = Some(Forward { targets: vec!["ann@a.test".into()], keeps_copy: false });
    site.apply(SetForward { account: AccountId(2), forward });
    site.holdings.insert(AccountId(2), Arc::new(Holdings { has_reply: true, ..Holdings::default() }));

    let summary = site.effects_of(RemoveAccount { address: "ann@a.test".into() }).effects_summary;
    assert!(summary.contains(&"mail for bob@a.test now gets an automatic reply".to_owned()), "{summary:?}");
}

#[test]
fn a_domain_administrator_learns_nothing_of_what_lies_behind_another_domain() {
    let mut site = Site::with(["ann@a.test", "cy@b.test"]);
    let forward = Some(Forward { targets: vec!["secret@home.test".into()], keeps_copy: false });
    site.apply(SetForward { account: AccountId(2), forward });
    site.alias("all@a.test", &["cy@b.test", "friend@far.test"]);
    site.alias("theirs@b.test", &["all@a.test"]);
    site.audience = Audience { is_admin: false, domains: Some(vec!["a.test".into()]) };

    let effects = site.effects_of(RemoveAlias { address: "all@a.test".into() });
    assert_eq!(effects.effects_summary, ["mail for all@a.test is refused, and no longer goes to friend@far.test"]);
    assert_eq!(effects.effects.len(), 1);
}

#[test]
fn the_summary_of_a_big_firm_is_short_and_the_list_is_bounded() {
    let mut site = Site::with((0..1_001).map(|number| format!("u{number:04}@a.test")));
    for folder in ["A", "B", "C", "D", "E", "F"] {
        site.share(1, folder, Grantee::Anyone);
    }

    let effects = site.effects_of(RemoveAccount { address: "u0000@a.test".into() });
    assert_eq!((effects.effects.len(), effects.effects_complete), (crate::limits::admin::EFFECTS_LISTED_MAX, false));
    let [_login, _mail, reads] = &effects.effects_summary[..] else { panic!("{:?}", effects.effects_summary) };
    assert!(reads.contains("u0006@a.test and 994 more can no longer read the folders \"A\", "), "{reads}");
}

#[test]
fn the_accounts_of_a_domain_begin_to_get_the_mail_of_its_new_alias() {
    let mut site = Site::with(["ann@a.test"]);
    let summary =
        site.effects_of(SetDomainAlias { domain: "b.test".into(), target: Some("a.test".into()) }).effects_summary;
    assert_eq!(summary, ["mail for ann@b.test now goes to ann@a.test", "ann@a.test can now send as ann@b.test"]);
}

#[test]
fn the_aliases_of_other_accounts_are_not_followed() {
    let rows_read = |aliases: usize| {
        let mut site = Site::with(["ann@a.test", "bob@a.test"]);
        (0..aliases).for_each(|number| site.alias(&format!("bob{number}@a.test"), &["bob@a.test"]));
        let count = Arc::new(AtomicUsize::new(0));
        site.rows = Rows::new(site.rows.bounded(Arc::clone(&count)), None);
        assert!(site.effects_of(disable("ann@a.test")).effects_complete);
        count.load(Relaxed)
    };
    // One scan in each state.
    assert_eq!(rows_read(100) - rows_read(0), 2 * 100);
}
