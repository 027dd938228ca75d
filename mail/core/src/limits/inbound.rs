//! Bounds of the checks of incoming mail.

use std::time::Duration;

/// How long a DNS list may take to answer about a host, before it counts as not listed: the host is asked to wait
/// meanwhile.
pub const DNS_LIST_PATIENCE: Duration = Duration::from_secs(10);
/// How often the test entries of a DNS list are looked at (RFC 5782 section 5).
pub const DNS_LIST_CHECK_INTERVAL: Duration = Duration::from_secs(3600);
