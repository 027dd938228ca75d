//! How long the syncs or the reads of a sick disk take. A change applies to operations that already wait.

use super::LOOK;
use cluster::runtime::{Instant, sleep};
use parking_lot::Mutex;
use std::sync::Arc;
use std::time::Duration;

/// Zero on a healthy disk, and [`Duration::MAX`] on one that hangs. Clones share it.
#[derive(Clone, Default)]
pub struct Latency(Arc<Mutex<Duration>>);

impl Latency {
    /// Operations take so long from now on.
    pub fn set(&self, latency: Duration) {
        *self.0.lock() = latency;
    }

    /// As last set.
    pub fn get(&self) -> Duration {
        *self.0.lock()
    }

    /// Waits for an operation that begins now.
    pub async fn pass(self) {
        let began = Instant::now();
        while began.elapsed() < self.get() {
            sleep(4 * LOOK).await;
        }
    }
}
