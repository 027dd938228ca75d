//! SELECT of a session: a snapshot of a folder, and news of every change behind it.

use super::selected::Selected;
use super::{Answer, MailboxSession, views};
use crate::accounts::Account;
use model::{FolderId, Read};
use protocols::imap::store::{Reply, Rights, StoreError};

impl MailboxSession {
    pub(super) async fn select(&mut self, name: String, since: Option<(u32, u64)>, rights: Rights) -> Answer {
        self.leave_folder();
        let owner = self.owner()?;
        // Listening begins before the snapshot is taken, so that nothing falls between them.
        let seen_news = self.guest().map(|guest| self.mailboxes.listen_for_guest(owner.id, guest));
        let mut folder = self.likely_folder(&owner, &name).await?;
        let mut folder_news = self.mailboxes.listen(owner.id, folder);
        let mut snapshot = self.snapshot(name.clone(), since).await?.ok_or_else(|| self.missing())?;
        if snapshot.folder != folder {
            (folder, folder_news) = (snapshot.folder, self.mailboxes.listen(owner.id, snapshot.folder));
            let again = self.snapshot(name, since).await?.filter(|snapshot| snapshot.folder == folder);
            snapshot = again.ok_or_else(|| self.missing())?;
        }
        if self.behind.has_old_rows() {
            // The client knows of changes that have not come here: its cache is newer than these rows.
            if since.is_some_and(|known| known > (snapshot.uidvalidity, snapshot.highest_modseq)) {
                return Err(StoreError::Unavailable);
            }
            snapshot.stale = true;
            self.behind.note_snapshot(true);
            self.behind.tell_again();
        }
        (snapshot.folder, snapshot.rights) = (self.shown(folder), rights);
        let (shown, keywords) = (snapshot.folder, snapshot.keywords.clone());
        let uidvalidity = snapshot.uidvalidity;
        self.selected =
            Some(Selected { shown, uidvalidity, keywords, stored: None, folder: folder_news, seen: seen_news });
        Ok(Reply::Selected(Box::new(snapshot)))
    }

    /// The folder that has this name unless it has just passed to another one. Local rows save a round trip to the leader.
    async fn likely_folder(&mut self, owner: &Account, name: &str) -> Result<FolderId, StoreError> {
        let look = |from: &dyn Read| views::folder_id(from, owner.id, name);
        match self.local_folder(owner, name) {
            Some(folder) => Ok(folder),
            None => self.look_up_or_stale(owner, look).await?.ok_or_else(|| self.missing()),
        }
    }

    /// The folder that has this name in the rows of this node, which may be out of date.
    pub(super) fn local_folder(&self, owner: &Account, name: &str) -> Option<FolderId> {
        let rows = self.mailboxes.proposer.cluster.read_stale(owner.shard).ok()?;
        views::folder_id(&rows, owner.id, name).ok()?
    }

    pub(super) async fn snapshot(
        &mut self,
        name: String,
        since: Option<(u32, u64)>,
    ) -> Result<Option<protocols::imap::store::Selected>, StoreError> {
        let (snapshots, guest) = (self.mailboxes.snapshots.clone(), self.guest());
        let select = move |from: &dyn Read, account| {
            let selected = views::select(from, &snapshots, account, &name, since)?;
            match (guest, selected) {
                (Some(guest), Some(selected)) => guest.selected(from, account, selected).map(Some),
                (_, selected) => Ok(selected),
            }
        };
        self.read_or_stale(select).await
    }
}
