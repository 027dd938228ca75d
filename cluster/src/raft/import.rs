//! The Raft state of rows that come from a backup, which has neither terms nor memberships.

use crate::raft::form;
use crate::raft::types::{LeaderId, LogId, Member, Membership, StoredMembership};
use model::NodeId;
use openraft::vote::RaftLeaderId;
use std::io;
use storage::snapshot::Position;

/// The position of a snapshot at `index` in the first term, with `replica` as the only member.
pub fn position(node: NodeId, replica: u64, index: u64) -> io::Result<Position> {
    let log_id = LogId::new(LeaderId::new(1, replica).to_committed(), index);
    let members = std::collections::BTreeMap::from([(replica, Member { node, address: String::new() })]);
    let alone = Membership::new(vec![[replica].into()], members).map_err(io::Error::other)?;
    let membership = form::encode(&StoredMembership::new(Some(log_id), alone));
    Ok(Position { index, position: form::encode(&log_id), membership: Some(membership) })
}
