//! Bounds of the jobs for DKIM keys, and of the times that jobs store.

/// Writes that replace the same DKIM keys within one such period share an operation id. Ids are remembered for a week.
pub const DKIM_WRITE_ID_PERIOD_MS: u64 = 24 * 3600 * 1000;
/// How often a domain can be removed and added again in that period before its first keys are written unconditionally.
pub const DKIM_WRITE_IDS_MAX: u8 = 8;
/// A stored time that is further ahead than this was written by a wrong clock: two trusted clocks differ by less.
pub const CLOCK_SLACK_MS: u64 = 2 * cluster::limits::CLOCK_TOLERANCE_MS.unsigned_abs();
/// A key signs so long after its record was found: secondary name servers and caches have it by then.
pub const DKIM_OVERLAP_MS: u64 = 2 * 24 * 3600 * 1000;
