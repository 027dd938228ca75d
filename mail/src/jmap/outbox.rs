//! Mail that owners send without SMTP: their messages made ready for the queue of their shard.

use crate::TRACE;
use crate::delivery::{Delivery, Message, overlaps};
use crate::directory::Directory;
use crate::inbound::HeaderNames;
use crate::recipients::{Fanout, LIST_TOO_LARGE, Policy, Sender, WITHHELD, forwarding_marks};
use crate::sending_rate::SendingRate;
use crate::trace::TraceEvent;
use futures::future::BoxFuture;
use model::mailbox::row::seconds;
use model::{AccountId, BodyRef, MessageId, UnixMillis};
use protocols::imap::store::StoreError;
use protocols::jmap::compose::{Composition, Piece};
use protocols::jmap::{Outgoing, Prepared, Refused};
use protocols::limits::jmap::SUBMISSION_OVERLAPS_MAX;
use protocols::smtp::received::{by_http, return_path};

/// What it takes to send. Clones share everything.
#[derive(Clone)]
pub struct Outbox {
    /// Where addresses lead.
    pub directory: Directory,
    /// Knows how long is tried.
    pub delivery: Delivery,
    /// This host's name in trace fields and Message-IDs.
    pub hostname: String,
    /// Bounds what users send.
    pub sending: SendingRate,
}

/// Keeps the bytes of a message, so that an entry can name them.
pub trait Stage: Send {
    /// Stages a message.
    fn stage(&mut self, message: Composition) -> BoxFuture<'_, Result<BodyRef, StoreError>>;
}

impl Outbox {
    /// The queued messages that carry a message of an account: one for mailboxes here and one for hosts outside. They wait for its time.
    ///
    /// # Errors
    /// [`Refused`].
    pub async fn make_ready(
        &self,
        stage: &mut dyn Stage,
        (owner, id): (AccountId, MessageId),
        now: UnixMillis,
        message: Outgoing,
    ) -> Result<Prepared, Refused> {
        let Outgoing { header, content, mail, recipients, send_at } = message;
        let policy = Policy { directory: &self.directory, hostname: &self.hostname, now };
        let (mut resolved, mut invalid) = (Vec::with_capacity(recipients.len()), Vec::new());
        let sender = Sender { account: Some(owner), address: mail.sender.as_ref(), is_trusted: false };
        let mut fanout = Fanout::default();
        for recipient in &recipients {
            match policy.check_recipient(sender, recipient).await {
                Ok(found) => {
                    let too_many = |limit| Refused::TooManyMembers(format!("Too many recipients ({limit})"));
                    fanout.try_add(&found).map_err(too_many)?;
                    resolved.push(found);
                }
                Err(reply) if reply.enhanced() == Some(LIST_TOO_LARGE) => {
                    return Err(Refused::TooManyMembers(reply.text().to_owned()));
                }
                Err(reply) if reply.is_permanent() || reply.enhanced() == Some(WITHHELD) => {
                    invalid.push(recipient.address.to_string());
                }
                Err(_) => return Err(Refused::Unavailable),
            }
        }
        if !invalid.is_empty() {
            return Err(Refused::Recipients(invalid));
        }
        if !self.sending.take(owner, u32::try_from(recipients.len()).unwrap_or(u32::MAX), now) {
            if let Ok(Some(row)) = self.directory.account_by_id(owner) {
                self.sending.log_refusal(owner, &row.address, now);
            }
            let limit = self.sending.limit();
            let can_wait = recipients.len() <= limit as usize;
            return Err(if can_wait { Refused::TooMany(limit) } else { Refused::OverHourlyLimit(limit) });
        }
        let received =
            by_http(&self.hostname, &id.to_hex(), seconds(now)) + &forwarding_marks(&self.directory, id, &resolved);
        let copies = policy.archive_copies(sender, &resolved).map_err(|_| Refused::Unavailable)?;
        let overlaps = overlaps(&resolved).take(SUBMISSION_OVERLAPS_MAX).collect();
        resolved.extend(copies);
        let mut body = async |wanted: bool, top: String| {
            if !resolved.iter().flat_map(|to| &to.targets).any(|target| target.is_local() == wanted) {
                return Ok(None);
            }
            let top = [top.as_bytes(), received.as_bytes(), &header].concat();
            let rest = Piece::Blob { source: content.clone(), is_encoded: false };
            let whole = Composition { pieces: vec![Piece::Bytes(top), rest] };
            stage.stage(whole).await.map(Some).map_err(|_| Refused::Unavailable)
        };
        // RFC 5321 section 4.4: final delivery puts the reverse path on top.
        let local_body = body(true, return_path(mail.sender.as_ref())).await?;
        let outside_body = body(false, String::new()).await?;
        let message =
            Message { id, accepted_at: now, mail, recipients: resolved, local_body, outside_body, quarantine: None };
        let queued = self.delivery.prepare_rows(self.delivery.queued(&message, send_at)).await;
        let queued = queued.map_err(|_| Refused::Unavailable)?;
        if let Some(message_id) = HeaderNames::of(&header).message_id {
            tracing::debug!(target: TRACE, %id, message_id, "{}", TraceEvent::SubmittedViaJmap);
        }
        message.recipients.iter().for_each(|to| to.trace_left_out(id));
        Ok(Prepared { queued, overlaps })
    }
}
