//! Lists the spool fairly among its users, and clears away what is no mail. No entry can make the listing fail.

use super::entry::{self, changed_at};
use super::envelope;
use super::name::{self, Name};
use super::place::{self, Directory};
use crate::limits::spool::{PENDING_MAX, PENDING_PER_USER_MAX, UNFINISHED_AGE_MAX};
use model::UnixMillis;
use std::collections::{BTreeMap, BinaryHeap};
use std::fs::{self, DirEntry, Metadata};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

/// When a file was spooled, in seconds and nanoseconds, and its name.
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

pub(super) fn pending(directories: &[Directory], trusted_now: Option<UnixMillis>) -> io::Result<Vec<String>> {
    let mut oldest = Oldest::default();
    for directory in directories {
        for found in fs::read_dir(&directory.path)? {
            let found = found?;
            let name = found.file_name().to_string_lossy().into_owned();
            if name == place::STATE_NAME {
                continue;
            }
            let Some(metadata) = regular(&found) else { continue };
            if let Some(parsed) = Name::parse(&name) {
                let (seconds, nanoseconds) = match parsed.progress.map(|it| Duration::from_millis(it.spooled_at)) {
                    Some(at) => (i64::try_from(at.as_secs()).unwrap_or(i64::MAX), i64::from(at.subsec_nanos())),
                    None => (metadata.ctime(), metadata.ctime_nsec()),
                };
                oldest.add(metadata.uid(), (seconds, nanoseconds, name));
            } else if let Some(now) = trusted_now
                && !name::is_held(&name)
            {
                sweep(&found.path(), &metadata, now);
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

/// Deletes a file that is no mail once it is stale.
fn sweep(path: &Path, metadata: &Metadata, now: UnixMillis) {
    let is_being_written = || entry::open_plain(path).is_ok_and(|file| file.try_lock_shared().is_err());
    let is_stale =
        Duration::from_millis(now.abs_diff(changed_at(metadata))) > UNFINISHED_AGE_MAX && !is_being_written();
    if is_stale && fs::remove_file(path).is_ok() {
        tracing::info!(uid = metadata.uid(), "stale file deleted from the sendmail spool");
    }
}

/// The file may be mail whose owner, group or mode has changed, so it keeps its name inside the new one.
pub(super) fn set_aside(path: &Path, name: Name, reason: &str) {
    let uid = path.symlink_metadata().ok().map(|found| found.uid());
    // Random, so that the owner cannot block it.
    let moved = envelope::random_name().and_then(|random| {
        let aside = path.with_file_name(name.refused(&random));
        fs::rename(path, &aside).map(|()| aside)
    });
    match moved {
        Ok(aside) => tracing::warn!(uid, reason, was = %path.display(), now = %aside.display(), "spool file refused"),
        Err(error) => tracing::warn!(uid, reason, file = %path.display(), %error, "spool file refused, cannot move it"),
    }
}
