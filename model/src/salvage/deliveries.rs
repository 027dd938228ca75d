//! Finds the deliveries that stored a message of the loser, which lead to the winner's copy (I7).

use super::Comparison;
use crate::mailbox::deliver::Record;
use crate::mailbox::email::{EmailId, Vanished};
use crate::mailbox::retained::{Cause, Retained};
use crate::mailbox::row::MessageRow;
use crate::mailbox::salvage::Salvaged;
use crate::mailbox::{deliver, lookup, row, twin};
use crate::txn::scan_prefix;
use crate::{AccountId, FolderId, MessageId, OperationId, ReadError, Uid, codec, key};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

/// As in a delivery record.
type Place = (FolderId, Uid);

/// The loser's record of each delivery to an account.
pub(super) type Records = Vec<(MessageId, Record)>;

/// What the deliveries of an account stored.
#[derive(Default)]
pub(super) struct Deliveries {
    /// By each Email that their record names, or else by the one at its place.
    of_email: BTreeMap<EmailId, Vec<MessageId>>,
    /// Those whose record names no Emails, by the date of the first, which the others share.
    of_date: BTreeMap<i64, Vec<MessageId>>,
    /// Those whose record returns with their message or not at all: alone, it would stop a sound copy in a queue.
    bound: BTreeSet<MessageId>,
    /// Those whose record names no Emails and whose place is gone, as with a removed account: a retained message has no
    /// UID. Each with the Emails that the winner stored for it.
    untraced: BTreeMap<MessageId, Vec<EmailId>>,
}

impl Deliveries {
    /// The record of `delivery`, unless a message carries it.
    pub(super) fn alone(&self, delivery: MessageId) -> Option<Salvaged> {
        if self.untraced.contains_key(&delivery) {
            return Some(Salvaged::Untraced(delivery));
        }
        (!self.bound.contains(&delivery)).then_some(Salvaged::Delivery(delivery))
    }
}

impl Comparison<'_> {
    /// Also the records that the winner has: each side may have given its copy the same UID.
    pub(super) fn records(&self) -> Result<BTreeMap<AccountId, Records>, ReadError> {
        let mut records = BTreeMap::<AccountId, Records>::new();
        scan_prefix(self.loser, b"R", &mut |key, value| {
            let message = key.get(1..).and_then(<[u8]>::first_chunk).copied().map(OperationId);
            if let Some((id, record)) = key::number_at(key, 17).zip(message.zip(Record::decode(value).ok())) {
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
            let place = key::number_at(key, prefix.len()).map(FolderId).zip(key::trailing_uid(key));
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
        for (message, Record { place, mut emails }) in records.into_iter().filter(|(_, record)| record.place.1 != 0) {
            if emails.is_empty() {
                let email = match self.loser.get(&key::message(account, place.0, place.1))? {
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
                    if !self.precedes_fork(account, message, place)? {
                        deliveries.untraced.insert(message, twin::stored_by(self.winner, account, message)?);
                    }
                    continue;
                };
                let received = || lookup::email(self.loser, account, email).ok().flatten().map(|it| it.received);
                if let Some(date) = dates.get(&email).copied().or_else(received) {
                    deliveries.of_date.entry(date).or_default().push(message);
                }
                emails.push(email);
            }
            for email in emails {
                deliveries.of_email.entry(email).or_default().push(message);
                let key = key::email(account, email);
                if self.winner.get(&key)?.is_none() && (removed.contains(&email) || self.loser.get(&key)?.is_some()) {
                    deliveries.bound.insert(message);
                }
            }
        }
        Ok(deliveries)
    }

    /// Whether both sides certainly applied the same entry for `delivery`, which then has no twins.
    fn precedes_fork(&self, account: AccountId, delivery: MessageId, place: Place) -> Result<bool, ReadError> {
        Ok(deliver::delivered_to(self.winner, delivery, account)? == Some(place)
            && row::message(self.winner, account, place.0, place.1)?
                .is_some_and(|row| Some(row.file_index) < self.fork))
    }

    /// The deliveries that are known to have stored the message, and those that are to be examined.
    pub(super) fn deliveries_of(
        &self,
        account: AccountId,
        deliveries: &Deliveries,
        row: &MessageRow,
    ) -> Result<(Vec<MessageId>, Vec<MessageId>), ReadError> {
        let email = EmailId::of(&row.hash);
        let known = deliveries.of_email.get(&email);
        let mut unexamined = Vec::new();
        // If the winner has deleted these very bytes, an equal message is a copy that the salvage has returned.
        for delivery in known.or(deliveries.of_date.get(&row.internal_date)).into_iter().flatten() {
            if !twin::stored_by(self.winner, account, *delivery)?.contains(&email) {
                unexamined.push(*delivery);
            }
        }
        if known.is_none() {
            let others = deliveries.untraced.iter().filter(|(_, stored)| !stored.contains(&email));
            unexamined.extend(others.map(|(delivery, _)| *delivery));
        }
        Ok((known.cloned().unwrap_or_default(), unexamined))
    }
}
