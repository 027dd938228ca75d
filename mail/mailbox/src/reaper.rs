//! Takes away what deleted folders left, a bounded piece per log entry, behind the acknowledgement.
//! Started after every DELETE; `upkeep::reaper` finishes what a crash interrupts.

use crate::limits::{FILES_PER_ENTRY, PROPOSAL_DEADLINE, REAP_RETRY_WAIT};
use mail_core::accounts::Proposer;
use mail_core::replication::propose::propose_until;
use mail_core::replication::rules::by_latest_rules;
use model::mailbox::MailboxCommand;
use model::{AccountId, GroupId, Reply};

/// Reaps in the background until nothing of the account is left to reap.
pub fn start(proposer: Proposer, shard: GroupId, account: AccountId) {
    cluster::runtime::spawn(async move { reap(&proposer, shard, account).await });
}

pub async fn reap(proposer: &Proposer, shard: GroupId, account: AccountId) {
    repeat(proposer, shard, next_step(account)).await;
}

/// The command that reaps the next piece of an account.
pub(crate) fn next_step(account: AccountId) -> MailboxCommand {
    MailboxCommand::ReapPart { account, count: FILES_PER_ENTRY as u32 }
}

/// Proposes `command` until it says that nothing is left to do.
pub async fn repeat(proposer: &Proposer, shard: GroupId, command: MailboxCommand) {
    loop {
        let Ok(command) = by_latest_rules(&proposer.cluster, command.clone()).await else { return };
        match propose_until(&proposer.cluster, shard, proposer.operation(), command, PROPOSAL_DEADLINE).await {
            Ok(Reply::Reaped { more: true }) => {}
            Ok(_) | Err(cluster::ProposeError::Stopped | cluster::ProposeError::NotLeader { .. }) => return,
            // Doing it again does no harm, so nothing needs to be known about the last try.
            Err(_) => cluster::runtime::sleep(REAP_RETRY_WAIT).await,
        }
    }
}
