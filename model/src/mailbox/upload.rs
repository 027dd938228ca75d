//! Uploads: bytes that a client has sent ahead, for a message that it will write (RFC 8620 section 6.1). They hold their body as a
//! queued message does, and end with their time or when newer ones need the room.

use super::Place;
use super::owner::Owner;
use crate::body::{BodyHash, BodyRef};
use crate::codec;
use crate::ids::{AccountId, OperationId, UnixMillis};
use crate::key;
use crate::limits::{
    UPLOAD_BYTES_PER_ACCOUNT_MAX, UPLOAD_LIFETIME_MS, UPLOADS_EVICTED_PER_ENTRY, UPLOADS_FORGOTTEN_PER_ENTRY,
    UPLOADS_PER_ACCOUNT_MAX,
};
use crate::outcome::{Outcome, Touch};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn, first_in, prefix_end, scan_prefix};
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// An upload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Upload {
    /// Its bytes.
    pub hash: BodyHash,
    /// Their number.
    pub size: u64,
}

/// An upload of an account; `None` when there never was one, or its time is over.
pub fn upload(from: &dyn Read, account: AccountId, id: OperationId) -> Result<Option<Upload>, ReadError> {
    from.get(&key::upload(account, id))?.map(|value| codec::decode(&value)).transpose()
}

/// The upload with this id, whoever owns it.
pub fn by_id(from: &dyn Read, id: OperationId) -> Result<Option<Upload>, ReadError> {
    match from.get(&key::upload_owner(id))?.and_then(|value| key::number_at(&value, 0)) {
        Some(account) => upload(from, AccountId(account), id),
        None => Ok(None),
    }
}

/// How much an account's uploads may hold. The entry names it, so that it can change without a new format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quota {
    /// Uploads.
    pub count: u64,
    /// Their total size.
    pub bytes: u64,
}

impl Quota {
    /// What this release proposes.
    pub const CURRENT: Quota = Quota { count: UPLOADS_PER_ACCOUNT_MAX, bytes: UPLOAD_BYTES_PER_ACCOUNT_MAX };
    /// What [`add`] enforces.
    pub const BEFORE_FORMAT_18: Quota = Quota { count: 1_000, bytes: 1024 * 1024 * 1024 };
}

/// The totals of an account's uploads. The row exists from the first [`add_evicting`] until no upload is left.
#[derive(Serialize, Deserialize)]
struct Usage {
    count: u64,
    bytes: u64,
    /// No upload has a lower id. Eviction seeks here, past the tombstones of earlier evictions.
    floor: OperationId,
}

impl Usage {
    fn stored(from: &dyn Read, account: AccountId) -> Result<Option<Usage>, ReadError> {
        from.get(&key::upload_usage(account))?.map(|value| codec::decode(&value)).transpose()
    }

    fn of(from: &dyn Read, account: AccountId) -> Result<Usage, ReadError> {
        if let Some(usage) = Usage::stored(from, account)? {
            return Ok(usage);
        }
        let prefix = key::uploads_of(account);
        let rows = first_in(from, &prefix[..]..&prefix_end(&prefix)[..], usize::MAX)?;
        let sizes = rows.iter().map(|(_, value)| codec::decode::<Upload>(value).map(|upload| upload.size));
        Ok(Usage { count: rows.len() as u64, bytes: sizes.sum::<Result<_, _>>()?, floor: OperationId([0; 16]) })
    }

    fn has_room(&self, size: u64, quota: Quota) -> bool {
        self.count < quota.count && self.bytes.saturating_add(size) <= quota.bytes
    }

    fn store(&self, txn: &mut dyn Txn, account: AccountId) {
        match self.count {
            0 => txn.delete(&key::upload_usage(account)),
            _ => txn.put(&key::upload_usage(account), &codec::encode(self)),
        }
    }

    /// Subtracts an upload if it exists, before its row is deleted or replaced.
    fn subtract(&mut self, from: &dyn Read, account: AccountId, id: OperationId) -> Result<(), ReadError> {
        if let Some(upload) = upload(from, account, id)? {
            self.count = self.count.saturating_sub(1);
            self.bytes = self.bytes.saturating_sub(upload.size);
        }
        Ok(())
    }
}

/// Stores an upload unless the account has too many. Its id begins with the proposer's time.
pub fn add(
    txn: &mut dyn Txn,
    account: AccountId,
    id: OperationId,
    body: &BodyRef,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if Owner::open(txn, account)?.is_none() {
        return Ok(Reply::Refused(Refusal::NoAccount));
    }
    if !Usage::of(txn, account)?.has_room(body.size, Quota::BEFORE_FORMAT_18) {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    let usage = Usage::stored(txn, account)?;
    insert(txn, (account, id), body, usage, outcome)
}

/// Stores an upload, and deletes the account's oldest ones until it fits (RFC 8620 section 6). If that takes more than
/// [`UPLOADS_EVICTED_PER_ENTRY`], the next uploads delete the rest.
pub fn add_evicting(
    txn: &mut dyn Txn,
    (account, id): (AccountId, OperationId),
    body: &BodyRef,
    quota: Quota,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if Owner::open(txn, account)?.is_none() {
        return Ok(Reply::Refused(Refusal::NoAccount));
    }
    let (mut usage, end) = (Usage::of(txn, account)?, prefix_end(&key::uploads_of(account)));
    for _ in 0..UPLOADS_EVICTED_PER_ENTRY {
        if usage.has_room(body.size, quota) {
            break;
        }
        let first = first_in(txn, &key::upload(account, usage.floor)[..]..&end[..], 1)?;
        let Some(oldest) = first.first().and_then(|(row, _)| row.last_chunk()).copied().map(OperationId) else { break };
        usage.subtract(txn, account, oldest)?;
        usage.floor = oldest;
        txn.delete(&key::upload(account, oldest));
        txn.delete(&key::upload_owner(oldest));
        outcome.touched.push(Touch::Queue(oldest));
    }
    insert(txn, (account, id), body, Some(usage), outcome)
}

fn insert(
    txn: &mut dyn Txn,
    (account, id): (AccountId, OperationId),
    body: &BodyRef,
    usage: Option<Usage>,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if let Some(mut usage) = usage {
        usage.subtract(txn, account, id)?;
        let bytes = usage.bytes.saturating_add(body.size);
        Usage { count: usage.count + 1, bytes, floor: usage.floor.min(id) }.store(txn, account);
    }
    txn.put(&key::upload(account, id), &codec::encode(&Upload { hash: body.hash, size: body.size }));
    txn.put(&key::upload_owner(id), &account.0.to_be_bytes());
    outcome.touched.push(Touch::Queue(id));
    Ok(Reply::Done)
}

/// Whether uploads of a shard are over at `now`.
pub fn any_over(from: &dyn Read, now: UnixMillis) -> Result<bool, ReadError> {
    Ok(!over(from, now, 1)?.is_empty())
}

/// Forgets uploads whose time is over, a bounded number.
pub fn forget(txn: &mut dyn Txn, place: Place, outcome: &mut Outcome) -> Result<Reply, ReadError> {
    let old = over(txn, place.now, UPLOADS_FORGOTTEN_PER_ENTRY)?;
    for id in &old {
        let owner = txn.get(&key::upload_owner(*id))?.and_then(|value| key::number_at(&value, 0));
        if let Some(account) = owner.map(AccountId) {
            if let Some(mut usage) = Usage::stored(txn, account)? {
                usage.subtract(txn, account, *id)?;
                usage.store(txn, account);
            }
            txn.delete(&key::upload(account, *id));
        }
        txn.delete(&key::upload_owner(*id));
        outcome.touched.push(Touch::Queue(*id));
    }
    Ok(Reply::Reaped { more: old.len() == UPLOADS_FORGOTTEN_PER_ENTRY })
}

fn over(from: &dyn Read, now: UnixMillis, count: usize) -> Result<Vec<OperationId>, ReadError> {
    let mut old = Vec::new();
    // Ids begin with their time, so the oldest come first.
    scan_prefix(from, &key::upload_owners(), &mut |row, _| {
        let id = row.last_chunk::<16>().map(|id| OperationId(*id));
        let Some(id) = id.filter(|id| id.millis().saturating_add(UPLOAD_LIFETIME_MS) <= now) else {
            return ControlFlow::Break(());
        };
        old.push(id);
        if old.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    Ok(old)
}
