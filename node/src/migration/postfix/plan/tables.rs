//! Reads the lookup tables that a parameter names, and reports those that cannot be listed.

use super::super::parse::table::{self, Entry, Table, words};
use super::Planner;
use std::collections::HashSet;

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
            for entry in self.one_table(parameter, word) {
                if keys.insert(entry.key.clone()) {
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
        let rerun = format!("name that file in {parameter} as texthash:FILE, and run `mailnode import postfix` again");
        match Table::of(word) {
            Table::Text(path) => return table::entries(path, &self.read(path).unwrap_or_default()),
            Table::Inline(list) => return table::inline_entries(parameter, list),
            Table::Static(value) => {
                return vec![Entry { place: parameter.to_owned(), key: "*".to_owned(), value: value.to_owned() }];
            }
            Table::Patterns(path) => {
                let reason = format!("{parameter} has no patterns here; {}", instead_of_patterns(parameter));
                if path.starts_with('{') {
                    self.not_carried(parameter, reason);
                    return Vec::new();
                }
                for (number, _) in table::logical_lines(&self.read(path).unwrap_or_default()) {
                    self.not_carried(&format!("{path}:{number}"), reason.as_str());
                }
            }
            Table::Sql(path) => {
                let query = example_query(parameter);
                let reason = format!("{path} is in SQL; export it, as with `mariadb -BNe '{query}' > FILE`, {rerun}");
                self.not_carried(parameter, reason);
            }
            Table::Ldap(path) => self.not_carried(
                parameter,
                format!(
                    "{path} is in LDAP; `mailnode auth add ldap` brings accounts with their aliases; \
                     export anything else as KEY VALUE lines, {rerun}"
                ),
            ),
            Table::Other(kind) => {
                self.not_carried(parameter, format!("a {kind} table is not read; write KEY VALUE lines, {rerun}"));
            }
        }
        Vec::new()
    }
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
        "virtual_alias_maps" => "SELECT address, goto FROM alias WHERE active = 1",
        "virtual_mailbox_domains" => "SELECT domain, 1 FROM domain WHERE active = 1",
        "virtual_mailbox_maps" => "SELECT username, maildir FROM mailbox WHERE active = 1",
        _ => "SELECT KEY, VALUE FROM TABLE",
    }
}
