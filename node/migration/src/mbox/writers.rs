//! Keeps an import from reading a file that is being written. It waits for the locks of mail programs, and for a file
//! with an incomplete end to become quiet: Thunderbird, `cp` and downloads take no lock.

use super::files::{Content, Kind, MailFile};
use super::reader::Reader;
use node_server::limits::{MBOX_LOCK_STALE, MBOX_QUIET, MBOX_WAIT_INTERVAL, MBOX_WAIT_MAX};
use protocols_base::mbox::Dialect;
use rustix::fs::{FlockOperation, fcntl_lock, flock};
use rustix::io::Errno;
use std::fs::{File, Metadata};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::Duration;

const BUSY: &str = "the file is locked or still being written, so nothing of it was imported; run the import again \
                    when the other program has finished";

#[expect(clippy::disallowed_methods, reason = "polls another program's file, on the command line's own thread")]
pub fn sleep(duration: Duration) {
    std::thread::sleep(duration);
}

/// Gives the file the size and time that it has once no writer is at work. Only `pause` lets time pass.
///
/// # Errors
/// When that takes longer than [`MBOX_WAIT_MAX`].
pub fn wait(file: &mut MailFile, dialect: Option<Dialect>, pause: &mut dyn FnMut(Duration)) -> io::Result<()> {
    let Content::Disk { path, .. } = &file.content else { return Ok(()) };
    let (path, mut earlier, mut was_locked) = (path.clone(), None, false);
    let (mut waited, mut changed_at) = (Duration::ZERO, Duration::ZERO);
    loop {
        let (opened, _) = file.open()?;
        // Before the size, so that a writer that has unlocked meanwhile is included.
        let is_free = !is_locked(&opened, &path);
        let now = opened.metadata()?;
        // Ends the shared locks.
        drop(opened);
        let state = (now.len(), now.modified()?);
        if earlier.replace(state) != Some(state) {
            changed_at = waited;
        }
        if let Content::Disk { size, modified, .. } = &mut file.content {
            (*size, *modified) = (state.0, Some(state.1));
        }
        // The file's time may be ahead of this machine's clock.
        let is_quiet = age(&now).max(waited - changed_at) >= MBOX_QUIET;
        // A writer without a lock that was seen at work may pause at any empty line.
        let may_be_done = waited.is_zero() || was_locked;
        if is_free && (is_quiet || (may_be_done && looks_complete(file, dialect).unwrap_or(false))) {
            return Ok(());
        }
        if waited >= MBOX_WAIT_MAX {
            return Err(io::Error::new(io::ErrorKind::ResourceBusy, BUSY));
        }
        was_locked = !is_free;
        pause(MBOX_WAIT_INTERVAL);
        waited += MBOX_WAIT_INTERVAL;
    }
}

fn looks_complete(file: &MailFile, dialect: Option<Dialect>) -> io::Result<bool> {
    let (opened, range) = file.open()?;
    if range.is_empty() {
        return Ok(true);
    }
    if file.kind == Kind::Message {
        let mut last = [0];
        return opened.read_exact_at(&mut last, range.end - 1).map(|()| last == *b"\n");
    }
    if !ends_with_empty_line(&opened, range.end)? {
        return Ok(false);
    }
    let mut reader = Reader::open(file, dialect)?;
    while reader.next_entry()?.is_some() {}
    Ok(reader.overlong().is_none())
}

/// By `fcntl`, `flock` or a `.lock` file. The shared locks that this takes end when the file is closed.
pub fn is_locked(file: &File, path: &Path) -> bool {
    let shared = FlockOperation::NonBlockingLockShared;
    let tried = [fcntl_lock(file, shared), flock(file, shared)];
    tried.iter().any(|tried| matches!(tried, Err(Errno::AGAIN | Errno::ACCESS)))
        || dot_lock(path).is_some_and(|lock| age(&lock) < MBOX_LOCK_STALE)
}

pub fn dot_lock(path: &Path) -> Option<Metadata> {
    let mut lock = path.as_os_str().to_owned();
    lock.push(".lock");
    Path::new(&lock).symlink_metadata().ok()
}

pub fn age(metadata: &Metadata) -> Duration {
    metadata.modified().ok().and_then(|time| time.elapsed().ok()).unwrap_or_default()
}

pub fn starts_message(file: &File, offset: u64) -> bool {
    let mut start = [0; 5];
    file.read_exact_at(&mut start, offset).is_ok() && start == *b"From "
}

pub fn ends_with_empty_line(file: &File, size: u64) -> io::Result<bool> {
    let mut end = [0; 3];
    let Some(offset) = size.checked_sub(3) else { return Ok(false) };
    file.read_exact_at(&mut end, offset)?;
    Ok(matches!(end, [_, b'\n', b'\n'] | [b'\n', b'\r', b'\n']))
}

#[cfg(test)]
mod tests {
    use super::super::super::{MboxSource, Report, Source};
    use super::*;
    use std::fs;
    use std::time::SystemTime;

    const WHOLE: &str = "From a Thu Jan  1 00:00:00 2026\nSubject: a\n\ntext\n\n";

    /// With a time ahead of the clock, so that only pauses make the file quiet.
    fn write(path: &Path, text: &str) {
        fs::write(path, text).unwrap();
        File::open(path).unwrap().set_modified(SystemTime::now() + MBOX_LOCK_STALE).unwrap();
    }

    /// The bytes that are read, unless the file is refused. `writer` runs in each pause.
    fn size_after(path: &Path, mut writer: impl FnMut()) -> Option<usize> {
        let mut file = super::super::files::list(path, None, &mut Report::default()).unwrap().remove(0);
        wait(&mut file, None, &mut |_| writer()).ok()?;
        Some(file.open().unwrap().1.end as usize)
    }

    #[test]
    fn an_incomplete_end_waits_for_its_writer_and_is_read_once_it_is_quiet() {
        let top = tempfile::tempdir().unwrap();
        let path = top.path().join("ann");
        let body = WHOLE.repeat(2);
        let text = format!("From a Thu Jan  1 00:00:00 2026\nSubject: b\nContent-Length: {}\n\n{body}\n", body.len());
        for cut in 1..text.len() - 1 {
            write(&path, &text[..cut]);
            assert_eq!(size_after(&path, || {}), Some(cut));
            let mut rest = Some(&text);
            let finish = || rest.take().into_iter().for_each(|text| write(&path, text));
            assert_eq!(size_after(&path, finish), Some(text.len()), "{cut}");
        }
        write(&path, &text);
        assert_eq!(size_after(&path, || panic!("a complete file has waited")), Some(text.len()));
    }

    #[test]
    fn a_file_that_stays_locked_or_keeps_growing_is_refused() {
        let top = tempfile::tempdir().unwrap();
        let (path, lock) = (top.path().join("ann"), top.path().join("ann.lock"));
        write(&path, WHOLE);
        let writer = File::open(&path).unwrap();
        flock(&writer, FlockOperation::LockExclusive).unwrap();
        assert_eq!(size_after(&path, || {}), None);
        assert_eq!(size_after(&path, || flock(&writer, FlockOperation::Unlock).unwrap()), Some(WHOLE.len()));
        fs::write(&lock, "").unwrap();
        assert_eq!(size_after(&path, || {}), None);
        fs::remove_file(&lock).unwrap();
        let mut text = format!("{WHOLE}more");
        write(&path, &text);
        let grow = || {
            text.push_str("more\n\n");
            write(&path, &text);
        };
        assert_eq!(size_after(&path, grow), None);
    }

    #[test]
    fn a_file_may_change_while_it_is_read_only_by_further_messages() {
        let top = tempfile::tempdir().unwrap();
        let path = top.path().join("ann");
        for (later, is_read) in
            [(WHOLE.repeat(2), true), (format!("{WHOLE}more\n\n"), false), (WHOLE.replace("text", "next"), false)]
        {
            write(&path, WHOLE);
            let mut source = MboxSource::open(&path, None, None).unwrap();
            source.folders(&mut Report::default()).unwrap();
            fs::write(&path, later).unwrap();
            assert_eq!(source.items(0, &mut Report::default()).is_ok(), is_read);
        }
    }
}
