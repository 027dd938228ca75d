//! Uploads: bytes that a client has sent ahead, for a message that it will write (RFC 8620 section 6.1). They hold their body as a
//! queued message does, and end with their time.

use super::Place;
use super::owner::Owner;
use crate::body::{BodyHash, BodyRef};
use crate::codec;
use crate::ids::{AccountId, OperationId, UnixMillis};
use crate::key;
use crate::limits::{
    UPLOAD_BYTES_PER_ACCOUNT_MAX, UPLOAD_LIFETIME_MS, UPLOADS_FORGOTTEN_PER_ENTRY, UPLOADS_PER_ACCOUNT_MAX,
};
use crate::outcome::{Outcome, Touch};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn, scan_prefix};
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

/// Keeps an upload. Its id begins with the proposer's time.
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
    let (mut count, mut bytes, mut failed) = (1, body.size, None);
    scan_prefix(txn, &key::uploads_of(account), &mut |_, value| {
        match codec::decode::<Upload>(value) {
            Ok(upload) => (count, bytes) = (count + 1, bytes + upload.size),
            Err(error) => failed = Some(error),
        }
        ControlFlow::Continue(())
    })?;
    failed.map_or(Ok(()), Err)?;
    if count > UPLOADS_PER_ACCOUNT_MAX || bytes > UPLOAD_BYTES_PER_ACCOUNT_MAX {
        return Ok(Reply::Refused(Refusal::Limit));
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
        owner.into_iter().for_each(|account| txn.delete(&key::upload(AccountId(account), *id)));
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
