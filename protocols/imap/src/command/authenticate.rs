//! AUTHENTICATE (RFC 9051 section 6.2.2, RFC 4959) and LOGIN (section 6.2.3). The mechanisms are `protocols_base::sasl`'s; here
//! are their lines and what success means.

use super::capability::{capabilities, readable_passwords_allowed, sha1_mechanisms};
use super::step::{Finish, News, Step, call};
use crate::core::Core;
use crate::limits::imap::LOGIN_FAILURES_MAX;
use crate::output::Output;
use crate::store::{Limit, Request, StoreError};
use protocols_base::sasl::{self, Failure, Material, Mechanism, Password, ScramKeys, wire};

pub(super) fn start(core: &mut Core, mechanism: String, initial: Option<Vec<u8>>) -> Step {
    match offered(core, &mechanism) {
        None => Finish::no("[CANNOT]", "Unsupported authentication mechanism").news(News::Hold).into(),
        Some(known) if known.reveals_password() && !readable_passwords_allowed(core) => privacy_required(),
        Some(_) => Step::Authenticate { mechanism, initial },
    }
}

fn offered(core: &Core, name: &str) -> Option<Mechanism> {
    let by_sha1 = || sha1_mechanisms(core).find(|mechanism| mechanism.name().eq_ignore_ascii_case(name));
    Mechanism::from_name(name, core.config.channel_binding, core.config.scram).or_else(by_sha1)
}

pub(super) fn login(core: &mut Core, username: String, password: Password) -> Step {
    if !readable_passwords_allowed(core) {
        return privacy_required();
    }
    match (sasl::prepare_name(&username), sasl::typed_password(password.as_str())) {
        (Ok(username), Ok(password)) => Step::Login { username, password },
        (Err(failure), _) | (_, Err(failure)) => Step::RefuseLogin { username, failure },
    }
}

fn undecodable(failure: Failure) -> Step {
    Finish::bad("").with_text(wire::refusal(failure)).into()
}

fn privacy_required() -> Step {
    Finish::no("[PRIVACYREQUIRED]", "Plaintext authentication is not allowed without TLS").news(News::Hold).into()
}

/// Why an exchange waits for its driver or client.
pub(crate) enum Turn {
    /// For the driver: do this and call back.
    Driver(Output),
    /// For the client: send this line, read one.
    Client(Vec<u8>),
    /// It is over.
    Over(Step),
}

/// One exchange. LOGIN is one without lines.
pub(crate) struct Exchange {
    state: State,
}

enum State {
    /// Waits for random bytes.
    Material {
        mechanism: Mechanism,
        initial: Option<Vec<u8>>,
    },
    Sasl(Box<sasl::Server>),
    Login {
        username: String,
    },
    /// The driver has refused the token; the client reads why before it hears that it has failed.
    TokenRefused,
    /// The driver has been given the failure; the client has not.
    Failed,
}

impl Exchange {
    pub fn login(username: String, password: Password) -> (Self, Turn) {
        let mechanism = Mechanism::Login;
        let turn = Output::CheckPassword { mechanism, authzid: None, username: username.clone(), password };
        (Self { state: State::Login { username } }, Turn::Driver(turn))
    }

    /// LOGIN with a name or password that cannot be prepared.
    pub fn refused(username: String, failure: Failure) -> (Self, Turn) {
        let mut exchange = Self { state: State::Login { username } };
        let turn = exchange.fail(failure);
        (exchange, turn)
    }

    pub fn authenticate(core: &mut Core, mechanism: &str, initial: Option<Vec<u8>>) -> Result<(Self, Turn), Box<Step>> {
        let initial = match initial.map(|initial| wire::decode_initial(&initial)).transpose() {
            Ok(initial) => initial,
            Err(failure) => return Err(Box::new(undecodable(failure))),
        };
        match offered(core, mechanism) {
            Some(mechanism) => {
                Ok((Self { state: State::Material { mechanism, initial } }, Turn::Driver(Output::NeedSaslMaterial)))
            }
            None => Err(Box::new(failed(core))),
        }
    }

    /// The driver brings random bytes.
    pub fn material(&mut self, core: &mut Core, material: Material) -> Turn {
        let State::Material { mechanism, initial } = &mut self.state else {
            return Turn::Over(failed(core));
        };
        let material = material.bound_to(core.config.channel_binding);
        let (server, step) = sasl::Server::start(*mechanism, material, initial.take().as_deref());
        self.state = State::Sasl(Box::new(server));
        self.turn(step)
    }

    /// The client answers a challenge.
    pub fn line(&mut self, core: &mut Core, line: &[u8]) -> Turn {
        if matches!(self.state, State::TokenRefused) {
            return Turn::Over(failed(core));
        }
        if line == b"*" {
            // RFC 9051 section 6.2.2.
            return Turn::Over(Finish::bad("Authentication cancelled").into());
        }
        match (&mut self.state, wire::decode(line)) {
            (State::Sasl(server), Ok(message)) => {
                let step = server.respond(&message);
                self.turn(step)
            }
            (_, message) => Turn::Over(undecodable(message.err().unwrap_or(Failure::OutOfOrder))),
        }
    }

    /// The driver has checked the password.
    pub fn password_result(&mut self, core: &mut Core, result: Result<bool, StoreError>) -> Turn {
        match (result, &mut self.state) {
            (Err(error), _) => Turn::Over(Finish::refused(error).news(News::Hold).into()),
            (Ok(true), State::Login { username }) => Turn::Over(open_account(std::mem::take(username), None)),
            (Ok(true), State::Sasl(server)) => {
                let step = server.password_result(true);
                self.turn(step)
            }
            (Ok(false), State::Sasl(server)) => match server.password_result(false) {
                step @ sasl::Step::Challenge(_) => {
                    let turn = self.turn(step);
                    self.state = State::TokenRefused;
                    turn
                }
                // The driver has said so itself and need not hear it.
                _ => Turn::Over(failed(core)),
            },
            _ => Turn::Over(failed(core)),
        }
    }

    /// The driver has looked up the keys.
    pub fn scram_keys(&mut self, core: &mut Core, keys: Result<Option<ScramKeys>, StoreError>) -> Turn {
        match (keys, &mut self.state) {
            (Err(error), _) => Turn::Over(Finish::refused(error).news(News::Hold).into()),
            (Ok(keys), State::Sasl(server)) => {
                let step = server.scram_keys(keys);
                self.turn(step)
            }
            _ => Turn::Over(failed(core)),
        }
    }

    /// The driver has noted the failure.
    pub fn failure_noted(&mut self, core: &mut Core) -> Turn {
        Turn::Over(failed(core))
    }

    fn turn(&mut self, step: sasl::Step) -> Turn {
        match step {
            sasl::Step::Challenge(challenge) => {
                Turn::Client(format!("+ {}\r\n", wire::encode(&challenge)).into_bytes())
            }
            sasl::Step::CheckPassword { authzid, username, password } => {
                let mechanism = self.mechanism();
                Turn::Driver(Output::CheckPassword { mechanism, authzid, username, password })
            }
            sasl::Step::NeedScram { username } => {
                Turn::Driver(Output::NeedScram { mechanism: self.mechanism(), username })
            }
            sasl::Step::Done { username, authzid } => Turn::Over(open_account(username, authzid)),
            sasl::Step::Failed(failure) => self.fail(failure),
        }
    }

    /// The driver hears of it before the client does, so that it may put the answer off.
    fn fail(&mut self, failure: Failure) -> Turn {
        let mechanism = self.mechanism();
        let username = match &self.state {
            State::Sasl(server) => server.username().map(str::to_owned),
            State::Login { username } => Some(username.clone()),
            State::Material { .. } | State::TokenRefused | State::Failed => None,
        };
        self.state = State::Failed;
        Turn::Driver(Output::LoginFailed { mechanism, username, failure })
    }

    fn mechanism(&self) -> Mechanism {
        match &self.state {
            State::Sasl(server) => server.mechanism(),
            State::Material { mechanism, .. } => *mechanism,
            State::Login { .. } | State::TokenRefused | State::Failed => Mechanism::Login,
        }
    }
}

/// RFC 5530 section 3: the client learns no more than that it failed.
fn failed(core: &mut Core) -> Step {
    core.login_failures += 1;
    let finish = Finish::no("[AUTHENTICATIONFAILED]", "Authentication failed").news(News::Hold);
    if core.login_failures >= LOGIN_FAILURES_MAX {
        return Step::Goodbye(finish, Limit::new(LOGIN_FAILURES_MAX, "failed logins on a connection").to_string());
    }
    finish.into()
}

fn open_account(username: String, authzid: Option<String>) -> Step {
    call(Request::OpenAccount { username, authzid }, |core, reply| match reply {
        Ok(_) => {
            core.authenticated = true;
            core.login_failures = 0;
            let code = format!("[CAPABILITY {}]", capabilities(core));
            Finish::ok("Logged in").with_code(code).into()
        }
        Err(StoreError::NotPermitted) => {
            Finish::no("[AUTHORIZATIONFAILED]", "Not allowed to act as this user").news(News::Hold).into()
        }
        Err(error) => Finish::refused(error).news(News::Hold).into(),
    })
}
