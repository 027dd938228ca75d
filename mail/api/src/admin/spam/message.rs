//! A message that an administrator hands to the spam filter, from a file or a clipboard.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The beginning of a message, with CRLF. Base64 in JSON. It has no `Debug`, so that it cannot be logged.
#[derive(Clone, PartialEq)]
pub struct SpamMessage(Vec<u8>);

impl SpamMessage {
    /// The rest of a longer message is left out, so that it fits into one request on the admin socket.
    pub const BYTES_MAX: usize = 2 << 20;

    /// Takes any line ends, and skips a byte order mark, blank lines and an mbox `From` line at the start.
    ///
    /// # Errors
    /// When no header field follows.
    pub fn parse(file: &[u8]) -> Result<SpamMessage, &'static str> {
        let file = match file {
            [0xff, 0xfe, ..] | [0xfe, 0xff, ..] => return Err("this is UTF-16; save the original message as .eml"),
            [0xd0, 0xcf, 0x11, 0xe0, ..] => return Err("this is an Outlook or Office file; save the message as .eml"),
            [0x1f, 0x8b, ..] | [b'P', b'K', 3, 4, ..] => return Err("this is a compressed file; unpack it first"),
            [0xef, 0xbb, 0xbf, rest @ ..] | rest => rest.trim_ascii_start(),
        };
        let line_end = if file.contains(&b'\n') { b'\n' } else { b'\r' };
        let mut lines = file.split_inclusive(|byte| *byte == line_end).peekable();
        lines.next_if(|line| line.starts_with(b"From ") && !SpamMessage::is_field(line));
        let first = lines.peek().ok_or("the message is empty")?;
        if !SpamMessage::is_field(first) {
            return Err("not a mail message: expected header fields such as From: at the start");
        }
        let mut bytes = Vec::new();
        while let Some(mut line) = lines.next().filter(|_| bytes.len() < SpamMessage::BYTES_MAX) {
            while let [rest @ .., b'\r' | b'\n'] = line {
                line = rest;
            }
            bytes.extend_from_slice(line);
            bytes.extend_from_slice(b"\r\n");
        }
        bytes.truncate(SpamMessage::BYTES_MAX);
        Ok(SpamMessage(bytes))
    }

    /// Whether a line begins a header field. Stricter than RFC 5322, by which JSON would pass.
    pub fn is_field(line: &[u8]) -> bool {
        let name = line.iter().take_while(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(byte)).count();
        name > 0 && line.split_at(name).1.trim_ascii_start().starts_with(b":")
    }

    /// Header and body.
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    /// Header and body.
    pub fn into_bytes(self) -> Vec<u8> {
        self.0
    }
}

impl Serialize for SpamMessage {
    fn serialize<S: Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
        out.serialize_str(&STANDARD.encode(&self.0))
    }
}

impl<'de> Deserialize<'de> for SpamMessage {
    fn deserialize<D: Deserializer<'de>>(input: D) -> Result<SpamMessage, D::Error> {
        STANDARD.decode(String::deserialize(input)?).map(SpamMessage).map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_is_the_same_however_it_was_saved() {
        let mbox = "From a@b.test Mon Jan  1 00:00:00 2024\nTo: a\n\nb\n";
        for file in ["To: a\n\nb", "To: a\r\rb\r", "\u{feff}\r\nTo: a\r\n\r\nb\r\n", mbox] {
            assert_eq!(SpamMessage::parse(file.as_bytes()).unwrap().as_bytes(), b"To: a\r\n\r\nb\r\n", "{file:?}");
        }
        for file in ["", "From here on\n", "Dear Ann: hello", "{\"a\": 1}", "%PDF-1.7"] {
            assert!(SpamMessage::parse(file.as_bytes()).is_err(), "{file:?}");
        }
    }
}
