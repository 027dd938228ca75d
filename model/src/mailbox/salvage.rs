//! Puts back what only a replaced replica had (I19); [`crate::salvage`] finds it.

use super::email::EmailId;
use super::name::INBOX;
use super::owner::Owner;
use super::retained::{self, Origin, Retained, restore};
use super::sharing::{self, Acl};
use super::thread::ThreadKeys;
use super::{NewMessage, Place, append, deliver, lookup, resync, row, twin};
use crate::{
    AccountId, BodyRef, FolderId, MessageId, Outcome, Read, ReadError, Refusal, Reply, Touch, Txn, codec, key,
};
use serde::{Deserialize, Serialize};

/// A part of an account in a history that the majority does not have.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Salvaged {
    /// Clients may have seen its UIDs and states, so they must resynchronise (I6).
    Counters {
        /// The highest one that it assigned.
        uidvalidity: u32,
    },
    /// A message, which gets a new UID unless its folder has it already.
    Message {
        /// Its folder.
        origin: Origin,
        /// With its flags and date.
        message: NewMessage,
        /// The number of equal messages before it in that folder.
        earlier: u64,
        /// The deliveries that are known to have stored it. They are recorded with it (I7).
        deliveries: Vec<MessageId>,
        /// Deliveries that may have stored it. It is refused if this history has stored one: the proposer removes that
        /// from here once it has compared the messages ([`twin`]).
        unexamined: Vec<MessageId>,
    },
    /// A delivery that a queue must not repeat (I7).
    Delivery(MessageId),
    /// A message that stays [`retained`] under its id.
    Deleted(MessageId, Box<Retained>, BodyRef),
    /// Retained items that went with the account, whose removal is undone.
    Removed(Vec<(MessageId, ThreadKeys)>),
    /// As `Delivery`, for a record without Emails whose place is gone: any message of the account may be its own. It
    /// waits while one of them is damaged.
    Untraced(MessageId),
}

impl Salvaged {
    /// The body, if it is a message.
    pub fn body(&self) -> Option<&BodyRef> {
        match self {
            Salvaged::Message { message, .. } => Some(&message.body),
            Salvaged::Deleted(_, _, body) => Some(body),
            Salvaged::Counters { .. } | Salvaged::Delivery(_) | Salvaged::Removed(_) | Salvaged::Untraced(_) => None,
        }
    }
}

pub(super) fn apply(
    txn: &mut dyn Txn,
    place: Place,
    account: AccountId,
    item: &Salvaged,
    keys: &[ThreadKeys],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    if Owner::open(txn, account)?.is_none() {
        return Ok(Reply::Refused(Refusal::NoAccount));
    }
    match item {
        Salvaged::Counters { uidvalidity } => resync::resync_live(txn, place.now, account, *uidvalidity, outcome)?,
        Salvaged::Delivery(message) | Salvaged::Untraced(message) => record(txn, *message, account)?,
        Salvaged::Deleted(id, item, _) => {
            retained::put(txn, account, *id, item);
            outcome.touched.push(Touch::Queue(*id));
        }
        Salvaged::Removed(items) => return restore::restore(txn, place, (account, account), false, items, outcome),
        Salvaged::Message { origin, message, earlier, deliveries, unexamined } => {
            // A queue may have delivered it since the proposer looked.
            for delivery in unexamined {
                if twin::is_stored(txn, account, *delivery)? {
                    return Ok(Reply::Refused(Refusal::Exists));
                }
            }
            let origin = unshared(txn, account, origin)?;
            let folder = restore::folder_for(txn, place, account, &origin, outcome)?;
            let Some(folder) = folder.or(unshared_inbox(txn, account)?) else {
                return Ok(Reply::Refused(Refusal::NoFolder));
            };
            let email = lookup::email(txn, account, EmailId::of(&message.body.hash))?;
            let copies = email.iter().flat_map(|email| &email.locations).filter(|at| at.folder == folder);
            let reply = if copies.count() as u64 <= *earlier {
                let messages = std::slice::from_ref(message);
                append::append(txn, place, (account, folder), (messages, None), keys, outcome)?
            } else {
                Reply::Done
            };
            for delivery in deliveries.iter().filter(|_| !matches!(reply, Reply::Refused(_))) {
                record(txn, *delivery, account)?;
            }
            return Ok(reply);
        }
    }
    Ok(Reply::Done)
}

/// Without a place, so that further copies of a returned message do not take it for their twin.
fn record(txn: &mut dyn Txn, delivery: MessageId, account: AccountId) -> Result<(), ReadError> {
    if !deliver::has_delivered(txn, delivery, account)? {
        txn.put(&key::delivered(delivery, account), &codec::encode(&(row::NO_FOLDER.0, 0_u32)));
    }
    Ok(())
}

/// Another folder that has the name now may be shared, and its readers must not get the message.
fn unshared(from: &dyn Read, account: AccountId, origin: &Origin) -> Result<Origin, ReadError> {
    let mut origin = origin.clone();
    let is_garbage = from.get(&key::garbage(account, origin.folder))?.is_some();
    if origin.name == INBOX || (!is_garbage && row::folder(from, account, origin.folder)?.is_some()) {
        return Ok(origin);
    }
    while let Some(folder) = row::folder_id(from, account, &origin.name)?
        && sharing::acl(from, account, folder)? != Acl::default()
    {
        origin.name.push_str(" (salvaged)");
    }
    Ok(origin)
}

fn unshared_inbox(from: &dyn Read, account: AccountId) -> Result<Option<FolderId>, ReadError> {
    let Some(inbox) = row::folder_id(from, account, INBOX)? else { return Ok(None) };
    Ok((sharing::acl(from, account, inbox)? == Acl::default()).then_some(inbox))
}
