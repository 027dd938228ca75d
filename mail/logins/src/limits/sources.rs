//! Limits of logins through PAM, LDAP and OpenID Connect.

use std::time::Duration;

/// For one login, unless the source has its own timeout.
pub const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(10);
/// Added to the time limit, so that the client's own timeout, which names the step, comes first.
pub const TIME_LIMIT_MARGIN: Duration = Duration::from_secs(1);
/// Concurrent requests of one node to one source.
pub const REQUESTS_IN_FLIGHT_MAX: usize = 32;
/// Requests that wait behind those. Further ones fail at once.
pub const REQUESTS_WAITING_MAX: usize = 512;
/// Between two warnings about the same source.
pub const OUTAGE_WARNING_INTERVAL: Duration = Duration::from_secs(60);
/// How long an accepted password or token is not checked again. JMAP clients send it with every request.
pub const ACCEPTED_LIFETIME: Duration = Duration::from_secs(60);
/// How long a rejected password or token is not checked again. Mail programs repeat a stale one, which would use up a
/// directory's lockout count or a provider's rate limit. A user who was unlocked waits this long for the next check.
pub const REJECTED_LIFETIME: Duration = Duration::from_secs(60);
/// Accepted passwords, accepted tokens, and rejected ones, that a node caches: about 200 bytes each.
pub const ACCEPTED_MAX: usize = 100_000;
/// How long a login lasts whose token has no known expiry, in milliseconds.
pub const DEFAULT_TOKEN_LIFETIME_MS: u64 = 3600 * 1000;
