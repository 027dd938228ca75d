//! Grants rights on collections. A right's hint is written first and never removed, so no right exists without one.

use super::people::follow;
use super::{account_at, in_directory, transact};
use futures::FutureExt;
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_mailbox::Mailboxes;
use mail_mailbox::sharing::{DAV_HINTS, EVERYBODY, GROUP};
use model::directory::{groups, tenants, view};
use model::mailbox::sharing::Grantee;
use model::{AccountId, Feature};
use protocols_dav::{Error, Rights, Service, Store, collection, sharing};

/// Sets the rights of `identifier` on the owner's collection with this `id`; `None` revokes them. An identifier is as
/// in IMAP's SETACL, or an alias of one account or one group.
///
/// # Errors
/// 404 for an unknown collection, 403 when the owner cannot share with the identifier; else as [`transact`].
pub async fn grant(
    mailboxes: &Mailboxes,
    directory: &Directory,
    owner: &Account,
    (service, id): (Service, &str),
    identifier: &str,
    rights: Option<Rights>,
) -> Result<(), Error> {
    if !directory.catch_up().await {
        return Err(Error::Unavailable);
    }
    let (account, label, id) = (owner.id, identifier.to_owned(), id.to_owned());
    let wanted = label.clone();
    let found = in_directory(directory, move |directory| match rights {
        Some(_) => grantee(directory, account, &wanted),
        // It may have left the tenant, or lost its members.
        None => named(directory, &wanted),
    });
    let unknown = || Error::Status(403, format!("{identifier} is no account or group to share with"));
    let found = found.await?.ok_or_else(unknown)?;
    if rights >= Some(Rights::Read) {
        ensure_hint(mailboxes, owner, &found).await?;
    }
    let plan = move |store: &dyn Store| {
        let collection = collection::own(store, service)?.into_iter().find(|collection| collection.id == id);
        Ok((sharing::set(store, &collection.ok_or_else(Error::not_found)?, &found, &label, rights)?, ()))
    };
    transact(mailboxes, owner, plan).await
}

/// Whom an identifier names, if the owner may share with them under the tenant rules. Blocks.
pub fn grantee(directory: &Directory, owner: AccountId, identifier: &str) -> Result<Option<Grantee>, Error> {
    let Some(found) = named(directory, identifier)? else { return Ok(None) };
    let may_share = directory.with_rows(|rows| match &found {
        Grantee::Account(guest) => Ok(*guest != owner && tenants::accounts_may_share(rows, owner, *guest)?),
        Grantee::Group(name) if !found.is_anyone() => tenants::has_group(rows, owner, name),
        Grantee::Anyone | Grantee::Group(_) => Ok(true),
    })?;
    Ok(may_share.then_some(found))
}

fn named(directory: &Directory, identifier: &str) -> Result<Option<Grantee>, Error> {
    if EVERYBODY.iter().any(|name| identifier.eq_ignore_ascii_case(name)) {
        let is_confined = directory.with_rows(|rows| view::supports(rows, Feature::EndingAccess))?;
        return Ok(Some(if is_confined { Grantee::neighbours() } else { Grantee::Anyone }));
    }
    if let Some(group) = GROUP.iter().find_map(|start| identifier.strip_prefix(start)) {
        return Ok(groups::name(group).map(Grantee::Group));
    }
    if let Some((id, _)) = account_at(directory, identifier)? {
        return Ok(Some(Grantee::Account(id)));
    }
    Ok(follow(directory, identifier)?.and_then(|last| groups::of_target(&last)).map(Grantee::Group))
}

/// Makes the grantee's homes look for collections of the owner.
pub async fn ensure_hint(mailboxes: &Mailboxes, owner: &Account, grantee: &Grantee) -> Result<(), Error> {
    DAV_HINTS.ensure(&mailboxes.proposer, owner.id, grantee.clone()).boxed().await.map_err(|error| {
        tracing::warn!(%error, "failed to record the sharing of a calendar or an address book");
        Error::Unavailable
    })
}
