//! Changes the address or the display name of an account. The directory changes in one entry; what follows only tidies
//! up, and is done again when the command is repeated.

use super::accounts::{existing, owner};
use super::jmap_objects::Object;
use super::{reuse, withheld};
use crate::admin::Admin;
use crate::admin::addresses::{archives, other_names, references};
use crate::admin::arguments::{address, check_single, new_address};
use crate::admin::auth::links;
use crate::admin::effects::Watch;
use crate::admin::errors::{explained, interrupted, no_account, not_local, unreadable};
use crate::admin::paging::fitting;
use crate::admin::routing::mentions;
use mail_api::admin::{AddressChange, AdminError, Caller, ChangeReport, Note};
use mail_api::execute;
use mail_core::accounts::{Account, renamed};
use mail_logins::sources::sync::is_withheld_as_target;
use model::directory::inventory::{Rename, ties};
use model::directory::quota::Quota;
use model::directory::{DirectoryCommand, holders, rename, view};
use model::limits::ACCOUNT_NAME_BYTES_MAX;
use model::mailbox::journal::Kind;
use model::{AccountId, Read, ReadError, Refusal};

execute! { admin: Admin, caller: Caller;
    AccountRename { old, new, end_archiving } => watched(admin, caller, (&old, &new), end_archiving, false).await,
    AccountRenameDryRun { old, new, end_archiving } => {
        watched(admin, caller, (&old, &new), end_archiving, true).await
    },
    AccountName { address, name } => set_display_name(admin, &address, &name).await,
}

async fn watched(
    admin: &Admin,
    caller: &Caller,
    (old, new): (&str, &str),
    end_archiving: bool,
    dry_run: bool,
) -> Result<ChangeReport, AdminError> {
    if let Some((account, row)) = crate::admin::arguments::account(admin, old)? {
        check_single(new)?;
        let new = new_address(admin, new)?;
        let former = admin.with_rows(|rows| holders::ever(rows, &new))?;
        if former.is_empty() || former.iter().any(|holder| *holder != account) {
            reuse::check(admin, caller, &new).await?;
        }
        if !end_archiving {
            archives::check_rename(admin, &row.address, &new)?;
        }
    }

    // What the account has in its shard goes by its id, and stays as it is.
    let watch = Watch::begin(admin, caller, &[], dry_run).await?;
    let change = set_address(watch.acting(admin), old, new).await?;
    Ok(ChangeReport { change, effects: watch.finish().await })
}

pub(in crate::admin) async fn set_address(
    admin: &Admin,
    typed_old: &str,
    typed_new: &str,
) -> Result<AddressChange, AdminError> {
    check_single(typed_new)?;
    links::refuse_if_linked(admin, typed_old, "address")?;
    let (old, new) = (address(admin, typed_old)?, new_address(admin, typed_new)?);
    if let Some(remedy) = withheld::remedy(admin, &new)? {
        return Err(withheld::refusal(&new).remedy(remedy));
    }
    let directory = &admin.services.directory;
    if let Some((account, _)) = directory.account(&old).map_err(unreadable)? {
        withheld::remove_aliases(admin, account).await?;
    }
    let command = DirectoryCommand::RenameAccount { old: old.clone(), new: new.clone() };
    let (reply, mut warnings) = admin.try_to_assign(command).await?;
    admin.catch_up().await?;
    let owners = |rows: &dyn Read| Ok((rename::former_owner(rows, &old)?, view::account_id(rows, &new)?));
    let (former, current) = directory.with_rows(owners).map_err(unreadable)?;
    if former.is_none() || former != current {
        let wording = [
            (Refusal::NoAccount, no_account()),
            (Refusal::NotFound, not_local().about(format!("cannot become {new}"))),
            (
                Refusal::Exists,
                AdminError::exists(format!("cannot become {new}, which already exists as an account or alias")),
            ),
        ];
        explained(reply, typed_old, &wording)?;
    }
    let updated = update_referrers(admin, &old).await?;
    let account = owner(admin, &new)?;
    let quota = |address| directory.with_rows(|rows| Quota::of(rows, account.id, address)).map_err(unreadable);
    let warning = format!("the quota of the new domain applies from now on; see: mailnode quota show {new}");
    warnings.extend((quota(&old)? != quota(&new)?).then(|| Note::new(warning, &[&new])));
    warnings.extend([mentions::warnings(admin, &old)?, mentions::warnings(admin, &new)?].concat());
    warnings.extend(admin.with_rows(|rows| other_names::separate(rows, &new))?);
    warnings.extend(crate::admin::addresses::redirects::warnings(admin, std::slice::from_ref(&old), "still").await);
    warnings.extend(crate::admin::addresses::redirects::warnings(admin, std::slice::from_ref(&new), "already").await);
    let (id, former, current) = (account.id, old.clone(), new.clone());
    warnings.extend(admin.read_directory(move |rows| left_behind(rows, id, &former, &current)).await?);
    if !admin.is_rehearsal() {
        renamed::move_subscriptions(admin.services.mailboxes.proposer(), &account, &old).await.map_err(interrupted)?;
        // An address that the owner has chosen stays.
        let identity = own_identity(admin, account);
        identity.edit(|identity| identity.retain(|name, value| name != "email" || *value != old)).await?;
    }
    Ok(AddressChange { updated, warnings, ..AddressChange::default() })
}

/// A warning for each tie that keeps the old address.
fn left_behind(rows: &dyn Read, account: AccountId, old: &str, new: &str) -> Result<Vec<Note>, ReadError> {
    let mut warnings = Vec::new();
    for tie in ties::of(rows, account, new)? {
        if tie.holding().decisions().rename == Rename::Named && tie.names().iter().any(|name| name == old) {
            let note = crate::admin::inventory::describe(rows, &tie)?;
            warnings.push(Note { text: format!("{old} is still named by {}", note.text), ..note });
        }
    }
    Ok(fitting(warnings))
}

/// Afterwards the old address can be removed or given to someone else.
async fn update_referrers(admin: &Admin, old: &str) -> Result<Vec<Note>, AdminError> {
    let (address, mut updated) = (old.to_owned(), Vec::new());
    // When the command is repeated, what names the address may mean its new user.
    if admin.with_rows(|rows| is_withheld_as_target(rows, old))? {
        return Ok(updated);
    }
    for reference in admin.read_directory(move |rows| references::to(rows, &address)).await? {
        let command = DirectoryCommand::UpdateReferrer { referrer: reference.referrer, old: old.to_owned() };
        explained(admin.try_to_change_directory(command).await?, old, &[])?;
        updated.push(reference.name);
    }
    Ok(fitting(updated))
}

async fn set_display_name(admin: &Admin, address: &str, name: &str) -> Result<AddressChange, AdminError> {
    check_display_name(name).map_err(AdminError::refused)?;
    let (account, _) = existing(admin, address)?;
    let command = DirectoryCommand::SetDisplayName { account, name: name.trim().to_owned() };
    explained(admin.try_to_change_directory(command).await?, address, &[])?;
    own_identity(admin, owner(admin, address)?).edit(|identity| drop(identity.remove("name"))).await?;
    let link = links::to_passwords(admin, account)?;
    let note =
        |source: &str| Note::new(format!("the next synchronisation restores the name that {source} has"), &[source]);
    let warning = link.map(|link| note(&link.source));
    Ok(AddressChange { warnings: Vec::from_iter(warning), ..AddressChange::default() })
}

pub(in crate::admin) fn check_display_name(name: &str) -> Result<(), String> {
    if name.len() > ACCOUNT_NAME_BYTES_MAX {
        return Err(format!("the name is longer than {ACCOUNT_NAME_BYTES_MAX} bytes"));
    }
    match name.chars().find(|character| character.is_control()) {
        None => Ok(()),
        Some('\t') => Err("the name contains a tab".to_owned()),
        Some('\r' | '\n') => Err("the name contains a line break".to_owned()),
        Some(other) => Err(format!("the name contains the control character U+{:04X}", u32::from(other))),
    }
}

/// The identity that every account has. Its name and address default to the directory's.
fn own_identity(admin: &Admin, owner: Account) -> Object<'_> {
    Object { admin, owner, kind: Kind::IDENTITY, id: "own" }
}
