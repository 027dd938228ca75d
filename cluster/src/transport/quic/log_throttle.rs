//! Rate-limited logging of protocol errors and rejected connections of peers.

use crate::limits::{LOG_THROTTLE_INTERVAL, LOG_THROTTLE_MESSAGES_MAX};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::time::Instant;

/// The messages that were logged recently. Bounded: emptied when there are too many different ones.
#[derive(Default)]
pub struct LogThrottle {
    logged: Mutex<HashMap<String, Instant>>,
}

impl LogThrottle {
    /// Logs an event of a peer, unless the same was logged recently.
    pub fn log(&self, who: &str, what: &str) {
        if self.is_first(who, what) {
            tracing::warn!(peer = who, "cluster port: {what}");
        }
    }

    /// Whether the message was not logged for the peer recently.
    pub fn is_first(&self, who: &str, what: &str) -> bool {
        self.is_new(format!("{who}: {what}"), Instant::now())
    }

    /// The logged messages, sorted.
    #[cfg(test)]
    pub fn logged(&self) -> Vec<String> {
        let mut logged: Vec<String> = self.logged.lock().keys().cloned().collect();
        logged.sort();
        logged
    }

    fn is_new(&self, key: String, now: Instant) -> bool {
        let mut logged = self.logged.lock();
        if logged.get(&key).is_some_and(|at| now.duration_since(*at) < LOG_THROTTLE_INTERVAL) {
            return false;
        }
        if logged.len() >= LOG_THROTTLE_MESSAGES_MAX {
            logged.clear();
        }
        logged.insert(key, now);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_is_logged_once_until_it_is_old_and_memory_is_bounded() {
        let log_throttle = LogThrottle::default();
        let now = Instant::now();
        assert!(log_throttle.is_new("a".into(), now));
        assert!(!log_throttle.is_new("a".into(), now));
        assert!(log_throttle.is_new("a".into(), now + LOG_THROTTLE_INTERVAL));
        (0..10_000).for_each(|number| assert!(log_throttle.is_new(format!("n{number}"), now)));
        assert!(log_throttle.logged.lock().len() <= LOG_THROTTLE_MESSAGES_MAX);
    }
}
