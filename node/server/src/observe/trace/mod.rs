//! What happened to each message, kept for some days: `mailnode trace` shows its way through all nodes. Log lines that name a message are also
//! written into segments in the data directory, with a few more that no log shows. Nothing depends on them: what cannot be written is lost.

mod layer;
mod order;
mod question;
mod refusals;

pub use layer::layer;
pub use question::way;

use super::journal::{Bounds, Journal};
use crate::limits::{TRACE_BYTES_MAX, TRACE_LIFETIME, TRACE_SEGMENT_BYTES};
use bytes::Bytes;
use mail_core::peer_messages::Query;
use model::codec;
use std::io;
use std::path::{Path, PathBuf};

/// The folder in the data directory. It may be deleted at any time.
const FOLDER: &str = "trace";

const BOUNDS: Bounds = Bounds { bytes: TRACE_BYTES_MAX, segment_bytes: TRACE_SEGMENT_BYTES, lifetime: TRACE_LIFETIME };

/// Records what happens from now on.
///
/// # Errors
/// When the folder cannot be made, or there is no thread for it.
pub fn start(data: &Path) -> io::Result<()> {
    layer::record_into(Journal::open(&folder(data), BOUNDS)?, refusals::Refusals::start(folder(data))?)
}

/// Answers a question of another node from what is recorded in this data directory.
///
/// # Errors
/// Why there is no answer, in words.
pub async fn answer(data: PathBuf, question: Bytes) -> Result<Bytes, String> {
    let question = codec::decode_as(Query::Trace.tag(), &question).map_err(|error| error.to_string())?;
    let read = tokio::task::spawn_blocking(move || question::answer(&folder(&data), &question));
    let lines = read.await.map_err(|error| error.to_string())?.map_err(|error| error.to_string())?;
    Ok(codec::encode(&lines).into())
}

fn folder(data: &Path) -> PathBuf {
    data.join(FOLDER)
}

fn now_ms() -> u64 {
    super::clock::now()
}
