//! A user's colleagues in the directory: the accounts and lists of the tenant, or else of the domain. It blocks.

use crate::limits::dav::PRINCIPALS_PAGE;
use crate::recipients::{Sender, admits};
use model::directory::row::AccountRow;
use model::directory::{domain_of, groups, tenants, view};
use model::{AccountId, Read, ReadError};
use protocols_dav::directory::Colleague;
use std::ops::ControlFlow::{self, Break, Continue};

/// Whether the accounts with these addresses see each other's principals and busy time.
pub fn is_colleague(rows: &dyn Read, one: &str, other: &str) -> Result<bool, ReadError> {
    tenants::are_colleagues(rows, domain_of(one), domain_of(other))
}

/// The first `count` wanted entries of a user's directory: the other accounts, then the lists to which the user may
/// write. `None` if the user has no directory.
pub fn directory_of(
    rows: &dyn Read,
    (user, address): (AccountId, &str),
    is_wanted: &dyn Fn(&Colleague) -> bool,
    count: usize,
) -> Result<Option<Vec<Colleague>>, ReadError> {
    let domains = domains(rows, address)?;
    if domains.is_empty() {
        return Ok(None);
    }

    let mut found = Vec::new();
    each_account(rows, &domains, &mut |id, AccountRow { name, address, .. }| {
        if found.len() == count {
            return Ok(Break(()));
        }
        let colleague = Colleague { name: Some(name).filter(|name| !name.is_empty()), address, is_list: false };
        found.extend(Some(colleague).filter(|colleague| id != user && is_wanted(colleague)));
        Ok(Continue(()))
    })?;

    let sender = Sender { account: Some(user), ..Sender::NOBODY };
    for domain in &domains {
        for address in lists(rows, domain)? {
            let list = Colleague { name: None, address, is_list: true };
            if found.len() < count && is_wanted(&list) && admits(rows, &list.address, sender)? {
                found.push(list);
            }
        }
    }
    Ok(Some(found))
}

/// The domains in which the account with this address has colleagues, its own first.
pub(super) fn domains(rows: &dyn Read, address: &str) -> Result<Vec<String>, ReadError> {
    let own = domain_of(address);
    let mut candidates = vec![own.to_owned()];
    if tenants::of(rows, own)?.is_some() {
        candidates.extend(view::domains(rows)?.into_iter().map(|(name, _)| name).filter(|name| name != own));
    }

    let mut domains = Vec::new();
    for domain in candidates {
        if tenants::are_colleagues(rows, own, &domain)? {
            domains.push(domain);
        }
    }
    Ok(domains)
}

/// Visits the enabled accounts of these domains, those of each by address.
pub(super) fn each_account(
    rows: &dyn Read,
    domains: &[String],
    visit: &mut dyn FnMut(AccountId, AccountRow) -> Result<ControlFlow<()>, ReadError>,
) -> Result<(), ReadError> {
    for domain in domains {
        let mut after = Some(format!("@{domain}"));
        while let Some(last) = after {
            let mut page = view::accounts_by_address(rows, Some(&last), PRINCIPALS_PAGE)?;
            page.retain(|(_, row)| domain_of(&row.address) == domain);
            after = page.get(PRINCIPALS_PAGE - 1).map(|(_, row)| row.address.clone());

            for (id, row) in page.into_iter().filter(|(_, row)| row.enabled) {
                if visit(id, row)?.is_break() {
                    return Ok(());
                }
            }
        }
    }
    Ok(())
}

/// The aliases of a domain that lead to several addresses or to a group. Any other is a second name, perhaps a
/// private one.
fn lists(rows: &dyn Read, domain: &str) -> Result<Vec<String>, ReadError> {
    let mut lists = Vec::new();
    let mut after = Some(format!("@{domain}"));
    while let Some(last) = after {
        let mut page = view::aliases_after(rows, Some(&last), PRINCIPALS_PAGE)?;
        page.retain(|(address, _)| domain_of(address) == domain);
        after = page.get(PRINCIPALS_PAGE - 1).map(|(address, _)| address.clone());

        for (address, alias) in page {
            let is_list = alias.targets.len() > 1 || alias.targets.iter().any(|it| groups::of_target(it).is_some());
            if is_list && view::account_id(rows, &address)?.is_none() {
                lists.push(address);
            }
        }
    }
    Ok(lists)
}
