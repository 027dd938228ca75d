//! Downloads many parts of a message, which is opened and parsed once. Access is checked for each part (I18).

use super::UserMail;
use crate::jmap::store::AccountStore;
use crate::mailbox::{Download, blocking_io};
use futures::stream::BoxStream;
use futures::{FutureExt, StreamExt, stream};
use mail_api::mail::Content;
use model::{AccountId, BodyHash};
use protocols::jmap::blob::{self, Walker};
use protocols::jmap::ids::{self, BlobId};
use std::io;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

struct OpenMessage {
    hash: BodyHash,
    whole: Download,
    walker: Walker,
}

impl UserMail {
    pub(super) fn download_parts(
        self: Arc<Self>,
        account: &str,
        blobs: Vec<String>,
    ) -> BoxStream<'static, io::Result<Content>> {
        let account = ids::parse_account(account);
        let parts = stream::try_unfold((self, blobs.into_iter(), None), move |(mail, mut blobs, open)| async move {
            let Some(blob) = blobs.next() else { return Ok(None) };
            let blob = account.zip(BlobId::parse(&blob)).ok_or(io::ErrorKind::NotFound)?;
            let (content, open) = mail.download_part(blob, open).await?;
            Ok::<_, io::Error>(Some((content, (mail, blobs, Some(open)))))
        });
        parts.boxed()
    }

    async fn download_part(
        &self,
        blob: (AccountId, BlobId),
        open: Option<OpenMessage>,
    ) -> io::Result<(Content, OpenMessage)> {
        let (backend, (account, id)) = (&self.backend, blob.clone());
        let store = backend.mailboxes.store_for(&self.owner, account, &backend.outbox, CancellationToken::new());
        let (_, store) = store.boxed().await.map_err(io::Error::other)?;
        let (download, open) = blocking_io(move || find(&store, &id, open)).await?;
        let content = stream::try_unfold(download, Download::next).boxed();
        Ok((self.until_revoked(backend.while_shared(&self.owner, blob, content)), open))
    }
}

fn find(store: &AccountStore, id: &BlobId, open: Option<OpenMessage>) -> io::Result<(Download, OpenMessage)> {
    let found = blob::find(store, &BlobId { of: id.of, parts: Vec::new() });
    let source = found.map_err(|_| io::Error::other("cannot read the message"))?.ok_or(io::ErrorKind::NotFound)?;
    let mut open = match open.filter(|open| open.hash == source.hash) {
        Some(open) => open,
        None => {
            let whole = match source.held {
                Some(bytes) => Download::shared(bytes),
                None => Download::whole(store.bodies.open_whole(&source.hash, source.size)?),
            };
            OpenMessage { hash: source.hash, whole, walker: Walker::new(source.hash, source.size, None) }
        }
    };
    let download = open.whole.at_steps(&mut open.walker, &id.parts)?.ok_or(io::ErrorKind::NotFound)?;
    Ok((download, open))
}
