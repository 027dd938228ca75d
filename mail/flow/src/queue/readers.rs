//! Bounds how many shard queues of a node read their rows at once.
//!
//! After a start all of them do. Each would take a blocking thread from the sessions, and a thread that has run keeps its heap.

use crate::limits::queue::QUEUE_READERS_MAX;
use cluster::runtime::blocking;
use model::ReadError;
use tokio::sync::Semaphore;

/// See the module.
pub struct Readers(Semaphore);

impl Default for Readers {
    fn default() -> Self {
        Readers(Semaphore::new(QUEUE_READERS_MAX))
    }
}

impl Readers {
    /// Runs `read` on a blocking thread, in the order of the calls.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        read: impl FnOnce() -> Result<T, ReadError> + Send + 'static,
    ) -> Result<T, ReadError> {
        // The semaphore is never closed.
        let _permit = self.0.acquire().await;
        blocking(read).await.map_err(|error| ReadError(error.to_string()))?
    }
}
