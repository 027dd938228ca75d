//! The index of domains, accounts and aliases.

use super::{Pattern, TextIndex};
use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use mail_core::replication::index::Index;
use model::directory::import::NewAccount;
use model::directory::rename::Referrer;
use model::directory::row::{AccountRow, AliasRow, key};
use model::directory::sync::{Batch, Linked, UserChange};
use model::directory::{DirectoryCommand, domain_of, view};
use model::{AccountId, Command, Read, ReadError, UnixMillis};
use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Unbounded};

/// See the module.
#[derive(Default)]
pub struct DirectoryIndex {
    /// By name.
    pub domains: TextIndex<String>,
    /// The class is 1 for an account with a role.
    pub accounts: Addresses,
    /// Found by their targets too.
    pub aliases: Addresses,
}

/// Addresses by domain and local part.
#[derive(Default)]
pub struct Addresses {
    index: TextIndex<String>,
    per_domain: BTreeMap<String, u64>,
}

impl Addresses {
    /// How many these domains have; `None` stands for all.
    pub fn count(&self, domains: Option<&[String]>) -> u64 {
        domains.map_or(self.index.total(), |names| names.iter().filter_map(|name| self.per_domain.get(name)).sum())
    }

    /// The first `count` matches that follow the address `after`. `domains` must be sorted.
    pub fn search(&self, domains: Option<&[String]>, after: &str, pattern: &Pattern, count: usize) -> Vec<String> {
        let after = sort_key(after);
        let range = |domain| (Excluded(format!("{domain}\0").max(after.clone())), Excluded(format!("{domain}\x01")));
        let ranges = match domains {
            Some(domains) => domains.iter().map(range).collect(),
            None => vec![(Excluded(after), Unbounded)],
        };
        let keys = ranges.into_iter().flat_map(|range| self.index.search(range, pattern)).take(count);
        keys.filter_map(|(key, _)| key.split_once('\0')).map(|(domain, local)| format!("{local}@{domain}")).collect()
    }

    fn set(&mut self, address: &str, value: Option<(String, u8)>) {
        let is_present = value.is_some();
        if self.index.set(sort_key(address), value) != is_present {
            let count = self.per_domain.entry(domain_of(address).to_owned()).or_default();
            *count = if is_present { *count + 1 } else { *count - 1 };
        }
    }
}

fn sort_key(address: &str) -> String {
    let (local, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    [domain, local].join("\0")
}

/// What a search for accounts looks at.
pub fn account_text(row: &AccountRow) -> String {
    format!("{}\n{}", row.address, row.name)
}

/// What a search for aliases looks at.
pub fn alias_text(address: &str, row: &AliasRow) -> String {
    format!("{address}\n{}", row.targets.join("\n"))
}

fn account_value(rows: &dyn Read, id: AccountId, row: &AccountRow) -> Result<(String, u8), ReadError> {
    Ok((account_text(row), u8::from(row.admin || rows.get(&key::role(id))?.is_some())))
}

impl DirectoryIndex {
    fn read_domain(&mut self, rows: &dyn Read, name: &str) -> Result<(), ReadError> {
        let text = || format!("{name}\n{}", idna::domain_to_unicode(name).0);
        self.domains.set(name.to_owned(), view::domain(rows, name)?.map(|_| (text(), 0)));
        Ok(())
    }

    fn read_address(&mut self, rows: &dyn Read, address: &str) -> Result<(), ReadError> {
        let account = view::account_by_address(rows, address)?;
        self.accounts.set(address, account.map(|(id, row)| account_value(rows, id, &row)).transpose()?);
        self.aliases.set(address, view::alias(rows, address)?.map(|row| (alias_text(address, &row), 0)));
        Ok(())
    }

    fn read_synchronised(&mut self, rows: &dyn Read, batch: &Batch) -> Result<(), ReadError> {
        use UserChange::*;
        batch.changes.iter().try_for_each(|(id, change)| match change {
            Create { address, .. }
            | AddAlias(address)
            | RemoveAlias(address)
            | UpdateReferrer { referrer: Referrer::Alias(address), .. } => self.read_address(rows, address),
            Rename { old, new } => [old, new].iter().try_for_each(|address| self.read_address(rows, address)),
            SetName(_) => Linked::by_id(rows, batch.kind, &batch.source, id)?
                .map_or(Ok(()), |linked| self.read_address(rows, &linked.row.address)),
            Adopt { .. } | Unlink | UpdateReferrer { .. } | SetPasswordStamp(_) | SetStanding(_) => Ok(()),
            SetQuota(_) | JoinGroup(_) | LeaveGroup(_) => Ok(()),
        })
    }

    fn read_imported(&mut self, rows: &dyn Read, new: &NewAccount) -> Result<(), ReadError> {
        new.aliases.iter().chain([&new.address]).try_for_each(|address| self.read_address(rows, address))
    }
}

impl Index for DirectoryIndex {
    fn build(rows: &dyn Read, _: UnixMillis) -> Result<Self, ReadError> {
        let (mut index, mut accounts) = (DirectoryIndex::default(), Vec::new());
        view::domains(rows)?.iter().try_for_each(|(name, _)| index.read_domain(rows, name))?;
        let mut page = view::accounts_after(rows, AccountId(0), ADMIN_PAGE_ITEMS_MAX)?;
        while let Some(&(last, _)) = page.last() {
            for (id, row) in page {
                accounts.push((account_value(rows, id, &row)?, row.address));
            }
            page = view::accounts_after(rows, last, ADMIN_PAGE_ITEMS_MAX)?;
        }
        accounts.sort_by_cached_key(|(_, address)| sort_key(address));
        accounts.into_iter().for_each(|(value, address)| index.accounts.set(&address, Some(value)));
        for (address, row) in view::aliases(rows)? {
            index.aliases.set(&address, Some((alias_text(&address, &row), 0)));
        }
        Ok(index)
    }

    fn refresh(&mut self, rows: &dyn Read, command: &Command, _: UnixMillis) -> Result<(), ReadError> {
        use DirectoryCommand::*;
        let Command::Directory(command) = command else { return Ok(()) };
        match command {
            AddDomain { name } | RemoveDomain { name } => self.read_domain(rows, name),
            AddAccount { address, .. }
            | RemoveAccount { address }
            | RetireAccount { address }
            | SetAlias { address, .. }
            | CopyAlias { new: address, .. }
            | RemoveAlias { address }
            | ChangeMembers { address, .. }
            | UpdateReferrer { referrer: Referrer::Alias(address), .. } => self.read_address(rows, address),
            RenameAccount { old, new } => [old, new].iter().try_for_each(|address| self.read_address(rows, address)),
            SetDisplayName { account, .. } | SetRole { account, .. } => {
                view::account(rows, *account)?.map_or(Ok(()), |row| self.read_address(rows, &row.address))
            }
            ImportAccounts { accounts } | ImportDisabledAccounts { accounts } => {
                accounts.iter().try_for_each(|new| self.read_imported(rows, new))
            }
            ImportAccountsWithSendAs { accounts, .. } => {
                accounts.iter().try_for_each(|(new, _)| self.read_imported(rows, new))
            }
            SalvageAccount { account, .. } => self.read_imported(rows, account),
            Sync(batch) => self.read_synchronised(rows, batch),
            // No wildcard: a new command must be considered here.
            SetCatchAll { .. } | SetDomainAlias { .. } | RestrictAlias { .. } | UpdateReferrer { .. } => Ok(()),
            SetCredentials { .. } | ReplaceHash { .. } | SetPasswordLink { .. } | RedeemPasswordLink { .. } => Ok(()),
            SetEnabled { .. } | Access { .. } | SendAs { .. } | SetForward { .. } | ForgetRetired { .. } => Ok(()),
            SetNode { .. } | Members(_) | SetSetting { .. } | SwapSettings { .. } | SkipAccountIds | Spam(_) => Ok(()),
            RenameRetired { .. } => Ok(()),
        }
    }

    fn size(&self) -> u64 {
        self.domains.total() + self.accounts.count(None) + self.aliases.count(None)
    }
}
