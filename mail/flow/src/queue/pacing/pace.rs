//! How fast one destination gets mail from this node: its share of the limits, and less while the destination complains. Pure: time
//! comes as an argument.
//!
//! The feedback is that of Postfix (`default_destination_concurrency_failed_cohort_limit` and its relatives), simplified: a complaint
//! halves the deliveries at a time, and each full round of successes gives one back.

use super::shares::Share;
use crate::limits::queue::{COMPLAINT_REMEMBERED, COMPLAINTS_COUNT_ONCE};
use crate::queue::result::RecipientResult;
use cluster::runtime::Instant;
use protocols_smtp::EnhancedCode;

/// What is known of a destination between its deliveries.
#[derive(Default)]
pub struct Pace {
    /// No delivery begins before this.
    next: Option<Instant>,
    lowered: Option<Lowered>,
}

/// After a complaint.
struct Lowered {
    /// Deliveries at a time, at least 1.
    deliveries: usize,
    /// Successes since this number changed.
    successes: usize,
    /// When the last complaint counted.
    at: Instant,
}

/// What the results of a delivery say about the pace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feedback {
    /// The destination takes mail.
    Taken,
    /// It wants fewer connections or messages.
    TooFast,
    /// Neither.
    Nothing,
}

impl Feedback {
    /// Reads it from what hosts said: 421, or a temporary refusal for reasons of policy (RFC 3463 X.7), is how they limit rates.
    /// Microsoft 365 says 432, and Amazon SES 454.
    pub fn of(results: &[RecipientResult]) -> Feedback {
        let replies = || results.iter().filter(|result| result.host.is_some()).map(|result| &result.reply);
        let is_policy = |code| matches!(code, Some(EnhancedCode { class: 4, subject: 7, .. }));
        if replies()
            .any(|reply| matches!(reply.code(), 421 | 432 | 454) || (reply.code() < 500 && is_policy(reply.enhanced())))
        {
            return Feedback::TooFast;
        }
        if replies().any(|reply| reply.code() < 300) { Feedback::Taken } else { Feedback::Nothing }
    }
}

impl Pace {
    /// How many deliveries may run at a time.
    pub fn deliveries(&self, share: Share, now: Instant) -> usize {
        let lowered = self.lowered.as_ref().filter(|lowered| now < lowered.at + COMPLAINT_REMEMBERED);
        lowered.map_or(share.deliveries, |lowered| lowered.deliveries.min(share.deliveries))
    }

    /// Until when no delivery may begin, if that is not over.
    pub fn wait(&self, now: Instant) -> Option<Instant> {
        self.next.filter(|next| *next > now)
    }

    /// A delivery begins.
    pub fn begin(&mut self, share: Share, now: Instant) {
        self.next = (!share.interval.is_zero()).then(|| now + share.interval);
    }

    /// A delivery ended so.
    pub fn hear(&mut self, feedback: Feedback, share: Share, now: Instant) {
        let deliveries = self.deliveries(share, now);
        match (feedback, &mut self.lowered) {
            // What was under way when it first complained says the same.
            (Feedback::TooFast, Some(lowered)) if now < lowered.at + COMPLAINTS_COUNT_ONCE => {}
            (Feedback::TooFast, lowered) => {
                *lowered = Some(Lowered { deliveries: (deliveries / 2).max(1), successes: 0, at: now });
            }
            (Feedback::Taken, Some(lowered)) => {
                lowered.successes += 1;
                if lowered.successes >= lowered.deliveries {
                    (lowered.deliveries, lowered.successes) = (lowered.deliveries + 1, 0);
                }
                if lowered.deliveries >= share.deliveries {
                    self.lowered = None;
                }
            }
            (Feedback::Taken, None) | (Feedback::Nothing, _) => {}
        }
    }

    /// Whether it may be forgotten.
    pub fn is_default(&self, now: Instant) -> bool {
        let is_lowered = self.lowered.as_ref().is_some_and(|lowered| now < lowered.at + COMPLAINT_REMEMBERED);
        self.wait(now).is_none() && !is_lowered
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::queue::result::Verdict;
    use protocols_smtp::Reply;
    use std::time::Duration;

    const SHARE: Share = Share { deliveries: 8, interval: Duration::ZERO };

    #[test]
    fn a_complaint_halves_the_deliveries_and_successes_bring_them_back() {
        let (mut pace, mut now) = (Pace::default(), Instant::now());
        for expected in [4, 2, 1, 1] {
            // All that were under way complain.
            (0..8).for_each(|_| pace.hear(Feedback::TooFast, SHARE, now));
            assert_eq!(pace.deliveries(SHARE, now), expected);
            now += COMPLAINTS_COUNT_ONCE;
        }
        pace.hear(Feedback::Taken, SHARE, now);
        assert_eq!(pace.deliveries(SHARE, now), 2);
        (0..2 + 3 + 4 + 5 + 6 + 7).for_each(|_| pace.hear(Feedback::Taken, SHARE, now));
        assert!(pace.deliveries(SHARE, now) == 8 && pace.is_default(now));
        pace.hear(Feedback::TooFast, SHARE, now);
        assert!(!pace.is_default(now));
        now += COMPLAINT_REMEMBERED;
        assert!(pace.deliveries(SHARE, now) == 8 && pace.is_default(now));
    }

    #[test]
    fn a_rate_sets_the_beginnings_apart() {
        let (mut pace, now) = (Pace::default(), Instant::now());
        pace.begin(SHARE, now);
        assert!(pace.wait(now).is_none() && pace.is_default(now));
        let interval = Duration::from_secs(3);
        pace.begin(Share { interval, ..SHARE }, now);
        assert_eq!(pace.wait(now), Some(now + interval));
        assert!(pace.wait(now + interval).is_none() && !pace.is_default(now) && pace.is_default(now + interval));
    }

    #[test]
    fn only_limits_of_the_host_are_complaints() {
        let said = |host: Option<&str>, reply| {
            let (host, verdict) = (host.map(str::to_owned), Verdict::Later);
            Feedback::of(&[RecipientResult { recipient: 0, verdict, reply, host, protection: None, expired: false }])
        };
        let policy = |class| EnhancedCode::new(class, 7, 28);
        assert_eq!(said(Some("mx"), Reply::plain(421, "too many connections")), Feedback::TooFast);
        assert_eq!(said(Some("mx"), Reply::new(450, policy(4), "rate limited")), Feedback::TooFast);
        assert_eq!(said(None, Reply::new(451, policy(4), "said by this node")), Feedback::Nothing);
        assert_eq!(said(Some("mx"), Reply::new(550, policy(5), "spam")), Feedback::Nothing);
        assert_eq!(said(Some("mx"), Reply::plain(452, "mailbox full")), Feedback::Nothing);
        assert_eq!(said(Some("mx"), Reply::plain(250, "ok")), Feedback::Taken);
    }
}
