//! Text without a charset: UTF-8, whose stray octets are taken for windows-1252, the most common encoding of old mail.
//! Text that is labelled UTF-8 is read the same way, since programs put that label on anything.

use encoding_rs::WINDOWS_1252;

const UTF8_MARK: &[u8] = b"\xef\xbb\xbf";

/// The streaming decoder.
#[derive(Default)]
pub(super) struct Unlabelled {
    /// The beginning of the text or of a character that goes on in the next chunk: three octets at most.
    held: Vec<u8>,
    is_begun: bool,
    is_labelled_utf8: bool,
    /// Whether there was a character of several octets.
    has_utf8: bool,
    has_strays: bool,
}

impl Unlabelled {
    /// For text that is labelled UTF-8.
    pub(super) fn utf8() -> Self {
        Self { is_labelled_utf8: true, ..Self::default() }
    }

    /// Whether the text so far contradicts its label.
    pub(super) fn is_mislabelled(&self) -> bool {
        self.is_labelled_utf8 && self.has_strays
    }

    /// Appends the text of a chunk. If the text begins with a mark of UTF-16, nothing is appended: the result is what
    /// was held back before this chunk, and another decoder takes over with both.
    pub(super) fn push(&mut self, chunk: &[u8], is_last: bool, into: &mut String) -> Option<Vec<u8>> {
        let joined;
        let mut rest = chunk;
        if !self.held.is_empty() {
            joined = [&self.held, chunk].concat();
            rest = &joined;
        }
        if !self.is_begun {
            if rest.starts_with(b"\xfe\xff") || rest.starts_with(b"\xff\xfe") {
                return Some(std::mem::take(&mut self.held));
            }
            let may_be_mark = matches!(rest, [] | [0xfe | 0xff]) || UTF8_MARK.starts_with(rest) && rest != UTF8_MARK;
            if may_be_mark && !is_last {
                self.held = rest.to_vec();
                return None;
            }
            self.is_begun = true;
            rest = rest.strip_prefix(UTF8_MARK).unwrap_or(rest);
        }
        self.held = self.decode(rest, is_last, into).to_vec();
        None
    }

    /// Appends the text; returns a character cut short at the end, if more may follow.
    fn decode<'a>(&mut self, octets: &'a [u8], is_last: bool, into: &mut String) -> &'a [u8] {
        // Much faster than the walk below.
        if let Ok(text) = str::from_utf8(octets) {
            self.push_valid(text, into);
            return &[];
        }
        let mut rest = octets;
        for chunk in octets.utf8_chunks() {
            self.push_valid(chunk.valid(), into);
            rest = &rest[chunk.valid().len()..];
            let stray = chunk.invalid();
            let is_cut_short =
                stray.len() == rest.len() && str::from_utf8(stray).is_err_and(|error| error.error_len().is_none());
            if is_cut_short && !is_last {
                return rest;
            }
            rest = &rest[stray.len()..];
            self.has_strays |= !stray.is_empty();
            if is_cut_short && self.is_labelled_utf8 && (self.has_utf8 || stray.len() > 1) {
                into.push(char::REPLACEMENT_CHARACTER);
            } else {
                super::run(&mut WINDOWS_1252.new_decoder_without_bom_handling(), stray, true, into);
            }
        }
        &[]
    }

    fn push_valid(&mut self, text: &str, into: &mut String) {
        self.has_utf8 = self.has_utf8 || !text.is_ascii();
        into.push_str(text);
    }
}
