//! Records what was listed and how far each list has got, because spam may expire only after a list of it has reached
//! somebody ([`Receipt`]). A [`HeldLedger`] does so for the spam that is held in the queue for a domain's aliases. A
//! [`Ledger`] is an object of an account, and does so for each message in its Junk:
//!
//! ```text
//! unexamined ─┬─ doubtful → waiting → sending ─┬─ listed → may go after the notice
//!             │                                └─ kept → listed, if its digest is opened in time
//!             └─ otherwise may go
//! ```
//!
//! Disabling the account, or a change of its targets, makes all its mail unexamined again, once something was listed.
//!
//! The id of a digest is recorded before its delivery, so any leader repeats the delivery under the same id (I7).

use super::switch::Periods;
use crate::limits::spam::digest::{
    ENTRIES_MAX, EXAMINED_MAX, GAP, HELD_LEDGER_BYTES_MAX, KEPT_RANGES_MAX, REMEMBERED_MAX, WAITING_MAX,
};
use crate::spam::SpamFilter;
use cluster::Cluster;
use cluster::runtime::blocking;
use mail_core::directory::normalise_domain;
use mail_core::ids;
use mail_core::runner::Outcome;
use mail_core::time::is_far_ahead;
use mail_mailbox::read_group;
use mail_mailbox::signals::state::Role;
use model::directory::settings::Swap;
use model::directory::{DirectoryCommand, domain_of, registry};
use model::limits::{OPERATION_MEMORY_MS, RESUMABLE_FOR_MS};
use model::mailbox::deliver::has_delivered;
use model::mailbox::email::EmailId;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, object};
use model::mailbox::row::{self, MessageRow};
use model::mailbox::view::{self, FolderView};
use model::mailbox::{MailboxCommand, lookup};
use model::queue::row::{Progress, QueueRow};
use model::{
    AccountId, Command, Flags, FolderId, GroupId, MessageId, ModSeq, Read, ReadError, Reply, Uid, UidSet, UnixMillis,
    codec,
};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

const ID: &[u8] = b"ledger";

/// The object's value. UIDs are those of `folder`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Ledger {
    /// The Junk folder and its UIDVALIDITY.
    folder: (FolderId, u32),
    /// The first UID that has not been examined.
    pub unexamined: Uid,
    /// Doubtful and not listed. Read messages too, since they can be marked as unread again.
    pub waiting: UidSet,
    pub sending: Option<Sending>,
    /// The latest digests, the oldest first. One without UIDs marks a new start.
    pub listed: Vec<Listed>,
    /// The fingerprint of the targets that its links are bound to, or 0.
    pub route: u64,
    /// Listed in digests that are [`Receipt::Unconfirmed`].
    pub kept: UidSet,
}

/// How far a digest or a list of held spam has got.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Receipt {
    /// Its mail is listed again.
    Missing,
    /// It is unopened where perhaps nobody looks, or a remote host has taken it and may still drop it. Its mail is
    /// kept, and not listed again.
    Unconfirmed,
    /// Its mail may go after the notice.
    Confirmed,
}

/// A digest that may or may not have been delivered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Sending {
    pub id: MessageId,
    pub uids: UidSet,
    /// Unread doubtful messages that did not fit.
    pub more: u64,
    /// How long the digest promises to keep them. A later change of the retention does not shorten it.
    pub notice_ms: u64,
}

/// A digest that was delivered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Listed {
    /// Not before its delivery, unless it was unconfirmed at first: then the notice is longer by the difference.
    pub at: UnixMillis,
    pub uids: UidSet,
    pub notice_ms: u64,
    /// Its id, while it is unconfirmed and shards still remember where they have stored it.
    pub awaited: Option<MessageId>,
}

/// An account's Junk folder at one moment.
pub struct Junk<'a> {
    pub from: &'a dyn Read,
    pub account: AccountId,
    pub folder: &'a FolderView,
    /// By a trusted clock.
    pub now: UnixMillis,
}

impl Ledger {
    /// With the MODSEQ of the object, if there is one. Starts anew for another folder or UIDVALIDITY.
    pub fn read(from: &dyn Read, account: AccountId, junk: &FolderView) -> Result<(Ledger, Option<ModSeq>), ReadError> {
        let folder = (junk.id, junk.row.uidvalidity);
        let (waiting, kept) = (UidSet::new(), UidSet::new());
        let mut ledger = Ledger { folder, unexamined: 1, waiting, sending: None, listed: Vec::new(), route: 0, kept };
        let row = object(from, account, Kind::JUNK_DIGEST, ID)?;
        if let Some(row) = &row {
            let stored: Ledger = codec::decode(&row.value)?;
            if stored.folder == folder {
                ledger = stored;
            } else {
                ledger.listed.extend(stored.listed.last().map(|last| Listed { uids: UidSet::new(), ..*last }));
            }
        }
        // What a folder had before it got the role was not filed as spam.
        ledger.unexamined = ledger.unexamined.max(junk.row.settings.role_from);
        Ok((ledger, row.map(|row| row.changed)))
    }

    /// Replaces the object that was read at `changed`, unless another leader was first.
    pub fn store(&self, account: AccountId, changed: Option<ModSeq>) -> MailboxCommand {
        let value = codec::encode(self).into();
        let action = match changed {
            None => ObjectAction::Create(value),
            unchanged_since => ObjectAction::Update { value, unchanged_since },
        };
        let changes = vec![ObjectChange { id: ID.to_vec(), action }];
        let changes = ObjectChanges { kind: Kind::JUNK_DIGEST, if_in_state: None, changes };
        MailboxCommand::Objects { account, changes }
    }

    /// Whether [`Self::settle`], [`Self::examine`] or [`Self::begin`] could change it.
    pub fn has_work(&self, junk: &Junk<'_>) -> bool {
        self.unexamined < junk.folder.row.uidnext
            || !self.waiting.is_empty()
            || self.sending.is_some()
            || self.listed.iter().any(|listed| listed.awaited.is_some() || is_far_ahead(listed.at, junk.now))
    }

    /// Whether a digest has been delivered since the last start.
    pub fn has_listed(&self) -> bool {
        self.listed.last().is_some_and(|last| !last.uids.is_empty())
    }

    /// For a disabled account, whose links do not work: what was listed must be listed again. Not all digests are
    /// remembered, so the folder is examined anew. Repeating it changes nothing.
    pub fn start_over(&mut self, junk: &FolderView) {
        if self.has_listed() {
            let mark = self.listed.last().map(|last| Listed { uids: UidSet::new(), ..*last });
            self.listed.extend(mark);
            (self.unexamined, self.waiting) = (junk.row.settings.role_from.max(1), UidSet::new());
            self.kept = UidSet::new();
            self.listed.iter_mut().for_each(|listed| listed.awaited = None);
        }
    }

    /// The new targets have not seen what was listed, and links that are bound to other targets have ended.
    pub fn reroute(&mut self, junk: &FolderView, route: u64) {
        if self.route != route {
            if let Some(sending) = self.sending.take() {
                self.waiting = UidSet::from_ranges(self.waiting.ranges().iter().chain(sending.uids.ranges()).copied());
            }
            self.start_over(junk);
        }
        self.route = route;
    }

    /// Records a delivery, gives up a digest that cannot be repeated, and corrects times from a wrong clock.
    pub fn settle(&mut self, junk: &Junk<'_>, is_reachable: bool) -> Result<(), ReadError> {
        let now = junk.now;
        self.listed.iter_mut().filter(|listed| is_far_ahead(listed.at, now)).for_each(|listed| listed.at = now);
        self.settle_awaited(junk)?;
        let Some(sending) = self.sending.take() else { return Ok(()) };
        let age_ms = now.saturating_sub(sending.id.millis());
        if has_delivered(junk.from, sending.id, junk.account)? {
            self.remember(Listed { at: now, uids: sending.uids, notice_ms: sending.notice_ms, awaited: None });
        } else if u128::from(age_ms) >= GAP.as_millis()
            && has_delivered(junk.from, unconfirmed_id(sending.id), junk.account)?
        {
            // It makes way for the next digest.
            self.keep(&sending.uids);
            let notice_ms = sending.notice_ms.saturating_add(age_ms);
            self.remember(Listed { at: sending.id.millis(), uids: sending.uids, notice_ms, awaited: Some(sending.id) });
        } else if is_reachable
            && now.abs_diff(sending.id.millis()) < RESUMABLE_FOR_MS
            && !junk.flags(&sending.uids)?.is_empty()
        {
            self.sending = Some(sending);
        } else {
            self.waiting = UidSet::from_ranges(self.waiting.ranges().iter().chain(sending.uids.ranges()).copied());
        }
        Ok(())
    }

    /// The notice of a digest that is opened late begins then.
    fn settle_awaited(&mut self, junk: &Junk<'_>) -> Result<(), ReadError> {
        for listed in &mut self.listed {
            let Some(id) = listed.awaited else { continue };
            if has_delivered(junk.from, id, junk.account)? {
                self.kept = self.kept.without(listed.uids.iter());
                listed.notice_ms = listed.notice_ms.saturating_add(junk.now.saturating_sub(listed.at));
                listed.awaited = None;
            } else if junk.now.abs_diff(id.millis()) >= OPERATION_MEMORY_MS {
                listed.awaited = None;
            }
        }
        Ok(())
    }

    fn remember(&mut self, listed: Listed) {
        self.listed.push(listed);
        self.listed.drain(..self.listed.len().saturating_sub(REMEMBERED_MAX));
    }

    fn keep(&mut self, uids: &UidSet) {
        let ranges = self.kept.ranges();
        let last_joined = ranges.get(ranges.len().saturating_sub(KEPT_RANGES_MAX));
        let oldest = ranges.first().zip(last_joined).map(|(first, last)| (first.0, last.1));
        self.kept = UidSet::from_ranges(ranges.iter().chain(uids.ranges()).copied().chain(oldest));
    }

    /// Forgets the messages that have left, and examines a batch of new ones.
    pub fn examine(&mut self, junk: &Junk<'_>, is_doubtful: &dyn Fn(&MessageRow) -> bool) -> Result<(), ReadError> {
        self.waiting = junk.flags(&self.waiting)?.into_iter().map(|(uid, _)| uid).collect();
        let end = junk.folder.row.uidnext;
        if self.unexamined >= end || self.waiting.len() >= WAITING_MAX {
            return Ok(());
        }
        let new = junk.flags(&UidSet::range(self.unexamined, end - 1))?;
        let end = new.get(EXAMINED_MAX).map_or(end, |(uid, _)| *uid);
        let (uids, mut doubtful) = (UidSet::range(self.unexamined, end - 1), Vec::new());
        view::messages_of(junk.from, junk.account, junk.folder.id, &uids, &mut |uid, row| {
            doubtful.extend(is_doubtful(&row).then_some(uid));
            Ok(())
        })?;
        for uid in doubtful {
            if !junk.is_also_elsewhere(uid)? {
                self.waiting.append(uid, uid);
            }
        }
        self.unexamined = end;
        Ok(())
    }

    /// Begins the digest `id` with the oldest unread messages, if one is due.
    pub fn begin(&mut self, junk: &Junk<'_>, periods: Periods, id: MessageId) -> Result<(), ReadError> {
        let is_recent = |listed: &Listed| u128::from(junk.now.saturating_sub(listed.at)) < GAP.as_millis();
        if self.sending.is_some() || self.listed.last().is_some_and(is_recent) {
            return Ok(());
        }
        let (mut unread, mut copied) = (Vec::new(), Vec::new());
        for (uid, _) in junk.flags(&self.waiting)?.into_iter().filter(|(_, flags)| !is_noticed(*flags)) {
            // It may have been copied since it was examined.
            if unread.len() < ENTRIES_MAX && junk.is_also_elsewhere(uid)? {
                copied.push(uid);
            } else {
                unread.push(uid);
            }
        }
        self.waiting = self.waiting.without(copied);
        let Some(&oldest) = unread.first() else { return Ok(()) };
        let Some(oldest) = row::message(junk.from, junk.account, junk.folder.id, oldest)? else { return Ok(()) };
        // One that a wrong clock dated in the future must not hold up the others.
        let young = row::seconds(junk.now.saturating_sub(periods.delay_ms)) + 1..=row::seconds(junk.now);
        if !young.contains(&oldest.saved_at) {
            let uids: UidSet = unread.iter().copied().take(ENTRIES_MAX).collect();
            self.waiting = self.waiting.without(uids.iter());
            let more = unread.len() as u64 - uids.len();
            self.sending = Some(Sending { id, uids, more, notice_ms: periods.notice_ms });
        }
        Ok(())
    }
}

impl Junk<'_> {
    /// Whether its owner has the message in a folder that is neither Junk nor Trash.
    fn is_also_elsewhere(&self, uid: Uid) -> Result<bool, ReadError> {
        let Some(message) = row::message(self.from, self.account, self.folder.id, uid)? else { return Ok(false) };
        let Some(email) = lookup::email(self.from, self.account, EmailId::of(&message.hash))? else { return Ok(false) };
        for at in email.locations.iter().filter(|at| at.folder != self.folder.id) {
            let folder = row::folder(self.from, self.account, at.folder)?;
            if folder.is_some_and(|folder| !matches!(Role::of(&folder), Role::Junk | Role::Trash)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Of those of `uids` that exist, ascending.
    fn flags(&self, uids: &UidSet) -> Result<Vec<(Uid, Flags)>, ReadError> {
        let states = view::states_of(self.from, self.account, self.folder.id, uids)?;
        Ok(states.into_iter().map(|state| (state.uid, state.flags)).collect())
    }
}

/// A delivery to the owner under this id records that the digest `id` is [`Receipt::Unconfirmed`].
pub fn unconfirmed_id(mut id: MessageId) -> MessageId {
    // The last byte numbers the rows in the queue.
    id.0[14] ^= 1;
    id
}

/// Whether its owner has dealt with a message.
pub(super) fn is_noticed(flags: Flags) -> bool {
    flags.intersects(Flags::SEEN | Flags::DELETED)
}

/// A domain's [`registry::HELD_SPAM_LISTED`] row. Lists name their messages, since salvage or a
/// wrong clock can put a message into the queue with an earlier date.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct HeldLedger {
    /// The row as it was read.
    #[serde(skip)]
    stored: Option<String>,
    /// The fingerprint of the postmaster's targets.
    targets: u64,
    /// Mail that was accepted up to then and is on no list stays, and is not listed: its list did not fit any more.
    forgotten_until: Option<UnixMillis>,
    /// The oldest first.
    lists: Vec<Sent>,
}

/// A list that was sent.
#[derive(Clone, Serialize, Deserialize)]
pub struct Sent {
    pub id: MessageId,
    pub at: UnixMillis,
    /// The ids of those that are still held, in hexadecimal.
    pub messages: BTreeSet<String>,
    /// When the last of them was accepted.
    pub until: UnixMillis,
    /// They stay until then at least.
    pub kept_until: UnixMillis,
    pub receipt: Receipt,
}

impl Sent {
    fn is_recent(&self, now: UnixMillis) -> bool {
        u128::from(now.abs_diff(self.at)) < GAP.as_millis()
    }
}

impl HeldLedger {
    /// After a row that cannot be parsed, the mail is listed again.
    fn parse(json: String) -> HeldLedger {
        let ledger: HeldLedger = serde_json::from_str(&json).unwrap_or_default();
        HeldLedger { stored: Some(json), ..ledger }
    }

    /// By domain.
    pub async fn read_all(cluster: &Cluster) -> Result<BTreeMap<String, HeldLedger>, StoreError> {
        let read = read_group(cluster, GroupId::DIRECTORY, |rows| {
            let all = registry::HELD_SPAM_LISTED.all(rows)?;
            Ok(BTreeMap::from_iter(all.into_iter().map(|(domain, json)| (domain, HeldLedger::parse(json)))))
        });
        read.await
    }

    /// Does nothing unless `message` is a list that has not got that far before.
    pub async fn record_receipt(filter: &SpamFilter, message: MessageId, receipt: Receipt) -> Outcome {
        for (domain, mut ledger) in Self::read_all(&filter.node.cluster).await? {
            if ledger.record(message, receipt, filter.node.clock.now()) {
                ledger.store(filter, &domain).await?;
            }
        }
        Ok(())
    }

    /// Does nothing without a change, and fails if the row has changed since it was read.
    pub async fn store(&mut self, filter: &SpamFilter, domain: &str) -> Outcome {
        let is_empty = self.lists.is_empty() && self.forgotten_until.is_none();
        let copy = self.clone();
        let new = if is_empty { None } else { Some(blocking(move || serde_json::to_string(&copy)).await??) };
        if new == self.stored {
            return Ok(());
        }

        let swaps = vec![Swap::new(registry::HELD_SPAM_LISTED.of(domain), self.stored.clone(), new.clone())];
        let command = Command::Directory(DirectoryCommand::SwapSettings { swaps });
        let reply =
            filter.node.cluster.propose(GroupId::DIRECTORY, ids::operation(filter.node.clock.now()), command).await?;
        if reply != Reply::Done {
            return Err(format!("a list of held spam was not recorded: {reply:?}").into());
        }
        self.stored = new;
        Ok(())
    }

    /// Whether the next list is not due yet.
    pub fn is_recent(&self, now: UnixMillis) -> bool {
        self.lists.iter().any(|sent| sent.is_recent(now))
    }

    /// Whether a list has reached nobody.
    pub fn has_missed(&self) -> bool {
        self.lists.iter().any(|sent| sent.receipt == Receipt::Missing)
    }

    /// The lists that may still be confirmed. Later, shards do not remember where they have stored them.
    pub fn awaited(&self, now: UnixMillis) -> Vec<(MessageId, Receipt)> {
        let open = self.lists.iter().filter(|sent| sent.receipt != Receipt::Confirmed);
        Vec::from_iter(open.filter(|sent| now.abs_diff(sent.at) < OPERATION_MEMORY_MS).map(|it| (it.id, it.receipt)))
    }

    pub fn needs_listing(&self, message: MessageId, accepted_at: UnixMillis) -> bool {
        let name = message.to_hex();
        match self.lists.iter().find(|sent| sent.messages.contains(&name)) {
            Some(sent) => sent.receipt == Receipt::Missing,
            None => Some(accepted_at) > self.forgotten_until,
        }
    }

    fn lets_go(&self, message: MessageId, now: UnixMillis) -> bool {
        let name = message.to_hex();
        self.lists
            .iter()
            .any(|it| it.receipt == Receipt::Confirmed && it.kept_until <= now && it.messages.contains(&name))
    }

    /// Forgets the messages that are not `held`, and the unconfirmed lists to other `targets`. One that returns to the
    /// queue is listed again.
    pub fn update(&mut self, held: &[(MessageId, UnixMillis)], targets: u64, now: UnixMillis) {
        let is_same = std::mem::replace(&mut self.targets, targets) == targets;
        let names = BTreeSet::from_iter(held.iter().map(|(message, _)| message.to_hex()));
        for sent in &mut self.lists {
            let stands = is_same || sent.receipt == Receipt::Confirmed;
            sent.messages.retain(|name| stands && names.contains(name));
        }
        self.lists.retain(|sent| !sent.messages.is_empty() || sent.is_recent(now));
        self.forgotten_until = self.forgotten_until.filter(|until| is_same && held.iter().any(|(_, at)| at <= until));
    }

    /// Whether another list fits, if need be instead of the oldest unconfirmed ones. Blocks.
    pub fn make_room(&mut self) -> bool {
        while serde_json::to_string(&self.lists).is_ok_and(|json| json.len() > HELD_LEDGER_BYTES_MAX) {
            let Some(oldest) = self.lists.iter().position(|sent| sent.receipt == Receipt::Unconfirmed) else {
                return false;
            };
            let until = self.lists.remove(oldest).until;
            self.forgotten_until = self.forgotten_until.max(Some(until));
        }
        true
    }

    /// It replaces a list that has reached nobody.
    pub fn push(&mut self, sent: Sent) {
        self.lists.retain(|sent| sent.receipt != Receipt::Missing);
        self.lists.push(sent);
    }

    /// Whether that changes it. The notice begins with the confirmation.
    fn record(&mut self, id: MessageId, receipt: Receipt, now: UnixMillis) -> bool {
        let Some(sent) = self.lists.iter_mut().find(|sent| sent.id == id && sent.receipt < receipt) else {
            return false;
        };
        sent.receipt = receipt;
        if receipt == Receipt::Confirmed {
            sent.kept_until = sent.kept_until.saturating_add(now.saturating_sub(sent.at));
        }
        true
    }
}

/// Whether the postmasters of all its aliases have known of a held message for long enough.
pub fn may_expire(ledgers: &BTreeMap<String, HeldLedger>, message: MessageId, row: &QueueRow, now: UnixMillis) -> bool {
    aliases(row).keys().all(|domain| ledgers.get(domain).is_some_and(|ledger| ledger.lets_go(message, now)))
}

/// One for each domain. Never from ORCPT, which the sender writes: a row that does not name its aliases, as before
/// format 19, has the empty domain.
pub fn aliases(row: &QueueRow) -> BTreeMap<String, String> {
    let Some(first) = row.recipients.first() else { return BTreeMap::new() };
    let with_domain = |alias: &String| (normalise_domain(domain_of(alias)).unwrap_or_default(), alias.clone());
    match &first.progress {
        Progress::PendingWithheld(aliases) if !aliases.is_empty() => aliases.iter().rev().map(with_domain).collect(),
        _ => BTreeMap::from([(String::new(), first.address.clone())]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: u64 = 24 * 3600 * 1000;
    const LATER: UnixMillis = 999 * DAY;

    fn id(at: UnixMillis) -> MessageId {
        MessageId::new(at, [1; 10])
    }

    /// Of messages that were accepted at these times.
    fn list(at: UnixMillis, accepted: std::ops::Range<UnixMillis>, receipt: Receipt) -> Sent {
        let (until, messages) = (accepted.end - 1, accepted.map(|at| id(at).to_hex()).collect());
        Sent { id: id(at), at, messages, until, kept_until: at + 7 * DAY, receipt }
    }

    fn ledger(receipt: Receipt) -> HeldLedger {
        HeldLedger { lists: vec![list(DAY, 5..6, receipt)], ..HeldLedger::default() }
    }

    #[test]
    fn an_unconfirmed_list_is_not_repeated_and_lets_nothing_go() {
        let mut ledger = ledger(Receipt::Missing);
        assert!(ledger.needs_listing(id(5), 5) && !ledger.lets_go(id(5), LATER));
        assert!(ledger.record(id(DAY), Receipt::Unconfirmed, DAY));
        assert!(!ledger.needs_listing(id(5), 5) && !ledger.lets_go(id(5), LATER));
        assert!(ledger.record(id(DAY), Receipt::Confirmed, 3 * DAY));
        assert!(!ledger.record(id(DAY), Receipt::Unconfirmed, 3 * DAY));
        let ledger = HeldLedger::parse(serde_json::to_string(&ledger).unwrap());
        assert!(!ledger.lets_go(id(5), 10 * DAY - 1) && ledger.lets_go(id(5), 10 * DAY));
    }

    #[test]
    fn salvaged_mail_is_listed_although_it_is_older_than_the_last_list() {
        let mut ledger = ledger(Receipt::Confirmed);
        assert!(ledger.needs_listing(id(4), 4) && !ledger.lets_go(id(4), LATER));
        // Also if it was listed before it went missing.
        ledger.update(&[], 0, DAY);
        assert!(ledger.needs_listing(id(5), 5) && !ledger.lets_go(id(5), LATER) && ledger.is_recent(DAY));
    }

    #[test]
    fn a_new_postmaster_gets_what_was_not_confirmed() {
        for (receipt, targets, expected) in
            [(Receipt::Unconfirmed, 0, false), (Receipt::Unconfirmed, 1, true), (Receipt::Confirmed, 1, false)]
        {
            let mut ledger = ledger(receipt);
            ledger.update(&[(id(5), 5)], targets, LATER);
            assert_eq!(ledger.needs_listing(id(5), 5), expected);
        }
    }

    #[test]
    fn a_full_ledger_neither_repeats_a_list_nor_lets_its_mail_go() {
        let full = |receipt| HeldLedger { lists: vec![list(DAY, 0..5_000, receipt)], ..HeldLedger::default() };
        assert!(!full(Receipt::Confirmed).make_room());
        let mut ledger = full(Receipt::Unconfirmed);
        assert!(ledger.make_room() && ledger.needs_listing(id(5_000), 5_000));
        assert!(!ledger.needs_listing(id(5), 5) && !ledger.lets_go(id(5), LATER));
    }
}
