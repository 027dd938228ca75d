//! The file in which an export records the name of each folder by its path, since a path cannot hold every name.

use model::mailbox::name::SEPARATOR;
use node_server::limits::FOLDER_LIST_BYTES_MAX;
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::path::{Component, Path};

/// Its name in the directory of the export.
pub const FOLDER_LIST: &str = "mailnode-folders.json";
/// The file that says whose export it is.
pub const MARK: &str = "mailnode-account.json";
/// The directory of an export that has its scripts, contacts, identities and calendars.
pub const PERSONAL: &str = "mailnode-personal";

/// Full names by relative path. The inbox of a Maildir has the empty path.
pub type FolderList = BTreeMap<String, String>;

pub fn read(file: impl Read) -> io::Result<FolderList> {
    let invalid = |reason: String| io::Error::other(format!("{FOLDER_LIST} is invalid: {reason}"));
    let mut bytes = Vec::new();
    if file.take(FOLDER_LIST_BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 > FOLDER_LIST_BYTES_MAX {
        return Err(invalid(format!("it is larger than {FOLDER_LIST_BYTES_MAX} bytes")));
    }
    let text = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(&bytes);
    let list: FolderList = serde_json::from_slice(text).map_err(|error| invalid(error.to_string()))?;
    let leaves = |path: &&String| Path::new(path).components().any(|it| !matches!(it, Component::Normal(_)));
    match list.keys().find(leaves) {
        Some(path) => Err(invalid(format!("{path:?} is not a path within the export"))),
        None => Ok(list),
    }
}

/// Reads a list that may be missing.
pub fn read_if_present(file: io::Result<impl Read>) -> io::Result<FolderList> {
    match file {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(FolderList::new()),
        file => read(file?),
    }
}

pub fn write(directory: &Path, list: &FolderList) -> io::Result<()> {
    let part = directory.join(format!("{FOLDER_LIST}.part"));
    std::fs::write(&part, serde_json::to_string_pretty(list)? + "\n")?;
    std::fs::rename(part, directory.join(FOLDER_LIST))
}

pub fn levels(name: &str) -> Vec<String> {
    name.split(SEPARATOR).map(str::to_owned).collect()
}
