//! Gets the entries of tables that cannot be listed, such as those in SQL or LDAP, by asking `postmap` for every
//! address and domain that the host names anywhere.

use super::super::parse::keys::{listings, splits_addresses};
use super::super::parse::table::{self, Table, unbraced, words};
use super::super::programs::{Postmap, ProgramError};
use super::Host;
use super::expected::UNKNOWN_NAME;
use mail_core::directory::routing::ROLES;
use std::collections::{BTreeSet, HashMap};
use std::io::Write as _;
use std::time::UNIX_EPOCH;

/// The parameters whose keys are the host's addresses or domains.
pub(super) const OF_ADDRESSES: [&str; 6] = [
    "virtual_alias_maps",
    "virtual_mailbox_maps",
    "virtual_alias_domains",
    "virtual_mailbox_domains",
    "mydestination",
    "relay_domains",
];

/// Combinations of a local part and a domain that one table is asked for: about a minute of queries.
const COMBINATIONS_MAX: usize = 300_000;

/// What the host's tables may be asked for.
#[derive(Default)]
pub(super) struct Candidates {
    addresses: BTreeSet<String>,
    local_parts: BTreeSet<String>,
    domains: BTreeSet<String>,
    /// By table.
    own: HashMap<String, Keys>,
}

/// What one table says about its own keys.
#[derive(Clone, Default)]
struct Keys {
    whole: BTreeSet<String>,
    local_parts: BTreeSet<String>,
    splits_addresses: bool,
    is_complete: bool,
}

/// The entries that a table has for the candidates.
pub(super) struct Answers {
    pub entries: Vec<(String, String)>,
    /// False if it may have others.
    pub is_complete: bool,
}

impl Candidates {
    /// `logins` are those of Dovecot and of the node.
    pub fn gather(host: &Host, logins: impl IntoIterator<Item = String>) -> Candidates {
        let mut all = Candidates { local_parts: ROLES.map(str::to_owned).into(), ..Candidates::default() };
        let Some(postmap) = &host.postmap else { return all };

        let mut names = Vec::from_iter(["myhostname", "mydomain"].map(|name| host.postconf.get(name)));
        for parameter in OF_ADDRESSES {
            for word in words(&host.postconf.get(parameter)) {
                if !word.contains(':') {
                    names.push(word.to_owned());
                    continue;
                }
                let keys = all.own.entry(word.to_owned()).or_insert_with(|| keys_of(host, postmap, word));
                names.extend(keys.whole.iter().cloned());
                all.local_parts.extend(keys.local_parts.iter().cloned());
            }
        }

        for name in names.into_iter().chain(logins.into_iter().filter(|login| login.contains('@'))) {
            all.add(&name.to_lowercase());
        }
        all
    }

    fn add(&mut self, name: &str) {
        let (local, domain) = name.rsplit_once('@').unwrap_or(("", name));
        self.domains.extend(domain.contains('.').then(|| domain.to_owned()));
        if !local.is_empty() {
            self.local_parts.insert(local.to_owned());
            self.addresses.insert(name.to_owned());
        }
    }

    /// Asks a table of a parameter. With `for_domains`, it is taken as a list of domains.
    pub fn ask(
        &self,
        (host, postmap): (&Host, &Postmap),
        word: &str,
        for_domains: bool,
    ) -> Result<Answers, ProgramError> {
        let own = self.own.get(word).cloned().unwrap_or_else(|| keys_of(host, postmap, word));
        let combinations = self.local_parts.len() * self.domains.len();
        let is_complete = own.is_complete && (for_domains || !own.splits_addresses || combinations <= COMBINATIONS_MAX);
        let mut open = match for_domains {
            true => self.domains.clone(),
            // A table of next hops or senders that names its own keys needs no others.
            false if !self.own.contains_key(word) && own.is_complete && !own.splits_addresses => own.whole,
            false => self.addresses_for(word, own),
        };

        // A target is looked up in turn.
        let (mut asked, mut entries) = (BTreeSet::new(), Vec::new());
        while !open.is_empty() {
            let found = postmap.query(&direct(word), &open)?;
            asked.append(&mut open);
            let targets = found.iter().flat_map(|(_, value)| words(value)).map(str::to_lowercase);
            let is_ours = |to: &String| to.rsplit_once('@').is_some_and(|(_, domain)| self.domains.contains(domain));
            open.extend(targets.filter(|to| is_ours(to) && !asked.contains(to) && asked.len() < 2 * COMBINATIONS_MAX));
            entries.extend(found);
        }
        Ok(Answers { entries, is_complete })
    }

    /// A query or a pattern may answer for any name in a domain, as iRedMail's catch-alls do. Those answers become the
    /// one entry `@DOMAIN`.
    pub fn fold_catch_alls(&self, postmap: &Postmap, word: &str, entries: &mut Vec<(String, String)>) {
        let unknown = self.domains.iter().map(|domain| format!("{UNKNOWN_NAME}@{domain}")).collect();
        for (asked, answer) in postmap.query(&direct(word), &unknown).unwrap_or_default() {
            let catch_all = asked.replace(UNKNOWN_NAME, "");
            let is_implied = |key: &str, value: &str| {
                key.strip_suffix(&catch_all)
                    .is_some_and(|name| name.is_empty() || value == answer.replace(UNKNOWN_NAME, name))
            };
            entries.retain(|(key, value)| !is_implied(key, value));
            entries.push((catch_all, answer.replace(UNKNOWN_NAME, "")));
        }
    }

    fn addresses_for(&self, word: &str, own: Keys) -> BTreeSet<String> {
        let roles = ROLES.map(str::to_owned).into();
        let is_small = self.local_parts.len() * self.domains.len() <= COMBINATIONS_MAX;
        let local_parts =
            if (own.splits_addresses || !own.is_complete) && is_small { &self.local_parts } else { &roles };

        let mut all = self.addresses.clone();
        // Those of a table that is not among [`OF_ADDRESSES`] are no candidates yet.
        let unseen = if self.own.contains_key(word) { BTreeSet::new() } else { own.local_parts };
        for domain in &self.domains {
            all.extend(local_parts.iter().chain(&unseen).map(|local| format!("{local}@{domain}")));
        }
        // Postfix asks patterns only for whole addresses.
        if !matches!(Table::of(word), Table::Patterns(_)) {
            all.extend(self.domains.iter().map(|domain| format!("@{domain}")).chain(own.whole));
        }
        all
    }
}

/// The table without the proxy, which answers only while Postfix runs.
pub(super) fn direct(word: &str) -> String {
    word.replace("proxy:", "")
}

fn keys_of(host: &Host, postmap: &Postmap, word: &str) -> Keys {
    let word = &direct(word);
    let (kind, name) = word.split_once(':').unwrap_or_default();
    let whole = match Table::of(word) {
        Table::Sql(path) | Table::Ldap(path) => return keys_in_database(host, postmap, kind, path).unwrap_or_default(),
        Table::Other("unionmap" | "pipemap") => {
            let parts = Vec::from_iter(words(unbraced(name)).into_iter().map(|part| keys_of(host, postmap, part)));
            return Keys {
                splits_addresses: parts.iter().any(|part| part.splits_addresses),
                is_complete: parts.iter().all(|part| part.is_complete),
                local_parts: parts.iter().flat_map(|part| part.local_parts.clone()).collect(),
                whole: parts.into_iter().flat_map(|part| part.whole).collect(),
            };
        }
        Table::Text(_) => postmap.list(word).ok().map(|all| all.into_iter().map(|(key, _)| key).collect()),
        Table::Inline(list) => Some(table::inline_entries("", list).into_iter().map(|entry| entry.key).collect()),
        Table::Static(_) | Table::Patterns(_) | Table::Other(_) => None,
    };
    Keys { is_complete: whole.is_some(), whole: whole.unwrap_or_default(), ..Keys::default() }
}

fn keys_in_database(host: &Host, postmap: &Postmap, kind: &str, path: &str) -> Option<Keys> {
    let configuration = host.files.text(path).ok()?;
    let listings = listings(&configuration, kind == "ldap");
    let mut keys = Keys {
        splits_addresses: splits_addresses(&configuration),
        is_complete: !listings.is_empty(),
        ..Keys::default()
    };

    for listing in listings {
        // Only its owner can read it.
        let mut file = tempfile::NamedTempFile::new().ok()?;
        file.write_all(listing.configuration.as_bytes()).ok()?;
        // Postfix waits two seconds for a file that has just changed.
        file.as_file().set_modified(UNIX_EPOCH).ok()?;
        let any = BTreeSet::from(["any@mailnode.invalid".to_owned()]);
        let answer = postmap.query(&format!("{kind}:{}", file.path().display()), &any);

        keys.is_complete &= answer.is_ok();
        let found = answer.iter().flatten().flat_map(|(_, all)| all.split(',')).map(|key| key.trim().to_lowercase());
        for key in found.filter(|key| !key.is_empty()) {
            let is_local_part = listing.has_local_parts && !key.contains('@');
            if is_local_part {
                keys.local_parts.insert(key)
            } else {
                keys.whole.insert(key)
            };
        }
    }
    Some(keys)
}
