//! Executes [`ConsoleCommand`]s. An open console repeats them every few seconds, so none scans accounts or the queue.

mod directory_search;
pub(super) mod history;
pub(super) mod jobs;
mod overview;
mod page;
pub(super) mod peers;
mod queue_search;
mod queued;
mod table;

pub(super) use overview::indexed_queue;

use super::Admin;
use crate::listing::Follower;
use crate::listing::directory::DirectoryIndex;
use crate::listing::queue::QueueIndex;
use mail::history::Recorder;
use mail_api::admin::{AdminError, Caller, ConsoleCommand, ConsoleReply};
use model::GroupId;
use parking_lot::Mutex;
use std::collections::BTreeMap;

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

pub(super) async fn execute(
    admin: &Admin,
    caller: &Caller,
    command: ConsoleCommand,
) -> Result<ConsoleReply, AdminError> {
    use ConsoleCommand::*;
    Ok(match command {
        Overview => ConsoleReply::Overview(overview::overview(admin).await?),
        Cluster => ConsoleReply::Cluster(overview::cluster_map(admin).await?),
        History(span) => ConsoleReply::History(history::of_cluster(admin, span).await?.into()),
        Domains(search) => ConsoleReply::Domains(directory_search::domains(admin, caller, search).await?),
        Accounts(search) => ConsoleReply::Accounts(directory_search::accounts(admin, caller, search).await?),
        Aliases(search) => ConsoleReply::Aliases(directory_search::aliases(admin, caller, search).await?),
        Queue(search) => ConsoleReply::Queue(queue_search::search(admin, search).await?),
        Queued(id) => ConsoleReply::Queued(Box::new(queued::show(admin, caller, &id).await?)),
        Detach(reply) => ConsoleReply::Job(Box::new(jobs::detach(admin, reply))),
        Job(id) => ConsoleReply::Job(Box::new(jobs::find(admin, id).await?)),
        Table(table) => ConsoleReply::Table(table::import(admin, caller, table).await?),
    })
}
