//! Erases retained items for good: by name, or by age.

use super::{first_id_at, id_in};
use crate::ids::{AccountId, MessageId, UnixMillis};
use crate::key;
use crate::limits::RETAINED_PER_ENTRY_MAX;
use crate::mailbox::Place;
use crate::outcome::{Outcome, Touch};
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn, first_in};

/// Erases those of `ids` that the account has.
pub fn purge(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    ids: &[MessageId],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if ids.len() > RETAINED_PER_ENTRY_MAX {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    let mut messages = 0;
    for id in ids {
        if let Some(retained) = super::get(txn, account, *id)? {
            messages += u64::from(retained.message().is_some());
            remove(txn, account, *id, outcome);
        }
    }
    txn.put(&key::erasure(), &place.index.to_be_bytes());
    Ok(Reply::Counted { messages })
}

/// Erases a bounded number of the items that were deleted before a time, the oldest first.
pub fn expire(
    txn: &mut dyn Txn,
    place: Place,
    before: UnixMillis,
    is_urgent: bool,
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let end = key::retained_owner(first_id_at(before));
    let old = first_in(txn, &key::retained_owners()..&end, RETAINED_PER_ENTRY_MAX)?;
    for (key, value) in &old {
        if let Some((id, account)) = id_in(key).zip(key::number_at(value, 0)) {
            remove(txn, AccountId(account), id, outcome);
        }
    }
    if is_urgent {
        txn.put(&key::erasure(), &place.index.to_be_bytes());
    }
    Ok(Reply::Reaped { more: old.len() == RETAINED_PER_ENTRY_MAX })
}

pub(super) fn remove(txn: &mut dyn Txn, account: AccountId, id: MessageId, outcome: &mut Outcome) {
    txn.delete(&key::retained(account, id));
    txn.delete(&key::retained_owner(id));
    outcome.touched.push(Touch::Queue(id));
}
