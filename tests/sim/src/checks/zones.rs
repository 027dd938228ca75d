//! I20 for zones: with three zones `status` soon says that any may fail, and whichever it names may.

use super::outside::leader;
use super::{liveness, status};
use crate::random::Random;
use crate::world::{LOOK, World, groups};
use cluster::runtime::{Instant, sleep, timeout};
use mail_core::health::ClusterOverview;
use model::directory::{DirectoryCommand, registry};
use model::{Command, GroupId, OperationId, Reply};
use std::sync::Arc;
use std::time::Duration;

/// A disk that has relapsed counts as sick for 40 s more, and measurements of disks are kept for a while.
const PATIENCE: Duration = Duration::from_secs(120);
/// A poll that waits for a silent node.
const POLL_TIMEOUT: Duration = Duration::from_secs(6);
/// Longer than the placement controller rests.
const SETTLED_AFTER: u32 = 8;

/// Kills each zone that may fail, one after the other. No other fault may begin meanwhile.
pub async fn check(world: &Arc<World>) {
    for zone in world.zones() {
        if !expendable(world).await.contains(&zone) {
            continue;
        }
        let machines = world.machines_in(&zone);
        machines.iter().for_each(|machine| world.crash(*machine));
        world.happened("loss of an expendable zone");
        for group in status::blocked_groups(world).await {
            let replicas = liveness::replicas(world);
            world.violation(format!("I20: zone {zone} may fail, but {group} stops without it; {replicas}"));
        }
        machines.iter().for_each(|machine| world.start(*machine));
        liveness::check(world).await;
    }
}

/// Every leader moves to the zone of `leader-zone`, and stays there.
pub async fn check_leaders(world: &Arc<World>, random: &mut Random) {
    let mut zones = world.zones();
    // There a group may have no replica but the witness's, which does not lead.
    zones.retain(|zone| !world.machines_in(zone).into_iter().any(|machine| world.is_witness(machine)));
    let Some(zone) = random.pick(&zones).cloned() else { return };
    prefer(world, Some(zone.clone())).await;
    let machines = world.machines_in(&zone);
    let are_there = || groups().all(|group| leader(world, group).is_some_and(|at| machines.contains(&at)));
    let mut stable_since = Instant::now();
    let is_stable = || {
        if !are_there() {
            stable_since = Instant::now();
        }
        stable_since.elapsed() >= Duration::from_secs(10)
    };
    if !world.until(PATIENCE, is_stable).await {
        world.violation(format!("liveness: leaders do not stay in zone {zone}; {}", liveness::replicas(world)));
    }
    prefer(world, None).await;
    expendable(world).await;
}

/// The zones that may fail according to `status`, once no replica moves.
async fn expendable(world: &World) -> Vec<String> {
    let began = Instant::now();
    let mut calm_polls = 0;
    while began.elapsed() < PATIENCE {
        sleep(Duration::from_secs(1)).await;
        let poll = world.ask(world.any_machine(), |cluster| async move {
            ClusterOverview::poll(&cluster).await.ok().map(|overview| (overview.moves.is_empty(), overview.zones))
        });
        let Ok(Some(Some((is_still, zones)))) = timeout(POLL_TIMEOUT, poll).await else { continue };
        let is_spread = world.zones().len() < 3 || (!zones.is_empty() && zones.iter().all(|zone| zone.may_fail));
        calm_polls = if is_still && is_spread { calm_polls + 1 } else { 0 };
        if calm_polls >= SETTLED_AFTER {
            return zones.into_iter().filter(|zone| zone.may_fail).map(|zone| zone.name).collect();
        }
    }
    world.violation(format!("liveness: replicas do not spread over the zones; {}", liveness::replicas(world)));
    Vec::new()
}

async fn prefer(world: &World, zone: Option<String>) {
    let began = Instant::now();
    while began.elapsed() < PATIENCE {
        let operation = OperationId::new(1_800_000_000_004, mail_core::ids::random());
        let value = zone.clone().map(Into::into);
        let command = Command::Directory(DirectoryCommand::SetSetting { name: registry::LEADER_ZONE, value });
        let asked = world.ask(world.any_machine(), move |cluster| async move {
            cluster.propose(GroupId::DIRECTORY, operation, command).await
        });
        if let Some(Ok(Reply::Done)) = asked.await {
            return;
        }
        sleep(4 * LOOK).await;
    }
    world.violation("liveness: leader-zone cannot be set".into());
}
