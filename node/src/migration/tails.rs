//! What `import mbox` records for [`super::grown`]: the last message of each folder, in a file of the data directory
//! for each account and path. An import works without it, so a failure here is only a note.

use super::brought::short;
use super::grown::Tail;
use super::lock::ImportLock;
use super::report::Report;
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::state_file;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

const UNUSABLE: &str = "without this record, a last message that grows between two runs is kept in both forms";

/// See the module.
pub(super) struct Tails {
    data: PathBuf,
    name: String,
    by_folder: BTreeMap<String, Tail>,
    /// How often this run has met each folder of the source. A Takeout has a label's folder once for each file.
    passes: BTreeMap<String, u32>,
    /// The key of the folder that is being copied.
    current: String,
    has_failed: bool,
}

impl Tails {
    /// Those of the mbox store at `path`; empty before its first import into that account.
    pub fn read(lock: &ImportLock, path: &Path, report: &mut Report) -> Tails {
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        let hash = blake3::hash(format!("{}\n{}", lock.account, path.display()).as_bytes());
        let mut tails = Tails {
            data: lock.data.clone(),
            name: format!("mbox-import.{}.json", data_encoding::HEXLOWER.encode(&short(hash.as_bytes()))),
            by_folder: BTreeMap::new(),
            passes: BTreeMap::new(),
            current: String::new(),
            has_failed: false,
        };
        if let Err(error) = tails.load() {
            tails.note(&error, report);
        }
        tails
    }

    /// Begins a folder of the source that goes into the folder named `here`. Returns its recorded tail.
    pub fn enter(&mut self, levels: &[String], here: &str) -> Option<Tail> {
        let name = levels.join("/");
        let pass = self.passes.entry(name.clone()).or_default();
        *pass += 1;
        self.current = format!("{here:?} {pass} {name}");
        self.by_folder.get(&self.current).copied()
    }

    /// Saves the tail of the current folder.
    pub fn set(&mut self, tail: Tail, report: &mut Report) {
        if self.by_folder.insert(self.current.clone(), tail) != Some(tail)
            && let Err(error) = self.write()
        {
            self.note(&error, report);
        }
    }

    fn load(&mut self) -> io::Result<()> {
        if let Some(bytes) = state_file::read(&self.data, &self.name, IMPORT_FILE_BYTES_MAX)? {
            self.by_folder = serde_json::from_slice(bytes.as_slice())?;
        }
        Ok(())
    }

    fn write(&self) -> io::Result<()> {
        state_file::replace_durably(&self.data, &self.name, &serde_json::to_vec(&self.by_folder)?)
    }

    fn note(&mut self, error: &io::Error, report: &mut Report) {
        if !std::mem::replace(&mut self.has_failed, true) {
            report.note(self.data.join(&self.name).display().to_string(), format!("{error}; {UNUSABLE}"));
        }
    }
}
