//! Assigns account ids. They ascend, and none is assigned twice.
//!
//! Ids that another history of the directory may have assigned are skipped. From format 19 on the skipped ranges are
//! kept, which tells such an account from a removed one.

use super::members::raise;
use super::row::key;
use super::view;
use crate::format::Feature;
use crate::ids::{AccountId, UnixMillis};
use crate::key::number_at;
use crate::reply::Reply;
use crate::txn::{Read, ReadError, Txn, first_in, prefix_end};
use std::ops::RangeInclusive;

const ACCOUNT_COUNTER: &str = "account";
/// The Unix time of the last [`skip`].
const SKIPPED_COUNTER: &str = "accounts-skipped";
/// With the last id of a skipped range after it, the key of that range's first id.
const GAP_COUNTER: &str = "unassigned up to ";

/// The highest id that was assigned or skipped.
pub fn last(from: &dyn Read) -> Result<AccountId, ReadError> {
    view::counter(from, ACCOUNT_COUNTER).map(AccountId)
}

/// Whether this history has given `id` to an account.
pub fn was_assigned(from: &dyn Read, id: AccountId) -> Result<bool, ReadError> {
    Ok(id <= last(from)? && gap_of(from, id)?.is_none())
}

pub(super) fn assign_next(txn: &mut dyn Txn) -> Result<AccountId, ReadError> {
    super::next(txn, ACCOUNT_COUNTER).map(AccountId)
}

/// Assigns `wanted` if it is free, and otherwise the next id.
pub(super) fn assign(txn: &mut dyn Txn, now: UnixMillis, wanted: AccountId) -> Result<AccountId, ReadError> {
    // The other history has skipped these seconds already.
    let skipped = view::counter(txn, SKIPPED_COUNTER)?.saturating_add(wanted.0.saturating_sub(last(txn)?.0));
    raise(txn, SKIPPED_COUNTER, skipped.min(now / 1000))?;
    skip_to(txn, wanted.0)?;
    let Some(gap) = gap_of(txn, wanted)? else { return assign_next(txn) };
    txn.delete(&gap_key(*gap.end()));
    put_gap(txn, *gap.start()..=wanted.0 - 1);
    put_gap(txn, wanted.0.saturating_add(1)..=*gap.end());
    Ok(wanted)
}

/// Skips one id per second since the last skip, or since 1970, so that two histories that continue the same rows at
/// different times assign different ones. It cannot be more: the ids of shared mailboxes have 32 bits for the account.
pub(super) fn skip(txn: &mut dyn Txn, now: UnixMillis) -> Result<Reply, ReadError> {
    let elapsed = (now / 1000).saturating_sub(view::counter(txn, SKIPPED_COUNTER)?);
    skip_next(txn, elapsed)?;
    raise(txn, SKIPPED_COUNTER, now / 1000)?;
    Ok(Reply::Done)
}

/// Skips `count` ids, and returns the last.
pub(super) fn skip_next(txn: &mut dyn Txn, count: u64) -> Result<u64, ReadError> {
    let upto = last(txn)?.0.saturating_add(count);
    if view::supports(txn, Feature::SickNodes)? {
        skip_to(txn, upto)?;
    } else {
        raise(txn, ACCOUNT_COUNTER, upto)?;
    }
    Ok(upto)
}

fn skip_to(txn: &mut dyn Txn, upto: u64) -> Result<(), ReadError> {
    let first = last(txn)?.0.saturating_add(1);
    put_gap(txn, first..=upto);
    raise(txn, ACCOUNT_COUNTER, upto)
}

fn gap_of(from: &dyn Read, id: AccountId) -> Result<Option<RangeInclusive<u64>>, ReadError> {
    let prefix = key::counter(GAP_COUNTER);
    let next = first_in(from, gap_key(id.0).as_slice()..&prefix_end(&prefix), 1)?.pop();
    let gap = next.and_then(|(key, first)| Some(number_at(&first, 0)?..=number_at(&key, prefix.len())?));
    Ok(gap.filter(|gap| gap.contains(&id.0)))
}

fn put_gap(txn: &mut dyn Txn, gap: RangeInclusive<u64>) {
    if !gap.is_empty() {
        txn.put(&gap_key(*gap.end()), &gap.start().to_be_bytes());
    }
}

fn gap_key(last: u64) -> Vec<u8> {
    [&key::counter(GAP_COUNTER)[..], &last.to_be_bytes()].concat()
}
