//! Forwarding of an account's mail.

use super::aliases::{foreign_lists, redirected};
use super::archives;
use super::references::is_routed;
use crate::admin::Admin;
use crate::admin::arguments::target_addresses;
use crate::admin::errors::{about, explained, too_many_targets};
use crate::admin::people::accounts::existing;
use mail_api::admin::{AddressChange, AdminError, Forwarding, Note};
use mail_api::execute;
use mail_core::directory::Directory;
use model::directory::DirectoryCommand;
use model::directory::forward::{self, Forward};
use model::directory::masks::{self, State};
use model::directory::view::{self, Target};
use model::limits::FORWARD_TARGETS_MAX;
use model::{AccountId, Read, ReadError, Refusal};

execute! { admin: Admin;
    AccountForward { address, forward } => set(admin, &address, forward).await,
}

async fn set(admin: &Admin, name: &str, new: Option<Forwarding>) -> Result<AddressChange, AdminError> {
    let (account, row) = existing(admin, name)?;
    let targets = target_addresses(admin, new.as_ref().map_or(&[], |new| &new.targets))?;
    if targets.contains(&row.address) {
        return Err(AdminError::refused(format!("{name}: an account cannot be forwarded to itself")));
    }
    let of_archive = match &new {
        Some(new) => archives::check_forwarding(admin, account, new.keeps_copy).await.map_err(about(name))?,
        None => None,
    };

    let old = admin.with_rows(|rows| forward::of(rows, account))?;
    let forward = new.map(|new| Forward { targets: targets.clone(), keeps_copy: new.keeps_copy });
    let reply = admin.try_to_change_directory(DirectoryCommand::SetForward { account, forward }).await?;
    let limit = AdminError::refused(too_many_targets("a forwarding", FORWARD_TARGETS_MAX));
    explained(reply, name, &[(Refusal::Limit, limit)])?;
    let replaced = old.map(|old| old.targets).filter(|old| *old != targets).unwrap_or_default();
    let mut change = redirected(admin, replaced, targets.clone()).await?;
    change.warnings.extend(foreign_lists(admin, &row.address).await?);
    change.warnings.extend(of_archive);
    if !targets.is_empty() {
        let all = admin.read_directory(move |rows| masks::of(rows, account)).await?;
        let text = "mail for the account's masked addresses is not forwarded; it stays in the mailbox";
        change.warnings.extend(all.iter().any(|(mask, _)| mask.state != State::Deleted).then(|| Note::new(text, &[])));
    }
    let directory = admin.services.directory.clone();
    change
        .warnings
        .extend(admin.read_directory(move |rows| circle_warning(&directory, rows, account, &targets)).await?);
    Ok(change)
}

/// A warning if all targets are other names of the account itself.
fn circle_warning(
    directory: &Directory,
    rows: &dyn Read,
    owner: AccountId,
    targets: &[String],
) -> Result<Option<Note>, ReadError> {
    let is_own = |target: &Target| matches!(target, Target::Account { account, folder: None, .. } if *account == owner);
    for target in targets {
        if !view::resolve(rows, target)?.is_ok_and(|reached| reached.iter().all(is_own))
            || is_routed(directory, rows, target)?
        {
            return Ok(None);
        }
    }
    let subjects = Vec::from_iter(targets.iter().map(String::as_str));
    let text = "nothing is forwarded: every target leads back to the account; see: mailnode alias list";
    Ok((!targets.is_empty()).then(|| Note::new(text, &subjects)))
}
