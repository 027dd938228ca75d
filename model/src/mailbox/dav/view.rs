//! Reads of resources and collections. `kind` is always that of the resources.

use super::index::{self, CLASSES, CollectionRow, Index, Row};
use super::{CollectionState, Held, Member, MemberChange, MemberChanges, Span, Stored, SyncPosition, UidKey};
use crate::body::BodyHash;
use crate::ids::{AccountId, MessageId, ModSeq};
use crate::kinds::Kind;
use crate::limits::RESTORED_NAME_CHARACTERS_MAX;
use crate::mailbox::retained::Item;
use crate::mailbox::{object, resync};
use crate::txn::{Read, ReadError, prefix_end};
use crate::{codec, key};
use bytes::Bytes;
use serde::{Deserialize, de::DeserializeOwned};
use std::ops::ControlFlow::{self, Break, Continue};
use std::ops::Range;

/// A resource by its id.
pub fn resource(from: &dyn Read, account: AccountId, kind: Kind, id: &[u8]) -> Result<Option<Stored>, ReadError> {
    let row = Index { account, kind }.row(from, id)?;
    Ok(row.map(|row| Stored { id: id.to_vec(), changed: row.changed, resource: row.resource }))
}

/// The member of a collection that has this name.
pub fn by_name(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
    collection: &str,
    name: &str,
) -> Result<Option<Stored>, ReadError> {
    let member = index::get::<Member>(from, &Index { account, kind }.name_key(collection, name))?;
    member.map_or(Ok(None), |member| resource(from, account, kind, &member.id))
}

/// The member of a collection that has this UID.
pub fn by_uid(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
    collection: &str,
    uid: UidKey,
) -> Result<Option<Stored>, ReadError> {
    let id = index::get::<Vec<u8>>(from, &Index { account, kind }.uid_key(collection, uid))?;
    id.map_or(Ok(None), |id| resource(from, account, kind, &id))
}

/// The first `count` members with a name above `after`, by name.
pub fn members(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
    collection: &str,
    after: Option<&str>,
    count: usize,
) -> Result<Vec<Member>, ReadError> {
    let index = Index { account, kind };
    // No name is empty.
    let start = above(index.name_key(collection, after.unwrap_or_default()));
    let mut members = Vec::new();
    scan(from, start..prefix_end(&index.name_key(collection, "")), |_, member: Member| {
        if members.len() == count {
            return Break(());
        }
        members.push(member);
        Continue(())
    })?;
    Ok(members)
}

/// The ids of the members whose span has a second in common with `span`, sorted.
pub fn overlapping(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
    collection: &str,
    span: Span,
) -> Result<Vec<Vec<u8>>, ReadError> {
    let (index, mut ids) = (Index { account, kind }, Vec::new());
    for (class, longest) in CLASSES.into_iter().enumerate() {
        let first = index.starts_at(collection, class, span.start.saturating_sub_unsigned(longest)).done();
        let last = index.starts_at(collection, class, span.end).done();
        scan(from, first..prefix_end(&last), |_, (end, id): (i64, Vec<u8>)| {
            ids.extend((end >= span.start).then_some(id));
            Continue(())
        })?;
    }
    ids.sort_unstable();
    Ok(ids)
}

/// The state of a collection, whether or not it exists.
pub fn collection(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
    collection: &str,
) -> Result<CollectionState, ReadError> {
    Ok(raised(Index { account, kind }.collection(from, collection)?, floor(from, account)?).members)
}

/// The collections that have or recently had members, by id.
pub fn collections(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
) -> Result<Vec<(String, CollectionState)>, ReadError> {
    let (prefix, floor, mut all) = (Index { account, kind }.collection_key(""), floor(from, account)?, Vec::new());
    scan(from, prefix.clone()..prefix_end(&prefix), |key, row: CollectionRow| {
        let id = String::from_utf8_lossy(key.get(prefix.len()..).unwrap_or_default());
        all.push((id.into_owned(), raised(row, floor).members));
        Continue(())
    })?;
    Ok(all)
}

/// The next `count` changes of a collection, at least one; without `since`, its members.
///
/// `None` when the position is too old, from the future, or from before a recovery, restore or salvage.
pub fn changes(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
    collection: &str,
    since: Option<&SyncPosition>,
    count: usize,
) -> Result<Option<MemberChanges>, ReadError> {
    let index = Index { account, kind };
    let row = raised(index.collection(from, collection)?, floor(from, account)?);
    let state = row.members.state;
    let first = SyncPosition { modseq: 0, after: None, removed_since: state };
    let SyncPosition { modseq, after, removed_since } = since.unwrap_or(&first);
    let (modseq, removed_since) = (*modseq, *removed_since);
    let has_removals_until = modseq.saturating_sub(u64::from(after.is_some())).max(removed_since);
    if has_removals_until < row.floor || modseq.max(removed_since) > state {
        return Ok(None);
    }
    let start = match after {
        Some(name) => above(index.change_key(collection, modseq, name)),
        None => index.change_key(collection, modseq.saturating_add(1), ""),
    };
    let prefix = index.changes_of(collection).done();
    let (mut changes, mut last, mut has_more) = (Vec::new(), modseq, false);
    scan(from, start..prefix_end(&prefix), |key, change: MemberChange| {
        let at = key::number_at(key, prefix.len()).unwrap_or_default();
        if matches!(change, MemberChange::Removed(_)) && at <= removed_since {
            return Continue(());
        }
        if changes.len() == count.max(1) {
            has_more = true;
            return Break(());
        }
        changes.push(change);
        last = at;
        Continue(())
    })?;
    let position = match changes.last().filter(|_| has_more) {
        Some(MemberChange::Present(Member { name, .. }) | MemberChange::Removed(name)) => {
            SyncPosition { modseq: last, after: Some(name.clone()), removed_since }
        }
        None => SyncPosition { modseq: state, after: None, removed_since: state },
    };
    Ok(Some(MemberChanges { changes, position, has_more }))
}

/// Differs after a recovery, restore or salvage, whatever the clocks did: a part of sync tokens and ctags.
pub fn history(from: &dyn Read, account: AccountId) -> Result<u64, ReadError> {
    floors(from, account).map(|(shard, own)| shard.wrapping_add(own))
}

/// The bytes of events and vCards that count for the quota.
pub fn used_bytes(from: &dyn Read, account: AccountId) -> Result<u64, ReadError> {
    let used = |kind| Index { account, kind }.totals(from).map(|totals| totals.used_bytes);
    Ok(used(Kind::EVENT)?.saturating_add(used(Kind::VCARD)?))
}

/// The resource that holds its file under this id.
pub fn held(from: &dyn Read, hold: MessageId) -> Result<Option<Held>, ReadError> {
    let Some((account, kind, id)) = index::get::<(AccountId, Kind, Vec<u8>)>(from, &key::resource_file(hold))? else {
        return Ok(None);
    };
    let row = Index { account, kind }.row(from, &id)?;
    Ok(row.map(|Row { resource, file_index, .. }| Held { account, file_index, resource }))
}

/// A resource as it would be retained. A vCard and its JSContact card are one item, of which either may be missing.
pub fn item(from: &dyn Read, account: AccountId, kind: Kind, id: &[u8]) -> Result<Option<Item>, ReadError> {
    let card = if kind == Kind::VCARD { object::object(from, account, Kind::CONTACT_CARD, id)? } else { None };
    let (index, card, id) = (Index { account, kind }, card.map(|card| card.value), id.to_vec());
    let Some(Row { resource, file_index, .. }) = index.row(from, &id)? else {
        return Ok(card.map(|value| Item::Object { kind: Kind::CONTACT_CARD, id, value }));
    };
    let collection_name = display_name(from, index, &resource.collection)?;
    Ok(Some(Item::Resource { kind, id, resource, card, collection_name, file_index }))
}

/// What a user has put into an [`item`].
pub struct Version<'a> {
    /// [`Kind::VCARD`] also for a card without one.
    pub kind: Kind,
    pub id: &'a [u8],
    bytes: Option<BodyHash>,
    card: Option<&'a Bytes>,
}

impl<'a> Version<'a> {
    /// `None` for mail and other objects.
    pub fn of(item: &'a Item) -> Option<Self> {
        match item {
            Item::Resource { kind, id, resource, card, .. } => {
                let bytes = (!resource.is_generated).then_some(resource.body.hash);
                Some(Version { kind: *kind, id, bytes, card: card.as_ref() })
            }
            Item::Object { kind: Kind::CONTACT_CARD, id, value } => {
                Some(Version { kind: Kind::VCARD, id, bytes: None, card: Some(value) })
            }
            Item::Message { .. } | Item::Folder | Item::Object { .. } => None,
        }
    }

    /// Whether it adds nothing to `other`.
    pub fn is_in(&self, other: &Item) -> bool {
        let Some(other) = Version::of(other) else { return false };
        self.card == other.card && (self.bytes.is_none() || self.bytes == other.bytes)
    }
}

/// Empty when it is unknown.
fn display_name(from: &dyn Read, index: Index, collection: &str) -> Result<String, ReadError> {
    #[derive(Deserialize)]
    struct Named {
        name: String,
    }
    let kind = if index.kind == Kind::VCARD { Kind::ADDRESS_BOOK } else { Kind::CALENDAR };
    let name = match object::object(from, index.account, kind, collection.as_bytes())? {
        Some(row) => serde_json::from_slice::<Named>(&row.value).ok().map(|named| named.name),
        None => index.collection(from, collection)?.members.restored_name,
    };
    Ok(name.unwrap_or_default().chars().take(RESTORED_NAME_CHARACTERS_MAX).collect())
}

/// Of the shard's latest recovery, and of the account's latest salvage.
fn floors(from: &dyn Read, account: AccountId) -> Result<(ModSeq, ModSeq), ReadError> {
    Ok((resync::floor(from)?, index::get(from, &index::floor_key(account))?.unwrap_or(0)))
}

fn floor(from: &dyn Read, account: AccountId) -> Result<ModSeq, ReadError> {
    floors(from, account).map(|(shard, own)| shard.max(own))
}

/// A resynchronisation rewrites no collection, so readers apply its `floor`.
fn raised(mut row: CollectionRow, floor: ModSeq) -> CollectionRow {
    (row.members.state, row.floor) = (row.members.state.max(floor), row.floor.max(floor));
    row
}

/// The smallest key above this one.
fn above(mut key: Vec<u8>) -> Vec<u8> {
    key.push(0);
    key
}

fn scan<T: DeserializeOwned>(
    from: &dyn Read,
    range: Range<Vec<u8>>,
    mut visit: impl FnMut(&[u8], T) -> ControlFlow<()>,
) -> Result<(), ReadError> {
    let mut result = Ok(());
    if range.start < range.end {
        from.scan(range.start.as_slice()..range.end.as_slice(), &mut |key, value| match codec::decode(value) {
            Ok(value) => visit(key, value),
            Err(error) => {
                result = Err(error);
                Break(())
            }
        })?;
    }
    result
}
