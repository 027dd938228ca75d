//! Tokens as credentials of mail programs (RFC 7628): the token of a session, an app password, or the access token of
//! an OpenID provider. The account's own password is none.

use super::accesses::Token;
use super::{Account, AuthError, Grant, Passwords};
use crate::auth::logins::{Client, Reason, Refused};
use protocols_base::sasl::Password;

impl Passwords {
    /// The account that a token opens. `username` must name the same account.
    ///
    /// # Errors
    /// See [`AuthError`].
    pub(super) async fn by_token(
        &self,
        client: &Client,
        username: &str,
        token: &Password,
    ) -> Result<(Account, Grant), AuthError> {
        if let Some(found) = self.owner_of(client, username, token)? {
            self.shared.metrics.logins.increment();
            return Ok(found);
        }
        let providers = self.at_sources.providers_for(Some(username), token.as_str()).await?;
        if !providers.is_empty() {
            // Boxed, or every session would have room for it.
            return Box::pin(self.by_access_token(client, providers, Some(username), token)).await;
        }
        let attempt = self.shared.logins.begin(client, username).await.map_err(|Refused| AuthError::Unavailable)?;
        // It may have been made a moment ago on another node, which a minority cannot know (I10).
        let certain = self.accounts.directory.catch_up().await;
        match self.owner_of(client, username, token) {
            Ok(Some(found)) => {
                attempt.succeeded(username);
                Ok(found)
            }
            Ok(None) => {
                attempt.failed(Reason::WrongPassword).await;
                Err(if certain { AuthError::BadCredentials } else { AuthError::Unavailable })
            }
            Err(error) => {
                attempt.not_checked();
                Err(error)
            }
        }
    }

    fn owner_of(
        &self,
        client: &Client,
        username: &str,
        token: &Password,
    ) -> Result<Option<(Account, Grant)>, AuthError> {
        let known = self.accounts.known(username)?;
        if let Some(found) = self.accesses.by_app_password(client, known.as_ref(), token)? {
            return Ok(Some(found));
        }
        let (Some((id, _)), Some(token)) = (known, Token::read(token.as_str())) else { return Ok(None) };
        Ok(self.accesses.holder(&token)?.filter(|(account, _)| account.id == id))
    }
}
