//! Which failures to change a calendar may pass, and how long mail is deferred for them (I16).

use crate::limits::dav::{DEFERRED_SCHEDULING_MAX, SCHEDULING_DEFERRAL_MEMORY_MS, SCHEDULING_DEFERRAL_MS};
use model::UnixMillis;
use parking_lot::Mutex;
use protocols_dav::{Error, Name};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// A quota or a limit.
    Full,
    Temporary,
    Internal,
}

impl Failure {
    pub fn of(error: &Error) -> Failure {
        match error {
            Error::Unavailable => Failure::Temporary,
            Error::Precondition { name, .. } if *name == Name::dav("sufficient-disk-space") => Failure::Temporary,
            _ if error.status() == 507 => Failure::Full,
            _ => Failure::Internal,
        }
    }
}

/// When this node first deferred each scheduling message, by its hash: a sender's retry has another id.
#[derive(Default)]
pub(super) struct Deferrals(Mutex<BTreeMap<[u8; 32], UnixMillis>>);

impl Deferrals {
    /// Whether the mail with this calendar part may be deferred once more.
    pub fn allows(&self, calendar: &str, now: UnixMillis) -> bool {
        let key = *blake3::hash(calendar.as_bytes()).as_bytes();
        let mut since = self.0.lock();
        since.retain(|_, first| now.saturating_sub(*first) < SCHEDULING_DEFERRAL_MEMORY_MS);
        if since.len() < DEFERRED_SCHEDULING_MAX {
            since.entry(key).or_insert(now);
        }
        since.get(&key).is_some_and(|first| now.saturating_sub(*first) < SCHEDULING_DEFERRAL_MS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dav::refusal;
    use protocols_base::store::StoreError;

    #[test]
    fn a_full_disk_passes_and_a_limit_does_not() {
        let errors = [StoreError::DiskFull, StoreError::Unavailable, StoreError::Limit, StoreError::Cannot];
        let expected = [Failure::Temporary, Failure::Temporary, Failure::Full, Failure::Internal];
        assert_eq!(errors.map(|error| Failure::of(&refusal(error))), expected);
    }

    #[test]
    fn each_message_is_deferred_for_a_bounded_time() {
        let (deferrals, end) = (Deferrals::default(), SCHEDULING_DEFERRAL_MS);
        let tries = [("a", 0), ("a", end - 1), ("a", end), ("b", end), ("a", end + 1)];
        assert_eq!(tries.map(|(calendar, now)| deferrals.allows(calendar, now)), [true, true, false, true, false]);
    }
}
