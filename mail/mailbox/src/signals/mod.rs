//! Reports what users' changes say about messages to the built-in spam filter. A session reads only rows for it, never
//! a body, and its change does not depend on the result.

mod command;
pub mod names;
pub mod state;

pub use command::AccountRows;
pub use state::Signal;

use super::Mailboxes;
use command::{Upload, may_signal};
use mail_core::accounts::Account;
use mail_core::delegation::{Kinds, Query};
use model::mailbox::MailboxCommand;
use model::mailbox::email_set::EmailResult;
use model::mailbox::row::{self, FolderRow};
use model::{AccountId, BodyHash, FolderId, Read, ReadError, Reply};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use state::Role;

/// A signal about one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Observation {
    /// The message's body.
    pub body: BodyHash,
    /// Its length in bytes.
    pub size: u64,
    /// What the user did.
    pub signal: Signal,
}

/// Receives the signals of applied changes.
pub trait Observer: Send + Sync {
    /// Whether it wants signals now.
    fn is_observing(&self) -> bool;

    /// Must not block.
    fn observe(&self, account: AccountId, observations: Vec<Observation>);

    /// An import into the account has ended. Must not block.
    fn imported(&self, account: AccountId);
}

impl Mailboxes {
    pub(super) fn active_observer(&self) -> Option<&dyn Observer> {
        self.observer.as_deref().filter(|observer| observer.is_observing())
    }

    /// Reports the end of an import, whose messages gave no signals.
    pub fn report_import(&self, owner: &Account) {
        if let Some(observer) = self.active_observer() {
            observer.imported(owner.id);
        }
    }

    /// Runs `apply`, and reports the signals of what succeeded.
    pub(super) async fn observing<F: Future<Output = Result<Reply, StoreError>>>(
        &self,
        observer: &dyn Observer,
        owner: &Account,
        command: MailboxCommand,
        apply: impl FnOnce(MailboxCommand) -> F,
    ) -> Result<Reply, StoreError> {
        let mut expected = self.expected_signals(owner, &command).await;
        let uploads = Upload::appended_by(&command);
        let reply = apply(command).await?;
        match &reply {
            // The reply names the folder, which spares APPEND a read barrier.
            Reply::Appended { folder, .. } => {
                let role = self.folder_role(owner, *folder).await;
                expected.extend(uploads.iter().map(|upload| upload.observe(role?)));
            }
            Reply::Emails { results, .. } => {
                let mut results = results.iter();
                expected.retain(|_| results.next() == Some(&EmailResult::Done));
            }
            _ => {}
        }
        let observations: Vec<_> = expected.into_iter().flatten().collect();
        if !observations.is_empty() {
            observer.observe(owner.id, observations);
        }
        Ok(reply)
    }

    async fn expected_signals(&self, owner: &Account, command: &MailboxCommand) -> Vec<Option<Observation>> {
        if !may_signal(command) {
            return Vec::new();
        }
        let (account, command) = (owner.id, command.clone());
        self.delegator.query(owner, Expected { account, command }).await.unwrap_or_default()
    }

    async fn folder_role(&self, owner: &Account, folder: FolderId) -> Option<Role> {
        let account = owner.id;
        let local = self.proposer.cluster.read_stale(owner.shard).ok();
        let found = match local.and_then(|rows| row::folder(&rows, account, folder).ok().flatten()) {
            None => self.delegator.query(owner, Folder { account, folder }).await.ok().flatten(),
            local => local,
        };
        found.as_ref().map(Role::of)
    }
}

/// The signals of a command that is about to be applied.
#[derive(Serialize, Deserialize)]
struct Expected {
    account: AccountId,
    command: MailboxCommand,
}

impl Query for Expected {
    const KIND: &'static str = "mailbox.signals";
    type Answer = Vec<Option<Observation>>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        AccountRows { from, account: self.account }.observe(&self.command)
    }
}

#[derive(Serialize, Deserialize)]
struct Folder {
    account: AccountId,
    folder: FolderId,
}

impl Query for Folder {
    const KIND: &'static str = "mailbox.folder";
    const IS_SMALL: bool = true;
    type Answer = Option<FolderRow>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        row::folder(from, self.account, self.folder)
    }
}

pub(super) fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<Expected>();
    kinds.query::<Folder>();
}
