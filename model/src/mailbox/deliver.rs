//! Delivery of one accepted message into local mailboxes, each at most once (I7).

use super::email::EmailId;
use super::journal::{self, Kind};
use super::name;
use super::owner::Owner;
use super::row::{self, MessageRow};
use super::thread::{ThreadKey, ThreadKeys};
use super::writer::FolderWriter;
use super::{LocalRecipient, Place, Rules};
use crate::body::BodyRef;
use crate::codec;
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, MessageId, Uid};
use crate::key;
use crate::limits::RECIPIENTS_MAX;
use crate::outcome::Outcome;
use crate::reply::{Delivered, Refusal, Reply};
use crate::txn::{Read, ReadError, Txn};
use faults::Fault;

/// The value format of a [`Record`] with Emails.
const WITH_EMAILS: u8 = 2;

/// What a delivery has stored for an account.
pub(crate) struct Record {
    /// Of the first copy. The UID is 0 if the message was discarded, or if a salvage has carried the record over.
    pub place: (FolderId, Uid),
    /// Empty by rules before [`Rules::Format19`].
    pub emails: Vec<EmailId>,
}

impl Record {
    pub(crate) fn decode(value: &[u8]) -> Result<Record, ReadError> {
        let ((folder, uid), emails): ((u64, Uid), Vec<EmailId>) = match value.first() {
            Some(&WITH_EMAILS) => codec::decode_as(WITH_EMAILS, value)?,
            _ => (codec::decode(value)?, Vec::new()),
        };
        Ok(Record { place: (FolderId(folder), uid), emails })
    }

    pub(super) fn encode(rules: Rules, (folder, uid): (FolderId, Uid), emails: &[EmailId]) -> Vec<u8> {
        if rules >= Rules::Format19 {
            codec::encode_as(WITH_EMAILS, &((folder.0, uid), emails))
        } else {
            codec::encode(&(folder.0, uid))
        }
    }

    pub(super) fn read(from: &dyn Read, message: MessageId, account: AccountId) -> Result<Option<Record>, ReadError> {
        from.get(&key::delivered(message, account))?.map(|value| Record::decode(&value)).transpose()
    }
}

/// Delivers to every recipient, and answers for each in order; `keys` holds those of the message when it has any.
pub fn deliver(
    txn: &mut dyn Txn,
    place: Place,
    message: MessageId,
    body: &BodyRef,
    recipients: &[LocalRecipient],
    keys: &[ThreadKeys],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if recipients.len() > RECIPIENTS_MAX {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    let keys = keys.first().map_or(&[][..], ThreadKeys::as_slice);
    let mut results = Vec::with_capacity(recipients.len());
    for (ordinal, recipient) in recipients.iter().enumerate() {
        let row = MessageRow {
            hash: body.hash,
            size: body.size,
            internal_date: row::seconds(place.now),
            internal_zone: 0,
            saved_at: row::seconds(place.now),
            file_index: place.index,
            file_ordinal: ordinal as u32,
        };
        results.push(deliver_one(txn, place.rules, message, recipient, &row, keys, outcome)?);
    }
    Ok(Reply::Delivered(results))
}

fn deliver_one(
    txn: &mut dyn Txn,
    rules: Rules,
    message: MessageId,
    recipient: &LocalRecipient,
    row: &MessageRow,
    keys: &[ThreadKey],
    outcome: &mut Outcome,
) -> Result<Delivered, ReadError> {
    let account = recipient.account;
    if let Some(before) = delivered_before(txn, message, account)? {
        return Ok(before);
    }
    let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Delivered::NoAccount) };
    let Some(folder) = destination(txn, account, recipient.folder.as_deref())? else {
        return Ok(Delivered::NoAccount);
    };
    let Some(mut writer) = FolderWriter::open(txn, &mut owner, folder)? else {
        return Ok(Delivered::NoAccount);
    };
    if !writer.has_uids(1) {
        return Ok(Delivered::Full);
    }
    let uid = writer.add(txn, &mut owner, row, Flags::NONE, keys, outcome)?;
    writer.finish(txn, &mut owner, outcome)?;
    owner.finish(txn)?;
    txn.put(&key::delivered(message, account), &Record::encode(rules, (folder, uid), &[EmailId::of(&row.hash)]));
    Ok(Delivered::In { folder, uid })
}

/// Whether the account has a Sieve script or a vacation response, active or not: new mail must be shown to them first.
pub fn is_filtered(from: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
    let has = |kind| journal::kind(from, account, kind).map(|objects| objects.count > 0);
    Ok(has(Kind::SIEVE_SCRIPT)? || has(Kind::VACATION)?)
}

/// Whether the message was delivered to the account before.
pub fn has_delivered(from: &dyn Read, message: MessageId, account: AccountId) -> Result<bool, ReadError> {
    Ok(from.get(&key::delivered(message, account))?.is_some())
}

/// Where the message was first stored for the account. It may have left since.
pub fn delivered_to(
    from: &dyn Read,
    message: MessageId,
    account: AccountId,
) -> Result<Option<(FolderId, Uid)>, ReadError> {
    Ok(Record::read(from, message, account)?.map(|record| record.place))
}

/// Where the account has this message already (I7).
pub(super) fn delivered_before(
    txn: &dyn Txn,
    message: MessageId,
    account: AccountId,
) -> Result<Option<Delivered>, ReadError> {
    let before = txn.get(&key::delivered(message, account))?.filter(|_| !faults::planted(Fault::DedupOff));
    let record = before.map(|value| Record::decode(&value)).transpose()?;
    Ok(record.map(|Record { place: (folder, uid), .. }| Delivered::In { folder, uid }))
}

/// The folder asked for by name when it exists, else INBOX.
pub(super) fn destination(
    txn: &dyn Txn,
    account: AccountId,
    wanted: Option<&str>,
) -> Result<Option<FolderId>, ReadError> {
    if let Some(name) = wanted.and_then(name::canonical)
        && let Some(folder) = row::folder_id(txn, account, &name)?
    {
        return Ok(Some(folder));
    }
    row::folder_id(txn, account, name::INBOX)
}
