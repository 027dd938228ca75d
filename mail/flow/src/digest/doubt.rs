//! Decides whether a message in Junk may be good mail that its owner has not seen. Pure.

use crate::limits::spam::digest::MARGIN_POINTS;
use protocols_base::mime::fields;
use spam::{Cause, Points, Verdict};

/// `head` is the beginning of the stored message. `was_moved` says that it did not arrive in Junk, but was moved,
/// uploaded or restored there. `was_marked` says whether its owner has taught it as spam.
pub fn is_doubtful(head: &[u8], was_moved: bool, was_marked: impl FnOnce() -> bool) -> bool {
    match Verdict::read(head) {
        // While the filter is off, the field has only the checks' points, and no DMARC quarantine or milter.
        Some(verdict) if !verdict.is_spam => !was_moved && may_be_of_checks_alone(&verdict),
        Some(verdict) => is_close(&verdict) && !(was_moved && was_marked()),
        // Filed on arrival while the filter was off or failed: nothing says how sure that was.
        None => !was_moved && fields(head).any(|field| field.is("Received")),
    }
}

/// Otherwise the filter passed the message, and it is in Junk by its owner's rule.
fn may_be_of_checks_alone(verdict: &Verdict) -> bool {
    let is_of_the_filter = |cause: &Cause| matches!(cause, Cause::Model | Cause::Prior);
    !verdict.reasons.is_empty() && !verdict.reasons.iter().any(|reason| is_of_the_filter(&reason.cause))
}

/// DMARC quarantine also hits good mail that a list or a forwarder has changed, and a milter does not say how sure it
/// is: so only the other reasons count.
fn is_close(verdict: &Verdict) -> bool {
    let mut excess = verdict.score.0.saturating_sub(verdict.threshold.0);
    for reason in &verdict.reasons {
        match reason.cause {
            Cause::Blocked | Cause::ForwardedSpam | Cause::Gtube => return false,
            Cause::DmarcQuarantine | Cause::Milter => excess = excess.saturating_sub(reason.points.0),
            _ => {}
        }
    }
    excess < Points::whole(MARGIN_POINTS).0
}

#[cfg(test)]
mod tests {
    use super::*;

    fn head(score: &str) -> Vec<u8> {
        format!("X-Junk-Score: {score}\r\nReceived: by us\r\n\r\n").into_bytes()
    }

    #[test]
    fn close_verdicts_are_doubtful_and_the_choices_of_the_owner_are_not() {
        for (score, expected) in [
            ("yes, 5.1 of 5; model=5.1", true),
            ("yes, 8.9 of 5; model=8.9", true),
            ("yes, 9 of 5; model=9", false),
            ("yes, 102 of 5; dmarc-quarantine=100 dmarc-fail=2", true),
            ("yes, 100 of 5; milter=100", true),
            ("yes, 110 of 5; milter=100 model=10", false),
            ("yes, 95 of 99; blocked=100 model=-5", false),
            ("yes, 100 of 5; gtube=100", false),
            ("no, 4 of 5; model=4", false),
            ("no, 4 of 5; prior=4", false),
            ("no, 2 of 5; spf-fail=2", true),
        ] {
            assert_eq!(is_doubtful(&head(score), false, || true), expected, "{score}");
        }
        let close = head("yes, 6 of 5; model=6");
        assert!(is_doubtful(&close, true, || false) && !is_doubtful(&close, true, || true));
    }

    #[test]
    fn mail_without_a_score_is_doubtful_if_it_arrived_in_junk() {
        let forged = b"Received: by us\r\nX-Junk-Score: no, 0 of 5;\r\n\r\n";
        assert!(is_doubtful(forged, false, || false) && !is_doubtful(forged, true, || false));
        assert!(!is_doubtful(b"Subject: uploaded\r\n\r\n", false, || false));
    }
}
