//! Puts retained items back: messages get new UIDs in their folder, which is created again if it is gone.

use super::{Cause, Item, Origin, Retained, Retainer, erase};
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, MessageId};
use crate::key;
use crate::limits::RETAINED_PER_ENTRY_MAX;
use crate::mailbox::journal::Kind;
use crate::mailbox::muting::mutes;
use crate::mailbox::name::INBOX;
use crate::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use crate::mailbox::owner::Owner;
use crate::mailbox::row::{self, MessageRow};
use crate::mailbox::salvage::{destination, last_resort, safe_inbox};
use crate::mailbox::sharing::Acl;
use crate::mailbox::thread::ThreadKeys;
use crate::mailbox::{Place, Rules, copy, dav, folder};
use crate::outcome::Outcome;
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn};
use bytes::Bytes;

/// How an item finds its folder.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Lookup {
    /// By its id, and by its name if that folder is gone.
    Id,
    /// By its name: in another account, the ids of folders mean others.
    Name,
    /// As `Name`, with a substitute for a shared folder. For an account that was created again, when nobody has chosen
    /// to restore its mail.
    UnsharedName,
}

/// Restores those of `items` that `source` has into `account`. An item that has no room or no folder stays retained.
pub fn restore(
    txn: &mut dyn Txn,
    place: Place,
    (source, account): (AccountId, AccountId),
    lookup: Lookup,
    items: &[(MessageId, ThreadKeys)],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if items.len() > RETAINED_PER_ENTRY_MAX {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    if Owner::open(txn, account)?.is_none() {
        return Ok(Reply::Refused(Refusal::NoAccount));
    }
    let retainer = Retainer::new(place, account);
    let mut target = Target { txn, place, account, lookup, retainer, outcome, messages: 0 };
    for (id, keys) in items {
        let Some(mut retained) = super::get(target.txn, source, *id)? else { continue };
        if let Some(origin) = &mut retained.origin {
            if lookup != Lookup::Id {
                origin.folder = row::NO_FOLDER;
            }
            if lookup == Lookup::UnsharedName {
                *origin = destination(target.txn, account, origin, &Acl::default())?;
            }
        }
        if source != account && retained.cause != Cause::AccountRemoved {
            // Its owner had deleted it before the account was removed, so it stays deleted.
            target.txn.delete(&key::retained(source, *id));
            super::put(target.txn, account, *id, &retained);
        } else if target.restore(retained, keys)? {
            erase::remove(target.txn, source, *id, target.outcome);
        }
    }
    Ok(Reply::Counted { messages: target.messages.into() })
}

/// The account that one entry restores into.
struct Target<'a> {
    txn: &'a mut dyn Txn,
    place: Place,
    account: AccountId,
    lookup: Lookup,
    retainer: Retainer,
    outcome: &'a mut Outcome,
    messages: u32,
}

impl Target<'_> {
    /// Whether the item is back.
    fn restore(&mut self, retained: Retained, keys: &ThreadKeys) -> Result<bool, ReadError> {
        let folder =
            retained.origin.map(|origin| folder_for(self.txn, self.place, self.account, &origin, self.outcome));
        let folder = folder.transpose()?.flatten();
        // Before format 19, only a removed account's cards are retained, and only an undelete restores them.
        let is_card_of_19 = retained.cause != Cause::AccountRemoved || self.lookup == Lookup::UnsharedName;
        match retained.item {
            item @ Item::Resource { .. } => self.resource(&item),
            item @ Item::Object { kind: Kind::CONTACT_CARD, .. } if is_card_of_19 => self.resource(&item),
            Item::Folder => Ok(folder.is_some()),
            Item::Message { row, flags, mut keywords } => {
                let Some(folder) = self.or_fallback(folder)? else { return Ok(false) };
                // Its owner may have unmuted the thread meanwhile.
                if self.place.rules >= Rules::Format19 || self.lookup == Lookup::UnsharedName {
                    keywords.retain(|name| !mutes(name));
                }
                self.message(folder, row, (flags, &keywords), keys)
            }
            Item::Object { kind: Kind::RETENTION, value, .. } => match folder {
                Some(folder) => self.retention(folder, value),
                None => Ok(false),
            },
            Item::Object { kind, id, value } => self.object(kind, id, value),
        }
    }

    /// The folder for a message whose own may not exist. From format 19 on, a fallback must have no other reader.
    fn or_fallback(&mut self, own: Option<FolderId>) -> Result<Option<FolderId>, ReadError> {
        if own.is_some() {
            Ok(own)
        } else if self.lookup == Lookup::UnsharedName {
            last_resort(self.txn, self.place, self.account, self.outcome)
        } else if self.place.rules >= Rules::Format19 {
            safe_inbox(&*self.txn, self.account, &Acl::default())
        } else {
            row::folder_id(&*self.txn, self.account, INBOX)
        }
    }

    /// A choice that the folder has by now stays. A limit returns only to an empty folder, since it must not remove
    /// mail that it was not chosen for; "never", which is 0 days, returns to any.
    fn retention(&mut self, folder: FolderId, days: Bytes) -> Result<bool, ReadError> {
        let is_limit = days.iter().any(|byte| *byte != 0);
        if is_limit && row::folder(self.txn, self.account, folder)?.is_some_and(|row| row.messages > 0) {
            return Ok(true);
        }
        self.object(Kind::RETENTION, folder.0.to_be_bytes().to_vec(), days)
    }

    fn resource(&mut self, item: &Item) -> Result<bool, ReadError> {
        let (txn, retainer, outcome) = (&mut *self.txn, &mut self.retainer, &mut *self.outcome);
        let mut writer = dav::Writer { txn, place: self.place, account: self.account, retainer, outcome };
        writer.restore(item, (self.lookup == Lookup::UnsharedName).then_some(0))
    }

    fn object(&mut self, kind: Kind, id: Vec<u8>, value: Bytes) -> Result<bool, ReadError> {
        let changes = vec![ObjectChange { id, action: ObjectAction::Create(value) }];
        let changes = ObjectChanges { kind, if_in_state: None, changes };
        let reply = object::change(self.txn, self.place, self.account, &changes, self.outcome)?;
        let Reply::Objects { results, .. } = reply else { return Ok(false) };
        Ok(matches!(results[..], [ObjectResult::Done | ObjectResult::Exists]))
    }

    fn message(
        &mut self,
        folder: FolderId,
        old: MessageRow,
        (flags, keywords): (Flags, &[String]),
        keys: &ThreadKeys,
    ) -> Result<bool, ReadError> {
        let Place { index, now, rules, .. } = self.place;
        let Some(mut owner) = Owner::open(self.txn, self.account)? else { return Ok(false) };
        let Some(mut writer) = copy::open_live(self.txn, &mut owner, folder)?.filter(|writer| writer.has_uids(1))
        else {
            return Ok(false);
        };
        writer.make_room(self.txn, rules, keywords)?;
        let flags = flags | writer.keyword_bits_of_new(rules, keywords).unwrap_or_default();
        let new = MessageRow { saved_at: row::seconds(now), file_index: index, file_ordinal: self.messages, ..old };
        writer.add(self.txn, &mut owner, &new, flags, keys.as_slice(), self.outcome)?;
        writer.finish(self.txn, &mut owner, self.outcome)?;
        owner.finish(self.txn)?;
        self.messages += 1;
        Ok(true)
    }
}

/// The folder itself, the one that has its name now, or a new one; `None` when that cannot be created.
pub fn folder_for(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    origin: &Origin,
    outcome: &mut Outcome,
) -> Result<Option<FolderId>, ReadError> {
    let is_garbage = txn.get(&key::garbage(account, origin.folder))?.is_some();
    if !is_garbage && row::folder(txn, account, origin.folder)?.is_some() {
        return Ok(Some(origin.folder));
    }
    if let Some(folder) = row::folder_id(txn, account, &origin.name)? {
        return Ok(Some(folder));
    }
    // Another folder may have the special use by now.
    for special_use in [origin.special_use, None] {
        if let Reply::Folder { folder, .. } = folder::create(txn, place, account, &origin.name, special_use, outcome)? {
            folder::subscribe(txn, place, account, &origin.name, true, outcome)?;
            return Ok(Some(folder));
        }
    }
    Ok(None)
}
