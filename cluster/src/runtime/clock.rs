//! Wall clocks. Tests and the simulation inject their own system clock. A node reads it only through
//! [`crate::Cluster::clock`], which corrects it (I19) and is the only place where time enters an entry (I3).

mod estimate;
mod leap;
mod node_clock;
#[cfg(test)]
mod tests;
mod trust;

pub(crate) use estimate::{Memory, Reading};
pub use leap::Leap;
pub(crate) use leap::Span;
pub(crate) use node_clock::NodeClock;
pub use trust::ClockTrust;

use model::UnixMillis;
use std::ops::Range;
use std::time::{SystemTime, UNIX_EPOCH};

/// The source of the time that is stamped into entries.
pub trait Clock: Send + Sync + 'static {
    /// Milliseconds since 1970-01-01T00:00:00 UTC.
    fn now(&self) -> UnixMillis;

    /// The time by which to erase, expire, prune or bounce; `None` while the clock is not trusted (I19).
    fn trusted_now(&self) -> Option<UnixMillis> {
        Some(self.now())
    }

    /// The time, and what it is if the node is wrong to believe it. They differ only while that is in doubt.
    fn now_and_rival(&self) -> (UnixMillis, UnixMillis) {
        let now = self.now();
        (now, now)
    }

    /// When the system clock made the jump that the node is ignoring. For one before this start it is `MAX`: the node
    /// continues a saved time, and the last run may have used later ones.
    fn jumped_at(&self) -> Option<UnixMillis> {
        None
    }

    /// The stop before this start, until the time is confirmed or NTP has had time to show that it was a jump. What is
    /// scheduled within it is not due yet.
    fn doubtful_stop(&self) -> Option<Range<UnixMillis>> {
        None
    }

    /// The jumps ahead and the long stops of the whole cluster, which do not count towards the age of mail.
    fn leap(&self) -> Leap {
        Leap::default()
    }
}

/// The system clock.
#[derive(Clone, Copy, Debug, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now(&self) -> UnixMillis {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
    }
}
