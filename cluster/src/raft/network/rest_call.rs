//! The calls of `Service::Rest`, which stand in for larger ones while nothing changes, and what they have to remember.

use crate::raft::network::pulse::Pulse;
use bytes::Bytes;
use model::NodeId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::{BTreeMap, BTreeSet};

/// The first half of a SHA-256.
pub type Fingerprint = [u8; 16];

/// A request.
#[derive(Debug, Serialize, Deserialize)]
pub enum RestCall {
    /// Answered with a [`Pulse`].
    Pulse(Pulse),
    /// Would the caller's last inquiry about several groups get the same testimonies now? Answered with a `bool`.
    Recheck(Fingerprint),
}

/// An encoded inquiry and its encoded testimonies.
#[derive(Clone)]
pub struct Exchange {
    pub inquiry: Bytes,
    pub testimonies: Bytes,
}

impl Exchange {
    pub fn fingerprint(&self) -> Fingerprint {
        let digest = Sha256::new().chain_update(&self.inquiry).chain_update(&self.testimonies).finalize();
        let mut fingerprint = Fingerprint::default();
        fingerprint.iter_mut().zip(digest.iter()).for_each(|(byte, hashed)| *byte = *hashed);
        fingerprint
    }
}

/// The last calls of `Service::History` about several groups. One entry per peer.
#[derive(Default)]
pub struct LastInquiries {
    pub sent: Mutex<BTreeMap<NodeId, Exchange>>,
    pub received: Mutex<BTreeMap<NodeId, Bytes>>,
}

impl LastInquiries {
    /// Forgets all nodes except `peers`.
    pub fn retain(&self, peers: &BTreeSet<NodeId>) {
        self.sent.lock().retain(|node, _| peers.contains(node));
        self.received.lock().retain(|node, _| peers.contains(node));
    }
}
