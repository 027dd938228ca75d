//! `status` does not count on a node that is still catching up (I20), and a shard that waits for it appends nothing.

use super::stage::{ACCOUNTS, Stage};
use crate::checks::{admission, status};
use cluster::runtime::sleep;
use std::time::Duration;

/// Messages that the node misses in each shard, too large to travel in their entries.
const MISSED: usize = 8;
const MESSAGE_BYTES: usize = 40_000;
/// Catching up then takes longer than writes may take to resume.
const CATCH_UP_BYTES_PER_SECOND: u64 = 10_000;

/// The node returns, and `status` is asked soon afterwards. Then a peer dies whatever it said.
pub async fn run(stage: &mut Stage) {
    let world = stage.world.clone();
    world.happened("scenario: far behind");
    world.crash(stage.sick);
    for account in ACCOUNTS.repeat(MISSED) {
        let mut bytes = stage.client.write();
        bytes.resize(MESSAGE_BYTES, b'x');
        stage.deliver_to(account, bytes).await;
    }
    restart_peers(stage, Some(CATCH_UP_BYTES_PER_SECOND));
    sleep(Duration::from_secs(6)).await;
    world.start(stage.sick);
    sleep(Duration::from_millis(stage.random.range(100, 6_000))).await;
    status::check(&world, &mut stage.random).await;
    world.crash(stage.peers[0]);
    admission::check(&world).await;
    restart_peers(stage, None);
}

fn restart_peers(stage: &Stage, rate: Option<u64>) {
    for machine in stage.peers {
        stage.world.crash(machine);
        stage.world.with_host(machine, |host| host.catch_up_bytes_per_second = rate);
        stage.world.start(machine);
    }
}
