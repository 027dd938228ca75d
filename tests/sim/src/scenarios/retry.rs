//! A sender gets 451 for a message that is committed later, and its retry makes no second copy. A message that is
//! acknowledged twice stays two (I7, I8).

use super::stage::Stage;
use crate::checks::outside::leader;
use crate::sessions::{Sender, Sent};
use crate::sickness::{NOTED_AFTER, Sickness, cure};
use crate::world::application::accounts;
use crate::world::shard_of;
use cluster::runtime::sleep;
use std::time::Duration;

/// `checks::letters` counts the copies at the end of the seed.
pub async fn run(stage: &mut Stage) {
    let world = stage.world.clone();
    world.happened("scenario: retry");
    let [_, account] = accounts();
    let shard = shard_of(account);
    let Some(leader) = leader(&world, shard).filter(|leader| !world.is_witness(*leader)) else { return };
    let followers = world.machines().into_iter().filter(|machine| *machine != leader);
    followers.for_each(|machine| Sickness::Syncs(Duration::MAX).strike(&world, machine));
    let mut sender = Sender::new(&world, stage.client.number);
    let (number, bytes) = sender.write();
    world.book.lock().letters.begin(account, number, &bytes);
    let mut replies = vec![sender.attempt(world.any_machine(), account, &bytes).await];
    replies.push(sender.attempt(leader, account, &bytes).await);

    world.machines().into_iter().for_each(|machine| cure(&world, machine));
    stage.recover().await;
    sleep(NOTED_AFTER).await;
    world.book.lock().letters.begin(account, number, &bytes);
    for machine in stage.peers.map(|peer| if world.is_witness(peer) { stage.sick } else { peer }) {
        replies.push(sender.attempt(machine, account, &bytes).await);
        world.book.lock().letters.acknowledged(account, number);
    }
    if !matches!(
        replies[..],
        [Sent::Deferred | Sent::Refused, Sent::Deferred | Sent::Refused, Sent::Taken, Sent::Taken]
    ) {
        world.violation(format!("I10: two attempts without a quorum and two with one ended as {replies:?}"));
    }
}
