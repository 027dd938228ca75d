//! SELECT of a session: a snapshot of a folder, and news of every change behind it.

use super::selected::Selected;
use super::{Answer, MailboxSession, views};
use crate::imap::reads::{FolderNamed, Select};
use mail_core::accounts::Account;
use model::FolderId;
use protocols_base::store::StoreError;
use protocols_imap::store::{Reply, Rights};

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
        match self.local_folder(owner, name) {
            Some(folder) => Ok(folder),
            None => self.read_of_or_stale(owner, FolderNamed(name.to_owned())).await?.ok_or_else(|| self.missing()),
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
    ) -> Result<Option<protocols_imap::store::Selected>, StoreError> {
        let (owner, guest) = (self.owner()?, self.guest());
        let mut found = self.read_or_stale(Select { name, since, guest }).await?;
        if let Some(selected) = found.as_mut().filter(|_| guest.is_none()) {
            // Sessions also share a snapshot that came from another node.
            let (snapshots, folder, modseq) = (&self.mailboxes.snapshots, selected.folder, selected.highest_modseq);
            match snapshots.get(owner.id, folder, modseq) {
                Some(shared) => selected.messages = shared,
                None => snapshots.put(owner.id, folder, modseq, &selected.messages),
            }
        }
        Ok(found)
    }
}
