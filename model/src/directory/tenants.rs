//! Tenants: named sets of domains whose accounts share folders only with each other. The domains without a tenant
//! together are the site's own.

use super::row::key;
use super::{domain_aliases, domain_of, groups, registry, view};
use crate::format::Feature;
use crate::ids::AccountId;
use crate::txn::{Read, ReadError, Txn};

/// The name of a tenant as it is kept; it has the form of a group's.
pub fn name(text: &str) -> Option<String> {
    groups::name(text)
}

/// The tenant of a domain. A domain alias without one has that of its target.
pub fn of(from: &dyn Read, domain: &str) -> Result<Option<String>, ReadError> {
    let own = |domain: &str| view::setting(from, &registry::TENANT.of(domain));
    match own(domain)? {
        None => domain_aliases::target(from, domain)?.map_or(Ok(None), |main| own(&main)),
        tenant => Ok(tenant),
    }
}

/// Whether any domain has a tenant.
pub fn exist(from: &dyn Read) -> Result<bool, ReadError> {
    Ok(!registry::TENANT.first(from, 1)?.is_empty())
}

/// Whether the accounts with these addresses may use each other's folders.
pub fn may_share(from: &dyn Read, one: &str, other: &str) -> Result<bool, ReadError> {
    let (one, other) = (domain_of(one), domain_of(other));
    Ok(one == other || of(from, one)? == of(from, other)?)
}

/// As [`may_share`], by id. An account that is unknown here belongs to no tenant.
pub fn accounts_may_share(from: &dyn Read, one: AccountId, other: AccountId) -> Result<bool, ReadError> {
    Ok(!exist(from)? || of_account(from, one)? == of_account(from, other)?)
}

/// The tenant of an account's domain.
pub fn of_account(from: &dyn Read, account: AccountId) -> Result<Option<String>, ReadError> {
    view::account(from, account)?.map_or(Ok(None), |row| of(from, domain_of(&row.address)))
}

/// Whether the users of a domain see their colleagues, and are seen by them.
pub fn has_colleagues(from: &dyn Read, domain: &str) -> Result<bool, ReadError> {
    Ok(view::setting(from, &registry::DOMAIN_HIDDEN.of(domain))?.is_none())
}

/// Whether the users of two domains see each other's names, addresses and busy times without any sharing. Unlike
/// sharing, that does not join the domains without a tenant.
pub fn are_colleagues(from: &dyn Read, one: &str, other: &str) -> Result<bool, ReadError> {
    if !view::supports(from, Feature::Colleagues)? {
        return Ok(one == other);
    }
    Ok(are_joined(from, one, other)? && has_colleagues(from, one)? && has_colleagues(from, other)?)
}

/// Whether two domains are the same, or of one named tenant.
fn are_joined(from: &dyn Read, one: &str, other: &str) -> Result<bool, ReadError> {
    Ok(one == other || of(from, one)?.zip(of(from, other)?).is_some_and(|(own, others)| own == others))
}

/// Whether `user` is among the [`groups::NEIGHBOURS`] of `owner`. An account that is unknown here is nobody's.
pub fn are_neighbours(from: &dyn Read, owner: AccountId, user: AccountId) -> Result<bool, ReadError> {
    let Some((owner, user)) = view::account(from, owner)?.zip(view::account(from, user)?) else { return Ok(false) };
    are_joined(from, domain_of(&owner.address), domain_of(&user.address))
}

/// A cluster that has never had a directory of colleagues does not publish its users by an upgrade: unrelated customers
/// may share a domain. One that has had it keeps its switches.
pub(super) fn keep_directories_off(txn: &mut dyn Txn, from: u32, to: u32) -> Result<(), ReadError> {
    if !Feature::Colleagues.is_in(from) && Feature::EndingAccess.is_in(to) {
        for (domain, _) in view::domains(txn)? {
            txn.put(&key::setting(&registry::DOMAIN_HIDDEN.of(&domain)), b"yes");
        }
    }
    Ok(())
}

/// Whether a group has a member with whom the account `owner` may share.
pub fn has_group(from: &dyn Read, owner: AccountId, group: &str) -> Result<bool, ReadError> {
    for (name, member) in groups::members(from)? {
        if name == group && accounts_may_share(from, owner, member)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Removes the tenant, the cap and the switch for colleagues of a removed domain. Earlier formats lack these rows.
pub(super) fn forget(txn: &mut dyn Txn, domain: &str) -> Result<(), ReadError> {
    for name in [registry::TENANT.of(domain), registry::DOMAIN_CAP.of(domain), registry::DOMAIN_HIDDEN.of(domain)] {
        if view::setting(txn, &name)?.is_some() {
            txn.delete(&key::setting(&name));
        }
    }
    Ok(())
}
