//! Bounds of the LDAP client.

use std::time::Duration;

/// Replicas of a source, and again its referred servers. Each gets a share of one login's time.
pub const SERVERS_MAX: usize = 16;
/// Idle connections to one directory. A login holds one for three round trips.
pub const IDLE_CONNECTIONS_MAX: usize = 8;
/// How long a server may be silent before the next one is tried beside it.
pub const FAILOVER_DELAY: Duration = Duration::from_secs(1);
/// Entries of one page: OpenLDAP's default size limit, and half of Active Directory's.
pub const PAGE_ENTRIES: i32 = 500;
/// One search result. A group of 200,000 members fits.
pub const ENTRY_BYTES_MAX: usize = 32 << 20;
/// The response to a bind or to StartTLS, which holds a line of text at most.
pub const RESULT_BYTES_MAX: usize = 64 << 10;
/// All responses for one login: a user and the names of its groups.
pub const LOOKUP_BYTES_MAX: usize = 4 << 20;
/// All responses for one listing: about a million users.
pub const LISTING_BYTES_MAX: usize = 512 << 20;
/// One response of a listing. A search without an index can be slow to begin.
pub const LISTING_RESPONSE_TIMEOUT: Duration = Duration::from_secs(60);
/// A whole listing, so that a server that pages forever does not block synchronisation.
pub const LISTING_TIMEOUT: Duration = Duration::from_secs(15 * 60);
/// Referrals that one search follows; a forest has fewer domains.
pub const REFERRALS_MAX: usize = 64;
/// What is shown of a server's diagnostic message. Active Directory's are half as long.
pub const DIAGNOSTIC_CHARACTERS_MAX: usize = 400;
/// Parentheses within each other in a configured filter, whose parser is recursive.
pub const FILTER_DEPTH_MAX: usize = 16;
