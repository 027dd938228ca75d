//! The first bytes of the bodies that clients sent last. Delivery reads a new message's header at once, and opening
//! its file would hash all of it again. These bytes never were on the disk, so they need no verification (I15).

use super::Bodies;
use crate::limits::CACHED_BEGINNINGS_MAX;
use bytes::Bytes;
use model::BodyHash;

impl Bodies {
    /// Up to [`crate::limits::BEGINNING_BYTES`] of a large body that has just arrived. Does not read the disk.
    pub fn cached_beginning(&self, hash: &BodyHash) -> Option<Bytes> {
        self.beginnings.lock().iter().find(|(known, _)| known == hash).map(|(_, bytes)| bytes.clone())
    }

    pub(super) fn cache_beginning(&self, hash: BodyHash, bytes: Bytes) {
        let mut beginnings = self.beginnings.lock();
        beginnings.push_front((hash, bytes));
        beginnings.truncate(CACHED_BEGINNINGS_MAX);
    }
}
