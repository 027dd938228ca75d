//! Pages of domains, accounts and aliases, confined to the caller's domains.

use super::page;
use crate::admin::arguments::existing_domain;
use crate::admin::errors::blocking;
use crate::admin::{self, Admin};
use crate::limits::console::SORTED_ACCOUNTS_MAX;
use crate::listing::Pattern;
use crate::listing::directory::{DirectoryIndex, account_text, alias_text};
use mail_api::admin::{
    AccountItem, AccountOrder, AccountPage, AccountSearch, AdminError, AliasPage, AliasSearch, Caller, DomainItem,
    DomainPage, DomainSearch,
};
use model::directory::{domain_aliases, view};
use model::{GroupId, Read, ReadError};
use std::collections::BTreeSet;
use std::ops::Bound::{Excluded, Unbounded};

pub async fn domains(admin: &Admin, caller: &Caller, search: DomainSearch) -> Result<DomainPage, AdminError> {
    let (limit, pattern) = (page::limit(search.limit)?, Pattern::new(page::text(search.q.as_deref())?, &[]));
    let scope = scope(admin, caller, None)?;
    read_current(admin, move |index, rows| {
        let found = index.domains.search((search.cursor.map_or(Unbounded, Excluded), Unbounded), &pattern);
        let names = found.map(|(name, _)| name).filter(|name| scope.as_ref().is_none_or(|own| own.contains(name)));
        let (items, next) = page::fill(&Vec::from_iter(names.take(limit + 1).cloned()), limit, |name| {
            let accounts = index.accounts.count(Some(std::slice::from_ref(name)));
            let (row, alias_of) = (view::domain(rows, name)?, domain_aliases::target(rows, name)?);
            let dns_faults = mail_core::health::RecordFaults::summary(rows, name)?;
            let tenant = model::directory::tenants::of(rows, name)?;
            Ok(row.map(|row| DomainItem {
                name: name.clone(),
                catch_all: row.catch_all,
                accounts,
                alias_of,
                tenant,
                dns_faults,
            }))
        })?;
        Ok(DomainPage { items, next })
    })
    .await
}

pub async fn accounts(admin: &Admin, caller: &Caller, search: AccountSearch) -> Result<AccountPage, AdminError> {
    let pattern = Pattern::new(page::text(search.q.as_deref())?, search.has_role.map(u8::from).as_slice());
    let (limit, scope) = (page::limit(search.limit)?, scope(admin, caller, search.domain.as_deref())?);
    if let Some(order) = search.sort.filter(|order| *order != AccountOrder::Address) {
        return sorted_accounts(admin, scope, pattern, order, search.cursor, limit).await;
    }
    let read = read_current(admin, move |index, rows| {
        let found = index.accounts.search(scope.as_deref(), &search.cursor.unwrap_or_default(), &pattern, limit + 1);
        let (items, next) = page::fill(&found, limit, |address| matching_account(rows, address, &pattern))?;
        Ok(AccountPage { items, next, total: index.accounts.count(scope.as_deref()) })
    });
    let mut page = read.await?;
    admin::people::quota::fill(admin, &mut page.items).await;
    Ok(page)
}

fn matching_account(rows: &dyn Read, address: &str, pattern: &Pattern) -> Result<Option<AccountItem>, ReadError> {
    let Some((id, row)) = view::account_by_address(rows, address)? else { return Ok(None) };
    let (text, item) = (account_text(&row), admin::people::accounts::item(rows, id, row)?);
    Ok(pattern.matches(&text, item.role.is_some().into()).then_some(item))
}

/// Reads all matches for each page. A cursor is the rank and address of the last item.
async fn sorted_accounts(
    admin: &Admin,
    scope: Option<Vec<String>>,
    pattern: Pattern,
    order: AccountOrder,
    cursor: Option<String>,
    limit: usize,
) -> Result<AccountPage, AdminError> {
    let parse = |cursor: String| {
        let key =
            cursor.split_once(' ').and_then(|(rank, address)| Some((rank.parse::<u64>().ok()?, address.to_owned())));
        key.ok_or_else(|| AdminError::refused("the cursor is not one of this order"))
    };
    let after = cursor.filter(|cursor| !cursor.is_empty()).map(parse).transpose()?;
    let read = read_current(admin, move |index, rows| {
        let found = index.accounts.search(scope.as_deref(), "", &pattern, SORTED_ACCOUNTS_MAX + 1);
        if found.len() > SORTED_ACCOUNTS_MAX {
            return Ok(None);
        }
        let items = found.iter().filter_map(|address| matching_account(rows, address, &pattern).transpose());
        Ok(Some((items.collect::<Result<Vec<_>, _>>()?, index.accounts.count(scope.as_deref()))))
    });
    let Some((mut items, total)) = read.await? else {
        let error = AdminError::refused(format!("at most {SORTED_ACCOUNTS_MAX} accounts can be sorted"));
        return Err(error.remedy("choose a domain, or run: mailnode account list --sort"));
    };
    if order == AccountOrder::Size {
        admin::people::quota::fill(admin, &mut items).await;
    }
    let key = |item: &AccountItem| (order.rank(item), item.address.clone());
    items.retain(|item| after.as_ref().is_none_or(|after| key(item) > *after));
    items.sort_by_cached_key(key);
    let (matches, mut items) = (items.len(), admin::fitting(items.into_iter().take(limit)));
    let next =
        items.last().filter(|_| items.len() < matches).map(key).map(|(rank, address)| format!("{rank} {address}"));
    if order != AccountOrder::Size {
        admin::people::quota::fill(admin, &mut items).await;
    }
    Ok(AccountPage { items, next, total })
}

pub async fn aliases(admin: &Admin, caller: &Caller, search: AliasSearch) -> Result<AliasPage, AdminError> {
    let pattern = Pattern::new(page::text(search.q.as_deref())?, &[]);
    let (limit, scope) = (page::limit(search.limit)?, scope(admin, caller, search.domain.as_deref())?);
    let directory = admin.services.directory.clone();
    read_current(admin, move |index, rows| {
        let found = index.aliases.search(scope.as_deref(), &search.cursor.unwrap_or_default(), &pattern, limit + 1);
        let (items, next) = page::fill(&found, limit, |address| {
            let row = view::alias(rows, address)?.filter(|row| pattern.matches(&alias_text(address, row), 0));
            row.map(|row| admin::addresses::aliases::item(&directory, rows, address.clone(), row.targets)).transpose()
        })?;
        Ok(AliasPage { items, next, total: index.aliases.count(scope.as_deref()) })
    })
    .await
}

/// The domains to search, sorted; `None` for all.
fn scope(admin: &Admin, caller: &Caller, asked: Option<&str>) -> Result<Option<Vec<String>>, AdminError> {
    let asked = asked.filter(|domain| !domain.is_empty()).map(|domain| existing_domain(admin, domain)).transpose()?;
    match (asked, caller.domains()) {
        (Some(domain), Some(own)) if !own.contains(&domain) => {
            Err(AdminError::forbidden(format!("{domain} is not one of your domains")))
        }
        (Some(domain), _) => Ok(Some(vec![domain])),
        (None, own) => Ok(own.map(|own| BTreeSet::from_iter(own).into_iter().cloned().collect())),
    }
}

/// Shows every acknowledged change if there is a quorum, and otherwise what this node has.
async fn read_current<T: Send + 'static>(
    admin: &Admin,
    read: impl FnOnce(&DirectoryIndex, &dyn Read) -> Result<T, ReadError> + Send + 'static,
) -> Result<T, AdminError> {
    admin.services.directory.catch_up().await;
    read_stale(admin, read).await
}

pub async fn read_stale<T: Send + 'static>(
    admin: &Admin,
    read: impl FnOnce(&DirectoryIndex, &dyn Read) -> Result<T, ReadError> + Send + 'static,
) -> Result<T, AdminError> {
    let (state, cluster, now) = (admin.console.clone(), admin.services.cluster.clone(), admin.services.clock.now());
    blocking(move || state.directory.read(&cluster, GroupId::DIRECTORY, now, |index, rows| read(index, &rows))).await
}
