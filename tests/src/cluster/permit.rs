//! Limits the clusters under test to one for each core. More would starve each other and lose their leaders.

use parking_lot::{Condvar, Mutex};
use std::thread;

static RUNNING: Mutex<usize> = Mutex::new(0);
static RELEASED: Condvar = Condvar::new();

/// The right to run one cluster, until it is dropped.
pub struct Permit(());

impl Permit {
    /// Blocks while every core has a cluster.
    pub fn acquire() -> Permit {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        let mut running = RUNNING.lock();
        RELEASED.wait_while(&mut running, |running| *running >= cores);
        *running += 1;
        Permit(())
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        *RUNNING.lock() -= 1;
        RELEASED.notify_one();
    }
}
