//! Folds lines over 998 octets as header fields are folded (RFC 5322 section 2.2.3); shorter lines pass unchanged. It holds one line
//! of at most that length. Any chunking gives the same result.

use memchr::memmem;

use crate::limits::mime::SENT_LINE_BYTES_MAX;

/// Room at the end of a line for the `?=` that closes an encoded word, and for finding a place between its characters.
const ENCODED_WORD_MARGIN_BYTES: usize = 16;

/// Longest `=?charset?B?` that is repeated; a whole encoded word should have 75 octets (RFC 2047 section 2).
const ENCODED_WORD_PREFIX_BYTES_MAX: usize = 75;

/// The state between two chunks.
#[derive(Clone, Debug, Default)]
pub(super) struct Folder {
    /// What is not written yet of the current line.
    line: Vec<u8>,
    /// Whether an earlier piece of this line is written, without a line break after it.
    is_continued: bool,
}

impl Folder {
    pub(super) fn push(&mut self, octet: u8, into: &mut Vec<u8>) {
        if matches!(octet, b'\r' | b'\n') {
            self.finish(into);
            return into.push(octet);
        }
        self.line.push(octet);
        while self.line.len() > SENT_LINE_BYTES_MAX {
            self.fold(into);
        }
    }

    /// The line ends.
    pub(super) fn finish(&mut self, into: &mut Vec<u8>) {
        if self.is_continued {
            self.write(self.line.len(), into);
        }
        into.append(&mut self.line);
        self.is_continued = false;
    }

    /// Folding at white space keeps the value, and so a relaxed DKIM signature. Elsewhere it inserts a space.
    fn fold(&mut self, into: &mut Vec<u8>) {
        if self.line.starts_with(b"--") {
            // Its first piece must not become a boundary.
            return self.line.insert(0, b' ');
        }
        let indent = self.line.iter().take_while(|octet| is_space(**octet)).count();
        if indent > 1 {
            self.line.drain(1..indent);
            return;
        }
        let places = || (indent + 1..SENT_LINE_BYTES_MAX).rev();
        if let Some(at) = places().find(|at| is_space(self.line[*at])) {
            return self.write(at, into);
        }
        if let Some((at, prefix)) = split_encoded_word(&self.line) {
            self.write(at, into);
            into.extend_from_slice(b"?=");
            self.line.splice(..0, [&b" "[..], &prefix].concat());
            return;
        }
        // Between addresses, parameters, message ids or encoded words, else between characters.
        let is_after_item = |at: &usize| {
            matches!(self.line.split_at(*at), ([.., b',' | b';' | b'>'], _) | ([.., b'?', b'='], [b'=', b'?', ..]))
        };
        let at = places().find(is_after_item).or_else(|| places().find(|at| !is_continuation(self.line[*at])));
        self.write(at.unwrap_or(SENT_LINE_BYTES_MAX), into);
        self.line.insert(0, b' ');
    }

    /// Writes the first octets of the line. White space alone is dropped: some parsers end the header section at such a line.
    fn write(&mut self, count: usize, into: &mut Vec<u8>) {
        let is_blank = self.line[..count].iter().all(|octet| is_space(*octet));
        let piece = self.line.drain(..count);
        if is_blank && self.is_continued {
            return;
        }
        if std::mem::replace(&mut self.is_continued, true) {
            into.extend_from_slice(b"\r\n");
        }
        into.extend(piece);
    }
}

/// For a full line that is the beginning of one encoded word (RFC 2047): a place between two of its characters, and its prefix.
fn split_encoded_word(line: &[u8]) -> Option<(usize, Vec<u8>)> {
    let start = memmem::find(line, b"=?")?;
    let charset_end = start + 2 + line[start + 2..].iter().position(|octet| *octet == b'?')?;
    let text_start = charset_end + 3;
    let [b'?', encoding, b'?'] = *line.get(charset_end..text_start)? else { return None };
    let text_end = SENT_LINE_BYTES_MAX - ENCODED_WORD_MARGIN_BYTES;
    if text_start - start > ENCODED_WORD_PREFIX_BYTES_MAX || line.get(text_start..text_end)?.contains(&b'?') {
        return None;
    }
    let begins_character = |at: &usize| match encoding.to_ascii_uppercase() {
        // These digits begin a continuation octet of UTF-8.
        b'B' => (at - text_start).is_multiple_of(4) && !matches!(line[*at], b'g'..=b'v'),
        _ => {
            let continues = line[*at] == b'=' && matches!(line[at + 1], b'8' | b'9' | b'A' | b'B' | b'a' | b'b');
            !continues && !line[at - 2..*at].contains(&b'=')
        }
    };
    let at = (text_start + 1..text_end).rev().find(begins_character)?;
    Some((at, line[start..text_start].to_vec()))
}

fn is_space(octet: u8) -> bool {
    matches!(octet, b' ' | b'\t')
}

/// Whether the octet is inside a character of UTF-8.
fn is_continuation(octet: u8) -> bool {
    octet & 0xc0 == 0x80
}
