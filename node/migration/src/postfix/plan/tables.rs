//! Reads the lookup tables that a parameter names, and reports those that cannot be listed. On the old host
//! `postmap` reads them; on a copy, only their text files can be.

use super::super::parse::table::{self, Entry, Table, words};
use super::super::report::Status;
use super::Planner;
use super::asking::{OF_ADDRESSES, direct};
use std::collections::{BTreeMap, HashMap, HashSet};

const REPEATED: &str = "only the first line with this key counts, so this value gets no mail; write all its values \
                        on one line, in an SQL export with GROUP_CONCAT";

impl Planner<'_> {
    /// The entries of all tables of a parameter.
    pub(super) fn table(&mut self, parameter: &str) -> Vec<Entry> {
        let list = self.host.postconf.get(parameter);
        self.entries(parameter, &list)
    }

    /// The entries of a list of tables, each key once. `static:` has the key `*`.
    pub(super) fn entries(&mut self, parameter: &str, list: &str) -> Vec<Entry> {
        let (mut entries, mut keys) = (Vec::new(), HashSet::new());
        for word in words(list) {
            let mut values = HashMap::new();
            for entry in self.one_table(parameter, word) {
                if *values.entry(entry.key.clone()).or_insert_with(|| entry.value.clone()) != entry.value {
                    // Postfix reads a text table so too, but it may be the export of rows that a database had joined.
                    let status = if word.contains("texthash:") { Status::Error } else { Status::NotCarried };
                    self.plan.findings.add(status, &entry.place, format!("{}: {REPEATED}", entry.key));
                } else if keys.insert(entry.key.clone()) {
                    entries.push(entry);
                } else {
                    self.not_needed(&entry.place, "an earlier entry has the same key");
                }
            }
        }
        entries
    }

    /// The items of a list such as `mynetworks`, which may name files and tables, each with its place.
    pub(super) fn items(&mut self, parameter: &str) -> Vec<(String, String)> {
        let (list, mut items) = (self.host.postconf.get(parameter), Vec::new());
        for word in words(&list) {
            if word.starts_with('/') {
                for (number, line) in table::logical_lines(&self.read(word).unwrap_or_default()) {
                    items
                        .extend(words(&line).into_iter().map(|item| (format!("{word}:{number}"), item.to_lowercase())));
                }
            } else if word.contains(':') && !word.starts_with(['[', '!']) {
                items.extend(self.one_table(parameter, word).into_iter().map(|entry| (entry.place, entry.key)));
            } else {
                items.push((parameter.to_owned(), word.to_lowercase()));
            }
        }
        items
    }

    pub(super) fn one_table(&mut self, parameter: &str, word: &str) -> Vec<Entry> {
        let can_ask = self.host.postmap.is_some();
        match Table::of(word) {
            Table::Text(path) => self.indexed(word, path),
            Table::Sql(path) | Table::Ldap(path) if can_ask => self.asked(parameter, word, path),
            Table::Other(_) if can_ask => self.asked(parameter, word, parameter),
            Table::Patterns(path) if can_ask && OF_ADDRESSES.contains(&parameter) => {
                self.without_postmap(parameter, word);
                self.asked(parameter, word, if path.starts_with('{') { parameter } else { path })
            }
            _ => self.without_postmap(parameter, word),
        }
    }

    /// What Postfix uses of a table that is made from a text file. `None` if `postmap` cannot list it.
    pub(super) fn in_index(&self, word: &str) -> Option<BTreeMap<String, String>> {
        let listed = self.host.postmap.as_ref().filter(|_| !word.contains("texthash:"))?.list(&direct(word)).ok()?;
        // `postalias` adds these for Sendmail and NIS.
        let listed = listed.into_iter().filter(|(key, _)| key != "@" && !key.starts_with("YP_"));
        Some(listed.map(|(key, value)| (key.to_lowercase(), value)).collect())
    }

    /// The index decides. The text file gives the lines' numbers, and may have been deleted or edited since.
    fn indexed(&mut self, word: &str, path: &str) -> Vec<Entry> {
        let Some(mut index) = self.in_index(word) else {
            if !self.host.files.may_exist(path) && self.host.files.may_exist(&format!("{path}.db")) {
                self.error(path, format!("only its index exists; on the old host, run: postmap -s {word} > {path}"));
                return Vec::new();
            }
            return table::entries(path, &self.read(path).unwrap_or_default());
        };

        let (mut entries, mut used) = (Vec::new(), HashSet::new());
        for entry in table::entries(path, &self.host.files.text(path).unwrap_or_default()) {
            let indexed = index.remove(&entry.key);
            let is_first = used.insert(entry.key.clone());
            if is_first && indexed.as_deref().map(words) != Some(words(&entry.value)) {
                let text = format!("Postfix does not use this line, and neither does the import; run: postmap {word}");
                self.not_carried(&entry.place, text);
            }
            entries.extend(if is_first { indexed.map(|value| Entry { value, ..entry }) } else { Some(entry) });
        }
        entries.extend(index.into_iter().map(|(key, value)| Entry { place: path.to_owned(), key, value }));
        entries
    }

    fn asked(&mut self, parameter: &str, word: &str, place: &str) -> Vec<Entry> {
        let Some(postmap) = &self.host.postmap else { return Vec::new() };
        let for_domains = OF_ADDRESSES.contains(&parameter) && !parameter.ends_with("_maps");
        let mut answers = match self.candidates.ask((self.host, postmap), word, for_domains) {
            Ok(answers) => answers,
            Err(error) => {
                let status = if leads_mail(parameter) { Status::Error } else { unread(parameter) };
                self.plan.findings.add(
                    status,
                    parameter,
                    format!("{place} is left out, as it cannot be read: {error}"),
                );
                return Vec::new();
            }
        };

        if parameter == "virtual_alias_maps" {
            self.candidates.fold_catch_alls(postmap, word, &mut answers.entries);
        }
        // A database has no order, and the first domain may become the default one.
        let main = self.host.postconf.get("mydomain");
        answers.entries.sort_by_key(|(key, _)| *key != main);

        if !answers.is_complete && !matches!(Table::of(word), Table::Patterns(_)) {
            let kind = direct(word).split(':').next().unwrap_or_default().to_owned();
            let text = format!(
                "a {kind} table cannot be listed, so it was asked only for the addresses and domains that the host \
                 names elsewhere; any other entry has no effect here. {}",
                how_to_export(parameter)
            );
            self.plan.findings.add(unread(parameter), place, text);
            self.note_unlisted(parameter);
        }
        let entry = |(key, value): (String, String)| Entry { place: place.to_owned(), key: key.to_lowercase(), value };
        answers.entries.into_iter().map(entry).collect()
    }

    fn note_unlisted(&mut self, parameter: &str) {
        if leads_mail(parameter) {
            self.plan.findings.unchecked(format!("the entries of {parameter} that cannot be listed"));
        }
    }

    fn without_postmap(&mut self, parameter: &str, word: &str) -> Vec<Entry> {
        let rerun = how_to_export(parameter);
        let (table, status) = (Table::of(word), unread(parameter));
        if matches!(table, Table::Sql(_) | Table::Ldap(_) | Table::Other(_)) {
            self.note_unlisted(parameter);
        }
        match table {
            Table::Text(path) => return self.indexed(word, path),
            Table::Inline(list) => return table::inline_entries(parameter, list),
            Table::Static(value) => {
                return vec![Entry { place: parameter.to_owned(), key: "*".to_owned(), value: value.to_owned() }];
            }
            Table::Patterns(path) => {
                self.note_unlisted(parameter);
                let reason = format!("{parameter} has no patterns here; {}", instead_of_patterns(parameter));
                if path.starts_with('{') {
                    self.plan.findings.add(status, parameter, reason);
                    return Vec::new();
                }
                for (number, _) in table::logical_lines(&self.read(path).unwrap_or_default()) {
                    self.plan.findings.add(status, &format!("{path}:{number}"), reason.as_str());
                }
            }
            Table::Sql(path) => {
                let query = example_query(parameter);
                let reason = format!("{path} is in SQL, which only the old host can read. {rerun}, as from `{query}`");
                self.plan.findings.add(status, parameter, reason);
            }
            Table::Ldap(path) => {
                self.plan.findings.add(
                    status,
                    parameter,
                    format!("{path} is in LDAP, which only the old host can read. {rerun}"),
                );
            }
            Table::Other(kind) => {
                self.plan.findings.add(status, parameter, format!("only the old host can read a {kind} table. {rerun}"))
            }
        }
        Vec::new()
    }
}

/// Whether an address can bounce for want of an entry.
fn leads_mail(parameter: &str) -> bool {
    OF_ADDRESSES.contains(&parameter) || parameter == "alias_maps"
}

/// Of entries that cannot be read or carried.
fn unread(parameter: &str) -> Status {
    let restricts = parameter.ends_with("_restrictions") || parameter == "smtp_tls_policy_maps";
    if restricts || parameter.ends_with("_bcc_maps") { Status::Unsafe } else { Status::NotCarried }
}

fn how_to_export(parameter: &str) -> String {
    format!("To import it, name a file in {parameter} as texthash:FILE that has one line KEY VALUE for each key")
}

fn instead_of_patterns(parameter: &str) -> &'static str {
    if parameter.contains("alias") {
        "use `mailnode alias add`, `mailnode catch-all` or `mailnode domain alias`"
    } else if parameter.contains("login") {
        "accounts send as their own addresses and aliases; for others, use `mailnode account send-as add`"
    } else {
        "use `mailnode route add` with an address, a domain or *.DOMAIN"
    }
}

/// For PostfixAdmin's schema, which most guides use.
fn example_query(parameter: &str) -> &'static str {
    match parameter {
        "virtual_alias_maps" => "SELECT address, GROUP_CONCAT(goto) FROM alias WHERE active = 1 GROUP BY address",
        "virtual_mailbox_domains" => "SELECT domain, 1 FROM domain WHERE active = 1",
        "virtual_mailbox_maps" => "SELECT username, maildir FROM mailbox WHERE active = 1",
        _ => "SELECT KEY, GROUP_CONCAT(VALUE) FROM TABLE GROUP BY KEY",
    }
}
