//! What a person types into a search field, as words to look for.

use crate::lexer::{Kind, Lexer};
use crate::symbols::next_symbol;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use unicode_normalization::UnicodeNormalization;

/// Characters from which on the beginning of a word is enough: shorter ones would be in every message.
const BEGINNING_CHARACTERS_MIN: usize = 2;

/// Words that stand one after the other. Without any it is nowhere.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Phrase {
    /// The words, by ascending place.
    pub words: Vec<PhraseWord>,
    /// Whether the last word is a prefix.
    pub is_open: bool,
}

/// A word of a phrase.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PhraseWord {
    /// Its number, counted from the first word's.
    pub place: usize,
    /// The word, folded.
    pub word: String,
}

impl Phrase {
    /// What is between quotes is a phrase of whole words. Elsewhere each word is one, and its beginning is enough: of an address
    /// or another word with punctuation, that of its last part. Each symbol is one more, wherever it stands. Empty when
    /// nothing is looked for.
    pub fn parse(text: &str) -> Vec<Phrase> {
        let mut phrases = Vec::new();
        for (at, piece) in text.split('"').enumerate() {
            if at % 2 == 1 {
                phrases.push(Phrase::new(piece, false));
            } else {
                piece.split_whitespace().for_each(|word| phrases.push(Phrase::new(word, true)));
            }
        }
        phrases.extend(
            symbols(text).into_iter().map(|word| Phrase { words: vec![PhraseWord { place: 0, word }], is_open: false }),
        );
        // Punctuation between words is not looked for. Alone it is, in vain.
        if phrases.iter().any(|phrase| !phrase.words.is_empty()) {
            phrases.retain(|phrase| !phrase.words.is_empty());
        }
        phrases
    }

    /// The words of a text; `is_open` as in [`Phrase`].
    pub fn new(text: &str, is_open: bool) -> Phrase {
        let text: String = text.nfc().collect();
        let (mut lexer, mut word, mut words, mut last) = (Lexer::new(&text), String::new(), Vec::new(), Kind::Whole);
        for place in 0.. {
            let Some(found) = lexer.next(&mut word).filter(|found| found.kind != Kind::Symbol) else { break };
            // The pair before has this character too.
            if found.kind != Kind::Last {
                words.push(PhraseWord { place, word: word.clone() });
                last = found.kind;
            }
        }
        let characters = words.last().map_or(0, |last| last.word.chars().count());
        let is_open = match last {
            Kind::Whole => is_open && characters >= BEGINNING_CHARACTERS_MIN,
            // In a text, the character begins a pair.
            Kind::Single => true,
            Kind::Pair | Kind::Last | Kind::Symbol => false,
        };
        Phrase { words, is_open }
    }
}

fn symbols(text: &str) -> BTreeSet<String> {
    let (mut symbols, mut term, mut from) = (BTreeSet::new(), String::new(), 0);
    while let Some(range) = next_symbol(text, from, &mut term) {
        symbols.insert(std::mem::take(&mut term));
        from = range.end;
    }
    symbols
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str) -> Vec<String> {
        let show = |phrase: &Phrase| {
            let words: Vec<String> = phrase.words.iter().map(|word| format!("{}{}", word.place, word.word)).collect();
            words.join(" ") + if phrase.is_open { "*" } else { "" }
        };
        Phrase::parse(text).iter().map(show).collect()
    }

    #[test]
    fn a_search_is_read_as_it_was_meant() {
        for (text, expected) in [
            ("invoice  Café", &["0invoice*", "0cafe*"][..]),
            ("\"Au lait\" x - a", &["0au 1lait", "0x", "0a"]),
            ("ann@example.org", &["0ann 1example 2org*"]),
            ("12月", &["012 1月*"]),
            ("東京都", &["0東京 1京都"]),
            ("東 \"東京 ab\"", &["0東*", "0東京 2ab"]),
            ("🎉 Party🎉", &["0party*", "0🎉"]),
            ("\"C# job\"", &["0c 1job", "0#c"]),
            ("", &[]),
            (" \"", &[""]),
            ("?!", &[""]),
        ] {
            assert_eq!(shown(text), expected, "{text}");
        }
    }
}
