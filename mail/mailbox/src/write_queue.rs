//! Changes of an account that must reach the log in the order in which its sessions made them. The `mailnode` binary
//! gives each account a supervised actor for them; [`Unsupervised`] does without.

use super::reaper;
use cluster::runtime::spawn;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::{Account, Proposer};
use model::mailbox::MailboxCommand;
use model::{OperationId, Reply};
use protocols_base::store::StoreError;
use std::sync::Arc;

/// Carries out ordered changes.
pub trait OrderedChanges: Send + Sync + 'static {
    /// Proposes `command` behind every change of the account that was asked for before, and waits for its outcome. The change
    /// goes on when the future is dropped.
    ///
    /// # Errors
    /// As [`Proposer::carry_out`].
    fn carry_out(
        &self,
        owner: &Account,
        operation: OperationId,
        command: MailboxCommand,
    ) -> BoxFuture<'static, Result<Reply, StoreError>>;
}

/// Starts each change at once in a task of its own: the log keeps the order of starting.
pub struct Unsupervised(pub Proposer);

impl OrderedChanges for Unsupervised {
    fn carry_out(
        &self,
        owner: &Account,
        operation: OperationId,
        command: MailboxCommand,
    ) -> BoxFuture<'static, Result<Reply, StoreError>> {
        let outcome = spawn(carry_out(self.0.clone(), Arc::new(owner.clone()), operation, command));
        outcome.map(|outcome| outcome.unwrap_or(Err(StoreError::Unknown))).boxed()
    }
}

/// One ordered change, with the work that it leaves behind.
///
/// # Errors
/// As [`Proposer::carry_out`].
pub async fn carry_out(
    proposer: Proposer,
    owner: Arc<Account>,
    operation: OperationId,
    command: MailboxCommand,
) -> Result<Reply, StoreError> {
    let leaves_garbage = matches!(command, MailboxCommand::DeleteFolder { .. });
    let outcome = proposer.carry_out(&owner, operation, command).await;
    if leaves_garbage && outcome.is_ok() {
        reaper::start(proposer, owner.shard, owner.id);
    }
    outcome
}
