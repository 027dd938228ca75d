//! Streams blobs from a node that has their shard. A blob id always means the same bytes, so another replica resumes a
//! download at the offset where it broke off.

use super::blob::{OpenMessage, locate, open, open_part, unreadable};
use bytes::Bytes;
use mail_api::mail::ByteRange;
use mail_core::accounts::Account;
use mail_core::delegation::{Out, Work};
use mail_flow::outbox::Outbox;
use mail_mailbox::{Download, Mailboxes, on_blocking_thread};
use model::AccountId;
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::ops::Range;

/// Reads blobs of one account in order. Ends with `NonExistent` at one that the user may not read.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct ReadBlobs {
    user: Account,
    account: AccountId,
    /// Those that have not ended.
    blobs: VecDeque<String>,
    /// What the client wants of each.
    range: Option<ByteRange>,
    /// The bytes of the first blob that are still to be sent, once it has started.
    rest: Option<Range<u64>>,
}

/// Each blob is a `Start`, any number of `Piece`s, and an `End`.
#[derive(Serialize, Deserialize)]
pub(super) enum BlobEvent {
    /// As in [`mail_api::mail::Blob`].
    Start {
        size: Option<u64>,
        range: Option<Range<u64>>,
    },
    Piece(Bytes),
    End,
}

impl ReadBlobs {
    pub fn new(user: &Account, account: AccountId, blobs: Vec<String>, range: Option<ByteRange>) -> ReadBlobs {
        ReadBlobs { user: user.clone(), account, blobs: blobs.into(), range, rest: None }
    }
}

impl Work for ReadBlobs {
    const KIND: &'static str = "jmap.blobs";
    type Context = (Mailboxes, Outbox);
    type Answer = BlobEvent;

    fn advance(&mut self, answer: &BlobEvent) {
        match answer {
            BlobEvent::Start { range, .. } => self.rest = Some(range.clone().unwrap_or(0..u64::MAX)),
            BlobEvent::Piece(piece) => {
                self.rest = self.rest.take().map(|rest| rest.start + piece.len() as u64..rest.end);
            }
            BlobEvent::End => {
                self.blobs.pop_front();
                self.rest = None;
            }
        }
    }

    async fn run(self, context: (Mailboxes, Outbox), out: Out<BlobEvent>) -> Result<(), StoreError> {
        let ReadBlobs { user, account, blobs, range, mut rest } = self;
        let is_single = blobs.len() == 1;
        let mut last: Option<OpenMessage> = None;
        for blob in blobs {
            let (store, id) = locate(&context, &user, account, &blob).await?;
            let opening = on_blocking_thread(move || {
                if is_single {
                    return Ok((open(&store, &id)?, None));
                }
                open_part(&store, &id, last).map(|(download, message)| (download, Some(message)))
            });
            let (download, message) = opening.await?;
            last = message;
            let mut download = match rest.take() {
                Some(rest) => download.part(rest),
                None => start(download, range, &out).await?,
            };
            while let Some((piece, left)) = download.next().await.map_err(unreadable)? {
                download = left;
                out.send(BlobEvent::Piece(piece.into())).await;
            }
            out.send(BlobEvent::End).await;
        }
        Ok(())
    }
}

/// Announces a blob, and returns the wanted bytes of it.
async fn start(download: Download, wanted: Option<ByteRange>, out: &Out<BlobEvent>) -> Result<Download, StoreError> {
    let Some(wanted) = wanted else {
        let size = download.size();
        out.send(BlobEvent::Start { size, range: None }).await;
        return Ok(download);
    };
    let (size, download) = download.measure().await.map_err(unreadable)?;
    let range = wanted.within(size);
    out.send(BlobEvent::Start { size: Some(size), range: Some(range.clone()) }).await;
    Ok(download.part(range))
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::GroupId;

    #[test]
    fn what_remains_begins_after_the_last_byte_received() {
        let user = Account { id: AccountId(7), shard: GroupId(1), address: "ann@example.org".into() };
        let mut work = ReadBlobs::new(&user, user.id, vec!["one".into(), "two".into()], None);
        let piece = BlobEvent::Piece(Bytes::from_static(b"abc"));
        let mut after = |event: &BlobEvent| {
            work.advance(event);
            (work.blobs.len(), work.rest.clone())
        };
        assert_eq!(after(&BlobEvent::Start { size: None, range: None }), (2, Some(0..u64::MAX)));
        assert_eq!(after(&piece), (2, Some(3..u64::MAX)));
        assert_eq!(after(&BlobEvent::End), (1, None));
        assert_eq!(after(&BlobEvent::Start { size: Some(20), range: Some(5..9) }), (1, Some(5..9)));
        assert_eq!(after(&piece), (1, Some(8..9)));
        assert_eq!(after(&BlobEvent::End), (0, None));
    }
}
