//! Undelete for administrators, who alone can reach the mail of removed accounts.

use super::arguments::address;
use super::errors::{no_leader, unavailable, unreadable};
use super::{Admin, accounts, withheld};
use crate::limits::undelete::RETENTION_SECONDS_MAX;
use mail::accounts::{Account, Proposer};
use mail::time::rfc3339;
use mail::undelete::DeletedMail;
use mail::undelete::EarlyErasure;
use mail_api::admin::{AdminError, Caller};
use mail_api::execute;
use mail_api::undelete::{AddressOwners, DeletedPage, RetainedAccount, Selection, UndeleteAction};
use model::directory::inventory::departure;
use model::directory::registry;
use model::directory::undelete::{self, Retired};
use model::directory::{DirectoryCommand, holders, view};
use model::{AccountId, Feature};
use protocols::imap::store::StoreError;

execute! { admin: Admin, caller: Caller;
    Undelete { address, removed, selection, action } => {
        page(admin, caller, (&address, removed), &selection, action).await
    },
    UndeleteRemoved => removed(admin).await,
    UndeleteOwners { address } => owners(admin, &address).await,
    UndeleteAccount { address, removed, new_address } => {
        add_account(admin, caller, (&address, removed), &new_address).await
    },
    UndeleteRetention { seconds } => retention(admin, seconds).await,
}

async fn owners(admin: &Admin, name: &str) -> Result<AddressOwners, AdminError> {
    let services = &admin.services;
    services.directory.catch_up_for_change(&services.cluster).await.map_err(|error| unavailable(&error))?;
    let address = address(admin, name)?;
    let now = services.clock.now();
    let owners = admin.read_directory(move |rows| {
        let retained_since = now.saturating_sub(undelete::retention_seconds(rows)?.saturating_mul(1000));
        let erased =
            EarlyErasure::latest(rows)?.filter(|early| early.before > retained_since).map(|early| early.text());
        let removed = undelete::retired(rows, &address)?.iter().map(|old| (old.account.0, rfc3339(old.at))).collect();
        Ok(AddressOwners { exists: view::account_id(rows, &address)?.is_some(), removed, erased })
    });
    owners.await
}

async fn removed(admin: &Admin) -> Result<Vec<RetainedAccount>, AdminError> {
    let all = admin.read_directory(|rows| undelete::retired_before(rows, u64::MAX)).await?;
    let early = admin.read_directory(EarlyErasure::latest).await?;
    let item = |old: Retired| {
        let erased = early.as_ref().filter(|early| old.at < early.before).map(EarlyErasure::text);
        RetainedAccount { address: old.address, id: old.account.0, removed: rfc3339(old.at), erased }
    };
    Ok(all.into_iter().map(item).collect())
}

async fn page(
    admin: &Admin,
    caller: &Caller,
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
            if let Some(old) = &retired {
                take_place(admin, caller, old, into).await?;
            }
            let (address, old, new) = (target.address.clone(), mail.account, target.id);
            if let Some(link) =
                admin.read_directory(move |rows| holders::continuation(rows, &address, old, new)).await?
            {
                admin.change_directory(link).await?;
            }
            let is_same_person =
                old == new || admin.read_directory(move |rows| departure::is_recreation(rows, old, new)).await?;
            let mut notes = Vec::new();
            if old != new && is_same_person && was_disabled(admin, old)? && !accounts::existing(admin, into)?.1.enabled
            {
                notes.push(format!("{into} is disabled, as it was; see: mailnode account enable {into}"));
            }
            let page = mail.restore_for(selection, &target, is_same_person).await;
            page.map(|page| DeletedPage { notes: [notes, page.notes].concat(), ..page })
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

async fn add_account(
    admin: &Admin,
    caller: &Caller,
    (name, removed): (&str, u64),
    new: &str,
) -> Result<Option<String>, AdminError> {
    let old = retired(admin, name, removed).await?;
    if withheld::remedy(admin, &address(admin, new)?)?.is_some() {
        return Err(withheld::refusal(new).remedy("name an unused address with --into"));
    }
    // Under another address the account is an archive, which gets no new mail.
    if address(admin, new)? == old.address && is_unused(admin, new)? {
        mark(admin, &old, true).await?;
    }
    let added = accounts::add(admin, new, None, false, Some(old.shard)).await;
    let is_refused = added.as_ref().is_err_and(AdminError::is_refusal);
    if is_refused && admin.catch_up().await.is_ok() && is_unused(admin, &old.address)? {
        mark(admin, &old, false).await?;
    }
    let password = added?;
    // The password must reach the caller. Restoring the mail tries again.
    let finish = async {
        admin.catch_up().await?;
        recreate(admin, old.account, &existing(admin, new)?).await?;
        take_place(admin, caller, &old, new).await
    };
    if let Err(error) = finish.await {
        tracing::warn!(account = new, %error, "failed to bring back the state, aliases and lists of an undeleted account");
    }
    Ok(password)
}

fn was_disabled(admin: &Admin, old: AccountId) -> Result<bool, AdminError> {
    Ok(admin.services.directory.setting(&departure::was_disabled(old)).map_err(unreadable)?.is_some())
}

/// Records that `new` was created for `old`. Only then does it get active scripts, so it is disabled first if `old` was.
async fn recreate(admin: &Admin, old: AccountId, new: &Account) -> Result<(), AdminError> {
    let id = new.id;
    if admin.read_directory(move |rows| departure::is_recreation(rows, old, id)).await? {
        return Ok(());
    }
    if was_disabled(admin, old)? {
        admin.change_directory(DirectoryCommand::SetEnabled { address: new.address.clone(), enabled: false }).await?;
    }
    let record = admin.read_directory(move |rows| departure::record_recreation(rows, old, id)).await?;
    admin.change_directory(record).await?;
    admin.catch_up().await?;
    Ok(())
}

fn is_unused(admin: &Admin, name: &str) -> Result<bool, AdminError> {
    Ok(admin.services.directory.account(name).map_err(unreadable)?.is_none())
}

/// The mark tells an account that an undelete has created from a namesake who is only given the old mail.
async fn mark(admin: &Admin, old: &Retired, is_undeleting: bool) -> Result<(), AdminError> {
    let (name, value) = (departure::undeleting(old.account), is_undeleting.then(|| "yes".to_owned().into()));
    admin.set_setting(name, value).await?;
    Ok(())
}

/// Gives the account that an undelete has created what named `old`, or the rest of it after an interruption.
async fn take_place(admin: &Admin, caller: &Caller, old: &Retired, name: &str) -> Result<(), AdminError> {
    admin.catch_up().await?;
    let new = existing(admin, name)?;
    let is_marked =
        admin.services.directory.setting(&departure::undeleting(old.account)).map_err(unreadable)?.is_some();
    if new.address != old.address || !is_marked {
        return Ok(());
    }
    recreate(admin, old.account, &new).await?;
    let (address, ids) = (old.address.clone(), (old.account, new.id));
    if let Some(link) = admin.read_directory(move |rows| holders::continuation(rows, &address, ids.0, ids.1)).await? {
        admin.change_directory(link).await?;
    }
    super::departures::come_back(admin, caller, ids, &new.address).await?;
    mark(admin, old, false).await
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
    Ok(Account::of(id, row))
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
