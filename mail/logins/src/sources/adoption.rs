//! When a user may take over an existing account. Only the address connects the two, and addresses change hands: the
//! account may still have the address of its predecessor, or the user that of a successor.

use super::sync::{is_withheld, link_kind, unavailable};
use super::{SourceError, Sources, Steps, former};
use mail_api::admin::{AdminError, Source};
use model::directory::inventory::departure;
use model::directory::links::{self, Link, LinkKind};
use model::directory::{domain_aliases, domain_of, holders, view};
use model::{AccountId, Read, ReadError};
use std::collections::BTreeSet;

/// Why only an operator may link an account to a user of `source`, as a clause about the account.
///
/// # Errors
/// When the rows cannot be read.
pub fn obstacle(rows: &dyn Read, source: &Source, account: AccountId) -> Result<Option<&'static str>, ReadError> {
    if let Some(clause) = links::adoption_obstacle(rows, account, link_kind(source), &source.name)? {
        return Ok(Some(clause));
    }
    let Some(row) = view::account(rows, account)? else { return Ok(None) };
    let is_by_source = links::of(rows, account, LinkKind::Password)?.is_some_and(|link| link.managed.disabling);
    Ok(if view::setting(rows, &departure::last_leave(account))?.is_some() {
        Some("was a leaver's")
    } else if !row.enabled && !is_by_source {
        Some("is disabled")
    } else if is_withheld(rows, &row.address)? {
        Some("has an address that is withheld for a new user")
    } else {
        // However long ago: nothing here shows when a source has followed the handover.
        let is_handed_over = former_holders(rows, &row.address)?.iter().any(|earlier| *earlier != account);
        is_handed_over.then_some("has an address that was another account's")
    })
}

/// The addresses of the accounts that `source` adopts for whichever user has that address, the oldest account first. A
/// handover without a record looks like none, so the operator must see them. Blocks: it reads all accounts.
///
/// # Errors
/// When the rows cannot be read.
pub fn adoptable(rows: &dyn Read, source: &Source) -> Result<Vec<String>, ReadError> {
    if !source.adopt {
        return Ok(Vec::new());
    }
    let (domains, mut found) = (BTreeSet::from_iter(source.domains.iter().map(String::as_str)), Vec::new());
    for (account, row) in view::accounts(rows)? {
        if domains.contains(domain_of(&row.address)) && obstacle(rows, source, account)?.is_none() {
            found.push(row.address);
        }
    }
    Ok(found)
}

/// Whether a free address has been an account's. A provider may still vouch for that holder, whose subject is unknown
/// here without a login, so it creates no account there.
///
/// # Errors
/// When the rows cannot be read.
pub fn is_abandoned(rows: &dyn Read, address: &str) -> Result<bool, ReadError> {
    Ok(view::alias(rows, address)?.is_none() && !former_holders(rows, address)?.is_empty())
}

/// Whether an account was a leaver's, or its address has been lost before, as by an account that was undeleted since.
pub(super) fn may_be_anothers(rows: &dyn Read, account: AccountId, address: &str) -> Result<bool, ReadError> {
    Ok(view::setting(rows, &departure::last_leave(account))?.is_some() || !former_holders(rows, address)?.is_empty())
}

/// Also those who had it by way of a domain alias.
fn former_holders(rows: &dyn Read, address: &str) -> Result<Vec<AccountId>, ReadError> {
    let (mut found, (local, domain)) = (holders::ever(rows, address)?, address.rsplit_once('@').unwrap_or_default());
    if let Some(main) = domain_aliases::target(rows, domain)? {
        found.extend(holders::ever(rows, &format!("{local}@{main}"))?);
    }
    Ok(found)
}

impl Sources {
    /// Before the provider's user `id` adopts an account of PAM or LDAP, asks that source whether the address still
    /// belongs to the account's user. The directory knows that only as of the last run.
    pub(super) async fn confirm_holder(&self, provider: &Source, id: &str, address: &str) -> Result<(), AdminError> {
        let link = self.directory.with_rows(|rows| link_of_adoptable(rows, provider, address));
        let Some(link) = link.map_err(unavailable)? else { return Ok(()) };
        // Without a source, the account is as good as local.
        let Some(source) = self.password_source(domain_of(address)).map_err(unavailable)? else { return Ok(()) };
        let name = &source.name;
        if link.source != *name {
            let remedy = former::remedy(LinkKind::OpenId, id, address);
            tracing::warn!(address, former = link.source, remedy, "not adopted while linked to a former login source");
            return Err(unavailable(format!("{address}: still linked to {}, which cannot be asked", link.source)));
        }
        let (client, steps) = (self.client(&source).map_err(unavailable)?, Steps::default());
        let cause = match client.find(address, &steps).await {
            Ok(Some(user)) if user.id != link.id => "the address now belongs to another user".to_owned(),
            Ok(Some(user)) if user.disabled => "its user is disabled".to_owned(),
            Ok(Some(_)) => return Ok(()),
            Ok(None) => "its user no longer has the address".to_owned(),
            Err(SourceError::Rejected(cause) | SourceError::Disabled(cause)) => cause,
            Err(SourceError::Unavailable(cause)) => return Err(unavailable(format!("{name}: {cause}"))),
        };
        let remedy = format!("mailnode auth sync {name}");
        Err(AdminError::refused(format!("{address}: the account exists, but in {name} {cause}; see: {remedy}")))
    }
}

/// The link to PAM or LDAP of the account that a user of `provider` would adopt.
fn link_of_adoptable(rows: &dyn Read, provider: &Source, address: &str) -> Result<Option<Link>, ReadError> {
    match view::account_id(rows, address)? {
        Some(account) if provider.adopt && obstacle(rows, provider, account)?.is_none() => {
            links::of(rows, account, LinkKind::Password)
        }
        _ => Ok(None),
    }
}
