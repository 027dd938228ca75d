//! The mailboxes of disabled accounts that lose their last reader with a leaver.

use super::Admin;
use super::errors::{blocking, unreadable};
use mail::accounts::Account;
use mail_api::admin::AdminError;
use model::directory::view;
use model::mailbox::sharing::{self, Grantee};
use model::{AccountId, Read, ReadError};

/// Their addresses.
pub(super) async fn unread_without(admin: &Admin, reader: &Account) -> Result<Vec<String>, AdminError> {
    let (id, services) = (reader.id, &admin.services);
    let rows = services.cluster.read(reader.shard).await.map_err(|error| AdminError::unavailable(error.to_string()))?;
    let owners = blocking(move || sharing::owners(&rows, id, usize::MAX)).await?;
    let mut addresses = Vec::new();
    for owner in owners {
        let row = services.directory.account_by_id(owner).map_err(unreadable)?;
        let Some(row) = row.filter(|row| !row.enabled) else { continue };
        let rows =
            services.cluster.read(row.shard).await.map_err(|error| AdminError::unavailable(error.to_string()))?;
        let directory = services.directory.clone();
        if blocking(move || directory.with_rows(|names| is_last_reader(&rows, names, owner, id))).await? {
            addresses.push(row.address);
        }
    }
    Ok(addresses)
}

/// Whether a folder of `owner` is shared with `reader`, and with no group and no other enabled account.
fn is_last_reader(
    shard: &dyn Read,
    directory: &dyn Read,
    owner: AccountId,
    reader: AccountId,
) -> Result<bool, ReadError> {
    for (folder, acl) in sharing::acls(shard, owner)? {
        let (mut is_reader, mut has_other) = (false, false);
        for grantee in acl.0.keys().filter(|grantee| acl.allows(grantee)) {
            match grantee {
                Grantee::Account(account) if *account == reader => is_reader = true,
                Grantee::Account(other) => has_other |= view::account(directory, *other)?.is_some_and(|it| it.enabled),
                Grantee::Anyone | Grantee::Group(_) => has_other = true,
            }
        }
        if is_reader && !has_other && model::mailbox::row::folder(shard, owner, folder)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}
