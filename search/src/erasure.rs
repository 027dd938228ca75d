//! Which segment is rewritten next, so that the text of its removed Emails leaves the disk.

use crate::Error;
use std::fs::{self, DirEntry, Metadata};
use std::io;
use std::path::Path;
use std::time::{Duration, SystemTime};
use tantivy::Index;
use tantivy::index::SegmentId;

/// Beside the segments. Its content is the label, and its modification time is on the same clock as theirs.
const PURGE_FILE: &str = "purged";
/// Some file systems keep whole seconds.
const FILE_TIME_STEP: Duration = Duration::from_secs(1);

/// A moment at which removed text had to leave the disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Purge {
    /// The caller's name for it.
    pub label: String,
    /// Only segments that were written before this time can have that text.
    pub before: SystemTime,
}

impl Purge {
    /// Not synced: a note that a crash has lost or cut has another label, and is written again.
    pub(crate) fn write(folder: &Path, label: &str) -> io::Result<Purge> {
        fs::write(folder.join(PURGE_FILE), label)?;
        Purge::read(folder)
    }

    pub(crate) fn read(folder: &Path) -> io::Result<Purge> {
        let path = folder.join(PURGE_FILE);
        Ok(Purge { label: fs::read_to_string(&path)?, before: fs::metadata(&path)?.modified()? + FILE_TIME_STEP })
    }
}

/// The oldest segment with deletions that was written before `time`, and takes less than `room` bytes.
pub fn oldest_to_erase(index: &Index, folder: &Path, time: SystemTime, room: u64) -> Result<Option<SegmentId>, Error> {
    let segments = index.searchable_segment_metas()?;
    let entries = fs::read_dir(folder)?.collect::<Result<Vec<_>, _>>()?;

    let due = segments.iter().filter(|segment| segment.has_deletes()).filter_map(|segment| {
        let files = files_of(segment.id(), &entries);
        let written = files.iter().filter_map(|file| file.modified().ok()).min()?;
        let bytes: u64 = files.iter().map(Metadata::len).sum();
        (written < time && bytes < room).then_some((written, segment.id()))
    });
    Ok(due.min().map(|(_, segment)| segment))
}

/// Without those that a merge has deleted since they were listed.
fn files_of(segment: SegmentId, entries: &[DirEntry]) -> Vec<Metadata> {
    let name = segment.uuid_string();
    let own = entries.iter().filter(|entry| entry.file_name().to_string_lossy().starts_with(&name));
    own.filter_map(|entry| entry.metadata().ok()).collect()
}
