//! Mailboxes that users share: changes their access control lists, keeps hints for those who are named there, and lists
//! what others share with a user. The lists are the truth ([`model::mailbox::sharing`]); a hint only says where to
//! look.

use super::views;
use crate::accounts::Account;
use crate::limits::{ACL_ENTRIES_MAX, PROPOSAL_DEADLINE};
use crate::mailbox::metadata::{id, orphans};
use crate::mailbox::{Mailboxes, on_blocking_thread, unread};
use crate::quota::read_directory;
use crate::replication::propose::propose_until;
use bytes::Bytes;
use faults::Fault;
use model::directory::row::key;
use model::directory::{DirectoryCommand, groups, shared};
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange};
use model::mailbox::row;
use model::mailbox::sharing::{Acl, Grantee, Rights, acls};
use model::txn::scan_prefix;
use model::{AccountId, Command, FolderId, GroupId, Read, ReadError, codec};
use protocols::imap::mailbox_name::{OTHER_USERS, SHARED};
use protocols::imap::store::{MailboxInfo, StoreError};
use protocols::limits::jmap::TRIES_MAX;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::time::Duration;

/// The setting that says that an account shares something with everybody; its id follows.
const SHARED_WITH_ANYONE: &str = "shared-with-anyone/";

/// The same for a group; its name, `/` and the account's id follow.
const SHARED_WITH_GROUP: &str = "shared-with-group/";

/// Who may be given rights.
pub(super) enum Other {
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

/// Bits of a mailbox's own id in [`shown_id`]: both counters start at 1, or near the Unix time of a recovery.
const FOLDER_BITS: u32 = 32;

/// The id by which other users know a mailbox of `owner`. It contains the owner's id, so that no two mailboxes of one
/// user have the same.
pub fn shown_id(owner: AccountId, folder: FolderId) -> FolderId {
    FolderId(owner.0 << FOLDER_BITS | folder.0)
}

/// Owner and id of a mailbox of another user; `None` for the user's own.
pub fn owner_and_id(shown: FolderId) -> Option<(AccountId, FolderId)> {
    let owner = shown.0 >> FOLDER_BITS;
    (owner > 0).then_some((AccountId(owner), FolderId(shown.0 & u64::from(u32::MAX))))
}

impl Mailboxes {
    /// Changes the access control list of a mailbox.
    ///
    /// # Errors
    /// `Limit` when it has too many entries; else as [`Mailboxes::change`].
    pub(super) async fn change_acl(
        &self,
        owner: &Account,
        folder: FolderId,
        edit: impl Fn(&mut Acl),
    ) -> Result<(), StoreError> {
        for _ in 0..TRIES_MAX {
            let account = owner.id;
            let look = move |from: &dyn Read| {
                let row = object::object(from, account, Kind::ACL, &id(folder))?;
                Ok((row, orphans(from, account, Kind::ACL)?))
            };
            let (row, gone) = self.read(owner.shard, look).await?;
            let changed = row.as_ref().map(|row| row.changed);
            let mut acl: Acl = row.map_or(Ok(Acl::default()), |row| codec::decode(&row.value)).map_err(broken)?;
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

    /// Notes whether an owner shares anything with a grantee. To be called after each change of a list, so that the
    /// last one of several at a time finds the truth: what it removes in error it makes again.
    ///
    /// # Errors
    /// As [`Mailboxes::change_acl`].
    pub(super) async fn note_sharing(&self, owner: &Account, other: &Other) -> Result<(), StoreError> {
        if !self.shares_with(owner, other.grantee()).await? {
            self.hint(owner, other, false).await?;
        }
        if self.shares_with(owner, other.grantee()).await? {
            self.hint(owner, other, true).await?;
        }
        Ok(())
    }

    async fn shares_with(&self, owner: &Account, grantee: Grantee) -> Result<bool, StoreError> {
        let account = owner.id;
        let look = move |from: &dyn Read| Ok(acls(from, account)?.iter().any(|(_, acl)| acl.allows(&grantee)));
        self.read(owner.shard, look).await
    }

    async fn hint(&self, owner: &Account, other: &Other, exists: bool) -> Result<(), StoreError> {
        let start = match other {
            Other::Account(account) => {
                let action = if exists { ObjectAction::Create(Bytes::new()) } else { ObjectAction::Destroy };
                let change = ObjectChange { id: owner.id.0.to_be_bytes().to_vec(), action };
                // It may be as it should be already.
                return self.change_objects(account, Kind::SHARED_BY, vec![change]).await.map(drop);
            }
            Other::Anyone => SHARED_WITH_ANYONE.to_owned(),
            Other::Group(name) => format!("{SHARED_WITH_GROUP}{name}/"),
        };
        let (name, value) = (format!("{start}{}", owner.id.0), exists.then(|| "yes".to_owned().into()));
        let command = Command::Directory(DirectoryCommand::SetSetting { name, value });
        let (cluster, operation) = (&self.proposer.cluster, self.proposer.operation());
        let noted = propose_until(cluster, GroupId::DIRECTORY, operation, command, PROPOSAL_DEADLINE).await;
        noted.map(drop).map_err(|error| {
            tracing::warn!(%error, "failed to record mailbox sharing");
            StoreError::Unavailable
        })
    }

    /// Accounts that share something with everybody or with one of these groups, `count` at most of each. They may do so no more.
    ///
    /// # Errors
    /// When the directory cannot be read here.
    pub(super) fn owners_for(&self, groups: &BTreeSet<String>, count: usize) -> Result<BTreeSet<AccountId>, ReadError> {
        let directory = read_directory(&self.proposer.cluster)?;
        let groups = groups.iter().map(|name| format!("{SHARED_WITH_GROUP}{name}/"));
        let mut owners = BTreeSet::new();
        for start in groups.chain([SHARED_WITH_ANYONE.to_owned()]) {
            let (prefix, mut left) = (key::setting(&start), count);
            scan_prefix(&directory, &prefix, &mut |key, _| {
                let id = key.get(prefix.len()..).and_then(|id| std::str::from_utf8(id).ok()?.parse().ok());
                owners.extend(id.map(AccountId));
                left = left.saturating_sub(1);
                if left > 0 { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            })?;
        }
        Ok(owners)
    }

    /// The groups of a user, with every change in them that was acknowledged before.
    ///
    /// # Errors
    /// As [`Mailboxes::read`].
    pub(super) async fn groups_of(&self, user: AccountId) -> Result<BTreeSet<String>, StoreError> {
        if faults::planted(Fault::GroupsFromHere) {
            let directory = read_directory(&self.proposer.cluster).map_err(broken)?;
            return groups::groups_of(&directory, user).map_err(broken);
        }
        self.look_up(GroupId::DIRECTORY, |from| groups::groups_of(from, user)).await
    }

    /// As [`Self::groups_of`], or without a quorum those that are known here. Says whether they may be out of date.
    pub(super) async fn groups_or_stale(
        &self,
        user: AccountId,
        patience: Option<Duration>,
    ) -> Result<(BTreeSet<String>, bool), StoreError> {
        let here = read_directory(&self.proposer.cluster).and_then(|directory| groups::groups_of(&directory, user));
        let here = here.map_err(broken)?;
        if here.is_empty() {
            // Most users are in none. One who has just joined a group sees its mailboxes a moment later.
            return Ok((here, false));
        }
        let (view, is_stale) = self.view_or_stale(GroupId::DIRECTORY, patience).await?;
        Ok((groups::groups_of(&view, user).map_err(|error| unread(&view, &error))?, is_stale))
    }

    /// What the names of an account's mailboxes begin with for other users.
    ///
    /// # Errors
    /// When the directory cannot be read here.
    pub(super) fn namespace(&self, owner: AccountId) -> Result<&'static str, ReadError> {
        let directory = read_directory(&self.proposer.cluster)?;
        Ok(if shared::is_shared(&directory, owner)? { SHARED } else { OTHER_USERS })
    }

    /// The mailboxes of `owners` that `user` may look up. Says whether the answer may be out of date or incomplete,
    /// which it is without a quorum.
    pub(super) async fn shared_with(
        &self,
        (user, groups): (AccountId, BTreeSet<String>),
        owners: Vec<Account>,
        patience: Option<Duration>,
    ) -> (Vec<MailboxInfo>, bool) {
        let mut by_shard: BTreeMap<GroupId, Vec<Account>> = BTreeMap::new();
        for owner in owners {
            by_shard.entry(owner.shard).or_default().push(owner);
        }
        let (mut all, mut is_stale) = (Vec::new(), false);
        for (shard, owners) in by_shard {
            let named = owners.into_iter().map(|owner| Ok((self.namespace(owner.id)?, owner)));
            let Ok(owners) = named.collect::<Result<Vec<_>, ReadError>>() else {
                is_stale = true;
                continue;
            };
            let Ok((view, stale)) = self.view_or_stale(shard, patience).await else {
                is_stale = true;
                continue;
            };
            let groups = groups.clone();
            let found = on_blocking_thread(move || {
                let found: Result<Vec<_>, _> =
                    owners.iter().map(|owner| shared_by(&view, owner, (user, &groups))).collect();
                found.map_err(|error| unread(&view, &error))
            });
            match found.await {
                Ok(found) => all.extend(found.into_iter().flatten()),
                Err(_) => is_stale = true,
            }
            is_stale |= stale;
        }
        (all, is_stale)
    }
}

fn broken(error: ReadError) -> StoreError {
    crate::mailbox::broken(&error)
}

fn shared_by(
    from: &dyn Read,
    (namespace, owner): &(&str, Account),
    (user, groups): (AccountId, &BTreeSet<String>),
) -> Result<Vec<MailboxInfo>, ReadError> {
    let mut shared = Vec::new();
    for (folder, acl) in acls(from, owner.id)? {
        let rights = acl.rights_of(user, groups);
        if !rights.contains(Rights::LOOKUP) || views::is_gone(from, owner.id, folder)? {
            continue;
        }
        shared.extend(row::folder(from, owner.id, folder)?.map(|row| MailboxInfo {
            name: format!("{namespace}{}/{}", owner.address, row.name),
            folder: Some(shown_id(owner.id, folder)),
            subscribed: false,
            no_select: false,
            special_use: None,
            rights,
        }));
    }
    Ok(shared)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mailbox::sample::Sample;
    use model::mailbox::MailboxCommand;
    use model::mailbox::object::ObjectChanges;
    use model::mailbox::sharing::Grant;

    const BOB: AccountId = AccountId(77);

    fn share(sample: &mut Sample, name: &str, rights: Rights) -> FolderId {
        let folder = views::folder_id(sample.rows(), sample.account, name).unwrap().unwrap();
        let mut acl = Acl::default();
        acl.set(Grantee::Account(BOB), Grant { allowed: rights, denied: Rights::NONE });
        let action = ObjectAction::Create(codec::encode(&acl).into());
        let changes = vec![ObjectChange { id: id(folder), action }];
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes };
        sample.apply(MailboxCommand::Objects { account: sample.account, changes });
        folder
    }

    #[test]
    fn rights_follow_a_renamed_mailbox_and_end_with_a_deleted_one() {
        let mut sample = Sample::by(model::mailbox::Rules::Format5);
        let account = sample.account;
        let owner = (OTHER_USERS, Account { id: account, shard: GroupId(1), address: "ann@example.org".into() });
        let names = |sample: &Sample, user| -> Vec<String> {
            shared_by(sample.rows(), &owner, (user, &BTreeSet::new()))
                .unwrap()
                .into_iter()
                .map(|info| info.name)
                .collect()
        };
        sample.apply(MailboxCommand::CreateFolder { account, name: "a".into(), special_use: None });
        let folder = share(&mut sample, "a", Rights::LOOKUP | Rights::READ);
        share(&mut sample, "Sent", Rights::READ);
        assert_eq!(names(&sample, BOB), ["Other Users/ann@example.org/a"], "Sent cannot be looked up");
        assert!(names(&sample, AccountId(78)).is_empty());
        sample.apply(MailboxCommand::RenameFolder { account, from: "a".into(), to: "b".into() });
        let shown = shared_by(sample.rows(), &owner, (BOB, &BTreeSet::new())).unwrap();
        assert_eq!(shown[0].name, "Other Users/ann@example.org/b");
        assert_eq!(owner_and_id(shown[0].folder.unwrap()), Some((account, folder)));
        sample.apply(MailboxCommand::DeleteFolder { account, name: "b".into() });
        sample.apply(MailboxCommand::CreateFolder { account, name: "b".into(), special_use: None });
        assert!(names(&sample, BOB).is_empty());
    }

    #[test]
    fn own_mailboxes_keep_their_ids() {
        assert_eq!(owner_and_id(FolderId(7)), None);
        assert_eq!(owner_and_id(shown_id(BOB, FolderId(7))), Some((BOB, FolderId(7))));
    }
}
