//! A node whose disk hangs, is slow or is full gives up its leadership, and `status` does not count on it (I19, I20).

use super::stage::Stage;
use crate::checks::status::{self, NOTICED_WITHIN};
use crate::sickness::{Sickness, cure};
use cluster::runtime::{Instant, sleep_until, timeout};

/// With mail arriving meanwhile, or without.
pub async fn run(stage: &mut Stage) {
    stage.world.happened("scenario: sick disk");
    let sickness = Sickness::of_disk(&mut stage.random);
    sickness.strike(&stage.world, stage.sick);
    let noticed_at = Instant::now() + NOTICED_WITHIN;
    let messages = stage.random.below(3);
    // Mail may have to wait for the handover.
    let _ = timeout(NOTICED_WITHIN, stage.deliver(messages)).await;
    sleep_until(noticed_at).await;
    stage.check_handover(sickness).await;
    stage.deliver(messages).await;
    status::check(&stage.world, &mut stage.random).await;
    cure(&stage.world, stage.sick);
}
