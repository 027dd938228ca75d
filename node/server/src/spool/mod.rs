//! The drop directory between `sendmail`, which any Unix user runs, and the node, which picks the mail up.
//! Users can put anything there, so nothing but a file's owner is believed. Everything here blocks.
//!
//! | Name | State | After a crash |
//! |---|---|---|
//! | `new-ID` | being written, and locked by its writer | deleted after an hour; `sendmail` has not reported success |
//! | `ID` | complete and synced | picked up |
//! | `ID.SPOOLED.DEFERRED` | tried, and certainly not queued; the numbers are those of [`Progress`] | picked up |
//! | `ID.SPOOLED.DEFERRED.PROPOSED` | perhaps queued | removed, picked up or held, as the cluster remembers |
//! | `doubtful-ID` | perhaps queued, too long ago to find out | kept until the administrator renames or deletes it |
//! | `refused-RANDOM-NAME` | not as `sendmail` has left it | kept until the administrator renames or deletes it |
//! | `state` | with mode 500, the node leaves or was removed, and `sendmail` fails | reset by a node that stays |

mod arrivals;
mod draft;
mod entry;
mod envelope;
mod handle;
mod name;
mod place;
mod scan;
#[cfg(test)]
mod tests;

pub use arrivals::Arrivals;
pub use draft::Draft;
pub use envelope::Envelope;
pub use handle::Handle;
pub use name::Progress;

use crate::limits::spool::LISTINGS_MAX;
use entry::{Entry, Unusable};
use model::UnixMillis;
use name::Name;
use place::{Directory, Places};
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// The spool of one data directory.
#[derive(Clone, Debug)]
pub struct Spool {
    places: Places,
}

/// A message that waits for the node.
#[derive(Debug)]
pub struct Spooled {
    /// Random, but chosen by the user: hash it with `uid` before trusting it.
    pub id: [u8; 16],
    /// The file's owner.
    pub uid: u32,
    /// Where it came from.
    pub file: Handle,
    /// `None` is the null sender. May lack a domain.
    pub sender: Option<String>,
    /// At least one, without control characters. They may lack a domain, or be no valid addresses.
    pub recipients: Vec<String>,
    /// For a missing From field.
    pub full_name: Option<String>,
    /// The value of NOTIFY (RFC 3461).
    pub notify: Option<String>,
    /// The value of RET.
    pub ret: Option<String>,
    /// The value of ENVID, as xtext.
    pub envelope_id: Option<String>,
    /// Bytes of `content`.
    pub size: u64,
    /// A copy of the message that the user cannot change, positioned at its start. Every line ends in CRLF.
    pub content: File,
}

/// What `mailq` shows of a message in the spool.
#[derive(Clone, Debug)]
pub struct Waiting {
    /// The name that `sendmail` gave the file.
    pub name: String,
    /// By the system clock.
    pub spooled_at: UnixMillis,
    /// Whether it may have been sent already, and waits for the administrator.
    pub is_doubtful: bool,
    /// Bytes of the message.
    pub size: u64,
    /// Sender and recipients.
    pub envelope: Envelope,
}

/// Files that wait for the administrator.
#[derive(Debug)]
pub struct Held {
    /// At least one.
    pub count: usize,
    /// By name.
    pub first: PathBuf,
}

impl Spool {
    /// Creates the directory with its modes. Where that cannot be done outside `data`, only root and the node's user
    /// can send, which is logged.
    ///
    /// # Errors
    /// When there is no place for it at all.
    pub fn open_for_node(data: &Path) -> io::Result<Spool> {
        let places = Places::of_node(data);
        places.create()?;
        places.reopen();
        Ok(Spool { places })
    }

    /// Makes `sendmail` fail until a node opens the spool again. What waits there stays.
    ///
    /// # Errors
    /// As the system says.
    pub fn close(data: &Path) -> io::Result<()> {
        Places::of_node(data).close()
    }

    /// Undoes [`Self::close`].
    pub fn reopen(&self) {
        self.places.reopen();
    }

    /// How many files may be mail, for a node that picks none up. Those that it would refuse count too.
    ///
    /// # Errors
    /// When a directory cannot be listed.
    pub fn count_for_node(data: &Path) -> io::Result<usize> {
        Ok(held(data, |name| Name::parse(name).is_some() || name::is_held(name))?.map_or(0, |held| held.count))
    }

    /// The messages that may have been sent already.
    ///
    /// # Errors
    /// When a directory cannot be listed.
    pub fn doubtful_for_node(data: &Path) -> io::Result<Option<Held>> {
        held(data, |name| Name::parse_doubtful(name).is_some())
    }

    /// The files that are not as `sendmail` has left them.
    ///
    /// # Errors
    /// When a directory cannot be listed.
    pub fn refused_for_node(data: &Path) -> io::Result<Option<Held>> {
        held(data, name::is_refused)
    }

    /// The directory into which `sendmail` writes.
    pub fn directory(&self) -> PathBuf {
        self.places.main()
    }

    /// For root before it becomes the node's user, who may be unable to create a directory beside `data`.
    pub fn reserve(data: &Path) {
        // `open_for_node` tries again, and reports a failure.
        let _ = Places::of(data).reserve();
    }

    /// The spool that the node of `data` has created, for commands. Touches nothing.
    pub fn of(data: &Path) -> Spool {
        Spool { places: Places::of(data) }
    }

    /// Begins a message.
    ///
    /// # Errors
    /// `InvalidInput` for an envelope that the node would refuse, `NotFound` without an open spool, or as the system
    /// says.
    pub fn draft(&self, envelope: &Envelope) -> io::Result<Draft> {
        envelope.check().map_err(|reason| io::Error::new(io::ErrorKind::InvalidInput, reason))?;
        Draft::create(&self.places.for_sender()?, envelope)
    }

    /// The names of complete files: each user's oldest, then each user's second, and so on, up to a bound.
    /// Deletes what is stale at `trusted_now`, and nothing without it (I19).
    ///
    /// # Errors
    /// When a directory cannot be listed.
    pub fn pending(&self, trusted_now: Option<UnixMillis>) -> io::Result<Vec<String>> {
        scan::pending(&self.places.existing(), trusted_now)
    }

    /// `None` when the file is gone or is no genuine spool file; that is logged, and the file is set aside.
    ///
    /// # Errors
    /// Only for faults of this machine, such as a full disk. The file stays.
    pub fn read(&self, name: &str) -> io::Result<Option<Spooled>> {
        let (Some(parsed), Some(directory)) = (Name::parse(name), self.holding(name)) else { return Ok(None) };
        // A file that cannot be removed, as in systemd's sandbox, would be sent again and again.
        rustix::fs::access(directory.path.as_path(), rustix::fs::Access::WRITE_OK)
            .map_err(|error| io::Error::other(format!("cannot write to {}: {error}", directory.path.display())))?;
        match Entry::open(&directory, name).and_then(|entry| entry.copy_into(self.places.data())) {
            Ok(spooled) => Ok(Some(spooled)),
            Err(Unusable::Gone) => Ok(None),
            Err(Unusable::Refused(reason)) => {
                scan::set_aside(&directory.path.join(name), parsed, &reason);
                Ok(None)
            }
            Err(Unusable::System(error)) => Err(error),
        }
    }

    /// All genuine messages, oldest first. Changes nothing.
    ///
    /// # Errors
    /// `PermissionDenied` for others than root and the node's user.
    pub fn waiting(&self) -> io::Result<Vec<Waiting>> {
        let mut all = Vec::new();
        for _ in 0..LISTINGS_MAX {
            all.clear();
            let mut is_complete = true;
            for directory in self.places.existing() {
                for found in fs::read_dir(&directory.path)? {
                    match Entry::open(&directory, &found?.file_name().to_string_lossy()) {
                        Ok(entry) => all.push(entry.into_waiting()),
                        // The node may have only renamed it.
                        Err(Unusable::Gone) => is_complete = false,
                        Err(Unusable::Refused(_)) => {}
                        Err(Unusable::System(error)) => return Err(error),
                    }
                }
            }
            if is_complete {
                break;
            }
        }
        all.sort_by_key(|waiting| waiting.spooled_at);
        Ok(all)
    }

    fn holding(&self, name: &str) -> Option<Directory> {
        self.places.existing().into_iter().find(|directory| directory.path.join(name).symlink_metadata().is_ok())
    }
}

/// The files are not opened: the node may have lost the right to.
fn held(data: &Path, is_wanted: fn(&str) -> bool) -> io::Result<Option<Held>> {
    let mut held = None;
    for directory in Places::of_node(data).existing() {
        for found in fs::read_dir(&directory.path)? {
            let found = found?;
            if is_wanted(&found.file_name().to_string_lossy()) && found.file_type().is_ok_and(|kind| kind.is_file()) {
                held = Some(match held {
                    None => Held { count: 1, first: found.path() },
                    Some(Held { count, first }) => Held { count: count + 1, first: first.min(found.path()) },
                });
            }
        }
    }
    Ok(held)
}
