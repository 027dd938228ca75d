//! The Raft state of rows that come from a backup, which has neither terms nor memberships.

use crate::raft::codec;
use crate::raft::types::{LogId, Member, StoredMembership, TypeConfig};
use model::NodeId;
use openraft::Membership;
use openraft::alias::LeaderIdOf;
use openraft::vote::RaftLeaderId;
use std::io;
use storage::snapshot::Position;

/// The position of a snapshot at `index` in the first term, with `replica` as the only member.
pub fn position(node: NodeId, replica: u64, index: u64) -> io::Result<Position> {
    let log_id = LogId::new(LeaderIdOf::<TypeConfig>::new(1, replica).to_committed(), index);
    let members = std::collections::BTreeMap::from([(replica, Member { node, address: String::new() })]);
    let alone = Membership::new(vec![[replica].into()], members).map_err(io::Error::other)?;
    let membership = codec::encode(&StoredMembership::new(Some(log_id), alone));
    Ok(Position { index, position: codec::encode(&log_id), membership: Some(membership) })
}
