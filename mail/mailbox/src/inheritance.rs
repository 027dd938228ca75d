//! Gives a new folder the ACL of its parent (RFC 4314 section 4). The entry applies only if no ACL of the account has
//! changed since the read. It thus never restores a revoked right, and the parent's sharing hints cover the copy.

use super::Mailboxes;
use super::metadata::{id, orphans};
use crate::limits::PROPOSAL_DEADLINE;
use cluster::runtime::timeout;
use mail_core::accounts::Account;
use mail_core::delegation::{Kinds, Query};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::mailbox::sharing::acl;
use model::{AccountId, FolderId, Read, ReadError, Reply, codec};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};

/// The change that copies the ACL of `parent` to `folder`; `None` if the parent shares nothing, or the folder has an
/// ACL. If it is refused as stale, call this again with newer rows.
pub fn copy_acl(
    from: &dyn Read,
    account: AccountId,
    parent: FolderId,
    folder: FolderId,
) -> Result<Option<ObjectChanges>, ReadError> {
    let state = journal::kind(from, account, Kind::ACL)?.state;
    let list = acl(from, account, parent)?;
    if list.0.is_empty() || object::object(from, account, Kind::ACL, &id(folder))?.is_some() {
        return Ok(None);
    }
    let change = ObjectChange { id: id(folder), action: ObjectAction::Create(codec::encode(&list).into()) };
    Ok(Some(ObjectChanges { kind: Kind::ACL, if_in_state: Some(state), changes: vec![change] }))
}

/// [`copy_acl`], preceded by the removal of ACLs whose folders are gone.
#[derive(Serialize, Deserialize)]
struct CopyAcl {
    account: AccountId,
    parent: FolderId,
    folder: FolderId,
}

impl Query for CopyAcl {
    const KIND: &'static str = "mailbox.copy-acl";
    type Answer = Option<ObjectChanges>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let Some(copy) = copy_acl(from, self.account, self.parent, self.folder)? else { return Ok(None) };
        let gone = orphans(from, self.account, Kind::ACL)?;
        let gone = gone.into_iter().map(|id| ObjectChange { id, action: ObjectAction::Destroy });
        Ok(Some(ObjectChanges { changes: gone.chain(copy.changes).collect(), ..copy }))
    }
}

pub(super) fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<CopyAcl>();
}

impl Mailboxes {
    /// Gives `folder` the ACL of `parent`, unless it has one. Retries are limited by time, not by number, because
    /// folders that are created concurrently succeed one at a time.
    ///
    /// # Errors
    /// `Limit` when the account has too many ACLs; else as [`Mailboxes::change`].
    pub async fn inherit_acl(&self, owner: &Account, parent: FolderId, folder: FolderId) -> Result<(), StoreError> {
        let copied = timeout(PROPOSAL_DEADLINE, Box::pin(self.retry_copy_acl(owner, parent, folder))).await;
        copied.unwrap_or(Err(StoreError::Unknown))
    }

    async fn retry_copy_acl(&self, owner: &Account, parent: FolderId, folder: FolderId) -> Result<(), StoreError> {
        let account = owner.id;
        loop {
            let copy = self.delegator.query(owner, CopyAcl { account, parent, folder }).await?;
            let Some(changes) = copy else { return Ok(()) };
            match self.change(owner, MailboxCommand::Objects { account, changes }).await {
                Ok(Reply::Objects { results, .. }) if results.last() == Some(&ObjectResult::Done) => return Ok(()),
                Ok(_) => return Err(StoreError::Limit),
                Err(StoreError::Stale) => {}
                Err(error) => return Err(error),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::Sample;
    use model::mailbox::sharing::{Acl, Grant, Grantee, Rights, is_shared_with};
    use model::mailbox::{Rules, view};

    #[test]
    fn a_right_that_is_revoked_between_read_and_copy_is_not_inherited() {
        let mut sample = Sample::by(Rules::Format5);
        let (account, bob, cy) = (sample.account, Grantee::Account(AccountId(77)), Grantee::Account(AccountId(78)));
        let [parent, folder] = ["a", "a/b"].map(|name| {
            sample.apply(MailboxCommand::CreateFolder { account, name: name.into(), special_use: None });
            view::folder_id(sample.rows(), account, name).unwrap().unwrap()
        });
        let on_parent = |action| {
            let changes = vec![ObjectChange { id: id(parent), action }];
            MailboxCommand::Objects { account, changes: ObjectChanges { kind: Kind::ACL, if_in_state: None, changes } }
        };
        let mut list = Acl::default();
        for grantee in [&bob, &cy] {
            list.set(grantee.clone(), Grant { allowed: Rights::LOOKUP, denied: Rights::NONE });
        }
        sample.apply(on_parent(ObjectAction::Create(codec::encode(&list).into())));
        let changes = copy_acl(sample.rows(), account, parent, folder).unwrap().unwrap();

        list.set(bob.clone(), Grant::default());
        sample.apply(on_parent(ObjectAction::Update { value: codec::encode(&list).into(), unchanged_since: None }));
        sample.apply(MailboxCommand::Objects { account, changes });
        assert!(!is_shared_with(sample.rows(), account, &bob, folder).unwrap(), "bob has a right without a hint");

        let changes = copy_acl(sample.rows(), account, parent, folder).unwrap().unwrap();
        sample.apply(MailboxCommand::Objects { account, changes });
        assert_eq!(acl(sample.rows(), account, folder).unwrap(), list);
        assert_eq!(copy_acl(sample.rows(), account, parent, folder).unwrap(), None);
    }
}
