//! Tokens, nodes and placement. Changes are entries of the directory, which says what shall be; the leaders of the
//! groups make it so afterwards, and `status` shows how far they are.

use super::Admin;
use super::errors::{about, accepted, unreadable};
use crate::limits::admin::{STALE_PLANS_MAX, TOKEN_VALID_SECONDS_MAX};
use cluster::{Step, TokenError};
use mail_api::admin::{AdminError, ErrorKind, InvitationItem, MoveItem, TokenItem};
use mail_api::execute;
use mail_core::health::ClusterOverview;
use mail_core::health::witness::GUIDE;
use mail_core::time::rfc3339;
use model::directory::members::MemberCommand;
use model::directory::row::{GroupRow, NodeRow, NodeState, TokenId, TokenRow};
use model::directory::zones::{self, Zones};
use model::directory::{DirectoryCommand, registry, view, witnesses};
use model::{GroupId, NodeId, Refusal, Reply, hex};
use std::collections::BTreeMap;
use std::time::Duration;

execute! { admin: Admin;
    TokenCreate { valid_seconds } => create_token(admin, valid_seconds).await,
    TokenList => list_tokens(admin).await,
    TokenRevoke { id } => revoke_token(admin, &id).await,
    NodeList => Ok(ClusterOverview::poll(&admin.services.cluster).await?.nodes),
    NodeAddress { name, address } => find_at(admin, &name, &address).await,
    NodeZone { name, zone } => set_zone(admin, &name, zone.as_deref()).await,
    NodeDrain { name } => drain(admin, &name).await,
    NodeUndrain { name } => set_state(admin, &name, NodeState::Active).await,
    NodeRemove { name } => set_state(admin, &name, NodeState::Leaving).await,
    NodeReplace { old, new } => replace(admin, &old, &new).await,
    ShardList => Ok(ClusterOverview::poll(&admin.services.cluster).await?.shards),
    ShardMove { shard, from, to } => move_shard(admin, shard, &from, &to).await,
    ShardRebalance { dry_run } => rebalance(admin, dry_run).await,
}

/// A token as a joining node takes it: what names the cluster, what names the token, and its secret.
async fn create_token(admin: &Admin, valid_seconds: u64) -> Result<TokenItem, AdminError> {
    let services = &admin.services;
    let valid_seconds = valid_seconds.min(TOKEN_VALID_SECONDS_MAX);
    let token =
        services.cluster.create_token(Duration::from_secs(valid_seconds)).await.map_err(|error| match error {
            TokenError::TooMany => AdminError::refused(error.to_string()),
            _ => AdminError::unavailable(error.to_string()),
        })?;
    let own = services.directory.with_rows(|rows| view::node(rows, services.cluster.node())).map_err(unreadable)?;
    let address = own.map(|row| row.facts.address).unwrap_or_default();
    Ok(TokenItem { token, address, valid_seconds })
}

/// By the time they expire.
async fn list_tokens(admin: &Admin) -> Result<Vec<InvitationItem>, AdminError> {
    let services = &admin.services;
    let mut tokens = services.cluster.tokens().await.map_err(|error| AdminError::unavailable(error.to_string()))?;
    tokens.sort_by_key(|(id, row)| (row.expires_at, *id));
    let nodes = services.directory.with_rows(view::nodes).map_err(unreadable)?;
    let name = |node: &NodeId| nodes.get(node).map_or_else(|| format!("node {}", node.0), |row| row.facts.name.clone());
    let now = services.clock.now();
    let item = |(id, row): (TokenId, TokenRow)| InvitationItem {
        id: hex::encode(&id),
        expires: rfc3339(row.expires_at),
        state: match row.used_by {
            Some(_) => "used",
            None if row.expires_at <= now => "expired",
            None => "open",
        }
        .to_owned(),
        used_by: row.used_by.as_ref().map(name),
    };
    Ok(tokens.into_iter().map(item).collect())
}

/// Takes the id, or the whole token, whose third part it is.
async fn revoke_token(admin: &Admin, text: &str) -> Result<(), AdminError> {
    let id = text.trim().split('.').nth(2).unwrap_or(text.trim());
    let Some(token) = hex::decode(id) else {
        return Err(AdminError::refused("invalid token ID: expected 16 hexadecimal digits").see("mailnode token list"));
    };
    let refused = |reason: &str| AdminError::refused(format!("{id}: {reason}"));
    match admin.try_to_change_directory(DirectoryCommand::Members(MemberCommand::Revoke { token })).await? {
        Reply::Refused(Refusal::NotFound) => {
            Err(AdminError::not_found(format!("{id}: no such token")).see("mailnode token list"))
        }
        Reply::Refused(Refusal::Used) => {
            Err(refused("already used by a node").remedy("to remove that node from the cluster: mailnode node remove"))
        }
        reply => accepted(reply).map(drop),
    }
}

/// Makes this node find another one that has moved, also when too few nodes are connected for the directory to change.
async fn find_at(admin: &Admin, name: &str, address: &str) -> Result<(), AdminError> {
    let (node, _) = find(admin, name)?;
    let cluster = &admin.services.cluster;
    if node == cluster.node() {
        let reason = format!(
            "{name} is this node; its address is detected automatically or set at startup with --advertise \
                 HOST:PORT"
        );
        return Err(AdminError::refused(reason));
    }
    let found = cluster.find_node(node, address).await;
    found.map_err(|reason| AdminError::unavailable(format!("{name} was not found at {address}: {reason}")))?;
    Ok(())
}

async fn set_zone(admin: &Admin, name: &str, zone: Option<&str>) -> Result<(), AdminError> {
    let (node, _) = find(admin, name)?;
    let zone = zone.map(zones::parse_name).transpose();
    let zone = zone.map_err(|expected| AdminError::refused(format!("invalid zone: {expected}")))?;
    let command = DirectoryCommand::SetSetting { name: registry::NODE_ZONE.of(node), value: zone.map(Into::into) };
    admin.change_directory(command).await?;
    Ok(())
}

/// Draining the last node that serves would be stopping it. A witness serves nobody.
async fn drain(admin: &Admin, name: &str) -> Result<(), AdminError> {
    let nodes = admin.services.directory.with_rows(view::full_nodes).map_err(unreadable)?;
    let others = |row: &NodeRow| row.state == NodeState::Active && row.facts.name != name;
    if !nodes.values().any(others) {
        return Err(AdminError::refused(format!("{name}: no other active node can take over")));
    }
    set_state(admin, name, NodeState::Draining).await
}

async fn set_state(admin: &Admin, name: &str, state: NodeState) -> Result<(), AdminError> {
    let (node, _) = find(admin, name)?;
    if state == NodeState::Leaving {
        super::salvage::check_removable(admin, node, name).await?;
        check_witness_removable(admin, node, name)?;
    }
    let command = MemberCommand::SetState { node, state };
    let refused = |error: AdminError| match (error.kind, state) {
        (ErrorKind::Refused, NodeState::Leaving) => {
            AdminError::refused(format!("{name}: no other node can take over its replicas"))
        }
        _ => about(name)(error),
    };
    match admin.try_to_change_directory(DirectoryCommand::Members(command)).await.map_err(refused)? {
        Reply::Refused(Refusal::FullNodes) => Err(too_few_full_nodes(name)),
        reply => accepted(reply).map(drop).map_err(refused),
    }
}

/// The last witness of a pair is half of the quorum while a full node is away, so its removal could not finish.
fn check_witness_removable(admin: &Admin, node: NodeId, name: &str) -> Result<(), AdminError> {
    let cluster = &admin.services.cluster;
    if !cluster.witnesses().contains(&node) {
        return Ok(());
    }
    let nodes = admin.services.directory.with_rows(view::nodes).map_err(unreadable)?;
    let away = Vec::from_iter(cluster.peers().into_iter().filter(|peer| !peer.connected).map(|peer| peer.node));
    let Some(away) = away_of_pair(nodes, node, &away) else { return Ok(()) };
    let error = AdminError::refused(format!("{name}: the witness is needed while {away} is away"));
    Err(error.remedy(format!("bring {away} back or replace it first; see {GUIDE}")))
}

/// The name of one of `away`, if it is one of two nodes that would be left without `witness`.
fn away_of_pair(mut nodes: BTreeMap<NodeId, NodeRow>, witness: NodeId, away: &[NodeId]) -> Option<String> {
    nodes.retain(|node, row| *node != witness && row.stays());
    let row = away.iter().find_map(|node| nodes.get(node))?;
    (nodes.len() == 2).then(|| row.facts.name.clone())
}

fn too_few_full_nodes(name: &str) -> AdminError {
    AdminError::refused(format!("{name}: a witness needs two full nodes, or mail would have one copy")).remedy(format!(
        "join another full node first, or remove the witness first while both full nodes are up; if {name} is \
         permanently lost and has no replacement, stop the other full node and run there: mailnode cluster recover; \
         see {GUIDE}"
    ))
}

/// What `old` holds goes to `new` where that is possible, elsewhere to where the planner puts it.
async fn replace(admin: &Admin, old: &str, new: &str) -> Result<(), AdminError> {
    let ((from, _), (to, successor)) = (find(admin, old)?, find(admin, new)?);
    if from == to {
        return Err(AdminError::refused(format!("{old}: a node cannot replace itself")));
    }
    if successor.state != NodeState::Active {
        return Err(AdminError::refused(format!("{new}: must be active to receive replicas")));
    }
    let witnesses = admin.services.directory.with_rows(witnesses::all).map_err(unreadable)?;
    if witnesses.contains(&to) && !witnesses.contains(&from) {
        let error = AdminError::refused(format!("{new}: a witness cannot replace a full node"));
        return Err(error.remedy(format!("promote it first; on {new}: mailnode node promote")));
    }
    super::salvage::check_removable(admin, from, old).await?;
    check_room(admin, None, from, (to, new)).await?;
    let groups = admin.services.directory.with_rows(view::groups).map_err(unreadable)?;
    for group in groups.into_keys() {
        // The planner moves replicas meanwhile, above all to a node that has just joined.
        let _: Placed = place(admin, group, from, to).await?;
    }
    set_state(admin, old, NodeState::Leaving).await
}

async fn move_shard(admin: &Admin, shard: u32, from: &str, to: &str) -> Result<(), AdminError> {
    let (name, (from, _), (to, _)) = (to, find(admin, from)?, find(admin, to)?);
    check_room(admin, Some(GroupId(shard)), from, (to, name)).await?;
    let reason = match place(admin, GroupId(shard), from, to).await? {
        Placed::Moving => return Ok(()),
        Placed::NotOnSource => "the source node has no replica of this shard",
        Placed::OnDestination => "the destination node already has a replica of this shard",
        Placed::FewerZones => "the shard would be in fewer zones",
    };
    Err(AdminError::refused(reason).about(GroupId(shard)).see("mailnode shard list"))
}

/// Refuses to fill the disk of `to` with the shards that would move there from `from`: `only` that one, or all.
async fn check_room(
    admin: &Admin,
    only: Option<GroupId>,
    from: NodeId,
    (to, name): (NodeId, &str),
) -> Result<(), AdminError> {
    let zones = admin.services.directory.with_rows(Zones::read).map_err(unreadable)?;
    let mut groups = admin.services.directory.with_rows(view::groups).map_err(unreadable)?;
    groups.retain(|group, row| {
        let can_move = row.replica_on(from).is_some() && row.replica_on(to).is_none();
        can_move
            && !group.is_directory()
            && only.is_none_or(|only| only == *group)
            && !loses_zone(&zones, row, from, to)
    });
    let shards = Vec::from_iter(groups.into_keys());
    if admin.services.cluster.lacks_room(to, &shards).await {
        let error =
            AdminError::refused(format!("{name}: not enough free disk space for the mail that it would receive"));
        return Err(error.remedy("add disk space or choose another node"));
    }
    Ok(())
}

fn loses_zone(zones: &Zones, row: &GroupRow, from: NodeId, to: NodeId) -> bool {
    zones.count(row.nodes().map(|node| if node == from { to } else { node })) < zones.count(row.nodes())
}

/// What the cluster moves next so that nodes hold alike, begun now or only told. It does so by itself after a while.
async fn rebalance(admin: &Admin, dry_run: bool) -> Result<Vec<MoveItem>, AdminError> {
    let steps = admin.services.cluster.rebalance(dry_run).await;
    let nodes = admin.services.directory.with_rows(view::nodes).map_err(unreadable)?;
    let name = |node: NodeId| nodes.get(&node).map(|row| row.facts.name.clone());
    let item = |step: Step| match step {
        Step::Place { group, add, remove, .. } => {
            Some(MoveItem { shard: group.0, from: remove.and_then(name), to: add.and_then(name) })
        }
        Step::Retire(_) => None,
    };
    Ok(steps.into_iter().filter_map(item).collect())
}

/// What has come of the wish to move a replica.
#[must_use]
enum Placed {
    Moving,
    NotOnSource,
    OnDestination,
    FewerZones,
}

/// Plans are made on rows that may be old; one that is refused for that is made again.
async fn place(admin: &Admin, group: GroupId, from: NodeId, to: NodeId) -> Result<Placed, AdminError> {
    let name = group.to_string();
    for _ in 0..STALE_PLANS_MAX {
        let row = admin.services.directory.with_rows(|rows| view::group(rows, group)).map_err(unreadable)?;
        let Some(row) = row else {
            return Err(AdminError::refused("no such shard").about(&name).see("mailnode shard list"));
        };
        if row.replica_on(from).is_none() {
            return Ok(Placed::NotOnSource);
        }
        if row.replica_on(to).is_some() {
            return Ok(Placed::OnDestination);
        }
        let zones = admin.services.directory.with_rows(Zones::read).map_err(unreadable)?;
        if loses_zone(&zones, &row, from, to) {
            return Ok(Placed::FewerZones);
        }
        let command = MemberCommand::Place { group, revision: row.revision, add: Some(to), remove: Some(from) };
        match admin.try_to_change_directory(DirectoryCommand::Members(command)).await? {
            Reply::Refused(Refusal::Stale) => {}
            reply => return accepted(reply).map(|_| Placed::Moving).map_err(about(&name)),
        }
    }
    Err(AdminError::unavailable(format!("{name}: too many concurrent changes")).remedy("try again"))
}

/// A member of the cluster by its name.
fn find(admin: &Admin, name: &str) -> Result<(NodeId, NodeRow), AdminError> {
    let nodes = admin.services.directory.with_rows(view::nodes).map_err(unreadable)?;
    let found = nodes.into_iter().find(|(_, row)| row.is_member() && row.facts.name == name);
    found.ok_or_else(|| AdminError::not_found(format!("{name}: no such node")).see("mailnode node list"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::row::NodeFacts;
    use model::directory::row::NodeState::{Active, Draining, Leaving};

    /// The nodes are numbered from 0, which is the witness.
    fn waits_for(states: &[NodeState], away: u64) -> Option<String> {
        let node = |(id, state): (u64, &NodeState)| {
            let facts = NodeFacts { name: format!("n{id}"), ..NodeFacts::default() };
            (NodeId(id), NodeRow { facts, state: *state })
        };
        away_of_pair((0..).zip(states).map(node).collect(), NodeId(0), &[NodeId(away)])
    }

    #[test]
    fn the_witness_of_a_pair_stays_while_a_full_node_is_away() {
        assert_eq!(waits_for(&[Active; 3], 2).as_deref(), Some("n2"));
        assert_eq!(waits_for(&[Active, Active, Draining], 2).as_deref(), Some("n2"));
        assert_eq!(waits_for(&[Active; 3], 0), None, "the witness itself is lost");
        assert_eq!(waits_for(&[Active; 4], 2), None, "three nodes are left");
        assert_eq!(waits_for(&[Active, Active, Leaving, Active], 2), None, "it is being replaced");
    }
}
