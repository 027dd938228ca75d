//! What is to become of a message for one envelope recipient in one account (I21). Making a plan changes no rows.

use super::sending::{Redirected, Sent, trace_sent};
use super::{Delivery, record};
use crate::recipients::LocalTarget;
use crate::scripts::failures;
use crate::scripts::{Arrival, Copy, Decision, Sorted, is_spam};
use mail_core::TRACE;
use mail_core::trace::TraceEvent;
use model::{AccountId, GroupId, MessageId, UnixMillis};
use protocols::sieve::{Purpose, RunError};
use protocols::smtp::Reply;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

/// The redirects of one delivery by account and target, so that a body is staged once for all recipients.
pub(super) type Redirects = BTreeMap<(AccountId, String), Result<Redirected, Reply>>;

pub(super) struct Plan<'a> {
    pub target: &'a LocalTarget,
    /// The decision, whose redirects have become `sent` or copies.
    pub sorted: Sorted,
    /// In the script's order, with their own ids. `None` is a redirect that has been made before.
    pub sent: Vec<(MessageId, Option<Arc<Sent>>)>,
    /// Records of the redirects in `sent`, so that a retry does not take its own redirect for a loop.
    pub intents: Vec<MessageId>,
    pub is_discarded: bool,
}

impl Plan<'_> {
    /// Whether it needs room in the mailbox.
    pub fn stores(&self) -> bool {
        !self.sorted.copies.is_empty() || self.sorted.mails.iter().any(|(_, copy)| copy.is_some())
    }

    /// What has yet to be queued.
    pub fn to_send(&self) -> impl Iterator<Item = &Sent> {
        self.sent.iter().filter_map(|(_, sent)| sent.as_deref())
    }

    /// Logs an action that has failed, and keeps the first such error for the script's owner.
    pub fn fail(&mut self, error: &RunError, (message, now): (MessageId, UnixMillis)) {
        failures::report(message, self.target.account, error);
        let Sorted { failure, script, .. } = &mut self.sorted;
        *failure = failure.take().or_else(|| script.as_ref()?.failure(error, (message, now)));
    }
}

impl Delivery {
    pub(super) async fn plan<'a>(
        &self,
        (shard, arrival): (GroupId, &Arrival),
        target: &'a LocalTarget,
        decision: Decision,
        redirects: &mut Redirects,
    ) -> Result<Plan<'a>, Reply> {
        let (id, to, recipient) = (arrival.id, &target.address, target.other_recipient());
        let trace_rejection = || tracing::debug!(target: TRACE, %id, to, recipient, "{}", TraceEvent::RejectedByScript);
        let sorted = match decision {
            Decision::Refused(reply) => {
                if reply.is_permanent() {
                    trace_rejection();
                }
                return Err(reply);
            }
            Decision::AsAddressed => Sorted { copies: vec![Copy::as_addressed(target)], ..Sorted::default() },
            Decision::Sorted(sorted) => *sorted,
        };
        let is_rejected = sorted.mails.iter().any(|(mail, _)| mail.purpose == Purpose::Rejection);
        if is_rejected {
            trace_rejection();
        }
        let is_discarded = sorted.copies.is_empty() && sorted.redirects.is_empty() && !is_rejected;
        let mut plan = Plan { target, sorted, sent: Vec::new(), intents: Vec::new(), is_discarded };
        if !plan.sorted.redirects.is_empty() {
            self.plan_redirects((shard, &arrival.at(target)), &mut plan, redirects).await?;
        }
        Ok(plan)
    }

    /// A redirect that is not made loses no mail (RFC 5228 section 2.10.6): the message is kept.
    async fn plan_redirects(
        &self,
        (shard, arrival): (GroupId, &Arrival),
        plan: &mut Plan<'_>,
        known: &mut Redirects,
    ) -> Result<(), Reply> {
        let (target, lineage) = (plan.target, self.lineage(arrival).await?);
        // The sender of mail to a mask is not told if its redirect fails.
        let mut must_keep = target.mask.is_some();
        for redirect in std::mem::take(&mut plan.sorted.redirects) {
            let (origin, to) = (redirect.origin, redirect.address.to_string());
            let redirected = match known.entry((target.account, to.clone())) {
                Entry::Occupied(known) => known.get().clone(),
                Entry::Vacant(new) => new.insert(self.redirect(arrival, &lineage, target, redirect).await).clone(),
            };
            let intent = record::of_intent(arrival.id, target.account, &to);
            match redirected {
                Ok(Redirected::Now(sent)) if is_spam(target) && sent.leads_outside() => {
                    tracing::info!(id = %arrival.id, alias = target.address, "{}", TraceEvent::JunkNotForwarded);
                    must_keep = true;
                }
                Ok(Redirected::Now(sent)) => {
                    plan.sent.push((sent.id(), Some(sent)));
                    plan.intents.push(intent);
                }
                Ok(Redirected::Before { id, may_be_loop }) => {
                    trace_sent(arrival.id, target, (id, &to));
                    plan.sent.push((id, None));
                    must_keep |= may_be_loop && !self.is_recorded(shard, intent, target.account).await?;
                }
                Err(reply) if reply.is_permanent() => {
                    let error = origin.error(format!("cannot redirect the message to {to}: {reply}"));
                    plan.fail(&error, (arrival.id, self.clock.now()));
                    must_keep = true;
                }
                Err(reply) => return Err(reply),
            }
        }
        if must_keep && plan.sorted.copies.is_empty() {
            plan.sorted.copies.push(Copy::as_addressed(target));
        }
        Ok(())
    }
}
