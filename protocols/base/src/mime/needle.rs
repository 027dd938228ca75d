//! A search string and where it is found: substring comparison without regard to case, over Unicode text
//! (RFC 9051 section 6.4.4, RFC 5255 section 4.2). Texts that i;unicode-casemap (RFC 5051) finds equal are equal here, and a
//! few more: each character is mapped on its own, so that a text can be folded in pieces. Hangul syllables are whole, so that none
//! is found in another.

use encoding_rs::Encoding;
use memchr::memmem::Finder;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use unicode_normalization::char::{compose, decompose_compatible};

use super::encoded_word::decode_text;
use crate::limits::mime::NEEDLE_BYTES_MAX;
use words::{Scope, Substring};

/// A search string prepared once and used on many texts.
#[derive(Clone, Debug)]
pub struct Needle {
    finder: Finder<'static>,
    is_too_long: bool,
}

impl Needle {
    /// Prepares a search string. The empty one is in every text; one beyond `NEEDLE_BYTES_MAX` in none.
    pub fn new(text: &str) -> Self {
        let mut folded = String::new();
        let is_too_long = text.len() > NEEDLE_BYTES_MAX;
        if !is_too_long {
            fold(text, &mut folded);
        }
        Self { finder: Finder::new(&folded).into_owned(), is_too_long }
    }

    /// Whether the text contains the string.
    pub fn is_in(&self, text: &str) -> bool {
        if self.is_too_long {
            return false;
        }
        let mut folded = String::new();
        fold(text, &mut folded);
        self.finder.find(folded.as_bytes()).is_some()
    }

    /// Whether a raw header text contains the string once it is decoded. White space may be as it stands or as a
    /// person sees it: a fold, which may be a tab or several spaces, counts as one space too.
    pub fn is_in_raw(&self, raw: &[u8]) -> bool {
        self.is_in_header(&HeaderText::new(raw))
    }

    /// As [`Self::is_in_raw`] for a text that several strings are looked for in.
    pub(super) fn is_in_header(&self, text: &HeaderText) -> bool {
        !self.is_too_long && text.forms().any(|folded| self.finder.find(folded.as_bytes()).is_some())
    }

    /// The string as the full-text index is asked for it; `None` if it is empty or too long.
    pub fn substring(&self, scopes: &[Scope]) -> Option<Substring> {
        Substring::new(scopes, self.finder.needle())
    }

    /// Whether the string is empty, so that it is in every text, even in none.
    pub fn is_empty(&self) -> bool {
        self.finder.needle().is_empty() && !self.is_too_long
    }
}

impl Serialize for Needle {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        (self.finder.needle(), self.is_too_long).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Needle {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (folded, is_too_long) = <(Vec<u8>, bool)>::deserialize(deserializer)?;
        Ok(Self { finder: Finder::new(&folded).into_owned(), is_too_long })
    }
}

/// A header text, decoded and without case.
#[derive(Debug)]
pub(super) struct HeaderText {
    folded: String,
    /// The same with every white space as one space, where that makes a difference.
    single_spaced: Option<String>,
}

impl HeaderText {
    /// Decodes a raw text.
    pub(super) fn new(raw: &[u8]) -> Self {
        let text = decode_text(raw);
        let folded_of = |text: &str| {
            let mut folded = String::new();
            fold(text, &mut folded);
            folded
        };
        let differs = text.contains(['\t', '\r', '\n']) || text.contains("  ");
        let single_spaced = differs.then(|| folded_of(&single_spaced(&text)));
        HeaderText { folded: folded_of(&text), single_spaced }
    }

    /// The texts in which a string is looked for.
    pub(super) fn forms(&self) -> impl Iterator<Item = &str> {
        std::iter::once(self.folded.as_str()).chain(self.single_spaced.as_deref())
    }
}

/// Text that arrives in pieces, folded once for all needles; keeps just enough of it to find the longest across the borders.
#[derive(Debug, Default)]
pub(super) struct Window {
    folded: String,
}

impl Window {
    /// Adds a piece; which of the needles are in the text so far. One that was found may be left out of the next call.
    pub(super) fn push<'a>(&mut self, piece: &str, needles: impl Iterator<Item = (usize, &'a Needle)>) -> Vec<usize> {
        fold(piece, &mut self.folded);
        let (mut found, mut overlap) = (Vec::new(), 0);
        for (at, needle) in needles.filter(|(_, needle)| !needle.is_too_long) {
            match needle.finder.find(self.folded.as_bytes()) {
                Some(_) => found.push(at),
                None => overlap = overlap.max(needle.finder.needle().len().saturating_sub(1)),
            }
        }
        let mut start = self.folded.len().saturating_sub(overlap);
        while !self.folded.is_char_boundary(start) {
            start -= 1;
        }
        self.folded.drain(..start);
        found
    }
}

fn single_spaced(text: &str) -> String {
    let mut single = String::with_capacity(text.len());
    for word in text.split_ascii_whitespace() {
        if !single.is_empty() {
            single.push(' ');
        }
        single.push_str(word);
    }
    single
}

/// Appends the text with case taken out.
pub(super) fn fold(mut text: &str, into: &mut String) {
    while !text.is_empty() {
        let (ascii, rest) = text.split_at(Encoding::ascii_valid_up_to(text.as_bytes()));
        let start = into.len();
        into.push_str(ascii);
        into[start..].make_ascii_lowercase();
        let other;
        (other, text) = rest.split_at(rest.bytes().take_while(|byte| !byte.is_ascii()).count());
        other.chars().for_each(|character| fold_character(character, into));
    }
}

/// Appends the parts of a character (RFC 5051 section 2: its title case, decomposed) without case.
fn fold_character(character: char, into: &mut String) {
    if matches!(character, '\u{ac00}'..='\u{d7a3}') {
        into.push(character);
    } else if matches!(character, '\u{1161}'..='\u{11c2}')
        && let Some(syllable) = into.chars().next_back().and_then(|before| compose(before, character))
    {
        into.pop();
        into.push(syllable);
    } else {
        decompose_compatible(upper(character), |part| into.push(only(upper(part).to_lowercase()).unwrap_or(part)));
    }
}

/// Characters with several lower-case forms (σ and ς, s and ſ) meet in upper case. One whose mapping is longer than one
/// character stays as it is.
fn upper(character: char) -> char {
    only(character.to_uppercase()).unwrap_or(character)
}

fn only(mut characters: impl Iterator<Item = char>) -> Option<char> {
    let first = characters.next()?;
    characters.next().is_none().then_some(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_does_not_matter_in_any_script() {
        for (needle, text) in [
            ("HELLO", "well, hello there"),
            ("ÉTÉ", "un été chaud"),
            ("ΟΔΌΣ", "η οδός"),
            ("straße", "STRAẞE"),
            ("москва", "МОСКВА"),
            // Composed and decomposed, and compatible forms.
            ("caf\u{e9}", "CAFE\u{301}"),
            ("cafe\u{301}", "CAFÉ"),
            ("fin", "ﬁnal"),
            ("αβγ", "𝚨𝛃𝛄"),
            ("한", "\u{1112}\u{1161}\u{11ab}"),
            ("", "anything"),
            ("", ""),
        ] {
            assert!(Needle::new(needle).is_in(text), "{needle} in {text}");
        }
        assert!(!Needle::new("hello").is_in("hallo"));
        assert!(!Needle::new("회의로").is_in("회의록"));
    }

    #[test]
    fn raw_header_text_is_decoded_first() {
        assert!(Needle::new("grüße").is_in_raw(b"=?iso-8859-1?q?GR=DC=DFE?="));
    }

    #[test]
    fn a_fold_counts_as_one_space() {
        assert!(Needle::new("one two").is_in_raw(b"one\r\n\t  two"));
        assert!(Needle::new("one  two").is_in_raw(b"one  two"));
        assert!(!Needle::new("onetwo").is_in_raw(b"one\r\n two"));
    }

    #[test]
    fn a_needle_across_pieces_is_found() {
        let needle = Needle::new("größe");
        let text = "xx die GRÖSSE und die GRÖßE yy";
        for cut in (0..text.len()).filter(|&cut| text.is_char_boundary(cut)) {
            let mut window = Window::default();
            let mut is_in = |piece| !window.push(piece, [(7, &needle)].into_iter()).is_empty();
            assert!(is_in(&text[..cut]) | is_in(&text[cut..]), "cut at {cut}");
        }
    }

    #[test]
    fn the_window_does_not_grow() {
        let needles = [Needle::new("abc"), Needle::new("x")];
        let mut window = Window::default();
        for _ in 0..1000 {
            assert!(window.push("ab ab é ab", needles.iter().enumerate()).is_empty());
            assert!(window.folded.len() < 8);
        }
    }

    #[test]
    fn an_overlong_needle_is_nowhere() {
        let text = "a".repeat(NEEDLE_BYTES_MAX + 1);
        assert!(!Needle::new(&text).is_in(&text));
        assert!(Window::default().push(&text, [(0, &Needle::new(&text))].into_iter()).is_empty());
    }
}
