//! APPEND of a session: messages that the client sends, or that it makes of parts of others, until all are stored together.

use super::super::catenate;
use super::access::MOVE;
use super::limits::named;
use super::{Answer, MailboxSession};
use crate::limits::APPEND_KEYWORD_BYTES_MAX;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_mailbox::append::Appends;
use mail_mailbox::parts;
use model::directory::quota::Usage;
use model::limits::INLINE_BODY_BYTES_MAX;
use model::{Flags, FolderId, Uid};
use protocols_base::store::{Limit, StoreError};
use protocols_imap::store::{FlagNames, PartSource, Reply};
use std::sync::Arc;

/// Messages on their way into a mailbox.
pub(super) struct Appending {
    owner: Arc<Account>,
    appends: Box<Appends>,
    /// The name of the mailbox, when only local rows say that it exists: the entry looks it up.
    unconfirmed: Option<String>,
    /// Whether the user has read each, when the mailbox is another's: `\Seen` is not a flag of the message then.
    read: Vec<bool>,
    /// The message of the same account that REPLACE expunges afterwards.
    replaces: Option<(FolderId, Uid)>,
}

impl MailboxSession {
    pub(super) async fn append_start(
        &mut self,
        mailbox: String,
        mut flags: FlagNames,
        internal_date: Option<i64>,
        size_bytes: u64,
        replaces: Option<(FolderId, Uid)>,
    ) -> Answer {
        if size_bytes > self.mailboxes.message_bytes_max() {
            return Err(StoreError::TooBig);
        }
        self.mailboxes.check_disks()?;
        let owner = self.owner()?;
        let replaces = match replaces {
            Some((shown, uid)) => {
                let place = self.place_of(shown, MOVE).await?;
                (place.owner.id == owner.id).then_some((place.folder, uid))
            }
            None => None,
        };
        // The client need not send what is refused; the commit counts all messages together.
        match replaces {
            Some(old) => self.mailboxes.check_room_to_replace(&owner, old, size_bytes).await?,
            None => self.mailboxes.check_room(&owner, Usage { bytes: size_bytes, messages: 1 }).await?,
        }
        let appending = match self.appends.take() {
            Some(begun) => begun,
            None => {
                let (folder, unconfirmed) = match self.likely_target(&owner, &mailbox, size_bytes).await {
                    Some(folder) => (folder, Some(mailbox)),
                    None => (self.folder(&mailbox).await?, None),
                };
                let (cluster, pieces) = (self.mailboxes.proposer.cluster.clone(), self.mailboxes.pieces.clone());
                let appends = Box::new(Appends::new(cluster, pieces, owner.shard, folder));
                Appending { owner, appends, unconfirmed, read: Vec::new(), replaces }
            }
        };
        let is_read = self.guest().is_some() && flags.system.contains(Flags::SEEN);
        if is_read {
            flags.system = flags.system & !Flags::SEEN;
        }
        let appending = self.appends.insert(appending);
        appending.read.push(is_read);
        appending.appends.start(flags, internal_date);
        Ok(Reply::Done)
    }

    /// The user's own folder of this name in local rows, which save a round trip to the leader. A large message is worth the round
    /// trip: the client need not send it in vain.
    async fn likely_target(&self, owner: &Account, name: &str, size_bytes: u64) -> Option<FolderId> {
        let is_plain = size_bytes <= INLINE_BODY_BYTES_MAX as u64 && self.works_on_own() && !self.has_lost_quorum();
        is_plain.then(|| self.local_folder(owner, name))?
    }

    pub(super) async fn append_part(&mut self, source: PartSource) -> Answer {
        let (mut pieces, mut size_bytes) = (catenate::read(&self.mailboxes, &*self.owner()?, source), 0);
        while let Some(piece) = pieces.next().await? {
            size_bytes += piece.bytes.len() as u64;
            self.append_chunk(&piece.bytes).await;
        }
        Ok(Reply::PartAppended { size_bytes })
    }

    /// Takes bytes of the message begun with [`Request::AppendStart`]; waits while they are written.
    pub async fn append_chunk(&mut self, bytes: &[u8]) {
        if let Some(Appending { appends, .. }) = &mut self.appends {
            appends.chunk(bytes).await;
        }
    }

    /// The message begun with [`Request::AppendStart`] is complete.
    pub fn append_end(&mut self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if let Some(Appending { appends, .. }) = &mut self.appends {
                appends.end().await;
            }
        })
    }

    /// Forgets every message since the last commit.
    pub fn append_abort(&mut self) {
        self.appends = None;
    }

    pub(super) async fn append_commit(&mut self) -> Answer {
        let Appending { owner, mut appends, unconfirmed, read, replaces } =
            self.appends.take().ok_or(StoreError::Internal)?;
        // CATENATE may have read from another account since.
        self.owner = Some(owner.clone());
        let keywords = Limit::new(APPEND_KEYWORD_BYTES_MAX, "bytes of keywords in one APPEND");
        let (messages, folder) = (appends.take().map_err(|error| named(error, keywords))?, appends.folder());
        let mailboxes = match (replaces, messages.as_slice()) {
            (Some(old), [new]) => {
                self.mailboxes.check_room_to_replace(&owner, old, new.body.size).await?;
                &self.mailboxes.without_quota()
            }
            _ => &self.mailboxes,
        };
        let (uidvalidity, uids) = match unconfirmed {
            Some(name) => parts::append_by_name(mailboxes, &owner, name, messages).await?,
            None => parts::append(mailboxes, &owner, folder, messages).await?,
        };
        let read = uids.iter().zip(read).filter(|(_, is_read)| *is_read).map(|(uid, _)| *uid).collect();
        self.keep_seen((&*owner, folder), &read).await;
        Ok(Reply::Appended { uidvalidity, uids })
    }
}
