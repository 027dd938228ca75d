//! Turns the mail of a plan into queue rows of its transaction, as mail that the calendar's owner submits. The queue
//! signs it, and holds it if the account's outgoing mail is held.

use super::DavBackend;
use crate::limits::dav::INLINE_MAIL_BYTES_MAX;
use bytes::Bytes;
use cluster::Push;
use mail_core::accounts::Account;
use mail_core::body::BodyWriter;
use mail_core::trace::TraceEvent;
use mail_flow::delivery::{Message, Withheld};
use mail_flow::outbox::{Addressed, Draft, section_bytes};
use mail_flow::recipients::Resolved;
use model::limits::INLINE_BODY_BYTES_MAX;
use model::{BodyHash, BodyRef, UnixMillis};
use protocols_base::address::Address;
use protocols_base::mime::{fields, read_range};
use protocols_dav::{Context, Error, Plan};
use protocols_jmap::Refused;
use protocols_smtp::{Body, Mail, Recipient};
use std::collections::BTreeSet;
use std::future::ready;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Readiness {
    Ready,
    /// The context has more undeliverable addresses, which the event must record.
    PlanAgain,
}

/// A message whose recipients were all accepted.
struct Accepted {
    envelope: Mail,
    recipients: Vec<Resolved>,
    /// As the event names them.
    to: Vec<String>,
    text: Vec<u8>,
}

/// A message that the content filters and the global script `before` have let pass.
struct Screened {
    draft: Draft,
    withheld: Option<Withheld>,
    text: Bytes,
}

impl DavBackend {
    /// `charged` counts the recipients that earlier plans of this step have taken from the hourly limit.
    pub(super) async fn add_mail(
        &self,
        owner: &Account,
        plan: &mut Plan,
        context: &mut Context,
        event: TraceEvent,
        charged: &mut usize,
    ) -> Result<Readiness, Error> {
        let (now, mut accepted, mut refused) = (context.now, Vec::new(), BTreeSet::new());
        for mut mail in std::mem::take(&mut plan.messages) {
            // So each new plan has fewer recipients to refuse.
            mail.to.retain(|to| !context.undeliverable.contains(to));
            if !mail.to.is_empty() {
                accepted.extend(self.accept(owner, mail, now, &mut refused).await?);
            }
        }
        if !refused.is_empty() {
            context.undeliverable.extend(refused);
            return Ok(Readiness::PlanAgain);
        }
        let recipients: usize = accepted.iter().map(|message| message.recipients.len()).sum();
        if recipients > *charged {
            self.outbox.charge(owner.id, recipients - *charged, now).map_err(refusal)?;
            *charged = recipients;
        }

        let mut screened = Vec::new();
        for Accepted { envelope, recipients, to, text } in accepted {
            let draft = Draft::new(self.mailboxes.proposer.operation(), envelope, recipients);
            match Box::pin(self.screen(owner, draft, text, now)).await {
                Err(Refused::Filtered(reply)) if reply.is_permanent() => refused.extend(to),
                outcome => screened.extend(outcome.map_err(refusal)?),
            }
        }
        if !refused.is_empty() {
            context.undeliverable.extend(refused);
            return Ok(Readiness::PlanAgain);
        }

        let mut inline_bytes = 0;
        for Screened { draft, withheld, text } in screened {
            let addressed = self.outbox.address(owner.id, now, draft).map_err(refusal)?;
            let Addressed { message, local_top, outside_top } = addressed;
            let local_body = local_top.map(|top| add_body(plan, &top, &text, &mut inline_bytes));
            let outside_body = outside_top.map(|top| add_body(plan, &top, &text, &mut inline_bytes));
            let message = Message { local_body, outside_body, ..message };
            let rows = self.outbox.rows((&message, withheld.as_ref()), &text, now, event).await;
            plan.transaction.messages.extend(rows.map_err(refusal)?);
        }
        Ok(Readiness::Ready)
    }

    /// `None` if a filter discards it.
    async fn screen(
        &self,
        owner: &Account,
        mut draft: Draft,
        mut text: Vec<u8>,
        now: UnixMillis,
    ) -> Result<Option<Screened>, Refused> {
        if self.outbox.has_filters() {
            let (pieces, below) = (&self.mailboxes.pieces, text.split_off(section_bytes(&text)));
            let mut rest = BodyWriter::new(&self.mailboxes.proposer.cluster.bodies(), pieces);
            rest.write(&below, || ready(Push::empty())).await.map_err(|_| Refused::Unavailable)?;
            if !self.outbox.filter(owner, &mut draft, (&mut text, &mut rest), pieces, now).await? {
                return Ok(None);
            }
            // A plan has its mail in memory.
            let whole = rest.inspect(text, |source, size| read_range(source, 0..size, usize::MAX)).await;
            text = whole.and_then(|whole| whole).map_err(|_| Refused::Unavailable)?;
        }

        let text = Bytes::from(text);
        let (hash, size) = (BodyHash(*blake3::hash(&text).as_bytes()), text.len() as u64);
        let body = BodyRef { hash, size, inline: Some(text.clone()) };
        let withheld = self.outbox.ask_before(owner, &mut draft, &body).await?;
        Ok(Some(Screened { draft, withheld, text }))
    }

    /// `None` after adding to `refused`. What can never be sent does not stop the change: the event could not even be
    /// deleted then.
    async fn accept(
        &self,
        owner: &Account,
        mail: protocols_dav::Mail,
        now: UnixMillis,
        refused: &mut BTreeSet<String>,
    ) -> Result<Option<Accepted>, Error> {
        let protocols_dav::Mail { from, to, message: text } = mail;
        let mut refuse = |addresses: Vec<String>, reason: &str| {
            tracing::info!(
                account = owner.address,
                recipients = addresses.len(),
                reason,
                "scheduling message not sent"
            );
            refused.extend(addresses);
        };
        if let Some(reason) = self.obstacle(owner, &from, text.len(), now)? {
            refuse(to, reason);
            return Ok(None);
        }
        let parsed = Vec::from_iter(to.iter().map(|address| Address::parse(address).ok()));
        let recipients = Vec::from_iter(parsed.iter().flatten().cloned().map(Recipient::new));
        let smtputf8 = !from.is_ascii()
            || to.iter().any(|address| !address.is_ascii())
            || fields(&text).any(|field| !field.whole.is_ascii());
        let body = if text.is_ascii() { Body::SevenBit } else { Body::EightBit };
        let envelope = Mail { sender: Address::parse(&from).ok(), body, smtputf8, ..Mail::default() };
        let invalid = match self.outbox.resolve(owner.id, &envelope, &recipients, now).await {
            Ok(recipients) if recipients.len() == to.len() => {
                return Ok(Some(Accepted { envelope, recipients, to, text }));
            }
            Ok(_) => Vec::new(),
            Err(Refused::Recipients(invalid)) => invalid,
            Err(Refused::TooManyMembers(reason)) => {
                refuse(to, &reason);
                return Ok(None);
            }
            Err(other) => return Err(refusal(other)),
        };
        let is_invalid = |parsed: &Option<Address>| parsed.as_ref().is_none_or(|it| invalid.contains(&it.to_string()));
        let named = to.into_iter().zip(parsed).filter(|(_, parsed)| is_invalid(parsed));
        refuse(named.map(|(address, _)| address).collect(), "unknown recipients, or restricted lists");
        Ok(None)
    }

    /// Why the owner cannot send this message to anybody.
    fn obstacle(
        &self,
        owner: &Account,
        from: &str,
        size: usize,
        now: UnixMillis,
    ) -> Result<Option<&'static str>, Error> {
        // The owner may be disabled: the change is then that of a guest or an administrator.
        let is_own = self.outbox.policy(now).may_send_as(owner.id, from).map_err(|_| Error::Unavailable)?;
        if !is_own || Address::parse(from).is_err() {
            return Ok(Some("the From address does not belong to the account"));
        }
        Ok((size as u64 > self.mailboxes.message_bytes_max()).then_some("the message exceeds message-size"))
    }
}

/// Inside the entry while `inline_bytes` allows, and otherwise among the bodies to stage.
fn add_body(plan: &mut Plan, top: &str, text: &[u8], inline_bytes: &mut usize) -> BodyRef {
    let bytes = Bytes::from([top.as_bytes(), text].concat());
    let (hash, size) = (BodyHash(*blake3::hash(&bytes).as_bytes()), bytes.len() as u64);
    if bytes.len() <= INLINE_BODY_BYTES_MAX && *inline_bytes + bytes.len() <= INLINE_MAIL_BYTES_MAX {
        *inline_bytes += bytes.len();
        return BodyRef { hash, size, inline: Some(bytes) };
    }
    plan.large.push(bytes);
    BodyRef { hash, size, inline: None }
}

fn refusal(refused: Refused) -> Error {
    match refused {
        Refused::TooMany(limit) | Refused::OverHourlyLimit(limit) => {
            Error::Status(429, format!("An account can send mail to {limit} recipients within an hour."))
        }
        Refused::Recipients(_)
        | Refused::TooManyMembers(_)
        | Refused::TooLarge(_)
        | Refused::Filtered(_)
        | Refused::Unavailable => Error::Unavailable,
    }
}
