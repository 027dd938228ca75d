//! The audit log: who changed what. A record travels in the entry of its change, so it is in that entry's group.
//! A change with several entries repeats its record in each.

use crate::codec;
use crate::ids::{AccountId, OperationId, UnixMillis};
use crate::key::Key;
use crate::limits::{AUDIT_RECORDS_EXPIRED_PER_ENTRY, AUDIT_RETENTION_MS};
use crate::txn::{Read, ReadError, Txn, first_in, prefix_end};
use faults::Fault;
use serde::{Deserialize, Serialize};

const RECORDS: u8 = b'#';
const BY_IDEMPOTENCY_KEY: u8 = b'$';
const BY_OPENED_ACCOUNT: u8 = b'&';

/// The version of a row with [`Subjects`].
const WITH_SUBJECTS: u8 = 2;

/// The hash of a caller and the key that it chose for a request and its retries.
pub type IdempotencyKey = [u8; 16];

/// One administrative change. It has no secret.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Record {
    /// Begins with the time.
    pub id: OperationId,
    /// The account, token or system user.
    pub actor: String,
    /// The interface that was used.
    pub interface: String,
    /// The client's IP address, if it came over the network.
    pub peer: Option<String>,
    /// The node that served it.
    pub node: String,
    /// The change, in the words of the command line.
    pub action: String,
    /// The local domain that it concerns, if only one.
    pub domain: Option<String>,
    /// The account whose mail became readable for the actor.
    pub opened: Option<AccountId>,
    /// A change under the key of another record is refused.
    pub idempotency_key: Option<IdempotencyKey>,
    /// Whether further entries are to follow. The last one is in the directory.
    pub is_unfinished: bool,
}

/// What a change is about. Rights are decided by this, never by the words of its action.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Subjects {
    /// The domains of all that it names; none if no domain administrator can have them all.
    pub domains: Vec<String>,
    /// Whether it has created a password link for the opened account.
    pub is_password_link: bool,
}

/// A record as it is stored.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub record: Record,
    /// `None` before format 19.
    pub subjects: Option<Subjects>,
}

impl Row {
    fn decode(bytes: &[u8]) -> Result<Row, ReadError> {
        if bytes.first() != Some(&WITH_SUBJECTS) {
            return Ok(Row { record: codec::decode(bytes)?, subjects: None });
        }
        codec::decode_as(WITH_SUBJECTS, bytes).map(|(record, subjects)| Row { record, subjects: Some(subjects) })
    }
}

/// Up to `count` records before `before`, newest first.
pub fn list(from: &dyn Read, before: Option<OperationId>, count: usize) -> Result<Vec<Row>, ReadError> {
    let start = before.map_or(vec![RECORDS], |id| prefix_end(&record_key(id)));
    first_in(from, start.as_slice()..&[RECORDS + 1], count)?.iter().map(|(_, row)| Row::decode(row)).collect()
}

/// Up to `count` records that opened an account's mail, newest first.
pub fn openings(from: &dyn Read, account: AccountId, count: usize) -> Result<Vec<Row>, ReadError> {
    let prefix = Key::table(BY_OPENED_ACCOUNT).number(account.0).done();
    let rows = first_in(from, prefix.as_slice()..&prefix_end(&prefix), count)?;
    rows.iter().filter_map(|(_, key)| read(from, key).transpose()).collect()
}

/// The record of the request with this key.
pub fn with_key(from: &dyn Read, key: &IdempotencyKey) -> Result<Option<Row>, ReadError> {
    from.get(&idempotency_key(key))?.map_or(Ok(None), |key| read(from, &key))
}

/// Whether another attempt of the same request came first.
pub(crate) fn is_duplicate(from: &dyn Read, record: &Record) -> Result<bool, ReadError> {
    let Some(key) = &record.idempotency_key else { return Ok(false) };
    Ok(with_key(from, key)?.is_some_and(|first| first.record.id != record.id))
}

/// Stores a record, and removes a few expired ones.
pub(crate) fn write(
    txn: &mut dyn Txn,
    now: UnixMillis,
    record: &Record,
    subjects: Option<&Subjects>,
) -> Result<(), ReadError> {
    let horizon = OperationId::new(now.saturating_sub(AUDIT_RETENTION_MS), [0; 10]);
    for Row { record: old, .. } in list(txn, Some(horizon), AUDIT_RECORDS_EXPIRED_PER_ENTRY)? {
        index_keys(&old).chain([record_key(old.id)]).for_each(|key| txn.delete(&key));
    }
    let key = record_key(record.id);
    // An entry of an abandoned attempt can arrive after the one that finished the change.
    if read(txn, &key)?.is_none_or(|stored| stored.record.is_unfinished) {
        let row =
            subjects.map_or_else(|| codec::encode(record), |about| codec::encode_as(WITH_SUBJECTS, &(record, about)));
        txn.put(&key, &row);
        index_keys(record).for_each(|index| txn.put(&index, &key));
    }
    Ok(())
}

fn read(from: &dyn Read, key: &[u8]) -> Result<Option<Row>, ReadError> {
    from.get(key)?.map(|row| Row::decode(&row)).transpose()
}

/// Scans ascend, so the id is inverted.
fn newest_first(prefix: Key, id: OperationId) -> Vec<u8> {
    prefix.bytes(&id.0.map(|byte| !byte)).done()
}

fn record_key(id: OperationId) -> Vec<u8> {
    newest_first(Key::table(RECORDS), id)
}

fn idempotency_key(key: &IdempotencyKey) -> Vec<u8> {
    Key::table(BY_IDEMPOTENCY_KEY).bytes(key).done()
}

/// The rows that lead to a record.
fn index_keys(record: &Record) -> impl Iterator<Item = Vec<u8>> {
    let opening = record.opened.map(|account| newest_first(Key::table(BY_OPENED_ACCOUNT).number(account.0), record.id));
    let key = record.idempotency_key.as_ref().filter(|_| !faults::planted(Fault::IdempotencyKeyForgotten));
    key.map(idempotency_key).into_iter().chain(opening)
}
