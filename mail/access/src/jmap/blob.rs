//! Finds and opens the blobs that a client downloads (RFC 8620 section 6.2).

use super::sharing::{await_accounts, store_for};
use super::store::AccountStore;
use futures::FutureExt;
use mail_core::accounts::Account;
use mail_core::delegation::Call;
use mail_flow::outbox::Outbox;
use mail_mailbox::{Download, Mailboxes, on_blocking_thread};
use model::{AccountId, BodyHash};
use protocols_base::store::StoreError;
use protocols_jmap::blob::{self, Source, Walker};
use protocols_jmap::ids::BlobId;
use serde::{Deserialize, Serialize};
use std::io;
use tokio_util::sync::CancellationToken;

/// Succeeds if the user may read a blob now; `NonExistent` if not.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct HasBlob {
    pub user: Account,
    pub account: AccountId,
    pub blob: String,
}

/// A message that is opened and parsed once for many of its parts.
pub(super) struct OpenMessage {
    hash: BodyHash,
    whole: Download,
    walker: Walker,
}

impl Call for HasBlob {
    const KIND: &'static str = "jmap.has-blob";
    type Context = (Mailboxes, Outbox);
    type Answer = ();

    async fn run(self, context: (Mailboxes, Outbox)) -> Result<(), StoreError> {
        let (store, id) = locate(&context, &self.user, self.account, &self.blob).await?;
        on_blocking_thread(move || find(&store, &id).map(drop)).await
    }
}

/// The account with the user's present rights (I18), and the parsed id.
pub(super) async fn locate(
    context: &(Mailboxes, Outbox),
    user: &Account,
    account: AccountId,
    blob: &str,
) -> Result<(AccountStore, BlobId), StoreError> {
    let (mailboxes, outbox) = context;
    let id = BlobId::parse(blob).ok_or(StoreError::NonExistent)?;
    await_accounts(&outbox.directory, [user.id, account]).await?;
    let (_, store) = store_for(mailboxes, user, account, outbox, CancellationToken::new()).boxed().await?;
    Ok((store, id))
}

/// Opens one blob by the cached structure of its message. Blocks.
pub(super) fn open(store: &AccountStore, id: &BlobId) -> Result<Download, StoreError> {
    let source = find(store, id)?;
    let view = source.view(store).map_err(unreadable)?;
    Ok(open_whole(store, &source)?.decoding(view, source.range, source.encoding))
}

/// Opens one of many parts; `last` is the message of the part before. Blocks.
pub(super) fn open_part(
    store: &AccountStore,
    id: &BlobId,
    last: Option<OpenMessage>,
) -> Result<(Download, OpenMessage), StoreError> {
    let source = find(store, &BlobId { of: id.of, parts: Vec::new() })?;
    let mut message = match last.filter(|last| last.hash == source.hash) {
        Some(last) => last,
        None => {
            let walker = Walker::new(source.hash, source.size, None);
            OpenMessage { hash: source.hash, whole: open_whole(store, &source)?, walker }
        }
    };
    let download = message.whole.at_steps(&mut message.walker, &id.parts).map_err(unreadable)?;
    Ok((download.ok_or(StoreError::NonExistent)?, message))
}

fn find(store: &AccountStore, id: &BlobId) -> Result<Source, StoreError> {
    blob::find(store, id).map_err(|_| StoreError::Unavailable)?.ok_or(StoreError::NonExistent)
}

fn open_whole(store: &AccountStore, source: &Source) -> Result<Download, StoreError> {
    if let Some(bytes) = &source.held {
        return Ok(Download::shared(bytes.clone()));
    }
    store.bodies.open_whole(&source.hash, source.size).map(Download::whole).map_err(|error| {
        tracing::warn!(%error, hash = source.hash.to_hex(), "failed to read a blob");
        StoreError::Unavailable
    })
}

/// Another replica may be able to read it.
pub(super) fn unreadable(error: io::Error) -> StoreError {
    tracing::warn!(%error, "failed to read a blob");
    StoreError::Unavailable
}
