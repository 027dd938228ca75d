//! Carries out the plans for the accounts of one shard. All copies of a message are one entry. What scripts send is
//! queued behind it, under ids that follow from the message, so that a retry stores and sends nothing twice (I7, I8).
//!
//! A shard takes a message for an account once. So while one recipient is deferred, no copy is stored for the other
//! recipients in that account, and the entry leaves the account out.
//!
//! A message that is only redirected or rejected gets its record once that is queued. Until then a retry can keep it.
//! The owner's copies of what its scripts have written are in the same entry, where a retry of any release finds them.

use super::filtering::unread;
use super::merge::{Wanted, merge};
use super::plan::{Plan, Redirects};
use super::record;
use super::room::Rooms;
use super::scheduling::keeper;
use super::sending::caused_by;
use super::{Delivery, unavailable};
use crate::imip::Scheduling;
use crate::limits::{DELIVERED_TO_COPIES_BYTES_MAX, FILED_INLINE_BYTES_MAX};
use crate::recipients::{JUNK, LocalTarget};
use crate::scripts::{Arrival, Copy, is_spam};
use faults::Fault;
use mail_core::accounts::Account;
use mail_core::ids;
use model::limits::FILED_COPIES_MAX;
use model::mailbox::name::INBOX;
use model::mailbox::{FiledCopy, FilingRecipient, LocalRecipient, MailboxCommand};
use model::reply::Delivered;
use model::{AccountId, BodyRef, Flags, GroupId, MessageId, OperationId, Reply as Applied};
use protocols::sieve::Piece;
use protocols::smtp::Reply;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;

/// A delivery in one shard.
pub(super) struct Filing<'a> {
    pub delivery: &'a Delivery,
    pub shard: GroupId,
    pub arrival: &'a Arrival,
}

/// A recipient's place among the targets, and its plan or why it is refused.
pub(super) type Planned<'a> = (usize, Result<Plan<'a>, Reply>);

/// What an entry stores for an account.
struct Stored<'a> {
    target: &'a LocalTarget,
    copies: Vec<(BodyRef, Copy)>,
    /// Copies of what scripts have written, each with a record of its own.
    apart: Vec<(MessageId, (BodyRef, Copy))>,
    /// Those without such a record, if the message is only passed on. They are stored last.
    last: Vec<(BodyRef, Copy)>,
    /// What `copies` are recorded under.
    record: MessageId,
    /// See [`Plan::intents`]. None if the message is kept.
    intents: Vec<MessageId>,
}

impl<'a> Filing<'a> {
    /// Answers for every target in order.
    pub async fn run(
        &self,
        operation: OperationId,
        targets: &'a [LocalTarget],
        scheduling: Option<Arc<Scheduling>>,
        rooms: &mut Rooms,
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let Filing { delivery, shard, arrival } = *self;
        let decisions = delivery.decide(shard, arrival, targets).await?;
        let mut accounts: BTreeMap<AccountId, Vec<Planned<'a>>> = BTreeMap::new();
        let mut redirects = Redirects::new();
        for (place, (target, decision)) in targets.iter().zip(decisions).enumerate() {
            let plan = delivery.plan((shard, arrival), target, decision, &mut redirects).await;
            accounts.entry(target.account).or_default().push((place, plan));
        }
        let mut stored: Vec<Stored<'a>> = Vec::new();
        for (account, plans) in &mut accounts {
            match self.prepare(*account, plans, rooms).await {
                Ok(prepared) => stored.extend(prepared),
                Err(reply) => refuse(plans, &reply, |_| true),
            }
        }
        // What is queued may have the same bytes, and its entry releases them.
        let last = stored.iter().flat_map(|it| &it.last).filter(|(body, _)| body.inline.is_none());
        let staged = Vec::from_iter(last.map(|(body, _)| body.hash));
        let _hold = (!staged.is_empty()).then(|| delivery.cluster.bodies().hold(&staged));
        if let Some(message) = &scheduling {
            let keepers = Vec::from_iter(accounts.values().filter_map(|plans| keeper(shard, plans)));
            delivery.schedule((shard, arrival.id), message, keepers).await?;
        }
        stored.sort_by_key(|it| (it.record != arrival.id, it.record));
        let (mut operation, mut outcomes) = (Some(operation), Vec::new());
        for alike in Vec::from_iter(stored.chunk_by(|one, other| one.record == other.record)) {
            let operation = operation.take().unwrap_or_else(|| ids::operation(delivery.clock.now()));
            outcomes.extend(self.store(operation, alike[0].record, alike).await?);
        }
        for (Stored { target, copies, apart, .. }, result) in stored.iter().zip(outcomes) {
            match (result, accounts.get_mut(&target.account)) {
                (Err(reply), Some(plans)) => refuse(plans, &reply, |_| true),
                _ if copies.is_empty() && apart.is_empty() => {}
                _ => rooms.note_stored(target.account),
            }
        }
        let plans = Vec::from_iter(accounts.values().flatten().filter_map(|(_, plan)| plan.as_ref().ok()));
        super::filed::trace((shard, arrival.id), plans.iter().map(|plan| (plan.target, &plan.sorted.copies[..])));
        for (account, plans) in &accounts {
            self.follow_up(*account, plans).await?;
        }
        let mut done = Vec::new();
        for Stored { target, last, record, .. } in &stored {
            let is_passed_on = *record == record::of_passing(arrival.id);
            let Some(plans) = accounts.get_mut(&target.account).filter(|_| is_passed_on) else { continue };
            if last.is_empty() {
                done.extend(plans.iter().all(|(_, plan)| plan.is_ok()).then_some(target.account));
            } else if plans.iter().any(|(_, plan)| plan.is_ok()) {
                match self.store_last(target, last).await {
                    Ok(()) => rooms.note_stored(target.account),
                    Err(reply) => refuse(plans, &reply, |_| true),
                }
            }
        }
        self.record_passed_on(done).await;
        let mut results = Vec::from_iter(accounts.into_values().flatten().map(|(place, plan)| (place, plan.map(drop))));
        results.sort_by_key(|(place, _)| *place);
        Ok(results.into_iter().map(|(_, result)| result).collect())
    }

    /// Checks the quota, makes folders and merges. `None` when the entry leaves the account out; `Err` defers it.
    async fn prepare(
        &self,
        account: AccountId,
        plans: &mut [Planned<'a>],
        rooms: &mut Rooms,
    ) -> Result<Option<Stored<'a>>, Reply> {
        if let Some(reply) = plans.iter().filter_map(|(_, plan)| plan.as_ref().err()).find(|it| !it.is_permanent()) {
            return Err(reply.clone());
        }
        if accepted(plans).any(Plan::stores) {
            let is_junk = accepted(plans).all(|Plan { target, sorted, .. }| {
                is_spam(target) || target.is_junk || sorted.copies.iter().all(|copy| copy.folder == JUNK)
            });
            if let Err(reply) = self.delivery.find_room(rooms, account, is_junk).await? {
                refuse(plans, &reply, Plan::stores);
            }
        }
        let (mut sent, mut own_copies) = (BTreeSet::new(), Vec::new());
        for (_, planned) in plans.iter_mut() {
            let Ok(plan) = planned else { continue };
            let mut copies = std::mem::take(&mut plan.sorted.copies);
            for copy in &mut copies {
                self.make_folder(plan, copy).await?;
            }
            plan.sorted.copies = copies;
            match self.prepare_mails(plan, &mut sent).await {
                Ok(copies) => own_copies.extend(copies),
                Err(reply) if reply.is_permanent() => *planned = Err(reply),
                Err(reply) => return Err(reply),
            }
        }
        let mut copies = self.merged(plans).await?;
        let is_passed_on = copies.is_empty() && accepted(plans).any(|plan| !plan.is_discarded);
        let (id, passing) = (self.arrival.id, record::of_passing(self.arrival.id));
        // Other rows may have `recorded_as` too. Only kept mail goes under it: nothing stops the copy that ends a loop.
        let mut record = match (is_passed_on, copies.is_empty()) {
            (true, _) => passing,
            (false, true) => id,
            (false, false) => self.arrival.record(),
        };
        if record != id && self.delivery.is_recorded(self.shard, id, account).await? {
            record = id;
        }
        let (mut apart, mut last) = (Vec::new(), Vec::new());
        for (own_record, copy) in own_copies {
            match own_record {
                Some(own_record) => apart.push((own_record, copy)),
                None if record == passing => last.push(copy),
                None => copies.push(copy),
            }
        }
        let intents = accepted(plans).filter(|_| record == passing).flat_map(|plan| plan.intents.iter().copied());
        let intents = Vec::from_iter(BTreeSet::from_iter(intents));
        let has_copies = !copies.is_empty() || !apart.is_empty() || !last.is_empty();
        let is_wanted = has_copies || plans.iter().all(|(_, plan)| plan.is_ok());
        let first = accepted(plans).next().filter(|_| is_wanted);
        Ok(first.map(|plan| Stored { target: plan.target, copies, apart, last, record, intents }))
    }

    /// Records a message that has been passed on, with the owner's copies. Those beyond the limit of an entry go first.
    async fn store_last(&self, target: &LocalTarget, copies: &[(BodyRef, Copy)]) -> Result<(), Reply> {
        let id = self.arrival.id;
        for (number, copies) in copies.chunks(FILED_COPIES_MAX).enumerate().rev() {
            let record = if number == 0 { id } else { caused_by(id, target.account, ("further own copies", number)) };
            self.store_alone(record, target, copies).await?;
        }
        Ok(())
    }

    /// Stores the message as addressed, unless some attempt has stored a copy in the account.
    pub(super) async fn keep(&self, target: &LocalTarget) -> Result<(), Reply> {
        let Filing { delivery, shard, arrival } = *self;
        let (id, account) = (arrival.id, target.account);
        let copies = [(arrival.at(target).body.clone(), Copy::as_addressed(target))];
        if delivery.has_stored(shard, arrival.record(), account).await? {
            return Ok(());
        }
        self.store_alone(id, target, &copies).await?;
        // A node of format 18 records the message before it sends, even without a copy.
        if !delivery.has_stored(shard, id, account).await? {
            self.store_alone(caused_by(id, account, "kept"), target, &copies).await?;
        }
        Ok(())
    }

    /// Stores copies for one account in an entry of their own.
    async fn store_alone(
        &self,
        record: MessageId,
        target: &LocalTarget,
        copies: &[(BodyRef, Copy)],
    ) -> Result<(), Reply> {
        let command = self.command(record, &[(target.account, copies)]).await?;
        let entry = (self.shard, ids::operation(self.delivery.clock.now()));
        match self.delivery.propose_delivery(entry, command, &[target]).await? {
            Applied::Delivered(outcome) if !outcome.contains(&Delivered::Full) => Ok(()),
            _ => Err(unavailable()),
        }
    }

    /// Records the message for accounts whose redirects and rejections are queued. A failure loses nothing.
    async fn record_passed_on(&self, accounts: Vec<AccountId>) {
        if accounts.is_empty() {
            return;
        }
        let recipients = accounts.into_iter().map(|account| FilingRecipient { account, copies: Vec::new() }).collect();
        let command = MailboxCommand::File { message: self.arrival.id, bodies: Vec::new(), recipients };
        if let Err(reply) = self.delivery.change_in(self.shard, command).await {
            tracing::warn!(id = %self.arrival.id, %reply, "failed to record a redirected or rejected message");
        }
    }

    /// A folder that a copy needs and that cannot be made is the inbox.
    pub(super) async fn make_folder(&self, plan: &mut Plan<'_>, copy: &mut Copy) -> Result<(), Reply> {
        let Some(origin) = copy.create else { return Ok(()) };
        let account = Account { id: plan.target.account, shard: self.shard, address: plan.target.address.clone() };
        let folder = &copy.folder;
        if let Some(reason) = self.delivery.create_folder(&account, folder, copy.role).await? {
            let text = format!("folder {folder:?} cannot be created: {reason}; the message was stored in the inbox");
            plan.fail(&origin.error(text), (self.arrival.id, self.delivery.clock.now()));
            copy.is_missing = true;
        }
        Ok(())
    }

    async fn merged(&self, plans: &[Planned<'a>]) -> Result<Vec<(BodyRef, Copy)>, Reply> {
        let (mut wanted, mut copies) = (Vec::new(), Vec::new());
        for Plan { target, sorted, .. } in accepted(plans) {
            let caught = match self.delivery.filters.as_ref().filter(|_| plans.len() > 1) {
                Some(filters) => filters.policy(self.delivery.clock.now()).caught(&target.recipient)?,
                None => None,
            };
            let body_bytes = self.arrival.at(target).body.size;
            wanted.push(Wanted { target, caught, body_bytes, copies: &sorted.copies });
        }
        let (mut first, mut further_bytes) = (None::<(&LocalTarget, BodyRef)>, 0);
        for (target, copy) in merge(wanted) {
            let arrival = self.arrival.at(target);
            let Some(edited) = &copy.edited else {
                copies.push((arrival.body.clone(), copy));
                continue;
            };
            // The sender chooses how many recipients there are, and a script may edit the copy of each differently.
            let of_other = first.as_ref().filter(|(first, _)| *first != target).map(|(_, body)| body.clone());
            further_bytes += of_other.as_ref().map_or(0, |_| arrival.body.size);
            let body = match of_other.filter(|_| further_bytes > DELIVERED_TO_COPIES_BYTES_MAX) {
                // Without new text only edits of the header are lost; the first copy may have had its text replaced.
                Some(_) if edited.body.iter().all(|piece| matches!(piece, Piece::Original(_))) => arrival.body.clone(),
                Some(body) => body,
                None => self.delivery.edited(&arrival, edited).await.map_err(|error| unread(&error))?,
            };
            first.get_or_insert_with(|| (target, body.clone()));
            copies.push((body, copy));
        }
        // Beyond that limit recipients share a body. Apply drops such repeats only within an entry.
        let mut seen = HashSet::new();
        copies.retain(|(body, copy)| {
            seen.insert((body.hash, if copy.is_missing { INBOX.to_owned() } else { copy.folder.clone() }))
        });
        Ok(copies)
    }

    /// Answers for each account in order. Copies apart or beyond the limit of an entry go first, in their own entries.
    async fn store(
        &self,
        operation: OperationId,
        record: MessageId,
        stored: &[Stored<'_>],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let Filing { delivery, shard, arrival } = *self;
        for Stored { target, copies, apart, intents, .. } in stored {
            let mut entries = Vec::from_iter(apart.iter().map(|(id, copy)| (*id, std::slice::from_ref(copy))));
            entries.extend(intents.iter().map(|id| (*id, &copies[..0])));
            for (number, copies) in copies.chunks(FILED_COPIES_MAX).enumerate().skip(1) {
                entries.push((caused_by(record, target.account, ("further copies", number)), copies));
            }
            for (message, copies) in entries {
                self.store_alone(message, target, copies).await?;
            }
        }
        let first = stored.iter().map(|it| (it.target.account, &it.copies[..it.copies.len().min(FILED_COPIES_MAX)]));
        let first = Vec::from_iter(first);
        let command = self.command(record, &first).await?;
        let targets = Vec::from_iter(stored.iter().map(|it| it.target));
        let reply = delivery.propose_delivery((shard, operation), command, &targets).await?;
        delivery.results(arrival.id, reply, &targets)
    }

    async fn command(
        &self,
        message: MessageId,
        accounts: &[(AccountId, &[(BodyRef, Copy)])],
    ) -> Result<MailboxCommand, Reply> {
        let (mut bodies, mut recipients) = (Vec::new(), Vec::new());
        for (account, stored) in accounts {
            let mut copies = Vec::new();
            for (body, Copy { folder, is_missing, flags, keywords, .. }) in *stored {
                let is_inbox = *is_missing || folder == INBOX || faults::planted(Fault::FiledInInbox);
                let folder = (!is_inbox).then(|| folder.clone());
                let body = self.add_body(&mut bodies, body).await?;
                copies.push(FiledCopy { body, folder, flags: *flags, keywords: keywords.clone() });
            }
            recipients.push(FilingRecipient { account: *account, copies });
        }
        // Every format has this simpler command.
        let plain = recipients.iter().map(|FilingRecipient { account, copies }| match &copies[..] {
            [FiledCopy { folder, flags, keywords, .. }] if *flags == Flags::NONE && keywords.is_empty() => {
                Some(LocalRecipient { account: *account, folder: folder.clone() })
            }
            _ => None,
        });
        Ok(match (&bodies[..], plain.collect()) {
            ([body], Some(recipients)) => MailboxCommand::Deliver { message, body: body.clone(), recipients },
            _ => MailboxCommand::File { message, bodies, recipients },
        })
    }

    /// Adds a body to those of an entry, once, and returns its index there.
    async fn add_body(&self, bodies: &mut Vec<BodyRef>, body: &BodyRef) -> Result<u16, Reply> {
        let index = bodies.iter().position(|kept| kept.hash == body.hash).unwrap_or(bodies.len());
        if index == bodies.len() {
            let inline = bodies.iter().chain([body]).filter_map(|body| body.inline.as_ref());
            bodies.push(match inline.map(|bytes| bytes.len()).sum::<usize>() > FILED_INLINE_BYTES_MAX {
                true => self.delivery.as_file(body.clone()).await.map_err(|error| unread(&error))?,
                false => body.clone(),
            });
        }
        u16::try_from(index).map_err(|_| unavailable())
    }
}

pub(super) fn accepted<'p, 'a>(plans: &'p [Planned<'a>]) -> impl Iterator<Item = &'p Plan<'a>> {
    plans.iter().filter_map(|(_, plan)| plan.as_ref().ok())
}

fn refuse<'a>(plans: &mut [Planned<'a>], reply: &Reply, is_affected: impl Fn(&Plan<'a>) -> bool) {
    for (_, plan) in plans.iter_mut().filter(|(_, plan)| plan.as_ref().is_ok_and(&is_affected)) {
        *plan = Err(reply.clone());
    }
}
