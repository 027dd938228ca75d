//! Cuts a text into words: those of Unicode (UAX 29), divided at punctuation within them too, so that a name is found in an
//! address and an article does not hide a noun. Text without spaces between words gives overlapping pairs of characters.
//! Symbols come behind all words, so that one between two words does not divide a phrase.

use crate::WORD_BYTES_MAX;
use crate::fold::{fold, fold_cluster};
use crate::script::is_unspaced;
use crate::symbols::next_symbol;
use std::ops::Range;
use unicode_normalization::char::is_combining_mark;

/// A character and its marks; further marks are left out.
const CLUSTER_CHARACTERS_MAX: usize = 5;
const SEPARATOR: u8 = 0;
/// Each byte in lower case; [`SEPARATOR`] for ASCII that is no letter or digit.
static FOLDED: [u8; 256] = {
    let (mut table, mut byte) = ([SEPARATOR; 256], u8::MAX);
    while byte > 0 {
        if byte.is_ascii_alphanumeric() || !byte.is_ascii() {
            table[byte as usize] = byte.to_ascii_lowercase();
        }
        byte -= 1;
    }
    table
};

/// A word of a text. Words are numbered as they come; a phrase is found by these numbers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Word {
    /// Its bytes in the text.
    pub range: Range<usize>,
    /// How it was cut.
    pub kind: Kind,
}

/// How a word was cut.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// At its borders.
    Whole,
    /// Two characters of a text without spaces.
    Pair,
    /// The last character of such a text: in it, every character begins a word.
    Last,
    /// Such a text of one character.
    Single,
    /// An emoji, a currency sign or the like, or a name with its sign, such as `C#`.
    Symbol,
}

/// The words of a text, one after the other.
#[derive(Clone, Debug)]
pub struct Lexer<'a> {
    text: &'a str,
    at: usize,
    /// Whether the character at `at` was the second of a pair.
    is_in_run: bool,
    /// Where the search for symbols goes on.
    symbols_at: usize,
}

impl<'a> Lexer<'a> {
    /// Begins at the start of a text.
    pub fn new(text: &'a str) -> Lexer<'a> {
        Lexer { text, at: 0, is_in_run: false, symbols_at: 0 }
    }

    /// Finds the next word and writes it, folded, over `word`.
    pub fn next(&mut self, word: &mut String) -> Option<Word> {
        self.ascii(word).or_else(|| self.unicode(word))
    }

    /// The next word, if it and its surroundings are ASCII: most are, and need no tables of Unicode.
    fn ascii(&mut self, word: &mut String) -> Option<Word> {
        let rest = self.text.as_bytes().get(self.at..)?;
        let gap = rest.iter().position(|byte| FOLDED[usize::from(*byte)] != SEPARATOR)?;
        let mut range = self.at + gap..self.at + gap;
        word.clear();
        for byte in rest.get(gap..)? {
            match FOLDED[usize::from(*byte)] {
                SEPARATOR => break,
                0x80.. => return None,
                folded => word.push(char::from(folded)),
            }
            range.end += 1;
        }
        word.truncate(WORD_BYTES_MAX);
        (self.at, self.is_in_run) = (range.end, false);
        Some(Word { range, kind: Kind::Whole })
    }

    fn unicode(&mut self, word: &mut String) -> Option<Word> {
        loop {
            word.clear();
            let Some(start) = self.start() else { return self.symbol(word) };
            let found = match self.character(start) {
                Some(first) if is_unspaced(first) => self.unspaced(start, word),
                _ => self.whole(start, word),
            };
            // A character may fold to nothing.
            if !word.is_empty() {
                return Some(found);
            }
        }
    }

    fn symbol(&mut self, word: &mut String) -> Option<Word> {
        let range = next_symbol(self.text, self.symbols_at, word)?;
        self.symbols_at = range.end;
        Some(Word { range, kind: Kind::Symbol })
    }

    fn character(&self, at: usize) -> Option<char> {
        self.text.get(at..)?.chars().next()
    }

    /// Where the next word begins.
    fn start(&mut self) -> Option<usize> {
        let rest = self.text.as_bytes().get(self.at..)?;
        let ascii = rest.iter().take_while(|byte| byte.is_ascii() && !byte.is_ascii_alphanumeric()).count();
        let rest = self.text.get(self.at + ascii..)?;
        let start = rest.find(begins_word).map(|start| self.at + ascii + start);
        if start != Some(self.at) {
            self.is_in_run = false;
        }
        self.at = start.unwrap_or(self.text.len());
        start
    }

    fn whole(&mut self, start: usize, word: &mut String) -> Word {
        self.is_in_run = false;
        let rest = self.text.get(start..).unwrap_or_default();
        let ascii = rest.bytes().take_while(u8::is_ascii_alphanumeric).count();
        word.push_str(rest.get(..ascii).unwrap_or_default());
        word.make_ascii_lowercase();
        let mut end = start + ascii;
        for character in rest.get(ascii..).unwrap_or_default().chars() {
            if !is_within(character) || is_unspaced(character) {
                break;
            }
            end += character.len_utf8();
            if !is_joiner(character) && word.len() < WORD_BYTES_MAX {
                fold(character, word);
            }
        }
        word.truncate(word.floor_char_boundary(WORD_BYTES_MAX));
        self.at = end;
        Word { range: start..end, kind: Kind::Whole }
    }

    fn unspaced(&mut self, start: usize, word: &mut String) -> Word {
        let second = self.cluster(start, word);
        self.at = second;
        let is_run = self.character(second).is_some_and(|next| begins_word(next) && is_unspaced(next));
        if is_run {
            let end = self.cluster(second, word);
            self.is_in_run = true;
            return Word { range: start..end, kind: Kind::Pair };
        }
        let kind = if self.is_in_run { Kind::Last } else { Kind::Single };
        self.is_in_run = false;
        Word { range: start..second, kind }
    }

    /// Appends a character with its marks; returns where it ends.
    fn cluster(&self, start: usize, word: &mut String) -> usize {
        let rest = self.text.get(start..).unwrap_or_default();
        let next = rest.char_indices().skip(1).find(|(_, character)| !extends_cluster(*character));
        let cluster = rest.get(..next.map_or(rest.len(), |(at, _)| at)).unwrap_or_default();
        fold_cluster(cluster.chars().filter(|character| !is_joiner(*character)).take(CLUSTER_CHARACTERS_MAX), word);
        start + cluster.len()
    }
}

/// Letters and digits, and the Kangxi radicals, which stand for ideographs in text that was copied from a PDF.
fn begins_word(character: char) -> bool {
    character.is_alphanumeric() || matches!(character, '\u{2f00}'..='\u{2fd5}')
}

/// Marks, the half-width voicing marks of kana, and the vowels and final consonants of a decomposed Hangul syllable.
fn extends_cluster(character: char) -> bool {
    is_joiner(character)
        || is_combining_mark(character)
        || matches!(character, '\u{ff9e}' | '\u{ff9f}' | '\u{1160}'..='\u{11ff}')
}

/// Whether a character continues a word.
fn is_within(character: char) -> bool {
    character.is_alphanumeric() || is_joiner(character) || is_combining_mark(character)
}

/// Characters that are not seen and divide nothing: the soft hyphen, joiners, variation selectors.
fn is_joiner(character: char) -> bool {
    matches!(character, '\u{ad}' | '\u{200c}' | '\u{200d}' | '\u{2060}' | '\u{feff}' | '\u{fe00}'..='\u{fe0f}'
        | '\u{e0100}'..='\u{e01ef}')
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use unicode_segmentation::UnicodeSegmentation;

    fn words(text: &str) -> Vec<String> {
        let (mut lexer, mut word, mut words) = (Lexer::new(text), String::new(), Vec::new());
        while lexer.next(&mut word).is_some() {
            words.push(word.clone());
        }
        words
    }

    #[test]
    fn texts_are_cut_where_people_see_words() {
        for (text, expected) in [
            ("Re: Invoice #4711, due 24.12.", &["re", "invoice", "4711", "due", "24", "12"][..]),
            ("Ann <ann.lee@example.org>", &["ann", "ann", "lee", "example", "org"]),
            ("l’été d'Anna", &["l", "ete", "d", "anna"]),
            ("in\u{ad}vo\u{ad}ice cafe\u{301}s ❤\u{fe0f}", &["invoice", "cafes", "❤"]),
            (
                "C++17, F# a+ ann+x order#1 éa#",
                &["c", "17", "f", "a", "ann", "x", "order", "1", "ea", "++c", "#f", "+a"],
            ),
            ("5€ <＄> 👍🏽 🇩🇪🇫🇷", &["5", "€", "$", "👍", "🇩🇪", "🇫🇷"]),
            ("東京都 a1東", &["東京", "京都", "都", "a1", "東"]),
            ("서울에서", &["서울", "울에", "에서", "서"]),
            ("ｶﾞｲﾄﾞ ﾊﾟﾝ ｶﾒﾗ", &["ガイ", "イド", "ド", "パン", "ン", "カメ", "メラ", "ラ"]),
            ("か\u{3099}す \u{1112}\u{1161}\u{11ab}글 \u{2f47}本", &["がす", "す", "한글", "글", "日本", "本"]),
            ("हिन्दी में", &["हिन्दी", "में"]),
            (" -- \u{301}", &[]),
        ] {
            assert_eq!(words(text), expected, "{text}");
        }
    }

    #[test]
    fn long_words_are_cut() {
        let long = format!("{}é", "x".repeat(1000));
        assert_eq!(words(&long), ["x".repeat(WORD_BYTES_MAX)]);
    }

    proptest! {
        #[test]
        fn ascii_is_cut_as_any_text(text in "([ -~]{1,6}|[a-zA-Z]{38,42}|[é東京\u{301}\u{ad}€\0]){0,12}") {
            let (mut fast, mut general) = (Lexer::new(&text), Lexer::new(&text));
            let (mut word, mut expected) = (String::new(), String::new());
            for _ in 0..=2 * text.len() {
                prop_assert_eq!((fast.next(&mut word), &word), (general.unicode(&mut expected), &expected));
            }
        }

        #[test]
        fn words_end_where_those_of_uax_29_do(text in "[a-zA-Zäéß0-9 ,;()\u{430}-\u{44f}-]{0,40}") {
            let theirs: Vec<&str> = text.unicode_words().collect();
            let (mut lexer, mut word, mut ours) = (Lexer::new(&text), String::new(), Vec::new());
            while let Some(found) = lexer.next(&mut word) {
                ours.push(&text[found.range]);
            }
            // A comma between digits does not end a word of UAX 29; it ends ours.
            let divided: Vec<&str> = theirs.iter().flat_map(|word| word.split([',', ';'])).collect();
            prop_assert_eq!(ours, divided);
        }

        #[test]
        fn any_text_is_cut_in_order(text in ".{0,60}") {
            let (mut lexer, mut word, mut start) = (Lexer::new(&text), String::new(), 0);
            let mut is_in_symbols = false;
            while let Some(found) = lexer.next(&mut word) {
                if found.kind == Kind::Symbol && !std::mem::replace(&mut is_in_symbols, true) {
                    start = 0;
                }
                prop_assert_eq!(is_in_symbols, found.kind == Kind::Symbol);
                prop_assert!(found.range.start >= start && found.range.end > found.range.start);
                prop_assert!(text.get(found.range.clone()).is_some() && !word.is_empty());
                prop_assert!(word.len() <= WORD_BYTES_MAX + 40, "{}", word);
                start = found.range.start + 1;
            }
        }
    }
}
