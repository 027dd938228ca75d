//! The session: reads a command with its literals, runs it, answers.

use super::command::{self, Command};
use super::config::Config;
use super::event::{CloseReason, Event, Refusal};
use super::response::{finish, string};
use super::scripts::{Reply, Request, ScriptError};
use crate::limits::managesieve::{
    BAD_COMMANDS_MAX, COMMAND_BYTES_MAX, DISCARD_BYTES_MAX, LOGIN_FAILURES_MAX, SCRIPT_BYTES_MAX,
};
use crate::parser::cursor::Cursor;
use crate::parser::framing::{Frame, Framer, LiteralHead};
use bytes::{Buf, BytesMut};
use protocols_base::http_request;
use protocols_base::limits::scripts::{SIEVE_SCRIPTS_MAX, size_refusal};
use protocols_base::sasl::exchange::{self, Answer, Exchange, Turn};
use protocols_base::sasl::{ChannelBinding, Denial, Failure, Mechanism, Revocation, wire};
use protocols_base::store::Limit;
use zeroize::Zeroizing;

/// One ManageSieve connection. See the module's documentation for how to drive it.
pub struct Session {
    config: Config,
    framer: Framer,
    /// A literal of the command was too large: so many bytes of it are still to come, and so many were thrown away.
    discarding: Option<Discarding>,
    output: Vec<u8>,
    event: Option<Event>,
    mode: Mode,
    owner: Option<String>,
    commands: u64,
    bad_commands: u32,
    login_failures: u32,
}

#[derive(Default)]
struct Discarding {
    left: u64,
    bytes: u64,
}

/// What the session does next.
enum Mode {
    Command,
    /// Reads a string of the client: its response to a challenge.
    Sasl(Box<Exchange>),
    Login(Box<Exchange>),
    StartTls,
    OpenAccount(String),
    Call,
    Closed,
}

impl Session {
    /// Begins a session; the capabilities are the first event.
    pub fn new(config: Config) -> Session {
        let mut session = Session {
            config,
            framer: Framer::default(),
            discarding: None,
            output: Vec::new(),
            event: None,
            mode: Mode::Command,
            owner: None,
            commands: 0,
            bad_commands: 0,
            login_failures: 0,
        };
        session.greet();
        session
    }

    /// The next thing to do; `None`: wait for input or an answer.
    pub fn poll(&mut self) -> Option<Event> {
        if self.output.is_empty() { self.event.take() } else { Some(Event::Write(std::mem::take(&mut self.output))) }
    }

    /// Takes one command, or as much of it as is there, from the front of `input` and leaves the rest. Does nothing while an event
    /// or an answer is due. Says whether something was taken: then there may be more to do.
    pub fn handle_input(&mut self, input: &mut BytesMut) -> bool {
        let length = input.len();
        match self.mode {
            // RFC 5804 section 2.2: the client is silent until TLS has begun.
            Mode::StartTls | Mode::Closed => input.clear(),
            Mode::Command | Mode::Sasl(_) if self.event.is_none() => self.read(input),
            _ => {}
        }
        input.len() < length
    }

    /// Ends the session.
    pub fn shutdown(&mut self) {
        self.bye("TRYLATER", "Server is going out of service, please reconnect", CloseReason::Shutdown);
    }

    /// The login has ended: ends the session.
    pub fn revoke(&mut self, reason: Revocation) {
        self.bye("", reason.text(), CloseReason::Shutdown);
    }

    /// The client was silent for too long.
    pub fn timeout(&mut self) {
        self.bye("", "Disconnected for inactivity", CloseReason::Timeout);
    }

    /// Whether the client has logged in.
    pub fn is_authenticated(&self) -> bool {
        self.owner.is_some()
    }

    /// Commands and responses to challenges so far.
    pub fn commands(&self) -> u64 {
        self.commands
    }

    /// Answers [`Event::StartTls`]: the handshake is done.
    pub fn tls_started(&mut self, binding: Option<ChannelBinding>) {
        if let Mode::StartTls = self.mode {
            (self.config.tls, self.config.channel_binding) = (true, binding);
            self.mode = Mode::Command;
            // RFC 5804 section 2.2: without being asked, so that nobody can have changed them.
            self.greet();
        }
    }

    /// Answers [`Event::Login`].
    pub fn answer_login(&mut self, answer: Answer) {
        match std::mem::replace(&mut self.mode, Mode::Command) {
            Mode::Login(mut exchange) => {
                let turn = exchange.answer(answer);
                self.turn(exchange, turn);
            }
            other => self.mode = other,
        }
    }

    /// Answers [`Event::OpenAccount`].
    pub fn open_account(&mut self, opened: Result<(), Refusal>) {
        match (std::mem::replace(&mut self.mode, Mode::Command), opened) {
            (Mode::OpenAccount(username), Ok(())) => {
                self.owner = Some(username);
                self.ok("Logged in");
            }
            (Mode::OpenAccount(_), Err(refusal)) => self.login_refused(refusal),
            (other, _) => self.mode = other,
        }
    }

    /// Answers [`Event::Call`].
    pub fn reply(&mut self, reply: Result<Reply, ScriptError>) {
        if !matches!(self.mode, Mode::Call) {
            return;
        }
        self.mode = Mode::Command;
        match reply {
            Ok(Reply::Done) => self.ok(""),
            Ok(Reply::Scripts(scripts)) => {
                for script in scripts {
                    string(script.name.as_bytes(), &mut self.output);
                    self.output.extend_from_slice(if script.is_active { b" ACTIVE\r\n" } else { b"\r\n" });
                }
                self.ok("");
            }
            Ok(Reply::Text(text)) => {
                string(&text, &mut self.output);
                self.output.extend_from_slice(b"\r\n");
                self.ok("");
            }
            Ok(Reply::Checked(warnings)) => {
                let code = if warnings.is_empty() { "" } else { "WARNINGS" };
                finish("OK", code, &warnings, &mut self.output);
            }
            Err(error) => self.refuse(&error),
        }
    }

    fn greet(&mut self) {
        self.output.extend(self.config.capabilities(self.owner.as_deref()));
        let text = format!("{} ManageSieve ready", self.config.hostname);
        self.ok(&text);
    }

    fn read(&mut self, input: &mut BytesMut) {
        if let Some(discarding) = &mut self.discarding {
            let count = usize::try_from(discarding.left).unwrap_or(usize::MAX).min(input.len());
            input.advance(count);
            discarding.left -= count as u64;
            if discarding.left > 0 || input.is_empty() {
                return;
            }
        }
        let scripts = if self.owner.is_some() { SCRIPT_BYTES_MAX } else { 0 };
        match self.framer.take(input, COMMAND_BYTES_MAX + scripts) {
            Frame::More => {}
            Frame::Command => {
                self.commands += 1;
                let line = Zeroizing::new(self.framer.take_command());
                match (self.discarding.take(), std::mem::replace(&mut self.mode, Mode::Command)) {
                    (Some(_), _) => self.refuse(&ScriptError::TooLarge),
                    (None, Mode::Sasl(exchange)) => self.respond(exchange, &line),
                    (None, _) => self.run(&line),
                }
            }
            Frame::Literal(head) => self.literal(head),
            Frame::TooLong { lost: false } => {
                self.framer.clear();
                self.fault(&format!("A command is limited to {COMMAND_BYTES_MAX} bytes"));
            }
            Frame::TooLong { lost: true } | Frame::Endless => self.too_large(),
        }
    }

    /// The client sends the literal without waiting, so one that is too large is read and thrown away, or the connection ends. One
    /// of the form of the server, without `+`, is taken for the same: nothing could be answered to it.
    fn literal(&mut self, head: LiteralHead) {
        let scripts = if self.owner.is_some() { SCRIPT_BYTES_MAX } else { 0 };
        let room = (COMMAND_BYTES_MAX + scripts).saturating_sub(self.framer.command().len());
        match usize::try_from(head.size_bytes) {
            Ok(size) if size <= room && self.discarding.is_none() => self.framer.accept_literal(size),
            _ => {
                let before = self.discarding.take().unwrap_or_default();
                let bytes = before.bytes.saturating_add(head.size_bytes);
                if self.owner.is_none() || bytes > DISCARD_BYTES_MAX {
                    return self.too_large();
                }
                self.framer.clear();
                self.discarding = Some(Discarding { left: head.size_bytes, bytes });
            }
        }
    }

    fn too_large(&mut self) {
        let text = format!("A command is limited to {COMMAND_BYTES_MAX} bytes, and a script to {SCRIPT_BYTES_MAX}");
        self.bye("QUOTA/MAXSIZE", &text, CloseReason::TooLarge);
    }

    fn run(&mut self, line: &[u8]) {
        // A browser that was led here (the ALPACA attack, USENIX Security 2021).
        if self.owner.is_none() && http_request::is_http_request(line) {
            return self.bye("", "This is not an HTTP server", CloseReason::Http);
        }
        match command::parse(line) {
            Ok(Command::Logout) => {
                self.ok("Logged out");
                self.close(CloseReason::Logout);
            }
            Ok(Command::Capability) => {
                self.output.extend(self.config.capabilities(self.owner.as_deref()));
                self.ok("");
            }
            Ok(Command::Noop(tag)) => self.noop(tag),
            Ok(Command::Authenticate { mechanism, initial }) => self.authenticate(&mechanism, initial),
            Ok(Command::StartTls) => self.starttls(),
            Ok(Command::Unauthenticate | Command::Scripts(_)) if self.owner.is_none() => self.fault("Log in first"),
            Ok(Command::Unauthenticate) => {
                self.owner = None;
                self.ok("Logged out of the account");
                self.event = Some(Event::LeaveAccount);
            }
            // RFC 5804 section 2.5.
            Ok(Command::Scripts(Request::HaveSpace(_, size))) if size > SCRIPT_BYTES_MAX as u64 => {
                self.refuse(&ScriptError::TooLarge);
            }
            Ok(Command::Scripts(Request::Put(_, text) | Request::Check(text))) if text.len() > SCRIPT_BYTES_MAX => {
                self.refuse(&ScriptError::TooLarge);
            }
            Ok(Command::Scripts(request)) => self.ask(Mode::Call, Event::Call(request)),
            Err(reason) => self.fault(&reason),
        }
    }

    fn noop(&mut self, tag: Option<Vec<u8>>) {
        self.output.extend_from_slice(b"OK");
        if let Some(tag) = tag {
            self.output.extend_from_slice(b" (TAG ");
            string(&tag, &mut self.output);
            self.output.push(b')');
        }
        self.output.extend_from_slice(b" \"Done\"\r\n");
        self.bad_commands = 0;
    }

    fn starttls(&mut self) {
        if self.owner.is_some() || !self.config.offers_starttls() {
            return self.fault("TLS is already active or not available");
        }
        self.ok("Begin TLS negotiation");
        self.ask(Mode::StartTls, Event::StartTls);
    }

    fn authenticate(&mut self, mechanism: &str, initial: Option<Vec<u8>>) {
        if self.owner.is_some() {
            return self.fault("Already logged in");
        }
        let Some(mechanism) = Mechanism::from_name(mechanism, self.config.channel_binding, self.config.scram) else {
            return self.fault("Mechanism not supported");
        };
        if !self.config.mechanisms().any(|offered| offered == mechanism) {
            return finish("NO", "ENCRYPT-NEEDED", "This mechanism is not allowed without TLS", &mut self.output);
        }
        match initial.map(|initial| wire::decode(&initial)).transpose() {
            Ok(initial) => {
                let (exchange, turn) = Exchange::start(mechanism, initial, self.config.channel_binding);
                self.turn(Box::new(exchange), turn);
            }
            Err(failure) => self.fault(&wire::refusal(failure)),
        }
    }

    /// Takes the client's response to a challenge: a string with base64.
    fn respond(&mut self, mut exchange: Box<Exchange>, line: &[u8]) {
        let mut cursor = Cursor::new(line);
        let response = cursor.string().map(|response| Zeroizing::new(response.into_owned()));
        let turn = match response {
            Ok(response) if cursor.at_end() => {
                if response.as_slice() == b"*" {
                    return self.fault("Authentication cancelled");
                }
                match wire::decode(&response) {
                    Err(failure @ Failure::MessageTooLong) => return self.fault(&wire::refusal(failure)),
                    message => exchange.respond(message),
                }
            }
            _ => exchange.respond(Err(Failure::Malformed)),
        };
        self.turn(exchange, turn);
    }

    fn turn(&mut self, exchange: Box<Exchange>, turn: Turn) {
        match turn {
            Turn::Ask(question) => self.ask(Mode::Login(exchange), Event::Login(question)),
            Turn::Challenge(challenge) => {
                string(wire::encode(&challenge).as_bytes(), &mut self.output);
                self.output.extend_from_slice(b"\r\n");
                self.mode = Mode::Sasl(exchange);
            }
            Turn::Proven(username) => {
                self.ask(Mode::OpenAccount(username.clone()), Event::OpenAccount { username });
            }
            Turn::Refused(exchange::Refusal::Credentials) => self.login_refused(Refusal::Credentials),
            Turn::Refused(exchange::Refusal::Denied(denial)) => self.login_refused(Refusal::Denied(denial)),
            Turn::Refused(exchange::Refusal::Unavailable) => self.login_refused(Refusal::Unavailable),
        }
    }

    fn login_refused(&mut self, refusal: Refusal) {
        let (code, text) = match refusal {
            Refusal::Credentials => ("", "Authentication failed"),
            Refusal::Denied(Denial::Disabled) => ("", "This account is disabled, contact your administrator"),
            Refusal::Denied(Denial::AppPassword) => ("", "This account requires an app password for mail clients"),
            Refusal::AnotherAccount => ("", "Open a new connection to use another account"),
            Refusal::TooManySessions(limit) => ("TRYLATER", &*limit.to_string()),
            Refusal::Unavailable => ("TRYLATER", "Scripts are temporarily unavailable, try again later"),
        };
        self.login_failures += 1;
        if self.login_failures >= LOGIN_FAILURES_MAX {
            let limit = Limit::new(LOGIN_FAILURES_MAX, "failed logins on a connection");
            return self.bye("", &limit.to_string(), CloseReason::TooManyErrors);
        }
        finish("NO", code, text, &mut self.output);
    }

    fn refuse(&mut self, error: &ScriptError) {
        let (too_many, too_large) = (format!("An account is limited to {SIEVE_SCRIPTS_MAX} scripts"), size_refusal());
        let (code, text) = match error {
            ScriptError::NonExistent => ("NONEXISTENT", "No such script"),
            ScriptError::AlreadyExists => ("ALREADYEXISTS", "A script with this name already exists"),
            ScriptError::Active => ("ACTIVE", "The active script cannot be deleted"),
            ScriptError::TooMany => ("QUOTA/MAXSCRIPTS", &*too_many),
            ScriptError::TooLarge => ("QUOTA/MAXSIZE", &*too_large),
            ScriptError::Invalid(reason) => ("", reason.as_str()),
            ScriptError::Unavailable => ("TRYLATER", "Cannot read or change scripts right now, try again later"),
            ScriptError::Unknown => {
                let text = "The outcome of the command is unknown, reconnect and check";
                return self.bye("TRYLATER", text, CloseReason::UnknownOutcome);
            }
        };
        finish("NO", code, text, &mut self.output);
    }

    fn ok(&mut self, text: &str) {
        self.bad_commands = 0;
        finish("OK", "", text, &mut self.output);
    }

    /// The client broke a rule.
    fn fault(&mut self, text: &str) {
        self.bad_commands += 1;
        if self.bad_commands >= BAD_COMMANDS_MAX {
            let limit = Limit::new(BAD_COMMANDS_MAX, "invalid commands in a row");
            return self.bye("", &limit.to_string(), CloseReason::TooManyErrors);
        }
        finish("NO", "", text, &mut self.output);
    }

    fn bye(&mut self, code: &str, text: &str, reason: CloseReason) {
        if !matches!(self.mode, Mode::Closed) {
            finish("BYE", code, text, &mut self.output);
            self.close(reason);
        }
    }

    fn close(&mut self, reason: CloseReason) {
        self.framer.clear();
        self.ask(Mode::Closed, Event::Close(reason));
    }

    fn ask(&mut self, mode: Mode, event: Event) {
        self.mode = mode;
        self.event = Some(event);
    }
}
