//! Metrics of the spam filter.

use super::exposition::Exposition;
use mail_core::metrics::SpamCounters;

pub(super) fn write(out: &mut Exposition, counted: &SpamCounters) {
    let mut verdicts = out.counters("mailnode_spam_verdicts_total", "Verdicts, one for each message and account.");
    verdicts.sample(&[("verdict", "spam")], counted.judged_spam.get());
    verdicts.sample(&[("verdict", "ham")], counted.judged_ham.get());
    let mut reasons = out.counters("mailnode_spam_reasons_total", "Reasons in verdicts.");
    for (reason, count) in counted.reasons.get() {
        reasons.sample(&[("reason", reason)], count);
    }
    let mut samples = out.counters("mailnode_spam_samples_total", "Samples learned through this node.");
    for ((label, origin), count) in counted.samples.get() {
        samples.sample(&[("label", label), ("origin", origin)], count);
    }
    let mut corrections = out.counters("mailnode_spam_corrections_total", "Messages that users marked, by new label.");
    corrections.sample(&[("label", "spam")], counted.corrected_to_spam.get());
    corrections.sample(&[("label", "ham")], counted.corrected_to_ham.get());
    out.counter("mailnode_spam_holds_total", "Times that an account was put on hold.", counted.holds.get());
    out.counter("mailnode_spam_expired_total", "Messages removed from Junk for their age.", counted.expired.get());
    out.counter("mailnode_spam_failures_total", "Messages that the filter failed to judge.", counted.failures.get());
}
