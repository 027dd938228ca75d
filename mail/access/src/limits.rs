//! The bounds of this crate (I9), each with its reason, together with those of the crates below it.

pub mod dav;
pub mod push;

pub use mail_flow::limits::*;

use std::time::Duration;

// Proposing and reading.

/// Bytes of a vCard file that is imported at once: the largest address book without pictures. The page sends larger ones in parts.
pub const CONTACTS_FILE_BYTES_MAX: usize = 10_000_000;
/// The same for reads that may be answered from what is here.
pub const STALE_READ_PATIENCE: Duration = Duration::from_secs(3);
/// After a session waited for a leader in vain it reads what is here for so long before it asks again: one command
/// waits once, not for each of its parts.
pub const STALE_READ_AGAIN: Duration = Duration::from_secs(1);

// Messages in.

/// Bytes that a URL of IMAP may name when somebody else reads it (RFC 4467): they are in memory once. Larger parts are read in pieces.
pub const URL_DATA_BYTES_MAX: u64 = 8 * 1024 * 1024;

// Mailboxes: sharing.

/// Accounts whose mailboxes LIST looks for, of those that share some with the user and of those that share some with
/// everybody. A session reads one row of the directory for each.
pub const SHARING_OWNERS_MAX: usize = 1000;
/// Reads of different accounts or shards that one IMAP command runs at a time, so that their round trips overlap.
pub const READS_AT_ONCE: usize = 16;
/// How long the JMAP session waits for the leader of a shard before it lists shared accounts from local rows.
pub const SHARED_ACCOUNTS_TIMEOUT: Duration = Duration::from_millis(500);
/// How often an event stream looks for accounts that are shared through groups, of which nothing notifies it.
pub const SHARED_ACCOUNTS_INTERVAL: Duration = Duration::from_secs(60);
/// How soon NOTIFY, or an event stream for its shared accounts, reads again after a failure: the time of an election.
pub const WATCH_RETRY_WAIT: Duration = Duration::from_secs(2);
/// Shared accounts that one event stream follows. Each adds 30 bytes to the event id, which returns in a header.
pub const SHARED_ACCOUNTS_WATCHED_MAX: usize = 100;
/// Of those, how many a new event stream reads at once: half of what a delegate serves for one account.
pub const SHARED_ACCOUNTS_AT_ONCE: usize = 16;
/// How often a guest's rights are checked during a download. Each check takes read barriers.
pub const SHARED_DOWNLOAD_CHECK_INTERVAL: Duration = Duration::from_secs(1);

// Mailboxes: changes.

/// How often a COPY or MOVE by UID is tried again because messages were expunged since it looked: each time some other
/// session expunged in the same milliseconds.
pub const COPY_TRIES_MAX: usize = 8;

// Mailboxes: reading.

/// Messages that are read at once for a POP3 client that takes one after the other: a thread switch costs more than a small file.
pub const READ_AHEAD_MESSAGES: usize = 32;
/// Bytes of them: a session holds twice as much while its client takes its messages.
pub const READ_AHEAD_BYTES: usize = 128 * 1024;
/// Bytes of FETCH responses rendered before they are sent and more is rendered.
pub const FETCH_SLICE_BYTES: usize = 256 * 1024;
/// The most one slice may have: a single response larger than this (a decoded attachment) is rendered again from its
/// start for each further slice, which is cheap as long as slices are large.
pub const FETCH_SLICE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Mailboxes from which on their counts are read together with those of all others of the account.
pub const FOLDERS_TOGETHER_MIN: usize = 16;
/// As [`LOOKUP_MESSAGES`] when bodies are wanted too: about as many as fill a slice.
pub const LOOKUP_BODIES: usize = 64;
/// Emails found by the full-text index whose places a SEARCH looks up, in one turn; with more it scans the folder's rows.
pub const SHORTLIST_EMAILS_MAX: usize = 4_000;
/// Places of those Emails that the session keeps: one Email can have any number of copies.
pub const SHORTLIST_PLACES_MAX: usize = 4 * SHORTLIST_EMAILS_MAX;
/// Candidates of a SEARCH that are compared with the answers of the index in one turn: a few milliseconds of rows.
pub const SIFTED_PER_TURN: usize = 4_096;
/// Rows that a scan reads in the time that the places of one Email take.
pub const SHORTLIST_ROWS_PER_EMAIL: usize = 8;

// DKIM.

/// Attempts to change a masked address while other clients change those of the same account.
pub const MASK_TRIES_MAX: usize = 10;
