//! Reads samples and their counts.

use super::key;
use super::row::{Label, Learned, MessageKey, Pool, Sample, Totals};
use crate::codec;
use crate::directory::view::{read, read_all};
use crate::ids::{AccountId, UnixMillis};
use crate::txn::{Read, ReadError, first_in, prefix_end};
use serde::{Deserialize, Serialize};

/// The row of a sample.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredSample {
    /// Its place in the order of learning.
    pub sequence: u64,
    /// When it was proposed.
    pub learned_at: UnixMillis,
    /// As proposed.
    pub sample: Sample,
}

/// One read that shows whether any sample has changed.
pub fn totals(from: &dyn Read) -> Result<Totals, ReadError> {
    Ok(read(from, key::TOTALS)?.unwrap_or_default())
}

/// How an owner has labelled a message.
pub fn learned(from: &dyn Read, account: Option<AccountId>, message: MessageKey) -> Result<Option<Learned>, ReadError> {
    read(from, &key::message(account, message))
}

/// All samples without their hashes, unordered. Takes milliseconds.
pub fn all_learned(from: &dyn Read) -> Result<Vec<Learned>, ReadError> {
    Ok(read_all(from, key::MESSAGES)?.into_iter().map(|(_, learned)| learned).collect())
}

/// The pools that have samples, ascending by owner and label.
pub fn pools(from: &dyn Read) -> Result<Vec<Pool>, ReadError> {
    Ok(read_all(from, key::POOLS)?.into_iter().map(|(_, pool)| pool).collect())
}

pub(super) fn pool(from: &dyn Read, account: Option<AccountId>, label: Label) -> Result<Pool, ReadError> {
    Ok(read(from, &key::pool(account, label))?.unwrap_or(Pool { account, label, samples: 0, latest: 0 }))
}

/// The first `count` samples above a sequence number, ascending.
pub fn samples_after(from: &dyn Read, sequence: u64, count: usize) -> Result<Vec<StoredSample>, ReadError> {
    let rows = first_in(from, &key::sample(sequence.saturating_add(1))..&prefix_end(key::SAMPLES), count)?;
    rows.iter().map(|(_, value)| codec::decode(value)).collect()
}
