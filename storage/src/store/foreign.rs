//! Finds files in the Maildir tree that no row names, because another program added or renamed them (I4).
//! They are only reported: one may be the only copy of a message.

use super::Store;
use crate::limits::FOREIGN_FILES_MAX;
use crate::state::{LocalRows, path_of};
use model::mailbox::maildir::message_of_file;
use model::{GroupId, Touch};
use std::io;

/// A search through the Maildir tree. Paths are relative to the data directory.
pub struct ForeignSearch {
    directories: Vec<String>,
    /// The shard of the previous file, which is tried first.
    shard: GroupId,
    /// At most [`FOREIGN_FILES_MAX`] files.
    pub found: Vec<String>,
}

impl Default for ForeignSearch {
    fn default() -> Self {
        ForeignSearch { directories: vec!["mail".to_owned()], shard: GroupId(1), found: Vec::new() }
    }
}

impl ForeignSearch {
    /// Searches the next directory; `false` when the search is finished. Blocks.
    pub fn step(&mut self, store: &Store) -> io::Result<bool> {
        let Some(directory) = self.directories.pop() else { return Ok(false) };
        match store.disk().visit_names(&directory, &mut |name| self.visit(store, format!("{directory}/{name}"))) {
            // The folder was renamed or deleted meanwhile.
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(true),
            Err(error) => Err(io::Error::new(error.kind(), format!("{directory}: {error}"))),
            Ok(()) => Ok(self.found.len() < FOREIGN_FILES_MAX),
        }
    }

    fn visit(&mut self, store: &Store, path: String) -> io::Result<()> {
        let core = &store.inner.core;
        if self.found.len() == FOREIGN_FILES_MAX || self.is_named(store, &path)? {
            return Ok(());
        }
        let Some(stat) = core.disk.stat(&path)? else { return Ok(()) };
        if stat.directory {
            self.directories.push(path);
            return Ok(());
        }
        // Apply creates a file before it writes its row.
        let _quiet = core.files.write();
        if !self.is_named(store, &path)? && core.disk.stat(&path)?.is_some() {
            self.found.push(path);
        }
        Ok(())
    }

    fn is_named(&mut self, store: &Store, path: &str) -> io::Result<bool> {
        let Some((account, folder, uid)) = path.rsplit('/').next().and_then(message_of_file) else { return Ok(false) };
        for shard in std::iter::once(self.shard).chain(GroupId::shards()) {
            // The generation matters only for derived records.
            let rows = LocalRows::new(&*store.inner.core.rows, shard, 0);
            if path_of(&rows, &Touch::Message(account, folder, uid))?.as_deref() == Some(path) {
                self.shard = shard;
                return Ok(true);
            }
        }
        Ok(false)
    }
}
