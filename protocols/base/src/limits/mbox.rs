//! Bounds of reading mbox files.

/// Bytes of a separator line: the longest address and a date take a third of it.
pub const SEPARATOR_BYTES_MAX: usize = 1024;
/// Bytes of a header that are searched for state fields. Postfix cuts a field at 100 KB, Exchange a header at 256.
pub const HEADER_BYTES_MAX: usize = 256 * 1024;
/// Bytes with which the scanner always advances: a separator and a header, with room to spare.
pub const WINDOW_BYTES: usize = 4 * HEADER_BYTES_MAX;
/// Bytes between the end that Content-Length gives and the next separator: a line end and an empty line, with CRLF.
pub const GAP_BYTES_MAX: usize = 4;
/// Findings listed for one message; each further cause is listed once. A digest can have thousands of odd lines.
pub const REPEATED_FINDINGS_MAX: usize = 8;
/// Findings of one message in all: room for those, and for each cause once.
pub const FINDINGS_MAX: usize = 34;
