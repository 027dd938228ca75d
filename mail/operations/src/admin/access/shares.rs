//! Finds what is shared with a group or with `anyone`. The directory's hints name the owners, but may outlive a share,
//! so each is confirmed in its shard.

use crate::admin::Admin;
use crate::admin::effects::Holdings;
use crate::admin::errors::{blocking, transient};
use crate::limits::admin::WIDE_SHARERS_CHECKED_MAX;
use mail_api::admin::AdminError;
use mail_core::accounts::Account;
use mail_core::health::fault_tolerance::some_of;
use model::directory::registry::{self, Family};
use model::directory::{domain_of, tenants, view};
use model::mailbox::sharing::Grantee;
use model::{AccountId, Feature, Read, ReadError};
use protocols_dav::Service;
use std::collections::BTreeSet;

/// A phrase for each folder, calendar and address book that is shared with the group.
pub(in crate::admin) async fn with_group(admin: &Admin, group: &str) -> Result<Vec<String>, AdminError> {
    let hints = [registry::shared_with_group(group), registry::dav_shared_with_group(group)];
    let mut found = Vec::new();
    for owner in admin.read_directory(move |rows| hinted(rows, hints)).await? {
        let rows = admin.services.cluster.read(owner.shard).await.map_err(transient)?;
        found.extend(of_owner(admin, rows, owner, Grantee::Group(group.to_owned())).await?);
    }
    Ok(found)
}

/// A notice of the grants to `anyone` from before format 21 that reach other domains than their owner's.
pub(in crate::admin) async fn beyond_their_domain(admin: &Admin) -> Result<Option<String>, AdminError> {
    let (cluster, mut found) = (&admin.services.cluster, Vec::new());
    for owner in admin.read_directory(wide_sharers).await?.into_iter().take(WIDE_SHARERS_CHECKED_MAX) {
        let rows = match cluster.read_stale(owner.shard) {
            Ok(rows) => rows,
            Err(_) => cluster.read(owner.shard).await.map_err(transient)?,
        };
        found.extend(of_owner(admin, rows, owner, Grantee::Anyone).await?);
    }

    let remedy = "to confine one to its domain, its owner ends it and shares again; if the domains belong together, \
                  see: mailnode domain tenant --help";
    Ok((!found.is_empty()).then(|| format!("shared with anyone in all domains: {}; {remedy}", some_of(&found))))
}

/// The hinted owners without a tenant, if several domains without one have accounts.
fn wide_sharers(rows: &dyn Read) -> Result<Vec<Account>, ReadError> {
    let mut owners = Vec::new();
    for owner in hinted(rows, [registry::SHARED_WITH_ANYONE, registry::DAV_SHARED_WITH_ANYONE])? {
        if tenants::of(rows, domain_of(&owner.address))?.is_none() {
            owners.push(owner);
        }
    }
    if owners.is_empty() || !view::supports(rows, Feature::EndingAccess)? {
        return Ok(Vec::new());
    }

    let mut domains = 0;
    for (domain, _) in view::domains(rows)? {
        let first = view::accounts_by_address(rows, Some(&format!("@{domain}")), 1)?;
        let has_accounts = first.iter().any(|(_, row)| domain_of(&row.address) == domain);
        domains += usize::from(has_accounts && tenants::of(rows, &domain)?.is_none());
    }
    Ok(if domains > 1 { owners } else { Vec::new() })
}

/// Without those that were removed.
fn hinted(rows: &dyn Read, hints: [Family<AccountId>; 2]) -> Result<Vec<Account>, ReadError> {
    let mut ids = BTreeSet::new();
    for family in hints {
        ids.extend(family.all(rows)?.keys().filter_map(|id| id.parse().ok()).map(AccountId));
    }

    let mut owners = Vec::new();
    for id in ids {
        owners.extend(view::account(rows, id)?.map(|row| Account::of(id, row)));
    }
    Ok(owners)
}

async fn of_owner(
    admin: &Admin,
    shard: cluster::ReadView,
    owner: Account,
    grantee: Grantee,
) -> Result<Vec<String>, AdminError> {
    let (id, now) = (owner.id, admin.services.clock.now());
    let Holdings { folders, collections, .. } = blocking(move || Holdings::read(&shard, id, now)).await?;

    let mut found = Vec::from_iter(folders.into_iter().filter(|it| it.1.allows(&grantee)).map(|it| ("folder", it.0)));
    for (name, shared) in collections {
        let kind = if shared.service == Service::Calendars { "calendar" } else { "address book" };
        found.extend(shared.grants.iter().any(|(other, _)| *other == grantee).then_some((kind, name)));
    }
    Ok(found.into_iter().map(|(kind, name)| format!("the {kind} {name:?} of {}", owner.address)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::DirectoryCommand::{self, *};
    use model::directory::row::{Credentials, key};
    use model::memory::MemoryTxn;
    use model::{FORMAT, GroupId, Outcome, Txn};

    #[test]
    fn an_earlier_grant_to_anyone_counts_while_another_domain_without_a_tenant_has_accounts() {
        let mut rows = MemoryTxn::new();
        rows.put(&key::counter("format"), &u64::from(FORMAT).to_be_bytes());
        let mut sharers_after = |command: DirectoryCommand| {
            model::directory::apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap();
            wide_sharers(&rows).unwrap().len()
        };
        let add = |address: &str| {
            let credentials = Credentials::foreign(String::new());
            AddAccount { address: address.into(), shard: GroupId(1), credentials, admin: false }
        };
        let set = |name| SetSetting { name, value: Some("x".to_owned().into()) };

        for (command, expected) in [
            (AddDomain { name: "a.test".into() }, 0),
            (AddDomain { name: "b.test".into() }, 0),
            (add("ann@a.test"), 0),
            (set(registry::SHARED_WITH_ANYONE.of(AccountId(1))), 0),
            (add("bob@b.test"), 1),
            (set(registry::TENANT.of("b.test")), 0),
        ] {
            assert_eq!(sharers_after(command.clone()), expected, "{command:?}");
        }
    }
}
