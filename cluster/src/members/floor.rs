//! The upgrade from a release before the previous one, whose data is below the [`FLOOR`].
//!
//! This release cannot work beside such nodes. So all of them stop, and start on this one: each replays its logs and
//! announces its format, and the directory's leader raises the active one. Until then no client is served and nothing
//! is written that the old release could not read, so it can still return.

use crate::limits::DIRECTORY_WAIT;
use crate::members::Waiting;
use crate::node::context::NodeContext;
use crate::replicas::DirectoryRows;
use crate::replicas::identity::Identity;
use crate::transport::Reach;
use model::directory::view;
use model::{FLOOR, GroupId, Read, ReadError};

impl NodeContext {
    /// The format from which this node serves. A simulation plays older releases too, which serve at their own.
    pub fn floor(&self) -> u32 {
        FLOOR.min(self.facts.format)
    }

    /// Whether the directory, as it was read last, has that format. Reads memory only.
    pub fn is_at_floor(&self) -> bool {
        self.directory.last_rows().is_some_and(|rows| rows.active_format >= self.floor())
    }
}

/// Whom a node may talk to when it starts on this directory. A replica that still replays the directory's past says
/// nothing of the cluster's format, and that cluster may run the previous release.
pub(super) fn reach(directory: &dyn Read, identity: &Identity) -> Result<Reach, ReadError> {
    let drawn = view::counter(directory, "replica")?;
    let has_caught_up = identity.replicas.get(&GroupId::DIRECTORY).is_some_and(|held| held.replica <= drawn);
    let is_old = has_caught_up && view::active_format(directory)? < FLOOR;
    Ok(if is_old { Reach::ThisRelease } else { Reach::PreviousRelease })
}

/// Returns when the local directory has reached the floor, however long that takes.
pub async fn wait(context: &NodeContext, waiting: &Waiting) {
    let (mut watch, mut told) = (context.directory.watch(), None);
    loop {
        let rows = context.directory.rows().await;
        if context.is_at_floor() {
            return waiting(None);
        }

        let obstacle = rows.map(|rows| obstacle(context, &rows));
        if let Some(text) = obstacle.as_ref().filter(|_| obstacle != told) {
            tracing::info!("{text}");
        }
        waiting(obstacle.clone());
        told = obstacle;

        watch.changed(DIRECTORY_WAIT).await;
    }
}

fn obstacle(context: &NodeContext, rows: &DirectoryRows) -> String {
    // Without a majority nobody can announce a format, but a peer that has passed the fence runs this release. Only a
    // node that has joined an old cluster has no fence.
    let (peers, is_fenced) = (context.transport.peers(), context.transport.reach() == Reach::ThisRelease);
    let has_passed = |node| is_fenced && peers.iter().any(|peer| peer.node == node && peer.connected);
    let behind = rows.members().filter(|(node, row)| *node != context.node && row.facts.format < context.facts.format);
    let behind = behind.filter(|(node, _)| !has_passed(*node));
    let names = Vec::from_iter(behind.map(|(_, row)| row.facts.name.as_str())).join(", ");

    let cause = format!("the data has format {}, so this node serves only once", rows.active_format);
    if names.is_empty() {
        return format!("{cause} a majority of the nodes has upgraded it");
    }

    format!(
        "{cause} all nodes run this release; not yet: {names}. Stop all of those, install it and start them, which \
         interrupts the service. Or start the old release here again, also to remove a lost node. If most nodes are \
         lost: mailnode cluster recover"
    )
}
