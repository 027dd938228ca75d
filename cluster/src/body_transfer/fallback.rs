//! The source of last resort for bodies that no node has, such as a backup. Its bytes are verified like a peer's.

use crate::limits::BODY_FALLBACK_TIMEOUT;
use crate::runtime::{blocking, timeout};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::BoxStream;
use model::{BodyHash, GroupId};
use std::io;
use std::sync::Arc;
use storage::Bodies;

/// Provides bodies that are damaged or missing on every reachable node.
pub trait BodyFallback: Send + Sync {
    /// The `size` bytes of a body that rows of `group` name. An error of kind `NotFound` means that it has no copy.
    fn fetch(&self, group: GroupId, hash: BodyHash, size: u64) -> BoxStream<'static, io::Result<Bytes>>;
}

/// Stages `chunks`. `InvalidData` when they are not the body `hash`.
pub async fn stage(
    bodies: &Arc<Bodies>,
    mut chunks: BoxStream<'static, io::Result<Bytes>>,
    hash: BodyHash,
    size: u64,
) -> io::Result<()> {
    let mut staged = bodies.stage();
    let ended = loop {
        match timeout(BODY_FALLBACK_TIMEOUT, chunks.next()).await {
            Ok(Some(Ok(chunk))) if staged.size() <= size => {
                staged = blocking(move || staged.write(&chunk).map(|()| staged)).await??;
            }
            Ok(Some(Err(error))) => break Err(error),
            Ok(_) => break Ok(()),
            Err(_) => break Err(io::ErrorKind::TimedOut.into()),
        }
    };
    // Dropping an incomplete body blocks as well.
    let is_sound = blocking(move || ended.and_then(|()| staged.finish_as(hash))).await??;
    if is_sound { Ok(()) } else { Err(io::Error::new(io::ErrorKind::InvalidData, "the copy does not match its hash")) }
}
