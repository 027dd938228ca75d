//! Finds what this history may have stored for the delivery of a salvaged message (I7). Only the bytes can tell whether
//! one of these is that message: each history wrote its own verdict and Delivered-To.

use super::deliver::Record;
use super::email::{EmailId, Vanished};
use super::retained::Retained;
use super::{lookup, row};
use crate::txn::scan_prefix;
use crate::{AccountId, BodyHash, BodyRef, FolderId, MessageId, Read, ReadError, Uid, codec, key};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// Whether this history has stored a message for `delivery`. Such a record never changes.
pub fn is_stored(from: &dyn Read, account: AccountId, delivery: MessageId) -> Result<bool, ReadError> {
    Ok(stored(from, account, delivery)?.is_some())
}

/// The bodies that the account still has, and that `deliveries` may have stored in place of `salvaged`.
pub fn candidates(
    from: &dyn Read,
    account: AccountId,
    deliveries: &[MessageId],
    salvaged: &BodyHash,
) -> Result<Vec<BodyRef>, ReadError> {
    let (mut emails, mut firsts) = (BTreeSet::<EmailId>::new(), BTreeSet::<EmailId>::new());
    for delivery in deliveries {
        match stored(from, account, *delivery)? {
            Some(record) if record.emails.is_empty() => firsts.extend(email_at(from, account, record.place)?),
            Some(record) => emails.extend(record.emails),
            None => {}
        }
    }
    if !firsts.is_empty() {
        emails.extend(with_siblings(from, account, firsts, salvaged)?);
    }
    let mut bodies = Vec::new();
    for id in emails {
        let email = lookup::email(from, account, id)?;
        bodies.extend(email.map(|email| BodyRef { hash: email.hash, size: email.size, inline: None }));
    }
    Ok(bodies)
}

/// A record without Emails leads only to the first. The others have its date, wherever they were moved.
fn with_siblings(
    from: &dyn Read,
    account: AccountId,
    mut emails: BTreeSet<EmailId>,
    salvaged: &BodyHash,
) -> Result<BTreeSet<EmailId>, ReadError> {
    let mut dates = BTreeSet::<i64>::new();
    for id in &emails {
        dates.extend(lookup::email(from, account, *id)?.map(|email| email.received));
    }
    scan_prefix(from, &key::of_account(b'u', account), &mut |_, value| {
        let item = codec::decode::<Retained>(value).ok();
        let row = item.as_ref().and_then(Retained::message).filter(|row| emails.contains(&EmailId::of(&row.hash)));
        dates.extend(row.map(|row| row.internal_date));
        ControlFlow::Continue(())
    })?;
    scan_prefix(from, &key::of_account(b'M', account), &mut |_, value| {
        // The very same bytes may be a copy that has just returned.
        let row = codec::decode::<row::MessageRow>(value).ok().filter(|row| row.hash != *salvaged);
        emails.extend(row.filter(|row| dates.contains(&row.internal_date)).map(|row| EmailId::of(&row.hash)));
        ControlFlow::Continue(())
    })?;
    Ok(emails)
}

/// The Emails that `delivery` stored, which may have moved or gone since. Only the first if its record names none.
pub(crate) fn stored_by(from: &dyn Read, account: AccountId, delivery: MessageId) -> Result<Vec<EmailId>, ReadError> {
    match stored(from, account, delivery)? {
        Some(record) if record.emails.is_empty() => Ok(Vec::from_iter(email_at(from, account, record.place)?)),
        Some(record) => Ok(record.emails),
        None => Ok(Vec::new()),
    }
}

/// The record of `delivery`, unless its message was discarded or a salvage has carried it over.
fn stored(from: &dyn Read, account: AccountId, delivery: MessageId) -> Result<Option<Record>, ReadError> {
    Ok(Record::read(from, delivery, account)?.filter(|record| record.place.1 != 0))
}

/// The Email that has or had this place.
fn email_at(from: &dyn Read, account: AccountId, (folder, uid): (FolderId, Uid)) -> Result<Option<EmailId>, ReadError> {
    if let Some(message) = row::message(from, account, folder, uid)? {
        return Ok(Some(EmailId::of(&message.hash)));
    }
    let mut email = None;
    scan_prefix(from, &key::in_folder(b'X', account, folder), &mut |key, value| {
        if key::trailing_uid(key) != Some(uid) {
            return ControlFlow::Continue(());
        }
        email = codec::decode::<Vanished>(value).ok().map(|vanished| vanished.email);
        ControlFlow::Break(())
    })?;
    Ok(email)
}
