//! Quotas in delivery. Mail for a full mailbox is deferred, so that its sender tries again, unless old Junk makes room.

use super::quota_warning::{Event, Warned, warn_owners};
use crate::delivery::commit::{Shards, unavailable, unread};
use crate::delivery::onward::Forwarding;
use crate::limits::FILES_PER_ENTRY;
use crate::limits::queue::JUNK_EVICTED_MAX;
use crate::recipients::{LocalTarget, Resolved};
use crate::scripts::{Arrival, Filters};
use cluster::runtime::blocking;
use faults::Fault;
use futures::FutureExt as _;
use mail_core::accounts::Account;
use mail_core::quota::{Unlimited, read_directory, usage_of};
use mail_core::units::quota_text;
use mail_junk::expiry::eviction;
use mail_junk::expiry::removal;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::digest::announced::Notice;
use model::directory::quota::{Quota, Usage};
use model::directory::view::{self, Target};
use model::mailbox::MailboxCommand;
use model::mailbox::deliver::has_delivered;
use model::mailbox::journal::{self, Kind};
use model::{AccountId, GroupId, ModSeq, Read, ReadError};
use protocols_smtp::{EnhancedCode, Reply};
use std::collections::BTreeMap;
use std::sync::Arc;

/// An account with a quota, and a message for it.
#[derive(Clone)]
pub struct Room {
    pub owner: Account,
    pub quota: Quota,
    pub used: Usage,
    /// The part of `used` that only the Junk digest keeps. It is set only for mail that is not spam, which it must not
    /// keep out. Spam still needs real room, so the excess is bounded.
    held: Usage,
    /// One copy: further ones may exceed the quota, or the result would depend on the other recipients.
    pub more: Usage,
    pub warned: Option<Warned>,
    /// The state of that object type.
    pub warnings: ModSeq,
    pub event: Option<Event>,
}

/// Those of one delivery.
#[derive(Default)]
pub struct Rooms(pub BTreeMap<AccountId, Room>);

impl Rooms {
    pub fn suffice(&self) -> bool {
        self.0.values().all(|room| room.check().is_ok())
    }

    pub fn note_stored(&mut self, account: AccountId) {
        self.0.entry(account).and_modify(|room| room.event = Some(Event::Stored));
    }
}

impl Room {
    fn read(rows: &dyn Read, owner: Account, quota: Quota, bytes: u64) -> Result<Room, ReadError> {
        let (used, warned) = (usage_of(rows, owner.id)?, Warned::read(rows, owner.id)?);
        let warnings = journal::kind(rows, owner.id, Kind::QUOTA_WARNING)?.state;
        let (held, more) = (Usage::default(), Usage { bytes, messages: 1 });
        Ok(Room { owner, quota, used, held, more, warned, warnings, event: None })
    }

    fn counted(&self) -> Usage {
        let Room { used, held, .. } = *self;
        Usage { bytes: used.bytes.saturating_sub(held.bytes), messages: used.messages.saturating_sub(held.messages) }
    }

    fn check(&self) -> Result<(), Reply> {
        let Room { quota, more, .. } = *self;
        if !quota.has_room(Usage::default(), more) {
            let text = format!("The message is larger than the mailbox quota ({})", quota_text(quota));
            return Err(Reply::new(552, EnhancedCode::new(5, 2, 3), text));
        }
        if !quota.has_room(self.counted(), more) {
            // RFC 3463 section 3.3: X.2.2, mailbox full. Its owner can make room while the sender tries again.
            let text = format!("The mailbox is full, try again later (quota: {})", quota_text(quota));
            return Err(Reply::new(452, EnhancedCode::new(4, 2, 2), text));
        }
        Ok(())
    }

    fn note_refusal(&mut self, reply: &Reply) {
        self.event = (!reply.is_permanent()).then_some(Event::Deferred);
    }

    /// The command that removes a batch of the oldest Junk; `None` unless Junk can make enough room.
    fn eviction(&self, rows: &dyn Read, notice: Notice) -> Result<Option<MailboxCommand>, ReadError> {
        eviction::command(rows, self.owner.id, notice, self.counted(), |left| self.quota.has_room(left, self.more))
    }

    /// As [`Self::eviction`], for mail that is not spam. Sets `held` if eviction alone is not enough.
    fn make_room(&mut self, rows: &dyn Read, notice: Notice) -> Result<Option<MailboxCommand>, ReadError> {
        self.held = Usage::default();
        let command = self.eviction(rows, notice)?;
        if command.is_some() || self.check().is_ok() {
            return Ok(command);
        }
        self.held = eviction::held(rows, self.owner.id, notice)?;
        if self.held == Usage::default() { Ok(None) } else { self.eviction(rows, notice) }
    }
}

/// Checks quotas, and evicts Junk to make room.
#[derive(Clone, Copy)]
pub struct Quotas<'a> {
    pub shards: &'a Shards,
    pub unlimited: &'a Unlimited,
    pub spam: Option<&'a SpamFilter>,
    pub filters: Option<&'a Arc<Filters>>,
}

impl Quotas<'_> {
    /// Leaves out the accounts that have the message already (I7): it must not be reported as refused.
    pub async fn rooms(&self, shard: GroupId, arrival: &Arrival, targets: &[LocalTarget]) -> Result<Rooms, Reply> {
        if self.unlimited.holds(&self.shards.cluster).map_err(unread)? {
            return Ok(Rooms::default());
        }
        let mut limited = BTreeMap::new();
        let directory = read_directory(&self.shards.cluster).map_err(unread)?;
        for target @ LocalTarget { account, address, .. } in targets {
            let quota = Quota::of(&directory, *account, address).map_err(unread)?;
            if quota.is_limited() && !faults::planted(Fault::QuotaIgnored) {
                limited.insert(*account, (address.clone(), quota, arrival.at(target).body.size));
            }
        }
        if limited.is_empty() {
            return Ok(Rooms::default());
        }
        let message = arrival.id;
        let record = arrival.record();
        let read = self.shards.read(shard, move |rows| {
            let mut rooms = Rooms::default();
            for (id, (address, quota, bytes)) in limited {
                if !(has_delivered(rows, message, id)? || (record != message && has_delivered(rows, record, id)?)) {
                    rooms.0.insert(id, Room::read(rows, Account { id, shard, address }, quota, bytes)?);
                }
            }
            Ok(rooms)
        });
        read.await
    }

    /// The inner error is the quota's refusal. Junk does not displace Junk.
    pub async fn find_room(
        &self,
        rooms: &mut Rooms,
        account: AccountId,
        is_junk: bool,
    ) -> Result<Result<(), Reply>, Reply> {
        let Some(room) = rooms.0.get_mut(&account) else { return Ok(Ok(())) };
        if !is_junk && room.check().is_err() && self.may_evict_junk(account).boxed().await {
            self.evict_junk(room).boxed().await?;
        }
        Ok(room.check().inspect_err(|reply| room.note_refusal(reply)))
    }

    /// An operator who has switched the expiry of Junk off wants it kept, and so does an archive.
    async fn may_evict_junk(&self, account: AccountId) -> bool {
        let Some(filter) = self.spam else { return true };
        if filter.node.settings.current().junk_retention.is_zero() {
            return false;
        }
        if !filter.node.directory.routing().has_archive() {
            return true;
        }

        let directory = filter.node.directory.clone();
        let archives = blocking(move || directory.archive_accounts()).await;
        matches!(archives, Ok(Ok(archives)) if !archives.contains(&account))
    }

    fn notice_for(&self, account: AccountId) -> Notice {
        self.spam.map(|filter| Notice::for_account(&filter.node.context(), account)).unwrap_or_default()
    }

    async fn evict_junk(&self, room: &mut Room) -> Result<(), Reply> {
        let Account { id, shard, .. } = room.owner;
        let forwarding = Forwarding { shards: self.shards, filters: self.filters };
        for _ in 0..=JUNK_EVICTED_MAX.div_ceil(FILES_PER_ENTRY) {
            let mut notice = self.notice_for(id);
            notice.is_disabled |= forwarding.have_links_ended(self.spam, shard, id).boxed().await;
            let (rows, mut current) = (self.shards.rows(shard).await?, room.clone());
            let planned = blocking(move || {
                current.used = usage_of(&rows, id)?;
                let command = current.make_room(&rows, notice)?;
                Ok::<_, ReadError>((current, command))
            });
            let (current, command) = planned.await.map_err(|_| unavailable())?.map_err(unread)?;
            *room = current;
            let Some(command) = command else { break };
            if let Some(removed @ 1..) = removal::count(&self.shards.change_in(shard, command).await?) {
                tracing::info!(account = room.owner.address, removed, "old junk removed from a full mailbox");
            }
        }
        Ok(())
    }

    /// Refuses a recipient whose mailboxes are all full, before the message is sent. `size` is what the client
    /// announced. Goes by the rows of this node, as far as it has them: the delivery decides.
    ///
    /// # Errors
    /// The reply that refuses it.
    pub async fn check_room(&self, recipient: &Resolved, size: Option<u64>) -> Result<(), Reply> {
        let (mut full, mut refusal) = (Rooms::default(), None::<Reply>);
        for target in &recipient.targets {
            let Some(mut room) = self.room_here(target, size.unwrap_or(0)) else { return Ok(()) };
            let Err(reply) = room.check() else { return Ok(()) };
            if self.may_succeed_anyway(room.clone()).boxed().await {
                return Ok(());
            }
            room.note_refusal(&reply);
            full.0.insert(room.owner.id, room);
            refusal = refusal.filter(|known| !known.is_permanent()).or(Some(reply));
        }
        warn_owners(self.shards, full).boxed().await;
        refusal.map_or(Ok(()), Err)
    }

    fn room_here(&self, target: &Target, bytes: u64) -> Option<Room> {
        let Target::Account { account, address, .. } = target else { return None };
        if self.unlimited.holds(&self.shards.cluster).ok()? {
            return None;
        }
        let directory = read_directory(&self.shards.cluster).ok()?;
        let quota = Quota::of(&directory, *account, address).ok().filter(|quota| quota.is_limited())?;
        let shard = view::account(&directory, *account).ok()??.shard;
        let owner = Account { id: *account, shard, address: address.clone() };
        Room::read(&self.shards.cluster.read_stale(shard).ok()?, owner, quota, bytes).ok()
    }

    /// Whether a script may decide against storing the message, or Junk make room for it.
    async fn may_succeed_anyway(&self, mut room: Room) -> bool {
        let Ok(rows) = self.shards.cluster.read_stale(room.owner.shard) else { return true };
        let (filters, may_evict) = (self.filters.cloned(), self.may_evict_junk(room.owner.id).await);
        let notice = self.notice_for(room.owner.id);
        let looked = blocking(move || {
            let may_store_nothing =
                filters.map_or(Ok(false), |filters| filters.may_store_nothing(&rows, room.owner.id))?;
            if may_store_nothing || !may_evict {
                return Ok(may_store_nothing);
            }
            Ok::<_, ReadError>(room.make_room(&rows, notice)?.is_some() || room.check().is_ok())
        });
        !matches!(looked.await, Ok(Ok(false)))
    }
}
