//! One session: feeds the machine, does what it wants, and waits for what comes next with as little memory as possible.

use super::Pop3;
use crate::limits::POP3_READ_AHEAD_LIFETIME;
use crate::net::{Connection, SessionContext, SessionEnd, SessionSummary, Transport};
use crate::servers::sasl::Login;
use crate::tls::Tls;
use bytes::{Buf, BytesMut};
use mail_access::pop3::{Inbox, Octets};
use mail_core::directory::login_name;
use mail_logins::auth::passwords::AuthError;
use mail_mailbox::Mailboxes;
use model::UidSet;
use protocols_base::sasl::Denial;
use protocols_base::sasl::exchange::Question;
use protocols_base::store::StoreError;
use protocols_imap::limits::pop3::IDLE_TIMEOUT;
use protocols_imap::pop3::{CloseReason, Event, Maildrop, Refusal, Retrieval, Session};
use std::io;
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;

/// A session's state. Nothing in it holds a buffer while the client is silent.
pub struct Driver {
    transport: Transport,
    /// Bytes from the client that the machine has not taken yet.
    input: BytesMut,
    machine: Box<Session>,
    login: Login,
    mailboxes: Mailboxes,
    inbox: Option<Box<Inbox>>,
    context: SessionContext,
    stop: CancellationToken,
    /// When the session ends without another command. Bytes that complete none do not prolong it.
    idle_until: Instant,
    commands: u64,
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

impl Driver {
    /// A session on a fresh connection.
    pub fn new(connection: Connection, machine: Box<Session>, service: &Pop3, context: SessionContext) -> Self {
        Driver {
            transport: Transport::new(connection),
            input: BytesMut::new(),
            machine,
            login: Login::new(service.passwords.clone(), "pop3", context.clone()),
            mailboxes: service.mailboxes.clone(),
            inbox: None,
            stop: context.stop.clone(),
            context,
            idle_until: Instant::now() + IDLE_TIMEOUT,
            commands: 0,
            summary: SessionSummary::default(),
        }
    }

    /// Talks until the end.
    pub async fn run(mut self, tls: Tls) -> SessionSummary {
        loop {
            // Boxed: while the client is silent, only the small future of `wait` lives.
            let paused = Box::pin(self.work()).await;
            let going_on = match paused {
                Ok(Pause::Quiet) => self.wait().await,
                Ok(Pause::StartTls) => {
                    let (traffic, upgraded) = (self.transport.connection().traffic(), self.transport);
                    match Box::pin(upgraded.start_tls(&tls)).await {
                        Ok(transport) => {
                            self.transport = transport;
                            // RFC 2595 section 4: what came before the handshake was not protected by it.
                            self.input = BytesMut::new();
                            self.machine.tls_started(self.transport.connection().channel_binding());
                            Ok(true)
                        }
                        Err(_) => {
                            let end = SessionEnd::Refused("TLS handshake failed");
                            return SessionSummary { traffic, end, ..self.summary };
                        }
                    }
                }
                Ok(Pause::Over) => Ok(false),
                Err(error) => Err(error),
            };
            match going_on {
                Ok(true) => {}
                Ok(false) => return self.over().await,
                Err(error) => {
                    self.summary.end = SessionEnd::of(&error);
                    return self.over().await;
                }
            }
        }
    }

    async fn over(mut self) -> SessionSummary {
        self.transport.close().await;
        if let Some(inbox) = &self.inbox {
            // RFC 1939 section 6: without QUIT nothing is deleted. What was read was read.
            inbox.mark_seen(self.machine.retrieved()).await;
        }
        let connection = self.transport.connection();
        let commands = self.machine.commands();
        SessionSummary { tls: connection.tls(), traffic: connection.traffic(), commands, ..self.summary }
    }

    /// Does everything the machine wants with what has arrived, and sends the answers.
    async fn work(&mut self) -> io::Result<Pause> {
        loop {
            if let Some(reason) = self.context.permit.revocation() {
                self.machine.revoke(reason);
            }
            let taken = self.machine.handle_input(&self.input);
            self.input.advance(taken);
            match self.machine.poll() {
                Some(event) => match self.carry_out(event).await? {
                    Pause::Quiet => {}
                    pause => return Ok(pause),
                },
                None if taken == 0 => break,
                None => {}
            }
        }
        if self.input.is_empty() {
            self.input = BytesMut::new();
        }
        self.transport.flush().await?;
        Ok(Pause::Quiet)
    }

    /// Waits for the client or for the end; says whether the session goes on.
    async fn wait(&mut self) -> io::Result<bool> {
        self.transport.begin_answers();
        if self.machine.commands() > self.commands {
            (self.commands, self.idle_until) = (self.machine.commands(), Instant::now() + IDLE_TIMEOUT);
        }
        let login_by = self.context.login_by.filter(|_| !self.machine.is_authenticated());
        let holds_messages = self.inbox.as_ref().is_some_and(|inbox| inbox.is_ahead());
        tokio::select! {
            count = self.transport.read(&mut self.input) => return Ok(count? > 0),
            () = sleep(POP3_READ_AHEAD_LIFETIME), if holds_messages => {
                if let Some(inbox) = &mut self.inbox {
                    inbox.forget_ahead();
                }
            }
            () = sleep_until(login_by.unwrap_or(self.idle_until)) => self.machine.timeout(),
            () = self.stop.cancelled() => {
                self.machine.shutdown();
                // The token stays cancelled: it is not waited for again.
                self.stop = CancellationToken::new();
            }
        }
        Ok(true)
    }

    async fn carry_out(&mut self, event: Event) -> io::Result<Pause> {
        match event {
            Event::Write(bytes) => self.transport.write(bytes).await?,
            Event::StartTls => return Ok(Pause::StartTls),
            Event::Login(question) => {
                if question != Question::Material {
                    self.transport.flush().await?;
                }
                let answer = self.login.answer(question).await;
                self.machine.answer_login(answer);
            }
            Event::OpenMaildrop { username } => {
                let opened = self.open(&username).await;
                self.machine.open_maildrop(opened);
            }
            Event::Retrieve(retrieval) => self.retrieve(retrieval).await?,
            Event::Update { deleted, retrieved } => {
                self.transport.flush().await?;
                let updated = self.update(deleted, retrieved).await;
                self.machine.answer_update(updated);
            }
            Event::Close(reason) => {
                self.summary.end = end(reason);
                self.transport.flush().await?;
                return Ok(Pause::Over);
            }
        }
        Ok(Pause::Quiet)
    }

    async fn open(&mut self, username: &str) -> Result<Maildrop, Refusal> {
        let owner = self.login.succeeded(username).map_err(|error| match error {
            AuthError::Disabled => Refusal::Denied(Denial::Disabled),
            AuthError::AppPassword => Refusal::Denied(Denial::AppPassword),
            AuthError::BadCredentials => Refusal::NoAccount,
            AuthError::Unavailable => Refusal::Unavailable,
        })?;
        let account = login_name(&owner.address);
        let inbox = mail_access::pop3::open_inbox(&self.mailboxes, owner).await.map_err(refusal)?;
        self.context.logged_in(&account).map_err(Refusal::TooManySessions)?;
        self.summary.user = Some(username.to_owned());
        Ok(self.inbox.insert(Box::new(inbox)).maildrop())
    }

    /// Hands a message over as the client takes it: a large one is never held whole.
    async fn retrieve(&mut self, retrieval: Retrieval) -> io::Result<()> {
        let read = match &mut self.inbox {
            Some(inbox) => inbox.read(retrieval.index).await,
            None => Err(StoreError::Internal),
        };
        match read {
            Ok(Octets::Whole(octets)) => {
                self.machine.send_message(&octets);
            }
            Ok(Octets::Large(mut left)) => {
                while let Some(octets) = left.next().await? {
                    let is_more_wanted = self.machine.send_message(&octets);
                    while let Some(Event::Write(bytes)) = self.machine.poll() {
                        self.transport.write(bytes).await?;
                    }
                    if !is_more_wanted {
                        break;
                    }
                }
            }
            Err(error) => {
                self.machine.refuse_message(refusal(error));
                return Ok(());
            }
        }
        self.machine.end_message();
        Ok(())
    }

    async fn update(&mut self, deleted: UidSet, retrieved: UidSet) -> Result<(), Refusal> {
        let Some(inbox) = &self.inbox else { return Err(Refusal::Unavailable) };
        let count = deleted.len();
        let updated = inbox.update(deleted, retrieved).await;
        if count > 0 {
            let (session, account) = (self.context.id, self.summary.user.as_deref().unwrap_or_default());
            match &updated {
                Ok(()) => tracing::info!(%session, account, messages = count, "messages deleted via POP3"),
                Err(error) => {
                    tracing::warn!(%session, account, messages = count, %error, "failed to delete messages via POP3");
                }
            }
        }
        updated.map_err(refusal)
    }
}

fn refusal(error: StoreError) -> Refusal {
    match error {
        StoreError::Gone => Refusal::Gone,
        // The account is being removed.
        StoreError::NotPermitted => Refusal::NoAccount,
        _ => Refusal::Unavailable,
    }
}

fn end(reason: CloseReason) -> SessionEnd {
    match reason {
        CloseReason::Quit => SessionEnd::Quit,
        CloseReason::EndOfInput => SessionEnd::Closed,
        CloseReason::Shutdown => SessionEnd::Stopped,
        CloseReason::Timeout => SessionEnd::TimedOut,
        CloseReason::TooManyErrors => SessionEnd::Refused("too many errors"),
        CloseReason::LineTooLong => SessionEnd::Refused("line too long"),
        CloseReason::Http => SessionEnd::Refused("HTTP on a mail port"),
    }
}
