//! What scripts send: messages that go on to others, and messages that they write. Each is queued once, under an id that follows from
//! the message that caused it.

use super::filtering::unread;
use super::script_copies::Content;
use super::{Delivery, Message, enqueue, listed, shard_for, unavailable};
use crate::TRACE;
use crate::limits::ACCEPT_PATIENCE;
use crate::optional::Step;
use crate::recipients::{Fanout, LocalTarget, Resolved, Sender};
use crate::replication::propose::propose_until;
use crate::scripts::{Arrival, Filters};
use crate::trace::TraceEvent;
use cluster::runtime::blocking;
use model::directory::view::Target;
use model::mailbox::row::seconds;
use model::queue::QueueCommand;
use model::{AccountId, BodyRef, Command, MessageId, Reply as Applied};
use protocols::address::Address;
use protocols::mime::fields;
use protocols::sieve::{NewMail, Purpose, Redirect};
use protocols::smtp::received::{by_script, return_path};
use protocols::smtp::{Body, EnhancedCode, Mail, OriginalRecipient, Recipient, Reply};
use spam::Verdict;
use std::io;
use std::sync::Arc;

/// A message that is ready to be queued.
pub(super) struct Sent {
    mail: Mail,
    recipients: Vec<Resolved>,
    /// Its bytes with Return-Path, for mailboxes here.
    local_body: Option<BodyRef>,
    outside_body: Option<BodyRef>,
    /// Whether the arrived message could vanish without it: a redirect, or the notice of a rejection.
    is_required: bool,
}

impl Sent {
    /// The message for somebody else. Its envelope sender stays, and hears when it cannot be delivered.
    pub(super) async fn redirect(
        delivery: &Delivery,
        filters: &Filters,
        arrival: &Arrival,
        target: &LocalTarget,
        redirect: Redirect,
    ) -> Result<Sent, Reply> {
        let from = target.address.clone();
        if delivery.has_passed(arrival, &from).await.map_err(|error| unread(&error))? {
            return Err(Reply::new(554, EnhancedCode::new(5, 4, 6), "Redirect loop detected"));
        }
        let kind = if from.is_ascii() { "rfc822" } else { "utf-8" };
        let original = Some(OriginalRecipient { address_type: kind.to_owned(), address: from.clone() });
        let recipient = Recipient { original, notify: redirect.notify, ..Recipient::new(redirect.address) };
        let (now, is_edited) = (delivery.clock.now(), redirect.edited.is_some());
        let received = by_script(filters.policy(now).hostname, &arrival.id.to_hex(), seconds(now));
        let verdict = target.verdict.as_ref().map(|own| Verdict::of(own.shared_reasons(), own.threshold));
        let content =
            Content::Redirected { body: arrival.body.clone(), from, edited: redirect.edited, received, verdict };
        // RET stays as it is: by it the queue knows messages that require TLS (RFC 8689).
        let mut mail = Mail { size: None, ..arrival.mail.clone() };
        if is_edited && mail.body == Body::SevenBit {
            mail.body = Body::EightBit;
        }
        mail.deliver_by = redirect.deliver_by;
        // RFC 6009 sections 6.1 and 7.1: who wants reports gets them.
        let reports = redirect.notify.is_some() || redirect.ret.is_some() || redirect.deliver_by.is_some();
        if mail.sender.is_some() && reports {
            mail.sender = Address::parse(&target.address).ok();
            mail.ret = mail.ret.filter(|_| mail.requires_tls).or(redirect.ret);
        }
        Sent::prepare(delivery, filters, target.account, mail, vec![recipient], content).await
    }

    pub(super) fn leads_outside(&self) -> bool {
        self.outside_body.is_some()
    }

    /// A message that a script wrote.
    pub(super) async fn mail(
        delivery: &Delivery,
        filters: &Filters,
        account: AccountId,
        mail: &NewMail,
    ) -> Result<Sent, Reply> {
        let NewMail { sender, recipients, content, .. } = mail.clone();
        let body = if content.is_ascii() { Body::SevenBit } else { Body::EightBit };
        let smtputf8 = recipients.iter().chain(&sender).any(|address| !address.is_ascii())
            || fields(&content).any(|field| !field.whole.is_ascii());
        let envelope = Mail { sender, body, smtputf8, ..Mail::default() };
        let recipients = recipients.into_iter().map(Recipient::new).collect();
        let sent = Sent::prepare(delivery, filters, account, envelope, recipients, Content::Written(Arc::new(content)))
            .await?;
        Ok(Sent { is_required: mail.purpose == Purpose::Rejection, ..sent })
    }

    async fn prepare(
        delivery: &Delivery,
        filters: &Filters,
        account: AccountId,
        mail: Mail,
        recipients: Vec<Recipient>,
        content: Content,
    ) -> Result<Sent, Reply> {
        let (policy, mut resolved) = (filters.policy(delivery.clock.now()), Vec::new());
        let mut fanout = Fanout::default();
        for recipient in recipients {
            let to = policy.check_recipient(Sender { account: Some(account), address: None }, &recipient).await?;
            let too_many =
                |limit| Reply::new(550, EnhancedCode::new(5, 5, 3), format!("Too many recipients ({limit})"));
            fanout.try_add(&to).map_err(too_many)?;
            resolved.push(to);
        }
        let leads = |outside: bool| {
            resolved.iter().flat_map(|to| &to.targets).any(|to| matches!(to, Target::Outside(_)) == outside)
        };
        let (is_local, is_outside) = (leads(false), leads(true));
        let is_required = matches!(content, Content::Redirected { .. });
        let (bodies, path) = (delivery.cluster.bodies(), return_path(mail.sender.as_ref()));
        let staged = blocking(move || {
            // RFC 5321 section 4.4: final delivery puts the reverse path on top.
            let local = is_local.then(|| content.stage(&bodies, &path)).transpose()?;
            Ok::<_, io::Error>((local, is_outside.then(|| content.stage(&bodies, "")).transpose()?))
        });
        let staged = staged.await.unwrap_or_else(|error| Err(error.into()));
        let (local_body, outside_body) = staged.map_err(|error| unread(&error))?;
        Ok(Sent { mail, recipients: resolved, local_body, outside_body, is_required })
    }
}

impl Delivery {
    /// Queues what the script of an account sends because of a message. Only required mail can fail (I16).
    pub(super) async fn send(&self, cause: &Arrival, account: AccountId, sent: &[Sent]) -> Result<(), Reply> {
        for (number, Sent { mail, recipients, local_body, outside_body, is_required }) in sent.iter().enumerate() {
            let message = Message {
                id: caused_by(cause.id, account, number),
                accepted_at: self.clock.now(),
                mail: mail.clone(),
                recipients: recipients.clone(),
                local_body: local_body.clone(),
                outside_body: outside_body.clone(),
                quarantine: None,
            };
            let messages = self.prepare_rows(enqueue::rows(&message, |_| true, &self.retry.get())).await?;
            let command = Command::Queue(match mail.deliver_by {
                Some(by) => QueueCommand::EnqueueBy { by, messages },
                None => QueueCommand::Enqueue(messages),
            });
            // The same shard wherever it is proposed: each remembers its own operations.
            let shard = shard_for(self.cluster.shards(), message.id, |_| false);
            let refusal = match propose_until(&self.cluster, shard, message.id, command, ACCEPT_PATIENCE).await {
                Ok(Applied::Done) => {
                    let to = listed(recipients.iter().map(|to| to.recipient.address.to_string()));
                    tracing::debug!(
                        target: TRACE, id = %cause.id, sent = %message.id, to, "{}", TraceEvent::SentByScript
                    );
                    continue;
                }
                Ok(_) => unavailable(),
                Err(error) => self.refusal(shard, &error),
            };
            if *is_required {
                return Err(refusal);
            }
            Step::Script.report_failure(cause.id, refusal);
        }
        Ok(())
    }
}

/// The id of a message that a script sends: the same when the delivery is tried again. Its last bit is left to [`enqueue::rows`].
pub(super) fn caused_by(cause: MessageId, account: AccountId, number: usize) -> MessageId {
    let mut hash = blake3::Hasher::new();
    hash.update(&cause.0).update(&account.0.to_be_bytes()).update(&(number as u64).to_be_bytes());
    let mut random = [0; 10];
    hash.finalize_xof().fill(&mut random);
    MessageId::new(cause.millis(), random)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_message_causes_has_one_id_for_each_account_and_number() {
        let cause = MessageId::new(9, [1; 10]);
        let id = |account, number| caused_by(cause, AccountId(account), number);
        assert_eq!((id(1, 0), id(1, 0).millis()), (id(1, 0), 9));
        assert!(id(1, 0) != id(1, 1) && id(1, 0) != id(2, 0));
    }
}
