//! The rows of resources, and table `~`, which finds them. Its keys continue after the account:
//!
//! | section | key | value |
//! |---|---|---|
//! | `n` | kind, collection, name | [`Member`] |
//! | `u` | kind, collection, UID | id |
//! | `t` | kind, collection, class of duration, start, id | end, id |
//! | `l` | kind, collection, modseq, name | [`MemberChange`]: the latest of that name |
//! | `r` | kind, collection, name | MODSEQ of its removal, while it is absent |
//! | `a` | kind, modseq | collection and name of that removal, to forget the oldest |
//! | `c` | kind, collection | [`CollectionRow`] |
//! | `s` | kind | [`Totals`] |
//! | `f` | | MODSEQ of the latest resynchronisation by a salvage |

use super::{CollectionState, Member, MemberChange, Resource, Span, UidKey};
use crate::codec;
use crate::ids::{AccountId, MessageId, ModSeq};
use crate::key::{self, Key};
use crate::kinds::Kind;
use crate::limits::REMOVALS_PER_KIND_MAX;
use crate::mailbox::object::{self, ObjectRow};
use crate::txn::{Read, ReadError, Txn, first_in, prefix_end};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// The longest span of each class in seconds: three days, and then four times the one before. A query reads a class
/// from that long before its own start, so it passes few resources that it does not return.
pub(super) const CLASSES: [u64; 8] = [1 << 18, 1 << 20, 1 << 22, 1 << 24, 1 << 26, 1 << 28, 1 << 30, u64::MAX];

/// A resource's row. The value of its [`ObjectRow`] has all but the MODSEQs.
#[derive(Serialize, Deserialize)]
pub(super) struct Row {
    #[serde(skip)]
    pub created: ModSeq,
    #[serde(skip)]
    pub changed: ModSeq,
    pub resource: Resource,
    /// The log index of the entry that stored it.
    pub file_index: u64,
    /// The id under which its file is held.
    pub hold: Option<MessageId>,
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct CollectionRow {
    pub members: CollectionState,
    /// Removals up to this MODSEQ may have been forgotten.
    pub floor: ModSeq,
}

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Totals {
    /// Of the resources that are not generated.
    pub used_bytes: u64,
    removals: u64,
    /// MODSEQ of the latest removal that was forgotten.
    forgotten: ModSeq,
    /// The same, among those that were the last trace of their collection. Collections without a row start there.
    dropped: ModSeq,
}

/// The resources of one kind in an account.
#[derive(Clone, Copy)]
pub(super) struct Index {
    pub account: AccountId,
    pub kind: Kind,
}

pub(super) fn get<T: DeserializeOwned>(from: &dyn Read, key: &[u8]) -> Result<Option<T>, ReadError> {
    from.get(key)?.map(|value| codec::decode(&value)).transpose()
}

pub(super) fn floor_key(account: AccountId) -> Vec<u8> {
    key::resource_index(account, b'f').done()
}

/// Invalidates the sync positions of an account that are below `modseq`.
pub fn forbid_earlier_positions(txn: &mut dyn Txn, account: AccountId, modseq: ModSeq) {
    txn.put(&floor_key(account), &codec::encode(&modseq));
}

/// Keys.
impl Index {
    fn section(self, section: u8) -> Key {
        key::resource_index(self.account, section).bytes(&self.kind.number().to_be_bytes())
    }

    /// No collection with members has an id of 255 bytes or more.
    fn within(self, section: u8, collection: &str) -> Key {
        self.section(section).bytes(&[u8::try_from(collection.len()).unwrap_or(u8::MAX)]).bytes(collection.as_bytes())
    }

    pub fn name_key(self, collection: &str, name: &str) -> Vec<u8> {
        self.within(b'n', collection).bytes(name.as_bytes()).done()
    }

    pub fn uid_key(self, collection: &str, uid: UidKey) -> Vec<u8> {
        self.within(b'u', collection).bytes(&uid.0).done()
    }

    /// The prefix of the spans of a class that begin at `start`.
    pub fn starts_at(self, collection: &str, class: usize, start: i64) -> Key {
        self.within(b't', collection).bytes(&[class as u8]).number(start.abs_diff(i64::MIN))
    }

    pub fn changes_of(self, collection: &str) -> Key {
        self.within(b'l', collection)
    }

    pub fn change_key(self, collection: &str, modseq: ModSeq, name: &str) -> Vec<u8> {
        self.changes_of(collection).number(modseq).bytes(name.as_bytes()).done()
    }

    pub fn collection_key(self, collection: &str) -> Vec<u8> {
        self.section(b'c').bytes(collection.as_bytes()).done()
    }

    fn removal_key(self, collection: &str, name: &str) -> Vec<u8> {
        self.within(b'r', collection).bytes(name.as_bytes()).done()
    }

    /// Each removal has a MODSEQ of its own.
    fn age_key(self, modseq: ModSeq) -> Vec<u8> {
        self.section(b'a').number(modseq).done()
    }

    /// The key of a resource's span, and its end.
    fn time_key(self, id: &[u8], resource: &Resource) -> Option<(Vec<u8>, i64)> {
        let Span { start, end } = resource.span.or((self.kind != Kind::VCARD).then_some(Span::ALL))?;
        let class = CLASSES.iter().position(|longest| start.abs_diff(end) <= *longest)?;
        Some((self.starts_at(&resource.collection, class, start.min(end)).bytes(id).done(), start.max(end)))
    }
}

/// Rows.
impl Index {
    pub fn row(self, from: &dyn Read, id: &[u8]) -> Result<Option<Row>, ReadError> {
        let Some(ObjectRow { created, changed, value }) = object::object(from, self.account, self.kind, id)? else {
            return Ok(None);
        };
        Ok(Some(Row { created, changed, ..codec::decode(&value)? }))
    }

    pub fn totals(self, from: &dyn Read) -> Result<Totals, ReadError> {
        Ok(get(from, &self.section(b's').done())?.unwrap_or_default())
    }

    pub fn collection(self, from: &dyn Read, collection: &str) -> Result<CollectionRow, ReadError> {
        if let Some(row) = get(from, &self.collection_key(collection))? {
            return Ok(row);
        }
        let floor = self.totals(from)?.dropped;
        Ok(CollectionRow { members: CollectionState { state: floor, ..CollectionState::default() }, floor })
    }

    pub fn change_collection(
        self,
        txn: &mut dyn Txn,
        collection: &str,
        change: impl FnOnce(&mut CollectionState),
    ) -> Result<(), ReadError> {
        let mut row = self.collection(txn, collection)?;
        change(&mut row.members);
        txn.put(&self.collection_key(collection), &codec::encode(&row));
        Ok(())
    }

    /// Replaces the row of `id` at the MODSEQ `now`, which no other change has.
    pub fn replace(
        self,
        txn: &mut dyn Txn,
        (id, now): (&[u8], ModSeq),
        old: Option<&Row>,
        new: Option<&Row>,
    ) -> Result<(), ReadError> {
        let used = |row: Option<&Row>| row.filter(|it| !it.resource.is_generated).map_or(0, |it| it.resource.body.size);
        let mut totals = self.totals(txn)?;
        totals.used_bytes = totals.used_bytes.saturating_sub(used(old)).saturating_add(used(new));
        if let Some(old) = old {
            self.leave(txn, (id, now), old)?;
            let Resource { collection, name, .. } = &old.resource;
            if !new.is_some_and(|new| new.resource.collection == *collection && new.resource.name == *name) {
                self.log_removal(txn, &mut totals, (collection, name), now);
            }
        }
        match new {
            Some(new) => self.enter(txn, &mut totals, id, new)?,
            None => txn.delete(&key::object(self.account, self.kind, id)),
        }
        if totals.removals > REMOVALS_PER_KIND_MAX {
            self.forget_oldest(txn, &mut totals)?;
        }
        txn.put(&self.section(b's').done(), &codec::encode(&totals));
        Ok(())
    }

    fn leave(self, txn: &mut dyn Txn, (id, now): (&[u8], ModSeq), old: &Row) -> Result<(), ReadError> {
        let Resource { collection, name, uid, body, .. } = &old.resource;
        txn.delete(&self.name_key(collection, name));
        txn.delete(&self.change_key(collection, old.changed, name));
        if let Some(uid) = uid {
            txn.delete(&self.uid_key(collection, *uid));
        }
        if let Some((key, _)) = self.time_key(id, &old.resource) {
            txn.delete(&key);
        }
        if let Some(hold) = old.hold {
            txn.delete(&key::resource_file(hold));
        }
        self.change_collection(txn, collection, |members| {
            members.state = now;
            members.count = members.count.saturating_sub(1);
            members.bytes = members.bytes.saturating_sub(body.size);
        })
    }

    fn enter(self, txn: &mut dyn Txn, totals: &mut Totals, id: &[u8], new: &Row) -> Result<(), ReadError> {
        let (Resource { collection, name, uid, body, .. }, changed) = (&new.resource, new.changed);
        if let Some(removed) = get(txn, &self.removal_key(collection, name))? {
            self.delete_removal(txn, totals, (collection, name), removed);
        }
        let row = ObjectRow { created: new.created, changed, value: codec::encode(new).into() };
        txn.put(&key::object(self.account, self.kind, id), &codec::encode(&row));
        let member = Member { name: name.clone(), id: id.to_vec(), hash: body.hash, size: body.size, changed };
        txn.put(&self.name_key(collection, name), &codec::encode(&member));
        txn.put(&self.change_key(collection, changed, name), &codec::encode(&MemberChange::Present(member)));
        if let Some(uid) = uid {
            txn.put(&self.uid_key(collection, *uid), &codec::encode(&id));
        }
        if let Some((key, end)) = self.time_key(id, &new.resource) {
            txn.put(&key, &codec::encode(&(end, id)));
        }
        if let Some(hold) = new.hold {
            txn.put(&key::resource_file(hold), &codec::encode(&(self.account, self.kind, id)));
        }
        self.change_collection(txn, collection, |members| {
            members.state = changed;
            members.count += 1;
            members.bytes = members.bytes.saturating_add(body.size);
        })
    }

    fn log_removal(self, txn: &mut dyn Txn, totals: &mut Totals, (collection, name): (&str, &str), at: ModSeq) {
        txn.put(&self.change_key(collection, at, name), &codec::encode(&MemberChange::Removed(name.to_owned())));
        txn.put(&self.removal_key(collection, name), &codec::encode(&at));
        txn.put(&self.age_key(at), &codec::encode(&(collection, name)));
        totals.removals += 1;
    }

    fn delete_removal(self, txn: &mut dyn Txn, totals: &mut Totals, (collection, name): (&str, &str), at: ModSeq) {
        txn.delete(&self.change_key(collection, at, name));
        txn.delete(&self.removal_key(collection, name));
        txn.delete(&self.age_key(at));
        totals.removals = totals.removals.saturating_sub(1);
    }

    /// Only its own collection gets a floor, so that a quiet one keeps its sync positions.
    fn forget_oldest(self, txn: &mut dyn Txn, totals: &mut Totals) -> Result<(), ReadError> {
        let all = self.section(b'a').done();
        let oldest = first_in(txn, &self.age_key(totals.forgotten)..&prefix_end(&all), 1)?;
        let Some((key, value)) = oldest.first() else { return Ok(()) };
        let (collection, name): (String, String) = codec::decode(value)?;
        let at = key::number_at(key, all.len()).unwrap_or_default();
        self.delete_removal(txn, totals, (&collection, &name), at);
        totals.forgotten = at;
        let row = CollectionRow { floor: at, ..self.collection(txn, &collection)? };
        if row.members.count == 0 && row.members.state == at {
            txn.delete(&self.collection_key(&collection));
            totals.dropped = at;
        } else {
            txn.put(&self.collection_key(&collection), &codec::encode(&row));
        }
        Ok(())
    }
}
