//! The checks of a complete message: its sender, its junk score, content filters.

use super::authentication::refusal;
use super::session::{InboundSession, not_stored};
use super::spool::Spool;
use super::{ContentFilter, Findings};
use crate::TRACE;
use crate::metrics::Refusal;
use crate::optional::Step;
use protocols::authentication::Policy;
use protocols::smtp::{EnhancedCode, Reply};

impl<F: ContentFilter> InboundSession<F> {
    /// What content filters say of the whole message, unless its author's domain asks to refuse it.
    ///
    /// # Errors
    /// The reply with which it is refused.
    pub(super) async fn judge(&mut self, spool: &mut Spool) -> Result<Findings, Reply> {
        self.authenticate(spool).await?;
        let quarantine = self.weigh(spool).await?;
        let filtered = self.services.metrics.count(Refusal::Filter, self.filter.end().await);
        let mut findings =
            filtered.inspect_err(|_| tracing::debug!(target: TRACE, id = %spool.id(), "stopped by a milter"))?;
        if findings.is_junk {
            spool.deliver_to_junk("a milter marked it as spam");
        }
        findings.quarantine = findings.quarantine.or(quarantine);
        Ok(findings)
    }

    /// Finds out whether a message of another host comes from where it says.
    ///
    /// # Errors
    /// The reply when its author's domain asks to refuse it.
    async fn authenticate(&self, spool: &mut Spool) -> Result<(), Reply> {
        let (id, by) = (spool.id(), &self.services.authenticator);
        let judged = spool.judge(by, self.services.clock.now()).await.map_err(|error| not_stored(&error))?;
        let Some(results) = judged else { return Ok(()) };
        let (session, spf, dmarc) = (self.id, results.spf.outcome.name(), results.dmarc.outcome.name());
        let dkim: Vec<&str> = results.dkim.iter().map(|signature| signature.verdict.word.name()).collect();
        let (author, policy) = (&results.dmarc.domain, by.policy(results));
        let voucher = results.voucher();
        tracing::info!(%id, %session, spf, dkim = dkim.join(" "), dmarc, author, voucher, ?policy, "sender checked");
        self.services.counts.iter().for_each(|counts| counts.add_message(self.peer, results, policy));
        if policy != Policy::Reject {
            return Ok(());
        }
        self.services.metrics.count(Refusal::Dmarc, Err(refusal(results)))
    }

    /// Scores a message of another host, where that is configured. Returns the reason to quarantine it, if any.
    ///
    /// # Errors
    /// The reply when it has too many points.
    async fn weigh(&mut self, spool: &mut Spool) -> Result<Option<String>, Reply> {
        let (Some(thresholds), Some(host)) = (self.services.screening.thresholds, &mut self.host) else {
            return Ok(None);
        };
        let score = Step::Score.run_async(spool.id(), host.score(spool.results())).await;
        let Some(score) = score.flatten() else { return Ok(None) };
        let (id, points) = (spool.id(), score.points());
        tracing::info!(%id, session = %self.id, points, junk_from = thresholds.junk, "message scored");
        if thresholds.reject.is_some_and(|from| points >= from) {
            let reply = Reply::new(550, EnhancedCode::new(5, 7, 1), format!("Rejected with {}", score.summary()));
            return self.services.metrics.count(Refusal::Score, Err(reply));
        }
        spool.add_score(score.field(thresholds.junk));
        if thresholds.quarantine.is_some_and(|from| points >= from) {
            // What an operator releases is no junk.
            return Ok(Some(score.summary()));
        }
        if points >= thresholds.junk {
            spool.deliver_to_junk(&format!("of its {}", score.summary()));
        }
        Ok(None)
    }
}
