//! Changes the access control lists of mailboxes, and finds the owners who may share with a user. The lists are the
//! truth ([`model::mailbox::sharing`]); a hint (`hints`) only says where to look.

mod hints;
#[cfg(test)]
mod tests;

pub use hints::{DAV_HINTS, FOLDER_HINTS, HintRows};

use super::metadata::{id, orphans};
use super::{Mailboxes, broken};
use crate::limits::PROPOSAL_DEADLINE;
use bytes::Bytes;
use cluster::runtime::timeout;
use faults::Fault;
use mail_core::accounts::Account;
use mail_core::delegation::{Kinds, Query};
use mail_core::quota::read_directory;
use mail_core::replication::format::supports;
use model::directory::groups::{self, NEIGHBOURS};
use model::directory::{shared, tenants};
use model::limits::ACL_ENTRIES_MAX;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult, ObjectRow};
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights};
use model::{AccountId, Feature, FolderId, GroupId, ModSeq, Read, ReadError, Reply, codec};
use protocols_base::store::StoreError;
use protocols_imap::mailbox_name::{OTHER_USERS, SHARED};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Identifiers of RFC 4314 section 2 that stand for every account: there are no anonymous users.
pub const EVERYBODY: [&str; 2] = ["anyone", "authenticated"];

/// What the names of groups begin with: Dovecot's form, then that of Cyrus.
pub const GROUP: [&str; 2] = ["$", "group:"];

/// Who may be given rights.
pub enum Other {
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

#[derive(Serialize, Deserialize)]
struct StoredAcl {
    account: AccountId,
    folder: FolderId,
}

/// What a change of one folder's list is derived from.
#[derive(Serialize, Deserialize)]
struct Stored {
    folder: FolderId,
    row: Option<ObjectRow>,
    /// The ids of lists whose folders are gone.
    gone: Vec<Vec<u8>>,
    /// Of all lists of the account.
    state: ModSeq,
}

impl Query for StoredAcl {
    const KIND: &'static str = "mailbox.stored-acl";
    type Answer = Stored;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let StoredAcl { account, folder } = self;
        let state = journal::kind(from, account, Kind::ACL)?.state;
        let row = object::object(from, account, Kind::ACL, &id(folder))?;
        Ok(Stored { folder, row, gone: orphans(from, account, Kind::ACL)?, state })
    }
}

impl Stored {
    fn acl(&self) -> Result<Acl, StoreError> {
        self.row.as_ref().map_or(Ok(Acl::default()), |row| codec::decode(&row.value)).map_err(|error| broken(&error))
    }

    /// Refuses a guest whom this version of the list does not let change it. [`Self::edited`] replaces no other.
    fn admit(&self, guest: AccountId, groups: &BTreeSet<String>) -> Result<(), StoreError> {
        match self.acl()?.rights_of(guest, groups) {
            rights if rights.contains(Rights::ADMINISTER) => Ok(()),
            rights if rights.contains(Rights::LOOKUP) => Err(StoreError::NotPermitted),
            // RFC 4314 section 6.
            _ => Err(StoreError::NonExistent),
        }
    }

    /// The changes that store the edited list, and whether they give `grantee` its first right in this folder. If so,
    /// they apply only while no list of the account has changed.
    fn edited(self, grantee: &Grantee, edit: impl Fn(&mut Acl)) -> Result<(ObjectChanges, bool), StoreError> {
        let mut acl = self.acl()?;
        let Stored { folder, row, gone, state } = self;
        let changed = row.as_ref().map(|row| row.changed);
        let was_allowed = acl.allows(grantee);
        edit(&mut acl);
        if acl.0.len() > ACL_ENTRIES_MAX {
            return Err(StoreError::Limit);
        }
        let is_grant = !was_allowed && acl.allows(grantee);
        let value = Bytes::from(codec::encode(&acl));
        let action = match changed {
            None => ObjectAction::Create(value),
            unchanged_since => ObjectAction::Update { value, unchanged_since },
        };
        let gone = gone.into_iter().map(|id| ObjectChange { id, action: ObjectAction::Destroy });
        let changes = gone.chain([ObjectChange { id: id(folder), action }]).collect();
        Ok((ObjectChanges { kind: Kind::ACL, if_in_state: is_grant.then_some(state), changes }, is_grant))
    }
}

/// What the names of an account's mailboxes begin with for other users.
///
/// # Errors
/// When the directory cannot be read here.
pub fn namespace(mailboxes: &Mailboxes, owner: AccountId) -> Result<&'static str, ReadError> {
    let directory = read_directory(&mailboxes.proposer.cluster)?;
    Ok(if shared::is_shared(&directory, owner)? { SHARED } else { OTHER_USERS })
}

pub(super) fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<StoredAcl>();
    hints::add_kinds(kinds);
}

impl Mailboxes {
    /// Edits the entry of `other` in a folder's list, as users know it, and its hint. What `anyone` gains ends at the
    /// owner's domain or named tenant.
    ///
    /// # Errors
    /// As [`Self::change_acl`].
    pub async fn change_grant(
        &self,
        owner: &Account,
        actor: AccountId,
        folder: FolderId,
        other: &Other,
        edit: impl Fn(Grant) -> Grant,
    ) -> Result<(), StoreError> {
        let grantee = other.grantee();
        let edited = |acl: &Acl| edit(acl.clone().shown().0.get(&grantee).copied().unwrap_or_default());

        let is_confined = grantee == Grantee::Anyone
            && supports(&self.proposer.cluster, Feature::EndingAccess).await.map_err(|_| StoreError::Unavailable)?;
        if is_confined {
            let neighbours = Other::Group(NEIGHBOURS.to_owned());
            self.change_acl(owner, actor, folder, &neighbours, |acl: &mut Acl| acl.set_anyone(edited(acl))).await?;
            self.note_sharing(owner, &neighbours, folder).await.map_err(StoreError::after_a_change)?;
        } else {
            self.change_acl(owner, actor, folder, other, |acl: &mut Acl| acl.set(grantee.clone(), edited(acl))).await?;
        }
        self.note_sharing(owner, other, folder).await.map_err(StoreError::after_a_change)
    }

    /// Changes the access control list of a mailbox. `edit` may add rights for `other` only, whose hint is written
    /// first. [`Mailboxes::note_sharing`] should follow. Retries are limited by time, not by number, because concurrent
    /// grants succeed one at a time.
    ///
    /// # Errors
    /// `NotPermitted` or `NonExistent` unless `actor` is the owner or has the right `a` in the list that is replaced.
    /// `Limit` when it has too many entries; else as [`Mailboxes::change`].
    pub async fn change_acl(
        &self,
        owner: &Account,
        actor: AccountId,
        folder: FolderId,
        other: &Other,
        edit: impl Fn(&mut Acl),
    ) -> Result<(), StoreError> {
        let attempts = Box::pin(self.retry_change_acl(owner, actor, folder, other, edit));
        timeout(PROPOSAL_DEADLINE, attempts).await.unwrap_or(Err(StoreError::Unknown))
    }

    async fn retry_change_acl(
        &self,
        owner: &Account,
        actor: AccountId,
        folder: FolderId,
        other: &Other,
        edit: impl Fn(&mut Acl),
    ) -> Result<(), StoreError> {
        let account = owner.id;
        loop {
            let stored = self.delegator.query(owner, StoredAcl { account, folder }).await?;
            if actor != account {
                let names_groups = stored.acl()?.names_groups();
                let groups = if names_groups { self.groups_of(actor).await? } else { BTreeSet::new() };
                stored.admit(actor, &self.groups_at(account, actor, &groups).map_err(|error| broken(&error))?)?;
            }
            let (changes, is_grant) = stored.edited(&other.grantee(), &edit)?;
            if is_grant {
                self.renew_hint(owner, other).await?;
            }
            match self.change(owner, MailboxCommand::Objects { account, changes }).await {
                Ok(Reply::Objects { results, .. }) => match results.last() {
                    Some(ObjectResult::Done) => return Ok(()),
                    Some(ObjectResult::Stale | ObjectResult::Exists | ObjectResult::NotFound) => {}
                    _ => return Err(StoreError::Limit),
                },
                Ok(_) => return Err(StoreError::Internal),
                Err(StoreError::Stale) => {}
                Err(error) => return Err(error),
            }
        }
    }

    /// Whether the two accounts are of one tenant. If not, no access control list gives one of them any right.
    ///
    /// # Errors
    /// When the directory cannot be read here.
    pub fn may_share(&self, owner: AccountId, user: AccountId) -> Result<bool, ReadError> {
        tenants::accounts_may_share(&read_directory(&self.proposer.cluster)?, owner, user)
    }

    fn is_neighbour(&self, owner: AccountId, user: AccountId) -> Result<bool, ReadError> {
        tenants::are_neighbours(&read_directory(&self.proposer.cluster)?, owner, user)
    }

    /// The groups by which a user has rights in the account of `owner`: its `own`, and perhaps [`NEIGHBOURS`].
    ///
    /// # Errors
    /// When the directory cannot be read here.
    pub fn groups_at(
        &self,
        owner: AccountId,
        user: AccountId,
        own: &BTreeSet<String>,
    ) -> Result<BTreeSet<String>, ReadError> {
        Ok(own.iter().cloned().chain(self.is_neighbour(owner, user)?.then(|| NEIGHBOURS.to_owned())).collect())
    }

    /// As [`Self::groups_at`], for the grantees that cover a user in calendars and address books.
    pub fn grantees_at(&self, owner: AccountId, user: AccountId, own: &[Grantee]) -> Result<Vec<Grantee>, ReadError> {
        let others = own.iter().filter(|grantee| **grantee != Grantee::neighbours()).cloned();
        Ok(others.chain(self.is_neighbour(owner, user)?.then(Grantee::neighbours)).collect())
    }

    /// Accounts of the user's tenant that share something with everybody or with one of these groups, `count` at most of
    /// each. They may do so no more.
    ///
    /// # Errors
    /// When the directory cannot be read here.
    pub fn owners_for(
        &self,
        user: AccountId,
        groups: &BTreeSet<String>,
        count: usize,
    ) -> Result<BTreeSet<AccountId>, ReadError> {
        self.hinted_owners(&FOLDER_HINTS, user, groups, count)
    }

    /// As [`Self::owners_for`], for any kind of sharing.
    pub fn hinted_owners(
        &self,
        rows: &HintRows,
        user: AccountId,
        groups: &BTreeSet<String>,
        count: usize,
    ) -> Result<BTreeSet<AccountId>, ReadError> {
        let directory = read_directory(&self.proposer.cluster)?;
        let (has_tenants, tenant) = (tenants::exist(&directory)?, tenants::of_account(&directory, user)?);
        let groups = Vec::from_iter(groups.iter().map(|name| (rows.group)(name)));
        let mut owners = BTreeSet::new();
        for hints in groups.iter().chain([&rows.anyone]) {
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

        let mut near = Vec::new();
        for owner in (rows.group)(NEIGHBOURS).all(&directory)?.keys().filter_map(|id| id.parse().ok()).map(AccountId) {
            if near.len() < count && tenants::are_neighbours(&directory, owner, user)? {
                near.push(owner);
            }
        }
        owners.extend(near);
        Ok(owners)
    }

    /// The groups of a user, with every change in them that was acknowledged before.
    ///
    /// # Errors
    /// As [`Mailboxes::read`].
    pub async fn groups_of(&self, user: AccountId) -> Result<BTreeSet<String>, StoreError> {
        if faults::planted(Fault::GroupsFromHere) {
            let directory = read_directory(&self.proposer.cluster).map_err(|error| broken(&error))?;
            return groups::groups_of(&directory, user).map_err(|error| broken(&error));
        }
        self.look_up(GroupId::DIRECTORY, |from| groups::groups_of(from, user)).await
    }
}
