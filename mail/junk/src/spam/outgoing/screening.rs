//! Judges and counts a user's message in the queue, where mail from every protocol passes at the time of sending.
//! When that fails, the message is sent (I16).

use super::hold::HoldRow;
use super::tally::{Tallies, Tally};
use crate::limits::spam::outgoing::MARGIN_TENTHS;
use crate::spam::Holds;
use crate::spam::address_hash;
use cluster::BodyReader;
use cluster::runtime::blocking;
use mail_core::dkim::Source;
use mail_core::hold_reason::was_held_with_account;
use mail_core::optional::Step;
use model::queue::HELD;
use model::queue::row::QueueRow;
use model::{AccountId, MessageId};
use spam::{Cause, Excerpt, Features, Points, Verdict};
use std::io;
use std::sync::Arc;

type Failure = Box<dyn std::error::Error + Send + Sync>;

impl Holds {
    /// The counts that nodes exchange.
    pub fn tallies(&self) -> &Tallies {
        &self.counts
    }

    fn holds_outgoing(&self) -> bool {
        self.node.is_on() && self.node.settings.current().spam_hold_outgoing
    }

    /// Whether a message to other servers must be put on hold. Only its first attempt awaits `body`, and counts.
    pub async fn screen_outgoing(
        &self,
        account: AccountId,
        message: MessageId,
        queued: &QueueRow,
        body: impl Future<Output = io::Result<Arc<BodyReader>>>,
    ) -> bool {
        let is_released = was_held_with_account(queued) && queued.next_attempt_at != HELD;
        if is_released || !self.holds_outgoing() {
            return false;
        }
        let screening = async {
            let row = self.hold_row(account)?;
            if row.hold.is_none() && queued.attempts == 0 {
                let is_spam = self.is_outgoing_spam(message, body.await?).await?;
                let recipients = u32::try_from(queued.recipients.len()).unwrap_or(u32::MAX);
                self.count_outgoing(account, &row, Tally::of_message(recipients, is_spam)).await;
            }
            self.hold_if_due(account).await
        };
        screening.await.inspect_err(|error| Step::Score.report_failure(message, error)).unwrap_or(false)
    }

    /// Counts the recipients that other servers accepted and rejected in one attempt. `bounced` has positions.
    pub async fn count_results(
        &self,
        account: AccountId,
        message: MessageId,
        queued: &QueueRow,
        (relayed, bounced): (u32, &[usize]),
    ) {
        if (relayed == 0 && bounced.is_empty()) || !self.holds_outgoing() {
            return;
        }
        let counting = async {
            let row = self.hold_row(account)?;
            // Otherwise the mail that a release sends could hold its account again.
            if queued.attempts == 0 || queued.accepted_at > row.released_at {
                let addresses =
                    bounced.iter().filter_map(|at| queued.recipients.get(*at)).map(|to| address_hash(&to.address));
                let bounced =
                    self.counts.count_new_bounces((account, row.released_at), addresses, self.node.clock.now());
                self.count_outgoing(account, &row, Tally::of_results(relayed, bounced)).await;
            }
            self.hold_if_due(account).await
        };
        if let Err(error) = counting.await {
            Step::Score.report_failure(message, error);
        }
    }

    /// By the shared weights alone: an intruder could train those of the account.
    async fn is_outgoing_spam(&self, message: MessageId, body: Arc<BodyReader>) -> Result<bool, Failure> {
        let (model, threshold) =
            (self.samples.trained_model().await, Points(self.node.threshold().0.saturating_add(MARGIN_TENTHS)));
        let judging = blocking(move || {
            let excerpt = Excerpt::read(&mut Source(&body))?;
            let mut reasons = spam::rules::of_message(&excerpt);
            let learned = model.reasons(None, &Features::of(&excerpt), spam::prior::points(&excerpt));
            // The prior can lift the model's cap, but adds no points of its own.
            reasons.extend(learned.into_iter().filter(|reason| reason.cause == Cause::Model));
            io::Result::Ok(Verdict::of(reasons, threshold))
        });
        let verdict = judging.await??;
        if verdict.is_spam {
            tracing::info!(id = %message, reasons = verdict.summary(), "outgoing message counted as spam");
        }
        Ok(verdict.is_spam)
    }

    async fn count_outgoing(&self, account: AccountId, row: &HoldRow, tally: Tally) {
        self.counts.add((account, row.released_at), &tally, self.node.clock.now());
        // Other counts wait for the node's periodic broadcast.
        if tally.is_suspect()
            && let Some(news) = self.counts.take_news()
        {
            self.node.cluster.notify_members(news.into()).await;
        }
    }

    /// Whether the account is held afterwards.
    async fn hold_if_due(&self, account: AccountId) -> Result<bool, Failure> {
        let mut row = self.hold_row(account)?;
        if row.hold.is_some() {
            return Ok(true);
        }
        let Some(hold) = self.counts.hold((account, row.released_at), self.node.clock.now()) else { return Ok(false) };
        // A removed account gets no row, but the rest of its spam is not sent either.
        let Some(owner) = self.node.directory.account_by_id(account)? else { return Ok(true) };
        row.hold = Some(hold);
        if !self.store_hold_row(account, row).await? {
            return Ok(self.hold_row(account)?.hold.is_some());
        }
        self.node.metrics.spam.holds.increment();
        let (cause, count, total) = (hold.cause.name(), hold.count, hold.total);
        tracing::warn!(account = owner.address, cause, count, total, "holding an account's outgoing mail");
        Ok(true)
    }
}
