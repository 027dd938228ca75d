//! A full replica's confirmation that its files are synced up to a log index, and what that proves to a witness.
//!
//! A confirmation of another history says nothing about the witness's entries after the fork, of which it may have the
//! last copy (I19). So each one carries its lineage.

use crate::raft::context::ReplicaContext;
use crate::raft::form;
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
    /// The highest replica id in its membership, as of `index` or later.
    pub newest_member: u64,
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
        let position: LogId = form::decode(&position).ok()?;
        if context.history.fence().is_some() {
            return None;
        }
        let mut lineage = context.history.standing().lineage.since(applied.min(Some(index)));
        lineage.truncate_after(Some(index));
        let newest_member = context.applied_members().ok()?.1.into_keys().max()?;
        let is_same = lineage.last() == Some(position);
        is_same.then_some(Confirmation { replica: context.replica, newest_member, index, lineage })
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

    /// The index of the last applied membership, and its voters and learners with their nodes.
    pub fn applied_members(&self) -> io::Result<(u64, BTreeMap<u64, NodeId>)> {
        let Some(bytes) = self.state.membership() else { return Ok((0, BTreeMap::new())) };
        let stored: StoredMembership = form::decode(&bytes)?;
        let members = stored.membership().nodes().map(|(replica, member)| (*replica, member.node)).collect();
        Ok((stored.log_id().as_ref().map_or(0, |log_id| log_id.index), members))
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
        let confirmation = Confirmation { replica: 1, newest_member: 3, index: 4, lineage: log(&[1, 1, 1, 3, 3]) };
        assert_eq!(confirmation.index_in(&log(&[])), 4, "an empty replica");
        assert_eq!(confirmation.index_in(&log(&[1, 1])), 4, "a lagging one");
        assert_eq!(confirmation.index_in(&log(&[1, 1, 1, 3, 3, 3, 4])), 4);
        assert_eq!(confirmation.index_in(&log(&[1, 1, 1, 2])), 2, "entry 3 is only here");
        let lineage = Lineage::ending_with(confirmation.lineage.last().unwrap());
        assert_eq!(Confirmation { lineage, ..confirmation }.index_in(&log(&[1, 1])), 0, "nothing can be compared");
    }
}
