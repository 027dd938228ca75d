//! The tenants, caps and directories of domains. Apply enforces caps, and sessions confine sharing.

use super::tenant_ties;
use crate::admin::Admin;
use crate::admin::arguments::local_domain_name;
use crate::admin::errors::refusal_words;
use crate::admin::people::quota::limit;
use mail_api::admin::{AdminError, Tenancy};
use mail_api::execute;
use mail_core::quota::cap_refusal;
use model::directory::caps::{Allotted, Cap, Excess, Room};
use model::directory::registry::{self, SettingKey};
use model::directory::row::SettingValue;
use model::directory::{DirectoryCommand, tenants};
use model::limits::GROUP_NAME_BYTES_MAX;
use model::{Read, ReadError, Refusal};

execute! { admin: Admin;
    DomainTenancy { domain } => show(admin, local_domain_name(admin.refreshed().await, &domain)?).await,
    DomainTenant { domain, tenant } => set_tenant(admin, &domain, tenant.as_deref()).await,
    DomainDirectory { domain, on } => set_directory(admin, &domain, on).await,
    DomainCap { domain, accounts, bytes } => set_cap(admin, &domain, Cap { accounts, bytes }).await,
}

async fn set_tenant(admin: &Admin, typed: &str, tenant: Option<&str>) -> Result<Tenancy, AdminError> {
    let name = |text: &str| {
        let form = format!("a tenant's name must have 1 to {GROUP_NAME_BYTES_MAX} letters, digits, '.', '_' and '-'");
        tenants::name(text).ok_or_else(|| AdminError::refused(form).about(text))
    };
    let (domain, tenant) = (local_domain_name(admin, typed)?, tenant.map(name).transpose()?);
    let before = show(admin.refreshed().await, domain.clone()).await?.tenant;
    set(admin, registry::TENANT.of(&domain), tenant).await?;
    let mut tenancy = show(admin, domain.clone()).await?;
    if tenancy.tenant != before {
        tenancy.warnings.extend(tenant_ties::cut(admin, &domain).await?);
    }
    Ok(Tenancy { warnings: tenant_ties::named(admin, &domain, tenancy.warnings).await?, ..tenancy })
}

async fn set_directory(admin: &Admin, typed: &str, is_on: bool) -> Result<Tenancy, AdminError> {
    let domain = local_domain_name(admin, typed)?;
    set(admin, registry::DOMAIN_HIDDEN.of(&domain), (!is_on).then(|| "yes".to_owned())).await?;
    show(admin, domain).await
}

async fn set_cap(admin: &Admin, typed: &str, cap: Cap) -> Result<Tenancy, AdminError> {
    let domain = local_domain_name(admin, typed)?;
    let cap = Cap { accounts: limit(cap.accounts), bytes: limit(cap.bytes) };
    set(admin, registry::DOMAIN_CAP.of(&domain), (cap != Cap::default()).then(|| cap.to_string())).await?;
    show(admin, domain).await
}

/// The error for a command that a cap has refused. The figures are missing if the domain has changed since.
pub(in crate::admin) async fn capped(admin: &Admin, command: DirectoryCommand) -> AdminError {
    let excess = admin.read_directory(move |rows| Excess::of_command(rows, &command)).await.ok().flatten();
    AdminError::refused(excess.as_ref().map_or_else(|| refusal_words(Refusal::Capped).to_owned(), cap_refusal))
}

async fn set(admin: &Admin, name: SettingKey, value: Option<String>) -> Result<(), AdminError> {
    admin.set_setting(name, value.map(SettingValue)).await?;
    admin.catch_up().await
}

async fn show(admin: &Admin, domain: String) -> Result<Tenancy, AdminError> {
    admin.read_directory(move |rows| read(rows, domain)).await
}

fn read(rows: &dyn Read, domain: String) -> Result<Tenancy, ReadError> {
    let (cap, allotted) = (Cap::of(rows, &domain)?.unwrap_or_default(), Allotted::of(rows, &domain)?);
    let bytes = u64::try_from(allotted.bytes).ok();
    let warning = if cap.bytes.is_some() && bytes.is_none() {
        Some(format!("an account without a quota can pass the cap; set one with: mailnode quota set {domain} SIZE"))
    } else if !cap.allows(Allotted::default(), allotted) {
        Some("the domain is over its cap: it keeps what it has, but cannot grow".to_owned())
    } else if let Some(most) = cap.accounts.filter(|most| allotted.accounts >= *most) {
        Some(format!("the cap has no room for another account: its limit of accounts is {most}"))
    } else if !Room::default().take(rows, &format!("@{domain}"))? {
        Some(format!("the cap has no room for another account with the quota in: mailnode quota show {domain}"))
    } else {
        None
    };
    Ok(Tenancy {
        tenant: tenants::of(rows, &domain)?,
        directory_off: !tenants::has_colleagues(rows, &domain)?,
        domain,
        accounts: allotted.accounts,
        accounts_max: cap.accounts,
        bytes,
        bytes_max: cap.bytes,
        warnings: Vec::from_iter(warning),
    })
}
