//! Streams an account's contacts as vCard text, some cards at a time, so that pictures do not fill the memory.

use bytes::Bytes;
use cluster::Bodies;
use mail_core::accounts::Account;
use mail_core::delegation::{Out, Work};
use mail_mailbox::Mailboxes;
use mail_mailbox::reading::source::MessageSource;
use model::{BodyRef, ReadError};
use protocols_base::mime::read_range;
use protocols_base::store::StoreError;
use protocols_jmap::contacts::export::{self, Part};
use serde::{Deserialize, Serialize};

/// See the module.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct ExportContacts {
    pub owner: Account,
    /// The id of one address book; `None` for all.
    pub book: Option<String>,
    pub is_version_4: bool,
    /// The id of the last card that the client has.
    pub after: Option<Vec<u8>>,
}

impl Work for ExportContacts {
    const KIND: &'static str = "jmap.export-contacts";
    type Context = Mailboxes;
    type Answer = Part;

    fn advance(&mut self, answer: &Part) {
        self.after = Some(answer.last.clone());
    }

    async fn run(self, mailboxes: Mailboxes, out: Out<Part>) -> Result<(), StoreError> {
        let ExportContacts { owner: Account { id, shard, .. }, book, is_version_4, mut after } = self;
        loop {
            let (bodies, book) = (mailboxes.proposer.cluster.bodies(), book.clone());
            let read = mailboxes.read(shard, move |rows| {
                let (book, after) = (book.as_deref(), after.as_deref());
                match export::part::<Unread>(rows, id, book, after, is_version_4, &|body| content(&bodies, body)) {
                    Ok(part) => Ok(Ok(part)),
                    Err(Unread::Body) => Ok(Err(StoreError::Unavailable)),
                    Err(Unread::Rows(error)) => Err(error),
                }
            });
            let Some(part) = read.await?? else { return Ok(()) };
            after = Some(part.last.clone());
            out.send(part).await;
        }
    }
}

enum Unread {
    Rows(ReadError),
    Body,
}

impl From<ReadError> for Unread {
    fn from(error: ReadError) -> Unread {
        Unread::Rows(error)
    }
}

fn content(bodies: &Bodies, body: &BodyRef) -> Result<Bytes, Unread> {
    let source = MessageSource::of(bodies, body);
    read_range(&mut &source, 0..body.size, usize::MAX).map(Bytes::from).map_err(|error| {
        tracing::warn!(%error, hash = body.hash.to_hex(), "failed to read a vCard");
        Unread::Body
    })
}
