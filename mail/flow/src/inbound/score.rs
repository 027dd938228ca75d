//! Points against a message for its host, its sender's authentication and missing fields. Only these can lead to
//! quarantine or rejection. Pure.

use mail_core::settings::Values;
use mail_junk::spam::judge::JUNK_SCORE_DEFAULT;
use protocols_auth::authentication::{Outcome, Results};
use protocols_auth::dkim::Word;
use protocols_smtp::header_peek::HeaderFacts;
use spam::Verdict;
use spam::reason::{Cause, Points, Reason};

/// The sums from which a message is treated differently. The strictest one that is reached applies.
#[derive(Clone, Copy, Debug)]
pub struct Thresholds {
    /// It goes to Junk.
    pub junk: u32,
    /// It is held in the queue for an operator.
    pub quarantine: Option<u32>,
    /// It is rejected.
    pub reject: Option<u32>,
}

impl Default for Thresholds {
    fn default() -> Thresholds {
        Thresholds { junk: JUNK_SCORE_DEFAULT, quarantine: None, reject: None }
    }
}

impl Thresholds {
    /// `None` when mail is not scored.
    pub fn of(values: &Values) -> Option<Thresholds> {
        let junk = values.junk_score.or(values.spam_filter.then_some(JUNK_SCORE_DEFAULT))?;
        Some(Thresholds { junk, quarantine: values.quarantine_score, reject: values.reject_score })
    }
}

/// The points of a message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Score(Vec<Reason>);

impl Score {
    /// No reason.
    pub const NONE: Score = Score(Vec::new());

    /// Adds a reason with whole points.
    pub fn add(&mut self, cause: Cause, points: u32) {
        self.0.push(Reason { cause, points: Points::whole(points) });
    }

    /// Adds the whole points of a DNS list, which are negative for an allow list.
    pub fn add_listing(&mut self, list: &str, points: i32) {
        self.0.push(Reason::new(Cause::Dnsbl(list.into()), points * 10));
    }

    /// What the client calls itself: RFC 5321 section 4.1.1.1 asks for a full name or an address literal.
    pub fn add_helo(&mut self, helo: &str) {
        if !helo.contains('.') && !helo.starts_with('[') {
            self.add(Cause::ShortHelo, 1);
        }
    }

    /// Fields that every mail program writes.
    pub fn add_header(&mut self, facts: &HeaderFacts) {
        let missing = [
            (Cause::NoDate, facts.has_date),
            (Cause::NoFrom, facts.has_from),
            (Cause::NoMessageId, facts.message_id.is_some()),
        ];
        missing.into_iter().filter(|(_, is_there)| !is_there).for_each(|(reason, _)| self.add(reason, 1));
    }

    /// What is known of the sender. What DMARC has passed is as its author's domain wants it. A failure of DMARC counts
    /// only if this host `enforces` it.
    ///
    /// One forwarding hop fails all these checks at once, so only the first with the most points counts. The others are
    /// named with 0 points: rules and users' scripts test for them.
    pub fn add_results(&mut self, results: &Results, enforces: bool) {
        if results.is_authors() {
            return;
        }
        let spf = results.spf.outcome;
        let is_signed =
            results.dkim.iter().any(|signature| matches!(signature.verdict.word, Word::Pass | Word::TempError));
        let checks = [
            (spf == Outcome::Fail, Cause::SpfFail, 2),
            (spf == Outcome::SoftFail, Cause::SpfSoftFail, 1),
            (results.dmarc.outcome == Outcome::Fail, Cause::DmarcFail, if enforces { 2 } else { 0 }),
            (!is_signed && !matches!(spf, Outcome::Pass | Outcome::TempError), Cause::Unauthenticated, 1),
        ];
        let failed = checks.into_iter().filter(|(has_failed, ..)| *has_failed);
        let mut most: u32 = failed.clone().map(|(.., points)| points).max().unwrap_or_default();
        for (_, cause, points) in failed {
            self.add(cause, if points == most { std::mem::take(&mut most) } else { 0 });
        }
    }

    /// Takes over the reasons of another one.
    pub fn merge(&mut self, other: &Score) {
        self.0.extend(other.0.iter().cloned());
    }

    /// The verdict by these reasons alone.
    pub fn verdict(self, junk_from: u32) -> Verdict {
        Verdict::of(self.0, Points::whole(junk_from))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_auth::authentication::{Dmarc, Policy, Spf};

    #[test]
    fn failed_sender_checks_count_once() {
        use Outcome::{Fail, Pass, SoftFail, TempError};
        for (spf, dmarc, enforces, expected) in [
            (Fail, Fail, true, "2: spf-fail=2 dmarc-fail=0 unauthenticated=0"),
            (SoftFail, Fail, true, "2: spf-softfail=0 dmarc-fail=2 unauthenticated=0"),
            (SoftFail, Fail, false, "1: spf-softfail=1 dmarc-fail=0 unauthenticated=0"),
            (Pass, Fail, true, "2: dmarc-fail=2"),
            (Pass, Fail, false, "0: dmarc-fail=0"),
            (Outcome::None, Outcome::None, true, "1: unauthenticated=1"),
            (TempError, TempError, true, "0: "),
            (Fail, Pass, true, "0: "),
        ] {
            let results = Results {
                client: None,
                spf: Spf { outcome: spf, domain: "x.test".into(), is_helo: false },
                dkim: Vec::new(),
                dmarc: Dmarc { outcome: dmarc, domain: "x.test".into(), policy: Policy::None, feedback: None },
                arc: None,
            };
            let mut score = Score::default();
            score.add_results(&results, enforces);
            assert_eq!(score.verdict(5).summary(), format!("junk score {expected}"));
        }
    }

    #[test]
    fn reasons_add_up_and_are_named() {
        let mut score = Score::default();
        score.add_helo("mx.example.net");
        score.add_helo("[192.0.2.1]");
        score.add_header(&HeaderFacts {
            has_date: true,
            has_from: true,
            message_id: Some("<a@b>".into()),
            ..HeaderFacts::default()
        });
        assert_eq!(score, Score::default());
        score.add_helo("localhost");
        score.add_header(&HeaderFacts { has_from: true, ..HeaderFacts::default() });
        let field = "X-Junk-Score: no, 3 of 5;\r\n\tshort-helo=1\r\n\tno-date=1\r\n\tno-message-id=1\r\n";
        assert_eq!(score.clone().verdict(5).field(), field);
        assert!(score.verdict(3).field().starts_with("X-Junk-Score: yes, 3 of 3;"));
    }
}
