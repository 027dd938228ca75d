//! Aliases and lists: their members, and who may write to them.

use super::send_as::parse_grant;
use super::{other_names, redirects, references};
use crate::admin::Admin;
use crate::admin::arguments::{address, member, new_address};
use crate::admin::errors::{explained, not_local, taken_by_mask, too_many_targets, unreadable};
use crate::admin::paging::fitting;
use crate::admin::people::withheld;
use crate::admin::routing::mentions;
use crate::limits::admin::ADMIN_PAGE_ITEMS_MAX;
use mail_api::admin::{AddressChange, AdminError, AliasItem, ErrorCode, Note, Page};
use mail_api::execute;
use mail_core::directory::{Directory, login_name};
use mail_flow::recipients::Fanout;
use model::directory::aliases::{self, Senders};
use model::directory::registry::{self, SettingKey};
use model::directory::{DirectoryCommand, domain_of, rename, send_as, view};
use model::limits::{ALIAS_BYTES_MAX, ALIAS_TARGETS_MAX, SEND_AS_PER_ACCOUNT_MAX};
use model::overlay::Overlay;
use model::{Outcome, Read, ReadError, Refusal};
use std::collections::BTreeMap;

const ANYONE: &str = "anyone";
const MEMBERS: &str = "members";
const ACCOUNTS: &str = "accounts";

execute! { admin: Admin;
    AliasAdd { address, targets } => add(admin, &address, &targets).await,
    AliasCreate { address, targets } => create(admin, &address, &targets).await,
    AliasRemove { address } => remove(admin, &address).await,
    AliasList(page) => list(admin, page).await,
    AliasMembers { address, members, add } => change_members(admin, &address, &members, add).await,
    AliasSenders { address, senders } => set_senders(admin, &address, &senders).await,
}

/// A script may repeat an alias, or extend it.
async fn create(admin: &Admin, alias: &str, targets: &[String]) -> Result<AddressChange, AdminError> {
    let address = new_address(admin, alias)?;
    // A list that has lost its last member has itself as its target.
    let present = members(admin, &address)?.filter(|present| *present != [address.as_str()]).unwrap_or_default();
    let (directory, listed, typed) = (admin.services.directory.clone(), present.clone(), targets.to_vec());
    let (kept, _) = admin.read_directory(move |_| Ok(find_members(&directory, &listed, &typed))).await??;

    // The findings about a withheld address name this command as their remedy.
    if kept.len() < present.len() && withheld::remedy(admin, &address)?.is_none() {
        let remedy = "to add members, use: mailnode alias member add; to replace them, add --replace";
        return Err(AdminError::exists("already exists with other members").about(alias).remedy(remedy));
    }
    add(admin, alias, targets).await
}

async fn add(admin: &Admin, alias: &str, targets: &[String]) -> Result<AddressChange, AdminError> {
    let (directory, typed) = (admin.services.directory.clone(), targets.to_vec());
    let parse =
        move |_: &dyn Read| Ok(typed.iter().map(|text| member(&directory, text)).collect::<Result<Vec<_>, _>>());
    let (targets, address) = (admin.read_directory(parse).await??, new_address(admin, alias)?);
    if targets == [address.as_str()]
        && let Some(change) = withheld::give_back(admin, &address).await?
    {
        return Ok(change);
    }
    check_deliverable(admin, &address, targets.clone()).await?;
    let replaced = members(admin, &address)?.filter(|old| *old != targets).unwrap_or_default();
    let taken = taken_by_mask(&admin.services.directory, &address)?
        .unwrap_or_else(|| AdminError::exists("already exists as an account"));
    let wording = [(Refusal::NotFound, not_local()), (Refusal::Exists, taken), (Refusal::Limit, limits())];
    let wildcard = wildcard_warning(&address);
    // A script that repeats an alias decides nothing.
    let is_repeated = members(admin, &address)?.is_some_and(|old| old == targets);
    let keeps_holder = members(admin, &address)?.is_some_and(|old| old.iter().any(|to| targets.contains(to)));
    let command = DirectoryCommand::SetAlias { address: address.clone(), targets: targets.clone() };
    let (reply, inherited) = admin.try_to_assign(command).await?;
    explained(reply, alias, &wording)?;
    crate::admin::people::departures::forget_members(admin, &address).await?;
    let handover = if is_repeated {
        let still = |remedy: String| Note::new(format!("{address} is withheld for a new user; {remedy}"), &[&address]);
        withheld::remedy(admin, &address)?.map(still)
    } else {
        withheld::end(admin, &address).await?
    };
    let mut change = redirected(admin, replaced, targets).await?;
    change.warnings.extend(wildcard.into_iter().chain(handover).chain(inherited));
    change.warnings.extend(foreign_lists(admin, &address).await?);
    change.warnings.extend(mentions::warnings(admin, &address)?);
    change.warnings.extend(admin.refreshed().await.with_rows(|rows| other_names::separate(rows, &address))?);
    if !keeps_holder {
        change.warnings.extend(redirects::warnings(admin, std::slice::from_ref(&address), "already").await);
    }
    Ok(change)
}

/// `*` is valid in a local part (RFC 5322 section 3.2.3), so such an alias is not refused.
fn wildcard_warning(alias: &str) -> Option<Note> {
    let domain = domain_of(alias);
    let text = format!(
        "* is not a wildcard, so only mail to exactly {alias} is taken; for all unknown addresses, use: \
         mailnode catch-all {domain} TARGET"
    );
    alias.contains('*').then(|| Note::new(text, &[alias]))
}

fn no_alias() -> AdminError {
    AdminError::not_found("no such alias").code(ErrorCode::NoAlias).see("mailnode alias list")
}

fn limits() -> AdminError {
    AdminError::refused(format!(
        "{}, and {ALIAS_BYTES_MAX} bytes in all",
        too_many_targets("an alias", ALIAS_TARGETS_MAX)
    ))
}

/// Refuses targets with which the alias could take no mail. If a nested list or a group grows later, RCPT is refused.
async fn check_deliverable(admin: &Admin, alias: &str, targets: Vec<String>) -> Result<(), AdminError> {
    if targets.len() > ALIAS_TARGETS_MAX || targets.iter().map(String::len).sum::<usize>() > ALIAS_BYTES_MAX {
        return Err(limits().about(alias));
    }
    let (address, routing) = (alias.to_owned(), admin.services.directory.routing());
    let expand = move |rows: &dyn Read| {
        let (mut changed, command) =
            (Overlay::new(rows), DirectoryCommand::SetAlias { address: address.clone(), targets });
        model::directory::apply(&mut changed, 0, &command, &mut Outcome::default())?;
        Ok(view::expand_routed(&changed, &address, &*routing)?.map(|expansion| expansion.targets).unwrap_or_default())
    };
    let reached = admin.read_directory(expand).await?;
    Fanout::check_list(&reached, alias.len()).map_err(|limit| {
        AdminError::refused(format!("{alias}: the list would be too large with {} members ({limit})", reached.len()))
    })
}

/// The reply to a change that has made mail go to `targets`.
pub(in crate::admin) async fn redirected(
    admin: &Admin,
    replaced: Vec<String>,
    targets: Vec<String>,
) -> Result<AddressChange, AdminError> {
    let directory = admin.services.directory.clone();
    let warnings = admin.read_directory(move |rows| references::warnings(&directory, rows, &targets)).await?;
    Ok(AddressChange { replaced, warnings, ..AddressChange::default() })
}

/// A warning for each restricted list of another domain that `address` leads to. `@DOMAIN` stands for a catch-all.
pub(in crate::admin) async fn foreign_lists(admin: &Admin, address: &str) -> Result<Vec<Note>, AdminError> {
    let address = address.to_owned();
    let found = admin.refreshed().await.read_directory(move |rows| view::expand(rows, &address)).await?;
    let warning = |list: &String| {
        let text = format!("{list} is a restricted list of another domain: it gets only mail from senders it admits");
        Note::new(text, &[list.as_str()])
    };
    Ok(fitting(found.iter().flat_map(|found| &found.foreign).map(warning)))
}

pub(in crate::admin) async fn remove(admin: &Admin, alias: &str) -> Result<AddressChange, AdminError> {
    let address = address(admin, alias)?;
    super::archives::check_alias_removal(admin, &address)?;
    let command = DirectoryCommand::RemoveAlias { address: address.clone() };
    let rules = mentions::references(admin, std::slice::from_ref(&address))?;
    let list = address.clone();
    let replaced = members(admin, &address)?.unwrap_or_default();
    let left = admin.read_directory(move |rows| references::to(rows, &address)).await?;
    let revoked = revoke_grants(admin, list.clone()).await?;
    let reply = admin.try_to_change_directory(command).await?;
    crate::admin::people::departures::forget_members(admin, &list).await?;
    let name = removed_with_account(alias);
    if admin.services.directory.setting(&name).map_err(unreadable)?.is_some() {
        admin.set_setting(name, None).await?;
    } else {
        explained(reply, alias, &[(Refusal::NotFound, no_alias())])?;
    }
    let scripts = redirects::references(admin, std::slice::from_ref(&list)).await;
    let left = left.into_iter().map(|by| by.name).chain(rules).chain(scripts);
    let left = left.map(|by| Note { text: format!("{alias} is still referenced by {}", by.text), ..by });
    Ok(AddressChange { replaced, warnings: fitting(revoked.into_iter().chain(left)), ..AddressChange::default() })
}

/// Ends the send-as grants for the former address of a renamed account, which would pass to its next holder.
async fn revoke_grants(admin: &Admin, alias: String) -> Result<Vec<Note>, AdminError> {
    let read = move |rows: &dyn Read| match rename::former_owner(rows, &alias)? {
        Some(_) => send_as::naming(rows, &alias),
        None => Ok(Vec::new()),
    };
    let mut notes = Vec::new();
    for grant in admin.read_directory(read).await? {
        // Refused only if it has ended already.
        admin.try_to_change_directory(grant.revocation()).await?;
        let (holder, sender) = (grant.holder.as_str(), grant.sender.as_str());
        notes.push(Note::new(format!("{holder} may no longer send as {sender}"), &[holder, sender]));
    }
    Ok(notes)
}

/// The name of the setting that is the tombstone of an alias that `account remove` has removed. With it, scripts that
/// go on with `alias remove` succeed, while a mistyped alias is still an error.
pub(in crate::admin) fn removed_with_account(alias: &str) -> SettingKey {
    registry::REMOVED_ALIAS.of(&login_name(alias))
}

async fn list(admin: &Admin, page: Page) -> Result<Vec<AliasItem>, AdminError> {
    let directory = admin.services.directory.clone();
    let look = move |rows: &dyn Read| {
        let page = view::aliases_after(rows, page.after.as_deref(), ADMIN_PAGE_ITEMS_MAX)?.into_iter();
        let mut items = Vec::new();
        for (address, targets) in fitting(page.map(|(address, row)| (address, row.targets))) {
            items.push(item(&directory, rows, address, targets)?);
        }
        Ok(fitting(items))
    };
    admin.read_directory(look).await
}

pub(in crate::admin) fn item(
    directory: &Directory,
    rows: &dyn Read,
    address: String,
    targets: Vec<String>,
) -> Result<AliasItem, ReadError> {
    let senders = words(aliases::senders(rows, &address)?);
    let dead_ends = references::dead_ends(directory, rows, &targets)?.into_iter().map(|(target, _)| target).collect();
    Ok(AliasItem { address, targets, senders, dead_ends })
}

async fn change_members(
    admin: &Admin,
    alias: &str,
    typed: &[String],
    is_adding: bool,
) -> Result<AddressChange, AdminError> {
    let address = address(admin, alias)?;
    let present = members(admin, &address)?.ok_or_else(|| no_alias().about(alias))?;
    let (directory, listed, typed) = (admin.services.directory.clone(), present.clone(), typed.to_vec());
    let (known, unknown) = admin.read_directory(move |_| Ok(find_members(&directory, &listed, &typed))).await??;
    let (list, departed) = (address.clone(), if is_adding { Vec::new() } else { unknown.clone() });
    let (add, remove) = if is_adding {
        // A list that has lost its last member has itself as its target.
        let stand_in = Vec::from_iter((present == [address.as_str()]).then(|| address.clone()));
        check_deliverable(admin, &address, [present, unknown.clone()].concat()).await?;
        ([known, unknown].concat(), stand_in)
    } else if let Some(member) = unknown.first()
        && !crate::admin::people::departures::have_left(admin, &address, &unknown)?
    {
        let typed = member.clone();
        let other = admin.read_directory(move |rows| listed_as(rows, &present, &typed)).await?;
        let standing = other.map_or("is not a member".to_owned(), |name| format!("is a member as {name}"));
        return Err(AdminError::refused(format!("{alias}: {member} {standing}, nothing removed")));
    } else {
        (Vec::new(), known)
    };
    let command = DirectoryCommand::ChangeMembers { address, add: add.clone(), remove };
    let last =
        AdminError::refused("an alias needs at least one member").remedy("to remove it, use: mailnode alias remove");
    let wording = [(Refusal::NotFound, no_alias()), (Refusal::Cannot, last), (Refusal::Limit, limits())];
    explained(admin.try_to_change_directory(command).await?, alias, &wording)?;
    crate::admin::people::departures::unmark(admin, &list, &departed).await?;
    let mut change = redirected(admin, Vec::new(), add).await?;
    if is_adding {
        change.warnings.extend(foreign_lists(admin, &list).await?);
    }
    Ok(change)
}

/// Those of `present` that were typed, and the other typed ones. Remote addresses are stored as typed, but compared
/// case-insensitively.
fn find_members(
    directory: &Directory,
    present: &[String],
    typed: &[String],
) -> Result<(Vec<String>, Vec<String>), AdminError> {
    let mut spellings: BTreeMap<String, Vec<&String>> = BTreeMap::new();
    for member in present {
        spellings.entry(member.to_ascii_lowercase()).or_default().push(member);
    }
    let (mut known, mut unknown) = (Vec::new(), Vec::new());
    for typed in typed {
        let is_stored = spellings.get(&typed.to_ascii_lowercase()).is_some_and(|same| same.contains(&typed));
        let member = if is_stored { typed.clone() } else { member(directory, typed)? };
        match spellings.insert(member.to_ascii_lowercase(), Vec::new()) {
            Some(same) => known.extend(same.into_iter().cloned()),
            None => unknown.push(member),
        }
    }
    Ok((known, unknown))
}

/// The member that is another name for the same account or alias.
fn listed_as(rows: &dyn Read, members: &[String], address: &str) -> Result<Option<String>, ReadError> {
    let Some(meant) = other_names::present(rows, address)? else { return Ok(None) };
    for member in members {
        if other_names::present(rows, member)?.as_ref() == Some(&meant) {
            return Ok(Some(member.clone()));
        }
    }
    Ok(None)
}

fn members(admin: &Admin, address: &str) -> Result<Option<Vec<String>>, AdminError> {
    let row = admin.with_rows(|rows| view::alias(rows, address))?;
    Ok(row.map(|row| row.targets))
}

async fn set_senders(admin: &Admin, alias: &str, typed: &[String]) -> Result<AddressChange, AdminError> {
    let (address, senders) = (address(admin, alias)?, parse_senders(typed).map_err(AdminError::refused)?);
    let old = admin.with_rows(|rows| aliases::senders(rows, &address))?;
    let replaced = if old.is_none() || old == senders { Vec::new() } else { words(old) };
    let listed = senders.iter().flat_map(|senders| &senders.listed);
    let addresses = listed.filter(|sender| !sender.starts_with('@')).cloned().collect();
    let reply = admin.try_to_change_directory(DirectoryCommand::RestrictAlias { address, senders }).await?;
    let limit = format!("at most {SEND_AS_PER_ACCOUNT_MAX} senders can be listed; name an alias that has them all");
    explained(reply, alias, &[(Refusal::NotFound, no_alias()), (Refusal::Limit, AdminError::refused(limit))])?;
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
