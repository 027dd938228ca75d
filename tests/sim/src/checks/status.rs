//! I20: when `status` says that a node may be lost, every group soon takes writes without it.

use super::liveness;
use crate::network::Machine;
use crate::random::Random;
use crate::world::{LOOK, World, groups};
use cluster::runtime::{sleep, timeout};
use futures::future::{join_all, select_all};
use mail_core::health::ClusterOverview;
use model::directory::DirectoryCommand;
use model::directory::registry;
use model::{Command, GroupId, OperationId};
use std::sync::Arc;
use std::time::Duration;

/// A node has so long to report its sickness and to give up its leadership.
pub const NOTICED_WITHIN: Duration = Duration::from_secs(20);
/// From the loss of a node to the next write: a silent connection times out, and an election may be repeated.
const RESUMED_WITHIN: Duration = Duration::from_secs(10);
/// A node whose reads hang may not answer.
const STATUS_TIMEOUT: Duration = Duration::from_secs(6);

/// The machines that may be lost, according to `status` on one of them.
pub async fn expendable(world: &World, asked: Machine) -> Vec<Machine> {
    let poll = world.ask(asked, |cluster| async move { Some(ClusterOverview::poll(&cluster).await.ok()?.health()) });
    let Ok(Some(Some(health))) = timeout(STATUS_TIMEOUT, poll).await else { return Vec::new() };
    tracing::info!(asked, ?health);
    world.machines().into_iter().filter(|machine| health.may_lose(&format!("n{machine}"))).collect()
}

/// Kills a machine that some node calls expendable, and starts it again. No new fault may begin meanwhile.
pub async fn check(world: &Arc<World>, random: &mut Random) {
    let answers = join_all(world.machines().into_iter().map(|asked| expendable(world, asked))).await;
    let Some(victim) = random.pick(&answers.concat()).copied() else { return };
    world.crash(victim);
    world.happened("loss of an expendable node");
    for group in blocked_groups(world).await {
        let replicas = liveness::replicas(world);
        world
            .violation(format!("I20: {answers:?} may be lost, but {group} stops without machine {victim}; {replicas}"));
    }
    world.start(victim);
}

/// The groups that take no write through any full node in time.
pub async fn blocked_groups(world: &World) -> Vec<GroupId> {
    let blocked = |group| async move {
        let writes = world.full_machines().into_iter().map(|machine| Box::pin(write(world, machine, group)));
        timeout(RESUMED_WITHIN, select_all(writes)).await.is_err().then_some(group)
    };
    join_all(groups().map(blocked)).await.into_iter().flatten().collect()
}

/// A shard refuses the command, but only after committing it.
async fn write(world: &World, machine: Machine, group: GroupId) {
    loop {
        let operation = OperationId::new(1_800_000_000_003, mail_core::ids::random());
        let command =
            Command::Directory(DirectoryCommand::SetSetting { name: registry::REMOVED_ALIAS.of("alive"), value: None });
        let asked = world.ask(machine, move |cluster| async move { cluster.propose(group, operation, command).await });
        if let Some(Ok(_)) = asked.await {
            return;
        }
        sleep(4 * LOOK).await;
    }
}
