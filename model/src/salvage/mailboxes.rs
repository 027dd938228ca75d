//! The messages that only the loser has, and the accounts whose clients may know its history.

use super::{Comparison, Lost, Owner, Sink, differing};
use crate::mailbox::email::{EmailId, Vanished};
use crate::mailbox::retained::{Origin, Retained};
use crate::mailbox::row::{self, AccountRow, MessageRow};
use crate::mailbox::salvage::Salvaged;
use crate::mailbox::view::{self, FolderView};
use crate::mailbox::{NewMessage, lookup};
use crate::txn::first_in;
use crate::{AccountId, BodyRef, Flags, OperationId, ReadError, Uid, codec, key};
use std::collections::{BTreeMap, BTreeSet};

impl Comparison<'_> {
    /// `has_changes` says whether the loser applied any operation that the winner lacks.
    pub(super) fn lost_mail(&self, has_changes: bool, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        let mut resynced = BTreeMap::new();
        for (key, value) in first_in(self.loser, b"A".as_slice()..b"B".as_slice(), usize::MAX)? {
            // The loser may be a damaged replica, and a row that cannot be read must not prevent its repair.
            let Some((id, row)) = key::number_at(&key, 1).zip(row::decode_account(&value).ok()) else { continue };
            let owner = Owner { shard: self.group, id: AccountId(id), address: row.address.clone() };
            if !row.removed && self.lost_of_account(&owner, &row, has_changes, sink)? {
                resynced.insert(id, owner);
            }
        }
        differing(self.loser, self.winner, b"R", |key, _| {
            let message = key.get(1..).and_then(<[u8]>::first_chunk).copied().map(OperationId);
            match message.zip(key::number_at(key, 17).and_then(|id| resynced.get(&id))) {
                Some((message, owner)) => sink(Lost::Mailbox(owner.clone(), Salvaged::Delivery(message))),
                None => Ok(()),
            }
        })
    }

    /// Returns whether its clients must resynchronise.
    fn lost_of_account(
        &self,
        owner: &Owner,
        row: &AccountRow,
        has_changes: bool,
        sink: &mut Sink<'_>,
    ) -> Result<bool, ReadError> {
        let counters = Salvaged::Counters { uidvalidity: row.last_uidvalidity };
        let mut resync = Some(Lost::Mailbox(owner.clone(), counters));
        if has_changes && self.differs(owner.id)? {
            resync.take().map_or(Ok(()), &mut *sink)?;
        }
        let is_same = row::account(self.winner, owner.id)?.is_some_and(|other| other.address == owner.address);
        // Without the fork, only these tell a deleted message from a new one.
        let expunged = if self.fork.is_some() { BTreeSet::new() } else { self.expunged_by_winner(owner.id)? };
        for folder in view::folders(self.loser, owner.id)? {
            differing(self.loser, self.winner, &key::in_folder(b'M', owner.id, folder.id), |key, value| {
                let Some((uid, row)) = key::trailing_uid(key).zip(codec::decode::<MessageRow>(value).ok()) else {
                    return Ok(());
                };
                let email = EmailId::of(&row.hash);
                let is_known = expunged.contains(&email) || self.winner.get(&key::email(owner.id, email))?.is_some();
                if Some(row.file_index) < self.fork || (is_same && is_known) {
                    return Ok(());
                }
                resync.take().map_or(Ok(()), &mut *sink)?;
                sink(Lost::Mailbox(owner.clone(), self.message(owner.id, &folder, uid, &row)?))
            })?;
        }
        self.lost_deleted(owner, sink)?;
        Ok(resync.is_none())
    }

    /// Messages that arrived and were deleted after the fork, and can still be undeleted.
    fn lost_deleted(&self, owner: &Owner, sink: &mut Sink<'_>) -> Result<(), ReadError> {
        let Some(fork) = self.fork else { return Ok(()) };
        differing(self.loser, self.winner, &key::of_account(b'u', owner.id), |key, value| {
            let Some((id, item)) = key.last_chunk().zip(codec::decode::<Retained>(value).ok()) else { return Ok(()) };
            let Some(row) = item.message().filter(|row| row.file_index >= fork) else { return Ok(()) };
            let body = BodyRef { hash: row.hash, size: row.size, inline: None };
            let origin = item.origin.map(|origin| Origin { folder: row::NO_FOLDER, ..origin });
            let item = Box::new(Retained { origin, ..item });
            sink(Lost::Mailbox(owner.clone(), Salvaged::Deleted(OperationId(*id), item, body)))
        })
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

    fn expunged_by_winner(&self, account: AccountId) -> Result<BTreeSet<EmailId>, ReadError> {
        let mut expunged = BTreeSet::new();
        differing(self.winner, self.loser, &key::of_account(b'X', account), |_, value| {
            expunged.extend(codec::decode::<Vanished>(value).ok().map(|vanished| vanished.email));
            Ok(())
        })?;
        Ok(expunged)
    }

    fn message(
        &self,
        account: AccountId,
        folder: &FolderView,
        uid: Uid,
        row: &MessageRow,
    ) -> Result<Salvaged, ReadError> {
        let flags = row::state(self.loser, account, folder.id, uid)?.map_or(Flags::NONE, |state| state.flags);
        let keywords = folder.row.keywords.iter().enumerate().filter(|(at, _)| flags.has_keyword(*at));
        // Both sides may have given the id to a new folder. One that the winner has only renamed keeps its UIDVALIDITY.
        let other = row::folder(self.winner, account, folder.id)?;
        let is_same = other.is_some_and(|other| other.uidvalidity == folder.row.uidvalidity);
        let origin = Origin {
            folder: if is_same { folder.id } else { row::NO_FOLDER },
            name: folder.row.name.clone(),
            special_use: folder.row.special_use,
        };
        let message = NewMessage {
            body: BodyRef { hash: row.hash, size: row.size, inline: None },
            flags: flags & Flags::SYSTEM & !Flags::DELETED,
            keywords: keywords.map(|(_, name)| name.clone()).collect(),
            internal_date: Some(row.internal_date),
            internal_zone: row.internal_zone,
        };
        let copies = lookup::email(self.loser, account, EmailId::of(&row.hash))?.map(|email| email.locations);
        let earlier = copies.iter().flatten().filter(|at| at.folder == folder.id && at.uid < uid).count() as u64;
        Ok(Salvaged::Message { origin, message, earlier })
    }
}
