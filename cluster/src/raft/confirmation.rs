//! A full replica's confirmation that its files are synced up to a log index, and what that proves to a witness.
//!
//! A confirmation of another history says nothing about the witness's entries after the fork, of which it may have the
//! last copy (I19). So each one carries its lineage.

use crate::raft::codec;
use crate::raft::context::ReplicaContext;
use crate::raft::history::Lineage;
use crate::raft::replica::Replica;
use crate::raft::types::{LogId, StoredMembership};
use model::NodeId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io;

/// A full replica has applied the entries up to an index, and synced their files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmation {
    /// The id of the replica.
    pub replica: u64,
    index: u64,
    /// Ends with `index`.
    lineage: Lineage,
}

impl Confirmation {
    /// The last index that it confirms for a log with the lineage `own`. Index 0 names no body.
    fn index_in(&self, own: &Lineage) -> u64 {
        let Some(last) = own.end.checked_sub(1) else { return self.index };
        let common = last.min(self.index);
        match own.fork(&self.lineage) {
            Some(fork) if fork.is_exact => fork.index.saturating_sub(1),
            None if own.id_at(common).is_some() && self.lineage.id_at(common).is_some() => self.index,
            Some(_) | None => 0,
        }
    }
}

impl Replica {
    /// For a witness that has applied up to `applied`; `None` while the files here cannot be relied on.
    pub fn confirm(&self, applied: Option<u64>) -> Option<Confirmation> {
        let context = self.context();
        let _alone = context.installing.try_lock().ok()?;
        let (index, position) = context.state.confirmable()?;
        let position: LogId = codec::decode(&position).ok()?;
        if context.history.fence().is_some() {
            return None;
        }
        let mut lineage = context.history.standing().lineage.since(applied.min(Some(index)));
        lineage.truncate_after(Some(index));
        (lineage.last() == Some(position)).then_some(Confirmation { replica: context.replica, index, lineage })
    }
}

impl ReplicaContext {
    /// The term of its last vote.
    pub fn term(&self) -> Option<u64> {
        self.history.standing().vote.map(|vote| vote.term)
    }

    /// The index up to which `confirmation` holds for the log here. It may be after the last entry.
    pub fn confirmed_index(&self, confirmation: &Confirmation) -> u64 {
        confirmation.index_in(&self.history.standing().lineage)
    }

    /// The voters of the last applied membership with their nodes; of both sets during a change.
    pub fn applied_voters(&self) -> io::Result<BTreeMap<u64, NodeId>> {
        let Some(bytes) = self.state.membership() else { return Ok(BTreeMap::new()) };
        let stored: StoredMembership = codec::decode(&bytes)?;
        let membership = stored.membership();
        Ok(membership.voter_ids().filter_map(|voter| Some((voter, membership.get_node(&voter)?.node))).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::types::{LeaderId, LogEntry};
    use openraft::EntryPayload;
    use openraft::vote::RaftLeaderId;

    /// A log with one entry for each of `terms`.
    fn log(terms: &[u64]) -> Lineage {
        let mut lineage = Lineage::default();
        for (index, term) in (0..).zip(terms) {
            let log_id = LogId::new(LeaderId::new(*term, 1), index);
            lineage.append(&LogEntry { log_id, payload: EntryPayload::Blank });
        }
        lineage
    }

    #[test]
    fn a_confirmation_counts_only_as_far_as_the_histories_agree() {
        let confirmation = Confirmation { replica: 1, index: 4, lineage: log(&[1, 1, 1, 3, 3]) };
        assert_eq!(confirmation.index_in(&log(&[])), 4, "an empty replica");
        assert_eq!(confirmation.index_in(&log(&[1, 1])), 4, "a lagging one");
        assert_eq!(confirmation.index_in(&log(&[1, 1, 1, 3, 3, 3, 4])), 4);
        assert_eq!(confirmation.index_in(&log(&[1, 1, 1, 2])), 2, "entry 3 is only here");
        let lineage = Lineage::ending_with(confirmation.lineage.last().unwrap());
        assert_eq!(Confirmation { lineage, ..confirmation }.index_in(&log(&[1, 1])), 0, "nothing can be compared");
    }
}
