//! The attempts of senders that may have stored a message and will never acknowledge it, as this node knows them.
//!
//! A record stays true for ever, so it needs no consensus: a lost one costs a duplicate, a stale one a proposal.

use crate::limits::{ABANDONED_MAX, ABANDONED_PER_CALL_MAX};
use model::{GroupId, MessageId, OperationId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use tokio::sync::watch;

/// One such attempt. Stored and sent between nodes from format 19 on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Abandoned {
    /// The attempt. It is the first field, so that records sort by age.
    pub attempt: OperationId,
    /// A hash of the envelope and the content, which a retry has too.
    pub fingerprint: [u8; 32],
    /// The id under which the message may have been stored.
    pub message: MessageId,
    /// The shard that it was proposed to.
    pub shard: GroupId,
}

/// The newest [`ABANDONED_MAX`] records, numbered from 1 in the order in which this process learned them.
#[derive(Default)]
pub struct AbandonedTable {
    records: Mutex<Records>,
    /// The highest number.
    pub latest: watch::Sender<u64>,
    /// The highest number that is on disk.
    pub saved: watch::Sender<u64>,
}

#[derive(Default)]
struct Records {
    numbers: BTreeMap<Abandoned, u64>,
    /// By fingerprint, those that are not known to have been resumed.
    open: BTreeMap<[u8; 32], BTreeSet<Abandoned>>,
}

impl Records {
    fn close(&mut self, record: &Abandoned) {
        if self.open.get_mut(&record.fingerprint).is_some_and(|same| same.remove(record) && same.is_empty()) {
            self.open.remove(&record.fingerprint);
        }
    }
}

impl AbandonedTable {
    /// Adds those that are new, and returns the highest number.
    pub fn extend(&self, new: &[Abandoned]) -> u64 {
        let mut records = self.records.lock();
        for record in new {
            if records.numbers.contains_key(record) {
                continue;
            }
            self.latest.send_modify(|latest| *latest += 1);
            records.numbers.insert(*record, *self.latest.borrow());
            records.open.entry(record.fingerprint).or_default().insert(*record);
            if records.numbers.len() > ABANDONED_MAX
                && let Some((oldest, _)) = records.numbers.pop_first()
            {
                records.close(&oldest);
            }
        }
        *self.latest.borrow()
    }

    /// The open records with a fingerprint, oldest first.
    pub fn find(&self, fingerprint: &[u8; 32]) -> Vec<Abandoned> {
        self.records.lock().open.get(fingerprint).into_iter().flatten().copied().collect()
    }

    /// Hides a record from [`Self::find`]. It stays known, so that no peer brings it back.
    pub fn close(&self, record: &Abandoned) {
        self.records.lock().close(record);
    }

    /// Every record, oldest first.
    pub fn all(&self) -> Vec<Abandoned> {
        self.records.lock().numbers.keys().copied().collect()
    }

    /// The next records after `number` that fit into a call, and the number to continue after.
    pub fn after(&self, number: u64) -> (Vec<Abandoned>, u64) {
        let records = self.records.lock();
        let later = records.numbers.iter().filter(|(_, at)| **at > number);
        let later: BTreeMap<u64, Abandoned> = later.map(|(record, at)| (*at, *record)).collect();
        let end = later.keys().nth(ABANDONED_PER_CALL_MAX).map_or(*self.latest.borrow(), |next| next - 1);
        (later.into_values().take(ABANDONED_PER_CALL_MAX).collect(), end)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::ABANDONED_FILE_BYTES_MAX;

    fn record(at: usize) -> Abandoned {
        let attempt = OperationId::new(at as u64, [2; 10]);
        Abandoned { attempt, fingerprint: [3; 32], message: OperationId([4; 16]), shard: GroupId(5) }
    }

    #[test]
    fn a_record_has_the_bytes_of_format_19() {
        let bytes = [&[1, 0, 0, 0, 0, 0, 9][..], &[2; 10], &[3; 32], &[4; 16], &[5]].concat();
        assert_eq!(model::codec::encode(&record(9)), bytes);
    }

    #[test]
    fn an_echo_neither_reopens_a_record_nor_is_passed_on() {
        let table = AbandonedTable::default();
        let number = table.extend(&[record(1), record(2)]);
        table.close(&record(1));
        assert_eq!(table.extend(&[record(1)]), number);
        assert_eq!(table.find(&[3; 32]), [record(2)]);
    }

    #[test]
    fn a_full_table_drops_the_oldest_fits_its_file_and_is_sent_whole() {
        let table = AbandonedTable::default();
        let records: Vec<_> = (0..=ABANDONED_MAX).map(record).collect();
        table.extend(&records);
        let latest = table.extend(&[record(0)]);
        assert!(table.find(&[3; 32]) == records[1..]);
        assert!(model::codec::encode(&table.all()).len() <= ABANDONED_FILE_BYTES_MAX);
        let mut sent = Vec::new();
        let mut number = 0;
        while number < latest {
            let (some, end) = table.after(number);
            sent.extend(some);
            number = end;
        }
        assert!(sent == records[1..]);
    }
}
