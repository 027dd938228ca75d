//! Bounds of `sendmail`, its spool and the aliases file.

use std::time::Duration;

/// Recipients of one message: as many as one entry of the queue holds.
pub const RECIPIENTS_MAX: usize = model::limits::RECIPIENTS_MAX;
/// One address: the longest local part with every byte escaped, and the longest domain.
pub const ADDRESS_BYTES_MAX: usize = 800;
/// The sender's full name, which must fit a line of the From field when it is encoded.
pub const FULL_NAME_CHARACTERS_MAX: usize = 128;
/// The envelope of a spool file: the most and longest addresses, escaped once more as JSON.
pub const ENVELOPE_BYTES_MAX: u64 = 2 * 1024 * 1024;
/// Messages of one user in one listing, so that a user with a backlog delays the others by little.
pub const PENDING_PER_USER_MAX: usize = 100;
/// Messages in one listing; the rest follows in the next.
pub const PENDING_MAX: usize = 10_000;
/// The age from which an unfinished file that no process has locked is deleted. It covers the moment before the lock.
pub const UNFINISHED_AGE_MAX: Duration = Duration::from_secs(60 * 60);
/// How often in a row the node moves a user's entry away from a name that it needs. The user must win each race.
pub const EVICTIONS_MAX: usize = 100;
/// How often `mailq` lists a spool whose files are renamed meanwhile; a busy one never stands still.
pub const LISTINGS_MAX: usize = 3;
/// What is read or copied at a time; a longer line is taken in pieces.
pub const PIECE_BYTES_MAX: usize = 64 * 1024;
/// An aliases file or a file that it includes: some hundred thousand entries, read into memory.
pub const ALIASES_FILE_BYTES_MAX: u64 = 16 * 1024 * 1024;
/// Files that one alias may include, directly or not. It also ends a file that includes itself.
pub const INCLUDES_MAX: usize = 100;
