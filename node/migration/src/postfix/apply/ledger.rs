//! What earlier runs have imported, so that a rerun can tell the old host's changes from those made here.

use super::super::change::{Change, account_key};
use super::identity::Renames;
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::state_file;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashSet};
use std::io;
use std::path::Path;

/// In the data directory: a JSON object of entries by [`Change::key`].
pub(super) const NAME: &str = "postfix-import.json";
/// Begins the key that says whose an address was, on both hosts. Accounts from SQL or LDAP have one too.
const OWNER: &str = "owner ";

/// The state in which both hosts last agreed.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Entry {
    /// Digest of [`Change::value`].
    value: String,
    /// Digest of the plan's origin.
    origin: String,
    /// Of an account.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    disabled: bool,
    /// Of an account: it outlasts a rename.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    id: Option<u64>,
    /// Of an owner who is a system user of the old host.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    uid: Option<u32>,
    /// Of a route or grant: the addresses that it has here instead of the old host's. A rename does not change them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    written: BTreeMap<String, String>,
}

pub(super) struct Ledger {
    entries: BTreeMap<String, Entry>,
    /// That of this run.
    pub origin: String,
    is_changed: bool,
}

/// 64 bits: it only has to notice a change.
fn digest(key: &str, value: &str) -> String {
    blake3::hash(format!("{key}\n{value}").as_bytes()).to_hex().chars().take(16).collect()
}

impl Ledger {
    pub fn read(data: &Path) -> io::Result<Ledger> {
        let read = || -> io::Result<BTreeMap<String, Entry>> {
            let Some(bytes) = state_file::read(data, NAME, IMPORT_FILE_BYTES_MAX)? else { return Ok(BTreeMap::new()) };
            Ok(serde_json::from_slice(&bytes)?)
        };
        let about = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", data.join(NAME).display()));
        Ok(Ledger { entries: read().map_err(about)?, origin: String::new(), is_changed: false })
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The ids of the imported accounts, by their addresses on the old host.
    pub fn ids(&self) -> BTreeMap<String, u64> {
        let prefix = account_key("");
        self.entries
            .iter()
            .filter_map(|(key, entry)| Some((key.strip_prefix(prefix.as_str())?.to_owned(), entry.id?)))
            .collect()
    }

    pub fn set_id(&mut self, address: &str, id: u64) {
        if let Some(entry) = self.entries.get_mut(&account_key(address)) {
            self.is_changed |= entry.id.replace(id) != Some(id);
        }
    }

    /// The id of the account that this address was matched with, and the uid of the old host's user.
    pub fn owner(&self, address: &str) -> (Option<u64>, Option<u32>) {
        self.entries.get(&format!("{OWNER}{address}")).map_or((None, None), |entry| (entry.id, entry.uid))
    }

    pub fn set_owner(&mut self, address: &str, id: u64, uid: Option<u32>) {
        let uid = uid.or(self.owner(address).1);
        let entry = Entry { id: Some(id), uid, ..Entry::default() };
        self.is_changed |= self.entries.insert(format!("{OWNER}{address}"), entry.clone()) != Some(entry);
    }

    /// Also if the run that made it ended before it had learnt the id.
    pub fn has_account(&self, address: &str) -> bool {
        self.entries.contains_key(&account_key(address))
    }

    pub fn has(&self, change: &Change) -> bool {
        self.entries.contains_key(&change.key())
    }

    /// Whether this is the value that was imported.
    pub fn wrote(&self, key: &str, value: &str) -> bool {
        self.entries.get(key).is_some_and(|entry| entry.value == digest(key, value))
    }

    /// Whether it was imported with another value.
    pub fn differs(&self, change: &Change) -> bool {
        self.has(change) && !self.wrote(&change.key(), &change.value())
    }

    pub fn is_of_this_origin(&self, key: &str) -> bool {
        self.entries.get(key).is_some_and(|entry| entry.origin == digest("", &self.origin))
    }

    pub fn keys_besides(&self, keys: &HashSet<String>) -> Vec<String> {
        self.entries.keys().filter(|key| !keys.contains(*key) && !key.starts_with(OWNER)).cloned().collect()
    }

    pub fn was_disabled(&self, change: &Change) -> bool {
        self.entries.get(&change.key()).is_some_and(|entry| entry.disabled)
    }

    pub fn set_disabled(&mut self, change: &Change, disabled: bool) {
        if let Some(entry) = self.entries.get_mut(&change.key()) {
            self.is_changed |= std::mem::replace(&mut entry.disabled, disabled) != disabled;
        }
    }

    /// What the route or grant of this key has here for an address of the old host.
    pub fn written(&self, key: &str, address: &str) -> String {
        self.entries.get(key).and_then(|entry| entry.written.get(address)).map_or(address, String::as_str).to_owned()
    }

    /// The same for a whole item of the setting `route`.
    pub fn written_rule(&self, item: &str) -> String {
        let change = Change::Setting { name: "route", item: item.to_owned() };
        change.mapped(|address| self.written(&change.key(), address)).value()
    }

    /// For a change that is here with the current addresses. Mail has a record of its own for each account.
    pub fn add(&mut self, change: &Change, renames: &Renames) {
        if matches!(change, Change::Mail { .. }) {
            return;
        }
        let (key, disabled) = (change.key(), matches!(change, Change::Account(item) if item.disabled));
        let keeps_addresses = matches!(change, Change::Setting { .. } | Change::SendAs { .. });
        let named = if keeps_addresses { change.named() } else { Vec::new() };
        let written = named.iter().map(|address| (address.clone(), renames.current(address)));
        let entry = Entry {
            value: digest(&key, &change.value()),
            origin: digest("", &self.origin),
            disabled,
            id: None,
            uid: None,
            written: written.filter(|(there, here)| there != here).collect(),
        };
        self.is_changed |= self.entries.insert(key, entry.clone()) != Some(entry);
    }

    pub fn remove(&mut self, key: &str) {
        self.is_changed |= self.entries.remove(key).is_some();
    }

    pub fn save(&mut self, data: &Path) -> io::Result<()> {
        if !std::mem::take(&mut self.is_changed) {
            return Ok(());
        }
        state_file::replace_durably(data, NAME, &serde_json::to_vec_pretty(&self.entries)?)
    }
}
