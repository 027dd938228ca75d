//! Undelete for administrators, who alone can reach the mail of removed accounts.

use super::arguments::address;
use super::errors::{no_leader, unavailable};
use super::{Admin, accounts};
use mail::accounts::{Account, Proposer};
use mail::limits::undelete::RETENTION_SECONDS_MAX;
use mail::time::rfc3339;
use mail::undelete::DeletedMail;
use mail_api::admin::AdminError;
use mail_api::execute;
use mail_api::undelete::{AddressOwners, DeletedPage, RetainedAccount, Selection, UndeleteAction};
use model::Feature;
use model::directory::registry;
use model::directory::undelete::{self, Retired};
use model::directory::{DirectoryCommand, holders, view};
use protocols::imap::store::StoreError;

execute! { admin: Admin;
    Undelete { address, removed, selection, action } => page(admin, (&address, removed), &selection, action).await,
    UndeleteRemoved => removed(admin).await,
    UndeleteOwners { address } => owners(admin, &address).await,
    UndeleteAccount { address, removed, new_address } => add_account(admin, &address, removed, &new_address).await,
    UndeleteRetention { seconds } => retention(admin, seconds).await,
}

async fn owners(admin: &Admin, name: &str) -> Result<AddressOwners, AdminError> {
    let services = &admin.services;
    services.directory.catch_up_for_change(&services.cluster).await.map_err(|error| unavailable(&error))?;
    let address = address(admin, name)?;
    let owners = admin.read_directory(move |rows| {
        let removed = undelete::retired(rows, &address)?.iter().map(|old| (old.account.0, rfc3339(old.at))).collect();
        Ok(AddressOwners { exists: view::account_id(rows, &address)?.is_some(), removed })
    });
    owners.await
}

async fn removed(admin: &Admin) -> Result<Vec<RetainedAccount>, AdminError> {
    let all = admin.read_directory(|rows| undelete::retired_before(rows, u64::MAX)).await?;
    let item = |old: Retired| RetainedAccount { address: old.address, id: old.account.0, removed: rfc3339(old.at) };
    Ok(all.into_iter().map(item).collect())
}

async fn page(
    admin: &Admin,
    (name, removed): (&str, Option<u64>),
    selection: &Selection,
    action: UndeleteAction,
) -> Result<DeletedPage, AdminError> {
    admin.needs_format(Feature::Undelete, "using undelete").await?;
    let proposer = Proposer { cluster: admin.services.cluster.clone(), clock: admin.services.clock.clone() };
    let (mail, retired) = match removed {
        None => (DeletedMail::of(proposer, &existing(admin, name)?), None),
        Some(id) => {
            let old = retired(admin, name, id).await?;
            (DeletedMail { proposer, shard: old.shard, account: old.account, is_removed: true }, Some(old))
        }
    };
    let page = match &action {
        UndeleteAction::List => mail.list(selection).await,
        UndeleteAction::Purge => mail.purge(selection).await,
        UndeleteAction::Restore(into) => {
            let target = target(admin, &mail, into)?;
            let (address, old, new) = (target.address.clone(), mail.account, target.id);
            if let Some(link) =
                admin.read_directory(move |rows| holders::continuation(rows, &address, old, new)).await?
            {
                admin.change_directory(link).await?;
            }
            mail.restore(selection, &target).await
        }
    };
    let page = page.map_err(failed)?;
    if let Some(Retired { address, account, .. }) = retired
        && action != UndeleteAction::List
        && page.next.is_none()
        && mail.is_empty().await.map_err(failed)?
    {
        admin.change_directory(DirectoryCommand::ForgetRetired { address, account }).await?;
    }
    Ok(page)
}

async fn add_account(admin: &Admin, name: &str, removed: u64, new: &str) -> Result<Option<String>, AdminError> {
    let shard = retired(admin, name, removed).await?.shard;
    accounts::add(admin, new, None, false, Some(shard)).await
}

async fn retention(admin: &Admin, seconds: Option<u64>) -> Result<u64, AdminError> {
    let Some(seconds) = seconds else {
        return admin.read_directory(undelete::retention_seconds).await;
    };
    if seconds > RETENTION_SECONDS_MAX {
        return Err(AdminError::refused("the retention can be ten years at most"));
    }
    super::settings::set_row(admin, registry::UNDELETE_RETENTION, seconds.to_string()).await?;
    Ok(seconds)
}

fn existing(admin: &Admin, name: &str) -> Result<Account, AdminError> {
    let (id, row) = accounts::existing(admin, name)?;
    Ok(Account { id, shard: row.shard, address: row.address })
}

async fn retired(admin: &Admin, name: &str, id: u64) -> Result<Retired, AdminError> {
    let address = address(admin, name)?;
    let all = admin.read_directory(move |rows| undelete::retired(rows, &address)).await?;
    let unknown = || AdminError::not_found(format!("{name}: no removed account with the ID {id} is retained"));
    all.into_iter().find(|old| old.account.0 == id).ok_or_else(unknown)
}

fn target(admin: &Admin, mail: &DeletedMail, name: &str) -> Result<Account, AdminError> {
    let target = existing(admin, name);
    let reason = if !mail.is_removed && !target.as_ref().is_ok_and(|target| target.id == mail.account) {
        "only the mail of a removed account can be restored into another one"
    } else if target.as_ref().is_ok_and(|target| target.shard != mail.shard) {
        "this account is in another shard than the deleted mail; name an unused address with --into"
    } else {
        return target;
    };
    Err(AdminError::refused(format!("{name}: {reason}")))
}

fn failed(error: StoreError) -> AdminError {
    match error {
        StoreError::OverQuota => {
            AdminError::refused("the mail exceeds the quota").remedy("select less, or raise it: mailnode quota set")
        }
        StoreError::Cannot => AdminError::refused("not a valid folder name or message ID"),
        StoreError::Unavailable => no_leader(),
        other => AdminError::unavailable(other.to_string()),
    }
}
