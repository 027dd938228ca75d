//! What scripts remember of earlier mail: messages they have seen (RFC 7352) and senders they have answered (RFC 5230 section 4.2).
//! Every entry names the message that made it, so that a delivery that is tried again finds its own.

use crate::limits::DUPLICATE_CLAIM_LIFETIME_MS;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, objects};
use model::{AccountId, MessageId, Read, ReadError, UnixMillis, codec};

/// Entries whose time is over that a new one takes away: more than one, so that they become fewer.
const FORGOTTEN_AT_ONCE: usize = 4;

/// The end of an entry that is only claimed. It is in the past, so no release takes a claim for a delivered message.
const CLAIMED: UnixMillis = 0;

/// Whether a message can claim a key.
pub enum Claim {
    /// Yes, by these changes.
    Free(ObjectChanges),
    /// Another delivery is under way, or has failed.
    Busy,
    /// An earlier attempt has delivered this message.
    Own,
    /// Another message was delivered.
    Known,
}

/// Something to remember.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// By what it is known.
    pub key: [u8; 32],
    /// For how long.
    pub until: UnixMillis,
}

/// Whether another message than this one is remembered by the key.
///
/// # Errors
/// When a row cannot be read.
pub fn is_known(
    rows: &dyn Read,
    account: AccountId,
    key: &[u8; 32],
    (message, now): (MessageId, UnixMillis),
) -> Result<bool, ReadError> {
    let Some(row) = object::object(rows, account, Kind::SIEVE_MEMORY, key)? else { return Ok(false) };
    let (by, until): (MessageId, UnixMillis) = codec::decode(&row.value)?;
    Ok(by != message && until > now)
}

/// Prepares a claim, which [`remember`] ends.
///
/// # Errors
/// When a row cannot be read.
pub fn claim(
    rows: &dyn Read,
    account: AccountId,
    key: [u8; 32],
    (message, now): (MessageId, UnixMillis),
) -> Result<Claim, ReadError> {
    let row = object::object(rows, account, Kind::SIEVE_MEMORY, &key)?;
    Ok(match row.map(|row| codec::decode::<(MessageId, UnixMillis)>(&row.value)).transpose()? {
        Some((_, CLAIMED)) => Claim::Busy,
        Some((by, until)) if until > now && by == message => Claim::Own,
        Some((_, until)) if until > now => Claim::Known,
        _ => Claim::Free(remember(rows, account, &Entry { key, until: CLAIMED }, (message, now))?),
    })
}

/// The changes that remember or renew an entry; some whose time is over go.
///
/// # Errors
/// When a row cannot be read.
pub fn remember(
    rows: &dyn Read,
    account: AccountId,
    entry: &Entry,
    (message, now): (MessageId, UnixMillis),
) -> Result<ObjectChanges, ReadError> {
    let before = object::object(rows, account, Kind::SIEVE_MEMORY, &entry.key)?;
    let known = before.as_ref().map(|row| codec::decode::<(MessageId, UnixMillis)>(&row.value)).transpose()?;
    // A duplicate that renews the entry is still a duplicate when it is retried.
    let first = known.filter(|(_, until)| *until > now).map_or(message, |(first, _)| first);
    let value = codec::encode(&(first, entry.until)).into();
    let action = match before {
        Some(row) => ObjectAction::Update { value, unchanged_since: Some(row.changed) },
        None => ObjectAction::Create(value),
    };
    // Keys are hashes: in the end every old entry stands behind a new one.
    let mut changes = Vec::new();
    for (id, row) in objects(rows, account, Kind::SIEVE_MEMORY, Some(&entry.key), FORGOTTEN_AT_ONCE)? {
        let (by, until): (MessageId, UnixMillis) = codec::decode(&row.value)?;
        let until = if until == CLAIMED { by.millis().saturating_add(DUPLICATE_CLAIM_LIFETIME_MS) } else { until };
        if until <= now {
            changes.push(ObjectChange { id, action: ObjectAction::Destroy });
        }
    }
    changes.push(ObjectChange { id: entry.key.to_vec(), action });
    Ok(ObjectChanges { kind: Kind::SIEVE_MEMORY, if_in_state: None, changes })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mailbox::sample::Sample;
    use model::mailbox::{MailboxCommand, Rules};

    #[test]
    fn a_claim_is_no_duplicate_and_a_renewal_keeps_the_first_message() {
        let mut sample = Sample::by(Rules::Format5);
        let (account, key) = (sample.account, [7; 32]);
        let [first, second] = [1, 2].map(|number| MessageId::new(5, [number; 10]));
        let Ok(Claim::Free(changes)) = claim(sample.rows(), account, key, (first, 5)) else { panic!("not free") };
        sample.apply(MailboxCommand::Objects { account, changes });
        assert!(matches!(claim(sample.rows(), account, key, (second, 5)), Ok(Claim::Busy)));
        assert!(!is_known(sample.rows(), account, &key, (second, 5)).unwrap());
        // An entry with a lower key leaves the claim in place.
        let other = Entry { key: [1; 32], until: 10 };
        assert_eq!(remember(sample.rows(), account, &other, (second, 5)).unwrap().changes.len(), 1);
        for (message, until) in [(first, 10), (second, 20)] {
            let changes = remember(sample.rows(), account, &Entry { key, until }, (message, 6)).unwrap();
            sample.apply(MailboxCommand::Objects { account, changes });
        }
        assert!(matches!(claim(sample.rows(), account, key, (first, 15)), Ok(Claim::Own)));
        assert!(matches!(claim(sample.rows(), account, key, (second, 15)), Ok(Claim::Known)));
        assert!(matches!(claim(sample.rows(), account, key, (second, 20)), Ok(Claim::Free(_))));
    }
}
