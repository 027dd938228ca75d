//! One value for each push service, kept for a while. Users choose the services, so their number is bounded.

use crate::limits::PUSH_ORIGINS_MAX;
use parking_lot::Mutex;
use std::collections::HashMap;

/// Values by origin, with the time at which each was made.
pub struct Recent<T> {
    lifetime_seconds: u64,
    values: Mutex<HashMap<String, (u64, T)>>,
}

impl<T: Clone> Recent<T> {
    /// Keeps each value for so long.
    pub fn new(lifetime_seconds: u64) -> Recent<T> {
        Recent { lifetime_seconds, values: Mutex::default() }
    }

    /// The value of an origin, unless it has expired or the clock was set back.
    pub fn get(&self, origin: &str, now_seconds: u64) -> Option<T> {
        let values = self.values.lock();
        let (made_at, value) = values.get(origin)?;
        (now_seconds.checked_sub(*made_at)? < self.lifetime_seconds).then(|| value.clone())
    }

    /// Stores a value; evicts the oldest one when the table is full.
    pub fn insert(&self, origin: &str, now_seconds: u64, value: T) {
        let mut values = self.values.lock();
        if values.len() >= PUSH_ORIGINS_MAX
            && !values.contains_key(origin)
            && let Some(oldest) = values.iter().min_by_key(|(_, (at, _))| *at).map(|(origin, _)| origin.clone())
        {
            values.remove(&oldest);
        }
        values.insert(origin.to_owned(), (now_seconds, value));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_push_service_is_evicted() {
        let recent = Recent::new(u64::MAX);
        (0..=PUSH_ORIGINS_MAX as u64).for_each(|number| recent.insert(&number.to_string(), number, number));
        assert_eq!(recent.values.lock().len(), PUSH_ORIGINS_MAX);
        assert_eq!(["0", "1"].map(|origin| recent.get(origin, 10_000)), [None, Some(1)]);
    }
}
