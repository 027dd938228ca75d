//! Bounds the concurrent uploads of each account (`maxConcurrentUpload`, RFC 8620 section 2).

use model::AccountId;
use parking_lot::Mutex;
use protocols::limits::jmap::UPLOADS_AT_ONCE_MAX;
use std::collections::HashMap;
use std::sync::Arc;

/// Uploads under way, by account.
#[derive(Clone, Default)]
pub struct Uploads(Arc<Mutex<HashMap<AccountId, usize>>>);

/// The right to send bytes; given back when dropped.
pub struct UploadPlace(Uploads, AccountId);

impl Uploads {
    /// `None` when the account has as many as it may have.
    pub fn begin(&self, account: AccountId) -> Option<UploadPlace> {
        let mut uploads = self.0.lock();
        let count = uploads.entry(account).or_default();
        let is_free = *count < UPLOADS_AT_ONCE_MAX;
        *count += usize::from(is_free);
        is_free.then(|| UploadPlace(self.clone(), account))
    }
}

impl Drop for UploadPlace {
    fn drop(&mut self) {
        let mut uploads = self.0.0.lock();
        let left = uploads.get_mut(&self.1).map_or(0, |count| {
            *count = count.saturating_sub(1);
            *count
        });
        if left == 0 {
            uploads.remove(&self.1);
        }
    }
}
