//! The console's commands. An open console repeats them every few seconds, so none scans accounts or the queue.

mod directory_search;
pub(super) mod history;
pub(super) mod jobs;
mod overview;
mod page;
pub(super) mod peers;
mod queue_search;
mod queued;
mod summary;
mod table;

pub(super) use overview::indexed_queue;

use super::Admin;
use crate::listing::Follower;
use crate::listing::directory::DirectoryIndex;
use crate::listing::queue::QueueIndex;
use mail_api::admin::Caller;
use mail_api::execute;
use mail_core::history::Recorder;
use model::GroupId;
use parking_lot::Mutex;
use std::collections::BTreeMap;

execute! { admin: Admin, caller: Caller;
    ConsoleOverview => overview::overview(admin).await,
    ConsoleCluster => overview::cluster_map(admin).await,
    ConsoleHistory(span) => history::of_cluster(admin, span).await,
    Summary { day } => summary::of_cluster(admin, day).await,
    ConsoleDomains(search) => directory_search::domains(admin, caller, search).await,
    ConsoleAccounts(search) => directory_search::accounts(admin, caller, search).await,
    ConsoleAliases(search) => directory_search::aliases(admin, caller, search).await,
    ConsoleQueue(search) => queue_search::search(admin, search).await,
    ConsoleQueued(id) => queued::show(admin, caller, &id).await,
    ConsoleTable(table) => table::import(admin, caller, table).await,
    BackupDetach(reply) => Ok(jobs::detach(admin, reply)),
    BackupJob(id) => jobs::find(admin, id).await,
}

/// What a node keeps in memory for these commands.
pub struct ConsoleState {
    /// The node samples into it and saves it.
    pub history: Mutex<Recorder>,
    jobs: jobs::Jobs,
    directory: Follower<DirectoryIndex>,
    queues: BTreeMap<GroupId, Follower<QueueIndex>>,
}

impl Default for ConsoleState {
    fn default() -> Self {
        let queues = GroupId::shards().map(|shard| (shard, Follower::default())).collect();
        ConsoleState { history: Mutex::default(), jobs: jobs::Jobs::default(), directory: Follower::default(), queues }
    }
}

impl ConsoleState {
    /// Frees the indexes that are no longer read. Blocks.
    pub fn drop_idle_indexes(&self) {
        self.directory.drop_if_idle();
        self.queues.values().for_each(Follower::drop_if_idle);
    }
}
