//! LIST and UIDL (RFC 1939 sections 5 and 7): one message, or a line for each that is written as the client takes them.

use super::{Mode, Session, State};
use crate::pop3::maildrop::{Maildrop, Message};
use protocols_base::limits::lines::OUTPUT_BYTES_MAX;

/// What is listed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Sizes,
    UniqueIds,
}

/// A list of all messages, under way.
#[derive(Debug, Clone, Copy)]
pub(super) struct Listing {
    kind: Kind,
    /// The place to go on with.
    next: usize,
}

impl Kind {
    fn line(self, maildrop: &Maildrop, index: usize, message: Message) -> String {
        let number = index + 1;
        match self {
            Kind::Sizes => format!("{number} {}", message.size_bytes),
            Kind::UniqueIds => format!("{number} {}", maildrop.unique_id(message)),
        }
    }
}

impl Session {
    pub(super) fn list(&mut self, kind: Kind, number: Option<u32>) {
        let found = number.and_then(|number| self.find(number));
        let State::Transaction(maildrop) = &self.state else { return };
        match (number, found) {
            (Some(_), Some((index, message))) => {
                let line = kind.line(maildrop, index, message);
                self.ok(&line);
            }
            (Some(_), None) => {}
            (None, _) => {
                let (count, bytes) = maildrop.totals();
                self.ok(&format!("{count} messages ({bytes} octets)"));
                self.mode = Mode::List(Listing { kind, next: 0 });
            }
        }
    }

    pub(super) fn list_more(&mut self, mut listing: Listing) {
        let State::Transaction(maildrop) = &self.state else { return };
        while self.output.len() < OUTPUT_BYTES_MAX {
            let Some((index, message)) = maildrop.next_from(listing.next) else {
                self.output.extend_from_slice(b".\r\n");
                return;
            };
            self.output.extend_from_slice(listing.kind.line(maildrop, index, message).as_bytes());
            self.output.extend_from_slice(b"\r\n");
            listing.next = index + 1;
        }
        self.mode = Mode::List(listing);
    }
}
