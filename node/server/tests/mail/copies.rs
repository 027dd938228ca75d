//! Of the copies of rescued or released spam, a recipient gets one: neither two nor none.

use crate::sink::{Script, Sink};
use crate::world::{Plan, World, until};
use cluster::{Clock, SystemClock};
use mail_core::ids;
use model::queue::{QueueCommand, view};
use model::{Command, GroupId, MessageId, Reply};

const BOB: &str = "bob@example.net";

async fn change(world: &World, shard: GroupId, command: QueueCommand) {
    let reply = world.cluster.propose(shard, ids::operation(SystemClock.now()), Command::Queue(command)).await;
    assert_eq!(reply.unwrap(), Reply::Done);
}

/// The queue must be stopped, and the shard's empty.
async fn release(world: &World, shard: GroupId) -> MessageId {
    world.enqueue(shard, BOB, 1).await;
    let (message, _) = view::list(&world.cluster.read_stale(shard).unwrap(), None, 1).unwrap().remove(0);
    change(world, shard, QueueCommand::Release { message, content: [9; 32], expires_at: 0 }).await;
    message
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_bounce_the_next_copy_goes_and_after_that_no_other() {
    let sink = Sink::start(Script { recipient: ["550 5.1.1 no such user"].into(), ..Script::default() }).await;
    let mut world = World::start(Plan::relay(sink.address)).await;
    for copies in [3, 1] {
        world.stop_queue().await;
        for shard in 1..=copies {
            release(&world, GroupId(shard)).await;
        }
        world.start_queue().await;
        world.drained().await;
        assert_eq!((sink.taken.lock().len(), world.inbox(0).len()), (1, 1));
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_waits_for_the_one_with_the_claim_and_goes_when_that_is_removed() {
    let recipient = std::iter::repeat_n("450 4.2.1 busy", 100_000).collect();
    let sink = Sink::start(Script { recipient, ..Script::default() }).await;
    let mut world = World::start(Plan::relay(sink.address)).await;
    world.stop_queue().await;
    let first = release(&world, GroupId(1)).await;
    world.start_queue().await;
    let says = |world: &World, words: &str| world.recipients()[BOB].1.contains(words);
    until("the first copy is deferred", || says(&world, "busy")).await;
    world.stop_queue().await;
    release(&world, GroupId(2)).await;
    world.start_queue().await;
    // The later shard's row hides the other.
    until("the second copy waits", || says(&world, "waits for another copy")).await;
    change(&world, GroupId(1), QueueCommand::Remove { message: first }).await;
    until("the second copy is tried", || says(&world, "busy")).await;
    world.stop().await;
}
