//! Changes of an account that must reach the log in the order in which its sessions made them. The `mailnode` binary gives each
//! account a supervised actor for them; [`Unsupervised`] does without.
//!
//! The reaper takes away what deleted folders and failed COPYs left, a bounded piece per log entry, behind the
//! acknowledgement. It is started after every DELETE and failed COPY; `upkeep::reaper` finishes what a crash
//! interrupts.

use super::throttle::Pace;
use crate::limits::{FILES_PER_ENTRY, REAP_RETRY_WAIT};
use cluster::runtime::spawn;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::{Account, Proposer};
use mail_core::replication::format::supports_if_known;
use mail_core::replication::rules::by_latest_rules;
use model::mailbox::MailboxCommand;
use model::{AccountId, Feature, GroupId, OperationId, Reply};
use protocols::imap::store::StoreError;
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
        outcome.map(|outcome| outcome.unwrap_or(Err(StoreError::Unavailable))).boxed()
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
        start_reaper(proposer, owner.shard, owner.id);
    }
    outcome
}

/// Reaps in the background until nothing of the account is left to reap.
pub fn start_reaper(proposer: Proposer, shard: GroupId, account: AccountId) {
    cluster::runtime::spawn(async move { reap(&proposer, shard, account).await });
}

pub async fn reap(proposer: &Proposer, shard: GroupId, account: AccountId) {
    let command = if !supports_if_known(&proposer.cluster, Feature::CopyParts).await {
        MailboxCommand::Reap { account }
    } else {
        MailboxCommand::ReapPart { account, count: FILES_PER_ENTRY as u32 }
    };
    repeat(proposer, shard, command).await;
}

/// Undoes a failed COPY in the background. What cannot be done here is left to `upkeep::reaper`.
pub fn start_undo(proposer: Proposer, shard: GroupId, account: AccountId, copy: OperationId) {
    cluster::runtime::spawn(async move {
        repeat(&proposer, shard, MailboxCommand::UndoCopy { account, copy }).await;
    });
}

/// Proposes `command` until it says that nothing is left to do.
pub async fn repeat(proposer: &Proposer, shard: GroupId, command: MailboxCommand) {
    let mut pace = Pace::new(&proposer.cluster, shard);
    loop {
        pace.next().await;
        let Ok(command) = by_latest_rules(&proposer.cluster, command.clone()).await else { return };
        match proposer.cluster.propose(shard, proposer.operation(), command).await {
            Ok(Reply::Reaped { more: true }) => {}
            Ok(_) | Err(cluster::ProposeError::Stopped | cluster::ProposeError::NotLeader { .. }) => return,
            // Doing it again does no harm, so nothing needs to be known about the last try.
            Err(_) => cluster::runtime::sleep(REAP_RETRY_WAIT).await,
        }
    }
}
