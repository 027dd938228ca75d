//! Bounds of CalDAV and CardDAV requests on one node.

use std::time::Duration;

/// Requests of one account that run at a time; more wait. vdirsyncer opens 16 connections.
pub const REQUESTS_PER_ACCOUNT_MAX: usize = 16;
/// Requests that run at a time. Each may hold a small body and one part of its response.
pub const REQUESTS_MAX: usize = 512;
/// Requests for published calendars that run at a time. They need no login, so they have places of their own.
pub const PUBLISHED_REQUESTS_MAX: usize = 64;
/// A body beyond this size is large: most cards with a photo are smaller, and so is a multiget of 1,000 events.
pub const SMALL_BODY_BYTES_MAX: usize = 256 * 1024;
/// Large bodies of one account that are in memory at a time.
pub const LARGE_BODIES_PER_ACCOUNT_MAX: usize = 4;
/// Large bodies that are in memory at a time: 192 MiB of the largest cards.
pub const LARGE_BODIES_MAX: usize = 24;
/// How long a request waits for its place before it gets 503: less than clients wait.
pub const ADMISSION_TIMEOUT: Duration = Duration::from_secs(20);
/// Bytes of a body other than that of PUT or REPORT: properties, which must fit into one object, or a list of people.
pub const PLAIN_BODY_BYTES_MAX: usize = 1024 * 1024;
/// How long a body may take to arrive, since it holds its place meanwhile: the largest card at 110 kbit/s.
pub const BODY_TIMEOUT: Duration = Duration::from_secs(600);
/// Bytes of a calendar that a user imports by POST: about 20,000 events as Google exports them.
pub const IMPORT_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Lines and values of such a file, counted by their delimiters. Each takes up to 250 bytes of memory.
pub const IMPORT_VALUES_MAX: usize = 1_000_000;
/// Such imports that run at a time, since each has its parsed file in memory.
pub const IMPORTS_MAX: usize = 2;
/// Events that its report names in each list; the others are counted.
pub const IMPORT_REPORTED_MAX: usize = 1_000;

/// Changes of one account that are planned at a time, while they do not conflict.
pub const WRITES_PER_ACCOUNT_MAX: usize = 8;
/// Stale plans in a row before a change is given up. After the first, only other nodes and JMAP can be faster.
pub const STALE_PLANS_MAX: u32 = 32;
/// The longest pause after a stale plan, for each one so far. It is random, so that two nodes do not stay in step.
pub const STALE_PAUSE_STEP_MS: u64 = 4;
/// Transactions of one request. Emptying the largest calendar takes 1,000, or more if it sends mail.
pub const STEPS_MAX: usize = 20_000;
/// Bytes of the messages inside one entry; further ones are staged. With its resources and rows, the entry still fits.
pub const INLINE_MAIL_BYTES_MAX: usize = 128 * 1024;
/// Addresses of one principal: clients read them all with each discovery.
pub const ADDRESSES_MAX: usize = 500;
/// Colleagues that one listing or search of principals returns.
pub const PRINCIPALS_MAX: usize = 2_000;
/// Accounts that such a search reads at a time.
pub const PRINCIPALS_PAGE: usize = 200;
/// Owners whose shared collections one read lists, so that it holds its thread briefly. More owners take more reads.
pub const OWNERS_PER_READ_MAX: usize = 1_000;
/// Attendees whose busy time is read at a time.
pub const FREE_BUSY_READS_MAX: usize = 8;
/// What a 429 tells clients to wait, in seconds: the hourly limit on recipients frees some places by then.
pub const SENDING_RETRY_SECONDS: u32 = 600;

/// Messages that a node remembers to have no calendar part, 32 bytes each: several seconds of mail at full speed.
pub const ORDINARY_MESSAGES_MAX: usize = 4_096;
/// Accounts whose calendars one message changes at a time. Each parses it and holds its own copy.
pub const SCHEDULED_ACCOUNTS_MAX: usize = 8;
/// Tries to change a calendar whose shard answers, before the mail is deferred. They outlast two elections.
pub const SCHEDULING_TRIES_MAX: u32 = 3;
/// How long a node defers a mail for that or for a full disk. It then goes on without the calendar's change (I16).
pub const SCHEDULING_DEFERRAL_MS: u64 = 60 * 60 * 1000;
/// How long a node remembers that it has deferred such a mail: longer than senders retry.
pub const SCHEDULING_DEFERRAL_MEMORY_MS: u64 = 7 * 24 * 60 * 60 * 1000;
/// Deferred scheduling messages that a node remembers, 40 bytes each. Further ones are not deferred.
pub const DEFERRED_SCHEDULING_MAX: usize = 16_384;
/// Replies that are being passed on to other attendees at a time; further ones are not.
pub const PASSED_ON_REPLIES_MAX: usize = 256;
/// Local attendees whose copies get one reply. Each is an entry, so a meeting's replies cost the square of this.
pub const PASSED_ON_COPIES_MAX: usize = 200;
/// Bytes of a submitted message that is searched for its sender's own reply. One with pictures has about 100 KiB.
pub const OWN_REPLY_BYTES_MAX: u64 = 1024 * 1024;
/// How long such a reply waits for its sender's calendar before it is sent: longer than an election.
pub const OWN_REPLY_TIMEOUT: Duration = Duration::from_secs(5);
