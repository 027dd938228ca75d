//! The requests of [`Service::Scrub`] and their responses.

use crate::body_transfer::LostMessage;
use crate::node::context::NodeContext;
use crate::node::scrub_state::ScrubProgress;
use crate::runtime::Instant;
use crate::transport::CallError;
use crate::transport::Service;
use model::{BodyHash, GroupId, NodeId, OperationId, codec};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Variants are added at the end only.
#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// Returns a [`DamageReport`], after starting a scrub if `start` is set.
    Report { start: bool },
    /// Returns the [`crate::raft::Checksum`] that an operation asked for.
    Checksum(GroupId, OperationId),
    /// Returns [`SoundGroups`].
    SoundGroups,
    /// Removes the caller's replicas up to these ids from the directory.
    Release(BTreeMap<GroupId, u64>),
    /// Returns [`LooseFiles`].
    LooseFiles,
    /// Returns the first bodies after this one that the node has recorded as lost.
    LostBodies { after: Option<BodyHash> },
    /// Returns a [`super::BodySearch`].
    Search { bodies: BTreeSet<BodyHash>, keep_remains: bool },
}

/// The first files of a node that may be mail and are in no mailbox, relative to its data directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LooseFiles {
    /// Those in the Maildir tree that no row names.
    pub foreign: Vec<String>,
    /// See [`storage::truncated`].
    pub truncated: Vec<String>,
}

/// The groups whose replica on a node runs, is not known to be damaged and has a settled membership, with the nodes of
/// their voters.
pub type SoundGroups = BTreeMap<GroupId, BTreeSet<NodeId>>;

/// What one node knows about damage of its data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DamageReport {
    /// Its running or last scrub.
    pub scrub: ScrubProgress,
    /// The number of its replicas.
    pub groups: u32,
    /// The number of bodies of which it found no sound copy.
    pub lost_bodies: u64,
    /// The first messages with such bodies.
    pub lost_messages: Vec<LostMessage>,
    /// The error that showed its database to be damaged.
    pub database: Option<String>,
}

/// Sends a request to another node.
pub async fn call<T: DeserializeOwned>(
    context: &NodeContext,
    node: NodeId,
    request: &Request,
    timeout: Duration,
) -> Result<T, CallError> {
    let called = context.transport.call(node, Service::Scrub, codec::encode(request).into(), Instant::now() + timeout);
    codec::decode(&called.await?).map_err(|error| CallError::Unknown(error.to_string()))
}
