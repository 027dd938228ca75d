//! Delivery into mailboxes of this cluster, the same for the direct path and the queue: one entry per shard, each account
//! at most once per message id (I7). For each recipient in an account it finds the folder, runs the scripts and checks
//! the quota; then equal copies are merged (I21).

use super::filing::Filing;
use super::filtering::unread;
use super::retries::note_stored;
use super::room::Rooms;
use super::{Delivery, filed, unavailable};
use crate::limits::ACCEPT_PATIENCE;
use crate::recipients::LocalTarget;
use crate::scripts::{Arrival, Copy};
use cluster::runtime::blocking;
use cluster::{BodyHold, ProposeError, ReadView};
use futures::FutureExt as _;
use mail_core::accounts::{Account, propose_for};
use mail_core::ids;
use mail_core::replication::propose::propose_until;
use mail_core::replication::reading::read_until;
use mail_core::replication::rules::by_latest_rules;
use model::mailbox::deliver::{delivered_to, has_delivered};
use model::mailbox::{LocalRecipient, MailboxCommand};
use model::reply::Delivered;
use model::{AccountId, GroupId, MessageId, OperationId, Refusal, Reply as Applied};
use protocols::smtp::{EnhancedCode, Reply};
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

impl Delivery {
    /// Delivers a queued message; answers for every target in order. Again is no error: nothing is delivered twice.
    pub async fn deliver_queued(&self, arrival: &Arrival, targets: &[LocalTarget]) -> Vec<Result<(), Reply>> {
        let mut targets = targets.to_vec();
        let waiting = self.prepare_copies(arrival, &mut targets).await;
        let _hold = self.hold_bodies(arrival, &targets);
        let mut results = vec![Err(unavailable()); targets.len()];
        let mut by_shard: BTreeMap<GroupId, Vec<usize>> = BTreeMap::new();
        // Once for each account, so that its recipients stay together.
        let mut shards = BTreeMap::new();
        for (place, target) in targets.iter().enumerate().filter(|(_, target)| !waiting.contains(&target.account)) {
            let shard = match shards.entry(target.account) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(new) => new.insert(self.shard_of(target).await),
            };
            match shard.clone() {
                Ok(shard) => by_shard.entry(shard).or_default().push(place),
                Err(reply) => set(&mut results, place, Err(reply)),
            }
        }
        for (shard, places) in by_shard {
            let there: Vec<_> = places.iter().filter_map(|place| targets.get(*place).cloned()).collect();
            let operation = ids::operation(self.clock.now());
            match self.deliver_in(shard, operation, arrival, &there).await {
                Ok(outcome) => places.into_iter().zip(outcome).for_each(|(at, one)| set(&mut results, at, one)),
                Err(reply) => places.into_iter().for_each(|at| set(&mut results, at, Err(reply.clone()))),
            }
        }
        results
    }

    /// Keeps a message's staged bodies for scripts and later entries: a rejected entry releases them.
    pub(super) fn hold_bodies(&self, arrival: &Arrival, targets: &[LocalTarget]) -> Option<BodyHold> {
        let bodies = targets.iter().filter_map(|target| target.body.as_ref()).chain([&arrival.body]);
        let staged: Vec<_> = bodies.filter(|body| body.inline.is_none()).map(|body| body.hash).collect();
        (!staged.is_empty()).then(|| self.cluster.bodies().hold(&staged))
    }

    /// The shard of a mailbox.
    pub(super) async fn shard_of(&self, target: &LocalTarget) -> Result<GroupId, Reply> {
        let shard = match &self.placements {
            Some(directory) => directory.account_by_id(target.account).map(|row| row.map(|row| row.shard)).ok(),
            None => self.cluster.placement(target.account).await.ok(),
        };
        shard.ok_or_else(unavailable)?.ok_or_else(gone)
    }

    /// Delivers to mailboxes of one shard; answers for every target in order. All recipients in an account must come
    /// in one call, but for those that an earlier call has answered.
    ///
    /// # Errors
    /// The reply for all, when nothing is certain.
    pub async fn deliver_in(
        &self,
        shard: GroupId,
        mut operation: OperationId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let _hold = self.hold_bodies(arrival, targets);
        let targets = &*self.reconsider(shard, arrival, targets).await?;
        let _revised_hold = self.hold_bodies(arrival, targets);
        let targets = &*self.with_masks(shard, targets).await?;
        let targets = &*self.with_folders(shard, arrival.submitter, targets).await?;
        let (mut rooms, mut results) = (self.rooms(shard, arrival, targets).await?, None);
        // Calendars change before the entry, so the scripts must have decided by then.
        let scheduling = self.find_scheduling(arrival).await;
        if scheduling.is_none() && is_one_copy_each(targets) && rooms.suffice() && self.expects_no_scripts(targets)? {
            results = self.deliver_unfiltered((shard, operation), arrival, targets, &mut rooms).await?;
            if results.is_none() {
                // The shard remembers its refusal under the first id (I8).
                operation = ids::operation(self.clock.now());
            }
        }
        let results = match results {
            Some(results) => results,
            None => {
                let filing = Filing { delivery: self, shard, arrival };
                filing.run(operation, targets, scheduling, &mut rooms).boxed().await?
            }
        };
        if !rooms.0.is_empty() {
            self.warn_owners(rooms).boxed().await;
        }
        Ok(results)
    }

    /// A shortcut without a read barrier. `None` when a recipient has a script after all, or has muted the thread.
    async fn deliver_unfiltered(
        &self,
        (shard, operation): (GroupId, OperationId),
        arrival: &Arrival,
        targets: &[LocalTarget],
        rooms: &mut Rooms,
    ) -> Result<Option<Vec<Result<(), Reply>>>, Reply> {
        let (message, targets) = (arrival.id, Vec::from_iter(targets));
        let body = targets.first().and_then(|target| target.body.as_ref()).unwrap_or(&arrival.body).clone();
        let recipients = targets.iter().map(|to| LocalRecipient { account: to.account, folder: to.folder.clone() });
        let recipients = recipients.collect();
        let command = MailboxCommand::DeliverUnfiltered { message: arrival.record(), body, recipients };
        let results = match self.propose_delivery((shard, operation), command, &targets).await? {
            Applied::Refused(Refusal::Stale) => return Ok(None),
            reply => self.results(message, reply, &targets)?,
        };
        let stored = targets.iter().zip(&results).filter(|(_, result)| result.is_ok());
        let stored = Vec::from_iter(stored.map(|(target, _)| (*target, [Copy::as_addressed(target)])));
        stored.iter().for_each(|(target, _)| rooms.note_stored(target.account));
        filed::trace((shard, message), stored.iter().map(|(target, copies)| (*target, &copies[..])));
        Ok(Some(results))
    }

    /// `targets` has one target for each account of the command.
    pub(super) async fn propose_delivery(
        &self,
        (shard, operation): (GroupId, OperationId),
        command: MailboxCommand,
        targets: &[&LocalTarget],
    ) -> Result<Applied, Reply> {
        let command = by_latest_rules(&self.cluster, command).await.map_err(|error| self.refusal(shard, &error))?;
        let _hold = self.cluster.hold(&command);
        let unknown = |reply: &Applied| match reply {
            Applied::Delivered(outcome) => {
                note_stored();
                unknown_accounts(shard, targets, outcome)
            }
            _ => Vec::new(),
        };
        let by = (&self.cluster, &*self.clock);
        let proposed = propose_for(by, (shard, operation), command, ACCEPT_PATIENCE, unknown).await;
        if proposed == Err(ProposeError::Unknown) {
            note_stored();
        }
        proposed.map_err(|error| self.refusal(shard, &error))
    }

    /// Counts and logs what the shard has delivered; answers for every target in order.
    pub(super) fn results(
        &self,
        message: MessageId,
        reply: Applied,
        targets: &[&LocalTarget],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let outcome = match reply {
            Applied::Delivered(outcome) if outcome.len() == targets.len() => outcome,
            _ => return Err(unavailable()),
        };
        let copies = outcome.iter().filter(|delivered| matches!(delivered, Delivered::In { .. })).count();
        self.metrics.deliveries_local.add(copies as u64);
        self.record_verdicts(message, targets, &outcome);
        Ok(outcome.into_iter().map(result).collect())
    }

    pub(super) async fn change_in(&self, shard: GroupId, command: MailboxCommand) -> Result<Applied, Reply> {
        let Delivery { cluster, clock, .. } = self;
        let refused = |error| self.refusal(shard, &error);
        let command = by_latest_rules(cluster, command).await.map_err(refused)?;
        propose_until(cluster, shard, ids::operation(clock.now()), command, ACCEPT_PATIENCE).await.map_err(refused)
    }

    /// Whether the account has a record under `id` (I7).
    pub(super) async fn is_recorded(&self, shard: GroupId, id: MessageId, account: AccountId) -> Result<bool, Reply> {
        let rows = self.rows(shard).await?;
        let found = blocking(move || has_delivered(&rows, id, account)).await;
        found.map_err(|error| unread(&error))?.map_err(|error| unread(&error))
    }

    /// Whether it has such a record, and a copy was stored with it.
    pub(super) async fn has_stored(&self, shard: GroupId, id: MessageId, account: AccountId) -> Result<bool, Reply> {
        let rows = self.rows(shard).await?;
        let place = blocking(move || delivered_to(&rows, id, account)).await;
        Ok(place.map_err(|error| unread(&error))?.map_err(|error| unread(&error))?.is_some_and(|(_, uid)| uid != 0))
    }

    pub(super) async fn rows(&self, shard: GroupId) -> Result<ReadView, Reply> {
        read_until(&self.cluster, shard, ACCEPT_PATIENCE).await.map_err(|_| unavailable())
    }
}

/// Whether there is nothing to merge, and one body serves all.
fn is_one_copy_each(targets: &[LocalTarget]) -> bool {
    targets.windows(2).all(|pair| pair[0].body == pair[1].body)
        && BTreeSet::from_iter(targets.iter().map(|target| target.account)).len() == targets.len()
}

/// The accounts that the shard does not know.
fn unknown_accounts(shard: GroupId, targets: &[&LocalTarget], outcome: &[Delivered]) -> Vec<Account> {
    let refused = targets.iter().zip(outcome).filter(|(_, delivered)| **delivered == Delivered::NoAccount);
    refused.map(|(target, _)| Account { id: target.account, shard, address: target.address.clone() }).collect()
}

fn set(results: &mut [Result<(), Reply>], place: usize, result: Result<(), Reply>) {
    if let Some(slot) = results.get_mut(place) {
        *slot = result;
    }
}

fn result(delivered: Delivered) -> Result<(), Reply> {
    match delivered {
        Delivered::In { .. } => Ok(()),
        Delivered::NoAccount => Err(gone()),
        Delivered::Full => Err(Reply::new(552, EnhancedCode::new(5, 2, 2), "The mailbox is full")),
    }
}

fn gone() -> Reply {
    Reply::new(550, EnhancedCode::new(5, 1, 1), "No such mailbox")
}
