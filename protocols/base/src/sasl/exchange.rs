//! One login for the machines of POP3 and ManageSieve: questions to the driver, challenges for the client, one outcome. The
//! caller frames the messages (see [`super::wire`]) and words the replies.

use super::{
    ChannelBinding, Denial, Failure, Material, Mechanism, Password, PasswordVerdict, ScramVerdict, Server, Step,
    prepare_name, typed_password,
};

/// What the driver has to find out, or to do, for a login.
#[derive(Debug, PartialEq, Eq)]
pub enum Question {
    /// Make the material of one exchange. Answer: [`Answer::Material`].
    Material,
    /// Check a password. Answer: [`Answer::Password`].
    Password {
        /// How it was sent, for logs.
        mechanism: Mechanism,
        /// Another identity that the user asks to act as. The verdict is `Correct` only if that is allowed.
        authzid: Option<String>,
        /// The user name as the client wrote it.
        username: String,
        /// The password as it was typed.
        password: Password,
    },
    /// Look up the keys of an account. Answer: [`Answer::Scram`].
    Scram {
        /// The user name as the client wrote it.
        username: String,
    },
    /// The login failed. Log and count it, and answer [`Answer::Noted`] when the client may hear of it.
    Failure {
        /// The mechanism.
        mechanism: Mechanism,
        /// The user name, if the client came so far as to say it.
        username: Option<String>,
        /// Why.
        failure: Failure,
    },
    /// The client proved to know the password of an account that may not log in so: no failure to count. Answer as to
    /// [`Question::Failure`].
    Denied,
}

/// What the driver found out.
pub enum Answer {
    /// To [`Question::Material`].
    Material(Material),
    /// To [`Question::Password`]. The driver has logged and counted a wrong one itself.
    Password(PasswordVerdict),
    /// To [`Question::Scram`].
    Scram(ScramVerdict),
    /// To [`Question::Failure`] and [`Question::Denied`].
    Noted,
}

/// How an exchange goes on.
#[derive(Debug, PartialEq, Eq)]
pub enum Turn {
    /// Ask the driver and hand its answer to [`Exchange::answer`].
    Ask(Question),
    /// Send the client this challenge and hand its response to [`Exchange::respond`].
    Challenge(Vec<u8>),
    /// The client proved to be this user.
    Proven(String),
    /// The exchange is over without a login.
    Refused(Refusal),
}

/// Why nobody is logged in, as far as the client may know.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// The credentials are wrong, or the exchange broke a rule.
    Credentials,
    /// They are right, but do not log in.
    Denied(Denial),
    /// They cannot be checked now.
    Unavailable,
}

/// One login.
pub struct Exchange {
    state: State,
}

enum State {
    Material {
        mechanism: Mechanism,
        initial: Option<Vec<u8>>,
        binding: Option<ChannelBinding>,
    },
    Sasl {
        server: Box<Server>,
        denial: Option<Denial>,
    },
    /// Name and password came by commands of the protocol.
    Password {
        username: String,
    },
    /// The driver has refused the token; the client reads why before it hears that it has failed.
    TokenRefused,
    Failed,
    Denied(Denial),
}

impl Exchange {
    /// Begins by a SASL mechanism. `initial` is the decoded initial response.
    pub fn start(mechanism: Mechanism, initial: Option<Vec<u8>>, binding: Option<ChannelBinding>) -> (Exchange, Turn) {
        (Exchange { state: State::Material { mechanism, initial, binding } }, Turn::Ask(Question::Material))
    }

    /// Begins with a name and a password that came by other commands, as POP3's USER and PASS.
    pub fn with_password(username: &str, password: &str) -> (Exchange, Turn) {
        let mut exchange = Exchange { state: State::Password { username: username.to_owned() } };
        let turn = match (prepare_name(username), typed_password(password)) {
            (Ok(username), Ok(password)) => {
                exchange.state = State::Password { username: username.clone() };
                Turn::Ask(Question::Password { mechanism: Mechanism::Login, authzid: None, username, password })
            }
            (Err(failure), _) | (_, Err(failure)) => exchange.fail(failure),
        };
        (exchange, turn)
    }

    /// Takes the client's response to a challenge, or why it could not be decoded.
    pub fn respond(&mut self, message: Result<Vec<u8>, Failure>) -> Turn {
        match (&mut self.state, message) {
            (State::TokenRefused, _) => Turn::Refused(Refusal::Credentials),
            (State::Sasl { server, .. }, Ok(message)) => {
                let step = server.respond(&message);
                self.turn(step)
            }
            (_, Err(failure)) => self.fail(failure),
            _ => self.fail(Failure::OutOfOrder),
        }
    }

    /// Takes the driver's answer. One to another question ends the exchange.
    pub fn answer(&mut self, answer: Answer) -> Turn {
        match (&mut self.state, answer) {
            (State::Material { mechanism, initial, binding }, Answer::Material(material)) => {
                let (server, step) = Server::start(*mechanism, material.bound_to(*binding), initial.take().as_deref());
                self.state = State::Sasl { server: Box::new(server), denial: None };
                self.turn(step)
            }
            (State::Password { username }, Answer::Password(PasswordVerdict::Correct)) => {
                Turn::Proven(std::mem::take(username))
            }
            (State::Sasl { server, .. }, Answer::Password(PasswordVerdict::Correct)) => {
                let step = server.password_result(true);
                self.turn(step)
            }
            (State::Sasl { server, .. }, Answer::Password(PasswordVerdict::Wrong)) => {
                match server.password_result(false) {
                    Step::Challenge(reason) => {
                        self.state = State::TokenRefused;
                        Turn::Challenge(reason)
                    }
                    _ => Turn::Refused(Refusal::Credentials),
                }
            }
            (State::Denied(denial), Answer::Noted) => Turn::Refused(Refusal::Denied(*denial)),
            (_, Answer::Password(PasswordVerdict::Denied(denial))) => Turn::Refused(Refusal::Denied(denial)),
            (_, Answer::Password(PasswordVerdict::Unavailable) | Answer::Scram(ScramVerdict::Unavailable)) => {
                Turn::Refused(Refusal::Unavailable)
            }
            (State::Sasl { server, denial }, Answer::Scram(verdict)) => {
                let keys = match verdict {
                    ScramVerdict::Keys(keys) => Some(keys),
                    ScramVerdict::Denied(keys, reason) => {
                        *denial = Some(reason);
                        Some(keys)
                    }
                    ScramVerdict::Unknown | ScramVerdict::Unavailable => None,
                };
                let step = server.scram_keys(keys);
                self.turn(step)
            }
            _ => Turn::Refused(Refusal::Credentials),
        }
    }

    fn turn(&mut self, step: Step) -> Turn {
        match step {
            Step::Challenge(challenge) => Turn::Challenge(challenge),
            // Only with PLAIN has the driver decided on acting for somebody else (RFC 4616 section 2).
            Step::Done { authzid: Some(_), .. } if self.mechanism() != Mechanism::Plain => {
                self.fail(Failure::BadCredentials)
            }
            Step::CheckPassword { authzid, username, password } => {
                Turn::Ask(Question::Password { mechanism: self.mechanism(), authzid, username, password })
            }
            Step::NeedScram { username } => Turn::Ask(Question::Scram { username }),
            Step::Done { username, .. } => match self.state {
                State::Sasl { denial: Some(denial), .. } => {
                    self.state = State::Denied(denial);
                    Turn::Ask(Question::Denied)
                }
                _ => Turn::Proven(username),
            },
            Step::Failed(failure) => self.fail(failure),
        }
    }

    fn fail(&mut self, failure: Failure) -> Turn {
        let mechanism = self.mechanism();
        let username = match std::mem::replace(&mut self.state, State::Failed) {
            State::Sasl { server, .. } => server.username().map(str::to_owned),
            State::Password { username } => Some(username),
            State::Material { .. } | State::TokenRefused | State::Failed | State::Denied(_) => None,
        };
        Turn::Ask(Question::Failure { mechanism, username, failure })
    }

    fn mechanism(&self) -> Mechanism {
        match &self.state {
            State::Sasl { server, .. } => server.mechanism(),
            State::Material { mechanism, .. } => *mechanism,
            State::Password { .. } | State::TokenRefused | State::Failed | State::Denied(_) => Mechanism::Login,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked_for_password(turn: Turn) -> String {
        let Turn::Ask(Question::Password { username, .. }) = turn else { panic!("{turn:?}") };
        username
    }

    #[test]
    fn a_name_and_a_password_lead_to_a_login_or_to_one_refusal() {
        for (verdict, outcome) in [
            (PasswordVerdict::Correct, Turn::Proven("ann".into())),
            (PasswordVerdict::Wrong, Turn::Refused(Refusal::Credentials)),
            (PasswordVerdict::Unavailable, Turn::Refused(Refusal::Unavailable)),
            (PasswordVerdict::Denied(Denial::Disabled), Turn::Refused(Refusal::Denied(Denial::Disabled))),
        ] {
            let (mut exchange, turn) = Exchange::with_password("ann", "secret");
            assert_eq!(asked_for_password(turn), "ann");
            assert_eq!(exchange.answer(Answer::Password(verdict)), outcome);
            let (mut exchange, _) = Exchange::start(Mechanism::Plain, Some(b"\0ann\0secret".to_vec()), None);
            let turn = exchange.answer(Answer::Material(Material::new(&[7; 18], [1; 32])));
            assert_eq!(asked_for_password(turn), "ann");
            assert_eq!(exchange.answer(Answer::Password(verdict)), outcome);
        }
    }

    #[test]
    fn the_driver_hears_of_a_failure_before_the_client_does() {
        let (mut exchange, turn) = Exchange::with_password("ann", "a\0b");
        let failure = Question::Failure {
            mechanism: Mechanism::Login,
            username: Some("ann".into()),
            failure: Failure::Malformed,
        };
        assert_eq!(turn, Turn::Ask(failure));
        assert_eq!(exchange.answer(Answer::Noted), Turn::Refused(Refusal::Credentials));
    }

    #[test]
    fn the_driver_decides_on_an_authorization_identity() {
        let (mut exchange, _) = Exchange::start(Mechanism::Plain, Some(b"boss\0ann\0secret".to_vec()), None);
        let turn = exchange.answer(Answer::Material(Material::new(&[7; 18], [1; 32])));
        let Turn::Ask(Question::Password { authzid, .. }) = turn else { panic!("{turn:?}") };
        assert_eq!(authzid.as_deref(), Some("boss"));
        assert_eq!(exchange.answer(Answer::Password(PasswordVerdict::Correct)), Turn::Proven("ann".into()));
    }

    #[test]
    fn a_refused_token_is_counted_once_and_its_client_hears_why() {
        let message = b"user=ann\x01auth=Bearer abc\x01\x01".to_vec();
        let (mut exchange, _) = Exchange::start(Mechanism::XOauth2, Some(message), None);
        let turn = exchange.answer(Answer::Material(Material::new(&[7; 18], [1; 32])));
        assert_eq!(asked_for_password(turn), "ann");
        let turn = exchange.answer(Answer::Password(PasswordVerdict::Wrong));
        assert!(matches!(&turn, Turn::Challenge(reason) if reason.starts_with(b"{\"status\"")), "{turn:?}");
        assert_eq!(exchange.respond(Ok(Vec::new())), Turn::Refused(Refusal::Credentials));
    }

    #[test]
    fn an_answer_to_another_question_logs_nobody_in() {
        let (mut exchange, _) = Exchange::start(Mechanism::ScramSha256, None, None);
        assert_eq!(exchange.answer(Answer::Password(PasswordVerdict::Correct)), Turn::Refused(Refusal::Credentials));
        exchange.answer(Answer::Material(Material::new(&[7; 18], [1; 32])));
        exchange.respond(Ok(b"n,,n=ann,r=abc".to_vec()));
        let turn = exchange.answer(Answer::Password(PasswordVerdict::Correct));
        assert!(!matches!(turn, Turn::Proven(_)), "{turn:?}");
    }
}
