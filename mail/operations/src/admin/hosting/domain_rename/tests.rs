//! A firm with everything that a domain can have is renamed, and the rename is cut short after each of its entries.

use super::plan::{self, Rename};
use mail_api::admin::SettingsRevision;
use mail_core::settings::stored::Stored;
use model::directory::DirectoryCommand::{self, *};
use model::directory::aliases::{self, Senders};
use model::directory::forward::{self, Forward};
use model::directory::inventory::departure;
use model::directory::inventory::ties::{self, Leaving};
use model::directory::links::{LinkKind, Run};
use model::directory::masks::{self, Mask};
use model::directory::roles::{self, Role};
use model::directory::row::Credentials;
use model::directory::spam::{self, Listing, SpamCommand};
use model::directory::sync::{Batch, UserChange};
use model::directory::view::{self, Target};
use model::directory::{self, domain_aliases, registry, send_as, tenants, undelete};
use model::memory::MemoryTxn;
use model::{AccountId, FORMAT, GroupId, Outcome, Reply, Txn};
use serde_json::json;
use std::collections::BTreeSet;

const ANN: AccountId = AccountId(1);
const BOB: AccountId = AccountId(2);
const GUEST: AccountId = AccountId(4);
const LEAVER: AccountId = AccountId(5);
const MASK: &str = "shop.a2b3c4d5e6f7@old.test";

#[derive(Clone)]
struct Site(MemoryTxn);

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

fn account(address: &str) -> DirectoryCommand {
    let credentials = Credentials::foreign(String::new());
    AddAccount { address: address.into(), shard: GroupId(1), credentials, admin: false }
}

fn alias(address: &str, targets: &str) -> DirectoryCommand {
    SetAlias { address: address.into(), targets: words(targets) }
}

fn set(name: registry::SettingKey, value: impl ToString) -> DirectoryCommand {
    SetSetting { name, value: Some(value.to_string().into()) }
}

fn mirror(domain: &str, target: &str) -> DirectoryCommand {
    SetDomainAlias { domain: domain.into(), target: Some(target.into()) }
}

fn add_new() -> DirectoryCommand {
    AddDomain { name: "new.test".into() }
}

fn rename(old: &str, new: &str) -> Rename {
    let (time, node, changes) = Default::default();
    let author = SettingsRevision { revision: 0, time, node, actor: None, changes };
    Rename { old: old.into(), new: new.into(), is_default: true, author }
}

impl Site {
    fn firm() -> Site {
        let mut site = Site(MemoryTxn::new());
        site.0.put(&directory::row::key::counter("format"), &u64::from(FORMAT).to_be_bytes());
        site.run(words("old.test short.test other.test").into_iter().map(|name| AddDomain { name }));
        site.run(["ann@old.test", "bob.lee@old.test", "vault@old.test", "guest@other.test"].map(account));

        let senders = |listed| Some(Senders { listed: words(listed).into_iter().collect(), ..Senders::default() });
        let forward = Some(Forward { targets: words("ann+in@old.test"), keeps_copy: true });
        let (scope, listing) = (spam::Scope::Domain("old.test".into()), Some(Listing::Allow));
        let routes = "archive:old.test=vault@old.test archive-to:bob.lee@old.test=audit@far.test \
            from:old.test=hide-client burnt@old.test=reject mx:old.test=relay.test:25";
        let values = json!({
            "route": words(routes),
            "master-user": words("ann@old.test nobody@old.test"),
            "masked-addresses": ["old.test=3"],
            "alert-to": ["ann@old.test"],
        });
        site.run([
            account("leaver@old.test"),
            RenameAccount { old: "bob.lee@old.test".into(), new: "bob@old.test".into() },
            mirror("short.test", "old.test"),
            alias("all@old.test", &format!("ann@old.test board@old.test leaver@old.test far@far.test {MASK}")),
            alias("board@old.test", "bob@old.test"),
            RestrictAlias { address: "board@old.test".into(), senders: senders("@old.test ann@old.test") },
            alias("sole@old.test", "leaver@old.test"),
            RestrictAlias { address: "sole@old.test".into(), senders: senders("ann@old.test") },
            alias("team@other.test", "guest@other.test ann@old.test all@old.test"),
            RestrictAlias { address: "team@other.test".into(), senders: senders("@old.test bob@old.test") },
            SetCatchAll { domain: "old.test".into(), target: Some("bob@old.test".into()) },
            SetCatchAll { domain: "other.test".into(), target: Some("ann@old.test".into()) },
            SetForward { account: GUEST, forward },
            SendAs { account: ANN, add: words("@old.test"), remove: Vec::new() },
            SendAs { account: GUEST, add: words("all@old.test"), remove: Vec::new() },
            SetRole { account: BOB, role: Some(Role::DomainAdmin(words("old.test"))) },
            Spam(SpamCommand::SetListing { scope, sender: "far.test".into(), listing }),
            set(registry::TENANT.of("old.test"), "firm"),
            set(registry::DOMAIN_HIDDEN.of("old.test"), "yes"),
            set(registry::BRAND.of("old.test"), json!({ "name": "Firm" })),
            set(registry::QUOTA.of("@old.test"), "1000 -"),
            // It is over this cap.
            set(registry::DOMAIN_CAP.of("old.test"), "2 -"),
            set(registry::SETTINGS_VALUES, json!({ "values": values })),
        ]);

        let mask = Mask { address: MASK.into(), creator: ANN, state: masks::State::Enabled, created_at: 1 };
        site.run([masks::store(&site.0, ANN, &mask, &masks::Note::default()).unwrap()]);
        for tie in ties::of(&site.0, LEAVER, "leaver@old.test").unwrap() {
            site.run(departure::record(LEAVER, &tie, true));
            let Leaving::By(command) = tie.leaving(&site.0).unwrap() else { panic!("{tie:?}") };
            site.run([*command]);
        }
        site.run([RetireAccount { address: "leaver@old.test".into() }]);
        site
    }

    fn run(&mut self, commands: impl IntoIterator<Item = DirectoryCommand>) {
        for command in commands {
            let reply = directory::apply(&mut self.0, 1, &command, &mut Outcome::default()).unwrap();
            assert!(!matches!(reply, Reply::Refused(_)), "{command:?}: {reply:?}");
        }
    }

    fn rename(&mut self, old: &str, new: &str) -> Result<(), Vec<String>> {
        let rename = rename(old, new);
        rename.rehearse(&mut self.0, 1).unwrap()?;
        assert!(rename.is_complete(&self.0).unwrap());
        Ok(())
    }

    /// Accounts by their ids, and whether a list must admit the sender.
    fn reached(&self, address: &str) -> Option<(BTreeSet<String>, bool)> {
        let expansion = view::expand(&self.0, address).unwrap().ok()?;
        let name = |target: &Target| match target {
            Target::Account { account, folder, .. } => format!("{} {folder:?}", account.0),
            other => other.address().to_owned(),
        };
        let is_restricted = !expansion.restricted.is_empty() || !expansion.foreign.is_empty();
        Some((expansion.targets.iter().map(name).collect(), is_restricted))
    }

    fn reached_in(&self, domain: &str) -> Vec<Option<(BTreeSet<String>, bool)>> {
        let locals = words("ann ann+x bob bob.lee all board sole leaver unknown");
        locals.iter().map(|local| self.reached(&format!("{local}@{domain}"))).collect()
    }

    fn setting(&self, name: &str) -> Vec<String> {
        Stored::read(&self.0).unwrap().values.remove(name).unwrap_or_default()
    }

    fn targets(&self, alias: &str) -> Vec<String> {
        Vec::from_iter(BTreeSet::from_iter(view::alias(&self.0, alias).unwrap().unwrap().targets))
    }

    fn add_source(&mut self, options: serde_json::Value, user: &str) {
        let source = json!({ "name": "hr", "domains": ["old.test"], "options": options });
        let run = Run { id: mail_core::ids::operation(1), revision: 0 };
        let changes = vec![(user.to_owned(), UserChange::Adopt { account: ANN, is_explicit: true })];
        let link = Sync(Batch { source: "hr".into(), kind: LinkKind::Password, run, changes });
        self.run([set(registry::AUTH_SOURCE.of("hr"), source), link]);
    }
}

#[test]
fn everything_is_at_the_new_name() {
    let mut site = Site::firm();
    let before = site.reached_in("old.test");
    site.rename("old.test", "new.test").unwrap();
    for domain in ["new.test", "old.test", "short.test"] {
        assert_eq!(site.reached_in(domain), before, "{domain}");
        assert_eq!(tenants::of(&site.0, domain).unwrap().as_deref(), Some("firm"));
    }

    let rows = &site.0;
    assert!(!view::domain_in_use(rows, "old.test").unwrap());
    assert_eq!(domain_aliases::of(rows, "new.test").unwrap(), words("old.test short.test"));
    assert_eq!(site.targets("all@new.test"), words(&format!("ann@new.test board@new.test far@far.test {MASK}")));
    assert_eq!(site.targets("team@other.test"), words("all@new.test ann@new.test guest@other.test"));
    let senders = |list| Vec::from_iter(aliases::senders(rows, list).unwrap().unwrap().listed);
    assert_eq!(senders("board@new.test"), words("@new.test @old.test ann@new.test"));
    assert_eq!(senders("team@other.test"), words("@new.test @old.test bob@new.test"));
    assert_eq!(forward::of(rows, GUEST).unwrap().unwrap().targets, ["ann+in@new.test"]);
    assert_eq!(view::domain(rows, "other.test").unwrap().unwrap().catch_all.unwrap(), "ann@new.test");
    assert!(send_as::is_granted(rows, ANN, "x@new.test").unwrap());
    assert!(send_as::is_granted(rows, GUEST, "all@new.test").unwrap());
    assert_eq!(roles::of(rows, BOB).unwrap(), Some(Role::DomainAdmin(words("new.test old.test"))));
    assert_eq!(spam::list(rows, &spam::Scope::Domain("new.test".into())).unwrap().len(), 1);

    let by_domain = [registry::DOMAIN_CAP, registry::DOMAIN_HIDDEN, registry::BRAND].map(|family| (family, ""));
    for (family, name) in by_domain.into_iter().chain([(registry::QUOTA, "@")]) {
        let has = |domain| view::setting(rows, &family.of(&format!("{name}{domain}"))).unwrap().is_some();
        assert_eq!((has("old.test"), has("new.test")), (false, true));
    }
    let routes = "burnt@old.test=reject mx:old.test=relay.test:25 archive:new.test=vault@new.test \
        archive-to:bob.lee@new.test=audit@far.test from:new.test=hide-client burnt@new.test=reject";
    assert_eq!(site.setting("route"), words(routes));
    assert_eq!(directory::rename::former_owner(rows, "bob.lee@new.test").unwrap(), Some(BOB), "his rule follows him");
    assert_eq!(site.setting("master-user"), words("nobody@old.test ann@new.test"));
    let others = ["default-domain", "masked-addresses", "alert-to"].map(|name| site.setting(name)).concat();
    assert_eq!(others, words("new.test new.test=3 ann@new.test"));
}

#[test]
fn a_removed_account_returns_to_the_moved_lists() {
    let mut site = Site::firm();
    site.rename("old.test", "new.test").unwrap();
    assert!(undelete::retired(&site.0, "leaver@old.test").unwrap().is_empty());
    assert_eq!(undelete::retired(&site.0, "leaver@new.test").unwrap()[0].account, LEAVER);

    site.run([SetSetting { name: registry::DOMAIN_CAP.of("new.test"), value: None }, account("leaver@new.test")]);
    let back = view::account_id(&site.0, "leaver@new.test").unwrap().unwrap();
    for tie in departure::recorded(&site.0, LEAVER).unwrap() {
        site.run([tie.returning(&site.0, (LEAVER, back), "leaver@new.test").unwrap().unwrap()]);
    }
    assert!(site.targets("all@new.test").contains(&"leaver@new.test".to_owned()));
    assert_eq!(site.targets("sole@new.test"), ["leaver@new.test"]);
}

#[test]
fn after_any_entry_all_mail_arrives_and_a_second_run_finishes() {
    for preparation in [vec![add_new()], vec![add_new(), mirror("new.test", "old.test")]] {
        let mut site = Site::firm();
        let mut names = words("old.test short.test");
        names.extend((preparation.len() > 1).then(|| "new.test".to_owned()));
        site.run(preparation);
        let observe = |site: &Site| {
            let others = [MASK, "team@other.test", "guest@other.test", "x@other.test"].map(|to| site.reached(to));
            (Vec::from_iter(names.iter().map(|name| site.reached_in(name))), others)
        };
        let (before, mut whole) = (observe(&site), site.clone());
        whole.rename("old.test", "new.test").unwrap();

        for step in plan::steps() {
            let changes = (step.plan)(&rename("old.test", "new.test"), &site.0).unwrap();
            for command in changes.into_iter().flat_map(|change| change.commands) {
                site.run([command.clone()]);
                assert_eq!(observe(&site), before, "after {command:?}");
                let is_open = |(_, is_restricted): (_, bool)| !is_restricted;
                let has_list = view::alias(&site.0, "board@new.test").unwrap().is_some();
                assert!(!has_list || !site.reached("board@new.test").is_some_and(is_open), "after {command:?}");

                let mut again = site.clone();
                assert_eq!(again.rename("old.test", "new.test"), Ok(()), "after {command:?}");
                assert!(again.0.rows() == whole.0.rows(), "a second run after {command:?} ends with other rows");
            }
        }
    }
}

#[test]
fn a_domain_can_get_its_name_back_or_a_third_one() {
    for third in ["old.test", "third.test"] {
        let mut site = Site::firm();
        let before = (site.reached_in("old.test"), site.reached(MASK));
        site.rename("old.test", "new.test").unwrap();
        site.rename("new.test", third).unwrap();
        for domain in [third, "old.test", "new.test", "short.test"] {
            assert_eq!((site.reached_in(domain), site.reached(MASK)), before, "{domain} after {third}");
        }
        assert_eq!(view::account_id(&site.0, &format!("ann@{third}")).unwrap(), Some(ANN));
    }
}

#[test]
fn what_collides_is_named() {
    let tenant = || set(registry::TENANT.of("new.test"), "firm");
    let catch_all = SetCatchAll { domain: "new.test".into(), target: Some("guest@other.test".into()) };
    let routes = json!({ "values": { "route": words("old.test=a.test:25 new.test=b.test:25") } });
    for (commands, expected) in [
        (vec![tenant(), account("ann@new.test")], "both ann@old.test and ann@new.test exist"),
        (vec![alias("ann@new.test", "bob@old.test")], "both ann@old.test and ann@new.test exist"),
        (vec![tenant(), account("all@new.test")], "both all@old.test and all@new.test exist"),
        (vec![alias("board@new.test", "bob@old.test")], "both board@old.test and board@new.test exist"),
        (vec![alias("x@old.test", "x@new.test")], "x@old.test leads only to x@new.test"),
        (vec![account("stranger@new.test")], "different tenants"),
        (vec![set(registry::TENANT.of("new.test"), "rival")], "different tenants"),
        (vec![set(registry::QUOTA.of("@new.test"), "5 -")], "different quotas"),
        (vec![catch_all], "different catch-all addresses"),
        (vec![mirror("new.test", "other.test"), tenant()], "new.test is an alias of other.test"),
        (vec![set(registry::SETTINGS_VALUES, routes)], "the routes old.test=a.test:25 and new.test=b.test:25 conflict"),
        (vec![set(registry::DOMAIN_CAP.of("new.test"), "2 -")], "vault@new.test: "),
    ] {
        let mut site = Site::firm();
        site.run([add_new()].into_iter().chain(commands));
        let obstacles = site.rename("old.test", "new.test").unwrap_err();
        assert!(matches!(&obstacles[..], [only] if only.contains(expected)), "{expected}: {obstacles:?}");
    }
}

#[test]
fn pam_follows_and_a_directory_must_change_its_addresses_first() {
    let mut site = Site::firm();
    site.add_source(json!({ "pam": {} }), "ann");
    site.rename("old.test", "new.test").unwrap();
    assert_eq!(mail_logins::sources::configured(&site.0).unwrap()[0].domains, ["new.test"]);

    let mut site = Site::firm();
    site.add_source(json!({ "ldap": { "urls": ["ldap://127.0.0.1"], "base_dn": "o=x" } }), "1");
    let obstacles = site.clone().rename("old.test", "new.test").unwrap_err();
    assert!(obstacles.concat().contains("hr gives out addresses such as ann@old.test"), "{obstacles:?}");

    let synchronised = RenameAccount { old: "ann@old.test".into(), new: "ann@new.test".into() };
    site.run([add_new(), set(registry::TENANT.of("new.test"), "firm"), synchronised]);
    site.rename("old.test", "new.test").unwrap();
    assert_eq!(mail_logins::sources::configured(&site.0).unwrap()[0].domains, words("old.test new.test"));
}

#[test]
fn the_new_name_is_archived_as_the_old_one_was() {
    let mut site = Site::firm();
    let values = json!({ "route": words("archive:*.test=vault@far.example archive-to:*=all@far.example") });
    site.run([set(registry::SETTINGS_VALUES, json!({ "values": values }))]);

    let away = rename("old.test", "new.example");
    away.rehearse(&mut site.0, 1).unwrap().map(drop).unwrap();
    let routes = Stored::read(&site.0).unwrap().values.remove("route").unwrap();
    assert_eq!(routes[2..], ["archive:new.example=vault@far.example"]);

    let missing = |rename: &Rename, own: &str| super::settings::missing_archives(rename, &words(own)).len();
    assert_eq!(missing(&away, "archive:old.test=v@far.example archive:*.test=w@far.example"), 2);
    assert_eq!(missing(&away, "archive:old.test=v@far.example archive:new.example=v@far.example"), 0);
    assert_eq!(missing(&rename("old.test", "new.test"), "archive:*.test=w@far.example"), 0);
}
