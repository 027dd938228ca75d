//! Bounds of the PAM helper.

use std::time::Duration;

/// A request: a name and a password, escaped for JSON.
pub const REQUEST_BYTES_MAX: u64 = 64 * 1024;
/// A reply: about half a million users.
pub const REPLY_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Listing all users, which NSS may fetch over the network. The helper ends every request after this time.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(300);
/// Requests at a time with `--listen`, each with two processes. The socket unit has the same number.
pub const CONNECTIONS_MAX: usize = 128;
/// `LOGIN_NAME_MAX` of Linux, without the NUL.
pub const NAME_BYTES_MAX: usize = 255;
