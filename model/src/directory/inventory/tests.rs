//! Every stored thing belongs to a holding, and the operations do what the table says.

use super::ties::{self, Leaving, Tie};
use super::{DomainHolding, Holding, Removal, Return, Synchronised, departure};
use crate::directory::DirectoryCommand::{self, *};
use crate::directory::aliases::{self, Senders};
use crate::directory::forward::{self, Forward};
use crate::directory::row::Credentials;
use crate::directory::{apply, groups, recovery, registry, send_as, view};
use crate::mailbox::journal::Kind;
use crate::memory::MemoryTxn;
use crate::{AccountId, FORMAT, GroupId, Outcome, Reply, Txn};

/// Whose a row is. The payload is the decision; it is there to be read by people.
#[allow(dead_code)]
enum Owner {
    Cluster,
    Account(Holding),
    Domain(DomainHolding),
}

/// By the key, or the prefix of a family, exactly as it is declared.
const SETTINGS: &[(&str, Owner)] = {
    use Owner::*;
    &[
        ("acme account", Cluster),
        ("acme challenge ", Cluster),
        ("acme configuration", Cluster),
        ("acme keys ", Cluster),
        ("acme name ", Cluster),
        ("acme outage", Cluster),
        ("fallback-certificate ", Cluster),
        ("alerts dns ", Domain(DomainHolding::DnsHistory)),
        ("alerts published ", Domain(DomainHolding::DnsHistory)),
        ("alerts state", Cluster),
        ("alias send-as-off ", Account(Holding::Alias)),
        ("api-token ", Account(Holding::ApiToken)),
        ("auth barred ", Cluster),
        ("auth revision", Cluster),
        ("auth source ", Cluster),
        ("auth status ", Cluster),
        ("auth withheld ", Cluster),
        ("backup", Cluster),
        ("brand", Cluster),
        ("brand ", Domain(DomainHolding::Brand)),
        ("dav-shared-with-anyone/", Account(Holding::ShareGiven)),
        ("dav-shared-with-group/", Account(Holding::ShareGiven)),
        ("detached ", Account(Holding::ListMember)),
        ("dkim-keys/", Domain(DomainHolding::DkimKeys)),
        ("domain-cap ", Domain(DomainHolding::Tenancy)),
        ("domain-hidden ", Domain(DomainHolding::Tenancy)),
        ("domain-tally ", Domain(DomainHolding::Tenancy)),
        ("first-run", Cluster),
        ("first-start-done", Cluster),
        ("former-tie ", Account(Holding::ListMember)),
        ("from-check", Cluster),
        ("group-member ", Account(Holding::Group)),
        ("import-lease ", Account(Holding::State)),
        ("last-login ", Account(Holding::State)),
        ("leader-zone", Cluster),
        ("mask ", Account(Holding::MaskedAddress)),
        ("mask-note ", Account(Holding::MaskedAddress)),
        ("mask-revision ", Account(Holding::MaskedAddress)),
        ("node-witness ", Cluster),
        ("node-zone ", Cluster),
        ("outgoing hold ", Account(Holding::SendingHold)),
        ("quota", Cluster),
        ("quota ", Account(Holding::Quota)),
        ("removed-alias ", Account(Holding::Alias)),
        ("removed-dkim-keys/", Domain(DomainHolding::DkimKeys)),
        ("reports-sent-until", Cluster),
        ("restored-as ", Account(Holding::QueuedMail)),
        ("sasl-fake-salt-key", Cluster),
        ("sending-limit", Cluster),
        ("sending-limit ", Cluster),
        ("settings history ", Cluster),
        ("settings overrides ", Cluster),
        ("settings values", Cluster),
        ("shared-account ", Account(Holding::SharedMark)),
        ("shared-with-anyone/", Account(Holding::ShareGiven)),
        ("shared-with-group/", Account(Holding::ShareGiven)),
        ("sieve ", Cluster),
        ("spam held-listed ", Cluster),
        ("spam junk-since", Cluster),
        ("spam kept-until ", Cluster),
        ("spam sent ", Cluster),
        ("spam unlearned ", Account(Holding::State)),
        ("spam unlearned-after", Cluster),
        ("tenant ", Domain(DomainHolding::Tenancy)),
        ("undelete-erased", Cluster),
        ("undelete-retention", Cluster),
        ("web-push-key", Cluster),
    ]
};

const KINDS: &[(Holding, &[Kind])] = &[
    (Holding::Identities, &[Kind::IDENTITY]),
    (Holding::Preferences, &[Kind::SEARCH, Kind::SETTINGS, Kind::FIRST_FOLDERS]),
    (Holding::Script, &[Kind::SIEVE_SCRIPT]),
    (Holding::Vacation, &[Kind::VACATION]),
    (Holding::ScheduledMail, &[Kind::SUBMISSION]),
    (Holding::PushSubscription, &[Kind::PUSH_SUBSCRIPTION]),
    (Holding::Contacts, &[Kind::ADDRESS_BOOK, Kind::CONTACT_CARD, Kind::VCARD]),
    (Holding::Calendars, &[Kind::CALENDAR, Kind::EVENT]),
    (Holding::Passkey, &[Kind::PASSKEY]),
    (Holding::ShareGiven, &[Kind::ACL, Kind::URL_KEY, Kind::GUEST_METADATA, Kind::FIRST_SEEN]),
    (Holding::ShareGiven, &[Kind::DAV_SHARING, Kind::DAV_GUEST]),
    (Holding::ShareReceived, &[Kind::SHARED_BY, Kind::DAV_SHARED_BY]),
    (Holding::State, &[Kind::ITIP, Kind::DAV_STATE, Kind::MASK_USE, Kind::IMPORT_HISTORY]),
    (Holding::State, &[Kind::SNOOZE, Kind::SIEVE_MEMORY, Kind::SIEVE_FAILURE, Kind::METADATA, Kind::POP3_IDS]),
    (Holding::State, &[Kind::QUOTA_WARNING, Kind::JUNK_DIGEST, Kind::RETENTION, Kind::RETENTION_START]),
];

/// The functions of `row::key` that take an account.
const TABLES: &[(&str, Holding)] = &[
    ("account", Holding::Password),
    ("sha1_keys", Holding::Password),
    ("role", Holding::Role),
    ("access", Holding::AppPassword),
    ("accesses", Holding::Session),
    ("factor", Holding::SecondFactor),
    ("send_as", Holding::SendAs),
    ("forward", Holding::Forwarding),
    ("password_link", Holding::PasswordLink),
];

#[test]
fn every_setting_key_has_an_owner() {
    for (kind, key) in registry::DECLARED {
        let owner = SETTINGS.iter().find(|(known, _)| known == key).map(|(_, owner)| owner);
        assert!(owner.is_some(), "add {key:?} to SETTINGS, and a holding if an account or domain has it");
        assert!(!kind.contains("AccountId") || matches!(owner, Some(Owner::Account(_))), "{key:?} is an account's");
    }
}

#[test]
fn every_object_kind_returns_as_its_holding_says() {
    for kind in Kind::all() {
        let (holding, _) = KINDS.iter().find(|(_, kinds)| kinds.contains(&kind)).expect("add the new kind to KINDS");
        let (decisions, is_content) = (holding.decisions(), Kind::content().any(|(other, _)| other == kind));
        let returns = [decisions.undelete, decisions.restore].map(|it| it == Return::Returns);
        assert_eq!((decisions.removal == Removal::Retained, returns), (is_content, [is_content; 2]), "{kind:?}");
    }
}

#[test]
fn every_table_of_accounts_is_erased_with_them() {
    let functions = include_str!("../row.rs").lines().filter_map(|line| line.trim().strip_prefix("pub fn "));
    let names = Vec::from_iter(functions.filter_map(|line| Some(line.split_once("(account: AccountId")?.0)));
    assert_eq!(names.len(), TABLES.len(), "add the new table to TABLES: {names:?}");
    for (name, holding) in TABLES {
        assert!(names.contains(name) && holding.decisions().removal == Removal::Erased, "{name}");
    }
}

/// Released nodes apply the same entries.
#[test]
fn what_the_removing_entry_erases_never_changes() {
    let erased = Holding::ALL.iter().filter(|holding| holding.decisions().removal == Removal::Erased);
    assert_eq!(
        Vec::from_iter(erased.map(|holding| holding.name())).join(" "),
        "password second-factor session app-password password-link source-link role send-as forwarding sending-hold \
         spam-data"
    );
}

/// What each variant of `UserChange` writes. A rename and the references that follow it have a column of their own.
const USER_CHANGES: &[(&str, &[Holding])] = &[
    ("Create", &[Holding::Password, Holding::SourceLink]),
    ("Adopt", &[Holding::Password, Holding::SourceLink]),
    ("Unlink", &[Holding::Password, Holding::Session, Holding::SourceLink]),
    ("Rename", &[Holding::Alias]),
    ("UpdateReferrer", &[]),
    ("SetName", &[]),
    ("SetPasswordStamp", &[Holding::Password, Holding::Session, Holding::PasswordLink]),
    ("SetStanding", &[Holding::SourceLink]),
    ("SetQuota", &[Holding::Quota]),
    ("AddAlias", &[Holding::Alias]),
    ("RemoveAlias", &[Holding::Alias]),
    ("JoinGroup", &[Holding::Group]),
    ("LeaveGroup", &[Holding::Group]),
];

#[test]
fn a_source_changes_exactly_what_it_manages() {
    let lines = include_str!("../sync/mod.rs").lines().skip_while(|line| *line != "pub enum UserChange {");
    let variants = lines.take_while(|line| *line != "}").filter_map(|line| {
        line.strip_prefix("    ")?.split([' ', '(', ',']).next().filter(|word| word.starts_with(char::is_uppercase))
    });
    let known = Vec::from_iter(USER_CHANGES.iter().map(|(name, _)| *name));
    assert_eq!(Vec::from_iter(variants), known, "add the new change to USER_CHANGES");
    for holding in Holding::ALL {
        let is_changed = USER_CHANGES.iter().any(|(_, holdings)| holdings.contains(holding));
        assert_eq!(is_changed, holding.decisions().sync == Synchronised::Managed, "{holding:?}");
    }
}

#[test]
fn no_right_returns_and_no_source_gives_one() {
    for holding in [Holding::Role, Holding::SendAs, Holding::AppPassword, Holding::Passkey] {
        let decisions = holding.decisions();
        assert_eq!((decisions.undelete, decisions.restore), (Return::Lost, Return::Lost), "{holding:?}");
        assert_eq!(decisions.sync, Synchronised::Untouched, "{holding:?}");
    }
}

const ANN: AccountId = AccountId(1);
const BOB: AccountId = AccountId(2);

struct Site(MemoryTxn);

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

impl Site {
    fn new() -> Site {
        let mut site = Site(MemoryTxn::new());
        site.0.put(&crate::directory::row::key::counter(recovery::FORMAT_COUNTER), &u64::from(FORMAT).to_be_bytes());
        site.run(AddDomain { name: "x".into() });
        assert_eq!([site.add("ann@x"), site.add("bob@x")], [ANN, BOB]);
        site
    }

    #[track_caller]
    fn run(&mut self, command: DirectoryCommand) {
        let reply = apply(&mut self.0, 1, &command, &mut Outcome::default()).unwrap();
        assert!(!matches!(reply, Reply::Refused(_)), "{command:?}: {reply:?}");
    }

    fn add(&mut self, address: &str) -> AccountId {
        let credentials = Credentials::foreign(String::new());
        self.run(AddAccount { address: address.into(), shard: GroupId(1), credentials, admin: false });
        view::account_id(&self.0, address).unwrap().unwrap()
    }

    fn alias(&mut self, address: &str, targets: &str) {
        self.run(SetAlias { address: address.into(), targets: words(targets) });
    }

    fn targets(&self, alias: &str) -> Option<String> {
        view::alias(&self.0, alias).unwrap().map(|row| row.targets.join(" "))
    }

    /// Returns the ties that stay.
    fn remove(&mut self, account: AccountId, address: &str) -> Vec<Tie> {
        let mut staying = Vec::new();
        for tie in ties::of(&self.0, account, address).unwrap() {
            let command = match tie.leaving(&self.0).unwrap() {
                Leaving::By(command) => Some(*command),
                Leaving::ByItself => None,
                Leaving::Stays => {
                    staying.push(tie);
                    continue;
                }
            };
            departure::record(account, &tie, true).into_iter().chain(command).for_each(|command| self.run(command));
        }
        self.run(RetireAccount { address: address.into() });
        staying
    }

    fn undelete(&mut self, old: AccountId, address: &str) -> AccountId {
        let new = self.add(address);
        for tie in departure::recorded(&self.0, old).unwrap() {
            if let Some(command) = tie.returning(&self.0, (old, new), address).unwrap() {
                [command].into_iter().chain(departure::forget(old, &tie)).for_each(|command| self.run(command));
            }
        }
        new
    }

    /// Every kind of tie names Ann.
    fn around_ann() -> Site {
        let mut site = Site::new();
        site.alias("sales@x", "ann+Sales@x");
        site.alias("all@x", "bob@x ann@x sales@x");
        let senders = Some(Senders { listed: words("ann@x").into_iter().collect(), ..Senders::default() });
        site.run(RestrictAlias { address: "all@x".into(), senders });
        site.run(SetCatchAll { domain: "x".into(), target: Some("ann@x".into()) });
        site.run(SetForward { account: BOB, forward: Some(Forward { targets: words("ann@x"), keeps_copy: false }) });
        site.run(SendAs { account: BOB, add: words("ann@x joann@x"), remove: Vec::new() });
        site.run(SetSetting { name: registry::groups_of(ANN).of("board"), value: Some("yes".to_owned().into()) });
        site
    }
}

#[test]
fn a_namesake_inherits_nothing() {
    let mut site = Site::around_ann();
    let found = ties::of(&site.0, ANN, "ann@x").unwrap();
    for holding in Holding::ALL {
        let is_tie = found.iter().any(|tie| tie.holding() == *holding);
        assert_eq!(is_tie, holding.decisions().removal == Removal::Leaves, "{holding:?}");
    }
    assert!(site.remove(ANN, "ann@x").is_empty());
    assert_eq!(aliases::senders(&site.0, "all@x").unwrap(), Some(Senders::default()), "the list stays closed");
    assert_eq!((site.targets("all@x").as_deref(), site.targets("sales@x")), (Some("bob@x"), None));
    assert_eq!(Vec::from_iter(send_as::grants(&site.0, BOB).unwrap()), ["joann@x"]);
    let namesake = site.add("ann@x");
    assert!(ties::of(&site.0, namesake, "ann@x").unwrap().is_empty());
}

#[test]
fn undelete_brings_every_tie_back() {
    let mut site = Site::around_ann();
    let before = ties::of(&site.0, ANN, "ann@x").unwrap();
    site.remove(ANN, "ann@x");
    assert!(departure::expired(&site.0, u64::MAX).unwrap().is_empty());
    let new = site.undelete(ANN, "ann@x");
    assert_eq!(ties::of(&site.0, new, "ann@x").unwrap(), before);
    assert!(departure::recorded(&site.0, ANN).unwrap().is_empty());
}

#[test]
fn undelete_undoes_no_later_decision() {
    let mut site = Site::around_ann();
    site.remove(ANN, "ann@x");
    site.alias("sales@x", "bob@x");
    site.run(SetCatchAll { domain: "x".into(), target: Some("bob@x".into()) });
    let elsewhere = Some(Forward { targets: words("bob@y"), keeps_copy: true });
    site.run(SetForward { account: BOB, forward: elsewhere.clone() });
    site.run(SetSetting { name: registry::groups_of(ANN).of("board"), value: None });
    let new = site.undelete(ANN, "ann@x");
    assert_eq!(site.targets("sales@x").as_deref(), Some("bob@x"));
    assert_eq!(site.targets("all@x").as_deref(), Some("bob@x ann@x"));
    assert_eq!(view::domain(&site.0, "x").unwrap().unwrap().catch_all.as_deref(), Some("bob@x"));
    assert_eq!(forward::of(&site.0, BOB).unwrap(), elsewhere);
    assert!(groups::groups_of(&site.0, new).unwrap().is_empty());

    site.run(ForgetRetired { address: "ann@x".into(), account: ANN });
    assert_eq!(departure::expired(&site.0, 0).unwrap().len(), departure::recorded(&site.0, ANN).unwrap().len());
}

#[test]
fn a_list_that_loses_its_members_one_by_one_does_not_fall_to_the_catch_all() {
    let mut site = Site::new();
    site.add("cleo@x");
    site.run(SetCatchAll { domain: "x".into(), target: Some("cleo@x".into()) });
    site.alias("hr@x", "ann@x bob@x");
    assert!(site.remove(ANN, "ann@x").is_empty());
    assert!(site.remove(BOB, "bob@x").is_empty());
    assert_eq!(view::resolve(&site.0, "hr@x").unwrap(), Err(view::NoTarget::Unknown));
    site.undelete(BOB, "bob@x");
    assert_eq!(site.targets("hr@x").as_deref(), Some("bob@x"));
}

#[test]
fn no_namesake_becomes_the_last_member_of_a_list() {
    let namesakes: [fn(&mut Site); 3] = [
        |site| assert_ne!(site.add("ann@x"), ANN),
        |site| site.run(RenameAccount { old: "bob@x".into(), new: "ann@x".into() }),
        |site| site.alias("ann@x", "bob@x"),
    ];
    for namesake in namesakes {
        let mut site = Site::new();
        site.alias("hr@x", "ann@x");
        site.run(RestrictAlias { address: "hr@x".into(), senders: Some(Senders::default()) });
        assert!(site.remove(ANN, "ann@x").is_empty());
        namesake(&mut site);
        assert_eq!(site.targets("hr@x").as_deref(), Some("hr@x"));
        assert_eq!(view::resolve(&site.0, "hr@x").unwrap(), Err(view::NoTarget::Unknown));
    }
}

#[test]
fn the_catch_all_of_a_domain_alias_passes_neither_to_a_namesake_nor_to_the_main_domain() {
    let mut site = Site::new();
    site.run(AddDomain { name: "y".into() });
    site.run(SetDomainAlias { domain: "y".into(), target: Some("x".into()) });
    site.run(SetCatchAll { domain: "x".into(), target: Some("bob@x".into()) });
    site.run(SetCatchAll { domain: "y".into(), target: Some("ann@x".into()) });
    assert!(site.remove(ANN, "ann@x").is_empty());
    site.add("ann@x");
    assert_eq!(view::resolve(&site.0, "any@y").unwrap(), Err(view::NoTarget::Unknown));
}

#[test]
fn an_undelete_that_was_cut_short_after_any_change_can_be_repeated() {
    let mut site = Site::around_ann();
    let before = ties::of(&site.0, ANN, "ann@x").unwrap();
    site.remove(ANN, "ann@x");
    site.run(SetSetting { name: departure::undeleting(ANN), value: Some("yes".to_owned().into()) });
    let new = site.add("ann@x");
    for tie in departure::recorded(&site.0, ANN).unwrap() {
        for _ in 0..2 {
            let command = tie.returning(&site.0, (ANN, new), "ann@x").unwrap();
            site.run(command.unwrap());
        }
    }
    assert_eq!(ties::of(&site.0, new, "ann@x").unwrap(), before);
}

#[test]
fn the_keys_of_a_removed_domain_expire() {
    let mut site = Site::new();
    site.run(departure::keep_keys("y", "[1, 2]", 50));
    assert_eq!(departure::kept_keys(&site.0, "y").unwrap().as_deref(), Some("[1, 2]"));
    assert!(departure::expired(&site.0, 50).unwrap().is_empty());
    assert_eq!(departure::expired(&site.0, 51).unwrap(), [registry::REMOVED_DKIM_KEYS.of("y")]);
}
