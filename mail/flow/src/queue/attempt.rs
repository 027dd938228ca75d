//! One attempt at one claimed message: all its destinations side by side, each result kept when it is known, and a report at the
//! end. It keeps the claim alive while it works and stops before the claim can end.
//!
//! ```text
//! destinations → results → note (after a moment, while others go on) → … → report (what is left, and when to try again)
//! ```
//! A node that stops, a lost claim and a destination that hangs lose no result: what is known is reported.
//!
//! A thousand attempts may wait for silent hosts at a time. Steps that are short or rare are boxed, so that they take no memory
//! meanwhile.

use super::copies::without;
use super::known::Known;
use super::pacing::destinations::{LOCAL, Turn};
use super::plan::{attempt, plan};
use super::result::{Obstacle, RecipientResult};
use super::sorting::{Sorted, sort};
use super::worker::{Errand, Job, Worker, log};
use crate::digest::receipt::Receipts;
use crate::limits::queue::{
    CUT_REPORT_PATIENCE, DESTINATIONS_AT_ONCE, DISK_FULL_WAIT, QUEUE_TROUBLE_WAIT, REPORT_PATIENCE, SORTED_INLINE_MAX,
};
use cluster::ProposeError;
use cluster::runtime::{Instant, blocking, sleep, sleep_until, timeout};
use futures::future::{BoxFuture, FutureExt as _, join};
use futures::stream::{FuturesUnordered, StreamExt as _};
use mail_core::dkim::Signatures;
use mail_core::ids;
use mail_core::replication::propose::propose_through;
use mail_mailbox::submissions::SubmissionResults;
use model::queue::QueueCommand;
use model::{Command, GroupId, MessageId, OperationId, Refusal, Reply as Applied};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

/// How an attempt is ended from outside.
#[derive(Clone, Debug, Default)]
pub struct Cut {
    /// The node stops: nothing new is begun.
    pub stop: CancellationToken,
    /// What runs is cut.
    pub now: CancellationToken,
}

impl Cut {
    /// Returns at once, or never when the node stops: what waits here is dropped with the attempt.
    pub async fn unless_stopping(&self) {
        if self.stop.is_cancelled() {
            std::future::pending().await
        }
    }

    /// Returns so long after what runs was cut.
    async fn after(&self, wait: Duration) {
        self.now.cancelled().await;
        sleep(wait).await;
    }
}

/// How the sending ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ending {
    /// Every recipient has a result.
    Complete,
    /// The node stops, or the claim must not be relied on: the rest is tried again soon, here or elsewhere.
    Cut,
    /// The log refused a note: the message, or the claim on it, is gone.
    Gone,
    /// Nothing was sent: the outgoing mail of its account is held.
    Held,
}

/// What became of a note: false when it was refused.
type Noting<'a> = BoxFuture<'a, bool>;

/// Waits for a note under way; for ever when there is none.
async fn outcome(noting: &mut Option<Noting<'_>>) -> bool {
    match noting {
        Some(noting) => noting.await,
        None => std::future::pending().await,
    }
}

/// Defers these recipients.
pub(super) fn unreadable(
    message: MessageId,
    error: &io::Error,
    places: impl Iterator<Item = u32>,
) -> Vec<RecipientResult> {
    tracing::error!(id = %message, %error, "failed to read the body of a queued message");
    let obstacle = Obstacle::later(3, 0, "the message is temporarily unreadable on this node");
    places.map(|place| obstacle.result(place)).collect()
}

impl Worker {
    /// Tries once. Without a report, because nothing could be proposed, it is tried again when the claim ends.
    pub fn attempt<'a>(&'a self, mut job: Job, cut: &'a Cut) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            let turn = job.turn.take();
            if job.by.and_then(|by| by.returned_at()).is_none() {
                job.row.expires_at =
                    self.expires_at(&job).saturating_add(self.clock.leap().error_ms(job.row.accepted_at));
            }
            if self.clock.trusted_now().is_none() {
                // For this attempt only: it neither gives up nor reports a delay (I19).
                job.row.expires_at = u64::MAX;
                job.row.delay_told = true;
            }
            let job = &job;
            if job.row.was_held() && cut.now.run_until_cancelled(self.release(job)).boxed().await != Some(true) {
                return;
            }
            let (mut known, mut noting) = (Known::default(), None);
            // A machine that stood still looks at its claim before it sends on.
            let ending = tokio::select! {
                biased;
                () = self.lose_claim(job) => {
                    tracing::warn!(id = %job.message, shard = job.shard.0, "lost the claim on a queued message");
                    Ending::Cut
                }
                () = cut.now.cancelled() => Ending::Cut,
                ending = self.deliver(job, turn, cut, &mut known, &mut noting) => ending,
            };
            if ending == Ending::Gone {
                return;
            }
            let finish = match ending {
                Ending::Held => self.hold(job).boxed(),
                _ => {
                    let counting = self.count_for_submitter(job, known.relayed, std::mem::take(&mut known.refused));
                    let may_be_digest = known.relayed > 0 && job.row.sender.is_empty();
                    let confirming = async move {
                        if may_be_digest && let Some(filter) = self.delivery.spam() {
                            let receipts = Receipts { filter, forwarding: self.delivery.forwarding() };
                            receipts.note_relayed_digest(job.message, &job.row).boxed().await;
                        }
                    };
                    join(join(counting, confirming), self.finish(job, ending, known, noting)).map(drop).boxed()
                }
            };
            tokio::select! {
                biased;
                () = finish => {}
                () = cut.after(CUT_REPORT_PATIENCE) => {
                    tracing::warn!(id = %job.message, "could not record a delivery result before shutdown");
                }
            }
        })
    }

    /// Keeps what the log does not know yet. As long as it tries, this node does not begin the message again.
    async fn finish(&self, job: &Job, ending: Ending, mut known: Known, noting: Option<Noting<'_>>) {
        if let Some(noting) = noting {
            // A report before it would end the claim, and the note would be refused.
            if !timeout(REPORT_PATIENCE, noting).await.unwrap_or(false) {
                return;
            }
            known.has_note = true;
        }
        // Everything is in the log, and with the last result the message went.
        let is_done = ending == Ending::Complete && known.has_note && known.fresh.is_empty();
        if !is_done {
            self.report(job, known.fresh, ending).await;
        }
    }

    /// Sends to all destinations side by side and takes notes of the results meanwhile.
    async fn deliver<'a>(
        &'a self,
        job: &'a Job,
        turn: Option<Turn>,
        cut: &'a Cut,
        known: &mut Known,
        noting: &mut Option<Noting<'a>>,
    ) -> Ending {
        if let Some(account) = job.submitter.filter(|_| job.row.attempts == 0)
            && self.delivery.may_be_reply(job.message, job.row.size)
        {
            self.follow_reply(job, account).boxed().await;
        }
        if job.submitter.is_some() && self.must_hold(job).boxed().await {
            return Ending::Held;
        }
        let at_once = Semaphore::new(DESTINATIONS_AT_ONCE);
        let mut sending = self.begin(job, turn, &at_once, cut, known).boxed().await;
        loop {
            let note_at = known.note_at().filter(|_| noting.is_none() && !sending.is_empty());
            tokio::select! {
                biased;
                taken = outcome(noting) => {
                    *noting = None;
                    known.has_note = true;
                    if !taken {
                        return Ending::Gone;
                    }
                }
                results = sending.next() => match results {
                    Some(results) => self.learn(job, known, results),
                    None => return Ending::Complete,
                },
                () = sleep_until(note_at.unwrap_or_else(Instant::now)), if note_at.is_some() => {
                    let results = known.take_for_note();
                    *noting = Some(self.note(job, results, known.fresh.clone()).boxed());
                }
            }
        }
    }

    fn learn(&self, job: &Job, known: &mut Known, results: Vec<RecipientResult>) {
        let results = known.with_repeats(results);
        log(job, &results);
        self.count(&results);
        known.add(results);
    }

    /// Everything that has to be done for the pending recipients, as futures.
    async fn begin<'a>(
        &'a self,
        job: &'a Job,
        turn: Option<Turn>,
        at_once: &'a Semaphore,
        cut: &'a Cut,
        known: &mut Known,
    ) -> FuturesUnordered<BoxFuture<'a, Vec<RecipientResult>>> {
        let sender = self.outside.get();
        let now = self.clock.now();
        let is_local = turn.as_ref().is_some_and(|turn| turn.destination() == LOCAL);
        let of_sender = if is_local { Ok(None) } else { self.sender_rule(job).await };
        let of_sender = match of_sender {
            Ok(rule) => rule,
            Err(error) => {
                let pending = (0_u32..).zip(&job.row.recipients).filter(|(_, to)| to.progress.is_pending());
                self.learn(job, known, unreadable(job.message, &error, pending.map(|(place, _)| place)));
                return FuturesUnordered::new();
            }
        };
        let barred = self.claim_copies(job).await;
        let row = without(&job.row, &barred);
        self.learn(job, known, barred);
        let sorted = if job.row.recipients.len() > SORTED_INLINE_MAX {
            let (row, directory) = (row.into_owned(), self.directory.clone());
            // Recipients without a result stay pending.
            blocking(move || sort(&row, of_sender, now, &directory)).await.unwrap_or_default()
        } else {
            sort(&row, of_sender, now, &self.directory)
        };
        let Sorted { results, local, mut outside, handed_over, repeats } = sorted;
        known.repeats = repeats;
        self.learn(job, known, results);
        if is_local {
            // These led to mailboxes here when the message was claimed, and the claim is too short for another server (I7).
            let moved = Obstacle::soon(3, 0, "the address now resolves to a different destination");
            let places = outside.drain(..).flat_map(|group| group.places);
            self.learn(job, known, places.map(|place| moved.result(place)).collect());
        }
        let sending = FuturesUnordered::new();
        let body = match self.open(job).await {
            Ok(body) => body,
            Err(error) => {
                let places = local.iter().map(|(place, _)| *place).chain(handed_over);
                let places = places.chain(outside.iter().flat_map(|group| group.places.iter().copied()));
                self.learn(job, known, unreadable(job.message, &error, places));
                return sending;
            }
        };
        let mut turn = turn;
        let survey = Arc::default();
        let signatures = Signatures::new(self.signing.clone(), Arc::clone(&self.clock), &job.row.sender);
        let signatures = Arc::new(signatures);
        for group in outside {
            let turn = turn.take_if(|turn| turn.destination() == self.likely_destination(group.hop.clone()));
            let errand = Errand {
                message: job.message,
                row: &job.row,
                by: job.by,
                outside: Arc::clone(&sender),
                body: body.clone(),
                survey: Arc::clone(&survey),
                signatures: Arc::clone(&signatures),
                at_once,
                cut,
            };
            sending.push(self.send(errand, group, turn).boxed());
        }
        if !local.is_empty() || !handed_over.is_empty() {
            sending.push(
                async move {
                    let (_turn, mut results) = (turn, Vec::new());
                    if !local.is_empty() {
                        results = self.deliver_locally(job, Arc::clone(&body), local).await;
                    }
                    if !handed_over.is_empty() {
                        results.extend(self.hand_over(job, body, handed_over).boxed().await);
                    }
                    results
                }
                .boxed(),
            );
        }
        sending
    }

    /// Keeps final results in the log while the attempt goes on; `waiting` are the others known, for operators to see. False
    /// when the log refuses it.
    async fn note(&self, job: &Job, results: Vec<RecipientResult>, waiting: Vec<RecipientResult>) -> bool {
        self.record_arrivals(job, &results).await;
        let now = self.clock.now();
        let mut plan = plan(job.message, (&job.row, job.by), results, now, &self.retry.get());
        let notices = self.compose(job, &mut plan, now).await;
        let deferred = waiting.iter().filter(|result| result.verdict.is_deferred());
        plan.attempts.extend(deferred.map(attempt));
        let command = Command::Queue(QueueCommand::Note {
            message: job.message,
            holder: self.cluster.node(),
            attempts: plan.attempts,
            notices,
        });
        let operation = ids::operation(now);
        loop {
            // I8: an unknown outcome is asked for again under the same id, until the claim ends.
            match self.keep_results(job, operation, command.clone()).await {
                Ok(Applied::Done) => return true,
                Ok(other) => {
                    tracing::warn!(id = %job.message, ?other, "interim delivery results were not recorded");
                    return false;
                }
                Err(ProposeError::Unknown | ProposeError::Unavailable | ProposeError::NotLeader { .. }) => {
                    tracing::warn!(id = %job.message, "failed to store delivery results, will retry");
                    // A node that is shutting down says so at once.
                    sleep(QUEUE_TROUBLE_WAIT).await;
                }
                Err(error) => {
                    tracing::error!(id = %job.message, %error, "failed to store delivery results");
                    return false;
                }
            }
        }
    }

    /// As [`Self::keep`]. A JMAP submission gets the results first, because the last of them removes the queue's row.
    async fn keep_results(&self, job: &Job, operation: OperationId, command: Command) -> Result<Applied, ProposeError> {
        let results = job.submission.and_then(|account| match &command {
            Command::Queue(QueueCommand::Report { attempts, .. } | QueueCommand::Note { attempts, .. }) => {
                SubmissionResults::new(job.shard, account, (job.message, &job.row), attempts)
            }
            _ => None,
        });
        let Some(results) = results else { return self.keep(job.shard, operation, command).await };
        let is_stored = results.store(&self.cluster, self.clock.now()).await;
        let kept = self.keep(job.shard, operation, command).await;
        // While the row lasts, clients read it too, and must hear that it has changed.
        if !is_stored || !results.is_complete {
            results.store(&self.cluster, self.clock.now()).await;
        }
        kept
    }

    /// Replicates results. A full disk is waited for as well: what was delivered would be sent again.
    pub(super) async fn keep(
        &self,
        shard: GroupId,
        operation: OperationId,
        command: Command,
    ) -> Result<Applied, ProposeError> {
        let deadline = Instant::now() + REPORT_PATIENCE;
        loop {
            let left = deadline.saturating_duration_since(Instant::now());
            match propose_through(&self.cluster, shard, operation, command.clone(), left).await {
                Err(ProposeError::DiskFull) if !left.is_zero() => sleep(DISK_FULL_WAIT).await,
                kept => return kept,
            }
        }
    }

    async fn report(&self, job: &Job, results: Vec<RecipientResult>, ending: Ending) {
        self.record_arrivals(job, &results).await;
        let now = self.clock.now();
        let mut plan = plan(job.message, (&job.row, job.by), results, now, &self.retry.get());
        let notices = self.compose(job, &mut plan, now).await;
        // After a cut the rest was not tried to its end: the shard's next leader goes on with it.
        let next_attempt_at = if ending == Ending::Cut { now } else { plan.next_attempt_at };
        let command = QueueCommand::Report {
            message: job.message,
            holder: self.cluster.node(),
            attempts: plan.attempts,
            next_attempt_at,
            delay_told: plan.delay_told,
            notices,
        };
        let operation = ids::operation(now);
        match self.keep_results(job, operation, Command::Queue(command)).await {
            // An operator may have removed it meanwhile.
            Ok(Applied::Done | Applied::Refused(Refusal::NotFound)) => {}
            other => tracing::warn!(id = %job.message, ?other, "delivery attempt result was not recorded"),
        }
    }
}
