//! Folder commands name paths, and Mailbox/set plans them as if all succeeded. After a failure a path may name another
//! folder than was planned, even one that is hidden from the user, so commands that depend on it must not run.

use model::mailbox::MailboxCommand::{self, ConfigureFolder, CreateFolder, DeleteFolder, RenameFolder, Subscribe};
use model::mailbox::name::{canonical, is_within};

/// The paths that one call has failed to create, rename or delete.
#[derive(Default)]
pub(super) struct FailedPaths(Vec<String>);

impl FailedPaths {
    /// Whether a command names a path within a failed one, or would move or delete the parent of one.
    pub(super) fn blocks(&self, command: &MailboxCommand) -> bool {
        match command {
            ConfigureFolder { name, .. } | Subscribe { name, .. } => self.contains(&normalized(name)),
            _ => changed_paths(command)
                .iter()
                .any(|path| self.contains(path) || self.0.iter().any(|failed| is_within(failed, path))),
        }
    }

    /// Adds the [`changed_paths`] of a command that failed or was blocked.
    pub(super) fn add(&mut self, paths: Vec<String>) {
        self.0.extend(paths);
    }

    fn contains(&self, path: &str) -> bool {
        self.0.iter().any(|failed| is_within(path, failed))
    }
}

/// The paths that gain or lose a folder by a command.
pub(super) fn changed_paths(command: &MailboxCommand) -> Vec<String> {
    match command {
        CreateFolder { name, .. } | DeleteFolder { name, .. } => vec![normalized(name)],
        RenameFolder { from, to, .. } => vec![normalized(from), normalized(to)],
        _ => Vec::new(),
    }
}

fn normalized(name: &str) -> String {
    canonical(name).unwrap_or_else(|| name.to_owned())
}
