//! Bounds of snapshots, and of pushing, fetching and repairing bodies.

use std::time::Duration;

/// Snapshots that a node sends concurrently: each reads rows and files at the speed of the disk.
pub const SNAPSHOTS_SENT_MAX: usize = 2;
/// Snapshots that a node receives concurrently: all that two peers send, so that some arrive while others are synced.
pub const SNAPSHOTS_RECEIVED_MAX: usize = 4;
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
/// Default rate of snapshots and requested bodies that a node sends while it is busy with mail, in bytes per second:
/// half of a gigabit link, and about a third of what one core encrypts.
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
/// Bodies that local readers fetch from other nodes concurrently.
pub const REMOTE_BODIES_MAX: usize = 8;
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
/// Full replicas that must have a body before a witness releases it: acknowledged mail is on two disks (I1).
pub const FULL_COPIES_MIN: usize = 2;
/// Interval at which a witness asks for confirmations while something is unreleased; files are synced about as often.
pub const RELEASE_INTERVAL: Duration = Duration::from_secs(1);
/// How long a witness waits for a confirmation, which is answered from memory. Longer at a distance.
pub const CONFIRM_TIMEOUT: Duration = Duration::from_secs(1);
/// How long entries or a snapshot for a witness wait for confirmations: the round in progress, and the next.
pub const RELEASE_WAIT_MAX: Duration = Duration::from_secs(3);
/// Missing bodies in a confirmation: 512 KiB. A node that lacks more confirms nothing until it has repaired them.
pub const CONFIRM_MISSING_BODIES_MAX: usize = 16_384;
