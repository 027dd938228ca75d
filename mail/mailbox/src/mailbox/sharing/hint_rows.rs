//! Where the hints of one kind of sharing are stored, and writing one that is missing.

use crate::limits::PROPOSAL_DEADLINE;
use bytes::Bytes;
use cluster::runtime::blocking;
use mail_core::accounts::{Account, Proposer};
use mail_core::replication::propose::propose_until;
use model::directory::registry::{self, Family, SettingKey};
use model::directory::{DirectoryCommand, view};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::sharing::Grantee;
use model::{AccountId, Command, GroupId};
use protocols::imap::store::StoreError;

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
    Ok(row.map(|row| Account { id, shard: row.shard, address: row.address }))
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
