//! Writes and removes the hints that an owner shares something with a grantee. No right exists without its hint,
//! wherever one of these sequences stops and however they interleave:
//!
//! ```text
//! grant:   read the state of the ACLs → give the hint a new version → write the ACL, if still in that state
//! removal: read the hint's version → change the state of the ACLs → find no right → remove, if still that version
//! ```
//!
//! A grant that wrote the hint before the removal read it is either found or refused as stale. A later one has changed
//! the version.
//!
//! [`HintRows`] says where the hints of one kind of sharing are stored.

use super::Other;
use crate::Mailboxes;
use crate::limits::PROPOSAL_DEADLINE;
use bytes::Bytes;
use cluster::runtime::blocking;
use mail_core::accounts::{Account, Proposer};
use mail_core::delegation::{Kinds, Query};
use mail_core::replication::propose::propose_until;
use model::directory::registry::{self, Family, SettingKey};
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, view};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::sharing::{Acl, Grantee, is_shared_with};
use model::{AccountId, Command, FolderId, GroupId, Read, ReadError};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};

/// Where a hint is stored.
enum Place<'a> {
    Guest(&'a Account),
    Directory(SettingKey),
}

fn place(owner: AccountId, other: &Other) -> Place<'_> {
    match other {
        Other::Account(guest) => Place::Guest(guest),
        Other::Anyone => Place::Directory(registry::SHARED_WITH_ANYONE.of(owner)),
        Other::Group(name) => Place::Directory(registry::shared_with_group(name).of(owner)),
    }
}

/// Gives the hint in a guest's account a new version. Exactly one of the two changes applies.
pub(super) fn renewal(owner: AccountId) -> Vec<ObjectChange> {
    let update = ObjectAction::Update { value: Bytes::new(), unchanged_since: None };
    let change = |action| ObjectChange { id: owner.0.to_be_bytes().to_vec(), action };
    vec![change(update), change(ObjectAction::Create(Bytes::new()))]
}

/// The changes that remove the hint in a guest's account unless its hints change first; `None` without a hint.
#[derive(Serialize, Deserialize)]
pub(super) struct Removal {
    pub guest: AccountId,
    pub owner: AccountId,
}

impl Query for Removal {
    const KIND: &'static str = "mailbox.hint-removal";
    type Answer = Option<ObjectChanges>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let (kind, id) = (Kind::SHARED_BY, self.owner.0.to_be_bytes().to_vec());
        let if_in_state = Some(journal::kind(from, self.guest, kind)?.state);
        let exists = object::object(from, self.guest, kind, &id)?.is_some();
        let changes = vec![ObjectChange { id, action: ObjectAction::Destroy }];
        Ok(exists.then_some(ObjectChanges { kind, if_in_state, changes }))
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
    kinds.query::<Removal>();
    kinds.query::<IsShared>();
}

impl Mailboxes {
    /// Follows a change of a `folder`'s list: removes the hint if the owner shares nothing more with the grantee.
    /// Otherwise it writes the hint again, which notifies the guest's JMAP clients now that the right exists.
    ///
    /// # Errors
    /// As [`Mailboxes::change_acl`].
    pub async fn note_sharing(&self, owner: &Account, other: &Other, folder: FolderId) -> Result<(), StoreError> {
        if self.is_shared(owner, other, folder).await? {
            self.renew_hint(owner, other).await
        } else {
            Box::pin(self.remove_hint(owner, other, folder)).await
        }
    }

    /// Creates the hint, or gives it a new version.
    pub(super) async fn renew_hint(&self, owner: &Account, other: &Other) -> Result<(), StoreError> {
        match place(owner.id, other) {
            Place::Guest(guest) => self.change_objects(guest, Kind::SHARED_BY, renewal(owner.id)).await.map(drop),
            Place::Directory(name) => {
                let version = u128::from_be_bytes(self.proposer.operation().0).to_string();
                self.change_hint(DirectoryCommand::SetSetting { name, value: Some(version.into()) }).await
            }
        }
    }

    async fn remove_hint(&self, owner: &Account, other: &Other, folder: FolderId) -> Result<(), StoreError> {
        match place(owner.id, other) {
            Place::Guest(guest) => {
                let removal = self.delegator.query(guest, Removal { guest: guest.id, owner: owner.id }).await?;
                let Some(changes) = removal else { return Ok(()) };
                if self.is_shared_after_fence(owner, other, folder).await? {
                    return Ok(());
                }
                match self.change(guest, MailboxCommand::Objects { account: guest.id, changes }).await {
                    Ok(_) | Err(StoreError::Stale) => Ok(()),
                    Err(error) => Err(error),
                }
            }
            Place::Directory(name) => {
                let version = self.look_up(GroupId::DIRECTORY, |from| view::setting(from, &name)).await?;
                if version.is_none() || self.is_shared_after_fence(owner, other, folder).await? {
                    return Ok(());
                }
                self.change_hint(DirectoryCommand::SwapSettings { swaps: vec![Swap::new(name, version, None)] }).await
            }
        }
    }

    /// Stores the folder's list unchanged first, so that every grant in flight has either applied or must start again.
    async fn is_shared_after_fence(
        &self,
        owner: &Account,
        other: &Other,
        folder: FolderId,
    ) -> Result<bool, StoreError> {
        self.change_acl(owner, owner.id, folder, other, |_: &mut Acl| {}).await?;
        self.is_shared(owner, other, folder).await
    }

    async fn is_shared(&self, owner: &Account, other: &Other, folder: FolderId) -> Result<bool, StoreError> {
        self.delegator.query(owner, IsShared { account: owner.id, grantee: other.grantee(), folder }).await
    }

    /// A swap that is refused as stale is no error: the hint stays.
    async fn change_hint(&self, command: DirectoryCommand) -> Result<(), StoreError> {
        let (cluster, operation) = (&self.proposer.cluster, self.proposer.operation());
        let command = Command::Directory(command);
        let noted = propose_until(cluster, GroupId::DIRECTORY, operation, command, PROPOSAL_DEADLINE).await;
        noted.map(drop).map_err(|error| {
            tracing::warn!(%error, "failed to record mailbox sharing");
            StoreError::Unavailable
        })
    }
}

type Failure = Box<dyn std::error::Error + Send + Sync>;

/// The rows that name an owner: an object of a guest, or a row of the directory for a group or for everybody.
pub struct HintRows {
    pub kind: Kind,
    pub anyone: Family<AccountId>,
    pub group: fn(&str) -> Family<AccountId>,
}

pub const FOLDER_HINTS: HintRows =
    HintRows { kind: Kind::SHARED_BY, anyone: registry::SHARED_WITH_ANYONE, group: registry::shared_with_group };

/// For calendars and address books.
pub const DAV_HINTS: HintRows = HintRows {
    kind: Kind::DAV_SHARED_BY,
    anyone: registry::DAV_SHARED_WITH_ANYONE,
    group: registry::dav_shared_with_group,
};

impl HintRows {
    /// Creates the hint unless it exists, or its owner or guest was removed.
    pub async fn ensure(&self, proposer: &Proposer, owner: AccountId, grantee: Grantee) -> Result<(), Failure> {
        if find_account(proposer, owner).await?.is_none() {
            return Ok(());
        }
        let name = match grantee {
            Grantee::Account(guest) => return ensure_in_account(proposer, self.kind, owner, guest).await,
            Grantee::Anyone => self.anyone.of(owner),
            Grantee::Group(name) => (self.group)(&name).of(owner),
        };
        ensure_in_directory(proposer, name).await
    }
}

/// `None` for a removed account.
async fn find_account(proposer: &Proposer, id: AccountId) -> Result<Option<Account>, Failure> {
    let directory = proposer.cluster.read(GroupId::DIRECTORY).await?;
    let row = blocking(move || view::account(&directory, id)).await??;
    Ok(row.map(|row| Account::of(id, row)))
}

async fn ensure_in_account(proposer: &Proposer, kind: Kind, owner: AccountId, guest: AccountId) -> Result<(), Failure> {
    let Some(account) = find_account(proposer, guest).await? else { return Ok(()) };
    let id = owner.0.to_be_bytes();
    let rows = proposer.cluster.read(account.shard).await?;
    let hint = blocking(move || object::object(&rows, guest, kind, &id)).await??;
    if hint.is_none() {
        let changes = vec![ObjectChange { id: id.to_vec(), action: ObjectAction::Create(Bytes::new()) }];
        let changes = ObjectChanges { kind, if_in_state: None, changes };
        let command = MailboxCommand::Objects { account: guest, changes };
        // The shard may have lost the guest's mailboxes too. It refuses to create those of a removed account.
        match proposer.carry_out(&account, proposer.operation(), command).await {
            Ok(_) | Err(StoreError::NotPermitted) => {}
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

async fn ensure_in_directory(proposer: &Proposer, name: SettingKey) -> Result<(), Failure> {
    let (directory, wanted) = (proposer.cluster.read(GroupId::DIRECTORY).await?, name.clone());
    let hint = blocking(move || view::setting(&directory, &wanted)).await??;
    if hint.is_none() {
        let operation = proposer.operation();
        let version = u128::from_be_bytes(operation.0).to_string();
        let command = Command::Directory(DirectoryCommand::SetSetting { name, value: Some(version.into()) });
        propose_until(&proposer.cluster, GroupId::DIRECTORY, operation, command, PROPOSAL_DEADLINE).await?;
    }
    Ok(())
}
