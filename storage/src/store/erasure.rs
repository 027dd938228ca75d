//! Takes deleted rows out of the database's files after a purge, and remembers for which purges that is done.
//! Everything here blocks.

use super::Store;
use crate::disk::{read_small, replace_durably};
use crate::key;
use crate::limits::ERASURES_FILE_BYTES_MAX;
use model::{GroupId, codec};
use std::collections::BTreeMap;
use std::io;

const ERASURES_FILE: &str = "erased";

/// For each group, the index of its latest entry that has erased mail for good.
pub type Erasures = BTreeMap<GroupId, u64>;

impl Store {
    /// Takes purged log entries, with the small messages in them, out of the database's files, and the deleted rows of
    /// these groups.
    pub fn erase_deleted(&self, groups: &[GroupId]) -> io::Result<()> {
        let ranges = Vec::from_iter(groups.iter().map(|group| key::under(group.0.to_be_bytes().to_vec())));
        self.inner.core.rows.erase_deleted(&ranges)
    }

    /// Notes that the files have nothing left of what these entries have erased.
    pub fn record_erasures(&self, erasures: &Erasures) -> io::Result<()> {
        replace_durably(&*self.inner.core.disk, ERASURES_FILE, &codec::encode(erasures))
    }

    /// Empty if the record cannot be read, which only repeats the work.
    pub fn recorded_erasures(&self) -> Erasures {
        let bytes = read_small(&*self.inner.core.disk, ERASURES_FILE, ERASURES_FILE_BYTES_MAX).ok().flatten();
        bytes.and_then(|bytes| codec::decode(&bytes).ok()).unwrap_or_default()
    }
}
