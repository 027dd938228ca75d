//! The header field that records a verdict.
//!
//! ```text
//! X-Junk-Score: yes, 7.5 of 5;
//!     spf-fail=2
//!     model=5.5
//! ```

use crate::reason::{Cause, Points, Reason};
use crate::verdict::Verdict;
use protocols_base::mime::fields;

/// The field's name.
pub const NAME: &str = "X-Junk-Score";
/// Delivery reads only the top of a message. It takes dozens of DNS lists to reach this.
const FIELD_BYTES_MAX: usize = 2048;

impl Verdict {
    /// The whole field. If it is too long, the reasons with the fewest points are left out.
    pub fn field(&self) -> String {
        let word = if self.is_spam { "yes" } else { "no" };
        let first = format!("{NAME}: {word}, {} of {};\r\n", self.score, self.threshold);
        let line = |reason: &Reason| (reason.points.0.unsigned_abs(), format!("\t{reason}\r\n"));
        let mut lines: Vec<(u32, String)> = self.reasons.iter().map(line).collect();
        while lines.iter().fold(first.len(), |sum, (_, line)| sum + line.len()) > FIELD_BYTES_MAX {
            lines.sort_by_key(|(weight, _)| std::cmp::Reverse(*weight));
            lines.pop();
        }
        lines.iter().fold(first, |field, (_, line)| field + line)
    }

    /// Parses the field's value.
    pub fn parse(value: &[u8]) -> Option<Verdict> {
        let (sum, reasons) = str::from_utf8(value).ok()?.split_once(';')?;
        let (word, sum) = sum.trim().split_once(", ")?;
        let (score, threshold) = sum.split_once(" of ")?;
        let reason = |text: &str| {
            let (name, points) = text.split_once('=')?;
            let is_name = name.bytes().all(|byte| byte.is_ascii_graphic());
            is_name.then_some(Reason { cause: Cause::named(name), points: Points::parse(points)? })
        };
        Some(Verdict {
            is_spam: word == "yes",
            score: Points::parse(score)?,
            threshold: Points::parse(threshold)?,
            reasons: reasons.split_ascii_whitespace().filter_map(reason).collect(),
        })
    }

    /// The verdict in a stored message. Only a field above the first Received counts: senders cannot write there.
    pub fn read(message: &[u8]) -> Option<Verdict> {
        let above = fields(message).position(|field| field.is("Received"))?;
        let field = fields(message).take(above).find(|field| field.is(NAME))?;
        Verdict::parse(field.value.get(..FIELD_BYTES_MAX).unwrap_or(field.value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_field_counts_only_above_received() {
        let verdict = Verdict::of(vec![Reason::new(Cause::SpfFail, 20), Reason::new(Cause::Model, -25)], Points(50));
        let (field, received) = (verdict.field(), "Received: by us\r\n");
        assert_eq!(field, "X-Junk-Score: no, -0.5 of 5;\r\n\tspf-fail=2\r\n\tmodel=-2.5\r\n");
        assert_eq!(Verdict::read(format!("{field}\t()  \r\n{received}").as_bytes()), Some(verdict));
        assert_eq!(Verdict::read(format!("{received}{field}{received}").as_bytes()), None);
        assert_eq!(Verdict::read(field.as_bytes()), None);
    }

    #[test]
    fn a_long_field_keeps_its_sum_and_its_strongest_reasons() {
        let mut reasons = vec![Reason::new(Cause::Dnsbl("list.example".into()), 10); 500];
        reasons.push(Reason::decisive(Cause::Gtube));
        let field = Verdict::of(reasons, Points(50)).field();
        assert!(field.len() <= FIELD_BYTES_MAX && field.starts_with("X-Junk-Score: yes, 600 of 5;\r\n\tgtube=100"));
    }
}
