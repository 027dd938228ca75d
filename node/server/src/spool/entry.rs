//! Reads one spool file without trusting it: all checks are made on the open descriptor, and the message is copied,
//! because its owner can still write to it.

use super::envelope::{self, Envelope, FILE_MODE};
use super::name::{Name, Progress};
use super::place::Directory;
use super::{Handle, Spooled, Waiting};
use crate::limits::spool::{ENVELOPE_BYTES_MAX, PIECE_BYTES_MAX};
use mail_core::limits::MESSAGE_BYTES_MAX;
use mail_core::units::size_text;
use model::UnixMillis;
use rustix::fs::{Mode, OFlags};
use rustix::io::Errno;
use std::fs::{File, Metadata};
use std::io::{self, BufRead, BufReader, Read, Seek, Write};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// Why a name gives no message.
#[derive(Debug, thiserror::Error)]
pub(super) enum Unusable {
    #[error("the file is gone")]
    Gone,
    /// The file is at fault.
    #[error("{0}")]
    Refused(String),
    /// This machine is.
    #[error(transparent)]
    System(#[from] io::Error),
}

/// A genuine file, read up to its message.
pub(super) struct Entry {
    id: [u8; 16],
    uid: u32,
    file: Handle,
    waiting: Waiting,
    message: BufReader<File>,
}

impl Entry {
    pub fn open(directory: &Directory, name: &str) -> Result<Entry, Unusable> {
        let doubtful = Name::parse_doubtful(name);
        let parsed = doubtful.or_else(|| Name::parse(name)).ok_or_else(|| refused("not the name of a message"))?;
        let file = open_plain(&directory.path.join(name))?;
        let found = file.metadata()?;
        if found.nlink() == 0 {
            return Err(Unusable::Gone);
        }
        if !found.is_file() || found.nlink() != 1 {
            return Err(refused("not a regular file with one link"));
        }
        if directory.is_shared && (found.mode() & 0o7777 != FILE_MODE || found.gid() != directory.gid) {
            return Err(refused("wrong mode or group"));
        }
        let mut message = BufReader::with_capacity(PIECE_BYTES_MAX, file);
        let (mut first, mut second) = (Vec::new(), Vec::new());
        let mut head = message.by_ref().take(ENVELOPE_BYTES_MAX);
        head.read_until(b'\n', &mut first)?;
        // Inside the data directory every writer is trusted, and `chown -R` must not cost mail.
        let uid = if directory.is_shared { found.uid() } else { claimed_uid(&first).unwrap_or(found.uid()) };
        if first != envelope::first_line(&parsed.original(), uid).as_bytes() {
            return Err(refused("not written by sendmail with this name and owner"));
        }
        head.read_until(b'\n', &mut second)?;
        let envelope: Envelope = serde_json::from_slice(&second).map_err(|_| refused("damaged envelope"))?;
        envelope.check().map_err(Unusable::Refused)?;
        let size = found.len().saturating_sub((first.len() + second.len()) as u64);
        if size > MESSAGE_BYTES_MAX {
            return Err(Unusable::Refused(format!("the message is too big (limit: {})", size_text(MESSAGE_BYTES_MAX))));
        }
        let untouched = Progress { spooled_at: changed_at(&found), deferred_ms: 0, proposed_at: None };
        let progress = parsed.progress.unwrap_or(untouched);
        let (spooled_at, is_doubtful) = (progress.spooled_at, doubtful.is_some());
        let waiting = Waiting { name: parsed.original(), spooled_at, is_doubtful, size, envelope };
        let file = Handle::new(directory.path.clone(), parsed, name.to_owned(), progress);
        Ok(Entry { id: parsed.id, uid, file, waiting, message })
    }

    pub fn into_waiting(self) -> Waiting {
        self.waiting
    }

    /// Copies the message to a file without a name in `scratch`. What was appended since [`Self::open`] is left out.
    pub fn copy_into(self, scratch: &Path) -> Result<Spooled, Unusable> {
        let Entry { id, uid, file, waiting: Waiting { size, envelope, .. }, message } = self;
        let (mut message, mut content) = (message.take(size), tempfile::tempfile_in(scratch)?);
        let mut last = b'\n';
        loop {
            let piece = message.fill_buf()?;
            if piece.is_empty() {
                break;
            }
            // Readers that disagree about line ends would disagree about the header that was checked and signed.
            if !piece.iter().all(|byte| (std::mem::replace(&mut last, *byte) == b'\r') == (*byte == b'\n')) {
                return Err(refused("bare CR or LF"));
            }
            content.write_all(piece)?;
            let length = piece.len();
            message.consume(length);
        }
        if message.limit() > 0 || last != b'\n' {
            return Err(refused("truncated"));
        }
        content.rewind()?;
        let Envelope { sender, recipients, full_name, notify, ret, envelope_id } = envelope;
        Ok(Spooled { id, uid, file, sender, recipients, full_name, notify, ret, envelope_id, size, content })
    }
}

/// Follows no symbolic link, and waits neither for a FIFO's writer nor for the holder of a lease.
pub(super) fn open_plain(path: &Path) -> Result<File, Unusable> {
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::NOCTTY | OFlags::CLOEXEC;
    match rustix::fs::open(path, flags, Mode::empty()) {
        Ok(file) => Ok(File::from(file)),
        Err(Errno::NOENT) => Err(Unusable::Gone),
        Err(error @ (Errno::ACCESS | Errno::PERM | Errno::LOOP | Errno::NXIO | Errno::AGAIN)) => {
            Err(Unusable::Refused(error.to_string()))
        }
        Err(error) => Err(Unusable::System(error.into())),
    }
}

/// The ctime, which unlike the other times cannot be chosen by the owner.
pub(super) fn changed_at(found: &Metadata) -> UnixMillis {
    u64::try_from(found.ctime().saturating_mul(1_000).saturating_add(found.ctime_nsec() / 1_000_000)).unwrap_or(0)
}

fn claimed_uid(first_line: &[u8]) -> Option<u32> {
    std::str::from_utf8(first_line).ok()?.trim_end().rsplit(' ').next()?.parse().ok()
}

fn refused(reason: &str) -> Unusable {
    Unusable::Refused(reason.to_owned())
}
