//! Timing of heartbeats, elections, rest and replication.

use std::time::Duration;

/// Heartbeat interval of leaders: several fit into an election timeout, so that losing one changes nothing.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(200);
/// How long after a heartbeat a follower's timers are off. They are checked with every tick of this node's heartbeats,
/// so they run again well before the lease of a silent leader and the shortest election timeout have passed.
pub const LEADER_SILENCE_MAX: Duration = Duration::from_millis(300);
/// How long heartbeats of different groups are collected before they are sent together.
pub const HEARTBEAT_BATCH_WINDOW: Duration = Duration::from_millis(5);
/// Heartbeats queued for one peer: more than a node has groups.
pub const HEARTBEATS_QUEUED_MAX: usize = 1_024;
/// How long one group's response to a heartbeat may delay those of the others in its frame.
pub const HEARTBEAT_RESPONSE_TIMEOUT: Duration = Duration::from_millis(150);
/// Interval at which a node checks which peers respond and which groups have a quorum, while a peer is silent.
pub const QUORUM_CHECK_INTERVAL: Duration = Duration::from_millis(100);
/// A peer that has responded this recently is not probed: heartbeats to it, every [`HEARTBEAT_INTERVAL`], are enough.
pub const PEER_FRESH_FOR: Duration = Duration::from_millis(300);
/// Timeout of a probe.
pub const PROBE_TIMEOUT: Duration = Duration::from_millis(250);
/// Total time of unanswered probes after which a peer counts as unresponsive. With [`PEER_FRESH_FOR`] at most a
/// second in all, on a LAN.
pub const PEER_UNRESPONSIVE_AFTER: Duration = Duration::from_millis(500);
/// A leader whose heartbeats arrived without a gap for this long has a quorum, though its voters may be unreachable
/// from here: one without a quorum pauses every [`QUORUM_PROBE_INTERVAL`].
pub const LEADER_STEADY_AFTER: Duration = Duration::from_secs(4);
/// Timeout of a call to another replica; less than an election timeout.
pub const REPLICA_CALL_TIMEOUT: Duration = Duration::from_millis(300);
/// The shortest silence after a leader's lease that makes a follower start an election.
pub const ELECTION_TIMEOUT_MIN: Duration = Duration::from_millis(350);
/// The longest such silence, and the leader's lease.
pub const ELECTION_TIMEOUT_MAX: Duration = Duration::from_millis(600);
/// How long a leader without a quorum pauses its heartbeats before it resumes them: longer than a lease and an
/// election.
pub const QUORUM_PROBE_INTERVAL: Duration = Duration::from_millis(1_500);
/// The longest round trip between nodes at which leaders are stable.
pub const ROUND_TRIP_MAX: Duration = Duration::from_millis(300);
/// The most that a peer's distance adds to a wait: two round trips, with room above [`ROUND_TRIP_MAX`].
pub const DISTANCE_ALLOWANCE_MAX: Duration = Duration::from_millis(900);
/// Responses of which the fastest counts as the round trip: a delay that has risen is known within a second.
pub const ROUND_TRIP_SAMPLES: usize = 4;
/// How long after a small call its response is still awaited, to measure the round trip.
pub const LATE_RESPONSE_TIMEOUT: Duration = Duration::from_millis(1_500);
/// How long a write waits for a heartbeat to renew the leader's lease: the one in flight, and the next.
pub const LEASE_RENEWAL_TIMEOUT: Duration = Duration::from_secs(1);
/// A group rests after this long without a read or a write. The next one then waits for a round trip.
pub const REST_AFTER: Duration = Duration::from_secs(2);
/// Heartbeat intervals between the heartbeats of a resting group, which show that its consensus tasks work: 5 seconds.
pub const REST_CHECK_TICKS: u32 = 25;
/// A rest ends when a follower has acknowledged no heartbeat of this age: one such check was not answered.
pub const REST_UNCHECKED_MAX: Duration = Duration::from_secs(6);
/// How long a follower waits for a pulse before it stands. With the tick after it, as long as a lease and an election
/// timeout.
pub const RESTING_SILENCE_MAX: Duration = Duration::from_millis(900);
/// A rest ends when a member's node has answered no pulse for this long: one may be lost.
pub const PULSE_FRESH_FOR: Duration = Duration::from_millis(500);
/// How long after a peer's last response its pulses save probes: longer than [`super::HISTORY_INTERVAL`].
pub const PEER_REACHED_FOR: Duration = Duration::from_millis(1_500);
/// Entries of one append request; their bytes are bounded by [`super::READ_BYTES_MAX`].
pub const PAYLOAD_ENTRIES_MAX: u64 = 300;
/// Bytes of unanswered appends to one replica: enough to fill a link, few enough for 33 groups at once.
pub const UNANSWERED_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Proposals in flight from which a node is busy: more than one client and the work that follows its command.
pub const BUSY_PROPOSALS: usize = 4;
/// How long a busy leader waits for further entries before it sends a follower the commit index alone. Sessions that
/// idle on that follower see a change so much later.
pub const COMMIT_DELAY: Duration = Duration::from_millis(100);
/// Delay after a replica has rejected entries because a body that they name is unavailable.
pub const APPEND_REJECTED_DELAY: Duration = Duration::from_millis(200);
/// Timeout of opening a stream to a peer.
pub const STREAM_OPEN_TIMEOUT: Duration = Duration::from_secs(1);
/// First backoff of an unreachable replica; doubled with every consecutive failure.
pub const BACKOFF_MIN: Duration = Duration::from_millis(100);
/// The longest such backoff: replication resumes within it once the replica is back.
pub const BACKOFF_MAX: Duration = Duration::from_millis(800);
