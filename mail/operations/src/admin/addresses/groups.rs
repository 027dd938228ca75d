//! Groups of accounts, for shared mailboxes and for lists.

use crate::admin::Admin;
use crate::admin::access::shares;
use crate::admin::effects::Watch;
use crate::admin::errors::{no_account, unreadable};
use mail_api::admin::{AdminError, Caller, ChangeReport, GroupItem, command};
use mail_api::execute;
use mail_core::health::fault_tolerance::some_of;
use model::directory::{groups, registry, view};
use model::{AccountId, Read, ReadError};

execute! { admin: Admin, caller: Caller;
    Group { name, members, add, reuse, with_effects } => {
        let request = command::GroupDryRun { name, members, add, reuse };
        match with_effects {
            true => watched(admin, caller, &request, false).await.map(Some),
            false => change(admin, &request).await.map(|()| None),
        }
    },
    GroupDryRun as request => watched(admin, caller, &request, true).await,
    GroupList => list(admin).await,
}

async fn watched(
    admin: &Admin,
    caller: &Caller,
    request: &command::GroupDryRun,
    dry_run: bool,
) -> Result<ChangeReport, AdminError> {
    let watch = Watch::begin(admin, caller, &[], dry_run).await?;
    change(watch.acting(admin), request).await?;
    Ok(ChangeReport { effects: watch.finish().await, ..ChangeReport::default() })
}

/// Adds accounts to a group or removes them. All addresses are looked up before anything changes.
async fn change(admin: &Admin, request: &command::GroupDryRun) -> Result<(), AdminError> {
    let &command::GroupDryRun { ref name, ref members, add, reuse } = request;
    let group = crate::admin::arguments::group(name)?;
    let known = admin.read_directory(groups::members).await?;
    let known = known.into_iter().filter(|(other, _)| *other == group).map(|(_, account)| account);
    let known: Vec<AccountId> = known.collect();
    if !add && known.is_empty() {
        return Err(AdminError::not_found(format!("{name}: no such group")).see("mailnode group list"));
    }
    let mut accounts = Vec::with_capacity(members.len());
    for member in members {
        let account = admin.services.directory.account(member).map_err(unreadable)?;
        accounts.push(account.ok_or_else(|| no_account().about(member).into_refused())?.0);
    }
    if !add && members.is_empty() {
        accounts = known;
    } else if add && !reuse {
        start_afresh(admin, &group, known).await?;
    }
    for account in accounts {
        let (name, value) = (registry::groups_of(account).of(&group), add.then(|| "yes".to_owned().into()));
        admin.set_setting(name, value).await?;
    }
    Ok(())
}

/// Shares and lists name a group by its name, so a new group would get those of an ended one (I23). `known` has the
/// removed members too, whom an undelete would put into the new group.
async fn start_afresh(admin: &Admin, group: &str, known: Vec<AccountId>) -> Result<(), AdminError> {
    let name = group.to_owned();
    let Some(lists) = admin.read_directory(move |rows| lists_if_new(rows, &name)).await? else { return Ok(()) };

    let naming = [shares::with_group(admin, group).await?, lists].concat();
    if !naming.is_empty() {
        let text = format!("{group}: a new group of this name would get {}", some_of(&naming));
        return Err(AdminError::refused(text).remedy("choose another name, or add --reuse if that is meant"));
    }

    for account in known {
        admin.set_setting(registry::groups_of(account).of(group), None).await?;
    }
    Ok(())
}

/// A phrase for each list that names the group; `None` if the group has members.
fn lists_if_new(rows: &dyn Read, group: &str) -> Result<Option<Vec<String>>, ReadError> {
    if !groups::Memberships::default().addresses(rows, group)?.is_empty() {
        return Ok(None);
    }
    let is_group = |target: &String| groups::of_target(target).as_deref() == Some(group);
    let lists = view::aliases(rows)?.into_iter().filter(|(_, row)| row.targets.iter().any(is_group));
    Ok(Some(lists.map(|(list, _)| format!("the mail of {list}")).collect()))
}

/// All groups; accounts that were removed are left out.
async fn list(admin: &Admin) -> Result<Vec<GroupItem>, AdminError> {
    let items = admin.read_directory(|rows| {
        let mut items: Vec<GroupItem> = Vec::new();
        for (name, account) in groups::members(rows)? {
            let Some(account) = view::account(rows, account)? else { continue };
            match items.last_mut().filter(|item| item.name == name) {
                Some(item) => item.members.push(account.address),
                None => items.push(GroupItem { name, members: vec![account.address] }),
            }
        }
        Ok(items)
    });
    items.await
}
