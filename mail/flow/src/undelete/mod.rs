//! Lists, restores and erases the retained mail, events and contacts of one account, a page per call, for
//! administrators and owners alike. The caller decides whose they are. `retention` erases by age.

mod acting;
mod filter;
mod low_disk;
pub mod other_person;
mod pending;
mod present;
mod reads;
mod remnants;
mod resources;
pub(crate) mod retention;
mod timeless;

pub use acting::ActingObject;
pub use low_disk::shortage;
pub use reads::add_kinds;
pub use retention::EarlyErasure;
pub use timeless::{is_snoozed_folder, wake_timeless};

use crate::limits::undelete::SETTLE_TIME_MAX;
use cluster::Cluster;
use cluster::runtime::Instant;
use filter::{Filter, Found};
use futures::future::BoxFuture;
use mail_api::undelete::{DeletedKind, DeletedPage, Selection};
use mail_core::accounts::{Account, Proposer};
use mail_core::delegation::{Call, Delegator, Query, Target};
use mail_core::quota::{read_directory, usage_of};
use mail_mailbox::upkeep::shard_removal::remove_from_shard;
use model::directory::quota::{Quota, Usage};
use model::directory::undelete::retention_seconds;
use model::limits::RETAINED_PER_ENTRY_MAX;
use model::mailbox::dav::Transaction;
use model::mailbox::journal::Kind;
use model::mailbox::retained::{Cause, Item, Retained};
use model::mailbox::salvage::Salvaged;
use model::mailbox::thread::ThreadKeys;
use model::mailbox::{MailboxCommand, lookup, object};
use model::{AccountId, FolderId, GroupId, MessageId, Read, ReadError, Reply, Uid};
use pending::{FindPending, Pending};
use protocols_base::store::StoreError;
use reads::{List, NextPage, ReapingStep, Returned, Skip, Threading};
use resources::{is_resource, kind_of};

/// The note of a page of which a message stays retained.
const NO_FOLDER: &str = "some messages stay deleted because no folder can take them; remove unused folders or stop \
                         sharing INBOX, and try again";

/// The note of a page of which an event or a contact stays retained, although the account has no version of it.
const NO_ROOM: &str = "some events or contacts stay deleted because the account has reached a limit on their number \
                       or size; new contacts are also limited by the hour";

/// The note for those of which it has one, where they are not counted.
const TAKEN: &str = "some events or contacts stay deleted because the account has a version of them";

/// The retained mail, events and contacts of an account.
///
/// Every method fails with `Cannot` for a malformed id or cursor, and otherwise as [`Proposer::carry_out`].
pub struct DeletedMail {
    /// Reads and proposes.
    pub proposer: Proposer,
    /// The account's shard.
    pub shard: GroupId,
    /// The account.
    pub account: AccountId,
    /// Whether the directory has removed it.
    pub is_removed: bool,
}

impl DeletedMail {
    /// That of an existing account.
    pub fn of(proposer: Proposer, owner: &Account) -> Self {
        DeletedMail { proposer, shard: owner.shard, account: owner.id, is_removed: false }
    }

    /// A page of one kind, the oldest deletion first.
    pub fn list<'a>(&'a self, selection: &'a Selection) -> BoxFuture<'a, Result<DeletedPage, StoreError>> {
        Box::pin(async move {
            let filter = Filter::new(self.account, selection)?.or_mail();
            if !self.settle().await? {
                return Ok(DeletedPage { next: Some(filter.start().to_hex()), ..DeletedPage::default() });
            }
            self.describe(filter, false).await
        })
    }

    /// A page of one kind, the latest deletion first, and the number of all. A large folder that is still being reaped
    /// is there in part.
    pub async fn list_latest(&self, selection: &Selection) -> Result<DeletedPage, StoreError> {
        let filter = Filter::new(self.account, selection)?.or_mail();
        self.settle().await?;
        self.describe(filter, true).await
    }

    /// Restores a page into an account of the same shard. `OverQuota` when it has no room for the page.
    ///
    /// Skips a message that its folder had before the first page, and an event or a contact of which the account has a
    /// version, unless the selection names ids. That version is then deleted in its place. No mail is sent.
    pub async fn restore(&self, selection: &Selection, into: &Account) -> Result<DeletedPage, StoreError> {
        self.restore_for(selection, into, true).await
    }

    /// As [`Self::restore`]. Unless the account `is_same_person`'s, it gets only what [`other_person`] allows.
    pub fn restore_for<'a>(
        &'a self,
        selection: &'a Selection,
        into: &'a Account,
        is_same_person: bool,
    ) -> BoxFuture<'a, Result<DeletedPage, StoreError>> {
        Box::pin(async move {
            let (source, account, mut selection) = (self.account, into.id, selection.clone());
            let mut start = present::take_start(&mut selection.cursor)?;
            let filter = self.to_restore(&selection)?;
            let may_skip = selection.ids.is_none();
            if may_skip && selection.cursor.is_none() && !selection.is_of_resources() {
                start = self.read(move |rows| lookup::index(rows, account)).await?.map(|index| index.modseq);
            }
            let is_first_page = filter.is_at_first_page() && !selection.is_of_resources();
            let found = self.next_page(filter).await?;
            if self.is_removed && is_first_page && !found.items.is_empty() {
                self.copy_first_folders(into).await?;
            }
            let (mut found, skipped) = match start.filter(|_| selection.ids.is_none()) {
                Some(start) => self.query(Skip { source, into: account, start, found }).await?,
                None => (found, 0),
            };
            let returning =
                found.items.iter().filter(|(_, item)| !self.is_removed || item.cause == Cause::AccountRemoved);
            let (ids, event_ids) = resource_ids(returning);
            let before = self.pending(&ids, into).await?;
            self.check_quota(&found, before.bytes, into).await?;
            let mut doubles = before.doubles;
            if let Some(removal) = before.removal.filter(|_| selection.ids.is_some() && !self.is_removed) {
                self.make_way(removal, into).await?;
                doubles = self.pending(&ids, into).await?.doubles;
            }
            found.items.retain(|(id, _)| !doubles.contains(id));
            let notes = if is_same_person { Vec::new() } else { self.sift(&mut found, into).await? };
            let page = self.put_back(found, into, |items| MailboxCommand::Undelete { account, source, items }).await?;
            let (mut notes, left) = ([notes, page.notes].concat(), self.pending(&ids, into).await?);
            notes.extend((left.count > left.taken).then(|| NO_ROOM.to_owned()));
            notes.extend((left.taken > 0 && !selection.is_of_resources()).then(|| TAKEN.to_owned()));
            let skipped = if selection.is_of_resources() { left.taken } else { skipped };
            let page =
                DeletedPage { skipped, notes, next: page.next.map(|next| present::with_start(next, start)), ..page };
            let events_left = if left.count > 0 { self.pending(&event_ids, into).await?.count } else { 0 };
            let events = (event_ids.len() as u64).saturating_sub(events_left);
            Ok(with_resources(page, &selection, (before.count.saturating_sub(left.count), events)))
        })
    }

    fn to_restore(&self, selection: &Selection) -> Result<Filter, StoreError> {
        let filter = Filter::new(self.account, selection)?;
        let filter = if selection.is_of_resources() { filter.newest_first() } else { filter };
        Ok(match (self.is_removed, &selection.ids) {
            // Superseded drafts pass to the new account like all that was deleted before the removal.
            (true, _) => filter.with_superseded(),
            (false, Some(_)) => filter,
            (false, None) => filter.or_mail(),
        })
    }

    async fn pending(&self, ids: &[MessageId], into: &Account) -> Result<Pending, StoreError> {
        if ids.is_empty() {
            return Ok(Pending::default());
        }
        self.query(FindPending { source: self.account, into: into.id, ids: ids.to_vec() }).await
    }

    /// Does nothing while undelete is off, since the removed versions would be lost.
    async fn make_way(&self, removal: Transaction, into: &Account) -> Result<(), StoreError> {
        if reads::read(&self.proposer.cluster, GroupId::DIRECTORY, retention_seconds).await? > 0 {
            let command = MailboxCommand::Dav { account: into.id, transaction: Box::new(removal) };
            self.proposer.carry_out(into, self.proposer.operation(), command).await?;
        }
        Ok(())
    }

    /// Restores all that went with the account, whose removal the directory has undone. No quota applies.
    pub async fn undo_removal(&self, into: &Account) -> Result<(), StoreError> {
        let mut selection = Selection::default();
        loop {
            let mut found = self.next_page(Filter::new(self.account, &selection)?).await?;
            found.items.retain(|(_, item)| item.cause == Cause::AccountRemoved);
            let command = |items| MailboxCommand::Salvage { account: into.id, item: Salvaged::Removed(items).into() };
            selection.cursor = self.put_back(found, into, command).await?.next;
            if selection.cursor.is_none() {
                return Ok(());
            }
        }
    }

    async fn put_back(
        &self,
        mut found: Found,
        into: &Account,
        command: impl FnOnce(Vec<(MessageId, ThreadKeys)>) -> MailboxCommand,
    ) -> Result<DeletedPage, StoreError> {
        let account = into.id;
        if found.items.iter().any(|(_, item)| is_active_script(item))
            && self.read(move |rows| has_active_script(rows, account)).await?
        {
            found.items.retain(|(_, item)| !is_active_script(item));
        }
        let next = found.cursor();
        if found.items.is_empty() {
            return Ok(DeletedPage { next, ..DeletedPage::default() });
        }
        let returns = |item: &Retained| self.account == account || item.cause == Cause::AccountRemoved;
        let messages = found.items.iter().filter(|(_, item)| item.message().is_some() && returns(item));
        let messages = Vec::from_iter(messages.map(|(_, item)| item.clone()));
        let expected = messages.len();
        let items = self.call(Threading(found)).await?;
        let waiting = timeless::expect_back(&self.proposer, into, messages).await?;
        let mut page = counted(&self.proposer.carry_out(into, self.proposer.operation(), command(items)).await?, next)?;
        // Their folder may be new.
        wake_timeless(&self.proposer, into, waiting).await?;
        page.notes.extend((page.count < expected as u64).then(|| NO_FOLDER.to_owned()));
        Ok(page)
    }

    /// Erases a page. An empty one is proposed too, so that the files of mail that has expired leave the disks as well.
    pub async fn purge(&self, selection: &Selection) -> Result<DeletedPage, StoreError> {
        let found = self.next_page(Filter::new(self.account, selection)?.with_superseded()).await?;
        let ids = found.items.iter().map(|(id, _)| *id).collect();
        let command = MailboxCommand::PurgeRetained { account: self.account, ids };
        let page = counted(&self.proposer.propose(self.shard, command).await?, found.cursor())?;
        let (resources, events) = resource_ids(found.items.iter());
        Ok(with_resources(page, selection, (resources.len() as u64, events.len() as u64)))
    }

    /// Ends the retention of the messages that `folder` has got back from a backup, under UIDs from `first` on.
    pub async fn forget_returned(&self, folder: FolderId, first: Uid) -> Result<(), StoreError> {
        let account = self.account;
        while !self.settle().await? {}
        let ids = self.query(Returned { account, folder, first }).await?;
        for ids in ids.chunks(RETAINED_PER_ENTRY_MAX) {
            self.proposer.propose(self.shard, MailboxCommand::PurgeRetained { account, ids: ids.to_vec() }).await?;
        }
        Ok(())
    }

    /// Whether nothing is retained.
    pub async fn is_empty(&self) -> Result<bool, StoreError> {
        let found = self.next_page(Filter::new(self.account, &Selection::default())?.with_superseded()).await?;
        Ok(found.items.is_empty() && found.next.is_none())
    }

    async fn next_page(&self, filter: Filter) -> Result<Found, StoreError> {
        if !self.settle().await? {
            return Ok(Found { items: Vec::new(), next: Some(filter.start()) });
        }
        self.query(NextPage(filter)).await
    }

    /// The mail of deleted folders and removed accounts is retained as it is reaped. Helps with that for a while, and
    /// returns whether it is finished.
    async fn settle(&self) -> Result<bool, StoreError> {
        let (account, is_removed, began) = (self.account, self.is_removed, Instant::now());
        while let Some(command) = self.query(ReapingStep { account, is_removed }).await? {
            if began.elapsed() > SETTLE_TIME_MAX {
                return Ok(false);
            }
            if matches!(command, MailboxCommand::RemoveAccount { .. }) {
                let Proposer { cluster, clock } = &self.proposer;
                remove_from_shard(cluster, &**clock, self.shard, account).await.map_err(|_| StoreError::Unavailable)?;
                continue;
            }
            match self.proposer.propose(self.shard, command).await {
                // The reaper was faster, and the account is gone.
                Ok(_) | Err(StoreError::NotPermitted) => {}
                Err(error) => return Err(error),
            }
        }
        Ok(true)
    }

    async fn check_quota(&self, found: &Found, resource_bytes: u64, into: &Account) -> Result<(), StoreError> {
        let returning = found.items.iter().filter(|(_, item)| !self.is_removed || item.cause == Cause::AccountRemoved);
        let sizes: Vec<u64> = returning.filter_map(|(_, item)| Some(item.message()?.size)).collect();
        if sizes.is_empty() && resource_bytes == 0 {
            return Ok(());
        }
        let more = Usage { bytes: sizes.iter().sum::<u64>() + resource_bytes, messages: sizes.len() as u64 };
        let (cluster, into) = (self.proposer.cluster.clone(), into.clone());
        let has_room = self.read(move |rows| {
            let quota = Quota::of(&read_directory(&cluster)?, into.id, &into.address)?;
            Ok(quota.has_room(usage_of(rows, into.id)?, more))
        });
        if has_room.await? { Ok(()) } else { Err(StoreError::OverQuota) }
    }

    async fn describe(&self, filter: Filter, is_latest_first: bool) -> Result<DeletedPage, StoreError> {
        let (messages, next, count) = self.call(List { shard: self.shard, filter, is_latest_first }).await?;
        Ok(DeletedPage { messages, next, count, ..DeletedPage::default() })
    }

    async fn call<C: Call<Context = Cluster>>(&self, call: C) -> Result<C::Answer, StoreError> {
        let (cluster, target) = (&self.proposer.cluster, Target { shard: self.shard, account: self.account });
        Delegator::new(cluster.clone()).call(target, call, cluster).await
    }

    async fn query<Q: Query>(&self, query: Q) -> Result<Q::Answer, StoreError> {
        let target = Target { shard: self.shard, account: self.account };
        Delegator::new(self.proposer.cluster.clone()).query(target, query).await
    }

    /// For a row or two.
    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&dyn Read) -> Result<T, ReadError> + Send + 'static,
    ) -> Result<T, StoreError> {
        reads::read(&self.proposer.cluster, self.shard, read).await
    }
}

/// An account has one active script at most, and its own has precedence.
fn has_active_script(rows: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
    Ok(object::objects(rows, account, Kind::SIEVE_SCRIPT, None, usize::MAX)?
        .iter()
        .any(|(_, row)| is_active(&row.value)))
}

fn is_active_script(retained: &Retained) -> bool {
    matches!(&retained.item, Item::Object { kind: Kind::SIEVE_SCRIPT, value, .. } if is_active(value))
}

fn is_active(script: &[u8]) -> bool {
    serde_json::from_slice::<serde_json::Value>(script).is_ok_and(|script| script["isActive"] == true)
}

/// The ids of the events and contacts among the items, and of the events alone.
fn resource_ids<'a>(items: impl Iterator<Item = &'a (MessageId, Retained)>) -> (Vec<MessageId>, Vec<MessageId>) {
    let (mut resources, mut events) = (Vec::new(), Vec::new());
    for (id, retained) in items.filter(|(_, retained)| is_resource(&retained.item)) {
        resources.push(*id);
        events.extend((kind_of(&retained.item) == DeletedKind::Events).then_some(*id));
    }
    (resources, events)
}

/// Adds the number of events and contacts, and of the events among them, to a page that has counted messages.
fn with_resources(page: DeletedPage, selection: &Selection, (count, events): (u64, u64)) -> DeletedPage {
    match selection.is_of_resources() {
        true => DeletedPage { count, ..page },
        false => DeletedPage { resources: count, events: events.min(count), ..page },
    }
}

fn counted(reply: &Reply, next: Option<String>) -> Result<DeletedPage, StoreError> {
    let Reply::Counted { messages } = reply else { return Err(StoreError::Internal) };
    Ok(DeletedPage { count: *messages, next, ..DeletedPage::default() })
}
