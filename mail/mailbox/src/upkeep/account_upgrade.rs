//! Indexes the accounts that were made before format 5, in the background, while they are used: the leader of a shard reads the
//! headers of their mail and proposes part after part ([`model::mailbox::upgrade`]).

use crate::limits::{INDEX_ACCOUNTS_AT_ONCE, INDEX_LOOKS, PROPOSAL_DEADLINE};
use cluster::runtime::blocking;
use cluster::{Bodies, ReadView};
use mail_core::accounts::Proposer;
use mail_core::replication::propose::propose_until;
use mail_core::runner::Outcome;
use mail_core::threads::keys_of_stored;
use model::limits::INDEXED_PER_ENTRY_MAX;
use model::mailbox::upgrade::{self, IndexPart};
use model::mailbox::{MailboxCommand, Rules};
use model::{AccountId, Command, GroupId, Refusal, Reply};
use std::io;

/// Stops after some `looks` in vain: nodes may have made accounts by the earlier rules while the format rose.
pub async fn round(proposer: &Proposer, shard: GroupId, looks: &mut u32) -> Outcome {
    if *looks < INDEX_LOOKS {
        match index_shard(proposer, shard).await? {
            0 => *looks += 1,
            accounts => tracing::info!(%shard, accounts, "indexed accounts from an earlier release"),
        }
    }
    Ok(())
}

/// Indexes every account that waits for it. Returns how many there were.
async fn index_shard(proposer: &Proposer, shard: GroupId) -> io::Result<usize> {
    let (mut last, mut indexed) = (None, 0);
    loop {
        let (rows, after) = (read(proposer, shard).await?, last);
        let waiting = blocking(move || upgrade::accounts_waiting(&rows, after, INDEX_ACCOUNTS_AT_ONCE)).await?;
        let waiting = waiting.map_err(io::Error::other)?;
        if waiting.is_empty() {
            return Ok(indexed);
        }
        for account in waiting {
            index_account(proposer, shard, account).await?;
            (last, indexed) = (Some(account), indexed + 1);
        }
    }
}

async fn index_account(proposer: &Proposer, shard: GroupId, account: AccountId) -> io::Result<()> {
    loop {
        let (rows, bodies) = (read(proposer, shard).await?, proposer.cluster.bodies());
        let Some(part) = blocking(move || next_part(&rows, &bodies, account)).await?? else { return Ok(()) };
        let command = Command::MailboxBy(Rules::Format5, MailboxCommand::Index { account, part });
        let operation = proposer.operation();
        match propose_until(&proposer.cluster, shard, operation, command, PROPOSAL_DEADLINE).await {
            // Another leader was faster, or the outcome of an earlier part was unknown: the rows say where to go on.
            Ok(Reply::Indexed { more: true } | Reply::Refused(Refusal::Stale)) => {}
            Ok(_) => return Ok(()),
            Err(error) => return Err(io::Error::other(error)),
        }
    }
}

async fn read(proposer: &Proposer, shard: GroupId) -> io::Result<ReadView> {
    proposer.cluster.read(shard).await.map_err(|error| io::Error::other(error.to_string()))
}

/// What is to be proposed next for an account; `None` when it is indexed. Blocks.
fn next_part(rows: &ReadView, bodies: &Bodies, account: AccountId) -> io::Result<Option<IndexPart>> {
    let Some(waiting) = upgrade::next(rows, account, INDEXED_PER_ENTRY_MAX).map_err(io::Error::other)? else {
        return Ok(None);
    };
    let mut messages = Vec::with_capacity(waiting.messages.len());
    for (uid, hash, _) in waiting.messages {
        let keys = match keys_of_stored(bodies, &hash) {
            // Expunged meanwhile, or lost: a message without keys starts a thread.
            Err(error) if protocols_base::mime::is_lost(&error) => Default::default(),
            keys => keys?,
        };
        messages.push((uid, keys));
    }
    Ok(Some(IndexPart { at: waiting.at, messages }))
}
