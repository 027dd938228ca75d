//! Bounds of proposals, reads and delegated work that go to other nodes.

use super::DISK_STALLED_MAX;
use std::time::Duration;

/// First backoff before a proposal or a read is retried.
pub const RETRY_BACKOFF_MIN: Duration = Duration::from_millis(10);
/// The longest such backoff: an election takes several of them.
pub const RETRY_BACKOFF_MAX: Duration = Duration::from_millis(100);
/// Timeout of one attempt to propose on another node before its leader is looked up again. A proposer without a replica
/// does not notice that its leader has failed.
pub const FORWARD_TIMEOUT: Duration = Duration::from_secs(2);
/// The same when the leader is known to have a slow disk.
pub const FORWARD_TIMEOUT_SLOW: Duration = DISK_STALLED_MAX;
/// Timeout of a read-index request to the leader.
pub const READ_INDEX_TIMEOUT: Duration = Duration::from_secs(1);
/// How long proposals and reads wait for the local replica to apply what the leader has, before they go on without it.
pub const CATCH_UP_WAIT_MAX: Duration = Duration::from_millis(500);
/// How long a replica that lagged is not waited for.
pub const LAGGING_REMEMBERED_FOR: Duration = Duration::from_secs(1);
/// Views of rows that are open for other nodes at a time: each pins a snapshot of the rows.
pub const VIEWS_SERVED_MAX: usize = 256;
/// Bytes of rows in one response to a scan from another node.
pub const VIEW_CHUNK_BYTES: usize = 64 * 1024;
/// Memory for the rows that one view remembers of another node: some ten responses.
pub const VIEW_CACHE_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Reads near each other that a view sends to another node before it reads ahead. A delivery needs no more.
pub const VIEW_READ_AHEAD_AFTER: u32 = 3;
/// How often a view reads ahead in a table without using any of it.
pub const VIEW_READ_AHEAD_TRIES: u32 = 8;
/// A view that answers from memory asks its node again after this long: well within [`VIEW_IDLE_MAX`].
pub const VIEW_KEEP_ALIVE: Duration = Duration::from_secs(5);
/// A view is closed when it is unused for this long.
pub const VIEW_IDLE_MAX: Duration = Duration::from_secs(30);
/// Delegated work that a node runs at a time: half of [`super::STREAMS_MAX`], which leaves room for bodies.
pub const DELEGATIONS_SERVED_MAX: usize = 512;
/// The same for one account, so that it cannot starve the others.
pub const DELEGATIONS_PER_ACCOUNT_MAX: usize = 32;
/// Bytes of answers that a delegate sends ahead of what was consumed: 17 MB/s at a round trip of 30 ms.
pub const DELEGATION_WINDOW_BYTES: usize = 512 * 1024;
/// Larger answers travel in pieces of this size, so that the window holds for them too.
pub const DELEGATION_PIECE_BYTES: usize = 128 * 1024;
/// Timeout of opening a stream to a delegate on a LAN, with the dial. Another replica may be quicker.
pub const DELEGATION_OPEN_TIMEOUT: Duration = Duration::from_millis(1500);
/// Interval of a delegate's signs of life, which tell a long computation from a lost stream.
pub const DELEGATION_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
/// Interval at which the caller of a silent delegate checks whether that node still answers probes.
pub const DELEGATION_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// A delegate that answers probes is given up after this silence. Long, because bodies share the connection.
pub const DELEGATION_SILENCE_MAX: Duration = Duration::from_secs(4);
/// Timeout of one read of rows on another node.
pub const VIEW_READ_TIMEOUT: Duration = Duration::from_secs(3);
