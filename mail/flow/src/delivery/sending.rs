//! What scripts send: messages that go on to others, and messages that they write. Each is queued once, under an id that follows from
//! the message that caused it.

use super::filtering::unread;
use super::lineage::Lineage;
use super::numbered::Places;
use super::script_copies::Content;
use super::{Delivery, Message, enqueue, listed, record, shard_for, unavailable};
use crate::recipients::{ARCHIVE_COPY, Fanout, LocalTarget, Policy, Resolved, Sender, WITHHELD};
use crate::scripts::Arrival;
use cluster::runtime::blocking;
use faults::Fault;
use mail_core::TRACE;
use mail_core::directory::fold;
use mail_core::optional::Step;
use mail_core::trace::TraceEvent;
use model::directory::view::Target;
use model::mailbox::row::seconds;
use model::queue::QueueCommand;
use model::queue::row::Record;
use model::{AccountId, Command, GroupId, MessageId, Read, ReadError, Reply as Applied, codec, key};
use protocols::address::Address;
use protocols::mime::fields;
use protocols::sieve::{NewMail, Purpose, Redirect};
use protocols::smtp::received::{by_script, return_path};
use protocols::smtp::{Body, EnhancedCode, Mail, Notify, OriginalRecipient, Recipient, Reply};
use serde::Serialize;
use spam::{Cause, Reason, Verdict};
use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

/// A message that is ready to be queued.
pub(super) struct Sent {
    message: Message,
    /// What mailboxes record it under, if it is a redirect or its cause has [`Arrival::recorded_as`].
    record: Option<Record>,
    /// Whether the arrived message could vanish without it: a redirect, or the notice of a rejection.
    is_required: bool,
}

#[derive(Clone)]
pub(super) enum Redirected {
    Now(Arc<Sent>),
    /// The account has redirected this message, or another copy of its origin, to that target.
    Before {
        id: MessageId,
        /// Whether that redirect may have ended in the same way, so that no mailbox would have the message.
        may_be_loop: bool,
    },
}

impl Sent {
    pub(super) fn id(&self) -> MessageId {
        self.message.id
    }

    pub(super) fn is_required(&self) -> bool {
        self.is_required
    }

    pub(super) fn leads_outside(&self) -> bool {
        self.message.outside_body.is_some()
    }
}

/// A message is kept, not deferred, if its script writes to a withheld address.
fn without_waiting(reply: Reply) -> Reply {
    if reply.enhanced() == Some(WITHHELD) {
        return Reply::new(550, EnhancedCode::new(5, 2, 1), "This mailbox is not ready");
    }
    reply
}

impl Delivery {
    /// The message for somebody else. Its envelope sender stays, and hears when it cannot be delivered. A mask takes
    /// the place of the account and of that sender, since a bounce would say where the mask leads.
    pub(super) async fn redirect(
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
        let cause = record::of_row(arrival.id, arrival.recorded_as, self.clock.now());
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
        let recipients = self.resolve(target.account, vec![recipient]).await?;
        let id = id_for(lineage.has_left);
        for id in lineage.has_left.then(|| id_for(false)).into_iter().chain([id]) {
            if self.is_queued(id).await? {
                return Ok(Redirected::Before { id, may_be_loop: lineage.has_left || !leads(&recipients, true) });
            }
        }
        let (now, is_edited) = (self.clock.now(), redirect.edited.is_some());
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
        let message = self.stage(id, mail, recipients, content).await?;
        Ok(Redirected::Now(Arc::new(Sent { message, record, is_required: true })))
    }

    /// A message that a script wrote.
    pub(super) async fn write(
        &self,
        (id, record): (MessageId, Option<Record>),
        account: AccountId,
        mail: &NewMail,
    ) -> Result<Sent, Reply> {
        let NewMail { sender, recipients, content, .. } = mail.clone();
        let body = if content.is_ascii() { Body::SevenBit } else { Body::EightBit };
        let smtputf8 = recipients.iter().chain(&sender).any(|address| !address.is_ascii())
            || fields(&content).any(|field| !field.whole.is_ascii());
        let envelope = Mail { sender, body, smtputf8, ..Mail::default() };
        let recipients = self.resolve(account, recipients.into_iter().map(Recipient::new).collect()).await?;
        let message = self.stage(id, envelope, recipients, Content::Written(Arc::new(content))).await?;
        Ok(Sent { message, record, is_required: mail.purpose == Purpose::Rejection })
    }

    fn policy(&self) -> Result<Policy<'_>, Reply> {
        Ok(self.filters.as_ref().ok_or_else(unavailable)?.policy(self.clock.now()))
    }

    pub(super) async fn resolve(&self, account: AccountId, recipients: Vec<Recipient>) -> Result<Vec<Resolved>, Reply> {
        let (policy, mut fanout, mut resolved) = (self.policy()?, Fanout::default(), Vec::new());
        for recipient in recipients {
            let to = policy
                .check_recipient(Sender { account: Some(account), address: None, is_trusted: false }, &recipient)
                .await
                .map_err(without_waiting)?;
            let too_many =
                |limit| Reply::new(550, EnhancedCode::new(5, 5, 3), format!("Too many recipients ({limit})"));
            fanout.try_add(&to).map_err(too_many)?;
            resolved.push(Resolved { is_from_script: true, ..to });
        }
        Ok(resolved)
    }

    pub(super) async fn stage(
        &self,
        id: MessageId,
        mail: Mail,
        recipients: Vec<Resolved>,
        content: Content,
    ) -> Result<Message, Reply> {
        let (is_local, is_outside) = (leads(&recipients, false), leads(&recipients, true));
        let (bodies, path) = (self.cluster.bodies(), return_path(mail.sender.as_ref()));
        let staged = blocking(move || {
            // RFC 5321 section 4.4: final delivery puts the reverse path on top.
            let local = is_local.then(|| content.stage(&bodies, &path)).transpose()?;
            Ok::<_, io::Error>((local, is_outside.then(|| content.stage(&bodies, "")).transpose()?))
        });
        let staged = staged.await.unwrap_or_else(|error| Err(error.into()));
        let (local_body, outside_body) = staged.map_err(|error| unread(&error))?;
        recipients.iter().for_each(|to| to.trace_left_out(id));
        Ok(Message { id, accepted_at: self.clock.now(), mail, recipients, local_body, outside_body, quarantine: None })
    }

    /// The same wherever the message is proposed: each shard remembers its own operations.
    pub(super) fn shard_of_sent(&self, id: MessageId) -> GroupId {
        shard_for(self.cluster.shards(), id, |_| false)
    }

    pub(super) async fn is_queued(&self, id: MessageId) -> Result<bool, Reply> {
        let rows = self.rows(self.shard_of_sent(id)).await?;
        let found = blocking(move || is_done(&rows, id)).await;
        found.map_err(|error| unread(&error))?.map_err(|error| unread(&error))
    }

    /// Proposes a command once for each operation id (I8).
    pub(super) async fn queue_under(&self, operation: MessageId, command: Command) -> Result<(), Reply> {
        match self.propose_in(self.shard_of_sent(operation), operation, command).await? {
            Applied::Done => Ok(()),
            _ => Err(unavailable()),
        }
    }

    /// Queues it under `id`. Afterwards [`Self::is_queued`] is true for its own id too.
    async fn queue_sent(&self, sent: &Sent, id: MessageId) -> Result<(), Reply> {
        let Sent { message, record, .. } = sent;
        let rows = enqueue::rows(&Message { id, ..message.clone() }, None, &self.retry.get());
        let mut messages = self.prepare_rows(rows).await?;
        if let Some(record) = record {
            enqueue::record_as(&mut messages, *record);
        }
        let command = Command::Queue(match message.mail.deliver_by {
            Some(by) => QueueCommand::EnqueueBy { by, messages },
            None => QueueCommand::Enqueue(messages),
        });
        self.queue_under(id, command).await?;
        if id != message.id {
            self.mark(message.id).await?;
        }
        Ok(())
    }

    /// Queues what the script of an account sends because of a message, unless `queued` has it. Only required mail can
    /// fail (I16); false if other mail has. With `places` the ids are numbered.
    pub(super) async fn send(
        &self,
        cause: MessageId,
        (target, places): (&LocalTarget, Option<Places>),
        sent: &[(MessageId, Option<Arc<Sent>>)],
        queued: &mut BTreeSet<MessageId>,
    ) -> Result<bool, Reply> {
        let mut is_complete = true;
        for (number, (_, sent)) in sent.iter().enumerate() {
            let Some(sent) = sent.as_deref() else { continue };
            let message = &sent.message;
            let to = listed(message.recipients.iter().map(|to| to.recipient.address.to_string()));
            if queued.contains(&message.id) {
                trace_sent(cause, target, (message.id, &to));
                continue;
            }
            let id = places.map_or(message.id, |places| places.id(number));
            let refusal = match self.queue_sent(sent, id).await {
                Ok(()) => {
                    queued.insert(message.id);
                    trace_sent(cause, target, (id, &to));
                    continue;
                }
                Err(refusal) => refusal,
            };
            if sent.is_required {
                return Err(refusal);
            }
            Step::Script.report_failure(cause, refusal);
            is_complete = false;
        }
        Ok(is_complete)
    }
}

/// Whether a shard remembers that it has carried an operation out.
pub(super) fn is_done(rows: &dyn Read, operation: MessageId) -> Result<bool, ReadError> {
    let reply: Option<Applied> = rows.get(&key::operation(operation))?.map(|row| codec::decode(&row)).transpose()?;
    Ok(reply == Some(Applied::Done))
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

fn leads(recipients: &[Resolved], outside: bool) -> bool {
    recipients.iter().flat_map(|to| &to.targets).any(|to| matches!(to, Target::Outside(_)) == outside)
}

pub(super) fn trace_sent(id: MessageId, target: &LocalTarget, (sent, to): (MessageId, &str)) {
    tracing::debug!(target: TRACE, %id, %sent, to, recipient = %target.recipient, "{}", TraceEvent::SentByScript);
}

/// The id of what a message causes in an account: the same when the delivery is tried again. Its last byte is left to
/// [`enqueue::rows`].
pub(super) fn caused_by(cause: MessageId, account: AccountId, what: impl Serialize) -> MessageId {
    let mut random = [0; 10];
    blake3::Hasher::new().update(&codec::encode(&(cause, account, what))).finalize_xof().fill(&mut random);
    MessageId::new(cause.millis(), random)
}

/// The id of a redirect, by its folded target and what [`Lineage`] knows of the message.
pub(super) fn id_of_redirect(cause: MessageId, account: AccountId, what: (&str, &Option<String>, bool)) -> MessageId {
    let (to, message_id, has_left) = what;
    caused_by(cause, account, ("redirect", to, message_id, has_left))
}

/// The id of the message that a run has written as its `number`th. Equal ones for several recipients share it.
pub(super) fn id_of_mail(cause: MessageId, target: &LocalTarget, (number, mail): (usize, &NewMail)) -> MessageId {
    let account = target.account;
    match mail.purpose {
        Purpose::Vacation { key, .. } => caused_by(cause, account, ("vacation", key)),
        Purpose::Rejection => caused_by(cause, account, ("rejection", fold(&target.recipient.to_string()))),
        Purpose::Notification => {
            let to = Vec::from_iter(mail.recipients.iter().map(ToString::to_string));
            caused_by(cause, account, ("notification", number, to, &mail.subject))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_message_causes_has_one_id_for_each_account_and_purpose() {
        let cause = MessageId::new(9, [1; 10]);
        let id = |account, what| caused_by(cause, AccountId(account), what);
        assert_eq!((id(1, "a"), id(1, "a").millis()), (id(1, "a"), 9));
        assert!(id(1, "a") != id(1, "b") && id(1, "a") != id(2, "a"));
    }
}
