//! Many messages on their way into one folder, as an import has them: one entry of the log takes as many as others on the shard do not
//! notice, and is stored while the messages of the next arrive. Their order is that of the UIDs.

use super::first_folders::{self, FolderKey, Recorder};
use crate::append::Appends;
use crate::{LeaseTerm, Mailboxes};
use cluster::runtime::{JoinHandle, spawn};
use mail_core::accounts::Account;
use model::mailbox::MailboxCommand;
use model::{FolderId, Reply, Uid, UidSet};
use protocols_base::store::StoreError;
use protocols_imap::store::FlagNames;

/// See the module. Messages since the last [`Filling::settle`] may be lost when it is dropped.
pub struct Filling {
    mailboxes: Mailboxes,
    owner: Account,
    appends: Appends,
    /// The entry that is being stored.
    under_way: Option<JoinHandle<Result<u64, StoreError>>>,
    stored: u64,
    /// UIDs that the complete messages keep, and that of the message begun.
    uids: UidSet,
    uid: Option<Uid>,
    term: LeaseTerm,
    record: Option<(Recorder, FolderKey)>,
}

impl Mailboxes {
    /// Begins to fill a folder.
    pub fn fill(&self, owner: &Account, folder: FolderId) -> Filling {
        let (cluster, pieces) = (self.proposer.cluster.clone(), self.pieces.clone());
        let appends = Appends::new(cluster, pieces, owner.shard, folder);
        Filling {
            mailboxes: self.clone(),
            owner: owner.clone(),
            appends,
            under_way: None,
            stored: 0,
            uids: UidSet::new(),
            uid: None,
            term: LeaseTerm::default(),
            record: None,
        }
    }
}

impl Filling {
    /// Stores nothing after the end of a lease.
    #[must_use]
    pub fn within(self, term: LeaseTerm) -> Filling {
        Filling { term, ..self }
    }

    /// Records each message under this key before it is stored.
    #[must_use]
    pub fn recording(self, record: Option<(Recorder, FolderKey)>) -> Filling {
        Filling { record, ..self }
    }

    /// The folder.
    pub fn folder(&self) -> FolderId {
        self.appends.folder()
    }

    /// Begins a message. `internal_date` is in UTC seconds. It keeps `uid` if it has one; then all others must, in ascending order.
    ///
    /// # Errors
    /// `DiskFull` when the node takes no new mail.
    pub fn start(&mut self, flags: FlagNames, internal_date: Option<i64>, uid: Option<Uid>) -> Result<(), StoreError> {
        self.mailboxes.check_disks()?;
        self.appends.start(flags, internal_date);
        self.uid = uid;
        Ok(())
    }

    /// The next bytes of the message.
    pub async fn chunk(&mut self, bytes: &[u8]) {
        self.appends.chunk(bytes).await;
    }

    /// Gives up the message begun.
    pub fn discard(&mut self) {
        self.appends.discard();
    }

    /// The message is complete. Waits while the entry before is being stored, when this one is full.
    ///
    /// # Errors
    /// As [`Self::settle`].
    pub async fn end(&mut self) -> Result<(), StoreError> {
        self.appends.end().await;
        self.uid.take().into_iter().for_each(|uid| self.uids.append(uid, uid));
        if self.appends.is_full() { self.store().await } else { Ok(()) }
    }

    /// Waits until all complete messages are stored; how many since the last time.
    ///
    /// # Errors
    /// Why some were not stored: those before them are.
    pub async fn settle(&mut self) -> Result<u64, StoreError> {
        if self.appends.count() > 0 || self.appends.has_failed() {
            self.store().await?;
        }
        self.wait().await?;
        Ok(std::mem::take(&mut self.stored))
    }

    /// After [`Self::settle`] has failed: how many messages before the failure are known to be stored.
    pub fn stored(&self) -> u64 {
        self.stored
    }

    /// Begins to store what is complete, once what came before is stored.
    async fn store(&mut self) -> Result<(), StoreError> {
        let (messages, uids) = (self.appends.take()?, std::mem::take(&mut self.uids));
        self.wait().await?;
        let (mailboxes, owner, folder) = (self.mailboxes.clone(), self.owner.clone(), self.appends.folder());
        let (term, record) = (self.term.clone(), self.record.clone());
        self.under_way = Some(spawn(async move {
            if let Some((recorder, key)) = record {
                let entries = first_folders::entries(key, messages.iter().map(|message| message.body.hash));
                recorder.add(&entries).await?;
            }
            let count = messages.len() as u64;
            let account = owner.id;
            let command = match uids.is_empty() {
                true => MailboxCommand::Append { account, folder, messages },
                false => MailboxCommand::AppendAt { account, folder, uids, messages },
            };
            // Not observed: imported Junk is no correction. See `Mailboxes::report_import`.
            match term.within(mailboxes.apply_unordered(&owner, command)).await? {
                Reply::Appended { .. } => Ok(count),
                _ => Err(StoreError::Internal),
            }
        }));
        Ok(())
    }

    async fn wait(&mut self) -> Result<(), StoreError> {
        if let Some(under_way) = self.under_way.take() {
            self.stored += under_way.await.unwrap_or(Err(StoreError::Unavailable))?;
        }
        Ok(())
    }
}
