//! The plan of a recovery, stored in place of the identity until it is finished: a node that finds it does not start,
//! and a repeated command carries out the stored plan, whatever it finds now.

use super::report::Report;
use crate::error::StartError;
use crate::raft::recover::Takeover;
use crate::replicas::identity::{self, Identity};
use model::{Entry, GroupId, codec};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use storage::Store;

/// A recovery that was planned and may have been started.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Marker {
    /// This node's identity after the recovery.
    pub after: Identity,
    /// Groups that start empty.
    pub erased: BTreeSet<GroupId>,
    /// How this node takes over each group.
    pub takeovers: BTreeMap<GroupId, Takeover>,
    /// The first entry of the directory after that.
    pub entry: Entry,
    /// The report at the time of the plan, without the accounts.
    pub report: Report,
}

impl Marker {
    /// The recovery in progress; `None` when there is none. Blocks.
    pub fn load(store: &Store) -> Result<Option<Self>, StartError> {
        let Some(bytes) = identity::read(store)? else { return Ok(None) };
        if bytes.first() != Some(&identity::FORMAT_OF_RECOVERY) {
            return Ok(None);
        }
        let marker = codec::decode_as(identity::FORMAT_OF_RECOVERY, &bytes).map_err(identity::damaged)?;
        Ok(Some(marker))
    }

    /// Stores it in place of the identity, durably. Blocks.
    pub fn save(&self, store: &Store) -> Result<(), StartError> {
        Ok(identity::write(store, &codec::encode_as(identity::FORMAT_OF_RECOVERY, self))?)
    }
}
