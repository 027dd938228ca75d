//! The node's side of a transfer: one request after the other, until the client closes the connection.

use super::super::{AdminError, frame};
use super::connections::Connections;
use super::listing::{Listing, Of};
use super::{END, GIVEN_UP, calendars, history, personal, rows};
use crate::admin::protocol::{Response, VERSION};
use crate::limits::{IMPORT_FACTS_PER_CHUNK, IMPORT_SETTLED_MESSAGES, TRANSFER_IDLE_TIMEOUT, TRANSFER_PIECE_BYTES_MAX};
use mail_api::admin::{Adopt, Command, FolderUse, ImportFact, Labels, TransferReply, TransferRequest, command};
use mail_core::accounts::Account;
use mail_core::delegation::Kinds;
use mail_core::directory::Directory;
use mail_core::replication::format::supports;
use mail_flow::outbox::Outbox;
use mail_flow::scripts::AccountScripts;
use mail_mailbox::import::first_folders::{FolderKey, Recorder};
use mail_mailbox::{BodyStream, Filling, ImportLease, LeaseError, LeaseTerm, Mailboxes};
use mail_operations::admin::unreadable;
use model::limits::KEYWORDS_PER_FOLDER_MAX;
use model::mailbox::kept_uids::Adoption;
use model::mailbox::{MailboxCommand, StoreMode};
use model::{BodyHash, Feature, Flags, FolderId, Reply, Uid, UidSet};
use protocols_base::store::StoreError;
use protocols_imap::store::FlagNames;
use std::io;
use std::os::fd::AsFd;
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;
use tokio::net::unix::OwnedWriteHalf;
use tokio_util::sync::CancellationToken;

/// Takes over connections on which mail is copied.
#[derive(Clone)]
pub struct Transfers {
    /// Finds accounts.
    pub directory: Directory,
    /// Has their mail.
    pub mailboxes: Mailboxes,
    /// Knows the addresses that an identity may have.
    pub outbox: Outbox,
    /// Those that are being served.
    pub connections: Connections,
}

impl Transfers {
    /// Lists mailboxes for the transfers of other nodes.
    pub fn add_kinds(kinds: &mut Kinds) {
        kinds.query::<Listing>();
    }

    /// Serves a connection for one mailbox, from the reply to [`command::Transfer`] on.
    ///
    /// # Errors
    /// When the connection ends early or carries something else than requests.
    pub async fn serve(&self, address: &str, mut stream: UnixStream, stop: &CancellationToken) -> io::Result<()> {
        let opened = self.open(address).await;
        let socket = stream.as_fd().try_clone_to_owned()?;
        let _connection = match &opened {
            Ok(owner) => Some(self.connections.enter(owner.id, socket).await),
            Err(_) => None,
        };
        let result = opened.as_ref().map_err(Clone::clone).and_then(|_| command::Transfer::encode(&()));
        stream.write_all(&frame::encode(&Response { version: VERSION, result })?).await?;
        let Ok(owner) = opened else { return Ok(()) };
        tracing::info!(account = owner.address, "mailbox import or export started by an operator");
        let (from, to) = stream.into_split();
        let from = BufReader::with_capacity(TRANSFER_PIECE_BYTES_MAX, from);
        let (mailboxes, bodies) = (self.mailboxes.clone(), self.mailboxes.body_stream(&owner).verifying());
        let session = Session {
            mailboxes,
            owner,
            bodies,
            from,
            to,
            is_import: false,
            lease: None,
            recorder: None,
            history: None,
            unsettled_facts: Vec::new(),
            filling: None,
            stored: 0,
            failed: None,
        };
        tokio::select! {
            () = stop.cancelled() => Ok(()),
            served = session.run(&self.outbox) => served,
        }
    }

    async fn open(&self, name: &str) -> Result<Account, AdminError> {
        let known = self.directory.account(name).map_err(unreadable)?;
        let missing = || AdminError::refused(format!("{name}: no such account")).see("mailnode account list");
        let (id, row) = known.ok_or_else(missing)?;
        let owner = Account::of(id, row);
        // Its shard knows it only since its first mail or login.
        self.mailboxes.proposer().create_account(&owner).await.map_err(in_words)?;
        Ok(owner)
    }
}

/// The folder of a message, and its key in the record of first folders.
type Destination = (FolderId, Option<FolderKey>);

/// INTERNALDATE and kept UID of a message.
type Dated = (Option<i64>, Option<Uid>);

struct Session {
    mailboxes: Mailboxes,
    owner: Account,
    /// Verifies first: an export must not begin a message that it cannot finish.
    bodies: BodyStream,
    from: BufReader<tokio::net::unix::OwnedReadHalf>,
    to: OwnedWriteHalf,
    /// Whether the client has sent a message.
    is_import: bool,
    lease: Option<ImportLease>,
    /// Exists with the lease.
    recorder: Option<Recorder>,
    /// Exists once the client has read the history.
    history: Option<history::End>,
    /// Of each message since the client settled.
    unsettled_facts: Vec<Vec<ImportFact>>,
    filling: Option<Filling>,
    /// Messages stored in other folders since the client settled.
    stored: u64,
    /// Why messages could not be stored; the client hears of it when it settles.
    failed: Option<StoreError>,
}

impl Drop for Session {
    fn drop(&mut self) {
        if self.is_import {
            self.mailboxes.report_import(&self.owner);
        }
    }
}

impl Session {
    /// Ends only when nothing is being stored any more; see [`Connections`].
    async fn run(mut self, outbox: &Outbox) -> io::Result<()> {
        let served = self.serve_requests(outbox).await;
        if let Some(filling) = &mut self.filling {
            filling.discard();
        }
        // The client is gone, and its rerun finds out what is missing.
        self.settle().await;
        if let Some(lease) = self.lease.take() {
            lease.release().await;
        }
        served
    }

    async fn take_lease(&mut self) -> Result<(), LeaseError> {
        if self.lease.is_none() {
            self.lease = Some(self.mailboxes.lease_for_import(&self.owner).await?);
            self.recorder =
                self.lease.as_ref().map(|it| Recorder::new(self.mailboxes.clone(), self.owner.clone(), it.term()));
        }
        Ok(())
    }

    fn term(&self) -> LeaseTerm {
        self.lease.as_ref().map(ImportLease::term).unwrap_or_default()
    }

    async fn begin_import(&mut self) -> Result<TransferReply, AdminError> {
        match self.take_lease().await {
            Ok(()) => match supports(&self.mailboxes.proposer().cluster, Feature::ImportHistory).await {
                Ok(true) => Ok(TransferReply::LeasedWithHistory),
                Ok(false) => Ok(TransferReply::Leased),
                Err(_) => Err(in_words(StoreError::Unavailable)),
            },
            Err(LeaseError::Store(error)) => Err(in_words(error)),
            Err(LeaseError::Held) => Err(AdminError::refused(format!(
                "an import into {} is running on another node; run this one when that has ended",
                self.owner.address
            ))),
        }
    }

    async fn serve_requests(&mut self, outbox: &Outbox) -> io::Result<()> {
        let mut started = String::new();
        loop {
            let next = tokio::time::timeout(TRANSFER_IDLE_TIMEOUT, frame::read::<TransferRequest>(&mut self.from));
            let Some(request) = next.await?? else { return Ok(()) };
            match request {
                TransferRequest::Append { folder, labels, internal_date, uid, first_folder } => {
                    self.append((FolderId(folder), first_folder), labels, (internal_date, uid)).await?;
                }
                TransferRequest::RememberIfStored { facts } => self.remember_if_stored(facts)?,
                TransferRequest::Import => {
                    let result = self.begin_import().await;
                    self.reply(result).await?;
                }
                TransferRequest::Read { hash, size } => self.read_body(&hash, size).await?,
                TransferRequest::JmapStart { arguments } => {
                    self.reply(personal::start_call(&mut started, &arguments)).await?;
                }
                TransferRequest::Jmap { method, arguments } => {
                    let arguments = std::mem::take(&mut started) + arguments.as_str();
                    let result = personal::call(&self.mailboxes, &self.owner, outbox, &method, &arguments).await;
                    self.reply(result).await?;
                }
                TransferRequest::AddScript { name, text, replaces } => {
                    let result = personal::add_script(self.scripts(), name, text, &replaces).await;
                    self.reply(result).await?;
                }
                TransferRequest::ActivateScript { name } => {
                    let result = personal::activate_script(self.scripts(), name).await;
                    self.reply(result).await?;
                }
                TransferRequest::Scripts => {
                    let result = personal::list_scripts(self.scripts()).await;
                    self.reply(result).await?;
                }
                TransferRequest::Script { name } => {
                    let result = personal::read_script(self.scripts(), name).await;
                    self.reply(result).await?;
                }
                TransferRequest::Collection { kind, name, segment, properties } => {
                    let account = (&self.mailboxes, &self.owner);
                    let result = calendars::ensure_collection(account, kind, (name, segment), &properties).await;
                    self.reply(result).await?;
                }
                TransferRequest::Store { kind, collection, items } => {
                    let items = calendars::receive(&mut self.from, items).await?;
                    let stored = calendars::store((&self.mailboxes, &self.owner), kind, &collection, items).await;
                    self.reply(Ok(stored)).await?;
                }
                TransferRequest::Calendars => {
                    let result = calendars::list(&self.mailboxes, &self.owner).await;
                    self.reply(result).await?;
                }
                TransferRequest::AddressBooks => {
                    let result = calendars::address_books(&self.mailboxes, &self.owner).await;
                    self.reply(result).await?;
                }
                request => {
                    let result = self.answer(request).await.map_err(in_words);
                    self.reply(result).await?;
                }
            }
        }
    }

    fn scripts(&self) -> AccountScripts {
        AccountScripts::new(self.mailboxes.clone(), self.owner.clone())
    }

    async fn reply(&mut self, result: Result<TransferReply, AdminError>) -> io::Result<()> {
        self.to.write_all(&frame::encode(&result)?).await
    }

    async fn answer(&mut self, request: TransferRequest) -> Result<TransferReply, StoreError> {
        let account = self.owner.id;
        match request {
            TransferRequest::Folders => self.list(Of::Folders).await,
            TransferRequest::Messages { folder, after } => self.list_messages(FolderId(folder), after).await,
            TransferRequest::Contacts { after } => self.list(Of::Contacts { book: None, after }).await,
            TransferRequest::BookContacts { book, after } => self.list(Of::Contacts { book: Some(book), after }).await,
            TransferRequest::Events { calendar, after } => self.list(Of::Events { calendar, after }).await,
            TransferRequest::Create { name, special_use } => self.create(name, special_use).await,
            TransferRequest::Subscribe { name } => {
                self.change(MailboxCommand::Subscribe { account, name, on: true }).await
            }
            TransferRequest::AddFlags { folder, uids, labels } => {
                let (folder, uids, labels) = (FolderId(folder), UidSet::from_ranges(uids), names(labels));
                let (flags, keywords, mode) = (labels.system, labels.keywords, StoreMode::Add);
                let unchanged_since = None;
                self.change(MailboxCommand::Store { account, folder, uids, mode, flags, keywords, unchanged_since })
                    .await
            }
            TransferRequest::Expunge { folder, uid } => {
                let (folder, uids) = (FolderId(folder), Some(UidSet::from_ranges(vec![(uid, uid)])));
                self.change(MailboxCommand::Expunge { account, folder, uids }).await
            }
            TransferRequest::Copy { folder, uid, to, remove } => self.copy((folder, uid), to, remove).await,
            TransferRequest::Adopt(Adopt { folder, messages, uidnext, uidvalidity, uidnext_there }) => {
                let adoption = Adoption { folder: FolderId(folder), messages, uidnext, uidvalidity, uidnext_there };
                self.change(MailboxCommand::Adopt { account, adoption }).await
            }
            TransferRequest::KeepPop3Ids { folder, uidvalidity, ids } => {
                let kept = mail_access::pop3::keep_pop3_ids(
                    &self.mailboxes,
                    &self.owner,
                    (FolderId(folder), uidvalidity),
                    &ids,
                )
                .await;
                kept.map(|()| TransferReply::Done)
            }
            TransferRequest::FirstFolders { after } => self.list(Of::FirstFolders { after }).await,
            TransferRequest::RecordFirstFolders { entries } => {
                self.recorder.as_ref().ok_or(StoreError::Cannot)?.add(&entries).await.map(|()| TransferReply::Done)
            }
            TransferRequest::ForgetFirstFolders { ids } => {
                self.recorder.as_ref().ok_or(StoreError::Cannot)?.forget(ids).await.map(|()| TransferReply::Done)
            }
            TransferRequest::History { number } => self.read_history(number).await,
            TransferRequest::Remember { facts } => {
                self.history.as_mut().ok_or(StoreError::Cannot)?.append(&facts).await.map(|()| TransferReply::Done)
            }
            TransferRequest::Settle => Ok(self.settle().await),
            // They have replies of their own.
            TransferRequest::Append { .. }
            | TransferRequest::RememberIfStored { .. }
            | TransferRequest::Import
            | TransferRequest::Read { .. }
            | TransferRequest::Jmap { .. }
            | TransferRequest::JmapStart { .. }
            | TransferRequest::Collection { .. }
            | TransferRequest::Store { .. }
            | TransferRequest::Calendars
            | TransferRequest::AddressBooks
            | TransferRequest::Scripts
            | TransferRequest::Script { .. }
            | TransferRequest::AddScript { .. }
            | TransferRequest::ActivateScript { .. } => Err(StoreError::Internal),
        }
    }

    async fn read_history(&mut self, number: u32) -> Result<TransferReply, StoreError> {
        let term = self.lease.as_ref().ok_or(StoreError::Cannot)?.term();
        let reply = self.list(Of::History { number }).await?;
        if let TransferReply::History(facts) = &reply
            && facts.len() < IMPORT_FACTS_PER_CHUNK
        {
            let (mailboxes, owner, facts) = (self.mailboxes.clone(), self.owner.clone(), facts.clone());
            self.history = Some(history::End { mailboxes, owner, term, number, facts });
        }
        Ok(reply)
    }

    /// Waits until the complete messages are stored, and counts them. Messages are stored in order, so the history
    /// gets the facts of the first ones also after a failure.
    async fn settle(&mut self) -> TransferReply {
        let (mut stored, mut failure) = (std::mem::take(&mut self.stored), self.failed.take());
        if let Some(mut filling) = self.filling.take() {
            let settled = filling.settle().await;
            stored += *settled.as_ref().unwrap_or(&filling.stored());
            failure = failure.or(settled.err());
        }

        let facts = Vec::from_iter(self.unsettled_facts.drain(..).take(stored as usize).flatten());
        if let Some(history) = &mut self.history {
            failure = failure.or(history.append(&facts).await.err());
        }
        match failure {
            None => TransferReply::Settled(stored),
            Some(error) => TransferReply::SettledInPart { stored, error: in_words(error) },
        }
    }

    fn remember_if_stored(&mut self, facts: Vec<ImportFact>) -> io::Result<()> {
        // One for the message, and one for each keyword.
        if self.unsettled_facts.len() as u64 >= IMPORT_SETTLED_MESSAGES || facts.len() > 1 + KEYWORDS_PER_FOLDER_MAX {
            return Err(io::Error::new(io::ErrorKind::InvalidData, "too many facts about unsettled messages"));
        }
        self.unsettled_facts.push(facts);
        Ok(())
    }

    async fn list(&self, of: Of) -> Result<TransferReply, StoreError> {
        self.mailboxes.delegator().query(&self.owner, Listing(self.owner.id, of)).await
    }

    /// An export reads a folder's messages in the order of this listing, so those on another node are requested ahead.
    async fn list_messages(&mut self, folder: FolderId, after: u32) -> Result<TransferReply, StoreError> {
        let page = self.list(Of::Messages { folder, after }).await?;
        if after == 0 {
            self.bodies.reset();
        }
        if let TransferReply::Messages { items, .. } = &page
            && !self.mailboxes.delegator().runs_here(self.owner.shard)
        {
            self.bodies.announce(items.iter().filter_map(|item| Some((body_hash(&item.hash)?, item.size))));
        }
        Ok(page)
    }

    async fn change(&self, command: MailboxCommand) -> Result<TransferReply, StoreError> {
        self.term().within(self.mailboxes.change(&self.owner, command)).await.map(|_| TransferReply::Done)
    }

    async fn copy(&self, (folder, uid): (u64, Uid), to: u64, remove: bool) -> Result<TransferReply, StoreError> {
        let (source, destination, uids) = (FolderId(folder), FolderId(to), UidSet::from_ranges(vec![(uid, uid)]));
        let command = MailboxCommand::Copy { account: self.owner.id, source, destination, uids, remove };
        let reply = self.term().within(self.mailboxes.change(&self.owner, command)).await?;
        let Reply::Copied { to: copies, .. } = reply else {
            return Err(StoreError::Internal);
        };
        copies.ranges().first().map(|(first, _)| TransferReply::Copied(*first)).ok_or(StoreError::Gone)
    }

    /// A special use that another folder has is left out.
    async fn create(&self, name: String, special_use: Option<FolderUse>) -> Result<TransferReply, StoreError> {
        let account = self.owner.id;
        let create = |special_use| MailboxCommand::CreateFolder { account, name: name.clone(), special_use };
        let made = match self.change(create(special_use.map(rows::special))).await {
            Err(StoreError::Cannot) if special_use.is_some() => self.change(create(None)).await,
            made => made,
        };
        if made == Err(StoreError::AlreadyExists) { Ok(TransferReply::Done) } else { made }
    }

    /// Reads a message to its end whatever happens to it: the client sends on until it settles.
    async fn append(&mut self, folder: Destination, labels: Labels, place: Dated) -> io::Result<()> {
        if self.failed.is_none()
            && let Err(error) = self.start(folder, labels, place).await
        {
            self.failed = Some(error);
        }
        let mut piece = Vec::new();
        loop {
            let length = self.from.read_u32().await?;
            let filling = self.filling.as_mut().filter(|_| self.failed.is_none());
            match (length, filling) {
                (END, Some(filling)) => {
                    self.failed = filling.end().await.err();
                    return Ok(());
                }
                (GIVEN_UP, Some(filling)) => {
                    filling.discard();
                    return Ok(());
                }
                (END | GIVEN_UP, None) => return Ok(()),
                (length, _) if length as usize > TRANSFER_PIECE_BYTES_MAX => {
                    return Err(io::Error::new(io::ErrorKind::InvalidData, "message chunk exceeds the size limit"));
                }
                (length, filling) => {
                    piece.resize(length as usize, 0);
                    self.from.read_exact(&mut piece).await?;
                    if let Some(filling) = filling {
                        filling.chunk(&piece).await;
                    }
                }
            }
        }
    }

    async fn start(&mut self, to: Destination, labels: Labels, (date, uid): Dated) -> Result<(), StoreError> {
        let (folder, key) = to;
        if let Some(other) = self.filling.as_mut().filter(|filling| filling.folder() != folder) {
            self.stored += other.settle().await?;
            self.filling = None;
        }
        let term = self.lease.as_ref().ok_or(StoreError::Cannot)?.term();
        self.is_import = true;
        let filling = self.filling.get_or_insert_with(|| {
            self.mailboxes.fill(&self.owner, folder).within(term).recording(self.recorder.clone().zip(key))
        });
        filling.start(names(labels), date, uid)
    }

    async fn read_body(&mut self, hash: &str, size: u64) -> io::Result<()> {
        let opened = match body_hash(hash) {
            Some(hash) => self.bodies.open(hash, size).await,
            None => Err(StoreError::Internal),
        };
        match opened {
            Ok(()) => {}
            Err(StoreError::Unavailable) => {
                let reason = "the message is damaged, or no reachable node has it; see: mailnode verify";
                return self.reply(Err(AdminError::unavailable(reason))).await;
            }
            Err(error) => return self.reply(Err(in_words(error))).await,
        }
        self.reply(Ok(TransferReply::Done)).await?;
        while let Some(next) = self.bodies.next().await.transpose() {
            // Closing the connection would look like a failure of this node.
            let Ok(bytes) = next else {
                self.to.write_u32(GIVEN_UP).await?;
                return self.reply(Err(in_words(StoreError::Unavailable))).await;
            };
            for piece in bytes.chunks(TRANSFER_PIECE_BYTES_MAX) {
                self.to.write_u32(piece.len() as u32).await?;
                self.to.write_all(piece).await?;
            }
        }
        self.to.write_u32(END).await
    }
}

fn body_hash(hex: &str) -> Option<BodyHash> {
    data_encoding::HEXLOWER.decode(hex.as_bytes()).ok()?.try_into().ok().map(BodyHash)
}

fn names(labels: Labels) -> FlagNames {
    FlagNames { system: Flags(labels.flags.into()) & Flags::SYSTEM, keywords: labels.keywords }
}

/// What prevents a transfer, for the operator.
pub(super) fn in_words(error: StoreError) -> AdminError {
    match error {
        error if error.is_temporary() => AdminError::unavailable(
            "the mailbox is temporarily unavailable; see: mailnode status. Run the command again later to resume",
        ),
        StoreError::DiskFull => AdminError::unavailable("a node's disk is nearly full"),
        StoreError::Internal => AdminError::unavailable("internal error").remedy("see the node's log"),
        StoreError::OverQuota => AdminError::refused(error.to_string()).remedy("raise it first: mailnode quota set"),
        error => AdminError::refused(error.to_string()),
    }
}
