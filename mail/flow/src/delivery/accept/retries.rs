//! Stores a sender's retry under the id of the attempt whose outcome was unknown, so that it adds no copy (I7, I8).
//!
//! An attempt that is recorded as abandoned never acknowledges, and its shard lets only one other take its place. So
//! there are never fewer copies than acknowledgements. See docs/decisions/sender-retries.md.

use super::{Acceptance, Route, is_taken};
use crate::delivery::commit::{Attempt, Results, Shards, unavailable};
use crate::delivery::{Delivery, Handling, Message};
use crate::limits::ACCEPT_PATIENCE;
use crate::limits::inbound::{RESUME_TRIES_MAX, STALLED_AFTER};
use cluster::runtime::timeout;
use cluster::{Abandoned, ProposeError};
use faults::Fault;
use futures::FutureExt as _;
use futures::future::join;
use mail_core::replication::propose::propose_until;
use mail_core::trace::TraceEvent;
use model::directory::view::Target;
use model::resume::{Resume, is_resumable};
use model::{Command, MessageId, Reply as Applied};
use protocols_smtp::Reply;
use std::collections::BTreeSet;

/// A message as its sender transmitted it.
#[derive(Clone, Copy)]
pub struct Transmitted {
    /// A hash of its content, which is the same in a retry.
    pub digest: [u8; 32],
    /// Without a Message-ID, an equal message that arrives while this one waits is not taken for its retry.
    pub has_message_id: bool,
}

/// Stores a message that may be a retry and may be retried.
pub async fn store_once(acceptance: &Acceptance<'_>, route: Route) -> Result<Results, Reply> {
    let Acceptance { delivery: Delivery { shards, .. }, message, handling, .. } = *acceptance;
    let Some(transmitted) = handling.transmitted else {
        return acceptance.store(message.id, route).boxed().await.results;
    };

    let fingerprint = fingerprint(message, &route, handling, transmitted.digest);
    let resumed = resume(shards, message.id, fingerprint).await?;
    let first = Abandoned { attempt: message.id, fingerprint, message: message.id, shard: route.shard };
    let own = resumed.unwrap_or(first);

    let mut storing = acceptance.store(own.message, Route { shard: own.shard, ..route }).boxed();
    let in_time = timeout(STALLED_AFTER, &mut storing).await.ok();
    // The sender may give up, or this node be killed, before there is a reply.
    let is_abandoned = in_time.is_none() && transmitted.has_message_id && can_resume(shards, own);
    let Attempt { results, may_be_stored } = match in_time {
        Some(attempt) => attempt,
        None if is_abandoned => join(storing, shards.cluster.abandon(own).boxed()).await.0,
        None => storing.await,
    };

    if !is_taken(&results) {
        // The attempt that this one has resumed may have stored the message too.
        if (may_be_stored || resumed.is_some()) && !is_abandoned {
            shards.cluster.abandon(own).boxed().await;
        }
    } else if is_abandoned {
        let next = Abandoned { attempt: shards.operation(), ..own };
        if !take_over(shards, &[own], next).boxed().await? {
            return Err(unavailable());
        }
    }
    results
}

fn can_resume(shards: &Shards, record: Abandoned) -> bool {
    is_resumable(record.message, shards.clock.now())
}

/// Takes the place of an abandoned attempt with the same fingerprint, if there is one. Returns the new attempt.
async fn resume(shards: &Shards, attempt: MessageId, fingerprint: [u8; 32]) -> Result<Option<Abandoned>, Reply> {
    for _ in 0..RESUME_TRIES_MAX {
        let mut earlier = shards.cluster.abandoned(&fingerprint);
        earlier.retain(|record| is_resumable(record.message, shards.clock.now()));
        let Some(last) = earlier.last().copied().filter(|_| !faults::planted(Fault::RetryUnrecognised)) else {
            break;
        };
        earlier.retain(|record| record.message == last.message);
        let next = Abandoned { attempt, ..last };
        if take_over(shards, &earlier, next).boxed().await? {
            tracing::info!(id = %attempt, earlier = %last.message, "{}", TraceEvent::RetryRecognised);
            return Ok(Some(next));
        }
    }
    Ok(None)
}

/// Whether `next` got the right to acknowledge the message from one of the `earlier` attempts.
async fn take_over(shards: &Shards, earlier: &[Abandoned], next: Abandoned) -> Result<bool, Reply> {
    let abandoned = earlier.iter().map(|record| record.attempt).collect();
    let command = Command::Resume(Resume { message: next.message, abandoned, attempt: next.attempt });
    let operation = shards.operation();
    match propose_until(&shards.cluster, next.shard, operation, command, ACCEPT_PATIENCE).await {
        Ok(reply) => {
            shards.cluster.close_abandoned(earlier);
            Ok(reply == Applied::Done)
        }
        Err(error) => {
            if error == ProposeError::Unknown {
                shards.cluster.abandon(next).await;
            }
            Err(shards.refusal(next.shard, &error))
        }
    }
}

/// Includes where the message goes and what is held: a shard ignores the queue entry of a retry, so one that would get
/// further than the earlier attempt must be a new message.
fn fingerprint(message: &Message, route: &Route, handling: &Handling, digest: [u8; 32]) -> [u8; 32] {
    let sender = message.mail.sender.as_ref().map(ToString::to_string);
    let recipients: BTreeSet<String> = message.recipients.iter().map(|to| to.recipient.address.to_string()).collect();
    let envelope = (sender, recipients, message.mail.requires_tls, handling.submitter);
    let mut targets = BTreeSet::new();
    for target in message.recipients.iter().flat_map(|to| &to.targets) {
        let (Target::Account { address, .. } | Target::Outside(address) | Target::Waiting { address, .. }) = target;
        let is_withheld = handling.withheld.as_ref().is_some_and(|withheld| withheld.targets.contains(target));
        targets.insert((address, is_withheld || message.quarantine.is_some()));
    }
    let direct = route.mailboxes.as_ref().map(|_| route.shard);
    blake3::hash(&model::codec::encode(&(digest, envelope, targets, direct))).into()
}
