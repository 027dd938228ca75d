//! Objects: everything an account owns beside its mail (scripts, identities, cards, settings …), in one table by type and id.
//! Values are opaque here, so a new type is only a new number.

pub use crate::reply::ObjectResult;

use super::Place;
use super::index::AccountIndex;
use super::journal::{Journal, Kind, Logged};
use super::owner::Owner;
use crate::codec;
use crate::ids::{AccountId, ModSeq};
use crate::key;
use crate::limits::{
    LARGE_SCRIPT_BYTES_MAX, OBJECT_BYTES_MAX, OBJECT_BYTES_PER_ENTRY_MAX, OBJECT_BYTES_PER_KIND_MAX,
    OBJECT_ID_BYTES_MAX, OBJECTS_CREATED_PER_HOUR_MAX, OBJECTS_PER_ENTRY_MAX, OBJECTS_PER_KIND_MAX,
    SCRIPT_BYTES_PER_ENTRY_MAX,
};
use crate::outcome::{Change, Outcome};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

const HOUR_MS: u64 = 3600 * 1000;

/// Changes of objects of one type.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ObjectChanges {
    /// The type.
    pub kind: Kind,
    /// `ifInState`: nothing is changed when the type's state is another (RFC 8620 section 5.3).
    pub if_in_state: Option<ModSeq>,
    /// Applied in order; each succeeds or fails on its own.
    pub changes: Vec<ObjectChange>,
}

impl ObjectChanges {
    /// Whether these are scripts that only [`super::MailboxCommand::LargeScripts`] can store.
    pub fn has_large_scripts(&self) -> bool {
        self.kind == Kind::SIEVE_SCRIPT
            && (self.sizes().any(|size| size > OBJECT_BYTES_MAX)
                || self.sizes().sum::<usize>() > OBJECT_BYTES_PER_ENTRY_MAX)
    }

    /// Whether a card, an address book or a calendar is destroyed. The rules of format 19 retain them all.
    pub fn destroys_content(&self) -> bool {
        matches!(self.kind, Kind::CONTACT_CARD | Kind::ADDRESS_BOOK | Kind::CALENDAR)
            && self.changes.iter().any(|change| change.action == ObjectAction::Destroy)
    }

    fn sizes(&self) -> impl Iterator<Item = usize> {
        self.changes.iter().filter_map(|change| change.action.value()).map(Bytes::len)
    }
}

/// A change of one object.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ObjectChange {
    /// Its id; the proposer chooses the id of a new object.
    pub id: Vec<u8>,
    /// What happens to it.
    pub action: ObjectAction,
}

/// What happens to an object.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ObjectAction {
    /// Creates it.
    Create(Bytes),
    /// Replaces its value.
    Update {
        /// The whole new value.
        value: Bytes,
        /// [`ObjectRow::changed`] as the proposer read it, when it derived the value from the previous one.
        unchanged_since: Option<ModSeq>,
    },
    /// Removes it.
    Destroy,
}

/// An object.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ObjectRow {
    /// MODSEQ of its creation.
    pub created: ModSeq,
    /// MODSEQ of its latest change.
    pub changed: ModSeq,
    /// Its value, in an encoding that the type defines.
    pub value: Bytes,
}

/// An object's row.
pub fn object(from: &dyn Read, account: AccountId, kind: Kind, id: &[u8]) -> Result<Option<ObjectRow>, ReadError> {
    from.get(&key::object(account, kind, id))?.map(|value| codec::decode(&value)).transpose()
}

/// Objects of a type by id ascending, from the first with an id above `after` on, `count` at most.
pub fn objects(
    from: &dyn Read,
    account: AccountId,
    kind: Kind,
    after: Option<&[u8]>,
    count: usize,
) -> Result<Vec<(Vec<u8>, ObjectRow)>, ReadError> {
    let prefix = key::object(account, kind, &[]);
    let mut start = key::object(account, kind, after.unwrap_or(&[]));
    // The smallest key above that one.
    start.extend(after.map(|_| 0));
    let mut rows: Vec<(Vec<u8>, Vec<u8>)> = Vec::new();
    if count > 0 {
        from.scan(&start..&crate::txn::prefix_end(&prefix), &mut |key, value| {
            rows.push((key.get(prefix.len()..).unwrap_or_default().to_vec(), value.to_vec()));
            if rows.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
    }
    rows.into_iter().map(|(id, value)| Ok((id, codec::decode(&value)?))).collect()
}

/// Carries out changes of objects, without regard to [`super::dav`] resources that belong to them.
pub fn change(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    batch: &ObjectChanges,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    change_within((OBJECT_BYTES_MAX, OBJECT_BYTES_PER_ENTRY_MAX), txn, place, account, batch, outcome)
}

/// As [`change`], with the limits of Sieve scripts.
pub(super) fn change_scripts(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    batch: &ObjectChanges,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if batch.kind != Kind::SIEVE_SCRIPT {
        return Ok(Reply::Refused(Refusal::Invalid));
    }
    change_within((LARGE_SCRIPT_BYTES_MAX, SCRIPT_BYTES_PER_ENTRY_MAX), txn, place, account, batch, outcome)
}

fn change_within(
    (object_bytes_max, entry_bytes_max): (usize, usize),
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    batch: &ObjectChanges,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if batch.kind < Kind::FIRST_OBJECT || batch.kind.is_resource() {
        return Ok(Reply::Refused(Refusal::Invalid));
    }
    if batch.changes.len() > OBJECTS_PER_ENTRY_MAX || batch.sizes().sum::<usize>() > entry_bytes_max {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    let Some(mut changing) = Changing::open(txn, place, account, batch.kind)? else {
        return Ok(Reply::Refused(Refusal::NoAccount));
    };
    if batch.if_in_state.is_some_and(|state| state != changing.state()) {
        return Ok(Reply::Refused(Refusal::Stale));
    }
    changing.bytes_max = object_bytes_max;
    for change in &batch.changes {
        changing.change(txn, change)?;
    }
    let (reply, is_changed) = changing.finish(txn)?;
    if is_changed {
        outcome.changes.push(Change::Objects(account, batch.kind));
    }
    Ok(reply)
}

/// Objects of one type that one command changes.
pub(super) struct Changing {
    owner: Owner,
    journal: Journal,
    kind: Kind,
    hour: u64,
    /// Of one object.
    bytes_max: usize,
    /// One result per change so far.
    pub results: Vec<ObjectResult>,
}

impl Changing {
    /// `None` when there is no such account.
    pub fn open(txn: &dyn Txn, place: Place, account: AccountId, kind: Kind) -> Result<Option<Self>, ReadError> {
        let Some(mut owner) = Owner::open(txn, account)? else { return Ok(None) };
        // The first object gives an older account its MODSEQ; the upgrade indexes its mail later.
        if owner.row().index.is_none() {
            owner.row_mut().index = Some(AccountIndex::unfinished());
        }
        let (journal, hour) = (Journal::open(txn, account, kind)?, place.now / HOUR_MS);
        Ok(Some(Changing { owner, journal, kind, hour, bytes_max: OBJECT_BYTES_MAX, results: Vec::new() }))
    }

    /// The type's state.
    pub fn state(&self) -> ModSeq {
        self.journal.row.state
    }

    /// Changes one object.
    pub fn change(&mut self, txn: &mut dyn Txn, change: &ObjectChange) -> Result<(), ReadError> {
        let now = self.owner.modseq().unwrap_or_default();
        let of = (self.owner.account, self.kind);
        self.results.push(change_one(txn, (self.hour, now), &mut self.journal, of, change, self.bytes_max)?);
        Ok(())
    }

    /// Writes what has changed, and says whether anything has.
    pub fn finish(mut self, txn: &mut dyn Txn) -> Result<(Reply, bool), ReadError> {
        let (state, is_changed) = (self.state(), self.results.contains(&ObjectResult::Done));
        if is_changed {
            self.owner.index_mut();
            self.journal.finish(txn)?;
            self.owner.finish(txn)?;
        }
        Ok((Reply::Objects { state, results: self.results }, is_changed))
    }
}

fn change_one(
    txn: &mut dyn Txn,
    (hour, now): (u64, ModSeq),
    journal: &mut Journal,
    (account, kind): (AccountId, Kind),
    ObjectChange { id, action }: &ObjectChange,
    bytes_max: usize,
) -> Result<ObjectResult, ReadError> {
    if id.is_empty() || id.len() > OBJECT_ID_BYTES_MAX {
        return Ok(ObjectResult::Invalid);
    }
    let before = object(txn, account, kind, id)?;
    if let Err(result) = action.check(before.as_ref(), journal, hour, bytes_max) {
        return Ok(result);
    }
    let (created, changed, bytes) = before.map_or((now, 0, 0), |row| (row.created, row.changed, row.value.len()));
    let count = &mut journal.row;
    count.bytes = count.bytes.saturating_sub(bytes as u64);
    if let Some(value) = action.value() {
        count.bytes += value.len() as u64;
        let row = ObjectRow { created, changed: now, value: value.clone() };
        txn.put(&key::object(account, kind, id), &codec::encode(&row));
    }
    let is_destroyed = match action {
        ObjectAction::Create(_) => {
            count.count += 1;
            // Clocks of proposers differ: an hour that has ended must not start again.
            (count.hour, count.created_in_hour) =
                if hour > count.hour { (hour, 1) } else { (count.hour, count.created_in_hour + 1) };
            false
        }
        ObjectAction::Update { .. } => false,
        ObjectAction::Destroy => {
            count.count = count.count.saturating_sub(1);
            txn.delete(&key::object(account, kind, id));
            true
        }
    };
    journal.log(txn, (now, changed), id, &Logged { created, is_destroyed });
    Ok(ObjectResult::Done)
}

impl ObjectAction {
    fn value(&self) -> Option<&Bytes> {
        match self {
            ObjectAction::Create(value) | ObjectAction::Update { value, .. } => Some(value),
            ObjectAction::Destroy => None,
        }
    }

    fn check(
        &self,
        before: Option<&ObjectRow>,
        journal: &Journal,
        hour: u64,
        bytes_max: usize,
    ) -> Result<(), ObjectResult> {
        let row = &journal.row;
        let (old, size) = (before.map_or(0, |row| row.value.len()), self.value().map_or(0, Bytes::len));
        let bytes = row.bytes.saturating_sub(old as u64) + size as u64;
        let is_new = matches!(self, ObjectAction::Create(_));
        match (self, before) {
            (ObjectAction::Create(_), Some(_)) => Err(ObjectResult::Exists),
            (ObjectAction::Update { .. } | ObjectAction::Destroy, None) => Err(ObjectResult::NotFound),
            (ObjectAction::Update { unchanged_since: Some(seen), .. }, Some(row)) if row.changed > *seen => {
                Err(ObjectResult::Stale)
            }
            _ if size > bytes_max => Err(ObjectResult::TooLarge),
            _ if is_new && row.count >= OBJECTS_PER_KIND_MAX => Err(ObjectResult::OverQuota),
            _ if size > old && bytes > OBJECT_BYTES_PER_KIND_MAX => Err(ObjectResult::OverQuota),
            _ if is_new && hour <= row.hour && row.created_in_hour >= OBJECTS_CREATED_PER_HOUR_MAX => {
                Err(ObjectResult::RateLimited)
            }
            _ => Ok(()),
        }
    }
}
