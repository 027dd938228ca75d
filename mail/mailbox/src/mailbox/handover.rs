//! Gives a colleague rights in every folder of an account, or takes them back. The owner need not be able to log in.

use super::Mailboxes;
use super::sharing::Other;
use mail_core::accounts::Account;
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights, acl};
use model::mailbox::view;
use model::{AccountId, Read};
use protocols::imap::store::StoreError;

impl Mailboxes {
    /// Makes `allowed` all that the colleague's own entry says in each folder. Returns in how many folders that
    /// takes a change, and apart from those, in how many the colleague is still denied to read, as a member of a group.
    ///
    /// # Errors
    /// `Limit` when a folder's list is full; else as [`Mailboxes::change`]. A repeated call finishes the work.
    pub async fn share_all(
        &self,
        owner: &Account,
        colleague: &Account,
        allowed: Rights,
        dry_run: bool,
    ) -> Result<(usize, usize), StoreError> {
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
                folders.push((folder.id, list != present, is_hidden));
            }
            Ok(folders)
        };
        let folders = self.read(owner.shard, look).await?;
        let changed = folders.iter().filter(|(_, differs, is_hidden)| *differs && !*is_hidden).count();
        let hidden = folders.iter().filter(|(.., is_hidden)| *is_hidden).count();
        if dry_run {
            return Ok((changed, hidden));
        }
        let differing: Vec<_> = folders.iter().filter(|(_, differs, _)| *differs).map(|(folder, ..)| *folder).collect();
        let guest = Other::Account(colleague.clone());
        for folder in differing {
            self.change_acl(owner, account, folder, &guest, |list: &mut Acl| grant(list, other, allowed)).await?;
        }
        // Also when no list has changed: an earlier call may have ended before this.
        if let Some((folder, ..)) = folders.first() {
            self.note_sharing(owner, &guest, *folder).await?;
        }
        Ok((changed, hidden))
    }
}

/// What is denied to anyone is taken out of the other entries instead, so that only the colleague gains it.
fn grant(list: &mut Acl, colleague: AccountId, allowed: Rights) {
    let lifted = list.0.get(&Grantee::Anyone).map_or(Rights::NONE, |anyone| anyone.denied & allowed);
    if lifted != Rights::NONE {
        for (grantee, old) in list.0.clone() {
            let denied = if grantee == Grantee::Anyone { old.denied & !lifted } else { old.denied };
            list.set(grantee, Grant { allowed: old.allowed & !lifted, denied });
        }
    }
    list.set(Grantee::Account(colleague), Grant { allowed, denied: Rights::NONE });
}
