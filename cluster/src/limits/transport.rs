//! Bounds of connections, streams and frames between nodes.

use super::BODY_FRAME_BYTES;
use std::time::Duration;

/// The largest frame of a stream: an entry with its envelope, or a batch of entries of [`super::READ_BYTES_MAX`] whose
/// last entry is as large as an entry may be.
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
/// Timeout of one dial: up to three round trips of [`super::ROUND_TRIP_MAX`], and the retransmission of lost packets.
pub const DIAL_TIMEOUT: Duration = Duration::from_secs(2);
/// Addresses of a peer's host name that are tried, one after the other.
pub const DIAL_ADDRESSES_MAX: usize = 4;
/// Addresses of a peer that are remembered: the one that worked, its own source address, and a neighbour's.
pub const KNOWN_ADDRESSES_MAX: usize = 3;
/// How long a dial waits for the resolver before it also tries those: one that works has answered by then.
pub const RESOLVER_HEAD_START: Duration = Duration::from_millis(100);
/// Interval at which a name that did not resolve is tried again, while its peer is connected without it.
pub const RESOLVE_AGAIN_INTERVAL: Duration = Duration::from_secs(15);
/// First backoff after a failed dial; doubled with every consecutive failure.
pub const DIAL_BACKOFF_MIN: Duration = Duration::from_millis(50);
/// The longest such backoff: a peer that is back is reached within a second.
pub const DIAL_BACKOFF_MAX: Duration = Duration::from_millis(500);
/// A node with a certificate of the cluster is reported once the directory has lacked it for so long.
pub const UNKNOWN_PEER_REPORTED_AFTER: Duration = Duration::from_secs(5);
/// It is forgotten so long after its last attempt.
pub const UNKNOWN_PEER_FORGOTTEN_AFTER: Duration = Duration::from_secs(10);
/// Interval at which a node looks whether a link is suspect, and probes its links while one is.
pub const LINK_CHECK_INTERVAL: Duration = Duration::from_millis(400);
/// Interval of the probes otherwise. Only they notice a path that loses large packets.
pub const LINK_PROBE_INTERVAL: Duration = Duration::from_secs(8);
/// Timeout of such a probe: a dial fits.
pub const LINK_PROBE_TIMEOUT: Duration = Duration::from_secs(2);
/// Its padding: QUIC's smallest packet size (RFC 9000 section 14), so that it fills one.
pub const LINK_PROBE_BYTES: usize = 1_200;
/// Its padding after a loss. Each retransmission cuts a stream anew and its last, short packet arrives, so one packet's
/// worth can trickle through a path that loses all full ones. This much cannot in time.
pub const LINK_PROBE_BYTES_LARGE: usize = 8_000;
/// Failed probes in a row that show a loss of large packets, if the connection is still open. They take longer than
/// twice [`IDLE_TIMEOUT`], after which a link that is cut in one direction is closed at both ends.
pub const LARGE_PROBES_LOST_MAX: u32 = 4;
/// How long a link must work before a detour around it ends, or one through it begins.
pub const LINK_STEADY_AFTER: Duration = Duration::from_secs(5);
/// The nodes between the ends of a detour: enough for five nodes in a chain.
pub const DETOUR_NODES_MAX: usize = 3;
/// How long after its last detour a node is still avoided as a leader, so that a flapping link moves leaders once.
pub const DETOUR_REMEMBERED_FOR: Duration = Duration::from_secs(60);
/// Idle timeout of a connection; its calls then fail with an unknown outcome.
pub const IDLE_TIMEOUT: Duration = Duration::from_secs(4);
/// Keep-alive interval of an idle connection: longer than [`super::HISTORY_INTERVAL`], whose calls make it needless.
pub const KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(1_500);
/// The same on the bulk lane, which is idle most of the time. A lost one is repeated well within [`IDLE_TIMEOUT`].
pub const BULK_KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(2);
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
/// Bytes that a control connection may always have in flight, whatever was lost: the heartbeats of all groups, and
/// entries of small mail beside them.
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
pub const REMOVAL_CHECK_INTERVAL: Duration = Duration::from_secs(1);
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
