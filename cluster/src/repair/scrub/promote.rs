//! Starts the promotion of a witness: a rebuild, after which the data directory is that of a full node.

use super::rebuild::{Outcome, check_peers, write_marker};
use crate::limits::{PROMOTION_RELEASE_TIMEOUT, REPLACE_POLL};
use crate::members::measure;
use crate::node::context::NodeContext;
use crate::node::handle::Cluster;
use crate::raft::Replica;
use crate::runtime::{Instant, blocking, sleep, timeout};
use futures::future::{BoxFuture, join_all};
use std::io;

impl Cluster {
    /// Schedules the promotion of this witness for its next start. The caller restarts the node: until then it takes
    /// entries of the directory only.
    ///
    /// # Errors
    /// Why it cannot be promoted now.
    pub fn promote(&self) -> BoxFuture<'_, io::Result<()>> {
        Box::pin(async move {
            let context = self.context();
            if !self.is_witness() {
                return Err(io::Error::other("this node is not a witness"));
            }
            check_peers(context).await?;
            if !measure(context).await.map_err(io::Error::other)?.has_room_for_bodies() {
                return Err(io::Error::other("the disk has no room for the mail of its shards; add disk space"));
            }
            // The shards may need this vote, so it is withheld only once the full nodes keep up.
            wait_for_release(context).await?;
            let intake = &context.peer_client.intake;
            let paused = timeout(PROMOTION_RELEASE_TIMEOUT, intake.pause()).await;
            let _pause = paused.map_err(|_| io::Error::other("this node is still catching up; try again later"))??;
            wait_for_release(context).await?;
            // The marker may exist even if writing it fails or is cancelled.
            intake.close();
            let written = write_marker(context, Outcome::Promoted).await;
            written.map_err(|error| io::Error::other(format!("{error}; fix that and restart this node")))
        })
    }
}

async fn log_end(replica: Option<Replica>) -> Option<u64> {
    replica?.settled_log_end().await
}

/// Waits until the full nodes have confirmed the entries that are here now. Under load some newer body is always held.
async fn wait_for_release(context: &NodeContext) -> io::Result<()> {
    let deadline = Instant::now() + PROMOTION_RELEASE_TIMEOUT;
    let groups = context.replicas.groups();
    let ends = join_all(Vec::from_iter(groups.iter().map(|group| log_end(group.replica())))).await;
    for (group, end) in groups.iter().zip(ends) {
        loop {
            let state = group.context().state.clone();
            // Entries that are not applied yet do not count as held.
            let is_applied = end.is_some() && group.status().applied >= end;
            let is_released = move || !state.holds_bodies() || state.released() >= end;
            if is_applied && blocking(is_released).await? && group.context().history.is_redundant() {
                break;
            }
            if Instant::now() >= deadline {
                let id = group.context().group;
                let reason = format!("{id} has mail that a full node still lacks; wait until both have caught up");
                return Err(io::Error::other(reason));
            }
            sleep(REPLACE_POLL).await;
        }
    }
    Ok(())
}
