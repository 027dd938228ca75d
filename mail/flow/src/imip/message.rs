//! Finds the scheduling message in a mail. Most mail has none, and is ruled out without reading its body again.

use super::Calendars;
use super::author::Author;
use crate::limits::dav::ORDINARY_MESSAGES_MAX;
use crate::recipients::Policy;
use crate::scripts::Arrival;
use cluster::runtime::blocking;
use futures::FutureExt as _;
use mail_core::optional::Step;
use mail_mailbox::reading::digests;
use mail_mailbox::reading::source::MessageSource;
use model::{BodyRef, MessageId};
use parking_lot::Mutex;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_base::mime::{calendar_text, mentions_calendar, read_range, scheduling_part};
use protocols_ical::limits::ical::RESOURCE_BYTES_MAX;
use std::io;
use std::sync::Arc;

/// An arriving mail with a scheduling message.
pub struct Scheduling {
    pub(super) id: MessageId,
    /// See [`Arrival::record`].
    pub(super) record: MessageId,
    /// `None` unless it is authenticated.
    pub(super) author: Option<Author>,
    /// `None` if it is too large.
    pub(super) calendar: Option<String>,
}

/// What is read of such a mail.
pub(super) struct Found {
    pub header: Vec<u8>,
    pub calendar: Option<String>,
}

/// Recent messages that have no scheduling part. One that is forgotten is read again (I13).
pub(super) struct Ordinary(Mutex<Vec<Option<u128>>>);

impl Default for Ordinary {
    fn default() -> Self {
        Ordinary(Mutex::new(vec![None; ORDINARY_MESSAGES_MAX]))
    }
}

impl Ordinary {
    fn insert(&self, id: MessageId) {
        let (slot, key) = place(id);
        self.0.lock()[slot] = Some(key);
    }

    pub fn contains(&self, id: MessageId) -> bool {
        let (slot, key) = place(id);
        self.0.lock()[slot] == Some(key)
    }
}

/// Without the last byte, in which the ids of a message's queue rows differ.
fn place(id: MessageId) -> (usize, u128) {
    let key = u128::from_be_bytes(id.0) >> 8;
    (key as usize % ORDINARY_MESSAGES_MAX, key)
}

impl Calendars {
    /// Notes that reception has seen all of a message, and no calendar in it.
    pub(crate) fn note_ordinary(&self, id: MessageId) {
        self.ordinary.insert(id);
    }

    /// `None` for ordinary mail, before the format has calendars, and after a failure (I16).
    pub async fn find(self: &Arc<Self>, arrival: &Arrival) -> Option<Arc<Scheduling>> {
        if self.is_ordinary(arrival.id, &arrival.body) {
            return None;
        }
        let (id, record, submitter) = (arrival.id, arrival.record(), arrival.submitter);
        let complete = move |calendars: &Calendars, found: Found| -> io::Result<Scheduling> {
            let now = calendars.mailboxes.proposer.clock.now();
            let policy = Policy { directory: &calendars.directory, hostname: &calendars.hostname, now };
            let author = Author::of(policy, &found.header, submitter)?;
            Ok(Scheduling { id, record, author, calendar: found.calendar })
        };
        self.read(id, arrival.body.clone(), complete).boxed().await.map(Arc::new)
    }

    /// `false` may be wrong.
    pub(super) fn is_ordinary(&self, id: MessageId, body: &BodyRef) -> bool {
        self.ordinary.contains(id) || body.inline.as_ref().is_some_and(|bytes| !mentions_calendar(bytes))
    }

    /// Scans a body on a blocking thread, and runs `complete` there if it has a scheduling part.
    pub(super) async fn read<T: Send + 'static>(
        self: &Arc<Self>,
        id: MessageId,
        body: BodyRef,
        complete: impl FnOnce(&Calendars, Found) -> io::Result<T> + Send + 'static,
    ) -> Option<T> {
        let (calendars, cluster) = (Arc::clone(self), &self.mailboxes.proposer.cluster);
        let bodies = cluster.bodies();
        let read = blocking(move || -> io::Result<Option<T>> {
            scan(&MessageSource::of(&bodies, &body))?.map(|found| complete(&calendars, found)).transpose()
        });
        match read.await.unwrap_or_else(|error| Err(error.into())) {
            Ok(Some(found)) => return Some(found),
            Ok(None) => self.ordinary.insert(id),
            Err(error) => Step::Scheduling.report_failure(id, error),
        }
        None
    }
}

fn scan(mut source: &MessageSource<'_>) -> io::Result<Option<Found>> {
    let structure = digests::make(source)?.structure;
    let Some((root, part)) = structure.root().zip(scheduling_part(&structure)) else { return Ok(None) };
    let header = read_range(&mut source, root.header.clone(), HEADER_SECTION_BYTES_MAX)?;
    Ok(Some(Found { header, calendar: calendar_text(part, &mut source, RESOURCE_BYTES_MAX)? }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_covers_all_queue_rows_of_its_message_and_no_other_message() {
        let (ordinary, id) = (Ordinary::default(), MessageId::new(1, [7; 10]));
        let (row, in_same_slot) = (MessageId::new(1, [7, 7, 7, 7, 7, 7, 7, 7, 7, 6]), MessageId::new(2, [7; 10]));
        ordinary.insert(id);
        assert_eq!([id, row, in_same_slot].map(|id| ordinary.contains(id)), [true, true, false]);
        ordinary.insert(in_same_slot);
        assert!(!ordinary.contains(id));
    }
}
