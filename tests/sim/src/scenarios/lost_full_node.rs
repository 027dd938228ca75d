//! One full node is away while the other and the witness accept mail. Then the other is destroyed, and the first must
//! get every message from the witness alone (I1). A new full node takes the free place.

use super::stage::{CLIENT, Stage};
use crate::changes;
use crate::checks::{liveness, witness};
use crate::network::Machine;
use crate::random::Random;
use crate::world::{World, groups};
use cluster::runtime::sleep;
use model::{GroupId, Refusal, Reply};
use std::sync::Arc;
use std::time::Duration;

/// The remaining full node has synced its files and confirmed them by then.
const CONFIRMED_AFTER: Duration = Duration::from_secs(8);

/// `None` unless the machines are two full nodes and a witness.
pub async fn play(world: &Arc<World>, mut random: Random) -> Option<()> {
    let mut full: [Machine; 2] = world.full_machines().try_into().ok()?;
    full.sort_by_cached_key(|_| random.number());
    let ([lost, absent], holder) = (full, world.witness_machines().pop()?);
    let mut stage = Stage::prepare(world, random, CLIENT + 1).await?;
    world.happened("scenario: lost full node");
    let node = world.cluster(lost)?.node();
    stage.deliver_both_sizes().await;

    world.crash(absent);
    for _ in 0..stage.random.range(1, 4) {
        stage.deliver_both_sizes().await;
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
    stage.check_mail().await;
    stage.deliver_both_sizes().await;

    let reply = stage.client.carry_out(GroupId::DIRECTORY, move |_| Ok(changes::leave_command(node))).await;
    if !matches!(reply, Reply::Refused(Refusal::FullNodes)) {
        world.violation(format!("witness: one of two full nodes was removed and the answer was {reply:?}"));
    }
    changes::join(world, world.unused_machine()).await;
    changes::remove_node(world, lost, node).await;
    liveness::members(world).await;
    stage.check_mail().await;
    Some(())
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
