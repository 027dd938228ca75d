//! Lets a witness stop taking entries of shards before its promotion. What it acknowledged after its last check would
//! be left on one full node. The directory goes on: its entries name no body.

use std::io;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Far more than the writes that can be in progress.
const PERMITS: u32 = 1 << 24;

/// Each write to a shard's log holds one permit, and a pause holds all.
pub struct Intake(Arc<Semaphore>);

impl Default for Intake {
    fn default() -> Self {
        Intake(Arc::new(Semaphore::new(PERMITS as usize)))
    }
}

impl Intake {
    /// Refuses new writes and waits for those in progress. Dropping the result resumes. Fails after [`Self::close`].
    pub async fn pause(&self) -> io::Result<OwnedSemaphorePermit> {
        let all = self.0.clone().acquire_many_owned(PERMITS).await;
        all.map_err(|_| io::Error::other("a promotion has begun already; restart this node"))
    }

    /// Makes a pause last until the process ends.
    pub fn close(&self) {
        self.0.close();
    }

    /// Whether writes are refused.
    pub fn is_paused(&self) -> bool {
        self.0.is_closed() || self.0.available_permits() == 0
    }

    /// Permits one write, unless writes are refused.
    pub fn enter(&self) -> io::Result<OwnedSemaphorePermit> {
        self.0.clone().try_acquire_owned().map_err(|_| io::Error::other("this witness is being promoted"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn a_pause_waits_for_writes_refuses_new_ones_and_ends_unless_it_is_closed() {
        let intake = Intake::default();
        let write = intake.enter().unwrap();
        let mut pausing = std::pin::pin!(intake.pause());
        assert!(pausing.as_mut().now_or_never().is_none());
        assert!(intake.is_paused() && intake.enter().is_err());
        drop(write);
        drop(pausing.await.unwrap());
        assert!(!intake.is_paused() && intake.enter().is_ok());

        let pause = intake.pause().await.unwrap();
        intake.close();
        drop(pause);
        assert!(intake.is_paused() && intake.enter().is_err() && intake.pause().await.is_err());
    }
}
