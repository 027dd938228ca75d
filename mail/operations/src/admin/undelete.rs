//! Undelete for administrators, who alone can reach the mail of removed accounts.

use super::Admin;
use super::addresses::other_names;
use super::arguments::address;
use super::effects::Watch;
use super::errors::{blocking, no_leader, transient, unavailable, unreadable};
use super::paging::fitting;
use super::people::departures::not_returned;
use super::people::{accounts, withheld};
use crate::backup::DryRun;
use crate::limits::undelete::RETENTION_SECONDS_MAX;
use mail_api::admin::{AddressChange, AdminError, Caller, ChangeReport, Note};
use mail_api::execute;
use mail_api::undelete::{AddressOwners, DeletedPage, RetainedAccount, Selection, UndeleteAction};
use mail_core::accounts::{Account, Proposer};
use mail_core::time::rfc3339;
use mail_core::units::count;
use mail_flow::undelete::DeletedMail;
use mail_flow::undelete::EarlyErasure;
use model::directory::inventory::departure;
use model::directory::registry;
use model::directory::undelete::{self, Retired};
use model::directory::{DirectoryCommand, domain_aliases, holders, masks, view};
use model::{AccountId, Read, ReadError};
use protocols_base::store::StoreError;

execute! { admin: Admin, caller: Caller;
    Undelete { address, removed, selection, action } => {
        page(admin, caller, (&address, removed), &selection, action).await
    },
    UndeleteDryRun { address, removed, into, selection } => {
        dry_run(admin, caller, (&address, removed), &into, &selection).await
    },
    UndeleteRemoved => removed(admin, caller).await,
    UndeleteOwners { address } => owners(admin, caller, &address).await,
    UndeleteAccount { address, removed, new_address } => {
        add_account(admin, caller, (&address, removed), &new_address).await
    },
    UndeleteRetention { seconds } => retention(admin, seconds).await,
}

async fn owners(admin: &Admin, caller: &Caller, name: &str) -> Result<AddressOwners, AdminError> {
    let services = &admin.services;
    services.directory.catch_up_for_change(&services.cluster).await.map_err(|error| unavailable(&error))?;
    let address = address(admin, name)?;
    let (now, caller) = (services.clock.now(), caller.clone());
    let owners = admin.read_directory(move |rows| {
        let retained_since = now.saturating_sub(undelete::retention_seconds(rows)?.saturating_mul(1000));
        let erased =
            EarlyErasure::latest(rows)?.filter(|early| early.before > retained_since).map(|early| early.text());
        let removed = visible(rows, &caller, undelete::retired(rows, &address)?)?;
        let removed = removed.iter().map(|old| (old.account.0, rfc3339(old.at))).collect();
        let stands_for = stands_for(rows, &caller, &address)?;
        Ok(AddressOwners { exists: view::account_id(rows, &address)?.is_some(), removed, erased, stands_for })
    });
    owners.await
}

fn stands_for(rows: &dyn Read, caller: &Caller, address: &str) -> Result<Option<String>, ReadError> {
    if let Some(twin) = other_names::in_main_domain(rows, address)?
        && other_names::is_visible(caller, &twin)
        && !visible(rows, caller, undelete::retired(rows, &twin)?)?.is_empty()
    {
        return Ok(Some(twin));
    }
    other_names::account(rows, caller, address)
}

/// A domain that was removed and added again may be another customer's, whose administrators get no earlier mail.
fn visible(rows: &dyn Read, caller: &Caller, all: Vec<Retired>) -> Result<Vec<Retired>, ReadError> {
    if caller.domains().is_none() {
        return Ok(all);
    }
    let mut shown = Vec::new();
    for old in all {
        if is_of_present_domain(rows, &old)? {
            shown.push(old);
        }
    }
    Ok(shown)
}

/// Whether its domain has been local ever since the removal, if only under the name that it had before a rename.
fn is_of_present_domain(rows: &dyn Read, old: &Retired) -> Result<bool, ReadError> {
    let is_older = |domain: &str| view::domain(rows, domain).map(|row| row.is_some_and(|row| row.created_at <= old.at));
    let (local, domain) = old.address.rsplit_once('@').unwrap_or_default();
    for alias in domain_aliases::of(rows, domain)? {
        if is_older(&alias)? && holders::ever(rows, &format!("{local}@{alias}"))?.contains(&old.account) {
            return Ok(true);
        }
    }
    is_older(domain)
}

async fn removed(admin: &Admin, caller: &Caller) -> Result<Vec<RetainedAccount>, AdminError> {
    let caller = caller.clone();
    let all = admin.read_directory(move |rows| visible(rows, &caller, undelete::retired_before(rows, u64::MAX)?));
    let all = all.await?;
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
    let (mail, retired) = match removed {
        None => (DeletedMail::of(proposer(admin), &existing(admin, name)?), None),
        Some(id) => {
            let old = retired(admin, caller, name, id).await?;
            (mail_of(admin, &old), Some(old))
        }
    };
    let page = match &action {
        UndeleteAction::List => mail.list(selection).await,
        UndeleteAction::Purge => mail.purge(selection).await,
        UndeleteAction::Restore(into) => {
            let target = target(admin, &mail, into)?;
            let (is_same_person, notes) = match &retired {
                Some(old) => pass_on(admin, caller, old, &target).await?,
                None => (true, Vec::new()),
            };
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

/// Prepares `new` for the mail of `old`. Returns whether it is the same person's, and notes.
async fn pass_on(
    admin: &Admin,
    caller: &Caller,
    old: &Retired,
    new: &Account,
) -> Result<(bool, Vec<String>), AdminError> {
    take_place(admin, caller, old, &new.address).await?;
    let (address, ids) = (new.address.clone(), (old.account, new.id));
    if let Some(link) = admin.read_directory(move |rows| holders::continuation(rows, &address, ids.0, ids.1)).await? {
        admin.change_directory(link).await?;
    }
    if !admin.read_directory(move |rows| departure::is_recreation(rows, ids.0, ids.1)).await? {
        return Ok((false, Vec::new()));
    }

    let (mut notes, address) = (Vec::new(), new.address.clone());
    if was_disabled(admin, old.account)? && !accounts::existing(admin, &address)?.1.enabled {
        notes.push(format!("{address} is disabled, as it was; see: mailnode account enable {address}"));
    }
    let refused = admin.read_directory(move |rows| unserved_masks(rows, ids.1, &address)).await?;
    if refused > 0 {
        let masks = count(refused, "masked address stays", "masked addresses stay");
        notes.push(format!("{masks} refused, because the domain is gone or another tenant's"));
    }
    Ok((true, notes))
}

fn unserved_masks(rows: &dyn Read, account: AccountId, address: &str) -> Result<u64, ReadError> {
    let mut unserved = 0;
    for (mask, _) in masks::of(rows, account)? {
        unserved += u64::from(mask.state != masks::State::Deleted && !mask.is_served(rows, address)?);
    }
    Ok(unserved)
}

/// Goes through [`add_account`] and all pages of a restore.
async fn dry_run(
    admin: &Admin,
    caller: &Caller,
    (name, removed): (&str, u64),
    into: &str,
    selection: &Selection,
) -> Result<ChangeReport, AdminError> {
    let old = retired(admin, caller, name, removed).await?;
    let mail = mail_of(admin, &old);
    let watch = Watch::begin(admin, caller, &[into], true).await?;
    let acting = watch.acting(admin);

    if is_unused(acting, into)? {
        add_account(acting, caller, (name, removed), into).await?;
    }
    let new = target(acting, &mail, into)?;
    let (is_same_person, notes) = pass_on(acting, caller, &old, &new).await?;

    let objects = mail.acting(selection, new.id).await.map_err(failed)?;
    if let Some(rehearsal) = watch.rehearsal().filter(|_| is_same_person).cloned() {
        let rows = admin.services.cluster.read(new.shard).await.map_err(transient)?;
        let now = admin.services.clock.now();
        blocking(move || rehearsal.add_objects(new.id, &rows, objects, now)).await?;
    }

    let missing = acting.read_directory(move |rows| not_returned(rows, new.id, &new.address)).await?;
    let warnings = fitting(notes.into_iter().map(|text| Note::new(text, &[])).chain(missing));
    let change = AddressChange { warnings, ..AddressChange::default() };
    Ok(ChangeReport { change, effects: watch.finish().await })
}

async fn add_account(
    admin: &Admin,
    caller: &Caller,
    (name, removed): (&str, u64),
    new: &str,
) -> Result<Option<String>, AdminError> {
    let old = retired(admin, caller, name, removed).await?;
    if withheld::remedy(admin, &address(admin, new)?)?.is_some() {
        return Err(withheld::refusal(new).remedy("name an unused address with --into"));
    }
    if address(admin, new)? != old.address {
        super::people::reuse::check(admin, caller, &address(admin, new)?).await?;
    }
    // Under another address the account gets no aliases or lists.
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
        recreate(admin, &old, &existing(admin, new)?).await?;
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

/// Records that `new` was created for `old`. Only then does it get masks and active scripts, so it is disabled first if
/// `old` was.
async fn recreate(admin: &Admin, old: &Retired, new: &Account) -> Result<(), AdminError> {
    let ids = (old.account, new.id);
    if admin.with_rows(|rows| departure::is_recreation(rows, ids.0, ids.1))? {
        return Ok(());
    }
    if was_disabled(admin, old.account)? {
        admin.change_directory(DirectoryCommand::SetEnabled { address: new.address.clone(), enabled: false }).await?;
    }
    if let Some(mark) = admin.services.directory.setting(&departure::leaving_reply(old.account)).map_err(unreadable)? {
        admin.set_setting(departure::leaving_reply(new.id), Some(mark.into())).await?;
    }
    if let Some(link) = admin.with_rows(|rows| holders::succession(rows, old, (new.id, &new.address)))? {
        admin.change_directory(link).await?;
    }
    let record = admin.with_rows(|rows| departure::record_recreation(rows, ids.0, ids.1))?;
    admin.change_directory(record).await?;
    admin.catch_up().await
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
    recreate(admin, old, &new).await?;
    super::people::departures::come_back(admin, caller, (old.account, new.id), &new.address).await?;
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

fn proposer(admin: &Admin) -> Proposer {
    Proposer { cluster: admin.services.cluster.clone(), clock: admin.services.clock.clone() }
}

fn mail_of(admin: &Admin, old: &Retired) -> DeletedMail {
    DeletedMail { proposer: proposer(admin), shard: old.shard, account: old.account, is_removed: true }
}

async fn retired(admin: &Admin, caller: &Caller, name: &str, id: u64) -> Result<Retired, AdminError> {
    let (address, caller) = (address(admin, name)?, caller.clone());
    let all = admin.read_directory(move |rows| visible(rows, &caller, undelete::retired(rows, &address)?)).await?;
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
        StoreError::Unavailable | StoreError::Unknown => no_leader(),
        other => AdminError::unavailable(other.to_string()),
    }
}
