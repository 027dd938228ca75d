//! Who an account is, for every service, and how its shard learns of it.
//!
//! One of the first folders, such as Junk, gets its role back when its owner has deleted it and creates it again.

mod proposer;
pub mod renamed;

pub use proposer::Proposer;

use crate::ids;
use crate::limits::READ_PATIENCE;
use crate::replication::propose::propose_until;
use crate::replication::reading::read_until;
use crate::replication::rules::by_latest_rules;
use cluster::runtime::blocking;
use cluster::{Clock, Cluster, ProposeError};
use model::directory::row::AccountRow;
use model::directory::view::Target;
use model::mailbox::MailboxCommand;
use model::mailbox::account::FIRST_FOLDERS;
use model::mailbox::name::is_within;
use model::mailbox::row::SpecialUse;
use model::mailbox::view::{self, FolderView};
use model::{AccountId, Command, GroupId, OperationId, Reply};
use std::error::Error;
use std::time::Duration;

/// An account and where its mailboxes are.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Account {
    /// Its id.
    pub id: AccountId,
    /// The shard that it lives in.
    pub shard: GroupId,
    /// Its own address, which names its Maildir.
    pub address: String,
}

impl Account {
    /// The account that has this row in the directory.
    pub fn of(id: AccountId, row: AccountRow) -> Account {
        Account { id, shard: row.shard, address: row.address }
    }

    /// Makes the account in its shard; one that is there is left as it is.
    ///
    /// # Errors
    /// As [`propose_until`].
    pub async fn make(
        &self,
        cluster: &Cluster,
        operation: OperationId,
        patience: Duration,
    ) -> Result<Reply, ProposeError> {
        let command = MailboxCommand::CreateAccount { account: self.id, address: self.address.clone() };
        let command = by_latest_rules(cluster, command).await?;
        propose_until(cluster, self.shard, operation, command, patience).await
    }
}

/// Proposes a command for accounts that their shard may not know yet: it hears of an account with the first mail or session.
/// Those that `unknown` finds in the reply are made there, and the command is proposed again under a new operation id, because the
/// refusal is remembered under the old one. An account that is being removed stays unknown.
///
/// # Errors
/// As [`propose_until`].
pub async fn propose_for(
    (cluster, clock): (&Cluster, &dyn Clock),
    (shard, operation): (GroupId, OperationId),
    command: Command,
    patience: Duration,
    unknown: impl Fn(&Reply) -> Vec<Account>,
) -> Result<Reply, ProposeError> {
    let reply = propose_until(cluster, shard, operation, command.clone(), patience).await?;
    let missing = unknown(&reply);
    if missing.is_empty() {
        return Ok(reply);
    }
    for account in missing {
        account.make(cluster, ids::operation(clock.now()), patience).await?;
    }
    propose_until(cluster, shard, ids::operation(clock.now()), command, patience).await
}

/// The account of a target that is a mailbox here.
pub fn account_of(target: &Target) -> Option<AccountId> {
    match target {
        Target::Account { account, .. } => Some(*account),
        Target::Outside(_) | Target::Waiting { .. } => None,
    }
}

impl Proposer {
    /// To be called after a user has created the folder `name`. Imports and restores keep the roles of their source.
    /// After a failure the folder has no role, and delivery finds Junk by its name.
    pub async fn restore_role(&self, owner: &Account, name: &str) {
        let first = FIRST_FOLDERS.into_iter().find(|(first, _)| first.eq_ignore_ascii_case(name));
        let Some((_, Some(role))) = first else { return };
        if let Err(error) = self.assign_if_vacant(owner, name.to_owned(), role).await {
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
