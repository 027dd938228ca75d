//! One session: owns the socket and the machine, does what the machine asks, answers it, and reads when it wants input.
//! Back-pressure is that nothing is read while something is done.

mod greeting;
mod login;

use super::SmtpServices;
use super::pace::Pace;
use crate::limits::{SMTP_READ_BYTES, SMTP_WRITE_TIMEOUT};
use crate::milter::{self, Filters};
use crate::net::{Connection, SessionContext, SessionEnd, SessionSummary, TlsInfo as Negotiated};
use mail_core::accounts::Account;
use mail_core::ids;
use mail_core::ip::is_public;
use mail_core::metrics::Refusal;
use mail_flow::inbound::{Client, ContentFilter as _, InboundSession};
use mail_logins::auth::logins::Attempt;
use mail_logins::auth::passwords::Grant;
use protocols_base::sasl::Mechanism;
use protocols_smtp::limits::smtp::SERVER_TIMEOUT;
use protocols_smtp::server::{
    AuthMaterial, CloseReason, Config, Event, Fact, NotAwaited, Server, Service, Tls, Verdict,
};
use protocols_smtp::{EnhancedCode, Envelope, Mail, Reply, TlsInfo};
use std::io;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::WaitForCancellationFutureOwned;

/// A session from greeting to close.
pub(super) struct Session {
    shared: Arc<SmtpServices>,
    context: SessionContext,
    connection: Connection,
    machine: Server,
    inbound: InboundSession<Filters>,
    /// Whether the session began as that of a trusted network.
    is_trusted: bool,
    /// Whether it began on port 25, as that of a host that is neither trusted nor a listed gateway.
    is_stranger: bool,
    /// Who logged in, and who is about to.
    user: Option<Account>,
    candidate: Option<Grant>,
    /// A SCRAM exchange whose outcome is awaited.
    attempt: Option<Attempt>,
    /// The failure that the machine is about to state is logged already.
    failure_noted: bool,
    pace: Pace,
    commands: u64,
}

/// What goes on after an event.
enum Next {
    Go(Box<Session>),
    End(SessionSummary),
}

impl Session {
    pub(super) fn new(
        service: Service,
        shared: Arc<SmtpServices>,
        connection: Connection,
        mut context: SessionContext,
    ) -> Session {
        let origin = match service {
            Service::Lmtp => Client::Agent,
            _ if connection.client_address().is_some_and(|address| (shared.trusts)(address)) => Client::Trusted,
            _ if connection.is_from_here() => Client::Loopback,
            _ if connection.client_address().is_none() => Client::Unnamed,
            _ => Client::Stranger,
        };
        let is_trusted = origin == Client::Trusted;
        let is_gateway = shared.inbound.authenticator.is_gateway(origin, context.peer.ip());
        let is_stranger = service == Service::Mx && origin == Client::Stranger && !is_gateway;
        // Where a login is due, a trusted address counts as one.
        if is_trusted
            && context.login_by.is_some()
            && context.permit.logged_in(&format!("[{}]", context.peer.ip())).is_ok()
        {
            context.login_by = None;
        }
        let has_auth = match service {
            Service::Mx => shared.mx_offers_auth || connection.is_from_here(),
            Service::Submission => true,
            Service::Lmtp => false,
        };
        let config = Config {
            hostname: shared.inbound.hostname.clone(),
            service,
            message_bytes_max: shared.message_bytes_max,
            tls: connection.tls().map_or(Tls::Offered, |info| Tls::Active(told(info))),
            scram: has_auth && shared.passwords.offers_scram(),
            channel_binding: connection.channel_binding(),
            peer_is_loopback: connection.is_from_here(),
            peer_is_private: !is_public(context.peer.ip().to_canonical()),
            peer_is_trusted: is_trusted,
            mx_offers_auth: shared.mx_offers_auth,
            auth: has_auth.then(|| AuthMaterial::new(ids::random(), shared.passwords.fake_salt_key())),
        };
        // What a local agent brings was filtered before.
        let filters = Filters::new(if service == Service::Lmtp { &[] } else { &shared.filters }, &shared.streaks);
        let inbound =
            InboundSession::new(Arc::clone(&shared.inbound), service, context.id, (context.peer.ip(), origin), filters);
        Session {
            inbound,
            shared,
            context,
            connection,
            machine: Server::new(config),
            is_trusted,
            is_stranger,
            user: None,
            candidate: None,
            attempt: None,
            failure_noted: false,
            pace: Pace::new(service != Service::Lmtp),
            commands: 0,
        }
    }

    pub(super) async fn run(self) -> SessionSummary {
        let mut stop = Some(Box::pin(self.context.stop.clone().cancelled_owned()));
        let mut session = Box::new(self);
        let mut buffer = vec![0; SMTP_READ_BYTES];
        let (mut taken, mut filled) = (0, 0);
        if session.is_interrupted(&mut buffer).await {
            return session.refuse_interruption().await;
        }
        loop {
            while let Some(event) = session.poll() {
                match session.act(event).await {
                    Next::Go(same) => session = same,
                    Next::End(summary) => return summary,
                }
            }
            if taken < filled {
                let count = session.machine.handle_input(buffer.get(taken..filled).unwrap_or_default());
                if count == 0 {
                    return session.summary(SessionEnd::Refused("invalid input"));
                }
                taken += count;
                continue;
            }
            taken = 0;
            filled = match session.read(&mut buffer, &mut stop).await {
                Ok(filled) => filled,
                Err(error) => return session.summary(SessionEnd::Broken(error.to_string())),
            };
        }
    }

    fn poll(&mut self) -> Option<Event> {
        if let Some(reason) = self.context.permit.revocation() {
            self.machine.revoke(reason);
        }
        self.machine.poll()
    }

    /// Reads once; 0 when the machine was told of something else instead.
    async fn read(
        &mut self,
        buffer: &mut [u8],
        stop: &mut Option<std::pin::Pin<Box<WaitForCancellationFutureOwned>>>,
    ) -> io::Result<usize> {
        let stopped = async {
            match stop.as_mut() {
                Some(stop) => stop.await,
                None => std::future::pending().await,
            }
        };
        let (now, login_by) = (Instant::now(), self.context.login_by.filter(|_| self.user.is_none()));
        let login_patience = login_by.map_or(Duration::MAX, |login_by| login_by.saturating_duration_since(now));
        let patience = SERVER_TIMEOUT.min(self.pace.patience()).min(login_patience);
        tokio::select! {
            read = timeout(patience, self.connection.read(buffer)) => match read {
                Ok(Ok(0)) => self.machine.handle_end_of_input(),
                Ok(Ok(count)) => {
                    self.pace.note(now.elapsed(), count);
                    return Ok(count);
                }
                Ok(Err(error)) => return Err(error),
                Err(_) => self.machine.timeout(),
            },
            () = stopped => {
                *stop = None;
                self.machine.shutdown();
            }
        }
        Ok(0)
    }

    async fn act(mut self: Box<Self>, event: Event) -> Next {
        let answered = match event {
            Event::Write(bytes) => match self.write(&bytes).await {
                Ok(()) => Ok(()),
                Err(error) => return Next::End(self.summary(SessionEnd::Broken(error.to_string()))),
            },
            Event::StartTls => return self.start_tls().await,
            Event::CheckPassword { mechanism, username, password } => {
                self.check_password(mechanism, &username, &password).await
            }
            Event::NeedScram { username } => self.scram_keys(&username).await,
            Event::NeedDomain => self.machine.answer_domain(self.inbound.default_domain(self.user.as_ref())),
            Event::CheckMail(mail) => self.check_mail(&mail).await,
            Event::CheckRecipient(recipient) => {
                self.commands += 1;
                let checked = self.inbound.check_recipient(self.user.as_ref(), &recipient).await;
                self.machine.answer_recipient(verdict(checked))
            }
            Event::DataStart(envelope) => self.begin_message(*envelope).await,
            Event::DataChunk(bytes) => {
                self.inbound.push(&bytes).await;
                Ok(())
            }
            Event::HeaderEnd(facts) => {
                self.inbound.end_header(self.user.as_ref(), &facts).await;
                Ok(())
            }
            Event::DataEnd { bytes } => self.end_message(bytes).await,
            Event::DataAbort(reason) => {
                self.end_data();
                self.inbound.log_abort(reason);
                self.inbound.abort_message();
                Ok(())
            }
            Event::Fact(Fact::Authenticated { username }) => match self.logged_in(&username).await {
                Ok(()) => Ok(()),
                Err(end) => return Next::End(self.summary(end)),
            },
            Event::Fact(Fact::AuthenticationFailed { mechanism, username, failure }) => {
                self.login_failed(mechanism, username.as_deref(), failure).await;
                Ok(())
            }
            Event::Fact(Fact::Denied { username, denial }) => {
                // A proof by SCRAM, which was right; of a password the password service has told.
                if let Some(attempt) = self.attempt.take() {
                    attempt.not_checked();
                    tracing::info!(account = username, reason = ?denial, "login rejected despite a valid SCRAM proof");
                }
                Ok(())
            }
            Event::Fact(fact) => {
                self.note(&fact);
                Ok(())
            }
            Event::Close(reason) => return Next::End(self.close(reason).await),
        };
        match answered {
            Ok(()) => Next::Go(self),
            Err(NotAwaited) => Next::End(self.summary(SessionEnd::Refused("unexpected result for the session state"))),
        }
    }

    async fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        if let Some(delay) = self.inbound.reply_delay(self.machine.mistakes()) {
            let (session, peer) = (self.context.id, self.context.peer);
            tracing::debug!(%session, %peer, ?delay, "tarpit: reply delayed after many errors");
            self.context.stop.run_until_cancelled(sleep(delay)).await;
        }
        timeout(SMTP_WRITE_TIMEOUT, self.connection.write_all(bytes)).await.map_err(|_| io::ErrorKind::TimedOut)??;
        // Plain sockets have nothing to flush; TLS records leave here.
        self.connection.flush().await
    }

    /// The handshake takes the connection; without it there is nothing left to say or close.
    async fn start_tls(self: Box<Self>) -> Next {
        let mut session = *self;
        let traffic = session.connection.traffic();
        match session.connection.start_tls(&session.shared.tls).await {
            Ok(connection) => {
                let (negotiated, binding) = (connection.tls(), connection.channel_binding());
                session.connection = connection;
                // RFC 3207 section 4.2: what was said before is forgotten.
                (session.user, session.candidate) = (None, None);
                session.inbound.reset();
                match negotiated.map(|info| session.machine.tls_started(told(info), binding)) {
                    Some(Ok(())) => Next::Go(Box::new(session)),
                    _ => Next::End(session.summary(SessionEnd::Refused("unexpected TLS handshake"))),
                }
            }
            Err(error) => Next::End(SessionSummary {
                traffic,
                commands: session.commands,
                messages: session.inbound.accepted(),
                end: SessionEnd::Broken(format!("TLS handshake: {error}")),
                ..SessionSummary::default()
            }),
        }
    }

    async fn check_mail(&mut self, mail: &Mail) -> Result<(), NotAwaited> {
        self.commands += 1;
        if let Some(reason) = self.lost_right() {
            return self.machine.answer_mail(Verdict::Refuse(Reply::new(421, EnhancedCode::new(4, 7, 0), reason)));
        }
        let helo = self.machine.helo().unwrap_or_default();
        let mut checked = self.inbound.check_mail(helo, self.user.as_ref(), mail).await;
        if checked.is_ok() && !self.inbound.filter.is_empty() {
            let client = self.filters_client().await;
            let sender = mail.sender_text();
            checked =
                self.shared.inbound.metrics.count(Refusal::Filter, self.inbound.filter.mail(&client, &sender).await);
        }
        self.machine.answer_mail(verdict(checked))
    }

    /// Why the session no longer is what the machine takes it for.
    fn lost_right(&self) -> Option<&'static str> {
        match (self.machine.authenticated(), &self.user) {
            (Some(_), None) => Some("The account is unavailable, log in again"),
            (None, _) if self.is_trusted && !(self.shared.trusts)(self.context.peer.ip()) => {
                Some("This address is no longer in a trusted network, please reconnect")
            }
            _ => None,
        }
    }

    /// Who sends, as content filters hear it.
    async fn filters_client(&mut self) -> milter::Client {
        let name = self.inbound.filter.client_name(&*self.shared.inbound.screening.dns, self.context.peer.ip()).await;
        let user = self.user.as_ref().map(|user| user.address.clone());
        milter::Client {
            peer: self.context.peer,
            name,
            local: self.connection.local(),
            helo: self.machine.helo().unwrap_or_default().to_owned(),
            hostname: self.shared.inbound.hostname.clone(),
            login: user.zip(self.machine.mechanism().map(Mechanism::name)),
            tls: self.connection.tls().map(|tls| (tls.version.to_owned(), tls.cipher.to_owned())),
        }
    }

    async fn begin_message(&mut self, envelope: Envelope) -> Result<(), NotAwaited> {
        self.commands += 1;
        self.pace.begin_data();
        // What comes in may be accepted any moment: the session must not lose its place then.
        self.context.permit.keep(true);
        let begun = self.inbound.begin_message(envelope).await;
        if begun.is_err() {
            self.end_data();
        }
        self.machine.answer_data_start(verdict(begun))
    }

    fn end_data(&mut self) {
        self.pace.end_data();
        self.context.permit.keep(false);
    }

    async fn end_message(&mut self, bytes: u64) -> Result<(), NotAwaited> {
        let began = Instant::now();
        let answered = self.machine.answer_data_end(self.inbound.end_message(bytes).await);
        self.shared.inbound.metrics.accept.observe(began.elapsed());
        if self.is_stranger && self.user.is_none() {
            self.shared.container_gateway.note_mail(self.context.peer.ip());
        }
        self.end_data();
        answered
    }

    fn note(&mut self, fact: &Fact) {
        let session = self.context.id;
        match fact {
            // Each has a step of its own.
            Fact::Authenticated { .. } | Fact::AuthenticationFailed { .. } | Fact::Denied { .. } => {}
            Fact::PlaintextDiscarded { bytes } => {
                tracing::warn!(%session, peer = %self.context.peer, bytes, "discarded plaintext sent after STARTTLS");
            }
            Fact::Refused(refusal) => self.inbound.log_refusal(self.machine.helo(), self.user.as_ref(), refusal),
        }
    }

    async fn close(mut self: Box<Self>, reason: CloseReason) -> SessionSummary {
        // The peer may be gone; nothing depends on its hearing of the end.
        let _ = timeout(CLOSE_TIMEOUT, self.connection.shutdown()).await;
        let _ = timeout(CLOSE_TIMEOUT, self.inbound.filter.quit()).await;
        self.summary(match reason {
            CloseReason::Quit => SessionEnd::Quit,
            CloseReason::EndOfInput => SessionEnd::Closed,
            CloseReason::Shutdown => SessionEnd::Stopped,
            CloseReason::Timeout => SessionEnd::TimedOut,
            CloseReason::TooManyErrors => SessionEnd::Refused("too many errors"),
            CloseReason::OutOfStep => SessionEnd::Refused("protocol state error"),
            CloseReason::Http => SessionEnd::Refused("HTTP on a mail port"),
            CloseReason::Refused => SessionEnd::Refused("421"),
            CloseReason::TlsFailed => SessionEnd::Broken("TLS handshake".into()),
        })
    }

    fn summary(self, end: SessionEnd) -> SessionSummary {
        SessionSummary {
            user: self.user.map(|user| user.address),
            tls: self.connection.tls(),
            traffic: self.connection.traffic(),
            commands: self.commands,
            messages: self.inbound.accepted(),
            end,
        }
    }
}

/// How long the goodbye of TLS may take.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

fn verdict(checked: Result<(), Reply>) -> Verdict {
    checked.map_or_else(Verdict::Refuse, |()| Verdict::Accept)
}

fn told(info: Negotiated) -> TlsInfo {
    TlsInfo { version: info.version.to_owned(), cipher: info.cipher.to_owned() }
}
