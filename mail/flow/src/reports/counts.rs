//! What this node counts for reports, for today and yesterday, in memory and in a file.

use super::schedule;
use super::tables::Day;
use cluster::Clock;
use model::ReadError;
use parking_lot::Mutex;
use protocols_auth::authentication::{Policy, Results};
use protocols_auth::reports::dmarc::Row;
use protocols_auth::reports::tls::{self, Failure};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

/// The format of the file.
const FORMAT: u8 = 1;

/// The counts. Clones share them.
#[derive(Clone)]
pub struct Counts {
    clock: Arc<dyn Clock>,
    shared: Arc<Mutex<Shared>>,
}

#[derive(Default)]
struct Shared {
    days: BTreeMap<u64, Day>,
    is_changed: bool,
}

impl Shared {
    /// The counts of a day. Those of the day before are kept until their reports are sent.
    fn of(&mut self, day: u64) -> &mut Day {
        self.is_changed = true;
        self.days.retain(|known, _| *known + 1 >= day && *known <= day + 1);
        self.days.entry(day).or_default()
    }
}

impl Counts {
    /// Nothing is counted yet.
    pub fn new(clock: Arc<dyn Clock>) -> Counts {
        Counts { clock, shared: Arc::default() }
    }

    /// The UTC day that is counted now, from 1970.
    pub fn today(&self) -> u64 {
        schedule::day(self.clock.now())
    }

    /// Counts a session with a host of `domain`, which is in A-labels and lower case.
    pub fn add_session(&self, domain: &str, policy: &tls::Policy, failure: Option<&Failure>) {
        let today = self.today();
        self.shared.lock().of(today).add_sessions(domain, policy, failure, 1);
    }

    /// Counts a message that a host brought, if its author's domain wants to hear of it.
    pub fn add_message(&self, source: IpAddr, results: &Results, applied: Policy) {
        let (Some(row), Some(feedback)) = (Row::new(source, results, applied), &results.dmarc.feedback) else { return };
        let today = self.today();
        self.shared.lock().of(today).add_message(feedback, &row);
    }

    /// The counts of a day for the domains of a slice.
    pub fn slice(&self, day: u64, slice: u64) -> Day {
        self.shared.lock().days.get(&day).map(|counts| counts.slice(slice)).unwrap_or_default()
    }

    /// All counts as bytes for [`Self::load`], if they have changed since the last call.
    pub fn changes(&self) -> Option<Vec<u8>> {
        let days = {
            let mut shared = self.shared.lock();
            std::mem::take(&mut shared.is_changed).then(|| shared.days.clone())?
        };
        Some(model::codec::encode_as(FORMAT, &days))
    }

    /// Goes on with the counts of a file.
    ///
    /// # Errors
    /// When the bytes are of another kind.
    pub fn load(&self, bytes: &[u8]) -> Result<(), ReadError> {
        let days = model::codec::decode_as::<BTreeMap<u64, Day>>(FORMAT, bytes)?;
        let mut shared = self.shared.lock();
        for (day, counts) in days {
            shared.days.entry(day).or_default().merge(counts);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::UnixMillis;
    use protocols_auth::reports::tls::PolicyKind;
    use std::sync::atomic::{AtomicU64, Ordering};

    struct Settable(AtomicU64);

    impl Clock for Settable {
        fn now(&self) -> UnixMillis {
            self.0.load(Ordering::Relaxed) * 24 * 3600 * 1000
        }
    }

    #[test]
    fn counts_outlive_a_restart_and_the_day_before_yesterday_is_forgotten() {
        let clock = Arc::new(Settable(AtomicU64::new(10)));
        let policy =
            tls::Policy { kind: PolicyKind::None, domain: "x.example".into(), texts: Vec::new(), hosts: Vec::new() };
        let counted = |counts: &Counts, day| {
            let day = counts.slice(day, schedule::slice("x.example"));
            day.sessions.domains.get("x.example").map_or(0, |(_, policies)| policies[&policy].successful)
        };
        let before = Counts::new(clock.clone());
        before.add_session("x.example", &policy, None);
        let file = before.changes().unwrap();
        assert_eq!(before.changes(), None);
        let after = Counts::new(clock.clone());
        after.add_session("x.example", &policy, None);
        after.load(&file).unwrap();
        assert!(after.load(b"\x07").is_err());
        assert_eq!(counted(&after, 10), 2);
        for (today, kept) in [(11, 2), (12, 0)] {
            clock.0.store(today, Ordering::Relaxed);
            after.add_session("x.example", &policy, None);
            assert_eq!((counted(&after, 10), counted(&after, today)), (kept, 1));
        }
    }
}
