//! The policy side of one SMTP, submission or LMTP session: the state of its transaction, and the way of a message from
//! DATA to delivery. The driver owns the connection and the protocol machine, and calls this for the machine's events.

use super::digest::ContentDigest;
use super::gateway::Relayed;
use super::header_names::HeaderNames;
use super::screening::Host;
use super::sendmail::Proposal;
use super::spool::Spool;
use super::tarpit::Tarpit;
use super::{Client, ContentFilter, Inbound};
use crate::delivery::{Answers, Handling, Transmitted};
use crate::recipients::{Fanout, Resolved, end_loops};
use mail_core::accounts::Account;
use mail_core::ids::{self, SessionId};
use mail_core::trace::{RECEIVING, TraceEvent};
use model::MessageId;
use model::limits::RECIPIENTS_MAX;
use protocols_base::mime::CalendarSearch;
use protocols_smtp::header_peek::HeaderFacts;
use protocols_smtp::server::{Service, Verdict};
use protocols_smtp::{EnhancedCode, Envelope, Reply};
use spam::Excerpt;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// Decides on the senders, recipients and messages of one connection.
pub struct InboundSession<F> {
    /// The content filters of this session.
    pub filter: F,
    pub(super) services: Arc<Inbound>,
    pub(super) service: Service,
    pub(super) id: SessionId,
    pub(super) peer: IpAddr,
    /// Who the peer is without a login.
    pub(super) origin: Client,
    /// Who sends the transaction's message.
    pub(super) client: Client,
    /// What the sendmail command was given for a missing From.
    pub(super) full_name: Option<String>,
    /// Set for mail of the sendmail command.
    pub(super) proposal: Option<Box<Proposal>>,
    /// Set for a public host that connects to the MX service, unless it is a gateway.
    pub(super) host: Option<Host>,
    /// Set for the transaction of a gateway.
    pub(super) relayed: Option<Relayed>,
    /// The accepted recipients of the transaction, and what they expand to.
    pub(super) recipients: Vec<Resolved>,
    pub(super) fanout: Fanout,
    /// The places of spam traps among the accepted RCPT commands, ascending. They are not in `recipients`.
    pub(super) traps: Vec<usize>,
    /// The envelope sender of the transaction.
    pub(super) sender: Option<protocols_base::address::Address>,
    /// What the client announced for the message (RFC 1870).
    pub(super) announced_bytes: Option<u64>,
    tarpit: Tarpit,
    pub(super) spool: Option<Spool>,
    /// For the log: the transaction's message from DATA on, and its size once it is complete.
    pub(super) message: Option<MessageId>,
    pub(super) message_bytes: Option<u64>,
    pub(super) names: HeaderNames,
    digest: ContentDigest,
    calendar: CalendarSearch,
    pub(super) is_refusal_logged: bool,
    /// Why the message under way is not taken although it is still coming.
    failure: Option<Reply>,
    accepted: u64,
}

impl<F: ContentFilter> InboundSession<F> {
    /// `origin` is who the `peer` is without a login. Starts the DNS lookups about a stranger in the background.
    pub fn new(
        services: Arc<Inbound>,
        service: Service,
        id: SessionId,
        (peer, origin): (IpAddr, Client),
        filter: F,
    ) -> Self {
        let is_screened =
            service == Service::Mx && origin.is_stranger() && !services.authenticator.is_gateway(origin, peer);
        let host = is_screened.then(|| Host::meet(&services, peer)).flatten();
        InboundSession {
            filter,
            services,
            service,
            id,
            peer,
            origin,
            client: origin,
            full_name: None,
            proposal: None,
            host,
            relayed: None,
            recipients: Vec::new(),
            fanout: Fanout::default(),
            traps: Vec::new(),
            sender: None,
            announced_bytes: None,
            tarpit: Tarpit::default(),
            spool: None,
            message: None,
            message_bytes: None,
            names: HeaderNames::default(),
            digest: ContentDigest::default(),
            calendar: CalendarSearch::default(),
            is_refusal_logged: false,
            failure: None,
            accepted: 0,
        }
    }

    /// How long the client must stay silent before the greeting; `None` when it is not screened.
    pub fn greeting_delay(&self) -> Option<Duration> {
        self.host.as_ref().map(|_| self.services.screening.greeting_delay)
    }

    /// How long the tarpit delays the next reply, after `mistakes` errors of the client in all.
    pub fn reply_delay(&mut self, mistakes: u32) -> Option<Duration> {
        self.host.as_ref().and_then(|_| self.tarpit.delay(mistakes))
    }

    /// The number of messages accepted so far.
    pub fn accepted(&self) -> u64 {
        self.accepted
    }

    /// Forgets the recipients of the transaction.
    pub fn reset(&mut self) {
        self.recipients.clear();
        self.fanout = Fanout::default();
    }

    /// DATA or the first BDAT.
    ///
    /// # Errors
    /// The reply when a content filter refuses, or the message cannot be staged.
    pub async fn begin_message(&mut self, envelope: Envelope) -> Result<(), Reply> {
        self.begin_as(ids::operation(self.services.clock.now()), envelope).await
    }

    pub(super) async fn begin_as(&mut self, id: MessageId, mut envelope: Envelope) -> Result<(), Reply> {
        self.failure = None;
        // It may have been one of the machine's names.
        envelope.mail.sender.clone_from(&self.sender);
        let now = self.services.clock.now();
        let recipients = std::mem::take(&mut self.recipients);
        self.fanout = Fanout::default();
        let peer = (self.peer, self.client);
        (self.message, self.message_bytes, self.is_refusal_logged) = (Some(id), None, false);
        self.names = HeaderNames::default();
        self.digest = ContentDigest::default();
        self.calendar = CalendarSearch::default();
        tracing::debug!(target: RECEIVING, %id, "receiving a message");
        self.filter.begin(id.to_string()).await?;
        let begun = Spool::begin(&self.services, id, envelope, recipients, peer, !self.filter.is_empty(), now).await;
        self.spool = Some(begun.map_err(|error| not_stored(&error))?);
        Ok(())
    }

    /// The next bytes of the message. A failure is reported by [`Self::end_message`].
    pub async fn push(&mut self, bytes: &[u8]) {
        self.names.push(bytes);
        self.digest.push(bytes);
        self.calendar.push(bytes);
        self.store(bytes).await;
    }

    /// The header section has ended. `user` is the account that has logged in.
    pub async fn end_header(&mut self, user: Option<&Account>, facts: &HeaderFacts) {
        if let Err(reply) = self.end_loops() {
            self.lose_message(reply);
        }
        self.names.end_header();
        if let Some(host) = &mut self.host {
            host.note_header(facts);
        }
        if let Some(relayed) = &mut self.relayed {
            relayed.facts.clone_from(facts);
        }
        if let Err(reply) = self.complete_header(user, facts).await {
            self.lose_message(reply);
        }
        self.spool.iter_mut().for_each(Spool::end_header);
    }

    /// Drops the message under way.
    pub fn abort_message(&mut self) {
        self.reset();
        self.spool = None;
    }

    /// The message of `bytes` bytes is complete: checks and delivers it. An accepted message is durable (I1).
    pub async fn end_message(&mut self, bytes: u64) -> Vec<Verdict> {
        self.message_bytes = Some(bytes);
        let answers = if self.client == Client::Agent { Answers::Each } else { Answers::One };
        let Some(mut spool) = self.spool.take() else {
            let reply = self
                .failure
                .take()
                .unwrap_or_else(|| Reply::try_later("The message was not stored, please send it again"));
            self.services.metrics.messages_refused.increment();
            return vec![Verdict::Refuse(reply); RECIPIENTS_MAX];
        };
        let id = spool.id();
        let helo = spool.envelope().helo.clone();
        let replies = if answers == Answers::Each { spool.envelope().recipients.len() } else { 1 };
        let (findings, mut judged) = match self.judge(&mut spool).await {
            Ok((findings, _)) if findings.is_discarded => {
                self.log_dropped(&spool, TraceEvent::DiscardedByMilter, None);
                return vec![accepted(id)];
            }
            Ok(checked) => checked,
            Err(reply) => {
                self.services.metrics.messages_refused.increment();
                return vec![Verdict::Refuse(reply); replies];
            }
        };
        let given = spool.given().len();
        if given == 0 && !self.traps.is_empty() {
            self.log_dropped(&spool, TraceEvent::Trapped, None);
            self.learn_if_trapped(judged.excerpt());
            return vec![accepted(id); replies];
        }
        let is_junk = judged.is_junk || findings.quarantine.is_some();
        let is_ordinary = !self.calendar.is_found() && !findings.has_new_body;
        let reporter = self.services.reports.reporter(spool.envelope(), spool.results());
        let message = match spool.finish(&self.services.hostname, findings, self.services.clock.now()).await {
            Ok(message) => message,
            Err(error) => {
                self.services.metrics.messages_refused.increment();
                return vec![Verdict::Refuse(not_stored(&error)); RECIPIENTS_MAX];
            }
        };
        let (message, withheld) = match self.services.delivery.ask_before(message, judged.withheld.take()).await {
            Ok(decided) => decided,
            Err(reply) => {
                self.services.metrics.messages_refused.increment();
                return vec![Verdict::Refuse(reply); replies];
            }
        };
        if is_ordinary {
            self.services.delivery.note_ordinary(id);
        }
        let digest = std::mem::take(&mut self.digest).finish();
        let transmitted = Some(Transmitted { digest, has_message_id: self.names.message_id.is_some() });
        let handling = Handling { submitter: self.client.account(), withheld, transmitted };
        let mut results = match self.client {
            Client::Sendmail(_) => vec![Box::pin(self.propose_local(Some(&message), handling.withheld.as_ref())).await],
            _ => self.services.delivery.accept_with(&message, answers, &handling).await,
        };
        // The client must not hear of archive copies, which come last.
        results.truncate(given.max(1));
        let given = message.recipients.get(..given).unwrap_or_default();
        let is_taken = results.iter().any(Result::is_ok);
        if is_taken {
            self.services.metrics.messages_received.add((!self.client.is_submitting()).into());
            self.services.metrics.messages_junk.add(is_junk.into());
            self.log_accepted(&message, given, &helo, &results);
            self.learn_if_trapped(judged.excerpt());
            self.note_submission(given);
            given.iter().for_each(|to| to.trace_left_out(id));
        }
        if let (true, Some(from), Some(mail)) = (is_taken, reporter, &message.local_body) {
            self.services.reports.take(self.services.bodies.clone(), id, message.accepted_at, from, mail.clone());
        }
        self.accepted += u64::from(is_taken);
        if answers == Answers::Each {
            self.traps.iter().for_each(|place| results.insert(results.len().min(*place), Ok(())));
        }
        results.into_iter().map(|result| result.map_or_else(Verdict::Refuse, |()| accepted(id))).collect()
    }

    /// A bounce to a trap answers mail with a forged sender, and is no sample of spam.
    fn learn_if_trapped(&self, excerpt: Option<&Excerpt>) {
        let is_sample = !self.traps.is_empty() && self.sender.is_some();
        if let (true, Some(filter), Some(excerpt)) = (is_sample, self.services.delivery.spam(), excerpt) {
            filter.learner.learn_trapped(excerpt);
        }
    }

    fn note_submission(&self, recipients: &[Resolved]) {
        if let (Some(filter), Some(account)) = (self.services.delivery.spam(), self.client.account()) {
            filter.judge.record_correspondents(account, recipients.iter().map(|to| to.recipient.address.to_string()));
        }
    }

    /// A user who sends a message again means it. A trusted client may be a server that hands it back.
    fn end_loops(&mut self) -> Result<(), Reply> {
        let Some(spool) = self.spool.as_mut().filter(|_| self.client.account().is_none()) else { return Ok(()) };
        match end_loops(&self.services.directory, spool.id(), self.names.header(), spool.given()) {
            Ok(false) => Ok(()),
            Ok(true) => Err(Reply::new(554, EnhancedCode::new(5, 4, 6), "Forwarding loop detected")),
            Err(error) => Err(not_stored(&io::Error::other(error))),
        }
    }

    async fn store(&mut self, bytes: &[u8]) {
        if let Some(spool) = &mut self.spool
            && let Err(error) = spool.take(bytes).await
        {
            self.lose_message(not_stored(&error));
        }
    }

    /// The rest of the message is read, or the conversation would be out of step.
    fn lose_message(&mut self, reply: Reply) {
        self.failure = Some(reply);
        self.spool = None;
    }
}

fn accepted(id: MessageId) -> Verdict {
    Verdict::AcceptWith(format!("Ok, message {id}").into())
}

pub(super) fn not_stored(error: &io::Error) -> Reply {
    tracing::error!(%error, "failed to stage a message");
    if error.kind() == io::ErrorKind::StorageFull {
        return Reply::new(452, EnhancedCode::new(4, 3, 1), "Insufficient storage, try again later");
    }
    Reply::try_later("The message cannot be stored now, try again later")
}
