//! The checksums of a replica's rows at the entries that asked for one. They are computed beside apply, from a view
//! that is taken right after the entry, and kept in memory only.

use crate::limits::CHECKSUMS_KEPT_MAX;
use crate::runtime::{blocking, spawn};
use model::OperationId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::sync::{Arc, OnceLock};
use storage::ReadView;

/// What a replica knows about the checksum that an operation asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Checksum {
    /// It has not applied the entry since it started.
    NotApplied,
    /// It is reading its rows.
    Computing,
    /// It cannot read its rows, or cannot be asked.
    Unavailable,
    /// The entry's index and the hash of the rows. A retried operation is in the log at several indexes.
    Done(u64, [u8; 32]),
}

/// The latest checksums of one replica.
#[derive(Default)]
pub struct Checksums {
    latest: Mutex<VecDeque<(OperationId, Arc<OnceLock<Checksum>>)>>,
    /// One computation at a time.
    computing: Arc<tokio::sync::Mutex<()>>,
}

impl Checksums {
    /// Starts to hash `rows`, which end with the entry of `operation` at `index`.
    pub fn compute(&self, operation: OperationId, index: u64, rows: ReadView) {
        if self.get(operation) != Checksum::NotApplied {
            return;
        }
        let (result, computing) = (Arc::new(OnceLock::new()), self.computing.clone());
        let wanted = Arc::downgrade(&result);
        let mut latest = self.latest.lock();
        latest.push_front((operation, result));
        latest.truncate(CHECKSUMS_KEPT_MAX);
        spawn(async move {
            let _alone = computing.lock().await;
            let Some(result) = wanted.upgrade() else { return };
            let hash = blocking(move || rows.checksum().ok()).await.ok().flatten();
            result.get_or_init(|| hash.map_or(Checksum::Unavailable, |hash| Checksum::Done(index, hash)));
        });
    }

    /// The checksum that `operation` asked for.
    pub fn get(&self, operation: OperationId) -> Checksum {
        let latest = self.latest.lock();
        let found = latest.iter().find(|(known, _)| *known == operation);
        found.map_or(Checksum::NotApplied, |(_, result)| result.get().copied().unwrap_or(Checksum::Computing))
    }
}
