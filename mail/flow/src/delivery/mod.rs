//! Takes responsibility for messages: stores them in mailboxes or in the queue, each once (I1, I7). It resolves no
//! envelope and sends nothing to another host.
//!
//! [`Delivery`] is the front. Each folder imports only those below it:
//!
//! | folder | duty |
//! |---|---|
//! | `accept` | direct or queued; senders' retries |
//! | `local` | one message in the mailboxes of one shard: verdicts, folders, scripts, quotas |
//! | `onward` | where an account's mail would be passed on to |
//! | `effects` | what scripts send and remember |
//! | `commit` | reads, proposals and staged bodies |
//! | `plan` | plans, entries, queue rows and their ids; reads and proposes nothing |

pub(crate) mod accept;
pub(crate) mod commit;
pub(crate) mod effects;
pub(crate) mod local;
pub(crate) mod onward;
pub(crate) mod plan;

pub use accept::answers::Answers;

pub use accept::own::{OwnMail, from_nobody};
pub use accept::retries::Transmitted;
pub use commit::{Fate, Unconfirmed};
pub use plan::enqueue::{address_to, bounded, overlaps};

use crate::imip::Calendars;
use crate::limits::LISTED_BYTES_MAX;
use crate::recipients::{LocalTarget, Policy, Resolved};
use crate::scripts::{Arrival, Filters};
use accept::Acceptance;
use cluster::{Clock, Cluster, Push};
use commit::{Enqueuer, Results, Shards, leads, try_blocking, with_fields};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use local::reconsider::Wishes;
use local::room::Quotas;
use local::scheduling::Scheduler;
use mail_core::directory::Directory;
use mail_core::live::Live;
use mail_core::metrics::Metrics;
use mail_core::quota::Unlimited;
use mail_core::retry::Retry;
use mail_junk::spam::SpamFilter;
use model::directory::view::Target;
use model::queue::NewQueued;
use model::{AccountId, BodyRef, GroupId, MessageId, OperationId, UnixMillis};
use onward::Forwarding;
use protocols_smtp::received::return_path;
use protocols_smtp::{Mail, Reply};
use std::collections::BTreeSet;
use std::io;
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

/// Outside targets that get a message only when an operator releases it.
pub struct Withheld {
    /// Among those of the message's recipients.
    pub targets: BTreeSet<Target>,
    /// The summary of the verdict, for the queue listing.
    pub summary: String,
}

/// The service. Clones share everything.
///
/// What other crates await returns a boxed future, so that it is compiled only here.
#[derive(Clone)]
pub struct Delivery {
    pub(crate) shards: Shards,
    pub(crate) queue: Enqueuer,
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
        let shards = Shards { cluster, clock };
        let queue = Enqueuer { shards: shards.clone(), retry: retry.into(), metrics: Arc::clone(&metrics) };
        let unlimited = Unlimited::default();
        Delivery { shards, queue, metrics, filters: None, spam: None, calendars: None, unlimited, placements: None }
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

    /// Looks up the shards of accounts in `directory` instead of the cluster's own.
    pub fn placed_by(self, directory: Directory) -> Self {
        Delivery { placements: Some(directory), ..self }
    }

    /// The spam filter, whether on or off.
    pub fn spam(&self) -> Option<&SpamFilter> {
        self.spam.as_deref()
    }

    /// The message, and what of it is held, after the global script `before` has decided about its forwarding.
    ///
    /// # Errors
    /// The reply that refuses the message.
    pub(crate) fn ask_before(
        &self,
        mut message: Message,
        mut withheld: Option<Withheld>,
    ) -> BoxFuture<'_, Result<(Message, Option<Withheld>), Reply>> {
        Box::pin(async move {
            let Some(outside) = message.outside_body.clone() else { return Ok((message, withheld)) };
            let seen = (message.id, &message.mail, message.local_body.as_ref().unwrap_or(&outside));
            self.forwarding().ask_before(seen, &mut message.recipients, &mut withheld).await?;

            // An account that only forwards may get it now.
            if message.local_body.is_none() && leads(&message.recipients, false) {
                let (bodies, path) = (self.shards.cluster.bodies(), return_path(message.mail.sender.as_ref()));
                message.local_body = Some(try_blocking(move || with_fields(&bodies, &outside, 0..0, &path)).await?);
            }
            Ok((message, withheld))
        })
    }

    /// Takes responsibility. When this returns `Ok` for a recipient the message is durable (I1).
    ///
    /// Answers for every recipient in order, or with [`Answers::One`] once. `Err` holds a 4xx or 5xx reply.
    pub fn accept<'a>(&'a self, message: &'a Message, answers: Answers) -> BoxFuture<'a, Results> {
        self.accept_with(message, answers, &Handling { submitter: None, withheld: None, transmitted: None })
    }

    /// As [`Self::accept`].
    pub fn accept_with<'a>(
        &'a self,
        message: &'a Message,
        answers: Answers,
        handling: &'a Handling,
    ) -> BoxFuture<'a, Results> {
        Acceptance { delivery: self, message, answers, handling }.run().boxed()
    }

    /// Begins to send a body to the nodes that will hold it, while the rest of it arrives: to those of the shard that
    /// [`Self::accept`] will name for such a message, as far as that can be known before it is complete.
    pub(crate) async fn push(&self, message: MessageId, mail: &Mail, recipients: &[Resolved]) -> Push {
        let shard = match accept::direct(self, mail, recipients).await {
            Ok(Some(route)) => route.shard,
            _ => self.shards.queue_shard(message),
        };
        self.shards.cluster.push(shard).await
    }

    /// Delivers a queued message; answers for every target in order. Again is no error: nothing is delivered twice.
    pub fn deliver_queued<'a>(&'a self, arrival: &'a Arrival, targets: &'a [LocalTarget]) -> BoxFuture<'a, Results> {
        local::deliver_queued(self, arrival, targets).boxed()
    }

    /// As [`Self::deliver_queued`], for mailboxes of one shard.
    ///
    /// # Errors
    /// The reply for all, when nothing is certain.
    pub fn deliver_in<'a>(
        &'a self,
        shard: GroupId,
        operation: OperationId,
        arrival: &'a Arrival,
        targets: &'a [LocalTarget],
    ) -> BoxFuture<'a, Result<Results, Reply>> {
        local::deliver_in(self, shard, operation, arrival, targets).map(|attempt| attempt.results).boxed()
    }

    /// The queue rows of a message. Their first attempt is not before `send_at`; those on hold stay so.
    pub fn queued(&self, message: &Message, withheld: Option<&Withheld>, send_at: UnixMillis) -> Vec<NewQueued> {
        let (mut queued, due_at) = (self.queue.rows(message, withheld), send_at.max(message.accepted_at));
        for new in &mut queued {
            new.row.next_attempt_at = new.row.next_attempt_at.max(due_at);
            new.row.expires_at = due_at.saturating_add(self.queue.retry.get().lifetime_ms);
        }
        queued
    }

    /// Takes responsibility for all messages or none. The queue reports what fails later, also in mailboxes here.
    ///
    /// # Errors
    /// When they are not durable, or perhaps are.
    pub fn queue_once<'a>(
        &'a self,
        operation: OperationId,
        messages: &'a [&Message],
    ) -> BoxFuture<'a, Result<(), Unconfirmed>> {
        self.queue_once_withholding(operation, messages, None)
    }

    /// As [`Self::queue_once`], where a part of the first message is held.
    pub(crate) fn queue_once_withholding<'a>(
        &'a self,
        operation: OperationId,
        messages: &'a [&Message],
        mut withheld: Option<&Withheld>,
    ) -> BoxFuture<'a, Result<(), Unconfirmed>> {
        let rows = messages.iter().flat_map(|message| self.queue.rows(message, withheld.take())).collect();
        self.queue.queue_once(operation, messages, rows).boxed()
    }

    /// Decides an earlier [`Self::queue_once`] whose outcome is unknown. `clock` is the one that has dated `operation`.
    ///
    /// # Errors
    /// The reply while the shard does not answer, or the age of the operation cannot be trusted.
    pub fn settle<'a>(&'a self, operation: OperationId, clock: &'a dyn Clock) -> BoxFuture<'a, Result<Fate, Reply>> {
        commit::settle(&self.shards, operation, clock).boxed()
    }

    /// Queues mail that the cluster itself has written.
    ///
    /// # Errors
    /// When it cannot be staged, or perhaps is not queued: then it may be queued again.
    pub fn queue_own<'a>(&'a self, policy: Policy<'a>, mail: OwnMail) -> BoxFuture<'a, io::Result<()>> {
        Box::pin(async move {
            let targets = policy.targets_of_own_mail(&mail.to).map_err(|reply| io::Error::other(reply.to_string()))?;
            accept::own::queue_own_for(&self.queue, targets, mail).await
        })
    }

    /// Notes that a message names no calendar's media type, so that its body is not read for one.
    pub(crate) fn note_ordinary(&self, id: MessageId) {
        if let Some(calendars) = &self.calendars {
            calendars.note_ordinary(id);
        }
    }

    /// Whether [`Self::follow_reply`] needs the body of a submitted message of this size.
    pub(crate) fn may_be_reply(&self, id: MessageId, bytes: u64) -> bool {
        self.calendars.as_ref().is_some_and(|calendars| calendars.may_be_reply(id, bytes))
    }

    /// See [`Scheduler::follow_reply`].
    pub(crate) async fn follow_reply(&self, submitter: AccountId, id: MessageId, body: &BodyRef) {
        if let Some(scheduler) = self.scheduler() {
            scheduler.follow_reply(submitter, id, body).await;
        }
    }

    fn scheduler(&self) -> Option<Scheduler<'_>> {
        Some(Scheduler { calendars: self.calendars.as_ref()?, metrics: &self.metrics })
    }

    pub(crate) fn quotas(&self) -> Quotas<'_> {
        Quotas { shards: &self.shards, unlimited: &self.unlimited, spam: self.spam(), filters: self.filters.as_ref() }
    }

    pub(crate) fn forwarding(&self) -> Forwarding<'_> {
        Forwarding { shards: &self.shards, filters: self.filters.as_ref() }
    }

    pub(crate) fn wishes(&self) -> Wishes {
        Wishes { filters: self.filters.clone(), spam: self.spam.clone(), clock: Arc::clone(&self.shards.clock) }
    }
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
