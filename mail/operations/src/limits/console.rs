//! Bounds of searches, history and table imports.

pub use mail_core::limits::console::*;

use std::time::Duration;

/// Items in a page when the request names no limit: about two screens.
pub const PAGE_ITEMS: usize = 50;
/// A search text: longer than any address.
pub const SEARCH_BYTES_MAX: usize = 1_024;
/// Hexadecimal digits from which a search text may be the start of a message id. Fewer would match every message.
pub const ID_DIGITS_MIN: usize = 8;
/// Entries that share a Bloom filter: a search reads all of them when the filter matches.
pub const BLOCK_ENTRIES_MAX: usize = 64;
/// 64-bit words of that filter: a block of unrelated addresses sets a quarter of its bits.
pub const FILTER_WORDS: usize = 256;
/// How long a request waits for another node or an election, before it answers with what it has.
pub const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// Accounts that a search sorts by size or last login: each page reads them all, which takes about a second.
pub const SORTED_ACCOUNTS_MAX: usize = 100_000;
/// Characters of a queued message's `From` and `Subject` that are shown.
pub const HEADER_CHARACTERS_MAX: usize = 500;
/// Samples after which the history is saved: a crash loses a minute of it.
pub const SAMPLES_PER_SAVE: u64 = 12;
/// Lines of a table that one request checks and reports; the command line takes larger files.
pub const TABLE_LINES_MAX: usize = 50_000;
/// An import starts no further batch after this time, so that it answers before a proxy gives up.
pub const TABLE_IMPORT_TIME: Duration = Duration::from_secs(15);
