//! Counts the documents on their way to tantivy's indexing thread, so that they do not pile up before it.

use crate::limits::{WAIT_MS, WAITING_BYTES_MAX};
use parking_lot::{Condvar, Mutex};
use std::sync::Arc;
use std::time::Duration;
use tantivy::schema::Value;
use tantivy::{Document, TantivyDocument};

/// Their bytes. Clones share it.
#[derive(Clone, Default)]
pub struct Waiting(Arc<(Mutex<usize>, Condvar)>);

impl Waiting {
    /// Counts a document, after waiting until there is room or the indexing thread seems to be gone.
    pub fn add(&self, document: TantivyDocument) -> Queued {
        let values =
            document.field_values().filter_map(|(_, value)| value.as_str().map(str::as_bytes).or(value.as_bytes()));
        let bytes = values.map(<[u8]>::len).sum();
        let (waiting, taken) = &*self.0;
        let mut waiting = waiting.lock();
        taken.wait_while_for(&mut waiting, |waiting| *waiting > WAITING_BYTES_MAX, Duration::from_millis(WAIT_MS));
        *waiting += bytes;
        Queued { document, bytes, waiting: self.clone() }
    }
}

/// A document that counts until it is dropped.
pub struct Queued {
    /// Its columns.
    pub document: TantivyDocument,
    bytes: usize,
    waiting: Waiting,
}

impl Drop for Queued {
    fn drop(&mut self) {
        let (waiting, taken) = &*self.waiting.0;
        let mut waiting = waiting.lock();
        *waiting -= self.bytes;
        // Not for each document, so that the two threads take long turns.
        if *waiting <= WAITING_BYTES_MAX / 2 {
            taken.notify_all();
        }
    }
}

impl Document for Queued {
    type Value<'a> = <TantivyDocument as Document>::Value<'a>;
    type FieldsValuesIter<'a> = <TantivyDocument as Document>::FieldsValuesIter<'a>;

    fn iter_fields_and_values(&self) -> Self::FieldsValuesIter<'_> {
        self.document.iter_fields_and_values()
    }
}
