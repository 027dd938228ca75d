//! CATENATE (RFC 4469): streams a part of a stored message from the node with the replica. URLFETCH reads parts so too.

use super::views;
use crate::limits::READ_PATIENCE;
use bytes::Bytes;
use mail_core::accounts::Account;
use mail_core::delegation::{Answers, Out, Work};
use mail_mailbox::reading::digests::Part;
use mail_mailbox::reading::download::Download;
use mail_mailbox::reading::lookup::Wanted;
use mail_mailbox::{Mailboxes, on_blocking_thread, unread};
use protocols_base::store::StoreError;
use protocols_imap::fetch::{SectionContent, section_content};
use protocols_imap::store::{PartFolder, PartSource, StatusWant};
use serde::{Deserialize, Serialize};
use std::io;
use tokio_util::sync::CancellationToken;

/// What remains to be read of a part.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct ReadPart {
    owner: Account,
    source: PartSource,
    /// The id of the message's content, and how many octets of the part were received.
    received: Option<(String, u64)>,
}

/// The next octets of a part.
#[derive(Serialize, Deserialize)]
pub(super) struct PartPiece {
    email_id: String,
    pub bytes: Bytes,
}

/// The octets of a part. The errors are `NonExistent`, `Gone` or `Cannot` without such a folder, message or part,
/// `TooBig` before the first octet, and otherwise as [`Mailboxes::read`].
pub(super) fn read(mailboxes: &Mailboxes, owner: &Account, source: PartSource) -> Answers<ReadPart> {
    mailboxes.delegator().stream(owner, ReadPart { owner: owner.clone(), source, received: None }, mailboxes)
}

impl Work for ReadPart {
    const KIND: &'static str = "imap.part";
    type Context = Mailboxes;
    type Answer = PartPiece;

    fn advance(&mut self, piece: &PartPiece) {
        self.received.get_or_insert_with(|| (piece.email_id.clone(), 0)).1 += piece.bytes.len() as u64;
    }

    async fn run(self, mailboxes: Mailboxes, out: Out<PartPiece>) -> Result<(), StoreError> {
        let ReadPart { owner, source, received } = self;
        let bytes_max = source.bytes_max;
        let (email_id, mut part) = find(&mailboxes, &owner, source).await?;
        if part.size().ok_or(StoreError::Internal)? > bytes_max {
            return Err(StoreError::TooBig);
        }
        if let Some((begun, offset)) = received {
            // The name of the folder may have passed to another one.
            if begun != email_id {
                return Err(StoreError::Gone);
            }
            part = part.part(offset..u64::MAX);
        }
        while let Some((bytes, rest)) = part.next().await.map_err(|error| absent(&error))? {
            out.send(PartPiece { email_id: email_id.clone(), bytes: Bytes::from(bytes) }).await;
            part = rest;
        }
        Ok(())
    }
}

/// The id of the message's content, and the part.
async fn find(mailboxes: &Mailboxes, owner: &Account, source: PartSource) -> Result<(String, Download), StoreError> {
    let PartSource { folder, uid, section, partial, .. } = source;
    let folder = match folder {
        PartFolder::Id(folder) => folder,
        PartFolder::Named { name, uidvalidity } => {
            let look = move |from: &dyn model::Read| views::status_of(from, owner.id, &name, StatusWant::default());
            let found = mailboxes.look_up(owner.shard, look).await?.ok_or(StoreError::NonExistent)?;
            if uidvalidity.is_some_and(|uidvalidity| uidvalidity != found.uidvalidity) {
                return Err(StoreError::NonExistent);
            }
            found.folder
        }
    };
    let cancelled = CancellationToken::new();
    let _ends_with_this_future = cancelled.clone().drop_guard();
    let lookup = mailboxes.lookup(owner, folder, Some(READ_PATIENCE), cancelled).await?;
    if lookup.stale {
        return Err(StoreError::Unavailable);
    }
    let turn = mailboxes.turns.take(owner.id).await;
    on_blocking_thread(move || {
        let _turn = turn;
        let digest = (!section.is_whole_message()).then_some(Part::Whole);
        let found = lookup.find(&[uid], Wanted { row: true, thread: false, digest });
        let found = found.map_err(|error| unread(&lookup.view, &error))?;
        let message = found.first().ok_or(StoreError::Gone)?;
        let (body, email_id) = (lookup.source(message), message.facts(None).email_id.to_owned());
        let digest =
            digest.map(|part| lookup.digest(message, &body, part)).transpose().map_err(|error| absent(&error))?;
        let structure = digest.as_ref().map(|digest| &digest.structure);
        let content = section_content(&section, partial, (body.size(), structure), &mut &body);
        match content.map_err(|error| absent(&io::Error::other(error)))?.ok_or(StoreError::Cannot)? {
            SectionContent::Bytes(bytes) => Ok((email_id, Download::held(bytes))),
            SectionContent::Range(range) => {
                let reader = lookup.open(message).map_err(|error| absent(&error))?;
                Ok((email_id, Download::whole(reader).part(range)))
            }
        }
    })
    .await
}

fn absent(error: &io::Error) -> StoreError {
    tracing::warn!(%error, "failed to copy part of a message");
    StoreError::Unavailable
}
