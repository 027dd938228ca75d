//! Keeps spam from being forwarded outside, which would cost the cluster its reputation.

use super::Inbound;
use super::spool::{Spool, is_local};
use crate::delivery::local::reconsider::Doubtful;
use crate::limits::spam::evidence::HISTORY_TIMEOUT;
use crate::recipients::{LocalTarget, Resolved, members};
use mail_core::accounts::Account;
use mail_core::directory::Directory;
use mail_core::optional::Step;
use mail_core::replication::reading::read_until;
use mail_core::trace::TraceEvent;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::forwarded::Forwarder;
use mail_junk::spam::judge::Assessment;
use mail_junk::spam::sender::Sender;
use model::directory::view::Target;
use protocols_base::address::Address;
use spam::{Cause, Verdict};
use std::collections::BTreeSet;
use std::io;

/// Decides about the outside targets of one message.
pub(super) struct Forwarding<'a> {
    pub services: &'a Inbound,
    pub filter: &'a SpamFilter,
    pub assessment: &'a Assessment,
    /// The cluster's verdict.
    pub general: &'a Verdict,
}

impl Forwarding<'_> {
    /// Stops the message for the outside targets for which it is spam. An account that forwards gets it instead. The
    /// members of aliases stay targets and are returned, to be held in the queue.
    ///
    /// # Errors
    /// When the staged body is lost.
    pub async fn withhold(&self, spool: &mut Spool) -> io::Result<BTreeSet<Target>> {
        let (mut held, mut forwarded) = (BTreeSet::<Target>::new(), BTreeSet::<Target>::new());
        let mut recipients = spool.given().to_vec();
        for to in &mut recipients {
            if to.targets.iter().all(is_local) {
                continue;
            }
            let own = self.withhold_from(spool, to).await?;
            forwarded.extend(to.targets.iter().filter(|target| !own.contains(*target)).cloned());
            held.extend(own);
        }
        spool.given().clone_from_slice(&recipients);
        Ok(&held - &forwarded)
    }

    async fn withhold_from(&self, spool: &mut Spool, to: &mut Resolved) -> io::Result<BTreeSet<Target>> {
        let (directory, address) = (&self.services.directory, to.recipient.address.clone());
        let is_allowed = self.assessment.content.as_deref().is_some_and(|(parsed, sender)| {
            self.filter.judge.is_allowed_in(address.domain(), &parsed.excerpt.authors, sender)
        });
        // A domain's list comes before the cluster's.
        let mut unlisted = self.general.reasons.clone();
        unlisted.retain(|reason| reason.cause != Cause::Blocked);
        let is_spam =
            self.general.is_spam && (!is_allowed || Verdict::of(unlisted, self.general.threshold).is_certain());

        let (all, members) = (outside(directory, &to.targets), members(directory, &address));
        let direct = &outside(directory, &members) & &all;
        let mut cleared = if is_spam { BTreeSet::new() } else { direct.clone() };
        for by in self.forwarders(&address) {
            let forwards = &outside(directory, &by.targets) & &all;
            if !forwards.is_subset(&cleared) && self.passes(spool, (&by.account, &address), is_allowed).await? {
                cleared.extend(forwards);
            }
        }
        let mut kept: BTreeSet<Target> = BTreeSet::new();
        for member in members {
            let Target::Account { address, .. } = &member else { continue };
            let Ok(Ok(expansion)) = directory.expand_account(address) else { continue };
            // `members` ignores routes, so it may name an account that this message does not reach.
            let stopped = &(&outside(directory, &expansion.targets) & &all) - &cleared;
            if !stopped.is_empty() && !to.targets.contains(&member) {
                to.targets.push(member);
            }
            kept.extend(stopped);
        }
        let kept = &kept - &direct;
        let held = if is_spam { &(&all - &cleared) - &kept } else { BTreeSet::new() };
        let (id, alias) = (self.assessment.id, &address);
        if !kept.is_empty() {
            tracing::info!(%id, %alias, "{}", TraceEvent::JunkNotForwarded);
            to.targets.retain(|target| !kept.contains(target));
        }
        if !held.is_empty() {
            tracing::info!(%id, %alias, "{}", TraceEvent::JunkHeld);
        }
        Ok(held)
    }

    /// The accounts that forward mail to `address`, up to those that block the author.
    fn forwarders(&self, address: &Address) -> Vec<Forwarder> {
        let address = address.unquoted();
        let way = match self.assessment.content.as_deref() {
            Some((parsed, sender)) => self.filter.judge.way(&address, &parsed.excerpt.authors, sender),
            None => self.filter.judge.way(&address, &[], &Sender::default()),
        };
        way.inspect_err(|error| Step::Score.report_failure(self.assessment.id, error)).unwrap_or_default().forwarders
    }

    /// Whether the message is good mail for an account on its way.
    async fn passes(
        &self,
        spool: &mut Spool,
        (account, to): (&Account, &Address),
        is_allowed: bool,
    ) -> io::Result<bool> {
        let verdict = self.filter.judge.verdict(self.assessment, Some(account.id)).await;
        if !verdict.can_be_rescued() || is_allowed {
            return Ok(!verdict.is_certain());
        }
        let content = self.assessment.content.clone().filter(|content| content.1.is_authenticated);
        let Some(content) = content else { return Ok(false) };
        // Delivery may yet find a rule, and could not forward the message then.
        let Ok(rows) = read_until(&self.filter.node.cluster, account.shard, HISTORY_TIMEOUT).await else {
            return Ok(true);
        };
        let (id, mail, wishes) = (self.assessment.id, spool.envelope().mail.clone(), self.services.delivery.wishes());
        let target = LocalTarget::new(account.id, account.address.clone(), to.clone(), None);
        let found = spool.inspect(move |source, size| {
            let message = Doubtful { id, mail: &mail, excerpt: &content.0.excerpt, sender: &content.1 };
            Step::Score.run(id, || wishes.is_wanted(&rows, &target, message, (&mut *source, size)))
        });
        Ok(found.await?.unwrap_or(false))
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
