//! Bounds of the ManageSieve machine (I9), and the timeout its driver keeps.

pub use protocols_base::limits::scripts::{SCRIPT_BYTES_MAX, SCRIPT_NAME_BYTES_MAX, SCRIPT_OBJECT_BYTES_MAX};
use std::time::Duration;

/// Bytes of a command without its script, and of all that comes before a login: the longest SASL message fits.
pub const COMMAND_BYTES_MAX: usize = 16 * 1024;

/// Bytes of scripts over their bound that are read past a refusal, so that the session goes on. Beyond it the connection is closed.
pub const DISCARD_BYTES_MAX: u64 = 4 * 1024 * 1024;

/// Commands in a row that are answered `NO` for their form before the connection is closed.
pub const BAD_COMMANDS_MAX: u32 = 20;

/// Failed logins before the connection is closed.
pub const LOGIN_FAILURES_MAX: u32 = 5;

/// Silence after which a session ends: at least 30 minutes after a login (RFC 5804 section 1.2).
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(31 * 60);
