//! A submitted message that comes without a session, as from the sendmail command. It gets the repairs and bounds of
//! DATA, so that every reader finds the same header section.

use super::super::reply::Reply;
use super::content::Content;
use super::event::Event;
use std::collections::VecDeque;

/// One message while it passes. Its events are `DataChunk`, `HeaderEnd` and `DataAbort`.
pub struct Intake(Content);

impl Intake {
    /// For a message of at most `bytes_max` bytes.
    pub fn new(bytes_max: u64) -> Intake {
        Intake(Content::new(1, bytes_max, true).submitted())
    }

    /// As [`Self::new`], for a BINARYMIME body, which stays unchanged.
    pub fn binary(bytes_max: u64) -> Intake {
        Intake(Content::new(1, bytes_max, false).submitted())
    }

    /// The next bytes, without dot-stuffing; none at the end of the message.
    pub fn push(&mut self, bytes: Vec<u8>) -> VecDeque<Event> {
        let mut events = VecDeque::new();
        if bytes.is_empty() {
            self.0.finish(&mut events);
        } else {
            self.0.take(bytes, &mut events);
        }
        events
    }

    /// Set once the message is over a bound.
    pub fn refusal(&self) -> Option<Reply> {
        self.0.refusal()
    }
}
