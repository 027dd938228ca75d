//! Links and unlinks single accounts, and has the checks of other commands on linked accounts.

use crate::admin::access::password_reset;
use crate::admin::errors::{about, unreadable};
use crate::admin::people::accounts::existing;
use crate::admin::people::withheld;
use crate::admin::{Admin, arguments};
use mail_api::admin::AdminError;
use mail_api::admin::{AddressChange, Note, Source, SourceOptions};
use mail_core::accounts::Account;
use mail_logins::sources::{SourceError, Steps};
use model::directory::links::{self, Link, LinkKind, Standing};
use model::directory::rename::original_address;
use model::directory::{domain_of, roles};
use model::{AccountId, Read, ReadError};

pub(super) async fn link(
    admin: &Admin,
    name: &str,
    subject: Option<String>,
) -> Result<Option<AddressChange>, AdminError> {
    let (account, row) = existing(admin, name)?;
    let address = original_address(account, &row.address);
    let kind = if subject.is_some() { LinkKind::OpenId } else { LinkKind::Password };
    let (source, id) = match subject {
        Some(subject) => provider_user(admin, &row.address, &subject)?,
        None => password_user(admin, &address).await?,
    };
    let former = admin.with_rows(|rows| links::of(rows, account, kind))?;
    let is_linked = former.as_ref().is_some_and(|link| link.source == source.name && link.id == id);
    // Unlinking leaves no record of the user, so an account without a link is refused too.
    if !is_linked && let Some(remedy) = withheld::remedy(admin, &address)? {
        let danger = "a link could give that user the former holder's mailbox";
        return Err(withheld::refusal(&address).remedy(format!("{danger}; {remedy}")));
    }
    // They may be a predecessor's, and would work again. A user who has another account is refused below.
    let is_free = admin.with_rows(|rows| links::account(rows, kind, &source.name, &id))?.is_none_or(|it| it == account);
    if is_free && former.as_ref().is_some_and(|link| link.standing == Standing::Vanished) {
        let owner = Account { id: account, shard: row.shard, address: row.address.clone() };
        password_reset::end_credentials(admin, &owner).await?;
    }
    admin.services.sources.link(&source, account, &id).await.map_err(about(name))?;
    let taken = former.filter(|_| !is_linked).map(|former| {
        let (old, new) = (format!("{:?} of {}", former.id, former.source), format!("{id:?} of {}", source.name));
        let text = format!("the account has passed from user {old} to user {new}, who can now read all its mail");
        Note::new(text, &[&former.source, &source.name])
    });
    Ok(done_with(taken.into_iter().chain(role_warning(admin, account)?)))
}

fn provider_user(admin: &Admin, address: &str, subject: &str) -> Result<(Source, String), AdminError> {
    if subject.trim().is_empty() {
        return Err(AdminError::refused("the subject is empty"));
    }
    if let Some(source) = admin.services.sources.provider(domain_of(address)).map_err(unreadable)?
        && let SourceOptions::Oidc(options) = &source.options
    {
        let id = format!("{} {subject}", options.issuer);
        return Ok((source, id));
    }
    Err(AdminError::refused(format!("{address}: its domain has no OpenID provider")).see("mailnode auth list"))
}

async fn password_user(admin: &Admin, address: &str) -> Result<(Source, String), AdminError> {
    let sources = &admin.services.sources;
    let Some(source) = sources.password_source(domain_of(address)).map_err(unreadable)? else {
        let reason = "its domain has no PAM or LDAP source; a link to an OpenID provider needs the user's subject";
        return Err(AdminError::refused(format!("{address}: {reason}")));
    };
    let failed = |error| match error {
        SourceError::Unavailable(cause) => AdminError::unavailable(format!("{}: {cause}", source.name)),
        SourceError::Rejected(cause) | SourceError::Disabled(cause) => {
            AdminError::refused(format!("{address}: {cause}"))
        }
    };
    let (client, steps) = (sources.client(&source).map_err(failed)?, Steps::default());
    let user = client.find(address, &steps).await.map_err(failed)?;
    let user =
        user.ok_or_else(|| AdminError::refused(format!("{address}: {} has no user with this address", source.name)))?;
    Ok((source, user.id))
}

pub(super) async fn unlink(
    admin: &Admin,
    name: &str,
    source: Option<String>,
) -> Result<Option<AddressChange>, AdminError> {
    let (account, row) = existing(admin, name)?;
    let all = admin.with_rows(|rows| of(rows, account))?;
    let (chosen, kept): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|(_, link)| source.as_ref().is_none_or(|name| *name == link.source));
    if chosen.is_empty() {
        let source = source.as_deref().unwrap_or("a login source");
        return Err(AdminError::not_found(format!("{name}: not linked to {source}")));
    }
    let mut warnings = Vec::new();
    for (kind, link) in chosen {
        warnings.extend(settle_groups(admin, &row.address, &link).await?);
        admin.services.sources.unlink(account, kind).await.map_err(about(name))?;
    }
    let has_password = !row.credentials.is_external() || kept.iter().any(|(kind, _)| *kind == LinkKind::Password);
    let text = format!("the account has no password now; set one: mailnode account password {}", row.address);
    warnings.extend((!has_password).then(|| Note::new(text, &[&row.address])));
    Ok(done_with(warnings))
}

/// An unlinked account keeps its source's groups as local ones, unless the source has lost its domain.
async fn settle_groups(admin: &Admin, address: &str, link: &Link) -> Result<Option<Note>, AdminError> {
    if link.managed.groups.is_empty() {
        return Ok(None);
    }
    let (sources, name) = (&admin.services.sources, link.source.as_str());
    let groups = Vec::from_iter(link.managed.groups.iter().map(String::as_str)).join(", ");
    let source = sources.named(name).map_err(unreadable)?;
    let text = if source.is_some_and(|source| source.domains.iter().all(|domain| domain != domain_of(address))) {
        let memberships = Vec::from_iter(link.managed.groups.iter().map(|group| (link.id.clone(), group.clone())));
        sources.leave_groups(name, &memberships).await?;
        format!("the account has left the groups of {name}, which no longer serves its domain: {groups}")
    } else {
        format!("the account stays in the groups of {name}: {groups}; see: mailnode group remove")
    };
    Ok(Some(Note::new(text, &[name])))
}

/// The links of an account, that of its password first.
pub fn of(rows: &dyn Read, account: AccountId) -> Result<Vec<(LinkKind, Link)>, ReadError> {
    let link = |kind| links::of(rows, account, kind).map(|link| Some((kind, link?))).transpose();
    [LinkKind::Password, LinkKind::OpenId].into_iter().filter_map(link).collect()
}

/// The link of an account to PAM or LDAP.
pub fn to_passwords(admin: &Admin, account: AccountId) -> Result<Option<Link>, AdminError> {
    admin.with_rows(|rows| links::of(rows, account, LinkKind::Password))
}

/// Refuses to change a `part` of an account that PAM or LDAP decides.
pub fn refuse_if_linked(admin: &Admin, name: &str, part: &str) -> Result<(), AdminError> {
    let Some((account, row)) = arguments::account(admin, name)? else { return Ok(()) };
    let Some(Link { source, .. }) = to_passwords(admin, account)? else { return Ok(()) };
    let error = AdminError::refused(format!("{name}: its {part} comes from the login source {source}"));
    Err(error.remedy(format!("change it there, or make the account local first: mailnode auth unlink {}", row.address)))
}

/// For an account that has both a role and a link.
pub fn role_warning(admin: &Admin, account: AccountId) -> Result<Option<Note>, AdminError> {
    let read = |rows: &dyn Read| Ok(roles::of(rows, account)?.and(of(rows, account)?.into_iter().next()));
    Ok(admin.with_rows(read)?.map(|(_, Link { source, .. })| {
        let advice = "keep a local administrator for outages";
        Note::new(format!("the operators of the login source {source} can use this role; {advice}"), &[&source])
    }))
}

/// The reply to a change that may not have the effect that was meant.
pub fn done_with(warnings: impl IntoIterator<Item = Note>) -> Option<AddressChange> {
    let warnings = Vec::from_iter(warnings);
    (!warnings.is_empty()).then(|| AddressChange { warnings, ..AddressChange::default() })
}
