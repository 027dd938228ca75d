//! Keeps spam from being forwarded outside, which would cost the cluster its reputation.

use super::spool::is_local;
use crate::directory::{Directory, Resolution};
use crate::recipients::{Resolved, as_addressed};
use crate::spam::SpamFilter;
use crate::spam::judge::Assessment;
use crate::trace::TraceEvent;
use model::directory::view::Target;
use std::collections::BTreeSet;

/// Removes the outside targets for which the message is spam. An account's verdict decides about its own forwarding,
/// and the account gets the message instead. `is_spam`, the cluster's verdict, decides about members of aliases.
///
/// Where no mailbox would keep the message, the targets stay and are returned, to be held in the queue.
pub async fn withhold(
    (filter, directory): (&SpamFilter, &Directory),
    assessment: &Assessment,
    is_spam: bool,
    recipients: &mut [Resolved],
) -> BTreeSet<Target> {
    let (mut held, mut forwarded) = (BTreeSet::new(), BTreeSet::new());
    for to in recipients {
        if to.targets.iter().all(is_local) {
            continue;
        }
        let mut withheld: BTreeSet<Target> = if is_spam { outside(directory, &to.targets) } else { BTreeSet::new() };
        let members = members(directory, to);
        let mut cleared = if is_spam { BTreeSet::new() } else { outside(directory, &members) };
        for member in members {
            let Target::Account { account, address, .. } = &member else { continue };
            let Ok(Ok(expansion)) = directory.expand(address) else { continue };
            let mut forwards = outside(directory, &expansion.targets);
            // `members` ignores routes, so it may name an account that this message does not reach.
            forwards.retain(|target| to.targets.contains(target));
            if forwards.is_empty() || !filter.verdict(assessment, Some(*account)).await.is_spam {
                cleared.extend(forwards);
                continue;
            }
            withheld.extend(forwards);
            if !to.targets.contains(&member) {
                to.targets.push(member);
            }
        }
        withheld.retain(|target| !cleared.contains(target));
        forwarded.extend(cleared);
        if withheld.is_empty() {
            continue;
        }
        let (id, alias) = (assessment.id, &to.recipient.address);
        if to.targets.iter().any(is_local) {
            tracing::info!(%id, %alias, "{}", TraceEvent::JunkNotForwarded);
            to.targets.retain(|target| !withheld.contains(target));
        } else {
            tracing::info!(%id, %alias, "{}", TraceEvent::JunkHeld);
            held.extend(withheld);
        }
    }
    &held - &forwarded
}

/// Where the address leads if no account forwards.
fn members(directory: &Directory, to: &Resolved) -> Vec<Target> {
    let address = &to.recipient.address;
    match directory.resolve(&format!("{}@{}", address.local_part(), address.domain())) {
        Ok(Resolution::Targets(targets)) => as_addressed(address, &targets),
        _ => Vec::new(),
    }
}

fn outside(directory: &Directory, targets: &[Target]) -> BTreeSet<Target> {
    targets.iter().filter(|target| is_forwarded(directory, target)).cloned().collect()
}

/// Whether the target is at another site. The site's own next server decides about spam itself.
pub fn is_forwarded(directory: &Directory, target: &Target) -> bool {
    let Target::Outside(address) = target else { return false };
    !directory.downstream(address).is_ok_and(|downstream| downstream.is_some())
}
