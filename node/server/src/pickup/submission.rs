//! One attempt at one spooled message: plays the client of an inbound session, and bounces what that refuses.
//!
//! The owner of a spool file may have written anything, so its message passes the repairs of SMTP's DATA.

use super::deferral::Expiring;
use super::users;
use crate::limits::pickup::PIECE_BYTES;
use crate::milter::{self, Filters};
use crate::servers::smtp::SmtpServices;
use crate::spool::Spooled;
use cluster::runtime::blocking;
use mail_core::ids::SessionId;
use mail_flow::inbound::sendmail::{Failed, Proposal, Returned};
use mail_flow::inbound::{Client, InboundSession};
use mail_flow::limits::queue::{RETURNED_BYTES_MAX, RETURNED_HEADER_BYTES_MAX};
use protocols_smtp::server::{Event, Intake, Service, Verdict};
use protocols_smtp::{Body, Mail, Notify, Recipient, Reply, Return, xtext};
use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

/// The client's address in logs, as with Postfix.
const HERE: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

/// Why a file stays in the spool.
#[derive(Debug)]
pub struct Unsent {
    /// For the log.
    pub reply: Reply,
    /// Whether a content filter has deferred it.
    pub is_deferred: bool,
    /// Whether it may have been queued nevertheless.
    pub(super) is_in_doubt: bool,
}

impl From<Reply> for Unsent {
    fn from(reply: Reply) -> Unsent {
        Unsent { reply, is_deferred: false, is_in_doubt: false }
    }
}

struct Attempt<'a> {
    smtp: &'a SmtpServices,
    session: InboundSession<Expiring>,
    mail: Mail,
    content: Content,
}

/// `Ok` means that the message, or its bounce, is durable.
pub(super) async fn run(
    smtp: &SmtpServices,
    allowed: &[String],
    spooled: Spooled,
    proposal: Proposal,
) -> Result<(), Unsent> {
    let (services, uid) = (Arc::clone(&smtp.inbound), spooled.uid);
    let filters = Expiring::new(Filters::new(&smtp.filters, &smtp.streaks), spooled.file.progress().deferred_ms);
    let client = (HERE.ip(), Client::Sendmail(uid));
    let mut session = InboundSession::new(services, Service::Submission, SessionId(0), client, filters);
    let may_send = users::may_send(allowed, uid).await.map_err(|error| Reply::try_later(error.to_string()))?;
    let sender = match spooled.sender.as_deref().map(|text| session.local_address(text)) {
        None if may_send => None,
        Some(Some(sender)) if may_send => Some(sender),
        // A user who may not send must not choose who gets the bounce.
        _ => session.local_address(&users::name(uid).await),
    };
    let notify = spooled.notify.as_deref().and_then(Notify::parse);
    let (mut recipients, mut failed) = (Vec::new(), Vec::new());
    for parsed in spooled.recipients.iter().filter_map(|text| session.local_recipient(text, notify)) {
        match parsed {
            Ok(recipient) => recipients.push(recipient),
            Err(invalid) => failed.push(invalid),
        }
    }
    let mut mail = Mail {
        smtputf8: recipients.iter().map(|to| &to.address).chain(&sender).any(|address| !address.is_ascii()),
        sender,
        body: Body::EightBit,
        ret: spooled.ret.as_deref().and_then(Return::parse),
        envelope_id: spooled.envelope_id.as_deref().and_then(xtext::decode),
        ..Mail::default()
    };
    mail.sender = session.begin_local(&mail, spooled.full_name, proposal).await?;
    let mut attempt = Attempt { smtp, session, mail, content: Content::new(spooled.content, spooled.size)? };
    let mut result = if may_send {
        attempt.offer(recipients, failed).await
    } else {
        let text = format!("The user with uid {uid} may not send mail (setting: sendmail-user)");
        attempt.refuse(recipients, failed, &Reply::forbidden(text)).await
    };
    let session = &mut attempt.session;
    if result.is_ok() {
        result = session.end_local().await;
    }
    session.filter.filters.quit().await;
    result.map_err(|reply| Unsent {
        reply,
        is_deferred: session.filter.has_deferred,
        is_in_doubt: session.is_in_doubt(),
    })
}

impl Attempt<'_> {
    async fn offer(&mut self, recipients: Vec<Recipient>, mut failed: Vec<Failed>) -> Result<(), Reply> {
        let sender = self.mail.sender_text();
        let client = milter::Client::local(&self.smtp.inbound.hostname, None);
        if let Err(reply) = self.session.filter.mail(&client, &sender).await {
            return self.refuse(recipients, failed, &reply).await;
        }
        let accepted = self.session.add_local_recipients(recipients, &mut failed).await?;
        if !failed.is_empty() {
            let returned = self.content.returned(self.mail.ret != Some(Return::Headers)).await?;
            self.session.fail_local(&self.mail, failed, returned);
        }
        if accepted.is_empty() {
            return Ok(());
        }
        let mut sent = self.session.begin_local_message(self.mail.clone(), accepted.clone()).await;
        if sent.is_ok() {
            sent = self.content.feed(&mut self.session, self.smtp.message_bytes_max).await;
        }
        match sent {
            Ok(()) => Ok(()),
            Err(reply) => self.refuse(accepted, Vec::new(), &reply).await,
        }
    }

    /// Fails the whole message if the reply is permanent. Its body is not returned: it may be too large, or a virus.
    async fn refuse(
        &mut self,
        recipients: Vec<Recipient>,
        mut failed: Vec<Failed>,
        reply: &Reply,
    ) -> Result<(), Reply> {
        if !reply.is_permanent() {
            return Err(reply.clone());
        }
        failed.extend(recipients.into_iter().map(|recipient| Failed { recipient, reply: reply.clone() }));
        let returned = self.content.returned(false).await?;
        self.session.fail_local(&self.mail, failed, returned);
        Ok(())
    }
}

/// The message in an open file.
pub(super) struct Content {
    file: Arc<File>,
    start: u64,
    size: u64,
}

impl Content {
    /// `file` is positioned at the message, which has `size` bytes.
    pub(super) fn new(mut file: File, size: u64) -> Result<Content, Reply> {
        let start = file.stream_position().map_err(|error| unread(&error))?;
        Ok(Content { file: Arc::new(file), start, size })
    }

    /// Passes the message to a session that has begun it. `Ok` means that it is durable.
    pub(super) async fn feed(&self, session: &mut InboundSession<Expiring>, bytes_max: u64) -> Result<(), Reply> {
        let (mut intake, mut offset) = (Intake::new(bytes_max), 0);
        loop {
            let piece = self.read(offset, PIECE_BYTES).await?;
            let is_end = piece.is_empty();
            offset += piece.len() as u64;
            for event in intake.push(piece) {
                match event {
                    Event::DataChunk(bytes) => session.push(&bytes).await,
                    Event::HeaderEnd(facts) => session.end_header(None, &facts).await,
                    _ => {}
                }
            }
            if let Some(reply) = intake.refusal() {
                session.abort_message();
                return Err(reply);
            }
            if is_end {
                break;
            }
        }
        match session.end_message(offset).await.into_iter().next() {
            Some(Verdict::Accept | Verdict::AcceptWith(_)) => Ok(()),
            Some(Verdict::Refuse(reply)) => Err(reply),
            None => Err(Reply::try_later("The message was not stored")),
        }
    }

    /// What a bounce brings back: the message if that `is_wanted` and small, else its header section.
    pub(super) async fn returned(&self, is_wanted: bool) -> Result<Returned, Reply> {
        let is_whole = is_wanted && self.size <= RETURNED_BYTES_MAX as u64;
        let start = self.read(0, if is_whole { self.size } else { RETURNED_HEADER_BYTES_MAX as u64 }).await?;
        let mut intake = Intake::new(u64::MAX);
        let mut events = if start.is_empty() { Default::default() } else { intake.push(start) };
        events.extend(intake.push(Vec::new()));
        let mut bytes = Vec::new();
        for event in events {
            match event {
                Event::DataChunk(chunk) => bytes.extend_from_slice(&chunk),
                Event::HeaderEnd(_) if !is_whole => break,
                _ => {}
            }
        }
        Ok(if is_whole { Returned::Whole(bytes) } else { Returned::Header(bytes) })
    }

    /// Empty at the end, however the file grows.
    async fn read(&self, offset: u64, bytes_max: u64) -> Result<Vec<u8>, Reply> {
        let (file, position) = (Arc::clone(&self.file), self.start + offset);
        let length = self.size.saturating_sub(offset).min(bytes_max);
        let read = blocking(move || {
            let (mut file, mut piece) = (&*file, Vec::new());
            file.seek(SeekFrom::Start(position))?;
            file.take(length).read_to_end(&mut piece)?;
            Ok::<_, io::Error>(piece)
        });
        read.await.unwrap_or_else(|error| Err(error.into())).map_err(|error| unread(&error))
    }
}

fn unread(error: &io::Error) -> Reply {
    Reply::try_later(format!("The spool file cannot be read: {error}"))
}
