//! Takes responsibility for a message with one proposal, and says what to tell the client.
//!
//! Recipients in several shards would need several entries, of which only some might commit. So a message is delivered
//! directly only if all its targets are mailboxes of one shard. Any other message is one entry in a queue.

pub mod answers;
pub mod handover;
pub mod own;
pub mod retries;

use super::commit::{Attempt, Results, Unconfirmed, trace_queued, unavailable};
use super::local::delivered_to::prepare_copies;
use super::local::{deliver_in, hold_bodies, shard_of};
use super::{Delivery, Handling, Message};
use crate::recipients::{LocalTarget, Resolved, local_targets};
use crate::scripts::Arrival;
use answers::Answers;
use futures::FutureExt as _;
use model::limits::RECIPIENTS_MAX;
use model::{GroupId, MessageId, OperationId};
use protocols_smtp::{Mail, Reply};
use retries::store_once;

/// Where the entry with a message is proposed.
pub struct Route {
    pub shard: GroupId,
    /// The targets of all recipients in order, if all live in that shard; `None` for its queue.
    mailboxes: Option<Vec<LocalTarget>>,
}

/// A message whose client waits for the reply.
pub struct Acceptance<'a> {
    pub delivery: &'a Delivery,
    pub message: &'a Message,
    pub answers: Answers,
    pub handling: &'a Handling,
}

impl Acceptance<'_> {
    /// See [`Delivery::accept`].
    pub async fn run(self) -> Results {
        let Acceptance { delivery, message, answers, .. } = self;
        let route = match &message.quarantine {
            Some(_) => Ok(None),
            None => direct(delivery, &message.mail, &message.recipients).await,
        };

        let queued = || Route { shard: delivery.shards.queue_shard(message.id), mailboxes: None };
        let results = match route {
            Ok(direct) => store_once(&self, direct.unwrap_or_else(queued)).await,
            Err(reply) => Err(reply),
        };

        let metrics = &delivery.metrics;
        let count = if is_taken(&results) { &metrics.messages_accepted } else { &metrics.messages_refused };
        count.increment();

        match (results, answers) {
            (Ok(results), Answers::Each) => results,
            (Ok(results), Answers::One) => vec![results.into_iter().find(Result::is_err).unwrap_or(Ok(()))],
            (Err(reply), Answers::Each) => vec![Err(reply); message.recipients.len()],
            (Err(reply), Answers::One) => vec![Err(reply)],
        }
    }

    /// Delivers or queues the message under `id`, which is its own or that of an earlier attempt of its sender.
    async fn store(&self, id: MessageId, route: Route) -> Attempt {
        if let Some(targets) = route.mailboxes {
            return self.deliver_directly(id, route.shard, targets).await;
        }

        let message = self.message;
        let resumed = (id != message.id).then(|| Message { id, ..message.clone() });
        match self.enqueue(resumed.as_ref().unwrap_or(message), route.shard, id).await {
            Ok(()) => Attempt { results: Ok(vec![Ok(()); message.recipients.len()]), may_be_stored: true },
            Err(Unconfirmed { reply, is_in_doubt }) => Attempt { results: Err(reply), may_be_stored: is_in_doubt },
        }
    }

    async fn deliver_directly(&self, id: MessageId, shard: GroupId, mut targets: Vec<LocalTarget>) -> Attempt {
        let Acceptance { delivery, message, answers, handling } = *self;
        let shards = &delivery.shards;
        let submitter = handling.submitter;
        let deferred = || Attempt { results: Err(unavailable()), may_be_stored: false };

        let Some(body) = &message.local_body else { return deferred() };
        let arrival = Arrival { id, mail: message.mail.clone(), body: body.clone(), submitter, recorded_as: None };
        if !prepare_copies(delivery, &arrival, &mut targets).await.is_empty() {
            return deferred();
        }

        let _hold = hold_bodies(&shards.cluster, &arrival, &[]);
        let attempt = deliver_in(delivery, shard, message.id, &arrival, &targets).await;
        let Ok(outcomes) = &attempt.results else { return attempt };

        let (results, rest) = answers.settle(&message.recipients, outcomes, submitter.is_some());
        if !rest.is_empty() {
            // The delivery has used the message's id as its operation id. After a sender's retry the rows keep the
            // retry's own id, because the earlier attempt may have queued other recipients under `id`.
            let rest = Message { recipients: rest, ..message.clone() };
            let queued = self.enqueue(&rest, shards.queue_shard(message.id), shards.operation()).await;
            if let Err(Unconfirmed { reply, is_in_doubt }) = queued {
                return Attempt { results: Err(reply), may_be_stored: attempt.may_be_stored || is_in_doubt };
            }
        }

        let is_sent = results.iter().any(Result::is_ok);
        if let Some(account) = submitter.filter(|_| is_sent && delivery.may_be_reply(message.id, body.size)) {
            delivery.follow_reply(account, message.id, body).boxed().await;
        }
        Attempt { results: Ok(results), ..attempt }
    }

    /// Queues all recipients or none.
    async fn enqueue(&self, message: &Message, shard: GroupId, operation: OperationId) -> Result<(), Unconfirmed> {
        let queue = &self.delivery.queue;
        let rows = queue.rows(message, self.handling.withheld.as_ref());
        queue.propose(shard, operation, rows, self.handling.submitter).await?;
        trace_queued(message.id, shard);
        Ok(())
    }
}

/// Whether the client hears that any recipient has the message.
pub fn is_taken(results: &Result<Results, Reply>) -> bool {
    results.as_ref().is_ok_and(|results| results.iter().any(Result::is_ok))
}

/// The one shard all recipients live in, and their mailboxes; `None` when the queue is needed.
pub async fn direct(delivery: &Delivery, mail: &Mail, recipients: &[Resolved]) -> Result<Option<Route>, Reply> {
    // The queue takes all recipients or none in one entry, so a message is archived exactly if it is accepted.
    if recipients.iter().any(Resolved::is_archive_copy) {
        return Ok(None);
    }
    let reports_success =
        mail.sender.is_some() && recipients.iter().any(|to| to.recipient.notify.is_some_and(|notify| notify.success));
    let pairs = recipients.iter().flat_map(|to| to.targets.iter().map(|target| (&to.recipient.address, target)));
    let Some(targets) = local_targets(pairs) else {
        return Ok(None);
    };
    // The queue delivers to more in parts.
    if targets.len() > RECIPIENTS_MAX {
        return Ok(None);
    }
    let (mut shard, mut gone) = (None, None);
    for target in &targets {
        match shard_of(delivery, target).await {
            Ok(here) if shard.is_some_and(|first| first != here) => return Ok(None),
            Ok(here) => shard = Some(here),
            Err(reply) if reply.is_permanent() => gone = Some(reply),
            Err(reply) => return Err(reply),
        }
    }
    // A refusal here is for all recipients. If any is left, the queue serves it and reports the others.
    if let Some(reply) = gone {
        return if shard.is_some() { Ok(None) } else { Err(reply) };
    }
    Ok(shard.filter(|_| !reports_success).map(|shard| Route { shard, mailboxes: Some(targets) }))
}
