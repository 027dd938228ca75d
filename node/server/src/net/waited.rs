//! How long a session has waited for its client, and how many bytes that brought. Pure: durations in, durations out.

use crate::limits::sessions::CLIENT_BYTES_PER_SECOND_MIN;
use std::time::Duration;

/// See the module.
#[derive(Clone, Copy, Debug, Default)]
pub struct Waited {
    time: Duration,
    bytes: u64,
}

impl Waited {
    /// Bytes were read or taken after so long a wait.
    pub fn note(&mut self, time: Duration, bytes: usize) {
        self.time += time;
        self.bytes += bytes as u64;
    }

    /// What is left of a time that bytes do not prolong.
    pub fn left_of(&self, bound: Duration) -> Duration {
        bound.saturating_sub(self.time)
    }

    /// What is left when the client may take `grace`, and more with each byte: [`CLIENT_BYTES_PER_SECOND_MIN`].
    pub fn left_at_least_rate(&self, grace: Duration) -> Duration {
        self.left_of(grace + Duration::from_secs(self.bytes / CLIENT_BYTES_PER_SECOND_MIN))
    }
}
