//! What attempts need, and what they do at the edge: local mailboxes, one destination, the claim, entries in the log with their
//! notices. [`super::attempt`] puts these together. It chooses no message.

use super::attempt::{Cut, unreadable};
use super::holders;
use super::pacing::destinations::{Destinations, Turn};
use super::pacing::pace::Feedback;
use super::parcel::{Parcel, Surveys};
use super::plan::{Notice, NoticeKind, Plan};
use super::report::notice::{self, Occasion};
use super::report::rows::{operation_of, record_of};
use super::result::{Obstacle, Protection, RecipientResult, Verdict};
use super::sorting::Group;
use super::{ClaimTerms, Outside};
use crate::delivery::Delivery;
use crate::limits::queue::{QUEUE_TROUBLE_WAIT, SLOW_AFTER, TURN_PATIENCE};
use crate::recipients::{LocalTarget, Policy, outgoing_sender};
use crate::scripts::Arrival;
use cluster::runtime::{blocking, sleep, timeout};
use cluster::{BodyReader, Clock, Cluster};
use futures::FutureExt as _;
use mail_core::body::beginning;
use mail_core::directory::Directory;
use mail_core::directory::routing::Rule;
use mail_core::dkim::{Signatures, SigningKeys, is_sent_here};
use mail_core::ids;
use mail_core::live::Live;
use mail_core::metrics::Metrics;
use mail_core::retry::{Expiry, Retry};
use mail_core::trace::TraceEvent;
use model::directory::view::Target;
use model::queue::deliver_by::DeliverBy;
use model::queue::row::{Lease, QueueRow};
use model::queue::{NewQueued, QueueCommand};
use model::{AccountId, BodyRef, Command, GroupId, MessageId, ReadError, Reply as Applied};
use protocols_base::address::Address;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_smtp::{EnhancedCode, Mail, Reply, Return};
use std::future::Future;
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;

/// What every attempt needs. Shared by all of them.
pub struct Worker {
    /// Claims, bodies, reports.
    pub cluster: Cluster,
    /// Where addresses lead now.
    pub directory: Directory,
    /// Local mailboxes.
    pub delivery: Delivery,
    /// Other servers. A new one stands for new settings, which include the routing table.
    pub outside: Live<Arc<dyn Outside>>,
    /// This node's name, for reports.
    pub hostname: String,
    /// Turns at destinations.
    pub destinations: Destinations,
    /// The time.
    pub clock: Arc<dyn Clock>,
    /// When to try again.
    pub retry: Live<Retry>,
    /// When to give up.
    pub expiry: Live<Expiry>,
    /// The keys that sign what goes out.
    pub signing: SigningKeys,
    /// How long it may count on a claim.
    pub claims: ClaimTerms,
    /// Counts what came of attempts.
    pub metrics: Arc<Metrics>,
    /// Turns at reading rows.
    pub readers: super::Readers,
}

/// A claimed message.
pub struct Job {
    /// Its shard.
    pub shard: GroupId,
    /// Its id.
    pub message: MessageId,
    /// Its row when it was claimed.
    pub row: QueueRow,
    /// Until when it is to be delivered, if its sender said so.
    pub by: Option<DeliverBy>,
    /// Its body, when that is a row and no file.
    pub body: Option<Arc<BodyReader>>,
    /// The account that submitted it, if that was recorded.
    pub submitter: Option<AccountId>,
    /// Whether it goes to other servers.
    pub is_outgoing: bool,
    /// The account that has a JMAP submission for it.
    pub submission: Option<AccountId>,
    /// When the claim ends.
    pub lease_until: u64,
    /// Its terms.
    pub claims: ClaimTerms,
    /// The turn at the first of its destinations.
    pub turn: Option<Turn>,
}

impl Worker {
    pub(super) fn count(&self, results: &[RecipientResult]) {
        let of = |wanted: fn(Verdict) -> bool| results.iter().filter(|result| wanted(result.verdict)).count() as u64;
        self.metrics.deliveries_outside.add(of(|verdict| matches!(verdict, Verdict::Relayed { .. })));
        self.metrics.deliveries_deferred.add(of(Verdict::is_deferred));
    }

    pub(super) async fn open(&self, job: &Job) -> io::Result<Arc<BodyReader>> {
        if let Some(body) = &job.body {
            return Ok(Arc::clone(body));
        }
        let (bodies, hash) = (self.cluster.bodies(), job.row.hash);
        blocking(move || bodies.open_body(&hash).map(Arc::new)).await?
    }

    /// The rule that names a hop for the sender, unless a stranger has sent the message.
    pub(super) async fn sender_rule(&self, job: &Job) -> io::Result<Option<Rule>> {
        let Some(rule) = self.directory.sender_rule(&job.row.sender).map_err(io::Error::other)? else {
            return Ok(None);
        };
        let body = self.open(job).await?;
        let header = blocking(move || beginning(&body, HEADER_SECTION_BYTES_MAX)).await??;
        Ok(is_sent_here(&header).then_some(rule))
    }

    pub(super) async fn deliver_locally(
        &self,
        job: &Job,
        body: Arc<BodyReader>,
        local: Vec<(u32, Vec<LocalTarget>)>,
    ) -> Vec<RecipientResult> {
        let body = match body_ref(body, &job.row).await {
            Ok(body) => body,
            Err(_) => {
                let obstacle = Obstacle::soon(3, 0, "the message is temporarily unreadable on this node");
                return local.iter().map(|(place, _)| obstacle.result(*place)).collect();
            }
        };
        let targets = Vec::from_iter(local.iter().flat_map(|(_, targets)| targets).cloned());
        let (submitter, recorded_as) = (job.submitter, job.row.recorded_as());
        let arrival = Arrival { id: job.message, mail: envelope(&job.row), body, submitter, recorded_as };
        let mut outcomes = self.delivery.deliver_queued(&arrival, &targets).await.into_iter();
        let result = |(place, targets): &(u32, Vec<LocalTarget>)| {
            // A deferral comes before a refusal, or it would not be tried again.
            let failure = outcomes.by_ref().take(targets.len()).filter_map(Result::err).min_by_key(Reply::is_permanent);
            local_result(*place, failure.map_or(Ok(()), Err))
        };
        local.iter().map(result).collect()
    }

    /// Not at submission, because a reply can be cancelled until it is sent. The attempt reports an unreadable body.
    pub(super) async fn follow_reply(&self, job: &Job, submitter: AccountId) {
        let Ok(body) = self.open(job).await else { return };
        let Ok(body) = body_ref(body, &job.row).await else { return };
        self.delivery.follow_reply(submitter, job.message, &body).await;
    }

    /// Sends to one destination, when there is a place in `at_once` and a turn. A destination that takes long gives both to
    /// others.
    pub(super) async fn send(&self, errand: Errand<'_>, group: Group, turn: Option<Turn>) -> Vec<RecipientResult> {
        // The semaphore is never closed; without a place the bound would not hold, but the mail would go.
        let mut place = errand.at_once.acquire().await.ok();
        let hop = match self.hop_by_dns(&*errand.outside, group.hop.clone()).await {
            Ok(hop) => hop,
            Err(obstacle) => return group.places.iter().map(|place| obstacle.result(*place)).collect(),
        };
        let destination = hop.destination();
        let turn = match turn.filter(|turn| turn.destination() == destination) {
            Some(turn) => Some(turn),
            None => {
                let waiting = timeout(TURN_PATIENCE, self.destinations.take(&destination, errand.message.millis()));
                while_brisk(waiting, SLOW_AFTER, || drop(place.take())).boxed().await.ok()
            }
        };
        let Some(mut turn) = turn else {
            let obstacle = Obstacle::later(4, 5, format!("too many deliveries to {destination}"));
            return group.places.iter().map(|place| obstacle.result(*place)).collect();
        };
        // What begins now would only be cut.
        errand.cut.unless_stopping().await;
        let mail = match self.mail(&errand, &group) {
            Ok(mail) => mail,
            Err(_) => {
                let obstacle = Obstacle::soon(3, 0, "the directory is temporarily unavailable");
                return group.places.iter().map(|place| obstacle.result(*place)).collect();
            }
        };
        let mut parcel = Parcel {
            message: errand.message,
            mail,
            recipients: group.recipients,
            is_archive_copy: group.is_archive_copy,
            archived: group.archived,
            body: errand.body,
            survey: errand.survey,
            edit: None,
            signatures: errand.signatures,
            clock: self.clock.clone(),
        };
        // Such messages are accepted with RET=HDRS: the header of others need not be read here.
        if errand.row.dsn.return_full == Some(false) {
            match parcel.header_facts().boxed().await {
                Ok(facts) => parcel.mail.requires_tls = facts.requires_tls,
                Err(error) => return unreadable(errand.message, &error, group.places.into_iter()),
            }
        }
        let sending = self.send_fitted(&*errand.outside, &hop, parcel, &group.places);
        let slow_down = || {
            turn.slow_down();
            drop(place.take());
        };
        let results = while_brisk(sending, self.destinations.slow_after(&destination), slow_down).await;
        let results = results.unwrap_or_else(|error| unreadable(errand.message, &error, group.places.into_iter()));
        if results.iter().any(|result| result.host.is_some()) {
            self.destinations.answered(&destination, Feedback::of(&results));
        }
        results
    }

    /// What another server is told of a message.
    fn mail(&self, errand: &Errand<'_>, group: &Group) -> Result<Mail, ReadError> {
        let mail = Mail { deliver_by: errand.by, ..envelope(errand.row) };
        let Some(domain) = &group.srs_domain else { return Ok(mail) };
        let outgoing = |sender| outgoing_sender(&self.directory, &sender, domain, self.clock.now());
        Ok(Mail { sender: mail.sender.map(outgoing).transpose()?, ..mail })
    }

    /// Renews the claim as long as it can; returns when it must not be relied on any more.
    pub(super) async fn lose_claim(&self, job: &Job) {
        let mut until = job.lease_until;
        let left = |until: u64| {
            Duration::from_millis(until.saturating_sub(self.clock.now())).saturating_sub(job.claims.margin)
        };
        let mut wait = job.claims.renewal;
        loop {
            sleep(wait.min(left(until))).await;
            let (now, left) = (self.clock.now(), left(until));
            if left.is_zero() {
                return;
            }
            let lease = Lease { holder: self.cluster.node(), until: now + job.claims.length_ms };
            let command = Command::Queue(QueueCommand::Claim { messages: vec![job.message], lease: lease.clone() });
            match timeout(left, self.cluster.propose(job.shard, ids::operation(now), command).boxed()).await {
                Ok(Ok(Applied::Claimed(claimed))) if claimed.contains(&job.message) => {
                    (until, wait) = (lease.until, job.claims.renewal);
                }
                Ok(Ok(_)) | Err(_) => return,
                Ok(Err(_)) => wait = QUEUE_TROUBLE_WAIT,
            }
        }
    }

    /// The queue messages of the notices. A failure that cannot be reported now stays pending, so that it is later.
    pub(super) async fn compose(&self, job: &Job, plan: &mut Plan, now: u64) -> Vec<NewQueued> {
        let mut queued = Vec::new();
        for notice in std::mem::take(&mut plan.notices) {
            match self.compose_one(job, notice.clone(), now).await {
                Ok(new) => {
                    if new.is_some() && notice.kind == NoticeKind::Failed {
                        self.metrics.bounces.add(notice.results.len() as u64);
                    }
                    queued.extend(new.unwrap_or_default());
                }
                Err(error) => {
                    tracing::error!(%error, kind = ?notice.kind, "failed to generate a delivery status notification");
                    give_back(plan, &notice);
                }
            }
        }
        match self.report_lost_copies(job, &plan.attempts, now).boxed().await {
            Ok(new) => queued.extend(new),
            Err(error) => tracing::error!(id = %job.message, %error, "failed to report a lost archive copy"),
        }
        queued
    }

    /// See [`holders::sender`].
    pub(super) async fn sender(&self, job: &Job, now: u64) -> Result<Option<String>, ReadError> {
        let (row, submitter) = (job.row.clone(), job.submitter);
        let (directory, hostname) = (self.directory.clone(), self.hostname.clone());
        let find = move || holders::sender(&row, submitter, Policy { directory: &directory, hostname: &hostname, now });
        self.readers.run(find).await
    }

    async fn compose_one(&self, job: &Job, mut notice: Notice, now: u64) -> io::Result<Option<Vec<NewQueued>>> {
        let Some(sender) = self.sender(job, now).await.map_err(io::Error::other)? else {
            tracing::info!(id = %job.message, "delivery status notification dropped: the sender's account was removed");
            return Ok(None);
        };
        let (mut row, by, body) = (job.row.clone(), job.by, self.open(job).await?);
        let site = (&self.directory, self.hostname.as_str(), now);
        let targets = super::report::targets::find(site, (job.message, job.submitter), &sender, &body).await?;
        if targets.as_ref().is_some_and(Vec::is_empty) {
            tracing::info!(id = %job.message, "{}", TraceEvent::ReportDropped);
            return Ok(None);
        }
        let sender_is_local = targets.iter().flatten().any(Target::is_local);
        let (bodies, hostname, retry) = (self.cluster.bodies(), self.hostname.clone(), self.retry.get());
        let (directory, operation) = (self.directory.clone(), operation_of(job, &notice, now));
        let record = record_of((job.message, &job.row), &notice, false, now);
        super::report::masked::conceal(&mut row, &mut notice);
        let composed = blocking(move || {
            let domain = &notice::author_domain(&directory, &hostname, &row).map_err(io::Error::other)?;
            let occasion =
                Occasion { hostname: &hostname, domain, row: &row, by, body: &body, sender_is_local, now, retry };
            notice::compose(&bodies, &occasion, (&notice, record.id))
        });
        let Some(report) = composed.await?? else { return Ok(None) };
        let targets = targets.unwrap_or_default();
        self.report_rows(job, (operation, record), report, &targets).boxed().await.map(Some)
    }
}

/// A part of an attempt that goes to one destination.
pub(super) struct Errand<'a> {
    pub(super) message: MessageId,
    pub(super) row: &'a QueueRow,
    pub(super) by: Option<DeliverBy>,
    pub(super) outside: Arc<dyn Outside>,
    pub(super) body: Arc<BodyReader>,
    pub(super) survey: Arc<Surveys>,
    pub(super) signatures: Arc<Signatures>,
    /// Places for destinations of this message that are not slow.
    pub(super) at_once: &'a Semaphore,
    pub(super) cut: &'a Cut,
}

/// Carries something out; when it takes longer than `limit`, `slow` is called meanwhile.
async fn while_brisk<T>(work: impl Future<Output = T>, limit: Duration, slow: impl FnOnce()) -> T {
    let mut work = std::pin::pin!(work);
    tokio::select! {
        biased;
        done = &mut work => return done,
        () = sleep(limit) => slow(),
    }
    work.await
}

fn give_back(plan: &mut Plan, notice: &Notice) {
    match notice.kind {
        NoticeKind::Failed => {
            plan.attempts.retain(|attempt| !notice.results.iter().any(|result| result.recipient == attempt.recipient))
        }
        NoticeKind::Delayed => plan.delay_told = false,
        NoticeKind::Succeeded => {}
    }
}

/// The envelope that a row was made from. Whether it requires TLS stands in the message.
pub(super) fn envelope(row: &QueueRow) -> Mail {
    Mail {
        sender: Address::parse(&row.sender).ok(),
        size: None,
        body: notice::body_of(row),
        smtputf8: row.content.smtp_utf8,
        ret: row.dsn.return_full.map(|full| if full { Return::Full } else { Return::Headers }),
        envelope_id: row.dsn.envelope_id.clone(),
        requires_tls: false,
        deliver_by: None,
    }
}

/// A body as an entry names it: small ones ride in the entry.
pub(super) async fn body_ref(body: Arc<BodyReader>, row: &QueueRow) -> io::Result<BodyRef> {
    let (hash, size) = (row.hash, row.size);
    if size > model::limits::INLINE_BODY_BYTES_MAX as u64 {
        return Ok(BodyRef { hash, size, inline: None });
    }
    let read = blocking(move || beginning(&body, model::limits::INLINE_BODY_BYTES_MAX));
    let bytes = read.await??;
    if bytes.len() as u64 != size {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(BodyRef { hash, size, inline: Some(bytes.into()) })
}

pub(super) fn local_result(recipient: u32, outcome: Result<(), Reply>) -> RecipientResult {
    let (verdict, reply) = match outcome {
        Ok(()) => (Verdict::Delivered, Reply::new(250, EnhancedCode::new(2, 1, 5), "delivered to the mailbox")),
        Err(reply) => (if reply.is_permanent() { Verdict::Refused } else { Verdict::Soon }, reply),
    };
    RecipientResult { recipient, verdict, reply, host: None, protection: None, expired: false }
}

/// One line per recipient tried.
pub(super) fn log(job: &Job, results: &[RecipientResult]) {
    for result in results {
        let to = job.row.recipients.get(result.recipient as usize).map_or("", |to| to.address.as_str());
        let (message, verdict, reply) = (job.message, result.verdict.name(), &result.reply);
        let host = result.host.as_deref().unwrap_or("");
        let tls = result.protection.map_or("", Protection::name);
        let (from, attempt) = (&job.row.sender, job.row.attempts + 1);
        tracing::info!(
            id = %message, from, to, %verdict, host, tls, %reply, attempt, "{}", TraceEvent::DeliveryAttempt
        );
    }
}
