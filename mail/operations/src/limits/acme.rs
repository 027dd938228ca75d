//! Bounds of ordering certificates.

use std::time::Duration;

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
/// How often the leader looks for due names. It reads rows only after the directory has changed.
pub const SCHEDULE_INTERVAL: Duration = Duration::from_millis(500);
/// Names in progress at a time: a slow one leaves room for others, and the CA sees few requests per second.
pub const ATTEMPTS_MAX: usize = 4;
/// One attempt, including the transfer of a dns-01 record to secondary name servers.
pub const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(600);
/// The first pause between polls of an order; it doubles.
pub const POLL_INTERVAL_MIN: Duration = Duration::from_millis(100);
/// The longest one: CAs take seconds to minutes.
pub const POLL_INTERVAL_MAX: Duration = Duration::from_secs(5);
/// The longest `Retry-After` that is honoured between polls, so that an attempt sees its order a few times.
pub const POLL_RETRY_AFTER_MAX: Duration = Duration::from_secs(120);
/// After a name's first failure. It quadruples, so an hour has four failures; Let's Encrypt allows five.
pub const NAME_BACKOFF_MIN_MS: u64 = MINUTE_MS;
/// Leaves dozens of attempts in the last third of a certificate's life.
pub const NAME_BACKOFF_MAX_MS: u64 = 6 * HOUR_MS;
/// A name whose addresses have changed is retried at once after at most so many failures.
pub const PROMPT_RETRIES_MAX: u32 = 2;
/// And after this long otherwise: the addresses of some names change with every query.
pub const MOVED_BACKOFF_MS: u64 = HOUR_MS;
/// After the CA's first failure, which may be one lost connection. It doubles.
pub const CA_BACKOFF_MIN_MS: u64 = 2_000;
/// The end of an outage is noticed within this time.
pub const CA_BACKOFF_MAX_MS: u64 = 30 * MINUTE_MS;
/// So many failures of the CA in a row are an outage, which `status` shows.
pub const OUTAGE_FAILURES_MIN: u32 = 3;
/// The longest `Retry-After` that is honoured: the period of the longest rate limits.
pub const RETRY_AFTER_MAX_MS: u64 = 7 * 24 * HOUR_MS;
/// Between lookups of a new name, whose record the operator may be publishing right now.
pub const DNS_INTERVAL_MIN_MS: u64 = 2_000;
/// The interval grows to this fraction of the time waited: 3 s after ten minutes.
pub const DNS_INTERVAL_DIVISOR: u64 = 200;
/// For a name that may never be published.
pub const DNS_INTERVAL_MAX_MS: u64 = 15 * MINUTE_MS;
/// The names of all domains together are looked up at most ten times a second.
pub const DNS_INTERVAL_PER_NAME_MS: u64 = 100;
/// Between requests for renewal information, whatever the CA asks for (RFC 9773 section 4.3.2).
pub const ARI_INTERVAL_MIN_MS: u64 = MINUTE_MS;
/// The longest such interval, and the one after an error (RFC 9773 section 4.3.3).
pub const ARI_INTERVAL_MAX_MS: u64 = 6 * HOUR_MS;
/// A certificate is kept for this fraction of its lifetime, so that a wrong clock or window causes no loop of orders.
pub const KEPT_DIVISOR: u64 = 200;
/// A certificate ends soon in this last fraction of its lifetime: half of the time for its renewal has passed.
pub const ENDS_SOON_DIVISOR: u64 = 6;
/// But no earlier than this before its end.
pub const ENDS_SOON_MAX_MS: u64 = 14 * 24 * HOUR_MS;
/// Of a CA's error text, which is stored and shown.
pub const REASON_CHARACTERS_MAX: usize = 600;
/// Names in one reply, which has to fit a frame of the admin socket.
pub const PAGE_NAMES_MAX: usize = 250;
/// Names that `status` warns about one by one.
pub const WARNINGS_MAX: usize = 5;
/// Tries of a command whose rows the leader changes at the same time.
pub const COMMAND_TRIES_MAX: usize = 8;
/// Before the first order for a new host name: a joining node is a member before it listens for the challenge.
pub const NEW_HOST_DELAY_MS: u64 = 5_000;
