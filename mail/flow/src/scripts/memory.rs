//! What scripts remember of earlier mail: messages they have seen (RFC 7352) and senders they have answered (RFC 5230 section 4.2).
//! Every entry names the message that made it, so that a delivery that is tried again finds its own.
//! While the clock is in doubt, so are the entries whose age depends on it (I19).

use crate::limits::DUPLICATE_CLAIM_LIFETIME_MS;
use cluster::Clock;
use mail_core::time::is_far_ahead;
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
    /// Another message was delivered, and that counts or is doubtful.
    Known,
}

/// Whether an entry counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Recall {
    Unknown,
    Known,
    /// That depends on whether the node's clock is right.
    Doubtful,
}

/// A message that asks, and when.
#[derive(Clone, Copy)]
pub struct Query {
    message: MessageId,
    now: UnixMillis,
    rival: UnixMillis,
    jumped_at: Option<UnixMillis>,
}

impl Query {
    /// `message` asks now.
    pub fn new(message: MessageId, clock: &dyn Clock) -> Query {
        let (now, rival) = clock.now_and_rival();
        Query { message, now, rival, jumped_at: clock.jumped_at() }
    }

    /// Takes `now` to be right.
    pub fn at(message: MessageId, now: UnixMillis) -> Query {
        Query { message, now, rival: now, jumped_at: None }
    }

    /// The node's time.
    pub fn now(&self) -> UnixMillis {
        self.now
    }

    /// An entry has the same age by both times, unless what sets them apart has happened since it was made.
    fn judge(&self, (by, until): (MessageId, UnixMillis), lifetime_ms: u64) -> Recall {
        let (Query { now, rival, jumped_at, .. }, made_at) = (*self, by.millis());
        // An end further away than this period may be that of a clock far ahead. The message then gives the end.
        let ends = [until, until.min(made_at.saturating_add(lifetime_ms))];
        let holds_at = |time: UnixMillis| {
            ends.into_iter().any(|end| end > time && !is_far_ahead(end, time.saturating_add(lifetime_ms)))
        };
        match (holds_at(now), holds_at(rival)) {
            (true, false) if now < rival && jumped_at.is_some_and(|jump| made_at < jump) => Recall::Doubtful,
            (true, _) => Recall::Known,
            (false, true) if made_at.abs_diff(rival) <= made_at.abs_diff(now) => Recall::Doubtful,
            (false, _) => Recall::Unknown,
        }
    }
}

/// Something to remember.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// By what it is known.
    pub key: [u8; 32],
    /// For how long.
    pub lifetime_ms: u64,
}

impl Entry {
    /// As a script asks for it.
    pub fn new(key: [u8; 32], seconds: u64) -> Entry {
        Entry { key, lifetime_ms: seconds.saturating_mul(1000) }
    }
}

/// Whether another message than this one is remembered by the key.
///
/// # Errors
/// When a row cannot be read.
pub fn recall(rows: &dyn Read, account: AccountId, entry: &Entry, query: Query) -> Result<Recall, ReadError> {
    let of_another = stored(rows, account, &entry.key)?.filter(|(by, _)| *by != query.message);
    Ok(of_another.map_or(Recall::Unknown, |found| query.judge(found, entry.lifetime_ms)))
}

fn stored(rows: &dyn Read, account: AccountId, key: &[u8; 32]) -> Result<Option<(MessageId, UnixMillis)>, ReadError> {
    let row = object::object(rows, account, Kind::SIEVE_MEMORY, key)?;
    row.map(|row| codec::decode(&row.value)).transpose()
}

/// Prepares a claim, which [`remember`] ends.
///
/// # Errors
/// When a row cannot be read.
pub fn claim(rows: &dyn Read, account: AccountId, entry: &Entry, query: Query) -> Result<Claim, ReadError> {
    Ok(match stored(rows, account, &entry.key)? {
        Some((_, CLAIMED)) => Claim::Busy,
        Some((by, until)) if by == query.message && until > query.now.min(query.rival) => Claim::Own,
        Some(found) if query.judge(found, entry.lifetime_ms) != Recall::Unknown => Claim::Known,
        _ => Claim::Free(write(rows, account, (entry, CLAIMED), query)?),
    })
}

/// The changes that remember or renew an entry; some whose time is over go.
///
/// # Errors
/// When a row cannot be read.
pub fn remember(rows: &dyn Read, account: AccountId, entry: &Entry, query: Query) -> Result<ObjectChanges, ReadError> {
    // A message from before the doubt gets an entry that the other nodes accept too.
    let from = query.now.min(query.rival.max(query.message.millis()));
    write(rows, account, (entry, from.saturating_add(entry.lifetime_ms)), query)
}

fn write(
    rows: &dyn Read,
    account: AccountId,
    (&Entry { key, lifetime_ms }, until): (&Entry, UnixMillis),
    query: Query,
) -> Result<ObjectChanges, ReadError> {
    let before = object::object(rows, account, Kind::SIEVE_MEMORY, &key)?;
    let known = before.as_ref().map(|row| codec::decode::<(MessageId, UnixMillis)>(&row.value)).transpose()?;
    // A duplicate that renews the entry is still a duplicate when it is retried.
    let first = known
        .filter(|known| query.judge(*known, lifetime_ms) == Recall::Known)
        .map_or(query.message, |(first, _)| first);
    let value = codec::encode(&(first, until)).into();
    let action = match before {
        Some(row) => ObjectAction::Update { value, unchanged_since: Some(row.changed) },
        None => ObjectAction::Create(value),
    };
    // Keys are hashes: in the end every old entry stands behind a new one.
    let mut changes = Vec::new();
    for (id, row) in objects(rows, account, Kind::SIEVE_MEMORY, Some(&key), FORGOTTEN_AT_ONCE)? {
        let (by, until): (MessageId, UnixMillis) = codec::decode(&row.value)?;
        let until = if until == CLAIMED { by.millis().saturating_add(DUPLICATE_CLAIM_LIFETIME_MS) } else { until };
        if until <= query.now.min(query.rival) {
            changes.push(ObjectChange { id, action: ObjectAction::Destroy });
        }
    }
    changes.push(ObjectChange { id: key.to_vec(), action });
    Ok(ObjectChanges { kind: Kind::SIEVE_MEMORY, if_in_state: None, changes })
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::mailbox::{MailboxCommand, Rules};

    const DAY: u64 = 86_400_000;

    fn daily(key: [u8; 32]) -> Entry {
        Entry { key, lifetime_ms: DAY }
    }

    /// On day 900, unless it is day `rival`.
    fn doubted(message: MessageId, rival: u64) -> Query {
        Query { message, now: 900 * DAY, rival: rival * DAY, jumped_at: None }
    }

    fn remember_for_a_day(sample: &mut Sample, key: [u8; 32], query: Query) {
        let account = sample.account;
        let changes = remember(sample.rows(), account, &daily(key), query).unwrap();
        sample.apply(MailboxCommand::Objects { account, changes });
    }

    #[test]
    fn a_clock_in_doubt_ends_only_entries_that_are_over_by_both_times() {
        let mut sample = Sample::by(Rules::Format5);
        let (account, key) = (sample.account, [7; 32]);
        let [first, second] = [1, 2].map(|number| MessageId::new(DAY, [number; 10]));
        remember_for_a_day(&mut sample, key, Query::at(first, DAY));
        remember_for_a_day(&mut sample, [1; 32], doubted(second, 1));
        assert_eq!(recall(sample.rows(), account, &daily(key), doubted(second, 1)).unwrap(), Recall::Doubtful);
        assert!(matches!(claim(sample.rows(), account, &daily(key), doubted(second, 1)), Ok(Claim::Known)));
        assert!(matches!(claim(sample.rows(), account, &daily(key), doubted(first, 1)), Ok(Claim::Own)));
        assert!(matches!(claim(sample.rows(), account, &daily(key), doubted(second, 2)), Ok(Claim::Free(_))));
        remember_for_a_day(&mut sample, [1; 32], doubted(second, 2));
        assert_eq!(stored(sample.rows(), account, &key).unwrap(), None);
    }

    #[test]
    fn a_jump_that_is_ignored_puts_only_earlier_entries_in_doubt() {
        let [before, after, asking] = [100, 300, 400].map(|at| MessageId::new(at, [1; 10]));
        let query = Query { message: asking, now: 400, rival: DAY / 2, jumped_at: Some(200) };
        assert_eq!(query.judge((before, 500), DAY), Recall::Doubtful);
        assert_eq!(query.judge((before, 400), DAY), Recall::Unknown);
        assert_eq!(query.judge((before, DAY), DAY), Recall::Known);
        assert_eq!(query.judge((before, DAY), DAY / 24), Recall::Doubtful);
        assert_eq!(query.judge((after, 500), DAY), Recall::Known);
    }

    #[test]
    fn a_clock_that_was_ahead_makes_no_entry_last() {
        let mut sample = Sample::by(Rules::Format5);
        let [waited, next, ahead, its_copy] =
            [(1, 1), (1, 2), (900, 3), (900, 4)].map(|(day, number)| MessageId::new(day * DAY, [number; 10]));
        remember_for_a_day(&mut sample, [0; 32], Query::at(waited, 900 * DAY));
        let recalled_at = |now| recall(sample.rows(), sample.account, &daily([0; 32]), Query::at(next, now)).unwrap();
        assert_eq!([DAY, 2 * DAY].map(recalled_at), [Recall::Known, Recall::Unknown]);
        remember_for_a_day(&mut sample, [1; 32], doubted(waited, 1));
        remember_for_a_day(&mut sample, [2; 32], doubted(ahead, 1));
        let knows = |key: u8, (message, now)| {
            recall(sample.rows(), sample.account, &daily([key; 32]), Query::at(message, now)).unwrap() == Recall::Known
        };
        assert!(knows(1, (next, DAY)) && !knows(1, (next, 2 * DAY)));
        assert!(knows(2, (its_copy, 900 * DAY)) && !knows(2, (next, DAY)));
        let later = Query { now: 902 * DAY, ..doubted(its_copy, 1) };
        assert!(matches!(claim(sample.rows(), sample.account, &daily([2; 32]), later), Ok(Claim::Free(_))));
        // The next message replaces it.
        remember_for_a_day(&mut sample, [2; 32], Query::at(next, DAY));
        assert_eq!(stored(sample.rows(), sample.account, &[2; 32]).unwrap(), Some((next, 2 * DAY)));
    }

    #[test]
    fn a_claim_is_no_duplicate_and_a_renewal_keeps_the_first_message() {
        let mut sample = Sample::by(Rules::Format5);
        let (account, key) = (sample.account, [7; 32]);
        let [first, second] = [1, 2].map(|number| MessageId::new(5, [number; 10]));
        let Ok(Claim::Free(changes)) = claim(sample.rows(), account, &daily(key), Query::at(first, 5)) else {
            panic!("not free")
        };
        sample.apply(MailboxCommand::Objects { account, changes });
        assert!(matches!(claim(sample.rows(), account, &daily(key), Query::at(second, 5)), Ok(Claim::Busy)));
        assert_eq!(recall(sample.rows(), account, &daily(key), Query::at(second, 5)).unwrap(), Recall::Unknown);
        // An entry with a lower key leaves the claim in place.
        let other = Entry { key: [1; 32], lifetime_ms: 5 };
        assert_eq!(remember(sample.rows(), account, &other, Query::at(second, 5)).unwrap().changes.len(), 1);
        for (message, lifetime_ms) in [(first, 4), (second, 14)] {
            let changes = remember(sample.rows(), account, &Entry { key, lifetime_ms }, Query::at(message, 6)).unwrap();
            sample.apply(MailboxCommand::Objects { account, changes });
        }
        assert!(matches!(claim(sample.rows(), account, &daily(key), Query::at(first, 15)), Ok(Claim::Own)));
        assert!(matches!(claim(sample.rows(), account, &daily(key), Query::at(second, 15)), Ok(Claim::Known)));
        assert!(matches!(claim(sample.rows(), account, &daily(key), Query::at(second, 20)), Ok(Claim::Free(_))));
    }
}
