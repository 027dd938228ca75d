//! Checks the access token of a mail program: a JWT against the cached keys, any other by introspection (RFC 7662).

use super::claims::{Claims, require};
use super::provider::Provider;
use mail_logins::sources::{Authenticated, SourceError, User};

pub async fn check(provider: &Provider, token: &str) -> Result<Authenticated, SourceError> {
    require(!token.is_empty() && token.bytes().all(|byte| byte.is_ascii_graphic()), "the token is malformed")?;
    // A JSON object in base64 begins so. Opaque tokens may have dots too.
    let is_jwt = token.starts_with("ey") && token.split('.').count() == 3;
    let (user, claims) = if is_jwt { verify(provider, token).await? } else { introspect(provider, token).await? };
    Ok(Authenticated { user, expires_at: claims.time("exp").map(|seconds| seconds.saturating_mul(1000)) })
}

async fn verify(provider: &Provider, token: &str) -> Result<(User, Claims), SourceError> {
    let (header, claims) = Claims::of_jwt(token)?;
    // First, so that an expired token or one of another issuer causes no request.
    claims.check_access_token(&header, &provider.options, provider.now_seconds())?;
    provider.check_signature(token, &header).await?;
    Ok((claims.user(&provider.options)?, claims))
}

async fn introspect(provider: &Provider, token: &str) -> Result<(User, Claims), SourceError> {
    require(provider.options.client_secret.is_some(), "the token is no JWT, and introspection needs a client secret")?;
    let published = provider.discovery.current(&provider.http).await?;
    let metadata = &published.metadata;
    let Some(endpoint) = &metadata.introspection_endpoint else {
        return Err(SourceError::Rejected("the token is no JWT, and the provider has no introspection".into()));
    };
    let reply = provider.post(metadata, endpoint, &[("token", token), ("token_type_hint", "access_token")]).await?;
    require(reply.error() != Some("unsupported_token_type"), &reply.describe())?;
    let claims: Claims = reply.json()?;
    claims.check_introspection(&provider.options, provider.now_seconds())?;
    let mut user = claims.user(&provider.options)?;
    let is_typed = claims.is_bearer().is_some();
    if user.address.is_empty() || !is_typed {
        let found = provider.userinfo(metadata, token, &user).await?;
        // A refresh token is active too, but the UserInfo endpoint refuses it.
        require(is_typed || found.is_some(), "the token is not an access token")?;
        user = found.unwrap_or(user);
    }
    Ok((user, claims))
}
