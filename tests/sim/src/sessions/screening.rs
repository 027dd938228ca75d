//! Checks the inbound policy of a healed cluster: a blocked host is rejected, an unknown one is greylisted, and its retry
//! is accepted by another node.

use super::sender::Conversation;
use super::{Service, connect};
use crate::network::Machine;
use crate::world::World;
use crate::world::application::accounts;
use crate::world::inbound::{BLOCKED, GREYLIST_DELAY_MS, unlisted};
use cluster::runtime::{sleep, timeout};
use std::net::IpAddr;
use std::ops::Range;
use std::time::Duration;

/// Networks that no sender has used, one per attempt: an update of the greylist is sent only once and may be lost.
const NETWORKS: Range<u8> = 100..110;
const REPLY_TIMEOUT: Duration = Duration::from_secs(10);

/// Reports what is wrong as a violation.
pub async fn check(world: &World) {
    let serving = Vec::from_iter(world.staying().into_iter().filter(|machine| !world.is_witness(*machine)));
    let [first, .., last] = serving[..] else { return };
    for peer in NETWORKS.map(unlisted) {
        let replies = (recipient_reply(world, first, BLOCKED).await, recipient_reply(world, first, peer).await);
        let (Some(blocked), Some(unknown)) = replies else { continue };
        if (blocked, unknown) != (550, 451) {
            return world.violation(format!("inbound: a blocked host got {blocked}, an unknown one {unknown}"));
        }
        sleep(Duration::from_millis(GREYLIST_DELAY_MS)).await;
        if recipient_reply(world, last, peer).await == Some(250) {
            return world.happened("greylisted host accepted by another node");
        }
    }
    world.violation(format!("inbound: machine {last} accepts no host that machine {first} has greylisted"));
}

/// The code of the reply to RCPT; `None` when the session does not get that far.
async fn recipient_reply(world: &World, machine: Machine, peer: IpAddr) -> Option<u16> {
    let mut conversation = Conversation::new(connect(world, machine, Service::Smtp(peer))?);
    timeout(REPLY_TIMEOUT, conversation.offer(accounts()[0])).await.ok()?
}
