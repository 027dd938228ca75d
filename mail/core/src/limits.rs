//! The bounds of this crate (I9), each with its reason.

pub mod admin;
pub mod alerts;
pub mod console;
pub mod health;
pub mod inbound;
pub mod jobs;
pub mod queue;
pub mod settings;
pub mod spam;
pub mod undelete;

use std::time::Duration;

// Names and logins.

/// Domains or settings whose lookup is remembered before the memory is emptied: about 200 bytes each.
pub const RESOLUTIONS_REMEMBERED_MAX: usize = 20_000;
/// Targets of remembered resolutions before the memory is emptied: 100 to 200 bytes each. The largest list fits three
/// times: resolved, expanded, and member by member.
pub const TARGETS_REMEMBERED_MAX: usize = 80_000;
/// How long a "no" waits for this node's copy of the directory to be up to date: an election and a round trip.
pub const DIRECTORY_CATCH_UP_TIMEOUT: Duration = Duration::from_secs(3);

// Proposing and reading.

/// How long an admin command tries to get a proposal through.
pub const ADMIN_PROPOSE_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a mailbox change is proposed again while its outcome is unknown, before the client hears so: two elections,
/// and within the minute that clients wait.
pub const PROPOSAL_DEADLINE: Duration = Duration::from_secs(8);
/// How long a change is proposed again in all while replicas take bytes of a body that it names: slow links are no reason to
/// refuse a large message within the ten minutes that clients wait.
pub const BODY_PATIENCE_MAX: Duration = Duration::from_secs(9 * 60);
/// The pause before something is proposed again.
pub const PROPOSE_AGAIN_WAIT: Duration = Duration::from_millis(100);
/// Messages or objects from which an entry is followed by a pause. Fewer take no longer than a delivery or two.
pub const BULK_ITEMS_MIN: u64 = 50;
/// That pause at most, as a multiple of the entry's time: a busy shard spends an eighth of its time on a bulk command.
pub const BULK_PAUSE_FACTOR_MAX: u64 = 7;
/// The longest such pause, since an entry may have been slow for another reason, such as an election.
pub const BULK_PAUSE_MAX: Duration = Duration::from_millis(500);
/// One answer of delegated work, below what a node decodes. Work with a larger one runs on the client's node.
pub const DELEGATED_ANSWER_BYTES_MAX: usize = 60 * 1024 * 1024;
/// How long a read waits for a leader: an election takes two seconds, and a client waits longer.
pub const READ_PATIENCE: Duration = Duration::from_secs(5);
/// A delegate that fails only after this long has waited for a leader in vain. Well below [`STALE_READ_PATIENCE`].
pub const DELEGATE_VAIN_WAIT_MIN: Duration = Duration::from_secs(2);
/// How long each further node then waits for its read barrier: enough for a round trip to a distant leader.
pub const HURRIED_READ_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a response that has begun waits for its shard. A new leader may first have to copy the largest message to a
/// follower; clients and HTTPS connections stand about this much silence.
pub const RESUME_PATIENCE: Duration = Duration::from_secs(120);
/// The pause between its read barriers.
pub const RESUME_WAIT: Duration = Duration::from_millis(250);
/// Its attempts without progress, each behind a barrier that has passed: by then its message is at fault, not a leader.
pub const RESUME_ATTEMPTS_MAX: u32 = 3;
/// The pause before a read is tried again.
pub const READ_AGAIN_WAIT: Duration = Duration::from_millis(50);
/// The pause before changes of a group are listened for again when its replica went away.
pub const WATCH_AGAIN_WAIT: Duration = Duration::from_secs(1);

// Messages in.

/// A message in bytes, unless `message-size` is lower: a 50 MB attachment in base64 fits.
pub const MESSAGE_BYTES_MAX: u64 = 80 * 1024 * 1024;
/// Bytes of a large message gathered before a blocking thread writes them: few thread switches, little memory.
pub const STAGING_PIECE_BYTES: usize = 256 * 1024;
/// The same for messages beyond [`LARGE_PIECES_MAX`] at a time: slower, but a crowd of them stays within memory.
pub const STAGING_PIECE_BYTES_MIN: usize = 64 * 1024;
/// Large messages at a time that are gathered in large pieces: 16 MiB in all.
pub const LARGE_PIECES_MAX: usize = 64;

// Mailboxes: changes.

/// Bytes of a message in which its place in a thread is looked for: long chains of ARC and DKIM fields fit.
pub const THREAD_HEADER_BYTES_MAX: usize = 64 * 1024;

// DKIM.

/// How long the record of a key stays published after another one signs: a message may wait in a queue for five days (RFC 5321 section
/// 4.5.4.1), and people look at the verdict later still.
pub const DKIM_RECORD_KEPT_MS: u64 = 7 * 24 * 3600 * 1000;
/// Keys of a domain that stay when new ones are made. Somebody who makes new ones all day must not fill the directory.
pub const DKIM_KEYS_KEPT_MAX: usize = 16;
/// Domains whose parsed keys are kept: each takes some 10 KiB.
pub const DKIM_DOMAINS_REMEMBERED_MAX: usize = 1_000;
/// Masked addresses of an account without the setting `masked-addresses`: about the logins in a password manager.
pub const MASKS_DEFAULT: usize = 500;
/// The most that this setting allows. It leaves room for deleted ones, which are kept too.
pub const MASKS_MAX: usize = 2_000;
