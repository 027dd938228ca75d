//! What each aliases file of this machine has made, kept in the data directory. Without the record, the addresses
//! that agree with the file count as its own.

use node_server::state_file;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

const FILE_NAME: &str = "newaliases.json";

/// What an address does. Targets are normalised and sorted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum State {
    Alias(Vec<String>),
    Forward {
        targets: Vec<String>,
        keeps_copy: bool,
    },
    Discard,
    /// A route leads elsewhere. No aliases file makes that.
    Routed,
}

impl State {
    pub fn targets(&self) -> &[String] {
        match self {
            State::Alias(targets) | State::Forward { targets, .. } => targets,
            State::Discard | State::Routed => &[],
        }
    }
}

/// The addresses that one file has made.
#[derive(Debug)]
pub struct Record {
    data: PathBuf,
    pub(super) source: String,
    /// Nothing was stored, and nothing has been adopted yet.
    pub(super) is_missing: bool,
    others: BTreeMap<String, BTreeMap<String, State>>,
    pub(super) made: BTreeMap<String, State>,
}

impl Record {
    /// The record of the file `source`.
    ///
    /// # Errors
    /// When it exists and cannot be read.
    pub fn load(data: &Path, source: &Path) -> io::Result<Record> {
        let path = data.join(FILE_NAME);
        let about = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", path.display()));
        let mut others: BTreeMap<String, BTreeMap<String, State>> = match std::fs::read(&path) {
            Ok(bytes) => serde_json::from_slice(&bytes).map_err(|error| about(error.into()))?,
            Err(error) if error.kind() == io::ErrorKind::NotFound => BTreeMap::new(),
            Err(error) => return Err(about(error)),
        };
        let source = source.canonicalize()?.to_string_lossy().into_owned();
        let made = others.remove(&source);
        Ok(Record { data: data.to_owned(), source, is_missing: made.is_none(), others, made: made.unwrap_or_default() })
    }

    /// Replaces the stored record. It belongs to the node's user, also when root writes it.
    ///
    /// # Errors
    /// As the system says.
    pub fn save(mut self) -> io::Result<()> {
        if self.is_missing {
            return Ok(());
        }
        self.others.insert(self.source, self.made);
        state_file::replace_durably(&self.data, FILE_NAME, &serde_json::to_vec(&self.others)?)
    }
}
