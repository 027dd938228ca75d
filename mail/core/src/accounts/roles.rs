//! Gives a role back to one of the first folders, such as Junk, when its owner has deleted it and creates it again.

use super::{Account, Proposer};
use crate::limits::READ_PATIENCE;
use crate::replication::format::supports_if_known;
use crate::replication::reading::read_until;
use cluster::runtime::blocking;
use model::Feature;
use model::mailbox::MailboxCommand;
use model::mailbox::account::FIRST_FOLDERS;
use model::mailbox::name::is_within;
use model::mailbox::row::SpecialUse;
use model::mailbox::view::{self, FolderView};
use std::error::Error;

impl Proposer {
    /// To be called after a user has created the folder `name`. Imports and restores keep the roles of their source.
    /// After a failure the folder has no role, and delivery finds Junk by its name.
    pub async fn restore_role(&self, owner: &Account, name: &str) {
        let first = FIRST_FOLDERS.into_iter().find(|(first, _)| first.eq_ignore_ascii_case(name));
        let Some((_, Some(role))) = first else { return };
        if supports_if_known(&self.cluster, Feature::Conformance).await
            && let Err(error) = self.assign_if_vacant(owner, name.to_owned(), role).await
        {
            tracing::warn!(account = owner.address, folder = name, %error, "failed to give a new folder its role");
        }
    }

    async fn assign_if_vacant(
        &self,
        owner: &Account,
        name: String,
        role: SpecialUse,
    ) -> Result<(), Box<dyn Error + Send + Sync>> {
        let (account, rows) = (owner.id, read_until(&self.cluster, owner.shard, READ_PATIENCE).await?);
        let folders = blocking(move || view::folders(&rows, account)).await??;
        let is_plain = folders.iter().any(|folder| folder.row.name == name && folder.row.special_use.is_none());
        if is_plain && is_vacant(&folders, role) {
            let special_use = Some(Some(role));
            let command = MailboxCommand::ConfigureFolder { account, name, special_use, sort_order: None };
            self.propose(owner.shard, command).await.map_err(|error| error.to_string())?;
        }
        Ok(())
    }
}

/// Mail programs delete a folder by moving it below Trash, where it keeps its role.
fn is_vacant(folders: &[FolderView], role: SpecialUse) -> bool {
    let holder = |role: SpecialUse| folders.iter().find(|folder| folder.row.special_use == Some(role));
    holder(role).is_none_or(|folder| {
        holder(SpecialUse::Trash)
            .is_some_and(|trash| trash.id != folder.id && is_within(&folder.row.name, &trash.row.name))
    })
}
