//! Bounds of the checks of incoming mail.

pub use mail_core::limits::inbound::*;

use std::time::Duration;

/// How long the DNS is asked about one incoming message (RFC 7208 section 4.6.4 asks for at least 20 s). What is not known then is a
/// temporary error, and the message is taken.
pub const AUTHENTICATION_PATIENCE: Duration = Duration::from_secs(20);
/// The same for a private client. Devices give up early, and must still deliver while the site has no DNS.
pub const PRIVATE_AUTHENTICATION_PATIENCE: Duration = Duration::from_secs(3);
/// Received fields that are read to find the host before a gateway. Hosted services add about six.
pub const GATEWAY_HOPS_MAX: usize = 16;
/// Names of one address that are looked at: a host has one, a balancer perhaps some.
pub const HOST_NAMES_MAX: usize = 10;
/// How soon a host that is greylisted may come back, and how late: the range of RFC 6647 section 5.
pub const GREYLIST_EARLIEST_MS: u64 = 60_000;
/// See [`GREYLIST_EARLIEST_MS`].
pub const GREYLIST_LATEST_MS: u64 = 24 * 3_600_000;
/// How long a host that came back is known after its last message: monthly newsletters are not delayed again.
pub const GREYLIST_ORIGIN_LIFETIME_MS: u64 = 35 * 24 * 3_600_000;
/// How often the other nodes are told that a known host is in use.
pub const GREYLIST_TOLD_AGAIN_MS: u64 = 24 * 3_600_000;
/// Messages and hosts that are remembered: 50 bytes each.
pub const GREYLIST_TRIES_MAX: usize = 200_000;
/// See [`GREYLIST_TRIES_MAX`].
pub const GREYLIST_ORIGINS_MAX: usize = 100_000;
/// Messages and hosts in one notice to the other nodes: 100 kB. In a flood the rest is not told.
pub const GREYLIST_NEWS_MAX: usize = 4_000;
/// Protocol errors and refused recipients that a foreign host may cause without delay; Postfix's `smtpd_soft_error_limit`.
pub const TARPIT_AFTER_MISTAKES: u32 = 10;
/// The delay for each further one. A session ends after 120 at the latest, so a reply stays within the client's 5 minutes.
pub const TARPIT_DELAY: Duration = Duration::from_secs(1);
/// The start of a message in which signatures are left out of its digest: room for several with 4096-bit keys.
pub const DIGEST_START_BYTES: usize = 16 * 1024;
/// After so long without a commit, an attempt is recorded for its retry. Longer than an election, because it then
/// needs a second entry.
pub const STALLED_AFTER: Duration = Duration::from_secs(2);
/// Equal messages with abandoned attempts that one message tries to resume. Each try is an entry.
pub const RESUME_TRIES_MAX: usize = 8;
