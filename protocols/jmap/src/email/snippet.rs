//! SearchSnippet/get (RFC 8621 section 5): where the words of a search stand in subject and text, marked for pages.

use super::body::Shown;
use super::filter::Reading;
use super::{facts, header};
use crate::arguments::read_for;
use crate::error::MethodError;
use crate::limits::jmap::{FILTER_DEPTH_MAX, FILTER_TERMS_MAX, SNIPPET_BYTES_MAX, SNIPPET_SOURCE_BYTES_MAX};
use crate::standard;
use crate::store::Store;
use model::mailbox::email::EmailId;
use model::mailbox::lookup::Email;
use protocols_base::mime::{Part, unwrapped_text, visible_text};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::io;
use std::ops::Range;
use words::{Phrase, occurrences};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(super) struct Arguments {
    account_id: String,
    #[serde(default)]
    filter: Value,
    pub email_ids: Vec<String>,
}

/// What is looked for.
#[derive(Debug, Default)]
pub(super) struct Words {
    subject: Vec<Phrase>,
    pub body: Vec<Phrase>,
    /// In the names of attachments.
    pub names: Vec<Phrase>,
}

impl Words {
    /// The words of all conditions that may hold; those of NOT do not stand in what is found.
    fn collect(&mut self, filter: &Value, depth: usize) {
        if depth > FILTER_DEPTH_MAX || self.subject.len() + self.body.len() > FILTER_TERMS_MAX {
            return;
        }
        if let Some(conditions) = filter["conditions"].as_array() {
            let is_not = filter["operator"] == "NOT";
            return conditions.iter().filter(|_| !is_not).for_each(|condition| self.collect(condition, depth + 1));
        }
        let of = |name: &str| Phrase::parse(filter[name].as_str().unwrap_or_default());
        self.subject.extend(of("subject").into_iter().chain(of("text")));
        self.body.extend(of("body").into_iter().chain(of("text")));
        self.names.extend(of("attachmentName").into_iter().chain(of("text")));
    }
}

/// Characters before the first word: few, so that a narrow list still shows it.
const LEAD_CHARACTERS: usize = 40;
const MARKS: &str = "<mark></mark>";

/// HTML with the words between `<mark>`; `None` when there are none.
fn marked(text: &str, words: &[Phrase]) -> Option<String> {
    let ranges = occurrences(text, words);
    (!ranges.is_empty()).then(|| html(text, 0, &ranges, usize::MAX))
}

/// The text from `at` on with these ranges marked, as far as it fits into `bytes_max`.
fn html(text: &str, mut at: usize, ranges: &[Range<usize>], bytes_max: usize) -> String {
    let mut html = String::new();
    for Range { start, end } in ranges.iter().cloned().chain(std::iter::once(text.len()..text.len())) {
        for (range, is_marked) in [(at..start, false), (start..end, true)] {
            let whole = text.get(range).unwrap_or_default();
            let room = bytes_max.saturating_sub(html.len() + if is_marked { MARKS.len() } else { 0 });
            let piece = whole.get(..fitting(whole.chars(), room)).unwrap_or_default();
            match is_marked && !piece.is_empty() {
                true => html.push_str(&format!("<mark>{}</mark>", escaped(piece))),
                false => html.push_str(&escaped(piece)),
            }
            if piece.len() < whole.len() {
                return html;
            }
        }
        at = end;
    }
    html
}

/// Bytes of the first characters that take at most `room` bytes as HTML.
fn fitting(characters: impl Iterator<Item = char>, room: usize) -> usize {
    let take = |room: &mut usize, character: char| {
        *room = room.checked_sub(escaped(character.encode_utf8(&mut [0; 4])).len())?;
        Some(character.len_utf8())
    };
    characters.scan(room, take).sum()
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

/// The text around the first word that is found, on one line.
fn around(text: &str, words: &[Phrase]) -> Option<String> {
    let line = header::printable(&text.split_whitespace().collect::<Vec<_>>().join(" "));
    let ranges = occurrences(&line, words);
    let start = ranges.first()?.start;
    let lead = line.get(..start).unwrap_or_default().chars().rev().take(LEAD_CHARACTERS);
    let begin = start - fitting(lead, SNIPPET_BYTES_MAX / 3);
    // Not within a word, if one ends soon.
    let begin =
        line.get(begin..start).and_then(|lead| lead.find(' ')).filter(|_| begin > 0).map_or(begin, |at| begin + at + 1);
    Some(html(&line, begin, &ranges, SNIPPET_BYTES_MAX))
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let (arguments, words) = read(store, arguments)?;
    answer(store, arguments, |email| {
        let digest = store.digest(email)?;
        let subject = digest.envelope.subject.as_ref().map(|subject| header::text(subject.as_bytes()));
        let subject = subject.and_then(|subject| marked(&subject, &words.subject));
        let (mut preview, shown) = (None, Shown::of(&digest.structure));
        for part in shown.text.iter().chain(&shown.html).filter_map(|index| digest.structure.part(*index)) {
            if words.body.is_empty() || preview.is_some() {
                break;
            }
            if part.is_text() {
                preview = around(&text_of(store, email, part, SNIPPET_SOURCE_BYTES_MAX)?, &words.body);
            }
        }
        Ok(json!({ "emailId": email.id.to_string(), "subject": subject, "preview": preview }))
    })
}

/// The arguments, and the words of their filter.
pub(super) fn read(store: &dyn Store, arguments: Map<String, Value>) -> Result<(Arguments, Words), MethodError> {
    let arguments: Arguments = read_for(store, arguments)?;
    // As Email/query reads it, so that the errors are the same.
    Reading::default().filter(Some(arguments.filter.clone()))?;
    let mut words = Words::default();
    words.collect(&arguments.filter, 0);
    Ok((arguments, words))
}

/// The response, with an entry for each Email that the user can see.
pub(super) fn answer(
    store: &dyn Store,
    arguments: Arguments,
    entry: impl Fn(&Email) -> io::Result<Value>,
) -> Result<Value, MethodError> {
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    for id in standard::ids(arguments.email_ids)? {
        match EmailId::parse(&id).map(|id| facts::find(store, id)).transpose()?.flatten() {
            Some((email, _)) => list.push(entry(&email)?),
            None => not_found.push(id),
        }
    }
    let not_found = if not_found.is_empty() { Value::Null } else { json!(not_found) };
    Ok(json!({ "accountId": arguments.account_id, "list": list, "notFound": not_found }))
}

/// The start of a text part, as a person sees it.
pub(super) fn text_of(store: &dyn Store, email: &Email, part: &Part, bytes_max: usize) -> io::Result<String> {
    let text = unwrapped_text(part, &mut *store.body(email)?, bytes_max)?;
    Ok(if &*part.subtype == "html" { visible_text(&text) } else { text })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_marked_whatever_their_case_and_accents() {
        let looked = Phrase::parse("cafe \"au lait\"");
        assert_eq!(
            marked("Un CAFÉ au lait & <b>", &looked).unwrap(),
            "Un <mark>CAFÉ</mark> <mark>au lait</mark> &amp; &lt;b&gt;"
        );
        assert_eq!(marked("thé", &looked), None);
        let long = format!("{} needle {}", "before ".repeat(100), "after ".repeat(100));
        let snippet = around(&long, &Phrase::parse("NEEDLE")).unwrap();
        assert!(snippet.starts_with("before ") && snippet.contains("<mark>needle</mark>"), "{snippet}");
    }

    #[test]
    fn a_preview_has_at_most_255_octets_with_its_marks_and_entities() {
        let long = "я".repeat(300);
        for (filler, word) in [("привет ", "мир"), ("\"&\" ", "word"), ("word ", "word"), ("😀 ", long.as_str())]
        {
            let text = format!("{0}{word} {0}", filler.repeat(200));
            let snippet = around(&text, &Phrase::parse(word)).unwrap();
            assert!((230..=255).contains(&snippet.len()) && snippet.contains("<mark>"), "{snippet}");
            assert_eq!(snippet.matches("<mark>").count(), snippet.matches("</mark>").count());
            assert_eq!(snippet.matches('&').count(), snippet.matches(';').count());
        }
    }
}
