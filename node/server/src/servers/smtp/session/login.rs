//! Logins of a session: what the machine asks about passwords and SCRAM, and what follows from its verdict.

use super::Session;
use crate::net::SessionEnd;
use mail_logins::auth::logins::Client;
use mail_logins::auth::passwords::{AuthError, ScramStart};
use protocols_base::sasl::{Failure, Mechanism, Password};
use protocols_smtp::server::{Denial, NotAwaited, PasswordVerdict, ScramVerdict};

impl Session {
    fn client(&self, mechanism: Mechanism) -> Client {
        Client { protocol: "submission", mechanism, session: self.context.id, peer: self.context.peer.ip() }
    }

    pub(super) async fn check_password(
        &mut self,
        mechanism: Mechanism,
        username: &str,
        password: &Password,
    ) -> Result<(), NotAwaited> {
        // One that was begun and not finished is given up.
        self.attempt = None;
        let verified = self.shared.passwords.identify(&self.client(mechanism), username, password).await;
        self.failure_noted = matches!(verified, Err(AuthError::BadCredentials));
        let verdict = match verified {
            Ok((_, grant)) => {
                self.candidate = Some(grant);
                PasswordVerdict::Correct
            }
            Err(AuthError::BadCredentials) => PasswordVerdict::Wrong,
            Err(AuthError::Disabled) => PasswordVerdict::Denied(Denial::Disabled),
            Err(AuthError::AppPassword) => PasswordVerdict::Denied(Denial::AppPassword),
            Err(AuthError::Unavailable) => PasswordVerdict::Unavailable,
        };
        self.commands += 1;
        self.machine.answer_password(verdict)
    }

    pub(super) async fn scram_keys(&mut self, username: &str) -> Result<(), NotAwaited> {
        let asked = self.shared.passwords.scram_keys(&self.client(Mechanism::ScramSha256), username).await;
        let verdict = match asked {
            Ok(ScramStart { keys, grant, denied, attempt }) => {
                (self.attempt, self.candidate) = (Some(attempt), grant);
                match (keys, denied) {
                    (None, _) => ScramVerdict::Unknown,
                    (Some(keys), None) => ScramVerdict::Keys(keys),
                    (Some(keys), Some(AuthError::Disabled)) => ScramVerdict::Denied(keys, Denial::Disabled),
                    (Some(keys), Some(_)) => ScramVerdict::Denied(keys, Denial::AppPassword),
                }
            }
            Err(_) => ScramVerdict::Unavailable,
        };
        self.commands += 1;
        self.machine.answer_scram(verdict)
    }

    /// Comes before the client is told; an error ends the session instead.
    pub(super) async fn logged_in(&mut self, username: &str) -> Result<(), SessionEnd> {
        if let Some(attempt) = self.attempt.take() {
            attempt.succeeded(username);
        }
        let account = self.shared.passwords.login_name(username);
        if let Err(reason) = self.context.permit.logged_in(&account) {
            tracing::info!(session = %self.context.id, account, ?reason, "session rejected for account");
            let line = format!("421 4.7.0 {}, try again later\r\n", self.context.permit.limit(reason));
            // The session ends whether or not the client hears why.
            let _ = self.write(line.as_bytes()).await;
            return Err(SessionEnd::Refused("too many sessions for this account"));
        }
        let grant = self.candidate.take();
        if let Some(grant) = &grant {
            self.context.permit.end_with(self.shared.passwords.watch(grant));
            self.shared.passwords.last_logins.note(grant);
        }
        self.user = grant.and_then(|grant| self.shared.passwords.accounts.opened_by(&grant).ok());
        Ok(())
    }

    /// Returns when the client may be answered.
    pub(super) async fn login_failed(&mut self, mechanism: Mechanism, name: Option<&str>, failure: Failure) {
        self.candidate = None;
        if std::mem::take(&mut self.failure_noted) {
            return;
        }
        match self.attempt.take() {
            Some(attempt) => attempt.refuted(failure).await,
            None => self.shared.passwords.logins().failed_early(&self.client(mechanism), name, failure).await,
        }
    }
}
