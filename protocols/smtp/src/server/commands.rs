//! Commands of the server machine: whether each may come now, what it changes, what is replied.

use super::super::command::{self, Command, CommandError, Hello, RecipientArguments};
use super::super::envelope::{Body, Envelope, Mail, Recipient};
use super::super::reply::{EnhancedCode, Reply};
use super::content::{Content, too_big};
use super::event::{Abort, CloseReason, Event, Verdict};
use super::{ChunkSize, Mode, Server, Service, Step, Tls, Transaction, Waiting};
use crate::limits::smtp::{
    AUTH_LINE_BYTES_MAX, COMMAND_LINE_BYTES_MAX, DISCARD_BYTES_MAX, RECIPIENTS_MAX, SKIPPED_LINE_BYTES_MAX,
    SUBMITTED_RECIPIENTS_MAX,
};
use protocols_base::address::Address;
use protocols_base::http_request;
use protocols_base::input::Line;
use protocols_base::sasl::Revocation;

impl Server {
    /// The login has ended: takes no more commands, says 421 and gives up a message that is coming in. Does nothing while the machine
    /// waits for the driver, so call it before each `poll` from then on.
    pub fn revoke(&mut self, reason: Revocation) {
        if !matches!(self.mode, Mode::Waiting(_) | Mode::StartTls { .. } | Mode::Closed) {
            self.close_with(&Reply::new(421, EnhancedCode::new(4, 7, 0), reason.text()), CloseReason::Shutdown);
        }
    }

    /// Takes one command line, if it is complete.
    pub(super) fn read_command(&mut self) -> Step {
        let is_auth = self.input.pending().get(..5).is_some_and(|verb| verb.eq_ignore_ascii_case(b"AUTH "));
        let bytes_max = if is_auth { AUTH_LINE_BYTES_MAX } else { COMMAND_LINE_BYTES_MAX };
        let line = self.input.line(bytes_max);
        // A browser that was led here posts lines of an attacker's choice behind its request: none is read (the ALPACA
        // attack, USENIX Security 2021). Nothing the client said is repeated to it.
        if line != Line::Partial && http_request::begins_with_http_method(self.input.pending()) {
            let reply = Reply::new(421, EnhancedCode::new(4, 7, 0), "This is not an HTTP server, closing connection");
            self.close_with(&reply, CloseReason::Http);
            return Step::Again;
        }
        if line != Line::Partial {
            self.refusals.command(self.input.pending(), self.in_transaction());
        }
        match line {
            Line::Partial => {
                self.input.release();
                return self.starve(Mode::Commands);
            }
            Line::TooLong => {
                let reply =
                    Reply::new(500, EnhancedCode::new(5, 5, 2), format!("Line too long (limit: {bytes_max} bytes)"));
                self.skip_rest_of_line(reply);
            }
            Line::Complete(length) | Line::BareLineEnd(length) => self.take_command(length),
        }
        Step::Again
    }

    /// The input begins with a line of `length` bytes.
    fn take_command(&mut self, length: usize) {
        let domain = self.session.domain.take();
        let line = command::without_line_end(self.input.pending().get(..length).unwrap_or_default());
        let parsed = command::parse(line, domain.as_deref());
        if matches!(parsed, Err(CommandError::NoDomain(_))) && domain.is_none() && self.is_own_client() {
            self.events.push_back(Event::NeedDomain);
            self.mode = Mode::Waiting(Waiting::Domain);
            return;
        }
        self.input.consume(length);
        match parsed {
            Ok(command) => self.obey(command),
            Err(CommandError::Reply(reply) | CommandError::NoDomain(reply)) => self.fault(&reply),
            Err(CommandError::OutOfStep(reply)) => self.close_with(&reply, CloseReason::OutOfStep),
        }
    }

    /// Goes on after the end of a line over its bound.
    pub(super) fn skip_rest_of_line(&mut self, reply: Reply) {
        self.session.skipped_bytes = 0;
        self.mode = Mode::SkipLine(reply);
    }

    /// Drops the rest of a line over its bound; gives the client up when it does not end.
    pub(super) fn skip_line(&mut self, reply: Reply) -> Step {
        let end = memchr::memchr(b'\n', self.input.pending());
        self.session.skipped_bytes += end.map_or(self.input.pending().len(), |end| end + 1);
        if self.session.skipped_bytes > SKIPPED_LINE_BYTES_MAX {
            let text = format!("No line end within {SKIPPED_LINE_BYTES_MAX} bytes, closing connection");
            let reply = Reply::new(421, EnhancedCode::new(4, 7, 0), text);
            self.close_with(&reply, CloseReason::OutOfStep);
            return Step::Again;
        }
        match end {
            Some(end) => {
                self.input.consume(end + 1);
                self.fault(&reply);
                Step::Again
            }
            None => {
                self.input.clear();
                self.starve(Mode::SkipLine(reply))
            }
        }
    }

    fn obey(&mut self, command: Command) {
        // RFC 2920 section 3.2 (5): replies to these are not held back.
        self.send_now =
            matches!(command, Command::Hello(..) | Command::Noop | Command::Verify | Command::Expand | Command::Help);
        match command {
            Command::Hello(kind, name) => self.hello(kind, name),
            Command::Mail(mail) => self.mail(mail),
            Command::Recipient(arguments) => self.recipient(arguments),
            Command::Data => self.data(),
            Command::Bdat { bytes, last } => self.bdat(ChunkSize { bytes, last }),
            Command::Auth { mechanism, initial } => self.start_auth(&mechanism, initial.as_deref()),
            Command::StartTls => self.start_tls(),
            Command::Quit => {
                let reply = Reply::new(221, EnhancedCode::new(2, 0, 0), "Bye");
                self.close_with(&reply, CloseReason::Quit);
            }
            Command::Expand => {
                self.fault(&Reply::new(502, EnhancedCode::new(5, 5, 1), "EXPN not supported"));
            }
            Command::Reset => {
                self.reset_transaction();
                self.idle_reply(250, EnhancedCode::new(2, 0, 0), "Ok");
            }
            Command::Noop => self.idle_reply(250, EnhancedCode::new(2, 0, 0), "Ok"),
            // RFC 5321 section 3.5.3: 252 tells nothing about who exists.
            Command::Verify => {
                self.idle_reply(
                    252,
                    EnhancedCode::new(2, 5, 2),
                    "Cannot VRFY user, but will accept message and attempt delivery",
                );
            }
            Command::Help => self.idle_reply(214, EnhancedCode::new(2, 0, 0), "See RFC 5321"),
        }
    }

    fn idle_reply(&mut self, code: u16, enhanced: EnhancedCode, text: &'static str) {
        self.reply(&Reply::new(code, enhanced, text));
        self.count_idle_command();
    }

    fn out_of_sequence(&mut self, text: &'static str) {
        self.fault(&Reply::new(503, EnhancedCode::new(5, 5, 1), text));
    }

    pub(super) fn reset_transaction(&mut self) {
        if let Transaction::Chunks(content) = std::mem::replace(&mut self.transaction, Transaction::None) {
            content.give_up(Abort::Reset, &mut self.events);
        }
    }

    /// RFC 5321 section 4.1.1.1; RFC 2033 section 4.1: LMTP has LHLO instead of HELO and EHLO.
    fn hello(&mut self, kind: Hello, name: String) {
        let lmtp = self.config.service == Service::Lmtp;
        if lmtp != (kind == Hello::Lhlo) {
            let text = if lmtp { "This is LMTP, use LHLO" } else { "This is SMTP, use EHLO" };
            return self.fault(&Reply::new(500, EnhancedCode::new(5, 5, 1), text));
        }
        if name.contains(char::is_whitespace) && !self.is_own_client() {
            return self.fault(&Reply::new(501, EnhancedCode::new(5, 5, 4), "The host name must not contain spaces"));
        }
        self.reset_transaction();
        self.session.helo = Some(name);
        self.session.extended = kind != Hello::Helo;
        let text = if self.session.extended { self.extensions() } else { self.config.hostname.clone() };
        self.reply(&Reply::plain(250, text));
        self.count_idle_command();
    }

    fn extensions(&self) -> String {
        let mut lines = vec![
            self.config.hostname.clone(),
            "PIPELINING".to_owned(),
            format!("SIZE {}", self.config.message_bytes_max),
            "8BITMIME".to_owned(),
            "SMTPUTF8".to_owned(),
            "CHUNKING".to_owned(),
            "BINARYMIME".to_owned(),
            "DSN".to_owned(),
            "ENHANCEDSTATUSCODES".to_owned(),
        ];
        if self.config.tls == Tls::Offered {
            lines.push("STARTTLS".to_owned());
        }
        if self.tls().is_some() {
            lines.push("REQUIRETLS".to_owned());
        }
        let names: Vec<&str> = self.config.mechanisms(self.tls().is_some()).map(|mechanism| mechanism.name()).collect();
        if !names.is_empty() && self.session.authenticated.is_none() {
            lines.push(format!("AUTH {}", names.join(" ")));
        }
        lines.push("HELP".to_owned());
        lines.join("\n")
    }

    fn mail(&mut self, mail: Mail) {
        // quirk_no_helo: devices and scripts begin with AUTH or MAIL.
        let needs_helo = self.config.service == Service::Lmtp || !self.is_own_client();
        if needs_helo && self.session.helo.is_none() {
            return self.out_of_sequence("Send HELO, EHLO or LHLO first");
        }
        if self.in_transaction() {
            return self.out_of_sequence("A mail transaction is already in progress");
        }
        if self.config.service == Service::Submission && !self.is_submitting() {
            // RFC 4954 section 6, RFC 6409 section 4.3.
            let text = "Authentication required";
            return self.fault(&Reply::new(530, EnhancedCode::new(5, 7, 0), text));
        }
        // RFC 8689 section 2: the parameter is for sessions under TLS.
        if mail.requires_tls && self.tls().is_none() {
            return self.fault(&Reply::new(530, EnhancedCode::new(5, 7, 10), "REQUIRETLS requires STARTTLS first"));
        }
        // RFC 1870 section 6.1.
        if mail.size.is_some_and(|size| size > self.config.message_bytes_max) {
            return self.reply(&too_big(self.config.message_bytes_max));
        }
        self.events.push_back(Event::CheckMail(Box::new(mail.clone())));
        self.mode = Mode::Waiting(Waiting::Mail(Box::new(mail)));
    }

    pub(super) fn sender_decided(&mut self, mail: Mail, verdict: Verdict) {
        let text = match verdict {
            Verdict::Refuse(reply) => {
                self.refuse(reply);
                return self.count_idle_command();
            }
            Verdict::Accept => "Ok".into(),
            Verdict::AcceptWith(text) => text,
        };
        self.reply(&Reply::new(250, EnhancedCode::new(2, 1, 0), text));
        self.transaction = Transaction::Envelope(Box::new(Envelope {
            transport: self.transport(mail.smtputf8),
            mail,
            recipients: Vec::new(),
            helo: self.session.helo.clone().unwrap_or_default(),
            authenticated: self.session.authenticated.clone(),
            tls: self.tls().cloned(),
        }));
    }

    fn recipient(&mut self, arguments: RecipientArguments) {
        let Transaction::Envelope(envelope) = &self.transaction else {
            return self.out_of_sequence("Send MAIL first");
        };
        let most = if self.is_submitting() { SUBMITTED_RECIPIENTS_MAX } else { RECIPIENTS_MAX };
        // RFC 5321 section 4.5.3.1.10: the client sends the rest in another transaction.
        if envelope.recipients.len() >= most {
            let text = format!("Too many recipients (limit: {most} per message)");
            return self.reply(&Reply::new(452, EnhancedCode::new(4, 5, 3), text));
        }
        let smtputf8 = envelope.mail.smtputf8;
        let recipient = match arguments {
            RecipientArguments::Mailbox(recipient) => recipient,
            RecipientArguments::Postmaster { notify, original } => {
                match Address::from_parts("postmaster", &self.config.hostname) {
                    Ok(address) => Recipient { address, notify, original },
                    Err(_) => {
                        let text = "The address has no domain";
                        return self.fault(&Reply::new(501, EnhancedCode::new(5, 1, 3), text));
                    }
                }
            }
        };
        if !smtputf8 && !recipient.address.is_ascii() {
            return self.fault(&command::needs_smtputf8());
        }
        let recipient = self.with_allowed_reports(recipient);
        self.events.push_back(Event::CheckRecipient(Box::new(recipient.clone())));
        self.mode = Mode::Waiting(Waiting::Recipient(Box::new(recipient)));
    }

    /// Anybody can write any sender's name: reports of success, which the client can provoke at will, go only to a sender that
    /// has logged in or is trusted. RFC 3461 section 4.1 makes no host send reports; those of failure and delay are kept.
    fn with_allowed_reports(&self, mut recipient: Recipient) -> Recipient {
        let is_unknown = self.config.service == Service::Mx && !self.is_submitting();
        if let Some(notify) = recipient.notify.as_mut().filter(|_| is_unknown) {
            notify.success = false;
        }
        recipient
    }

    pub(super) fn recipient_decided(&mut self, recipient: Recipient, verdict: Verdict) {
        let text = match verdict {
            Verdict::Refuse(reply) => {
                let permanent = reply.is_permanent();
                self.refuse(reply);
                if permanent {
                    self.count_refused_recipient();
                }
                return;
            }
            Verdict::Accept => "Ok".into(),
            Verdict::AcceptWith(text) => text,
        };
        if let Transaction::Envelope(envelope) = &mut self.transaction {
            envelope.recipients.push(recipient);
        }
        self.reply(&Reply::new(250, EnhancedCode::new(2, 1, 5), text));
    }

    fn data(&mut self) {
        match std::mem::replace(&mut self.transaction, Transaction::None) {
            // RFC 2033 section 4.2 demands 503 when no recipient is valid; RFC 5321 section 3.3 allows it.
            Transaction::Envelope(envelope) if envelope.recipients.is_empty() => {
                self.transaction = Transaction::Envelope(envelope);
                self.out_of_sequence("No valid recipients");
            }
            // RFC 3030 section 3: binary content travels in chunks only.
            Transaction::Envelope(envelope) if envelope.mail.body == Body::Binary => {
                self.transaction = Transaction::Envelope(envelope);
                self.out_of_sequence("BINARYMIME requires BDAT");
            }
            Transaction::Envelope(envelope) => self.start_message(envelope, None),
            Transaction::None => self.out_of_sequence("Send MAIL first"),
            chunks @ Transaction::Chunks(_) => {
                self.transaction = chunks;
                self.out_of_sequence("BDAT is in progress");
            }
        }
    }

    /// RFC 3030 section 2: whatever is wrong, the octets that follow belong to the chunk and are read.
    fn bdat(&mut self, size: ChunkSize) {
        if size.bytes > self.config.message_bytes_max.saturating_add(DISCARD_BYTES_MAX) {
            return self.close_with(&too_big(self.config.message_bytes_max), CloseReason::OutOfStep);
        }
        match std::mem::replace(&mut self.transaction, Transaction::None) {
            Transaction::Envelope(envelope) if !envelope.recipients.is_empty() => {
                self.start_message(envelope, Some(size));
            }
            Transaction::Chunks(content) => self.begin_chunk(content, size),
            Transaction::Envelope(_) | Transaction::None => {
                let text = "Send MAIL and a valid RCPT first";
                let reply = Reply::new(503, EnhancedCode::new(5, 5, 1), text);
                self.begin_chunk(Box::new(Content::unwanted(reply)), size);
            }
        }
    }

    fn start_message(&mut self, envelope: Box<Envelope>, chunk: Option<ChunkSize>) {
        let is_text = envelope.mail.body != Body::Binary;
        let content = Content::new(envelope.recipients.len(), self.config.message_bytes_max, is_text);
        let content = if self.is_submitting() { content.submitted() } else { content };
        self.events.push_back(Event::DataStart(envelope));
        self.mode = Mode::Waiting(Waiting::DataStart(Box::new(content), chunk));
    }

    /// RFC 3207 section 4.
    fn start_tls(&mut self) {
        match self.config.tls {
            Tls::Absent => {
                self.fault(&Reply::new(502, EnhancedCode::new(5, 5, 1), "STARTTLS not available"));
            }
            Tls::Active(_) => self.out_of_sequence("TLS is already active"),
            Tls::Offered => {
                self.reset_transaction();
                self.reply(&Reply::new(220, EnhancedCode::new(2, 0, 0), "Ready to start TLS"));
                let write = self.take_output();
                self.events.push_back(write);
                // RFC 3207 section 6: what came in the plain behind the command must not count as said under TLS.
                let discarded = self.input.clear();
                self.events.push_back(Event::StartTls);
                self.mode = Mode::StartTls { discarded };
            }
        }
    }
}
