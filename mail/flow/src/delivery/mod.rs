//! Taking responsibility for a message: one proposal that either delivers it or queues it, and what to tell the client.
//! It decides which of the two; it does not read bodies, resolve addresses or send anything.

mod answers;
mod copy_claim;
mod delivered_to;
mod duplicates;
mod enqueue;
mod filed;
mod filing;
mod filtering;
mod folders;
mod handover;
mod hold_notice;
mod junk_digest;
mod lineage;
mod local;
mod masked;
mod merge;
mod muted;
mod new_folder;
mod numbered;
mod once;
mod onward;
mod own;
mod own_copy;
mod owner_notice;
mod plan;
mod quota_warning;
mod readers;
mod receipt;
mod reconsider;
pub(crate) mod record;
mod release;
mod rescued;
mod retries;
mod room;
mod scheduling;
mod script_copies;
mod script_effects;
mod sending;
mod top;
mod verdicts;
pub(crate) mod wish;

pub use answers::Answers;
pub(crate) use copy_claim::{Standing, copy_of};
pub(crate) use enqueue::record_as;
pub use enqueue::{address_to, bounded, overlaps};
pub(crate) use handover::Handover;
pub(crate) use junk_digest::Route as DigestRoute;
pub use once::{Fate, Unconfirmed};
pub use own::{OwnMail, from_nobody};
pub use release::Release;
pub use retries::Transmitted;

use crate::imip::Calendars;
use crate::limits::queue::{INLINE_ROWS_MAX, QUEUE_SHARD_TURN_MS};
use crate::limits::{ACCEPT_PATIENCE, LISTED_BYTES_MAX};
use crate::recipients::{LocalTarget, Resolved, local_targets};
use crate::scripts::{Arrival, Filters};
use cluster::limits::ENTRY_BYTES_MAX;
use cluster::{Clock, Cluster, ProposeError, Push};
use futures::FutureExt as _;
use mail_core::directory::Directory;
use mail_core::live::Live;
use mail_core::metrics::Metrics;
use mail_core::quota::Unlimited;
use mail_core::replication::propose::propose_until;
use mail_core::retry::Retry;
use mail_core::{TRACE, ids};
use mail_junk::spam::SpamFilter;
use model::directory::view::Target;
use model::limits::RECIPIENTS_MAX;
use model::queue::{NewQueued, QueueCommand, small_body};
use model::{AccountId, BodyRef, Command, Feature, GroupId, MessageId, OperationId, Reply as Applied, UnixMillis};
use protocols::smtp::{EnhancedCode, Mail, Reply};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A message that is complete and staged.
#[derive(Clone)]
pub struct Message {
    /// Its id from here on, in logs, trace fields, queue and deliveries.
    pub id: MessageId,
    /// When its last byte came.
    pub accepted_at: UnixMillis,
    /// What MAIL said.
    pub mail: Mail,
    /// What RCPT said, and where each leads; at least one.
    pub recipients: Vec<Resolved>,
    /// Its bytes with Return-Path, when a recipient is local.
    pub local_body: Option<BodyRef>,
    /// Its bytes without Return-Path, when a recipient is not.
    pub outside_body: Option<BodyRef>,
    /// Why it goes nowhere until an operator releases it; `None` when it goes now.
    pub quarantine: Option<String>,
}

/// What delivery needs to know of a message beyond its envelope.
#[derive(Default)]
pub struct Handling {
    /// The account that submitted it.
    pub submitter: Option<AccountId>,
    /// The part of it that is held.
    pub withheld: Option<Withheld>,
    /// Set when its sender retries after a temporary failure.
    pub transmitted: Option<Transmitted>,
}

/// Where the entry with a message is proposed.
struct Route {
    shard: GroupId,
    /// The targets of all recipients in order, if all live in that shard; `None` for its queue.
    mailboxes: Option<Vec<LocalTarget>>,
}

/// Outside targets that get a message only when an operator releases it.
pub struct Withheld {
    /// Among those of the message's recipients.
    pub targets: BTreeSet<Target>,
    /// The summary of the verdict, for the queue listing.
    pub summary: String,
}

/// The service. Clones share everything.
#[derive(Clone)]
pub struct Delivery {
    cluster: Cluster,
    clock: Arc<dyn Clock>,
    retry: Live<Retry>,
    metrics: Arc<Metrics>,
    filters: Option<Arc<Filters>>,
    spam: Option<Arc<SpamFilter>>,
    calendars: Option<Arc<Calendars>>,
    unlimited: Unlimited,
    placements: Option<Directory>,
}

impl Delivery {
    /// `retry` says for how long queued messages are tried.
    pub fn new(cluster: Cluster, clock: Arc<dyn Clock>, retry: impl Into<Live<Retry>>, metrics: Arc<Metrics>) -> Self {
        let retry = retry.into();
        Delivery {
            cluster,
            clock,
            retry,
            metrics,
            filters: None,
            spam: None,
            calendars: None,
            unlimited: Unlimited::default(),
            placements: None,
        }
    }

    /// Has the scripts of accounts decide about their mail.
    pub fn filtered_by(self, filters: Filters) -> Self {
        Delivery { filters: Some(Arc::new(filters)), ..self }
    }

    /// Has the spam filter judge incoming mail while it is switched on.
    pub fn judged_by(self, spam: SpamFilter) -> Self {
        Delivery { spam: Some(Arc::new(spam)), ..self }
    }

    /// Has invitations, cancellations and replies change calendars.
    pub fn scheduling_in(self, calendars: Calendars) -> Self {
        Delivery { calendars: Some(Arc::new(calendars)), ..self }
    }

    /// The spam filter, whether on or off.
    pub fn spam(&self) -> Option<&SpamFilter> {
        self.spam.as_deref()
    }

    /// Looks up the shards of accounts in `directory` instead of the cluster's own.
    pub fn placed_by(self, directory: Directory) -> Self {
        Delivery { placements: Some(directory), ..self }
    }

    /// Takes responsibility. When this returns `Ok` for a recipient the message is durable (I1).
    ///
    /// Answers for every recipient in order, or with [`Answers::One`] once. `Err` holds a 4xx or 5xx reply.
    pub async fn accept(&self, message: &Message, answers: Answers) -> Vec<Result<(), Reply>> {
        self.accept_with(message, answers, &Handling::default()).await
    }

    /// As [`Self::accept`].
    pub async fn accept_with(
        &self,
        message: &Message,
        answers: Answers,
        handling: &Handling,
    ) -> Vec<Result<(), Reply>> {
        let direct = match &message.quarantine {
            Some(_) => Ok(None),
            None => self.direct(&message.mail, &message.recipients).await,
        };
        let route = direct.map(|direct| match direct {
            Some((shard, targets)) => Route { shard, mailboxes: Some(targets) },
            None => Route { shard: self.queue_shard(message.id), mailboxes: None },
        });
        let results = match route {
            Ok(route) => self.store_once(message, route, answers, handling).await,
            Err(reply) => Err(reply),
        };
        let taken = results.as_ref().is_ok_and(|results| results.iter().any(Result::is_ok));
        let count = if taken { &self.metrics.messages_accepted } else { &self.metrics.messages_refused };
        count.increment();
        match (results, answers) {
            (Ok(results), Answers::Each) => results,
            (Ok(results), Answers::One) => vec![results.into_iter().find(Result::is_err).unwrap_or(Ok(()))],
            (Err(reply), Answers::Each) => vec![Err(reply); message.recipients.len()],
            (Err(reply), Answers::One) => vec![Err(reply)],
        }
    }

    /// Begins to send a body to the nodes that will hold it, while the rest of it arrives: to those of the shard that
    /// [`Self::accept`] will name for such a message, as far as that can be known before it is complete.
    pub async fn push(&self, message: MessageId, mail: &Mail, recipients: &[Resolved]) -> Push {
        let shard = match self.direct(mail, recipients).await {
            Ok(Some((shard, _))) => shard,
            _ => self.queue_shard(message),
        };
        self.cluster.push(shard).await
    }

    /// The one shard all recipients live in, and their mailboxes; `None` when the queue is needed.
    async fn direct(&self, mail: &Mail, recipients: &[Resolved]) -> Result<Option<(GroupId, Vec<LocalTarget>)>, Reply> {
        // The queue takes all recipients or none in one entry, so a message is archived exactly if it is accepted.
        if recipients.iter().any(Resolved::is_archive_copy) {
            return Ok(None);
        }
        let reports_success = mail.sender.is_some()
            && recipients.iter().any(|to| to.recipient.notify.is_some_and(|notify| notify.success));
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
            match self.shard_of(target).await {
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
        Ok(shard.filter(|_| !reports_success).map(|shard| (shard, targets)))
    }

    /// Delivers or queues a message under `id`, which is its own or that of an earlier attempt of its sender.
    async fn store(
        &self,
        message: &Message,
        id: MessageId,
        route: Route,
        answers: Answers,
        handling: &Handling,
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        if let Some(targets) = route.mailboxes {
            return self.deliver_directly(message, id, (route.shard, targets), answers, handling).await;
        }
        let resumed = (id != message.id).then(|| Message { id, ..message.clone() });
        self.enqueue(resumed.as_ref().unwrap_or(message), (route.shard, id), handling).await?;
        Ok(vec![Ok(()); message.recipients.len()])
    }

    async fn deliver_directly(
        &self,
        message: &Message,
        id: MessageId,
        (shard, mut targets): (GroupId, Vec<LocalTarget>),
        answers: Answers,
        handling: &Handling,
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let Some(body) = &message.local_body else { return Err(unavailable()) };
        let submitter = handling.submitter;
        let arrival = Arrival { id, mail: message.mail.clone(), body: body.clone(), submitter, recorded_as: None };
        if !self.prepare_copies(&arrival, &mut targets).await.is_empty() {
            return Err(unavailable());
        }
        let _hold = self.hold_bodies(&arrival, &[]);
        let outcomes = self.deliver_in(shard, message.id, &arrival, &targets).await?;
        let (results, rest) = answers.settle(&message.recipients, &outcomes, handling.submitter.is_some());
        if !rest.is_empty() {
            // The delivery has used the message's id as its operation id. After a sender's retry the rows keep the retry's
            // own id, because the earlier attempt may have queued other recipients under `id`.
            let entry = (self.queue_shard(message.id), ids::operation(self.clock.now()));
            self.enqueue(&Message { recipients: rest, ..message.clone() }, entry, handling).await?;
        }
        let is_sent = results.iter().any(Result::is_ok);
        if let Some(account) = submitter.filter(|_| is_sent && self.may_be_reply(message.id, body.size)) {
            self.follow_reply(account, message.id, body).boxed().await;
        }
        Ok(results)
    }

    /// The rows of a message as they are proposed: in the active format, and with small bodies staged as files if the
    /// rows are many, since the entry would carry a copy for each.
    ///
    /// # Errors
    /// The reply when they cannot be staged.
    pub async fn prepare_rows(&self, mut queued: Vec<NewQueued>) -> Result<Vec<NewQueued>, Reply> {
        // Not confirmed: the accounts come from the same local directory, and queuing must not wait for its leader.
        // A copy waits only from that format on.
        let has_waiting = queued.iter().flat_map(|new| &new.row.recipients).any(|to| to.progress.is_waiting());
        let names_accounts = has_waiting || self.cluster.supports_stale(Feature::SickNodes);
        queued.iter_mut().for_each(|new| enqueue::to_format(&mut new.row, names_accounts));
        if queued.len() <= INLINE_ROWS_MAX {
            return Ok(queued);
        }
        let mut bodies: Vec<BodyRef> = queued.iter().map(|new| new.body.clone()).collect();
        bodies.dedup_by_key(|body| body.hash);
        for body in bodies {
            let file = self.as_file(body).await.map_err(|error| filtering::unread(&error))?;
            queued.iter_mut().filter(|new| new.body.hash == file.hash).for_each(|new| new.body = file.clone());
        }
        Ok(queued)
    }

    /// The queue rows of a message. Their first attempt is not before `send_at`.
    pub fn queued(&self, message: &Message, send_at: UnixMillis) -> Vec<NewQueued> {
        let mut queued = enqueue::rows(message, None, &self.retry.get());
        for new in &mut queued {
            new.row.next_attempt_at = send_at.max(message.accepted_at);
            new.row.expires_at = new.row.next_attempt_at.saturating_add(self.retry.get().lifetime_ms);
        }
        queued
    }

    /// Queues all recipients or none.
    async fn enqueue(
        &self,
        message: &Message,
        (shard, operation): (GroupId, OperationId),
        handling: &Handling,
    ) -> Result<(), Reply> {
        let queued = enqueue::rows(message, handling.withheld.as_ref(), &self.retry.get());
        let queued = self.prepare_rows(queued).await?;
        let is_small = small_body::fit(&queued) && self.cluster.supports_stale(Feature::SmallQueueBodies);
        // Not confirmed: queuing must not wait for the directory's leader, and the login has come from the same rows.
        let command = Command::Queue(match handling.submitter {
            Some(account) if self.cluster.supports_stale(Feature::SpamFilter) => {
                QueueCommand::EnqueueFrom { account, small: is_small, messages: queued }
            }
            _ if is_small => QueueCommand::EnqueueSmall(queued),
            _ => QueueCommand::Enqueue(queued),
        });
        match propose_until(&self.cluster, shard, operation, command, ACCEPT_PATIENCE).await {
            Ok(Applied::Done) => {
                tracing::debug!(target: TRACE, id = %message.id, shard = shard.0, "queued, on a majority of the replicas");
                Ok(())
            }
            Ok(_) => Err(unavailable()),
            Err(error) => {
                if error == ProposeError::Unknown {
                    retries::note_stored();
                }
                Err(self.refusal(shard, &error))
            }
        }
    }

    /// Whether any shard can take a message; a client that hears of it at MAIL need not send one in vain.
    ///
    /// # Errors
    /// The reply that refuses it.
    pub fn check_quorum(&self) -> Result<(), Reply> {
        // A large message would wait for this node's disk until its sender gives up.
        // With old data, valid recipients would be rejected.
        if self.cluster.disk().writes_hang || self.cluster.has_unknown_peers() {
            return Err(unavailable());
        }
        if self.cluster.is_witness_full() {
            let text = "A server is away and the disk of the witness is full, try again later";
            return Err(Reply::new(452, EnhancedCode::new(4, 3, 1), text));
        }
        let lost = self.cluster.lost_quorums();
        let is_any_left = lost.is_empty() || GroupId::shards().any(|shard| !lost.contains_key(&shard));
        if is_any_left { Ok(()) } else { Err(no_quorum()) }
    }

    /// The reply to a message whose entry for `shard` was not carried out, or perhaps was.
    fn refusal(&self, shard: GroupId, error: &ProposeError) -> Reply {
        match error {
            ProposeError::TooLarge { .. } => {
                let text = format!("Too many recipients at once (limit: {ENTRY_BYTES_MAX} bytes per delivery)");
                Reply::new(554, EnhancedCode::new(5, 5, 3), text)
            }
            ProposeError::DiskFull => Reply::new(452, EnhancedCode::new(4, 3, 1), "The disk is full, try again later"),
            _ if self.cluster.has_lost_quorum(shard) => no_quorum(),
            _ => unavailable(),
        }
    }

    fn queue_shard(&self, message: MessageId) -> GroupId {
        let is_open = |shard: &GroupId| !self.cluster.is_blocked(*shard);
        let is_any_open = self.cluster.shards().any(|shard| is_open(&shard));
        let shards = self.cluster.shards().filter(|shard| !is_any_open || is_open(shard));
        shard_for(shards, message, |shard| self.cluster.leads(shard))
    }
}

/// The shard whose queue takes a message: one led here if there is one, which the time in the id chooses. Messages that
/// arrive together share appends and claims, and over time they spread evenly.
/// Once chosen it stays: a proposal whose outcome is unknown must not be made to another.
fn shard_for(shards: impl Iterator<Item = GroupId>, message: MessageId, leads: impl Fn(GroupId) -> bool) -> GroupId {
    let all: Vec<GroupId> = shards.collect();
    let led: Vec<GroupId> = all.iter().copied().filter(|shard| leads(*shard)).collect();
    let choice = if led.is_empty() { all } else { led };
    choice.get((message.millis() / QUEUE_SHARD_TURN_MS) as usize % choice.len().max(1)).copied().unwrap_or(GroupId(1))
}

/// Addresses as log events list them.
pub fn listed(addresses: impl Iterator<Item = impl AsRef<str>>) -> String {
    let mut text = String::new();
    for address in addresses {
        if text.len() > LISTED_BYTES_MAX {
            text.push_str(" ...");
            break;
        }
        if !text.is_empty() {
            text.push(' ');
        }
        text.push_str(address.as_ref());
    }
    text
}

/// I10: a minority acknowledges nothing.
fn no_quorum() -> Reply {
    let text = "Other cluster nodes are unreachable, try again later";
    Reply::new(451, EnhancedCode::new(4, 4, 0), text)
}

/// I10: nothing is acknowledged that is not certain.
fn unavailable() -> Reply {
    Reply::new(451, EnhancedCode::new(4, 4, 0), "The message cannot be stored now, try again later")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn queued_messages_go_to_shards_led_here_and_spread_over_them() {
        let message = |number: u8| MessageId::new(u64::from(number) * QUEUE_SHARD_TURN_MS, [0; 10]);
        let chosen = |leads: fn(GroupId) -> bool| {
            (0..=255).map(|n| shard_for(GroupId::shards(), message(n), leads)).collect::<Vec<_>>()
        };
        let led = chosen(|shard| shard.0 % 8 == 0);
        assert!(led.iter().all(|shard| shard.0 % 8 == 0));
        assert_eq!(led.iter().filter(|shard| shard.0 == 8).count(), 64);
        assert_eq!(chosen(|_| false).iter().filter(|shard| shard.0 == 8).count(), 8);
    }
}
