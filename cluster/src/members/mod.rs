//! Cluster membership: which nodes may join, which replicas each of them holds, and the leaders' work to make the
//! cluster match the directory.
//!
//! ```text
//! join (new node)  →  admit (any node)  →  directory
//! directory  →  placement_controller (on its leader: plans)  →  directory  →  reconcile (on each group's leader)
//! on every node: registration, peer_sync, peer_discovery, replica_gc, balance (leadership), quorum_check, health_check,
//!                link_check
//! ```

mod admit;
mod balance;
mod body_handover;
mod copying;
mod floor;
mod format_version;
mod health_check;
mod join;
mod leaders;
mod link_check;
mod operations;
mod peer_discovery;
mod peer_sync;
mod peers;
mod placement_controller;
mod promotion;
mod quorum_check;
mod reconcile;
mod registration;
mod replica_gc;
mod sick_leader;
mod status_poll;
mod token;
mod usage;

pub use admit::admit;
pub use balance::step_down_all;
pub use body_handover::{hand_over_from, take_over_bodies};
pub use floor::wait as wait_for_floor;
pub use format_version::{check_supported, reach};
pub use health_check::run as check_health;
pub use join::{Join, Waiting, check_belongs, join};
pub use link_check::{answer_links, own_links};
pub use operations::{FindError, TokenError};
pub use peer_discovery::known_members;
pub use peers::{load as load_peers, load_addresses, load_witnesses, save as save_peers};
pub use registration::register_founder;
pub use replica_gc::released_replicas;
pub use status_poll::{answer_health, deferred_names, local_status, poll_nodes};
pub use usage::{answer_usage, measure};

use crate::node::context::NodeContext;
use crate::runtime::runner::Scope;
use crate::transport::Peer;
use model::NodeId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Starts the background tasks of membership; they run until the node stops. `peers` are those that are set already.
pub(crate) fn start(context: &Arc<NodeContext>, peers: BTreeMap<NodeId, Peer>) {
    let peers = Arc::new(parking_lot::Mutex::new(peers));
    context.serve("peers", move |context| peer_sync::run(context, peers.clone()));
    context.runner.serve("registration", Scope::Node, context.clone(), registration::run);
    context.serve("zone-registration", registration::register_zone);
    context.serve("replica-removal", replica_gc::run);
    context.serve("membership", reconcile::run);
    context.serve("placement", placement_controller::run);
    context.serve("leader-balance", balance::run);
    context.serve("body-repair", |context| context.body_repair.clone().run(context.transport.clone()));
    context.serve("format-version", format_version::run);
    context.serve("quorum-check", quorum_check::run);
    context.serve("link-check", link_check::run);
}
