//! Bounds of the health checks.

use std::time::Duration;

/// A check that reads rows or files. It must end before the command line gives up, after 20 s.
pub const CHECK_TIMEOUT: Duration = Duration::from_secs(12);
/// How often a running check looks whether the disk has hung.
pub const HUNG_POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How long a rollback or a divergence stays a finding: many alert delays, and until the next working day.
pub const INCIDENT_SHOWN_MS: u64 = 24 * 3600 * 1000;
/// Between probes of a milter, which logs each connection.
pub const MILTER_PROBE_INTERVAL: Duration = Duration::from_secs(30);
/// The same while a milter is down or mail is refused.
pub const MILTER_SUSPECT_INTERVAL: Duration = Duration::from_secs(3);
/// Between probes of a relay, whose provider may limit connections that send no mail.
pub const RELAY_PROBE_INTERVAL: Duration = Duration::from_secs(15 * 60);
/// The same while a relay is down or deliveries are deferred.
pub const RELAY_SUSPECT_INTERVAL: Duration = Duration::from_secs(30);
/// How often the probes look for changed settings, and the pause before a failed probe is confirmed.
pub const PROBE_TICK: Duration = Duration::from_secs(1);
/// Probes at a time: there may be a route for each of a thousand domains.
pub const PROBES_AT_ONCE: usize = 8;
