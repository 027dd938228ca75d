//! One full node is away while the other and the witness accept mail. Then the other is destroyed, and the first must
//! get every message from the witness alone (I1). A new full node takes the free place.

use super::SCENARIO_TIMEOUT;
use super::stage::{ACCOUNTS, CLIENT, Stage};
use crate::changes;
use crate::checks::{acknowledged, bodies, liveness, witness};
use crate::network::Machine;
use crate::random::Random;
use crate::world::{World, groups};
use cluster::runtime::{sleep, timeout};
use model::{GroupId, Refusal, Reply};
use std::sync::Arc;
use std::time::Duration;

/// Too large to travel in an entry.
const LARGE_BYTES: usize = 40_000;
/// The remaining full node has synced its files and confirmed them by then.
const CONFIRMED_AFTER: Duration = Duration::from_secs(8);

/// Does nothing unless the machines are two full nodes and a witness.
pub async fn run(world: &Arc<World>, random: Random) {
    if timeout(SCENARIO_TIMEOUT, play(world, random)).await.is_err() {
        world.violation(format!("liveness: the loss of a full node does not end; {}", liveness::replicas(world)));
    }
}

async fn play(world: &Arc<World>, mut random: Random) -> Option<()> {
    let mut full: [Machine; 2] = world.full_machines().try_into().ok()?;
    full.sort_by_cached_key(|_| random.number());
    let ([lost, absent], holder) = (full, world.witness_machines().pop()?);
    let mut stage = Stage::prepare(world, random, CLIENT + 1).await?;
    world.happened("scenario: lost full node");
    let node = world.cluster(lost)?.node();
    deliver(&mut stage).await;

    world.crash(absent);
    for _ in 0..stage.random.range(1, 4) {
        deliver(&mut stage).await;
    }
    if stage.random.chance(30) {
        world.crash(holder);
        world.start(holder);
    }
    if stage.random.chance(80) {
        sleep(CONFIRMED_AFTER).await;
    }
    if stage.random.chance(50) {
        purge_log(world, lost).await;
        purge_log(world, holder).await;
    }
    witness::check(world);

    world.begins_to_leave(lost);
    world.retire(lost);
    world.happened("destroyed disk");
    world.start(absent);
    check_mail(&mut stage).await;
    deliver(&mut stage).await;

    let reply = stage.client.carry_out(GroupId::DIRECTORY, move |_| Ok(changes::leave_command(node))).await;
    if !matches!(reply, Reply::Refused(Refusal::FullNodes)) {
        world.violation(format!("witness: one of two full nodes was removed and the answer was {reply:?}"));
    }
    changes::join(world, world.unused_machine()).await;
    changes::remove_node(world, lost, node).await;
    liveness::members(world).await;
    check_mail(&mut stage).await;
    Some(())
}

/// A small and a large message to each shard.
async fn deliver(stage: &mut Stage) {
    stage.deliver(1).await;
    for account in ACCOUNTS {
        let mut bytes = stage.client.write();
        bytes.resize(LARGE_BYTES, b'x');
        stage.deliver_to(account, bytes).await;
    }
}

/// So that the absent node needs a snapshot. A backup may keep the entries.
async fn purge_log(world: &World, machine: Machine) {
    for group in groups() {
        let purge = world.ask(machine, move |cluster| async move {
            let (applied, _) = cluster.store().state(group).ok()?.applied()?;
            Some(cluster.purge_log(group, applied).await)
        });
        if purge.await == Some(Some(true)) && world.is_witness(machine) && !group.is_directory() {
            world.happened("snapshot from a witness");
        }
    }
}

async fn check_mail(stage: &mut Stage) {
    let world = stage.world.clone();
    for account in ACCOUNTS {
        stage.client.read(account, "INBOX").await;
    }
    liveness::check(&world).await;
    acknowledged::check(&world);
    bodies::check(&world);
}
