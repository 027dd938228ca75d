//! One session: feeds the machine, does what it wants, and waits for the client.

use super::ManageSieve;
use crate::net::{Connection, SessionContext, SessionEnd, SessionSummary, Transport};
use crate::servers::sasl::Login;
use crate::tls::Tls;
use bytes::BytesMut;
use mail_core::directory::login_name;
use mail_flow::scripts::AccountScripts;
use mail_logins::auth::passwords::AuthError;
use mail_mailbox::Mailboxes;
use protocols_base::sasl::Denial;
use protocols_imap::limits::managesieve::IDLE_TIMEOUT;
use protocols_imap::managesieve::{CloseReason, Event, Refusal, Reply, Request, ScriptError, Session, carry_out};
use std::io;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

/// A session's state.
pub struct Driver {
    transport: Transport,
    /// Bytes from the client that the machine has not taken yet.
    input: BytesMut,
    machine: Session,
    login: Login,
    mailboxes: Mailboxes,
    /// Those of the account that has logged in.
    scripts: Option<AccountScripts>,
    /// The account that logged in first. It holds the permit.
    account: Option<String>,
    context: SessionContext,
    stop: CancellationToken,
    /// When the session ends without another command. Bytes that complete none do not prolong it.
    idle_until: Instant,
    commands: u64,
    summary: SessionSummary,
}

/// How a session goes on.
enum Next {
    /// With the next step.
    Step,
    /// With the handshake, which takes the transport apart.
    StartTls,
    /// It is over.
    End,
}

impl Driver {
    /// A session on a fresh connection.
    pub fn new(connection: Connection, machine: Session, service: &ManageSieve, context: SessionContext) -> Self {
        Driver {
            transport: Transport::new(connection),
            input: BytesMut::new(),
            machine,
            login: Login::new(service.passwords.clone(), "managesieve", context.clone()),
            mailboxes: service.mailboxes.clone(),
            scripts: None,
            account: None,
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
            match self.step().await {
                Ok(Next::Step) => {}
                Ok(Next::End) => break,
                Ok(Next::StartTls) => {
                    let traffic = self.transport.connection().traffic();
                    let Ok(transport) = self.transport.start_tls(&tls).await else {
                        let end = SessionEnd::Refused("TLS handshake failed");
                        return SessionSummary { traffic, end, ..self.summary };
                    };
                    self.transport = transport;
                    // What came before the handshake was not protected by it.
                    self.input.clear();
                    self.machine.tls_started(self.transport.connection().channel_binding());
                }
                Err(error) => {
                    self.summary.end = SessionEnd::of(&error);
                    break;
                }
            }
        }
        self.transport.close().await;
        let (connection, commands) = (self.transport.connection(), self.machine.commands());
        SessionSummary { tls: connection.tls(), traffic: connection.traffic(), commands, ..self.summary }
    }

    /// Does the next thing that the machine wants, gives it what has arrived, or waits for more.
    async fn step(&mut self) -> io::Result<Next> {
        if let Some(event) = self.machine.poll() {
            return self.carry_out(event).await;
        }
        if let Some(reason) = self.context.permit.revocation() {
            self.machine.revoke(reason);
        } else if !self.machine.handle_input(&mut self.input) {
            self.transport.flush().await?;
            return self.wait().await;
        }
        Ok(Next::Step)
    }

    async fn wait(&mut self) -> io::Result<Next> {
        self.transport.begin_answers();
        if self.machine.commands() > self.commands {
            (self.commands, self.idle_until) = (self.machine.commands(), Instant::now() + IDLE_TIMEOUT);
        }
        let login_by = self.context.login_by.filter(|_| self.account.is_none());
        tokio::select! {
            count = self.transport.read(&mut self.input) => {
                if count? == 0 {
                    return Ok(Next::End);
                }
            }
            () = sleep_until(login_by.unwrap_or(self.idle_until)) => self.machine.timeout(),
            () = self.stop.cancelled() => {
                if self.context.permit.revocation().is_none() {
                    self.machine.shutdown();
                }
                // The token stays cancelled: it is not waited for again.
                self.stop = CancellationToken::new();
            }
        }
        Ok(Next::Step)
    }

    async fn carry_out(&mut self, event: Event) -> io::Result<Next> {
        match event {
            Event::Write(bytes) => self.transport.write(bytes).await?,
            Event::StartTls => {
                self.transport.flush().await?;
                return Ok(Next::StartTls);
            }
            Event::Login(question) => {
                let answer = self.login.answer(question).await;
                self.machine.answer_login(answer);
            }
            Event::OpenAccount { username } => {
                let opened = self.open(&username);
                self.machine.open_account(opened);
            }
            Event::Call(request) => {
                let reply = self.call(request).await;
                self.machine.reply(reply);
            }
            Event::LeaveAccount => self.scripts = None,
            Event::Close(reason) => {
                self.summary.end = end(reason);
                self.transport.flush().await?;
                return Ok(Next::End);
            }
        }
        Ok(Next::Step)
    }

    fn open(&mut self, username: &str) -> Result<(), Refusal> {
        let owner = self.login.succeeded(username).map_err(|error| match error {
            AuthError::Disabled => Refusal::Denied(Denial::Disabled),
            AuthError::AppPassword => Refusal::Denied(Denial::AppPassword),
            AuthError::BadCredentials => Refusal::Credentials,
            AuthError::Unavailable => Refusal::Unavailable,
        })?;
        let account = login_name(&owner.address);
        if self.account.as_ref().is_some_and(|first| *first != account) {
            return Err(Refusal::AnotherAccount);
        }
        self.context.logged_in(&account).map_err(Refusal::TooManySessions)?;
        self.account = Some(account);
        self.summary.user = Some(username.to_owned());
        self.scripts = Some(AccountScripts::new(self.mailboxes.clone(), owner));
        Ok(())
    }

    async fn call(&self, request: Request) -> Result<Reply, ScriptError> {
        let Some(scripts) = &self.scripts else { return Err(ScriptError::Unavailable) };
        let change = match &request {
            Request::Put(name, _) => Some(format!("stored {name:?}")),
            Request::Activate(Some(name)) => Some(format!("activated {name:?}")),
            Request::Activate(None) => Some("deactivated all".to_owned()),
            Request::Rename(from, to) => Some(format!("renamed {from:?} to {to:?}")),
            Request::Delete(name) => Some(format!("deleted {name:?}")),
            Request::List | Request::Get(_) | Request::HaveSpace(..) | Request::Check(_) => None,
        };
        let reply = carry_out(scripts, request).await;
        if let Some(change) = change.filter(|_| reply.is_ok()) {
            let (session, account) = (self.context.id, self.account.as_deref().unwrap_or_default());
            tracing::info!(%session, account, change, "Sieve scripts changed via ManageSieve");
        }
        reply
    }
}

fn end(reason: CloseReason) -> SessionEnd {
    match reason {
        CloseReason::Logout => SessionEnd::Quit,
        CloseReason::Shutdown => SessionEnd::Stopped,
        CloseReason::UnknownOutcome => SessionEnd::Refused("unknown outcome of a change"),
        CloseReason::Timeout => SessionEnd::TimedOut,
        CloseReason::TooManyErrors => SessionEnd::Refused("too many errors"),
        CloseReason::TooLarge => SessionEnd::Refused("script or line too large"),
        CloseReason::Http => SessionEnd::Refused("HTTP on a mail port"),
    }
}
