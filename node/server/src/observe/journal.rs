//! Segments of JSON lines on disk, in the order of their names: the milliseconds at which each was begun. The oldest go when there are too many
//! bytes or when they are too old.

use super::clock;
use model::UnixMillis;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

/// How much is kept.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    /// Bytes in all.
    pub bytes: u64,
    /// Bytes of a segment.
    pub segment_bytes: u64,
    /// A segment that was last written so long ago is deleted when another is begun.
    pub lifetime: Duration,
}

/// Writes them. Blocks.
pub struct Journal {
    folder: PathBuf,
    bounds: Bounds,
    segment: Option<(BufWriter<File>, u64)>,
}

impl Journal {
    /// Makes the folder when it is missing.
    ///
    /// # Errors
    /// As the system says.
    pub fn open(folder: &Path, bounds: Bounds) -> io::Result<Journal> {
        fs::create_dir_all(folder)?;
        Ok(Journal { folder: folder.to_owned(), bounds, segment: None })
    }

    /// Adds a line, which is on disk some time after [`Self::flush`].
    ///
    /// # Errors
    /// As the system says; the next line tries a new segment.
    pub fn write(&mut self, line: &str) -> io::Result<()> {
        let (mut file, size) = match self.segment.take() {
            Some(segment) if segment.1 < self.bounds.segment_bytes && !is_deleted(&segment.0) => segment,
            _ => (self.begin()?, 0),
        };
        file.write_all(line.as_bytes())?;
        file.write_all(b"\n")?;
        self.segment = Some((file, size + line.len() as u64 + 1));
        Ok(())
    }

    /// Hands everything to the system.
    ///
    /// # Errors
    /// As the system says.
    pub fn flush(&mut self) -> io::Result<()> {
        self.segment.as_mut().map_or(Ok(()), |(file, _)| file.flush())
    }

    fn begin(&self) -> io::Result<BufWriter<File>> {
        fs::create_dir_all(&self.folder)?;
        let lifetime_ms = self.bounds.lifetime.as_millis() as u64;
        let expired_before = clock::trusted_now().map_or(0, |now| now.saturating_sub(lifetime_ms));
        prune(&self.folder, self.bounds.bytes - self.bounds.segment_bytes, expired_before)?;
        let now = clock::now();
        let path = self.folder.join(format!("{now:013}.jsonl"));
        Ok(BufWriter::new(File::options().create(true).append(true).open(path)?))
    }
}

/// Operators may delete segments at any time. Asks the system only for the first line after a flush.
fn is_deleted(segment: &BufWriter<File>) -> bool {
    segment.buffer().is_empty() && segment.get_ref().metadata().is_ok_and(|file| file.nlink() == 0)
}

/// The segments, the oldest first; none when the folder was deleted.
///
/// # Errors
/// As the system says.
fn segments(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.map(|entry| entry.path())).collect::<io::Result<_>>()?;
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "jsonl"));
    paths.sort_unstable();
    Ok(paths)
}

/// Gives every line to `visit` until it returns false, the oldest first.
///
/// # Errors
/// As the system says.
pub fn lines(folder: &Path, mut visit: impl FnMut(String) -> bool) -> io::Result<()> {
    for path in segments(folder)? {
        let file = match File::open(path) {
            // Too old meanwhile.
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            file => file?,
        };
        let mut file = BufReader::new(file);
        let mut line = Vec::new();
        while file.read_until(b'\n', &mut line)? > 0 {
            let text = String::from_utf8_lossy(&line).trim_end().to_owned();
            if !visit(text) {
                return Ok(());
            }
            line.clear();
        }
    }
    Ok(())
}

/// Deletes the oldest segments until the rest has no more than `bytes` and is young enough.
fn prune(folder: &Path, bytes: u64, expired_before: UnixMillis) -> io::Result<()> {
    let mut kept = 0;
    for path in segments(folder)?.iter().rev() {
        let file = fs::metadata(path)?;
        kept += file.len();
        // The file's time is that of the system clock, which may have been behind.
        let modified = file.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64;
        let begun: UnixMillis = path.file_stem().and_then(|name| name.to_str()?.parse().ok()).unwrap_or(0);
        let is_old = modified.max(begun) < expired_before;
        if kept > bytes || is_old {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOUNDS: Bounds = Bounds { bytes: 100, segment_bytes: 50, lifetime: Duration::from_secs(3600) };

    #[test]
    fn the_oldest_segments_make_room() {
        let folder = tempfile::tempdir().unwrap();
        for name in ["1", "2", "3"] {
            fs::write(folder.path().join(format!("{name}.jsonl")), "12345").unwrap();
        }
        fs::write(folder.path().join("other"), "12345").unwrap();
        prune(folder.path(), 10, 0).unwrap();
        let left: Vec<_> =
            segments(folder.path()).unwrap().iter().map(|path| path.file_stem().unwrap().to_owned()).collect();
        assert_eq!(left, ["2", "3"]);
        assert!(folder.path().join("other").exists());
    }

    #[test]
    fn lines_are_there_after_a_flush_and_after_a_new_start() {
        let folder = tempfile::tempdir().unwrap();
        for line in ["one", "two"] {
            let mut journal = Journal::open(folder.path(), BOUNDS).unwrap();
            journal.write(line).unwrap();
            journal.flush().unwrap();
        }
        let text: String =
            segments(folder.path()).unwrap().iter().map(|path| fs::read_to_string(path).unwrap()).collect();
        assert_eq!(text, "one\ntwo\n");
    }
}
