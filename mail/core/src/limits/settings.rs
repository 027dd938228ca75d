//! Bounds of the cluster's settings.

use std::time::Duration;

/// One value, or one item of a list: a URL or a login with a long token fits.
pub const ITEM_BYTES_MAX: usize = 8_192;
/// The path of a Unix socket: Linux's `sun_path` without its terminator.
pub const SOCKET_PATH_BYTES_MAX: usize = 107;
/// Changes in the history. Settings change a few times a year.
pub const HISTORY_LENGTH: u64 = 100;
/// The items of a list that the history and a node's list of overrides repeat, in bytes: a screenful.
pub const EXCERPT_BYTES_MAX: usize = 2_048;
/// Earlier values of `queue-expiry` by which queued messages are recognised. No message is older than a month.
pub const FORMER_EXPIRIES_MAX: usize = 32;
/// Attempts of a change. Each one that fails has lost against another administrator's change.
pub const CHANGE_ATTEMPTS_MAX: usize = 16;
/// How long a restarted node waits for changes that it has missed: an election. Then it serves with its own copy.
pub const START_WAIT_MAX: Duration = Duration::from_secs(2);
/// The pause before a node tries again to record its overrides: an election.
pub const PUBLISH_RETRY_WAIT: Duration = Duration::from_secs(1);
/// RFC 5321 section 4.5.3.1.7: every server must accept this much.
pub const MESSAGE_BYTES_MIN: u64 = 64 * 1024;
/// How long the greeting may be held back: clients wait for five minutes (RFC 5321 section 4.5.3.2.1), and a place is
/// taken.
pub const GREETING_DELAY_SECONDS_MAX: u64 = 30;
