//! Enforces quotas on changes of mailboxes, before they are proposed.

use super::Mailboxes;
use crate::limits::{PROPOSAL_DEADLINE, QUOTA_GRACE_FACTOR};
use mail_core::accounts::{Account, Proposer};
use mail_core::delegation::{Kinds, Query, Target};
use mail_core::quota::{read_directory, usage_of};
use mail_core::replication::propose::propose_until;
use model::directory::quota::{Quota, Scope, Usage};
use model::directory::row::SettingValue;
use model::directory::{DirectoryCommand, view as directory_view};
use model::mailbox::copy_part::CopyPart;
use model::mailbox::email_set::EmailChange;
use model::mailbox::row::{self, SpecialUse};
use model::mailbox::{MailboxCommand, view};
use model::{AccountId, Command, FolderId, GroupId, Read, ReadError, Reply, Uid, UidSet};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};

impl Mailboxes {
    /// Refuses a change that adds more messages than the account may store.
    ///
    /// # Errors
    /// `OverQuota`; as [`Self::read`] when that cannot be known.
    pub async fn check_quota(&self, owner: &Account, quota: Quota, command: &MailboxCommand) -> Result<(), StoreError> {
        let added = match command {
            MailboxCommand::Append { messages, .. }
            | MailboxCommand::AppendAt { messages, .. }
            | MailboxCommand::AppendByName { messages, .. }
            | MailboxCommand::AppendPart { messages, .. } => {
                Added::Known(sum(messages.iter().map(|new| new.body.size)))
            }
            MailboxCommand::Emails { changes, .. } => {
                let created = changes.changes.iter().flat_map(|change| match change {
                    EmailChange::Create { message, mailboxes } => vec![message.body.size; mailboxes.len()],
                    _ => Vec::new(),
                });
                Added::Known(sum(created))
            }
            MailboxCommand::Copy { source, destination, uids, remove: false, .. }
            | MailboxCommand::CopyPart { part: CopyPart { source, destination, uids, .. }, .. } => {
                Added::Copies { source: *source, destination: *destination, uids }
            }
            _ => return Ok(()),
        };
        match added {
            Added::Known(Usage { messages: 0, .. }) => Ok(()),
            Added::Known(more) => self.check_room(owner, more).await,
            Added::Copies { source, destination, uids } => {
                let copies = RoomForCopies { account: owner.id, quota, source, destination, uids: uids.clone() };
                if self.delegator.query(owner, copies).await? { Ok(()) } else { Err(StoreError::OverQuota) }
            }
        }
    }

    /// Refuses what an account has no room for.
    ///
    /// # Errors
    /// As [`Self::check_quota`].
    pub async fn check_room(&self, owner: &Account, more: Usage) -> Result<(), StoreError> {
        let Some(quota) = self.limit(owner)? else { return Ok(()) };
        let (used, _) = self.delegator.query(owner, Used { account: owner.id, replaced: None }).await?;
        if quota.has_room(used, more) { Ok(()) } else { Err(StoreError::OverQuota) }
    }

    /// As [`Self::check_room`] for a message that replaces another: only the difference counts (RFC 8508 section 3.4).
    pub async fn check_room_to_replace(
        &self,
        owner: &Account,
        (folder, uid): (FolderId, Uid),
        size_bytes: u64,
    ) -> Result<(), StoreError> {
        let Some(quota) = self.limit(owner)? else { return Ok(()) };
        let (used, old) =
            self.delegator.query(owner, Used { account: owner.id, replaced: Some((folder, uid)) }).await?;
        let freed = sum(old);
        let left = Usage {
            bytes: used.bytes.saturating_sub(freed.bytes),
            messages: used.messages.saturating_sub(freed.messages),
        };
        // Bounded even without growth, because the old message stays if the session ends between the two steps.
        let quota = if size_bytes <= freed.bytes { with_grace(quota) } else { quota };
        if quota.has_room(left, sum([size_bytes])) { Ok(()) } else { Err(StoreError::OverQuota) }
    }

    /// What accounts of one shard store, in their order.
    ///
    /// # Errors
    /// As [`Self::read`].
    pub async fn usages(
        &self,
        shard: GroupId,
        accounts: Vec<AccountId>,
    ) -> Result<Vec<(AccountId, Usage)>, StoreError> {
        let Some(&account) = accounts.first() else { return Ok(Vec::new()) };
        self.delegator.query(Target { shard, account }, Usages { accounts }).await
    }

    /// A handle for a change whose caller has checked the quota.
    pub fn without_quota(&self) -> Mailboxes {
        Mailboxes { enforces_quota: false, ..self.clone() }
    }

    /// Adds the account's quota to `OverQuota`.
    pub fn name_quota(&self, owner: &Account, error: StoreError) -> StoreError {
        match error {
            StoreError::OverQuota => self.limit(owner).ok().flatten().map_or(error, StoreError::QuotaExceeded),
            error => error,
        }
    }

    /// The quota of an account.
    ///
    /// # Errors
    /// `Unavailable` when the directory cannot be read here.
    pub fn quota(&self, owner: &Account) -> Result<Quota, StoreError> {
        let directory = read_directory(&self.proposer().cluster);
        directory.and_then(|directory| Quota::of(&directory, owner.id, &owner.address)).map_err(|error| {
            tracing::error!(%error, "failed to read a quota");
            StoreError::Unavailable
        })
    }

    /// Sets the quota of an account by its own wish, which only administrators may have.
    ///
    /// # Errors
    /// `NotPermitted` for other accounts, `Unavailable` when the directory cannot be read or changed.
    pub async fn set_own_quota(&self, owner: &Account, quota: Quota) -> Result<(), StoreError> {
        let Proposer { cluster, .. } = self.proposer();
        let look = |directory: &dyn Read| {
            let is_admin = directory_view::account(directory, owner.id)?.is_some_and(|row| row.admin);
            Ok::<_, ReadError>((is_admin, Scope::Default.read(directory)?.is_some()))
        };
        let known = read_directory(cluster).and_then(|directory| look(&directory));
        let (is_admin, has_default) = known.map_err(|_| StoreError::Unavailable)?;
        if !is_admin {
            return Err(StoreError::NotPermitted);
        }
        // Without a default no quota is looked for.
        let default = (!has_default).then_some((Scope::Default, Quota::default()));
        for (scope, quota) in default.into_iter().chain([(Scope::Account(owner.id), quota)]) {
            let value = Some(SettingValue(quota.to_string()));
            let command = Command::Directory(DirectoryCommand::SetSetting { name: scope.setting(), value });
            let operation = self.proposer().operation();
            match propose_until(cluster, GroupId::DIRECTORY, operation, command, PROPOSAL_DEADLINE).await {
                Ok(Reply::Done) => {}
                Err(cluster::ProposeError::Unknown) => return Err(StoreError::Unknown),
                _ => return Err(StoreError::Unavailable),
            }
        }
        // The copy here has the change when this returns.
        cluster.read(GroupId::DIRECTORY).await.map(drop).map_err(|_| StoreError::Unknown)
    }

    /// As [`Self::quota`]; `None` when nothing is limited.
    pub fn limit(&self, owner: &Account) -> Result<Option<Quota>, StoreError> {
        Ok(Some(self.quota(owner)?).filter(|quota| self.enforces_quota && quota.is_limited()))
    }
}

/// What an account stores, and the size of a message that is to be replaced.
#[derive(Serialize, Deserialize)]
struct Used {
    account: AccountId,
    replaced: Option<(FolderId, Uid)>,
}

impl Query for Used {
    const KIND: &'static str = "quota.used";
    const IS_SMALL: bool = true;
    type Answer = (Usage, Option<u64>);

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let old = self.replaced.map(|(folder, uid)| row::message(from, self.account, folder, uid)).transpose()?;
        Ok((usage_of(from, self.account)?, old.flatten().map(|row| row.size)))
    }
}

#[derive(Serialize, Deserialize)]
struct Usages {
    accounts: Vec<AccountId>,
}

impl Query for Usages {
    const KIND: &'static str = "quota.usages";
    type Answer = Vec<(AccountId, Usage)>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        self.accounts.into_iter().map(|account| usage_of(from, account).map(|used| (account, used))).collect()
    }
}

#[derive(Serialize, Deserialize)]
struct RoomForCopies {
    account: AccountId,
    quota: Quota,
    source: FolderId,
    destination: FolderId,
    uids: UidSet,
}

impl Query for RoomForCopies {
    const KIND: &'static str = "quota.copies";
    type Answer = bool;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let RoomForCopies { account, quota, source, destination, uids } = self;
        let more = usage_of_messages(from, (account, source), &uids)?;
        let role = row::folder(from, account, destination)?.and_then(|row| row.special_use);
        let is_deletion = role == Some(SpecialUse::Trash) && source != destination;
        let quota = if is_deletion { with_grace(quota) } else { quota };
        Ok(quota.has_room(usage_of(from, account)?, more))
    }
}

pub(super) fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<Used>();
    kinds.query::<Usages>();
    kinds.query::<RoomForCopies>();
}

/// What a command adds to an account.
enum Added<'a> {
    Known(Usage),
    /// Copies of these messages.
    Copies {
        source: FolderId,
        destination: FolderId,
        uids: &'a UidSet,
    },
}

fn with_grace(quota: Quota) -> Quota {
    let raised = |limit: u64| limit.saturating_mul(QUOTA_GRACE_FACTOR);
    Quota { bytes: quota.bytes.map(raised), messages: quota.messages.map(raised) }
}

fn sum(sizes: impl IntoIterator<Item = u64>) -> Usage {
    sizes.into_iter().fold(Usage::default(), |sum, size| Usage { bytes: sum.bytes + size, messages: sum.messages + 1 })
}

fn usage_of_messages(
    from: &dyn Read,
    (account, folder): (AccountId, FolderId),
    uids: &UidSet,
) -> Result<Usage, ReadError> {
    let mut sizes = Vec::new();
    view::messages_of(from, account, folder, uids, &mut |_, row| {
        sizes.push(row.size);
        Ok(())
    })?;
    Ok(sum(sizes))
}
