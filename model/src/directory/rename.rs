//! New names for an account: its address and its display name. Mail, credentials and rights go by the account's id.

use super::row::{AliasRow, key};
use super::{aliases, domain_of, forward, holders, is_address, is_within_bounds, masks, put, refused, view};
use crate::ids::{AccountId, UnixMillis};
use crate::limits::ACCOUNT_NAME_BYTES_MAX;
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use faults::Fault;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A row that can name an account by its address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Referrer {
    /// The members and senders of an alias.
    Alias(String),
    /// The catch-all address of a domain.
    CatchAll(String),
    /// The forwarding of an account.
    Forward(AccountId),
}

/// The account that had this address before a rename made it an alias.
pub fn former_owner(from: &dyn Read, address: &str) -> Result<Option<AccountId>, ReadError> {
    view::read(from, &key::former_address(address))
}

/// An account's address without the suffix that it got if it was moved aside.
pub fn original_address(account: AccountId, address: &str) -> String {
    address.replace(&format!("{}@", aside_suffix(account)), "@")
}

/// Ends the local part of an account that a login source has moved aside.
pub fn aside_suffix(account: AccountId) -> String {
    format!(".former-{}", account.0)
}

/// Whether `target` names the account or alias `address`, as [`view::named_by`] finds it.
pub fn refers_to(from: &dyn Read, target: &str, address: &str) -> Result<bool, ReadError> {
    // Callers go through all aliases: most targets need no read.
    let user = address.rsplit_once('@').map_or(address, |(user, _)| user);
    Ok(target.starts_with(user) && view::named_by(from, target)?.is_some_and(|(name, _)| name == address))
}

pub(super) fn set_address(txn: &mut dyn Txn, now: UnixMillis, old: &str, new: &str) -> Result<Reply, ReadError> {
    let Some((account, mut row)) = view::account_by_address(txn, old)? else { return refused(Refusal::NoAccount) };
    if !is_address(new) || !is_within_bounds(new) {
        return refused(Refusal::Invalid);
    }
    if view::domain(txn, domain_of(new))?.is_none() {
        return refused(Refusal::NotFound);
    }
    if view::account_id(txn, new)?.is_some() || view::alias(txn, new)?.is_some_and(|alias| alias.targets != [old]) {
        return refused(Refusal::Exists);
    }
    if masks::named_by(txn, new)?.is_some() {
        return refused(Refusal::Exists);
    }
    aliases::remove(txn, now, new)?;
    row.address = new.to_owned();
    txn.put(&key::account(account), &row.encode());
    txn.put(&key::address(new), &account.0.to_be_bytes());
    txn.delete(&key::address(old));
    holders::record_loss(txn, now, old, account)?;
    if !faults::planted(Fault::RenameDropsAddress) {
        put(txn, &key::alias(old), &AliasRow { targets: vec![row.address] });
    }
    Ok(put(txn, &key::former_address(old), &account))
}

/// Does nothing unless `old` is still an alias for its former owner alone, so it never changes who gets a message.
pub(super) fn update_referrer(txn: &mut dyn Txn, referrer: &Referrer, old: &str) -> Result<Reply, ReadError> {
    let owner = former_owner(txn, old)?.map(|account| view::account(txn, account)).transpose()?.flatten();
    let Some(new) = owner.map(|row| row.address) else { return refused(Refusal::Stale) };
    if view::alias(txn, old)?.is_none_or(|alias| alias.targets != [new.as_str()]) {
        return refused(Refusal::Stale);
    }
    let renamed = (old, new.as_str());
    match referrer {
        Referrer::Alias(address) => {
            if let Some(mut row) = view::alias(txn, address)? {
                row.targets = replace(txn, row.targets, renamed)?;
                put(txn, &key::alias(address), &row);
            }
            if let Some(mut senders) = aliases::senders(txn, address)? {
                senders.listed = replace(txn, senders.listed, renamed)?.into_iter().collect();
                put(txn, &key::list_senders(address), &senders);
            }
        }
        Referrer::CatchAll(domain) => {
            if let Some(mut row) = view::domain(txn, domain)? {
                row.catch_all = replace(txn, row.catch_all, renamed)?.pop();
                put(txn, &key::domain(domain), &row);
            }
        }
        Referrer::Forward(account) => {
            if let Some(mut row) = forward::of(txn, *account)? {
                row.targets = replace(txn, row.targets, renamed)?;
                put(txn, &key::forward(*account), &row);
            }
        }
    }
    Ok(Reply::Done)
}

fn replace(
    from: &dyn Read,
    addresses: impl IntoIterator<Item = String>,
    (old, new): (&str, &str),
) -> Result<Vec<String>, ReadError> {
    let (mut replaced, mut seen) = (Vec::new(), BTreeSet::new());
    // Whatever names `old` begins with its local part, so the other members of a large list need no lookup.
    let local = old.rsplit_once('@').map_or("", |(local, _)| local);
    for mut address in addresses {
        if address.starts_with(local)
            && let Some((_, folder)) = view::named_by(from, &address)?.filter(|(name, _)| name == old)
            && let Some(updated) = view::with_subaddress(new, folder)
            && refers_to(from, &updated, new)?
        {
            address = updated;
        }
        if seen.insert(address.clone()) {
            replaced.push(address);
        }
    }
    Ok(replaced)
}

pub(super) fn set_display_name(txn: &mut dyn Txn, account: AccountId, name: &str) -> Result<Reply, ReadError> {
    let Some(mut row) = view::account(txn, account)? else { return refused(Refusal::NoAccount) };
    if name.len() > ACCOUNT_NAME_BYTES_MAX {
        return refused(Refusal::Limit);
    }
    name.clone_into(&mut row.name);
    txn.put(&key::account(account), &row.encode());
    Ok(Reply::Done)
}
