//! The hash of a body in canonical form (RFC 6376 sections 3.4.3 to 3.4.5), computed while the body streams past. Nothing is held
//! back but counts: white space and line ends wait until it is known whether text follows.

use super::Canonicalization;
use super::lines::{Lines, Piece};
use ring::digest::{Context, SHA256};

/// Octets of canonical text that are collected before they are hashed: words are short, and each call costs.
const BUFFER_BYTES: usize = 4 * 1024;

/// A hash under way.
#[derive(Clone, Debug)]
pub struct BodyHasher {
    lines: Lines,
    form: Form,
}

/// What came out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BodyHash {
    /// SHA-256 of the canonical body, or of its first octets when a length was given.
    pub hash: [u8; 32],
    /// Octets of the whole canonical body.
    pub bytes: u64,
}

impl BodyHasher {
    /// `length` is that of `l=`: how many octets of the canonical body are hashed (RFC 6376 section 3.5).
    pub fn new(canonicalization: Canonicalization, length: Option<u64>) -> BodyHasher {
        BodyHasher { lines: Lines::default(), form: Form::new(canonicalization, length) }
    }

    /// Takes the next octets of the body.
    pub fn push(&mut self, octets: &[u8]) {
        let form = &mut self.form;
        self.lines.push(octets, |piece| form.piece(piece));
    }

    /// The body ends here.
    pub fn finish(mut self) -> BodyHash {
        self.lines.finish().into_iter().for_each(|piece| self.form.piece(piece));
        self.form.finish()
    }
}

/// Makes the canonical form out of pieces of lines.
#[derive(Clone, Debug)]
pub(super) struct Form {
    canonicalization: Canonicalization,
    /// Line ends since the last text: those at the end of the body do not count.
    line_ends: u64,
    /// White space since the last text of this line; relaxed only.
    space: bool,
    output: Output,
}

impl Form {
    pub(super) fn new(canonicalization: Canonicalization, length: Option<u64>) -> Form {
        let output =
            Output { context: Context::new(&SHA256), buffer: Vec::new(), bytes: 0, left: length.unwrap_or(u64::MAX) };
        Form { canonicalization, line_ends: 0, space: false, output }
    }

    pub(super) fn piece(&mut self, piece: Piece<'_>) {
        match (piece, self.canonicalization) {
            (Piece::Text(text), Canonicalization::Simple) => self.text(text),
            (Piece::Text(text), Canonicalization::Relaxed) => self.relaxed(text),
            // RFC 6376 section 3.4.4: white space at the end of a line is ignored; a line of nothing else is then empty.
            (Piece::End, _) => {
                self.space = false;
                self.line_ends += 1;
            }
        }
    }

    /// RFC 6376 section 3.4.4: white space within a line becomes one space.
    fn relaxed(&mut self, text: &[u8]) {
        let mut rest = text;
        while !rest.is_empty() {
            let word = rest.iter().position(|octet| is_space(*octet)).unwrap_or(rest.len());
            let (word, after) = rest.split_at(word);
            if !word.is_empty() {
                self.text(word);
            }
            let end = after.iter().position(|octet| !is_space(*octet)).unwrap_or(after.len());
            self.space |= end > 0;
            rest = after.get(end..).unwrap_or_default();
        }
    }

    /// Text that belongs into the form, and what waited for it.
    fn text(&mut self, text: &[u8]) {
        for _ in 0..std::mem::take(&mut self.line_ends) {
            self.output.push(b"\r\n");
        }
        if std::mem::take(&mut self.space) {
            self.output.push(b" ");
        }
        self.output.push(text);
    }

    pub(super) fn finish(mut self) -> BodyHash {
        // Empty lines at the end are ignored, and a last line without CRLF gets one. RFC 6376 section 3.4.3: an empty body is
        // a CRLF; section 3.4.4: relaxed it stays empty.
        if self.output.bytes > 0 || self.canonicalization == Canonicalization::Simple {
            self.output.push(b"\r\n");
        }
        self.output.finish()
    }
}

fn is_space(octet: u8) -> bool {
    matches!(octet, b' ' | b'\t')
}

#[derive(Clone)]
struct Output {
    context: Context,
    buffer: Vec<u8>,
    /// Octets of the canonical body so far.
    bytes: u64,
    /// How many more are hashed.
    left: u64,
}

impl std::fmt::Debug for Output {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Output").field("bytes", &self.bytes).finish_non_exhaustive()
    }
}

impl Output {
    fn push(&mut self, text: &[u8]) {
        self.bytes += text.len() as u64;
        let wanted = usize::try_from(self.left).map_or(text.len(), |left| left.min(text.len()));
        let text = text.get(..wanted).unwrap_or_default();
        self.left -= wanted as u64;
        if self.buffer.len() + text.len() > BUFFER_BYTES {
            self.context.update(&self.buffer);
            self.buffer.clear();
        }
        if text.len() > BUFFER_BYTES {
            self.context.update(text);
        } else {
            self.buffer.extend_from_slice(text);
        }
    }

    fn finish(mut self) -> BodyHash {
        self.context.update(&self.buffer);
        let mut hash = [0; 32];
        hash.copy_from_slice(self.context.finish().as_ref());
        BodyHash { hash, bytes: self.bytes }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use proptest::prelude::*;

    fn hash(canonicalization: Canonicalization, length: Option<u64>, body: &[u8], size: usize) -> BodyHash {
        let mut hasher = BodyHasher::new(canonicalization, length);
        body.chunks(size).for_each(|piece| hasher.push(piece));
        hasher.finish()
    }

    fn sha256(text: &[u8]) -> [u8; 32] {
        ring::digest::digest(&SHA256, text).as_ref().try_into().unwrap()
    }

    /// Body, simple form, relaxed form. dkimpy 1.1.8 and opendkim 2.11 give the same hashes for bodies that end in CRLF, as they do on
    /// their way.
    const FORMS: [(&[u8], &[u8], &[u8]); 13] = [
        (b"", b"\r\n", b""),
        (b"\r\n", b"\r\n", b""),
        (b"\r\n\r\n\r\n", b"\r\n", b""),
        (b" \r\n", b" \r\n", b""),
        (b" \t\r\n \r\n", b" \t\r\n \r\n", b""),
        (b"Hello\r\n \r\n", b"Hello\r\n \r\n", b"Hello\r\n"),
        (b"Hello\r\n \r\n\r\n", b"Hello\r\n \r\n", b"Hello\r\n"),
        (b"Hello", b"Hello\r\n", b"Hello\r\n"),
        (b"Hello \t", b"Hello \t\r\n", b"Hello\r\n"),
        (b" C \r\nD \t E\r\n\r\n\r\n", b" C \r\nD \t E\r\n", b" C\r\nD E\r\n"),
        (b"\r\n\r\n x\r\n", b"\r\n\r\n x\r\n", b"\r\n\r\n x\r\n"),
        (b"a\x00\xff  \xc3\xa9\r\n.\r\n", b"a\x00\xff  \xc3\xa9\r\n.\r\n", b"a\x00\xff \xc3\xa9\r\n.\r\n"),
        (b"a\nb\rc \n\r\n", b"a\r\nb\r\nc \r\n", b"a\r\nb\r\nc\r\n"),
    ];

    #[test]
    fn every_corner_of_the_canonical_forms() {
        for (body, simple, relaxed) in FORMS {
            let text = String::from_utf8_lossy(body);
            for size in [1, 2, 100] {
                let simply = hash(Canonicalization::Simple, None, body, size);
                assert_eq!(simply, BodyHash { hash: sha256(simple), bytes: simple.len() as u64 }, "simple {text:?}");
                let relaxedly = hash(Canonicalization::Relaxed, None, body, size);
                assert_eq!(relaxedly, BodyHash { hash: sha256(relaxed), bytes: relaxed.len() as u64 }, "{text:?}");
            }
        }
        // RFC 6376 section 3.4.4 has the hash of an empty body.
        let empty = hash(Canonicalization::Relaxed, None, b" \r\n", 9).hash;
        assert_eq!(STANDARD.encode(empty), "47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=");
    }

    #[test]
    fn a_length_cuts_the_canonical_form_and_not_the_body() {
        let cut = hash(Canonicalization::Relaxed, Some(4), b"a   b  c\r\n", 3);
        assert_eq!(cut, BodyHash { hash: sha256(b"a b "), bytes: 7 });
        assert_eq!(hash(Canonicalization::Simple, Some(0), b"abc", 3).hash, sha256(b""));
    }

    #[test]
    fn long_runs_are_hashed_whole() {
        let body = [&vec![b'x'; 9000][..], &b" \r\n".repeat(5000), b"yyy"].concat();
        let form = [&vec![b'x'; 9000][..], &b"\r\n".repeat(5000), b"yyy\r\n"].concat();
        assert_eq!(hash(Canonicalization::Relaxed, None, &body, 700).hash, sha256(&form));
    }

    proptest! {
        #[test]
        fn pieces_of_any_size_give_the_same(body in "[ab \t\r\n]{0,40}", size in 1..9_usize, length in prop::option::of(0..30_u64)) {
            for canonicalization in [Canonicalization::Simple, Canonicalization::Relaxed] {
                let whole = hash(canonicalization, length, body.as_bytes(), 100);
                prop_assert_eq!(hash(canonicalization, length, body.as_bytes(), size), whole);
            }
        }
    }
}
