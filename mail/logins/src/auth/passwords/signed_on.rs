//! Sessions after a single sign-on, and the tickets with which a fresh one stands in for the present password.

use super::{AuthError, Origin, Owner, Passwords};
use crate::auth::ticket::Tickets;
use crate::limits::logins::CONFIRMATION_MS;
use model::AccountId;

impl Passwords {
    /// Returns the token. `fingerprint` is from before the second factor was checked.
    pub(crate) async fn open_signed_on(
        &self,
        id: AccountId,
        fingerprint: &[u8],
        agent: &str,
    ) -> Result<String, AuthError> {
        let token = self.accesses.open_proven(id, agent, Origin::Page).await?;
        // A new second factor ends the sessions that exist; this one may have been added just after that.
        self.accounts.catch_up().await?;
        if self.second_factors.fingerprint(id)? != fingerprint {
            self.accesses.end_session(id, token.id).await?;
            return Err(AuthError::Unavailable);
        }
        Ok(token.write())
    }

    /// Valid for this session only.
    pub(crate) fn sign_on_ticket(&self, owner: &Owner) -> String {
        self.sign_on_tickets().issue(&subject(owner), CONFIRMATION_MS)
    }

    pub(crate) fn is_sign_on_ticket(&self, owner: &Owner, text: &str) -> bool {
        self.sign_on_tickets().is_valid(text, &subject(owner))
    }

    fn sign_on_tickets(&self) -> Tickets {
        Tickets { key: self.derived_key(b"fresh sign-ons"), now: self.logins().unix_millis() }
    }
}

fn subject(owner: &Owner) -> Vec<u8> {
    [owner.account.id.0, owner.session.0].map(u64::to_be_bytes).concat()
}
