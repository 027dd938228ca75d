//! The order of sync, acknowledgement and apply, on a disk whose syncs end when the test ends them.

use super::driver::{GROUP, decode};
use super::workload::{Step, script};
use crate::disk::SimDisk;
use crate::rows::SimRows;
use crate::sim::Power;
use crate::{ApplyItem, LogRecord, Store, SyncClock};
use bytes::Bytes;
use model::codec;
use parking_lot::Mutex;
use std::sync::Arc;

/// Syncs that have begun.
#[derive(Default)]
struct Syncs(Mutex<Vec<Box<dyn FnOnce() + Send>>>);

impl SyncClock for Syncs {
    fn sync(&self, then: Box<dyn FnOnce() + Send>) {
        self.0.lock().push(then);
    }
}

impl Syncs {
    fn end_all(&self) {
        let begun = std::mem::take(&mut *self.0.lock());
        begun.into_iter().for_each(|then| then());
    }
}

#[test]
fn apply_waits_until_the_log_is_durable() {
    let (power, syncs) = (Power::new(u64::MAX, 1), Arc::new(Syncs::default()));
    let (disk, rows) = (SimDisk::new(power.clone()), SimRows::new(power));
    let store = Store::open_with_clock(Arc::new(disk), Arc::new(rows), decode(), syncs.clone()).unwrap();
    let (log, state) = store.group(GROUP).unwrap();
    let Some(Step::Propose(entry)) = script(1, 2).into_iter().next() else { panic!("a script begins with an entry") };

    let told = Arc::new(Mutex::new(Vec::new()));
    let (appended, applied) = (told.clone(), told.clone());
    let record = LogRecord { index: 1, bytes: Bytes::from(codec::encode(&*entry)), bodies: Vec::new() };
    log.append(vec![record], Box::new(move |done| appended.lock().push(("appended", done.is_ok()))));
    let item = ApplyItem { index: 1, position: Bytes::new(), entry: Some(Arc::new(*entry)), membership: None };
    state.apply(vec![item], Box::new(move |done| applied.lock().push(("applied", done.is_ok()))));
    assert_eq!((log.last_index(), log.durable_index()), (Some(1), None), "the entry can be read and is not synced");
    assert_eq!((state.applied(), told.lock().len()), (None, 0));

    syncs.end_all();
    assert_eq!(log.durable_index(), Some(1));
    let mut told = told.lock().clone();
    told.sort_unstable();
    assert_eq!(told, [("appended", true), ("applied", true)]);
}

#[test]
fn a_log_is_recovered_only_when_its_queued_records_are_durable() {
    let (power, syncs) = (Power::new(u64::MAX, 1), Arc::new(Syncs::default()));
    let (disk, rows) = (SimDisk::new(power.clone()), SimRows::new(power));
    let store = Store::open_with_clock(Arc::new(disk), Arc::new(rows), decode(), syncs.clone()).unwrap();
    let (log, _state) = store.group(GROUP).unwrap();
    let record = LogRecord { index: 1, bytes: Bytes::from_static(b"entry"), bodies: Vec::new() };
    log.append(vec![record], Box::new(drop));

    let recovered = Arc::new(Mutex::new(None));
    let told = recovered.clone();
    log.recover(Box::new(move |done| *told.lock() = Some(done.is_ok())));
    assert_eq!(*recovered.lock(), None);

    syncs.end_all();
    syncs.end_all();
    assert_eq!((*recovered.lock(), log.last_index(), log.durable_index()), (Some(true), Some(1), Some(1)));
}
