//! Where the old host's tables lead each address that they know. The node is compared with this after the import.
//!
//! The walk takes the tables as Postfix reads them, and never looks at the plan, so it does not share its mistakes:
//! virtual(5) until nothing changes, then the transport, then for a local user aliases(5) and `.forward`.

use super::Planner;
use super::transports::Fate;
use mail_core::directory::routing::ROLES;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt;

/// A local part that no host has, to see what a catch-all does.
pub const UNKNOWN_NAME: &str = "any-unknown-name";

/// Where mail ends.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum End {
    /// The mailbox that becomes this account.
    Mailbox(String),
    /// Another server.
    Outside(String),
    /// A command or a file.
    Program,
    /// The mailbox of root, who gets no account.
    Postmaster,
}

/// One address of the old host.
pub struct Expected {
    /// As it is spelled here.
    pub address: String,
    pub ends: BTreeSet<End>,
    /// The addresses on the way, and their domains, as they are spelled here.
    pub passed: BTreeSet<String>,
}

/// The targets in the tables, as they are written. Keys are in lower case.
#[derive(Default)]
pub(super) struct OldTables {
    pub virtuals: BTreeMap<String, Vec<String>>,
    /// By name. A command or a file is written `|`.
    pub aliases: BTreeMap<String, Vec<String>>,
    /// `.forward`, by the address of its user.
    pub forwards: HashMap<String, Vec<String>>,
    /// `virtual_mailbox_maps`: the address whose mailbox each key has.
    pub mailboxes: BTreeMap<String, String>,
    pub transports: HashMap<String, Fate>,
}

struct Walk<'a> {
    planner: &'a Planner<'a>,
    ends: BTreeSet<End>,
    /// Each address once for the virtual table, and once for local delivery.
    seen: BTreeSet<(bool, String)>,
}

impl fmt::Display for End {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            End::Mailbox(address) => write!(out, "the mailbox {address}"),
            End::Outside(address) => out.write_str(address),
            End::Program => out.write_str("a command or file"),
            End::Postmaster => out.write_str("root"),
        }
    }
}

/// Leaves out the addresses that lead nowhere, or only to root.
pub(super) fn all(planner: &Planner<'_>) -> Vec<Expected> {
    let mut all = BTreeMap::new();
    for typed in known_addresses(planner) {
        let address = planner.domains.address(&typed);
        if all.contains_key(&address) || !planner.domains.is_local(&address) {
            continue;
        }
        let walk = Walk::from(planner, &typed);
        let passed = walk.seen.iter().map(|(_, met)| planner.domains.address(met));
        let passed = passed.flat_map(|met| [domain_of(&met).to_owned(), met]).collect();
        let is_roots_own = address.starts_with("root@") && walk.ends.iter().all(|end| *end == End::Postmaster);
        if !walk.ends.is_empty() && !is_roots_own {
            all.insert(address.clone(), Expected { address, ends: walk.ends, passed });
        }
    }
    all.into_values().collect()
}

/// Where one address led.
pub(super) fn ends(planner: &Planner<'_>, typed: &str) -> BTreeSet<End> {
    Walk::from(planner, typed).ends
}

/// Where several have one spelling here, the first counts.
fn known_addresses(planner: &Planner<'_>) -> Vec<String> {
    let (old, domains) = (&planner.old, &planner.domains);
    let (of_machine, others): (Vec<_>, Vec<_>) = domains.destinations.iter().partition(|it| domains.is_collapsed(it));
    let keys = || old.virtuals.keys().chain(old.mailboxes.keys());
    let mut all = Vec::from_iter(keys().filter(|key| !key.starts_with('@') && key.contains('@')).cloned());
    all.sort_by_key(|key| domains.is_collapsed(domain_of(key)));
    all.extend(planner.accounts.iter().cloned());

    let users = planner.accounts.iter().filter_map(|account| account.strip_suffix(&format!("@{}", domains.default)));
    let bare = keys().filter(|key| !key.contains('@') && !domains.local.contains(*key));
    let names = Vec::from_iter(old.aliases.keys().chain(bare).map(String::as_str).chain(users));
    for domain in others.into_iter().chain(of_machine) {
        all.extend(names.iter().map(|name| format!("{name}@{domain}")));
    }

    for domain in &domains.local {
        all.extend(ROLES.iter().chain([&UNKNOWN_NAME]).map(|name| format!("{name}@{domain}")));
        // A whole domain that leads to another has all its addresses.
        let mains = old.virtuals.get(&format!("@{domain}")).into_iter().flatten().filter(|to| to.starts_with('@'));
        for main in mains {
            let names = keys().chain(&planner.accounts).filter_map(|key| key.strip_suffix(main.as_str()));
            all.extend(
                names.filter(|name| !name.is_empty() && !name.contains('+')).map(|name| format!("{name}@{domain}")),
            );
        }
    }
    all
}

fn domain_of(address: &str) -> &str {
    address.rsplit('@').next().unwrap_or_default()
}

/// The local part without its extension, and the domain.
fn split(address: &str) -> (&str, &str) {
    let (local, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    (local.split('+').next().unwrap_or_default(), domain)
}

impl<'a> Walk<'a> {
    fn from(planner: &'a Planner<'a>, typed: &str) -> Walk<'a> {
        let mut walk = Walk { planner, ends: BTreeSet::new(), seen: BTreeSet::new() };
        walk.rewrite(&typed.to_lowercase());
        walk
    }

    /// `user` is the local part that a target `@domain` gets.
    fn completed(&self, target: &str, user: &str) -> String {
        let (target, domains) = (target.to_lowercase(), &self.planner.domains);
        match target.find('@') {
            Some(0) => format!("{user}{target}"),
            Some(_) => target,
            // Postfix sent that away, or in a circle. It was meant for this machine.
            None if target == "root" && !domains.is_local(&domains.origin) => {
                format!("root@{}", domains.destinations.first().unwrap_or(&domains.default))
            }
            None => format!("{target}@{}", domains.origin),
        }
    }

    fn rewrite(&mut self, address: &str) {
        if !self.seen.insert((false, address.to_owned())) {
            return;
        }
        let (old, domains) = (&self.planner.old, &self.planner.domains);
        let (user, domain) = split(address);
        let bare = (domain == domains.origin || domains.destinations.contains(domain)).then(|| user.to_owned());
        let keys =
            [address.to_owned(), format!("{user}@{domain}")].into_iter().chain(bare).chain([format!("@{domain}")]);
        let Some(targets) = keys.filter_map(|key| old.virtuals.get(&key)).next() else { return self.deliver(address) };

        for target in targets {
            let target = self.completed(target, user);
            if split(&target) == (user, domain) { self.deliver(&target) } else { self.rewrite(&target) }
        }
    }

    fn deliver(&mut self, address: &str) {
        let Planner { old, domains, accounts, .. } = self.planner;
        let (user, domain) = split(address);
        let plain = format!("{user}@{domain}");
        let parents = domain.match_indices('.').map(|(at, _)| &domain[at..]);
        let fate = [plain.as_str(), domain].into_iter().chain(parents).find_map(|key| old.transports.get(key));
        let listed = || old.mailboxes.get(&plain).or_else(|| old.mailboxes.get(&format!("@{domain}")));

        let end = match fate {
            Some(Fate::Leaves) => Some(End::Outside(domains.address(address))),
            Some(Fate::Program) => Some(End::Program),
            Some(Fate::Nowhere) => None,
            _ if domains.destinations.contains(domain) => return self.deliver_locally(user),
            _ if accounts.contains(&domains.target(&plain)) => Some(End::Mailbox(domains.target(&plain))),
            _ if let Some(owner) = listed() => Some(End::Mailbox(owner.clone())),
            _ if user == "root" && domains.is_local(domain) => Some(End::Postmaster),
            _ => (!domains.is_local(domain)).then(|| End::Outside(address.to_owned())),
        };
        self.ends.extend(end);
    }

    /// An entry that names its own user passes the mail on to the next file, and at last to the mailbox.
    fn deliver_locally(&mut self, user: &str) {
        if !self.seen.insert((true, user.to_owned())) {
            return;
        }
        let Planner { old, domains, accounts, .. } = self.planner;
        let account = domains.target(&domains.address(user));

        for targets in [old.aliases.get(user), old.forwards.get(&account)].into_iter().flatten() {
            let mut names_itself = false;
            for target in targets {
                let whole = self.completed(target, user);
                let (name, domain) = split(&whole);
                match domains.destinations.contains(domain) {
                    _ if target == "|" => drop(self.ends.insert(End::Program)),
                    is_local if name == user && (is_local || !target.contains('@')) => names_itself = true,
                    true => self.deliver_locally(name),
                    false => self.rewrite(&whole),
                }
            }
            if !names_itself {
                return;
            }
        }

        if accounts.contains(&account) {
            self.ends.insert(End::Mailbox(account));
        } else if user == "root" {
            self.ends.insert(End::Postmaster);
        } else if self.planner.people.contains(user) {
            self.ends.insert(End::Mailbox(account));
        }
    }
}
