//! How long the folders of an account keep their mail: the choices that its owner makes in the webmail.

use super::accounts::owner;
use crate::admin::Admin;
use crate::admin::errors::interrupted;
use mail_api::admin::{AdminError, FolderRetention};
use mail_api::execute;
use mail_core::accounts::Account;
use model::mailbox::journal::Kind;
use model::mailbox::name;
use model::mailbox::view::FolderView;
use protocols_base::retention::{self, Days, Defaults};
use protocols_base::store::StoreError;
use protocols_jmap::limits::jmap::{RETENTION_DAYS_MAX, TRIES_MAX};

execute! { admin: Admin;
    RetentionList { address } => list(admin, &address).await,
    RetentionSet { address, folder, days } => set(admin, &address, &folder, days).await,
}

async fn list(admin: &Admin, address: &str) -> Result<Vec<FolderRetention>, AdminError> {
    let owner = owner(admin, address)?;
    let (all, defaults) = (folders(admin, &owner).await?, admin.services.spam.retention_defaults());
    Ok(all.into_iter().map(|(folder, days)| shown(&defaults, folder, days)).collect())
}

async fn set(admin: &Admin, address: &str, given: &str, days: Option<Days>) -> Result<FolderRetention, AdminError> {
    if days.is_some_and(|days| days > RETENTION_DAYS_MAX) {
        return Err(AdminError::refused(format!("the retention can be {RETENTION_DAYS_MAX} days at most")));
    }
    let (owner, wanted, mailboxes) = (owner(admin, address)?, name::canonical(given), &admin.services.mailboxes);
    for _ in 0..TRIES_MAX {
        let all = folders(admin, &owner).await?;
        let Some((folder, _)) = all.into_iter().find(|(folder, _)| Some(&folder.row.name) == wanted.as_ref()) else {
            let error = AdminError::not_found(format!("{given}: no such folder"));
            return Err(error.remedy("see: mailnode account retention ADDRESS"));
        };
        if days.is_some() && !retention::may_expire(folder.row.special_use) {
            return Err(AdminError::refused(format!("{given}: mail never expires in a folder with this special use")));
        }
        let (account, id) = (owner.id, folder.id);
        let change = mailboxes.read(owner.shard, move |rows| retention::change(rows, account, id, days));
        let is_done = match change.await.map_err(interrupted)? {
            Some(change) => {
                mailboxes.change_objects(&owner, Kind::RETENTION, vec![change]).await.map_err(interrupted)?
            }
            None => true,
        };
        if is_done {
            return Ok(shown(&admin.services.spam.retention_defaults(), folder, days));
        }
    }
    Err(interrupted(StoreError::Stale))
}

/// By name, with the owner's choices.
async fn folders(admin: &Admin, owner: &Account) -> Result<Vec<(FolderView, Option<Days>)>, AdminError> {
    let (account, mailboxes) = (owner.id, &admin.services.mailboxes);
    mailboxes.know(owner).await.map_err(interrupted)?;
    let read = mailboxes
        .read(owner.shard, move |rows| Ok((retention::folders(rows, account)?, retention::choices(rows, account)?)));
    let (all, choices) = read.await.map_err(interrupted)?;
    let with_choice = |folder: FolderView| {
        let days = choices.get(&folder.id).copied();
        (folder, days)
    };
    Ok(all.into_iter().map(with_choice).collect())
}

fn shown(defaults: &Defaults, folder: FolderView, days: Option<Days>) -> FolderRetention {
    let (default_seconds, seconds) = (defaults.seconds(&folder.row, None), defaults.seconds(&folder.row, days));
    FolderRetention { folder: folder.row.name, days, default_seconds, seconds }
}
