//! The searched texts of a message, and whether they have certain words.

use crate::lexer::{Kind, Lexer, Word};
use crate::phrase::{Phrase, PhraseWord};
use crate::strings::{Strings, Substring};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// A text of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Field {
    /// Names and addresses of From.
    From,
    /// Those of To.
    To,
    /// Those of Cc.
    Cc,
    /// Those of Bcc.
    Bcc,
    /// The subject.
    Subject,
    /// The names of attachments.
    Names,
    /// What text parts show.
    Body,
}

impl Field {
    /// Every field, as [`Texts`] has them.
    pub const ALL: [Field; 7] =
        [Field::From, Field::To, Field::Cc, Field::Bcc, Field::Subject, Field::Names, Field::Body];
}

/// The texts of a message, each under its field; several of one field are divided by line feeds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Texts {
    fields: [String; 7],
    /// Everything in the message that is searched for strings, what is not shown included.
    pub strings: Strings,
    /// The message could not be read.
    pub is_unknown: bool,
}

impl Texts {
    /// Those of a message that cannot be read. It may have any word and any string.
    pub fn of_unknown() -> Texts {
        Texts { is_unknown: true, ..Texts::default() }
    }

    /// The length of all texts.
    pub fn bytes(&self) -> usize {
        self.fields.iter().map(String::len).sum::<usize>() + self.strings.bytes()
    }

    /// The text of a field.
    pub fn of(&self, field: Field) -> &str {
        self.fields.get(field as usize).map_or("", String::as_str)
    }

    /// Adds to the text of a field.
    pub fn add(&mut self, field: Field, text: &str) {
        if let Some(so_far) = self.fields.get_mut(field as usize) {
            if !so_far.is_empty() {
                so_far.push('\n');
            }
            so_far.push_str(text);
        }
    }
}

/// Words and where they have to be.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Condition {
    /// `None`: in any field.
    pub field: Option<Field>,
    /// The words.
    pub phrase: Phrase,
}

impl Condition {
    /// The fields to look at.
    pub fn fields(&self) -> impl Iterator<Item = Field> + use<> {
        let only = self.field;
        Field::ALL.into_iter().filter(move |field| only.is_none_or(|only| only == *field))
    }
}

/// What the full-text index is asked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Question {
    /// Which messages have these words.
    Words(Condition),
    /// Which contain this string.
    String(Substring),
}

impl Question {
    /// Whether every message that the index finds matches. Those that it does not find never do.
    pub fn is_sufficient(&self) -> bool {
        match self {
            Question::Words(_) => true,
            Question::String(string) => string.is_sufficient,
        }
    }
}

/// The words of one text, in little memory.
#[derive(Clone, Debug, Default)]
pub struct WordList {
    words: String,
    ends: Vec<u32>,
}

impl WordList {
    /// Cuts a text.
    pub fn new(text: &str) -> WordList {
        let (mut list, mut lexer, mut word) = (WordList::default(), Lexer::new(text), String::new());
        while lexer.next(&mut word).is_some() {
            list.words.push_str(&word);
            list.ends.push(u32::try_from(list.words.len()).unwrap_or(u32::MAX));
        }
        list
    }

    fn word(&self, at: usize) -> Option<&str> {
        let start = at.checked_sub(1).and_then(|before| self.ends.get(before)).copied().unwrap_or(0);
        self.words.get(start as usize..*self.ends.get(at)? as usize)
    }

    /// Whether the words of a phrase are in the text.
    pub fn has(&self, phrase: &Phrase) -> bool {
        (0..self.ends.len()).any(|start| self.has_at(start, phrase))
    }

    fn has_at(&self, start: usize, phrase: &Phrase) -> bool {
        let prefix = phrase.words.last().filter(|_| phrase.is_open).map(|last| last.place);
        let is_wanted = |wanted: &PhraseWord| match self.word(start + wanted.place) {
            Some(word) if prefix == Some(wanted.place) => word.starts_with(&wanted.word),
            word => word == Some(&wanted.word),
        };
        !phrase.words.is_empty() && phrase.words.iter().all(is_wanted)
    }
}

/// Where phrases are in a text: ranges of bytes, ascending and apart.
pub fn occurrences(text: &str, phrases: &[Phrase]) -> Vec<Range<usize>> {
    let (mut lexer, mut word, mut found) = (Lexer::new(text), String::new(), Vec::<Word>::new());
    while let Some(next) = lexer.next(&mut word) {
        found.push(next);
    }
    let (list, mut ranges) = (WordList::new(text), Vec::<Range<usize>>::new());
    for (start, word) in found.iter().enumerate() {
        let here = phrases.iter().filter(|phrase| list.has_at(start, phrase));
        let ends = here.filter_map(|phrase| {
            let last = found.get(start + phrase.words.last()?.place)?;
            Some(end_of(text, last, phrase))
        });
        ranges.extend(ends.max().map(|end| word.range.start..end));
    }
    // Symbols come behind the words.
    ranges.sort_by_key(|range| range.start);
    ranges.dedup_by(|range, before| {
        let overlaps = before.end > range.start;
        if overlaps {
            before.end = before.end.max(range.end);
        }
        overlaps
    });
    ranges
}

/// Where the last word of a phrase ends. Of a pair of characters the first may be all that was looked for.
fn end_of(text: &str, word: &Word, phrase: &Phrase) -> usize {
    let first = text.get(word.range.clone()).and_then(|word| word.chars().next()).map_or(0, char::len_utf8);
    let is_half = phrase.is_open && word.kind == Kind::Pair;
    if is_half { word.range.start + first } else { word.range.end }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_found_in_order_and_by_their_beginning() {
        let text = WordList::new("Die Rechnung für das Café\nau lait, 東京都庁 12月末");
        for (phrase, is_open, expected) in [
            ("rech", true, true),
            ("rech", false, false),
            ("nung", true, false),
            ("fur das cafe", false, true),
            ("das fur", false, false),
            ("cafe au la", true, true),
            ("cafe au la", false, false),
            ("caf au lait", true, false),
            ("12月", false, true),
            ("cafe au lait", true, true),
            ("京都", false, true),
            ("庁", false, true),
            ("京", true, true),
            ("東庁", false, false),
            ("", true, false),
        ] {
            assert_eq!(text.has(&Phrase::new(phrase, is_open)), expected, "{phrase}");
        }
    }

    #[test]
    fn occurrences_are_apart_and_whole_words() {
        let found = |text: &str, phrases: &str| {
            let ranges = occurrences(text, &Phrase::parse(phrases));
            ranges.into_iter().map(|range| text[range].to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(found("Un CAFÉ au lait, cafés", "caf \"au lait\" lait"), ["CAFÉ", "au lait", "cafés"]);
        assert_eq!(found("東京都庁の東", "京都 東"), ["東", "京都", "東"]);
        assert_eq!(found("🎉 C# für 5 €", "€ c# 🎉 fur"), ["🎉", "C#", "für", "€"]);
        assert_eq!(found("start", "art"), [""; 0]);
    }
}
