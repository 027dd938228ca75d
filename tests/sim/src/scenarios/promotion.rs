//! The witness becomes a full node while mail arrives, and then has every body. That is refused while a full node is
//! away.

use super::stage::{CLIENT, Stage};
use crate::checks::{liveness, witness};
use crate::network::Machine;
use crate::random::Random;
use crate::world::World;
use cluster::runtime::{Instant, sleep};
use std::sync::Arc;
use std::time::Duration;

/// For each of the two steps: a full node may have to catch up, and replicas are replaced one at a time.
const STEP_TIMEOUT: Duration = Duration::from_secs(120);

/// `None` unless the machines are two full nodes and a witness, or after a violation.
pub async fn play(world: &Arc<World>, random: Random) -> Option<()> {
    let full: [Machine; 2] = world.full_machines().try_into().ok()?;
    let machine = world.witness_machines().pop()?;
    let mut stage = Stage::prepare(world, random, CLIENT + 1).await?;
    world.happened("scenario: promotion");
    let node = world.cluster(machine)?.node();
    stage.deliver_both_sizes().await;

    if stage.random.chance(50) {
        let absent = *stage.random.pick(&full)?;
        world.crash(absent);
        stage.deliver_both_sizes().await;
        if request(world, machine).await.is_ok() {
            world.violation(format!("witness: machine {machine} is promoted while machine {absent} is away"));
        }
        world.happened("promotion with an absent full node");
        world.start(absent);
    }
    schedule(world, machine).await?;
    stage.deliver_both_sizes().await;
    if stage.random.chance(50) {
        world.crash(machine);
    } else {
        world.stop(machine).await;
    }
    world.promote(machine);
    world.start(machine);
    witness::check(world);

    if stage.random.chance(50) {
        sleep(Duration::from_millis(stage.random.below(5_000))).await;
        world.crash(machine);
        world.happened("crash during a promotion");
        world.start(machine);
    }
    stage.deliver_both_sizes().await;
    let agrees = |at| world.cluster(at).is_some_and(|own| !own.is_witness() && !own.witnesses().contains(&node));
    if !world.until(STEP_TIMEOUT, || world.machines().into_iter().all(agrees)).await {
        world.violation(format!("witness: machine {machine} stays a witness; {}", liveness::replicas(world)));
        return None;
    }
    stage.recover().await;
    stage.check_mail().await;
    Some(())
}

/// Repeats the request until it is accepted, as an operator would.
async fn schedule(world: &World, machine: Machine) -> Option<()> {
    let began = Instant::now();
    while let Err(reason) = request(world, machine).await {
        if began.elapsed() > STEP_TIMEOUT {
            world.violation(format!("witness: the promotion of machine {machine} is refused: {reason}"));
            return None;
        }
        sleep(Duration::from_secs(1)).await;
    }
    Some(())
}

async fn request(world: &World, machine: Machine) -> Result<(), String> {
    match world.ask(machine, |cluster| async move { cluster.promote().await }).await {
        Some(answer) => answer.map_err(|error| error.to_string()),
        None => Err("its node does not run".to_owned()),
    }
}
