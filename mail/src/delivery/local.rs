//! Delivery into mailboxes of this cluster: one `Deliver` per shard, each mailbox at most once per message id (I7).

use super::filed::Chosen;
use super::retries::note_stored;
use super::{Delivery, unavailable};
use crate::accounts::{Account, propose_for};
use crate::ids;
use crate::limits::ACCEPT_PATIENCE;
use crate::recipients::LocalTarget;
use crate::replication::rules::by_latest_rules;
use crate::scripts::{Arrival, Decision};
use cluster::{BodyHold, ProposeError};
use futures::FutureExt as _;
use model::mailbox::{LocalRecipient, MailboxCommand};
use model::reply::Delivered;
use model::{AccountId, GroupId, MessageId, OperationId, Refusal, Reply as Applied};
use protocols::smtp::{EnhancedCode, Reply};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The outcome of an account's delivery among `outcomes`, which are those of `targets` in order. A missing one never counts as
/// delivered: the message is tried again.
pub fn outcome_for(account: AccountId, targets: &[LocalTarget], outcomes: &[Result<(), Reply>]) -> Result<(), Reply> {
    let place = targets.iter().position(|target| target.account == account);
    place.and_then(|place| outcomes.get(place).cloned()).unwrap_or_else(|| Err(unavailable()))
}

impl Delivery {
    /// Delivers a queued message; answers for every target in order. Again is no error: nothing is delivered twice.
    pub async fn deliver_queued(&self, arrival: &Arrival, targets: &[LocalTarget]) -> Vec<Result<(), Reply>> {
        let mut targets = targets.to_vec();
        self.prepare_copies(arrival, &mut targets).await;
        let _hold = self.hold_bodies(arrival, &targets);
        let mut results = vec![Err(unavailable()); targets.len()];
        let mut by_shard: BTreeMap<GroupId, Vec<usize>> = BTreeMap::new();
        for (place, target) in targets.iter().enumerate() {
            match self.shard_of(target).await {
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

    /// As [`Self::deliver_in`], to mailboxes that have room.
    pub(super) async fn deliver_to(
        &self,
        shard: GroupId,
        mut operation: OperationId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let targets = &*self.with_junk_folders(shard, targets).await?;
        if targets.windows(2).any(|pair| pair[0].body != pair[1].body) {
            let decisions = self.decide(shard, arrival, targets).await?;
            let decisions = decisions.unwrap_or_else(|| targets.iter().map(|_| Decision::AsAddressed).collect());
            return self.deliver_sorted((shard, operation), arrival, targets, decisions).boxed().await;
        }
        let arrival = &*targets.first().map_or(Cow::Borrowed(arrival), |target| arrival.at(target));
        let message = arrival.id;
        let recipient =
            |target: &LocalTarget| LocalRecipient { account: target.account, folder: target.folder.clone() };
        let parts = || (arrival.body.clone(), targets.iter().map(recipient).collect());
        let _hold = self.hold_bodies(arrival, &[]);
        if self.expects_no_scripts(targets).await? {
            let (body, recipients) = parts();
            let command = MailboxCommand::DeliverUnfiltered { message, body, recipients };
            match self.propose_delivery((shard, operation), command, targets).await? {
                // A recipient has a script after all. The shard remembers the refusal under this operation id (I8).
                Applied::Refused(Refusal::Stale) => operation = ids::operation(self.clock.now()),
                reply => return self.results(shard, message, reply, targets, &[]).await,
            }
        }
        if let Some(decisions) = self.decide(shard, arrival, targets).await? {
            return self.deliver_sorted((shard, operation), arrival, targets, decisions).boxed().await;
        }
        let (body, recipients) = parts();
        let command = MailboxCommand::Deliver { message, body, recipients };
        self.deliver_by((shard, operation), message, command, targets, &[]).await
    }

    /// Carries out a command that delivers to these mailboxes; answers for every target in order.
    pub(super) async fn deliver_by(
        &self,
        (shard, operation): (GroupId, OperationId),
        message: MessageId,
        command: MailboxCommand,
        targets: &[LocalTarget],
        chosen: &[Chosen],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let reply = self.propose_delivery((shard, operation), command, targets).await?;
        self.results(shard, message, reply, targets, chosen).await
    }

    async fn propose_delivery(
        &self,
        (shard, operation): (GroupId, OperationId),
        command: MailboxCommand,
        targets: &[LocalTarget],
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
    async fn results(
        &self,
        shard: GroupId,
        message: MessageId,
        reply: Applied,
        targets: &[LocalTarget],
        chosen: &[Chosen],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let outcome = match reply {
            Applied::Delivered(outcome) if outcome.len() == targets.len() => outcome,
            _ => return Err(unavailable()),
        };
        let copies = outcome.iter().filter(|delivered| matches!(delivered, Delivered::In { .. })).count();
        self.metrics.deliveries_local.add(copies as u64);
        self.record_verdicts(message, targets, &outcome);
        self.trace_filing((shard, message), targets, chosen, &outcome).await;
        Ok(outcome.into_iter().map(result).collect())
    }
}

/// The accounts that the shard does not know.
fn unknown_accounts(shard: GroupId, targets: &[LocalTarget], outcome: &[Delivered]) -> Vec<Account> {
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recipients::local_targets;
    use model::directory::view::Target;
    use protocols::address::Address;

    fn account(account: u64, folder: Option<&str>) -> Target {
        let address = format!("{account}@example.org");
        Target::Account { account: AccountId(account), address, folder: folder.map(str::to_owned) }
    }

    #[test]
    fn a_missing_outcome_is_not_a_delivery() {
        let by = Address::parse("list@example.org").unwrap();
        let targets = [account(1, None), account(2, None)];
        let targets = local_targets(targets.iter().map(|target| (&by, target))).unwrap();
        let outcomes = [Ok(())];
        assert_eq!(outcome_for(AccountId(1), &targets, &outcomes), Ok(()));
        for missing in [2, 3] {
            let reply = outcome_for(AccountId(missing), &targets, &outcomes).unwrap_err();
            assert!(!reply.is_permanent());
        }
    }
}
