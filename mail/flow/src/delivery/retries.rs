//! Stores a sender's retry under the id of the attempt whose outcome was unknown, so that it adds no copy (I7, I8).
//!
//! An attempt that is recorded as abandoned never acknowledges, and its shard lets only one other take its place. So
//! there are never fewer copies than acknowledgements. See docs/decisions/sender-retries.md.

use super::{Answers, Delivery, Handling, Message, Route, unavailable};
use crate::limits::ACCEPT_PATIENCE;
use crate::limits::inbound::{RESUME_TRIES_MAX, STALLED_AFTER};
use cluster::runtime::timeout;
use cluster::{Abandoned, ProposeError};
use faults::Fault;
use futures::FutureExt as _;
use futures::future::join;
use mail_core::ids;
use mail_core::replication::propose::propose_until;
use mail_core::trace::TraceEvent;
use model::directory::view::Target;
use model::resume::{Resume, is_resumable};
use model::{Command, MessageId, Reply as Applied};
use protocols::smtp::Reply;
use std::cell::Cell;
use std::collections::BTreeSet;

/// A message as its sender transmitted it.
#[derive(Clone, Copy)]
pub struct Transmitted {
    /// A hash of its content, which is the same in a retry.
    pub digest: [u8; 32],
    /// Without a Message-ID, an equal message that arrives while this one waits is not taken for its retry.
    pub has_message_id: bool,
}

tokio::task_local! {
    /// Scripts, quotas and the queue all end in the same replies, which do not say whether an entry was appended.
    static MAY_BE_STORED: Cell<bool>;
}

/// Notes that an entry with the message that this task accepts was applied, or may still be.
pub(super) fn note_stored() {
    // Deliveries from the queue have no sender that waits.
    let _ = MAY_BE_STORED.try_with(|stored| stored.set(true));
}

impl Delivery {
    /// As [`Self::store`], for a message that may be a retry and may be retried.
    pub(super) async fn store_once(
        &self,
        message: &Message,
        route: Route,
        answers: Answers,
        handling: &Handling,
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let Some(transmitted) = handling.transmitted else {
            return self.store(message, message.id, route, answers, handling).boxed().await;
        };
        let fingerprint = fingerprint(message, &route, handling, transmitted.digest);
        let resumed = self.resume(message.id, fingerprint).await?;
        let first = Abandoned { attempt: message.id, fingerprint, message: message.id, shard: route.shard };
        let own = resumed.unwrap_or(first);
        let storing = async {
            let results =
                self.store(message, own.message, Route { shard: own.shard, ..route }, answers, handling).await;
            (results, MAY_BE_STORED.with(Cell::get))
        };
        let mut storing = MAY_BE_STORED.scope(Cell::new(resumed.is_some()), storing.boxed()).boxed();
        let in_time = timeout(STALLED_AFTER, &mut storing).await.ok();
        // The sender may give up, or this node be killed, before there is a reply.
        let is_abandoned = in_time.is_none() && transmitted.has_message_id && self.can_resume(own);
        let (results, may_be_stored) = match in_time {
            Some(stored) => stored,
            None if is_abandoned => join(storing, self.cluster.abandon(own).boxed()).await.0,
            None => storing.await,
        };
        if !results.as_ref().is_ok_and(|results| results.iter().any(Result::is_ok)) {
            if may_be_stored && !is_abandoned {
                self.cluster.abandon(own).boxed().await;
            }
        } else if is_abandoned {
            let next = Abandoned { attempt: ids::operation(self.clock.now()), ..own };
            if !self.take_over(&[own], next).boxed().await? {
                return Err(unavailable());
            }
        }
        results
    }

    fn can_resume(&self, record: Abandoned) -> bool {
        is_resumable(record.message, self.clock.now()) && self.cluster.can_abandon()
    }

    /// Takes the place of an abandoned attempt with the same fingerprint, if there is one. Returns the new attempt.
    async fn resume(&self, attempt: MessageId, fingerprint: [u8; 32]) -> Result<Option<Abandoned>, Reply> {
        for _ in 0..RESUME_TRIES_MAX {
            let mut earlier = self.cluster.abandoned(&fingerprint);
            earlier.retain(|record| is_resumable(record.message, self.clock.now()));
            let Some(last) = earlier.last().copied().filter(|_| !faults::planted(Fault::RetryUnrecognised)) else {
                break;
            };
            earlier.retain(|record| record.message == last.message);
            let next = Abandoned { attempt, ..last };
            if self.take_over(&earlier, next).boxed().await? {
                tracing::info!(id = %attempt, earlier = %last.message, "{}", TraceEvent::RetryRecognised);
                return Ok(Some(next));
            }
        }
        Ok(None)
    }

    /// Whether `next` got the right to acknowledge the message from one of the `earlier` attempts.
    async fn take_over(&self, earlier: &[Abandoned], next: Abandoned) -> Result<bool, Reply> {
        let abandoned = earlier.iter().map(|record| record.attempt).collect();
        let command = Command::Resume(Resume { message: next.message, abandoned, attempt: next.attempt });
        let operation = ids::operation(self.clock.now());
        match propose_until(&self.cluster, next.shard, operation, command, ACCEPT_PATIENCE).await {
            Ok(reply) => {
                self.cluster.close_abandoned(earlier);
                Ok(reply == Applied::Done)
            }
            Err(error) => {
                if error == ProposeError::Unknown {
                    self.cluster.abandon(next).await;
                }
                Err(self.refusal(next.shard, &error))
            }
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
