//! Which segment is rewritten next, so that the text of its removed Emails leaves the disk.

use crate::Error;
use std::fs::{self, DirEntry, Metadata};
use std::path::Path;
use std::time::SystemTime;
use tantivy::Index;
use tantivy::index::SegmentId;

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
