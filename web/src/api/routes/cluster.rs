//! Nodes, join tokens and shards.

use super::shared::{HOUR_SECONDS, Validity};
use crate::api::prelude::*;
use mail_api::admin::{RepairReport, TokenItem};

inputs! {
    struct Successor {
        /// A node that has joined already.
        new: String,
    }
    struct NodeAddress {
        /// `host:port` of its cluster port.
        address: String,
    }
    struct NodeZone {
        /// Without one, the node is a zone of its own.
        zone: Option<String>,
    }
    /// Names of nodes.
    struct ReplicaMove { from: String, to: String }
    struct Repair {
        /// Skips this log entry, whose change is lost.
        skip_entry: Option<u64>,
    }
    struct Rebalance {
        #[serde(default)]
        dry_run: bool,
    }
}

#[derive(Serialize, ToSchema)]
struct JoinToken {
    id: String,
    /// Secret. It works once.
    token: String,
    /// Where the new node finds this one.
    address: String,
    valid_seconds: u64,
    /// The command to run on the new machine.
    join: String,
}

pub fn routes() -> Vec<Route> {
    nodes().into_iter().chain(shards()).collect()
}

fn nodes() -> Vec<Route> {
    vec![
        get("/nodes", "listNodes", "List nodes", async |call, _: Nothing| {
            call.run(command::NodeList).await.map(Items::all)
        }),
        delete("/nodes/{name}", "removeNode", "Start to remove a node permanently", async |call, _: Nothing| {
            call.done(command::NodeRemove { name: call.path("name") }).await
        }),
        post("/nodes/{name}/drain", "drainNode", "Move leaders and clients away", async |call, _: Nothing| {
            call.done(command::NodeDrain { name: call.path("name") }).await
        }),
        post("/nodes/{name}/undrain", "undrainNode", "End draining", async |call, _: Nothing| {
            call.done(command::NodeUndrain { name: call.path("name") }).await
        }),
        post("/nodes/{name}/replace", "replaceNode", "Start to replace a node", async |call, Successor { new }| {
            call.done(command::NodeReplace { old: call.path("name"), new }).await
        }),
        put("/nodes/{name}/address", "setNodeAddress", "Find a moved node", async |call, NodeAddress { address }| {
            call.done(command::NodeAddress { name: call.path("name"), address }).await
        }),
        put("/nodes/{name}/zone", "setNodeZone", "Set a node's zone", async |call, NodeZone { zone }| {
            call.done(command::NodeZone { name: call.path("name"), zone }).await
        }),
        get("/join-tokens", "listJoinTokens", "List join tokens", async |call, _: Nothing| {
            call.run(command::TokenList).await.map(Items::all)
        }),
        post("/join-tokens", "createJoinToken", "Create a join token, by default for an hour", create_token),
        delete("/join-tokens/{id}", "revokeJoinToken", "Revoke a join token", async |call, _: Nothing| {
            call.done(command::TokenRevoke { id: call.path("id") }).await
        }),
    ]
}

fn shards() -> Vec<Route> {
    vec![
        get("/shards", "listShards", "List shards; 0 is the directory", async |call, _: Nothing| {
            call.run(command::ShardList).await.map(Items::all)
        }),
        post("/shards/rebalance", "rebalanceShards", "Spread replicas evenly", async |call, Rebalance { dry_run }| {
            call.run(command::ShardRebalance { dry_run }).await.map(Items::all)
        }),
        post("/shards/{shard}/move", "moveShard", "Move a replica", async |call, ReplicaMove { from, to }| {
            call.done(command::ShardMove { shard: call.number("shard")?, from, to }).await
        }),
        get("/shards/{shard}/repair", "inspectReplica", "Inspect this node's replica", |call, _: Nothing| {
            repair(call, false, None)
        }),
        post("/shards/{shard}/repair", "repairReplica", "Repair this node's replica", |call, Repair { skip_entry }| {
            repair(call, true, skip_entry)
        }),
    ]
}

async fn create_token(call: Call, validity: Validity) -> Result<JoinToken, Problem> {
    let item = call.run(command::TokenCreate { valid_seconds: validity.or(HOUR_SECONDS)? }).await?;
    let (id, join) = (item.id().to_owned(), item.join_command());
    let TokenItem { token, address, valid_seconds } = item;
    Ok(JoinToken { id, token, address, valid_seconds, join })
}

async fn repair(call: Call, write: bool, skip_entry: Option<u64>) -> Result<RepairReport, Problem> {
    call.run(command::ShardRepair { shard: call.number("shard")?, write, skip_entry }).await
}
