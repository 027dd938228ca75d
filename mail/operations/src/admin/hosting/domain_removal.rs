//! What goes with a domain besides the rows that its own entry deletes, so that the next customer of that name inherits
//! no administrator. Adding a domain takes it out of roles too, in case its removal was interrupted.

use crate::admin::Admin;
use crate::admin::access::api_tokens;
use crate::admin::errors::unreadable;
use mail_api::admin::AdminError;
use mail_core::directory::routing::{Action, Hop, Pattern, Rule};
use model::directory::inventory::{DomainHolding, departure};
use model::directory::quota::Scope;
use model::directory::roles::{self, Role};
use model::directory::{DirectoryCommand, domain_of, registry, undelete, view};
use model::{AccountId, Read, ReadError};

/// An account with the role `domain-admin`.
pub(in crate::admin) struct Administrator {
    pub account: AccountId,
    pub address: String,
    pub domains: Vec<String>,
}

pub(in crate::admin) fn administrators(rows: &dyn Read, domain: &str) -> Result<Vec<Administrator>, ReadError> {
    let mut found = Vec::new();
    for (account, role) in roles::lesser(rows)? {
        if let Role::DomainAdmin(domains) = role
            && domains.iter().any(|name| name == domain)
            && let Some(row) = view::account(rows, account)?
        {
            found.push(Administrator { account, address: row.address, domains });
        }
    }
    Ok(found)
}

/// The names of the tokens whose role has the domain.
pub(in crate::admin) fn tokens(rows: &dyn Read, domain: &str) -> Result<Vec<String>, ReadError> {
    let all = mail_logins::auth::api_tokens::all(rows)?.into_iter();
    Ok(all.filter(|(_, token)| token.role.domains.iter().any(|name| name == domain)).map(|(name, _)| name).collect())
}

/// Whether a rule is a [`DomainHolding::UsersRoute`] of the domain.
pub(in crate::admin) fn takes_users_mail(rule: &Rule, domain: &str) -> bool {
    let is_named = match &rule.pattern {
        Pattern::Address(address) => domain_of(address) == domain,
        Pattern::Domain(name) => name == domain,
        Pattern::Subdomains(_) | Pattern::Any => false,
    };
    is_named && matches!(rule.action, Action::Archive(..) | Action::From(Hop::Host(_)))
}

/// For a domain that was just removed.
pub(in crate::admin) async fn release(admin: &Admin, domain: &str) -> Result<(), AdminError> {
    use DomainHolding::*;
    for holding in DomainHolding::ALL {
        match holding {
            Role => leave_roles(admin, domain).await?,
            ApiToken => leave_tokens(admin, domain).await?,
            DkimKeys => keep_keys(admin, domain).await?,
            Quota => {
                let name = Scope::Domain(domain).setting();
                if admin.services.directory.setting(&name).map_err(unreadable)?.is_some() {
                    admin.set_setting(name, None).await?;
                }
            }
            // There are none, or the removal would have been refused.
            Accounts | Aliases | AliasDomain | LoginSource | UsersRoute => {}
            // The entry that removes the domain deletes them, and the alerts forget the history.
            AliasOf | CatchAll | Tenancy | Brand | SpamList | DnsHistory => {}
            RemovedAccounts | MaskedAddresses | Route | Setting | Reference => {}
        }
    }
    Ok(())
}

/// For a domain that is not local yet. Earlier releases left a removed domain in its roles.
pub(in crate::admin) async fn prepare(admin: &Admin, domain: &str) -> Result<(), AdminError> {
    leave_roles(admin, domain).await?;
    leave_tokens(admin, domain).await?;
    let (directory, name) = (&admin.services.directory, registry::DKIM_KEYS.of(domain));
    let Some(keys) = directory.with_rows(|rows| departure::kept_keys(rows, domain)).map_err(unreadable)? else {
        return Ok(());
    };
    if directory.setting(&name).map_err(unreadable)?.is_none() {
        admin.set_setting(name, Some(keys.into())).await?;
    }
    let name = registry::REMOVED_DKIM_KEYS.of(domain);
    admin.set_setting(name, None).await?;
    admin.catch_up().await
}

async fn leave_roles(admin: &Admin, domain: &str) -> Result<(), AdminError> {
    let name = domain.to_owned();
    for holder in admin.read_directory(move |rows| administrators(rows, &name)).await? {
        let others = Vec::from_iter(holder.domains.into_iter().filter(|name| name != domain));
        let role = (!others.is_empty()).then_some(Role::DomainAdmin(others));
        admin.change_directory(DirectoryCommand::SetRole { account: holder.account, role }).await?;
        tracing::info!(domain, account = holder.address, "removed domain taken out of a role");
    }
    Ok(())
}

async fn leave_tokens(admin: &Admin, domain: &str) -> Result<(), AdminError> {
    let name = domain.to_owned();
    for token in admin.read_directory(move |rows| tokens(rows, &name)).await? {
        api_tokens::take_domain(admin, &token, domain).await?;
        tracing::info!(domain, token, "removed domain taken out of an API token");
    }
    Ok(())
}

/// Their records are published, so a domain that was removed by mistake needs no new ones.
async fn keep_keys(admin: &Admin, domain: &str) -> Result<(), AdminError> {
    let name = registry::DKIM_KEYS.of(domain);
    let read = |rows: &dyn Read| Ok((view::setting(rows, &name)?, undelete::retention_seconds(rows)?));
    if let (Some(keys), 1..) = admin.with_rows(read)? {
        admin.change_directory(departure::keep_keys(domain, &keys, admin.services.clock.now())).await?;
    }
    Ok(())
}
