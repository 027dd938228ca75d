//! Replaces damaged replicas. An outvoted one takes a peer's state. Those of a rebuilt node are removed from the
//! directory: as with any move, the leader then drops them, and the planner places new ones under new ids (C10).

use super::compare::CompareError;
use super::compare::{Verdict, compare};
use super::rpc::{Request, call};
use crate::body_transfer::connected_first;
use crate::limits::{REPLACE_POLL, REPLACE_TIMEOUT, REPLICA_GC_INTERVAL};
use crate::node::context::NodeContext;
use crate::raft::group::Group;
use crate::replicas::SHARD_REPLICAS;
use crate::runtime::{blocking, sleep, timeout};
use crate::transport::ServeError;
use model::directory::members::MemberCommand;
use model::directory::view;
use model::{GroupId, NodeId, Reply};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Why an outvoted replica is not yet like the others.
#[derive(Debug, thiserror::Error)]
pub enum ReplaceError {
    #[error("the replica was removed")]
    Removed,
    #[error("the replacement has not finished yet")]
    Unfinished,
    #[error("its rows still differ")]
    StillDiffers,
    #[error(transparent)]
    Compare(#[from] CompareError),
}

/// Has this node's replica replaced by the one on `source`, and checks the result.
pub async fn replace(context: &NodeContext, group: GroupId, source: NodeId) -> Result<(), ReplaceError> {
    let history = context.group(group).ok_or(ReplaceError::Removed)?.context().history.clone();
    history.outvote(source);
    let is_busy = |held: Arc<Group>| held.replica().is_none() || history.fence().is_some();
    let recovered = async {
        while context.group(group).is_some_and(is_busy) {
            sleep(REPLACE_POLL).await;
        }
    };
    // A large shard takes longer, and the next scrub checks it.
    timeout(REPLACE_TIMEOUT, recovered).await.map_err(|_| ReplaceError::Unfinished)?;
    match compare(context, group).await? {
        Verdict::Agreed => Ok(()),
        Verdict::Outvoted(_) | Verdict::Disputed => Err(ReplaceError::StillDiffers),
    }
}

/// Removes the replicas of `node` up to the given ids from the directory. That of the directory goes last, so a node
/// with a new one has nothing left to release.
pub async fn release(context: &NodeContext, node: NodeId, replicas: &BTreeMap<GroupId, u64>) -> Result<(), ServeError> {
    let rows = context.read(GroupId::DIRECTORY).await.map_err(ServeError::failed)?;
    let groups = blocking(move || view::groups(&rows)).await?;
    for (group, row) in groups?.into_iter().rev() {
        if !row.replicas.iter().any(|place| place.node == node && Some(&place.replica) <= replicas.get(&group)) {
            continue;
        }
        if row.replicas.len() < SHARD_REPLICAS {
            return Err(ServeError::Blocked(group, "has too few other replicas"));
        }
        let command = MemberCommand::Place { group, revision: row.revision, add: None, remove: Some(node) };
        if context.change_members(command).await.map_err(ServeError::failed)? != Reply::Done {
            return Err(ServeError::Blocked(group, "is being moved"));
        }
    }
    Ok(())
}

/// After a rebuild: asks peers to release the replicas that this node has set aside, until one has done so.
pub async fn release_lost(context: Arc<NodeContext>, replicas: BTreeMap<GroupId, u64>) {
    let request = Request::Release(replicas);
    loop {
        for peer in connected_first(&context.transport) {
            match call::<()>(&context, peer, &request, REPLACE_TIMEOUT).await {
                Ok(()) => return tracing::info!("the former replicas of this node are released"),
                Err(error) => tracing::info!(peer = peer.0, %error, "former replicas not released yet, will retry"),
            }
        }
        sleep(REPLICA_GC_INTERVAL).await;
    }
}
