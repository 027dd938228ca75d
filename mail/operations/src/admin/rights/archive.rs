//! The addresses that only an administrator can change, because archive rules depend on them.

use crate::admin::addresses::archives;
use crate::admin::errors::unreadable;
use crate::admin::{Admin, arguments};
use mail_api::admin::{AdminError, Naming};
use mail_core::directory::references::may_mean;
use mail_core::directory::routing::{Action, Pattern, Routing, sole_account};
use model::directory::{holders, undelete, view};
use model::{Read, ReadError, UnixMillis};
use std::collections::BTreeSet;

/// What the rules depend on now.
#[derive(Default)]
pub(super) struct Reserved {
    /// What the copies pass through or end in.
    archives: BTreeSet<String>,
    /// The target and the account of each rule that copies to its own account. Only the way there is reserved.
    self_copies: Vec<(String, String)>,
    /// The addresses that the other rules have as their pattern.
    patterns: BTreeSet<String>,
    /// The accounts that have these addresses, also as an alias.
    accounts: BTreeSet<String>,
}

impl Reserved {
    pub(super) fn read(admin: &Admin) -> Result<Reserved, AdminError> {
        let directory = &admin.services.directory;
        directory.with_rows(|rows| Reserved::of(rows, &directory.routing())).map_err(unreadable)
    }

    fn of(rows: &dyn Read, routing: &Routing) -> Result<Reserved, ReadError> {
        let mut reserved = Reserved { archives: routing.archive_names(rows)?, ..Reserved::default() };
        for rule in routing.rules() {
            let (Pattern::Address(pattern), Action::Archive(_, target)) = (&rule.pattern, &rule.action) else {
                continue;
            };
            if let Some(account) = rule.self_copier(rows)? {
                reserved.self_copies.push((target.clone(), account));
            } else {
                reserved.patterns.insert(pattern.clone());
                reserved.accounts.extend(sole_account(rows, pattern)?);
            }
        }
        Ok(reserved)
    }

    /// Whether a change at this address could take, read or end copies.
    pub(super) fn has(&self, admin: &Admin, typed: &str, naming: Naming) -> Result<bool, AdminError> {
        let Some(address) = stored(admin, typed)? else { return Ok(false) };
        let read = |rows: &dyn Read| {
            Ok(self.carries_copies(rows, &address)? || (naming != Naming::Keeps && self.is_archived(rows, &address)?))
        };
        admin.with_rows(read)
    }

    /// Whether an account or alias there would get copies, or it is an alias by which a rule finds an account.
    fn carries_copies(&self, rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
        let ways = self.self_copies.iter().filter(|(_, account)| account != address).map(|(target, _)| target);
        for name in self.archives.iter().chain(ways) {
            if may_mean(rows, name, address)? {
                return Ok(true);
            }
        }
        for pattern in &self.patterns {
            if may_mean(rows, pattern, address)? {
                return Ok(view::alias(rows, address)?.is_some());
            }
        }
        Ok(false)
    }

    /// Whether a rule names the address, or another one of the account that has it or had it until its removal.
    fn is_archived(&self, rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
        for name in self.patterns.iter().chain(&self.accounts) {
            if may_mean(rows, name, address)? || may_mean(rows, address, name)? {
                return Ok(true);
            }
        }
        for removed in undelete::retired(rows, address)? {
            for pattern in &self.patterns {
                if holders::former(rows, pattern, &(0..UnixMillis::MAX))?.contains(&removed.account) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}

/// Whether an archive would get less of an account's mail under the new address, as in another domain.
pub(super) fn loses_rule(admin: &Admin, old: &str, new: &str) -> Result<bool, AdminError> {
    let (Some(old), Some(new)) = (stored(admin, old)?, stored(admin, new)?) else { return Ok(false) };
    Ok(archives::lost_by_rename(admin, &old, &new)?.is_some())
}

/// `None` for what is no address, such as a domain.
fn stored(admin: &Admin, typed: &str) -> Result<Option<String>, AdminError> {
    match arguments::address(admin, typed) {
        Err(error) if error.is_refusal() => Ok(None),
        address => address.map(Some),
    }
}
