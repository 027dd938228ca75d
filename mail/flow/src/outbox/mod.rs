//! Mail that owners send without SMTP: their messages made ready for the queue of their shard.

mod filtered;

pub use filtered::{Draft, section_bytes};

use crate::delivery::{Delivery, Message, Withheld, listed, overlaps};
use crate::filtering::SubmissionFilter;
use crate::inbound::HeaderNames;
use crate::recipients::{Fanout, LIST_TOO_LARGE, Policy, Resolved, Sender, WITHHELD, forwarding_marks};
use futures::future::BoxFuture;
use mail_core::TRACE;
use mail_core::accounts::Account;
use mail_core::body::{BodyWriter, Pieces};
use mail_core::directory::Directory;
use mail_core::trace::TraceEvent;
use mail_junk::spam::SpamFilter;
use mail_logins::sending_rate::SendingRate;
use model::mailbox::row::seconds;
use model::queue::{HELD, NewQueued};
use model::{AccountId, BodyRef, MessageId, UnixMillis};
use protocols_base::store::StoreError;
use protocols_jmap::compose::{Composition, Piece};
use protocols_jmap::limits::jmap::SUBMISSION_OVERLAPS_MAX;
use protocols_jmap::{Outgoing, Prepared, Refused};
use protocols_smtp::received::{by_http, return_path};
use protocols_smtp::{Mail, Recipient, Reply};
use std::sync::Arc;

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
    /// The content filters; `None` for mail that the cluster sends in an account's name.
    pub filters: Option<Arc<dyn SubmissionFilter>>,
}

/// Keeps the bytes of a message, so that an entry can name them.
pub trait Stage: Send {
    /// Stages a message.
    fn stage(&mut self, message: Composition) -> BoxFuture<'_, Result<BodyRef, StoreError>>;

    /// Writes a part of a message on this node only, for content filters.
    fn spool(&mut self, part: Composition) -> BoxFuture<'_, Result<BodyWriter, StoreError>>;

    /// Stages `top`, followed by a part from [`Self::spool`].
    fn join<'a>(&'a mut self, top: Vec<u8>, rest: &'a mut BodyWriter) -> BoxFuture<'a, Result<BodyRef, StoreError>>;

    /// The memory for large bodies.
    fn pieces(&self) -> &Pieces;
}

/// A message that lacks its bodies, with the fields above each one that it needs.
pub struct Addressed {
    pub message: Message,
    pub local_top: Option<String>,
    pub outside_top: Option<String>,
}

impl Outbox {
    /// The queued messages that carry a message of an account: one for mailboxes here and one for hosts outside. They wait for its time.
    ///
    /// # Errors
    /// [`Refused`].
    pub async fn make_ready(
        &self,
        stage: &mut dyn Stage,
        (owner, id): (&Account, MessageId),
        now: UnixMillis,
        message: Outgoing,
    ) -> Result<Prepared, Refused> {
        let Outgoing { mut header, content, mail, recipients, send_at } = message;
        let resolved = self.resolve(owner.id, &mail, &recipients, now).await?;
        self.charge(owner.id, recipients.len(), now)?;
        let mut draft = Draft::new(id, mail, resolved);
        let blob = || Piece::Blob { source: content.clone(), is_encoded: false };

        let mut filtered = None;
        if self.has_filters() {
            let empty_line = header.split_off(section_bytes(&header));
            let rest = stage.spool(Composition { pieces: vec![Piece::Bytes(empty_line), blob()] }).await;
            let (rest, pieces) = (filtered.insert(rest.map_err(|_| Refused::Unavailable)?), stage.pieces().clone());
            if !Box::pin(self.filter(owner, &mut draft, (&mut header, rest), &pieces, now)).await? {
                return Ok(Prepared { queued: Vec::new(), overlaps: Vec::new() });
            }
        }

        let overlaps = overlaps(&draft.recipients).take(SUBMISSION_OVERLAPS_MAX).collect();
        let Addressed { message, local_top, outside_top } = self.address(owner.id, now, draft.clone())?;
        let mut body = async |top: Option<String>| {
            let Some(top) = top else { return Ok(None) };
            let top = [top.as_bytes(), &header].concat();
            let staged = match &mut filtered {
                Some(rest) => stage.join(top, rest).await,
                None => stage.stage(Composition { pieces: vec![Piece::Bytes(top), blob()] }).await,
            };
            staged.map(Some).map_err(|_| Refused::Unavailable)
        };
        let local_body = body(local_top).await?;
        let outside_body = body(outside_top).await?;

        let decided = self.delivery.ask_before(Message { local_body, outside_body, ..message }, None).await;
        let (message, withheld) = decided.map_err(|reply| stopped(owner, &draft, &header, reply))?;
        let queued = self.rows((&message, withheld.as_ref()), &header, send_at, TraceEvent::SubmittedViaJmap).await?;
        Ok(Prepared { queued, overlaps })
    }

    /// Where the recipients lead, for mail of this account.
    pub async fn resolve(
        &self,
        owner: AccountId,
        mail: &Mail,
        recipients: &[Recipient],
        now: UnixMillis,
    ) -> Result<Vec<Resolved>, Refused> {
        let (policy, sender) = (self.policy(now), sender(owner, mail));
        let (mut resolved, mut invalid) = (Vec::with_capacity(recipients.len()), Vec::new());
        let mut fanout = Fanout::default();
        for recipient in recipients {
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
        if invalid.is_empty() { Ok(resolved) } else { Err(Refused::Recipients(invalid)) }
    }

    /// Counts recipients against the account's hourly limit, all or none.
    pub fn charge(&self, owner: AccountId, recipients: usize, now: UnixMillis) -> Result<(), Refused> {
        if self.sending.take(owner, u32::try_from(recipients).unwrap_or(u32::MAX), now) {
            return Ok(());
        }
        if let Ok(Some(row)) = self.directory.account_by_id(owner) {
            self.sending.log_refusal(owner, &row.address, now);
        }
        let limit = self.sending.limit();
        let can_wait = recipients <= limit as usize;
        Err(if can_wait { Refused::TooMany(limit) } else { Refused::OverHourlyLimit(limit) })
    }

    /// Has the global script `before` decide about the forwarding of a message that is in memory.
    ///
    /// # Errors
    /// [`Refused`].
    pub async fn ask_before(
        &self,
        owner: &Account,
        draft: &mut Draft,
        text: &BodyRef,
    ) -> Result<Option<Withheld>, Refused> {
        let (mut withheld, seen) = (None, (draft.id, &draft.mail, text));
        let decided = self.delivery.forwarding().ask_before(seen, &mut draft.recipients, &mut withheld).await;
        decided.map_err(|reply| stopped(owner, draft, text.inline.as_deref().unwrap_or_default(), reply))?;
        Ok(withheld)
    }

    /// Adds the archive's copies, and writes the trace fields.
    pub fn address(&self, owner: AccountId, now: UnixMillis, draft: Draft) -> Result<Addressed, Refused> {
        let Draft { id, mail, mut recipients, added, quarantine } = draft;
        let received = added
            + &by_http(&self.hostname, &id.to_hex(), seconds(now))
            + &forwarding_marks(&self.directory, id, &recipients);
        let copies =
            self.policy(now).archive_copies(sender(owner, &mail), &recipients).map_err(|_| Refused::Unavailable)?;
        recipients.extend(copies);
        let leads = |wanted: bool| recipients.iter().flat_map(|to| &to.targets).any(|to| to.is_local() == wanted);
        // RFC 5321 section 4.4: final delivery puts the reverse path on top.
        let local_top = leads(true).then(|| return_path(mail.sender.as_ref()) + &received);
        let outside_top = leads(false).then_some(received);
        let message =
            Message { id, accepted_at: now, mail, recipients, local_body: None, outside_body: None, quarantine };
        Ok(Addressed { message, local_top, outside_top })
    }

    /// The queue rows of a message that has its bodies. `event` ties its id to the Message-ID in `header`.
    pub async fn rows(
        &self,
        (message, withheld): (&Message, Option<&Withheld>),
        header: &[u8],
        send_at: UnixMillis,
        event: TraceEvent,
    ) -> Result<Vec<NewQueued>, Refused> {
        let queued = self.delivery.queue.prepare_rows(self.delivery.queued(message, withheld, send_at)).await;
        let (queued, id) = (queued.map_err(|_| Refused::Unavailable)?, message.id);
        if let Some(message_id) = HeaderNames::of(header).message_id {
            tracing::debug!(target: TRACE, %id, message_id, "{event}");
        }
        if let Some(reason) = &message.quarantine {
            tracing::debug!(target: TRACE, %id, reason, "{}", TraceEvent::Quarantined);
        }
        message.recipients.iter().for_each(|to| to.trace_left_out(id));
        Ok(queued)
    }

    pub fn policy(&self, now: UnixMillis) -> Policy<'_> {
        Policy { directory: &self.directory, hostname: &self.hostname, now }
    }
}

/// The global script `before` has rejected the message, or could not be asked.
fn stopped(owner: &Account, draft: &Draft, header: &[u8], reply: Reply) -> Refused {
    if !reply.is_permanent() {
        return Refused::Unavailable;
    }
    draft.log_end(owner, header, TraceEvent::MessageRefused, Some(&reply));
    Refused::Filtered(reply)
}

fn sender(owner: AccountId, mail: &Mail) -> Sender<'_> {
    Sender { account: Some(owner), address: mail.sender.as_ref(), is_trusted: false }
}

/// Logs a row that has been queued, with which `mailnode trace` begins, and records its recipients as correspondents.
pub fn record_queued(owner: &Account, new: &NewQueued, spam: Option<&SpamFilter>, event: TraceEvent) {
    let NewQueued { message: id, row, .. } = new;
    if let Some(spam) = spam {
        let named = row.recipients.iter().filter(|to| to.original.is_none());
        spam.judge.record_correspondents(owner.id, named.map(|to| to.address.clone()));
    }
    let (account, from, recipients) = (&owner.address, &row.sender, row.recipients.len());
    let to = listed(row.recipients.iter().map(|to| &to.address));
    let members = listed(row.recipients.iter().filter(|to| to.original.is_some()).map(|to| &to.address));
    let expanded = (!members.is_empty()).then_some(members);
    let due_at = if row.next_attempt_at == HELD { row.accepted_at } else { row.next_attempt_at };
    let waits_seconds = due_at.saturating_sub(row.accepted_at) / 1000;
    tracing::info!(%id, account, from, to, expanded, recipients, bytes = row.size, waits_seconds, "{event}");
}
