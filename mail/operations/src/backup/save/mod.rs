//! The jobs that write a backup, each on the leader of a group. They can be dropped at any point: the next leader
//! finds in the target where to continue.

mod group;
mod snapshot;
mod supervisor;

pub use supervisor::supervise;

use super::error::{BackupError, Result, unless_damaged};
use super::format::Repository;
use super::service::Backup;
use mail_core::backup_settings::Settings;
use tokio_util::sync::DropGuard;

/// What the jobs share while the settings stay the same.
#[derive(Clone)]
struct Context {
    backup: Backup,
    settings: Settings,
    repository: Repository,
}

impl Context {
    /// Dropping the guard cancels the blocking work of this copy, which outlives its task otherwise.
    fn guard_work(&mut self) -> DropGuard {
        self.repository.work.cancelled = self.repository.work.cancelled.child_token();
        self.repository.work.cancelled.clone().drop_guard()
    }

    /// Checks that the target holds this cluster's backup, and that no other cluster continues it. Blocks.
    fn check_target(&self) -> Result<()> {
        let (url, header) = (&self.repository.url, unless_damaged(self.repository.probe())?);
        let problem = if header.is_none() {
            "has lost its header. To write it again"
        } else if header.flatten().as_ref() != Some(&self.settings.id) {
            "does not hold this cluster's backup; a directory must be mounted and shared by all nodes. To start over"
        } else if self.repository.generations()?.last().is_some_and(|newest| newest.id > self.settings.generation) {
            "was taken over by a restored or recovered copy of this cluster. To take it back"
        } else {
            return Ok(());
        };
        Err(BackupError::Unavailable(format!("{url} {problem}, run: mailnode backup set {url}")))
    }
}
