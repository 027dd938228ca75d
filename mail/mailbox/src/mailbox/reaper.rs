//! Takes away what deleted folders and failed COPYs left, a bounded piece per log entry, behind the acknowledgement.
//! Started after every DELETE and failed COPY; `upkeep::reaper` finishes what a crash interrupts.

use super::throttle::Pace;
use crate::limits::{FILES_PER_ENTRY, REAP_RETRY_WAIT};
use mail_core::accounts::Proposer;
use mail_core::replication::format::supports_if_known;
use mail_core::replication::rules::by_latest_rules;
use model::mailbox::MailboxCommand;
use model::{AccountId, Feature, GroupId, OperationId, Reply};

/// Reaps in the background until nothing of the account is left to reap.
pub fn start(proposer: Proposer, shard: GroupId, account: AccountId) {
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
