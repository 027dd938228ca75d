//! The spam filter's part in delivery, direct or queued: each account's verdict, metrics and trace.

use super::top::Top;
use super::{Delivery, listed};
use crate::limits::spam::evidence::CONCURRENT_VERDICTS_MAX;
use crate::recipients::LocalTarget;
use crate::scripts::Arrival;
use cluster::runtime::blocking;
use futures::{FutureExt as _, StreamExt as _, stream};
use mail_core::TRACE;
use mail_core::trace::TraceEvent;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::judge::{Assessment, Content};
use mail_junk::spam::sender::Sender;
use mail_mailbox::mailbox::source::MessageSource;
use model::MessageId;
use model::reply::Delivered;
use protocols::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols::mime::read_range;
use spam::{Reason, Verdict};
use std::collections::BTreeMap;
use std::sync::Arc;

impl Delivery {
    /// Gives each target its verdict, if the message was judged on reception.
    pub(super) async fn judge(&self, arrival: &Arrival, top: &Top, targets: &mut [LocalTarget]) {
        let (Some(filter), Some((recorded, _))) = (self.spam(), &top.verdict) else { return };
        // Only the filter records decisive reasons. They hold if it was switched off while the message was queued.
        if !filter.is_on() && !recorded.is_certain() {
            return;
        }
        if top.is_addressed {
            return targets.iter_mut().for_each(|target| target.verdict = Some(recorded.clone()));
        }
        let content = self.content(filter, arrival).await;
        let assessment = Assessment { id: arrival.id, content, reasons: recorded.shared_reasons() };
        let asked: Vec<_> =
            targets.iter().map(|target| filter.verdict(&assessment, Some(target.account)).boxed()).collect();
        let verdicts = stream::iter(asked).buffered(CONCURRENT_VERDICTS_MAX).collect::<Vec<_>>().boxed().await;
        targets.iter_mut().zip(verdicts).for_each(|(target, verdict)| target.verdict = Some(verdict));
    }

    /// Reads the message, unless its session on this node has. `None` when it cannot be parsed.
    async fn content(&self, filter: &SpamFilter, arrival: &Arrival) -> Option<Arc<Content>> {
        if let Some(content) = filter.shared_content(arrival.id) {
            return Some(content);
        }
        let (id, parser, bodies, body) = (arrival.id, filter.clone(), self.cluster.bodies(), arrival.body.clone());
        let read = blocking(move || {
            let source = MessageSource::of(&bodies, &body);
            let parsed = parser.parse(id, &mut &source)?;
            let header = read_range(&mut &source, 0..body.size, HEADER_SECTION_BYTES_MAX).unwrap_or_default();
            let sender = Sender::of_stored(&parsed.excerpt, &header);
            Some(Arc::new((parsed, sender)))
        });
        read.await.ok().flatten()
    }

    /// Counts and traces the verdicts of the targets that got the message. `outcome` is in their order.
    pub(super) fn record_verdicts(&self, id: MessageId, targets: &[&LocalTarget], outcome: &[Delivered]) {
        let counters = &self.metrics.spam;
        let mut alike: BTreeMap<String, (&Verdict, Vec<&str>)> = BTreeMap::new();
        for (target, delivered) in targets.iter().zip(outcome) {
            let (Some(verdict), Delivered::In { .. }) = (&target.verdict, delivered) else { continue };
            let judged = if verdict.is_spam { &counters.judged_spam } else { &counters.judged_ham };
            judged.increment();
            verdict.reasons.iter().for_each(|reason| counters.reasons.increment(reason.cause.kind()));
            alike.entry(verdict.summary()).or_insert((verdict, Vec::new())).1.push(&target.address);
        }
        for (Verdict { is_spam, score, threshold, reasons }, addresses) in alike.into_values() {
            let (to, verdict) = (listed(addresses.iter()), if *is_spam { "spam" } else { "not spam" });
            let explained = |reason: &Reason| format!("{} ({reason})", reason.sentence().trim_end_matches('.'));
            let reasons = reasons.iter().map(explained).collect::<Vec<_>>().join(". ");
            tracing::debug!(target: TRACE, %id, to, verdict, %score, %threshold, reasons, "{}", TraceEvent::Judged);
        }
    }
}
