//! The client machine up to its first message: greeting, EHLO, STARTTLS, AUTH.

use super::super::reply::{EnhancedCode, Reply};
use super::extensions::Extensions;
use super::{Client, Credentials, Event, Mode, Outcome, Stage, TlsPolicy};
use protocols_base::sasl::{client, wire};
use zeroize::Zeroizing;

impl Client {
    pub(super) fn hello(&mut self) {
        let verb = if self.config.lmtp { "LHLO" } else { "EHLO" };
        let line = format!("{verb} {}", self.config.hostname);
        self.command(&line);
        self.mode = Mode::Ehlo;
    }

    pub(super) fn handshake_reply(&mut self, mode: Mode, reply: Reply) {
        let good = (200..=299).contains(&reply.code());
        // `fail` names what was under way by the mode.
        self.mode = mode;
        match &mut self.mode {
            Mode::Greeting if good => self.hello(),
            Mode::Ehlo if good => {
                self.extensions = Extensions::parse(reply.text());
                self.secure();
            }
            // RFC 5321 section 3.2: a host that does not know EHLO may know HELO.
            Mode::Ehlo if reply.is_permanent() && !self.config.lmtp => {
                let line = format!("HELO {}", self.config.hostname);
                self.command(&line);
                self.mode = Mode::Helo;
            }
            Mode::Helo if good => self.secure(),
            Mode::StartTlsReply if reply.code() == 220 => {
                self.events.push_back(Event::StartTls);
                self.mode = Mode::Handshake;
            }
            // RFC 3207 section 4.1: the client decides whether to go on in the plain.
            Mode::StartTlsReply if self.config.tls == TlsPolicy::Opportunistic => self.authenticate(),
            Mode::Auth(answers) if reply.code() == 334 && !answers.is_empty() => {
                let answer = answers.pop().unwrap_or_default();
                self.command(&answer);
            }
            Mode::Auth(_) if reply.code() == 235 => self.become_ready(),
            _ => {
                let outcome = Outcome::from_reply(self.stage(), reply);
                self.leave(outcome);
            }
        }
    }

    fn secure(&mut self) {
        let wanted = matches!(self.config.tls, TlsPolicy::Opportunistic | TlsPolicy::Required);
        if self.tls_active || !wanted {
            return self.authenticate();
        }
        if self.extensions.start_tls {
            self.command("STARTTLS");
            self.mode = Mode::StartTlsReply;
        } else if self.config.tls == TlsPolicy::Required {
            // RFC 3463 section 3.8: X.7.4, security features not supported. The host may be mended or impersonated, so
            // this is no refusal for good.
            let enhanced = EnhancedCode::new(4, 7, 4);
            self.leave(Outcome::broken(
                Stage::StartTls,
                enhanced,
                "TLS is required, but the remote server does not offer it",
            ));
        } else {
            self.authenticate();
        }
    }

    fn authenticate(&mut self) {
        if self.config.tls == TlsPolicy::Required && !self.tls_active {
            let enhanced = EnhancedCode::new(4, 7, 4);
            return self.leave(Outcome::broken(Stage::StartTls, enhanced, "The remote server refused STARTTLS"));
        }
        let Some(credentials) = &self.config.credentials else { return self.become_ready() };
        // RFC 4954 section 4: a readable password is not sent in the plain.
        let is_safe = self.tls_active || self.config.peer_is_loopback;
        let (line, answers) = match credentials {
            Credentials::Password(username, password) if is_safe && self.extensions.auth_plain => {
                (format!("AUTH PLAIN {}", wire::encode(&client::plain(username, password))), Vec::new())
            }
            // Without a standard (draft-murchison-sasl-login): the host asks for the user name, then for the password.
            Credentials::Password(username, password) if is_safe && self.extensions.auth_login => {
                let answers = [password.as_bytes(), username.as_bytes()];
                ("AUTH LOGIN".to_owned(), answers.map(|answer| Zeroizing::new(wire::encode(answer))).into())
            }
            // A token is too long for a command line (RFC 4954 section 4). A second challenge describes a failure,
            // and the refusal follows an empty answer.
            Credentials::Token(username, token) if is_safe && self.extensions.auth_xoauth2 => {
                let message = Zeroizing::new(format!("user={username}\x01auth=Bearer {}\x01\x01", token.as_str()));
                let answers = [String::new(), wire::encode(message.as_bytes())];
                ("AUTH XOAUTH2".to_owned(), answers.map(Zeroizing::new).into())
            }
            Credentials::Password(..) => return self.leave(not_offered("PLAIN or LOGIN")),
            Credentials::Token(..) => return self.leave(not_offered("XOAUTH2")),
        };
        self.command(&line);
        self.mode = Mode::Auth(answers);
    }

    pub(super) fn become_ready(&mut self) {
        self.mode = Mode::Idle;
        self.events.push_back(Event::Ready);
    }

    /// Ends a session that is in step but of no use (RFC 5321 section 4.1.1.10: QUIT before closing).
    fn leave(&mut self, outcome: Outcome) {
        self.fail(outcome);
        self.command("QUIT");
    }
}

fn not_offered(mechanisms: &str) -> Outcome {
    let text = format!("The relay does not offer AUTH {mechanisms} over a secure connection");
    Outcome::broken(Stage::Auth, EnhancedCode::new(4, 7, 0), text)
}
