//! Domain aliases: a local domain that also has every address of another one. They do not form chains.

use super::row::key;
use super::{put_or_delete, refused, view};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};

/// The domain of which `domain` is an alias.
pub fn target(from: &dyn Read, domain: &str) -> Result<Option<String>, ReadError> {
    view::read(from, &key::domain_alias(domain))
}

/// The aliases of a domain.
pub fn of(from: &dyn Read, domain: &str) -> Result<Vec<String>, ReadError> {
    let all = view::read_all::<String>(from, &key::domain_alias(""))?.into_iter();
    Ok(all.filter(|(_, target)| target == domain).map(|(name, _)| String::from_utf8_lossy(&name).into()).collect())
}

pub(super) fn set(txn: &mut dyn Txn, domain: &str, new: Option<&str>) -> Result<Reply, ReadError> {
    for name in [domain].into_iter().chain(new) {
        if view::domain(txn, name)?.is_none() {
            return refused(Refusal::NotFound);
        }
    }
    if let Some(new) = new
        && (new == domain || target(txn, new)?.is_some() || !of(txn, domain)?.is_empty())
    {
        return refused(Refusal::Cannot);
    }
    Ok(put_or_delete(txn, &key::domain_alias(domain), new))
}
