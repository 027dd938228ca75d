//! Limits of the Junk digest.

use std::time::Duration;

/// Mail that scores this many points or more above the threshold is not doubtful. Misfiled letters were measured at up
/// to 2 points above it; this is twice as much.
pub const MARGIN_POINTS: u32 = 4;
/// The least time between two digests for one account.
pub const GAP: Duration = Duration::from_secs(24 * 3600);
/// A digest is due when a message has waited this long, or a quarter of `junk-retention` if that is shorter. Users who
/// look into Junk every day get none.
pub const DELAY_MAX: Duration = Duration::from_secs(24 * 3600);
/// Listed mail stays this long, or half of `junk-retention` if that is shorter. It outlasts a week's absence.
pub const NOTICE_MAX: Duration = Duration::from_secs(7 * 24 * 3600);
/// Messages in one digest, so that it can be skimmed in a minute or two. The others come in the next ones.
pub const ENTRIES_MAX: usize = 50;
/// Characters of a subject, a name or an address: about a line.
pub const TEXT_CHARS_MAX: usize = 70;
/// A link outlasts `junk-retention` by this much, so that it can still explain where its message went.
pub const LINK_GRACE: Duration = Duration::from_secs(30 * 24 * 3600);
/// Between searches of a shard, unless the delay is shorter.
pub const SEARCH_INTERVAL: Duration = Duration::from_secs(3600);
/// Messages of one account that a step examines, so that a large Junk folder does not hold up the other accounts.
pub const EXAMINED_MAX: usize = 2_000;
/// No further mail is examined while this many doubtful messages wait. Their UIDs must fit into one object.
pub const WAITING_MAX: u64 = 10_000;
/// Ranges of UIDs that were listed only in unconfirmed digests. They must fit into the same object, so beyond this the
/// oldest are joined, which also keeps the spam between them.
pub const KEPT_RANGES_MAX: usize = 5_000;
/// The record of a domain's lists of held spam: some 3,000 messages. With one more list it must fit into a setting.
pub const HELD_LEDGER_BYTES_MAX: usize = 128 * 1024;
/// Digests that an account remembers. At one in each [`GAP`] they cover [`NOTICE_MAX`], also for a digest that is
/// opened after a week.
pub const REMEMBERED_MAX: usize = 16;
/// Copies of a message that an account's rescues queue for one target in a day. Each can bounce to a forged sender.
pub const RESCUES_A_DAY_MAX: u8 = 3;
