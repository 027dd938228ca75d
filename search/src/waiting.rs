//! Counts the documents on their way to tantivy's indexing thread, so that they do not pile up before it.

use crate::limits::{WAIT_MS, WAITING_BYTES_MAX};
use model::AccountId;
use parking_lot::{Condvar, Mutex};
use std::sync::Arc;
use std::time::Duration;
use tantivy::{Document, TantivyDocument};
use words::Texts;

/// Their bytes. Clones share it.
#[derive(Clone, Default)]
pub struct Waiting(Arc<(Mutex<usize>, Condvar)>);

impl Waiting {
    /// Counts a document, after waiting until there is room or the indexing thread seems to be gone.
    pub fn add(&self, document: TantivyDocument, texts: Option<(AccountId, Texts)>) -> Queued {
        let bytes = size_of::<Queued>() + texts.as_ref().map_or(0, |(_, texts)| texts.bytes());
        let (waiting, taken) = &*self.0;
        let mut waiting = waiting.lock();
        taken.wait_while_for(&mut waiting, |waiting| *waiting > WAITING_BYTES_MAX, Duration::from_millis(WAIT_MS));
        *waiting += bytes;
        Queued { document, texts, bytes, waiting: self.clone() }
    }
}

/// A document that counts until it is dropped.
pub struct Queued {
    document: TantivyDocument,
    texts: Option<(AccountId, Texts)>,
    bytes: usize,
    waiting: Waiting,
}

impl Queued {
    /// Its texts, which tantivy does not see, and their account.
    pub fn texts(&self) -> Option<&(AccountId, Texts)> {
        self.texts.as_ref()
    }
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
