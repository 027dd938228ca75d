//! Blob/copy (RFC 8620 section 6.3) and the Blob extension (RFC 9404). New blobs are uploads of the user.

pub mod copy;
pub mod get;
pub mod lookup;
pub mod upload;

use super::blob::{self, Source};
use super::compose::{Composer, Composition};
use super::error::{MethodError, SetError};
use super::exchange::Created;
use super::ids::BlobId;
use super::store::Store;
use crate::limits::jmap::BLOB_READ_BYTES_MAX;
use model::mailbox::sharing::Rights;
use protocols_base::mime::TransferEncoding;
use protocols_base::store::StoreError;
use serde_json::{Map, Value};

/// Replaces creation ids of blobs wherever a call names a blob (RFC 9404 section 4.1).
pub fn resolve_created(arguments: &mut Map<String, Value>, created: &Created) {
    fn visit(value: &mut Value, is_id: bool, created: &Created) {
        match value {
            Value::Object(members) => resolve_created(members, created),
            Value::Array(items) => items.iter_mut().for_each(|item| visit(item, is_id, created)),
            Value::String(id) if is_id => {
                let found = id.strip_prefix('#').and_then(|name| created.get(name));
                if let Some(found) = found.filter(|found| BlobId::parse(found).is_some()) {
                    id.clone_from(found);
                }
            }
            _ => {}
        }
    }
    for (name, value) in arguments {
        visit(value, matches!(name.as_str(), "blobId" | "blobIds" | "ids"), created);
    }
}

fn find(store: &dyn Store, id: &str) -> Result<Option<Source>, MethodError> {
    BlobId::parse(id).map_or(Ok(None), |id| blob::find(store, &id))
}

/// Counts the bytes that one call reads.
#[derive(Default)]
struct Budget(u64);

impl Budget {
    fn spend(&mut self, bytes: u64) -> Result<(), MethodError> {
        self.0 += bytes;
        if self.0 > BLOB_READ_BYTES_MAX {
            let text = format!("a call is limited to reading {BLOB_READ_BYTES_MAX} octets of blobs");
            return Err(MethodError::new("requestTooLarge", text));
        }
        Ok(())
    }

    /// The decoded size of a blob.
    fn measure(&mut self, store: &dyn Store, source: &Source) -> Result<u64, MethodError> {
        let stored = source.range.end.saturating_sub(source.range.start);
        if source.derived.is_some() {
            // Finding it has read the whole body.
            self.spend(source.size)?;
        } else if source.held.is_some() || source.encoding != TransferEncoding::Identity {
            self.spend(stored)?;
        }
        if source.encoding == TransferEncoding::Identity {
            return Ok(stored);
        }
        let (mut size, mut composer) = (0, Composer::new(Composition::of(source.clone())));
        while let Some(chunk) = composer.next(store)? {
            size += chunk.len() as u64;
        }
        Ok(size)
    }
}

fn check_writable(store: &dyn Store) -> Result<(), MethodError> {
    if let Some(guest) = store.guest().filter(|guest| !guest.has_anywhere(Rights::INSERT)) {
        // RFC 8620 section 3.6.2 reserves accountReadOnly for accounts with `isReadOnly`.
        let kind = if guest.is_read_only() { "accountReadOnly" } else { "forbidden" };
        return Err(MethodError::new(kind, "you may not add messages to this account"));
    }
    Ok(())
}

fn check_size(store: &dyn Store, size: u64) -> Result<(), SetError> {
    let bytes_max = store.message_bytes_max();
    if size > bytes_max {
        return Err(SetError::new("tooLarge", format!("a blob is limited to {bytes_max} octets (maxSizeBlobSet)")));
    }
    Ok(())
}

fn not_stored(error: StoreError) -> SetError {
    match error {
        StoreError::DiskFull => SetError::new("overQuota", "the server's disk is full"),
        _ => SetError::new("serverUnavailable", "the blob cannot be stored now, try again later"),
    }
}
