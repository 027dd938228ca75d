//! Roles of accounts, and the callers that sessions and tokens stand for.

use super::api_tokens;
use crate::admin::arguments::existing_domain;
use crate::admin::auth::links;
use crate::admin::errors::{explained, no_domain, unreadable};
use crate::admin::people::accounts;
use crate::admin::{Admin, audit};
use faults::Fault;
use mail_api::admin::{AddressChange, AdminError, Caller, Credential, Interface, Note, Role, RoleName};
use mail_api::execute;
use model::directory::{DirectoryCommand, roles};
use model::limits::ROLE_DOMAINS_MAX;
use model::{AccountId, Read, ReadError};
use std::collections::BTreeSet;

/// Before a token's name in the name of its caller.
pub(in crate::admin) const TOKEN: &str = "token ";

execute! { admin: Admin, caller: Caller;
    AccountRole { address, role } => set(admin, caller, &address, role).await,
}

async fn set(
    admin: &Admin,
    caller: &Caller,
    name: &str,
    role: Option<Role>,
) -> Result<Option<AddressChange>, AdminError> {
    let (account, before) = accounts::existing(admin, name)?;
    let role = role.map(|role| checked(admin, role)).transpose()?.map(|role| match role.name {
        RoleName::Admin => roles::Role::Admin,
        RoleName::DomainAdmin => roles::Role::DomainAdmin(role.domains),
        RoleName::HelpDesk => roles::Role::HelpDesk,
        RoleName::ReadOnly => roles::Role::ReadOnly,
    });
    let is_granted = role.is_some();
    explained(admin.try_to_change_directory(DirectoryCommand::SetRole { account, role }).await?, name, &[])?;
    // The holder of a password link would get the role.
    if is_granted && audit::link_creator(admin, name).await?.as_ref() != Some(&caller.name) {
        admin.change_directory(DirectoryCommand::SetPasswordLink { account, link: None }).await?;
    }
    let last = last_admin_warning(admin, before.admin).await?;
    let tokens = api_tokens::stopped(admin.refreshed().await, account)?;
    Ok(links::done_with(last.into_iter().chain(links::role_warning(admin, account)?).chain(tokens)))
}

/// After a change to an account that `was_admin`: the warning if no administrator is left who can log in.
pub(in crate::admin) async fn last_admin_warning(admin: &Admin, was_admin: bool) -> Result<Option<Note>, AdminError> {
    if !was_admin {
        return Ok(None);
    }
    let read = |rows: &dyn Read| {
        let admins = model::directory::view::accounts(rows)?.into_iter().filter(|(_, row)| row.admin);
        Ok(Vec::from_iter(admins.map(|(_, row)| row.enabled)))
    };
    let enabled = admin.refreshed().await.read_directory(read).await?;
    let consequence = match enabled.is_empty() {
        true => "no administrator is left: postmaster gets no mail unless it is an account or an alias",
        false => "no administrator is left who can log in",
    };
    let text = format!("{consequence}; appoint one: mailnode account role ADDRESS admin");
    Ok((!enabled.contains(&true)).then(|| Note::new(text, &[])))
}

pub(in crate::admin) fn of(rows: &dyn Read, account: AccountId) -> Result<Option<Role>, ReadError> {
    Ok(roles::of(rows, account)?.map(|role| match role {
        roles::Role::Admin => RoleName::Admin.into(),
        roles::Role::DomainAdmin(domains) => Role { name: RoleName::DomainAdmin, domains },
        roles::Role::HelpDesk => RoleName::HelpDesk.into(),
        roles::Role::ReadOnly => RoleName::ReadOnly.into(),
    }))
}

/// With its domains normalised.
pub(in crate::admin) fn checked(admin: &Admin, role: Role) -> Result<Role, AdminError> {
    match (role.name, role.domains.len()) {
        (RoleName::DomainAdmin, 1..=ROLE_DOMAINS_MAX) => {}
        (RoleName::DomainAdmin, _) => {
            return Err(AdminError::refused(format!("the role domain-admin needs 1 to {ROLE_DOMAINS_MAX} domains")));
        }
        (_, 0) => {}
        _ => return Err(AdminError::refused("only the role domain-admin can be limited to domains")),
    }
    let local = |typed: &String| {
        let domain = existing_domain(admin, typed)?;
        let is_local = admin.services.directory.is_local_domain(&domain).map_err(unreadable)?;
        is_local.then_some(domain).ok_or_else(|| no_domain().about(typed).into_refused())
    };
    let domains: BTreeSet<String> = role.domains.iter().map(local).collect::<Result<_, _>>()?;
    Ok(Role { name: role.name, domains: Vec::from_iter(domains) })
}

/// Without a quorum this node's replica decides, so that the cluster's state can be seen when that matters most.
pub(in crate::admin) async fn identify(
    admin: &Admin,
    credential: Credential<'_>,
) -> Result<Option<Caller>, AdminError> {
    let is_current = admin.services.directory.catch_up().await;
    match find(admin, credential)? {
        None if !is_current && admin.catch_up().await.is_ok() => find(admin, credential),
        found => Ok(found),
    }
}

fn find(admin: &Admin, credential: Credential<'_>) -> Result<Option<Caller>, AdminError> {
    let (found, interface) = match credential {
        Credential::Token(secret) => {
            (api_tokens::verify(admin, secret)?.map(|(name, role)| (format!("{TOKEN}{name}"), role)), Interface::Api)
        }
        Credential::Session(address) => (of_enabled(admin, address)?, Interface::Console),
    };
    Ok(found.map(|(name, role)| Caller { name, role, interface, peer: None, idempotency_key: None }))
}

/// Before a change, with the directory up to date: the caller may have been identified by a stale replica.
pub(in crate::admin) fn confirm(admin: &Admin, caller: &Caller) -> Result<(), AdminError> {
    let role = match (caller.interface, caller.name.strip_prefix(TOKEN)) {
        (Interface::Api, Some(name)) if !faults::planted(Fault::TokenReadsStale) => api_tokens::role(admin, name)?,
        (Interface::Console, _) if caller.name.contains('@') => of_enabled(admin, &caller.name)?.map(|(_, role)| role),
        _ => return Ok(()),
    };
    let revoked = || AdminError::forbidden(format!("{} no longer has the role {}", caller.name, caller.role));
    role.filter(|role| *role == caller.role).map(drop).ok_or_else(revoked)
}

fn of_enabled(admin: &Admin, address: &str) -> Result<Option<(String, Role)>, AdminError> {
    let directory = &admin.services.directory;
    let found = directory.account(address).map_err(unreadable)?.filter(|(_, row)| row.enabled);
    let Some((account, row)) = found else { return Ok(None) };
    Ok(directory.with_rows(|rows| of(rows, account)).map_err(unreadable)?.map(|role| (row.address, role)))
}
