//! Bounds of the index, each with its reason.

/// Bytes of postings in memory before they are written as a segment: over 100 messages of real sizes, so only a backlog
/// or a huge text takes that much. Smaller segments are merged more often.
pub const WRITER_BYTES: usize = 24_000_000;
/// Bytes of texts that may wait for the indexing thread; tantivy alone would queue 10,000 messages of any size.
pub const WAITING_BYTES_MAX: usize = 4 * 1024 * 1024;
/// How long to wait for the indexing thread before asking whether it is still there, in milliseconds.
pub const WAIT_MS: u64 = 1_000;
/// Segments of about one size that are merged at once. More mean less rewriting, but a search visits each.
pub const MERGE_FACTOR: u32 = 10;
/// Tiers that are merged: those of under 10,000 documents. A merge takes disk space for a copy of its segments, and a search
/// takes memory for each document of one.
pub const MERGED_TIERS: u32 = 4;
/// The part of a segment that deleted messages may take before it is rewritten without them.
pub const DELETED_MAX: f32 = 0.2;
/// Bytes of terms in a block of the dictionary. A lookup searches one block, and a search for a string tests the filter of each.
pub const BLOCK_TERMS_BYTES: usize = 2048;
/// Bytes of posting lists that are written at once.
pub const LISTS_BUFFER_BYTES: usize = 64 * 1024;
/// Terms whose lists are remembered for each word of a phrase, 16 bytes each. More are looked up again.
pub const LISTS_KEPT_MAX: usize = 4096;
/// Positions at which a phrase may start that are in memory together, 5 bytes each. More take further passes over the lists.
pub const STARTS_AT_ONCE: usize = 1 << 20;
