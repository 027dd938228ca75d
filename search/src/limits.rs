//! Bounds of the index, each with its reason.

/// Bytes of postings in memory before they are written as a segment: some 700 messages of real sizes, so only a backlog
/// takes that much. Smaller segments are merged more often.
pub const WRITER_BYTES: usize = 60_000_000;
/// Bytes of texts that may wait for the indexing thread; tantivy alone would queue 10,000 messages of any size.
pub const WAITING_BYTES_MAX: usize = 4 * 1024 * 1024;
/// How long to wait for the indexing thread before asking whether it is still there, in milliseconds.
pub const WAIT_MS: u64 = 1_000;
/// Segments of about one size that are merged at once. More mean less rewriting, but a search visits each.
pub const MERGE_FACTOR: u32 = 10;
/// The part of a segment that deleted messages may take before it is rewritten without them.
pub const DELETED_MAX: f32 = 0.2;
/// Sequences of a long string whose frequency is looked up, in each segment.
pub const GRAMS_COMPARED_MAX: usize = 256;
/// Sequences of a string that are searched. The rarest of a word leave few messages that do not have it.
pub const GRAMS_SEARCHED_MAX: usize = 12;
