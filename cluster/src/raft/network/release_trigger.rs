//! Lets the replicas of a witness ask for a round of confirmations, before they receive bodies that they may not need.

use crate::limits::RELEASE_WAIT_MAX;
use crate::runtime::timeout;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use tokio::sync::{Notify, watch};

/// The requests of one node, numbered from 1.
#[derive(Default)]
pub struct ReleaseTrigger {
    requested: AtomicU64,
    served: watch::Sender<u64>,
    notify: Notify,
}

impl ReleaseTrigger {
    /// Waits for a round that begins after this call, at most [`RELEASE_WAIT_MAX`].
    pub async fn request(&self) {
        let number = self.requested.fetch_add(1, SeqCst) + 1;
        self.notify.notify_one();
        let mut served = self.served.subscribe();
        // Without the round more bodies are fetched, or the snapshot is refused and sent again.
        let _ = timeout(RELEASE_WAIT_MAX, async { served.wait_for(|served| *served >= number).await.is_ok() }).await;
    }

    /// Waits until a round is requested.
    pub async fn requested(&self) {
        self.notify.notified().await;
    }

    /// The last request, unless it is served.
    pub fn pending(&self) -> Option<u64> {
        Some(self.requested.load(SeqCst)).filter(|last| *last > *self.served.borrow())
    }

    /// A round has ended that began after request `number`.
    pub fn serve(&self, number: u64) {
        self.served.send_replace(number);
    }
}
