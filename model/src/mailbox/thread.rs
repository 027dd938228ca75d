//! Threads (RFC 8621 section 3): messages that name the same message id and have the same base subject belong together.
//!
//! The proposer parses the header and sends keys; here they are only looked up (I3). An Email's thread never changes, so two
//! threads that a later message connects stay two.

pub use crate::mailbox_ids::{ThreadId, ThreadKey};

use super::email::{self, EmailId, EmailRow};
use super::row;
use crate::codec;
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId};
use crate::key;
use crate::limits::{THREAD_KEYS_PER_EMAIL_MAX, THREAD_KEYS_PER_MESSAGE_MAX};
use crate::txn::{Read, ReadError, Txn, scan_prefix};
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// The keys of one message, the closest relation first.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ThreadKeys(Vec<ThreadKey>);

impl ThreadKeys {
    /// From 64-bit hashes, each made by the same function of all releases. `subject` is that of the base subject (RFC 5256
    /// section 2.1) without white space, the others those of message ids without brackets: first that of Message-ID, then of
    /// In-Reply-To, then of References from the last to the first. Keys beyond a bound are dropped.
    pub fn new(subject: u64, message_ids: impl IntoIterator<Item = u64>) -> Self {
        let mut keys = Vec::new();
        for id in message_ids {
            let key = ThreadKey((id ^ subject.rotate_left(32)).to_be_bytes());
            if !keys.contains(&key) {
                keys.push(key);
            }
            if keys.len() == THREAD_KEYS_PER_MESSAGE_MAX {
                break;
            }
        }
        ThreadKeys(keys)
    }

    /// The keys.
    pub fn as_slice(&self) -> &[ThreadKey] {
        &self.0
    }
}

/// What a message adds to the counters of a folder, 0 or 1 each; for a thread in a folder, the sums.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Weight {
    /// Without `\Deleted`: JMAP shows no others (RFC 8621 section 4.1.1).
    pub listed: u64,
    /// Of those, without `\Seen` and `\Draft`.
    pub unread: u64,
}

impl Weight {
    /// Of a message with these flags.
    pub fn of(flags: Flags) -> Self {
        let is_listed = !flags.contains(Flags::DELETED);
        let is_unread = is_listed && !flags.intersects(Flags::SEEN | Flags::DRAFT);
        Weight { listed: u64::from(is_listed), unread: u64::from(is_unread) }
    }
}

/// How the counters of a folder change.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Counted {
    /// Unread messages.
    pub unread: i64,
    /// Threads.
    pub threads: i64,
    /// Threads with unread messages.
    pub unread_threads: i64,
}

/// A message of an Email in `folder` counted as `was` and now counts as `is`.
pub(super) fn count(
    txn: &mut dyn Txn,
    account: AccountId,
    (id, email): (EmailId, &EmailRow),
    folder: FolderId,
    was: Weight,
    is: Weight,
) -> Result<Counted, ReadError> {
    let difference = |before: u64, after: u64| after as i64 - before as i64;
    let unread = difference(was.unread, is.unread);
    if email.is_alone() {
        return Ok(Counted { unread, threads: difference(was.listed, is.listed), unread_threads: unread });
    }
    if was == is {
        return Ok(Counted::default());
    }
    let row = key::thread_in_folder(account, email.thread(id), folder);
    let before: Weight = txn.get(&row)?.map_or(Ok(Weight::default()), |value| codec::decode(&value))?;
    let after = Weight {
        listed: (before.listed + is.listed).saturating_sub(was.listed),
        unread: (before.unread + is.unread).saturating_sub(was.unread),
    };
    // A thread without a row has nothing to count here.
    if after == Weight::default() {
        txn.delete(&row)
    } else {
        txn.put(&row, &codec::encode(&after))
    }
    let some = |count: u64| u64::from(count > 0);
    Ok(Counted {
        unread,
        threads: difference(some(before.listed), some(after.listed)),
        unread_threads: difference(some(before.unread), some(after.unread)),
    })
}

/// The thread that this Email started gets a second message: from now on rows `W` count its messages per folder.
pub(super) fn share(txn: &mut dyn Txn, account: AccountId, id: EmailId, email: &mut EmailRow) -> Result<(), ReadError> {
    if !email.is_alone() {
        return Ok(());
    }
    email.is_shared = true;
    let Some(at) = email.location() else { return Ok(()) };
    let weight =
        row::state(txn, account, at.folder, at.uid)?.map_or(Weight::default(), |state| Weight::of(state.flags));
    if weight != Weight::default() {
        txn.put(&key::thread_in_folder(account, email.thread(id), at.folder), &codec::encode(&weight));
    }
    Ok(())
}

/// Adds a new Email to the thread of its first known key, or starts a thread.
pub(super) fn assign(
    txn: &mut dyn Txn,
    account: AccountId,
    id: EmailId,
    email: &mut EmailRow,
    keys: &[ThreadKey],
) -> Result<(), ReadError> {
    let mut unknown = Vec::new();
    for key in keys.iter().take(THREAD_KEYS_PER_MESSAGE_MAX) {
        match txn.get(&key::thread_key(account, *key))? {
            Some(value) if email.joined.is_none() => email.joined = Some(codec::decode(&value)?),
            Some(_) => {}
            None => unknown.push(*key),
        }
    }
    if let Some(thread) = email.joined {
        if let Some(mut founder) = founder(txn, account, thread)?.filter(EmailRow::is_alone) {
            share(txn, account, thread.founder, &mut founder)?;
            email::put(txn, account, thread.founder, &founder);
        }
        txn.put(&key::member(account, thread, id), &[]);
    }
    own(txn, account, id, email, unknown);
    Ok(())
}

/// Maps those of an Email's keys that have no thread yet to its thread.
pub(super) fn learn(
    txn: &mut dyn Txn,
    account: AccountId,
    id: EmailId,
    email: &mut EmailRow,
    keys: &[ThreadKey],
) -> Result<(), ReadError> {
    let mut unknown = Vec::new();
    for key in keys.iter().take(THREAD_KEYS_PER_MESSAGE_MAX) {
        if txn.get(&key::thread_key(account, *key))?.is_none() {
            unknown.push(*key);
        }
    }
    own(txn, account, id, email, unknown);
    Ok(())
}

fn own(txn: &mut dyn Txn, account: AccountId, id: EmailId, email: &mut EmailRow, keys: Vec<ThreadKey>) {
    let thread = codec::encode(&email.thread(id));
    for key in keys {
        if !email.keys.contains(&key) {
            txn.put(&key::thread_key(account, key), &thread);
            email.keys.push(key);
        }
    }
}

/// A destroyed Email leaves its thread. Another Email of the thread takes over its keys, since later messages may refer to the
/// same message ids. Without another Email the thread ends and the keys are deleted.
pub(super) fn leave(txn: &mut dyn Txn, account: AccountId, id: EmailId, email: &EmailRow) -> Result<(), ReadError> {
    let thread = email.thread(id);
    if email.joined.is_some() {
        txn.delete(&key::member(account, thread, id));
    }
    let mut keys = email.keys.iter();
    if !email.is_alone()
        && !email.keys.is_empty()
        && let Some(heir) = any_member(txn, account, thread)?
        && let Some(mut row) = email::read(txn, account, heir)?
    {
        let room = THREAD_KEYS_PER_EMAIL_MAX.saturating_sub(row.keys.len());
        row.keys.extend(keys.by_ref().take(room));
        email::put(txn, account, heir, &row);
    }
    keys.for_each(|key| txn.delete(&key::thread_key(account, *key)));
    Ok(())
}

/// The Email that started a thread, when it still exists.
fn founder(from: &dyn Read, account: AccountId, thread: ThreadId) -> Result<Option<EmailRow>, ReadError> {
    Ok(email::read(from, account, thread.founder)?.filter(|email| email.thread(thread.founder) == thread))
}

/// An Email of a thread; `None` when the thread has ended.
pub fn any_member(from: &dyn Read, account: AccountId, thread: ThreadId) -> Result<Option<EmailId>, ReadError> {
    Ok(members(from, account, thread, 1)?.first().copied())
}

/// The Emails of a thread in no order, `count` at most.
pub fn members(from: &dyn Read, account: AccountId, thread: ThreadId, count: usize) -> Result<Vec<EmailId>, ReadError> {
    let founder = founder(from, account, thread)?.filter(|email| email.joined.is_none());
    let mut members: Vec<EmailId> = founder.map(|_| thread.founder).into_iter().collect();
    if members.len() < count {
        scan_prefix(from, &key::members_of(account, thread), &mut |row, _| {
            members.extend(key::trailing_email(row));
            if members.len() < count { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
    }
    Ok(members)
}
