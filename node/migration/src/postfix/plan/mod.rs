//! From the old host's configuration to changes, and to a line for everything that yields none.

mod accounts;
mod asking;
mod dkim;
mod domains;
mod dovecot;
mod expected;
mod folders;
mod leftovers;
mod logins;
mod mailboxes;
mod networks;
mod parameters;
mod redirects;
mod relays;
mod restrictions;
mod scripts;
mod senders;
mod settings;
mod tables;
mod tls;
mod transports;
mod twins;
mod verdicts;

pub use folders::FolderSettings;

use super::change::{Change, masked};
use super::files::Files;
use super::parse::doveconf::Block;
use super::parse::master::{self, Service};
use super::parse::postconf::Postconf;
use super::programs::{Doveadm, Postmap};
use super::report::{Findings, Status};
use asking::Candidates;
use domains::Domains;
use expected::OldTables;
pub use expected::{End, Expected, UNKNOWN_NAME};
use mail_core::settings::find;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The old host.
pub struct Host {
    /// Postfix's parameters.
    pub postconf: Postconf,
    /// Dovecot's configuration; empty without Dovecot.
    pub dovecot: Block,
    /// Its files.
    pub files: Files,
    /// Days since 1970, for the expiry of users.
    pub today: i64,
    /// `None` for a copy of a host, or saved output.
    pub postmap: Option<Postmap>,
    /// Likewise, and while Dovecot is stopped.
    pub doveadm: Option<Doveadm>,
    /// The operator's template for the homes that are not known otherwise.
    pub home: Option<String>,
}

/// What an import would do to an empty cluster.
#[derive(Default)]
pub struct Plan {
    /// In the order in which they are made.
    pub(super) steps: Vec<Step>,
    pub(super) findings: Findings,
    /// [`Change::key`] of all that the host has, also of what [`Self::without_mail`] leaves out.
    pub(super) keys: HashSet<String>,
    /// The accounts that it has something for, also with [`Self::without_mail`], and the uid of a system user.
    pub(super) owners: BTreeMap<String, Option<u32>>,
    /// Addresses whose entry exists, but could not be used in full.
    pub(super) skipped: BTreeSet<String>,
    /// Accounts that have no limit on the old host, and need no quota of their own for that.
    pub(super) unlimited: BTreeSet<String>,
    /// Names the host and its tables. What another origin has brought is not missing from this one.
    pub(super) origin: String,
    /// Where the old host's addresses led.
    pub(super) expected: Vec<Expected>,
    /// One for each account.
    pub(super) logins: Vec<Login>,
    pub(super) doveadm: Option<Doveadm>,
    /// False after [`Self::without_mail`].
    pub(super) has_mail: bool,
    pub(super) folders: FolderSettings,
}

/// A user of the old host.
pub struct Login {
    pub address: String,
    /// The name for `doveadm`.
    pub login: String,
    /// False if Dovecot denies that it exists, as for a disabled user.
    pub is_known: bool,
    /// Whether Dovecot's path for its mail exists.
    pub has_store: bool,
}

/// A change with its origin.
pub struct Step {
    pub place: String,
    pub change: Change,
    /// How it differs from the old host; may be empty.
    pub remark: String,
}

impl Step {
    pub fn text(&self) -> String {
        if self.remark.is_empty() { self.change.to_string() } else { format!("{} ({})", self.change, self.remark) }
    }
}

impl Plan {
    /// Leaves mail and Sieve scripts out, and the quotas, which would refuse some of that mail in a later run.
    pub fn without_mail(mut self) -> Plan {
        let is_left_out = |step: &Step| matches!(step.change, Change::Mail { .. } | Change::Quota { .. });
        for step in self.steps.iter().filter(|step| is_left_out(step)) {
            self.findings.add(Status::NotCarried, &step.place, format!("{}: left out by --no-mail", step.change));
        }
        self.steps.retain(|step| !is_left_out(step));
        self.has_mail = false;
        self.findings.unchecked("the mail, because of --no-mail");
        self
    }

    /// The report of a dry run without a node.
    pub fn preview(mut self) -> Findings {
        for step in &self.steps {
            self.findings.add(Status::Carried, &step.place, step.text());
        }
        self.findings
    }
}

/// `existing` are the cluster's accounts. They stand in for those in SQL or LDAP, whose passwords cannot be read.
pub fn plan(host: &Host, existing: &BTreeSet<String>) -> Plan {
    let listed = host.doveadm.iter().flat_map(Doveadm::logins).collect::<Vec<_>>();
    let mut planner = Planner {
        candidates: Candidates::gather(host, listed.iter().chain(existing).cloned()),
        old: OldTables::default(),
        people: BTreeSet::new(),
        host,
        services: Vec::new(),
        domains: Domains::default(),
        accounts: BTreeSet::new(),
        keys: HashSet::new(),
        plan: Plan { doveadm: host.doveadm.clone(), has_mail: true, ..Plan::default() },
    };
    let path = format!("{}/master.cf", host.postconf.get("config_directory"));
    planner.services = master::services(&path, &planner.read(&path).unwrap_or_default());
    domains::plan(&mut planner, existing);
    let mut virtuals = redirects::read_virtual_table(&mut planner);
    let users = accounts::plan(&mut planner, existing, &listed);
    virtuals.extend(mailboxes::plan(&mut planner, &users));
    leftovers::plan(&mut planner);
    let mut logins = relays::Logins::read(&mut planner);
    let relay = relays::plan(&mut planner, &mut logins);
    transports::plan(&mut planner, &mut logins, relay.as_deref());
    logins.report_unused(&mut planner);
    redirects::plan(&mut planner, &users, virtuals);
    planner.plan.expected = expected::all(&planner);
    let grants = senders::plan(&mut planner);
    logins::plan(&mut planner, &users, &listed, &grants);
    restrictions::plan(&mut planner);
    networks::plan(&mut planner);
    settings::plan(&mut planner);
    tls::plan(&mut planner);
    dkim::plan(&mut planner);
    parameters::account_for_the_rest(&mut planner);
    dovecot::plan(&mut planner, &users);
    folders::plan(&mut planner);
    planner.plan.steps.sort_by_key(|step| step.change.rank());
    planner.plan.keys = planner.plan.steps.iter().map(|step| step.change.key()).collect();
    let owners = planner.plan.steps.iter().filter_map(|step| step.change.account());
    planner.plan.owners = owners.map(|address| (address.clone(), None)).collect();
    planner.plan.owners.extend(users.iter().filter(|user| user.is_system).map(|user| (user.address.clone(), user.uid)));
    let tables = ["myhostname", "alias_maps", "virtual_alias_maps", "transport_maps"].map(|it| host.postconf.get(it));
    let (root, passdbs) = (host.files.locate("/"), host.dovecot.all("passdb").len());
    planner.plan.origin = format!("{}\n{passdbs}\n{}", root.display(), tables.join("\n"));
    planner.plan
}

/// A plan in the making.
struct Planner<'a> {
    host: &'a Host,
    services: Vec<Service>,
    candidates: Candidates,
    old: OldTables,
    /// The system users who are people, with or without an account.
    people: BTreeSet<String>,
    domains: Domains,
    accounts: BTreeSet<String>,
    /// [`Change::key`] of each step.
    keys: HashSet<String>,
    plan: Plan,
}

impl Planner<'_> {
    fn carry(&mut self, place: &str, change: Change) {
        self.carry_noting(place, change, "");
    }

    /// The first entry for a key counts, as in Postfix.
    fn carry_noting(&mut self, place: &str, change: Change, remark: &str) {
        if self.keys.insert(change.key()) {
            self.plan.steps.push(Step { place: place.to_owned(), change, remark: remark.to_owned() });
        } else {
            self.not_needed(place, format!("{change}: an earlier entry decides"));
        }
    }

    /// Carries a setting or an item of one, if it is valid.
    fn set(&mut self, place: &str, name: &'static str, item: impl Into<String>, remark: &str) {
        let item = item.into();
        match find(name).map(|setting| setting.check_item(&item)) {
            Some(Err(reason)) => {
                let restricts =
                    matches!(name, "dnsbl" | "milter") || item.starts_with("tls:") || item.ends_with("=reject");
                self.lost(restricts, place, format!("{name} {}: {reason}", masked(name, &item)));
            }
            _ => self.carry_noting(place, Change::Setting { name, item }, remark),
        }
    }

    fn not_needed(&mut self, place: &str, reason: impl Into<String>) {
        self.plan.findings.add(Status::NotNeeded, place, reason);
    }

    fn not_carried(&mut self, place: &str, reason: impl Into<String>) {
        self.plan.findings.add(Status::NotCarried, place, reason);
    }

    /// For what is not carried, and has kept somebody out.
    fn widens(&mut self, place: &str, reason: impl Into<String>) {
        self.plan.findings.add(Status::Unsafe, place, reason);
    }

    /// [`Self::widens`] or [`Self::not_carried`].
    fn lost(&mut self, is_unsafe: bool, place: &str, reason: impl Into<String>) {
        self.plan.findings.add(if is_unsafe { Status::Unsafe } else { Status::NotCarried }, place, reason);
    }

    fn error(&mut self, place: &str, reason: impl Into<String>) {
        self.plan.findings.add(Status::Error, place, reason);
    }

    /// `None` after reporting why the file cannot be read.
    fn read(&mut self, path: &str) -> Option<String> {
        let text = self.host.files.text(path);
        text.map_err(|error| self.error(path, format!("cannot be read: {error}"))).ok()
    }
}
