//! Whose files an import may read. It runs as root, and a user can replace any name in their directories by a link at
//! any time. So the opened file is judged, never its name.

use rustix::fs::{Mode, OFlags};
use std::fs::File;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// The uid that every file of a mailbox must have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Owner(pub u32);

impl Owner {
    /// Passes on a file or directory of this user.
    ///
    /// # Errors
    /// When it is somebody else's.
    pub fn admit(self, file: File) -> io::Result<File> {
        let uid = file.metadata()?.uid();
        if uid == self.0 {
            return Ok(file);
        }
        let reason = format!("belongs to uid {uid} and not to the mailbox's uid {}, so it is not read", self.0);
        Err(io::Error::new(io::ErrorKind::PermissionDenied, reason))
    }

    /// Opens a file or directory of this user.
    ///
    /// # Errors
    /// When it is unreadable or somebody else's.
    pub fn open(self, path: &Path) -> io::Result<File> {
        // Opening a FIFO would block.
        let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::NOCTTY | OFlags::CLOEXEC;
        self.admit(File::from(rustix::fs::open(path, flags, Mode::empty())?))
    }
}

#[cfg(test)]
mod tests {
    use super::super::{MaildirSource, MboxSource, Report, Source};
    use super::*;
    use std::fs;

    #[test]
    fn only_the_owners_mail_is_read() {
        let top = tempfile::tempdir().unwrap();
        let (maildir, mail) = (top.path().join("Maildir"), top.path().join("mail"));
        fs::create_dir_all(maildir.join("cur")).unwrap();
        fs::create_dir(&mail).unwrap();
        fs::write(mail.join("Work"), "From a Thu Jan  1 00:00:00 2026\nSubject: a\n\nold\n\n").unwrap();
        let uid = top.path().metadata().unwrap().uid();
        for (owner, is_read) in [(Owner(uid), true), (Owner(uid + 1), false)] {
            assert_eq!(MaildirSource::open_owned(&maildir, owner).is_ok(), is_read);
            for path in [mail.clone(), mail.join("Work")] {
                let mut source = MboxSource::open(&path, Some("INBOX".to_owned()), None).unwrap().owned_by(owner);
                assert_eq!(source.folders(&mut Report::default()).is_ok(), is_read, "{}", path.display());
            }
        }
    }
}
