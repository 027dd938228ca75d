//! One session: feeds the machine, does what it wants, and waits for what comes next with as little memory as possible.

use super::progress::{WORKING, is_due, to_the_end, with_notices};
use crate::limits::sessions::{IMAP_COMMAND_GRACE, LOGIN_TIME_MAX};
use crate::limits::{IMAP_IDLE_NOTICE_INTERVAL, IMAP_IDLE_TIMEOUT};
use crate::net::{Connection, SessionContext, SessionEnd, SessionSummary, Transport, Waited};
use crate::tls::Tls;
use bytes::BytesMut;
use mail_access::imap::{MailboxSession, News, Piece};
use mail_core::directory::login_name;
use mail_logins::auth::logins::{Attempt, Client};
use mail_logins::auth::passwords::{AuthError, Grant, Passwords, ScramStart};
use protocols_base::sasl::{Failure, Mechanism, Password};
use protocols_base::store::StoreError;
use protocols_imap::fetch::FetchPlan;
use protocols_imap::store::{Reply, Request};
use protocols_imap::{Output, Session};
use std::io;
use std::sync::Arc;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

/// RFC 9051 section 7.1: human-readable text, with the code of RFC 5530 for what is temporary.
const STALE: &[u8] = b"* OK [UNAVAILABLE] Other cluster nodes are unreachable: data may be out of date\r\n";

/// The same at login, for the person (RFC 9051 section 7.1, ALERT).
const ALONE: &[u8] =
    b"* OK [ALERT] Other mail servers are unreachable: your mail is read-only, and the newest messages may be \
     missing\r\n";

/// A session's state. Nothing in it holds a buffer while the client is silent.
pub struct Driver {
    transport: Transport,
    /// Bytes from the client that the machine has not taken yet.
    input: BytesMut,
    machine: Box<Session>,
    store: MailboxSession,
    passwords: Passwords,
    context: SessionContext,
    stop: CancellationToken,
    /// A SCRAM exchange whose outcome is awaited.
    attempt: Option<Attempt>,
    /// Of the latest password or SCRAM exchange. Boxed: idle sessions have none.
    grant: Option<Box<Grant>>,
    /// The SCRAM exchange under way is about an account that programs open with an app password only.
    needs_app_password: bool,
    /// For the rest of a command that has begun.
    waited: Waited,
    summary: SessionSummary,
}

/// Why the driver stopped doing what the machine wants.
enum Pause {
    /// The machine wants nothing more for now.
    Quiet,
    /// The handshake takes the transport apart.
    StartTls,
    /// The session is over.
    Over,
}

/// What the driver waited for.
enum Event {
    Input(usize),
    News(News),
    Silence,
    Stop,
}

impl Driver {
    /// A session on a fresh connection.
    pub fn new(
        connection: Connection,
        machine: Box<Session>,
        store: MailboxSession,
        passwords: Passwords,
        context: SessionContext,
    ) -> Self {
        Driver {
            transport: Transport::new(connection),
            input: BytesMut::new(),
            machine,
            store,
            passwords,
            stop: context.stop.clone(),
            context,
            attempt: None,
            grant: None,
            needs_app_password: false,
            waited: Waited::default(),
            summary: SessionSummary::default(),
        }
    }

    /// Talks until the end. The driver and every step but `wait` are boxed: the future of a silent client stays small.
    pub async fn run(mut self: Box<Self>, tls: Tls) -> SessionSummary {
        loop {
            let paused = Box::pin(self.work()).await;
            let going_on = match paused {
                Ok(Pause::Quiet) => self.wait().await,
                Ok(Pause::StartTls) => match Box::pin(self.start_tls(&tls)).await {
                    Ok(upgraded) => {
                        self = upgraded;
                        Ok(true)
                    }
                    Err(summary) => return summary,
                },
                Ok(Pause::Over) => Ok(false),
                Err(error) => Err(error),
            };
            match going_on {
                Ok(true) => continue,
                Ok(false) => {}
                Err(error) => self.summary.end = SessionEnd::of(&error),
            }
            return Box::pin(self.over()).await;
        }
    }

    /// A failed handshake ends the session.
    async fn start_tls(mut self: Box<Self>, tls: &Tls) -> Result<Box<Self>, SessionSummary> {
        let traffic = self.transport.connection().traffic();
        let Ok(transport) = self.transport.start_tls(tls).await else {
            return Err(SessionSummary { traffic, end: SessionEnd::Refused("TLS handshake failed"), ..self.summary });
        };
        self.transport = transport;
        // RFC 9051 section 6.2.1: what came before the handshake was not protected by it.
        self.input = BytesMut::new();
        self.machine.tls_started(self.transport.connection().channel_binding());
        Ok(self)
    }

    async fn over(mut self: Box<Self>) -> SessionSummary {
        self.transport.close().await;
        let connection = self.transport.connection();
        let commands = self.machine.commands() + self.summary.messages;
        SessionSummary { tls: connection.tls(), traffic: connection.traffic(), commands, ..self.summary }
    }

    /// Does everything the machine wants with what has arrived, and sends the answers.
    async fn work(&mut self) -> io::Result<Pause> {
        loop {
            self.transport.unpack_waiting(&mut self.input)?;
            if let Some(reason) = self.context.permit.revocation() {
                self.machine.revoke(reason);
            }
            let news = self.store.take_news();
            self.tell(news);
            self.machine.handle_input(&mut self.input);
            match self.machine.poll() {
                Some(output) => match self.carry_out(output).await? {
                    Pause::Quiet => {}
                    pause => return Ok(pause),
                },
                None if self.transport.unpack_waiting(&mut self.input)? > 0 => {}
                None => break,
            }
        }
        if self.input.is_empty() {
            self.input = BytesMut::new();
        }
        self.transport.flush().await?;
        Ok(Pause::Quiet)
    }

    /// Waits for the client, for news or for the end; says whether the session goes on.
    async fn wait(&mut self) -> io::Result<bool> {
        self.transport.begin_answers();
        let now = Instant::now();
        let has_begun = self.machine.awaits_rest();
        if !has_begun {
            self.waited = Waited::default();
        }
        let rest = self.waited.left_at_least_rate(IMAP_COMMAND_GRACE);
        let is_idling = self.machine.is_idling();
        let is_listening = is_idling || self.machine.is_listening();
        let silence = if is_idling { IMAP_IDLE_NOTICE_INTERVAL } else { IMAP_IDLE_TIMEOUT };
        let is_cut_off = has_begun && rest <= silence;
        let idle_until = now + if is_cut_off { rest } else { silence };
        let login_by = self.context.login_by.filter(|_| !self.machine.is_authenticated());
        let event = tokio::select! {
            count = self.transport.read(&mut self.input) => Event::Input(count?),
            news = self.store.news(), if is_listening => Event::News(news),
            () = sleep_until(login_by.unwrap_or(idle_until)) => Event::Silence,
            () = self.stop.cancelled() => Event::Stop,
        };
        if has_begun {
            self.waited.note(now.elapsed(), if let Event::Input(count) = event { count } else { 0 });
        }
        match event {
            Event::Input(0) => return Ok(false),
            Event::Input(_) => {}
            Event::News(news) => self.tell(news),
            Event::Silence if is_idling && !is_cut_off => self.machine.keep_alive(),
            Event::Silence => {
                self.summary.end = SessionEnd::TimedOut;
                self.machine.timeout();
            }
            // `work` says why.
            Event::Stop if self.context.permit.revocation().is_some() => self.stop = CancellationToken::new(),
            Event::Stop => {
                self.summary.end = SessionEnd::Stopped;
                self.machine.shutdown();
                // The token stays cancelled: it is not waited for again.
                self.stop = CancellationToken::new();
            }
        }
        Ok(true)
    }

    fn tell(&mut self, news: News) {
        if news.folder {
            self.machine.mailbox_changed();
        }
        if news.account {
            self.machine.account_changed();
        }
    }

    async fn carry_out(&mut self, output: Output) -> io::Result<Pause> {
        match output {
            Output::Write(bytes) => self.transport.write(bytes).await?,
            Output::Call(Request::Fetch(plan)) => self.fetch(plan).await?,
            Output::Call(request) => self.call(request).await?,
            Output::AppendChunk(bytes) => self.store.append_chunk(&bytes).await,
            Output::AppendEnd => self.store.append_end().await,
            Output::AppendAbort => self.store.append_abort(),
            Output::NeedSaslMaterial => self.machine.sasl_material(self.passwords.material()),
            Output::CheckPassword { mechanism, authzid, username, password } => {
                self.check_password(mechanism, authzid.as_deref(), &username, &password).await?;
            }
            Output::NeedScram { mechanism, username } => self.scram_keys(mechanism, &username).await?,
            Output::LoginFailed { mechanism, username, failure } => {
                self.login_failed(mechanism, username.as_deref(), failure).await?;
            }
            Output::StartTls => return Ok(Pause::StartTls),
            Output::StartCompress => {
                self.transport.start_deflate(&mut self.input).await?;
                self.machine.compress_started();
            }
            Output::StopCompress => {
                self.transport.stop_deflate(&mut self.input).await?;
                self.machine.compress_stopped();
            }
            // Whether to listen is asked of the machine before each wait.
            Output::IdleStart | Output::IdleStop => {}
            Output::Yield => tokio::task::yield_now().await,
            Output::Close => {
                if self.machine.spoke_http() {
                    self.summary.end = SessionEnd::Refused("HTTP on a mail port");
                } else if self.summary.end == SessionEnd::Closed {
                    self.summary.end = SessionEnd::Quit;
                }
                self.transport.flush().await?;
                return Ok(Pause::Over);
            }
        }
        Ok(Pause::Quiet)
    }

    async fn call(&mut self, mut request: Request) -> io::Result<()> {
        if matches!(request, Request::CloseAccount) {
            self.context.login_by = self.context.login_by.map(|_| Instant::now() + LOGIN_TIME_MAX);
        }
        let username = match &request {
            Request::OpenAccount { username, .. } => Some(username.clone()),
            _ => None,
        };
        if is_slow(&request) {
            self.transport.flush().await?;
        }
        let opened = self.name_account(&mut request);
        let Driver { store, transport, .. } = &mut *self;
        let mut answer = match &opened {
            Ok(_) if may_take_several_entries(&request) => to_the_end(store.answer(request), transport).await?,
            Ok(_) => with_notices(store.answer(request), transport).await?,
            Err(error) => Err(refusal(*error)),
        };
        self.tell_staleness(if username.is_some() { ALONE } else { STALE }).await?;
        if let (Some(username), Ok(Some(account)), Ok(_)) = (&username, &opened, &answer)
            && let Err(error) = self.logged_in(username, account)
        {
            answer = Err(error);
        }
        if matches!(answer, Err(StoreError::Disabled | StoreError::AppPassword))
            && let Some(attempt) = self.attempt.take()
        {
            // The proof was right.
            attempt.not_checked();
        }
        match &answer {
            Ok(Reply::Done) if username.is_some() => self.summary.user = username,
            Ok(Reply::Appended { uids, .. }) => self.summary.messages += uids.len() as u64,
            _ => {}
        }
        self.machine.reply(answer);
        Ok(())
    }

    /// What is rendered goes out before more is: a slow client holds up nobody but itself.
    async fn fetch(&mut self, plan: Arc<FetchPlan>) -> io::Result<()> {
        let answer = match self.store.fetch(plan).await {
            Ok(mut run) => {
                self.tell_staleness(STALE).await?;
                let mut noticed = Instant::now();
                while let Some(pieces) = run.next_slice().await? {
                    if pieces.is_empty() && is_due(noticed, &self.transport) && run.is_between_responses() {
                        self.transport.write_now(WORKING).await?;
                    } else if pieces.is_empty() {
                        continue;
                    }
                    noticed = Instant::now();
                    for piece in pieces {
                        self.send(piece).await?;
                    }
                }
                run.answer()
            }
            Err(error) => Err(error),
        };
        self.machine.reply(answer);
        Ok(())
    }

    /// Between responses, where an untagged one may always stand (RFC 9051 section 7).
    async fn tell_staleness(&mut self, notice: &'static [u8]) -> io::Result<()> {
        if self.store.take_staleness() {
            self.transport.write(notice.to_vec()).await?;
        }
        Ok(())
    }

    async fn send(&mut self, piece: Piece) -> io::Result<()> {
        let mut left = match piece {
            Piece::Bytes(bytes) => return self.transport.write(bytes).await,
            Piece::Body(range) => range,
        };
        while let Some((bytes, rest)) = left.next().await? {
            self.transport.write(bytes).await?;
            left = rest;
        }
        Ok(())
    }

    fn client(&self, mechanism: Mechanism) -> Client {
        Client { protocol: "imap", mechanism, session: self.context.id, peer: self.context.peer.ip() }
    }

    /// Makes a request to open an account name the one that the latest login has granted, and returns that address.
    fn name_account(&self, request: &mut Request) -> Result<Option<String>, AuthError> {
        let Request::OpenAccount { username, authzid } = request else { return Ok(None) };
        if self.needs_app_password {
            return Err(AuthError::AppPassword);
        }
        let address =
            self.passwords.accounts.opened_by(self.grant.as_deref().ok_or(AuthError::BadCredentials)?)?.address;
        if authzid.take().is_some_and(|other| self.passwords.login_name(&other) != login_name(&address)) {
            return Err(AuthError::BadCredentials);
        }
        username.clone_from(&address);
        Ok(Some(address))
    }

    /// The account is open: an exchange under way was right, and the session takes one of the account's places.
    fn logged_in(&mut self, username: &str, address: &str) -> Result<(), StoreError> {
        if let Some(attempt) = self.attempt.take() {
            attempt.succeeded(username);
        }
        if let Some(grant) = self.grant.take() {
            self.context.permit.end_with(self.passwords.watch(&grant));
            self.passwords.last_logins.note(&grant);
        }
        let account = login_name(address);
        if let Some(client) = self.machine.client_id() {
            tracing::info!(session = %self.context.id, address = %self.context.peer.ip(), account, client, "login with CLIENTID");
        }
        self.context.logged_in(&account).map_err(StoreError::Exceeded)
    }

    async fn scram_keys(&mut self, mechanism: Mechanism, username: &str) -> io::Result<()> {
        self.transport.flush().await?;
        let asked = self.passwords.scram_keys(&self.client(mechanism), username).await;
        self.machine.scram_keys(match asked {
            // Whether the account is disabled or needs an app password is said when it is opened.
            Ok(ScramStart { keys, grant, attempt, denied }) => {
                (self.attempt, self.grant) = (Some(attempt), grant.map(Box::new));
                self.needs_app_password = denied == Some(AuthError::AppPassword);
                Ok(keys)
            }
            Err(_) => Err(StoreError::Unavailable),
        });
        Ok(())
    }

    /// Returns when the client may be answered.
    async fn login_failed(&mut self, mechanism: Mechanism, name: Option<&str>, failure: Failure) -> io::Result<()> {
        self.transport.flush().await?;
        match self.attempt.take() {
            Some(attempt) => attempt.refuted(failure).await,
            None => self.passwords.logins().failed_early(&self.client(mechanism), name, failure).await,
        }
        self.machine.login_refused();
        Ok(())
    }

    async fn check_password(
        &mut self,
        mechanism: Mechanism,
        authzid: Option<&str>,
        username: &str,
        password: &Password,
    ) -> io::Result<()> {
        self.transport.flush().await?;
        // One that was begun and not finished is given up.
        self.attempt = None;
        self.needs_app_password = false;
        let verified = self.passwords.authorize(&self.client(mechanism), authzid, username, password).await;
        self.grant = verified.clone().ok().flatten().map(Box::new);
        self.machine.password_result(match verified {
            // Without a grant, opening the account is refused (RFC 5530 section 3, AUTHORIZATIONFAILED).
            Ok(_) => Ok(true),
            Err(AuthError::BadCredentials) => Ok(false),
            Err(error) => Err(refusal(error)),
        });
        Ok(())
    }
}

fn refusal(error: AuthError) -> StoreError {
    match error {
        AuthError::BadCredentials => StoreError::NotPermitted,
        AuthError::Disabled => StoreError::Disabled,
        AuthError::AppPassword => StoreError::AppPassword,
        AuthError::Unavailable => StoreError::Unavailable,
    }
}

fn may_take_several_entries(request: &Request) -> bool {
    use Request::*;
    let changes_messages =
        matches!(request, AppendCommit { .. } | Store { .. } | Copy { .. } | Move { .. } | Expunge { .. });
    changes_messages || matches!(request, Create { .. } | Rename { .. } | Acl { .. } | SetMetadata { .. })
}

/// Whether the answer takes a log entry or longer, so that what was written before should not wait for it.
fn is_slow(request: &Request) -> bool {
    !matches!(
        request,
        Request::Changes { .. } | Request::Deselect { .. } | Request::CloseAccount | Request::AppendStart { .. }
    )
}
