//! Lines of a message that arrives in pieces. A lone CR or LF ends a line too: that is how the SMTP client sends it
//! (`smtp/client/stuffing.rs`), and what the next host gets is what must be signed.

use memchr::memchr2;

/// A piece of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Piece<'a> {
    /// Octets without CR and LF, never none; a line may have several.
    Text(&'a [u8]),
    /// The line ends.
    End,
}

/// The splitter. It holds nothing back but the knowledge of a CR.
#[derive(Clone, Debug, Default)]
pub(super) struct Lines {
    pending_cr: bool,
}

impl Lines {
    /// The pieces of the next octets, in order.
    pub(super) fn push(&mut self, octets: &[u8], mut take: impl FnMut(Piece<'_>)) {
        let mut rest = octets;
        if self.pending_cr && !rest.is_empty() {
            self.pending_cr = false;
            take(Piece::End);
            rest = rest.strip_prefix(b"\n").unwrap_or(rest);
        }
        while !rest.is_empty() {
            let (text, after) = rest.split_at(memchr2(b'\r', b'\n', rest).unwrap_or(rest.len()));
            if !text.is_empty() {
                take(Piece::Text(text));
            }
            rest = match after {
                [] => return,
                [b'\r'] => {
                    self.pending_cr = true;
                    return;
                }
                [b'\r', b'\n', next @ ..] | [_, next @ ..] => {
                    take(Piece::End);
                    next
                }
            };
        }
    }

    /// The end of the message: whether a line ends there.
    pub(super) fn finish(self) -> Option<Piece<'static>> {
        self.pending_cr.then_some(Piece::End)
    }
}
