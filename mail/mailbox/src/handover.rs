//! Gives a colleague rights in every folder of an account, or takes them back. The owner need not be able to log in.

use super::Mailboxes;
use super::seen::Guest;
use super::sharing::{Other, namespace};
use mail_core::accounts::Account;
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights, acl};
use model::mailbox::{MailboxCommand, view};
use model::{AccountId, Flags, FolderId, Read, UidSet};
use protocols_base::store::StoreError;
use std::collections::BTreeMap;

/// Numbers of folders.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Handover {
    /// Those whose rights change.
    pub changed: usize,
    /// Apart from these, those that the colleague is still denied to read, as a member of a group.
    pub hidden: usize,
    /// Those that a limit keeps from being subscribed, or from getting the owner's read marks.
    pub unprepared: usize,
}

struct Folder {
    id: FolderId,
    name: String,
    differs: bool,
    is_hidden: bool,
}

impl Mailboxes {
    /// The colleague's own entry in each folder that has one, with the folder's name. What is denied to anyone counts
    /// as not allowed, since a hand-over lifts that denial.
    ///
    /// # Errors
    /// As [`Mailboxes::read`].
    pub async fn grants_to(
        &self,
        owner: &Account,
        colleague: AccountId,
    ) -> Result<Vec<(FolderId, String, Grant)>, StoreError> {
        let account = owner.id;
        let look = move |rows: &dyn Read| {
            let mut found = Vec::new();
            for folder in view::folders(rows, account)? {
                let list = acl(rows, account, folder.id)?.0;
                let denied = list.get(&Grantee::Anyone).map_or(Rights::NONE, |anyone| anyone.denied);
                if let Some(own) = list.get(&Grantee::Account(colleague)) {
                    found.push((folder.id, folder.row.name, Grant { allowed: own.allowed & !denied, ..*own }));
                }
            }
            Ok(found)
        };
        self.read(owner.shard, look).await
    }

    /// Ends a hand-over: the colleague has the `earlier` entries again, and no others.
    ///
    /// # Errors
    /// As [`Mailboxes::change`]. A repeated call finishes the work.
    pub async fn take_back(
        &self,
        owner: &Account,
        colleague: &Account,
        earlier: &BTreeMap<FolderId, Grant>,
    ) -> Result<(), StoreError> {
        let (guest, present) = (Other::Account(colleague.clone()), self.grants_to(owner, colleague.id).await?);
        for (id, name, _) in &present {
            let grant = earlier.get(id).copied().unwrap_or_default();
            if grant.allowed == Rights::NONE {
                let folder = Folder { id: *id, name: name.clone(), differs: true, is_hidden: false };
                self.prepare(owner, colleague, &folder, false).await?;
            }
            self.change_acl(owner, owner.id, *id, &guest, |list: &mut Acl| list.set(guest.grantee(), grant)).await?;
        }

        let Some((first, ..)) = present.first() else { return Ok(()) };
        self.note_sharing(owner, &guest, *first).await
    }

    /// Makes `allowed` all that the colleague's own entry says in each folder. Where that gives access, the colleague is
    /// subscribed, and has read what the owner has read. Without rights, the subscriptions end.
    ///
    /// # Errors
    /// `Limit` when a folder's list is full; else as [`Mailboxes::change`]. A repeated call finishes the work.
    pub async fn share_all(
        &self,
        owner: &Account,
        colleague: &Account,
        allowed: Rights,
        dry_run: bool,
    ) -> Result<Handover, StoreError> {
        if !dry_run {
            self.know(owner).await?;
            self.know(colleague).await?;
        }
        let (account, other) = (owner.id, colleague.id);
        let groups = self.groups_of(other).await?;
        let look = move |rows: &dyn Read| {
            let mut folders = Vec::new();
            for folder in view::folders(rows, account)? {
                let present = acl(rows, account, folder.id)?;
                let mut list = present.clone();
                grant(&mut list, other, allowed);
                let is_hidden = !list.rights_of(other, &groups).contains(allowed & (Rights::LOOKUP | Rights::READ));
                folders.push(Folder { id: folder.id, name: folder.row.name, differs: list != present, is_hidden });
            }
            Ok(folders)
        };
        let folders = self.read(owner.shard, look).await?;
        let mut handover = Handover {
            changed: folders.iter().filter(|folder| folder.differs && !folder.is_hidden).count(),
            hidden: folders.iter().filter(|folder| folder.is_hidden).count(),
            unprepared: 0,
        };
        if dry_run {
            return Ok(handover);
        }

        let guest = Other::Account(colleague.clone());
        for folder in folders.iter().filter(|folder| folder.differs) {
            // Before the rights, which tell a repeated call that the folder is done.
            if !folder.is_hidden && !self.prepare(owner, colleague, folder, allowed != Rights::NONE).await? {
                handover.unprepared += 1;
            }
            self.change_acl(owner, account, folder.id, &guest, |list: &mut Acl| grant(list, other, allowed)).await?;
        }
        // Also when no list has changed: an earlier call may have ended before this.
        if let Some(folder) = folders.first() {
            self.note_sharing(owner, &guest, folder.id).await?;
        }
        Ok(handover)
    }

    /// Returns false if a limit stands in the way, which must not stop a hand-over.
    async fn prepare(
        &self,
        owner: &Account,
        colleague: &Account,
        folder: &Folder,
        on: bool,
    ) -> Result<bool, StoreError> {
        let namespace = namespace(self, owner.id).map_err(|error| super::broken(&error))?;
        let name = format!("{namespace}{}/{}", owner.address, folder.name);
        let subscribed = self.change(colleague, MailboxCommand::Subscribe { account: colleague.id, name, on }).await;
        let marked = if on { self.copy_read_marks(owner, colleague, folder.id).await } else { Ok(()) };

        let is_done = |outcome| match outcome {
            Ok(()) | Err(StoreError::NonExistent) => Ok(true),
            Err(StoreError::Limit | StoreError::NameTooLong | StoreError::Cannot) => Ok(!on),
            Err(error) => Err(error),
        };
        Ok(is_done(subscribed.map(drop))? & is_done(marked)?)
    }

    /// What the colleague has read before stays read.
    async fn copy_read_marks(&self, owner: &Account, colleague: &Account, folder: FolderId) -> Result<(), StoreError> {
        let account = owner.id;
        let look = move |rows: &dyn Read| {
            let seen = view::states(rows, account, folder)?.into_iter().filter(|it| it.flags.contains(Flags::SEEN));
            Ok(seen.map(|state| state.uid).collect::<UidSet>())
        };
        let uids = self.read(owner.shard, look).await?;
        if uids.ranges().is_empty() {
            return Ok(());
        }
        self.mark_for_guest((owner, folder), Guest(colleague.id), (&uids, true), |_| true).await.map(drop)
    }
}

/// What is denied to anyone is taken out of the other entries instead, so that only the colleague gains it.
pub fn grant(list: &mut Acl, colleague: AccountId, allowed: Rights) {
    let lifted = list.0.get(&Grantee::Anyone).map_or(Rights::NONE, |anyone| anyone.denied & allowed);
    if lifted != Rights::NONE {
        for (grantee, old) in list.0.clone() {
            let denied = if grantee == Grantee::Anyone { old.denied & !lifted } else { old.denied };
            list.set(grantee, Grant { allowed: old.allowed & !lifted, denied });
        }
    }
    list.set(Grantee::Account(colleague), Grant { allowed, denied: Rights::NONE });
}
