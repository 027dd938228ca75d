//! Tenants and caps: whatever the administrator and the login source of `shop` do, `firm` stays as it is.

use crate::common::Group;
use model::directory::DirectoryCommand::{self, *};
use model::directory::aliases::Senders;
use model::directory::caps::{Allotted, Cap};
use model::directory::forward::Forward;
use model::directory::import::NewAccount;
use model::directory::links::{LinkKind, Run};
use model::directory::quota::{Quota, Scope};
use model::directory::recovery::FORMAT_COUNTER;
use model::directory::registry::{self, SettingKey};
use model::directory::row::{Credentials, key};
use model::directory::sync::{Batch, UserChange};
use model::directory::view::{self, Routes, Target};
use model::directory::{domain_of, tenants};
use model::overlay::Overlay;
use model::txn::Visit;
use model::{AccountId, Command, GroupId, Imported, OperationId, Outcome, Read, ReadError, Refusal, Reply, Txn};
use std::cell::Cell;
use std::collections::BTreeSet;
use std::ops::Range;

const CAP: Cap = Cap { accounts: Some(3), bytes: Some(50) };
const SHOP: [&str; 5] = ["a@shop", "b@shop", "c@shop", "d@shop", "e@shop"];
const FIRM: [&str; 5] = ["ann@firm", "boss@firm", "board@firm", "open@firm", "none@firm"];

struct Site(Group);

struct NoRoutes;

impl Routes for NoRoutes {
    fn diverts(&self, _: &str, _: bool) -> bool {
        false
    }
}

impl Site {
    /// `board@firm` is closed and leads to boss; `open@firm` has a member in the shop.
    fn at_format(format: u64) -> Site {
        let mut site = Site(Group::new(GroupId::DIRECTORY));
        site.0.rows.put(&key::counter(FORMAT_COUNTER), &format.to_be_bytes());
        site.run([AddDomain { name: "firm".into() }, AddDomain { name: "shop".into() }]);
        site.run([add("ann@firm"), add("boss@firm"), quota(Scope::Default, Some(10))]);
        site.run([alias("board@firm", &["boss@firm"]), close("board@firm")]);
        site.run([alias("open@firm", &["ann@firm", "a@shop"]), set(registry::DOMAIN_CAP.of("shop"), CAP.to_string())]);
        site
    }

    fn reply(&mut self, command: DirectoryCommand) -> Reply {
        self.0.apply(Command::Directory(command)).reply
    }

    #[track_caller]
    fn run(&mut self, commands: impl IntoIterator<Item = DirectoryCommand>) {
        for command in commands {
            let reply = self.reply(command);
            assert!(!matches!(reply, Reply::Refused(_)), "{reply:?}");
        }
    }

    #[track_caller]
    fn is_capped(&mut self, command: DirectoryCommand) {
        assert_eq!(self.reply(command), Reply::Refused(Refusal::Capped));
    }

    fn id(&self, address: &str) -> AccountId {
        view::account_id(&self.0.rows, address).unwrap().unwrap_or(AccountId(u64::MAX))
    }

    /// The firm's mailboxes that a sender reaches whom only the shop's lists admit; `None` if a list refuses the mail.
    fn reaches(&self, address: &str) -> Option<Vec<String>> {
        let closed = BTreeSet::from(["board@firm".to_owned()]);
        let found = view::expand_without(&self.0.rows, address, &NoRoutes, &closed).unwrap();
        let Ok(found) = found else { return Some(Vec::new()) };
        let mailbox = |target: Target| match target {
            Target::Account { address, .. } => Some(address).filter(|address| domain_of(address) == "firm"),
            Target::Outside(_) | Target::Waiting { .. } => None,
        };
        let is_refused = found.restricted.iter().any(|list| domain_of(list) == "firm" || domain_of(address) == "firm");
        (!is_refused).then(|| found.targets.into_iter().filter_map(mailbox).collect())
    }

    /// Counted without the tally.
    fn shop(&self) -> Allotted {
        let mut sum = Allotted::default();
        for address in SHOP {
            let Some(id) = view::account_id(&self.0.rows, address).unwrap() else { continue };
            sum.accounts += 1;
            sum.bytes += Quota::of(&self.0.rows, id, address).unwrap().bytes.map_or(1 << 64, u128::from);
        }
        sum
    }

    fn firm(&self) -> String {
        let rows = &self.0.rows;
        let of = |address: &str| {
            let (account, alias) = (view::account_by_address(rows, address), view::alias(rows, address));
            let quota = view::account_id(rows, address).unwrap().map(|id| Quota::of(rows, id, address));
            format!("{account:?} {alias:?} {quota:?} {:?}", self.reaches(address))
        };
        format!("{:?} {:?}", FIRM.map(of), Allotted::of(rows, "firm"))
    }
}

fn set(name: SettingKey, value: String) -> DirectoryCommand {
    SetSetting { name, value: Some(value.into()) }
}

fn quota(scope: Scope<'_>, bytes: Option<u64>) -> DirectoryCommand {
    set(scope.setting(), Quota { bytes, messages: None }.to_string())
}

fn add(address: &str) -> DirectoryCommand {
    AddAccount { address: address.into(), shard: GroupId(1), credentials: Credentials::external(""), admin: false }
}

fn import(addresses: &[&str]) -> DirectoryCommand {
    let new = |address: &&str| NewAccount {
        address: (*address).to_owned(),
        name: String::new(),
        shard: GroupId(1),
        credentials: Credentials::external(""),
        admin: false,
        aliases: Vec::new(),
    };
    ImportAccounts { accounts: addresses.iter().map(new).collect() }
}

fn owned(addresses: &[&str]) -> Vec<String> {
    addresses.iter().map(|address| (*address).to_owned()).collect()
}

fn alias(address: &str, targets: &[&str]) -> DirectoryCommand {
    SetAlias { address: address.into(), targets: owned(targets) }
}

fn close(address: &str) -> DirectoryCommand {
    RestrictAlias { address: address.into(), senders: Some(Senders::default()) }
}

fn sync(user: &str, change: UserChange) -> DirectoryCommand {
    let run = Run { id: OperationId::new(1, [1; 10]), revision: u64::MAX };
    Sync(Batch { source: "ldap".into(), kind: LinkKind::Password, run, changes: vec![(user.into(), change)] })
}

fn create(address: &str) -> DirectoryCommand {
    sync(address, UserChange::Create { address: address.into(), shard: GroupId(1) })
}

fn random_command(site: &Site, below: &mut impl FnMut(usize) -> usize) -> DirectoryCommand {
    let (own, other) = (SHOP[below(5)], SHOP[below(5)]);
    // Not boss, whom only the closed list may reach.
    let named = [SHOP, ["ann@firm", "board@firm", "board+x@firm", "open@firm", "none@firm"]];
    let targets = [named[below(2)][below(5)], named[below(2)][below(5)]];
    let bytes = [None, Some(1), Some(20), Some(45), Some(u64::MAX)][below(5)];
    match below(15) {
        0 => add(own),
        1 => import(&[own, other]),
        2 => RetireAccount { address: own.into() },
        3 => RenameAccount { old: own.into(), new: other.into() },
        4 => alias(own, &targets),
        5 => RemoveAlias { address: own.into() },
        6 => close(own),
        7 => {
            let forward = Some(Forward { targets: owned(&targets), keeps_copy: below(2) == 0 });
            SetForward { account: site.id(own), forward }
        }
        8 => SetCatchAll { domain: "shop".into(), target: Some(targets[0].into()) },
        9 => quota(Scope::Account(site.id(own)), bytes),
        10 => SetSetting { name: Scope::Account(site.id(own)).setting(), value: None },
        11 => create(own),
        12 => sync(own, UserChange::SetQuota(bytes)),
        13 => sync(own, UserChange::Rename { old: own.into(), new: other.into() }),
        _ => sync(own, UserChange::AddAlias(other.into())),
    }
}

#[test]
fn whatever_one_tenant_does_it_keeps_to_its_cap_and_another_gets_the_same() {
    let (mut capped, mut crossings) = (0, 0);
    for seed in 0..100_u64 {
        let mut state = seed;
        let mut below = |end: usize| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            (state >> 33) as usize % end
        };
        let mut site = Site::at_format(19);
        let before = site.firm();
        for step in 0..60 {
            let command = random_command(&site, &mut below);
            let said = format!("seed {seed}, step {step}: {command:?}");
            capped += usize::from(site.reply(command) == Reply::Refused(Refusal::Capped));
            assert_eq!(site.firm(), before, "{said}");
            assert_eq!(Allotted::of(&site.0.rows, "shop").unwrap(), site.shop(), "{said}");
            assert!(CAP.allows(Allotted::default(), site.shop()), "{said}");
            for address in SHOP {
                let found = view::expand(&site.0.rows, address).unwrap();
                crossings += usize::from(found.is_ok_and(|found| found.foreign.contains("board@firm")));
                let has_boss = site.reaches(address).unwrap_or_default().contains(&"boss@firm".to_owned());
                assert!(!has_boss, "{address} gets around the closed list; {said}");
            }
        }
    }
    assert!(capped > 50 && crossings > 50, "{capped} refusals by the cap, {crossings} ways to the closed list");
}

#[test]
fn a_forwarding_lifts_a_restriction_only_within_its_tenant() {
    let mut site = Site::at_format(19);
    site.run([add("a@shop")]);
    let forward = Some(Forward { targets: owned(&["board@firm"]), keeps_copy: false });
    site.run([SetForward { account: site.id("a@shop"), forward }]);
    let closed = BTreeSet::from(["board@firm".to_owned()]);
    assert_eq!(view::expand(&site.0.rows, "a@shop").unwrap().unwrap().foreign, closed);
    let kept = view::expand_without(&site.0.rows, "a@shop", &NoRoutes, &closed).unwrap().unwrap().targets;
    assert_eq!(kept, [Target::Account { account: site.id("a@shop"), address: "a@shop".into(), folder: None }]);

    assert!(tenants::may_share(&site.0.rows, "a@shop", "ann@firm").unwrap());
    site.run([set(registry::TENANT.of("shop"), "one".into())]);
    assert!(!tenants::may_share(&site.0.rows, "a@shop", "ann@firm").unwrap());
    site.run([set(registry::TENANT.of("firm"), "one".into())]);
    assert!(tenants::may_share(&site.0.rows, "a@shop", "ann@firm").unwrap());
    assert_eq!(site.reaches("a@shop"), Some(owned(&["boss@firm"])));
}

#[test]
fn a_cap_holds_for_every_way_to_an_account_or_a_quota() {
    let mut site = Site::at_format(19);
    site.run([add("a@shop"), create("b@shop")]);
    let Reply::Imported(results) = site.reply(import(&["c@shop", "d@shop"])) else { panic!("not imported") };
    assert!(matches!(results[..], [Imported::Made(_), Imported::Refused(Refusal::Capped)]), "{results:?}");
    let moved = RenameAccount { old: "ann@firm".into(), new: "d@shop".into() };
    let account = Scope::Account(site.id("a@shop"));
    let raises = [quota(account, Some(31)), quota(account, None), quota(Scope::Domain("shop"), Some(17))];
    for command in [add("d@shop"), create("d@shop"), moved, sync("b@shop", UserChange::SetQuota(Some(31)))] {
        site.is_capped(command);
    }
    raises.into_iter().for_each(|command| site.is_capped(command));
    site.run([quota(account, Some(30)), RenameAccount { old: "c@shop".into(), new: "d@shop".into() }]);

    // Over its cap, a domain can still shrink.
    site.run([set(registry::DOMAIN_CAP.of("shop"), Cap { accounts: Some(1), bytes: Some(5) }.to_string())]);
    site.run([quota(account, Some(29))]);
    site.is_capped(quota(account, Some(30)));
}

#[test]
fn a_cap_is_inert_before_its_format_and_leaves_with_its_domain() {
    let mut old = Site::at_format(18);
    old.run(SHOP.map(add));
    let mut site = Site::at_format(19);
    site.run([set(registry::TENANT.of("shop"), "one".into()), RemoveDomain { name: "shop".into() }]);
    assert_eq!((Cap::of(&site.0.rows, "shop").unwrap(), tenants::of(&site.0.rows, "shop").unwrap()), (None, None));
}

/// Counts the rows that are read.
struct Counting<'a>(&'a dyn Read, Cell<usize>);

impl Read for Counting<'_> {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
        self.1.set(self.1.get() + 1);
        self.0.get(key)
    }

    fn scan(&self, range: Range<&[u8]>, visit: &mut Visit<'_>) -> Result<(), ReadError> {
        self.0.scan(range, &mut |key, value| {
            self.1.set(self.1.get() + 1);
            visit(key, value)
        })
    }
}

#[test]
fn checking_a_cap_reads_no_more_in_a_large_domain() {
    let reads = |accounts: u64| {
        let mut site = Site::at_format(19);
        site.run([set(registry::DOMAIN_CAP.of("shop"), Cap { accounts: None, bytes: Some(10_000) }.to_string())]);
        site.run((0..accounts).map(|number| create(&format!("u{number}@shop"))));
        let rows = Counting(&site.0.rows, Cell::new(0));
        let reply = model::directory::apply(&mut Overlay::new(&rows), 1, &create("a@shop"), &mut Outcome::default());
        assert_eq!(reply.unwrap(), Reply::Done);
        rows.1.get()
    };
    assert_eq!(reads(200), reads(2));
}

#[test]
fn an_account_that_leaves_a_capped_domain_makes_room() {
    let mut site = Site::at_format(19);
    site.run([add("a@shop"), add("b@shop"), add("c@shop")]);
    site.run([quota(Scope::Account(site.id("a@shop")), Some(30))]);
    site.run([
        RenameAccount { old: "a@shop".into(), new: "a@firm".into() },
        RemoveAccount { address: "b@shop".into() },
    ]);
    assert_eq!(Allotted::of(&site.0.rows, "shop").unwrap(), Allotted { accounts: 1, bytes: 10 });
    site.run([SetSetting { name: registry::DOMAIN_CAP.of("shop"), value: None }, add("d@shop")]);
    assert_eq!(Allotted::of(&site.0.rows, "shop").unwrap(), Allotted { accounts: 2, bytes: 20 });
}
