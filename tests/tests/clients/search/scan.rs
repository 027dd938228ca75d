//! The plain scan: whole texts in memory and `str::contains`. It shares the decoders with the node, which
//! `second_opinion.rs` checks, and nothing of its lexer, folding, index or search.

use protocols_base::mime::{Address, Scanner, decode_text, fields, read_header, unfold, unwrapped_text, visible_text};
use std::collections::BTreeMap;
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// What is searched, and in which field: `subject`, `from`, `body` or `text`.
#[derive(Clone, Debug)]
pub enum Search {
    /// JMAP and FUZZY: words of which the last is a prefix.
    Prefix(&'static str, String),
    /// The same in quotes: whole words.
    Phrase(&'static str, String),
    /// IMAP: a string anywhere.
    Substring(&'static str, String),
}

/// The texts of a message by field.
pub struct Scanned {
    /// As [`words`] gives them.
    pub words: BTreeMap<&'static str, String>,
    /// As [`without_case`] gives them.
    pub strings: BTreeMap<&'static str, String>,
}

impl Scanned {
    pub fn new(mut message: &[u8]) -> Scanned {
        let mut scanner = Scanner::new();
        scanner.push(message);
        let digest = scanner.finish_digest();
        let (envelope, structure) = (&digest.envelope, &digest.structure);
        let [mut shown, mut body, mut headers, mut names] = [const { String::new() }; 4];
        for (at, part) in structure.parts.iter().enumerate() {
            let is_embedded = at > 0 && structure.parts[at - 1].is_message();
            for field in fields(&read_header(structure, part, &mut message).unwrap()) {
                let line = decode_text(&[field.name, b": ", &unfold(field.value), b"\n"].concat());
                if is_embedded { &mut body } else { &mut headers }.push_str(&in_both_spacings(&line));
            }
            names += &part.file_name().map_or(String::new(), |name| name + "\n");
            if let Some(inner) = &part.envelope {
                shown += &[&inner.from, &inner.to, &inner.cc].map(|list| people(list)).concat();
                shown += &(inner.decoded_subject().unwrap_or_default() + "\n");
            } else if matches!(&*part.media_type, "text" | "message") || &*part.subtype == "ics" {
                let text = unwrapped_text(part, &mut message, usize::MAX).unwrap();
                shown += &if &*part.subtype == "html" { visible_text(&text) } else { text.clone() };
                shown.push('\n');
                body += &(text + "\n");
            }
        }
        let (subject, from) = (envelope.decoded_subject().unwrap_or_default(), people(&envelope.from));
        let all =
            [&from, &people(&envelope.to), &people(&envelope.cc), &people(&envelope.bcc), &subject, &names, &shown];
        let all = all.map(|text| words(text));
        let words =
            [("from", all[0].clone()), ("subject", all[4].clone()), ("body", all[6].clone()), ("text", all.join("|"))];
        let strings =
            [("text", headers + &body), ("subject", in_both_spacings(&subject)), ("from", from), ("body", body)];
        Scanned { words: words.into(), strings: strings.map(|(field, text)| (field, without_case(&text))).into() }
    }

    pub fn matches(&self, search: &Search) -> bool {
        match search {
            Search::Substring(field, text) => self.strings[field].contains(&without_case(text)),
            Search::Prefix(field, text) | Search::Phrase(field, text) => {
                let wanted = words(text);
                let bare = wanted.trim();
                let is_open =
                    matches!(search, Search::Prefix(..)) && bare.rsplit(' ').next().unwrap().chars().count() > 1;
                let start = if bare.starts_with(is_unspaced) { "" } else { " " };
                let end = if is_open || bare.ends_with(is_unspaced) { "" } else { " " };
                self.words[field].contains(&format!("{start}{bare}{end}"))
            }
        }
    }
}

/// A header text is also searched with single spaces.
fn in_both_spacings(text: &str) -> String {
    format!("{text}\n{}\n", text.split_ascii_whitespace().collect::<Vec<_>>().join(" "))
}

fn people(list: &[Address]) -> String {
    let person = |address: &Address| match (address.decoded_name(), address.address()) {
        (Some(name), Some(address)) => format!("{name} <{address}>\n"),
        (_, plain) => {
            plain.or_else(|| address.mailbox.as_ref().map(|group| group.decoded())).unwrap_or_default() + "\n"
        }
    };
    list.iter().map(person).collect()
}

/// Thai, kana, ideographs and Hangul.
pub fn is_unspaced(character: char) -> bool {
    matches!(character, '\u{e00}'..='\u{eff}' | '\u{3005}'..='\u{3007}' | '\u{3040}'..='\u{9fff}'
        | '\u{ac00}'..='\u{d7ff}' | '\u{f900}'..='\u{faff}' | '\u{ff66}'..='\u{ffdc}')
}

/// The words without case and accents, each between spaces.
fn words(text: &str) -> String {
    let (mut words, mut was_unspaced) = (String::from(" "), false);
    let is_invisible = |character: &char| "\u{ad}\u{200c}\u{200d}\u{2060}\u{feff}".contains(*character);
    for character in text.chars().filter(|c| c.is_ascii() || !is_invisible(c) && !is_combining_mark(*c)) {
        if (!character.is_alphanumeric() || is_unspaced(character) != was_unspaced) && !words.ends_with(' ') {
            words.push(' ');
        }
        was_unspaced = is_unspaced(character);
        match character {
            _ if !character.is_alphanumeric() => {}
            _ if character.is_ascii() => words.push(character.to_ascii_lowercase()),
            _ if was_unspaced => words.extend(character.nfkc()),
            _ => {
                let bare: String = character.nfkd().filter(|part| !is_combining_mark(*part)).collect();
                let plain = [("ø", "o"), ("ł", "l"), ("đ", "d"), ("ð", "d"), ("æ", "ae"), ("œ", "oe"), ("þ", "th")];
                words += &plain.iter().fold(bare.to_uppercase().to_lowercase(), |text, (a, b)| text.replace(a, b));
            }
        }
    }
    words + " "
}

/// RFC 5051.
fn without_case(text: &str) -> String {
    if text.is_ascii() {
        text.to_ascii_lowercase()
    } else {
        let mut parts = String::new();
        for character in text.nfc() {
            match character {
                '\u{ac00}'..='\u{d7a3}' => parts.push(character),
                _ => parts.extend(character.nfkd()),
            }
        }
        parts.to_lowercase().replace('ı', "i")
    }
}
