//! Gets an OAuth access token with a client's own credentials (RFC 6749 section 4.4). No error repeats the secret.

use super::foreign::{Failure, Foreign};
use super::text::{AGENT, whole};
use crate::limits::oidc::{QUOTED_CHARS_MAX, RESPONSE_BYTES_MAX};
use crate::limits::relay::TOKEN_TIMEOUT;
use bytes::Bytes;
use http_body_util::Full;
use hyper::header::{ACCEPT, CONTENT_TYPE, USER_AGENT};
use hyper::{Request, StatusCode};
use mail_core::directory::routing::OauthClient;
use protocols_base::sasl::Password;
use serde_json::Value;
use std::io;
use std::time::Duration;
use tokio::time::timeout;
use url::{Url, form_urlencoded};

/// What the token endpoint has granted.
pub struct Token {
    /// Printable ASCII.
    pub text: Password,
    /// Zero if the endpoint does not say.
    pub lifetime: Duration,
}

/// Why there is no [`Token`].
#[derive(Debug, thiserror::Error)]
pub enum NoToken {
    /// There is no response.
    #[error(transparent)]
    Failed(#[from] Failure),
    /// With the first line of the endpoint's explanation.
    #[error("the server returned {0}: {1}")]
    Refused(StatusCode, String),
}

impl Foreign {
    /// Redirects are not followed: the secret goes to the endpoint alone.
    ///
    /// # Errors
    /// See [`NoToken`].
    pub async fn token(&self, client: &OauthClient, secret: &Password) -> Result<Token, NoToken> {
        let posted = timeout(TOKEN_TIMEOUT, self.post_credentials(client, secret)).await;
        let (status, body) = posted.unwrap_or(Err(Failure::Late))?;
        let body: Value = serde_json::from_slice(&body).unwrap_or_default();

        let is_usable = |text: &&str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_graphic());
        if let Some(text) = body["access_token"].as_str().filter(is_usable).filter(|_| status == StatusCode::OK) {
            let lifetime = Duration::from_secs(body["expires_in"].as_u64().unwrap_or(0));
            return Ok(Token { text: Password::new(text.to_owned()), lifetime });
        }

        let said = body["error_description"].as_str().or(body["error"].as_str()).unwrap_or("no access token");
        let said = said.replace(secret.as_str(), "(secret)");
        let line = said.chars().take_while(|character| !character.is_control()).take(QUOTED_CHARS_MAX);
        Err(NoToken::Refused(status, line.collect()))
    }

    async fn post_credentials(&self, client: &OauthClient, secret: &Password) -> Result<(StatusCode, Bytes), Failure> {
        let url = Url::parse(&client.token_endpoint).ok().filter(|url| url.scheme() == "https").ok_or(Failure::Url)?;
        let form = form_urlencoded::Serializer::new(String::new())
            .append_pair("grant_type", "client_credentials")
            .append_pair("client_id", &client.id)
            .append_pair("client_secret", secret.as_str())
            .append_pair("scope", OauthClient::SCOPE)
            .finish();
        let request = Request::post("/")
            .header(ACCEPT, "application/json")
            .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
            .header(USER_AGENT, AGENT)
            .body(Full::from(form));

        let (response, _connection) = self.ask(&url, request.map_err(io::Error::other)?).await?;
        Ok((response.status(), whole(response, RESPONSE_BYTES_MAX).await?))
    }
}
