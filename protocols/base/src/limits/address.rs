//! Bounds of mail addresses.

/// Longest local part in bytes. RFC 5321 section 4.5.3.1.1 says 64 and allows more; return addresses of mailing
/// lists (VERP) are often beyond 64 and their mail must not be lost.
pub const LOCAL_PART_BYTES_MAX: usize = 256;

/// Longest domain in bytes (RFC 5321 section 4.5.3.1.2).
pub const DOMAIN_BYTES_MAX: usize = 255;
