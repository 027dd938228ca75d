//! AUTH in the server machine (RFC 4954): carries SASL messages between the client and the exchange in [`protocols_base::sasl`].

use super::super::command::without_line_end;
use super::super::reply::{EnhancedCode, Reply};
use super::{Denial, Event, Fact, Mode, NotAwaited, PasswordVerdict, ScramVerdict, Server, Step, Waiting};
use crate::limits::smtp::AUTH_LINE_BYTES_MAX;
use protocols_base::input::Line;
use protocols_base::sasl::{self, Mechanism, wire};

impl Server {
    /// Answers [`Event::CheckPassword`].
    ///
    /// # Errors
    /// [`NotAwaited`] when no password waits.
    pub fn answer_password(&mut self, verdict: PasswordVerdict) -> Result<(), NotAwaited> {
        match std::mem::replace(&mut self.mode, Mode::Commands) {
            Mode::Waiting(Waiting::Password(mut exchange)) => {
                match verdict {
                    PasswordVerdict::Unavailable => self.auth_unavailable(),
                    PasswordVerdict::Denied(denial) => {
                        self.denied(exchange.username().unwrap_or_default().to_owned(), denial);
                    }
                    decided => {
                        let step = exchange.password_result(decided == PasswordVerdict::Correct);
                        self.sasl_step(exchange, step);
                    }
                }
                Ok(())
            }
            other => self.not_awaited(other),
        }
    }

    /// Answers [`Event::NeedScram`].
    ///
    /// # Errors
    /// [`NotAwaited`] when no keys are awaited.
    pub fn answer_scram(&mut self, verdict: ScramVerdict) -> Result<(), NotAwaited> {
        match std::mem::replace(&mut self.mode, Mode::Commands) {
            Mode::Waiting(Waiting::Scram(mut exchange)) => {
                self.session.scram_denial = None;
                let keys = match verdict {
                    ScramVerdict::Keys(keys) => Some(keys),
                    ScramVerdict::Denied(keys, denial) => {
                        self.session.scram_denial = Some(denial);
                        Some(keys)
                    }
                    ScramVerdict::Unknown => None,
                    ScramVerdict::Unavailable => {
                        self.auth_unavailable();
                        return Ok(());
                    }
                };
                let step = exchange.scram_keys(keys);
                self.sasl_step(exchange, step);
                Ok(())
            }
            other => self.not_awaited(other),
        }
    }

    /// The mechanism by which the user has logged in.
    pub fn mechanism(&self) -> Option<Mechanism> {
        self.session.authenticated.as_ref().and(self.session.mechanism)
    }

    /// Begins an exchange, or says why not.
    pub(super) fn start_auth(&mut self, mechanism: &str, initial: Option<&[u8]>) {
        if let Some(reply) = self.auth_refusal() {
            return self.fault(&reply);
        }
        let mechanism = Mechanism::from_name(mechanism, self.config.channel_binding, self.config.scram);
        let (Some(mechanism), Some(material)) = (mechanism, self.config.auth.as_ref()) else {
            let text = "Mechanism not supported";
            return self.fault(&Reply::new(504, EnhancedCode::new(5, 5, 4), text));
        };
        if !self.config.mechanisms(self.tls().is_some()).any(|offered| offered == mechanism) {
            // 538 of RFC 2554 section 6 with X.7.11 of RFC 5248 section 2.4.
            let text = "Encryption required for this mechanism";
            return self.fault(&Reply::new(538, EnhancedCode::new(5, 7, 11), text));
        }
        let initial = match initial.map(wire::decode_initial).transpose() {
            Ok(initial) => initial,
            Err(failure) => return self.sasl_failed(mechanism, None, failure),
        };
        self.session.auth_exchanges += 1;
        let material = material.exchange(self.session.auth_exchanges).bound_to(self.config.channel_binding);
        let (exchange, step) = sasl::Server::start(mechanism, material, initial.as_deref());
        self.sasl_step(Box::new(exchange), step);
    }

    /// RFC 4954 section 4: once per session, and not within a transaction. Devices send it without EHLO.
    fn auth_refusal(&self) -> Option<Reply> {
        if !self.config.has_auth() {
            return Some(Reply::new(502, EnhancedCode::new(5, 5, 1), "AUTH not available"));
        }
        if self.session.authenticated.is_some() {
            return Some(Reply::new(503, EnhancedCode::new(5, 5, 1), "Already authenticated"));
        }
        if self.in_transaction() {
            return Some(Reply::new(503, EnhancedCode::new(5, 5, 1), "AUTH is not allowed in a mail transaction"));
        }
        None
    }

    /// Reads the client's answer to a challenge.
    pub(super) fn read_sasl_line(&mut self, mut exchange: Box<sasl::Server>) -> Step {
        let length = match self.input.line(AUTH_LINE_BYTES_MAX) {
            Line::Partial => return self.starve(Mode::Sasl(exchange)),
            Line::TooLong => {
                let text = format!("Authentication exchange line is too long (limit: {AUTH_LINE_BYTES_MAX} bytes)");
                self.skip_rest_of_line(Reply::new(500, EnhancedCode::new(5, 5, 6), text));
                return Step::Again;
            }
            Line::Complete(length) | Line::BareLineEnd(length) => length,
        };
        let line = without_line_end(self.input.pending().get(..length).unwrap_or_default());
        let cancelled = line == b"*";
        let message = wire::decode(line);
        self.input.consume(length);
        match message {
            _ if cancelled => {
                self.fault(&Reply::new(501, EnhancedCode::new(5, 7, 0), "Authentication cancelled"));
            }
            Ok(message) => {
                let step = exchange.respond(&message);
                self.sasl_step(exchange, step);
            }
            Err(failure) => self.exchange_failed(&exchange, failure),
        }
        Step::Again
    }

    fn sasl_step(&mut self, exchange: Box<sasl::Server>, step: sasl::Step) {
        match step {
            sasl::Step::Challenge(challenge) => {
                self.reply(&Reply::plain(334, wire::encode(&challenge)));
                self.mode = Mode::Sasl(exchange);
            }
            // Acting for somebody else is not offered (RFC 4954 section 6: 535).
            sasl::Step::CheckPassword { authzid: Some(_), .. } | sasl::Step::Done { authzid: Some(_), .. } => {
                self.exchange_failed(&exchange, sasl::Failure::BadCredentials);
            }
            sasl::Step::CheckPassword { authzid: None, username, password } => {
                let mechanism = exchange.mechanism();
                self.mode = Mode::Waiting(Waiting::Password(exchange));
                self.events.push_back(Event::CheckPassword { mechanism, username, password });
            }
            sasl::Step::NeedScram { username } => {
                self.mode = Mode::Waiting(Waiting::Scram(exchange));
                self.events.push_back(Event::NeedScram { username });
            }
            sasl::Step::Done { authzid: None, username } => {
                if let Some(denial) = self.session.scram_denial.take() {
                    return self.denied(username, denial);
                }
                self.reply(&Reply::new(235, EnhancedCode::new(2, 7, 0), "Authentication successful"));
                self.fact(Fact::Authenticated { username: username.clone() });
                self.session.authenticated = Some(username);
                self.session.mechanism = Some(exchange.mechanism());
                self.session.idle_commands = 0;
            }
            sasl::Step::Failed(failure) => self.exchange_failed(&exchange, failure),
        }
    }

    fn exchange_failed(&mut self, exchange: &sasl::Server, failure: sasl::Failure) {
        self.sasl_failed(exchange.mechanism(), exchange.username().map(str::to_owned), failure);
    }

    fn sasl_failed(&mut self, mechanism: Mechanism, username: Option<String>, failure: sasl::Failure) {
        self.fact(Fact::AuthenticationFailed { mechanism, username, failure });
        let reply = match failure {
            // RFC 4954 section 6.
            sasl::Failure::MessageTooLong => Reply::new(500, EnhancedCode::new(5, 5, 6), wire::refusal(failure)),
            sasl::Failure::Malformed | sasl::Failure::TooLong | sasl::Failure::OutOfOrder => {
                Reply::new(501, EnhancedCode::new(5, 5, 2), "Authentication data is not valid")
            }
            _ => Reply::new(535, EnhancedCode::new(5, 7, 8), "Authentication credentials invalid"),
        };
        self.reply(&reply);
        self.count_auth_failure();
    }

    /// Follows a successful authentication.
    fn denied(&mut self, username: String, denial: Denial) {
        self.fact(Fact::Denied { username, denial });
        self.reply(&match denial {
            // RFC 5248 section 2.4, X.7.13.
            Denial::Disabled => {
                Reply::new(525, EnhancedCode::new(5, 7, 13), "This account is disabled, contact your administrator")
            }
            // RFC 4954 section 6: 534 means that another mechanism, here another password, is stronger.
            Denial::AppPassword => {
                Reply::new(534, EnhancedCode::new(5, 7, 9), "This account requires an app password for mail clients")
            }
        });
        self.count_auth_failure();
    }

    /// RFC 4954 section 6: 454 asks the client to try again later.
    fn auth_unavailable(&mut self) {
        let text = "Temporary authentication failure";
        self.reply(&Reply::new(454, EnhancedCode::new(4, 7, 0), text));
        self.count_idle_command();
    }
}
