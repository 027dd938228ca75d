//! A node with old data meets a peer that knows its later state, and must not help to elect a leader that lacks
//! acknowledged mail (I1, I19). The peer has restarted meanwhile.

use super::stage::{ACCOUNTS, Stage};
use crate::checks::status;
use crate::sickness::{NOTED_AFTER, outdated_image};
use cluster::runtime::{sleep, timeout};
use std::time::Duration;

/// Several elections long.
const TEMPTATION: Duration = Duration::from_secs(10);

/// Only `holder` keeps the mail that `absent` missed. Then the sick node and `absent` run without it.
pub async fn run(stage: &mut Stage) {
    let world = stage.world.clone();
    world.happened("scenario: old data");
    let [holder, absent] = stage.peers;
    let absent_knows = stage.random.chance(50);
    let image = if absent_knows { outdated_image(&world, stage.sick).await } else { None };
    world.crash(absent);
    let Some(image) = image.or_else(|| world.with_host(stage.sick, |host| host.image())) else { return };
    stage.deliver(3).await;
    sleep(NOTED_AFTER).await;
    world.crash(holder);
    world.roll_back(stage.sick, image);
    if !absent_knows {
        world.start(holder);
        world.start(stage.sick);
        sleep(NOTED_AFTER + Duration::from_millis(stage.random.below(5_000))).await;
        world.crash(holder);
        if stage.random.chance(50) {
            world.crash(stage.sick);
        }
    }
    world.start(absent);
    world.start(stage.sick);
    // It may succeed if the node has been rebuilt in time.
    let _ = timeout(TEMPTATION, deliver_and_read(stage)).await;
    world.start(holder);
    deliver_and_read(stage).await;
    status::check(&world, &mut stage.random).await;
}

async fn deliver_and_read(stage: &mut Stage) {
    stage.deliver(1).await;
    for account in ACCOUNTS {
        stage.client.read(account, "INBOX").await;
    }
}
