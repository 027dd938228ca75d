//! Restores a message from its parts in an mbox file, piece by piece: removes quoting and ends lines with CRLF.

use super::entry::{Dialect, Encoding};
use super::separator::FROM;
use memchr::memchr;

/// See the module.
pub struct Decoder {
    encoding: Encoding,
    state: State,
    /// Bytes returned so far.
    size: u64,
}

#[derive(Clone, Copy)]
enum State {
    /// At the start of a line. The end of the previous one is held back, since the export may have added it.
    Start { is_first: bool },
    /// A `>` and so many bytes of `From ` are held back.
    Quoted(usize),
    /// Within a line; a CR may be held back.
    Text { has_return: bool },
}

const TEXT: State = State::Text { has_return: false };

impl Decoder {
    /// At the start of a message.
    pub fn new(encoding: Encoding) -> Decoder {
        Decoder { encoding, state: State::Start { is_first: true }, size: 0 }
    }

    /// Decodes the next bytes and appends them to `out`.
    pub fn push(&mut self, mut piece: &[u8], out: &mut Vec<u8>) {
        let (before, dialect) = (out.len(), self.encoding.dialect);
        while let Some(&first) = piece.first() {
            let used;
            (self.state, used) = match self.state {
                State::Start { .. } => {
                    self.flush(out);
                    let is_quote = first == b'>' && !matches!(dialect, Dialect::Mboxcl2 | Dialect::Eml);
                    if is_quote { (State::Quoted(0), 1) } else { (TEXT, 0) }
                }
                State::Quoted(0) if first == b'>' && dialect == Dialect::Mboxrd => {
                    out.push(first);
                    (State::Quoted(0), 1)
                }
                State::Quoted(matched) if FROM[matched..] == [first] => {
                    out.extend_from_slice(FROM);
                    (TEXT, 1)
                }
                State::Quoted(matched) if FROM[matched] == first => (State::Quoted(matched + 1), 1),
                State::Text { .. } if first == b'\n' => (State::Start { is_first: false }, 1),
                State::Quoted(_) | State::Text { .. } => {
                    self.flush(out);
                    let text = &piece[..memchr(b'\n', piece).unwrap_or(piece.len())];
                    out.extend_from_slice(text.strip_suffix(b"\r").unwrap_or(text));
                    (State::Text { has_return: text.ends_with(b"\r") }, text.len())
                }
            };
            piece = &piece[used..];
        }
        self.size += (out.len() - before) as u64;
    }

    /// Appends the last bytes of the message.
    pub fn finish(self, out: &mut Vec<u8>) {
        if !matches!(self.state, State::Start { .. }) || self.encoding.size != Some(self.size) {
            self.flush(out);
        }
    }

    fn flush(&self, out: &mut Vec<u8>) {
        match self.state {
            State::Start { is_first: false } => out.extend_from_slice(b"\r\n"),
            State::Quoted(matched) => out.extend(b">".iter().chain(&FROM[..matched])),
            State::Text { has_return: true } => out.push(b'\r'),
            _ => {}
        }
    }
}
