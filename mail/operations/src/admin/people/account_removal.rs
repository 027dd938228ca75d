//! Removing an account: first it leaves what names it, then the account, then its mail, which takes a while.

use super::{departures, leaver, leaver_calendars};
use crate::admin::access::api_tokens;
use crate::admin::arguments::address;
use crate::admin::effects::Watch;
use crate::admin::errors::{about, blocking, transient, unreadable};
use crate::admin::paging::fitting;
use crate::admin::routing::mentions;
use crate::admin::{Admin, inventory};
use crate::limits::admin::LEFT_COUNTED_MAX;
use mail_api::admin::{AdminError, Caller, Effects, ErrorCode, Note, RemovedAccount, command};
use mail_api::execute;
use mail_core::accounts::Account;
use mail_core::replication::rules::retains;
use mail_logins::sources::former::{self, Bar, End};
use mail_mailbox::upkeep::removed_accounts::remove_mailboxes;
use model::directory::inventory::{Holding, Removal, departure};
use model::directory::links::{LinkKind, Standing};
use model::directory::{DirectoryCommand, view};
use model::mailbox::row;
use model::txn::scan_prefix;
use model::{AccountId, FolderId, GroupId, Read, ReadError, key};
use std::ops::ControlFlow;
use std::sync::Arc;

execute! { admin: Admin, caller: Caller;
    AccountRemove { address } => {
        watched(admin, caller, command::AccountRemoval { address, cancel_meetings: false, keep_references: false, dry_run: false }).await
    },
    AccountRemoval as request => watched(admin, caller, request).await,
    AccountLeft { account, shard } => left(admin, account, shard).await,
}

async fn watched(
    admin: &Admin,
    caller: &Caller,
    request: command::AccountRemoval,
) -> Result<RemovedAccount, AdminError> {
    let watch = Watch::begin(admin, caller, &[&request.address], request.dry_run).await?;
    let removed = remove(watch.acting(admin), caller, &request).await?;
    Ok(RemovedAccount { effects: watch.finish().await, ..removed })
}

async fn remove(
    admin: &Admin,
    caller: &Caller,
    request: &command::AccountRemoval,
) -> Result<RemovedAccount, AdminError> {
    let name = request.address.as_str();
    let address = address(admin, name)?;
    let found = admin.services.directory.account(&address).map_err(unreadable)?;
    let missing = || AdminError::not_found("no such account").code(ErrorCode::NoAccount).about(name);
    let (account, mut found) = found.ok_or_else(missing)?;
    // `ann@` and `"ann"@` can be two accounts: a repeated removal of the first must not remove the second.
    if found.address.starts_with('"') && !name.trim_start().starts_with('"') {
        return Err(missing().remedy(format!("did you mean '{}'?", found.address)));
    }
    crate::admin::addresses::archives::check_account_removal(admin, account).await.map_err(about(name))?;
    let mut steps = Vec::new();
    if request.cancel_meetings {
        steps = Box::pin(leaver::with_meetings_cancelled(admin, caller, name)).await?;
        found.enabled = false;
    }
    steps.extend(leaver::scheduled_mail_step(admin, account).await);
    steps.extend(api_tokens::removal_steps(admin, caller, account)?);
    let (address, shard) = (found.address, found.shard);
    let services = &admin.services;
    let is_retained = retains(&services.cluster);
    let owner = Account { id: account, shard, address: address.clone() };
    let is_named = |holding: Holding| holding.decisions().removal == Removal::Named;
    let mut still_there = inventory::named(admin, &owner, is_named).await?;
    if !request.cancel_meetings {
        still_there.extend(leaver_calendars::meetings_note(admin, &owner).await);
    }
    if let Some(link) =
        crate::admin::auth::links::to_passwords(admin, account)?.filter(|link| link.standing != Standing::Vanished)
    {
        let bar = admin.read_directory(move |rows| former::bar_after(rows, account, LinkKind::Password, End::Removal));
        let fate = if bar.await? == Some(Bar::Account) { "stays refused" } else { "gets a new, empty account" };
        let text = format!("the login source {} (its user {fate})", link.source);
        still_there.insert(0, Note::new(text, &[&link.source]));
    }
    // Before the account: what is cut short here is finished when the command is repeated.
    let departures::Departure { aliases, left, staying } =
        departures::leave(admin, (account, &address), is_retained, request.keep_references).await?;
    still_there.extend(mentions::references(admin, &aliases)?.into_iter().chain(staying));
    still_there.extend(crate::admin::addresses::redirects::references(admin, &aliases).await);
    // An interrupted removal may have left the mark on an account that is enabled by now.
    let mark = departure::was_disabled(account);
    if is_retained && services.directory.setting(&mark).map_err(unreadable)?.is_some() == found.enabled {
        let value = (!found.enabled).then(|| "yes".to_owned().into());
        admin.set_setting(mark, value).await?;
    }
    for kind in [LinkKind::Password, LinkKind::OpenId] {
        if let Some(bar) = admin.read_directory(move |rows| former::record(rows, account, kind, End::Removal)).await? {
            admin.change_directory(bar).await?;
        }
    }
    let command = if is_retained {
        DirectoryCommand::RetireAccount { address }
    } else {
        DirectoryCommand::RemoveAccount { address }
    };
    admin.change_directory(command).await.map_err(about(name))?;
    let (cluster, clock) = (services.cluster.clone(), Arc::clone(&services.clock));
    let removing = async move {
        if let Err(error) = remove_mailboxes(&cluster, &*clock, shard, account).await {
            tracing::warn!(?account, %error, "failed to delete the mail of a removed account, will retry within an hour");
        }
    };
    if !admin.is_rehearsal() {
        cluster::runtime::spawn(services.stop.clone().run_until_cancelled_owned(removing));
    }
    if found.admin && matches!(admin.read_directory(view::first_admin).await, Ok(None)) {
        let text = "postmaster (needs an alias or a new administrator: mailnode account add --admin)";
        still_there.insert(0, Note::new(text, &[]));
    }
    Ok(RemovedAccount {
        id: account.0,
        shard: shard.0,
        aliases,
        left: fitting(left),
        still_there: fitting(still_there),
        steps,
        effects: Effects::default(),
    })
}

/// Counts the messages that are left.
async fn left(admin: &Admin, account: u64, shard: u32) -> Result<Option<u64>, AdminError> {
    if !admin.services.cluster.shards().any(|known| known == GroupId(shard)) {
        return Err(AdminError::not_found(format!("{shard}: no such shard")).see("mailnode shard list"));
    }
    let rows = admin.services.cluster.read(GroupId(shard)).await;
    let rows = rows.map_err(transient)?;
    blocking(move || count(&rows, AccountId(account))).await
}

fn count(rows: &dyn Read, account: AccountId) -> Result<Option<u64>, ReadError> {
    if row::account(rows, account)?.is_none() {
        return Ok(None);
    }
    let first = key::in_folder(b'M', account, FolderId(0));
    // The table's letter and the account's number.
    let all = first.get(..9).unwrap_or(&first);
    let mut messages = 0;
    scan_prefix(rows, all, &mut |_, _| {
        messages += 1;
        if messages < LEFT_COUNTED_MAX { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    Ok(Some(messages as u64))
}
