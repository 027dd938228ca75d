//! Every limit of this crate (I9), each with its reason.

use std::time::Duration;

/// The largest encoded entry. A delivery of an inline body to the most recipients a message may have
/// stays well below; larger bodies are staged beside the log, not in it.
pub const ENTRY_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Encoded bytes of proposals in flight on this node, over all groups. Beyond it proposers wait for a permit until
/// their deadline, so memory stays bounded when the disk is slow.
pub const PROPOSED_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Default timeout of a proposal: longer than an election, shorter than the timeout of an SMTP client.
pub const PROPOSE_TIMEOUT: Duration = Duration::from_secs(5);
/// Timeout of a read barrier.
pub const READ_TIMEOUT: Duration = Duration::from_secs(3);
/// Bytes of entries returned by one read of a log, for replication and for apply; one entry is always returned.
pub const READ_BYTES_MAX: usize = 1024 * 1024;
/// Entries applied in one batch: they share one write of rows, and their proposers wait for all of it.
pub const APPLY_ENTRIES_MAX: usize = 256;
/// Bytes of decoded entries cached per group, so that apply and replication do not read from disk what was just
/// written.
pub const LOG_CACHE_BYTES_MAX: usize = 256 * 1024;
/// Heartbeat intervals without an append after which that cache is emptied: ten seconds.
pub const LOG_CACHE_IDLE_TICKS: u32 = 50;
/// Entries of a group's log after which a snapshot is taken and the log before it purged.
pub const LOG_ENTRIES_MAX: u64 = 4_000;
/// Bytes of a group's log after which the same happens. The logs of 33 groups together stay below the write buffer
/// storage gives them (128 MiB): entries purged before it is full are never written a second time.
pub const LOG_BYTES_MAX: u64 = 3 * 1024 * 1024;
/// Entries that a group with one replica keeps behind a snapshot: a replica that is added soon after needs less of it.
pub const LOG_ENTRIES_KEPT: u64 = 500;
/// Entries of a group's log that are kept for an offline replica: beyond it that replica needs a snapshot.
pub const LOG_ENTRIES_AWAY_MAX: u64 = 50_000;
/// The same in bytes: 33 groups under load for about two minutes at most, half a gigabyte of disk.
pub const LOG_BYTES_AWAY_MAX: u64 = 16 * 1024 * 1024;
/// Changes queued for a watcher; one that falls further behind has to read everything again.
pub const CHANGES_QUEUED_MAX: usize = 1024;
/// Groups opened concurrently when a node starts: enough to keep two cores and a disk busy.
pub const STARTING_GROUPS_MAX: usize = 8;
/// Accounts whose shard is cached; beyond it the cache is emptied.
pub const SHARD_CACHE_ACCOUNTS_MAX: usize = 10_000;
/// Messages queued for one group's consensus task; proposers wait when it is full.
pub const GROUP_MESSAGES_QUEUED_MAX: u64 = 4_096;
/// First backoff before a failed replica is rebuilt; doubled with every consecutive failure. Not shorter than a
/// leader's lease, which the rebuilt replica does not remember.
pub const REBUILD_BACKOFF_MIN: Duration = ELECTION_TIMEOUT_MAX;
/// The longest such backoff.
pub const REBUILD_BACKOFF_MAX: Duration = Duration::from_secs(30);
/// Timeout of a group with one replica to elect itself and apply its log when the node starts.
pub const RECOVERY_TIMEOUT: Duration = Duration::from_secs(600);
/// Timeout of a join: a restart of the contacted node, or an election there, fits.
pub const JOIN_TIMEOUT: Duration = Duration::from_secs(60);
/// Delay between two join requests.
pub const JOIN_RETRY_WAIT: Duration = Duration::from_millis(500);
/// Polling interval of a node that waits for its first copy of the directory.
pub const DIRECTORY_WAIT: Duration = Duration::from_millis(50);
/// Timeout of a status request to another node.
pub const STATUS_TIMEOUT: Duration = Duration::from_secs(2);
/// How long another node may look for the answer to a question: it may read some hundred MB from a disk.
pub const QUESTION_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval of the peer synchronisation while the directory does not change.
pub const PEER_SYNC_INTERVAL: Duration = Duration::from_millis(500);
/// First backoff of a failed registration; doubled each time.
pub const REGISTRATION_BACKOFF_MIN: Duration = Duration::from_millis(250);
/// The longest such backoff.
pub const REGISTRATION_BACKOFF_MAX: Duration = Duration::from_secs(10);
/// Interval at which a node looks for replicas that it may delete.
pub const REPLICA_GC_INTERVAL: Duration = Duration::from_secs(2);
/// Timeout of the request whether a replica may be deleted: the other node polls all nodes before it responds.
pub const REPLICA_GC_TIMEOUT: Duration = Duration::from_secs(4);
/// Interval of the steps of a group whose replicas are changing.
pub const RECONCILE_INTERVAL: Duration = Duration::from_millis(100);
/// Interval at which a node looks for groups to reconcile while the directory does not change: leaders come and go.
pub const RECONCILE_INTERVAL_IDLE: Duration = Duration::from_secs(2);
/// Groups that a node reconciles concurrently, so that copying to new replicas leaves room for mail.
pub const RECONCILED_GROUPS_MAX: usize = 4;
/// Timeout of one membership change; the next round retries.
pub const CHANGE_TIMEOUT: Duration = Duration::from_secs(10);
/// Entries that a replica may lag behind and still count as caught up: what is proposed in a moment under load.
pub const CATCH_UP_LAG_MAX: u64 = 200;
/// Interval of the placement controller while groups are changing.
pub const PLACEMENT_INTERVAL: Duration = Duration::from_millis(250);
/// Its interval otherwise.
pub const PLACEMENT_INTERVAL_IDLE: Duration = Duration::from_secs(5);
/// A leaving node that has not responded for this long is retired without handing over its bodies.
pub const NODE_LOST_AFTER: Duration = Duration::from_secs(15);
/// Groups whose placement changes concurrently.
pub const PLACED_GROUPS_MAX: usize = 8;
/// How long the placement controller uses a node's measurement, which reads a row of each account.
pub const USAGE_FRESH_FOR: Duration = Duration::from_secs(30);
/// Added to the bytes of each shard when nodes are compared, so that nearly empty shards are spread by their number.
pub const SHARD_WEIGHT_BYTES_MIN: u64 = 256 * 1024 * 1024;
/// Loads of nodes that differ by less are not worth copying a shard. Below two shards of 32, which are.
pub const IMBALANCE_PERCENT_MIN: u64 = 5;
/// A node that gets a shard must have room for its mail to grow by this much. It also covers rows and indexes.
pub const GROWTH_ROOM_PERCENT: u64 = 20;
/// Interval of the leadership balancer.
pub const BALANCE_INTERVAL: Duration = Duration::from_millis(500);
/// Leaderships that a node transfers per round: each transfer interrupts its group for a moment.
pub const TRANSFERS_PER_ROUND: usize = 2;
/// Time during which a node does not transfer the same group again.
pub const BALANCE_REST: Duration = Duration::from_secs(30);
/// How long the set of connected nodes must be stable before leaders are spread over it: a restart must not move all of
/// them twice.
pub const BALANCE_STABLE_AFTER: Duration = Duration::from_secs(5);
/// How long a stopping node waits for its leadership transfers; without them the others elect leaders a little later.
pub const STEP_DOWN_TIMEOUT: Duration = Duration::from_secs(2);
/// How long shutdown waits for proposals in flight before it stops the groups.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval at which the directory's leader checks whether every node supports a later format, while the directory does
/// not change.
pub const FORMAT_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// Polling loops wake together at multiples of this, which is the period of the most frequent ones.
pub const BEAT: Duration = Duration::from_millis(250);
/// Replica ids skipped by a recovery: more than the lost nodes can have drawn without this node's knowledge.
pub const REPLICAS_SKIPPED: u64 = 1 << 20;
/// Account ids skipped for the same reason.
pub const ACCOUNTS_SKIPPED: u64 = 1 << 20;

// Clocks.

/// Clocks that differ by no more agree, and a step of no more is no jump. Far above the error of a comparison
/// ([`STATUS_TIMEOUT`]), and far below any default retention.
pub const CLOCK_TOLERANCE_MS: i64 = 30_000;
/// An unconfirmed jump is doubted for this fraction of its size: a larger one erases more, and is less likely right.
pub const CLOCK_DOUBT_DIVISOR: u64 = 24;
/// The shortest doubt: time for NTP to undo a jump.
pub const CLOCK_DOUBT_MIN: Duration = Duration::from_secs(5 * 60);
/// The longest doubt: time for an operator to act on the alert.
pub const CLOCK_DOUBT_MAX: Duration = Duration::from_secs(DAY_SECONDS);
/// A stop of up to this length is ordinary maintenance, and raises no doubt.
pub const CLOCK_STOP_TRUSTED_MS: i64 = 6 * 3_600_000;
/// A longer stop of a mail server is less likely than a wrong clock, and counts as a jump.
pub const CLOCK_STOP_PLAUSIBLE_MS: i64 = 90 * 24 * 3_600_000;
/// The jumps and long stops that are left out of an age. Enough for a series of wrong starts; few, so that a machine
/// that is off every night postpones expiry by days only.
pub const CLOCK_LEAP_SPANS_MAX: usize = 8;
/// Those that ended so long before the newest are forgotten first. Longer than any default retention.
pub const CLOCK_LEAP_RECENT_MS: u64 = 90 * 24 * 3_600_000;
/// 2020-01-01. An earlier time comes from a clock that was never set, and is not worth continuing.
pub const CLOCK_SET_FROM_MS: u64 = 1_577_836_800_000;
/// Interval at which an untrusted clock is compared with those of the peers.
pub const CLOCK_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The same for a trusted clock. It only has to find drift: each node notices its own jumps at once.
pub const CLOCK_POLL_INTERVAL: Duration = Duration::from_secs(10);
/// Interval at which the time is saved for the next start; small beside [`CLOCK_STOP_TRUSTED_MS`].
pub const CLOCK_SAVE_INTERVAL_MS: u64 = 10 * 60_000;

// Sick nodes.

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
/// The same while its disk stalls: the leader may only be waiting for an equally slow disk.
pub const STALLED_ELECTION_DELAY: Duration = Duration::from_secs(8);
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

// Certificates.

/// How long a node's certificate is valid.
pub const CERTIFICATE_LIFE: Duration = Duration::from_secs(365 * DAY_SECONDS);
/// A certificate that is valid for less is replaced: a node that is offline for weeks still starts with a valid one.
pub const CERTIFICATE_LIFE_LEFT_MIN: Duration = Duration::from_secs(30 * DAY_SECONDS);
/// A certificate that outlasts a new one by more than this was signed under a wrong clock, and is replaced.
pub const CERTIFICATE_LIFE_EXCESS_MAX: Duration = Duration::from_secs(7 * DAY_SECONDS);
/// Interval at which a running node checks whether its certificate is about to expire. Peers of earlier releases
/// reject one that was signed under a clock far behind until then.
pub const CERTIFICATE_CHECK_INTERVAL: Duration = Duration::from_secs(60);
const DAY_SECONDS: u64 = 24 * 3600;

// Traffic between nodes.

/// The largest frame of a stream: an entry with its envelope, or a batch of entries of [`READ_BYTES_MAX`] whose last
/// entry is as large as an entry may be.
pub const FRAME_BYTES_MAX: usize = 4 * 1024 * 1024;
/// The largest join request, and response to it: names, hashes, two PEM texts and peers.
pub const JOIN_BYTES_MAX: usize = 64 * 1024;
/// Memory allocated for a frame before its bytes arrive; more is allocated as they do. A frame of bodies fits.
pub const FRAME_BYTES_RESERVED: usize = BODY_FRAME_BYTES + 1024;
/// A request up to this size does not count towards [`REQUEST_BYTES_MAX`].
pub const FRAME_BYTES_FIRST: usize = 64 * 1024;
/// Bytes of requests of one peer that are read or processed concurrently; further ones wait in their streams.
pub const REQUEST_BYTES_MAX: usize = 32 * 1024 * 1024;
/// Streams a peer may have open on one connection: 33 groups with a few streams each, and calls of hundreds of
/// sessions.
pub const STREAMS_MAX: u32 = 1024;
/// Incoming connections kept per peer: two lanes, and those of a previous process that have not timed out.
pub const CONNECTIONS_PER_PEER_MAX: usize = 6;
/// First packets queued for the accept task, which takes microseconds for each: a burst within one wake of that task.
pub const FIRST_PACKETS_MAX: usize = 1024;
/// Bytes buffered of one connection before it is accepted: a client hello in several packets fits.
pub const FIRST_PACKET_BYTES_MAX: u64 = 16 * 1024;
/// Bytes buffered of all of them.
pub const FIRST_PACKETS_BYTES_MAX: u64 = 4 * 1024 * 1024;
/// Concurrent handshakes from addresses that are not validated; further clients must validate theirs first (RFC 9000
/// section 8.1.2), which costs a round trip here and is impossible from a forged address.
pub const HANDSHAKES_UNVALIDATED_MAX: usize = 16;
/// Concurrent handshakes from validated addresses of peers: two lanes of each of a dozen that reconnect.
pub const HANDSHAKES_OF_PEERS_MAX: usize = 32;
/// Concurrent handshakes from other validated addresses; further ones are ignored.
pub const HANDSHAKES_MAX: usize = 64;
/// Of those, from one IPv4 address or one IPv6 /64: several new nodes behind one address may join at once.
pub const HANDSHAKES_PER_NETWORK_MAX: usize = 4;
/// Concurrent connections of nodes that want to join.
pub const JOINS_MAX: usize = 8;
/// Timeout of a handshake, of a stream's header and of a join request.
pub const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
/// Timeout of one dial: up to three round trips of [`ROUND_TRIP_MAX`], and the retransmission of lost packets.
pub const DIAL_TIMEOUT: Duration = Duration::from_secs(2);
/// Addresses of a peer's host name that are tried, one after the other.
pub const DIAL_ADDRESSES_MAX: usize = 4;
/// First backoff after a failed dial; doubled with every consecutive failure.
pub const DIAL_BACKOFF_MIN: Duration = Duration::from_millis(50);
/// The longest such backoff: a peer that is back is reached within a second.
pub const DIAL_BACKOFF_MAX: Duration = Duration::from_millis(500);
/// A node with a certificate of the cluster is reported once the directory has lacked it for so long.
pub const UNKNOWN_PEER_REPORTED_AFTER: Duration = Duration::from_secs(5);
/// It is forgotten so long after its last attempt.
pub const UNKNOWN_PEER_FORGOTTEN_AFTER: Duration = Duration::from_secs(10);
/// Idle timeout of a connection; its calls then fail with an unknown outcome.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(4);
/// Keep-alive interval of an idle connection.
pub const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
/// The same on the bulk lane, which is idle most of the time. A lost one is repeated well within [`IDLE_TIMEOUT`].
pub const BULK_KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(1_500);
/// Initial estimate of the round trip: peers are near, and lost first packets are retransmitted soon.
pub const INITIAL_ROUND_TRIP: Duration = Duration::from_millis(100);
/// The UDP payload that fits Ethernet under IPv6. Every path is probed up to it.
pub const DATAGRAM_BYTES_ETHERNET: u16 = 1_452;
/// The largest UDP payload: quinn sends ten datagrams in one system call, and the kernel rejects more than 64 KiB.
pub const DATAGRAM_BYTES_MAX: u16 = 6_500;
/// The kernel's receive buffer of the cluster port: bursts of several peers while the workers are busy. It takes memory
/// only while datagrams wait, and `net.core.rmem_max` caps it.
pub const SOCKET_BUFFER_BYTES: usize = 4 * 1024 * 1024;
/// Receive window of a stream on the control lane: one frame.
pub const CONTROL_STREAM_WINDOW: u32 = 4 * 1024 * 1024;
/// Bytes that a control connection may always have in flight, whatever was lost: the heartbeats of all groups, and entries
/// of small mail beside them.
pub const CONTROL_WINDOW_MIN: u64 = 64 * 1024;
/// Bytes that a bulk connection may always have in flight.
pub const BULK_WINDOW_MIN: u64 = 32 * 1024;
/// Share of a round trip's bytes that a bulk connection may lose before it sends less: above what links lose at random.
pub const BULK_LOSS_PERCENT_MAX: u64 = 10;
/// What delayed acknowledgements and busy workers commonly add to a round trip: no sign of a longer route.
pub const BULK_DELAY_NOISE: Duration = Duration::from_millis(10);
/// Round trips between two measurements of a busy bulk connection's delay. Each leaves the line idle for half of one.
pub const BULK_PROBE_ROUNDS: u32 = 8;
/// Receive window of a stream on the bulk lane.
pub const BULK_STREAM_WINDOW: u32 = 8 * 1024 * 1024;
/// Receive and send window of a connection: several streams may stall without blocking the others.
pub const CONNECTION_WINDOW: u32 = 32 * 1024 * 1024;
/// How long a connected process may take to acknowledge a probe before another process of its node is accepted.
pub const DUPLICATE_PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// Polling interval of that acknowledgement.
pub const DUPLICATE_PROBE_INTERVAL: Duration = Duration::from_millis(10);
/// Consecutive rejections by one peer after which a process considers itself the duplicate of a running one.
pub const DUPLICATE_REJECTIONS_MIN: u32 = 3;
/// Minimum time over which they must occur: what a dead process had sent has arrived by then.
pub const DUPLICATE_REJECTED_FOR_MIN: Duration = Duration::from_secs(1);
/// How long a process counts as just started.
pub const PROCESS_YOUNG_FOR: Duration = Duration::from_secs(30);
/// The minimum time for a process that runs for longer: a duplicate that was just started has stopped by then.
pub const DUPLICATE_REJECTED_FOR_MIN_LATER: Duration = Duration::from_secs(10);
/// How long a peer's statement that this node was removed counts; a removed node dials several times meanwhile.
pub const REMOVAL_REPORT_FRESH_FOR: Duration = Duration::from_secs(3);
/// How long no peer may accept this node, while one states that it was removed, before the node believes it: an
/// election passes, and a node that the others still count on is connected with them.
pub const REMOVED_FOR_MIN: Duration = Duration::from_secs(5);
/// Interval of that check.
pub const REMOVAL_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// How long a peer is tried at an address that an operator gives.
pub const FIND_NODE_TIMEOUT: Duration = Duration::from_secs(4);
/// Bytes of unread datagrams a connection keeps: they are sent to be acknowledged, not to be read.
pub const PROBE_BYTES_MAX: usize = 64;
/// How long a stopping node waits until its connections are closed.
pub const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);
/// Distinct log messages about peers that are remembered for rate limiting.
pub const LOG_THROTTLE_MESSAGES_MAX: usize = 256;
/// Interval after which the same message is logged again.
pub const LOG_THROTTLE_INTERVAL: Duration = Duration::from_secs(600);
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
/// How long after a peer's last response its pulses save probes: longer than [`HISTORY_INTERVAL`].
pub const PEER_REACHED_FOR: Duration = Duration::from_millis(1_500);
/// How long a peer that has refused a pulse is sent none: it may be upgraded.
pub const REST_REFUSED_FOR: Duration = Duration::from_secs(10);
/// Entries of one append request; their bytes are bounded by [`READ_BYTES_MAX`].
pub const PAYLOAD_ENTRIES_MAX: u64 = 300;
/// Bytes of unanswered appends to one replica: enough to fill a link, few enough for 33 groups at once.
pub const UNANSWERED_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Proposals in flight from which a node is busy: more than one client and the work that follows its command.
pub const BUSY_PROPOSALS: usize = 4;
/// How long a busy leader waits for further entries before it sends a follower the commit index alone. Sessions that idle
/// on that follower see a change so much later.
pub const COMMIT_DELAY: Duration = Duration::from_millis(100);
/// Delay after a replica has rejected entries because a body that they name is unavailable.
pub const APPEND_REJECTED_DELAY: Duration = Duration::from_millis(200);
/// Timeout of opening a stream to a peer.
pub const STREAM_OPEN_TIMEOUT: Duration = Duration::from_secs(1);
/// First backoff of an unreachable replica; doubled with every consecutive failure.
pub const BACKOFF_MIN: Duration = Duration::from_millis(100);
/// The longest such backoff: replication resumes within it once the replica is back.
pub const BACKOFF_MAX: Duration = Duration::from_millis(800);
/// Snapshots that a node sends concurrently: each reads rows and files at the speed of the disk.
pub const SNAPSHOTS_SENT_MAX: usize = 2;
/// Snapshots that a node receives concurrently.
pub const SNAPSHOTS_RECEIVED_MAX: usize = 2;
/// The block cache for a data directory that is salvaged, whose rows are read about once.
pub const SALVAGE_CACHE_BYTES: usize = 16 << 20;
/// Names of bodies in one frame of a snapshot: 256 KiB.
pub const MANIFEST_NAMES_PER_FRAME: usize = 8_192;
/// Bodies requested at once: 32 KiB of names, and enough small bodies to keep a link busy.
pub const BODIES_PER_REQUEST_MAX: usize = 1_024;
/// Bytes of bodies in one frame.
pub const BODY_FRAME_BYTES: usize = 512 * 1024;
/// How long a peer may pause while it sends a body.
pub const BODY_FETCH_TIMEOUT: Duration = Duration::from_secs(10);
/// A body of which a peer has received bytes this recently is still being fetched. Longer than a frame takes at
/// [`BODY_FRAME_BYTES`] in [`BODY_FETCH_TIMEOUT`].
pub const FETCH_ACTIVE_FOR: Duration = Duration::from_secs(12);
/// Default rate of snapshots and requested bodies that a node sends, in bytes per second: most of a gigabit link, and
/// about a third of what one core encrypts.
pub const CATCH_UP_BYTES_PER_SECOND: u64 = 64_000_000;
/// How much of that rate may be used at once after a pause.
pub const CATCH_UP_BURST: Duration = Duration::from_millis(100);
/// Bodies that a node pushes to replicas concurrently; further ones are fetched. Each has up to
/// [`PUSH_CHUNKS_QUEUED_MAX`] chunks queued and one in flight per replica, which share their memory.
pub const PUSHES_MAX: usize = 64;
/// Chunks of a pushed body that are queued for one replica: one is written there while the next arrives.
pub const PUSH_CHUNKS_QUEUED_MAX: usize = 2;
/// How long replicas that are not needed for a majority may delay a body in all, beside a quarter of the time that it
/// takes: a hiccup passes, a stopped node costs its senders little.
pub const PUSH_DELAYED_MAX: Duration = Duration::from_millis(500);
/// How long a node may take no byte of a body before the push to it is aborted.
pub const PUSH_STALLED_MAX: Duration = Duration::from_secs(8);
/// Interval at which a push checks who leads the group.
pub const PUSH_CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// How long a complete body waits for replicas that still receive bytes: within the ten minutes that an SMTP client
/// waits after the final dot (RFC 5321 section 4.5.3.2.6), with room for the entry.
pub const PUSH_FINISH_MAX: Duration = Duration::from_secs(9 * 60);
/// How long nothing is pushed to a node that lagged or was unreachable.
pub const PUSH_AVOIDED_FOR: Duration = Duration::from_secs(5);
/// The shortest wait for the other replicas once a majority has the body: usually they are as fast and need not fetch
/// it.
pub const PUSH_STRAGGLER_TIMEOUT_MIN: Duration = Duration::from_millis(20);
/// The longest such wait, for a body that took long to arrive: what is almost there need not be sent twice.
pub const PUSH_STRAGGLER_TIMEOUT_MAX: Duration = Duration::from_secs(2);
/// Pushed bodies that a node receives concurrently: what several peers may push, an open file each.
pub const PUSHES_RECEIVED_MAX: usize = 256;
/// Bytes of a pushed body that are gathered for one write: most mail then needs a blocking thread only once.
pub const PUSH_GATHERED_BYTES: usize = 128 * 1024;
/// The largest pushed body: several times the largest accepted message.
pub const PUSHED_BODY_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// How long a pushed body may pause: longer than an SMTP client may (RFC 5321 section 4.5.3.2).
pub const PUSH_PAUSE_MAX: Duration = Duration::from_secs(11 * 60);
/// Streams of bodies that a node serves concurrently.
pub const BODY_STREAMS_MAX: usize = 16;

// Calls about groups.

/// First backoff before a proposal or a read is retried.
pub const RETRY_BACKOFF_MIN: Duration = Duration::from_millis(10);
/// The longest such backoff: an election takes several of them.
pub const RETRY_BACKOFF_MAX: Duration = Duration::from_millis(100);
/// Timeout of one attempt to propose on another node before its leader is looked up again. A proposer without a replica
/// does not notice that its leader has failed.
pub const FORWARD_TIMEOUT: Duration = Duration::from_secs(2);
/// The same when the leader is known to have a slow disk.
pub const FORWARD_TIMEOUT_SLOW: Duration = DISK_STALLED_MAX;
/// Timeout of a read-index request to the leader.
pub const READ_INDEX_TIMEOUT: Duration = Duration::from_secs(1);
/// How long proposals and reads wait for the local replica to apply what the leader has, before they go on without it.
pub const CATCH_UP_WAIT_MAX: Duration = Duration::from_millis(500);
/// How long a replica that lagged is not waited for.
pub const LAGGING_REMEMBERED_FOR: Duration = Duration::from_secs(1);
/// Views of rows that are open for other nodes at a time: each pins a snapshot of the rows.
pub const VIEWS_SERVED_MAX: usize = 256;
/// Bytes of rows in one response to a scan from another node.
pub const VIEW_CHUNK_BYTES: usize = 64 * 1024;
/// Memory for the rows that one view remembers of another node: some ten responses.
pub const VIEW_CACHE_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Reads near each other that a view sends to another node before it reads ahead. A delivery needs no more.
pub const VIEW_READ_AHEAD_AFTER: u32 = 3;
/// How often a view reads ahead in a table without using any of it.
pub const VIEW_READ_AHEAD_TRIES: u32 = 8;
/// A view that answers from memory asks its node again after this long: well within [`VIEW_IDLE_MAX`].
pub const VIEW_KEEP_ALIVE: Duration = Duration::from_secs(5);
/// A view is closed when it is unused for this long.
pub const VIEW_IDLE_MAX: Duration = Duration::from_secs(30);
/// Delegated work that a node runs at a time: half of [`STREAMS_MAX`], which leaves room for bodies.
pub const DELEGATIONS_SERVED_MAX: usize = 512;
/// The same for one account, so that it cannot starve the others.
pub const DELEGATIONS_PER_ACCOUNT_MAX: usize = 32;
/// Bytes of answers that a delegate sends ahead of what was consumed: 17 MB/s at a round trip of 30 ms.
pub const DELEGATION_WINDOW_BYTES: usize = 512 * 1024;
/// Larger answers travel in pieces of this size, so that the window holds for them too.
pub const DELEGATION_PIECE_BYTES: usize = 128 * 1024;
/// Timeout of opening a stream to a delegate on a LAN, with the dial. Another replica may be quicker.
pub const DELEGATION_OPEN_TIMEOUT: Duration = Duration::from_millis(1500);
/// Interval of a delegate's signs of life, which tell a long computation from a lost stream.
pub const DELEGATION_ALIVE_INTERVAL: Duration = Duration::from_secs(1);
/// Interval at which the caller of a silent delegate checks whether that node still answers probes.
pub const DELEGATION_CHECK_INTERVAL: Duration = Duration::from_millis(250);
/// A delegate that answers probes is given up after this silence. Long, because bodies share the connection.
pub const DELEGATION_SILENCE_MAX: Duration = Duration::from_secs(4);
/// Bodies that local readers fetch from other nodes concurrently.
pub const REMOTE_BODIES_MAX: usize = 8;
/// Timeout of one read of rows on another node.
pub const VIEW_READ_TIMEOUT: Duration = Duration::from_secs(3);
/// Interval at which missing bodies are repaired.
pub const BODY_REPAIR_INTERVAL: Duration = Duration::from_secs(5);
/// The pause after a round of repairs, in multiples of the time that finding the names took. Every read of a shard on
/// other nodes looks like a missing body at first, and must not keep this node scanning.
pub const BODY_REPAIR_PAUSE_FACTOR: u32 = 100;
/// Rounds in a row in which a body without a sound copy is tried: enough for a peer to restart.
pub const BODY_REPAIR_ATTEMPTS_QUICK: u32 = 12;
/// The interval of later attempts, each of which may ask the backup.
pub const BODY_REPAIR_BACKOFF: Duration = Duration::from_secs(600);
/// The longest wait for the next bytes from the backup, which may have to search for the body. A client may be waiting.
pub const BODY_FALLBACK_TIMEOUT: Duration = Duration::from_secs(60);
/// Damaged messages in one node's report, which must fit a frame. The log names the others.
pub const LOST_MESSAGES_SHOWN_MAX: usize = 100;

/// The pace of a scheduled scrub: a tenth of a spinning disk, and more than a terabyte a day.
pub const SCRUB_BYTES_PER_SECOND: u64 = 16 * 1024 * 1024;
/// What opening a file counts towards that pace, so that small mail does not use up the disk's seeks.
pub const SCRUB_FILE_COST_BYTES: u64 = 128 * 1024;
/// Suspect bodies that the scrub repairs together, since each repair reads all names.
pub const SCRUB_REPAIR_BATCH: usize = 1_000;
/// The work of a scrub that a restart repeats.
pub const SCRUB_SAVE_INTERVAL: Duration = Duration::from_secs(10);
/// How often the schedule reads the clock, which may jump.
pub const SCRUB_CLOCK_INTERVAL: Duration = Duration::from_secs(600);
/// A scrub that left a replica unchecked or diverged is repeated after this time, not after a month.
pub const SCRUB_RETRY_INTERVAL: Duration = Duration::from_secs(24 * 3_600);
/// Checksums that a replica remembers: every node may ask for one of the directory at the same time.
pub const CHECKSUMS_KEPT_MAX: usize = model::limits::NODES_MAX;
/// A replica that has not applied the request for a checksum after this time is left out of the comparison.
pub const CHECKSUM_APPLY_TIMEOUT: Duration = Duration::from_secs(15);
/// The longest wait for a replica to hash its rows: tens of gigabytes on a slow disk.
pub const CHECKSUM_TIMEOUT: Duration = Duration::from_secs(3_600);
/// The first pause between requests for a checksum: a small shard takes milliseconds.
pub const CHECKSUM_POLL_MIN: Duration = Duration::from_millis(5);
/// The longest such pause.
pub const CHECKSUM_POLL_MAX: Duration = Duration::from_secs(1);
/// The timeout of each step in giving up a replica, which may include an election.
pub const REPLACE_TIMEOUT: Duration = Duration::from_secs(60);
/// How often the scrub checks whether such a replica has stopped.
pub const REPLACE_POLL: Duration = Duration::from_millis(200);
/// How often a node checks whether its database is damaged, and then whether its peers can do without it.
pub const DAMAGE_CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// The free space that an automatic rebuild needs, relative to the data: small files take whole blocks, and mail grows.
pub const REBUILD_SPACE_PERCENT: u64 = 150;

/// Abandoned attempts that a node remembers. An outage leaves one for each message that was in flight at its start.
pub const ABANDONED_MAX: usize = 8_192;
/// The size of their file: a record has 65 bytes.
pub const ABANDONED_FILE_BYTES_MAX: usize = 66 * ABANDONED_MAX;
/// Records in one call, which shares the control lane with heartbeats.
pub const ABANDONED_PER_CALL_MAX: usize = 1_024;
/// How long a temporary failure waits until all nodes have its record. The sender must hear of it in seconds (I10).
pub const ABANDONED_TIMEOUT: Duration = Duration::from_millis(500);
/// Pause between calls to a peer that lacks records: one that returns should have them before an election ends.
pub const ABANDONED_SYNC_INTERVAL: Duration = Duration::from_millis(100);
/// Interval of attempts to save them on a failing disk, and of checks for new peers.
pub const ABANDONED_RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// How long `cluster recover` waits for a peer at most: two dials of each of its addresses.
pub const RECOVERY_PROBE_TIMEOUT: Duration = Duration::from_secs(16);
