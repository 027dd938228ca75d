//! `spamtest` and `virustest` (RFC 5235): what this server and its content filters found out about a message. Their fields stand above the
//! Received field of this host, where the sender of a message cannot write.

use crate::compile::{Entry, Template};
use crate::extension::Extension;
use crate::matching::Comparison;
use crate::run::{Halt, HeaderField, Run, Test};

pub(super) const SPAM: Entry<dyn Test> = Entry {
    name: "spamtest",
    // `spamtestplus` has it too.
    needs: Some(Extension::SpamTest),
    compile: |call| {
        let in_percent = call.flag("percent", Some(Extension::SpamTestPlus))?;
        let comparison = Comparison::of(call)?;
        let value = if in_percent { spam_percent } else { spam_value };
        Ok(Box::new(Verdict { value, comparison, keys: comparison.keys(call)? }))
    },
};

pub(super) const VIRUS: Entry<dyn Test> = Entry {
    name: "virustest",
    needs: Some(Extension::VirusTest),
    compile: |call| {
        let comparison = Comparison::of(call)?;
        Ok(Box::new(Verdict { value: virus_value, comparison, keys: comparison.keys(call)? }))
    },
};

#[derive(Debug)]
struct Verdict {
    /// `None`: nobody has tested the message.
    value: fn(&[HeaderField]) -> Option<u32>,
    comparison: Comparison,
    keys: Vec<Template>,
}

impl Test for Verdict {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let value = (self.value)(run.mail.verdicts());
        let values: Vec<String> = match value {
            // Section 3.1: what was not tested is not counted.
            None if self.comparison.is_count() => Vec::new(),
            value => vec![value.unwrap_or(0).to_string()],
        };
        run.compare(&self.comparison, &values, &self.keys)
    }
}

/// How far the highest score is on its way to spam, from 0 to 100 (section 3.2.2).
fn spam_percent(fields: &[HeaderField]) -> Option<u32> {
    fields.iter().filter_map(percent_of).max()
}

/// 1 is clear of spam, 10 is spam (section 3.2.1).
fn spam_value(fields: &[HeaderField]) -> Option<u32> {
    spam_percent(fields).map(|percent| match percent {
        0 => 1,
        100.. => 10,
        between => 2 + between * 8 / 100,
    })
}

fn percent_of(field: &HeaderField) -> Option<u32> {
    let text = field.text();
    match field.name() {
        // `no, -3.5 of 5; …`, of this server. A decisive reason can set the word against the sum.
        "x-junk-score" if text.starts_with("yes") => Some(100),
        "x-junk-score" => ratio(text.split([' ', ';'])).map(|percent| percent.min(99)),
        // `default: False [4.50 / 15.00]; …`, of rspamd.
        "x-spamd-result" => ratio(text.split_once('[')?.1.split(']').next()?.split('/')),
        // `No, score=1.2 required=5.0 …`, of SpamAssassin.
        "x-spam-status" => {
            let number = |name: &str| text.split([' ', ',']).find_map(|word| word.strip_prefix(name));
            ratio([number("score=")?, number("required=")?].into_iter())
        }
        "x-spam" | "x-spam-flag" => {
            let is_spam = text.get(..3).is_some_and(|yes| yes.eq_ignore_ascii_case("yes"));
            Some(if is_spam { 100 } else { 0 })
        }
        _ => None,
    }
}

/// The first number in percent of the second.
fn ratio<'t>(words: impl Iterator<Item = &'t str>) -> Option<u32> {
    let mut numbers = words.filter_map(|word| word.trim().parse::<f64>().ok()).filter(|number| number.is_finite());
    let (score, limit) = (numbers.next()?, numbers.next()?);
    // The sum from which it is spam may be 0: then any is.
    let percent = if limit > 0.0 { score / limit * 100.0 } else { 100.0 };
    // A conversion saturates.
    Some(percent.clamp(0.0, 100.0) as u32)
}

/// 1 is clean, 5 has a virus (section 3.3).
fn virus_value(fields: &[HeaderField]) -> Option<u32> {
    let value = |field: &HeaderField| match field.name() {
        // `Clean` or `Infected (NAME)`, of clamav-milter.
        "x-virus-status" => {
            let text = field.text();
            let is_clean = text.get(..5).is_some_and(|clean| clean.eq_ignore_ascii_case("clean"));
            Some(if is_clean { 1 } else { 5 })
        }
        // rspamd names the virus.
        "x-virus" => Some(5),
        "x-virus-scanned" => Some(1),
        _ => None,
    };
    fields.iter().filter_map(value).max()
}
