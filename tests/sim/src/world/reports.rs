//! The TLS sessions that each machine counted yesterday, and the clock by which their reports become due.

use super::administration::Administration;
use super::host::true_clock;
use crate::network::Machine;
use cluster::Clock;
use mail_flow::limits::reports::{REPORTS_PATIENCE, REPORTS_SLICES};
use mail_flow::reports::{Counts, schedule};
use model::UnixMillis;
use parking_lot::Mutex;
use protocols_auth::reports::tls::{Policy, PolicyKind};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

/// Ends the name of each domain that receives reports.
pub const SUFFIX: &str = ".reports.example";
/// How many domains do.
const DOMAINS: u32 = 6;

/// The counts, and a clock that runs through the hours of reporting while faults are injected.
#[derive(Default)]
pub struct Yesterday {
    /// They survive crashes, as their file does.
    counts: Mutex<BTreeMap<Machine, Counts>>,
    /// The true time at which the first slice was due, and how long it takes until the last is.
    window: Mutex<Option<(UnixMillis, Duration)>>,
    is_late: AtomicBool,
}

/// The domains that receive reports.
pub fn domains() -> impl Iterator<Item = String> {
    (0..DOMAINS).map(|number| format!("r{number}{SUFFIX}"))
}

/// The sessions that a machine counts for each domain: one bit, so that a sum shows whose counts it includes.
pub fn sessions_of(machine: Machine) -> u64 {
    if machine <= 5 { 1 << (machine - 1) } else { 0 }
}

/// Publishes where the reports go, and makes them due one after the other within `length`.
pub fn begin(administration: &Administration, length: Duration) {
    for domain in domains() {
        let record = format!("v=TLSRPTv1; rua=mailto:tls@{domain},https://{domain}/tls");
        administration.internet.records.lock().insert(format!("_smtp._tls.{domain}"), record);
    }
    *administration.reports.window.lock() = Some((true_clock().now(), length));
}

impl Yesterday {
    /// The counts of a machine.
    pub fn counts_of(&self, machine: Machine) -> Counts {
        self.counts.lock().entry(machine).or_insert_with(|| count(machine)).clone()
    }

    /// Advances to the time at which reports no longer wait for nodes that do not answer.
    pub fn stop_waiting(&self) {
        self.is_late.store(true, Relaxed);
    }
}

impl Clock for Yesterday {
    fn now(&self) -> UnixMillis {
        let (first, last) = (schedule::due(day(), 0), schedule::due(day(), REPORTS_SLICES - 1));
        if self.is_late.load(Relaxed) {
            return first + REPORTS_PATIENCE.as_millis() as UnixMillis;
        }
        let Some((began, length)) = *self.window.lock() else { return first - 1 };
        last.min(first + (last - first) * (true_clock().now() - began) / length.as_millis().max(1) as UnixMillis)
    }
}

/// The day that is reported on.
fn day() -> u64 {
    schedule::day(true_clock().now()) - 1
}

fn count(machine: Machine) -> Counts {
    struct ThatDay;
    impl Clock for ThatDay {
        fn now(&self) -> UnixMillis {
            schedule::period(day()).begin * 1000
        }
    }
    let counts = Counts::new(Arc::new(ThatDay));
    for domain in domains() {
        let policy = Policy { kind: PolicyKind::None, domain: domain.clone(), texts: Vec::new(), hosts: Vec::new() };
        (0..sessions_of(machine)).for_each(|_| counts.add_session(&domain, &policy, None));
    }
    counts
}
