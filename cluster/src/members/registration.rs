//! Registration of this node in the directory: its name, addresses, key, format and zone, and the replicas of a new
//! cluster.

use crate::error::{ProposeError, StartError};
use crate::limits::{PROPOSE_TIMEOUT, REGISTRATION_BACKOFF_MAX, REGISTRATION_BACKOFF_MIN};
use crate::node::context::NodeContext;
use crate::runtime::Doubling;
use crate::runtime::runner::JobHandle;
use crate::runtime::{self, Instant, sleep};
use model::directory::members::MemberCommand;
use model::directory::row::NodeFacts;
use model::directory::{DirectoryCommand, registry, view};
use model::{Command, GroupId, NodeId, Refusal, Reply};
use std::sync::Arc;

const WAITS: Doubling = Doubling::new(REGISTRATION_BACKOFF_MIN, REGISTRATION_BACKOFF_MAX);

/// Registers this node in the directory; retries until the directory has its entry.
pub async fn run(context: Arc<NodeContext>, job: JobHandle) {
    let Err(refusal) = register(&context).await else { return };
    let reason = match refusal {
        Refusal::Exists => "another node already has this name; keeping the previous name".to_owned(),
        Refusal::Outdated => {
            "this release is too old for the cluster; install the same release as the other nodes".to_owned()
        }
        other => format!("the directory answered {other:?}"),
    };
    tracing::error!("registration rejected: {reason}");
    job.note(&Err::<(), _>(reason));

    // A job that returns counts as done.
    std::future::pending().await
}

async fn register(context: &NodeContext) -> Result<(), Refusal> {
    let mut waits = WAITS;
    loop {
        let (node, facts) = (context.node, context.facts.clone());
        if is_registered(context, node, &facts).await {
            return Ok(());
        }
        match context.change_members(MemberCommand::Announce { node, facts }).await {
            Ok(Reply::Done) => return Ok(()),
            Ok(Reply::Refused(refusal)) => return Err(refusal),
            Ok(reply) => tracing::error!(?reply, "unexpected reply to the registration"),
            Err(ProposeError::Stopped) => return Ok(()),
            Err(error) => tracing::debug!(%error, "registration failed, will retry"),
        }
        sleep(waits.step()).await;
    }
}

/// Whether the directory lists `facts`; a linearizable read, because the local copy may be from before another start of
/// this node with other facts.
async fn is_registered(context: &NodeContext, node: NodeId, facts: &NodeFacts) -> bool {
    let Ok(rows) = context.read(GroupId::DIRECTORY).await else { return false };
    let row = runtime::blocking(move || view::node(&rows, node)).await;
    matches!(row, Ok(Ok(Some(row))) if row.facts == *facts)
}

/// Writes the zone that this node was started with into the directory; retries until it is there.
pub async fn register_zone(context: Arc<NodeContext>) {
    let Some(zone) = context.unregistered_zone.lock().clone() else { return };
    let mut waits = WAITS;
    while write_zone(&context, &zone).await.is_none() {
        sleep(waits.step()).await;
    }
    *context.unregistered_zone.lock() = None;
}

async fn write_zone(context: &NodeContext, zone: &str) -> Option<()> {
    let name = registry::NODE_ZONE.of(context.node);
    let (rows, key) = (context.read(GroupId::DIRECTORY).await.ok()?, name.clone());
    let stored = runtime::blocking(move || view::setting(&rows, &key)).await.ok()?.ok()?;
    if stored.as_deref() == Some(zone) {
        return Some(());
    }
    let command = Command::Directory(DirectoryCommand::SetSetting { name, value: Some(zone.to_owned().into()) });
    let reply = context.propose_own(command, Instant::now() + PROPOSE_TIMEOUT).await.ok()?;
    (reply == Reply::Done).then(|| tracing::info!(zone, previous = ?stored, "zone registered"))
}

/// Writes the replicas of a new cluster of one into the directory, when that was never done. A new cluster starts
/// at this node's format.
pub async fn register_founder(context: &NodeContext) -> Result<(), StartError> {
    let Some(directory) = context.replicas.group(GroupId::DIRECTORY).and_then(|group| group.replica()) else {
        return Ok(());
    };
    let alone = directory.leadership().here && directory.members().nodes.len() == 1;
    let rows = context.directory.rows().await;
    if !alone || rows.as_ref().is_some_and(|rows| !rows.groups.is_empty()) {
        return Ok(());
    }
    let replicas = context.replicas.ids().await.into_iter().collect();
    let (node, format) = (context.node, context.facts.format);
    // A data directory of format 1 has a node and no groups. Its format is raised like that of any other cluster.
    let command = if rows.is_none() {
        MemberCommand::Found { node, replicas, format }
    } else {
        MemberCommand::Form { node, replicas }
    };
    let formed = context.change_members(command).await;
    let failed = |reason: String| StartError::Group { group: GroupId::DIRECTORY, reason };
    match formed {
        Ok(Reply::Done) => Ok(()),
        Ok(reply) => Err(failed(format!("{reply:?}"))),
        Err(error) => Err(failed(error.to_string())),
    }
}
