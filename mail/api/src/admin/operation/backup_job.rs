//! A backup command that runs without its client.

use super::backup::{BackupPruned, BackupVerified, RestoreReport};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A backup command. When it has ended, `error` or the result of its kind is set.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupJob {
    /// Valid on all nodes, until the one that runs the job restarts.
    pub id: String,
    /// False when it has ended.
    pub running: bool,
    /// Progress while it runs: what its node has transferred.
    pub bytes: u64,
    /// Why it has failed.
    pub error: Option<String>,
    /// The result of `backup now`.
    pub saved: Option<BackupSaved>,
    /// The result of `backup verify`.
    pub verified: Option<BackupVerified>,
    /// What `backup prune` has deleted.
    pub pruned: Option<BackupPruned>,
    /// The result of `restore`.
    pub restored: Option<RestoreReport>,
}

/// How current the backup is.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BackupSaved {
    /// Everything acknowledged before this time is saved (RFC 3339).
    pub until: String,
    /// Bodies that no replica can read.
    pub unreadable: u64,
}
