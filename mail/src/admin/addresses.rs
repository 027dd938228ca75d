//! Domains, catch-all addresses and aliases.

use super::Admin;
use super::arguments::{address, existing_domain, new_address, new_domain, target_address};
use super::errors::{NO_DOMAIN, NOT_LOCAL, about, explained, unreadable};
use super::paging::{fitting, page_of};
use crate::directory::login_name;
use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use mail_api::admin::{AdminError, AdminReply, AliasItem, DomainItem, Page};
use model::directory::row::DomainRow;
use model::directory::{DirectoryCommand, view};
use model::limits::{ALIAS_TARGETS_MAX, LOCAL_PART_BYTES_MAX};
use model::{Read, ReadError, Refusal};

pub(super) async fn add_domain(admin: &Admin, name: &str) -> Result<AdminReply, AdminError> {
    let added = new_domain(name)?;
    // Before the domain, so that none of its mail leaves unsigned. Keys that a failure leaves behind serve the next try.
    admin.services.dkim_keys.ensure(&added).await.map_err(AdminError::Unavailable)?;
    admin.change_directory(DirectoryCommand::AddDomain { name: added }).await.map_err(about(name))?;
    Ok(AdminReply::Done)
}

pub(super) async fn remove_domain(admin: &Admin, name: &str) -> Result<AdminReply, AdminError> {
    let removed = existing_domain(admin, name)?;
    let reply = admin.try_to_change_directory(DirectoryCommand::RemoveDomain { name: removed.clone() }).await?;
    explained(reply, name, &[(Refusal::NotFound, NO_DOMAIN)])?;
    admin.services.dkim_keys.forget(&removed).await.map_err(AdminError::Unavailable)?;
    Ok(AdminReply::Done)
}

pub(super) async fn list_domains(admin: &Admin, page: Page) -> Result<AdminReply, AdminError> {
    let look = move |rows: &dyn Read| {
        let domains = page_of(view::domains(rows)?, &page, |(name, _)| name.as_str());
        let item = |(name, row): (String, DomainRow)| {
            let accounts = view::count_accounts(rows, Some(&name))?;
            Ok(DomainItem { name, catch_all: row.catch_all, accounts })
        };
        domains.into_iter().map(item).collect::<Result<_, ReadError>>()
    };
    Ok(AdminReply::Domains(admin.read_directory(look).await?))
}

pub(super) async fn set_catch_all(admin: &Admin, name: &str, target: Option<&str>) -> Result<AdminReply, AdminError> {
    let target = target.map(|target| target_address(admin, target)).transpose()?;
    let command = DirectoryCommand::SetCatchAll { domain: existing_domain(admin, name)?, target };
    explained(admin.try_to_change_directory(command).await?, name, &[(Refusal::NotFound, NO_DOMAIN)])?;
    Ok(AdminReply::Done)
}

pub(super) async fn add_alias(admin: &Admin, alias: &str, targets: &[String]) -> Result<AdminReply, AdminError> {
    let targets = targets.iter().map(|target| target_address(admin, target)).collect::<Result<_, _>>()?;
    let command = DirectoryCommand::SetAlias { address: new_address(admin, alias)?, targets };
    let limits = format!(
        "an alias can have at most {ALIAS_TARGETS_MAX} targets, each with a local part of \
         at most {LOCAL_PART_BYTES_MAX} octets"
    );
    let wording =
        [(Refusal::NotFound, NOT_LOCAL), (Refusal::Exists, "already exists as an account"), (Refusal::Limit, &limits)];
    explained(admin.try_to_change_directory(command).await?, alias, &wording)?;
    Ok(AdminReply::Done)
}

pub(super) async fn remove_alias(admin: &Admin, alias: &str) -> Result<AdminReply, AdminError> {
    let command = DirectoryCommand::RemoveAlias { address: address(admin, alias)? };
    let reply = admin.try_to_change_directory(command).await?;
    let name = removed_with_account(alias);
    if admin.services.directory.setting(&name).map_err(unreadable)?.is_some() {
        admin.change_directory(DirectoryCommand::SetSetting { name, value: None }).await?;
    } else {
        explained(reply, alias, &[(Refusal::NotFound, "no such alias, see: mailnode alias list")])?;
    }
    Ok(AdminReply::Done)
}

/// The name of the setting that is the tombstone of an alias that `account remove` has removed. With it, scripts that
/// go on with `alias remove` succeed, while a mistyped alias is still an error.
pub(super) fn removed_with_account(alias: &str) -> String {
    format!("removed-alias {}", login_name(alias))
}

pub(super) fn list_aliases(admin: &Admin, page: &Page) -> Result<AdminReply, AdminError> {
    let look = |rows: &dyn Read| view::aliases_after(rows, page.after.as_deref(), ADMIN_PAGE_ITEMS_MAX);
    let aliases = admin.services.directory.with_rows(look).map_err(unreadable)?;
    let items = aliases.into_iter().map(|(address, row)| AliasItem { address, targets: row.targets });
    Ok(AdminReply::Aliases(fitting(items)))
}
