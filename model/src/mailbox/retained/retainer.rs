//! Retains what one entry deletes. Does nothing unless the entry's rules retain.

use super::{Cause, Item, Origin, Retained};
use crate::codec;
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, MessageId, OperationId, Uid};
use crate::key;
use crate::limits::DRAFT_SUPERSEDED_SECONDS;
use crate::mailbox::Place;
use crate::mailbox::journal::Kind;
use crate::mailbox::object::{self, ObjectRow};
use crate::mailbox::row::{self, FolderRow, MessageRow, MessageState, SpecialUse};
use crate::outcome::{Outcome, Touch};
use crate::txn::{Read, ReadError, Txn};
use faults::Fault;

/// One for each entry, since it numbers the entry's items.
pub struct Retainer {
    place: Place,
    account: AccountId,
    ordinal: u32,
}

impl Retainer {
    /// For an entry that deletes from `account`.
    pub fn new(place: Place, account: AccountId) -> Self {
        Retainer { place, account, ordinal: 0 }
    }

    fn is_on(&self) -> bool {
        self.place.rules.retains()
    }

    /// Retains a message that was expunged.
    pub fn expunged(
        &mut self,
        txn: &mut dyn Txn,
        folder: (FolderId, &FolderRow),
        (message, was): (MessageRow, MessageState),
        outcome: &mut Outcome,
    ) -> Result<(), ReadError> {
        if self.is_on() {
            let cause = if self.is_superseded(txn, folder, was)? { Cause::Superseded } else { Cause::Expunged };
            self.message(txn, cause, folder, (message, was.flags), outcome);
        }
        Ok(())
    }

    /// Retains messages of a folder that is being reaped, before their rows are removed.
    pub fn reaped(
        &mut self,
        txn: &mut dyn Txn,
        folder: FolderId,
        uids: &[Uid],
        outcome: &mut Outcome,
    ) -> Result<(), ReadError> {
        let Some((cause, row)) = self.garbage(txn, folder)? else { return Ok(()) };
        self.retention(txn, cause, (folder, &row))?;
        for uid in uids.iter().copied() {
            let flags = row::state(txn, self.account, folder, uid)?.map(|state| state.flags);
            if let Some(message) = row::message(txn, self.account, folder, uid)?.zip(flags) {
                self.message(txn, cause, (folder, &row), message, outcome);
            }
        }
        Ok(())
    }

    /// Retains a folder that is being reaped, before its row is removed.
    pub fn folder(&mut self, txn: &mut dyn Txn, folder: FolderId) -> Result<(), ReadError> {
        if let Some((cause, row)) = self.garbage(txn, folder)? {
            self.retention(txn, cause, (folder, &row))?;
            self.put(txn, &Retained { cause, origin: Some(origin(folder, &row)), item: Item::Folder });
        }
        Ok(())
    }

    /// Retains the row of a removed account under `key`, if it is an object of a kind in [`Kind::content`].
    pub fn object(&mut self, txn: &mut dyn Txn, key: &[u8]) -> Result<(), ReadError> {
        let id_of = |kind| Some((kind, key.strip_prefix(key::object(self.account, kind, &[]).as_slice())?.to_vec()));
        if self.is_on()
            && let Some((kind, id)) = Kind::content().find_map(|(kind, _)| id_of(kind))
            && let Some(row) = txn.get(key)?
        {
            let item = Item::Object { kind, id, value: codec::decode::<ObjectRow>(&row)?.value };
            self.put(txn, &Retained { cause: Cause::AccountRemoved, origin: None, item });
        }
        Ok(())
    }

    /// Retains a resource or a card, whatever the rules.
    pub fn item(&mut self, txn: &mut dyn Txn, cause: Cause, item: Item, outcome: &mut Outcome) {
        let retained = Retained { cause, origin: None, item };
        let id = self.put(txn, &retained);
        outcome.touched.extend(retained.file().map(|_| Touch::Queue(id)));
    }

    /// Retains the owner's choice of retention ahead of a folder's first message, so that it returns first. Choices
    /// exist only from format 19 on, so no replica of an earlier release applies this otherwise (I3).
    fn retention(
        &mut self,
        txn: &mut dyn Txn,
        cause: Cause,
        (folder, row): (FolderId, &FolderRow),
    ) -> Result<(), ReadError> {
        let (kind, id) = (Kind::RETENTION, folder.0.to_be_bytes().to_vec());
        let is_first_part = txn.get(&key::garbage(self.account, folder))?.is_some_and(|next| next.is_empty());
        if is_first_part
            && let Some(choice) = object::object(txn, self.account, kind, &id)?
            && !choice.value.is_empty()
        {
            let item = Item::Object { kind, id, value: choice.value };
            self.put(txn, &Retained { cause, origin: Some(origin(folder, row)), item });
        }
        Ok(())
    }

    /// Why a folder is being reaped, and its row. DELETE frees the name at once; a removed account keeps its names.
    fn garbage(&self, from: &dyn Read, folder: FolderId) -> Result<Option<(Cause, FolderRow)>, ReadError> {
        if !self.is_on() {
            return Ok(None);
        }
        let Some(row) = row::folder(from, self.account, folder)? else { return Ok(None) };
        let has_name = row::folder_id(from, self.account, &row.name)? == Some(folder);
        Ok(Some((if has_name { Cause::AccountRemoved } else { Cause::FolderDeleted }, row)))
    }

    fn is_superseded(
        &self,
        from: &dyn Read,
        (folder, row): (FolderId, &FolderRow),
        was: MessageState,
    ) -> Result<bool, ReadError> {
        let is_in_drafts = row.special_use == Some(SpecialUse::Drafts) && was.uid >= row.settings.role_from;
        let is_draft = |flags: Flags| flags.contains(Flags::DRAFT) || is_in_drafts;
        if !is_draft(was.flags) {
            return Ok(false);
        }
        let newest = row.uidnext.saturating_sub(1);
        let stays = |state: MessageState| is_draft(state.flags) && !state.flags.contains(Flags::DELETED);
        let is_recent = |new: MessageRow| row::seconds(self.place.now) - new.saved_at <= DRAFT_SUPERSEDED_SECONDS;
        Ok(row::state(from, self.account, folder, newest)?.is_some_and(stays)
            && row::message(from, self.account, folder, newest)?.is_some_and(is_recent))
    }

    fn message(
        &mut self,
        txn: &mut dyn Txn,
        cause: Cause,
        (folder, row): (FolderId, &FolderRow),
        (message, flags): (MessageRow, Flags),
        outcome: &mut Outcome,
    ) {
        let keywords = row.keywords.iter().enumerate().filter(|(at, _)| flags.has_keyword(*at));
        let keywords = keywords.map(|(_, name)| name.clone()).collect();
        let item = Item::Message { row: message, flags: flags & Flags::SYSTEM & !Flags::DELETED, keywords };
        let id = self.put(txn, &Retained { cause, origin: Some(origin(folder, row)), item });
        if !faults::planted(Fault::RetainedBodyNotHeld) {
            outcome.touched.push(Touch::Queue(id));
        }
    }

    fn put(&mut self, txn: &mut dyn Txn, retained: &Retained) -> MessageId {
        let id = self.next_id();
        super::put(txn, self.account, id, retained);
        id
    }

    /// The id names a file in a directory that all shards share, so it has the shard beside the entry and the ordinal.
    pub fn next_id(&mut self) -> MessageId {
        let Place { group, index, now, .. } = self.place;
        let unique = u128::from(index) << 40 | u128::from(self.ordinal) << 8 | u128::from(group.0 & 0xff);
        let [_, _, _, _, _, _, unique @ ..] = unique.to_be_bytes();
        self.ordinal += 1;
        OperationId::new(now, unique)
    }
}

fn origin(folder: FolderId, row: &FolderRow) -> Origin {
    Origin { folder, name: row.name.clone(), special_use: row.special_use }
}
