//! Stores, replaces, forgets and evicts samples.

use super::row::{Label, Learned, MessageKey, Pool, Sample, Totals};
use super::view::{self, StoredSample};
use super::{delete_prefix, key, senders};
use crate::codec;
use crate::directory::{self, put, put_or_delete, refused};
use crate::ids::{AccountId, UnixMillis};
use crate::limits::{
    SPAM_FEATURES_MAX, SPAM_SAMPLES_EVICTED, SPAM_SAMPLES_MAX, SPAM_SAMPLES_PER_ENTRY_MAX, SPAM_SAMPLES_PER_POOL_MAX,
};
use crate::reply::{Refusal, Reply};
use crate::txn::{ReadError, Txn, first_in, prefix_end};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

pub(super) fn learn(txn: &mut dyn Txn, now: UnixMillis, samples: &[Sample]) -> Result<Reply, ReadError> {
    let is_too_long = |sample: &Sample| sample.features.len() > SPAM_FEATURES_MAX;
    if samples.len() > SPAM_SAMPLES_PER_ENTRY_MAX || samples.iter().any(is_too_long) {
        return refused(Refusal::Limit);
    }
    let mut messages = 0;
    for sample in samples {
        if let Some(account) = sample.account
            && directory::view::account(txn, account)?.is_none()
        {
            continue;
        }
        let earlier = view::learned(txn, sample.account, sample.message)?;
        if earlier.is_none_or(|earlier| sample.replaces(&earlier)) {
            forget_one(txn, sample.account, sample.message)?;
            make_room(txn, sample)?;
            insert(txn, now, sample)?;
            messages += 1;
        }
        senders::mark(txn, sample)?;
    }
    Ok(Reply::Counted { messages })
}

pub(super) fn forget(txn: &mut dyn Txn, account: Option<AccountId>, keys: &[MessageKey]) -> Result<Reply, ReadError> {
    if keys.len() > SPAM_SAMPLES_PER_ENTRY_MAX {
        return refused(Refusal::Limit);
    }
    let mut messages = 0;
    for message in keys {
        messages += u64::from(forget_one(txn, account, *message)?);
    }
    Ok(Reply::Counted { messages })
}

pub(super) fn forget_owner(txn: &mut dyn Txn, account: Option<AccountId>) -> Result<Reply, ReadError> {
    let mut messages = 0;
    for label in [Label::Ham, Label::Spam] {
        messages += evict(txn, account, label, usize::MAX)?;
    }
    if let Some(account) = account {
        delete_prefix(txn, &key::marks(account).done())?;
    }
    Ok(Reply::Counted { messages })
}

fn insert(txn: &mut dyn Txn, now: UnixMillis, sample: &Sample) -> Result<(), ReadError> {
    let &Sample { account, message, label, origin, features_version, .. } = sample;
    let (totals, pool) = (view::totals(txn)?, view::pool(txn, account, label)?);
    let sequence = totals.added + 1;
    let learned = Learned { sequence, label, origin, features_version };
    put(txn, &key::sample(sequence), &StoredSample { sequence, learned_at: now, sample: sample.clone() });
    put(txn, &key::message(account, message), &learned);
    put(txn, &key::eviction(account, &learned), &(sequence, message));
    put(txn, &key::pool(account, label), &Pool { samples: pool.samples + 1, latest: sequence, ..pool });
    put(txn, key::TOTALS, &Totals { added: sequence, ..totals });
    Ok(())
}

/// Returns whether there was such a sample.
fn forget_one(txn: &mut dyn Txn, account: Option<AccountId>, message: MessageKey) -> Result<bool, ReadError> {
    let Some(learned) = view::learned(txn, account, message)? else { return Ok(false) };
    if let Some(stored) = directory::view::read::<StoredSample>(txn, &key::sample(learned.sequence))? {
        senders::unmark(txn, &stored.sample)?;
    }
    txn.delete(&key::sample(learned.sequence));
    txn.delete(&key::message(account, message));
    txn.delete(&key::eviction(account, &learned));
    count_removed(txn, account, learned.label, 1)?;
    Ok(true)
}

fn make_room(txn: &mut dyn Txn, sample: &Sample) -> Result<(), ReadError> {
    if view::pool(txn, sample.account, sample.label)?.samples >= SPAM_SAMPLES_PER_POOL_MAX {
        evict(txn, sample.account, sample.label, SPAM_SAMPLES_EVICTED)?;
    } else if view::totals(txn)?.stored() >= SPAM_SAMPLES_MAX {
        for ((account, label), count) in eviction_shares(&view::pools(txn)?) {
            evict(txn, account, label, count)?;
        }
    }
    Ok(())
}

/// Takes each sample of a batch from the pool that is then the largest; among equals, from the one idle the longest.
fn eviction_shares(pools: &[Pool]) -> BTreeMap<(Option<AccountId>, Label), usize> {
    let mut largest: BinaryHeap<_> =
        pools.iter().map(|pool| (pool.samples, Reverse(pool.latest), (pool.account, pool.label))).collect();
    let mut shares = BTreeMap::new();
    for _ in 0..SPAM_SAMPLES_EVICTED {
        let Some((samples @ 1.., latest, pool)) = largest.pop() else { break };
        *shares.entry(pool).or_default() += 1;
        largest.push((samples - 1, latest, pool));
    }
    shares
}

/// Removes up to `count` samples of a pool: implicit before explicit, then oldest first. Their senders stay marked.
fn evict(txn: &mut dyn Txn, account: Option<AccountId>, label: Label, count: usize) -> Result<u64, ReadError> {
    let prefix = key::evictions(account, label).done();
    let rows = first_in(txn, &prefix..&prefix_end(&prefix), count)?;
    for (row, value) in &rows {
        let (sequence, message) = codec::decode(value)?;
        txn.delete(&key::sample(sequence));
        txn.delete(&key::message(account, message));
        txn.delete(row);
    }
    let evicted = rows.len() as u64;
    if evicted > 0 {
        count_removed(txn, account, label, evicted)?;
    }
    Ok(evicted)
}

fn count_removed(txn: &mut dyn Txn, account: Option<AccountId>, label: Label, count: u64) -> Result<(), ReadError> {
    let (totals, pool) = (view::totals(txn)?, view::pool(txn, account, label)?);
    let samples = pool.samples.saturating_sub(count);
    put_or_delete(txn, &key::pool(account, label), (samples > 0).then_some(Pool { samples, ..pool }));
    put(txn, key::TOTALS, &Totals { removed: totals.removed + count, ..totals });
    Ok(())
}
