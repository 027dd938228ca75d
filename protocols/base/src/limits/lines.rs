//! Bounds that the machines of SMTP, POP3 and ManageSieve share.

/// Bytes of input a server machine holds; beyond it the driver keeps them and stops reading. Large enough that message
/// data moves in chunks of tens of kilobytes, small enough for thousands of sessions.
pub const INPUT_BYTES_MAX: usize = 32 * 1024;

/// Bytes of replies gathered before they are handed to the driver although more commands are buffered.
pub const OUTPUT_BYTES_MAX: usize = 16 * 1024;
