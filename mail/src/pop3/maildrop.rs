//! The inbox as POP3 serves it: its messages at one moment, their octets, and the changes at the end of a session. Holds no lock and,
//! for a client that waits, eight bytes for each message and the ids that imported ones have kept.

use super::imported_ids;
use crate::accounts::Account;
use crate::limits::{READ_AHEAD_BYTES, READ_AHEAD_MESSAGES};
use crate::mailbox::download::Download;
use crate::mailbox::parts::{self, PartOf};
use crate::mailbox::throttle::Pace;
use crate::mailbox::{Mailboxes, on_blocking_thread, unread};
use cluster::runtime::{JoinHandle, spawn};
use cluster::{Bodies, ReadView};
use faults::Fault;
use model::mailbox::{MailboxCommand, StoreMode, view};
use model::{AccountId, Flags, FolderId, Read, ReadError, Reply, Uid, UidSet};
use protocols::imap::store::StoreError;
use protocols::pop3::{Maildrop, Message};
use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::sync::Arc;

/// The inbox of one session.
pub struct Inbox {
    mailboxes: Mailboxes,
    owner: Account,
    contents: Contents,
    /// Small messages that were read together with the one before them, in order.
    ahead: VecDeque<(usize, Vec<u8>)>,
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

/// Messages on their way from the disk.
struct Coming {
    first: usize,
    found: JoinHandle<Result<Found, StoreError>>,
}

/// The octets of a message.
pub enum Octets {
    /// All of them.
    Whole(Vec<u8>),
    /// Too many to be held: they are read as the client takes them.
    Large(Download),
}

/// What became of a look for a message.
enum Found {
    Messages(Vec<(usize, Octets)>),
    NoRow,
    NoBody,
}

impl Mailboxes {
    /// Opens the inbox of an account as it is now. A minority does not open it: a client takes messages that are missing for deleted
    /// ones, and fetches them again later (I10).
    ///
    /// # Errors
    /// `Unavailable` without a quorum.
    pub async fn open_inbox(&self, owner: Account) -> Result<Inbox, StoreError> {
        let account = owner.id;
        let look = move |from: &dyn Read| contents(from, account);
        let mut found = self.read(owner.shard, look).await?;
        if found.is_none() {
            self.proposer.create_account(&owner).await?;
            found = self.read(owner.shard, look).await?;
        }
        let contents = found.ok_or(StoreError::NonExistent)?;
        let (mailboxes, ahead) = (self.clone(), VecDeque::new());
        Ok(Inbox { mailboxes, owner, contents, ahead, coming: None, next: usize::MAX, at_once: 1 })
    }
}

fn contents(from: &dyn Read, account: AccountId) -> Result<Option<Contents>, ReadError> {
    let Some(inbox) = view::folder_by_name(from, account, "INBOX")? else { return Ok(None) };
    let mut messages = Vec::with_capacity(usize::try_from(inbox.row.messages).unwrap_or_default());
    view::messages_of(from, account, inbox.id, &UidSet::range(1, u32::MAX), &mut |uid, row| {
        messages.push(Message { uid, size_bytes: u32::try_from(row.size).unwrap_or(u32::MAX) });
        Ok(())
    })?;
    let exists = |uid| messages.binary_search_by_key(&uid, |message| message.uid).is_ok();
    let kept_ids = Arc::new(imported_ids::read(from, account, (inbox.id, inbox.row.uidvalidity), exists)?);
    Ok(Some(Contents { folder: inbox.id, uidvalidity: inbox.row.uidvalidity, messages: Arc::new(messages), kept_ids }))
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
        let behind = match self.coming.take().filter(|coming| coming.first == index) {
            Some(coming) => coming.found.await.unwrap_or(Err(StoreError::Unavailable))?,
            None => self.find_behind(index).await?,
        };
        let found = match behind {
            Found::NoRow | Found::NoBody => self.find(self.mailboxes.view(self.owner.shard).await?, index).await?,
            found => found,
        };
        match found {
            Found::Messages(messages) => {
                let first = messages.last().map_or(index, |(last, _)| *last) + 1;
                if self.at_once == READ_AHEAD_MESSAGES && first < self.contents.messages.len() {
                    self.coming = Some(Coming { first, found: spawn(self.find_behind(first)) });
                }
                self.keep(messages)
            }
            Found::NoRow => Err(StoreError::Gone),
            Found::NoBody => {
                tracing::warn!("message body not found on any reachable node");
                Err(StoreError::Unavailable)
            }
        }
    }

    /// Gives away the first message and keeps the others.
    fn keep(&mut self, messages: Vec<(usize, Octets)>) -> Result<Octets, StoreError> {
        let mut messages = messages.into_iter();
        let first = messages.next().map(|(_, octets)| octets);
        self.ahead.extend(messages.filter_map(|(index, octets)| match octets {
            Octets::Whole(octets) => Some((index, octets)),
            Octets::Large(_) => None,
        }));
        first.ok_or(StoreError::Internal)
    }

    /// Frees what was read ahead: the client takes its time.
    pub fn forget_ahead(&mut self) {
        (self.ahead, self.coming, self.next) = (VecDeque::new(), None, usize::MAX);
    }

    /// Whether something was read ahead.
    pub fn is_ahead(&self) -> bool {
        !self.ahead.is_empty() || self.coming.is_some()
    }

    /// As [`Self::find`], in the rows that are here: what a UID names never changes, so rows that are behind are as good, and no leader is
    /// asked.
    fn find_behind(&self, index: usize) -> impl Future<Output = Result<Found, StoreError>> + Send + use<> {
        let view = self.mailboxes.proposer.cluster.read_stale(self.owner.shard);
        let found = view.ok().map(|view| self.find(view, index));
        async move { if let Some(found) = found { found.await } else { Ok(Found::NoRow) } }
    }

    /// Reads the message at `index` and some behind it. The future holds nothing of this inbox.
    fn find(&self, view: ReadView, index: usize) -> impl Future<Output = Result<Found, StoreError>> + Send + use<> {
        let (wanted, turns) = (self.together(index), self.mailboxes.turns.clone());
        let (place, bodies) = ((self.owner.id, self.contents.folder), self.mailboxes.proposer.cluster.bodies());
        async move {
            let turn = turns.take(place.0).await;
            on_blocking_thread(move || {
                let _turn = turn;
                find(&view, &bodies, place, &wanted)
            })
            .await
        }
    }

    /// The message at `index`, and those behind it that are read with it.
    fn together(&self, index: usize) -> Vec<(usize, Message)> {
        let mut bytes = 0;
        let from_there = self.contents.messages.iter().copied().enumerate().skip(index).take(self.at_once);
        let fits = |(place, message): &(usize, Message)| {
            bytes += message.size_bytes as usize;
            *place == index || bytes <= READ_AHEAD_BYTES
        };
        from_there.take_while(fits).collect()
    }

    /// QUIT: removes messages and marks those that the client has read and left. Done when it is durable (I1).
    ///
    /// # Errors
    /// `Unavailable` when the outcome is unknown or there is no quorum; some messages may be removed then.
    pub async fn update(&self, deleted: UidSet, retrieved: UidSet) -> Result<(), StoreError> {
        let folder = self.contents.folder;
        let deleted = if faults::planted(Fault::QuitKeepsOne) { deleted.iter().skip(1).collect() } else { deleted };
        if !deleted.is_empty() {
            let mut pace = Pace::new(&self.mailboxes.proposer.cluster, self.owner.shard);
            for uids in parts::divide(&self.mailboxes, &self.owner, folder, deleted, PartOf::Files).await? {
                pace.next().await;
                // The rules expunge what has the flag (RFC 9051 section 6.4.9).
                self.add_flags(uids.clone(), Flags::DELETED).await?;
                pace.next().await;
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
            let mut pace = Pace::new(&self.mailboxes.proposer.cluster, self.owner.shard);
            for uids in parts.await? {
                pace.next().await;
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

/// Reads messages from `wanted` (ascending) until one is large or cannot be read; the first must be there.
fn find(
    view: &ReadView,
    bodies: &Bodies,
    (account, folder): (AccountId, FolderId),
    wanted: &[(usize, Message)],
) -> Result<Found, StoreError> {
    let (uids, mut rows): (UidSet, _) = (wanted.iter().map(|(_, message)| message.uid).collect(), Vec::new());
    let looked = view::messages_of(view, account, folder, &uids, &mut |uid, row| {
        rows.push((uid, row.hash, row.size));
        Ok(())
    });
    looked.map_err(|error| unread(view, &error))?;
    let mut found = Vec::with_capacity(wanted.len());
    for (index, message) in wanted {
        let row = rows.iter().find(|(uid, ..)| *uid == message.uid);
        let octets = match row {
            Some((_, hash, size)) => bodies.open_whole(hash, *size).map(octets),
            None if found.is_empty() => return Ok(Found::NoRow),
            None => continue,
        };
        match octets {
            Ok(octets) => found.push((*index, octets)),
            Err(error) if found.is_empty() && error.kind() == io::ErrorKind::NotFound => return Ok(Found::NoBody),
            Err(error) if found.is_empty() => {
                tracing::warn!(uid = message.uid, %error, "failed to read a message body");
                return Err(StoreError::Unavailable);
            }
            // The client is told when it asks for this one.
            Err(_) => break,
        }
    }
    Ok(Found::Messages(found))
}

fn octets(body: cluster::BodyReader) -> Octets {
    body.into_memory().map_or_else(|large| Octets::Large(Download::whole(large)), Octets::Whole)
}
