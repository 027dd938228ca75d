//! Limits of the expiry of mail in folders.

use std::time::Duration;

/// Messages that are examined for one batch. It bounds a read when most of them are spared.
pub const EXAMINED_PER_BATCH_MAX: usize = 1_000;
/// The oldest messages of Junk that are examined to make room in a full mailbox, while a sender waits.
pub const EXAMINED_FOR_ROOM_MAX: usize = 20_000;
/// Between looks for new archives, whose mail must not expire.
pub const ARCHIVES_INTERVAL: Duration = Duration::from_secs(5);
/// Between searches for expired mail, unless one of the site's retentions is shorter.
pub const SEARCH_INTERVAL: Duration = Duration::from_secs(3600);
/// Batches of one folder in one search, so that it does not hold up the others. The next search continues there.
pub const BATCHES_MAX: usize = 400;
