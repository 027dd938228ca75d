//! The checks of a complete message: its sender, its junk score, content filters. Each gives reasons for one verdict.

use super::authentication::refusal;
use super::junk::{self, Judged};
use super::session::{InboundSession, not_stored};
use super::spool::Spool;
use super::{ContentFilter, Findings};
use crate::TRACE;
use crate::metrics::Refusal;
use crate::optional::Step;
use crate::trace::TraceEvent;
use protocols::authentication::Policy;
use protocols::smtp::{EnhancedCode, Reply};
use spam::Verdict;
use spam::reason::{Cause, Reason};

/// In tenths of a point. Like every rule, it stays below the default threshold.
const TRAP_POINTS: i32 = 40;

impl<F: ContentFilter> InboundSession<F> {
    /// What content filters say of the whole message, and its verdict.
    ///
    /// # Errors
    /// The reply with which it is refused.
    pub(super) async fn judge(&mut self, spool: &mut Spool) -> Result<(Findings, Judged), Reply> {
        let policy = self.authenticate(spool).await?;
        let (scored, quarantine) = self.weigh(spool).await?.unzip();
        let quarantine = quarantine.flatten();
        let filtered = self.services.metrics.count(Refusal::Filter, self.filter.end().await);
        let mut findings =
            filtered.inspect_err(|_| tracing::debug!(target: TRACE, id = %spool.id(), "stopped by a milter"))?;
        if findings.is_discarded {
            return Ok((findings, Judged::default()));
        }
        let threshold = scored.as_ref().map(|scored| scored.threshold);
        let mut reasons = scored.map(|scored| scored.reasons).unwrap_or_default();
        reasons.extend((policy == Policy::Quarantine).then(|| Reason::decisive(Cause::DmarcQuarantine)));
        reasons.extend(findings.is_junk.then(|| Reason::decisive(Cause::Milter)));
        // It reaches a mailbox only if an operator releases it, and is no junk then.
        reasons.extend(quarantine.is_some().then(|| Reason::decisive(Cause::Released)));
        reasons.extend((!self.traps.is_empty()).then(|| Reason::new(Cause::Trap, TRAP_POINTS)));
        findings.quarantine = findings.quarantine.or(quarantine);
        let Some(filter) = self.services.delivery.spam().filter(|_| spool.is_filtered) else {
            return Ok((findings, junk::judge_unfiltered(spool, reasons, threshold)));
        };
        // Boxed, so that idle sessions do not hold its memory.
        let judged = Box::pin(junk::judge(&self.services, filter, spool, reasons)).await;
        Ok((findings, judged.map_err(|error| not_stored(&error))?))
    }

    /// Finds out whether a message of another host comes from where it says. Returns the DMARC policy that applies.
    ///
    /// # Errors
    /// The reply when its author's domain asks to refuse it.
    async fn authenticate(&self, spool: &mut Spool) -> Result<Policy, Reply> {
        let (id, by) = (spool.id(), &self.services.authenticator);
        let judged = spool.judge(by, self.services.clock.now()).await.map_err(|error| not_stored(&error))?;
        let Some(results) = judged else { return Ok(Policy::None) };
        let (session, spf, dmarc) = (self.id, results.spf.outcome.name(), results.dmarc.outcome.name());
        let dkim: Vec<&str> = results.dkim.iter().map(|signature| signature.verdict.word.name()).collect();
        let (author, policy) = (&results.dmarc.domain, by.policy(results));
        let voucher = results.voucher();
        tracing::info!(
            %id, %session, spf, dkim = dkim.join(" "), dmarc, author, voucher, ?policy, "{}", TraceEvent::SenderChecked
        );
        self.services.counts.iter().for_each(|counts| counts.add_message(self.peer, results, policy));
        if policy != Policy::Reject {
            return Ok(policy);
        }
        self.services.metrics.count(Refusal::Dmarc, Err(refusal(results)))
    }

    /// Scores a message of another host, where that is configured. Also returns the reason to quarantine it, if any.
    ///
    /// # Errors
    /// The reply when it has too many points.
    async fn weigh(&mut self, spool: &mut Spool) -> Result<Option<(Verdict, Option<String>)>, Reply> {
        let (Some(thresholds), Some(host)) = (self.services.screening.thresholds, &mut self.host) else {
            return Ok(None);
        };
        let score = Step::Score.run_async(spool.id(), host.score(spool.results())).await;
        let Some(score) = score.flatten() else { return Ok(None) };
        let score = score.verdict(thresholds.junk);
        let (id, points) = (spool.id(), score.score.0.unsigned_abs() / 10);
        tracing::info!(%id, session = %self.id, points, junk_from = thresholds.junk, "{}", TraceEvent::Scored);
        if thresholds.reject.is_some_and(|from| points >= from) {
            let reply = Reply::new(550, EnhancedCode::new(5, 7, 1), format!("Rejected with {}", score.summary()));
            return self.services.metrics.count(Refusal::Score, Err(reply));
        }
        if !score.reasons.is_empty() {
            spool.add_score(score.field());
        }
        let quarantine = thresholds.quarantine.filter(|from| points >= *from).map(|_| score.summary());
        Ok(Some((score, quarantine)))
    }
}
