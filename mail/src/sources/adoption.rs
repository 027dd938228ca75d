//! When a user may take over an existing account. Only the address connects the two, and addresses change hands: the
//! account may still have the address of its predecessor, or the user that of a successor.

use super::sync::{link_kind, unavailable};
use super::{SourceError, Sources, Steps, former};
use crate::limits::sources::HANDOVER_DAYS;
use cluster::Clock;
use mail_api::admin::{AdminError, Source};
use model::directory::inventory::departure;
use model::directory::links::{self, Link, LinkKind};
use model::directory::{domain_of, holders, undelete, view};
use model::{AccountId, Read, ReadError, UnixMillis};

/// The time from which a handover of an address counts as recent.
pub fn recent_since(clock: &dyn Clock) -> UnixMillis {
    clock.leap().horizon(clock.now().saturating_sub(HANDOVER_DAYS * 24 * 3600 * 1000))
}

/// Why only an operator may link an account to a user of `source`, as a clause about the account.
///
/// # Errors
/// When the rows cannot be read.
pub fn obstacle(
    rows: &dyn Read,
    source: &Source,
    account: AccountId,
    recent_since: UnixMillis,
) -> Result<Option<String>, ReadError> {
    if let Some(clause) = links::adoption_obstacle(rows, account, link_kind(source), &source.name)? {
        return Ok(Some(clause.to_owned()));
    }
    let Some(row) = view::account(rows, account)? else { return Ok(None) };
    let renamed_or_removed = holders::former(rows, &row.address, &(recent_since..UnixMillis::MAX))?;
    let by_alias = holders::former_by_alias(rows, &row.address, recent_since)?;
    // The only record from before format 19.
    let retained = undelete::retired(rows, &row.address)?.into_iter().filter(|retired| retired.at >= recent_since);
    for earlier in renamed_or_removed.into_iter().chain(by_alias).chain(retained.map(|retired| retired.account)) {
        if earlier != account && !departure::is_recreation(rows, earlier, account)? {
            return Ok(Some(format!("has an address that was another account's in the last {HANDOVER_DAYS} days")));
        }
    }
    Ok(None)
}

impl Sources {
    /// Before the provider's user `id` adopts an account of PAM or LDAP, asks that source whether the address still
    /// belongs to the account's user. The directory knows that only as of the last run.
    pub(super) async fn confirm_holder(&self, provider: &Source, id: &str, address: &str) -> Result<(), AdminError> {
        let since = recent_since(&*self.clock);
        let link = self.directory.with_rows(|rows| link_of_adoptable(rows, provider, address, since));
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
fn link_of_adoptable(
    rows: &dyn Read,
    provider: &Source,
    address: &str,
    since: UnixMillis,
) -> Result<Option<Link>, ReadError> {
    match view::account_id(rows, address)? {
        Some(account) if provider.adopt && obstacle(rows, provider, account, since)?.is_none() => {
            links::of(rows, account, LinkKind::Password)
        }
        _ => Ok(None),
    }
}
