//! Join tokens, nodes, shards and their repair. Nodes are given by their names.

use super::prelude::*;
use std::path::PathBuf;

commands! { Cluster:
    /// Creates an invitation for one node.
    "token-create" TokenCreate { valid_seconds: u64 } -> "token" TokenItem {
        text: format!("token create --valid {}m", valid_seconds / 60),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    "token-list" TokenList -> "invitations" Vec<InvitationItem> {
        text: "token list",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// `id` may be the whole token.
    "token-revoke" TokenRevoke { id: String } -> "done" () {
        text: format!("token revoke {}", id.split('.').nth(2).unwrap_or(id)),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    "node-list" NodeList -> "nodes" Vec<NodeItem> {
        text: "node list",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Looks for a node at a `host:port` that the directory does not list.
    "node-address" NodeAddress { name: String, address: String } -> "done" () {
        text: format!("node address {name} {address}"),
        rights: admins(), effect: Changes(Quorum, Atomic), risk: Harmless, redact: nothing,
    }

    /// Sets the zone of a node, or with `None` makes it a zone of its own.
    "node-zone" NodeZone { name: String, zone: Option<String> } -> "done" () {
        text: format!("node zone {name} {}", zone.as_deref().unwrap_or("--off")),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Takes leadership and sessions from a node, so that it can be stopped unnoticed.
    "node-drain" NodeDrain { name: String } -> "done" () {
        text: format!("node drain {name}"),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    "node-undrain" NodeUndrain { name: String } -> "done" () {
        text: format!("node undrain {name}"),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Moves everything from a node, then refuses it for ever.
    "node-remove" NodeRemove { name: String } -> "done" () {
        text: format!("node remove {name}"),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Removes `old`, whose replicas go to the member `new`.
    "node-replace" NodeReplace { old: String, new: String } -> "done" () {
        text: format!("node replace {old} {new}"),
        rights: admins(), effect: Changes(Directory, Steps), risk: Dangerous, redact: nothing,
    }

    /// Makes this witness a full node, for which it stops. The reply says whether it starts again by itself.
    "node-promote" NodePromote -> "promoted" bool {
        text: "node promote",
        rights: admins(), effect: Changes(Node, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Groups by number, the directory first.
    "shard-list" ShardList -> "shards" Vec<ShardItem> {
        text: "shard list",
        rights: readers(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Moves one replica.
    "shard-move" ShardMove { shard: u32, from: String, to: String } -> "done" () {
        text: format!("shard move {shard} {from} {to}"),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Harmless, redact: nothing,
    }

    /// Spreads replicas evenly.
    "shard-rebalance" ShardRebalance { dry_run: bool } -> "moves" Vec<MoveItem> {
        text: format!("shard rebalance{}", flag("dry-run", *dry_run)),
        rights: if *dry_run { readers() } else { admins() },
        effect: if *dry_run { Reads } else { Changes(Node, Steps) }, risk: Harmless, redact: nothing,
    }

    /// Shows what is wrong with the replica on this node; with `write`, repairs it.
    "shard-repair" ShardRepair { shard: u32, write: bool, skip_entry: Option<u64> } -> "repair" RepairReport {
        text: format!("shard repair {shard}{}{}", flag("write", *write), option("skip-entry", *skip_entry)),
        rights: admins(), effect: if *write { Changes(Quorum, Atomic) } else { Reads },
        risk: dangerous_if(*write), redact: nothing,
    }

    /// Reports the scrub of every node; with `start`, of a new one.
    "verify" Verify { start: bool } -> "verify" Vec<VerifyItem> {
        text: "verify",
        rights: if *start { admins() } else { readers() },
        effect: if *start { Changes(Node, Atomic) } else { Reads }, risk: Harmless, redact: nothing,
    }

    /// Lists a page of the mail that no node has a sound copy of. `after` is `next` of the previous page.
    "lost-mail-list" LostMailList { after: Option<String> } -> "lost-mail" LostPage {
        text: "cluster lost-mail",
        rights: admins(), effect: Reads, risk: Harmless, redact: nothing,
    }

    /// Removes the messages with these bodies of the listing, unless a node or the backup may have a sound copy.
    "lost-mail-remove" LostMailRemove { bodies: Vec<String> } -> "lost-mail-removed" LostRemoval {
        text: format!("cluster lost-mail --remove (bodies: {})", bodies.len()),
        rights: admins(), effect: Changes(DirectoryAndShard, Batch), risk: Dangerous, redact: nothing,
    }

    /// Takes over the mail that only another data directory of this cluster has. The path is absolute.
    "cluster-salvage" ClusterSalvage { directory: PathBuf } -> "salvaged" Salvaged {
        text: format!("cluster salvage {}", directory.display()),
        rights: admins(), effect: Changes(Directory, Atomic), risk: Dangerous, redact: nothing,
    }

    /// Lists the mail that is set aside on this node. `assign` first puts that of an owner into an account.
    "set-aside" SetAside { assign: Option<(String, String)> } -> "set-aside" Vec<SetAsideItem> {
        text: match assign {
            Some((owner, into)) => format!("cluster set-aside {owner} --into {into}"),
            None => "cluster set-aside".to_owned(),
        },
        rights: admins(), effect: if assign.is_some() { Changes(Directory, Atomic) } else { Reads },
        risk: dangerous_if(assign.is_some()), redact: nothing,
    }
}
