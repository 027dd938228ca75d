//! Splits a message that arrives in pieces: the header section is kept, within its bound, the body goes on in pieces of lines.

use super::lines::{Lines, Piece};
use crate::limits::dkim::HEADER_BYTES_MAX;

/// Takes the parts of a message.
pub(super) trait Sink {
    /// The header section is complete: each line ends in CRLF, the empty line is not in it. `None` when it is beyond its bound.
    fn header(&mut self, section: Option<&[u8]>);
    /// The next piece of the body.
    fn body(&mut self, piece: Piece<'_>);
}

/// The splitter.
#[derive(Clone, Debug, Default)]
pub(super) struct Splitter {
    lines: Lines,
    header: Header,
}

#[derive(Clone, Debug, Default)]
struct Header {
    section: Vec<u8>,
    is_whole: bool,
    is_too_long: bool,
    line_has_text: bool,
}

impl Splitter {
    /// Takes the next octets.
    pub(super) fn push(&mut self, octets: &[u8], sink: &mut impl Sink) {
        let header = &mut self.header;
        self.lines.push(octets, |piece| header.piece(piece, sink));
    }

    /// The message ends here, perhaps without an empty line. Returns the header section.
    pub(super) fn finish(mut self, sink: &mut impl Sink) -> Vec<u8> {
        self.lines.finish().into_iter().for_each(|piece| self.header.piece(piece, sink));
        if !self.header.is_whole {
            if self.header.line_has_text {
                self.header.push(b"\r\n");
            }
            sink.header(self.header.section());
        }
        self.header.section
    }
}

impl Header {
    fn piece(&mut self, piece: Piece<'_>, sink: &mut impl Sink) {
        match piece {
            piece if self.is_whole => sink.body(piece),
            Piece::Text(text) => {
                self.line_has_text = true;
                self.push(text);
            }
            Piece::End if self.line_has_text => {
                self.line_has_text = false;
                self.push(b"\r\n");
            }
            Piece::End => {
                self.is_whole = true;
                sink.header(self.section());
            }
        }
    }

    fn push(&mut self, text: &[u8]) {
        if self.section.len() + text.len() > HEADER_BYTES_MAX {
            self.is_too_long = true;
            self.section = Vec::new();
        }
        if !self.is_too_long {
            self.section.extend_from_slice(text);
        }
    }

    fn section(&self) -> Option<&[u8]> {
        (!self.is_too_long).then_some(&self.section)
    }
}
