//! Bounds of turning a user's file into text.

/// Bytes of a file from which its code page is guessed. The detector scores each byte in 27 encodings, which would take
/// minutes for the largest imports. This much holds hundreds of contacts or events.
pub const GUESS_BYTES_MAX: usize = 256 * 1024;
