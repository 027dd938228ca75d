//! The checks of a complete message: its sender, its junk score, content filters. Each gives reasons for one verdict.

use super::authentication::refusal;
use super::junk::{self, Judged};
use super::score::Score;
use super::session::{InboundSession, not_stored};
use super::spool::Spool;
use super::{ContentFilter, Findings};
use mail_core::TRACE;
use mail_core::ip::is_public;
use mail_core::metrics::Refusal;
use mail_core::optional::Step;
use mail_core::trace::TraceEvent;
use protocols_auth::authentication::Policy;
use protocols_smtp::Reply;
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
        let held = self.relayed.as_ref().map_or(Ok(None), |relayed| relayed.reason_to_hold(spool.results()))?;
        let (scored, quarantine) = self.weigh(spool).await?.unzip();
        let quarantine = quarantine.flatten().or(held);
        let filtered = Box::pin(self.pass_filters(spool)).await;
        let filtered = self.services.metrics.count(Refusal::Filter, filtered);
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

    /// Shows the message to the content filters, and applies what they change in its body and envelope.
    async fn pass_filters(&mut self, spool: &mut Spool) -> Result<Findings, Reply> {
        let Some(content) = spool.content() else { return Ok(Findings::default()) };
        let mut findings = self.filter.end(content).await?;
        if !findings.is_discarded && !findings.envelope.is_empty() {
            spool.readdress(&self.services, self.peer, &mut findings).await?;
        }
        findings.trace_changes(spool.id());
        Ok(findings)
    }

    /// Finds out whether a message of another host comes from where it says. Returns the DMARC policy that applies.
    ///
    /// # Errors
    /// The reply when its author's domain asks to refuse it.
    async fn authenticate(&self, spool: &mut Spool) -> Result<Policy, Reply> {
        let (id, by) = (spool.id(), &self.services.authenticator);
        let judged = spool.judge(by, self.services.clock.now()).await.map_err(|error| not_stored(&error))?;
        let (session, source) = (self.id, judged.and_then(|results| Some(results.client.as_ref()?.address)));
        let hop = self.relayed.as_ref().map(|_| source.map_or_else(|| "unknown".to_owned(), |host| host.to_string()));
        let Some(results) = judged else {
            if let Some(hop) = hop {
                tracing::info!(%id, %session, hop, "{}", TraceEvent::SenderChecked);
            }
            return Ok(Policy::None);
        };
        let (spf, dmarc) = (source.map(|_| results.spf.outcome.name()), results.dmarc.outcome.name());
        let dkim: Vec<&str> = results.dkim.iter().map(|signature| signature.verdict.word.name()).collect();
        let policy = match by.policy(results) {
            // The gateway would bounce it to the forged sender.
            Policy::Reject if self.relayed.is_some() => Policy::Quarantine,
            policy => policy,
        };
        let (author, voucher) = (&results.dmarc.domain, results.voucher());
        tracing::info!(
            %id, %session, spf, dkim = dkim.join(" "), dmarc, author, voucher, hop, ?policy,
            "{}", TraceEvent::SenderChecked
        );
        if let (Some(counts), Some(source)) = (&self.services.counts, source.filter(|host| is_public(*host))) {
            counts.add_message(source, results, policy);
        }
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
        let score = Step::Score.run_async(spool.id(), self.score(spool)).await;
        let Some(score) = score.flatten() else { return Ok(None) };
        let thresholds = self.services.screening.thresholds.unwrap_or_default();
        let score = score.verdict(thresholds.junk);
        let (id, points) = (spool.id(), score.score.0.max(0).unsigned_abs() / 10);
        tracing::info!(%id, session = %self.id, points, junk_from = thresholds.junk, "{}", TraceEvent::Scored);
        if self.relayed.is_none() && thresholds.reject.is_some_and(|from| points >= from) {
            let reply = Reply::forbidden(format!("Rejected with {}", score.summary()));
            return self.services.metrics.count(Refusal::Score, Err(reply));
        }
        if !score.reasons.is_empty() {
            spool.add_score(score.field());
        }
        let quarantine = thresholds.quarantine.filter(|from| points >= *from).map(|_| score.summary());
        Ok(Some((score, quarantine)))
    }

    /// The points for the host that connects, or for the one before a gateway. `None` when there is none to score.
    async fn score(&mut self, spool: &mut Spool) -> Option<Score> {
        let screening = &self.services.screening;
        let mut score = match &self.relayed {
            Some(relayed) => {
                let (client, to) = (spool.results()?.client.as_ref()?, &spool.envelope().recipients);
                Box::pin(screening.score_relayed(client, &relayed.facts, to)).await?
            }
            None => self.host.as_mut().filter(|_| screening.thresholds.is_some())?.score().await?,
        };
        if let Some(results) = spool.results() {
            score.add_results(results, self.services.authenticator.enforces);
        }
        Some(score)
    }
}
