//! Brings one decision into the log of an account's shard and waits until it is carried out. An unknown outcome is asked
//! for again under the same operation id (I8) until the deadline; then the client hears that it is unknown.

use crate::accounts::{Account, propose_for};
use crate::ids;
use crate::limits::PROPOSAL_DEADLINE;
use crate::replication::propose::propose_until;
use crate::replication::rules::by_latest_rules;
use cluster::{Clock, Cluster, ProposeError};
use futures::future::BoxFuture;
use model::mailbox::MailboxCommand;
use model::{Command, FolderId, GroupId, OperationId, Refusal, Reply, UidSet};
use protocols_base::store::StoreError;
use std::sync::Arc;

/// Proposes on behalf of accounts.
#[derive(Clone)]
pub struct Proposer {
    /// Takes the proposals.
    pub cluster: Cluster,
    /// For operation ids.
    pub clock: Arc<dyn Clock>,
}

impl Proposer {
    /// A fresh operation id.
    pub fn operation(&self) -> OperationId {
        ids::operation(self.clock.now())
    }

    /// Proposes `command` under `operation`. When the shard does not know the account yet, it is made there first.
    ///
    /// # Errors
    /// What the rules refused, `Unknown` (I8), `Unavailable` when there is no quorum (I10), `Limit` when the
    /// entry is too large.
    pub fn carry_out<'a>(
        &'a self,
        owner: &'a Account,
        operation: OperationId,
        command: MailboxCommand,
    ) -> BoxFuture<'a, Result<Reply, StoreError>> {
        Box::pin(async move {
            let command = match by_latest_rules(&self.cluster, command).await {
                Ok(command) => command,
                Err(error) => return outcome(owner.shard, operation, Err(error)),
            };
            let _hold = self.cluster.hold(&command);
            let unknown = |reply: &Reply| match reply {
                Reply::Refused(Refusal::NoAccount) => vec![owner.clone()],
                _ => Vec::new(),
            };
            let by = (&self.cluster, &*self.clock);
            let proposed = propose_for(by, (owner.shard, operation), command, PROPOSAL_DEADLINE, unknown).await;
            outcome(owner.shard, operation, proposed)
        })
    }

    /// Proposes a command that names no body, and does not create an account that the shard lacks.
    ///
    /// # Errors
    /// As [`Self::carry_out`].
    pub fn propose(&self, shard: GroupId, command: MailboxCommand) -> BoxFuture<'_, Result<Reply, StoreError>> {
        Box::pin(async move {
            let operation = self.operation();
            let proposed = match by_latest_rules(&self.cluster, command).await {
                Ok(command) => propose_until(&self.cluster, shard, operation, command, PROPOSAL_DEADLINE).await,
                Err(error) => Err(error),
            };
            outcome(shard, operation, proposed)
        })
    }

    /// Expunges messages that have a copy in another account, without retaining them for undelete.
    ///
    /// # Errors
    /// As [`Self::carry_out`].
    pub async fn expunge_moved(&self, owner: &Account, folder: FolderId, uids: UidSet) -> Result<Reply, StoreError> {
        let command = Command::Mailbox(MailboxCommand::Expunge { account: owner.id, folder, uids: Some(uids) });
        let operation = self.operation();
        let proposed = propose_until(&self.cluster, owner.shard, operation, command, PROPOSAL_DEADLINE).await;
        outcome(owner.shard, operation, proposed)
    }

    /// Makes the account in its shard; one that is there is left as it is.
    ///
    /// # Errors
    /// As [`Self::carry_out`]; `NotPermitted` when the account is being removed.
    pub async fn create_account(&self, owner: &Account) -> Result<(), StoreError> {
        let operation = self.operation();
        let proposed = owner.make(&self.cluster, operation, PROPOSAL_DEADLINE).await;
        match outcome(owner.shard, operation, proposed) {
            // No client can tell an empty account from one that its shard does not know yet.
            Err(StoreError::Unknown) => Err(StoreError::Unavailable),
            made => made.map(drop),
        }
    }
}

fn outcome(shard: GroupId, operation: OperationId, proposed: Result<Reply, ProposeError>) -> Result<Reply, StoreError> {
    match proposed {
        Ok(Reply::Refused(refusal)) => Err(refused(refusal)),
        Ok(reply) => Ok(reply),
        Err(ProposeError::TooLarge { .. }) => Err(StoreError::Limit),
        Err(ProposeError::DiskFull) => Err(StoreError::DiskFull),
        Err(error) => {
            tracing::warn!(%operation, %shard, %error, "mailbox change abandoned");
            Err(if error == ProposeError::Unknown { StoreError::Unknown } else { StoreError::Unavailable })
        }
    }
}

/// A refusal of the rules in the words of RFC 5530 section 3.
fn refused(refusal: Refusal) -> StoreError {
    match refusal {
        Refusal::NoFolder | Refusal::NotFound => StoreError::NonExistent,
        Refusal::Exists => StoreError::AlreadyExists,
        Refusal::Invalid | Refusal::Cannot => StoreError::Cannot,
        Refusal::Limit | Refusal::UidsExhausted | Refusal::Capped => StoreError::Limit,
        Refusal::NameTooLong => StoreError::NameTooLong,
        Refusal::Gone => StoreError::Gone,
        // The account was removed while the session was open.
        Refusal::NoAccount => StoreError::NotPermitted,
        Refusal::Stale => StoreError::Stale,
        // The account is being indexed.
        Refusal::Outdated => StoreError::Unavailable,
        // Said by the directory alone, about nodes.
        Refusal::WrongGroup | Refusal::Expired | Refusal::Used | Refusal::FullNodes | Refusal::OtherRole => {
            StoreError::Internal
        }
    }
}
