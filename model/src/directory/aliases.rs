//! Aliases and lists: their members, and who may write to them.

use super::row::{AliasRow, key};
use super::{DirectoryCommand, registry};
use super::{domain_of, groups, holders, is_address, is_over_bounds, masks, put, refused, rename, send_as, view};
use crate::format::Feature;
use crate::ids::UnixMillis;
use crate::limits::{ALIAS_BYTES_MAX, ALIAS_TARGETS_BEFORE_FORMAT_18_MAX, ALIAS_TARGETS_MAX};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Who may write to a restricted list: everyone whom one of the fields admits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Senders {
    /// Those to whom the list leads.
    pub members: bool,
    /// Every account of the list's tenant that has logged in.
    pub accounts: bool,
    /// Addresses and `@domain`s, with the form and limits of [`send_as`] grants.
    pub listed: BTreeSet<String>,
}

/// Who may write to an alias; `None` when anyone may.
pub fn senders(from: &dyn Read, address: &str) -> Result<Option<Senders>, ReadError> {
    view::read(from, &key::list_senders(address))
}

/// As [`senders`], without removed addresses: the owner of a catch-all could otherwise write in their place.
pub fn senders_in_force(from: &dyn Read, address: &str) -> Result<Option<Senders>, ReadError> {
    let Some(mut found) = senders(from, address)? else { return Ok(None) };
    for entry in std::mem::take(&mut found.listed) {
        if entry.starts_with('@') || !view::is_removed(from, &entry)? {
            found.listed.insert(entry);
        }
    }
    Ok(Some(found))
}

/// Whether getting the mail of an alias can give the right to send as it.
pub fn lends_address(from: &dyn Read, address: &str) -> Result<bool, ReadError> {
    Ok(from.get(&send_as_off(address))?.is_none())
}

/// The command that sets [`lends_address`]. It needs [`Feature::EndingAccess`].
pub fn lend_address(address: &str, lends: bool) -> DirectoryCommand {
    let value = (!lends).then(|| "off".to_owned().into());
    DirectoryCommand::SetSetting { name: registry::ALIAS_SEND_AS_OFF.of(address), value }
}

fn send_as_off(address: &str) -> Vec<u8> {
    key::setting(&registry::ALIAS_SEND_AS_OFF.of(address))
}

/// What the targets of an alias or a forwarding may be.
pub(super) struct TargetRules {
    pub count_max: usize,
    pub allows_groups: bool,
}

impl TargetRules {
    /// The active format is a row of this group, so all replicas change the rules at the same entry (I3).
    fn of_aliases(from: &dyn Read) -> Result<TargetRules, ReadError> {
        Ok(match view::supports(from, Feature::Conformance)? {
            true => TargetRules { count_max: ALIAS_TARGETS_MAX, allows_groups: true },
            false => TargetRules { count_max: ALIAS_TARGETS_BEFORE_FORMAT_18_MAX, allows_groups: false },
        })
    }

    /// Why mail cannot be sent on to these targets.
    pub fn validate(&self, txn: &dyn Txn, targets: &[String]) -> Result<Option<Refusal>, ReadError> {
        let addresses = targets.iter().filter(|target| !self.allows_groups || groups::of_target(target).is_none());
        if targets.is_empty() || !addresses.clone().all(|target| is_address(target)) {
            return Ok(Some(Refusal::Invalid));
        }
        for target in addresses {
            if is_over_bounds(txn, target)? {
                return Ok(Some(Refusal::Limit));
            }
        }
        let bytes: usize = targets.iter().map(String::len).sum();
        Ok((targets.len() > self.count_max || bytes > ALIAS_BYTES_MAX).then_some(Refusal::Limit))
    }
}

/// A list that is replaced stays restricted.
pub(super) fn set(txn: &mut dyn Txn, now: UnixMillis, address: &str, targets: &[String]) -> Result<Reply, ReadError> {
    if !is_address(address) {
        return refused(Refusal::Invalid);
    }
    if let Some(refusal) = TargetRules::of_aliases(txn)?.validate(txn, targets)? {
        return refused(refusal);
    }
    if is_over_bounds(txn, address)? {
        return refused(Refusal::Limit);
    }
    if view::domain(txn, domain_of(address))?.is_none() {
        return refused(Refusal::NotFound);
    }
    if view::account_id(txn, address)?.is_some() || masks::named_by(txn, address)?.is_some() {
        return refused(Refusal::Exists);
    }
    if view::alias(txn, address)?.is_some_and(|alias| alias.targets != targets) {
        holders::record_alias_loss(txn, now, address)?;
    }
    Ok(put(txn, &key::alias(address), &AliasRow { targets: targets.to_vec() }))
}

/// In one entry, so that a restricted list is never open under its new address, and a late repetition replaces nothing.
pub(super) fn copy(txn: &mut dyn Txn, now: UnixMillis, old: &str, new: &str) -> Result<Reply, ReadError> {
    let Some(row) = view::alias(txn, old)? else { return refused(Refusal::NotFound) };
    if old == new || view::alias(txn, new)?.is_some_and(|other| other.targets != [old]) {
        return refused(Refusal::Exists);
    }
    if let Reply::Refused(refusal) = set(txn, now, new, &row.targets)? {
        return refused(refusal);
    }

    for key in [key::list_senders, key::former_address, send_as_off] {
        if let Some(value) = txn.get(&key(old))? {
            txn.put(&key(new), &value);
        }
    }
    Ok(Reply::Done)
}

pub(super) fn remove(txn: &mut dyn Txn, now: UnixMillis, address: &str) -> Result<Reply, ReadError> {
    let Some(alias) = view::alias(txn, address)? else { return refused(Refusal::NotFound) };
    // A renamed account could still send from it.
    if let Some(account) = rename::former_owner(txn, address)?
        && view::account(txn, account)?.is_some_and(|row| alias.targets == [row.address])
    {
        holders::record_loss(txn, now, address, account)?;
    }
    holders::record_alias_loss(txn, now, address)?;
    holders::record_alias_removal(txn, now, address)?;
    for key in [key::alias, key::list_senders, key::former_address] {
        txn.delete(&key(address));
    }
    // Earlier formats lack this row.
    if !lends_address(txn, address)? {
        txn.delete(&send_as_off(address));
    }
    Ok(Reply::Done)
}

pub(super) fn change_members(
    txn: &mut dyn Txn,
    now: UnixMillis,
    address: &str,
    add: &[String],
    remove: &[String],
) -> Result<Reply, ReadError> {
    let Some(AliasRow { mut targets }) = view::alias(txn, address)? else { return refused(Refusal::NotFound) };
    if add.len().max(remove.len()) > TargetRules::of_aliases(txn)?.count_max {
        return refused(Refusal::Limit);
    }
    let mut members = BTreeSet::from_iter(targets.iter().cloned());
    if !BTreeSet::from_iter(remove).into_iter().all(|member| members.remove(member)) {
        return refused(Refusal::Stale);
    }
    targets.retain(|member| members.contains(member));
    targets.extend(add.iter().filter(|&member| members.insert(member.clone())).cloned());
    if targets.is_empty() {
        return refused(Refusal::Cannot);
    }
    set(txn, now, address, &targets)
}

pub(super) fn restrict(txn: &mut dyn Txn, address: &str, senders: Option<&Senders>) -> Result<Reply, ReadError> {
    if view::alias(txn, address)?.is_none() {
        return refused(Refusal::NotFound);
    }
    if let Some(refusal) = senders.and_then(|senders| send_as::validate(&senders.listed)) {
        return refused(refusal);
    }
    Ok(super::put_or_delete(txn, &key::list_senders(address), senders))
}
