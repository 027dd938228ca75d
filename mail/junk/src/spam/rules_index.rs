//! Local display names and domains by what they look like, so that a message costs a lookup and no scan. Entries are
//! only added; a match is confirmed in the rows.

use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use mail_core::replication::index::Index;
use model::directory::row::AccountRow;
use model::directory::sync::Linked;
use model::directory::{DirectoryCommand, domain_of, view};
use model::{AccountId, Command, Read, ReadError, UnixMillis};
use spam::rules::imitation::{name_key, skeleton};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

#[derive(Default)]
pub(super) struct LocalNames {
    /// By [`name_hash`].
    users: BTreeSet<(u64, AccountId)>,
    /// By skeleton.
    domains: BTreeMap<String, BTreeSet<String>>,
    /// Accounts that were read, with or without a name.
    accounts: u64,
}

fn name_hash(name: &str, domain: &str) -> Option<u64> {
    Some(BuildHasherDefault::<DefaultHasher>::default().hash_one((name_key(name)?, domain)))
}

impl LocalNames {
    /// Whether an account in `domain` has a name that looks like `name`.
    pub(super) fn has_user(&self, rows: &dyn Read, name: &str, domain: &str) -> Result<bool, ReadError> {
        let Some(hash) = name_hash(name, domain) else { return Ok(false) };
        for (_, id) in self.users.range((hash, AccountId(0))..=(hash, AccountId(u64::MAX))) {
            if view::account(rows, *id)?.is_some_and(|row| name_hash(&row.name, domain_of(&row.address)) == Some(hash))
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The local domains that look like `domain`, including itself.
    pub(super) fn domains_like(&self, rows: &dyn Read, domain: &str) -> Result<Vec<&str>, ReadError> {
        let candidates = self.domains.get(&skeleton(domain)).into_iter().flatten();
        candidates
            .filter_map(|name| view::domain(rows, name).map(|row| row.and(Some(name.as_str()))).transpose())
            .collect()
    }

    fn add_domain(&mut self, name: &str) {
        self.domains.entry(skeleton(name)).or_default().insert(name.to_owned());
    }

    fn add_users(&mut self, accounts: impl IntoIterator<Item = (AccountId, AccountRow)>) {
        for (id, row) in accounts {
            self.accounts += 1;
            self.users.extend(name_hash(&row.name, domain_of(&row.address)).map(|hash| (hash, id)));
        }
    }
}

impl Index for LocalNames {
    fn build(rows: &dyn Read, _: UnixMillis) -> Result<Self, ReadError> {
        let mut index = LocalNames::default();
        view::domains(rows)?.iter().for_each(|(name, _)| index.add_domain(name));
        let mut page = view::accounts_after(rows, AccountId(0), ADMIN_PAGE_ITEMS_MAX)?;
        while let Some(&(last, _)) = page.last() {
            index.add_users(page);
            page = view::accounts_after(rows, last, ADMIN_PAGE_ITEMS_MAX)?;
        }
        Ok(index)
    }

    fn refresh(&mut self, rows: &dyn Read, command: &Command, _: UnixMillis) -> Result<(), ReadError> {
        use DirectoryCommand::*;
        let Command::Directory(command) = command else { return Ok(()) };
        let mut read = |address: &str| view::account_by_address(rows, address).map(|found| self.add_users(found));
        match command {
            AddDomain { name } => self.add_domain(name),
            SetDisplayName { account, .. } => self.add_users(view::account(rows, *account)?.map(|row| (*account, row))),
            RenameAccount { new, .. } => read(new)?,
            ImportAccounts { accounts } | ImportDisabledAccounts { accounts } => {
                accounts.iter().try_for_each(|new| read(&new.address))?;
            }
            ImportAccountsWithSendAs { accounts, .. } => accounts.iter().try_for_each(|(new, _)| read(&new.address))?,
            Sync(batch) => batch.changes.iter().try_for_each(|(id, _)| {
                Linked::by_id(rows, batch.kind, &batch.source, id)?.map_or(Ok(()), |linked| read(&linked.row.address))
            })?,
            _ => {}
        }
        Ok(())
    }

    fn size(&self) -> u64 {
        self.accounts + self.domains.len() as u64
    }
}
