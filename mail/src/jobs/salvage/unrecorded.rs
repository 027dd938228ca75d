//! Holds messages back for a pass while a delivery of their account is not recorded: the queue could add a copy (I7).
//!
//! A message waits only behind a record whose account is found in the same way, so whatever frees one frees the other.

use model::mailbox::salvage::Salvaged;
use model::salvage::Lost;
use model::{AccountId, GroupId};
use std::collections::BTreeSet;

/// All that decides which account gets an item: whether it is adopted, its id, and its shard and address if known.
type Addressee = (bool, AccountId, Option<(GroupId, String)>);

#[derive(Default)]
pub(super) struct Unrecorded(BTreeSet<Addressee>);

impl Unrecorded {
    /// Notes an item that was not put back.
    pub(super) fn note(&mut self, lost: &Lost, is_adopted: bool) {
        if let Some((addressee, Salvaged::Delivery(_))) = addressed(lost, is_adopted) {
            self.0.insert(addressee);
        }
    }

    pub(super) fn holds_back(&self, lost: &Lost, is_adopted: bool) -> bool {
        matches!(addressed(lost, is_adopted), Some((to, Salvaged::Message { .. })) if self.0.contains(&to))
    }
}

fn addressed(lost: &Lost, is_adopted: bool) -> Option<(Addressee, &Salvaged)> {
    match lost {
        Lost::Mailbox(owner, item) => Some(((is_adopted, owner.id, Some((owner.shard, owner.address.clone()))), item)),
        Lost::Reaped(id, item) => Some(((is_adopted, *id, None), item)),
        Lost::Entries | Lost::Account { .. } | Lost::Queued { .. } | Lost::Submission(..) => None,
        Lost::Placement(_) | Lost::Removal(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::mailbox::retained::Origin;
    use model::mailbox::{NewMessage, row};
    use model::salvage::Owner;
    use model::{BodyHash, BodyRef, Flags, OperationId};

    #[test]
    fn a_message_waits_only_behind_a_delivery_that_shares_its_fate() {
        let body = BodyRef { hash: BodyHash([0; 32]), size: 0, inline: None };
        let message = Salvaged::Message {
            origin: Origin { folder: row::NO_FOLDER, name: "INBOX".into(), special_use: None },
            message: NewMessage { body, flags: Flags::NONE, keywords: vec![], internal_date: None, internal_zone: 0 },
            earlier: 0,
        };
        let lost = |address: Option<&str>, item| match address {
            Some(to) => Lost::Mailbox(Owner { shard: GroupId(1), id: AccountId(1), address: to.into() }, item),
            None => Lost::Reaped(AccountId(1), item),
        };
        let cases = [(Some("a@x"), false), (Some("a@x"), true), (Some("b@x"), false), (None, false), (None, true)];
        for failed in cases {
            let mut unrecorded = Unrecorded::default();
            unrecorded.note(&lost(failed.0, Salvaged::Delivery(OperationId([1; 16]))), failed.1);
            for case in cases {
                assert_eq!(unrecorded.holds_back(&lost(case.0, message.clone()), case.1), case == failed);
            }
        }
    }
}
