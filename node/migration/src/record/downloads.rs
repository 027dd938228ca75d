//! The hash of each message that was downloaded from a user of a server, in a file of the data directory. With it, a
//! rerun finds a message in the mailbox without downloading it. Size and date cannot do that: different messages may
//! share them, and Exchange only estimates sizes. The file says nothing about the mailbox, so it may be lost or stale.

use super::super::progress::print_line;
use super::super::source::Digest;
use node_server::limits::{IMPORT_FILE_BYTES_MAX, IMPORT_HASHES_SAVE_INTERVAL};
use node_server::state_file;
use std::collections::HashMap;
use std::io;
use std::path::PathBuf;
use std::time::Instant;

/// See the module. Saved when it is dropped.
pub struct Hashes {
    /// `None` if nothing is saved.
    data: Option<PathBuf>,
    name: String,
    by_id: HashMap<Digest, Digest>,
    unsaved_since: Option<Instant>,
}

impl Hashes {
    /// Those of earlier runs. `source` identifies the server and the user.
    pub fn read(data: Option<PathBuf>, source: Digest) -> Hashes {
        let name = format!("imap-import.{}", data_encoding::HEXLOWER.encode(&source));
        let mut hashes = Hashes { data, name, by_id: HashMap::new(), unsaved_since: None };
        if let Err(error) = hashes.load() {
            hashes.warn(&error);
        }
        hashes
    }

    /// The hash of the message with this id, if it was ever downloaded.
    pub fn get(&self, id: &Digest) -> Option<Digest> {
        self.by_id.get(id).copied()
    }

    /// Records a download.
    pub fn insert(&mut self, id: Digest, hash: Digest) {
        if self.by_id.insert(id, hash) != Some(hash)
            && self.unsaved_since.get_or_insert_with(Instant::now).elapsed() >= IMPORT_HASHES_SAVE_INTERVAL
        {
            self.save();
        }
    }

    /// Writes the file if anything is new. After a failure, the import continues without it.
    pub fn save(&mut self) {
        let (Some(_), Some(data)) = (self.unsaved_since.take(), &self.data) else { return };
        let bytes: Vec<u8> = self.by_id.iter().flat_map(|(id, hash)| id.iter().chain(hash)).copied().collect();
        if let Err(error) = state_file::replace_durably(data, &self.name, &bytes) {
            self.warn(&error);
            self.data = None;
        }
    }

    fn load(&mut self) -> io::Result<()> {
        let Some(data) = &self.data else { return Ok(()) };
        let Some(bytes) = state_file::read(data, &self.name, IMPORT_FILE_BYTES_MAX)? else { return Ok(()) };
        for entry in bytes.as_chunks::<{ 2 * size_of::<Digest>() }>().0 {
            if let (Some(id), Some(hash)) = (entry.first_chunk(), entry.last_chunk()) {
                self.by_id.insert(*id, *hash);
            }
        }
        Ok(())
    }

    fn warn(&self, error: &io::Error) {
        print_line(&format!("note: {}: {error}; without this file, a rerun downloads all messages", self.name));
    }
}

impl Drop for Hashes {
    fn drop(&mut self) {
        self.save();
    }
}
