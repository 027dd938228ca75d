//! Bounds of administration.

pub use mail_core::limits::admin::*;

use std::time::Duration;

/// How often a plan for a shard is made again because somebody else changed its placement meanwhile.
pub const STALE_PLANS_MAX: usize = 8;
/// How long an invitation for a node may be good, seconds: it is a secret that lies about.
pub const TOKEN_VALID_SECONDS_MAX: u64 = 30 * 24 * 3600;
/// The link to the setup wizard: it stays in a terminal's scrollback, and a new one takes one command.
pub const SETUP_LINK_VALID_SECONDS: u64 = 3600;
/// How long the wizard takes an address without mail for a typo. Later it may have been given out, or be forwarded.
pub const SETUP_CORRECTION_MS: u64 = 24 * 3600 * 1000;
/// Public addresses that the wizard stores for a host, which usually has one of each family.
pub const SETUP_ADDRESSES_MAX: usize = 16;
/// How long a test message is retried: longer than greylisting takes.
pub const TEST_MESSAGE_LIFETIME_MS: u64 = 3600 * 1000;
/// Accounts whose scripts are searched for an address that changes hands, oldest first: one row scan each.
pub const REDIRECT_SEARCH_ACCOUNTS_MAX: usize = 50_000;
/// Bytes of scripts that such a search compiles: the command waits for it.
pub const REDIRECT_SEARCH_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Owners whose grants to `anyone` a survey confirms: each costs a read of its folders.
pub const WIDE_SHARERS_CHECKED_MAX: usize = 200;
/// The name of a brand: it fits a tab, and two lines of the login page.
pub const BRAND_NAME_CHARACTERS_MAX: usize = 40;
/// A logo's file. In base64 it must fit a row of the directory, which every node has.
pub const LOGO_BYTES_MAX: usize = 128 * 1024;
/// A logo's width and height: browsers decode it into 16 MiB at most.
pub const LOGO_SIDE_PIXELS_MAX: usize = 2_048;
/// The text of a vacation reply that an administrator sets: ten pages, which fit an object however JSON escapes them.
pub const VACATION_TEXT_BYTES_MAX: usize = 32 * 1024;
/// Its subject: fits one line of a header (RFC 5322 section 2.1.1).
pub const VACATION_SUBJECT_BYTES_MAX: usize = 900;
/// How long a command waits for the first attempt to deliver a leaver's cancellations, and how often it looks.
pub const CANCELLATION_WAIT: Duration = Duration::from_secs(20);
pub const CANCELLATION_POLL: Duration = Duration::from_millis(250);
/// Rows that finding a command's effects reads of each state of the directory, and of the shards: some seconds.
pub const EFFECT_ROWS_MAX: usize = 5_000_000;
/// A row counts once more for so many bytes, since scripts and long lists take time to parse.
pub const EFFECT_ROW_BYTES: usize = 64;
/// Effects of one kind that are held in memory, and counted in a summary.
pub const EFFECTS_FOUND_MAX: usize = 200_000;
/// Effects that a reply lists one by one: about 1 MiB.
pub const EFFECTS_LISTED_MAX: usize = 5_000;
/// Sentences of a summary about one kind of effect, and names in one list of a sentence: a screenful in all.
pub const EFFECT_SENTENCES_MAX: usize = 8;
pub const EFFECT_NAMES_MAX: usize = 6;
/// Accounts in one request of an import or one page of an export.
pub const IMPORT_BATCH_ACCOUNTS_MAX: usize = model::limits::IMPORTED_PER_ENTRY_MAX;
/// Bytes of accounts in one request of an import, and so in one log entry (at most 2 MiB): leaves room for SCRAM keys.
pub const IMPORT_BATCH_BYTES_MAX: usize = 512 * 1024;
/// Passwords in one request of an import that the node hashes, 40 ms each: the progress bar moves.
pub const IMPORT_BATCH_PASSWORDS_MAX: usize = 32;
/// How long the count of accounts per shard is used for placing imported ones before it is made again.
pub const SHARD_COUNT_LIFETIME: Duration = Duration::from_secs(60);
/// Changes that the rename of a domain has in flight, so that many share one write to the log.
pub const RENAME_CHANGES_AT_ONCE: usize = 64;
/// Reasons that a refused rename of a domain names: one screen.
pub const RENAME_OBSTACLES_SHOWN_MAX: usize = 20;
/// Messages of a removed account that are counted for the progress of `--wait`.
pub const LEFT_COUNTED_MAX: usize = 1_000_000;
/// Bytes of JSON after which a page of a listing ends. The item that crosses the bound is included.
pub const ADMIN_PAGE_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Aliases, targets and archives that `route explain` shows, of each: a screenful.
pub const EXPLAINED_STEPS_MAX: usize = 50;
/// Members that it names in the sentence about an alias: a line or two.
pub const EXPLAINED_NAMES_MAX: usize = 5;
/// Characters of a command in its audit record: a page of them fits a reply.
pub const AUDIT_ACTION_CHARACTERS_MAX: usize = 500;
/// Audit records that one page of a search looks at.
pub const AUDIT_SEARCHED_MAX: usize = 20_000;
/// How long a command waits for an audit record that needs an entry of its own. Some commands must work without a quorum.
pub const AUDIT_WAIT: Duration = Duration::from_secs(3);
/// How long that entry is then proposed in the background.
pub const AUDIT_RETRY_PERIOD: Duration = Duration::from_secs(24 * 3600);
/// Accesses of administrators that an account's owner is shown.
pub const OPENINGS_LISTED_MAX: usize = 100;
/// API tokens of a cluster: they are listed in one reply.
pub const API_TOKENS_MAX: usize = 1_000;
/// The name is part of the token.
pub const API_TOKEN_NAME_BYTES_MAX: usize = 64;
/// Ten years: anything longer is a typing error.
pub const API_TOKEN_VALID_DAYS_MAX: u64 = 3653;
/// The name of a login source, which is part of each link's key.
pub const SOURCE_NAME_BYTES_MAX: usize = 32;
/// The options of all login sources as JSON: they are listed in one reply.
pub const SOURCES_BYTES_MAX: usize = 1024 * 1024;
/// A source's time limit for one login. Mail programs give up after about a minute.
pub const SOURCE_TIMEOUT_SECONDS_MAX: u64 = 60;
/// A source's sync interval and outage grace: anything longer is a typing error.
pub const SOURCE_PERIOD_SECONDS_MAX: u64 = 30 * 24 * 3600;
/// All requests of one `auth test`: less than the command line and the console wait.
pub const SOURCE_TEST_TIMEOUT: Duration = Duration::from_secs(100);
/// How long `auth sync` waits for its result before it returns a job to be polled.
pub const SYNC_REPLY_WAIT: Duration = Duration::from_secs(2);
/// Synchronisations on request that a node runs or keeps the result of.
pub const SYNC_JOBS_MAX: usize = 16;
