//! Bounds of the OAuth tokens for relays.

use std::time::Duration;

/// One request for a token. It ends before the check of a login does, so that `doctor` can name the endpoint.
pub const TOKEN_TIMEOUT: Duration = Duration::from_secs(10);
/// A token is used for half its lifetime, and no longer than this. Microsoft's last an hour or more.
pub const TOKEN_USE_MAX: Duration = Duration::from_secs(3600);
/// Deliveries share a failed request for this long, so that a full queue neither floods the endpoint nor waits for it
/// message by message.
pub const TOKEN_FAILURE_KEPT: Duration = Duration::from_secs(5);
