//! CATENATE (RFC 4469): finds a part of a stored message, which then streams into a message that is being appended.

use super::views;
use crate::accounts::Account;
use crate::limits::READ_PATIENCE;
use crate::mailbox::digests::Part;
use crate::mailbox::download::Download;
use crate::mailbox::lookup::Wanted;
use crate::mailbox::{Mailboxes, on_blocking_thread, unread};
use protocols::imap::fetch::{SectionContent, section_content};
use protocols::imap::store::{PartFolder, PartSource, StatusWant, StoreError};
use std::io;
use tokio_util::sync::CancellationToken;

/// Finds the octets of a part.
///
/// # Errors
/// `NonExistent`, `Gone` or `Cannot` without such a folder, message or part; otherwise as [`Mailboxes::read`].
pub async fn find(mailboxes: &Mailboxes, owner: &Account, source: PartSource) -> Result<Download, StoreError> {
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
        let body = lookup.source(message);
        let digest =
            digest.map(|part| lookup.digest(message, &body, part)).transpose().map_err(|error| absent(&error))?;
        let structure = digest.as_ref().map(|digest| &digest.structure);
        let content = section_content(&section, partial, (body.size(), structure), &mut &body);
        match content.map_err(|error| absent(&io::Error::other(error)))?.ok_or(StoreError::Cannot)? {
            SectionContent::Bytes(bytes) => Ok(Download::held(bytes)),
            SectionContent::Range(range) => {
                let reader = lookup.open(message).map_err(|error| absent(&error))?;
                Ok(Download::whole(reader).part(range))
            }
        }
    })
    .await
}

fn absent(error: &io::Error) -> StoreError {
    tracing::warn!(%error, "failed to copy part of a message");
    StoreError::Unavailable
}
