//! Forwarding of an account's mail.

use super::Admin;
use super::accounts::existing;
use super::aliases::redirected;
use super::arguments::target_addresses;
use super::errors::{explained, too_many_targets, unreadable};
use mail_api::admin::{AddressChange, AdminError, Forwarding};
use mail_api::execute;
use model::directory::DirectoryCommand;
use model::directory::forward::{self, Forward};
use model::limits::FORWARD_TARGETS_MAX;
use model::{Feature, Refusal};

execute! { admin: Admin;
    AccountForward { address, forward } => set(admin, &address, forward).await,
}

async fn set(admin: &Admin, name: &str, new: Option<Forwarding>) -> Result<AddressChange, AdminError> {
    admin.needs_format(Feature::Forwarding, "forwarding accounts").await?;
    let (account, row) = existing(admin, name)?;
    let targets = target_addresses(admin, new.as_ref().map_or(&[], |new| &new.targets))?;
    if targets.contains(&row.address) {
        return Err(AdminError::refused(format!("{name}: an account cannot be forwarded to itself")));
    }
    let old = admin.services.directory.with_rows(|rows| forward::of(rows, account)).map_err(unreadable)?;
    let forward = new.map(|new| Forward { targets: targets.clone(), keeps_copy: new.keeps_copy });
    let reply = admin.try_to_change_directory(DirectoryCommand::SetForward { account, forward }).await?;
    let limit = AdminError::refused(too_many_targets("a forwarding", FORWARD_TARGETS_MAX));
    explained(reply, name, &[(Refusal::Limit, limit)])?;
    redirected(admin, old.map(|old| old.targets).filter(|old| *old != targets).unwrap_or_default(), targets).await
}
