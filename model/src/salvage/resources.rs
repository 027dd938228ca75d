//! The events and cards that only the loser has, or has in another version.

use super::{Comparison, differing};
use crate::mailbox::dav::{self, Version};
use crate::mailbox::journal::{Kind, Logged};
use crate::mailbox::object;
use crate::mailbox::retained::{Cause, Item, Retained};
use crate::mailbox::salvage::Salvaged;
use crate::{AccountId, ModSeq, Read, ReadError, codec, key};
use std::collections::BTreeSet;

/// Each kind of rows, and the kind of the resource that they belong to.
const KINDS: [(Kind, Kind); 3] =
    [(Kind::EVENT, Kind::EVENT), (Kind::VCARD, Kind::VCARD), (Kind::CONTACT_CARD, Kind::VCARD)];

type Ids = BTreeSet<(Kind, Vec<u8>)>;

impl Comparison<'_> {
    /// `is_foreign` if the winner has given the id to another account. `has_changes` is as for mail.
    pub(super) fn lost_resources(
        &self,
        account: AccountId,
        (is_foreign, has_changes): (bool, bool),
        finds: &mut dyn FnMut(Salvaged) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        let deleted = if is_foreign { Ids::new() } else { self.deleted_by_winner(account)? };
        let shared_until = self.shared_until(account)?;
        let mut examine = |item: Item, is_new: Option<bool>, is_deleted: bool| -> Result<(), ReadError> {
            let Some(version) = Version::of(&item).filter(|_| is_new != Some(false)) else { return Ok(()) };
            let (kind, id) = (version.kind, version.id);
            let other = if is_foreign { None } else { dav::item(self.winner, account, kind, id)? };
            let is_known = match &other {
                Some(other) => version.is_in(other) || (is_new.is_none() && !has_changes),
                None => is_new.is_none() && deleted.contains(&(kind, id.to_vec())),
            };
            if is_known {
                return Ok(());
            }
            let mut replaces = None;
            if let Some(other) = other.filter(|_| is_new == Some(true))
                && self.is_new(self.winner, account, &other)? == Some(false)
            {
                replaces = object::object(self.winner, account, kind, id)?.map(|row| row.changed);
            }
            finds(Salvaged::Resource { item: Box::new(item), is_deleted, replaces, shared_until })
        };
        for (kind, id) in self.differing_resources(account)? {
            // The loser may be a damaged replica, and a row that cannot be read must not prevent its repair.
            if let Ok(Some(item)) = dav::item(self.loser, account, kind, &id) {
                let is_new = self.is_new(self.loser, account, &item)?;
                examine(item, is_new, false)?;
            }
        }
        differing(self.loser, self.winner, &key::of_account(b'u', account), |_, value| {
            let Ok(Retained { cause, item, .. }) = codec::decode(value) else { return Ok(()) };
            match (cause, self.is_stored_after_fork(&item)) {
                // The account's removal is undone.
                (Cause::AccountRemoved, is_new) => examine(item, is_new, false),
                (_, Some(true)) => examine(item, Some(true), true),
                _ => Ok(()),
            }
        })
    }

    fn differing_resources(&self, account: AccountId) -> Result<Ids, ReadError> {
        let mut ids = Ids::new();
        for (rows, kind) in KINDS {
            let prefix = key::object(account, rows, &[]);
            differing(self.loser, self.winner, &prefix, |key, _| {
                ids.extend(key.get(prefix.len()..).map(|id| (kind, id.to_vec())));
                Ok(())
            })?;
        }
        Ok(ids)
    }

    /// Whether a user has stored this version after the fork. Only resources know their entry, and JMAP changes a card
    /// without its vCard, so the answer may be unknown.
    fn is_stored_after_fork(&self, item: &Item) -> Option<bool> {
        let Item::Resource { resource, card, file_index, .. } = item else { return None };
        let is_later = *file_index >= self.fork?;
        let is_sure = if is_later { !resource.is_generated } else { card.is_none() };
        is_sure.then_some(is_later)
    }

    /// The same for an item that is live in `rows`: a card is old if it has not changed since an old vCard.
    fn is_new(&self, rows: &dyn Read, account: AccountId, item: &Item) -> Result<Option<bool>, ReadError> {
        if let Item::Resource { kind: Kind::VCARD, id, file_index, .. } = item
            && self.fork.is_some_and(|fork| *file_index < fork)
        {
            let changed = |kind| object::object(rows, account, kind, id).map(|row| row.map(|row| row.changed));
            return Ok((changed(Kind::CONTACT_CARD)? < changed(Kind::VCARD)?).then_some(false));
        }
        Ok(self.is_stored_after_fork(item))
    }

    /// By its journals, or by its retained items if it has removed the account.
    fn deleted_by_winner(&self, account: AccountId) -> Result<Ids, ReadError> {
        let mut ids = Ids::new();
        for (rows, kind) in KINDS {
            let id_at = key::history(account, rows, 0, &[]).len();
            differing(self.winner, self.loser, &key::history_of(account, rows), |key, value| {
                let is_destroyed = codec::decode::<Logged>(value).is_ok_and(|logged| logged.is_destroyed);
                ids.extend(key.get(id_at..).filter(|_| is_destroyed).map(|id| (kind, id.to_vec())));
                Ok(())
            })?;
        }
        differing(self.winner, self.loser, &key::of_account(b'u', account), |_, value| {
            let item = codec::decode::<Retained>(value).ok().map(|retained| retained.item);
            ids.extend(item.as_ref().and_then(Version::of).map(|version| (version.kind, version.id.to_vec())));
            Ok(())
        })?;
        Ok(ids)
    }

    /// The winner's MODSEQ up to which it has shared nothing that the loser has not.
    fn shared_until(&self, account: AccountId) -> Result<ModSeq, ReadError> {
        let (mut latest, mut limit) = (0, ModSeq::MAX);
        for (id, row) in object::objects(self.winner, account, Kind::DAV_SHARING, None, usize::MAX)? {
            let own = object::object(self.loser, account, Kind::DAV_SHARING, &id).ok().flatten();
            latest = row.changed.max(latest);
            if own.is_none_or(|own| own.value != row.value) {
                limit = limit.min(row.changed.saturating_sub(1));
            }
        }
        Ok(latest.min(limit))
    }
}
