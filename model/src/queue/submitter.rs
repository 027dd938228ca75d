//! The account that submitted a queue message: a row beside that of the message. Format 17.
//!
//! The envelope sender cannot stand in for it: it may be null, shared by several accounts, or forged in forwarded mail.

use super::NewQueued;
use crate::ids::{AccountId, MessageId};
use crate::txn::{Read, ReadError, Txn};
use crate::{codec, key};

/// The submitter of a queue message, if it was recorded.
pub fn of(from: &dyn Read, message: MessageId) -> Result<Option<AccountId>, ReadError> {
    from.get(&key::submitter(message))?.map(|value| codec::decode(&value)).transpose()
}

pub(crate) fn put(txn: &mut dyn Txn, account: AccountId, new: &[NewQueued]) {
    for new in new {
        txn.put(&key::submitter(new.message), &codec::encode(&account));
    }
}
