//! The session: reads commands in order, runs one at a time and hands out what is to be done. What commands mean is in the files
//! beside this one, one for each group.

mod capabilities;
mod listing;
mod login;
mod retrieval;
mod update;

use super::command::{self, Command};
use super::config::Config;
use super::event::{CloseReason, Event};
use super::maildrop::{Maildrop, Message};
use super::text::TextEncoder;
use crate::limits::pop3::{AUTH_LINE_BYTES_MAX, BAD_COMMANDS_MAX, COMMAND_LINE_BYTES_MAX};
use listing::Listing;
use protocols_base::http_request;
use protocols_base::input::{Input, Line};
use protocols_base::limits::lines::OUTPUT_BYTES_MAX;
use protocols_base::sasl::Revocation;
use protocols_base::sasl::exchange::Exchange;
use protocols_base::store::Limit;
use zeroize::Zeroizing;

/// One POP3 connection. See the module's documentation for how to drive it.
pub struct Session {
    config: Config,
    input: Input,
    input_ended: bool,
    output: Vec<u8>,
    /// What the driver is to do next. What was written before is sent first, except before a message.
    event: Option<Event>,
    mode: Mode,
    state: State,
    stopping: bool,
    revoked: Option<Revocation>,
    commands: u64,
    /// Commands in a row that were answered `-ERR`.
    bad_commands: u32,
    login_failures: u32,
}

/// The states of RFC 1939 section 3. The UPDATE state is [`Mode::Update`].
enum State {
    /// Holds the name that USER gave.
    Authorization(Option<String>),
    Transaction(Maildrop),
}

/// What the session does next.
enum Mode {
    Command,
    /// Reads the client's next line of an AUTH exchange.
    Sasl(Box<Exchange>),
    /// Writes a line for each message.
    List(Listing),
    /// Waits for an answer about a login.
    Login(Box<Exchange>),
    StartTls,
    OpenMaildrop,
    /// Waits for a message.
    Retrieve {
        index: usize,
        message: Message,
        lines: Option<u64>,
    },
    /// Waits for the rest of a message.
    Send(TextEncoder),
    Update,
    Closed,
}

/// Whether a step got anywhere.
enum Step {
    Again,
    NeedInput,
    NeedAnswer,
}

impl Session {
    /// Begins a session; the greeting is the first event.
    pub fn new(config: Config) -> Session {
        // RFC 1939 section 7: a time stamp in angle brackets would offer APOP, which needs readable passwords on the server.
        let greeting = format!("{} POP3 ready", config.hostname);
        let mut session = Session {
            config,
            input: Input::default(),
            input_ended: false,
            output: Vec::new(),
            event: None,
            mode: Mode::Command,
            state: State::Authorization(None),
            stopping: false,
            revoked: None,
            commands: 0,
            bad_commands: 0,
            login_failures: 0,
        };
        session.ok(&greeting);
        session
    }

    /// The next thing to do; `None` when an answer or more input is needed.
    pub fn poll(&mut self) -> Option<Event> {
        while self.output.len() < OUTPUT_BYTES_MAX {
            if let Some(event) = self.event.take() {
                // RFC 2449 section 6.6: the replies to a group of commands gather and leave as a unit, messages included.
                if self.output.is_empty() || matches!(event, Event::Retrieve(_)) {
                    return Some(event);
                }
                self.event = Some(event);
                break;
            }
            match self.step() {
                Step::Again => {}
                Step::NeedInput => break,
                Step::NeedAnswer => return None,
            }
        }
        (!self.output.is_empty()).then(|| Event::Write(std::mem::take(&mut self.output)))
    }

    /// Takes bytes from the client and returns how many; the driver keeps the rest and offers it again after `poll`.
    pub fn handle_input(&mut self, bytes: &[u8]) -> usize {
        match self.mode {
            // RFC 2595 section 4: the client is silent until TLS has begun. What comes in the plain may be of somebody else.
            Mode::StartTls | Mode::Closed => bytes.len(),
            _ => self.input.push(bytes),
        }
    }

    /// Whether reading from the socket makes sense now.
    pub fn wants_input(&self) -> bool {
        !self.input_ended && !self.input.is_full() && matches!(self.mode, Mode::Command | Mode::Sasl(_))
    }

    /// The client closed its side: complete commands are still served.
    pub fn handle_end_of_input(&mut self) {
        self.input_ended = true;
    }

    /// Ends the session before its next command.
    pub fn shutdown(&mut self) {
        self.stopping = true;
    }

    /// The login has ended: ends the session before its next command. Nothing is deleted.
    pub fn revoke(&mut self, reason: Revocation) {
        (self.stopping, self.revoked) = (true, Some(reason));
    }

    /// The client was silent for too long. RFC 1939 section 3: nothing is deleted, and nothing is sent.
    pub fn timeout(&mut self) {
        self.close(CloseReason::Timeout);
    }

    /// Commands so far.
    pub fn commands(&self) -> u64 {
        self.commands
    }

    /// Whether the client has logged in.
    pub fn is_authenticated(&self) -> bool {
        matches!(self.state, State::Transaction(_))
    }

    fn step(&mut self) -> Step {
        match std::mem::replace(&mut self.mode, Mode::Command) {
            Mode::Command | Mode::Sasl(_) if self.stopping => {
                match self.revoked {
                    // RFC 3206 section 5.
                    Some(reason) => self.error(&format!("[AUTH] {}", reason.text())),
                    None => self.error("[SYS/TEMP] Server is going out of service, please reconnect"),
                }
                self.close(CloseReason::Shutdown);
                Step::Again
            }
            Mode::Command => self.read_command(),
            Mode::Sasl(exchange) => self.read_response(exchange),
            Mode::List(listing) => {
                self.list_more(listing);
                Step::Again
            }
            waiting => {
                self.mode = waiting;
                Step::NeedAnswer
            }
        }
    }

    fn read_command(&mut self) -> Step {
        let is_auth = self.input.pending().get(..5).is_some_and(|keyword| keyword.eq_ignore_ascii_case(b"AUTH "));
        let Some((line, length)) = self.line(if is_auth { AUTH_LINE_BYTES_MAX } else { COMMAND_LINE_BYTES_MAX }) else {
            self.input.release();
            return self.starve(Mode::Command);
        };
        // A browser that was led here posts lines of an attacker's choice behind its request: none is read (the ALPACA
        // attack, USENIX Security 2021).
        if http_request::begins_with_http_method(&line) {
            self.error("This is not an HTTP server");
            self.close(CloseReason::Http);
            return Step::Again;
        }
        self.input.consume(length);
        self.commands += 1;
        match command::parse(&line) {
            Ok(command) => self.run(command),
            Err(reason) => self.fault(reason),
        }
        Step::Again
    }

    /// A line without its end, and its length with it. One that has no end within its bound closes the session. It may have a
    /// password.
    fn line(&mut self, bytes_max: usize) -> Option<(Zeroizing<Vec<u8>>, usize)> {
        let length = match self.input.line(bytes_max) {
            // As Dovecot: no message text comes this way that a lone LF could cut.
            Line::Complete(length) | Line::BareLineEnd(length) => length,
            Line::TooLong => {
                self.error(&Limit::new(bytes_max, "bytes in a line").to_string());
                self.close(CloseReason::LineTooLong);
                return None;
            }
            Line::Partial => return None,
        };
        let line = self.input.pending().get(..length - 1).unwrap_or_default();
        Some((Zeroizing::new(line.strip_suffix(b"\r").unwrap_or(line).to_vec()), length))
    }

    /// No whole line is here.
    fn starve(&mut self, mode: Mode) -> Step {
        if matches!(self.mode, Mode::Closed) {
            return Step::Again;
        }
        self.mode = mode;
        if self.input_ended {
            self.close(CloseReason::EndOfInput);
            return Step::Again;
        }
        Step::NeedInput
    }

    fn run(&mut self, command: Command<'_>) {
        match command {
            Command::Capa => self.capa(),
            Command::Lang(range) => self.lang(range),
            Command::Quit => self.quit(),
            Command::User(_)
            | Command::Pass(_)
            | Command::Auth { .. }
            | Command::AuthList
            | Command::Stls
            | Command::Utf8 => self.run_in_authorization(command),
            Command::Stat
            | Command::List(_)
            | Command::Uidl(_)
            | Command::Retr(_)
            | Command::Top { .. }
            | Command::Dele(_)
            | Command::Noop
            | Command::Rset => self.run_in_transaction(command),
        }
    }

    fn run_in_authorization(&mut self, command: Command<'_>) {
        if self.is_authenticated() {
            return self.fault("Already logged in");
        }
        match command {
            Command::User(name) => self.user(name),
            Command::Pass(password) => self.pass(password),
            Command::Auth { mechanism, initial } => self.auth(mechanism, initial),
            Command::AuthList => self.list_mechanisms(),
            Command::Stls => self.stls(),
            _ => self.utf8(),
        }
    }

    fn run_in_transaction(&mut self, command: Command<'_>) {
        let State::Transaction(maildrop) = &mut self.state else {
            return self.fault("Log in first");
        };
        match command {
            Command::Stat => {
                let (count, bytes) = maildrop.totals();
                self.ok(&format!("{count} {bytes}"));
            }
            Command::List(number) => self.list(listing::Kind::Sizes, number),
            Command::Uidl(number) => self.list(listing::Kind::UniqueIds, number),
            Command::Retr(number) => self.retrieve(number, None),
            Command::Top { number, lines } => self.retrieve(number, Some(lines)),
            Command::Dele(number) => self.dele(number),
            Command::Rset => {
                maildrop.reset();
                self.ok("Deletion marks cleared");
            }
            _ => self.ok(""),
        }
    }

    /// The message that a command names; without one the client is told why.
    fn find(&mut self, number: u32) -> Option<(usize, Message)> {
        let State::Transaction(maildrop) = &self.state else { return None };
        match maildrop.find(number) {
            Ok(found) => Some(found),
            Err(reason) => {
                self.fault(&reason);
                None
            }
        }
    }

    fn write_line(&mut self, line: &str) {
        self.output.extend_from_slice(line.as_bytes());
        self.output.extend_from_slice(b"\r\n");
    }

    fn ok(&mut self, text: &str) {
        self.bad_commands = 0;
        self.write_line(format!("+OK {text}").trim_end());
    }

    /// The command was right, but cannot be done.
    fn error(&mut self, text: &str) {
        self.write_line(&format!("-ERR {text}"));
    }

    /// The client broke a rule.
    fn fault(&mut self, text: &str) {
        self.error(text);
        self.bad_commands += 1;
        if self.bad_commands >= BAD_COMMANDS_MAX {
            self.error(&Limit::new(BAD_COMMANDS_MAX, "invalid commands in a row").to_string());
            self.close(CloseReason::TooManyErrors);
        }
    }

    /// Asks the driver and waits for its answer.
    fn ask(&mut self, mode: Mode, event: Event) {
        self.mode = mode;
        self.event = Some(event);
    }

    fn close(&mut self, reason: CloseReason) {
        if !matches!(self.mode, Mode::Closed) {
            self.ask(Mode::Closed, Event::Close(reason));
            self.input = Input::default();
        }
    }
}
