//! The progress and findings of this node's scrub, in memory and in the file `cluster/scrub`.

use crate::files::{FileError, Files};
use model::{GroupId, UnixMillis, codec};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storage::Store;
use tokio::sync::Notify;

const FILE: &str = "scrub";

/// The running or last scrub of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScrubProgress {
    /// When it started; before the first one, when the schedule did.
    pub started_at: UnixMillis,
    /// When the last one ended.
    pub finished_at: Option<UnixMillis>,
    /// The group and key at which it continues; `None` when it is not running.
    pub position: Option<(GroupId, Vec<u8>)>,
    /// Whether an operator waits for it, so that it is not paced.
    pub is_requested: bool,
    /// Groups that are finished.
    pub groups_done: u32,
    /// Messages whose body was checked.
    pub messages: u64,
    /// Bytes of bodies that were read.
    pub bytes: u64,
    /// Bodies that were restored.
    pub repaired: u64,
    /// The groups that were not found sound when they were last scrubbed.
    pub findings: BTreeMap<GroupId, Finding>,
}

/// What the scrub found about a replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Finding {
    /// The check could not be completed, for this reason.
    Unchecked(String),
    /// Its rows differed from the majority's, and it was given up for a new replica.
    Replaced,
    /// Its rows differ from the majority's, and it could not be replaced while the node runs.
    Outvoted,
    /// Its rows differ from another replica's, and no majority agrees.
    Disputed,
}

/// Shared by the scrub and those who ask about it.
#[derive(Default)]
pub struct ScrubState {
    pub progress: Mutex<ScrubProgress>,
    /// Whether a requested scrub has yet to start.
    pub is_pending: Mutex<bool>,
    pub requested: Notify,
    /// The Maildir files without a row that the last scrub of this process found.
    pub foreign_files: Mutex<Vec<String>>,
}

impl ScrubProgress {
    /// The saved progress; `None` without a readable file (I13). Blocks.
    pub(crate) fn load(store: &Store) -> Option<Self> {
        codec::decode(&Files::open(store.disk()).ok()?.read(FILE).ok()??).ok()
    }

    /// Blocks.
    pub(crate) fn save(&self, files: &Files) -> Result<(), FileError> {
        files.write(FILE, &codec::encode(self))
    }

    /// The replicas whose rows are known to differ from another's.
    pub fn diverged(&self) -> usize {
        self.findings.values().filter(|finding| matches!(finding, Finding::Outvoted | Finding::Disputed)).count()
    }
}
