//! The last synced sequence number, in a file beside RocksDB's. RocksDB takes a truncated or deleted write-ahead log for
//! the torn end of a crash, and would forget acknowledged entries in silence.
//!
//! The file is written after each sync and is not synced itself, so it may be behind but never ahead.

use super::DAMAGED;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

/// `None` when a full disk kept the file from being created.
pub struct Watermark(Option<File>);

impl Watermark {
    /// `InvalidData` when the database in `directory`, which was opened at `sequence`, had synced more.
    pub fn check(directory: &Path, sequence: u64) -> io::Result<Watermark> {
        let file = File::options().read(true).write(true).create(true).truncate(false).open(directory.join("SYNCED"));
        let (file, mut stored) = (file.ok(), [[0; 8]; 2]);
        let is_read = file.as_ref().is_some_and(|file| file.read_exact_at(stored.as_flattened_mut(), 0).is_ok());
        let [synced, complement] = stored.map(u64::from_le_bytes);
        if is_read && synced == !complement && synced > sequence {
            let lost = format!("{DAMAGED}: its write-ahead log has lost its last {} changes", synced - sequence);
            return Err(io::Error::new(io::ErrorKind::InvalidData, lost));
        }
        Ok(Watermark(file))
    }

    pub fn raise(&self, synced: u64) {
        if let Some(file) = &self.0 {
            // After an error the mark is behind, which is safe.
            let _ = file.write_all_at([synced, !synced].map(u64::to_le_bytes).as_flattened(), 0);
        }
    }
}
