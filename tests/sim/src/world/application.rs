//! The application layer of a simulated machine, and who its users are.

use super::SHARDS;
use super::handover::{LISTS, LOCAL_LISTS, MEMBER};
use super::queue::RETRY;
use crate::world::shard_of;
use cluster::{Clock, Cluster};
use mail_access::imap::Identities;
use mail_core::accounts::{Account, Proposer};
use mail_core::body::Pieces;
use mail_core::directory::{Directory, DirectorySource};
use mail_flow::delivery::Delivery;
use mail_flow::outbox::Outbox;
use mail_flow::scripts::Filters;
use mail_logins::auth::passwords::AuthError;
use mail_logins::sending_rate::SendingRate;
use mail_mailbox::Mailboxes;
use mail_mailbox::write_queue::Unsupervised;
use model::directory::recovery::FORMAT_COUNTER;
use model::directory::row::{AccountRow, AliasRow, Credentials, DomainRow, key};
use model::memory::MemoryTxn;
use model::{AccountId, ReadError, Txn, codec};
use std::sync::Arc;

/// Small, as the messages are: each large one has several.
const PIECE_BYTES: usize = 16 * 1024;

/// In what pieces large messages are written.
pub fn pieces() -> Pieces {
    Pieces::new(0, 0, PIECE_BYTES)
}

/// Starts the mailboxes of a machine, by its clock, which may be wrong.
pub fn start(cluster: Cluster, clock: Arc<dyn Clock>) -> Mailboxes {
    let proposer = Proposer { cluster, clock };
    Mailboxes::start(proposer.clone(), Arc::new(Unsupervised(proposer)), pieces(), 1)
}

/// Everybody is who they say.
pub struct Everybody;

impl Identities for Everybody {
    fn proven(&self, username: &str) -> Result<Account, AuthError> {
        account_of(username).map(owner).ok_or(AuthError::BadCredentials)
    }

    fn by_address(&self, address: &str) -> Result<Option<Account>, ReadError> {
        Ok(address.strip_suffix("@example.org").and_then(account_of).map(owner))
    }

    fn by_id(&self, account: AccountId) -> Result<Option<Account>, ReadError> {
        Ok(Some(owner(account)))
    }
}

/// An account as services know it.
pub fn owner(account: AccountId) -> Account {
    Account { id: account, shard: shard_of(account), address: format!("{}@example.org", name_of(account)) }
}

/// Delivers mail as the scripts of the accounts decide.
pub fn delivery(proposer: &Proposer) -> Delivery {
    Delivery::new(proposer.cluster.clone(), proposer.clock.clone(), RETRY, Arc::default())
        .filtered_by(Filters::new(Directory::new(Owners), "mail.example.org".into()))
}

/// What it takes to send by JMAP.
pub fn outbox(proposer: &Proposer) -> Outbox {
    Outbox {
        directory: Directory::new(Owners),
        delivery: delivery(proposer),
        hostname: "mail.example.org".into(),
        sending: SendingRate::new(0),
        filters: None,
    }
}

/// The owner of shared mailboxes and a guest, in different shards.
pub const SHARING: [AccountId; 2] = [AccountId(5_001), AccountId(5_002)];

/// The user who snoozes, mutes and asks for reminders.
pub const SNOOZER: AccountId = AccountId(5_000);
/// The owner of calendars and cards, and an attendee in each shard.
pub const SCHEDULING: [AccountId; 3] = [AccountId(5_010), AccountId(5_011), AccountId(5_012)];

/// A directory with the accounts that are used through sessions.
pub struct Owners;

impl DirectorySource for Owners {
    fn rows(&self) -> Result<Box<dyn model::Read + '_>, ReadError> {
        let mut rows = MemoryTxn::new();
        rows.put(&key::domain("example.org"), &codec::encode(&DomainRow { created_at: 0, catch_all: None }));
        rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FORMAT).to_be_bytes());
        for account in accounts().into_iter().chain(SHARING).chain(SCHEDULING).chain([MEMBER, SNOOZER]).map(owner) {
            let row = AccountRow {
                address: account.address.clone(),
                shard: account.shard,
                created_at: 0,
                credentials: Credentials::foreign(String::new()),
                admin: false,
                enabled: true,
                name: String::new(),
            };
            rows.put(&key::address(&account.address), &account.id.0.to_be_bytes());
            rows.put(&key::account(account.id), &row.encode());
        }
        for (list, members) in LISTS {
            rows.put(&key::alias(list), &codec::encode(&AliasRow { targets: members.map(str::to_owned).to_vec() }));
        }
        for list in LOCAL_LISTS {
            rows.put(&key::alias(list), &codec::encode(&AliasRow { targets: vec![owner(MEMBER).address] }));
        }
        Ok(Box::new(rows))
    }
}

/// The accounts that are used through sessions alone; both live in the same shard.
pub fn accounts() -> [AccountId; 2] {
    let shards = u64::from(SHARDS);
    [AccountId(2_000 * shards), AccountId(2_001 * shards)]
}

/// The name an account logs in with, which is the local part of its address.
pub fn name_of(account: AccountId) -> String {
    format!("w{}", account.0)
}

/// The account of such a name.
pub fn account_of(name: &str) -> Option<AccountId> {
    name.strip_prefix('w')?.parse().ok().map(AccountId)
}
