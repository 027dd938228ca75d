//! Names what the directory has and the mailbox no longer has there. It is never removed: it may be the only copy.

use super::super::folder_list::FolderList;
use super::super::report::Report;
use node_server::admin::some_of;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

/// The names of the files in a folder of a Maildir; none for any other path.
pub fn messages_in(folder: &Path) -> impl Iterator<Item = String> + use<> {
    ["cur", "new"].map(|part| folder.join(part)).into_iter().flat_map(|part| names_in(&part))
}

/// The names in a directory; none if it cannot be read.
pub fn names_in(directory: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries.map(|entry| entry.file_name().to_string_lossy().into_owned())
}

/// Reports the files of a folder that are none of its messages.
pub fn messages(folder: &str, mut files: Vec<String>, report: &mut Report) {
    if !files.is_empty() {
        files.sort_unstable();
        report.surplus += files.len() as u64;
        let text = format!("the directory has {} more than the mailbox has there: {}", files.len(), some_of(&files));
        report.note(folder, text);
    }
}

/// Reports the folders of earlier exports that are not among the `written` paths.
pub fn folders(directory: &Path, list: &FolderList, written: &BTreeSet<String>, report: &mut Report) {
    let unlisted = names_in(directory).filter(|name| name.starts_with('.') || name.ends_with(".mbox"));
    let all: BTreeSet<String> = list.keys().cloned().chain(unlisted).collect();
    for path in all.difference(written) {
        let (folder, place) = (list.get(path).unwrap_or(path), directory.join(path));
        if path.ends_with(".mbox") && place.metadata().is_ok_and(|file| file.is_file() && file.len() > 0) {
            report.surplus += 1;
            report.note(folder, format!("{path} is not part of this export"));
        } else {
            messages(folder, messages_in(&place).collect(), report);
        }
    }
}
