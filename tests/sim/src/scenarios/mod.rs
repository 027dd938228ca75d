//! Scenarios of one sick node in an otherwise healthy cluster of three, for promises that random faults would excuse.

mod behind;
pub mod broken_links;
mod clock;
mod disk;
pub mod divergence;
mod hang_up;
mod lost_full_node;
mod old_data;
mod promotion;
mod retry;
mod stage;
mod timing;

use crate::checks::liveness;
use crate::random::Random;
use crate::settings::Scenario;
use crate::world::World;
use cluster::runtime::timeout;
use stage::Stage;
use std::sync::Arc;
use std::time::Duration;

/// Its clients retry for ever.
const SCENARIO_TIMEOUT: Duration = Duration::from_secs(600);
/// How many scenarios with a witness in a hundred are its promotion.
const PROMOTION_PERCENT: u64 = 15;

/// Runs one scenario of a witness. Does nothing unless the machines are two full nodes and a witness.
pub async fn run_with_witness(world: &Arc<World>, random: Random, forced: Option<Scenario>) {
    let is_promotion = match forced {
        Some(scenario) => scenario == Scenario::Promotion,
        None => random.clone().fork().chance(PROMOTION_PERCENT),
    };
    let scenario = async {
        if is_promotion { promotion::play(world, random).await } else { lost_full_node::play(world, random).await }
    };
    if timeout(SCENARIO_TIMEOUT, scenario).await.is_err() {
        world.violation(format!("liveness: the witness's scenario does not end; {}", liveness::replicas(world)));
    }
}

/// Runs one scenario. The checks at the end of the seed cover its mail too.
pub async fn run(world: &Arc<World>, random: Random, has_sessions: bool, forced: Option<Scenario>) {
    let scenario = async {
        let Some(mut stage) = Stage::prepare(world, random, stage::CLIENT).await else { return };
        let chosen = forced.unwrap_or_else(|| draw(&mut stage.random, has_sessions));
        match chosen {
            Scenario::Disk => disk::run(&mut stage).await,
            Scenario::BootAhead => clock::boot_ahead(&mut stage).await,
            Scenario::Clock => clock::run(&mut stage).await,
            Scenario::OldData => old_data::run(&mut stage).await,
            Scenario::Behind => behind::run(&mut stage).await,
            Scenario::Retry => retry::run(&mut stage).await,
            Scenario::HangUp => hang_up::run(&mut stage).await,
            Scenario::LostFullNode | Scenario::Promotion | Scenario::TwoJoins => return,
        }
        stage.recover().await;
        match stage.random.below(4) {
            0 => timing::rest(&mut stage).await,
            1 => timing::distance(&mut stage).await,
            _ => return,
        }
        stage.recover().await;
    };
    if timeout(SCENARIO_TIMEOUT, scenario).await.is_err() {
        world.violation(format!("liveness: the scenario does not end; {}", liveness::replicas(world)));
    }
}

fn draw(random: &mut Random, has_sessions: bool) -> Scenario {
    match random.below(if has_sessions { 10 } else { 7 }) {
        0..2 => Scenario::Disk,
        2..4 if random.chance(15) => Scenario::BootAhead,
        2..4 => Scenario::Clock,
        4..6 => Scenario::OldData,
        6 => Scenario::Behind,
        _ if random.chance(30) => Scenario::HangUp,
        _ => Scenario::Retry,
    }
}
