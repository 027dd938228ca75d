//! Points against a message of another host, each with its reason. Their sum decides between inbox, Junk, quarantine and
//! rejection, and a header field names the reasons. Pure.

use protocols::authentication::{Outcome, Results};
use protocols::dkim::Word;
use protocols::smtp::header_peek::HeaderFacts;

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

/// The points of a message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Score(Vec<(String, u32)>);

impl Score {
    /// No reason.
    pub const NONE: Score = Score(Vec::new());

    /// Adds a reason, a word without spaces.
    pub fn add(&mut self, reason: impl Into<String>, points: u32) {
        self.0.push((reason.into(), points));
    }

    /// What the client calls itself: RFC 5321 section 4.1.1.1 asks for a full name or an address literal.
    pub fn add_helo(&mut self, helo: &str) {
        if !helo.contains('.') && !helo.starts_with('[') {
            self.add("short-helo", 1);
        }
    }

    /// Fields that every mail program writes.
    pub fn add_header(&mut self, facts: &HeaderFacts) {
        let missing =
            [("no-date", facts.has_date), ("no-from", facts.has_from), ("no-message-id", facts.message_id.is_some())];
        missing.into_iter().filter(|(_, is_there)| !is_there).for_each(|(reason, _)| self.add(reason, 1));
    }

    /// What is known of the sender. What DMARC has passed is as its author's domain wants it.
    pub fn add_results(&mut self, results: &Results) {
        if results.is_authors() {
            return;
        }
        match results.spf.outcome {
            Outcome::Fail => self.add("spf-fail", 2),
            Outcome::SoftFail => self.add("spf-softfail", 1),
            _ => {}
        }
        if results.dmarc.outcome == Outcome::Fail {
            self.add("dmarc-fail", 2);
        }
        let is_signed =
            results.dkim.iter().any(|signature| matches!(signature.verdict.word, Word::Pass | Word::TempError));
        if !is_signed && !matches!(results.spf.outcome, Outcome::Pass | Outcome::TempError) {
            self.add("unauthenticated", 1);
        }
    }

    /// Takes over the reasons of another one.
    pub fn merge(&mut self, other: &Score) {
        self.0.extend(other.0.iter().cloned());
    }

    /// The sum.
    pub fn points(&self) -> u32 {
        self.0.iter().fold(0, |sum, (_, points)| sum.saturating_add(*points))
    }

    /// The sum and its reasons in one line.
    pub fn summary(&self) -> String {
        format!("junk score {}: {}", self.points(), self.reasons().join(" "))
    }

    fn reasons(&self) -> Vec<String> {
        self.0.iter().map(|(reason, points)| format!("{reason}={points}")).collect()
    }

    /// The field that names the reasons; `junk_from` is the sum from which a message is junk. Empty without a reason.
    pub fn field(&self, junk_from: u32) -> String {
        if self.0.is_empty() {
            return String::new();
        }
        let reasons = self.reasons();
        let is_junk = if self.points() >= junk_from { "yes" } else { "no" };
        format!("X-Junk-Score: {is_junk}, {} of {junk_from};\r\n\t{}\r\n", self.points(), reasons.join("\r\n\t"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reasons_add_up_and_are_named() {
        let mut score = Score::default();
        assert_eq!((score.points(), score.field(5)), (0, String::new()));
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
        assert_eq!(score.field(5), field);
        assert!(score.field(3).starts_with("X-Junk-Score: yes, 3 of 3;"));
    }
}
