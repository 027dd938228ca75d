//! Answers what the shared login exchange of a session asks (`protocols_base::sasl::exchange`): by the password service, which counts and
//! logs failures and says when the client may hear of them.

use crate::net::SessionContext;
use mail_core::accounts::Account;
use mail_logins::auth::logins::{Attempt, Client};
use mail_logins::auth::passwords::{AuthError, Grant, Passwords, ScramStart};
use protocols_base::sasl::exchange::{Answer, Question};
use protocols_base::sasl::{Denial, Mechanism, PasswordVerdict, ScramVerdict};

/// The logins of one session.
pub struct Login {
    passwords: Passwords,
    /// The protocol, as app passwords and the log name it.
    protocol: &'static str,
    context: SessionContext,
    /// A SCRAM exchange whose outcome is awaited.
    attempt: Option<Attempt>,
    /// Of the latest password or SCRAM exchange.
    grant: Option<Grant>,
}

impl Login {
    /// Nobody has tried yet.
    pub fn new(passwords: Passwords, protocol: &'static str, context: SessionContext) -> Login {
        Login { passwords, protocol, context, attempt: None, grant: None }
    }

    /// Answers one question; after a failure as late as [`mail_logins::auth::logins`] wants.
    pub async fn answer(&mut self, question: Question) -> Answer {
        match question {
            Question::Material => Answer::Material(self.passwords.material()),
            Question::Password { mechanism, authzid, username, password } => {
                // One that was begun and not finished is given up.
                self.attempt = None;
                let client = self.client(mechanism);
                let verified = self.passwords.authorize(&client, authzid.as_deref(), &username, &password).await;
                self.grant = verified.clone().ok().flatten();
                Answer::Password(match verified {
                    Ok(Some(_)) => PasswordVerdict::Correct,
                    Ok(None) | Err(AuthError::BadCredentials) => PasswordVerdict::Wrong,
                    Err(AuthError::Unavailable) => PasswordVerdict::Unavailable,
                    Err(denied) => PasswordVerdict::Denied(denial(denied)),
                })
            }
            Question::Scram { username } => Answer::Scram(self.scram_keys(&username).await),
            Question::Failure { mechanism, username, failure } => {
                match self.attempt.take() {
                    Some(attempt) => attempt.refuted(failure).await,
                    None => {
                        let logins = self.passwords.logins();
                        logins.failed_early(&self.client(mechanism), username.as_deref(), failure).await;
                    }
                }
                Answer::Noted
            }
            Question::Denied => {
                if let Some(attempt) = self.attempt.take() {
                    attempt.not_checked();
                }
                Answer::Noted
            }
        }
    }

    /// The client has proven to be this user: gives the account to open. The session ends when the credential is revoked.
    ///
    /// # Errors
    /// When the account was removed or disabled meanwhile, or cannot be read.
    pub fn succeeded(&mut self, username: &str) -> Result<Account, AuthError> {
        if let Some(attempt) = self.attempt.take() {
            attempt.succeeded(username);
        }
        let grant = self.grant.take().ok_or(AuthError::BadCredentials)?;
        self.context.permit.end_with(self.passwords.watch(&grant));
        self.passwords.last_logins.note(&grant);
        self.passwords.accounts.opened_by(&grant)
    }

    async fn scram_keys(&mut self, username: &str) -> ScramVerdict {
        match self.passwords.scram_keys(&self.client(Mechanism::ScramSha256), username).await {
            Ok(ScramStart { keys, grant, denied, attempt }) => {
                (self.attempt, self.grant) = (Some(attempt), grant);
                match (keys, denied) {
                    (None, _) => ScramVerdict::Unknown,
                    (Some(keys), None) => ScramVerdict::Keys(keys),
                    (Some(keys), Some(denied)) => ScramVerdict::Denied(keys, denial(denied)),
                }
            }
            Err(_) => ScramVerdict::Unavailable,
        }
    }

    fn client(&self, mechanism: Mechanism) -> Client {
        Client { protocol: self.protocol, mechanism, session: self.context.id, peer: self.context.peer.ip() }
    }
}

fn denial(error: AuthError) -> Denial {
    if error == AuthError::Disabled { Denial::Disabled } else { Denial::AppPassword }
}
