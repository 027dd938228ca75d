//! The senders that an account has marked, and the addresses that it has written to. Each is a hash table with a row
//! per bucket, and a full bucket drops its oldest entry: one small read answers a lookup, and nothing needs counting.

use super::key;
use super::row::{AddressHash, Label, MessageKey, Sample};
use crate::directory::{put, put_or_delete, refused, view};
use crate::ids::AccountId;
use crate::key::Key;
use crate::limits::{CORRESPONDENTS_PER_ENTRY_MAX, SENDER_BUCKETS, SENDERS_PER_BUCKET_MAX};
use crate::reply::{Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
struct Mark {
    sender: AddressHash,
    label: Label,
    /// Forgetting this message removes the mark.
    message: MessageKey,
}

/// The label that an account last gave explicitly to a message of `sender`.
pub fn marked(from: &dyn Read, account: AccountId, sender: AddressHash) -> Result<Option<Label>, ReadError> {
    let marks: Vec<Mark> = entries(from, &bucket(key::marks(account), sender))?;
    Ok(marks.iter().find(|mark| mark.sender == sender).map(|mark| mark.label))
}

/// Whether an account has written to `address`.
pub fn is_correspondent(from: &dyn Read, account: AccountId, address: AddressHash) -> Result<bool, ReadError> {
    Ok(entries(from, &bucket(key::correspondents(account), address))?.contains(&address))
}

pub(super) fn mark(txn: &mut dyn Txn, sample: &Sample) -> Result<(), ReadError> {
    let (Some(account), Some(sender), true) = (sample.account, sample.sender, sample.origin.is_explicit()) else {
        return Ok(());
    };
    let mark = Mark { sender, label: sample.label, message: sample.message };
    push(txn, &bucket(key::marks(account), sender), mark, |mark| mark.sender)
}

pub(super) fn unmark(txn: &mut dyn Txn, sample: &Sample) -> Result<(), ReadError> {
    let (Some(account), Some(sender)) = (sample.account, sample.sender) else { return Ok(()) };
    let key = bucket(key::marks(account), sender);
    let mut marks: Vec<Mark> = entries(txn, &key)?;
    marks.retain(|mark| mark.message != sample.message);
    put_or_delete(txn, &key, Some(marks).filter(|marks| !marks.is_empty()));
    Ok(())
}

pub(super) fn add_correspondents(
    txn: &mut dyn Txn,
    account: AccountId,
    addresses: &[AddressHash],
) -> Result<Reply, ReadError> {
    if addresses.len() > CORRESPONDENTS_PER_ENTRY_MAX {
        return refused(Refusal::Limit);
    }
    if view::account(txn, account)?.is_none() {
        return refused(Refusal::NotFound);
    }
    for address in addresses {
        push(txn, &bucket(key::correspondents(account), *address), *address, |address| *address)?;
    }
    Ok(Reply::Done)
}

fn bucket(table: Key, address: AddressHash) -> Vec<u8> {
    table.number(address.0 % SENDER_BUCKETS).done()
}

fn entries<T: DeserializeOwned>(from: &dyn Read, bucket: &[u8]) -> Result<Vec<T>, ReadError> {
    Ok(view::read(from, bucket)?.unwrap_or_default())
}

fn push<T: Serialize + DeserializeOwned>(
    txn: &mut dyn Txn,
    bucket: &[u8],
    entry: T,
    address: fn(&T) -> AddressHash,
) -> Result<(), ReadError> {
    let mut entries: Vec<T> = entries(txn, bucket)?;
    entries.retain(|earlier| address(earlier) != address(&entry));
    if entries.len() >= SENDERS_PER_BUCKET_MAX {
        entries.remove(0);
    }
    entries.push(entry);
    put(txn, bucket, &entries);
    Ok(())
}
