//! Walks through the oldest mail of a folder, and makes the command that removes some of it.

use crate::limits::FILES_PER_ENTRY;
use model::mailbox::row::MessageRow;
use model::mailbox::{MailboxCommand, view};
use model::txn::prefix_end;
use model::{AccountId, BodyHash, FolderId, Read, ReadError, Reply, Uid, UidSet, codec, key};
use std::ops::ControlFlow;

/// How many messages a [`command`] has removed; `None` when it was refused.
pub fn count(reply: &Reply) -> Option<u64> {
    match reply {
        Reply::Emails { results, .. } => Some(results.len() as u64),
        Reply::Expunged { uids, .. } => Some(uids.len()),
        _ => None,
    }
}

/// Visits the messages from the UID `start` on. They are read in pages, so `visit` may read too.
pub(super) fn scan(
    from: &dyn Read,
    (account, folder): (AccountId, FolderId),
    start: Uid,
    mut visit: impl FnMut(Uid, MessageRow) -> Result<ControlFlow<()>, ReadError>,
) -> Result<(), ReadError> {
    let (end, mut next) = (prefix_end(&key::in_folder(b'M', account, folder)), Some(start));
    while let Some(start) = next {
        let (start, mut page) = (key::message(account, folder, start), Vec::new());
        from.scan(&start..&end, &mut |key, value| {
            page.extend(key::trailing_uid(key).map(|uid| (uid, codec::decode::<MessageRow>(value))));
            if page.len() < FILES_PER_ENTRY { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        next = page.last().filter(|_| page.len() == FILES_PER_ENTRY).and_then(|(uid, _)| uid.checked_add(1));
        for (uid, row) in page {
            if visit(uid, row?)?.is_break() {
                return Ok(());
            }
        }
    }
    Ok(())
}

/// The one entry that removes these messages unless they change first. After a STORE and before an EXPUNGE, their owner
/// could rescue them with `\Deleted` set, and lose them later.
pub(super) fn command(
    from: &dyn Read,
    (account, folder): (AccountId, FolderId),
    messages: &[(Uid, BodyHash)],
) -> Result<Option<MailboxCommand>, ReadError> {
    let uids: UidSet = messages.iter().map(|(uid, _)| *uid).collect();
    let latest = view::states_of(from, account, folder, &uids)?.iter().map(|state| state.modseq).max();
    Ok(latest.map(|since| MailboxCommand::ExpungeUnchanged { account, folder, uids, since }))
}
