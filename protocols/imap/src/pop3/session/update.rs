//! DELE and QUIT (RFC 1939 sections 5 and 6): messages are deleted at the end of the session, or not at all.

use super::{Mode, Session, State};
use crate::pop3::event::{CloseReason, Event, Refusal};
use model::UidSet;

impl Session {
    pub(super) fn dele(&mut self, number: u32) {
        if let Some((index, message)) = self.find(number)
            && let State::Transaction(maildrop) = &mut self.state
        {
            maildrop.delete(index, message);
            self.ok(&format!("Message {number} will be deleted"));
        }
    }

    pub(super) fn quit(&mut self) {
        let (deleted, retrieved) = match &self.state {
            State::Transaction(maildrop) => (maildrop.deleted(), maildrop.kept()),
            State::Authorization(_) => Default::default(),
        };
        if deleted.is_empty() && retrieved.is_empty() {
            self.ok("Bye");
            return self.close(CloseReason::Quit);
        }
        self.ask(Mode::Update, Event::Update { deleted, retrieved });
    }

    /// Answers [`Event::Update`]. `+OK` promises that the messages are deleted for good (I1).
    pub fn answer_update(&mut self, updated: Result<(), Refusal>) {
        if !matches!(self.mode, Mode::Update) {
            return;
        }
        self.state = State::Authorization(None);
        match updated {
            Ok(()) => self.ok("Bye"),
            Err(_) => self.error("[SYS/TEMP] Some deleted messages were not removed, try again later"),
        }
        self.close(CloseReason::Quit);
    }

    /// Messages that were sent to the client in a session that ended without QUIT.
    pub fn retrieved(&self) -> UidSet {
        match &self.state {
            State::Transaction(maildrop) => maildrop.retrieved(),
            State::Authorization(_) => UidSet::new(),
        }
    }
}
