//! SearchSnippet/get (RFC 8621 section 5): where the words of a search stand in subject and text, marked for pages.

use super::body::Shown;
use super::facts;
use super::filter::Reading;
use crate::jmap::arguments::{check_account, read};
use crate::jmap::error::MethodError;
use crate::jmap::standard;
use crate::jmap::store::Store;
use crate::limits::jmap::{FILTER_DEPTH_MAX, FILTER_TERMS_MAX, SNIPPET_CHARACTERS_MAX, SNIPPET_SOURCE_BYTES_MAX};
use model::mailbox::email::EmailId;
use protocols_base::mime::{unwrapped_text, visible_text};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::ops::Range;
use words::{Phrase, occurrences};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Arguments {
    account_id: String,
    #[serde(default)]
    filter: Value,
    email_ids: Vec<String>,
}

/// What is looked for.
#[derive(Debug, Default)]
struct Words {
    subject: Vec<Phrase>,
    body: Vec<Phrase>,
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
    }
}

/// HTML with the words between `<mark>`; `None` when there are none.
fn marked(text: &str, words: &[Phrase]) -> Option<String> {
    let ranges = occurrences(text, words);
    let (mut html, mut at) = (String::new(), 0);
    for Range { start, end } in &ranges {
        html.push_str(&escaped(text.get(at..*start).unwrap_or_default()));
        html.push_str(&format!("<mark>{}</mark>", escaped(text.get(*start..*end).unwrap_or_default())));
        at = *end;
    }
    html.push_str(&escaped(text.get(at..).unwrap_or_default()));
    (!ranges.is_empty()).then_some(html)
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

/// The text around the first word that is found, on one line.
fn around(text: &str, words: &[Phrase]) -> Option<String> {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let start = occurrences(&line, words).first()?.start;
    let before =
        line.get(..start).unwrap_or_default().chars().rev().take(SNIPPET_CHARACTERS_MAX / 4).map(char::len_utf8);
    let begin = start - before.sum::<usize>();
    // Not within a word, if one ends soon.
    let begin =
        line.get(begin..start).and_then(|lead| lead.find(' ')).filter(|_| begin > 0).map_or(begin, |at| begin + at + 1);
    let cut: String = line.get(begin..).unwrap_or_default().chars().take(SNIPPET_CHARACTERS_MAX).collect();
    marked(&cut, words)
}

pub fn get(store: &dyn Store, arguments: Map<String, Value>) -> Result<Value, MethodError> {
    let arguments: Arguments = read(arguments)?;
    check_account(store, &arguments.account_id)?;
    // As Email/query reads it, so that the errors are the same.
    Reading::default().filter(Some(arguments.filter.clone()))?;
    let mut words = Words::default();
    words.collect(&arguments.filter, 0);
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    for id in standard::ids(arguments.email_ids)? {
        let Some((email, _)) = EmailId::parse(&id).map(|id| facts::find(store, id)).transpose()?.flatten() else {
            not_found.push(id);
            continue;
        };
        let digest = store.digest(&email)?;
        let subject = digest.envelope.decoded_subject().and_then(|subject| marked(&subject, &words.subject));
        let (mut preview, shown) = (None, Shown::of(&digest.structure));
        for part in shown.text.iter().chain(&shown.html).filter_map(|index| digest.structure.part(*index)) {
            if words.body.is_empty() || preview.is_some() {
                break;
            }
            if part.is_text() {
                let text = unwrapped_text(part, &mut *store.body(&email)?, SNIPPET_SOURCE_BYTES_MAX)?;
                let text = if &*part.subtype == "html" { visible_text(&text) } else { text };
                preview = around(&text, &words.body);
            }
        }
        list.push(json!({ "emailId": id, "subject": subject, "preview": preview }));
    }
    let not_found = if not_found.is_empty() { Value::Null } else { json!(not_found) };
    Ok(json!({ "accountId": arguments.account_id, "list": list, "notFound": not_found }))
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
        assert!(snippet.chars().count() <= SNIPPET_CHARACTERS_MAX + "<mark></mark>".len());
    }
}
