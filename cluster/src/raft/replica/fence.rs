//! Makes a running replica act on its standing: step down, adopt a vote that it has forgotten, or be replaced.

use crate::limits::HISTORY_TIMEOUT;
use crate::raft::replica::Replica;
use crate::raft::types::{LeaderId, Vote};
use crate::runtime::timeout;
use openraft::async_runtime::WatchReceiver;
use openraft::raft::VoteRequest;

impl Replica {
    /// One step, after the peers were consulted.
    pub async fn review_standing(&self) {
        self.record_followers();
        let context = self.context();
        let leads = self.leads();
        let vote = {
            let mut standing = context.history.standing();
            if let Some(source) = standing.outvoted_by() {
                return context.history.outvote(source);
            }
            if leads && !standing.may_lead() { standing.vote } else { standing.recover(context.log.durable_index()) }
        };
        if context.history.standing().lifted().is_some() {
            context.peer_client.histories.urgent.notify_one();
        }
        if let Some(vote) = vote {
            self.adopt(vote).await;
        }
    }

    /// As the leader: records what the followers have acknowledged.
    pub fn record_followers(&self) {
        let metrics = self.metrics().borrow_watched();
        let mut standing = self.context().history.standing();
        for (replica, matched) in metrics.replication.iter().flatten().filter(|(replica, _)| **replica != metrics.id) {
            if let Some(member) = metrics.membership_config.membership().get_node(replica) {
                standing.record_match(member.node, *replica, *matched);
            }
        }
    }

    /// The leader's heartbeat named an entry that this replica has acknowledged and does not have.
    pub(in crate::raft) fn lost_entries(&self) {
        if self.context().history.fence().is_none() {
            self.context().peer_client.histories.fence_all();
        }
    }

    /// Raises the vote to `leader`. Votes are totally ordered and no candidate learns of this one, so it only rejects
    /// earlier leaders. A vote for this replica is raised to the next one, which also ends its leadership.
    async fn adopt(&self, leader: LeaderId) {
        let vote = Vote::new(leader.term, leader.node_id + u64::from(leader.node_id == self.context().replica));
        let last_log_id = self.context().history.standing().lineage.last();

        // As a transfer by the present leader it passes that one's lease. The next review repeats what has failed.
        let request = VoteRequest { vote, last_log_id, leadership_transfer_from: Some(self.vote()) };
        let _ = timeout(HISTORY_TIMEOUT, self.raft().vote(request)).await;
    }
}
