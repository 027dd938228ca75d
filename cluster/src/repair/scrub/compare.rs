//! Compares the rows of this node's replica with those of its group's voters, at one log index (I3).

use super::rpc::{Request, call};
use crate::error::ProposeError;
use crate::health::quorum::is_majority;
use crate::limits::{CHECKSUM_APPLY_TIMEOUT, CHECKSUM_POLL_MAX, CHECKSUM_POLL_MIN, CHECKSUM_TIMEOUT, QUESTION_TIMEOUT};
use crate::node::context::NodeContext;
use crate::raft::Checksum;
use crate::runtime::{Instant, random_bytes, sleep};
use faults::Fault;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use model::{Command, Entry, GroupId, NodeId, OperationId};

/// Why a replica was not compared with the others.
#[derive(Debug, thiserror::Error)]
pub enum CompareError {
    #[error("the directory cannot be read")]
    NoDirectory,
    #[error("the directory does not list it")]
    NotListed,
    #[error("the replica is recovering from old or diverged data")]
    Fenced,
    #[error("the replica has stopped or is catching up")]
    Behind,
    #[error("too few replicas responded")]
    TooFew,
    #[error(transparent)]
    Propose(#[from] ProposeError),
    #[error("cannot get random bytes: {0}")]
    Random(#[from] getrandom::Error),
}

/// How this node's rows compare.
#[derive(Debug, PartialEq, Eq)]
pub enum Verdict {
    /// A majority has the same, or there is no other replica.
    Agreed,
    /// A majority agrees on other rows, such as those of this node.
    Outvoted(NodeId),
    /// Another replica has other rows, and no majority agrees.
    Disputed,
}

/// An error says why the rows could not be compared.
pub async fn compare(context: &NodeContext, group: GroupId) -> Result<Verdict, CompareError> {
    let rows = context.directory.rows().await.ok_or(CompareError::NoDirectory)?;
    let desired = rows.desired(group).ok_or(CompareError::NotListed)?;
    if desired.places.len() == 1 || faults::planted(Fault::ChecksumsIgnored) {
        return Ok(Verdict::Agreed);
    }
    if context.group(group).is_some_and(|held| held.context().history.fence().is_some()) {
        return Err(CompareError::Fenced);
    }
    let now = context.clock.now();
    let operation = OperationId::new(now, random_bytes()?);
    let entry = Entry { operation, proposed_at: now, command: Command::Checksum };
    context.propose_entry(group, entry, Instant::now() + CHECKSUM_APPLY_TIMEOUT).await?;
    let Checksum::Done(index, own) = await_checksum(context, context.node, group, operation).await else {
        return Err(CompareError::Behind);
    };
    let mut asked = FuturesUnordered::new();
    for node in desired.voters.iter().filter_map(|voter| desired.places.get(voter).copied()) {
        asked.push(async move { (node, await_checksum(context, node, group, operation).await) });
    }
    let mut hashes = Vec::new();
    while let Some((node, checksum)) = asked.next().await {
        if let Checksum::Done(at, hash) = checksum
            && at == index
        {
            hashes.push((node, hash));
            let agreeing: Vec<NodeId> = hashes.iter().filter(|(_, other)| *other == hash).map(|(at, _)| *at).collect();
            if is_majority(agreeing.len(), desired.voters.len()) {
                // A full node has the bodies too.
                let source = agreeing.into_iter().rfind(|at| !rows.is_witness(*at)).unwrap_or(node);
                return Ok(if hash == own { Verdict::Agreed } else { Verdict::Outvoted(source) });
            }
        }
    }
    let differs = hashes.iter().any(|(_, hash)| *hash != own);
    if differs { Ok(Verdict::Disputed) } else { Err(CompareError::TooFew) }
}

async fn await_checksum(context: &NodeContext, node: NodeId, group: GroupId, operation: OperationId) -> Checksum {
    let (started, request) = (Instant::now(), Request::Checksum(group, operation));
    loop {
        let checksum = match node == context.node {
            true => local_checksum(context, group, operation),
            false => call(context, node, &request, QUESTION_TIMEOUT).await.unwrap_or(Checksum::Unavailable),
        };
        match checksum {
            Checksum::NotApplied if started.elapsed() < CHECKSUM_APPLY_TIMEOUT => {}
            Checksum::Computing if started.elapsed() < CHECKSUM_TIMEOUT => {}
            last => return last,
        }
        sleep(started.elapsed().clamp(CHECKSUM_POLL_MIN, CHECKSUM_POLL_MAX)).await;
    }
}

/// The checksum of this node's replica.
pub fn local_checksum(context: &NodeContext, group: GroupId, operation: OperationId) -> Checksum {
    context.group(group).map_or(Checksum::Unavailable, |group| group.context().checksums.get(operation))
}
