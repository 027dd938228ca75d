//! Answers a heartbeat without waiting for a slow disk. openraft's response waits in line with the log's writes, so
//! slow followers would cost the leader its lease, and start elections that slow disks cannot finish.

use crate::limits::HEARTBEAT_SYNC_WAIT;
use crate::raft::network::message::Heartbeat;
use crate::raft::replica::Replica;
use crate::raft::types::{AppendResponse, TypeConfig};
use crate::runtime::{Instant, sleep};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::RaftError;

impl Replica {
    /// Success promises the lease and nothing else: the leader counts no entry as replicated because of a heartbeat.
    pub(in crate::raft) async fn receive_heartbeat(
        &self,
        heartbeat: &Heartbeat,
    ) -> Result<AppendResponse, RaftError<TypeConfig>> {
        let received = Instant::now();
        tokio::select! {
            biased;
            response = self.raft().append_entries(heartbeat.request()) => response,
            true = self.has_granted_lease(heartbeat, received) => Ok(Ok(heartbeat.previous)),
        }
    }

    /// Whether the vote for this leader is durable, and was renewed after the heartbeat arrived.
    async fn has_granted_lease(&self, heartbeat: &Heartbeat, received: Instant) -> bool {
        sleep(HEARTBEAT_SYNC_WAIT).await;
        let vote = heartbeat.vote;
        let is_saved = self.metrics().borrow_watched().vote == vote;
        let has_previous = self.context().log.durable_index() >= heartbeat.previous.map(|previous| previous.index);
        let renewed = self
            .raft()
            .with_raft_state(move |state| *state.vote_ref() == vote && state.vote_last_modified() >= Some(received));
        is_saved && has_previous && renewed.await.unwrap_or(false)
    }
}
