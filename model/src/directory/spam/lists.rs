//! The allow and block lists of the cluster, its domains and its accounts.

use super::key;
use super::row::{Listing, Scope};
use crate::directory::{put_or_delete, refused, view};
use crate::limits::ADDRESS_BYTES_MAX;
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};

/// The entry for exactly this address or domain.
pub fn listing(from: &dyn Read, scope: &Scope, sender: &str) -> Result<Option<Listing>, ReadError> {
    view::read(from, &key::listing(scope, sender))
}

/// The entries of one scope, ascending by sender.
pub fn list(from: &dyn Read, scope: &Scope) -> Result<Vec<(String, Listing)>, ReadError> {
    let rows = view::read_all(from, &key::listing(scope, ""))?;
    Ok(rows.into_iter().map(|(sender, listing)| (String::from_utf8_lossy(&sender).into_owned(), listing)).collect())
}

/// The entries of the cluster, then of all domains, then of all accounts.
pub fn all_lists(from: &dyn Read) -> Result<Vec<(Scope, String, Listing)>, ReadError> {
    let parse = |(key, listing): (Vec<u8>, Listing)| {
        let (scope, sender) = key::parse_listing(&key).ok_or_else(|| ReadError("malformed key in a list".into()))?;
        Ok((scope, sender.to_owned(), listing))
    };
    view::read_all(from, key::LISTS)?.into_iter().map(parse).collect()
}

pub(super) fn set(txn: &mut dyn Txn, scope: &Scope, sender: &str, new: Option<Listing>) -> Result<Reply, ReadError> {
    if sender.is_empty() || sender.len() > ADDRESS_BYTES_MAX {
        return refused(Refusal::Invalid);
    }
    let has_scope = match scope {
        Scope::Cluster => true,
        Scope::Domain(domain) => view::domain(txn, domain)?.is_some(),
        Scope::Account(account) => view::account(txn, *account)?.is_some(),
    };
    let is_listed = listing(txn, scope, sender)?.is_some();
    if !has_scope || (!is_listed && new.is_none()) {
        return refused(Refusal::NotFound);
    }
    if !is_listed && list(txn, scope)?.len() >= scope.entries_max() {
        return refused(Refusal::Limit);
    }
    Ok(put_or_delete(txn, &key::listing(scope, sender), new))
}
