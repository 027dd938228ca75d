//! Accounts: made in the directory first, then in their shard; removed in the same order, then reaped. What a crash
//! between the two leaves is healed by sessions (which make a missing mailbox) and by `upkeep::removed_accounts`.

use super::{leaver_return, reuse};
use crate::admin::Admin;
use crate::admin::addresses::other_names;
use crate::admin::arguments::{address, new_address};
use crate::admin::auth::links;
use crate::admin::effects::Watch;
use crate::admin::errors::{explained, no_account, not_local, taken_by_mask, transient, unreadable};
use crate::admin::routing::mentions;
use crate::limits::TEMPORARY_PASSWORDS_MAX;
use crate::limits::admin::{ADMIN_PAGE_ITEMS_MAX, TOKEN_VALID_SECONDS_MAX};
use mail_api::admin::{
    AccountDetails, AccountItem, AddressChange, AdminError, Caller, ChangeReport, Forwarding, Note, Page,
};
use mail_api::execute;
use mail_core::accounts::Account;
use mail_core::health::fault_tolerance::some_of;
use mail_core::history::summary::DAY_MS;
use mail_core::time::rfc3339;
use mail_logins::auth::passwords::Hashes;
use mail_logins::auth::passwords::{TooMany, generated};
use model::directory::import::NewAccount;
use model::directory::inventory::{Disable, Holding};
use model::directory::links::Standing;
use model::directory::row::{AccountRow, Credentials};
use model::directory::{
    DirectoryCommand, access, forward, holders, last_login, registry, send_as, shared, undelete, view,
};
use model::{AccountId, GroupId, Imported, Read, ReadError, Refusal, Reply};
use std::time::Duration;

execute! { admin: Admin, caller: Caller;
    AccountAdd { address, password, admin: is_admin } => {
        reuse::check(admin, caller, &new_address(admin, &address)?).await?;
        add(admin, &address, password, is_admin, None).await
    },
    AccountPassword { address, password, keep_credentials } => {
        crate::admin::access::password_reset::reset(admin, &address, password, keep_credentials).await
    },
    AccountAccess { address, valid_seconds } => open(admin, &address, valid_seconds),
    AccountEnable { address, enabled } => set_enabled(admin, caller, (&address, enabled), false).await.map(Some),
    AccountEnableDryRun { address, enabled } => set_enabled(admin, caller, (&address, enabled), true).await,
    AccountShare { address, shared } => set_shared(admin, &address, shared).await,
    AccountShow { address } => show_with_usage(admin, &address).await,
    AccountList(page) => list(admin, &page).await,
    // The admin socket then takes the connection over.
    Transfer { address } => existing(admin, &address).map(drop),
}

/// `former_shard` is that of a removed account which comes back. That one is imported, because apply refuses a withheld
/// address to an import.
pub(in crate::admin) async fn add(
    admin: &Admin,
    name: &str,
    password: Option<String>,
    may_administer: bool,
    former_shard: Option<GroupId>,
) -> Result<Option<String>, AdminError> {
    let address = new_address(admin, name)?;
    let (credentials, generated) = derive(password.clone()).await?;
    // Retained mail can be restored only within its shard, so an address returns to where it was.
    let retired = admin.with_rows(|rows| undelete::retired(rows, &address))?;
    let shard = match former_shard.or(retired.last().map(|old| old.shard)) {
        Some(shard) => shard,
        None => admin.shard_counts.place(&admin.services, 1).await?.first().copied().unwrap_or(GroupId(1)),
    };
    let add = if former_shard.is_some() {
        let (address, name, aliases) = (address.clone(), String::new(), Vec::new());
        let new = NewAccount { address, name, shard, credentials, admin: may_administer, aliases };
        DirectoryCommand::ImportAccounts { accounts: vec![new] }
    } else {
        DirectoryCommand::AddAccount { address: address.clone(), shard, credentials, admin: may_administer }
    };
    let reply = match admin.try_to_change_directory(add).await? {
        Reply::Imported(mut results) => match results.pop() {
            Some(Imported::Made(account)) => Reply::Account(account),
            Some(Imported::Refused(refusal)) => Reply::Refused(refusal),
            None => Reply::Imported(results),
        },
        reply => reply,
    };
    let is_account = admin.services.directory.account(&address).map_err(unreadable)?.is_some();
    let taken = match is_account {
        true => AdminError::exists("already exists"),
        false if former_shard.is_some() => AdminError::exists("already exists as an alias, or is withheld")
            .remedy("name an unused address with --into"),
        false => AdminError::exists("already exists as an alias").see("mailnode alias list"),
    };
    let taken = taken_by_mask(&admin.services.directory, &address)?.unwrap_or(taken);
    let Reply::Account(account) =
        explained(reply, name, &[(Refusal::NotFound, not_local()), (Refusal::Exists, taken)])?
    else {
        return Err(AdminError::unavailable("unexpected reply from the directory"));
    };
    keep_sha1_keys(admin, &address, password.as_ref().or(generated.as_ref())).await;
    admin.make_in_shard(&Account { id: account, shard, address }).await?;
    Ok(generated)
}

pub(in crate::admin) async fn set_password(
    admin: &Admin,
    name: &str,
    password: Option<String>,
) -> Result<Option<String>, AdminError> {
    links::refuse_if_linked(admin, name, "password")?;
    let address = address(admin, name)?;
    let (credentials, generated) = derive(password.clone()).await?;
    let command = DirectoryCommand::SetCredentials { address: address.clone(), credentials };
    explained(admin.try_to_change_directory(command).await?, name, &[(Refusal::NotFound, no_account())])?;
    keep_sha1_keys(admin, &address, password.as_ref().or(generated.as_ref())).await;
    Ok(generated)
}

async fn keep_sha1_keys(admin: &Admin, address: &str, password: Option<&String>) {
    let password = password.filter(|_| !admin.is_rehearsal());
    if let Some(password) = password.and_then(|password| protocols_base::sasl::prepare_password(password).ok()) {
        admin.services.passwords.hashes.keep_sha1_keys(address, &password).await;
    }
}

/// A password that opens the mailbox by IMAP on this node for a while, to copy mail.
fn open(admin: &Admin, name: &str, valid_seconds: u64) -> Result<String, AdminError> {
    let (id, row) = existing(admin, name)?;
    let refused = |reason: &str| AdminError::refused(format!("{name}: {reason}"));
    if !row.enabled {
        return Err(refused("the account is disabled").remedy("enable it first: mailnode account enable"));
    }
    let password = generated::password();
    let valid = Duration::from_secs(valid_seconds.min(TOKEN_VALID_SECONDS_MAX));
    let added = admin.services.passwords.add_temporary(id, &password, valid);
    let limit = format!("a node can have {TEMPORARY_PASSWORDS_MAX} temporary passwords; wait for some to expire");
    added.map_err(|TooMany| refused(&limit))?;
    tracing::warn!(account = row.address, valid_seconds, "temporary password created by an operator");
    Ok(password)
}

async fn set_enabled(
    admin: &Admin,
    caller: &Caller,
    (name, enabled): (&str, bool),
    dry_run: bool,
) -> Result<ChangeReport, AdminError> {
    let address = address(admin, name)?;
    // Disabling may be urgent, and does not wait for the account's shard.
    let subjects = if enabled { &[name][..] } else { &[] };
    let watch = Watch::begin(admin, caller, subjects, dry_run).await?;
    let admin = watch.acting(admin);
    if enabled && let Some((id, row)) = crate::admin::arguments::account(admin, name)? {
        Box::pin(leaver_return::end_arrangements(admin, &Account::of(id, row))).await?;
    }
    let reply = admin.try_to_change_directory(DirectoryCommand::SetEnabled { address, enabled }).await?;
    explained(reply, name, &[(Refusal::NotFound, no_account())])?;

    let mut warnings = Vec::new();
    // A node that lags may not have the account yet, and the change is made.
    if let Some((id, row)) = crate::admin::arguments::account(admin, name)? {
        let account = Account { id, shard: row.shard, address: row.address };
        warnings.extend(crate::admin::access::roles::last_admin_warning(admin, row.admin && !enabled).await?);
        let still = if enabled { still_barred(admin, &account).await } else { still_working(admin, &account).await };
        warnings.extend(still?);
    }
    let (effects, staying) = watch.finish_with_warnings(&[]).await;
    warnings.extend(staying);
    Ok(ChangeReport { change: AddressChange { warnings, ..AddressChange::default() }, effects })
}

/// What a disabled account still does.
async fn still_working(admin: &Admin, account: &Account) -> Result<Vec<Note>, AdminError> {
    let is_named = |holding: Holding| holding.decisions().disable == Disable::Named;
    let named = crate::admin::inventory::named(admin, account, is_named).await?.into_iter();
    let remedy = "see: mailnode account leave --help";
    Ok(named.map(|note| Note { text: format!("{} still works; {remedy}", note.text), ..note }).collect())
}

/// What enabling an account does not resume.
async fn still_barred(admin: &Admin, account: &Account) -> Result<Vec<Note>, AdminError> {
    let barred = links::to_passwords(admin, account.id)?.filter(|link| link.standing != Standing::Active);
    let warning = |source: &str| Note::new(format!("the user is still disabled or missing in {source}"), &[source]);
    let mut warnings = Vec::from_iter(barred.map(|link| warning(&link.source)));
    let Ok(mail) = super::leaver_mail::submitted(admin, account.id).await else {
        warnings.push(Note::new("its scheduled mail may still be on hold; see: mailnode queue list --held", &[]));
        return Ok(warnings);
    };
    warnings.extend(inactive_scripts(admin, account).await);
    let text = |id: &str| format!("a scheduled message is still on hold; to send it, use: mailnode queue release {id}");
    warnings.extend(mail.held.iter().map(|item| Note::new(text(&item.id), &[])));
    Ok(crate::admin::paging::fitting(warnings))
}

/// `account leave` deactivates the script, and only its user can activate it.
async fn inactive_scripts(admin: &Admin, account: &Account) -> Option<Note> {
    let scripts = crate::admin::sieve::scripts(admin, account).await.ok()?;
    if scripts.is_empty() || scripts.iter().any(|script| script.active) {
        return None;
    }
    let names = some_of(&Vec::from_iter(scripts.iter().map(|script| format!("{:?}", script.name))));
    let remedy = "the user activates one by saving the filters in the webmail, or with the program that wrote it";
    Some(Note::new(format!("no Sieve script is active (it has {names}); {remedy}"), &[]))
}

async fn set_shared(admin: &Admin, name: &str, shared: bool) -> Result<(), AdminError> {
    let (id, _) = existing(admin, name)?;
    let value = shared.then(|| "yes".to_owned().into());
    admin.set_setting(registry::SHARED_ACCOUNT.of(id), value).await?;
    Ok(())
}

async fn list(admin: &Admin, page: &Page) -> Result<Vec<AccountItem>, AdminError> {
    let look = |rows: &dyn Read| {
        let accounts = view::accounts_by_address(rows, page.after.as_deref(), ADMIN_PAGE_ITEMS_MAX)?.into_iter();
        accounts.map(|(id, row)| item(rows, id, row)).collect()
    };
    let mut items: Vec<AccountItem> = admin.with_rows(look)?;
    super::quota::fill(admin, &mut items).await;
    Ok(items)
}

async fn show_with_usage(admin: &Admin, name: &str) -> Result<AccountDetails, AdminError> {
    let mut details = show(admin, name)?;
    super::quota::fill(admin, std::slice::from_mut(&mut details.item)).await;
    Ok(details)
}

fn show(admin: &Admin, name: &str) -> Result<AccountDetails, AdminError> {
    let (id, row) = existing(admin, name)?;
    let read = |rows: &dyn Read| Ok((item(rows, id, row)?, send_as::grants(rows, id)?, forward::of(rows, id)?));
    let (item, grants, forward) = admin.with_rows(read)?;
    let forward = forward.map(|row| Forwarding { targets: row.targets, keeps_copy: row.keeps_copy });
    let factor = admin.with_rows(|rows| access::second_factor(rows, id))?;
    let (send_as, second_factor) = (Vec::from_iter(grants), factor.is_some());
    let password_source = links::to_passwords(admin, id)?.map(|link| link.source);
    let mut warnings = mentions::warnings(admin, &item.address)?;
    warnings.extend(admin.with_rows(|rows| other_names::separate(rows, &item.address))?);
    let former_ids = admin.with_rows(|rows| former_ids(rows, id))?;
    Ok(AccountDetails { item, send_as, forward, second_factor, password_source, former_ids, warnings })
}

fn former_ids(rows: &dyn Read, account: AccountId) -> Result<Vec<u64>, ReadError> {
    let mut ids = Vec::new();
    for old in registry::RESTORED_AS.all(rows)?.into_keys().filter_map(|id| id.parse().ok()) {
        if holders::living(rows, AccountId(old))?.is_some_and(|(id, _)| id == account) {
            ids.push(old);
        }
    }
    Ok(ids)
}

pub(in crate::admin) fn item(rows: &dyn Read, id: AccountId, row: AccountRow) -> Result<AccountItem, ReadError> {
    Ok(AccountItem {
        address: row.address,
        id: id.0,
        shard: row.shard.0,
        admin: row.admin,
        enabled: row.enabled,
        created: rfc3339(row.created_at),
        name: row.name,
        shared: shared::is_shared(rows, id)?,
        role: crate::admin::access::roles::of(rows, id)?,
        sources: links::of(rows, id)?.into_iter().map(|(_, link)| link.source).collect(),
        used_bytes: None,
        used_messages: None,
        last_login: last_login::day(rows, id)?
            .map(|day| rfc3339(day.saturating_mul(DAY_MS)).chars().take(10).collect()),
    })
}

/// An account by its address as typed.
pub(in crate::admin) fn existing(admin: &Admin, name: &str) -> Result<(AccountId, AccountRow), AdminError> {
    let known = admin.services.directory.account(name).map_err(unreadable)?;
    known.ok_or_else(|| no_account().about(name))
}

/// As [`existing`], for work in its shard.
pub(in crate::admin) fn owner(admin: &Admin, name: &str) -> Result<Account, AdminError> {
    existing(admin, name).map(|(id, row)| Account::of(id, row))
}

/// What is kept of the password, and the password when it was made here.
async fn derive(password: Option<String>) -> Result<(Credentials, Option<String>), AdminError> {
    let generated = password.is_none().then(generated::password);
    let Some(password) = password.or_else(|| generated.clone()) else {
        return Err(AdminError::refused("a password is required"));
    };
    let derived = cluster::runtime::blocking(move || Hashes::derive(&password)).await;
    let derived = derived.map_err(transient)?;
    Ok((derived.map_err(|error| AdminError::refused(error.to_string()))?, generated))
}
