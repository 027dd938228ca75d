//! The requests that the code flow and access tokens share.

use super::claims::{Claims, require};
use super::discovery::{Discovery, Endpoint, Metadata};
use super::http::{Http, Reply};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use cluster::Clock;
use jsonwebtoken::Header;
use mail_api::admin::OidcOptions;
use mail_logins::sources::{SourceError, User};
use std::sync::Arc;
use tokio::time::Instant;
use url::form_urlencoded::{Serializer, byte_serialize};

pub struct Provider {
    pub options: OidcOptions,
    pub http: Http,
    pub discovery: Discovery,
    pub clock: Arc<dyn Clock>,
}

impl Provider {
    pub fn now_seconds(&self) -> u64 {
        self.clock.now() / 1000
    }

    /// Fetches the keys again before it rejects, because they may have been rotated.
    pub async fn check_signature(&self, token: &str, header: &Header) -> Result<(), SourceError> {
        let arrival = Instant::now();
        let is_signed = self.discovery.current(&self.http).await?.keys.have_signed(token, header)
            || self.discovery.since(&self.http, arrival).await?.keys.have_signed(token, header);
        require(is_signed, "the token is not signed by a key of the provider")
    }

    /// Posts a form with the client's credentials (RFC 6749 section 2.3.1).
    pub async fn post(
        &self,
        metadata: &Metadata,
        to: &Endpoint,
        fields: &[(&str, &str)],
    ) -> Result<Reply, SourceError> {
        let offers = |name: &str| metadata.token_endpoint_auth_methods_supported.iter().any(|method| method == name);
        let encode = |text: &str| byte_serialize(text.as_bytes()).collect::<String>();
        let (id, mut fields, mut authorization) = (self.options.client_id.as_str(), fields.to_vec(), None);
        match self.options.client_secret.as_ref().map(|secret| secret.0.as_str()) {
            None => fields.push(("client_id", id)),
            Some(secret) if offers("client_secret_post") && !offers("client_secret_basic") => {
                fields.extend([("client_id", id), ("client_secret", secret)]);
            }
            Some(secret) => {
                let pair = format!("{}:{}", encode(id), encode(secret));
                authorization = Some(format!("Basic {}", STANDARD.encode(pair)));
            }
        }
        let form = Serializer::new(String::new()).extend_pairs(fields).finish();
        self.http.send(&to.0, authorization, Some(form)).await
    }

    /// `user` according to the UserInfo endpoint; `None` if there is none or it refuses the token. The address and its
    /// verification are never taken from different documents.
    pub async fn userinfo(&self, metadata: &Metadata, token: &str, user: &User) -> Result<Option<User>, SourceError> {
        let Some(endpoint) = &metadata.userinfo_endpoint else { return Ok(None) };
        let reply = self.http.send(&endpoint.0, Some(format!("Bearer {token}")), None).await?;
        if matches!(reply.status.as_u16(), 400 | 401 | 403) {
            return Ok(None);
        }
        let found = reply.json::<Claims>()?.user(&self.options)?;
        // OpenID Connect Core section 5.3.2.
        require(found.id == user.id, "the UserInfo endpoint returned another subject")?;
        Ok(Some(found))
    }
}
