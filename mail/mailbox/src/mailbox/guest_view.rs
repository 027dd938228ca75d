//! Shows a mailbox of another user with the guest's own `\Seen` ([`model::mailbox::seen`]).

use super::seen::Guest;
use model::mailbox::seen::seen;
use model::mailbox::{row, view};
use model::{AccountId, FolderId, ModSeq, Read, ReadError};
use protocols::imap::store::{Changes, MailboxStatus, Selected};
use std::sync::Arc;

impl Guest {
    /// The mailbox as the guest selects it.
    pub fn selected(self, from: &dyn Read, owner: AccountId, mut selected: Selected) -> Result<Selected, ReadError> {
        let seen = seen(from, owner, selected.folder, self.0)?;
        let messages = Arc::make_mut(&mut selected.messages);
        seen.mark(messages);
        selected.highest_modseq = selected.highest_modseq.max(seen.modseq());
        selected.has_own_seen = true;
        Ok(selected)
    }

    /// Changes since a MODSEQ, with those of what the guest has read.
    pub fn changes(
        self,
        from: &dyn Read,
        (owner, folder): (AccountId, FolderId),
        since: ModSeq,
        mut changes: Changes,
    ) -> Result<Changes, ReadError> {
        let seen = seen(from, owner, folder, self.0)?;
        let others = seen.changed_since(since).without(changes.changed.iter().map(|state| state.uid));
        changes.changed.extend(view::states_of(from, owner, folder, &others)?);
        changes.changed.sort_unstable_by_key(|state| state.uid);
        seen.mark(&mut changes.changed);
        changes.highest_modseq = changes.highest_modseq.max(seen.modseq());
        Ok(changes)
    }

    /// The counts of a mailbox as the guest sees them.
    pub fn status(self, from: &dyn Read, owner: AccountId, status: MailboxStatus) -> Result<MailboxStatus, ReadError> {
        let Some(row) = row::folder(from, owner, status.folder)? else { return Ok(status) };
        let seen = seen(from, owner, status.folder, self.0)?;
        let unseen = seen.unseen(from, owner, &view::FolderView { id: status.folder, row })?;
        let highest_modseq = status.highest_modseq.max(seen.modseq());
        Ok(MailboxStatus { unseen: u32::try_from(unseen).unwrap_or(u32::MAX), highest_modseq, ..status })
    }
}
