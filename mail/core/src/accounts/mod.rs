//! Who an account is, for every service, and how its shard learns of it.

mod proposer;
mod removal;
pub mod renamed;
mod roles;

pub use proposer::Proposer;
pub use removal::remove_from_shard;

use crate::ids;
use crate::replication::propose::propose_until;
use crate::replication::rules::by_latest_rules;
use cluster::{Clock, Cluster, ProposeError};
use model::mailbox::MailboxCommand;
use model::{AccountId, Command, GroupId, OperationId, Reply};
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
