//! One conversation with one host about one message: drives the client machine over a connection, streams the body, gives the
//! results, and the session where it can take another message. It bounds the host in time: each command until its whole reply
//! (RFC 5321 section 4.5.3.2), and all of it by a deadline. Tries nothing again and knows no other host.

use super::connection::{Connector, Peer, Secured, Stream};
use super::tls_fault::TlsFault;
use super::tls_policy::Demand;
use crate::limits::{SESSION_AGE_MAX, TRANSACTIONS_PER_SESSION_MAX};
use futures::FutureExt as _;
use mail_core::directory::routing::Relay;
use mail_flow::queue::parcel::{Content, Parcel};
use protocols_base::address::Address;
use protocols_smtp::client::{
    Client, CloseReason, Config, Credentials, Event, Message, Outcome, Report, Stage, TlsPolicy,
};
use protocols_smtp::limits::smtp::CLIENT_QUIT_TIMEOUT;
use protocols_smtp::{EnhancedCode, Reply};
use std::io;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::{Instant, timeout, timeout_at};

/// What a conversation is for.
#[derive(Clone, Copy)]
pub enum Purpose<'a> {
    /// To send a message.
    Send(&'a Parcel),
    /// To ask whether the host accepts a recipient: see [`Client::probe`].
    Probe(&'a Address),
}

impl<'a> Purpose<'a> {
    /// `None` for a probe.
    pub fn parcel(self) -> Option<&'a Parcel> {
        match self {
            Purpose::Send(parcel) => Some(parcel),
            Purpose::Probe(_) => None,
        }
    }
}

/// How a conversation went.
pub struct Conversation {
    /// One result per recipient.
    pub outcomes: Vec<Outcome>,
    /// Whether the host takes over reporting success (RFC 3461 section 5.2.2).
    pub offers_dsn: bool,
    /// Whether the host offers AUTH.
    pub offers_login: bool,
    /// Whether it ended before the host had said yes or no to anybody: another host, or another way, may do.
    pub broke_early: bool,
    /// Whether it ended under TLS.
    pub is_encrypted: bool,
    /// Why the TLS handshake failed, or what is wrong with a certificate that is only observed.
    pub tls_fault: Option<TlsFault>,
    /// The session, when the host took the message and may be given another one.
    pub session: Option<OpenSession>,
}

/// A session between two messages.
pub struct OpenSession {
    /// The host's name.
    pub host: String,
    /// Its address.
    pub address: Peer,
    /// What certificate it had to show.
    pub demand: Demand,
    /// The relay that it is, with the login that was used.
    pub relay: Option<Relay>,
    client: Client,
    stream: Box<dyn Stream>,
    history: History,
}

/// What a session has behind it.
#[derive(Clone, Copy)]
struct History {
    began: Instant,
    /// Messages that were begun.
    transactions: usize,
}

/// What is said to whom.
pub struct Introduction<'a> {
    /// This node's name for EHLO.
    pub hostname: &'a str,
    /// The host's name, for TLS.
    pub host: &'a str,
    /// Its address.
    pub address: Peer,
    /// What to do about TLS.
    pub tls: TlsPolicy,
    /// What certificate the host must show.
    pub demand: &'a Demand,
    /// The relay that it is, if it is one.
    pub relay: Option<&'a Relay>,
    /// For that relay.
    pub credentials: Option<Credentials>,
    /// When it must be over, but for the reply to a message whose end was sent.
    pub deadline: Instant,
}

/// Talks until every recipient has a result. Recipients that were only one too many are sent again in the same session.
pub async fn converse(
    connector: &Connector,
    stream: Box<dyn Stream>,
    introduction: Introduction<'_>,
    purpose: Purpose<'_>,
) -> Conversation {
    let client = Client::new(Config {
        hostname: introduction.hostname.to_owned(),
        lmtp: introduction.relay.is_some_and(|relay| relay.lmtp),
        tls: introduction.tls,
        peer_is_loopback: introduction.address.is_local(),
        credentials: introduction.credentials,
    });
    let Introduction { host, address, demand, relay, deadline, .. } = introduction;
    let link = Link { connector: Some(connector), stream: Some(stream), host, address, demand, relay, fault: None };
    let history = History { began: Instant::now(), transactions: 0 };
    Talk::new((client, link, history), purpose, deadline).run().await
}

impl OpenSession {
    /// Sends another message; `deadline` as in [`Introduction`].
    pub async fn send(self, parcel: &Parcel, deadline: Instant) -> Conversation {
        let OpenSession { host, address, demand, relay, client, stream, history } = self;
        let link = Link {
            connector: None,
            stream: Some(stream),
            host: &host,
            address,
            demand: &demand,
            relay: relay.as_ref(),
            fault: None,
        };
        Talk::new((client, link, history), Purpose::Send(parcel), deadline).run().await
    }

    /// Whether the host has closed the connection, or said something unasked, since the last message.
    pub fn is_over(&mut self) -> bool {
        let mut octets = [0; 64];
        self.client.poll().is_some() || self.stream.read(&mut octets).now_or_never().is_some()
    }

    /// Ends the session. RFC 5321 section 4.1.1.10: a client says QUIT before it closes, and should wait for the reply.
    pub async fn quit(mut self) {
        let goodbye = async {
            self.client.quit().map_err(io::Error::other)?;
            while let Some(Event::Write(bytes)) = self.client.poll() {
                self.stream.write_all(&bytes).await?;
            }
            self.stream.flush().await?;
            self.stream.read(&mut [0; 64]).await
        };
        // Nothing depends on it.
        let _ = timeout(CLIENT_QUIT_TIMEOUT, goodbye).await;
    }
}

impl Conversation {
    /// Whether an open session was of no use for this message: the host has closed it, or takes no further message in it. Then
    /// nobody has the message, and a new session decides.
    pub fn needs_new_session(&self) -> bool {
        let is_of_session = |outcome: &Outcome| match outcome {
            Outcome::TryLater(report) => {
                !report.from_remote || report.stage == Stage::Mail || report.reply.code() == 421
            }
            Outcome::Refused(report) => report.from_remote && report.stage == Stage::Mail,
            Outcome::Delivered(_) | Outcome::Unknown(_) => false,
        };
        let may_have_it = |outcome: &Outcome| matches!(outcome, Outcome::Delivered(_) | Outcome::Unknown(_));
        self.outcomes.iter().any(is_of_session) && !self.outcomes.iter().any(may_have_it)
    }
}

/// The connection; absent when it broke or a handshake failed.
struct Link<'a> {
    /// For the TLS handshake; an open session has that behind it.
    connector: Option<&'a Connector>,
    stream: Option<Box<dyn Stream>>,
    host: &'a str,
    address: Peer,
    demand: &'a Demand,
    relay: Option<&'a Relay>,
    /// See [`Conversation::tls_fault`].
    fault: Option<TlsFault>,
}

impl Link<'_> {
    fn stream(&mut self) -> io::Result<&mut Box<dyn Stream>> {
        self.stream.as_mut().ok_or_else(|| io::ErrorKind::NotConnected.into())
    }
}

struct Talk<'a> {
    client: Client,
    link: Link<'a>,
    purpose: Purpose<'a>,
    outcomes: Vec<Option<Outcome>>,
    /// Places of recipients to send to in the next transaction.
    waiting: Vec<usize>,
    /// Places of recipients in the transaction under way.
    asked: Vec<usize>,
    /// What is left of the message under way.
    content: Option<Content>,
    offers_dsn: bool,
    pace: Pace,
    history: History,
}

/// How long the host may take.
struct Pace {
    deadline: Instant,
    /// The last write, or the last whole reply.
    since: Instant,
    /// Replies that have been counted.
    replies: u64,
}

impl Pace {
    /// Until when the host is waited for now. An octet of a reply does not move it.
    fn limit(&mut self, client: &Client) -> Instant {
        if self.replies != client.replies() {
            (self.replies, self.since) = (client.replies(), Instant::now());
        }
        let limit = self.since + client.timeout_after();
        // Once the end of the message is out, giving up early may make a second copy: the whole ten minutes are waited.
        if client.awaits_result() { limit } else { limit.min(self.deadline) }
    }
}

impl<'a> Talk<'a> {
    fn new((client, link, history): (Client, Link<'a>, History), purpose: Purpose<'a>, deadline: Instant) -> Self {
        let recipients = purpose.parcel().map_or(1, |parcel| parcel.recipients.len());
        let pace = Pace { deadline, since: Instant::now(), replies: client.replies() };
        Talk {
            client,
            link,
            purpose,
            outcomes: vec![None; recipients],
            waiting: (0..recipients).collect(),
            asked: Vec::new(),
            content: None,
            offers_dsn: false,
            pace,
            history,
        }
    }

    async fn run(mut self) -> Conversation {
        let mut buffer = vec![0; REPLY_READ_BYTES];
        let (mut taken, mut filled) = (0, 0);
        if self.client.is_idle() && self.next_transaction().boxed().await.is_err() {
            self.client.handle_end_of_input();
        }
        loop {
            while let Some(event) = self.client.poll() {
                match event {
                    Event::Close(reason) => return self.end(Some(reason)),
                    Event::Ready if taken == filled && self.may_stay_open() => return self.end(None),
                    event => {
                        if self.act(event).await.is_err() {
                            self.client.handle_end_of_input();
                        }
                    }
                }
            }
            if taken < filled {
                let count = self.client.handle_input(buffer.get(taken..filled).unwrap_or_default());
                taken += count;
                if count > 0 {
                    continue;
                }
            }
            (taken, filled) = (0, self.read(&mut buffer).await);
        }
    }

    async fn read(&mut self, buffer: &mut [u8]) -> usize {
        let limit = self.pace.limit(&self.client);
        let Ok(stream) = self.link.stream() else {
            self.client.handle_end_of_input();
            return 0;
        };
        match timeout_at(limit, stream.read(buffer)).await {
            Ok(Ok(0) | Err(_)) => self.client.handle_end_of_input(),
            Ok(Ok(count)) => return count,
            Err(_) if limit < self.pace.deadline => self.client.timeout(),
            Err(_) => self.client.give_up(),
        }
        0
    }

    async fn act(&mut self, event: Event) -> io::Result<()> {
        match event {
            Event::Write(bytes) => {
                self.pace.since = Instant::now();
                let limit = self.pace.limit(&self.client);
                let stream = self.link.stream()?;
                let write = async {
                    stream.write_all(&bytes).await?;
                    stream.flush().await
                };
                let written = timeout_at(limit, write).await.map_err(|_| io::ErrorKind::TimedOut)?;
                self.pace.since = Instant::now();
                written
            }
            Event::StartTls => self.start_tls().boxed().await,
            Event::Ready => self.next_transaction().boxed().await,
            Event::NeedData => self.give_data().await,
            Event::Done(outcomes) => {
                self.note(outcomes);
                Ok(())
            }
            Event::Close(_) => Ok(()),
        }
    }

    async fn start_tls(&mut self) -> io::Result<()> {
        let stream = self.link.stream.take().ok_or(io::ErrorKind::NotConnected)?;
        let Link { connector: Some(connector), host, address: Peer::Tcp(address), demand, .. } = self.link else {
            return Err(io::ErrorKind::NotConnected.into());
        };
        match connector.start_tls(host, address, stream, demand).await {
            Ok(Secured { stream, fault }) => {
                (self.link.stream, self.link.fault) = (Some(stream), fault);
                self.client.tls_started().map_err(io::Error::other)
            }
            Err(fault) => {
                tracing::debug!(host, error = %fault, "TLS handshake failed");
                self.link.fault = Some(fault);
                self.client.tls_failed();
                Ok(())
            }
        }
    }

    async fn next_transaction(&mut self) -> io::Result<()> {
        // RFC 2852 section 4.1.4.2: a host that does not know the time of a message leaves the report to us.
        let has_time = self.purpose.parcel().is_some_and(|parcel| parcel.mail.deliver_by.is_some());
        let knows_time = !has_time || self.client.offers_deliver_by();
        self.offers_dsn = self.client.offers_dsn() && knows_time;
        if self.waiting.is_empty() {
            return self.client.quit().map_err(io::Error::other);
        }
        let provider = self.link.relay.and_then(|relay| relay.provider);
        let count = self.waiting.len().min(provider.map_or(usize::MAX, |provider| provider.recipients_max));
        self.asked = self.waiting.drain(..count).collect();
        let parcel = match self.purpose {
            Purpose::Send(parcel) => parcel,
            Purpose::Probe(recipient) => return self.client.probe(recipient.clone()).map_err(io::Error::other),
        };
        let mut prepared = match parcel.prepare(self.client.offers_eight_bit()).await {
            Ok(Some(prepared)) => prepared,
            Ok(None) => return self.refuse_conversion(),
            Err(error) => {
                tracing::error!(%error, "failed to read a message body");
                return Err(error);
            }
        };
        // RFC 8689 section 2: the parameter is for hosts whose certificate was verified.
        prepared.mail.requires_tls &= !self.link.demand.takes_any_certificate();
        self.content = Some(prepared.content);
        let recipients = self.asked.iter().filter_map(|place| parcel.recipients.get(*place).cloned()).collect();
        let message = Message { mail: prepared.mail, recipients, bytes: prepared.bytes, now: parcel.clock.now() };
        self.history.transactions += 1;
        let send = if parcel.is_archive_copy { Client::send_without_reports } else { Client::send };
        send(&mut self.client, message).map_err(io::Error::other)
    }

    /// RFC 6152 section 3: what a host cannot take and what cannot be converted is returned.
    fn refuse_conversion(&mut self) -> io::Result<()> {
        // RFC 3463 X.6.3: conversion required but not supported.
        let enhanced = EnhancedCode::new(5, 6, 3);
        let text = "The remote server does not accept 8-bit content, and signed or encrypted parts cannot be converted";
        let report = Report { stage: Stage::Mail, reply: Reply::new(554, enhanced, text), from_remote: false };
        self.asked.append(&mut self.waiting);
        let outcomes = vec![Outcome::Refused(report); self.asked.len()];
        self.note(outcomes);
        self.client.quit().map_err(io::Error::other)
    }

    async fn give_data(&mut self) -> io::Result<()> {
        let (Some(content), Some(parcel)) = (self.content.take(), self.purpose.parcel()) else {
            return Err(io::ErrorKind::NotConnected.into());
        };
        let given = match content.next(parcel.body.clone()).await {
            Ok((piece, None)) => self.client.data_end(&piece),
            Ok((piece, Some(rest))) => {
                self.content = Some(rest);
                self.client.data(&piece)
            }
            Err(error) => {
                tracing::error!(%error, "failed to read a message body");
                self.client.data_failed()
            }
        };
        given.map_err(io::Error::other)
    }

    /// Keeps results; recipients that were one too many wait for the next transaction, as long as each takes some.
    fn note(&mut self, outcomes: Vec<Outcome>) {
        let some_decided = outcomes.iter().any(|outcome| !outcome.is_recipient_surplus());
        for (place, outcome) in std::mem::take(&mut self.asked).into_iter().zip(outcomes) {
            if some_decided && outcome.is_recipient_surplus() {
                self.waiting.push(place);
            }
            if let Some(slot) = self.outcomes.get_mut(place) {
                *slot = Some(outcome);
            }
        }
    }

    /// Whether the host may be given another message in this session. After refusals it may be less patient with the next.
    fn may_stay_open(&self) -> bool {
        let History { began, transactions } = self.history;
        let has_taken = |outcome: &Option<Outcome>| matches!(outcome, Some(Outcome::Delivered(_)));
        self.waiting.is_empty()
            && transactions < TRANSACTIONS_PER_SESSION_MAX
            && began.elapsed() < SESSION_AGE_MAX
            // The answer of a probe must not wait for the reply to QUIT.
            && (self.purpose.parcel().is_none() || self.outcomes.iter().any(has_taken))
    }

    /// The results. Without a reason to close it the session stays open.
    fn end(self, reason: Option<CloseReason>) -> Conversation {
        let stays_open = reason.is_none();
        let rest = match reason {
            Some(CloseReason::Failed(outcome)) => *outcome,
            Some(CloseReason::Quit) | None => silence(),
        };
        let outcomes: Vec<_> =
            self.outcomes.into_iter().map(|outcome| outcome.unwrap_or_else(|| rest.clone())).collect();
        let broke_early = outcomes.iter().all(is_early);
        let is_encrypted = self.client.tls_active();
        let offers_login = self.client.offers_login();
        let Link { stream, host, address, demand, relay, fault: tls_fault, .. } = self.link;
        let session = stream.filter(|_| stays_open).map(|stream| OpenSession {
            host: host.to_owned(),
            address,
            demand: demand.clone(),
            relay: relay.cloned(),
            client: self.client,
            stream,
            history: self.history,
        });
        Conversation {
            outcomes,
            offers_dsn: self.offers_dsn,
            offers_login,
            broke_early,
            is_encrypted,
            tls_fault,
            session,
        }
    }
}

/// Whether nobody was accepted or refused yet: the host, or the way to it, is what failed.
fn is_early(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Refused(report) | Outcome::TryLater(report) => {
            !report.from_remote || matches!(report.stage, Stage::Greeting | Stage::Hello | Stage::StartTls)
        }
        Outcome::Delivered(_) | Outcome::Unknown(_) => false,
    }
}

/// The session ended in good order without a word on a recipient; cannot happen, and must not lose mail if it does.
fn silence() -> Outcome {
    let reply = Reply::try_later("The session ended without a result");
    Outcome::TryLater(Report { stage: Stage::Hello, reply, from_remote: false })
}

/// What is read of a host's replies at a time.
const REPLY_READ_BYTES: usize = 1024;
