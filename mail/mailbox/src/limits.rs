//! The bounds of this crate (I9), each with its reason, together with those of the crates below it.

pub mod dav;

pub use mail_core::limits::*;

use std::time::Duration;

// Proposing and reading.

/// Messages of one change that are marked as junk or not for the training of filters: a user who sorts a whole folder has said enough.
pub const MARKS_PER_CHANGE_MAX: usize = 100;
/// How often an import renews its lease. An import on another node is refused after at most this time.
pub const IMPORT_LEASE_RENEWAL: Duration = Duration::from_secs(5);
/// How long an import goes on storing without a renewal: several elections.
pub const IMPORT_LEASE_TERM: Duration = Duration::from_secs(25);
/// Another node takes a lease that was not renewed for so long: the term, and time for a last proposal to arrive.
pub const IMPORT_LEASE_TAKEOVER: Duration = Duration::from_secs(40);
/// How often a lease is checked while something waits; short against its term.
pub const IMPORT_LEASE_POLL: Duration = Duration::from_millis(250);
/// Messages in one object of the record of first folders: 20 KB, which an import rewrites with each batch of messages.
pub const FIRST_FOLDERS_PER_CHUNK: usize = 1_000;

// Messages in.

/// Bytes of small bodies inside one APPEND entry; the messages of a MULTIAPPEND beyond it go to staging, so that the
/// entry stays below what a log entry may have.
pub const APPEND_INLINE_BYTES_MAX: u64 = 1024 * 1024;
/// Messages of a MULTIAPPEND that are one entry, which holds the shard for 40 ms. More go in parts.
pub const APPENDED_AT_ONCE_MAX: usize = 1_000;
/// Memory for the keywords of all messages of a MULTIAPPEND, in bytes: ten usual ones for each of the most messages.
pub const APPEND_KEYWORD_BYTES_MAX: usize = 4 * 1024 * 1024;

// Mailboxes: sharing.

/// The multiple of its quota that an account may reach while it frees space: a client without MOVE can copy all mail
/// to Trash before it expunges. Copies share their bodies on disk.
pub const QUOTA_GRACE_FACTOR: u64 = 2;

// Mailboxes: changes.

/// Messages whose flags one entry changes: a few milliseconds of the shard's time. With 1,000, three nodes on two processors
/// held up others for 200 ms at p99.
pub const FLAGS_PER_ENTRY: usize = 250;
/// Messages that one entry copies, moves or expunges: each is a name of a file made or removed, five milliseconds in all. With
/// 250, a MOVE on three nodes that share two processors held up others for 110 ms at p99.
pub const FILES_PER_ENTRY: usize = 125;
/// A COPY whose next part does not come for so long has lost its session and is undone: longer than any part is retried.
pub const COPY_ABANDONED_AFTER: Duration = Duration::from_secs(120);
/// The pause before reaping is tried again.
pub const REAP_RETRY_WAIT: Duration = Duration::from_secs(1);

// Mailboxes: reading.

/// How long a blocking thread searches or renders for one session before others of the account have their turn.
pub const HEAVY_SLICE: Duration = Duration::from_millis(25);
/// Accounts whose turns are remembered before those that are done are looked for: each entry is some 30 bytes.
pub const TURNS_SWEEP_MIN: usize = 1_024;
/// Bytes of one read of a body that is sent to a client.
pub const BODY_PIECE_BYTES: usize = 128 * 1024;
/// Messages that an export requests from another node at once. Each request costs a round trip and 40 bytes a message.
pub const BODIES_PER_STREAM_MAX: usize = 256;
/// Bytes of the lists of Emails that a node keeps for JMAP: some 50 bytes for each Email, a million of them. The one asked for last is
/// kept whatever its size.
pub const EMAIL_INDEX_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Bytes of the keys and results of SORT and THREAD that a node keeps: some 30 to 150 for each message.
pub const ORDERS_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Results of SORT and THREAD that are kept, and looked through for each command.
pub const ORDERS_KEPT_MAX: usize = 256;
/// Messages from which on they are kept: fewer are read within some milliseconds.
pub const ORDERS_MESSAGES_MIN: usize = 1_000;
/// Snapshots remembered before those that no session holds are looked for: each entry is some 60 bytes.
pub const SNAPSHOTS_SWEEP_MIN: usize = 1_024;
/// Messages whose rows and digests are looked up together: one scan for many.
pub const LOOKUP_MESSAGES: usize = 256;
/// Bytes of digests looked up together; those of hostile messages (512 kB each) beyond it are read one by one.
pub const DIGESTS_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Bytes of the longest ENVELOPE whose text a digest's record has; FETCH renders a longer one each time.
pub const ENVELOPE_TEXT_BYTES_MAX: usize = 2048;
/// UIDs between two wanted ones that a scan reads over instead of ending.
pub const LOOKUP_GAP_MAX: u32 = 32;

// DKIM.

/// ACLs or metadata objects that one change checks for deleted folders, on average.
pub const ORPHAN_CHECKS_PER_CHANGE: u64 = 8;
/// Addresses of contacts that a node keeps indexed: about 100 bytes each.
pub const INDEXED_CONTACTS_MAX: usize = 500_000;
/// Entries that reap one removed account before the rest is left to the next start: over ten million messages.
pub const REAP_ENTRIES_MAX: usize = 100_000;
/// Accounts to index that are looked up together.
pub const INDEX_ACCOUNTS_AT_ONCE: usize = 1_000;
/// How often it looks in vain before it stops; the first two looks may coincide. Proposals of before the format rose
/// are over by then.
pub const INDEX_LOOKS: u32 = 4;
