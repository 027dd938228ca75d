//! Bounds of undelete.

/// The longest retention, ten years: anything longer is a typing error.
pub const RETENTION_SECONDS_MAX: u64 = 3653 * 24 * 3600;
