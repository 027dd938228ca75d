//! Bounds of the records of abandoned attempts.

use std::time::Duration;

/// Abandoned attempts that a node remembers. An outage leaves one for each message that was in flight at its start.
pub const ABANDONED_MAX: usize = 8_192;
/// The size of their file: a record has 65 bytes.
pub const ABANDONED_FILE_BYTES_MAX: usize = 66 * ABANDONED_MAX;
/// Records in one call, which shares the control lane with heartbeats.
pub const ABANDONED_PER_CALL_MAX: usize = 1_024;
/// How long a temporary failure waits until all nodes have its record. The sender must hear of it in seconds (I10).
pub const ABANDONED_TIMEOUT: Duration = Duration::from_millis(500);
/// Pause between calls to a peer that lacks records: one that returns should have them before an election ends.
pub const ABANDONED_SYNC_INTERVAL: Duration = Duration::from_millis(100);
/// Interval of attempts to save them on a failing disk, and of checks for new peers.
pub const ABANDONED_RETRY_INTERVAL: Duration = Duration::from_secs(2);
