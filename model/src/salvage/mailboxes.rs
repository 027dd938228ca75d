//! The messages that only the loser has, and the accounts whose clients may know its history.

use super::deliveries::Deliveries;
use super::{Comparison, Lost, Owner, Sink, differing};
use crate::mailbox::email::{EmailId, Vanished};
use crate::mailbox::retained::{Cause, Item, Origin, Retained};
use crate::mailbox::row::{self, AccountRow, MessageRow};
use crate::mailbox::salvage::Salvaged;
use crate::mailbox::sharing::Acl;
use crate::mailbox::view::{self, FolderView};
use crate::mailbox::{NewMessage, lookup, sharing};
use crate::txn::{first_in, prefix_end, scan_prefix};
use crate::{AccountId, BodyHash, BodyRef, Flags, FolderId, OperationId, Read, ReadError, Uid, codec, key};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

/// A folder of which both sides have one of these is the same.
const FIRST_MESSAGES_COMPARED: usize = 64;

/// Receives the finds of one account.
type Finds<'a> = dyn FnMut(Salvaged) -> Result<(), ReadError> + 'a;

impl Comparison<'_> {
    /// `has_changes` says whether the loser applied any operation that the winner lacks.
    pub(super) fn lost_mail(&self, has_changes: bool, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        let (mut resynced, deliveries) = (BTreeSet::new(), self.own_deliveries()?);
        let (mut reaped, mut records) = (self.accounts_with_own_deletions()?, self.records()?);
        let mut search = |id: AccountId, row: Option<&AccountRow>| {
            let owner = row.map(|row| Owner { shard: self.group, id, address: row.address.clone() });
            let mut find = |item: Salvaged| match &owner {
                Some(owner) => sink(Lost::Mailbox(owner.clone(), item)),
                None => sink(Lost::Reaped(id, item)),
            };
            let stored = self.deliveries(id, records.remove(&id).unwrap_or_default())?;
            let mut last = Vec::new();
            self.lost_of_account(id, row, has_changes, &stored, &mut |item| match &item {
                Salvaged::Counters { .. } => {
                    resynced.insert(id);
                    find(item)?;
                    // Before the messages, or a queue could deliver one that has just returned (I7).
                    let own = deliveries.get(&id).into_iter().flatten();
                    own.filter_map(|delivery| stored.alone(*delivery)).try_for_each(&mut find)
                }
                // Another message may carry the record of its delivery.
                Salvaged::Message { deliveries: known, unexamined, .. }
                    if known.is_empty() && !unexamined.is_empty() =>
                {
                    last.push(item);
                    Ok(())
                }
                _ => find(item),
            })?;
            last.into_iter().try_for_each(find)
        };
        for (key, value) in first_in(self.loser, b"A".as_slice()..b"B".as_slice(), usize::MAX)? {
            // The loser may be a damaged replica, and a row that cannot be read must not prevent its repair.
            let Some((id, row)) = key::number_at(&key, 1).zip(row::decode_account(&value).ok()) else { continue };
            reaped.remove(&AccountId(id));
            search(AccountId(id), Some(&row))?;
        }
        for id in reaped {
            search(id, None)?;
        }
        if has_changes { self.untraceable(&resynced, sink) } else { Ok(()) }
    }

    fn own_deliveries(&self) -> Result<BTreeMap<AccountId, Vec<OperationId>>, ReadError> {
        let mut deliveries = BTreeMap::<AccountId, Vec<OperationId>>::new();
        differing(self.loser, self.winner, b"R", |key, _| {
            let message = key.get(1..).and_then(<[u8]>::first_chunk).copied().map(OperationId);
            if let Some((message, id)) = message.zip(key::number_at(key, 17)) {
                deliveries.entry(AccountId(id)).or_default().push(message);
            }
            Ok(())
        })?;
        Ok(deliveries)
    }

    fn accounts_with_own_deletions(&self) -> Result<BTreeSet<AccountId>, ReadError> {
        let mut accounts = BTreeSet::new();
        differing(self.loser, self.winner, b"u", |key, _| {
            accounts.extend(key::number_at(key, 1).map(AccountId));
            Ok(())
        })?;
        Ok(accounts)
    }

    /// Resynchronises the accounts that only the winner has. Without undelete, one that the loser has removed looks new.
    fn untraceable(&self, resynced: &BTreeSet<AccountId>, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        differing(self.winner, self.loser, b"A", |key, value| {
            let Some((id, row)) = key::number_at(key, 1).map(AccountId).zip(row::decode_account(value).ok()) else {
                return Ok(());
            };
            if row.removed || resynced.contains(&id) || self.loser.get(key)?.is_some() {
                return Ok(());
            }
            let owner = Owner { shard: self.group, id, address: row.address };
            sink(Lost::Mailbox(owner, Salvaged::Counters { uidvalidity: 0 }))
        })
    }

    /// `row` is `None` once the loser has reaped the account. [`Salvaged::Counters`] comes before its messages.
    fn lost_of_account(
        &self,
        account: AccountId,
        row: Option<&AccountRow>,
        has_changes: bool,
        deliveries: &Deliveries,
        finds: &mut Finds<'_>,
    ) -> Result<(), ReadError> {
        let other = row::account(self.winner, account)?;
        let is_live = row.is_some_and(|row| !row.removed);
        let is_in_use = is_live || other.as_ref().is_some_and(|other| !other.removed);
        // Both may have removed it, and only the fork tells the mail that the winner has not seen.
        if !is_in_use && self.fork.is_none() {
            return Ok(());
        }
        let mut resync = Some(Salvaged::Counters { uidvalidity: row.map_or(0, |row| row.last_uidvalidity) });
        if has_changes && is_in_use && (!is_live || self.differs(account)?) {
            resync.take().map_or(Ok(()), &mut *finds)?;
        }
        let mut put_back = |message| resync.take().into_iter().chain([message]).try_for_each(&mut *finds);
        let is_same = other.as_ref().is_some_and(|other| row.is_none_or(|row| other.address == row.address));
        let expunged = self.expunged_for_good(account)?;
        let is_lost = |row: &MessageRow| -> Result<bool, ReadError> {
            let email = EmailId::of(&row.hash);
            let is_known = expunged.contains(&email) || self.winner.get(&key::email(account, email))?.is_some();
            Ok(Some(row.file_index) >= self.fork && !(is_same && is_known))
        };
        for folder in view::folders(self.loser, account)? {
            let mut origin = None;
            differing(self.loser, self.winner, &key::in_folder(b'M', account, folder.id), |key, value| {
                match key::trailing_uid(key).zip(codec::decode::<MessageRow>(value).ok()) {
                    Some((uid, row)) if is_lost(&row)? => {
                        let known = origin.clone().map_or_else(|| self.origin(account, &folder), Ok)?;
                        put_back(self.message(
                            account,
                            deliveries,
                            (&folder, origin.insert(known).clone()),
                            uid,
                            &row,
                        )?)
                    }
                    _ => Ok(()),
                }
            })?;
        }
        self.lost_with_account(account, deliveries, is_lost, &mut put_back)?;
        self.lost_resources(account, (other.is_some() && !is_same, has_changes), &mut put_back)?;
        self.lost_deleted(account, finds)
    }

    /// Messages that went with their account. Its removal is undone, so they return to their folders.
    fn lost_with_account(
        &self,
        account: AccountId,
        deliveries: &Deliveries,
        is_lost: impl Fn(&MessageRow) -> Result<bool, ReadError>,
        finds: &mut Finds<'_>,
    ) -> Result<(), ReadError> {
        let mut copies: BTreeMap<(FolderId, BodyHash), u64> = BTreeMap::new();
        differing(self.loser, self.winner, &key::of_account(b'u', account), |_, value| {
            let Ok(Retained {
                cause: Cause::AccountRemoved,
                origin: Some(origin),
                item: Item::Message { row, flags, keywords },
            }) = codec::decode(value)
            else {
                return Ok(());
            };
            if !is_lost(&row)? {
                return Ok(());
            }
            let earlier = *copies.entry((origin.folder, row.hash)).and_modify(|earlier| *earlier += 1).or_default();
            let origin = Origin { folder: row::NO_FOLDER, ..origin };
            let (deliveries, unexamined) = self.deliveries_of(account, deliveries, &row)?;
            let message = new_message(&row, flags, keywords);
            finds(Salvaged::Message { origin, message, earlier, deliveries, unexamined, acl: Acl::default() })
        })
    }

    /// Messages that arrived and were deleted after the fork, and can still be undeleted.
    fn lost_deleted(&self, account: AccountId, finds: &mut Finds<'_>) -> Result<(), ReadError> {
        let Some(fork) = self.fork else { return Ok(()) };
        differing(self.loser, self.winner, &key::of_account(b'u', account), |key, value| {
            let item = codec::decode::<Retained>(value).ok().filter(|item| item.cause != Cause::AccountRemoved);
            let Some((id, item)) = key.last_chunk().zip(item) else { return Ok(()) };
            let Some(row) = item.message().filter(|row| row.file_index >= fork) else { return Ok(()) };
            let body = BodyRef { hash: row.hash, size: row.size, inline: None };
            let acl = item.origin.as_ref().map(|origin| self.own_acl(account, origin.folder)).unwrap_or_default();
            let origin = item.origin.map(|origin| Origin { folder: row::NO_FOLDER, ..origin });
            finds(Salvaged::Deleted(OperationId(*id), Box::new(Retained { origin, ..item }), body, acl))
        })
    }

    /// A list that cannot be read allows nothing.
    fn own_acl(&self, account: AccountId, folder: FolderId) -> Acl {
        sharing::acl(self.loser, account, folder).unwrap_or_default()
    }

    /// Whether either side has changed the account. The rows do not show which one did.
    fn differs(&self, account: AccountId) -> Result<bool, ReadError> {
        let mut differs = false;
        for table in *b"AFMUV" {
            differing(self.loser, self.winner, &key::of_account(table, account), |_, _| {
                differs = true;
                Ok(())
            })?;
        }
        Ok(differs)
    }

    /// What the winner has had and deleted. Without the fork, only this tells a deleted message from a new one. With it,
    /// a message returns if the loser has moved or copied it.
    fn expunged_for_good(&self, account: AccountId) -> Result<BTreeSet<EmailId>, ReadError> {
        let mut expunged = BTreeSet::new();
        let prefix = key::of_account(b'X', account);
        let email_of = |value: &[u8]| codec::decode::<Vanished>(value).ok().map(|vanished| vanished.email);
        differing(self.winner, self.loser, &prefix, |_, value| {
            expunged.extend(email_of(value));
            Ok(())
        })?;
        let Some(fork) = self.fork.filter(|_| !expunged.is_empty()) else { return Ok(expunged) };
        // Also the rows that both have: each side may have made the same move.
        scan_prefix(self.loser, &prefix, &mut |_, value| {
            if let Some(email) = email_of(value) {
                expunged.remove(&email);
            }
            ControlFlow::Continue(())
        })?;
        let mut for_good = BTreeSet::new();
        for email in expunged {
            let mut has_original = false;
            for at in lookup::email(self.loser, account, email)?.iter().flat_map(|email| &email.locations) {
                has_original |=
                    row::message(self.loser, account, at.folder, at.uid)?.is_some_and(|row| row.file_index < fork);
            }
            for_good.extend((!has_original).then_some(email));
        }
        Ok(for_good)
    }

    /// Names the folder by its id if the winner has the same one there. Both sides may have given the id to a new folder,
    /// and a recovery changes UIDVALIDITY.
    fn origin(&self, account: AccountId, folder: &FolderView) -> Result<Origin, ReadError> {
        let mut is_same = false;
        if let Some(other) = row::folder(self.winner, account, folder.id)? {
            let acl = |rows: &dyn Read| sharing::acl(rows, account, folder.id).ok();
            is_same = other.uidvalidity == folder.row.uidvalidity
                || (other.name == folder.row.name && acl(self.winner) == acl(self.loser));
            let prefix = key::in_folder(b'M', account, folder.id);
            for (key, value) in first_in(self.loser, &prefix..&prefix_end(&prefix), FIRST_MESSAGES_COMPARED)? {
                is_same = is_same || self.winner.get(&key)? == Some(value);
            }
        }
        Ok(Origin {
            folder: if is_same { folder.id } else { row::NO_FOLDER },
            name: folder.row.name.clone(),
            special_use: folder.row.special_use,
        })
    }

    fn message(
        &self,
        account: AccountId,
        deliveries: &Deliveries,
        (folder, origin): (&FolderView, Origin),
        uid: Uid,
        row: &MessageRow,
    ) -> Result<Salvaged, ReadError> {
        let flags = row::state(self.loser, account, folder.id, uid)?.map_or(Flags::NONE, |state| state.flags);
        let keywords = folder.row.keywords.iter().enumerate().filter(|(at, _)| flags.has_keyword(*at));
        let message = new_message(row, flags, keywords.map(|(_, name)| name.clone()).collect());
        let copies = lookup::email(self.loser, account, EmailId::of(&row.hash))?.map(|email| email.locations);
        let earlier = copies.iter().flatten().filter(|at| at.folder == folder.id && at.uid < uid).count() as u64;
        let (deliveries, unexamined) = self.deliveries_of(account, deliveries, row)?;
        let acl = self.own_acl(account, folder.id);
        Ok(Salvaged::Message { origin, message, earlier, deliveries, unexamined, acl })
    }
}

fn new_message(row: &MessageRow, flags: Flags, keywords: Vec<String>) -> NewMessage {
    NewMessage {
        body: BodyRef { hash: row.hash, size: row.size, inline: None },
        flags: flags & Flags::SYSTEM & !Flags::DELETED,
        keywords,
        internal_date: Some(row.internal_date),
        internal_zone: row.internal_zone,
    }
}
