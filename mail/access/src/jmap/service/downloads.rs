//! Turns the events of [`ReadBlobs`] into the contents of HTTP responses: one blob, or many parts of a message.

use super::{Backend, UserMail};
use crate::jmap::blob_stream::{BlobEvent, ReadBlobs};
use crate::jmap::sharing::target;
use futures::stream::BoxStream;
use futures::{StreamExt, stream};
use mail_api::mail::{Blob, ByteRange, Content};
use mail_core::accounts::Account;
use mail_core::delegation::Answers;
use model::AccountId;
use protocols_base::store::StoreError;
use protocols_jmap::ids;
use std::io;
use std::sync::Arc;
use tokio::sync::{Mutex, OwnedMutexGuard};

/// Locked by the content of one blob until that ends or is dropped.
type Events = Arc<Mutex<Answers<ReadBlobs>>>;

impl Backend {
    /// A blob; `None` when the account has no such one that the user may read.
    pub(super) async fn download(
        self: &Arc<Self>,
        user: &Account,
        account: AccountId,
        blob: String,
        range: Option<ByteRange>,
    ) -> io::Result<Option<Blob>> {
        let events = self.read_blobs(user, account, vec![blob.clone()], range);
        let found = next_blob(events).await?;
        Ok(found.map(|found| Blob { content: self.while_shared(user, account, blob, found.content), ..found }))
    }

    fn read_blobs(&self, user: &Account, account: AccountId, blobs: Vec<String>, range: Option<ByteRange>) -> Events {
        let (work, context) = (ReadBlobs::new(user, account, blobs, range), self.context());
        let target = target(&self.outbox.directory, user, account);
        Arc::new(Mutex::new(self.mailboxes.delegator.stream(target, work, &context)))
    }
}

impl UserMail {
    pub(super) fn download_parts(
        self: Arc<Self>,
        account: &str,
        blobs: Vec<String>,
    ) -> BoxStream<'static, io::Result<Content>> {
        let Some(account) = ids::parse_account(account) else {
            return stream::iter([Err(io::Error::from(io::ErrorKind::NotFound))]).boxed();
        };
        let events = self.backend.read_blobs(&self.owner, account, blobs.clone(), None);
        let start = (self, blobs.into_iter(), events);
        let parts = stream::try_unfold(start, move |(mail, mut blobs, events)| async move {
            let Some(blob) = blobs.next() else { return Ok(None) };
            let found = next_blob(Arc::clone(&events)).await?.ok_or(io::ErrorKind::NotFound)?;
            let content = mail.until_revoked(mail.backend.while_shared(&mail.owner, account, blob, found.content));
            Ok::<_, io::Error>(Some((content, (mail, blobs, events))))
        });
        parts.boxed()
    }
}

/// Skips what the reader has left of the blob before.
async fn next_blob(events: Events) -> io::Result<Option<Blob>> {
    let mut events = events.lock_owned().await;
    loop {
        let event = events.next().await;
        match event {
            Ok(Some(BlobEvent::Start { size, range })) => {
                return Ok(Some(Blob { size, range, content: stream::try_unfold(events, next_piece).boxed() }));
            }
            Ok(Some(BlobEvent::Piece(_) | BlobEvent::End)) => {}
            Ok(None) => return Err(io::ErrorKind::UnexpectedEof.into()),
            Err(StoreError::NonExistent) => return Ok(None),
            Err(error) => return Err(io::Error::other(error)),
        }
    }
}

type Reading = OwnedMutexGuard<Answers<ReadBlobs>>;

/// Only `End` ends a content without an error, so that a part is never taken for the whole.
async fn next_piece(mut events: Reading) -> io::Result<Option<(Vec<u8>, Reading)>> {
    let event = events.next().await.map_err(io::Error::other)?;
    match event {
        Some(BlobEvent::Piece(piece)) => Ok(Some((Vec::from(piece), events))),
        Some(BlobEvent::End) => Ok(None),
        Some(BlobEvent::Start { .. }) | None => Err(io::ErrorKind::UnexpectedEof.into()),
    }
}
