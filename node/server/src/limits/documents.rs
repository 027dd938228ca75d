//! Bounds of extracting the text of attached documents. The crate `documents` has those within one document.

use std::time::Duration;

/// A document, which the child holds in memory: more than a message of the default size can carry.
pub const INPUT_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Bytes that pass the socket at a time.
pub const CHUNK_BYTES: usize = 64 * 1024;
/// The child's heap: the largest input, its parsed objects, and one decompressed stream.
pub const MEMORY_BYTES_MAX: u64 = 512 * 1024 * 1024;
/// The child's CPU time. Other accounts' documents wait that long for a hostile one.
pub const CPU_SECONDS_MAX: u64 = 10;
/// Ends a child that hangs without computing. One that computes with a tenth of a processor ends sooner.
pub const TIMEOUT: Duration = Duration::from_secs(120);
/// How often the wait for a child checks whether the node stops.
pub const STOP_CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// Attempts for a document whose child hangs or is killed from outside, which may or may not be its fault.
pub const ATTEMPTS_MAX: u32 = 3;
/// After so long the next document of an account waits for those of the other accounts.
pub const TURN: Duration = Duration::from_secs(2);
/// A turn is at least so many times as long as listing its Emails took, so that huge accounts advance too.
pub const TURN_PER_LISTING: u32 = 4;
/// How often the index of documents is committed while mail has none. Searches check such mail by its digest.
pub const IDLE_COMMIT_INTERVAL: Duration = Duration::from_secs(30);
