//! Files a message in the accounts of one shard. This is the shell around the planner [`entries`]: it gathers the
//! facts, proposes the planned entries, and has what scripts send queued between them.
//!
//! A shard takes a message for an account once. So while `ann+a@` is deferred, no copy is stored for `ann+b@` either,
//! and the entries leave Ann's account out.

use super::decide;
use super::room::{Quotas, Rooms};
use super::scheduling::{Scheduler, keeper};
use crate::delivery::commit::{Committer, Results, edited, hold, trace_filed};
use crate::delivery::effects::Effects;
use crate::delivery::effects::redirects::Redirects;
use crate::delivery::plan::entries::{self, Closing, Filed, Share};
use crate::delivery::plan::merge::{Wanted, drop_repeats, merge};
use crate::delivery::plan::{Plan, Planned, accepted, refuse};
use crate::imip::Scheduling;
use crate::limits::DELIVERED_TO_COPIES_BYTES_MAX;
use crate::recipients::LocalTarget;
use model::{AccountId, BodyRef, OperationId};
use protocols_sieve::Piece;
use protocols_smtp::Reply;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The plans of each account.
type Accounts<'a> = BTreeMap<AccountId, Vec<Planned<'a>>>;

/// A delivery in one shard.
pub struct Filing<'a, 'b> {
    pub effects: Effects<'a>,
    pub quotas: Quotas<'a>,
    pub rooms: &'b mut Rooms,
    pub committer: &'b mut Committer<'a>,
}

impl Filing<'_, '_> {
    /// Answers for every target in order. `scheduling` is set for an invitation, a cancellation or a reply.
    pub async fn run(
        mut self,
        operation: OperationId,
        targets: &[LocalTarget],
        scheduling: Option<(Scheduler<'_>, Arc<Scheduling>)>,
    ) -> Result<Results, Reply> {
        let Effects { shards, shard, arrival, .. } = self.effects;
        let mut accounts = self.plan(targets).await?;

        let mut shares = Vec::new();
        for (account, plans) in &mut accounts {
            match self.prepare(*account, plans).await {
                Ok(share) => shares.extend(share),
                Err(reply) => refuse(plans, &reply, |_| true),
            }
        }
        // What is queued may have the same bytes, and its entry releases them.
        let _hold = hold(&shards.cluster, shares.iter().flat_map(|share| &share.last).map(|(body, _)| body));

        if let Some((scheduler, message)) = &scheduling {
            let keepers = Vec::from_iter(accounts.values().filter_map(|plans| keeper(shard, plans)));
            scheduler.schedule((shard, arrival.id), message, keepers).await?;
        }

        self.store(operation, &mut shares, &mut accounts).await?;
        for plans in accounts.values() {
            self.effects.follow_up(plans).await?;
        }
        self.close(&shares, &mut accounts).await;

        let mut plans = Vec::from_iter(accounts.into_values().flatten());
        plans.sort_by_key(|(place, _)| *place);
        Ok(plans.into_iter().map(|(_, plan)| plan.map(drop)).collect())
    }

    /// Runs the scripts and stages their redirects.
    async fn plan<'t>(&self, targets: &'t [LocalTarget]) -> Result<Accounts<'t>, Reply> {
        let arrival = self.effects.arrival;
        let decisions = decide(self.effects, targets).await?;

        let mut accounts = Accounts::new();
        let mut redirects = Redirects::new();
        for (place, (target, decision)) in targets.iter().zip(decisions).enumerate() {
            let plan = match Plan::new(arrival.id, target, decision) {
                Ok(mut plan) => self.effects.plan_redirects(&mut plan, &mut redirects).await.map(|()| plan),
                refused => refused,
            };
            accounts.entry(target.account).or_default().push((place, plan));
        }
        Ok(accounts)
    }

    /// Checks the quota, makes folders and stages bodies. An error defers the account.
    async fn prepare<'t>(&mut self, account: AccountId, plans: &mut [Planned<'t>]) -> Result<Option<Share<'t>>, Reply> {
        let Effects { shards, shard, arrival, .. } = self.effects;
        if let Some(reply) = plans.iter().filter_map(|(_, plan)| plan.as_ref().err()).find(|it| !it.is_permanent()) {
            return Err(reply.clone());
        }

        if accepted(plans).any(Plan::stores) {
            let is_junk = accepted(plans).all(Plan::is_junk);
            if let Err(reply) = self.quotas.find_room(self.rooms, account, is_junk).await? {
                refuse(plans, &reply, Plan::stores);
            }
        }

        let mut sent = BTreeSet::new();
        let mut own_copies = Vec::new();
        for (_, planned) in plans.iter_mut() {
            let Ok(plan) = planned else { continue };
            let mut copies = std::mem::take(&mut plan.sorted.copies);
            for copy in &mut copies {
                self.effects.make_folder(plan, copy).await?;
            }
            plan.sorted.copies = copies;

            match self.effects.prepare_mails(plan, &mut sent).await {
                Ok(copies) => own_copies.extend(copies),
                Err(reply) if reply.is_permanent() => *planned = Err(reply),
                Err(reply) => return Err(reply),
            }
        }

        let copies = self.merged(plans).await?;
        let mut record = entries::record_for(arrival, plans, &copies);
        if record != arrival.id && shards.is_recorded(shard, arrival.id, account).await? {
            record = arrival.id;
        }
        Ok(Share::new(arrival.id, record, plans, copies, own_copies))
    }

    /// The distinct copies of an account, with the edited ones staged.
    async fn merged(&self, plans: &[Planned<'_>]) -> Result<Vec<Filed>, Reply> {
        let Effects { shards, filters, arrival, .. } = self.effects;
        let mut wanted = Vec::new();
        for Plan { target, sorted, .. } in accepted(plans) {
            let caught = match filters.filter(|_| plans.len() > 1) {
                Some(filters) => filters.policy(shards.clock.now()).caught(&target.recipient)?,
                None => None,
            };
            wanted.push(Wanted { target, caught, body_bytes: arrival.at(target).body.size, copies: &sorted.copies });
        }

        let mut copies = Vec::new();
        let mut first = None::<(&LocalTarget, BodyRef)>;
        let mut further_bytes = 0;
        for (target, copy) in merge(wanted) {
            let arrival = arrival.at(target);
            let Some(edit) = &copy.edited else {
                copies.push((arrival.body.clone(), copy));
                continue;
            };

            // The sender chooses how many recipients there are, and a script may edit the copy of each differently.
            let of_other = first.as_ref().filter(|(first, _)| *first != target).map(|(_, body)| body.clone());
            further_bytes += of_other.as_ref().map_or(0, |_| arrival.body.size);
            let body = match of_other.filter(|_| further_bytes > DELIVERED_TO_COPIES_BYTES_MAX) {
                // Without new text only edits of the header are lost; the first copy may have had its text replaced.
                Some(_) if edit.body.iter().all(|piece| matches!(piece, Piece::Original(_))) => arrival.body.clone(),
                Some(body) => body,
                None => edited(&shards.cluster, &arrival, edit).await?,
            };
            first.get_or_insert_with(|| (target, body.clone()));
            copies.push((body, copy));
        }

        // Beyond that limit recipients share a body.
        drop_repeats(&mut copies);
        Ok(copies)
    }

    /// Proposes the batches, the first under `operation`, and refuses the plans of the accounts that the shard refuses.
    async fn store(
        &mut self,
        operation: OperationId,
        shares: &mut [Share<'_>],
        accounts: &mut Accounts<'_>,
    ) -> Result<(), Reply> {
        let Effects { shards, shard, arrival, .. } = self.effects;
        let mut operation = Some(operation);
        let mut results = Vec::new();
        for batch in entries::batches(arrival.id, shares) {
            let operation = operation.take().unwrap_or_else(|| shards.operation());
            results.extend(self.committer.commit(operation, &batch).await?);
        }

        for (share, result) in shares.iter().zip(results) {
            match (result, accounts.get_mut(&share.target.account)) {
                (Err(reply), Some(plans)) => refuse(plans, &reply, |_| true),
                _ if share.stores() => self.rooms.note_stored(share.target.account),
                _ => {}
            }
        }

        let plans = accounts.values().flat_map(|plans| accepted(plans));
        trace_filed((shard, arrival.id), plans.map(|plan| (plan.target, &plan.sorted.copies[..])));
        Ok(())
    }

    /// Records the message for the accounts that have only passed it on.
    async fn close(&mut self, shares: &[Share<'_>], accounts: &mut Accounts<'_>) {
        let Effects { shards, shard, arrival, .. } = self.effects;
        let mut done = Vec::new();
        for share in shares {
            let account = share.target.account;
            let Some(plans) = accounts.get_mut(&account) else { continue };
            match share.closing(arrival.id, plans) {
                Closing::Nothing => {}
                Closing::Record => done.push(account),
                Closing::Entries(entries) => match self.committer.commit_each(&entries).await {
                    Ok(()) => self.rooms.note_stored(account),
                    Err(reply) => refuse(plans, &reply, |_| true),
                },
            }
        }

        // A failure loses nothing.
        if !done.is_empty()
            && let Err(reply) = shards.record(shard, arrival.id, &done).await
        {
            tracing::warn!(id = %arrival.id, %reply, "failed to record a redirected or rejected message");
        }
    }
}
