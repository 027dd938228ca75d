//! Bounds of scrubbing, checksums and the replacement of damaged replicas.

use std::time::Duration;

/// The pace of a scheduled scrub: a tenth of a spinning disk, and more than a terabyte a day.
pub const SCRUB_BYTES_PER_SECOND: u64 = 16 * 1024 * 1024;
/// What opening a file counts towards that pace, so that small mail does not use up the disk's seeks.
pub const SCRUB_FILE_COST_BYTES: u64 = 128 * 1024;
/// Suspect bodies that the scrub repairs together, since each repair reads all names.
pub const SCRUB_REPAIR_BATCH: usize = 1_000;
/// The work of a scrub that a restart repeats.
pub const SCRUB_SAVE_INTERVAL: Duration = Duration::from_secs(10);
/// How often the schedule reads the clock, which may jump.
pub const SCRUB_CLOCK_INTERVAL: Duration = Duration::from_secs(600);
/// A scrub that left a replica unchecked or diverged is repeated after this time, not after a month.
pub const SCRUB_RETRY_INTERVAL: Duration = Duration::from_secs(24 * 3_600);
/// Checksums that a replica remembers: every node may ask for one of the directory at the same time.
pub const CHECKSUMS_KEPT_MAX: usize = model::limits::NODES_MAX;
/// A replica that has not applied the request for a checksum after this time is left out of the comparison.
pub const CHECKSUM_APPLY_TIMEOUT: Duration = Duration::from_secs(15);
/// The longest wait for a replica to hash its rows: tens of gigabytes on a slow disk.
pub const CHECKSUM_TIMEOUT: Duration = Duration::from_secs(3_600);
/// The first pause between requests for a checksum: a small shard takes milliseconds.
pub const CHECKSUM_POLL_MIN: Duration = Duration::from_millis(5);
/// The longest such pause.
pub const CHECKSUM_POLL_MAX: Duration = Duration::from_secs(1);
/// The timeout of each step in giving up a replica, which may include an election.
pub const REPLACE_TIMEOUT: Duration = Duration::from_secs(60);
/// Bodies that a salvage has the replicas verify at once. If one was deleted since, each replica scans all its names.
pub const SALVAGE_BATCH_BODIES: usize = 2048;
/// Their bytes, which a slow disk reads well within [`REPLACE_TIMEOUT`].
pub const SALVAGE_BATCH_BYTES: u64 = 128 * 1024 * 1024;
/// How often the scrub checks whether such a replica has stopped.
pub const REPLACE_POLL: Duration = Duration::from_millis(200);
/// How often a node checks whether its database is damaged, and then whether its peers can do without it.
pub const DAMAGE_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// The free space that an automatic rebuild needs, relative to the data: small files take whole blocks, and mail grows.
pub const REBUILD_SPACE_PERCENT: u64 = 150;
/// Lost bodies that the nodes search for at a time. Each search reads all names, and its rows must fit an admin reply.
pub const LOST_BODIES_PER_SEARCH_MAX: usize = 64;
/// How long a node may take for that: a read barrier, and the names of millions of messages.
pub const LOST_SEARCH_TIMEOUT: Duration = Duration::from_secs(60);
