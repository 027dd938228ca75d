//! The spam filter's part in delivery, direct or queued: each account's verdict.

use crate::delivery::commit::head;
use crate::delivery::plan::Top;
use crate::limits::spam::evidence::CONCURRENT_VERDICTS_MAX;
use crate::recipients::LocalTarget;
use crate::scripts::Arrival;
use cluster::runtime::blocking;
use futures::{FutureExt as _, StreamExt as _, stream};
use mail_junk::spam::SpamFilter;
use mail_junk::spam::judge::{Assessment, Content};
use mail_junk::spam::sender::Sender;
use mail_mailbox::mailbox::source::MessageSource;
use protocols::limits::mime::HEADER_SECTION_BYTES_MAX;
use std::sync::Arc;

/// Gives each target its verdict, if the message was judged on reception.
pub async fn judge(filter: &SpamFilter, arrival: &Arrival, top: &Top, targets: &mut [LocalTarget]) {
    let Some((recorded, _)) = &top.verdict else { return };
    // Only the filter records decisive reasons. They hold if it was switched off while the message was queued.
    if !filter.is_on() && !recorded.is_certain() {
        return;
    }
    if top.is_addressed {
        return targets.iter_mut().for_each(|target| target.verdict = Some(recorded.clone()));
    }
    let content = content(filter, arrival).await;
    let assessment = Assessment { id: arrival.id, content, reasons: recorded.shared_reasons() };
    let asked: Vec<_> =
        targets.iter().map(|target| filter.verdict(&assessment, Some(target.account)).boxed()).collect();
    let verdicts = stream::iter(asked).buffered(CONCURRENT_VERDICTS_MAX).collect::<Vec<_>>().boxed().await;
    targets.iter_mut().zip(verdicts).for_each(|(target, verdict)| target.verdict = Some(verdict));
}

/// Reads the message, unless its session on this node has. `None` when it cannot be parsed.
async fn content(filter: &SpamFilter, arrival: &Arrival) -> Option<Arc<Content>> {
    if let Some(content) = filter.shared_content(arrival.id) {
        return Some(content);
    }
    let (id, parser, bodies, body) = (arrival.id, filter.clone(), filter.cluster.bodies(), arrival.body.clone());
    let read = blocking(move || {
        let source = MessageSource::of(&bodies, &body);
        let parsed = parser.parse(id, &mut &source)?;
        let header = head(&source, HEADER_SECTION_BYTES_MAX).unwrap_or_default();
        let sender = Sender::of_stored(&parsed.excerpt, &header);
        Some(Arc::new((parsed, sender)))
    });
    read.await.ok().flatten()
}
