//! Delivery into mailboxes of this cluster, the same for the direct path and the queue: one entry per shard, each
//! account at most once per message id (I7). For each recipient in an account it finds the folder, runs the scripts and
//! checks the quota; then equal copies are merged (I21).
//!
//! The scripts are asked once for each envelope recipient that leads to them.

pub mod delivered_to;
mod filing;
mod folders;
mod muted;
mod quota_warning;
pub mod reconsider;
pub mod room;
pub mod scheduling;

use super::Delivery;
use super::commit::{Attempt, Committer, Results, gone, hold, trace_filed, try_blocking, unavailable, unread};
use super::effects::Effects;
use crate::recipients::LocalTarget;
use crate::scripts::memory::Query;
use crate::scripts::{Arrival, Copy, Decision, Filters};
use cluster::{BodyHold, Cluster};
use delivered_to::{prepare_copies, with_masks};
use filing::Filing;
use folders::{rows_with_folders, with_folders};
use futures::FutureExt as _;
use mail_core::directory::Directory;
use mail_core::masks;
use model::mailbox::{LocalRecipient, MailboxCommand};
use model::{GroupId, OperationId, Refusal, Reply as Applied};
use protocols_smtp::Reply;
use quota_warning::warn_owners;
use reconsider::reconsider;
use room::Rooms;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;

/// Delivers a queued message; answers for every target in order. Again is no error: nothing is delivered twice.
pub async fn deliver_queued(delivery: &Delivery, arrival: &Arrival, targets: &[LocalTarget]) -> Results {
    let mut targets = Vec::from_iter(targets.iter().map(|target| LocalTarget { is_queued: true, ..target.clone() }));
    let waiting = prepare_copies(delivery, arrival, &mut targets).await;
    let _hold = hold_bodies(&delivery.shards.cluster, arrival, &targets);
    let mut results = vec![Err(unavailable()); targets.len()];
    let mut by_shard: BTreeMap<GroupId, Vec<usize>> = BTreeMap::new();
    // Once for each account, so that its recipients stay together.
    let mut shards = BTreeMap::new();
    for (place, target) in targets.iter().enumerate().filter(|(_, target)| !waiting.contains(&target.account)) {
        let shard = match shards.entry(target.account) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => new.insert(shard_of(delivery, target).await),
        };
        match shard.clone() {
            Ok(shard) => by_shard.entry(shard).or_default().push(place),
            Err(reply) => set(&mut results, place, Err(reply)),
        }
    }
    for (shard, places) in by_shard {
        let there: Vec<_> = places.iter().filter_map(|place| targets.get(*place).cloned()).collect();
        let operation = delivery.shards.operation();
        match deliver_in(delivery, shard, operation, arrival, &there).await.results {
            Ok(outcome) => places.into_iter().zip(outcome).for_each(|(at, one)| set(&mut results, at, one)),
            Err(reply) => places.into_iter().for_each(|at| set(&mut results, at, Err(reply.clone()))),
        }
    }
    results
}

/// The shard of a mailbox.
pub async fn shard_of(delivery: &Delivery, target: &LocalTarget) -> Result<GroupId, Reply> {
    let shard = match &delivery.placements {
        Some(directory) => directory.account_by_id(target.account).map(|row| row.map(|row| row.shard)).ok(),
        None => delivery.shards.cluster.placement(target.account).await.ok(),
    };
    shard.ok_or_else(unavailable)?.ok_or_else(gone)
}

/// Delivers to mailboxes of one shard. All recipients in an account must come in one call, but for those that an
/// earlier call has answered.
pub async fn deliver_in(
    delivery: &Delivery,
    shard: GroupId,
    operation: OperationId,
    arrival: &Arrival,
    targets: &[LocalTarget],
) -> Attempt {
    let Delivery { shards, metrics, .. } = delivery;
    let mut committer = Committer { shards, metrics, shard, arrival, may_be_stored: false };
    let results = deliver(delivery, &mut committer, operation, targets).await;
    Attempt { results, may_be_stored: committer.may_be_stored }
}

async fn deliver<'a>(
    delivery: &'a Delivery,
    committer: &mut Committer<'a>,
    mut operation: OperationId,
    targets: &[LocalTarget],
) -> Result<Results, Reply> {
    let Committer { shards, shard, arrival, .. } = *committer;
    let filters = delivery.filters.as_ref();
    let quotas = delivery.quotas();

    let _hold = hold_bodies(&shards.cluster, arrival, targets);
    let targets = &*reconsider(delivery, shard, arrival, targets).await?;
    let _revised_hold = hold_bodies(&shards.cluster, arrival, targets);
    let targets = &*with_masks(shards, directory_for_masks(delivery, targets), shard, targets).await?;
    let targets = &*with_folders(shards, shard, arrival.submitter, targets).await?;
    let mut rooms = quotas.rooms(shard, arrival, targets).await?;

    // Calendars change before the entry, so the scripts must have decided by then.
    let scheduling = match delivery.scheduler() {
        Some(scheduler) => scheduler.calendars.find(arrival).await.map(|message| (scheduler, message)),
        None => None,
    };

    let mut results = None;
    let is_simple = scheduling.is_none() && is_one_copy_each(targets) && rooms.suffice();
    if is_simple && expects_no_scripts(filters, targets)? {
        results = deliver_unfiltered(committer, operation, targets, &mut rooms).await?;
        if results.is_none() {
            // The shard remembers its refusal under the first id (I8).
            operation = shards.operation();
        }
    }
    let results = match results {
        Some(results) => results,
        None => {
            let effects = Effects { shards, queue: &delivery.queue, filters, shard, arrival };
            let filing = Filing { effects, quotas, rooms: &mut rooms, committer };
            filing.run(operation, targets, scheduling).boxed().await?
        }
    };

    if !rooms.0.is_empty() {
        warn_owners(shards, rooms).boxed().await;
    }
    Ok(results)
}

/// A shortcut without a read barrier. `None` when a recipient has a script after all, or has muted the thread.
async fn deliver_unfiltered(
    committer: &mut Committer<'_>,
    operation: OperationId,
    targets: &[LocalTarget],
    rooms: &mut Rooms,
) -> Result<Option<Results>, Reply> {
    let Committer { shard, arrival, .. } = *committer;
    let targets = Vec::from_iter(targets);
    let body = targets.first().and_then(|target| target.body.as_ref()).unwrap_or(&arrival.body).clone();
    let recipients = targets.iter().map(|to| LocalRecipient { account: to.account, folder: to.folder.clone() });
    let recipients = recipients.collect();

    let command = MailboxCommand::DeliverUnfiltered { message: arrival.record(), body, recipients };
    let results = match committer.propose(operation, command, &targets).await? {
        Applied::Refused(Refusal::Stale) => return Ok(None),
        reply => committer.results(reply, &targets)?,
    };

    let stored = targets.iter().zip(&results).filter(|(_, result)| result.is_ok());
    let stored = Vec::from_iter(stored.map(|(target, _)| (*target, [Copy::as_addressed(target)])));
    stored.iter().for_each(|(target, _)| rooms.note_stored(target.account));
    trace_filed((shard, arrival.id), stored.iter().map(|(target, copies)| (*target, &copies[..])));
    Ok(Some(results))
}

/// Keeps a message's staged bodies for scripts and later entries.
pub fn hold_bodies(cluster: &Cluster, arrival: &Arrival, targets: &[LocalTarget]) -> Option<BodyHold> {
    hold(cluster, targets.iter().filter_map(|target| target.body.as_ref()).chain([&arrival.body]))
}

/// `None` if no recipient can be a mask. Reads nothing.
pub fn directory_for_masks<'a>(delivery: &'a Delivery, targets: &[LocalTarget]) -> Option<&'a Directory> {
    if !targets.iter().any(|target| masks::has_shape(&target.recipient)) {
        return None;
    }
    delivery
        .filters
        .as_ref()
        .map(|filters| filters.policy(delivery.shards.clock.now()).directory)
        .or(delivery.placements.as_ref())
}

/// Whether there is nothing to merge, and one body serves all.
fn is_one_copy_each(targets: &[LocalTarget]) -> bool {
    targets.windows(2).all(|pair| pair[0].body == pair[1].body)
        && BTreeSet::from_iter(targets.iter().map(|target| target.account)).len() == targets.len()
}

fn set(results: &mut [Result<(), Reply>], place: usize, result: Result<(), Reply>) {
    if let Some(slot) = results.get_mut(place) {
        *slot = result;
    }
}

/// One decision for each target, in order.
pub async fn decide(effects: Effects<'_>, targets: &[LocalTarget]) -> Result<Vec<Decision>, Reply> {
    let decisions = run_scripts(effects, targets).await?;
    if effects.claim_ids(targets, &decisions).boxed().await? {
        return run_scripts(effects, targets).await;
    }
    Ok(decisions)
}

async fn run_scripts(effects: Effects<'_>, targets: &[LocalTarget]) -> Result<Vec<Decision>, Reply> {
    let Effects { shards, filters: Some(filters), shard, arrival, .. } = effects else {
        return Ok(as_addressed(targets));
    };
    let rows = rows_with_folders(shards, shard, targets).await?;
    let (filters, bodies) = (Arc::clone(filters), shards.cluster.bodies());
    let query = Query::new(arrival.id, &*shards.clock);
    let (arrival, targets) = (arrival.clone(), targets.to_vec());
    try_blocking(move || {
        let decided = filters.decide((&rows, &bodies), &arrival, &targets, query)?;
        let mut decisions = decided.unwrap_or_else(|| as_addressed(&targets));
        muted::revise((&rows, &bodies), &arrival, &targets, &mut decisions);
        Ok::<_, io::Error>(decisions)
    })
    .await
}

/// Whether to try the message without asking for scripts first, which takes a round trip to the leader.
fn expects_no_scripts(filters: Option<&Arc<Filters>>, targets: &[LocalTarget]) -> Result<bool, Reply> {
    let Some(filters) = filters else { return Ok(false) };
    Ok(!filters.expects_scripts(targets).map_err(unread)?)
}

fn as_addressed(targets: &[LocalTarget]) -> Vec<Decision> {
    targets.iter().map(|_| Decision::AsAddressed).collect()
}
