//! What earlier runs have imported, so that a rerun does not bring back what the operator has removed since.

use super::super::change::Change;
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::text_file;
use rustix::fs::{Mode, OFlags};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::Path;

/// In the data directory: a JSON array of [`Change::key`]s.
const NAME: &str = "postfix-import.json";

pub(super) struct Ledger {
    keys: BTreeSet<String>,
    is_changed: bool,
}

impl Ledger {
    pub fn read(data: &Path) -> io::Result<Ledger> {
        let path = data.join(NAME);
        let read = || -> io::Result<BTreeSet<String>> {
            // root reads in a directory of the node's user.
            let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
            let file = File::from(rustix::fs::open(&path, flags, Mode::empty())?);
            Ok(serde_json::from_slice(&text_file::bytes(file, IMPORT_FILE_BYTES_MAX)?)?)
        };
        match read() {
            Ok(keys) => Ok(Ledger { keys, is_changed: false }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                Ok(Ledger { keys: BTreeSet::new(), is_changed: false })
            }
            Err(error) => Err(io::Error::new(error.kind(), format!("{}: {error}", path.display()))),
        }
    }

    pub fn has(&self, change: &Change) -> bool {
        self.keys.contains(&change.key())
    }

    /// Mail is not listed: each run copies what is new.
    pub fn add(&mut self, change: &Change) {
        self.is_changed |= !matches!(change, Change::Mail { .. }) && self.keys.insert(change.key());
    }

    pub fn save(&mut self, data: &Path) -> io::Result<()> {
        if !std::mem::take(&mut self.is_changed) {
            return Ok(());
        }
        let (mut file, owner) = (tempfile::NamedTempFile::new_in(data)?, data.metadata()?);
        file.write_all(&serde_json::to_vec_pretty(&self.keys)?)?;
        if rustix::process::geteuid().is_root() {
            fchown(file.as_file(), Some(owner.uid()), Some(owner.gid()))?;
        }
        file.persist(data.join(NAME)).map(drop).map_err(|error| error.error)
    }
}
