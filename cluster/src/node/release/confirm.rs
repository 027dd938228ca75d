//! Asking a full node for its confirmations, and its response.

use super::applied;
use crate::limits::{CONFIRM_MISSING_BODIES_MAX, CONFIRM_TIMEOUT};
use crate::node::context::NodeContext;
use crate::raft::{Confirmation, ReplicaContext};
use crate::runtime::Instant;
use crate::transport::ServeError;
use crate::transport::Service;
use bytes::Bytes;
use model::{BodyHash, GroupId, NodeId, codec};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// For each group, the last entry that the asking node has applied.
pub type Request = BTreeMap<GroupId, Option<u64>>;

/// What a full node confirms.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Response {
    /// One for each group whose files can be relied on.
    pub confirmations: BTreeMap<GroupId, Confirmation>,
    /// The bodies that the node lacks all the same.
    pub missing: BTreeSet<BodyHash>,
}

/// Handles [`Service::Confirm`]. Reads memory only.
pub fn confirm(context: &NodeContext, request: &[u8]) -> Result<Bytes, ServeError> {
    let request: Request = codec::decode(request)?;
    if context.store.is_witness() || context.store.database_damage().is_some() {
        return Err(ServeError::Declined("this node has no full and sound copy"));
    }
    let confirm = |(group, applied): (GroupId, Option<u64>)| {
        let confirmation = context.group(group)?.replica()?.confirm(applied)?;
        Some((group, confirmation))
    };
    let confirmations = request.into_iter().filter_map(confirm).collect();
    // After the indexes: apply records a missing body before its entry counts as applied.
    let missing = context.body_repair.missing().filter(|missing| missing.len() <= CONFIRM_MISSING_BODIES_MAX);
    let missing = missing.ok_or(ServeError::Declined("this node is repairing its bodies"))?.into_iter().collect();
    Ok(codec::encode(&Response { confirmations, missing }).into())
}

/// Whether the full learner `id` has confirmed a membership that lists it. A witness waits for it from there on, but
/// may have released earlier bodies on the word of the replica that it replaces.
pub async fn has_confirmed_joining(context: &NodeContext, replica: &ReplicaContext, id: u64) -> bool {
    let Ok((joined, members)) = replica.applied_members() else { return false };
    let Some(node) = members.get(&id) else { return false };
    let response = ask(context, *node, &Request::from([(replica.group, applied(replica))])).await;
    let confirmation = response.confirmations.get(&replica.group);
    if !confirmation.is_some_and(|it| it.replica == id && replica.confirmed_index(it) >= joined) {
        return false;
    }
    // A body that is absent here too may be lost, and is not waited for.
    let (bodies, missed) = (context.store.bodies(), Vec::from_iter(response.missing));
    let count = missed.len();
    crate::body_transfer::missing(&bodies, missed).await.is_ok_and(|absent| absent.len() == count)
}

/// A node that does not respond confirms nothing.
pub async fn ask(context: &NodeContext, node: NodeId, request: &Request) -> Response {
    let deadline = Instant::now() + context.peer_client.liveness.timeout(node, CONFIRM_TIMEOUT);
    let response = context.transport.call(node, Service::Confirm, codec::encode(request).into(), deadline).await;
    response.ok().and_then(|response| codec::decode(&response).ok()).unwrap_or_default()
}
