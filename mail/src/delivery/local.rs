//! Delivery into mailboxes of this cluster: one `Deliver` per shard, each mailbox at most once per message id (I7).

use super::{Delivery, listed, unavailable};
use crate::TRACE;
use crate::accounts::{Account, propose_for};
use crate::directory::fold;
use crate::ids;
use crate::limits::ACCEPT_PATIENCE;
use crate::rules::by_latest_rules;
use crate::scripts::{Arrival, Decision};
use model::directory::view::Target;
use model::mailbox::{LocalRecipient, MailboxCommand};
use model::reply::Delivered;
use model::{AccountId, BodyRef, GroupId, MessageId, OperationId, Refusal, Reply as Applied};
use protocols::address::Address;
use protocols::smtp::{EnhancedCode, Reply};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// A mailbox to deliver to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocalTarget {
    /// Whose.
    pub account: AccountId,
    /// The account's own address, which names its Maildir.
    pub address: String,
    /// The folder its sub-address names.
    pub folder: Option<String>,
    /// The address by which the message came to it.
    pub recipient: Address,
    /// Its own copy of the message, when it does not get the shared body.
    pub body: Option<BodyRef>,
}

/// The mailboxes among `targets`, each with the address that leads there: each account once, the first folder named for it; `None` when
/// one leads outside.
pub fn local_targets<'a>(targets: impl Iterator<Item = (&'a Address, &'a Target)>) -> Option<Vec<LocalTarget>> {
    let mut unique: Vec<LocalTarget> = Vec::new();
    for (recipient, target) in targets {
        match target {
            Target::Outside(_) => return None,
            Target::Account { account, .. } if unique.iter().any(|known| known.account == *account) => {}
            Target::Account { account, address, folder } => {
                let (recipient, folder) = (recipient.clone(), folder.clone());
                unique.push(LocalTarget { account: *account, address: address.clone(), folder, recipient, body: None });
            }
        }
    }
    Some(unique)
}

/// The outcome of an account's delivery among `outcomes`, which are those of `targets` in order. A missing one never counts as
/// delivered: the message is tried again.
pub fn outcome_for(account: AccountId, targets: &[LocalTarget], outcomes: &[Result<(), Reply>]) -> Result<(), Reply> {
    let place = targets.iter().position(|target| target.account == account);
    place.and_then(|place| outcomes.get(place).cloned()).unwrap_or_else(|| Err(unavailable()))
}

/// The targets of an address with the folder's name as it was written: the directory folds the case of local parts, the
/// names of folders keep theirs.
pub fn as_written(address: &Address, targets: &[Target]) -> Vec<Target> {
    let (_, written) = address.sub_address();
    let restore = |target: &Target| match (target, written) {
        (Target::Account { account, address, folder: Some(folder) }, Some(written)) if fold(written) == *folder => {
            Target::Account { account: *account, address: address.clone(), folder: Some(written.to_owned()) }
        }
        _ => target.clone(),
    };
    targets.iter().map(restore).collect()
}

impl Delivery {
    /// Delivers a queued message; answers for every target in order. Again is no error: nothing is delivered twice.
    pub async fn deliver_queued(&self, arrival: &Arrival, targets: &[LocalTarget]) -> Vec<Result<(), Reply>> {
        let mut targets = targets.to_vec();
        self.add_delivered_to(arrival, &mut targets).await;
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

    /// The shard of a mailbox.
    pub(super) async fn shard_of(&self, target: &LocalTarget) -> Result<GroupId, Reply> {
        match self.cluster.placement(target.account).await {
            Ok(Some(shard)) => Ok(shard),
            Ok(None) => Err(gone()),
            Err(_) => Err(unavailable()),
        }
    }

    /// As [`Self::deliver_in`], to mailboxes that have room.
    pub(super) async fn deliver_to(
        &self,
        shard: GroupId,
        mut operation: OperationId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        if targets.windows(2).any(|pair| pair[0].body != pair[1].body) {
            let decisions = self.decide(shard, arrival, targets).await?;
            let decisions = decisions.unwrap_or_else(|| targets.iter().map(|_| Decision::AsAddressed).collect());
            return self.deliver_sorted((shard, operation), arrival, targets, decisions).await;
        }
        let arrival = &*targets.first().map_or(Cow::Borrowed(arrival), |target| arrival.at(target));
        let message = arrival.id;
        let recipient =
            |target: &LocalTarget| LocalRecipient { account: target.account, folder: target.folder.clone() };
        let parts = || (arrival.body.clone(), targets.iter().map(recipient).collect());
        if self.expects_no_scripts(arrival, targets).await? {
            let (body, recipients) = parts();
            let command = MailboxCommand::DeliverUnfiltered { message, body, recipients };
            match self.propose_delivery((shard, operation), command, targets).await? {
                // A recipient has a script after all. The shard remembers the refusal under this operation id (I8).
                Applied::Refused(Refusal::Stale) => operation = ids::operation(self.clock.now()),
                reply => return self.results(shard, message, reply, targets),
            }
        }
        if let Some(decisions) = self.decide(shard, arrival, targets).await? {
            return self.deliver_sorted((shard, operation), arrival, targets, decisions).await;
        }
        let (body, recipients) = parts();
        self.deliver_by((shard, operation), message, MailboxCommand::Deliver { message, body, recipients }, targets)
            .await
    }

    /// Carries out a command that delivers to these mailboxes; answers for every target in order.
    pub(super) async fn deliver_by(
        &self,
        (shard, operation): (GroupId, OperationId),
        message: MessageId,
        command: MailboxCommand,
        targets: &[LocalTarget],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let reply = self.propose_delivery((shard, operation), command, targets).await?;
        self.results(shard, message, reply, targets)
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
            Applied::Delivered(outcome) => unknown_accounts(shard, targets, outcome),
            _ => Vec::new(),
        };
        let by = (&self.cluster, &*self.clock);
        let proposed = propose_for(by, (shard, operation), command, ACCEPT_PATIENCE, unknown).await;
        proposed.map_err(|error| self.refusal(shard, &error))
    }

    /// Counts and logs what the shard has delivered; answers for every target in order.
    fn results(
        &self,
        shard: GroupId,
        message: MessageId,
        reply: Applied,
        targets: &[LocalTarget],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let outcome = match reply {
            Applied::Delivered(outcome) if outcome.len() == targets.len() => outcome,
            _ => return Err(unavailable()),
        };
        let copies = outcome.iter().filter(|delivered| matches!(delivered, Delivered::In { .. })).count();
        self.metrics.deliveries_local.add(copies as u64);
        let there = targets.iter().zip(&outcome).filter(|(_, one)| matches!(one, Delivered::In { .. }));
        let to = listed(there.map(|(target, _)| target.address.as_str()));
        tracing::debug!(target: TRACE, id = %message, shard = shard.0, to, "in the mailbox, on a majority of its replicas");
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

    fn account(account: u64, folder: Option<&str>) -> Target {
        let address = format!("{account}@example.org");
        Target::Account { account: AccountId(account), address, folder: folder.map(str::to_owned) }
    }

    #[test]
    fn an_account_reached_twice_is_one_target_and_outside_needs_the_queue() {
        let by = Address::parse("list@example.org").unwrap();
        let targets = [account(1, Some("lists")), account(2, None), account(1, None)];
        let unique = local_targets(targets.iter().map(|target| (&by, target))).unwrap();
        assert_eq!(unique.len(), 2);
        assert_eq!(unique[0].folder.as_deref(), Some("lists"));
        let outside = [account(1, None), Target::Outside("bob@example.net".into())];
        assert_eq!(local_targets(outside.iter().map(|target| (&by, target))), None);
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

    #[test]
    fn a_folder_keeps_the_case_it_was_written_in() {
        let address = Address::parse("Ann+Lists/Rust@example.org").unwrap();
        let written = as_written(&address, &[account(1, Some("lists/rust")), account(2, None), account(3, Some("x"))]);
        assert_eq!(written, [account(1, Some("Lists/Rust")), account(2, None), account(3, Some("x"))]);
        let address = Address::parse("ann+Rene\u{301}@example.org").unwrap();
        assert_eq!(as_written(&address, &[account(1, Some("ren\u{e9}"))]), [account(1, Some("Rene\u{301}"))]);
    }
}
