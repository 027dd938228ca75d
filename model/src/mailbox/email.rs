//! Emails: the same body in several places of an account is one Email (RFC 8621 section 4, RFC 8474 section 5.1).
//!
//! A message that is older than its account's index belongs to no Email until [`super::upgrade`] reaches it.

pub use crate::mailbox_ids::{EmailId, Location};

use super::owner::Owner;
use super::row::MessageRow;
use super::thread::{self, Counted, ThreadId, ThreadKey, Weight};
use crate::body::BodyHash;
use crate::codec;
use crate::flags::Flags;
use crate::ids::{AccountId, ModSeq};
use crate::key;
use crate::txn::{Read, ReadError, Txn};
use serde::{Deserialize, Serialize};

/// An Email's row. Its size does not depend on the number of places.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EmailRow {
    /// The bytes of the body's hash that are not in the id.
    hash_rest: [u8; 12],
    /// Bytes of the body.
    pub size: u64,
    /// INTERNALDATE of its first place in UTC seconds: `receivedAt`.
    pub received: i64,
    /// MODSEQ of its creation.
    pub created: ModSeq,
    /// The thread it joined; `None` when it started one. Never changes.
    pub joined: Option<ThreadId>,
    /// The thread that it started has or had more than one message, which rows `W` count.
    pub(super) is_shared: bool,
    /// Thread keys whose rows this Email owns: they are deleted with it.
    pub(crate) keys: Vec<ThreadKey>,
    /// One of its places.
    location: Option<Location>,
    /// How many places have a row of their own.
    others: u64,
}

impl EmailRow {
    fn new(message: &MessageRow, created: ModSeq) -> Self {
        let mut hash_rest = [0; 12];
        hash_rest.iter_mut().zip(&message.hash.0[20..]).for_each(|(to, from)| *to = *from);
        EmailRow {
            hash_rest,
            size: message.size,
            received: message.internal_date,
            created,
            joined: None,
            is_shared: false,
            keys: Vec::new(),
            location: None,
            others: 0,
        }
    }

    /// The whole hash of its body.
    pub fn hash(&self, id: EmailId) -> BodyHash {
        let mut hash = BodyHash([0; 32]);
        hash.0.iter_mut().zip(id.0.into_iter().chain(self.hash_rest)).for_each(|(to, from)| *to = from);
        hash
    }

    /// Its thread.
    pub fn thread(&self, id: EmailId) -> ThreadId {
        self.joined.unwrap_or(ThreadId { founder: id, since: self.created })
    }

    /// Whether its thread never had another message, so that no row `W` counts it.
    pub(super) fn is_alone(&self) -> bool {
        self.joined.is_none() && !self.is_shared
    }

    /// The place in the row; the only one of an Email that is alone.
    pub(super) fn location(&self) -> Option<Location> {
        self.location
    }

    /// How many places it has.
    pub fn places(&self) -> u64 {
        u64::from(self.location.is_some()) + self.others
    }

    /// Places with a row of their own.
    pub(super) fn has_others(&self) -> bool {
        self.others > 0
    }

    fn attach(&mut self, txn: &mut dyn Txn, (account, id): (AccountId, EmailId), at: Location) {
        if self.location.is_none() {
            self.location = Some(at);
        } else {
            txn.put(&key::location(account, id, at), &[]);
            self.others += 1;
        }
    }

    fn detach(&mut self, txn: &mut dyn Txn, (account, id): (AccountId, EmailId), at: Location) {
        if self.location == Some(at) {
            self.location = None;
        } else {
            txn.delete(&key::location(account, id, at));
            self.others = self.others.saturating_sub(1);
        }
    }
}

/// What a row `X` records of a message that left a folder.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Vanished {
    /// Its Email.
    pub email: EmailId,
    /// The Email's thread when this was its last place.
    pub destroyed: Option<ThreadId>,
}

/// An Email's row.
pub fn read(from: &dyn Read, account: AccountId, id: EmailId) -> Result<Option<EmailRow>, ReadError> {
    from.get(&key::email(account, id))?.map(|value| decode(&value)).transpose()
}

/// Reads the value of an Email's row.
pub(super) fn decode(value: &[u8]) -> Result<EmailRow, ReadError> {
    codec::decode(value)
}

pub(super) fn put(txn: &mut dyn Txn, account: AccountId, id: EmailId, email: &EmailRow) {
    txn.put(&key::email(account, id), &codec::encode(email));
}

/// The Email of a message when the message is indexed.
fn indexed(
    txn: &dyn Txn,
    account: AccountId,
    hash: &BodyHash,
    at: Location,
) -> Result<Option<(EmailId, EmailRow)>, ReadError> {
    let id = EmailId::of(hash);
    let Some(email) = read(txn, account, id)? else { return Ok(None) };
    let is_there =
        email.location == Some(at) || email.has_others() && txn.get(&key::location(account, id, at))?.is_some();
    Ok(is_there.then_some((id, email)))
}

/// A message is new in a folder: adds a place to its Email, or creates the Email and finds its thread.
pub fn enter(
    txn: &mut dyn Txn,
    owner: &mut Owner,
    message: &MessageRow,
    keys: &[ThreadKey],
    (at, flags): (Location, Flags),
) -> Result<Counted, ReadError> {
    let (account, id) = (owner.account, EmailId::of(&message.hash));
    let Some(modseq) = owner.modseq() else { return Ok(Counted::default()) };
    let mut email = match read(txn, account, id)? {
        Some(mut email) => {
            thread::share(txn, account, id, &mut email)?;
            if email.keys.is_empty() {
                // It was copied before the upgrade reached the message with the keys.
                thread::learn(txn, account, id, &mut email, keys)?;
            }
            email
        }
        None => {
            let mut email = EmailRow::new(message, modseq);
            thread::assign(txn, account, id, &mut email, keys)?;
            owner.index_mut().into_iter().for_each(|index| index.threads = modseq);
            email
        }
    };
    email.attach(txn, (account, id), at);
    put(txn, account, id, &email);
    thread::count(txn, account, (id, &email), at.folder, Weight::default(), Weight::of(flags))
}

/// A message leaves a folder: with its last place the Email is destroyed. `None` when it is not indexed.
pub fn leave(
    txn: &mut dyn Txn,
    owner: &mut Owner,
    hash: &BodyHash,
    (at, flags): (Location, Flags),
) -> Result<(Counted, Option<Vanished>), ReadError> {
    let account = owner.account;
    let Some((id, mut email)) = indexed(txn, account, hash, at)? else { return Ok((Counted::default(), None)) };
    email.detach(txn, (account, id), at);
    let counted = thread::count(txn, account, (id, &email), at.folder, Weight::of(flags), Weight::default())?;
    if email.location.is_some() || email.has_others() {
        put(txn, account, id, &email);
        return Ok((counted, Some(Vanished { email: id, destroyed: None })));
    }
    txn.delete(&key::email(account, id));
    thread::leave(txn, account, id, &email)?;
    if let Some(modseq) = owner.modseq() {
        owner.index_mut().into_iter().for_each(|index| index.threads = modseq);
    }
    Ok((counted, Some(Vanished { email: id, destroyed: Some(email.thread(id)) })))
}

/// A message moves: its Email changes a place and stays. The counts are those of the old folder and the new one.
pub fn relocate(
    txn: &mut dyn Txn,
    owner: &mut Owner,
    message: &MessageRow,
    (from, old_flags): (Location, Flags),
    (to, new_flags): (Location, Flags),
) -> Result<(Counted, Counted, Option<Vanished>), ReadError> {
    let account = owner.account;
    let Some((id, mut email)) = indexed(txn, account, &message.hash, from)? else {
        let entered = enter(txn, owner, message, &[], (to, new_flags))?;
        return Ok((Counted::default(), entered, None));
    };
    email.detach(txn, (account, id), from);
    email.attach(txn, (account, id), to);
    put(txn, account, id, &email);
    let left = thread::count(txn, account, (id, &email), from.folder, Weight::of(old_flags), Weight::default())?;
    let entered = thread::count(txn, account, (id, &email), to.folder, Weight::default(), Weight::of(new_flags))?;
    Ok((left, entered, Some(Vanished { email: id, destroyed: None })))
}

/// A message's flags change, and with them whether it counts as unread or at all.
pub fn reweigh(
    txn: &mut dyn Txn,
    account: AccountId,
    hash: &BodyHash,
    at: Location,
    (was, is): (Weight, Weight),
) -> Result<Counted, ReadError> {
    match indexed(txn, account, hash, at)? {
        Some((id, email)) => thread::count(txn, account, (id, &email), at.folder, was, is),
        None => Ok(Counted::default()),
    }
}
