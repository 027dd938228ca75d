//! Bounds of joining, placement, leadership and recovery.

use std::time::Duration;

/// Timeout of a join: a restart of the contacted node meanwhile, or an election there, fits.
pub const JOIN_TIMEOUT: Duration = Duration::from_secs(60);
/// The same while that node has never answered. Then the address or a firewall is wrong, and waiting does not help.
pub const JOIN_CONTACT_TIMEOUT: Duration = Duration::from_secs(8);
/// How long a cluster with one account may be a reinstalled node of another: a long weekend until somebody looks.
pub const NEW_CLUSTER_FOR_MS: u64 = 4 * 24 * 3_600 * 1_000;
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
/// Its interval while only a change of the directory can give it work, and that wakes it.
pub const PLACEMENT_INTERVAL_COMPLETE: Duration = Duration::from_secs(15);
/// A leaving node that has not responded for this long is retired without handing over its bodies.
pub const NODE_LOST_AFTER: Duration = Duration::from_secs(15);
/// Groups whose placement changes concurrently.
pub const PLACED_GROUPS_MAX: usize = 8;
/// Rounds of the planner that a forecast runs: balancing moves one replica in each, and there are about a hundred.
pub const FORECAST_ROUNDS_MAX: usize = 128;
/// Interval at which a node that copies shards computes its progress.
pub const COPY_PROGRESS_INTERVAL: Duration = Duration::from_secs(1);
/// A longer pause between two shards starts that count anew.
pub const COPY_PAUSE_MAX: Duration = Duration::from_secs(10);
/// How long the placement controller uses a node's measurement, which reads a row of each account.
pub const USAGE_FRESH_FOR: Duration = Duration::from_secs(30);
/// Added to the bytes of each shard when nodes are compared, so that nearly empty shards are spread by their number.
pub const SHARD_WEIGHT_BYTES_MIN: u64 = 256 * 1024 * 1024;
/// Loads of nodes that differ by less are not worth copying a shard. Below two shards of 32, which are.
pub const IMBALANCE_PERCENT_MIN: u64 = 5;
/// A node that gets a shard must have room for its mail to grow by this much. It also covers rows and indexes.
pub const GROWTH_ROOM_PERCENT: u64 = 20;
/// The room that a witness needs for the rows of a shard, in percent of its mail.
pub const WITNESS_ROOM_PERCENT: u64 = 3;
/// How long a promotion waits for the full nodes to confirm what the witness holds: several rounds of confirmations.
pub const PROMOTION_RELEASE_TIMEOUT: Duration = Duration::from_secs(15);
/// Interval of the leadership balancer.
pub const BALANCE_INTERVAL: Duration = Duration::from_millis(400);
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
/// Polling loops wake together at multiples of this, when the node wakes for its pulses anyway.
pub const BEAT: Duration = super::HEARTBEAT_INTERVAL;
/// Replica ids skipped by a recovery: more than the lost nodes can have drawn without this node's knowledge.
pub const REPLICAS_SKIPPED: u64 = 1 << 20;
/// Account ids skipped for the same reason.
pub const ACCOUNTS_SKIPPED: u64 = 1 << 20;
/// How long `cluster recover` waits for a peer at most: two dials of each of its addresses.
pub const RECOVERY_PROBE_TIMEOUT: Duration = Duration::from_secs(16);
