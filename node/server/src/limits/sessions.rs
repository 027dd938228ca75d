//! Bounds on sessions, each with its reason. See also `docs/guide/security.md`.

use mail_logins::limits::logins::Rule;
use std::time::Duration;

/// Bounds of a pool.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PoolBounds {
    /// Sessions.
    pub sessions_max: usize,
    /// Of those, sessions that have not logged in.
    pub strangers_max: usize,
    /// Strangers of one address (an IPv4 address, an IPv6 /64). This machine's are not counted: proxies and tools.
    pub per_address_max: usize,
    /// Strangers of one network (an IPv4 /24, an IPv6 /56).
    pub per_network_max: usize,
    /// Sessions of one account.
    pub per_account_max: usize,
    /// Files a session has open.
    pub files_each: u64,
}

/// Sessions with other mail servers. They come in bursts and end soon; one that is refused comes again. Its socket, and a
/// message that comes in.
pub const RELAY_POOL: PoolBounds = PoolBounds {
    sessions_max: 2_000,
    strangers_max: 2_000,
    per_address_max: 50,
    per_network_max: 200,
    per_account_max: 100,
    files_each: 2,
};
/// Sessions in which users send mail: few at a time, and short.
pub const SUBMISSION_POOL: PoolBounds = PoolBounds {
    sessions_max: 2_000,
    strangers_max: 1_000,
    per_address_max: 50,
    per_network_max: 200,
    per_account_max: 100,
    files_each: 2,
};
/// Sessions in which users read mail: at 20 kB each an idle crowd of this size stays near 200 MB. Those that have not logged in
/// are few at any moment, even when an office behind one address comes back. A client opens five or so, a shared
/// mailbox has many clients. Bodies are open while they are read; those few are in the reserve.
pub const IMAP_POOL: PoolBounds = PoolBounds {
    sessions_max: 10_000,
    strangers_max: 2_000,
    per_address_max: 100,
    per_network_max: 400,
    per_account_max: 200,
    files_each: 1,
};
/// Sessions in which programs fetch mail and leave: short, and many at the full hour. An account has few such programs. A socket, and
/// the body of a large message.
pub const POP3_POOL: PoolBounds = PoolBounds {
    sessions_max: 2_000,
    strangers_max: 1_000,
    per_address_max: 100,
    per_network_max: 400,
    per_account_max: 20,
    files_each: 2,
};
/// Sessions in which owners change their Sieve scripts: rare and short.
pub const MANAGESIEVE_POOL: PoolBounds = PoolBounds {
    sessions_max: 400,
    strangers_max: 200,
    per_address_max: 50,
    per_network_max: 100,
    per_account_max: 20,
    files_each: 1,
};
/// Sessions with agents of this machine or this network, which wait for each other.
pub const LMTP_POOL: PoolBounds = PoolBounds {
    sessions_max: 250,
    strangers_max: 250,
    per_address_max: 250,
    per_network_max: 250,
    per_account_max: 0,
    files_each: 2,
};
/// Files that the rest of the node has open when it is busy: tables of the index, logs, bodies and sockets of deliveries,
/// the cluster port, HTTP, the admin socket. Sessions get what is left of the system's limit.
pub const DESCRIPTORS_RESERVED: u64 = 1_024;
/// No pool is made smaller than this for want of files.
pub const POOL_SESSIONS_MIN: usize = 16;
/// From the connection to the login, TLS and wrong passwords included: people do not type passwords into sessions. Only
/// listeners with a login.
pub const LOGIN_TIME_MAX: Duration = Duration::from_secs(2 * 60);
/// How long a session may take to say goodbye when that time is over, before it is cut.
pub const LOGIN_OVERDUE_GRACE: Duration = Duration::from_secs(10);
/// How long a session whose login was revoked may take to finish its response and say goodbye, before it is cut.
pub const REVOKED_GRACE: Duration = Duration::from_secs(1);
/// A session gives up its actor after one to two such times without work. A new actor takes microseconds. The time is short
/// because the clients of a failed node arrive all at once, and the allocator keeps the memory of the most actors that ever ran.
pub const HIBERNATE_AFTER: Duration = Duration::from_millis(100);
/// What an SMTP session may wait for its client, in sum, for each message up to its data. RFC 5321 section 4.5.3.2.7 asks for five
/// minutes for each command, which a client of good will uses once at most.
pub const SMTP_ENVELOPE_WAIT_MAX: Duration = Duration::from_secs(10 * 60);
/// What it may wait for the data of a message before a rate is asked for: slow starts, a tunnel.
pub const SMTP_DATA_GRACE: Duration = Duration::from_secs(2 * 60);
/// What an IMAP session may wait for the rest of a command or message that has begun, before a rate is asked for.
pub const IMAP_COMMAND_GRACE: Duration = Duration::from_secs(5 * 60);
/// Bytes per second that a client sends or takes at least, on average and beyond the grace: a tenth of the slowest mobile
/// network.
pub const CLIENT_BYTES_PER_SECOND_MIN: u64 = 256;
/// Connections of one address that end without a login, or with other servers: so many at once, and ten per second for
/// good. Each costs a line in the log, and with TLS a millisecond of a processor.
pub const CONNECTIONS_RULE: Rule = Rule { failures_max: 600, forgiven_every: Duration::from_millis(100) };
/// Addresses whose connections are counted, per service.
pub const CONNECTIONS_COUNTED_MAX: usize = 16 * 1024;
/// How often a listener that refuses connections says so in the log, and how many it were.
pub const REFUSALS_LOG_INTERVAL: Duration = Duration::from_secs(10);
