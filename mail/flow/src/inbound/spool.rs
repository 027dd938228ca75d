//! One message while it arrives: trace fields first, then its bytes, into one body or two (mailboxes here get a
//! Return-Path, hosts outside do not). What is found out about its sender stands above all.

use super::authentication::{Arriving, Authenticator};
use super::forwarding::is_forwarded;
use super::sender_policy::may_use_any_sender;
use super::trace_fields::{Above, Header, Top};
use super::{Client, Findings, Inbound};
use crate::delivery::{Delivery, Message};
use crate::filtering::Content;
use crate::recipients::{JUNK, Resolved, Sender, forwarding_marks};
use cluster::{Bodies, Push};
use futures::future::BoxFuture;
use mail_core::TRACE;
use mail_core::body::{BodyWriter, Pieces};
use mail_core::directory::Directory;
use mail_core::optional::Step;
use mail_core::trace::TraceEvent;
use mail_junk::spam::SpamFilter;
use mail_junk::spam::judge::Parsed;
use model::directory::view::Target;
use model::mailbox::row::seconds;
use model::{AccountId, BodyRef, MessageId, UnixMillis};
use protocols_auth::authentication::Results;
use protocols_base::mime::ReadAt;
use protocols_smtp::received::{self, Received};
use protocols_smtp::{Body, Envelope, Reply};
use std::collections::BTreeSet;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;

/// A message that is arriving. Dropped it leaves nothing.
pub struct Spool {
    id: MessageId,
    envelope: Envelope,
    /// Those that the client gave, then the archive copies.
    recipients: Vec<Resolved>,
    /// How many the client gave.
    given: usize,
    client: Client,
    directory: Directory,
    delivery: Delivery,
    /// Where bodies are staged.
    staging: (Arc<Bodies>, Pieces),
    /// While the header section is kept, the only body: both copies are made from it.
    local: Option<BodyWriter>,
    outside: Option<BodyWriter>,
    /// What of them is written last.
    top: Top,
    /// The header section of a user's message as it came, held back until it ends.
    header: Option<Vec<u8>>,
    /// What looks at the octets on their way.
    arriving: Option<Arriving>,
    /// What was found out; absent when the message is not checked, or the check panicked.
    results: Option<Results>,
    /// A field that says why the message is junk or not.
    score: String,
    /// Whether the spam filter judges it.
    pub(super) is_filtered: bool,
}

impl Spool {
    /// Begins with the trace fields. `recipients` are those of the envelope, in its order; archive copies are added.
    /// The sender is looked into when the peer is a host of others. With `keeps_header` the header section stays in
    /// memory, for content filters.
    ///
    /// # Errors
    /// When the bodies cannot be staged.
    pub async fn begin(
        services: &Inbound,
        id: MessageId,
        envelope: Envelope,
        mut recipients: Vec<Resolved>,
        (peer, client): (IpAddr, Client),
        keeps_header: bool,
        now: UnixMillis,
    ) -> io::Result<Spool> {
        let received = received_field(services, id, &envelope, (peer, client), now)
            + &forwarding_marks(&services.directory, id, &recipients);
        let given = recipients.len();
        let copies = archive_copies(services, id, (&envelope, client), &recipients);
        recipients.extend(copies);
        let mut targets = recipients.iter().flat_map(|to| &to.targets);
        let (any_local, any_outside) = (targets.clone().any(is_local), targets.any(|target| !is_local(target)));
        let arriving = services.authenticator.begin(client, peer, &envelope);
        let (bodies, pieces) = (&services.bodies, &services.pieces);
        let (top, new_body): (_, fn(_, _) -> _) = if keeps_header {
            let is_checked = arriving.as_ref().is_some_and(Arriving::is_checked);
            let header = Header { received: received.clone(), section: Vec::new(), is_complete: false, is_checked };
            (Top::Header(header), BodyWriter::new)
        } else if arriving.as_ref().is_some_and(Arriving::is_checked) {
            (Top::Trace, BodyWriter::below_head)
        } else {
            (Top::Nothing, BodyWriter::new)
        };
        let is_filtered = !client.is_submitting() && services.delivery.spam().is_some_and(SpamFilter::is_on);
        let (top, local) = match top {
            Top::Nothing if is_filtered => (Top::Verdict, Some(BodyWriter::below_head(bodies, pieces))),
            top @ Top::Header(_) => (top, Some(new_body(bodies, pieces))),
            // Spam and mail in a loop stay in the mailbox of an account that otherwise only forwards.
            top => (top, (any_local || client.account().is_none()).then(|| new_body(bodies, pieces))),
        };
        let mut spool = Spool {
            staging: (Arc::clone(bodies), pieces.clone()),
            local,
            outside: (any_outside && !keeps_header).then(|| new_body(bodies, pieces)),
            top,
            id,
            recipients,
            given,
            client,
            directory: services.directory.clone(),
            envelope,
            delivery: services.delivery.clone(),
            header: client.is_submitting().then(Vec::new),
            arriving,
            results: None,
            score: String::new(),
            is_filtered,
        };
        if let (Top::Nothing, Some(local)) = (&spool.top, &mut spool.local) {
            // A recipient that forwards may yet get a copy.
            let is_settled = !any_outside || client.account().is_some();
            let top = delivery_fields(&spool.envelope, if is_settled { &spool.recipients } else { &[] });
            let push = || spool.delivery.push(id, &spool.envelope.mail, &spool.recipients);
            local.write(top.as_bytes(), push).await?;
        }
        if !matches!(spool.top, Top::Header(_)) {
            spool.write(received.as_bytes()).await?;
        }
        Ok(spool)
    }

    /// Its id.
    pub fn id(&self) -> MessageId {
        self.id
    }

    /// What MAIL and RCPT said.
    pub fn envelope(&self) -> &Envelope {
        &self.envelope
    }

    /// The recipients that the client gave. Checks and replies concern only these.
    pub fn given(&mut self) -> &mut [Resolved] {
        self.recipients.get_mut(..self.given).unwrap_or_default()
    }

    /// Whether an archive copy goes there.
    pub fn is_archive(&self, target: &Target) -> bool {
        self.recipients.iter().skip(self.given).any(|to| to.targets.contains(target))
    }

    /// The next bytes of the message as the client sends it.
    ///
    /// # Errors
    /// When they cannot be written; the message is lost then.
    pub async fn take(&mut self, bytes: &[u8]) -> io::Result<()> {
        if let Some(header) = &mut self.header {
            header.extend_from_slice(bytes);
            return Ok(());
        }
        let Some(mut arriving) = self.arriving.take() else { return self.write(bytes).await };
        let written = self.write(arriving.take(bytes)).await;
        self.arriving = Some(arriving);
        written
    }

    /// The header section of a user's message, once, when it has ended. The SMTP machine bounds it.
    pub fn take_header(&mut self) -> Vec<u8> {
        self.header.take().unwrap_or_default()
    }

    /// All bytes are here: finds out about the sender. `None` when that is not done for this message.
    ///
    /// # Errors
    /// As [`Self::take`].
    pub fn judge<'a>(
        &'a mut self,
        by: &'a Authenticator,
        now: UnixMillis,
    ) -> BoxFuture<'a, io::Result<Option<&'a Results>>> {
        Box::pin(async move {
            let Some(mut arriving) = self.arriving.take() else { return Ok(None) };
            self.write(&arriving.rest()).await?;
            let judged = Step::Score.run_async(self.id, by.judge(arriving, now / 1000)).await;
            let Some(results) = judged.flatten() else { return Ok(None) };
            Ok(Some(&*self.results.insert(results)))
        })
    }

    /// What [`Self::judge`] found out.
    pub fn results(&self) -> Option<&Results> {
        self.results.as_ref()
    }

    /// Puts a field with its score into the copies for mailboxes here.
    pub fn add_score(&mut self, field: String) {
        self.score = field;
    }

    /// Sends the message to Junk without the spam filter. Returns the outside members of aliases with members here,
    /// for which it is to be held: forwarding it would cost this host its reputation. An alias without members here
    /// does forward it, and so does any for a user's mail. `reason` follows "because" in the trace.
    pub fn deliver_to_junk(&mut self, reason: &str) -> BTreeSet<Target> {
        tracing::debug!(target: TRACE, id = %self.id, reason, "{}", TraceEvent::ClassifiedAsJunk);
        let (directory, is_submitted) = (&self.directory, self.client.is_submitting());
        let (mut held, mut forwarded) = (BTreeSet::<Target>::new(), BTreeSet::<Target>::new());
        for to in self.recipients.iter_mut().take(self.given) {
            let outside = Vec::from_iter(to.targets.iter().filter(|target| is_forwarded(directory, target)).cloned());
            if is_submitted || !to.targets.iter().any(is_local) {
                forwarded.extend(outside);
            } else if !outside.is_empty() {
                tracing::info!(id = %self.id, alias = %to.recipient.address, "{}", TraceEvent::JunkHeld);
                held.extend(outside);
            }
            for target in &mut to.targets {
                if let Target::Account { folder, .. } | Target::Waiting { folder, .. } = target {
                    *folder = Some(JUNK.to_owned());
                }
            }
        }
        &held - &forwarded
    }

    /// Has the spam filter read the complete message.
    ///
    /// # Errors
    /// When the body is lost.
    pub async fn parse(&mut self, filter: &SpamFilter) -> io::Result<Option<Parsed>> {
        let (id, filter) = (self.id, filter.clone());
        self.inspect(move |source, _| filter.judge.parse(id, source)).await
    }

    /// Calls `read` on a blocking thread with the complete message and its size, if it has a body for mailboxes here.
    ///
    /// # Errors
    /// When the body is lost.
    pub async fn inspect<T: Send + 'static>(
        &mut self,
        read: impl FnOnce(&mut dyn ReadAt, u64) -> Option<T> + Send + 'static,
    ) -> io::Result<Option<T>> {
        let header = self.kept_header().to_vec();
        let Some(body) = &mut self.local else { return Ok(None) };
        body.inspect(header, read).await
    }

    /// The account, if the message has exactly one local target.
    pub fn only_account(&self) -> Option<AccountId> {
        let mut local = self.recipients.iter().flat_map(|to| &to.targets).filter(|target| is_local(target));
        match (local.next(), local.next()) {
            (Some(Target::Account { account, .. }), None) => Some(*account),
            _ => None,
        }
    }

    /// Bytes that go into the bodies as they are, or into the header section that is kept.
    pub async fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        if let Top::Header(header) = &mut self.top
            && !header.is_complete
        {
            header.section.extend_from_slice(bytes);
            return Ok(());
        }
        let push = || async {
            match self.top {
                // It is copied below its header in the end, and goes to other nodes then.
                Top::Header(_) => Push::empty(),
                _ => self.delivery.push(self.id, &self.envelope.mail, &self.recipients).await,
            }
        };
        for body in [&mut self.local, &mut self.outside].into_iter().flatten() {
            body.write(bytes, push).await?;
        }
        Ok(())
    }

    /// The header section while it is kept for content filters.
    fn kept_header(&self) -> &[u8] {
        if let Top::Header(header) = &self.top { &header.section } else { &[] }
    }

    /// The complete message, if it is kept for content filters.
    pub fn content(&mut self) -> Option<Content<'_>> {
        let (Top::Header(header), Some(rest)) = (&self.top, &mut self.local) else { return None };
        let is_binary = self.envelope.mail.body == Body::Binary;
        Some(Content { header: &header.section, rest, staging: &self.staging, is_binary })
    }

    /// Applies what content filters change in the envelope. Archive copies and the marks of forwarding follow.
    ///
    /// # Errors
    /// The reply when a change cannot be made.
    pub async fn readdress(&mut self, services: &Inbound, peer: IpAddr, findings: &mut Findings) -> Result<(), Reply> {
        self.recipients.truncate(self.given);
        findings.readdress(services.policy(), &mut self.envelope.mail, &mut self.recipients).await?;
        self.given = self.recipients.len();

        if let Top::Header(header) = &mut self.top {
            header.received =
                received_field(services, self.id, &self.envelope, (peer, self.client), services.clock.now())
                    + &forwarding_marks(&self.directory, self.id, &self.recipients);
        }
        let copies = archive_copies(services, self.id, (&self.envelope, self.client), &self.recipients);
        self.recipients.extend(copies);
        Ok(())
    }

    /// Whether content filters may change the header section after the spam filter has read it.
    pub fn is_editable(&self) -> bool {
        matches!(self.top, Top::Header(_))
    }

    /// The header section ends.
    pub fn end_header(&mut self) {
        let Top::Header(header) = &mut self.top else { return };
        header.section.extend(self.arriving.as_mut().map(Arriving::end_header).unwrap_or_default());
        if !header.section.is_empty() && !header.section.ends_with(b"\n") {
            // The message ends in the middle of a line, as one sent by BDAT can.
            header.section.extend_from_slice(b"\r\n");
        }
        header.is_complete = true;
    }

    /// All bytes are here: the message as the delivery service takes it, with what content filters found.
    ///
    /// # Errors
    /// When a body cannot be staged.
    pub fn finish(
        mut self,
        hostname: &str,
        findings: Findings,
        accepted_at: UnixMillis,
    ) -> BoxFuture<'_, io::Result<Message>> {
        Box::pin(async move {
            // The verdict may have changed the targets.
            let leads = |here: bool| self.recipients.iter().flat_map(|to| &to.targets).any(|to| is_local(to) == here);
            let (is_local, is_outside) = (leads(true), leads(false));
            let (mut local, mut outside) = (self.local.take(), self.outside.take());
            let (mut local_body, mut outside_body) = (None, None);
            if is_local {
                local_body = self.finish_body(&mut local, self.local_top(hostname, &findings)?).await?;
            }
            if is_outside {
                let above = self.top.above("", hostname, self.results.as_ref(), &findings.changes)?;
                let body = if self.is_editable() { &mut local } else { &mut outside };
                outside_body = self.finish_body(body, above).await?;
            }
            Ok(Message {
                id: self.id,
                accepted_at,
                mail: self.envelope.mail,
                recipients: self.recipients,
                local_body,
                outside_body,
                quarantine: findings.quarantine,
            })
        })
    }

    fn local_top(&self, hostname: &str, findings: &Findings) -> io::Result<Above> {
        let (return_path, results) = (received::return_path(self.envelope.mail.sender.as_ref()), self.results.as_ref());
        let top = match self.is_filtered && self.only_account().is_none() {
            // Delivery judges a message that names no recipient again for each account.
            true => return_path.clone() + &self.score,
            false => delivery_fields(&self.envelope, &self.recipients) + &self.score,
        };
        if self.is_filtered && !matches!(self.top, Top::Header(_)) {
            return Ok(Above::unabridged(top, hostname, results));
        }
        let above = |top: &str| self.top.above(top, hostname, results, &findings.changes);
        // Beside a very long sender there is no room for the score; delivery adds the recipient.
        above(&top).or_else(|_| above(&return_path))
    }

    /// A body that is copied stays, for the other copy.
    async fn finish_body(&self, kept: &mut Option<BodyWriter>, above: Above) -> io::Result<Option<BodyRef>> {
        let Some(mut body) = kept.take() else { return Ok(None) };
        let push = || self.delivery.push(self.id, &self.envelope.mail, &self.recipients);
        let finished = match above {
            Above::Nothing => body.finish(push).await,
            Above::Head(head) => body.finish_below(*head, push).await,
            Above::Copied(fields) => {
                let mut joined = BodyWriter::new(&self.staging.0, &self.staging.1);
                joined.write(&fields, push).await?;
                joined.append(&mut body, push).await?;
                *kept = Some(body);
                joined.finish(push).await
            }
        };
        finished.map(Some)
    }
}

pub(super) fn is_local(target: &Target) -> bool {
    target.is_local()
}

/// What final delivery puts on top (RFC 5321 section 4.4, RFC 9228). With several recipients here, delivery names each in a copy of
/// its own.
fn delivery_fields(envelope: &Envelope, recipients: &[Resolved]) -> String {
    let mut local = recipients.iter().filter(|to| to.targets.iter().any(is_local));
    let return_path = received::return_path(envelope.mail.sender.as_ref());
    match (local.next(), local.next()) {
        (Some(only), None) => return_path + &received::delivered_to(&only.recipient.address),
        _ => return_path,
    }
}

/// Trouble with the archive must not refuse the message. One that only spam traps get is not archived.
fn archive_copies(
    services: &Inbound,
    id: MessageId,
    (envelope, client): (&Envelope, Client),
    recipients: &[Resolved],
) -> Vec<Resolved> {
    if recipients.is_empty() {
        return Vec::new();
    }
    let sender =
        Sender { account: client.account(), address: envelope.mail.sender.as_ref(), is_trusted: client.is_trusted() };
    services.policy().archive_copies(sender, recipients).unwrap_or_else(|reply| {
        tracing::warn!(%id, %reply, "no archive copy of the message");
        Vec::new()
    })
}

fn received_field(
    services: &Inbound,
    id: MessageId,
    envelope: &Envelope,
    (peer, client): (IpAddr, Client),
    now: UnixMillis,
) -> String {
    if let Some(uid) = client.uid() {
        return received::by_sendmail(&services.hostname, uid, &id.to_hex(), seconds(now));
    }
    let sender = || envelope.mail.sender_text();
    let only = match envelope.recipients.as_slice() {
        [only] => Some(&only.address),
        _ => None,
    };
    let field = received::header(&Received {
        helo: &envelope.helo,
        peer,
        peer_name: None,
        hides_peer: client.is_submitting() && services.directory.hides_client(&sender()),
        is_trusted: may_use_any_sender(services, client),
        by: &services.hostname,
        transport: envelope.transport,
        tls: envelope.tls.as_ref(),
        id: &id.to_hex(),
        recipient: only,
        time: seconds(now),
    });
    // RFC 8689 section 4.1: all copies of the message are tagged.
    field + if envelope.mail.requires_tls { received::REQUIRES_TLS } else { "" }
}
