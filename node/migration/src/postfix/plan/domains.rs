//! The local domains, the default one, and what the machine's own names mean.

use super::super::change::Change;
use super::super::parse::table::{self, Table, words};
use super::Planner;
use mail_core::directory::{local_domain, normalise_domain};
use std::collections::{BTreeMap, BTreeSet};

/// What manuals write beside a domain in a table. Postfix ignores the value.
const MARKS: [&str; 4] = ["anything", "domain", "ok", "virtual"];

#[derive(Default)]
pub(super) struct Domains {
    /// That of system users and of logins without a domain.
    pub default: String,
    /// `myorigin`, which completes targets; it need not be local.
    pub origin: String,
    /// Whether system users had their addresses in the default domain. If not, it is a virtual one.
    pub has_system_users: bool,
    pub local: BTreeSet<String>,
    /// Other names that mean the default domain.
    collapsed: BTreeSet<String>,
    /// `mydestination`: the names at which system users and `alias_maps` got mail.
    pub destinations: BTreeSet<String>,
    /// The account of each address that was a further login for it.
    pub twins: BTreeMap<String, String>,
}

impl Domains {
    /// An address as it is spelled here. One without a domain gets the default one.
    pub fn address(&self, text: &str) -> String {
        let (local, domain) = text.rsplit_once('@').unwrap_or((text, self.default.as_str()));
        let domain = self.domain(domain);
        if self.local.contains(&domain) {
            format!("{}@{domain}", local.to_lowercase())
        } else {
            format!("{local}@{domain}")
        }
    }

    /// As [`Self::address`], for where mail goes. `root` is this machine's, whatever completed it there.
    pub fn target(&self, text: &str) -> String {
        let is_whole = text.contains('@') || text.eq_ignore_ascii_case("root");
        let address = if is_whole { self.address(text) } else { self.address(&format!("{text}@{}", self.origin)) };
        self.twins.get(&address).cloned().unwrap_or(address)
    }

    pub fn domain(&self, text: &str) -> String {
        let name = normalise_domain(text).unwrap_or_else(|_| text.to_lowercase());
        if self.collapsed.contains(&name) { self.default.clone() } else { name }
    }

    /// Whether it is a name of the machine that means the default domain.
    pub fn is_collapsed(&self, domain: &str) -> bool {
        self.collapsed.contains(domain)
    }

    /// Of an address or a domain.
    pub fn is_local(&self, text: &str) -> bool {
        self.local.contains(&self.domain(text.rsplit('@').next().unwrap_or_default()))
    }
}

/// `existing` are the node's accounts.
pub(super) fn plan(planner: &mut Planner<'_>, existing: &BTreeSet<String>) {
    let postconf = &planner.host.postconf;
    let destinations = valid(planner, "mydestination");
    let virtuals = [valid(planner, "virtual_mailbox_domains"), valid(planner, "virtual_alias_domains")].concat();
    let (hostname, mut origin) = (postconf.get("myhostname").to_lowercase(), postconf.get("myorigin"));
    if origin.starts_with('/') {
        origin = planner.read(&origin).unwrap_or_else(|| hostname.clone());
    }
    let origin = normalise_domain(origin.trim()).unwrap_or_else(|_| hostname.clone());
    let names = || destinations.iter().chain(&virtuals).map(|(_, name)| name);
    let is_localhost = |name: &str| name.split('.').next() == Some("localhost");
    let chosen = names().find(|name| **name == origin).or_else(|| names().find(|name| !is_localhost(name)));
    let of_users =
        (origin == hostname).then(|| users_domain(&destinations, &hostname, &postconf.get("mydomain"), existing));
    let is_moved = matches!(of_users, Some(Some(_)));
    let default = of_users.flatten().unwrap_or_else(|| chosen.unwrap_or(&hostname).clone());
    if default != origin && !is_moved {
        planner.not_carried("myorigin", format!("{origin} is not a local domain, so the default domain is {default}"));
    }
    if postconf.get("recipient_delimiter").is_empty() {
        planner.not_needed("recipient_delimiter", "NAME+TAG now reaches NAME");
    }
    planner.carry("myorigin", Change::Domain(default.clone()));
    planner.set("myorigin", "default-domain", default.as_str(), "");
    let mut domains = Domains { local: BTreeSet::from([default.clone()]), origin, ..Domains::default() };
    domains.destinations = destinations.iter().map(|(_, name)| name.clone()).collect();
    domains.has_system_users = !virtuals.iter().any(|(_, name)| *name == default);
    for (place, name) in &destinations {
        if *name == default {
            planner.not_needed(place, format!("{name} is the default domain"));
            continue;
        } else if is_localhost(name) {
            planner.not_needed(place, format!("{name} is this machine, and means {default}"));
        } else if *name == hostname && !is_moved {
            let others = format!("if other hosts write to it, run: mailnode domain alias {name} {default}");
            planner.not_carried(place, format!("{name} means {default} only for own clients; {others}"));
        } else {
            let alias = Change::DomainAlias { domain: name.clone(), target: default.clone() };
            planner.carry_noting(place, alias, "with all its addresses, also the virtual ones");
            // It may have addresses of its own, which lead elsewhere.
            domains.local.insert(name.clone());
            continue;
        }
        domains.collapsed.insert(name.clone());
    }
    for (place, name) in virtuals {
        if !domains.collapsed.contains(&name) && domains.local.insert(name.clone()) {
            planner.carry(&place, Change::Domain(name));
        }
    }
    domains.default = default;
    planner.domains = domains;
}

/// Debian's `myorigin` is the host's name, though people use the domain beside it in `mydestination`. That is the node's
/// own, or else `mydomain`. `None` once there are accounts at the host's name, as an earlier import has made them.
fn users_domain(
    destinations: &[(String, String)],
    hostname: &str,
    mydomain: &str,
    existing: &BTreeSet<String>,
) -> Option<String> {
    let has_accounts = |name: &str| existing.iter().any(|address| address.ends_with(&format!("@{name}")));
    let names = || destinations.iter().map(|(_, name)| name).filter(|name| !name.starts_with("localhost"));
    let chosen = names().find(|name| has_accounts(name)).or_else(|| names().find(|name| *name == mydomain));
    chosen.filter(|_| !has_accounts(hostname) && names().any(|name| name == hostname)).cloned()
}

/// The domains of a list, each with its place.
fn valid(planner: &mut Planner<'_>, parameter: &str) -> Vec<(String, String)> {
    let postconf = &planner.host.postconf;
    let maps = postconf.get(&parameter.replace("_domains", "_maps"));
    let shares_table = parameter.ends_with("_domains") && postconf.get(parameter) == maps;
    let items = if shares_table { among_addresses(planner, &maps) } else { planner.items(parameter) };
    let mut names = Vec::new();
    for (place, item) in items.into_iter().filter(|(_, item)| !item.contains('@')) {
        match local_domain(&item) {
            Ok(name) => names.push((place, name)),
            Err(error) => planner.not_carried(&place, format!("{item}: {error}")),
        }
    }
    names
}

/// The domains in a table of addresses. `ann.lee` may be a user, so a key is a domain only if an address has it or
/// its value is a usual mark.
/// Whatever is wrong with the table is reported when its addresses are read.
fn among_addresses(planner: &Planner<'_>, maps: &str) -> Vec<(String, String)> {
    let read = |word: &str| match Table::of(word) {
        Table::Text(path) => {
            let mut entries = table::entries(path, &planner.host.files.text(path).unwrap_or_default());
            if let Some(mut index) = planner.in_index(word) {
                entries.retain(|entry| index.remove(&entry.key).is_some());
                entries.extend(index.into_iter().map(|(key, value)| table::Entry {
                    place: path.to_owned(),
                    key,
                    value,
                }));
            }
            entries
        }
        Table::Inline(list) => table::inline_entries("virtual_alias_maps", list),
        Table::Static(_) => Vec::new(),
        // It is asked only for domains, so every answer marks one.
        _ => {
            let ask = |postmap| planner.candidates.ask((planner.host, postmap), word, true).ok();
            let found = planner.host.postmap.as_ref().and_then(ask).into_iter().flat_map(|answers| answers.entries);
            found
                .map(|(key, _)| table::Entry { place: "virtual domains".to_owned(), value: key.clone(), key })
                .collect()
        }
    };
    let entries: Vec<_> = words(maps).into_iter().flat_map(read).collect();
    let used: BTreeSet<&str> = entries.iter().filter_map(|entry| entry.key.rsplit_once('@')).map(|it| it.1).collect();
    let is_marked = |entry: &table::Entry| {
        entry.key.contains('.') && (entry.value == entry.key || MARKS.contains(&entry.value.to_lowercase().as_str()))
    };
    let domains = entries.iter().filter(|entry| used.contains(entry.key.as_str()) || is_marked(entry));
    domains.map(|entry| (entry.place.clone(), entry.key.clone())).collect()
}
