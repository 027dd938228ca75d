//! The bounds of this crate (I9), each with its reason, together with those of the crates below it.

pub mod alarms;
pub mod callout;
pub mod dav;
pub mod due;
pub mod inbound;
pub mod jobs;
pub mod queue;
pub mod reports;
pub mod snooze;
pub mod undelete;

pub use mail_junk::limits::{expiry, spam};
pub use mail_logins::limits::*;

use std::time::Duration;

// Proposing and reading.

/// How long the acceptance of a message is proposed again while its outcome is unknown. Clients wait ten minutes
/// (RFC 5321 section 4.5.3.2.6); a minority must say so within seconds (I10).
pub const ACCEPT_PATIENCE: Duration = Duration::from_secs(8);
/// Bytes of addresses that one log event lists.
pub const LISTED_BYTES_MAX: usize = 2 * 1024;
/// The start of a header section in which From and Message-ID are found for the log; large providers put 10 KB first.
pub const LOGGED_NAMES_HEADER_BYTES_MAX: usize = 32 * 1024;
/// A From address or Message-ID in the log: the length of a path (RFC 5321 section 4.5.3.1.3).
pub const LOGGED_NAME_CHARS_MAX: usize = 256;

// Sieve scripts.

/// Accounts that a node remembers to have scripts, some 2 MB. Beyond them it begins anew, at one refused entry for each.
pub const FILTERED_ACCOUNTS_MAX: usize = 200_000;
/// For how long the same failure of a script is not recorded again: a script that fails for every message costs an entry now and then.
pub const SIEVE_FAILURE_INTERVAL_MS: u64 = 10 * 60 * 1000;
/// An owner gets one notice in this time that the vacation response fails.
pub const VACATION_NOTICE_INTERVAL_MS: u64 = 24 * 3600 * 1000;
/// Bytes of small bodies within one filing entry: half of what an entry may have. Further ones are staged as files.
pub const FILED_INLINE_BYTES_MAX: usize = 1024 * 1024;
/// Aliases of an account that OwnAddress/get lists: more fit no menu. The others are still recognised as candidates.
pub const OWN_ADDRESSES_LISTED_MAX: usize = 500;
/// Extra bytes that one message may take so that each recipient's copy has its own Delivered-To.
pub const DELIVERED_TO_COPIES_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// The start of a header section that is searched for earlier redirects.
pub const LINEAGE_HEADER_BYTES_MAX: usize = 64 * 1024;
/// How far the origin that a message names may be in the future. It dates an operation, and one that is days ahead would
/// hide lost operations from the check for old data.
pub const LINEAGE_LEAD_MS_MAX: u64 = 10 * 60 * 1000;
/// How long after its acceptance a message's waiting copies, redirects and reports are recorded in mailboxes: longer
/// than mail is held, scheduled or retried.
pub const HANDOVER_RECORD_MS: u64 = 400 * 24 * 3600 * 1000;
/// Up to this age, a shard that does not know an operation has not applied it: a day less than it remembers one.
pub const SETTLED_AGE_MS_MAX: u64 = model::limits::OPERATION_MEMORY_MS - 24 * 3600 * 1000;
/// An id that is further ahead is looked up and never proposed, for the reason of [`LINEAGE_LEAD_MS_MAX`].
pub const SETTLED_LEAD_MS_MAX: u64 = LINEAGE_LEAD_MS_MAX;
/// An older message gets a later origin for its redirects: a day less than shards remember an operation.
pub const LINEAGE_PERIOD_MS: u64 = model::limits::OPERATION_MEMORY_MS - 24 * 3600 * 1000;
/// Outside targets of one recipient that a forwarded message has a mark for; a larger list gets one mark. As many
/// earlier forwardings of a message are compared.
pub const FORWARDING_MARKS_MAX: usize = 8;
/// Marks of all recipients: about 2 KB of header.
pub const FORWARDING_MARKS_PER_MESSAGE_MAX: usize = 128;
/// How often a route hands one message on for one recipient. A second time can be right, as when the recipient
/// redirects it to a list of which it is a member.
pub const ROUTED_ROUNDS_MAX: usize = 3;
/// Return-Path, the recipient's fields and the verdict, with room to spare (RFC 5321 section 4.5.3.1.3).
pub const TRACE_FIELDS_BYTES_MAX: usize = 8192;
/// What is kept of a failure's description, in bytes: a few lines.
pub const SIEVE_FAILURE_TEXT_BYTES_MAX: usize = 1_000;

// Mailboxes: sharing.

/// Other users who are subscribed to a shared folder that a script creates. The delivery waits for an entry for each.
pub const NEW_FOLDER_GUESTS_MAX: usize = 100;
/// How long it waits for those entries: the shard of a guest must not hold up the owner's mail.
pub const NEW_FOLDER_GUESTS_TIMEOUT: Duration = Duration::from_secs(5);

// Mailboxes: changes.

/// How often a leader looks for COPYs that lost their session.
pub const COPY_LOOK_INTERVAL: Duration = Duration::from_secs(30);
/// How often a leader looks for accounts of an earlier release that must be indexed.
pub const INDEX_LOOK_INTERVAL: Duration = Duration::from_secs(10);

// DKIM.

/// How long a message waits for a concurrent copy in a `duplicate` test: longer than an election.
pub const DUPLICATE_CLAIM_TIMEOUT: Duration = Duration::from_secs(5);
/// How often it checks meanwhile: about the time of a delivery.
pub const DUPLICATE_CLAIM_POLL: Duration = Duration::from_millis(25);
/// When the claim of a delivery that failed may be removed: far more than clocks differ.
pub const DUPLICATE_CLAIM_LIFETIME_MS: u64 = 24 * 3600 * 1000;
/// Bytes of the scripts that a node keeps compiled, which takes a few times as much.
pub const COMPILED_SCRIPT_BYTES_MAX: usize = 32 * 1024 * 1024;
