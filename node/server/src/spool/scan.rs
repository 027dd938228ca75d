//! Lists the spool fairly among its users, and clears away what is no mail. No entry can make the listing fail.

use super::entry::{self, changed_at};
use super::envelope;
use super::place::Directory;
use crate::limits::spool::{PENDING_MAX, PENDING_PER_USER_MAX, REFUSED_AGE_MAX, UNFINISHED_AGE_MAX};
use std::collections::{BTreeMap, BinaryHeap};
use std::fs::{self, DirEntry, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::{Duration, SystemTime};

const REFUSED_PREFIX: &str = "refused-";

/// A file's ctime in seconds and nanoseconds, and its name.
type Arrival = (i64, i64, String);

/// The oldest files of each user.
#[derive(Default)]
pub(super) struct Oldest(BTreeMap<u32, BinaryHeap<Arrival>>);

impl Oldest {
    pub fn add(&mut self, uid: u32, arrival: Arrival) {
        let own = self.0.entry(uid).or_default();
        own.push(arrival);
        if own.len() > PENDING_PER_USER_MAX {
            own.pop();
        }
    }

    pub fn round_robin(self) -> Vec<String> {
        let mut ranked: Vec<(usize, Arrival)> =
            self.0.into_values().flat_map(|own| own.into_sorted_vec().into_iter().enumerate()).collect();
        ranked.sort();
        ranked.into_iter().take(PENDING_MAX).map(|(_, (.., name))| name).collect()
    }
}

pub(super) fn pending(directories: &[Directory], now: SystemTime) -> io::Result<Vec<String>> {
    let mut oldest = Oldest::default();
    for directory in directories {
        for found in fs::read_dir(&directory.path)? {
            let found = found?;
            let Some(metadata) = regular(&found) else { continue };
            let name = found.file_name().to_string_lossy().into_owned();
            if envelope::id_of(&name).is_some() {
                oldest.add(metadata.uid(), (metadata.ctime(), metadata.ctime_nsec(), name));
            } else if is_stale(&found.path(), &name, &metadata, now) && fs::remove_file(found.path()).is_ok() {
                tracing::info!(uid = metadata.uid(), "stale file deleted from the sendmail spool");
            }
        }
    }
    Ok(oldest.round_robin())
}

/// Deletes anything else. A directory that has content stays: it is not entered.
fn regular(found: &DirEntry) -> Option<Metadata> {
    let kind = found.file_type().ok()?;
    if kind.is_file() {
        return found.metadata().ok();
    }
    let removed = if kind.is_dir() { fs::remove_dir(found.path()) } else { fs::remove_file(found.path()) };
    if removed.is_ok() {
        tracing::warn!("entry deleted from the sendmail spool: not a regular file");
    }
    None
}

fn is_stale(path: &Path, name: &str, metadata: &Metadata, now: SystemTime) -> bool {
    let changed = SystemTime::UNIX_EPOCH + Duration::from_millis(changed_at(metadata));
    let age_max = if name.starts_with(REFUSED_PREFIX) { REFUSED_AGE_MAX } else { UNFINISHED_AGE_MAX };
    let is_being_written = || entry::open_plain(path).is_ok_and(|file| file.try_lock_shared().is_err());
    now.duration_since(changed).is_ok_and(|age| age > age_max) && !is_being_written()
}

/// The new name is random, so that the owner cannot block it.
pub(super) fn set_aside(path: &Path, reason: &str) {
    let uid = path.symlink_metadata().ok().map(|found| found.uid());
    let moved = envelope::random_name().and_then(|name| {
        let aside = path.with_file_name(format!("{REFUSED_PREFIX}{name}"));
        fs::rename(path, &aside).map(|()| aside)
    });
    match moved {
        Ok(aside) => tracing::warn!(uid, reason, was = %path.display(), now = %aside.display(), "spool file refused"),
        Err(error) => tracing::warn!(uid, reason, file = %path.display(), %error, "spool file refused, cannot move it"),
    }
}
