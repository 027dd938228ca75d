//! Accounts that come from another server, many in one entry, and the replacement of the hashes that they came with.
//!
//! Each account of an entry stands alone: it is made with all its aliases, or nothing of it is.

use super::caps::Room;
use super::members::raise;
use super::row::{self, AccountRow, AliasRow, Credentials};
use super::{account_ids, domain_of, is_address, is_over_bounds, put, refused, send_as, view, withheld};
use crate::ids::{AccountId, GroupId, UnixMillis};
use crate::key::number_at;
use crate::limits::{
    ACCOUNT_NAME_BYTES_MAX, ALIASES_PER_IMPORTED_MAX, IMPORTED_PER_ENTRY_MAX, PASSWORD_HASH_BYTES_MAX,
    SCRAM_SALT_BYTES_MAX, SHARDS,
};
use crate::reply::{Imported, Refusal, Reply};
use crate::txn::{Pairs, Read, ReadError, Txn, first_in, prefix_end};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// How the counters of [`successor`] begin.
const SUCCESSION: &str = "successor of ";

/// An account to be made.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NewAccount {
    /// Its address; its domain must be local.
    pub address: String,
    /// The name of its owner; may be empty.
    pub name: String,
    /// The shard it will live in, chosen by the proposer.
    pub shard: GroupId,
    /// Its password in derived form, or the hash it came with ([`Credentials::foreign`]).
    pub credentials: Credentials,
    /// Whether it may administer.
    pub admin: bool,
    /// Addresses that become aliases for this account alone.
    pub aliases: Vec<String>,
}

/// Makes accounts in the order given, each with its send-as grants. The reply has one result per account, in that order.
pub(super) fn import<'a>(
    txn: &mut dyn Txn,
    now: UnixMillis,
    accounts: impl ExactSizeIterator<Item = (&'a NewAccount, Option<&'a BTreeSet<String>>)>,
    enabled: bool,
) -> Result<Reply, ReadError> {
    if accounts.len() > IMPORTED_PER_ENTRY_MAX {
        return refused(Refusal::Limit);
    }
    let mut results = Vec::with_capacity(accounts.len());
    let mut room = Room::default();
    for (new, grants) in accounts {
        results.push(match obstacle(txn, new)?.or(send_as::validate_grants(txn, grants)?) {
            Some(refusal) => Imported::Refused(refusal),
            None if !room.take(txn, &new.address)? => Imported::Refused(Refusal::Capped),
            None => {
                let account = account_ids::assign_next(txn)?;
                make(txn, now, account, new, enabled);
                if let Some(grants) = grants {
                    send_as::store(txn, account, grants);
                }
                Imported::Made(account)
            }
        });
    }
    Ok(Reply::Imported(results))
}

/// Makes `new` the [`successor`] of an account that a lost history had under `id` and `address`. It keeps that id
/// unless it was assigned again. Again is no error.
pub(super) fn salvage(
    txn: &mut dyn Txn,
    now: UnixMillis,
    (id, address): (AccountId, &str),
    new: &NewAccount,
    enabled: bool,
) -> Result<Reply, ReadError> {
    let account = match successor(txn, id, address)? {
        Some(account) => account,
        None => {
            let account = account_ids::assign(txn, now, id)?;
            raise(txn, &succession(id, address), account.0)?;
            raise(txn, &reservation(account), 1)?;
            account
        }
    };
    if view::counter(txn, &reservation(account))? > 0 {
        if let Some(refusal) = obstacle(txn, new)? {
            return Ok(Reply::Imported(vec![Imported::Refused(refusal)]));
        }
        txn.delete(&row::key::counter(&reservation(account)));
        make(txn, now, account, new, enabled);
    }
    Ok(Reply::Imported(vec![Imported::Made(account)]))
}

/// The account that continues one of a lost history. It may not exist yet, or no longer.
pub fn successor(from: &dyn Read, id: AccountId, address: &str) -> Result<Option<AccountId>, ReadError> {
    Ok(Some(view::counter(from, &succession(id, address))?).filter(|id| *id > 0).map(AccountId))
}

/// Whether an account of a lost history had `id` too, and has got another.
pub fn was_contested(from: &dyn Read, id: AccountId) -> Result<bool, ReadError> {
    let prefix = row::key::counter(&succession(id, ""));
    let successors = first_in(from, &prefix..&prefix_end(&prefix), usize::MAX)?;
    Ok(successors.iter().any(|(_, successor)| number_at(successor, 0) != Some(id.0)))
}

/// Whether `id` is that of a salvaged account, and of no other.
pub fn was_kept(from: &dyn Read, id: AccountId) -> Result<bool, ReadError> {
    let prefix = row::key::counter(&succession(id, ""));
    Ok(!first_in(from, &prefix..&prefix_end(&prefix), 1)?.is_empty() && !was_contested(from, id)?)
}

/// The address of a salvaged account whose own is taken.
pub fn substitute_address(id: AccountId, address: &str) -> String {
    format!("salvaged-{}@{}", id.0, domain_of(address))
}

/// The accounts that still have such an address. Their name is their own address.
pub fn substitutes(from: &dyn Read) -> Result<Vec<AccountRow>, ReadError> {
    let mut accounts = Vec::new();
    for id in BTreeSet::from_iter(successions(from)?.iter().filter_map(|(_, id)| number_at(id, 0).map(AccountId))) {
        accounts.extend(view::account(from, id)?.filter(|row| row.address == substitute_address(id, &row.address)));
    }
    Ok(accounts)
}

/// Whether `account` is the [`successor`] of one that had `address`.
pub fn continues(from: &dyn Read, account: AccountId, address: &str) -> Result<bool, ReadError> {
    let end = format!(" {address}");
    Ok(successions(from)?.iter().any(|(key, id)| number_at(id, 0) == Some(account.0) && key.ends_with(end.as_bytes())))
}

fn successions(from: &dyn Read) -> Result<Pairs, ReadError> {
    let prefix = row::key::counter(SUCCESSION);
    first_in(from, &prefix..&prefix_end(&prefix), usize::MAX)
}

fn succession(id: AccountId, address: &str) -> String {
    format!("{SUCCESSION}{} {address}", id.0)
}

/// The counter that keeps an id for a salvaged account that cannot be made yet.
fn reservation(id: AccountId) -> String {
    format!("reserved account {}", id.0)
}

/// Whether the directory had this account. An id from a history that it has lost is not that of a removed one.
pub fn was_removed(from: &dyn Read, id: AccountId) -> Result<bool, ReadError> {
    Ok(view::account(from, id)?.is_none()
        && account_ids::was_assigned(from, id)?
        && view::counter(from, &reservation(id))? == 0)
}

/// Why an account cannot be made with all its aliases.
fn obstacle(txn: &dyn Txn, new: &NewAccount) -> Result<Option<Refusal>, ReadError> {
    if !is_address(&new.address) || new.shard.is_directory() || new.shard.0 > SHARDS {
        return Ok(Some(Refusal::Invalid));
    }
    let scram = &new.credentials.scram;
    if new.name.len() > ACCOUNT_NAME_BYTES_MAX
        || new.credentials.argon2.len() > PASSWORD_HASH_BYTES_MAX
        || scram.salt.len() > SCRAM_SALT_BYTES_MAX
        || new.aliases.len() > ALIASES_PER_IMPORTED_MAX
        || is_over_bounds(txn, &new.address)?
    {
        return Ok(Some(Refusal::Limit));
    }
    if view::domain(txn, domain_of(&new.address))?.is_none() {
        return Ok(Some(Refusal::NotFound));
    }
    if view::account_id(txn, &new.address)?.is_some()
        || view::alias(txn, &new.address)?.is_some()
        || super::masks::named_by(txn, &new.address)?.is_some()
        || withheld::bars(txn, &new.address)?
    {
        return Ok(Some(Refusal::Exists));
    }
    for alias in &new.aliases {
        if let Some(refusal) = alias_obstacle(txn, alias, &new.address)? {
            return Ok(Some(refusal));
        }
    }
    Ok(None)
}

/// Why an address cannot be an alias for `target` alone. An alias that is exactly this already is no obstacle.
fn alias_obstacle(txn: &dyn Txn, alias: &str, target: &str) -> Result<Option<Refusal>, ReadError> {
    if !is_address(alias) {
        return Ok(Some(Refusal::Invalid));
    }
    if is_over_bounds(txn, alias)? {
        return Ok(Some(Refusal::Limit));
    }
    if view::domain(txn, domain_of(alias))?.is_none() {
        return Ok(Some(Refusal::NotFound));
    }
    if alias == target || view::account_id(txn, alias)?.is_some() || withheld::bars(txn, alias)? {
        return Ok(Some(Refusal::Exists));
    }
    let other = view::alias(txn, alias)?.is_some_and(|row| row.targets != [target]);
    Ok((other || super::masks::named_by(txn, alias)?.is_some()).then_some(Refusal::Exists))
}

fn make(txn: &mut dyn Txn, now: UnixMillis, account: AccountId, new: &NewAccount, enabled: bool) {
    let row = AccountRow {
        address: new.address.clone(),
        shard: new.shard,
        created_at: now,
        credentials: new.credentials.clone(),
        admin: new.admin,
        enabled,
        name: new.name.clone(),
    };
    txn.put(&row::key::address(&new.address), &account.0.to_be_bytes());
    txn.put(&row::key::account(account), &row.encode());
    for alias in &new.aliases {
        put(txn, &row::key::alias(alias), &AliasRow { targets: vec![new.address.clone()] });
    }
}

/// Replaces a hash, unless it is no longer the one that the proposer has verified a password with.
pub(super) fn replace_hash(
    txn: &mut dyn Txn,
    address: &str,
    expected: &str,
    credentials: &Credentials,
) -> Result<Reply, ReadError> {
    let Some((account, mut row)) = view::account_by_address(txn, address)? else { return refused(Refusal::NotFound) };
    if row.credentials.argon2 != expected {
        return refused(Refusal::Stale);
    }
    row.credentials = credentials.clone();
    txn.put(&row::key::account(account), &row.encode());
    Ok(Reply::Done)
}
