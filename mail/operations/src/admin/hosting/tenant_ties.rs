//! What still connects a domain with other tenants after it has changed its own.

use crate::admin::Admin;
use crate::admin::paging::fitting;
use mail_api::admin::AdminError;
use mail_logins::sources::configured;
use model::directory::links::{self, LinkKind};
use model::directory::{domain_of, forward, groups, tenants, view};
use model::{AccountId, Read, ReadError};
use std::collections::{BTreeMap, BTreeSet};

/// By source: ids of users, each with a group.
type Memberships = BTreeMap<String, Vec<(String, String)>>;

#[derive(Default)]
struct Ties {
    /// The groups that another tenant has members in or lists for, with the domain's members.
    groups: BTreeMap<String, Vec<(AccountId, String)>>,
    /// The aliases of other tenants, each with a target in the domain.
    lists: Vec<(String, String)>,
    /// A sentence for each forwarding or catch-all between the domain and another tenant.
    diversions: Vec<String>,
}

/// Takes the domain's accounts out of the groups that their source shares with other tenants. Returns warnings.
pub(in crate::admin) async fn cut(admin: &Admin, domain: &str) -> Result<Vec<String>, AdminError> {
    let name = domain.to_owned();
    let mut warnings = Vec::new();
    for (source, memberships) in admin.read_directory(move |rows| from_sources(rows, &name)).await? {
        let left = BTreeSet::from_iter(memberships.iter().map(|(_, group)| group.as_str()));
        warnings.extend(left.into_iter().map(|group| {
            format!("the accounts of {domain} have left the group {group} of {source}, which another tenant uses")
        }));
        admin.services.sources.leave_groups(&source, &memberships).await?;
    }
    admin.catch_up().await?;
    Ok(warnings)
}

/// A warning for each membership in another tenant's groups and lists and each diversion, after `earlier`.
pub(in crate::admin) async fn named(
    admin: &Admin,
    domain: &str,
    earlier: Vec<String>,
) -> Result<Vec<String>, AdminError> {
    let name = domain.to_owned();
    let ties = admin.read_directory(move |rows| read(rows, &name)).await?;
    let mut warnings = earlier;
    for (group, members) in ties.groups {
        warnings.extend(members.into_iter().map(|(_, member)| {
            format!("{member} is in the group {group}, which another tenant uses; see: mailnode group remove")
        }));
    }
    for (list, target) in ties.lists {
        warnings.push(format!("{target} gets the mail of {list}, which is another tenant's; see: mailnode alias list"));
    }
    warnings.extend(ties.diversions);
    Ok(fitting(warnings))
}

/// A source whose domains are all in the new tenant has moved with its groups, and merged groups were asked for.
fn from_sources(rows: &dyn Read, domain: &str) -> Result<Memberships, ReadError> {
    let (own, mut left_behind, mut found) = (tenants::of(rows, domain)?, Vec::new(), Memberships::new());
    for source in configured(rows)? {
        let homes = source.domains.iter().map(|name| tenants::of(rows, name)).collect::<Result<Vec<_>, _>>()?;
        if homes.iter().any(|home| *home != own) {
            left_behind.push(source);
        }
    }
    for (group, members) in read(rows, domain)?.groups {
        for (account, _) in members {
            if let Some(link) = links::of(rows, account, LinkKind::Password)?
                && link.managed.groups.contains(&group)
                && let Some(source) = left_behind.iter().find(|source| source.name == link.source)
                && !source.merge_groups.as_deref().unwrap_or_default().contains(&group)
            {
                found.entry(link.source).or_default().push((link.id, group.clone()));
            }
        }
    }
    Ok(found)
}

fn read(rows: &dyn Read, domain: &str) -> Result<Ties, ReadError> {
    let (own, mut ties, mut foreign) = (tenants::of(rows, domain)?, Ties::default(), BTreeSet::new());
    for (group, account) in groups::members(rows)? {
        let Some(row) = view::account(rows, account)? else { continue };
        if domain_of(&row.address) == domain {
            ties.groups.entry(group).or_default().push((account, row.address));
        } else if tenants::of(rows, domain_of(&row.address))? != own {
            foreign.insert(group);
        }
    }
    for (list, row) in view::aliases(rows)? {
        if tenants::of(rows, domain_of(&list))? == own {
            continue;
        }
        for target in row.targets {
            match groups::of_target(&target) {
                Some(group) => foreign.extend([group]),
                None if domain_of(&target) == domain => ties.lists.push((list.clone(), target)),
                None => {}
            }
        }
    }
    ties.groups.retain(|group, _| foreign.contains(group));
    ties.diversions = diversions(rows, domain)?;
    Ok(ties)
}

fn diversions(rows: &dyn Read, domain: &str) -> Result<Vec<String>, ReadError> {
    let crosses = |from: &str, target: &str| -> Result<bool, ReadError> {
        let to = domain_of(target);
        Ok((from == domain || to == domain)
            && view::domain(rows, to)?.is_some()
            && tenants::of(rows, from)? != tenants::of(rows, to)?)
    };
    let mut found = Vec::new();
    for (account, forwarding) in forward::all(rows)? {
        let Some(owner) = view::account(rows, account)?.map(|row| row.address) else { continue };
        for target in forwarding.targets {
            if crosses(domain_of(&owner), &target)? {
                found.push(format!("the forwarding of {owner} leads to {target}, which is another tenant's"));
            }
        }
    }
    for (name, row) in view::domains(rows)? {
        if let Some(target) = row.catch_all
            && crosses(&name, &target)?
        {
            found.push(format!("the catch-all address of {name} is {target}, which is another tenant's"));
        }
    }
    Ok(found)
}
