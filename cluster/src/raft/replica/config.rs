//! openraft's configuration: failure detection, and the parts that this crate implements itself.
//!
//! openraft uses the longest election timeout as the leader's lease. A follower without heartbeats waits until the
//! lease has expired and then for its own timeout, which is random between the shortest and the longest: a dead leader
//! is replaced after about one to one and a quarter seconds, and a live one may stall for almost a second before an
//! election starts. The lease is the same at every distance and in every release; only waits grow with the round trip.

use crate::limits::{
    ELECTION_TIMEOUT_MAX, ELECTION_TIMEOUT_MIN, GROUP_MESSAGES_QUEUED_MAX, PAYLOAD_ENTRIES_MAX, REPLICA_CALL_TIMEOUT,
};
use openraft::{Config, ConfigError, SnapshotPolicy};
use std::time::Duration;

/// The configuration of every replica.
pub fn replica() -> Result<Config, ConfigError> {
    let config = Config {
        cluster_name: "mailnode".into(),
        // Only limits calls. Heartbeats are triggered by the node's `HeartbeatTicker`.
        heartbeat_interval: millis(REPLICA_CALL_TIMEOUT),
        enable_heartbeat: false,
        // `Replica::update_election_timer` decides.
        enable_elect: false,
        election_timeout_min: millis(ELECTION_TIMEOUT_MIN),
        election_timeout_max: millis(ELECTION_TIMEOUT_MAX),
        enable_pre_vote: Some(true),
        // `Pace` pauses instead: openraft would take a rest, or distant followers, for a lost quorum.
        quorum_loss_probe_interval: None,
        // A restarted leader must be elected again: its state in memory is lost.
        enable_leader_restore: Some(false),
        // A follower that has lost entries fences itself, and then needs them again.
        allow_log_reversion: Some(true),
        max_payload_entries: PAYLOAD_ENTRIES_MAX,
        // Snapshots and purges are triggered by `Replica::compact` alone, which considers bytes as well as entries.
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: u64::MAX,
        api_channel_size: Some(GROUP_MESSAGES_QUEUED_MAX),
        notification_channel_size: Some(GROUP_MESSAGES_QUEUED_MAX),
        ..Config::default()
    };
    config.validate()
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_configuration_is_one_that_openraft_takes() {
        super::replica().unwrap();
    }
}
