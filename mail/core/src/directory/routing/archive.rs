//! Where the copies for an archive go. No catch-all gets them: its owner was not meant to read others' mail.

use super::{Action, Hop, Pattern, Routing, Rule};
use crate::accounts::account_of;
use model::directory::view::{self, NoTarget, Routes, Target};
use model::directory::{domain_aliases, domain_of, forward, groups, withheld};
use model::{AccountId, Read, ReadError};
use std::collections::BTreeSet;

/// Ends the expansion at every unknown address, as if it had a route.
struct Uncaught<'a>(&'a Routing);

impl Routes for Uncaught<'_> {
    fn diverts(&self, address: &str, is_named: bool) -> bool {
        !is_named || self.0.diverts(address, is_named)
    }
}

/// The account that a normalised address names, itself or as an alias of that account alone.
///
/// # Errors
/// When the rows cannot be read.
pub fn sole_account(rows: &dyn Read, address: &str) -> Result<Option<String>, ReadError> {
    let Some((name, _)) = view::named_by(rows, address)? else { return Ok(None) };
    let Some(alias) = view::alias(rows, &name)? else { return Ok(view::account_id(rows, &name)?.map(|_| name)) };
    let mut sole = None;
    for target in &alias.targets {
        let Some((member, _)) = view::named_by(rows, target)? else { return Ok(None) };
        if view::account_id(rows, &member)?.is_none() || sole.as_ref().is_some_and(|first| *first != member) {
            return Ok(None);
        }
        sole = Some(member);
    }
    Ok(sole)
}

impl Rule {
    /// The account whose mail it copies to that same account, as into Sent. The account need not exist yet.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn self_copier(&self, rows: &dyn Read) -> Result<Option<String>, ReadError> {
        let (Pattern::Address(pattern), Action::Archive(_, target)) = (&self.pattern, &self.action) else {
            return Ok(None);
        };
        let owner = |address: &str| -> Result<Option<String>, ReadError> {
            match view::named_by(rows, address)? {
                Some(_) => sole_account(rows, address),
                None => Ok(Some(view::split_subaddress(address).0)),
            }
        };
        let (of_pattern, of_target) = (owner(pattern)?, owner(target)?);
        Ok(if of_pattern == of_target { of_pattern } else { None })
    }
}

impl Routing {
    /// As [`view::expand_routed`] for a normalised address, but without catch-alls.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn archive_targets(&self, rows: &dyn Read, address: &str) -> Result<Result<Vec<Target>, NoTarget>, ReadError> {
        let reached = match view::expand_routed(rows, address, &Uncaught(self))? {
            Ok(expansion) => expansion.targets,
            Err(reason) => return Ok(Err(reason)),
        };
        let mut targets = Vec::new();
        for target in reached {
            match target {
                Target::Outside(address) => match self.leaving_as(rows, address.clone())? {
                    Some(routed) => targets.push(Target::Outside(routed)),
                    // `Uncaught` has ended the expansion before it could see that.
                    None => targets.extend(
                        withheld::find(rows, &address)?
                            .map(|found| Target::Waiting { address: found.address, folder: found.folder }),
                    ),
                },
                local => targets.push(local),
            }
        }
        Ok(if targets.is_empty() { Err(NoTarget::Unknown) } else { Ok(targets) })
    }

    pub(super) fn archive_accounts(&self, rows: &dyn Read) -> Result<BTreeSet<AccountId>, ReadError> {
        let mut accounts = BTreeSet::new();
        for rule in self.rules() {
            if let Action::Archive(_, archive) = &rule.action
                && rule.self_copier(rows)?.is_none()
            {
                accounts.extend(self.archive_targets(rows, archive)?.iter().flatten().filter_map(account_of));
            }
        }
        Ok(accounts)
    }

    /// Whether the copies for this archive reach nobody.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn is_dead_archive(&self, rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
        let is_discarded = |address: &str| matches!(self.next_hop(None, address), Hop::Discard | Hop::Reject);
        Ok(match self.archive_targets(rows, address)? {
            Ok(targets) => targets.iter().all(|target| matches!(target, Target::Outside(to) if is_discarded(to))),
            Err(NoTarget::NotLocal) => is_discarded(address),
            Err(NoTarget::Unknown | NoTarget::Loop) => true,
        })
    }

    /// The archive addresses and all that they lead to, as written, whether or not these exist. Routes are ignored,
    /// since the names behind one count again when it is removed. A [`Rule::self_copier`] is no archive.
    ///
    /// # Errors
    /// When the rows cannot be read.
    pub fn archive_names(&self, rows: &dyn Read) -> Result<BTreeSet<String>, ReadError> {
        let mut next = Vec::new();
        for rule in self.rules() {
            if let Action::Archive(_, address) = &rule.action
                && rule.self_copier(rows)?.is_none()
            {
                next.push(address.clone());
            }
        }
        let (mut names, mut memberships) = (BTreeSet::new(), groups::Memberships::default());
        while let Some(written) = next.pop() {
            if !names.insert(written.clone()) {
                continue;
            }
            if let Some(group) = groups::of_target(&written) {
                next.extend(memberships.addresses(rows, &group)?);
            } else if let Some((name, _)) = view::named_by(rows, &written)? {
                let targets = match view::account_id(rows, &name)? {
                    Some(account) => forward::of(rows, account)?.map(|forward| forward.targets),
                    None => view::alias(rows, &name)?.map(|alias| alias.targets),
                };
                next.extend(targets.unwrap_or_default());
            }
        }
        names.retain(|name| name.contains('@'));
        Ok(names)
    }

    /// `None` for an unknown local address without a route.
    fn leaving_as(&self, rows: &dyn Read, address: String) -> Result<Option<String>, ReadError> {
        let own = domain_of(&address);
        if view::domain(rows, own)?.is_none() || view::named_by(rows, &address)?.is_some() {
            return Ok(Some(address));
        }
        let local = address.rsplit_once('@').map_or("", |(local, _)| local);
        let in_main = domain_aliases::target(rows, own)?.map(|main| format!("{local}@{main}"));
        Ok([address].into_iter().chain(in_main).find(|form| self.diverts(form, false)))
    }
}
