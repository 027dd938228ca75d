//! Aliases and lists: their members, and who may write to them.

use super::arguments::{address, new_address, target_address, target_addresses};
use super::errors::{NOT_LOCAL, explained, too_many_targets, unreadable};
use super::paging::fitting;
use super::send_as::parse_grant;
use super::{Admin, references};
use crate::directory::login_name;
use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use mail_api::admin::{AddressChange, AdminError, AdminReply, AliasItem, Page};
use model::directory::aliases::{self, Senders};
use model::directory::{DirectoryCommand, view};
use model::limits::SEND_AS_PER_ACCOUNT_MAX;
use model::{Feature, Read, ReadError, Refusal};

const NO_ALIAS: &str = "no such alias, see: mailnode alias list";
const ANYONE: &str = "anyone";
const MEMBERS: &str = "members";
const ACCOUNTS: &str = "accounts";

pub(super) async fn add(admin: &Admin, alias: &str, targets: &[String]) -> Result<AdminReply, AdminError> {
    let (targets, address) = (target_addresses(admin, targets)?, new_address(admin, alias)?);
    let replaced = members(admin, &address)?.filter(|old| *old != targets).unwrap_or_default();
    let limits = too_many_targets("an alias");
    let wording =
        [(Refusal::NotFound, NOT_LOCAL), (Refusal::Exists, "already exists as an account"), (Refusal::Limit, &limits)];
    let command = DirectoryCommand::SetAlias { address, targets: targets.clone() };
    explained(admin.try_to_change_directory(command).await?, alias, &wording)?;
    redirected(admin, replaced, targets).await
}

/// The reply to a change that has made mail go to `targets`.
pub(super) async fn redirected(
    admin: &Admin,
    replaced: Vec<String>,
    targets: Vec<String>,
) -> Result<AdminReply, AdminError> {
    let warnings = admin.read_directory(move |rows| references::warnings(rows, &targets)).await?;
    Ok(AdminReply::Changed(AddressChange { replaced, warnings, ..AddressChange::default() }))
}

pub(super) async fn remove(admin: &Admin, alias: &str) -> Result<AdminReply, AdminError> {
    let address = address(admin, alias)?;
    let command = DirectoryCommand::RemoveAlias { address: address.clone() };
    let left = admin.read_directory(move |rows| references::to(rows, &address)).await?;
    let reply = admin.try_to_change_directory(command).await?;
    let name = removed_with_account(alias);
    if admin.services.directory.setting(&name).map_err(unreadable)?.is_some() {
        admin.change_directory(DirectoryCommand::SetSetting { name, value: None }).await?;
    } else {
        explained(reply, alias, &[(Refusal::NotFound, NO_ALIAS)])?;
    }
    let warnings = fitting(left.iter().map(|by| format!("{alias} is still referenced by {}", by.name)));
    Ok(AdminReply::Changed(AddressChange { warnings, ..AddressChange::default() }))
}

/// The name of the setting that is the tombstone of an alias that `account remove` has removed. With it, scripts that
/// go on with `alias remove` succeed, while a mistyped alias is still an error.
pub(super) fn removed_with_account(alias: &str) -> String {
    format!("removed-alias {}", login_name(alias))
}

pub(super) async fn list(admin: &Admin, page: Page) -> Result<AdminReply, AdminError> {
    let look = move |rows: &dyn Read| {
        let page = view::aliases_after(rows, page.after.as_deref(), ADMIN_PAGE_ITEMS_MAX)?.into_iter();
        let mut items = Vec::new();
        for (address, targets) in fitting(page.map(|(address, row)| (address, row.targets))) {
            items.push(item(rows, address, targets)?);
        }
        Ok(fitting(items))
    };
    admin.read_directory(look).await.map(AdminReply::Aliases)
}

pub(super) fn item(rows: &dyn Read, address: String, targets: Vec<String>) -> Result<AliasItem, ReadError> {
    let senders = words(aliases::senders(rows, &address)?);
    let dead_ends = references::dead_ends(rows, &targets)?.into_iter().map(|(target, _)| target).collect();
    Ok(AliasItem { address, targets, senders, dead_ends })
}

pub(super) async fn change_members(
    admin: &Admin,
    alias: &str,
    typed: &[String],
    is_adding: bool,
) -> Result<AdminReply, AdminError> {
    admin.needs_format(Feature::Lists, "changing single members of an alias").await?;
    let (address, refused) = (address(admin, alias)?, |reason: &str| AdminError::Refused(format!("{alias}: {reason}")));
    let present = members(admin, &address)?.ok_or_else(|| AdminError::NotFound(format!("{alias}: {NO_ALIAS}")))?;
    let (mut add, mut remove) = (Vec::new(), Vec::new());
    for typed in typed {
        let member = if present.contains(typed) { typed.clone() } else { target_address(admin, typed)? };
        // Remote addresses are stored as typed, but compared case-insensitively.
        let same = present.iter().filter(|other| other.eq_ignore_ascii_case(&member));
        match (is_adding, same.clone().next()) {
            (true, known) => add.push(known.unwrap_or(&member).clone()),
            (false, Some(_)) => remove.extend(same.cloned()),
            (false, None) => return Err(refused(&format!("{member} is not a member, nothing removed"))),
        }
    }
    let command = DirectoryCommand::ChangeMembers { address, add: add.clone(), remove };
    let wording = [
        (Refusal::NotFound, NO_ALIAS),
        (Refusal::Cannot, "an alias needs at least one member; to remove it, use: mailnode alias remove"),
        (Refusal::Limit, &too_many_targets("an alias")),
    ];
    explained(admin.try_to_change_directory(command).await?, alias, &wording)?;
    redirected(admin, Vec::new(), add).await
}

fn members(admin: &Admin, address: &str) -> Result<Option<Vec<String>>, AdminError> {
    let row = admin.services.directory.with_rows(|rows| view::alias(rows, address)).map_err(unreadable)?;
    Ok(row.map(|row| row.targets))
}

pub(super) async fn set_senders(admin: &Admin, alias: &str, typed: &[String]) -> Result<AdminReply, AdminError> {
    admin.needs_format(Feature::Lists, "restricting who may write to an alias").await?;
    let (address, senders) = (address(admin, alias)?, parse_senders(typed).map_err(AdminError::Refused)?);
    let old = admin.services.directory.with_rows(|rows| aliases::senders(rows, &address)).map_err(unreadable)?;
    let replaced = if old.is_none() || old == senders { Vec::new() } else { words(old) };
    let listed = senders.iter().flat_map(|senders| &senders.listed);
    let addresses = listed.filter(|sender| !sender.starts_with('@')).cloned().collect();
    let reply = admin.try_to_change_directory(DirectoryCommand::RestrictAlias { address, senders }).await?;
    let limit = format!("at most {SEND_AS_PER_ACCOUNT_MAX} senders can be listed; name an alias that has them all");
    explained(reply, alias, &[(Refusal::NotFound, NO_ALIAS), (Refusal::Limit, &limit)])?;
    redirected(admin, replaced, addresses).await
}

fn parse_senders(typed: &[String]) -> Result<Option<Senders>, String> {
    if typed == [ANYONE] {
        return Ok(None);
    }
    let mut senders = Senders::default();
    for word in typed {
        match word.as_str() {
            MEMBERS => senders.members = true,
            ACCOUNTS => senders.accounts = true,
            ANYONE => return Err(format!("{ANYONE} cannot be combined with other senders")),
            _ if word.contains('@') => {
                senders.listed.insert(parse_grant(word).map_err(|reason| format!("{word:?}: {reason}"))?);
            }
            _ => return Err(format!("{word:?}: expected {ANYONE}, {MEMBERS}, {ACCOUNTS}, an address or @DOMAIN")),
        }
    }
    Ok(Some(senders))
}

/// The reverse of [`parse_senders`].
fn words(senders: Option<Senders>) -> Vec<String> {
    let Some(Senders { members, accounts, listed }) = senders else { return vec![ANYONE.to_owned()] };
    let kinds = [members.then_some(MEMBERS), accounts.then_some(ACCOUNTS)];
    kinds.into_iter().flatten().map(str::to_owned).chain(listed).collect()
}
