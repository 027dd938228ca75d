//! Records for `mailnode trace` in which folder each copy of a message was filed, why, and with which verdict.

use crate::delivery::listed;
use crate::recipients::LocalTarget;
use crate::scripts::{Copy, is_spam};
use mail_core::TRACE;
use mail_core::metrics::Metrics;
use mail_core::trace::TraceEvent;
use model::mailbox::name::INBOX;
use model::reply::Delivered;
use model::{GroupId, MessageId};
use spam::{Reason, Verdict};
use std::collections::BTreeMap;

/// `stored` has the copies for each recipient, before they were merged.
pub fn trace<'a>((shard, id): (GroupId, MessageId), stored: impl Iterator<Item = (&'a LocalTarget, &'a [Copy])>) {
    let mut filed: BTreeMap<(&str, Option<String>), Vec<&str>> = BTreeMap::new();
    for (target, copies) in stored {
        for copy in copies {
            filed.entry(explained(target, copy)).or_default().push(&target.address);
        }
    }
    for ((folder, reason), mut addresses) in filed {
        addresses.dedup();
        let (shard, to) = (shard.0, listed(addresses.iter()));
        tracing::debug!(target: TRACE, %id, shard, to, folder, reason, "{}", TraceEvent::Filed);
    }
}

/// The folder that has the copy, and the reason unless it is the default.
fn explained<'a>(target: &LocalTarget, copy: &'a Copy) -> (&'a str, Option<String>) {
    let wanted = &copy.folder;
    if wanted.eq_ignore_ascii_case(INBOX) {
        return (INBOX, None);
    }
    let cause = if target.folder.as_ref() != Some(wanted) {
        "a Sieve script filed it".to_owned()
    } else if is_spam(target) || target.is_junk {
        "it was classified as junk".to_owned()
    } else {
        format!("it was addressed to {}", target.recipient)
    };
    if copy.is_missing {
        (INBOX, Some(format!("{cause} but the folder {wanted} does not exist")))
    } else {
        (wanted, Some(cause))
    }
}

/// Counts and traces the verdicts of the targets that got the message. `outcome` is in their order.
pub fn record_verdicts(metrics: &Metrics, id: MessageId, targets: &[&LocalTarget], outcome: &[Delivered]) {
    let counters = &metrics.spam;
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
