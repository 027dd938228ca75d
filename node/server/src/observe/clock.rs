//! The node's time for traces and journals. They belong to the process, and start before the cluster does.

use cluster::{Clock, SystemClock};
use model::UnixMillis;
use std::sync::{Arc, OnceLock};

static CLOCK: OnceLock<Arc<dyn Clock>> = OnceLock::new();

/// Only the first call counts.
pub fn set(clock: Arc<dyn Clock>) {
    CLOCK.get_or_init(|| clock);
}

/// The system clock before [`set`].
pub fn now() -> UnixMillis {
    CLOCK.get().map_or_else(|| SystemClock.now(), |clock| clock.now())
}

/// See [`Clock::trusted_now`]; `None` before [`set`].
pub fn trusted_now() -> Option<UnixMillis> {
    CLOCK.get()?.trusted_now()
}
