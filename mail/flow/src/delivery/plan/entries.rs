//! Turns the plans for the accounts of one shard into log entries. Pure.
//!
//! A shard stores an entry for an account once for each record id, and a retry proposes all entries again (I7, I8). So
//! the record that says "this message is done" must be written last. For example, Ann's script only redirects a
//! message:
//!
//! 1. an entry without copies records the intent to redirect;
//! 2. the main entry records the attempt under [`record::of_passing`];
//! 3. the redirect is queued;
//! 4. a [`Closing`] entry records the message under its own id.
//!
//! If the node fails before step 4, a retry can still keep the message. A message that is kept needs only the main
//! entry. Nodes of other releases recognise these ids, so neither the ids nor the order may change.

use super::record::{self, caused_by};
use super::{Planned, accepted};
use crate::recipients::LocalTarget;
use crate::scripts::{Arrival, Copy};
use faults::Fault;
use model::limits::FILED_COPIES_MAX;
use model::mailbox::name::INBOX;
use model::mailbox::{FiledCopy, FilingRecipient, LocalRecipient, MailboxCommand};
use model::{BodyRef, Flags, MessageId};
use std::collections::BTreeSet;

/// A copy and its bytes.
pub type Filed = (BodyRef, Copy);

/// The owner's copy of what a script has written.
pub struct OwnCopy {
    /// Its own record, if the message that caused it has [`Arrival::recorded_as`].
    pub record: Option<MessageId>,
    pub copy: Filed,
}

/// All that one account stores because of a message.
pub struct Share<'a> {
    pub target: &'a LocalTarget,
    /// What `copies` are recorded under.
    record: MessageId,
    copies: Vec<Filed>,
    /// Own copies, each with its record.
    apart: Vec<(MessageId, Filed)>,
    /// Own copies without a record, if the message is only passed on. They are in the [`Closing`] entries.
    pub last: Vec<Filed>,
    /// See [`super::Plan::intents`]. None if the message is kept.
    intents: Vec<MessageId>,
}

/// One log entry.
pub struct Entry<'a> {
    record: MessageId,
    /// Each account once. Without copies it gets only the record.
    accounts: Vec<(&'a LocalTarget, &'a [Filed])>,
}

/// The entries for the accounts that share a record, in order.
pub struct Batch<'a> {
    /// Each for one account: own copies, intents, and the copies beyond [`FILED_COPIES_MAX`].
    pub before: Vec<Entry<'a>>,
    pub main: Entry<'a>,
}

/// What an account gets once its redirects and rejections are queued.
pub enum Closing<'a> {
    Nothing,
    /// The record of the message, in one entry for all such accounts.
    Record,
    /// These entries in order. The last has that record.
    Entries(Vec<Entry<'a>>),
}

/// The record for an account's merged `copies`, unless the account has one under the id of the message already.
pub fn record_for(arrival: &Arrival, plans: &[Planned<'_>], copies: &[Filed]) -> MessageId {
    if !copies.is_empty() {
        // Other rows may have `recorded_as` too. Only kept mail goes under it: nothing stops the copy that ends a loop.
        arrival.record()
    } else if accepted(plans).all(|plan| plan.is_discarded) {
        arrival.id
    } else {
        record::of_passing(arrival.id)
    }
}

/// Sorts `shares` into the order in which the main entries answer for them.
pub fn batches<'a>(message: MessageId, shares: &'a mut [Share<'_>]) -> Vec<Batch<'a>> {
    shares.sort_by_key(|share| (share.record != message, share.record));

    let mut batches = Vec::new();
    for alike in shares.chunk_by(|one, other| one.record == other.record) {
        let mut before = Vec::new();
        let mut main = Entry { record: alike[0].record, accounts: Vec::new() };
        for Share { target, record, copies, apart, intents, .. } in alike {
            before.extend(apart.iter().map(|(own, copy)| Entry::alone(*own, target, std::slice::from_ref(copy))));
            before.extend(intents.iter().map(|intent| Entry::alone(*intent, target, &[])));

            let mut parts = copies.chunks(FILED_COPIES_MAX);
            main.accounts.push((target, parts.next().unwrap_or_default()));
            for (number, part) in (1_usize..).zip(parts) {
                before.push(Entry::alone(caused_by(*record, target.account, ("further copies", number)), target, part));
            }
        }
        batches.push(Batch { before, main });
    }
    batches
}

impl<'a> Share<'a> {
    /// `None` when the entries leave the account out: a record without copies would stop the retry of a recipient
    /// that is refused now.
    pub fn new(
        message: MessageId,
        record: MessageId,
        plans: &[Planned<'a>],
        copies: Vec<Filed>,
        own_copies: Vec<OwnCopy>,
    ) -> Option<Share<'a>> {
        let target = accepted(plans).next()?.target;
        let mut share = Share { target, record, copies, apart: Vec::new(), last: Vec::new(), intents: Vec::new() };
        let is_passed_on = record == record::of_passing(message);

        for OwnCopy { record, copy } in own_copies {
            match record {
                Some(own) => share.apart.push((own, copy)),
                None if is_passed_on => share.last.push(copy),
                None => share.copies.push(copy),
            }
        }
        if is_passed_on {
            let intents = accepted(plans).flat_map(|plan| plan.intents.iter().copied());
            share.intents.extend(BTreeSet::from_iter(intents));
        }

        let is_wanted = share.stores() || !share.last.is_empty() || plans.iter().all(|(_, plan)| plan.is_ok());
        is_wanted.then_some(share)
    }

    /// Whether its [`Batch`] stores a copy.
    pub fn stores(&self) -> bool {
        !self.copies.is_empty() || !self.apart.is_empty()
    }

    /// `plans` are the account's, with the refusals that its [`Batch`] has brought.
    pub fn closing(&self, message: MessageId, plans: &[Planned<'_>]) -> Closing<'_> {
        if self.record != record::of_passing(message) || accepted(plans).next().is_none() {
            return Closing::Nothing;
        }
        if self.last.is_empty() {
            return if plans.iter().all(|(_, plan)| plan.is_ok()) { Closing::Record } else { Closing::Nothing };
        }

        let mut entries = Vec::new();
        for (number, part) in self.last.chunks(FILED_COPIES_MAX).enumerate().rev() {
            let record = match number {
                0 => message,
                _ => caused_by(message, self.target.account, ("further own copies", number)),
            };
            entries.push(Entry::alone(record, self.target, part));
        }
        Closing::Entries(entries)
    }
}

impl<'a> Entry<'a> {
    pub fn alone(record: MessageId, target: &'a LocalTarget, copies: &'a [Filed]) -> Entry<'a> {
        Entry { record, accounts: vec![(target, copies)] }
    }

    /// One for each account, in the order of the shard's reply.
    pub fn targets(&self) -> Vec<&'a LocalTarget> {
        self.accounts.iter().map(|(target, _)| *target).collect()
    }

    /// `None` if it has more bodies than a command can number.
    pub fn command(&self) -> Option<MailboxCommand> {
        let mut bodies = Vec::<BodyRef>::new();
        let mut recipients = Vec::new();
        for (target, filed) in &self.accounts {
            let mut copies = Vec::new();
            for (body, Copy { folder, is_missing, flags, keywords, .. }) in *filed {
                let index = bodies.iter().position(|kept| kept.hash == body.hash).unwrap_or(bodies.len());
                if index == bodies.len() {
                    bodies.push(body.clone());
                }

                let is_inbox = *is_missing || folder == INBOX || faults::planted(Fault::FiledInInbox);
                let folder = (!is_inbox).then(|| folder.clone());
                let body = u16::try_from(index).ok()?;
                copies.push(FiledCopy { body, folder, flags: *flags, keywords: keywords.clone() });
            }
            recipients.push(FilingRecipient { account: target.account, copies });
        }

        // Every format has this simpler command.
        let plain = recipients.iter().map(|FilingRecipient { account, copies }| match &copies[..] {
            [FiledCopy { folder, flags, keywords, .. }] if *flags == Flags::NONE && keywords.is_empty() => {
                Some(LocalRecipient { account: *account, folder: folder.clone() })
            }
            _ => None,
        });
        let message = self.record;
        Some(match (&bodies[..], plain.collect()) {
            ([body], Some(recipients)) => MailboxCommand::Deliver { message, body: body.clone(), recipients },
            _ => MailboxCommand::File { message, bodies, recipients },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delivery::plan::Plan;
    use crate::scripts::Decision;
    use model::{AccountId, BodyHash};
    use protocols_base::address::Address;

    fn id(number: u8) -> MessageId {
        MessageId::new(5, [number; 10])
    }

    fn target(account: u64) -> LocalTarget {
        LocalTarget::new(AccountId(account), String::new(), Address::parse("all@example.org").unwrap(), None)
    }

    fn copy(target: &LocalTarget) -> Filed {
        (BodyRef { hash: BodyHash([1; 32]), size: 1, inline: None }, Copy::as_addressed(target))
    }

    fn plans(target: &LocalTarget, intents: Vec<MessageId>) -> [Planned<'_>; 1] {
        [(0, Ok(Plan { intents, ..Plan::new(id(1), target, Decision::AsAddressed).unwrap() }))]
    }

    fn records(batches: &[Batch<'_>]) -> Vec<MessageId> {
        batches.iter().flat_map(|batch| batch.before.iter().chain([&batch.main])).map(|entry| entry.record).collect()
    }

    #[test]
    fn a_message_that_is_only_redirected_gets_its_own_record_last() {
        let ann = target(1);
        let plans = plans(&ann, vec![id(2)]);
        let passing = record::of_passing(id(1));
        let own_copy = OwnCopy { record: None, copy: copy(&ann) };
        let mut shares = [Share::new(id(1), passing, &plans, Vec::new(), vec![own_copy]).unwrap()];

        assert_eq!(records(&batches(id(1), &mut shares)), [id(2), passing]);
        let Closing::Entries(last) = shares[0].closing(id(1), &plans) else { panic!("the own copy is lost") };
        assert_eq!(Vec::from_iter(last.iter().map(|entry| entry.record)), [id(1)]);
    }

    #[test]
    fn the_record_of_the_message_has_the_first_main_entry_and_follows_further_copies() {
        let [ann, bob] = [1, 2].map(target);
        let share = |target, record, count| {
            Share::new(id(1), record, &plans(target, Vec::new()), vec![copy(target); count], Vec::new()).unwrap()
        };
        let mut shares = [share(&ann, id(0), 1), share(&bob, id(1), FILED_COPIES_MAX + 1)];

        let further = caused_by(id(1), bob.account, ("further copies", 1_usize));
        assert_eq!(records(&batches(id(1), &mut shares)), [further, id(1), id(0)]);
        assert_eq!(shares[0].target.account, bob.account);
    }
}
