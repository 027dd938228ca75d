//! Bounds of CalDAV and CardDAV requests on one node.

/// Changes of one account that are planned at a time, while they do not conflict.
pub const WRITES_PER_ACCOUNT_MAX: usize = 8;
