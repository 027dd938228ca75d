//! RETR and TOP (RFC 1939 sections 5 and 7): the driver hands a message over piece by piece.

use super::{Mode, Session, State};
use crate::pop3::event::{Event, Refusal, Retrieval};
use crate::pop3::text::TextEncoder;

impl Session {
    /// `lines`: TOP.
    pub(super) fn retrieve(&mut self, number: u32, lines: Option<u64>) {
        if let Some((index, message)) = self.find(number) {
            let retrieval = Retrieval { uid: message.uid, index };
            self.ask(Mode::Retrieve { index, message, lines }, Event::Retrieve(retrieval));
        }
    }

    /// Answers [`Event::Retrieve`] when there is no message to send.
    pub fn refuse_message(&mut self, refusal: Refusal) {
        if let Mode::Retrieve { .. } = self.mode {
            self.mode = Mode::Command;
            self.error(match refusal {
                Refusal::Gone => "This message was deleted by another session",
                _ => "[SYS/TEMP] The message cannot be read now, try again later",
            });
        }
    }

    /// Answers [`Event::Retrieve`] with the next bytes of the message and says whether more of them are wanted. After each piece
    /// the driver calls `poll`, so that what was written leaves.
    pub fn send_message(&mut self, bytes: &[u8]) -> bool {
        self.begin_message();
        match &mut self.mode {
            Mode::Send(encoder) => encoder.encode(bytes, &mut self.output),
            _ => false,
        }
    }

    /// The message is complete, or as much of it as is wanted.
    pub fn end_message(&mut self) {
        self.begin_message();
        match std::mem::replace(&mut self.mode, Mode::Command) {
            Mode::Send(encoder) => encoder.finish(&mut self.output),
            other => self.mode = other,
        }
    }

    fn begin_message(&mut self) {
        let Mode::Retrieve { index, message, lines } = self.mode else { return };
        if lines.is_some() {
            self.ok("");
        } else {
            self.ok(&format!("{} octets", message.size_bytes));
            if let State::Transaction(maildrop) = &mut self.state {
                maildrop.note_retrieved(index);
            }
        }
        self.mode = Mode::Send(TextEncoder::new(lines));
    }
}
