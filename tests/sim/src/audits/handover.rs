//! Copies of a message have waited, in different queue rows, for addresses that are overlapping lists by now. The
//! queue hands all over at once, and `checks::handover` counts what each member gets.

use crate::client::{Client, hash_of, queue_row, stage};
use crate::world::handover::{EARLY, LISTS, LOCAL_LISTS};
use cluster::Cluster;
use model::queue::row::Progress;
use model::queue::{NewQueued, QueueCommand};
use model::{Command, GroupId, Reply};

/// Queues one.
pub async fn send(client: &mut Client, shard: GroupId, has_mailboxes: bool) {
    let world = client.world().clone();
    if world.cluster(world.any_machine()).is_none() {
        return;
    }
    // The last byte of an id numbers the rows of one message.
    let (mut message, bytes) = (client.operation(), client.write());
    message.0[15] = 0;
    let hash = hash_of(&bytes);
    let make = move |cluster: &Cluster| {
        let body = stage(cluster, &bytes)?;
        let local = LOCAL_LISTS.into_iter().filter(|_| has_mailboxes);
        let lists = LISTS.into_iter().map(|(list, _)| list).chain(local);
        let waiting = lists.map(|list| (list, Progress::PendingHandover(None)));
        let mut messages = Vec::new();
        for (number, (address, progress)) in (0_u8..).zip(waiting.chain([(EARLY, Progress::Pending)])) {
            let mut new = NewQueued { message, body: body.clone(), row: queue_row(&[address]) };
            new.message.0[15] = number;
            new.row.dsn.envelope_id = Some(message.to_hex());
            new.row.recipients[0].progress = progress;
            messages.push(new);
        }
        Ok(Command::Queue(QueueCommand::Enqueue(messages)))
    };
    let reply = client.carry_out(shard, make).await;
    if reply != Reply::Done {
        return world.violation(format!("waiting copies were queued and the answer was {reply:?}"));
    }
    let mut elsewhere = world.elsewhere.lock();
    elsewhere.handovers.accepted.insert(message.to_hex());
    elsewhere.handovers.for_member.extend(has_mailboxes.then_some(hash));
}
