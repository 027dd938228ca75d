//! Recognises the plainest scams and advertising without training. The files in `signs/` sort the signs of each kind
//! into families, and it takes three families to reach the threshold. See docs/decisions/spam-wording.md.

mod form;
mod table;
#[cfg(test)]
mod tests;
mod words;

use super::limits::{WORDING_END_BYTES_MAX, WORDING_START_BYTES_MAX};
use super::points::{WORDING_CORE_MIN, WORDING_FADE, WORDING_HINT, WORDING_MAX, WORDING_MIN, WORDING_PLAIN};
use crate::{Excerpt, Reason};
use table::{KINDS, TABLE, Table};
use words::Letters;

/// The first words of a line after which the text is another message's: forwarded, answered or returned.
const QUOTED_FIELDS: [&str; 11] = [
    "Subject:",
    "Received:",
    "Return-Path:",
    "Sent:",
    "Betreff:",
    "Objet:",
    "Objet :",
    "Asunto:",
    "Oggetto:",
    "Onderwerp:",
    "Assunto:",
];

/// The signs of one message.
struct Search<'a> {
    table: &'a Table,
    /// Positions in the table, with repeats.
    found: Vec<usize>,
    /// Hashes of the beginnings of phrases that end with the latest word.
    open: Vec<u64>,
}

/// `scam` or `advertising`, however weak. It counts only through [`crate::Model::reasons`].
pub fn of_wording(excerpt: &Excerpt) -> Option<Reason> {
    // Its text is mixed with that of the message which it forwards or returns.
    if excerpt.embeds_message {
        return None;
    }
    let tenths = tenths_by_family(&TABLE, &signs(&TABLE, excerpt));
    let families = |kind| TABLE.families.iter().zip(&tenths).filter(move |(family, _)| family.kind == kind);
    let sum = |kind| families(kind).map(|(_, tenths)| tenths).sum::<i32>();
    let has_core = |kind| families(kind).any(|(family, tenths)| family.is_core && *tenths >= WORDING_CORE_MIN);
    let kinds = KINDS.iter().enumerate().filter(|(kind, _)| has_core(Some(*kind)));
    let (cause, tenths) = kinds.map(|(kind, (cause, _))| (cause, sum(Some(kind)))).max_by_key(|(_, tenths)| *tenths)?;
    let tenths = (tenths - sum(None)).min(WORDING_MAX);
    (tenths >= WORDING_HINT).then(|| Reason::new(cause.clone(), tenths))
}

/// What remains of [`of_wording`] beside the model's tenths, which are `None` while it has too few samples.
///
/// The model has read the same words, so the two add up only if it `is_proven` that the message is more than of the
/// same kind as spam. A plain case stands, unless the model takes the message for good mail.
pub(crate) fn beside_model(wording: &Reason, learned: Option<i32>, is_proven: bool) -> Option<Reason> {
    let (fading, tenths_min) = match learned {
        None => (0, WORDING_MIN),
        Some(_) if is_proven => (0, WORDING_HINT),
        Some(learned) => (learned.min(0).saturating_mul(WORDING_FADE), WORDING_PLAIN),
    };
    let tenths = wording.points.0.saturating_add(fading);
    (tenths >= tenths_min).then(|| Reason::new(wording.cause.clone(), tenths))
}

/// Positions in the table: ascending and distinct.
fn signs(table: &Table, excerpt: &Excerpt) -> Vec<usize> {
    let mut search = Search { table, found: Vec::new(), open: Vec::new() };
    let (mut subject, mut text) = (Letters::default(), Letters::default());
    search.read(&excerpt.subject, &mut subject);
    search.open.clear();
    let start = beginning(&excerpt.text);
    // The end has the request and the small print.
    let end = excerpt.text.ceil_char_boundary(excerpt.text.len().saturating_sub(WORDING_END_BYTES_MAX));
    let lines = start.lines().chain(excerpt.text.get(end.max(start.len())..).unwrap_or_default().lines());
    for line in lines.map(str::trim).take_while(|line| !begins_quotation(line)).filter(|line| !line.starts_with('>')) {
        search.read(line, &mut text);
    }
    let mut found = search.found;
    for (name, _) in form::signs(excerpt, subject, text).into_iter().filter(|(_, is_present)| *is_present) {
        found.extend(table.forms.iter().filter(|(known, _)| *known == name).map(|(_, sign)| sign));
    }
    found.sort_unstable();
    found.dedup();
    found
}

fn beginning(text: &str) -> &str {
    text.get(..text.floor_char_boundary(WORDING_START_BYTES_MAX)).unwrap_or_default()
}

fn begins_quotation(line: &str) -> bool {
    line.ends_with("wrote:") || QUOTED_FIELDS.iter().any(|field| line.starts_with(field))
}

fn tenths_by_family(table: &Table, signs: &[usize]) -> Vec<i32> {
    let mut sums = vec![0; table.families.len()];
    for sign in signs.iter().filter_map(|sign| table.signs.get(*sign)) {
        if let Some((sum, family)) = sums.get_mut(sign.family).zip(table.families.get(sign.family)) {
            *sum = family.tenths_max.min(*sum + sign.tenths);
        }
    }
    sums
}

impl Search<'_> {
    /// A phrase can begin in one call and end in the next.
    fn read(&mut self, text: &str, letters: &mut Letters) {
        words::split(text, letters, |word| {
            self.open.push(0);
            self.open.retain_mut(|hash| {
                *hash = words::extend(*hash, word);
                self.table.phrases.get(hash).inspect(|signs| self.found.extend(*signs)).is_some()
            });
        });
    }
}
