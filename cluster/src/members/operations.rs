//! The operations of an administrator on nodes and join tokens. Changes are entries of the directory; the leaders carry
//! them out.

use crate::error::{ProposeError, ReadError};
use crate::health::fitness::Fitness;
use crate::health::leaderless::Leaders;
use crate::health::report::{NodeHealth, NodeReport};
use crate::limits::{DIAL_BACKOFF_MAX, FIND_NODE_TIMEOUT, NEW_CLUSTER_FOR_MS};
use crate::members::token::Token;
use crate::members::usage::Measurements;
use crate::members::{placement_controller, status_poll};
use crate::node::handle::Cluster;
use crate::replicas::{DirectoryRows, PlacementInput, Step, lacks_room, waiting_for_room};
use crate::runtime::{Instant, random_bytes, sleep};
use crate::transport::resolve;
use crate::transport::{LinkFault, ResolveError};
use futures::future::BoxFuture;
use model::FLOOR;
use model::directory::members::MemberCommand;
use model::directory::row::{NodeRow, NodeState, TokenId, TokenRow};
use model::directory::view;
use model::{Feature, GroupId, NodeId, Refusal, Reply, UnixMillis};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// Why a token was not created.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    /// The directory rejected it.
    #[error("too many unused tokens (limit: {}); wait for some to expire", model::limits::TOKENS_MAX)]
    TooMany,
    /// The directory could not be changed.
    #[error(transparent)]
    Propose(#[from] ProposeError),
    /// The system provides no random bytes.
    #[error("cannot get random bytes: {0}")]
    Random(#[from] getrandom::Error),
}

/// Why a member was not found at an address.
#[derive(Debug, thiserror::Error)]
pub enum FindError {
    /// The name is unknown.
    #[error(transparent)]
    Resolve(#[from] ResolveError),
    /// Nothing answers there, or another node.
    #[error(transparent)]
    Link(#[from] LinkFault),
}

impl Cluster {
    /// Creates a token for one node, valid for a time: the text for [`crate::Join`]. It is stored nowhere else.
    pub async fn create_token(&self, valid: Duration) -> Result<String, TokenError> {
        let (id, secret) = (random_bytes()?, random_bytes()?);
        let token = Token { fingerprint: self.ca_fingerprint(), id, secret };
        let valid_ms = u64::try_from(valid.as_millis()).unwrap_or(u64::MAX);
        let expires_at = self.context().clock.now().saturating_add(valid_ms);
        let command = MemberCommand::Invite { token: token.id, key: token.key(), expires_at };
        match self.context().change_members(command).await? {
            Reply::Refused(Refusal::Limit) => Err(TokenError::TooMany),
            Reply::Refused(_) => Err(ProposeError::Unavailable.into()),
            _ => Ok(token.to_string()),
        }
    }

    /// Every node that has ever been a member, in the current directory.
    pub async fn nodes(&self) -> Result<BTreeMap<NodeId, NodeRow>, ReadError> {
        let rows = self.read(GroupId::DIRECTORY).await?;
        let looked_up = crate::runtime::blocking(move || view::nodes(&rows)).await;
        let nodes = looked_up.map_err(|error| ReadError::Broken(error.to_string()))?;
        nodes.map_err(|error| ReadError::Broken(error.to_string()))
    }

    /// Whether this node's data directory is that of a witness. It never changes while the node runs.
    pub fn is_witness(&self) -> bool {
        self.context().store.is_witness()
    }

    /// The witnesses in the local copy of the directory, removed nodes included. Reads memory only.
    pub fn witnesses(&self) -> BTreeSet<NodeId> {
        self.context().directory.last_rows().map(|rows| rows.witnesses.clone()).unwrap_or_default()
    }

    /// Whether the local copy of the directory lists this node as drained. Reads memory only.
    pub fn is_draining(&self) -> bool {
        self.context().directory.last_rows().is_some_and(|rows| rows.state(self.node()) == Some(NodeState::Draining))
    }

    /// Whether this node could serve clients while every active one is down or has a full or failed disk. Then it does, although it is drained. Reads
    /// memory only.
    pub fn is_last_server(&self) -> bool {
        let context = self.context();
        let rows = context.directory.last_rows().unwrap_or_default();
        let serves = |(node, row): (NodeId, &NodeRow)| {
            let works = !context.router.vitals.is_unresponsive(node)
                && !matches!(context.router.vitals.fitness(node), Fitness::NearlyFull | Fitness::Broken);
            row.state == NodeState::Active && !rows.is_witness(node) && works
        };
        !self.is_witness() && !self.has_lost_quorum(GroupId::DIRECTORY) && !rows.members().any(serves)
    }

    /// The addresses of nodes of another cluster that take this one for their peer, while this one is new: alone, young,
    /// and without an account but its first. It was probably their member and has been reinstalled, and would bounce
    /// the mail of their users. Anybody can pose as such a node, so other clusters ignore them. Reads memory only.
    pub fn former_peers(&self) -> BTreeSet<IpAddr> {
        let is_young = |since: UnixMillis| self.context().clock.now().saturating_sub(since) < NEW_CLUSTER_FOR_MS;
        let rows = self.context().directory.last_rows();
        let is_new = rows.is_some_and(|rows| rows.nodes.len() <= 1 && rows.unused_since.is_some_and(is_young));
        if is_new { self.context().transport.foreign_peers() } else { BTreeSet::new() }
    }

    /// Tries to reach a node at an address that the directory does not list, and waits until it responds there. Then it
    /// learns this node's address from the connection, and each registers its own address in the directory.
    ///
    /// # Errors
    /// The reason why it was not reached.
    pub async fn find_node(&self, node: NodeId, address: &str) -> Result<(), FindError> {
        let transport = &self.context().transport;
        let mut fault = LinkFault::NoAnswer(address.to_owned());
        for found in resolve(address).await? {
            let deadline = Instant::now() + FIND_NODE_TIMEOUT;
            while Instant::now() < deadline {
                match transport.confirm_address(node, found).await {
                    Ok(()) => return Ok(()),
                    Err(latest) => fault = latest,
                }
                sleep(DIAL_BACKOFF_MAX).await;
            }
        }
        Err(fault.into())
    }

    /// Every stored token, in the current directory.
    pub async fn tokens(&self) -> Result<Vec<(TokenId, TokenRow)>, ReadError> {
        let rows = self.read(GroupId::DIRECTORY).await?;
        let looked_up = crate::runtime::blocking(move || view::tokens(&rows)).await;
        let tokens = looked_up.map_err(|error| ReadError::Broken(error.to_string()))?;
        tokens.map_err(|error| ReadError::Broken(error.to_string()))
    }

    /// The placement changes that come next; with `dry_run` off they are started at once. Empty when every group
    /// matches its row or is changing.
    pub fn rebalance(&self, dry_run: bool) -> BoxFuture<'_, Vec<Step>> {
        Box::pin(async move { placement_controller::rebalance(self.context(), dry_run).await })
    }

    /// Whether the disk of `node` is too small to receive `shards`. `false` when that cannot be measured.
    pub async fn lacks_room(&self, node: NodeId, shards: &[GroupId]) -> bool {
        let Some(rows) = self.context().directory.rows().await else { return false };
        let members: Vec<NodeId> = rows.members().map(|(member, _)| member).collect();
        let mut measurements = Measurements::default();
        let usage = measurements.refresh(self.context(), &rows, members).await;
        usage.is_some_and(|usage| lacks_room(&rows.groups, &usage, &rows.witnesses, node, shards))
    }

    /// For each leaving node, its shards that fit on none of the `reachable` nodes. Measures all of those.
    pub async fn waiting_for_room(&self, reachable: Vec<NodeId>) -> BTreeMap<NodeId, Vec<GroupId>> {
        let Some(rows) = self.context().directory.recent_rows().await else { return BTreeMap::new() };
        let mut measurements = Measurements::default();
        let Some(usage) = measurements.refresh(self.context(), &rows, reachable).await else { return BTreeMap::new() };
        let measured = BTreeSet::from_iter(usage.keys().copied());
        waiting_for_room(PlacementInput {
            nodes: &rows.nodes,
            groups: &rows.groups,
            settled: &BTreeSet::new(),
            reachable: &measured,
            holding: &measured,
            zones: &rows.zones,
            witnesses: &rows.witnesses,
            usage: Some(&usage),
        })
    }

    /// The status of every node that responds, this one included.
    pub fn overview(&self) -> BoxFuture<'_, BTreeMap<NodeId, NodeReport>> {
        Box::pin(async move { status_poll::overview(self.context()).await })
    }

    /// The health of this node. Reads memory only.
    pub fn health(&self) -> NodeHealth {
        status_poll::local_health(self.context())
    }

    /// Whether the replicas that this node serves from have leaders. Reads memory only.
    pub fn leaders(&self) -> Leaders {
        let context = self.context();
        context.leaderless_times.judge(&context.leaderless(&context.status().groups))
    }

    /// Nodes and placement in the local copy of the directory; as last read while the disk does not respond.
    pub async fn directory_rows(&self) -> Option<Arc<DirectoryRows>> {
        self.context().directory.recent_rows().await
    }

    /// The active format in the local copy of the directory, which may lag or be rebuilding. Reads memory only.
    ///
    /// It follows that copy instead of only rising: a copy that was outvoted is replaced, perhaps by a lower format.
    /// It is never below the floor, which the node has passed at its start.
    pub fn active_format_stale(&self) -> u32 {
        self.context().directory.last_rows().map_or(FLOOR, |rows| rows.active_format.max(FLOOR))
    }

    /// Whether that format has a feature. `false` may be wrong, so the caller must be correct without the feature.
    pub fn supports_stale(&self, feature: Feature) -> bool {
        feature.is_in(self.active_format_stale())
    }
}
