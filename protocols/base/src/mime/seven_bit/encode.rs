//! The encoders of the conversion: chunks of one range in, encoded octets out. Any chunking gives the same result.

use super::Encoding;
use super::fold::Folder;
use crate::limits::mime::SENT_LINE_BYTES_MAX;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

/// Octets of content on one line of base64: 76 characters (RFC 2045 section 6.8).
const BASE64_LINE_OCTETS: usize = 57;

/// Characters on one line of quoted-printable before its soft line break (RFC 2045 section 6.7 rule 5: 76 with it).
const QUOTED_LINE_CHARACTERS: usize = 75;

/// The state between two chunks.
#[derive(Clone, Debug, Default)]
pub(super) struct Encoder {
    /// Characters on the current line.
    column: usize,
    /// White space, or a CR, whose meaning depends on what follows.
    held: Vec<u8>,
    /// Content that does not fill a line of base64 yet.
    line: Vec<u8>,
    has_lines: bool,
    /// Octets that still belong to an `=XX` of text that is quoted-printable already.
    escape_left: usize,
    folder: Folder,
}

impl Encoder {
    /// Appends the encoded octets.
    pub(super) fn encode(&mut self, encoding: Encoding, chunk: &[u8], into: &mut Vec<u8>) {
        match encoding {
            Encoding::Copied => into.extend_from_slice(chunk),
            Encoding::Folded => chunk.iter().for_each(|octet| self.folder.push(*octet, into)),
            Encoding::Masked => {
                chunk.iter().for_each(|octet| self.folder.push(if octet.is_ascii() { *octet } else { b'?' }, into));
            }
            Encoding::RewrappedQuotedPrintable => chunk.iter().for_each(|octet| self.rewrap_quoted(*octet, into)),
            Encoding::RewrappedBase64 => chunk.iter().for_each(|octet| self.rewrap_base64(*octet, into)),
            Encoding::Filtered => into.extend(chunk.iter().filter(|octet| octet.is_ascii())),
            Encoding::QuotedPrintable => chunk.iter().for_each(|octet| self.quote(*octet, into)),
            Encoding::Base64 => self.base64(chunk, into),
        }
    }

    /// Appends what was held back. The range ends here, without a line break of its own.
    pub(super) fn finish(mut self, encoding: Encoding, into: &mut Vec<u8>) {
        match encoding {
            Encoding::QuotedPrintable => self.release(true, into),
            Encoding::Base64 if !self.line.is_empty() => self.base64_line(into),
            Encoding::Folded | Encoding::Masked => self.folder.finish(into),
            _ => {}
        }
    }

    fn rewrap_quoted(&mut self, octet: u8, into: &mut Vec<u8>) {
        let breaks = match octet {
            b'\r' | b'\n' => {
                (self.column, self.escape_left) = (0, 0);
                return into.push(octet);
            }
            // Perhaps padding at the end of the line, which decoders drop: it stays there as long as it fits.
            b' ' | b'\t' => self.column + 4 > SENT_LINE_BYTES_MAX,
            _ => self.column + 3 > QUOTED_LINE_CHARACTERS && (self.escape_left == 0 || octet == b'='),
        };
        if breaks {
            into.extend_from_slice(b"=\r\n");
            self.column = 0;
        }
        self.escape_left = if octet == b'=' { 2 } else { self.escape_left.saturating_sub(1) };
        // A new line that begins with a dash could be a boundary.
        let is_plain = octet.is_ascii() && !(breaks && octet == b'-');
        let token: &[u8] = if is_plain { &[octet] } else { &escaped(octet) };
        into.extend_from_slice(token);
        self.column += token.len();
    }

    /// Decoders skip what is not in the alphabet (RFC 2045 section 6.8).
    fn rewrap_base64(&mut self, octet: u8, into: &mut Vec<u8>) {
        match octet {
            b'\r' | b'\n' => self.column = 0,
            128.. => return,
            _ if self.column < BASE64_LINE_OCTETS / 3 * 4 => self.column += 1,
            _ => {
                // A new line that begins with a dash could be a boundary.
                into.extend_from_slice(if octet == b'-' { b"\r\n " } else { b"\r\n" });
                self.column = 1;
            }
        }
        into.push(octet);
    }

    fn quote(&mut self, octet: u8, into: &mut Vec<u8>) {
        match octet {
            b'\n' => {
                if self.held.last() == Some(&b'\r') {
                    self.held.pop();
                }
                self.release(true, into);
                into.extend_from_slice(b"\r\n");
                self.column = 0;
            }
            // At most one of white space and one CR behind it are held.
            b'\r' if self.held.last() != Some(&b'\r') => self.held.push(octet),
            b' ' | b'\t' | b'\r' => {
                self.release(false, into);
                self.held.push(octet);
            }
            _ => {
                self.release(false, into);
                // A mailbox file, or a program that reads one, alters a line that begins with `From `.
                let is_from = self.column == 0 && octet == b'F';
                // After a soft line break a dash could begin a boundary.
                let is_dash = self.column >= QUOTED_LINE_CHARACTERS && octet == b'-';
                let is_plain = matches!(octet, b'!'..=b'~') && octet != b'=' && !is_from && !is_dash;
                if is_plain { self.put(&[octet], into) } else { self.put(&escaped(octet), into) }
            }
        }
    }

    /// Writes what was held. RFC 2045 section 6.7 rule 3: white space at the end of a line is encoded.
    fn release(&mut self, is_line_end: bool, into: &mut Vec<u8>) {
        for octet in std::mem::take(&mut self.held) {
            if octet == b'\r' || is_line_end { self.put(&escaped(octet), into) } else { self.put(&[octet], into) }
        }
    }

    fn put(&mut self, token: &[u8], into: &mut Vec<u8>) {
        if self.column + token.len() > QUOTED_LINE_CHARACTERS {
            into.extend_from_slice(b"=\r\n");
            self.column = 0;
        }
        into.extend_from_slice(token);
        self.column += token.len();
    }

    fn base64(&mut self, chunk: &[u8], into: &mut Vec<u8>) {
        let mut rest = chunk;
        while !rest.is_empty() {
            if self.line.len() == BASE64_LINE_OCTETS {
                self.base64_line(into);
            }
            let count = (BASE64_LINE_OCTETS - self.line.len()).min(rest.len());
            let (taken, behind) = rest.split_at(count);
            self.line.extend_from_slice(taken);
            rest = behind;
        }
    }

    fn base64_line(&mut self, into: &mut Vec<u8>) {
        if std::mem::replace(&mut self.has_lines, true) {
            into.extend_from_slice(b"\r\n");
        }
        into.extend_from_slice(STANDARD.encode(&self.line).as_bytes());
        self.line.clear();
    }
}

fn escaped(octet: u8) -> [u8; 3] {
    const DIGITS: &[u8; 16] = b"0123456789ABCDEF";
    let digit = |value: u8| DIGITS.get(usize::from(value)).copied().unwrap_or(b'0');
    [b'=', digit(octet >> 4), digit(octet & 15)]
}
