//! A look at the rows of a shard's queue: what is due and may get a turn, and what an earlier run of this node left. It decides
//! and keeps nothing.
//!
//! Messages for a destination that many wait for already are left where they are, so that no destination holds up the others.

use crate::limits::queue::{CLAIMED_AT_ONCE_MAX, ORPHANS_MAX, QUEUE_SLEEP_IN_DOUBT, QUEUE_SLEEP_MIN};
use model::queue::row::QueueRow;
use model::queue::view;
use model::{MessageId, NodeId, OperationId, Read, ReadError, UnixMillis};
use std::collections::HashSet;
use std::ops::Range;

/// What a look is for.
pub struct Asked<'a> {
    /// The time.
    pub now: UnixMillis,
    /// Mail that its sender has scheduled within this time waits; see [`cluster::Clock::doubtful_stop`].
    pub doubtful_stop: Option<Range<UnixMillis>>,
    /// This node.
    pub holder: NodeId,
    /// Messages to look at beside those that are due, whatever their destination.
    pub candidates: Vec<MessageId>,
    /// Messages that are being attempted.
    pub is_running: &'a dyn Fn(MessageId) -> bool,
    /// Messages that wait for their destination.
    pub is_parked: &'a dyn Fn(MessageId) -> bool,
    /// What was due before this was seen by an earlier look.
    pub since: UnixMillis,
    /// Nothing is due between that look and this.
    pub next: UnixMillis,
    /// Destinations whose messages are left where they are.
    pub is_crowded: &'a dyn Fn(&str) -> bool,
}

/// What a look found.
#[derive(Debug, Default, PartialEq)]
pub struct Found {
    /// Messages, each with the destination whose turn it needs first.
    pub messages: Vec<(MessageId, String)>,
    /// When to look again.
    pub next: UnixMillis,
    /// Crowded destinations for which there is more.
    pub left: HashSet<String>,
    /// All that was due before this was seen.
    pub seen_until: UnixMillis,
}

/// Looks at the messages that are due, the longest due first, until enough are found.
pub fn due(
    rows: &dyn Read,
    asked: Asked<'_>,
    destination_of: impl Fn(&QueueRow) -> String,
) -> Result<Found, ReadError> {
    let Asked { now, doubtful_stop, holder, candidates, is_running, is_parked, since, next, is_crowded } = asked;
    let is_doubtful =
        |row: &QueueRow| row.was_held() && doubtful_stop.as_ref().is_some_and(|stop| stop.contains(&row.due_at()));
    let (mut found, mut seen) = (Found::default(), HashSet::new());
    let mut look_at = |message: MessageId, may_wait: bool, found: &mut Found| -> Result<(), ReadError> {
        if is_running(message) || is_parked(message) || !seen.insert(message) {
            return Ok(());
        }
        let ours = |row: &QueueRow| row.lease.as_ref().is_some_and(|lease| lease.holder == holder);
        let row = view::message(rows, message)?.filter(|row| (row.due_at() <= now && !is_doubtful(row)) || ours(row));
        let Some(destination) = row.map(|row| destination_of(&row)) else { return Ok(()) };
        if may_wait && is_crowded(&destination) {
            found.left.insert(destination);
        } else {
            found.messages.push((message, destination));
        }
        Ok(())
    };
    for message in candidates {
        look_at(message, false, &mut found)?;
    }
    let mut after = (since, OperationId([0; 16]));
    // The report of an attempt may be in the rows before the attempt has ended: the next look begins there.
    let mut still_running = None;
    loop {
        let page = view::due(rows, after, now, CLAIMED_AT_ONCE_MAX)?;
        for place in &page {
            if found.messages.len() >= CLAIMED_AT_ONCE_MAX {
                break;
            }
            if is_running(place.1) {
                still_running.get_or_insert(place.0);
            }
            look_at(place.1, true, &mut found)?;
            after = *place;
        }
        let is_complete = page.len() < CLAIMED_AT_ONCE_MAX && page.last().is_none_or(|last| *last == after);
        if is_complete || found.messages.len() >= CLAIMED_AT_ONCE_MAX {
            let seen_until = if is_complete { now } else { after.0 };
            found.seen_until = still_running.unwrap_or(seen_until).min(seen_until);
            found.next = match found.messages.is_empty() && found.left.is_empty() {
                _ if next > now => next,
                true => view::next_due(rows, now)?.unwrap_or(UnixMillis::MAX),
                // That scan passes the deleted row of every claim that has ended: a busy queue just looks again soon.
                false => now + QUEUE_SLEEP_MIN.as_millis() as u64,
            };
            if let Some(stop) = &doubtful_stop {
                found.seen_until = found.seen_until.min(stop.start);
                found.next = found.next.min(now + QUEUE_SLEEP_IN_DOUBT.as_millis() as u64);
            }
            return Ok(found);
        }
    }
}

/// What this node claimed in an earlier run; nothing works on it, and its claim would hold it back for minutes.
pub fn claimed_by(rows: &dyn Read, holder: NodeId) -> Result<Vec<MessageId>, ReadError> {
    let (mut claimed, mut after) = (Vec::new(), None);
    loop {
        let page = view::list(rows, after, ROWS_PER_PAGE)?;
        let held = page.iter().filter(|(_, row)| row.lease.as_ref().is_some_and(|lease| lease.holder == holder));
        claimed.extend(held.map(|(message, _)| *message));
        match page.last() {
            Some((last, _)) if claimed.len() < ORPHANS_MAX => after = Some(*last),
            _ => return Ok(claimed),
        }
    }
}

/// Rows read at a time when a shard's queue starts.
const ROWS_PER_PAGE: usize = 256;

#[cfg(test)]
mod tests {
    use super::*;
    use model::queue::row::{Content, DsnEnvelope, Notify, Progress, QueueRecipient};
    use model::{BodyHash, codec, key};
    use std::collections::BTreeMap;
    use std::ops::ControlFlow;

    struct Rows(BTreeMap<Vec<u8>, Vec<u8>>);

    impl Read for Rows {
        fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, ReadError> {
            Ok(self.0.get(key).cloned())
        }

        fn scan(&self, range: Range<&[u8]>, visit: &mut model::txn::Visit<'_>) -> Result<(), ReadError> {
            let rows = self.0.range(range.start.to_vec()..range.end.to_vec());
            let _ = rows.into_iter().try_for_each(|(key, value)| match visit(key, value) {
                ControlFlow::Continue(()) => Some(()),
                ControlFlow::Break(()) => None,
            });
            Ok(())
        }
    }

    fn id(number: u64) -> MessageId {
        OperationId::new(number, [1; 10])
    }

    fn put(rows: &mut Rows, number: u64, at: UnixMillis, to: &str) {
        let recipient = QueueRecipient {
            address: to.into(),
            original: None,
            notify: Notify::default(),
            progress: Progress::Pending,
            last_text: String::new(),
        };
        let row = QueueRow {
            sender: String::new(),
            dsn: DsnEnvelope::default(),
            content: Content::default(),
            accepted_at: at,
            expires_at: u64::MAX,
            next_attempt_at: at,
            attempts: 0,
            delay_told: false,
            hash: BodyHash([0; 32]),
            size: 0,
            lease: None,
            recipients: vec![recipient],
        };
        rows.0.insert(key::queued(id(number)), codec::encode(&row));
        rows.0.insert(key::due(at, id(number)), Vec::new());
    }

    const NOW: UnixMillis = 10_000_000;

    /// A first look: no attempt runs, and the next due time is unknown.
    const FIRST: Asked<'static> = Asked {
        now: NOW,
        doubtful_stop: None,
        holder: NodeId(1),
        candidates: Vec::new(),
        is_running: &|_| false,
        is_parked: &|_| false,
        since: 0,
        next: 0,
        is_crowded: &|_| false,
    };

    fn found(rows: &Rows, asked: Asked<'_>) -> Found {
        due(rows, asked, |row| row.recipients[0].address.clone()).unwrap()
    }

    fn look(rows: &Rows, since: UnixMillis, crowded: &[&str]) -> Found {
        found(rows, Asked { since, is_crowded: &|name| crowded.contains(&name), ..FIRST })
    }

    #[test]
    fn whatever_waits_for_a_crowded_destination_the_others_are_found() {
        let mut rows = Rows(BTreeMap::new());
        (0..20_000).for_each(|number| put(&mut rows, number, 1_000 + number, "dead"));
        put(&mut rows, 20_000, 21_000, "alive");
        put(&mut rows, 20_001, NOW + 5, "alive");
        let first = look(&rows, 0, &[]);
        assert_eq!(first.messages.len(), CLAIMED_AT_ONCE_MAX);
        assert_eq!(first.seen_until, 1_000 + CLAIMED_AT_ONCE_MAX as u64 - 1);
        let second = look(&rows, first.seen_until, &["dead"]);
        assert_eq!(second.messages, [(id(20_000), "alive".to_owned())]);
        assert_eq!(
            (second.left, second.next),
            (HashSet::from(["dead".to_owned()]), NOW + QUEUE_SLEEP_MIN.as_millis() as u64)
        );
        assert_eq!(look(&rows, second.seen_until, &["dead"]).next, NOW + 5);
        assert_eq!(second.seen_until, NOW);
        assert_eq!(look(&rows, second.seen_until, &["dead"]).messages, []);
        // One that was parked has its turn.
        let is_crowded = &|name: &str| name == "dead";
        let parked = found(&rows, Asked { candidates: vec![id(7)], since: second.seen_until, is_crowded, ..FIRST });
        assert_eq!(parked.messages, [(id(7), "dead".to_owned())]);
    }

    #[test]
    fn a_message_whose_attempt_has_not_ended_yet_is_seen_again() {
        let mut rows = Rows(BTreeMap::new());
        put(&mut rows, 1, NOW - 9, "a");
        put(&mut rows, 2, NOW - 1, "b");
        let is_running = |message| message == id(1);
        let first = found(&rows, Asked { is_running: &is_running, ..FIRST });
        assert_eq!((first.messages, first.seen_until), (vec![(id(2), "b".to_owned())], NOW - 9));
        assert_eq!(look(&rows, first.seen_until, &[]).messages.len(), 2);
    }

    #[test]
    fn what_is_known_of_the_next_message_is_not_read_again() {
        let mut rows = Rows(BTreeMap::new());
        put(&mut rows, 1, NOW + 9, "a");
        assert_eq!(found(&rows, Asked { next: NOW + 3, ..FIRST }).next, NOW + 3);
        assert_eq!(found(&rows, Asked { next: NOW, ..FIRST }).next, NOW + 9);
    }
}
