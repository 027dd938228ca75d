//! The bounds of DNS lists of domains and of an account's history.

use std::time::Duration;

/// How long a message waits for the DNS lists of its links' domains, which are all asked at once.
pub const URIBL_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a list is skipped after its test queries got no answer, so that it does not delay every message.
pub const URIBL_RETRY_WAIT: Duration = Duration::from_secs(60);
