//! The results of one attempt so far: which of them the log lacks, and when they are worth a note.

use super::result::{RecipientResult, Verdict};
use crate::limits::queue::{FAILURE_NOTE_AFTER, NOTE_AFTER};
use cluster::runtime::Instant;
use mail_junk::spam::outgoing::is_about_recipient;
use std::collections::BTreeMap;

/// Results by what the log knows of them.
#[derive(Default)]
pub(super) struct Known {
    /// Not in the log.
    pub(super) fresh: Vec<RecipientResult>,
    /// Whether a note has been taken by the log.
    pub(super) has_note: bool,
    /// When the first fresh recipient was delivered.
    delivered_at: Option<Instant>,
    /// When the first fresh recipient was refused.
    refused_at: Option<Instant>,
    /// Recipients that other servers have accepted.
    pub(super) relayed: u32,
    /// The positions of the recipients that were refused for their address.
    pub(super) refused: Vec<usize>,
    /// See [`super::sorting::Sorted::repeats`].
    pub(super) repeats: BTreeMap<u32, Vec<u32>>,
}

impl Known {
    /// Adds the results of the places that repeat an address.
    pub(super) fn with_repeats(&self, mut results: Vec<RecipientResult>) -> Vec<RecipientResult> {
        let mut shared = Vec::new();
        for result in &results {
            let places = self.repeats.get(&result.recipient).into_iter().flatten();
            shared.extend(places.map(|place| RecipientResult { recipient: *place, ..result.clone() }));
        }
        results.append(&mut shared);
        results
    }

    pub(super) fn add(&mut self, results: Vec<RecipientResult>) {
        for result in &results {
            let now = Instant::now();
            self.relayed += u32::from(matches!(result.verdict, Verdict::Relayed { .. }));
            let is_bounce = result.verdict == Verdict::Refused && is_about_recipient(&result.reply);
            self.refused.extend(is_bounce.then_some(result.recipient as usize));
            match result.verdict {
                Verdict::Delivered | Verdict::Relayed { .. } | Verdict::Discarded => {
                    self.delivered_at = self.delivered_at.or(Some(now))
                }
                Verdict::Refused => self.refused_at = self.refused_at.or(Some(now)),
                Verdict::Later | Verdict::Soon => {}
            }
        }
        self.fresh.extend(results);
    }

    /// When the next note is due; `None` while nothing is worth one.
    pub(super) fn note_at(&self) -> Option<Instant> {
        let delivered = self.delivered_at.map(|at| at + NOTE_AFTER);
        let refused = self.refused_at.map(|at| at + FAILURE_NOTE_AFTER);
        delivered.into_iter().chain(refused).min()
    }

    /// Takes out what goes into a note now: final results only, refusals when they have waited for others to join their report.
    pub(super) fn take_for_note(&mut self) -> Vec<RecipientResult> {
        let with_refused = self.refused_at.is_some_and(|at| at + FAILURE_NOTE_AFTER <= Instant::now());
        let goes = |result: &RecipientResult| match result.verdict {
            Verdict::Delivered | Verdict::Relayed { .. } | Verdict::Discarded => true,
            Verdict::Refused => with_refused,
            Verdict::Later | Verdict::Soon => false,
        };
        let (noted, fresh) = std::mem::take(&mut self.fresh).into_iter().partition(goes);
        self.fresh = fresh;
        self.delivered_at = None;
        self.refused_at = self.refused_at.filter(|_| !with_refused);
        noted
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_smtp::Reply;

    fn result(recipient: u32, verdict: Verdict) -> RecipientResult {
        RecipientResult {
            recipient,
            verdict,
            reply: Reply::plain(250, "x"),
            host: None,
            protection: None,
            expired: false,
        }
    }

    #[test]
    fn a_repeated_address_shares_the_result_of_its_first_place() {
        let known = Known { repeats: BTreeMap::from([(0, vec![2])]), ..Known::default() };
        let results = known.with_repeats(vec![result(0, Verdict::Refused), result(1, Verdict::Later)]);
        assert_eq!(results, [result(0, Verdict::Refused), result(1, Verdict::Later), result(2, Verdict::Refused)]);
    }

    #[tokio::test(start_paused = true)]
    async fn deliveries_are_noted_soon_and_refusals_together() {
        let (relayed, places) = (Verdict::Relayed { reports: false }, |results: Vec<RecipientResult>| {
            results.iter().map(|result| result.recipient).collect::<Vec<_>>()
        });
        let mut known = Known::default();
        known.add(vec![result(0, Verdict::Later)]);
        assert_eq!(known.note_at(), None);
        known.add(vec![result(1, Verdict::Refused), result(2, relayed)]);
        assert_eq!(known.note_at(), Some(Instant::now() + NOTE_AFTER));
        assert_eq!(places(known.take_for_note()), [2]);
        assert_eq!(known.note_at(), Some(Instant::now() + FAILURE_NOTE_AFTER));
        tokio::time::advance(FAILURE_NOTE_AFTER).await;
        known.add(vec![result(3, Verdict::Refused)]);
        assert_eq!(places(known.take_for_note()), [1, 3]);
        assert_eq!((known.note_at(), places(known.fresh)), (None, vec![0]));
    }
}
