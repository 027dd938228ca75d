//! The texts in which IMAP looks for a string, cut so that an index can say exactly which of them contain it.
//!
//! A token is a word with all that follows it up to the next word: `re: a-b` has the tokens `re: `, `a-` and `b`. A text is
//! the concatenation of its tokens, and whether one begins at a byte depends only on that byte and the one before. A string
//! is therefore cut where a text that contains it is cut: its first token ends a token of the text, its last one begins
//! one, and those between are whole. Both sides are bytes that were folded alike, so nothing here depends on languages.

use serde::{Deserialize, Serialize};

/// Bytes of a string that the index is asked for, and that consecutive pieces of a long text share.
const STRING_BYTES_MAX: usize = 256;
/// Tokens of a string that the index is asked for. Each may cost a pass over all positions of a repetitive text.
const STRING_TOKENS_MAX: usize = 12;
/// Ends a text. It is not in UTF-8, so no string is found across two texts.
const END: u8 = 0xfe;
/// Bytes that are classified at once: one for each bit of a mask.
const BLOCK: usize = 64;

/// A kind of text in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Scope {
    /// The addresses of From.
    From,
    /// Those of To.
    To,
    /// Those of Cc.
    Cc,
    /// Those of Bcc.
    Bcc,
    /// The subject.
    Subject,
    /// The value of Message-ID.
    MessageId,
    /// That of In-Reply-To.
    InReplyTo,
    /// The header fields and file names of the message and of its parts.
    Headers,
    /// The values of those fields that are decoded differently without their names.
    Values,
    /// Text parts, and the header fields of attached messages.
    Body,
}

impl Scope {
    /// Every scope.
    pub const ALL: [Scope; 10] = {
        use Scope::{Bcc, Body, Cc, From, Headers, InReplyTo, MessageId, Subject, To, Values};
        [From, To, Cc, Bcc, Subject, MessageId, InReplyTo, Headers, Values, Body]
    };
}

/// The folded texts of a message, by scope.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Strings([Vec<u8>; Scope::ALL.len()]);

impl Strings {
    /// The texts of a scope, one after the other.
    pub fn of(&self, scope: Scope) -> &[u8] {
        &self.0[scope as usize]
    }

    /// Adds the next piece of a text.
    pub fn push(&mut self, scope: Scope, folded: &str) {
        self.0[scope as usize].extend_from_slice(folded.as_bytes());
    }

    /// Ends a text: what is added next is another one.
    pub fn end_text(&mut self, scope: Scope) {
        self.0[scope as usize].push(END);
    }

    /// The length of all texts.
    pub fn bytes(&self) -> usize {
        self.0.iter().map(Vec::len).sum()
    }

    /// Takes the texts so far. Their ends also stay, so that every [`Substring`] is whole in one piece.
    #[must_use]
    pub fn take_piece(&mut self) -> Strings {
        let ends = self.0.each_ref().map(|text| text[text.len().saturating_sub(STRING_BYTES_MAX)..].to_vec());
        std::mem::replace(self, Strings(ends))
    }
}

/// A string and where it has to be.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Substring {
    /// It has to be in one of these.
    pub scopes: Vec<Scope>,
    /// The folded string, or the beginning of a long one.
    pub bytes: Vec<u8>,
    /// Whether a message that has these bytes matches. Otherwise the index only rules out the other messages.
    pub is_sufficient: bool,
}

impl Substring {
    /// `None` for the empty string, which is also in a text that does not exist.
    pub fn new(scopes: &[Scope], folded: &[u8]) -> Option<Substring> {
        let mut tokens = Vec::new();
        for_each_token(folded.chunks(STRING_BYTES_MAX).next()?, |token| tokens.push(token));
        tokens.truncate(STRING_TOKENS_MAX);
        let bytes = tokens.concat();
        Some(Substring { scopes: scopes.to_vec(), is_sufficient: bytes.len() == folded.len(), bytes })
    }

    /// Whether these texts have the bytes.
    pub fn is_in(&self, strings: &Strings) -> bool {
        self.scopes.iter().any(|scope| strings.of(*scope).windows(self.bytes.len()).any(|part| part == self.bytes))
    }
}

/// Visits the tokens of a text in order. None is empty.
pub fn for_each_token<'a>(text: &'a [u8], mut visit: impl FnMut(&'a [u8])) {
    // The first token begins with the text, whatever its first byte is.
    let (mut start, mut before) = (0, 1);
    for (number, block) in text.chunks(BLOCK).enumerate() {
        let in_words = mask_of_words(block);
        let mut starts = in_words & !(in_words << 1 | before);
        before = in_words >> (BLOCK - 1);

        while starts != 0 {
            let next = number * BLOCK + starts.trailing_zeros() as usize;
            visit(&text[start..next]);
            start = next;
            starts &= starts - 1;
        }
    }
    if !text.is_empty() {
        visit(&text[start..]);
    }
}

/// A bit for each byte that is a folded letter, a digit or not ASCII. A processor cannot predict where words end, so this
/// has no branches and is vectorised.
fn mask_of_words(block: &[u8]) -> u64 {
    let mut flags = [0; BLOCK];
    for (flag, byte) in flags.iter_mut().zip(block) {
        let is_in = |first: u8, end: u8| byte.wrapping_sub(first) < end - first;
        *flag = u8::from(is_in(b'a', b'z' + 1) | is_in(b'0', b'9' + 1) | is_in(0x80, END));
    }
    // The product gathers the lowest bits of eight bytes in its highest byte.
    let gather = |bytes: &[u8; 8]| u64::from_le_bytes(*bytes).wrapping_mul(0x0102_0408_1020_4080) >> 56;
    flags.as_chunks::<8>().0.iter().rev().fold(0, |mask, bytes| mask << 8 | gather(bytes))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn a_token_begins_wherever_a_word_follows_something_else(text in "([ -@\\[-~]{1,9}|[a-z0-9]{1,90}|[é東\0]){0,20}") {
            let is_in_word = |byte: &u8| byte.is_ascii_alphanumeric() || !byte.is_ascii();
            let expected = text.as_bytes().chunk_by(|before, byte| is_in_word(before) || !is_in_word(byte));
            let mut tokens = Vec::new();
            for_each_token(text.as_bytes(), |token| tokens.push(token));
            prop_assert_eq!(tokens, Vec::from_iter(expected));
        }
    }

    #[test]
    fn a_string_is_found_across_pieces_and_not_across_texts() {
        let long = "x".repeat(STRING_BYTES_MAX - 1);
        let mut strings = Strings::default();
        strings.push(Scope::Body, &format!("first {long}"));
        let first = strings.take_piece();
        strings.push(Scope::Body, "y");
        strings.end_text(Scope::Body);
        strings.push(Scope::Body, "z");

        let string = |text: &str| Substring::new(&[Scope::Body], text.as_bytes()).unwrap();
        assert!(string("first").is_in(&first) && string(&format!("{long}y")).is_in(&strings));
        assert!(!string("first").is_in(&strings) && !string("yz").is_in(&strings));
        assert!(string(&format!("{long}y")).is_sufficient && !string(&format!("{long}yz")).is_sufficient);

        let repetitive = string(&"0,".repeat(100));
        assert_eq!((repetitive.bytes.len(), repetitive.is_sufficient), (2 * STRING_TOKENS_MAX, false));
    }
}
