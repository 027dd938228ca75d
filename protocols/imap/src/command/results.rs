//! The untagged responses of SEARCH, SORT and THREAD, in pieces: a line may have a number for each message of a mailbox.

use std::collections::VecDeque;

use super::step::{Finish, Running, Step};
use super::sync::Then;
use crate::core::Core;
use crate::encode;
use crate::limits::imap::OUTPUT_BYTES_PAUSE;
use crate::order::ThreadPart;

/// A part of a response.
pub(super) enum Piece {
    Text(String),
    /// ` 1 2 3`
    Numbers(Vec<u32>),
    /// `5,1:3`, in this order; ranges rise (RFC 5267 section 3.2).
    Set(Vec<u32>),
    /// `100 100`: messages have the words or do not, so that all that match are as relevant (RFC 6203 section 4).
    Scores(usize),
    /// `(2)(3 6 (4)(44))`
    Threads(Vec<ThreadPart>),
}

impl Piece {
    /// Writes what begins at a place; gives the place to go on with, or none at the end.
    fn write(&self, out: &mut Vec<u8>, at: usize) -> Option<usize> {
        match self {
            Piece::Text(text) => {
                out.extend_from_slice(text.as_bytes());
                return None;
            }
            Piece::Numbers(numbers) => {
                let number = *numbers.get(at)?;
                out.push(b' ');
                encode::number(out, number.into());
            }
            Piece::Set(numbers) => {
                let rest = numbers.get(at..)?;
                let first = *rest.first()?;
                let follows = |(far, number): &(u64, &u32)| u64::from(first) + far == u64::from(**number);
                let length = (0..).zip(rest).take_while(follows).count();
                if at > 0 {
                    out.push(b',');
                }
                encode::range(out, first, rest[length - 1]);
                return Some(at + length);
            }
            Piece::Scores(count) => {
                if at >= *count {
                    return None;
                }
                out.extend_from_slice(if at == 0 { "100" } else { " 100" }.as_bytes());
            }
            Piece::Threads(parts) => {
                let part = parts.get(at)?;
                let is_behind_message = at > 0 && matches!(parts.get(at - 1), Some(ThreadPart::Message(_)));
                if is_behind_message && *part != ThreadPart::Close {
                    out.push(b' ');
                }
                match part {
                    ThreadPart::Open => out.push(b'('),
                    ThreadPart::Message(number) => encode::number(out, (*number).into()),
                    ThreadPart::Close => out.push(b')'),
                }
            }
        }
        Some(at + 1)
    }
}

/// A response on its way.
pub(super) struct Response {
    pieces: VecDeque<Piece>,
    /// Where the first piece goes on.
    at: usize,
    then: Then,
}

impl Response {
    /// Writes the pieces as one line and ends the command.
    pub fn write(pieces: Vec<Piece>, core: &mut Core, finish: Finish) -> Step {
        Self::write_then(pieces, core, Box::new(move |_| finish.into()))
    }

    /// Writes the pieces as one line and goes on.
    pub fn write_then(pieces: Vec<Piece>, core: &mut Core, then: Then) -> Step {
        let mut pieces = VecDeque::from(pieces);
        pieces.push_back(Piece::Text("\r\n".into()));
        Box::new(Response { pieces, at: 0, then }).resume(core)
    }
}

impl Running for Response {
    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        while let Some(piece) = self.pieces.front() {
            if core.out.len() >= OUTPUT_BYTES_PAUSE {
                return Step::More(self);
            }
            match piece.write(&mut core.out, self.at) {
                Some(next) => self.at = next,
                None => {
                    self.pieces.pop_front();
                    self.at = 0;
                }
            }
        }
        (self.then)(core)
    }
}
