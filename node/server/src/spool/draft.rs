//! Writes one spool file, with the rights of the user who sends.

use super::envelope::{self, Envelope, FILE_MODE};
use super::place::{Directory, check_open};
use crate::limits::spool::PIECE_BYTES_MAX;
use mail_core::limits::MESSAGE_BYTES_MAX;
use mail_core::units::size_text;
use std::fs::{self, File, OpenOptions, Permissions};
use std::io::{self, BufWriter, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};

/// ext4, XFS and Btrfs (statfs(2)): syncing a file also commits its rename.
const SYNC_RENAMES_WITH_FILE: [i128; 3] = [0xef53, 0x5846_5342, 0x9123_683e];

/// A message that the node does not see yet. Dropping it deletes it.
#[derive(Debug)]
pub struct Draft {
    file: BufWriter<File>,
    directory: PathBuf,
    name: String,
    unfinished: PathBuf,
    size: u64,
}

impl Draft {
    pub(super) fn create(directory: &Directory, envelope: &Envelope) -> io::Result<Draft> {
        let name = envelope::random_name()?;
        let unfinished = directory.path.join(format!("new-{name}"));
        let opened = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&unfinished);
        let file =
            opened.map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", directory.path.display())))?;
        let file = BufWriter::with_capacity(PIECE_BYTES_MAX, file);
        let mut draft = Draft { file, directory: directory.path.clone(), name, unfinished, size: 0 };
        let file = draft.file.get_ref();
        // Cron pipes a job's output for as long as the job runs. The lock keeps the node from deleting the file.
        file.try_lock()?;
        let created = file.metadata()?;
        if created.gid() != directory.gid {
            fchown(file, None, Some(directory.gid))?;
        }
        file.set_permissions(Permissions::from_mode(FILE_MODE))?;
        draft.file.write_all(envelope::first_line(&draft.name, created.uid()).as_bytes())?;
        serde_json::to_writer(&mut draft.file, envelope)?;
        draft.file.write_all(b"\n")?;
        Ok(draft)
    }

    /// Appends to the message, all of whose lines must end in CRLF.
    ///
    /// # Errors
    /// `InvalidInput` beyond the largest `message-size`, or as the system says.
    pub fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.size += bytes.len() as u64;
        if self.size > MESSAGE_BYTES_MAX {
            let text = format!("the message is too big (limit: {})", size_text(MESSAGE_BYTES_MAX));
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        }
        self.file.write_all(bytes)
    }

    /// Hands the message to the node, durably. Returns the file's name.
    ///
    /// # Errors
    /// `NotFound` if the spool was closed meanwhile, or as the system says. The message is then withdrawn, unless the
    /// node has taken it already.
    pub fn commit(mut self) -> io::Result<String> {
        self.file.flush()?;
        self.file.get_ref().sync_all()?;
        let complete = self.directory.join(&self.name);
        fs::rename(&self.unfinished, &complete)?;
        match sync_rename(&self.directory, self.file.get_ref()).and_then(|()| check_open(&self.directory)) {
            Err(error) if fs::remove_file(&complete).is_ok() => Err(error),
            _ => Ok(self.name.clone()),
        }
    }
}

impl Drop for Draft {
    fn drop(&mut self) {
        // After `commit` there is no such file, and the node deletes one that stays.
        let _ = fs::remove_file(&self.unfinished);
    }
}

/// Syncing a directory needs the right to read it, which ordinary users lack.
fn sync_rename(directory: &Path, file: &File) -> io::Result<()> {
    match File::open(directory) {
        Ok(directory) => directory.sync_all(),
        Err(_) if SYNC_RENAMES_WITH_FILE.contains(&i128::from(rustix::fs::fstatfs(file)?.f_type)) => file.sync_all(),
        Err(_) => Ok(rustix::fs::syncfs(file)?),
    }
}
