//! Reading messages: their bytes, what is derived from them, and the caches of both.

pub(crate) mod body_stream;
pub(crate) mod cpu_limiter;
pub mod digests;
pub mod download;
pub mod email_indexes;
pub mod full_text;
pub mod lookup;
pub mod preview;
pub mod snapshots;
pub mod sort_cache;
pub mod source;
