//! Aliases and lists: their members, and who may write to them.

use super::row::{AliasRow, key};
use super::{domain_of, is_address, is_over_bounds, put, refused, send_as, view};
use crate::limits::ALIAS_TARGETS_MAX;
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Who may write to a restricted list: everyone whom one of the fields admits.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Senders {
    /// Those to whom the list leads.
    pub members: bool,
    /// Every account that has logged in.
    pub accounts: bool,
    /// Addresses and `@domain`s, with the form and limits of [`send_as`] grants.
    pub listed: BTreeSet<String>,
}

/// Who may write to an alias; `None` when anyone may.
pub fn senders(from: &dyn Read, address: &str) -> Result<Option<Senders>, ReadError> {
    view::read(from, &key::list_senders(address))
}

/// Why mail cannot be sent on to these addresses.
pub(super) fn validate_targets(txn: &dyn Txn, targets: &[String]) -> Result<Option<Refusal>, ReadError> {
    if targets.is_empty() || !targets.iter().all(|target| is_address(target)) {
        return Ok(Some(Refusal::Invalid));
    }
    for target in targets {
        if is_over_bounds(txn, target)? {
            return Ok(Some(Refusal::Limit));
        }
    }
    Ok((targets.len() > ALIAS_TARGETS_MAX).then_some(Refusal::Limit))
}

/// A list that is replaced stays restricted.
pub(super) fn set(txn: &mut dyn Txn, address: &str, targets: &[String]) -> Result<Reply, ReadError> {
    if !is_address(address) {
        return refused(Refusal::Invalid);
    }
    if let Some(refusal) = validate_targets(txn, targets)? {
        return refused(refusal);
    }
    if is_over_bounds(txn, address)? {
        return refused(Refusal::Limit);
    }
    if view::domain(txn, domain_of(address))?.is_none() {
        return refused(Refusal::NotFound);
    }
    if view::account_id(txn, address)?.is_some() {
        return refused(Refusal::Exists);
    }
    Ok(put(txn, &key::alias(address), &AliasRow { targets: targets.to_vec() }))
}

pub(super) fn remove(txn: &mut dyn Txn, address: &str) -> Result<Reply, ReadError> {
    if view::alias(txn, address)?.is_none() {
        return refused(Refusal::NotFound);
    }
    for key in [key::alias, key::list_senders, key::former_address] {
        txn.delete(&key(address));
    }
    Ok(Reply::Done)
}

pub(super) fn change_members(
    txn: &mut dyn Txn,
    address: &str,
    add: &[String],
    remove: &[String],
) -> Result<Reply, ReadError> {
    let Some(AliasRow { mut targets }) = view::alias(txn, address)? else { return refused(Refusal::NotFound) };
    if add.len().max(remove.len()) > ALIAS_TARGETS_MAX {
        return refused(Refusal::Limit);
    }
    if !remove.iter().all(|member| targets.contains(member)) {
        return refused(Refusal::Stale);
    }
    targets.retain(|member| !remove.contains(member));
    for member in add {
        if !targets.contains(member) {
            targets.push(member.clone());
        }
    }
    if targets.is_empty() {
        return refused(Refusal::Cannot);
    }
    set(txn, address, &targets)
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
