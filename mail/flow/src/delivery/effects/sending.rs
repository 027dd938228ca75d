//! Resolves and queues the mail that scripts send. Each message is queued once, under an id that follows from its
//! cause.

use super::Effects;
use crate::delivery::commit::{Content, stage, unavailable};
use crate::delivery::listed;
use crate::delivery::plan::{Sent, enqueue};
use crate::recipients::{Fanout, LocalTarget, Policy, Resolved, Sender, WITHHELD};
use mail_core::TRACE;
use mail_core::optional::Step;
use mail_core::trace::TraceEvent;
use model::queue::QueueCommand;
use model::queue::row::Record;
use model::{AccountId, Command, MessageId};
use protocols_base::mime::fields;
use protocols_sieve::{NewMail, Purpose};
use protocols_smtp::{Body, EnhancedCode, Mail, Recipient, Reply};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A message is kept, not deferred, if its script writes to a withheld address.
fn without_waiting(reply: Reply) -> Reply {
    if reply.enhanced() == Some(WITHHELD) {
        return Reply::new(550, EnhancedCode::new(5, 2, 1), "This mailbox is not ready");
    }
    reply
}

impl Effects<'_> {
    pub fn policy(&self) -> Result<Policy<'_>, Reply> {
        Ok(self.filters.ok_or_else(unavailable)?.policy(self.shards.clock.now()))
    }

    /// A message that a script wrote.
    pub async fn write(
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
        let recipients = resolve(self.policy()?, account, recipients.into_iter().map(Recipient::new).collect()).await?;
        let message = stage(self.shards, id, envelope, recipients, Content::Written(Arc::new(content))).await?;
        Ok(Sent { message, record, is_required: mail.purpose == Purpose::Rejection })
    }

    async fn queue_sent(&self, sent: &Sent) -> Result<(), Reply> {
        let Sent { message, record, .. } = sent;
        let rows = self.queue.rows(message, None);
        let mut messages = self.queue.prepare_rows(rows).await?;
        if let Some(record) = record {
            enqueue::record_as(&mut messages, *record);
        }
        let command = Command::Queue(match message.mail.deliver_by {
            Some(by) => QueueCommand::EnqueueBy { by, messages },
            None => QueueCommand::Enqueue(messages),
        });
        self.shards.queue_under(message.id, command).await
    }

    /// Queues what the script of an account sends because of a message, unless `queued` has it. Only required mail can
    /// fail (I16).
    pub async fn send(
        &self,
        target: &LocalTarget,
        sent: &[(MessageId, Option<Arc<Sent>>)],
        queued: &mut BTreeSet<MessageId>,
    ) -> Result<(), Reply> {
        let cause = self.arrival.id;
        for (_, sent) in sent {
            let Some(sent) = sent.as_deref() else { continue };
            let message = &sent.message;
            let to = listed(message.recipients.iter().map(|to| to.recipient.address.to_string()));
            if queued.contains(&message.id) {
                trace_sent(cause, target, (message.id, &to));
                continue;
            }
            let refusal = match self.queue_sent(sent).await {
                Ok(()) => {
                    queued.insert(message.id);
                    trace_sent(cause, target, (message.id, &to));
                    continue;
                }
                Err(refusal) => refusal,
            };
            if sent.is_required {
                return Err(refusal);
            }
            Step::Script.report_failure(cause, refusal);
        }
        Ok(())
    }
}

pub fn trace_sent(id: MessageId, target: &LocalTarget, (sent, to): (MessageId, &str)) {
    tracing::debug!(target: TRACE, %id, %sent, to, recipient = %target.recipient, "{}", TraceEvent::SentByScript);
}

/// Where the recipients of a script of `account` lead.
pub async fn resolve(
    policy: Policy<'_>,
    account: AccountId,
    recipients: Vec<Recipient>,
) -> Result<Vec<Resolved>, Reply> {
    let mut fanout = Fanout::default();
    let mut resolved = Vec::new();
    for recipient in recipients {
        let to = policy
            .check_recipient(Sender { account: Some(account), address: None, is_trusted: false }, &recipient)
            .await
            .map_err(without_waiting)?;
        let too_many = |limit| Reply::new(550, EnhancedCode::new(5, 5, 3), format!("Too many recipients ({limit})"));
        fanout.try_add(&to).map_err(too_many)?;
        resolved.push(Resolved { is_from_script: true, ..to });
    }
    Ok(resolved)
}
