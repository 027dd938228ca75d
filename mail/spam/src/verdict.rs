//! The one decision between inbox and Junk.

use crate::reason::{Points, Reason};

/// Whether a message is spam for one account, and why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// It belongs in Junk.
    pub is_spam: bool,
    /// The sum of the reasons.
    pub score: Points,
    /// The sum from which a message is spam, unless a decisive reason applies.
    pub threshold: Points,
    /// In the order in which they were found.
    pub reasons: Vec<Reason>,
}

impl Verdict {
    /// Decides. A decisive reason for Junk overrules one for the inbox, which is then left out.
    pub fn of(mut reasons: Vec<Reason>, threshold: Points) -> Verdict {
        let is_certain = reasons.iter().any(|reason| reason.cause.decides_for_junk());
        reasons.retain(|reason| !is_certain || !reason.cause.decides_for_inbox());
        let is_allowed = reasons.iter().any(|reason| reason.cause.decides_for_inbox());
        let score = Points(reasons.iter().fold(0, |sum, reason| sum.saturating_add(reason.points.0)));
        Verdict { is_spam: is_certain || (!is_allowed && score >= threshold), score, threshold, reasons }
    }

    /// Whether it is spam by its sum alone, so that reasons in its favour can change the outcome.
    pub fn can_be_rescued(&self) -> bool {
        self.is_spam && !self.is_certain()
    }

    /// Whether it has a decisive reason for Junk.
    pub fn is_certain(&self) -> bool {
        self.reasons.iter().any(|reason| reason.cause.decides_for_junk())
    }

    /// The reasons that hold for every recipient of the message, and that each of them may see.
    pub fn shared_reasons(&self) -> Vec<Reason> {
        self.reasons.iter().filter(|reason| !reason.cause.is_per_account()).cloned().collect()
    }

    /// The sum and its reasons in one line.
    pub fn summary(&self) -> String {
        let reasons: Vec<String> = self.reasons.iter().map(Reason::to_string).collect();
        format!("junk score {}: {}", self.score, reasons.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::reason::Cause;

    fn verdict(reasons: &[Reason]) -> Verdict {
        Verdict::of(reasons.to_vec(), Points::whole(5))
    }

    #[test]
    fn the_sum_decides_from_the_threshold_on() {
        assert!(!verdict(&[]).is_spam);
        assert!(!verdict(&[Reason::new(Cause::Model, 49)]).is_spam);
        assert!(verdict(&[Reason::new(Cause::Model, 40), Reason::new(Cause::NoDate, 10)]).can_be_rescued());
        assert!(!verdict(&[Reason::new(Cause::Model, 60), Reason::new(Cause::Reply, -11)]).is_spam);
    }

    #[test]
    fn decisive_reasons_ignore_the_sum() {
        let allowed = Reason::decisive(Cause::Allowed);
        assert!(!verdict(&[allowed.clone(), Reason::new(Cause::Model, i32::MAX)]).is_spam);
        for cause in [Cause::DmarcQuarantine, Cause::Milter, Cause::Gtube, Cause::Blocked] {
            let verdict = verdict(&[allowed.clone(), Reason::decisive(cause), Reason::new(Cause::Model, i32::MIN)]);
            assert!(verdict.is_spam && !verdict.can_be_rescued() && !verdict.reasons.contains(&allowed));
        }
    }
}
