//! The inbox as POP3 serves it: its messages at one moment, their octets, and the changes at the end of a session.
//! Holds no lock and, for a client that waits, eight bytes for each message and the ids that imported ones have kept.
//!
//! Imported messages keep their unique ids, so that clients do not download them again. The ids are stored in objects
//! of the account, many in each, and count only while the folder has the UIDVALIDITY that they were stored for.

use super::retrieval::{Content, Found, Retrieve};
use crate::limits::{READ_AHEAD_BYTES, READ_AHEAD_MESSAGES};
use bytes::Bytes;
use cluster::runtime::{JoinHandle, spawn};
use faults::Fault;
use mail_core::accounts::Account;
use mail_core::delegation::Query;
use mail_mailbox::parts::{self, PartOf};
use mail_mailbox::{BodyStream, Mailboxes};
use model::mailbox::journal::Kind;
use model::mailbox::object::objects;
use model::mailbox::{MailboxCommand, StoreMode, view};
use model::{AccountId, Flags, FolderId, Read, ReadError, Reply, Uid, UidSet, codec};
use protocols_base::store::StoreError;
use protocols_imap::pop3::{Maildrop, Message};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The inbox of one session.
pub struct Inbox {
    mailboxes: Mailboxes,
    owner: Account,
    contents: Contents,
    /// Small messages that were read together with the one before them, in order.
    ahead: VecDeque<(usize, Bytes)>,
    /// Those behind them, which are being read while the client takes these.
    coming: Option<Coming>,
    /// The place behind the message that was read last. A client that goes on there is given more at a time.
    next: usize,
    at_once: usize,
}

/// The messages at one moment.
struct Contents {
    folder: FolderId,
    uidvalidity: u32,
    messages: Arc<Vec<Message>>,
    kept_ids: Arc<BTreeMap<Uid, String>>,
}

/// Messages on their way from the disk, or from another node.
struct Coming {
    first: usize,
    found: JoinHandle<Result<Found, StoreError>>,
}

/// The octets of a message.
pub enum Octets {
    /// All of them.
    Whole(Bytes),
    /// Too many to be held: they are read as the client takes them. The message is open.
    Large(Box<BodyStream>),
}

/// Opens the inbox of an account as it is now. A minority does not open it: a client takes messages that are missing for deleted
/// ones, and fetches them again later (I10).
///
/// # Errors
/// `Unavailable` without a quorum.
pub async fn open_inbox(mailboxes: &Mailboxes, owner: Account) -> Result<Inbox, StoreError> {
    let account = owner.id;
    let mut found = mailboxes.delegator.query(&owner, List { account }).await?;
    if found.is_none() {
        mailboxes.proposer.create_account(&owner).await?;
        found = mailboxes.delegator.query(&owner, List { account }).await?;
    }
    let Listing { folder, uidvalidity, sizes, kept_ids } = found.ok_or(StoreError::NonExistent)?;
    let messages = Arc::new(Vec::from_iter(sizes.into_iter().map(|(uid, size_bytes)| Message { uid, size_bytes })));
    let contents = Contents { folder, uidvalidity, messages, kept_ids: Arc::new(kept_ids) };
    let (mailboxes, ahead) = (mailboxes.clone(), VecDeque::new());
    Ok(Inbox { mailboxes, owner, contents, ahead, coming: None, next: usize::MAX, at_once: 1 })
}

/// [`Contents`] as they travel.
#[derive(Serialize, Deserialize)]
pub(super) struct Listing {
    folder: FolderId,
    uidvalidity: u32,
    sizes: Vec<(Uid, u32)>,
    kept_ids: BTreeMap<Uid, String>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct List {
    pub account: AccountId,
}

impl Query for List {
    const KIND: &'static str = "pop3.list";
    type Answer = Option<Listing>;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        let Some(inbox) = view::folder_by_name(from, self.account, "INBOX")? else { return Ok(None) };
        let (folder, uidvalidity) = (inbox.id, inbox.row.uidvalidity);
        let mut sizes = Vec::with_capacity(usize::try_from(inbox.row.messages).unwrap_or_default());
        view::messages_of(from, self.account, folder, &UidSet::range(1, u32::MAX), &mut |uid, row| {
            sizes.push((uid, u32::try_from(row.size).unwrap_or(u32::MAX)));
            Ok(())
        })?;
        let exists = |uid: Uid| sizes.binary_search_by_key(&uid, |(uid, _)| *uid).is_ok();
        let kept_ids = imported_ids(from, self.account, (folder, uidvalidity), exists)?;
        Ok(Some(Listing { folder, uidvalidity, sizes, kept_ids }))
    }
}

impl Inbox {
    /// The messages, for the machine.
    pub fn maildrop(&self) -> Maildrop {
        Maildrop::new(self.contents.uidvalidity, Arc::clone(&self.contents.messages))
            .keeping(self.contents.kept_ids.clone())
    }

    /// The octets of the message at a place in the maildrop.
    ///
    /// # Errors
    /// `Gone` when it was expunged since, `Unavailable` when it cannot be read now.
    pub async fn read(&mut self, index: usize) -> Result<Octets, StoreError> {
        let in_order = self.next == index;
        self.next = index + 1;
        while let Some((place, octets)) = self.ahead.pop_front() {
            if place == index {
                return Ok(Octets::Whole(octets));
            }
        }
        self.at_once = if in_order { (2 * self.at_once).min(READ_AHEAD_MESSAGES) } else { 1 };
        let early = match self.coming.take().filter(|coming| coming.first == index) {
            Some(coming) => coming.found.await.ok(),
            None => None,
        };
        let found = match early {
            Some(Ok(found @ Found::Messages(_))) => found,
            _ => self.find(index).await?,
        };
        match found {
            Found::Messages(messages) => {
                let first = messages.last().map_or(index, |(last, _)| *last) + 1;
                if self.at_once == READ_AHEAD_MESSAGES && first < self.contents.messages.len() {
                    self.coming = Some(Coming { first, found: spawn(self.find(first)) });
                }
                self.keep(messages).await
            }
            Found::NoRow => Err(StoreError::Gone),
            Found::NoBody => {
                tracing::warn!("message body not found on any reachable node");
                Err(StoreError::Unavailable)
            }
        }
    }

    /// Gives away the first message and keeps the others.
    async fn keep(&mut self, messages: Vec<(usize, Content)>) -> Result<Octets, StoreError> {
        let mut messages = messages.into_iter();
        let (_, first) = messages.next().ok_or(StoreError::Internal)?;
        self.ahead.extend(messages.filter_map(|(index, content)| match content {
            Content::Whole(octets) => Some((index, octets)),
            Content::Large(..) => None,
        }));
        match first {
            Content::Whole(octets) => Ok(Octets::Whole(octets)),
            Content::Large(hash, size) => {
                let mut stream = Box::new(self.mailboxes.body_stream(&self.owner));
                stream.open(hash, size).await?;
                Ok(Octets::Large(stream))
            }
        }
    }

    /// Frees what was read ahead: the client takes its time.
    pub fn forget_ahead(&mut self) {
        (self.ahead, self.coming, self.next) = (VecDeque::new(), None, usize::MAX);
    }

    /// Whether something was read ahead.
    pub fn is_ahead(&self) -> bool {
        !self.ahead.is_empty() || self.coming.is_some()
    }

    /// Reads the message at `index` and some behind it. The future holds nothing of this inbox.
    fn find(&self, index: usize) -> impl Future<Output = Result<Found, StoreError>> + Send + use<> {
        let (shard, account, folder) = (self.owner.shard, self.owner.id, self.contents.folder);
        Retrieve { shard, account, folder, wanted: self.together(index) }.anywhere(self.mailboxes.clone())
    }

    /// The message at `index`, and those behind it that are read with it.
    fn together(&self, index: usize) -> Vec<(usize, Uid)> {
        let mut bytes = 0;
        let from_there = self.contents.messages.iter().copied().enumerate().skip(index).take(self.at_once);
        let fits = |(place, message): &(usize, Message)| {
            bytes += message.size_bytes as usize;
            *place == index || bytes <= READ_AHEAD_BYTES
        };
        from_there.take_while(fits).map(|(place, message)| (place, message.uid)).collect()
    }

    /// QUIT: removes messages and marks those that the client has read and left. Done when it is durable (I1).
    ///
    /// # Errors
    /// As [`Mailboxes::change`]; some messages may be removed then.
    pub async fn update(&self, deleted: UidSet, retrieved: UidSet) -> Result<(), StoreError> {
        let folder = self.contents.folder;
        let deleted = if faults::planted(Fault::QuitKeepsOne) { deleted.iter().skip(1).collect() } else { deleted };
        if !deleted.is_empty() {
            for uids in parts::divide(&self.mailboxes, &self.owner, folder, deleted, PartOf::Files).await? {
                // The rules expunge what has the flag (RFC 9051 section 6.4.9).
                self.add_flags(uids.clone(), Flags::DELETED).await?;
                self.change(MailboxCommand::Expunge { account: self.owner.id, folder, uids: Some(uids) }).await?;
            }
        }
        self.mark_seen(retrieved).await;
        Ok(())
    }

    /// Marks messages that were sent to the client, as Dovecot does at the end of a session. Without a quorum they stay as they are:
    /// no reply has promised the flag.
    pub async fn mark_seen(&self, retrieved: UidSet) {
        if retrieved.is_empty() {
            return;
        }
        let marked = async {
            let parts = parts::divide(&self.mailboxes, &self.owner, self.contents.folder, retrieved, PartOf::Rows);
            for uids in parts.await? {
                self.add_flags(uids, Flags::SEEN).await?;
            }
            Ok::<(), StoreError>(())
        };
        if let Err(error) = marked.await {
            tracing::info!(account = self.owner.address, %error, "failed to mark retrieved messages as seen");
        }
    }

    async fn add_flags(&self, uids: UidSet, flags: Flags) -> Result<Reply, StoreError> {
        self.change(MailboxCommand::Store {
            account: self.owner.id,
            folder: self.contents.folder,
            uids,
            mode: StoreMode::Add,
            flags,
            keywords: Vec::new(),
            unchanged_since: None,
        })
        .await
    }

    async fn change(&self, command: MailboxCommand) -> Result<Reply, StoreError> {
        self.mailboxes.change(&self.owner, command).await
    }
}

/// A folder and its UIDVALIDITY.
type Scope = (FolderId, u32);

/// An object's id is this and its first UID.
fn prefix((folder, uidvalidity): Scope) -> Vec<u8> {
    [&folder.0.to_be_bytes()[..], &uidvalidity.to_be_bytes()].concat()
}

/// Stores ids, by UID, that [`protocols_imap::pop3::may_keep_id`] allows and that no other message has. May be repeated.
///
/// # Errors
/// `Limit` when they do not fit into one object; else see [`Mailboxes::change`].
pub async fn keep_pop3_ids(
    mailboxes: &Mailboxes,
    owner: &Account,
    scope: Scope,
    ids: &[(Uid, String)],
) -> Result<(), StoreError> {
    let Some((first, _)) = ids.first() else { return Ok(()) };
    let id = [&prefix(scope)[..], &first.to_be_bytes()].concat();
    mailboxes.put_object(owner, Kind::POP3_IDS, &id, codec::encode(&ids)).await
}

/// The ids of the messages that still exist. Blocks.
fn imported_ids(
    from: &dyn Read,
    account: AccountId,
    scope: Scope,
    exists: impl Fn(Uid) -> bool,
) -> Result<BTreeMap<Uid, String>, ReadError> {
    let (prefix, mut all) = (prefix(scope), BTreeMap::new());
    let mut after = prefix.clone();
    while let Some((id, row)) = objects(from, account, Kind::POP3_IDS, Some(&after), 1)?.pop()
        && id.starts_with(&prefix)
    {
        let ids: Vec<(Uid, String)> = codec::decode(&row.value)?;
        all.extend(ids.into_iter().filter(|(uid, _)| exists(*uid)));
        after = id;
    }
    Ok(all)
}
