//! Finds the deliveries that stored a message of the loser, which lead to the winner's copy (I7).

use super::Comparison;
use crate::limits::UNTRACED_DELIVERIES_MAX;
use crate::mailbox::email::{EmailId, Vanished};
use crate::mailbox::retained::{Cause, Retained};
use crate::mailbox::row::MessageRow;
use crate::mailbox::salvage::Salvaged;
use crate::mailbox::{lookup, twin};
use crate::txn::scan_prefix;
use crate::{AccountId, FolderId, MessageId, OperationId, ReadError, Uid, codec, key};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

/// A folder's id and a UID, as in a delivery record.
type Place = (u64, Uid);

/// Where the loser stored each delivery of an account.
pub(super) type Records = Vec<(MessageId, Place)>;

/// What the deliveries of an account stored.
#[derive(Default)]
pub(super) struct Deliveries {
    /// By their first Email.
    of_email: BTreeMap<EmailId, Vec<MessageId>>,
    /// By the date of that Email, which their other Emails share.
    of_date: BTreeMap<i64, Vec<MessageId>>,
    /// Those whose record returns with their message or not at all: alone, it would stop a sound copy in a queue.
    bound: BTreeSet<MessageId>,
    /// Those whose place is gone, as with a removed account: a retained message has no UID.
    untraced: BTreeSet<MessageId>,
}

impl Deliveries {
    /// The record of `delivery`, unless a message carries it.
    pub(super) fn alone(&self, delivery: MessageId) -> Option<Salvaged> {
        if self.untraced.contains(&delivery) {
            return Some(Salvaged::Untraced(delivery));
        }
        (!self.bound.contains(&delivery)).then_some(Salvaged::Delivery(delivery))
    }

    /// Those that may have stored a message of this date which no record names.
    fn near(&self, date: i64) -> Vec<MessageId> {
        let mut near = Vec::from_iter(self.untraced.iter().copied());
        near.sort_by_key(|delivery| (delivery.millis() / 1000).abs_diff(date.unsigned_abs()));
        near.truncate(UNTRACED_DELIVERIES_MAX);
        near.extend(self.of_date.get(&date).into_iter().flatten().copied());
        near
    }
}

impl Comparison<'_> {
    /// Also the records that the winner has: each side may have given its copy the same UID.
    pub(super) fn records(&self) -> Result<BTreeMap<AccountId, Records>, ReadError> {
        let mut records = BTreeMap::<AccountId, Records>::new();
        scan_prefix(self.loser, b"R", &mut |key, value| {
            let message = key.get(1..).and_then(<[u8]>::first_chunk).copied().map(OperationId);
            if let Some((id, record)) = key::number_at(key, 17).zip(message.zip(codec::decode::<Place>(value).ok())) {
                records.entry(AccountId(id)).or_default().push(record);
            }
            ControlFlow::Continue(())
        })?;
        Ok(records)
    }

    /// A row that cannot be read must not prevent the repair of its replica.
    pub(super) fn deliveries(&self, account: AccountId, records: Records) -> Result<Deliveries, ReadError> {
        let mut deliveries = Deliveries::default();
        if records.is_empty() {
            return Ok(deliveries);
        }
        let (prefix, mut vanished) = (key::of_account(b'X', account), BTreeMap::<Place, EmailId>::new());
        scan_prefix(self.loser, &prefix, &mut |key, value| {
            let place = key::number_at(key, prefix.len()).zip(key::trailing_uid(key));
            vanished.extend(place.zip(codec::decode::<Vanished>(value).ok().map(|it| it.email)));
            ControlFlow::Continue(())
        })?;
        let (mut dates, mut removed) = (BTreeMap::<EmailId, i64>::new(), BTreeSet::<EmailId>::new());
        scan_prefix(self.loser, &key::of_account(b'u', account), &mut |_, value| {
            if let Ok(item) = codec::decode::<Retained>(value)
                && let Some(row) = item.message()
            {
                dates.insert(EmailId::of(&row.hash), row.internal_date);
                removed.extend((item.cause == Cause::AccountRemoved).then(|| EmailId::of(&row.hash)));
            }
            ControlFlow::Continue(())
        })?;
        // A discarded message has no UID.
        for (message, place) in records.into_iter().filter(|(_, place)| place.1 != 0) {
            let email = match self.loser.get(&key::message(account, FolderId(place.0), place.1))? {
                Some(value) => {
                    let Ok(row) = codec::decode::<MessageRow>(&value) else {
                        deliveries.bound.insert(message);
                        continue;
                    };
                    dates.insert(EmailId::of(&row.hash), row.internal_date);
                    Some(EmailId::of(&row.hash))
                }
                None => vanished.get(&place).copied(),
            };
            let Some(email) = email else {
                deliveries.untraced.insert(message);
                continue;
            };
            deliveries.of_email.entry(email).or_default().push(message);
            let received = || lookup::email(self.loser, account, email).ok().flatten().map(|it| it.received);
            if let Some(date) = dates.get(&email).copied().or_else(received) {
                deliveries.of_date.entry(date).or_default().push(message);
            }
            let key = key::email(account, email);
            if self.winner.get(&key)?.is_none() && (removed.contains(&email) || self.loser.get(&key)?.is_some()) {
                deliveries.bound.insert(message);
            }
        }
        Ok(deliveries)
    }

    /// The deliveries that are known to have stored the message, and those that are to be examined.
    pub(super) fn deliveries_of(
        &self,
        account: AccountId,
        deliveries: &Deliveries,
        row: &MessageRow,
    ) -> Result<(Vec<MessageId>, Vec<MessageId>), ReadError> {
        let email = EmailId::of(&row.hash);
        let known = deliveries.of_email.get(&email).cloned();
        let mut unexamined = Vec::new();
        for delivery in known.clone().unwrap_or_else(|| deliveries.near(row.internal_date)) {
            // The winner has deleted these very bytes, so an equal message is a copy that the salvage has returned.
            if twin::stored_by(self.winner, account, delivery)? != Some(email) {
                unexamined.push(delivery);
            }
        }
        Ok((known.unwrap_or_default(), unexamined))
    }
}
