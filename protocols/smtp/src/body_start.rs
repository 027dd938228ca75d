//! Where the body of a message without an empty line starts: at the first line that is no header field, as in Postfix.
//! Without that, readers would take the text of an alarm or a script for header fields and show nothing.

use crate::limits::smtp::FIELD_NAME_BYTES_MAX;
use memchr::memchr;
use protocols_base::mime::fields;

/// Turns the separator line of an mbox file into a field. The name is Postfix's.
const MAILBOX_LINE: &[u8] = b"X-Mailbox-Line: ";
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// Inserts the missing empty line into a stream whose lines end in CRLF. Any cutting gives the same result.
#[derive(Debug, Default)]
pub(super) struct BodyStart {
    place: Place,
    /// The beginning of a line that may still turn out to be a field.
    held: Vec<u8>,
    has_field: bool,
    /// Whether lines that name blind copies are dropped from what has become the body, up to the sender's empty line.
    hides_blind_copies: bool,
    is_inserted: bool,
    is_in_blind_copy: bool,
}

#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
enum Place {
    #[default]
    LineStart,
    Field,
    BlindCopy,
    Body,
}

impl BodyStart {
    /// A user's Bcc field must not reach the recipients because a line above it is broken.
    pub(super) fn for_submission() -> BodyStart {
        BodyStart { hides_blind_copies: true, ..BodyStart::default() }
    }

    /// Appends the bytes to `output`, except for the undecided beginning of a header line.
    pub(super) fn push(&mut self, mut bytes: &[u8], output: &mut Vec<u8>) {
        while self.place != Place::Body && !bytes.is_empty() {
            let is_start = self.place == Place::LineStart;
            let room = if is_start { FIELD_NAME_BYTES_MAX - self.held.len() } else { bytes.len() };
            let length = memchr(b'\n', bytes).map_or(bytes.len(), |end| end + 1).min(room);
            let (piece, rest) = bytes.split_at(length);
            if is_start {
                self.held.extend_from_slice(piece);
                self.decide(length == room, output);
            } else if self.place == Place::Field {
                output.extend_from_slice(piece);
            }
            if self.place != Place::Body && piece.ends_with(b"\n") {
                self.place = Place::LineStart;
            }
            bytes = rest;
        }
        output.extend_from_slice(bytes);
    }

    pub(super) fn is_inserted(&self) -> bool {
        self.is_inserted
    }

    pub(super) fn has_begun(&self) -> bool {
        self.place == Place::Body
    }

    /// The message ends.
    pub(super) fn finish(&mut self, output: &mut Vec<u8>) {
        if !self.held.is_empty() {
            self.decide(true, output);
        }
    }

    /// quirk_missing_empty_line. A first line that begins with white space is text too: it would continue the
    /// Received field above it.
    fn decide(&mut self, is_final: bool, output: &mut Vec<u8>) {
        if self.is_inserted {
            return self.decide_displaced(is_final, output);
        }
        // Editors on Windows put a byte order mark before the first field.
        while !self.has_field && self.held.starts_with(BYTE_ORDER_MARK) {
            self.held.drain(..BYTE_ORDER_MARK.len());
        }
        if self.held.is_empty() || (!self.has_field && !is_final && BYTE_ORDER_MARK.starts_with(&self.held)) {
            return;
        }
        self.place = match (self.held.first(), begins_field(&self.held)) {
            (Some(b'\r'), _) => Place::Body,
            (Some(b' ' | b'\t'), _) if self.has_field => Place::Field,
            (_, Some(true)) => {
                self.has_field = true;
                Place::Field
            }
            (_, None) if !is_final => return,
            _ if !self.has_field && is_mailbox_line(&self.held) => {
                output.extend_from_slice(MAILBOX_LINE);
                Place::Field
            }
            _ => {
                output.extend_from_slice(b"\r\n");
                self.is_inserted = true;
                if self.hides_blind_copies { Place::Field } else { Place::Body }
            }
        };
        output.append(&mut self.held);
    }

    /// A line between the inserted empty line and the sender's own.
    fn decide_displaced(&mut self, is_final: bool, output: &mut Vec<u8>) {
        let is_blind = |line: &[u8]| fields(line).next().is_some_and(|field| field.is("Bcc") || field.is("Resent-Bcc"));
        if !is_final && !self.held.ends_with(b"\n") {
            return;
        }
        let is_folded = matches!(self.held.first(), Some(b' ' | b'\t'));
        self.is_in_blind_copy = if is_folded { self.is_in_blind_copy } else { is_blind(&self.held) };
        self.place = match &self.held[..] {
            b"\r\n" => Place::Body,
            // A line without an address may be text.
            line if self.is_in_blind_copy && line.contains(&b'@') => Place::BlindCopy,
            _ => Place::Field,
        };
        if self.place == Place::BlindCopy { self.held.clear() } else { output.append(&mut self.held) }
    }
}

/// The offset of the first line of a stored header section that belongs to the body, if there is one.
pub fn misplaced_text(header: &[u8]) -> Option<usize> {
    let mut offset = 0;
    for field in fields(header) {
        let is_header = begins_field(field.whole) == Some(true) || (offset == 0 && is_mailbox_line(field.whole));
        if !is_header {
            return Some(offset);
        }
        offset += field.whole.len();
    }
    None
}

/// `None` while more of the line is needed.
///
/// ```abnf
/// field = field-name *WSP ":" unstructured CRLF                  ; RFC 5322 sections 3.6.8 and 4.5.8
/// ```
fn begins_field(line: &[u8]) -> Option<bool> {
    let name_bytes = line.iter().position(|byte| !byte.is_ascii_graphic() || *byte == b':')?;
    let next = line.iter().skip(name_bytes).find(|byte| !matches!(byte, b' ' | b'\t'))?;
    Some(name_bytes > 0 && *next == b':')
}

fn is_mailbox_line(line: &[u8]) -> bool {
    line.strip_prefix(b">").unwrap_or(line).starts_with(b"From ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn separated(message: &str, size: usize) -> String {
        let (mut start, mut output) = (BodyStart::default(), Vec::new());
        for piece in message.as_bytes().chunks(size) {
            start.push(piece, &mut output);
            assert!(start.held.len() < FIELD_NAME_BYTES_MAX);
        }
        start.finish(&mut output);
        String::from_utf8(output).unwrap()
    }

    #[test]
    fn the_first_line_that_is_no_field_starts_the_body() {
        let long = "x".repeat(5000) + ": y\r\n";
        for (header, body) in [
            ("", "Backup failed\r\n"),
            ("", " indented\r\n"),
            ("", "unfinished"),
            ("Subject: alarm\r\n", "Disk two: failed\r\nTo: b\r\n\r\nmore\r\n"),
            ("A : b\r\n\tc\r\n", ": d\r\n"),
            ("A: b\r\n", "From here on\r\n"),
            ("A: b\r\n", long.as_str()),
        ] {
            let message = format!("{header}{body}");
            for size in [1, 7, usize::MAX] {
                assert_eq!(separated(&message, size), format!("{header}\r\n{body}"));
            }
        }
    }

    #[test]
    fn a_broken_line_does_not_reveal_blind_copies() {
        let message = "\u{feff}Subject: one\r\ntwo\r\nbcc: a@x,\r\n b@x\r\n text\r\nTo: c\r\n\r\nBcc: text\r\n";
        for size in [1, 7, usize::MAX] {
            let (mut start, mut output) = (BodyStart::for_submission(), Vec::new());
            message.as_bytes().chunks(size).for_each(|piece| start.push(piece, &mut output));
            assert_eq!(output, b"Subject: one\r\n\r\ntwo\r\n text\r\nTo: c\r\n\r\nBcc: text\r\n");
        }
    }

    #[test]
    fn a_regular_message_is_unchanged() {
        for message in ["", "A: b", "A: b\r\n", "\r\ntext\r\n", "From : a\r\n b\r\n\r\nno field\r\n"] {
            assert_eq!(separated(message, 1), message);
        }
    }

    #[test]
    fn a_leading_mbox_line_becomes_a_field() {
        let message = "From ann@example.org Thu Jan  1 00:00:00 1970\r\nSubject: s\r\n\r\ntext\r\n";
        assert_eq!(separated(message, 1), format!("X-Mailbox-Line: {message}"));
        assert_eq!(misplaced_text(message.as_bytes()), None);
    }

    #[test]
    fn text_is_found_in_a_stored_header_section() {
        assert_eq!(misplaced_text(b"A: b\r\n c\r\nDisk two has failed\r\n"), Some(10));
    }

    proptest! {
        #[test]
        fn pieces_of_any_size_give_the_same(message in "(From|>|a|:| |\r\n){0,20}", size in 1..9_usize) {
            prop_assert_eq!(separated(&message, size), separated(&message, usize::MAX));
        }
    }
}
