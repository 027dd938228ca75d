//! A message as it is sent: every octet as it is stored, dots stuffed (RFC 1939 section 3), and for TOP only its beginning.
//! Line ends are not changed, unlike those that go to other hosts: the octets are those that LIST has said.

use memchr::{memchr, memmem};

/// Encodes one message, piece by piece.
#[derive(Debug)]
pub(super) struct TextEncoder {
    at_line_start: bool,
    /// TOP.
    top: Option<Top>,
}

#[derive(Debug)]
struct Top {
    /// Lines of the body that are still wanted.
    lines: u64,
    in_header: bool,
    /// Octets of the current line that are not its CR.
    has_text: bool,
}

impl TextEncoder {
    /// `lines`: only the header section and so many lines of the body.
    pub(super) fn new(lines: Option<u64>) -> TextEncoder {
        let top = lines.map(|lines| Top { lines, in_header: true, has_text: false });
        TextEncoder { at_line_start: true, top }
    }

    /// Appends the encoded bytes and says whether more of the message is wanted.
    pub(super) fn encode(&mut self, mut bytes: &[u8], output: &mut Vec<u8>) -> bool {
        output.reserve(bytes.len() + bytes.len() / 64 + 8);
        if self.top.is_none() {
            self.encode_all(bytes, output);
            return true;
        }
        while let Some(first) = bytes.first() {
            if self.top.as_ref().is_some_and(Top::is_over) {
                return false;
            }
            // A lone LF ends a line too: many clients read it so, and no content may end the response.
            if self.at_line_start && *first == b'.' {
                output.push(b'.');
            }
            let end = memchr(b'\n', bytes).map_or(bytes.len(), |end| end + 1);
            let (line, rest) = bytes.split_at(end);
            output.extend_from_slice(line);
            self.at_line_start = line.ends_with(b"\n");
            if let Some(top) = &mut self.top {
                top.note(line);
            }
            bytes = rest;
        }
        !self.top.as_ref().is_some_and(Top::is_over)
    }

    /// The same without counting lines: few of them begin with a dot.
    fn encode_all(&mut self, mut bytes: &[u8], output: &mut Vec<u8>) {
        let Some(last) = bytes.last() else { return };
        if self.at_line_start && bytes.starts_with(b".") {
            output.push(b'.');
        }
        self.at_line_start = *last == b'\n';
        while let Some(end) = memmem::find(bytes, b"\n.") {
            let (lines, rest) = bytes.split_at(end + 1);
            output.extend_from_slice(lines);
            output.push(b'.');
            bytes = rest;
        }
        output.extend_from_slice(bytes);
    }

    /// Appends what ends the response: a line end if the message has none, and the final dot.
    pub(super) fn finish(self, output: &mut Vec<u8>) {
        output.extend_from_slice(if self.at_line_start { b".\r\n" } else { b"\r\n.\r\n" });
    }
}

impl Top {
    fn is_over(&self) -> bool {
        !self.in_header && self.lines == 0
    }

    /// Counts a line, or a part of one.
    fn note(&mut self, line: &[u8]) {
        self.has_text |= line.iter().any(|byte| !matches!(byte, b'\r' | b'\n'));
        if !line.ends_with(b"\n") {
            return;
        }
        if self.in_header {
            self.in_header = self.has_text;
        } else {
            self.lines = self.lines.saturating_sub(1);
        }
        self.has_text = false;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn encoded(bytes: &[u8], lines: Option<u64>, size: usize) -> Vec<u8> {
        let (mut encoder, mut output) = (TextEncoder::new(lines), Vec::new());
        let _ = bytes.chunks(size).find(|piece| !encoder.encode(piece, &mut output));
        encoder.finish(&mut output);
        output
    }

    #[test]
    fn dots_are_stuffed_and_octets_stay() {
        assert_eq!(encoded(b".a\r\n..b\r\nc.\r\n", None, 100), b"..a\r\n...b\r\nc.\r\n.\r\n");
        assert_eq!(encoded(b"", None, 1), b".\r\n");
        assert_eq!(encoded(b"a\n.\nno end", None, 3), b"a\n..\nno end\r\n.\r\n");
    }

    #[test]
    fn top_ends_after_its_lines() {
        let message = b"A: 1\r\nB: 2\r\n\r\none\r\n.two\r\nthree\r\n";
        for size in 1..9 {
            assert_eq!(encoded(message, Some(0), size), b"A: 1\r\nB: 2\r\n\r\n.\r\n");
            assert_eq!(encoded(message, Some(2), size), b"A: 1\r\nB: 2\r\n\r\none\r\n..two\r\n.\r\n");
            assert_eq!(encoded(message, Some(9), size), encoded(message, None, size));
            assert_eq!(encoded(b"only: a header", Some(1), size), b"only: a header\r\n.\r\n");
        }
    }

    proptest! {
        #[test]
        fn no_content_ends_the_response_and_every_octet_comes_back(
            pieces in prop::collection::vec(prop::sample::select(vec!["\r\n", "\n", "\r", ".", "a"]), 0..20),
            size in 1..9_usize,
        ) {
            let message = pieces.concat();
            let wire = String::from_utf8(encoded(message.as_bytes(), None, size)).unwrap();
            let mut lines: Vec<&str> = wire.split_inclusive('\n').collect();
            prop_assert_eq!(lines.pop(), Some(".\r\n"));
            prop_assert!(lines.iter().all(|line| line.trim_end() != "."));
            let read: String = lines.iter().map(|line| line.strip_prefix('.').unwrap_or(line)).collect();
            let ended = format!("{message}\r\n");
            prop_assert!(read == message || read == ended);
        }
    }
}
