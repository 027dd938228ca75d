//! Bounds of CalDAV and CardDAV requests on one node.

pub use mail_flow::limits::dav::*;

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
/// Bytes of the messages inside one entry; further ones are staged. With its resources and rows, the entry still fits.
pub const INLINE_MAIL_BYTES_MAX: usize = 128 * 1024;
/// Owners whose shared collections one read lists, so that it holds its thread briefly. More owners take more reads.
pub const OWNERS_PER_READ_MAX: usize = 1_000;
/// Attendees whose busy time is read at a time.
pub const FREE_BUSY_READS_MAX: usize = 8;
/// What a 429 tells clients to wait, in seconds: the hourly limit on recipients frees some places by then.
pub const SENDING_RETRY_SECONDS: u32 = 600;
