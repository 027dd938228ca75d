//! Bounds on guessing passwords, each with its reason. See also `docs/guide/security.md`.

use std::time::Duration;

/// Between a node's entries that record last logins: the first logins of a day share entries.
pub const LAST_LOGIN_PAUSE: Duration = Duration::from_secs(2);

/// When a counter is full and how it empties.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rule {
    /// Failures at which it is full.
    pub failures_max: u32,
    /// One failure is forgiven in this time.
    pub forgiven_every: Duration,
}

/// Failures of one address (an IPv4 address, an IPv6 /64) before its logins are refused unchecked: an office behind one address
/// with a few stale passwords stays below. One is forgiven every half minute: 2,880 guesses a day.
pub const ADDRESS_RULE: Rule = Rule { failures_max: 20, forgiven_every: Duration::from_secs(30) };
/// Failures of one network (an IPv4 /24, an IPv6 /56, which one customer of a provider has): 8,640 guesses a day.
pub const NETWORK_RULE: Rule = Rule { failures_max: 60, forgiven_every: Duration::from_secs(10) };
/// Failures for one account name, existing or not, from networks where it never logged in: 2,400 guesses a day for all
/// networks of the world together. Over it, only known networks may try.
pub const ACCOUNT_RULE: Rule = Rule { failures_max: 100, forgiven_every: Duration::from_secs(36) };
/// Failures with one name and password from one address. While one is not forgiven, further ones count only here. Over
/// it, the password is refused unchecked in networks where the account never logged in.
pub const REPEAT_RULE: Rule = Rule { failures_max: 20, forgiven_every: Duration::from_secs(300) };
/// Failures for one account from one address in a network where it has logged in: a telephone that still has the old
/// password must not lock its owner's laptop out. Over it, checks wait [`KNOWN_WAIT`], [`KNOWN_AT_ONCE_MAX`] at a time.
pub const KNOWN_RULE: Rule = Rule { failures_max: 20, forgiven_every: Duration::from_secs(10) };
/// How long a check waits over [`KNOWN_RULE`]; clients wait half a minute and longer.
pub const KNOWN_WAIT: Duration = Duration::from_secs(8);
/// Checks that wait so at a time, per account and address: with the wait one guess in two seconds.
pub const KNOWN_AT_ONCE_MAX: u32 = 4;
/// Logins under way per unknown address, network or account: what a burst may try before its first failure counts.
/// A new office whose clients all come at once tries the rest again.
pub const UNDER_WAY_MAX: u32 = 64;
/// Those of them that may wait for a login source. The rest are for local accounts while the source hangs.
pub const UNDER_WAY_AT_SOURCES_MAX: u32 = 48;
/// Counters of each kind: 16 networks of 4,096 addresses each attack before one is forgotten early, and then the one
/// with the fewest failures is. 100 bytes each.
pub const COUNTERS_MAX: usize = 64 * 1024;
/// Entries looked at to find one that may be forgotten: few, because it is done within a login.
pub const FORGOTTEN_AMONG: usize = 16;
/// Networks known for accounts: ten for each of 10,000 accounts; 40 bytes each in memory and in the file.
pub const KNOWN_MAX: usize = 100_000;
/// How long a network stays known after its last login: a holiday, and most telephones' change of network.
pub const KNOWN_LIFETIME: Duration = Duration::from_secs(90 * 24 * 3600);
/// How often known networks are saved. A crash forgets less than this: their owners are treated as strangers once more.
pub const KNOWN_SAVE_INTERVAL: Duration = Duration::from_secs(60);
/// A network that was seen so recently is not noted again: the usual login costs no message and no write.
pub const KNOWN_NOTED_AGAIN_AFTER: Duration = Duration::from_secs(24 * 3600);
/// The pause before the first wrong passwords are answered; doubled with every fifth failure.
pub const FAILURE_PAUSE_MIN: Duration = Duration::from_secs(1);
/// The longest such pause: below what clients wait for an answer.
pub const FAILURE_PAUSE_MAX: Duration = Duration::from_secs(8);
/// Failures after which the pause is doubled.
pub const FAILURES_PER_DOUBLING: u32 = 5;
/// The pause before a refused login is answered, so that it is not simply repeated.
pub const REFUSAL_PAUSE: Duration = Duration::from_secs(2);
/// How often nodes tell each other of failures. A guesser who spreads over nodes gains its bound once per node.
pub const NEWS_INTERVAL: Duration = Duration::from_secs(2);
/// Counters told of in one message: 40 kB. The rest follow with the next.
pub const NEWS_MAX: usize = 2_000;
/// Counters that wait to be told of; while a peer is away more are not gathered for it.
pub const NEWS_WAITING_MAX: usize = 16 * 1024;
/// Password checks that wait for a processor. When all are taken, a newcomer gets the place of the network with the most.
pub const CHECKS_WAITING_MAX: usize = 1_024;
/// How long a login waits for a processor: below what clients wait.
pub const CHECK_PATIENCE: Duration = Duration::from_secs(20);
/// Password checks that a queue of higher priority gets in a row while one of lower priority waits. Then the lower one gets a check.
pub const CHECKS_IN_A_ROW: u32 = 3;
/// Failures of an address or a network that are not forgiven, from which on its checks wait behind those of others: more than a
/// person mistypes.
pub const GUESSING_FAILURES_MIN: u32 = 10;
/// How long a confirmation allows dangerous commands: enough for several steps, and for a retry on another node.
pub const CONFIRMATION_MS: u64 = 5 * 60 * 1000;
/// A session that was opened without a quorum cannot be revoked, so it is short.
pub const EMERGENCY_SESSION_MS: u64 = 60 * 60 * 1000;
/// Time to log in at an OpenID provider, and again for our second factor: people look for their telephone.
pub const SIGN_ON_STEP_MS: u64 = 15 * 60 * 1000;
/// Of a provider's error code in the log. Registered codes are shorter.
pub const SIGN_ON_ERROR_CHARS_MAX: usize = 64;
