//! One attempt at one spooled message: plays the client of an inbound session, and bounces what that refuses.

use super::content::Content;
use super::users;
use crate::limits::pickup::DEFERRED_MS_MAX;
use crate::milter::{self, Filters};
use crate::servers::smtp::SmtpServices;
use crate::spool::Spooled;
use mail::ids::SessionId;
use mail::inbound::sendmail::{Failed, HELO};
use mail::inbound::{Client, HostName, InboundSession};
use model::MessageId;
use protocols::smtp::server::Service;
use protocols::smtp::{Body, EnhancedCode, Mail, Notify, Recipient, Reply, Return, xtext};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

/// The client's address in logs and for content filters, as with Postfix.
const HERE: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

struct Attempt<'a> {
    smtp: &'a SmtpServices,
    session: InboundSession<Filters>,
    id: MessageId,
    mail: Mail,
    content: Content,
}

/// Queues the message for the recipients that take it, and a bounce for the others. `allowed` is the setting
/// `sendmail-user`.
///
/// # Errors
/// Why the file must stay in the spool. A later attempt repeats nothing that this one has queued.
pub async fn submit(smtp: &SmtpServices, allowed: &[String], spooled: Spooled) -> Result<(), Reply> {
    let (id, uid) = (message_id(&spooled), spooled.uid);
    let (services, filters) = (Arc::clone(&smtp.inbound), Filters::new(&smtp.filters));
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
    mail.sender = session.begin_local(&mail, spooled.full_name).await?;
    let mut attempt = Attempt { smtp, session, id, mail, content: Content::new(spooled.content, spooled.size)? };
    if !may_send {
        let text = format!("The user with uid {uid} may not send mail (setting: sendmail-user)");
        return attempt.refuse(recipients, failed, &Reply::new(550, EnhancedCode::new(5, 7, 1), text)).await;
    }
    let result = attempt.run(recipients, failed).await;
    attempt.session.filter.quit().await;
    result
}

impl Attempt<'_> {
    async fn run(&mut self, recipients: Vec<Recipient>, mut failed: Vec<Failed>) -> Result<(), Reply> {
        let sender = self.mail.sender.as_ref().map(ToString::to_string).unwrap_or_default();
        if let Err(reply) = self.session.filter.mail(&filters_client(self.smtp), &sender).await {
            return self.refuse(recipients, failed, &reply).await;
        }
        let is_overdue = self.smtp.inbound.clock.now().saturating_sub(self.id.millis()) > DEFERRED_MS_MAX;
        let accepted = self.session.add_local_recipients(recipients, is_overdue, &mut failed).await?;
        // Before the message: after it, a repeated attempt could accept a recipient that the queued one lacks.
        if !failed.is_empty() {
            let returned = self.content.returned(self.mail.ret != Some(Return::Headers)).await?;
            self.session.bounce(self.id, &self.mail, &failed, returned).await?;
        }
        if accepted.is_empty() {
            return Ok(());
        }
        let mut sent = self.session.begin_local_message(self.id, self.mail.clone(), accepted.clone()).await;
        if sent.is_ok() {
            sent = self.content.feed(&mut self.session, self.smtp.message_bytes_max).await;
        }
        match sent {
            Ok(()) => Ok(()),
            Err(reply) => self.refuse(accepted, Vec::new(), &reply).await,
        }
    }

    /// Bounces the whole message if the reply is permanent. Its body is not returned: it may be too large, or a virus.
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
        self.session.bounce(self.id, &self.mail, &failed, returned).await
    }
}

fn filters_client(smtp: &SmtpServices) -> milter::Client {
    milter::Client {
        peer: HERE,
        name: HostName::Confirmed(HELO.to_owned()),
        local: HERE,
        helo: HELO.to_owned(),
        hostname: smtp.inbound.hostname.clone(),
        login: None,
        tls: None,
    }
}

/// The user chooses the spool id, so the uid keeps it from standing for another user's message.
fn message_id(spooled: &Spooled) -> MessageId {
    let mut random = [0; 10];
    blake3::Hasher::new().update(&spooled.uid.to_be_bytes()).update(&spooled.id).finalize_xof().fill(&mut random);
    MessageId::new(spooled.spooled_at, random)
}
