//! Prepares the redirects of a script. If two members of a list redirect to each other, each redirect must be made
//! once and some mailbox must keep the message: the lineage of a message says where it has been.

use super::Effects;
use super::lineage::Lineage;
use super::sending::{resolve, trace_sent};
use crate::delivery::commit::{Content, leads, read_head, stage};
use crate::delivery::plan::record::{self, id_of_redirect};
use crate::delivery::plan::{Plan, Sent};
use crate::limits::LINEAGE_HEADER_BYTES_MAX;
use crate::recipients::{ARCHIVE_COPY, LocalTarget};
use crate::scripts::{Arrival, Copy, is_spam};
use faults::Fault;
use mail_core::directory::fold;
use mail_core::trace::TraceEvent;
use model::mailbox::row::seconds;
use model::{AccountId, MessageId};
use protocols_base::address::Address;
use protocols_sieve::Redirect;
use protocols_smtp::received::by_script;
use protocols_smtp::{Body, EnhancedCode, Mail, Notify, OriginalRecipient, Recipient, Reply};
use spam::{Cause, Reason, Verdict};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

/// The redirects of one delivery by account and target, so that a body is staged once for all recipients.
pub type Redirects = BTreeMap<(AccountId, String), Result<Redirected, Reply>>;

#[derive(Clone)]
pub enum Redirected {
    Now(Arc<Sent>),
    /// The account has redirected this message, or another copy of its origin, to that target.
    Before {
        id: MessageId,
        /// Whether that redirect may have ended in the same way, so that no mailbox would have the message.
        may_be_loop: bool,
    },
}

impl Effects<'_> {
    /// A redirect that is not made loses no mail (RFC 5228 section 2.10.6): the message is kept.
    pub async fn plan_redirects(&self, plan: &mut Plan<'_>, known: &mut Redirects) -> Result<(), Reply> {
        if plan.sorted.redirects.is_empty() {
            return Ok(());
        }
        let target = plan.target;
        let arrival = &*self.arrival.at(target);
        let header = read_head(&self.shards.cluster, &arrival.body, LINEAGE_HEADER_BYTES_MAX).await?;
        let lineage = Lineage::of(&header, arrival.id, self.shards.clock.now());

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
                Ok(Redirected::Now(sent)) if is_spam(target) && sent.message.outside_body.is_some() => {
                    tracing::info!(id = %arrival.id, alias = target.address, "{}", TraceEvent::JunkNotForwarded);
                    must_keep = true;
                }
                Ok(Redirected::Now(sent)) => {
                    plan.sent.push((sent.message.id, Some(sent)));
                    plan.intents.push(intent);
                }
                Ok(Redirected::Before { id, may_be_loop }) => {
                    trace_sent(arrival.id, target, (id, &to));
                    plan.sent.push((id, None));
                    must_keep |= may_be_loop && !self.shards.is_recorded(self.shard, intent, target.account).await?;
                }
                Err(reply) if reply.is_permanent() => {
                    let error = origin.error(format!("cannot redirect the message to {to}: {reply}"));
                    plan.fail(&error, (arrival.id, self.shards.clock.now()));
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

    /// The message for somebody else. Its envelope sender stays, and hears when it cannot be delivered. A mask takes
    /// the place of the account and of that sender, since a bounce would say where the mask leads.
    async fn redirect(
        &self,
        arrival: &Arrival,
        lineage: &Lineage,
        target: &LocalTarget,
        redirect: Redirect,
    ) -> Result<Redirected, Reply> {
        let mask = target.mask.as_ref().map(|_| target.recipient.to_string());
        let from = mask.as_ref().unwrap_or(&target.address);
        if lineage.has_passed(from) {
            return Err(Reply::new(554, EnhancedCode::new(5, 4, 6), "Redirect loop detected"));
        }
        if self.policy()?.is_removed(&redirect.address)? {
            return Err(Reply::new(550, EnhancedCode::new(5, 1, 1), "No such user here"));
        }
        let is_repeated = faults::planted(Fault::RedirectRepeated);
        let origin = if is_repeated { arrival.id } else { lineage.origin };
        let to = fold(&redirect.address.to_string());
        let id_for = |has_left: bool| id_of_redirect(origin, target.account, (&to, &lineage.message_id, has_left));
        let what = (to.as_str(), &lineage.message_id, lineage.has_left);
        let cause = record::of_row(arrival.id, arrival.recorded_as, self.shards.clock.now());
        let record = (!is_repeated).then(|| record::of_redirect(cause, target.account, what));
        // RFC 6009 sections 6.1 and 7.1: who wants reports gets them.
        let reports = redirect.notify.is_some() || redirect.ret.is_some() || redirect.deliver_by.is_some();
        let (kind, notify) = match target.is_archive_copy && !reports {
            // It stays an archive copy, since a bounce would name the archive.
            true => (ARCHIVE_COPY, Some(Notify::NEVER)),
            false => (if from.is_ascii() { "rfc822" } else { "utf-8" }, redirect.notify),
        };
        let original = Some(OriginalRecipient { address_type: kind.to_owned(), address: from.clone() });
        let recipient = Recipient { original, notify, ..Recipient::new(redirect.address) };
        let recipients = resolve(self.policy()?, target.account, vec![recipient]).await?;
        let id = id_for(lineage.has_left);
        for id in lineage.has_left.then(|| id_for(false)).into_iter().chain([id]) {
            if self.shards.is_queued(id).await? {
                return Ok(Redirected::Before { id, may_be_loop: lineage.has_left || !leads(&recipients, true) });
            }
        }
        let (now, is_edited) = (self.shards.clock.now(), redirect.edited.is_some());
        let content = Content::Redirected {
            body: arrival.body.clone(),
            lineage: lineage.fields(from),
            edited: redirect.edited,
            received: by_script(self.policy()?.hostname, &arrival.id.to_hex(), seconds(now)),
            verdict: target.verdict.as_ref().map(passed_on),
        };
        // RET stays as it is: by it the queue knows messages that require TLS (RFC 8689).
        let mut mail = Mail { size: None, ..arrival.mail.clone() };
        if is_edited && mail.body == Body::SevenBit {
            mail.body = Body::EightBit;
        }
        mail.deliver_by = redirect.deliver_by;
        if mail.sender.is_some() && (reports || mask.is_some()) {
            mail.sender = Address::parse(from).ok();
            mail.ret = mail.ret.filter(|_| mail.requires_tls).or(redirect.ret);
        }
        let message = stage(self.shards, id, mail, recipients, content).await?;
        Ok(Redirected::Now(Arc::new(Sent { message, record, is_required: true })))
    }
}

/// The verdict on a redirected message. Of the account's own reasons only the decisive ones have an effect.
fn passed_on(own: &Verdict) -> Verdict {
    let mut reasons = own.shared_reasons();
    let has = |cause: Cause| own.reasons.iter().any(|reason| reason.cause == cause);
    if has(Cause::Blocked) && !has(Cause::ForwardedSpam) {
        reasons.push(Reason::decisive(Cause::ForwardedSpam));
    }
    if (has(Cause::Allowed) || has(Cause::Contact) || has(Cause::Rule)) && !has(Cause::ForwardedWanted) {
        reasons.push(Reason::decisive(Cause::ForwardedWanted));
    }
    Verdict::of(reasons, own.threshold)
}
