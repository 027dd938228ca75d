//! Finds the blob that a client downloads (RFC 8620 section 6.2).

use super::Outbox;
use crate::accounts::Account;
use crate::mailbox::{Download, Mailboxes, on_blocking_thread};
use model::AccountId;
use protocols::imap::store::StoreError;
use protocols::jmap::blob;
use protocols::jmap::ids::BlobId;
use tokio_util::sync::CancellationToken;

impl Mailboxes {
    /// The blob of an account; `None` when it has no such one that the user may read.
    ///
    /// # Errors
    /// `Unavailable` when rows or bytes cannot be read now.
    pub async fn download(
        &self,
        user: &Account,
        outbox: &Outbox,
        (account, blob): (AccountId, BlobId),
    ) -> Result<Option<Download>, StoreError> {
        let (_, store) = match self.store_for(user, account, outbox, CancellationToken::new()).await {
            Err(StoreError::NonExistent) => return Ok(None),
            found => found?,
        };
        on_blocking_thread(move || {
            let found = blob::find(&store, &blob).map_err(|_| StoreError::Unavailable)?;
            let Some(source) = found else { return Ok(None) };
            let view = source.view(&store).map_err(|_| StoreError::Unavailable)?;
            let whole = match source.held {
                Some(bytes) => Download::shared(bytes),
                None => Download::whole(store.bodies.open_whole(&source.hash, source.size).map_err(|error| {
                    tracing::warn!(%error, hash = source.hash.to_hex(), "failed to read a blob");
                    StoreError::Unavailable
                })?),
            };
            Ok(Some(whole.decoding(view, source.range, source.encoding)))
        })
        .await
    }
}
