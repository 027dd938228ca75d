//! Changes the access control lists of mailboxes, and keeps hints for those who are named there. The lists are the
//! truth ([`model::mailbox::sharing`]); a hint only says where to look.

use super::metadata::{id, orphans};
use super::{Mailboxes, broken};
use crate::accounts::Account;
use crate::delegation::{Kinds, Query};
use crate::limits::PROPOSAL_DEADLINE;
use crate::quota::read_directory;
use crate::replication::propose::propose_until;
use bytes::Bytes;
use faults::Fault;
use model::directory::registry;
use model::directory::{DirectoryCommand, groups, tenants};
use model::limits::ACL_ENTRIES_MAX;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectRow};
use model::mailbox::sharing::{Acl, Grantee, is_shared_with};
use model::{AccountId, Command, FolderId, GroupId, Read, ReadError, codec};
use protocols::imap::store::StoreError;
use protocols::limits::jmap::TRIES_MAX;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Identifiers of RFC 4314 section 2 that stand for every account: there are no anonymous users.
pub const EVERYBODY: [&str; 2] = ["anyone", "authenticated"];

/// What the names of groups begin with: Dovecot's form, then that of Cyrus.
pub const GROUP: [&str; 2] = ["$", "group:"];

/// Who may be given rights.
pub(crate) enum Other {
    Account(Account),
    Anyone,
    Group(String),
}

impl Other {
    pub fn grantee(&self) -> Grantee {
        match self {
            Other::Account(account) => Grantee::Account(account.id),
            Other::Anyone => Grantee::Anyone,
            Other::Group(name) => Grantee::Group(name.clone()),
        }
    }
}

/// The list of a folder, and the ids of lists whose folders are gone.
#[derive(Serialize, Deserialize)]
struct StoredAcl {
    account: AccountId,
    folder: FolderId,
}

impl Query for StoredAcl {
    const KIND: &'static str = "mailbox.stored-acl";
    type Answer = (Option<ObjectRow>, Vec<Vec<u8>>);

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let row = object::object(from, self.account, Kind::ACL, &id(self.folder))?;
        Ok((row, orphans(from, self.account, Kind::ACL)?))
    }
}

#[derive(Serialize, Deserialize)]
struct IsShared {
    account: AccountId,
    grantee: Grantee,
    folder: FolderId,
}

impl Query for IsShared {
    const KIND: &'static str = "mailbox.is-shared";
    type Answer = bool;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        is_shared_with(from, self.account, &self.grantee, self.folder)
    }
}

pub(super) fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<StoredAcl>();
    kinds.query::<IsShared>();
}

impl Mailboxes {
    /// Changes the access control list of a mailbox. [`Mailboxes::note_sharing`] must follow.
    ///
    /// # Errors
    /// `Limit` when it has too many entries; else as [`Mailboxes::change`].
    pub(crate) async fn change_acl(
        &self,
        owner: &Account,
        folder: FolderId,
        edit: impl Fn(&mut Acl),
    ) -> Result<(), StoreError> {
        for _ in 0..TRIES_MAX {
            let (row, gone) = self.delegator.query(owner, StoredAcl { account: owner.id, folder }).await?;
            let changed = row.as_ref().map(|row| row.changed);
            let mut acl: Acl =
                row.map_or(Ok(Acl::default()), |row| codec::decode(&row.value)).map_err(|error| broken(&error))?;
            edit(&mut acl);
            if acl.0.len() > ACL_ENTRIES_MAX {
                return Err(StoreError::Limit);
            }
            let value = Bytes::from(codec::encode(&acl));
            let action = match changed {
                None => ObjectAction::Create(value),
                unchanged_since => ObjectAction::Update { value, unchanged_since },
            };
            let gone = gone.into_iter().map(|id| ObjectChange { id, action: ObjectAction::Destroy });
            let changes = gone.chain([ObjectChange { id: id(folder), action }]).collect();
            if self.change_objects(owner, Kind::ACL, changes).await? {
                return Ok(());
            }
        }
        Err(StoreError::Unavailable)
    }

    /// Notes whether an owner shares anything with a grantee. To be called after each change of a `folder`'s list, so
    /// that the last of several concurrent calls sees the final state. It restores a hint that it removed in error.
    ///
    /// # Errors
    /// As [`Mailboxes::change_acl`].
    pub(crate) async fn note_sharing(
        &self,
        owner: &Account,
        other: &Other,
        folder: FolderId,
    ) -> Result<(), StoreError> {
        let is_shared = || {
            let (account, grantee) = (owner.id, other.grantee());
            self.delegator.query(owner, IsShared { account, grantee, folder })
        };
        if !is_shared().await? {
            self.hint(owner, other, false).await?;
            if !is_shared().await? {
                return Ok(());
            }
        }
        self.hint(owner, other, true).await
    }

    async fn hint(&self, owner: &Account, other: &Other, exists: bool) -> Result<(), StoreError> {
        let hints = match other {
            Other::Account(account) => {
                let action = if exists { ObjectAction::Create(Bytes::new()) } else { ObjectAction::Destroy };
                let change = ObjectChange { id: owner.id.0.to_be_bytes().to_vec(), action };
                // It may be as it should be already.
                return self.change_objects(account, Kind::SHARED_BY, vec![change]).await.map(drop);
            }
            Other::Anyone => registry::SHARED_WITH_ANYONE,
            Other::Group(name) => registry::shared_with_group(name),
        };
        let (name, value) = (hints.of(owner.id), exists.then(|| "yes".to_owned().into()));
        let command = Command::Directory(DirectoryCommand::SetSetting { name, value });
        let (cluster, operation) = (&self.proposer.cluster, self.proposer.operation());
        let noted = propose_until(cluster, GroupId::DIRECTORY, operation, command, PROPOSAL_DEADLINE).await;
        noted.map(drop).map_err(|error| {
            tracing::warn!(%error, "failed to record mailbox sharing");
            StoreError::Unavailable
        })
    }

    /// Whether the two accounts are of one tenant. If not, no access control list gives one of them any right.
    ///
    /// # Errors
    /// When the directory cannot be read here.
    pub(crate) fn may_share(&self, owner: AccountId, user: AccountId) -> Result<bool, ReadError> {
        tenants::accounts_may_share(&read_directory(&self.proposer.cluster)?, owner, user)
    }

    /// Accounts of the user's tenant that share something with everybody or with one of these groups, `count` at most of
    /// each. They may do so no more.
    ///
    /// # Errors
    /// When the directory cannot be read here.
    pub(crate) fn owners_for(
        &self,
        user: AccountId,
        groups: &BTreeSet<String>,
        count: usize,
    ) -> Result<BTreeSet<AccountId>, ReadError> {
        let directory = read_directory(&self.proposer.cluster)?;
        let (has_tenants, tenant) = (tenants::exist(&directory)?, tenants::of_account(&directory, user)?);
        let groups = groups.iter().map(|name| registry::shared_with_group(name));
        let mut owners = BTreeSet::new();
        for hints in groups.chain([registry::SHARED_WITH_ANYONE]) {
            // The owners of other tenants must not use up `count`.
            let hinted = hints.first(&directory, if has_tenants { usize::MAX } else { count })?;
            let mut found = Vec::new();
            for owner in hinted.keys().filter_map(|id| id.parse().ok()).map(AccountId) {
                if found.len() < count && (!has_tenants || tenants::of_account(&directory, owner)? == tenant) {
                    found.push(owner);
                }
            }
            owners.extend(found);
        }
        Ok(owners)
    }

    /// The groups of a user, with every change in them that was acknowledged before.
    ///
    /// # Errors
    /// As [`Mailboxes::read`].
    pub(crate) async fn groups_of(&self, user: AccountId) -> Result<BTreeSet<String>, StoreError> {
        if faults::planted(Fault::GroupsFromHere) {
            let directory = read_directory(&self.proposer.cluster).map_err(|error| broken(&error))?;
            return groups::groups_of(&directory, user).map_err(|error| broken(&error));
        }
        self.look_up(GroupId::DIRECTORY, |from| groups::groups_of(from, user)).await
    }
}
