//! When a disk, a replica or a history counts as sick.

use std::time::Duration;

/// Interval at which a node samples its disk and the progress of its replicas.
pub const HEALTH_SAMPLE_INTERVAL: Duration = Duration::from_millis(250);
/// Interval of disk probes. With [`DISK_WINDOW`] and a transfer of leadership it stays below 20 seconds.
pub const DISK_PROBE_INTERVAL: Duration = Duration::from_secs(3);
/// Failed probes in a row after which a disk counts as failing: a short lack of file descriptors passes.
pub const DISK_PROBE_FAILURES_MAX: u32 = 3;
/// A disk operation is slow from this duration: many times a sync on a busy spinning disk.
pub const DISK_OPERATION_SLOW: Duration = Duration::from_secs(1);
/// The period over which the time in slow operations is added up.
pub const DISK_WINDOW: Duration = Duration::from_secs(12);
/// That sum for a slow disk, and one operation's duration for a hung one: as long as a delivery waits.
pub const DISK_STALLED_MAX: Duration = Duration::from_secs(8);
/// That sum for a disk that no election should rely on. When all disks turn slow together, each reaches it before the
/// first counts as slow.
pub const DISK_STALLED_SUSPECT: Duration = Duration::from_secs(3);
/// How long a disk must show no symptom to count as healthy again; doubled by each relapse.
pub const DISK_RECOVERY_MIN: Duration = Duration::from_secs(10);
/// The longest such time: a node that has recovered should soon count as a reserve again.
pub const DISK_RECOVERY_MAX: Duration = Duration::from_secs(40);
/// A symptom this soon after the last one is a relapse.
pub const DISK_RELAPSE_WITHIN: Duration = Duration::from_secs(300);
/// A replica is behind when it lacks an entry of this age. A time, since an entry may name a body of any size.
pub const REPLICA_LAG_MAX: Duration = Duration::from_secs(3);
/// How long a leader holds proposals back before all nodes reject them at once: shorter stalls only delay mail.
pub const BLOCKED_AFTER: Duration = Duration::from_secs(5);
/// Interval at which a sick node, or the leader of a blocked group, sends its vitals to its peers.
pub const VITALS_INTERVAL: Duration = Duration::from_secs(1);
/// How long a peer's vitals are valid: two messages may be lost.
pub const VITALS_FRESH_FOR: Duration = Duration::from_secs(4);
/// How long a group must be without a leader before a sick node stands: the others have had two elections by then.
pub const SICK_ELECTION_DELAY: Duration = Duration::from_secs(3);
/// The same for a witness: after the full nodes' first election, and early enough to hand over within 3 seconds.
pub const WITNESS_ELECTION_DELAY: Duration = Duration::from_millis(1_250);
/// The same for a node whose disk stalls: the leader may only be waiting for an equally slow disk.
pub const STALLED_ELECTION_DELAY: Duration = Duration::from_secs(8);
/// How long a group may lack a leader before its nodes are not ready: longer than [`SICK_ELECTION_DELAY`] and an
/// election. A node that is cut off notices the lost quorum long before.
pub const LEADERLESS_MAX: Duration = Duration::from_secs(5);
/// Interval at which a witness notes the size of its held bodies: far longer than it holds one in a healthy cluster.
pub const HELD_GROWTH_INTERVAL: Duration = Duration::from_secs(60);
/// The period from which it estimates their growth: long enough to even out bursts of mail.
pub const HELD_GROWTH_WINDOW: Duration = Duration::from_secs(3_600);
/// How long a heartbeat waits for the follower's pending syncs before it is acknowledged without them.
pub const HEARTBEAT_SYNC_WAIT: Duration = Duration::from_millis(75);
/// How often a node compares its replicas' history with each peer and saves it: a shorter rollback may go unnoticed.
pub const HISTORY_INTERVAL: Duration = Duration::from_secs(1);
/// How long it waits for a peer's response. A dead peer delays a start by this.
pub const HISTORY_TIMEOUT: Duration = Duration::from_secs(1);
/// Interval of the directory's no-op entries while a node is absent. A rollback by less may look like a power cut.
pub const ABSENCE_NOOP_INTERVAL: Duration = Duration::from_secs(2);
/// Spans of a lineage, two for each term: a replica that missed more elections is compared by its operations.
pub const LINEAGE_SPANS_MAX: usize = 4_096;
/// Terms without a proposal that a testimony goes back over. No two histories repeat so many elections by chance.
pub const LINEAGE_BLANK_SPANS_MAX: usize = 16;
/// What is noticed within this time of an incident is a part of it.
pub const INCIDENT_WINDOW: Duration = Duration::from_secs(600);
