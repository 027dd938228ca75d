//! What most jobs need of their node, so that none borrows a larger object just to reach the cluster or the clock.

use crate::accounts::Proposer;
use crate::directory::Directory;
use crate::ids;
use crate::settings::Settings;
use cluster::runner::Outcome;
use cluster::{Clock, Cluster};
use model::directory::DirectoryCommand;
use model::directory::registry::SettingKey;
use model::directory::settings::Swap;
use model::{Command, GroupId, ReadError, Reply, UnixMillis};
use std::sync::Arc;

/// The cluster, the directory, the settings and the clock. Clones are handles of the same ones.
#[derive(Clone)]
pub struct JobContext {
    pub cluster: Cluster,
    pub directory: Directory,
    pub settings: Settings,
    pub clock: Arc<dyn Clock>,
}

impl JobContext {
    /// Proposes on behalf of accounts.
    pub fn proposer(&self) -> Proposer {
        Proposer { cluster: self.cluster.clone(), clock: self.clock.clone() }
    }

    /// A time that a job has kept for the next leader: a setting row of UTC milliseconds.
    pub fn stored_time(&self, name: &SettingKey) -> Result<Option<UnixMillis>, ReadError> {
        let parse =
            |text: String| text.parse().map_err(|_| ReadError(format!("the row {:?} is not a time", name.as_str())));
        self.directory.setting(name)?.map(parse).transpose()
    }

    /// Succeeds if `old` is known to have been replaced.
    pub async fn swap_time(&self, name: &SettingKey, old: Option<UnixMillis>, new: Option<UnixMillis>) -> Outcome {
        let [old, new] = [old, new].map(|time| time.as_ref().map(UnixMillis::to_string));
        let command =
            Command::Directory(DirectoryCommand::SwapSettings { swaps: vec![Swap::new(name.clone(), old, new)] });
        let reply = self.cluster.propose(GroupId::DIRECTORY, ids::operation(self.clock.now()), command).await?;
        if reply == Reply::Done { Ok(()) } else { Err(format!("the row {name:?} was not changed: {reply:?}").into()) }
    }
}
