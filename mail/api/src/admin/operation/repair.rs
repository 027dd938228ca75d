//! What `shard repair` found and did.

use super::roster::group_name;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What `shard repair` found and did.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RepairReport {
    /// The group.
    pub shard: u32,
    /// Why its replica here has stopped; `None` while it runs.
    pub failure: Option<String>,
    /// The next log entry to be applied here.
    pub next_entry: u64,
    /// The last log entry here.
    pub last_entry: Option<u64>,
    /// Names on disk that are not in line with the rows.
    pub names: u64,
    /// Some of them, each with its error.
    #[schema(value_type = Vec<Vec<String>>)]
    pub some_names: Vec<(String, String)>,
    /// What was done; nothing in a dry run.
    pub done: Vec<String>,
    /// Whether it was a dry run.
    pub dry_run: bool,
}

impl RepairReport {
    /// In plain words, the next command to type last.
    pub fn lines(&self) -> Vec<String> {
        let (name, shard) = (group_name(self.shard), self.shard);
        let mut lines = Vec::new();
        if let Some(failure) = &self.failure {
            lines.push(format!("{name}: the replica on this node has stopped: {failure}"));
            let last = self.last_entry.map_or_else(|| "none".to_owned(), |last| last.to_string());
            lines.push(format!("next entry to apply: {}; last entry in the log: {last}", self.next_entry));
        }
        if self.names > 0 {
            lines.push(format!(
                "{name}: {} message {} could not be created or removed in the Maildir tree; mail is still served:",
                self.names,
                if self.names == 1 { "file" } else { "files" }
            ));
            lines.extend(self.some_names.iter().map(|(name, reason)| format!("  {name}: {reason}")));
        }
        if self.failure.is_none() && self.names == 0 {
            lines.push(format!("{name}: nothing to repair on this node"));
        }
        lines.extend(self.done.iter().cloned());
        if self.dry_run && (self.failure.is_some() || self.names > 0) {
            lines.push(
                "The node retries automatically. Fix the cause (free space, file system, permissions).".to_owned(),
            );
            lines.push(format!("To retry now: mailnode shard repair {shard} --write"));
        }
        if self.dry_run && self.failure.is_some() {
            lines.push(format!(
                "If the disk is lost and other nodes have replicas of {name}: mailnode node replace THIS-NODE \
                 NEW-NODE, or to move only {name}: mailnode shard move {shard} THIS-NODE OTHER-NODE"
            ));
            lines.push(format!(
                "Last resort (loses the entry's change): mailnode shard repair {shard} --write --skip-entry {}",
                self.next_entry
            ));
        }
        lines.push(String::new());
        lines
    }
}
