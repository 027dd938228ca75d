//! Bounds of alerts and of `doctor`.

/// Free bytes or inodes below which the disk is reported: before deleted mail is erased early and new mail refused.
pub const DISK_LOW_PERCENT: u64 = 10;
