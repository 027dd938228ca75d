//! Moves what is set for a domain as a whole, and makes the old domain an alias of the new one.

use super::plan::{Change, Changes, Obstacles, Rename};
use model::directory::DirectoryCommand::*;
use model::directory::quota::Scope;
use model::directory::registry::{self, SettingKey};
use model::directory::spam::{self, SpamCommand};
use model::directory::{domain_aliases, tenants, view};
use model::{Read, ReadError};

/// A setting row that each domain can have.
#[derive(Clone, Copy)]
enum Row {
    Quota,
    Tenant,
    Hidden,
    Cap,
    Brand,
}

impl Row {
    fn key(self, domain: &str) -> SettingKey {
        match self {
            Row::Quota => Scope::Domain(domain).setting(),
            Row::Tenant => registry::TENANT.of(domain),
            Row::Hidden => registry::DOMAIN_HIDDEN.of(domain),
            Row::Cap => registry::DOMAIN_CAP.of(domain),
            Row::Brand => registry::BRAND.of(domain),
        }
    }

    /// Of the old domain, and of the new one.
    fn values(self, rename: &Rename, rows: &dyn Read) -> Result<[Option<String>; 2], ReadError> {
        Ok([view::setting(rows, &self.key(&rename.old))?, view::setting(rows, &self.key(&rename.new))?])
    }

    fn copy(self, rename: &Rename, rows: &dyn Read) -> Changes {
        let [Some(value), None] = self.values(rename, rows)? else { return Ok(Vec::new()) };
        Ok(vec![Change::new(&rename.new, SetSetting { name: self.key(&rename.new), value: Some(value.into()) })])
    }

    fn clear(self, rename: &Rename, rows: &dyn Read) -> Changes {
        let [old, new] = self.values(rename, rows)?;
        let change = || Change::new(&rename.old, SetSetting { name: self.key(&rename.old), value: None });
        Ok(Vec::from_iter((old.is_some() && old == new).then(change)))
    }
}

pub fn obstacles(rename: &Rename, rows: &dyn Read) -> Obstacles {
    let (Rename { old, new, .. }, mut found) = (rename, Vec::new());
    for (domain, other) in [(old, new), (new, old)] {
        if let Some(main) = domain_aliases::target(rows, domain)?.filter(|main| main != other) {
            found.push(format!("{domain} is an alias of {main}"));
        }
    }

    let mut differ = |what: &str, is_so: bool| found.extend(is_so.then(|| format!("they have different {what}")));
    let conflict = |[old, new]: [Option<String>; 2]| old.zip(new).is_some_and(|(old, new)| old != new);
    let tenant = tenants::of(rows, new)?;
    let can_take_tenant = tenant.is_none() && view::count_accounts(rows, Some(new))? == 0;
    differ("tenants", !can_take_tenant && tenant != tenants::of(rows, old)?);
    differ("quotas", conflict(Row::Quota.values(rename, rows)?));
    differ("caps", conflict(Row::Cap.values(rename, rows)?));
    let catch_alls = catch_alls(rename, rows)?.map(|target| target.map(|target| rename.renamed(&target)));
    differ("catch-all addresses", conflict(catch_alls));

    for (sender, listing) in spam::list(rows, &spam::Scope::Domain(old.clone()))? {
        if spam::listing(rows, &spam::Scope::Domain(new.clone()), &sender)?.is_some_and(|other| other != listing) {
            found.push(format!("one allows the sender {sender}, and the other blocks it"));
        }
    }
    Ok(found)
}

pub fn copy_quota(rename: &Rename, rows: &dyn Read) -> Changes {
    Row::Quota.copy(rename, rows)
}

pub fn clear_quota(rename: &Rename, rows: &dyn Read) -> Changes {
    Row::Quota.clear(rename, rows)
}

/// A new domain that has a brand keeps it.
pub fn copy_brand(rename: &Rename, rows: &dyn Read) -> Changes {
    Row::Brand.copy(rename, rows)
}

/// As an alias, the old domain shows the brand of the new one.
pub fn clear_brand(rename: &Rename, rows: &dyn Read) -> Changes {
    Row::Brand.clear(rename, rows)
}

pub fn copy_tenancy(rename: &Rename, rows: &dyn Read) -> Changes {
    each([Row::Tenant, Row::Hidden], |row| row.copy(rename, rows))
}

/// After the accounts: a domain that is over its cap keeps what it has.
pub fn copy_cap(rename: &Rename, rows: &dyn Read) -> Changes {
    Row::Cap.copy(rename, rows)
}

/// As an alias, the old domain has the tenant of the new one.
pub fn clear_tenancy(rename: &Rename, rows: &dyn Read) -> Changes {
    each([Row::Tenant, Row::Hidden, Row::Cap], |row| row.clear(rename, rows))
}

fn each(all: impl IntoIterator<Item = Row>, plan: impl Fn(Row) -> Changes) -> Changes {
    Ok(all.into_iter().map(plan).collect::<Result<Vec<_>, _>>()?.into_iter().flatten().collect())
}

fn catch_alls(rename: &Rename, rows: &dyn Read) -> Result<[Option<String>; 2], ReadError> {
    let of = |domain: &str| view::domain(rows, domain).map(|row| row.and_then(|row| row.catch_all));
    Ok([of(&rename.old)?, of(&rename.new)?])
}

pub fn copy_catch_all(rename: &Rename, rows: &dyn Read) -> Changes {
    let [Some(target), None] = catch_alls(rename, rows)? else { return Ok(Vec::new()) };
    let command = SetCatchAll { domain: rename.new.clone(), target: Some(rename.followed(rows, &target)?) };
    Ok(vec![Change::new(&rename.new, command)])
}

pub fn clear_catch_all(rename: &Rename, rows: &dyn Read) -> Changes {
    let [Some(_), Some(_)] = catch_alls(rename, rows)? else { return Ok(Vec::new()) };
    Ok(vec![Change::new(&rename.old, SetCatchAll { domain: rename.old.clone(), target: None })])
}

/// The old list stays: mail that is only forwarded is judged by the domain to which it was sent.
pub fn copy_spam_list(rename: &Rename, rows: &dyn Read) -> Changes {
    let (scope, mut changes) = (spam::Scope::Domain(rename.new.clone()), Vec::new());
    for (sender, listing) in spam::list(rows, &spam::Scope::Domain(rename.old.clone()))? {
        if spam::listing(rows, &scope, &sender)?.is_none() {
            let subject = format!("the sender {sender} in the spam list of {}", rename.new);
            let command = SpamCommand::SetListing { scope: scope.clone(), sender, listing: Some(listing) };
            changes.push(Change::new(subject, Spam(command)));
        }
    }
    Ok(changes)
}

/// Domain aliases form no chains, so the old domain's own aliases go first. The new domain may be one of them.
pub fn mirror(rename: &Rename, rows: &dyn Read) -> Changes {
    let Rename { old, new, .. } = rename;
    if domain_aliases::target(rows, old)?.is_some() {
        return Ok(Vec::new());
    }

    let (own, others): (Vec<_>, Vec<_>) = domain_aliases::of(rows, old)?.into_iter().partition(|name| name == new);
    let freed = own.into_iter().map(|domain| SetDomainAlias { domain, target: None });
    let mirrors = others.into_iter().chain([old.clone()]);
    let mirrored = mirrors.map(|domain| SetDomainAlias { domain, target: Some(new.clone()) });
    Ok(vec![Change { subject: old.clone(), commands: freed.chain(mirrored).collect() }])
}
