//! Finds what this history may have stored for the delivery of a salvaged message (I7). Only the bytes can tell whether
//! one of these is that message: each history wrote its own verdict and Delivered-To.

use super::email::{EmailId, Vanished};
use super::retained::Retained;
use super::{deliver, lookup, row};
use crate::txn::scan_prefix;
use crate::{AccountId, BodyHash, BodyRef, MessageId, Read, ReadError, codec, key};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// Whether this history has stored a message for `delivery`. Such a record never changes.
pub fn is_stored(from: &dyn Read, account: AccountId, delivery: MessageId) -> Result<bool, ReadError> {
    Ok(deliver::delivered_to(from, delivery, account)?.is_some_and(|(_, uid)| uid != 0))
}

/// The bodies that the account still has, and that `deliveries` may have stored in place of `salvaged`.
pub fn candidates(
    from: &dyn Read,
    account: AccountId,
    deliveries: &[MessageId],
    salvaged: &BodyHash,
) -> Result<Vec<BodyRef>, ReadError> {
    let (mut emails, mut dates) = (BTreeSet::<EmailId>::new(), BTreeSet::<i64>::new());
    for delivery in deliveries {
        emails.extend(stored_by(from, account, *delivery)?);
    }
    if emails.is_empty() {
        return Ok(Vec::new());
    }
    // A record names only the first Email. The others have its date, wherever they were moved.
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
    let mut bodies = Vec::new();
    for id in emails {
        let email = lookup::email(from, account, id)?;
        bodies.extend(email.map(|email| BodyRef { hash: email.hash, size: email.size, inline: None }));
    }
    Ok(bodies)
}

/// The first Email that `delivery` stored, which may have moved or gone since.
pub(crate) fn stored_by(
    from: &dyn Read,
    account: AccountId,
    delivery: MessageId,
) -> Result<Option<EmailId>, ReadError> {
    // The record of a discarded message, and one that a salvage has carried over, have no UID.
    let place = deliver::delivered_to(from, delivery, account)?.filter(|(_, uid)| *uid != 0);
    let Some((folder, uid)) = place else { return Ok(None) };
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
