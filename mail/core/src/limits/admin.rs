//! Bounds of administration.

/// A node's clock that is off by more, milliseconds, is told in `status`: dates in mail and retries suffer first.
pub const CLOCK_OFFSET_WARNED_MS: u64 = 5_000;
/// Items in one page of a listing; the client asks for the next.
pub const ADMIN_PAGE_ITEMS_MAX: usize = 1_000;
