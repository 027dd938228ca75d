//! The authorization code flow (OpenID Connect Core section 3.1) with PKCE (RFC 7636).

use super::claims::{Claims, require};
use super::discovery::Metadata;
use super::options::quirk_google;
use super::provider::Provider;
use crate::limits::oidc::{FRESH_LOGIN_SECONDS, REFETCH_INTERVAL};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mail_logins::sources::{Authenticated, Flow, SourceError};
use ring::digest::{SHA256, digest};
use serde::Deserialize;
use tokio::time::Instant;

#[derive(Deserialize)]
struct Tokens {
    id_token: String,
    access_token: String,
}

pub async fn authorization_url(provider: &Provider, flow: &Flow) -> Result<String, SourceError> {
    let options = &provider.options;
    // Not from the cache: our login page explains an outage better than the browser's error page.
    let published = provider.discovery.since(&provider.http, Instant::now() - REFETCH_INTERVAL).await?;
    let mut scopes = vec!["openid"];
    scopes.extend(options.scopes.iter().map(String::as_str).filter(|scope| *scope != "openid"));
    if options.scopes.is_empty() {
        scopes.extend(["email", "profile"]);
    }
    let mut url = published.metadata.authorization_endpoint.0.clone();
    url.query_pairs_mut()
        .append_pair("response_type", "code")
        .append_pair("client_id", &options.client_id)
        .append_pair("redirect_uri", &flow.redirect_uri)
        .append_pair("scope", &scopes.join(" "))
        .append_pair("state", &flow.state)
        .append_pair("nonce", &flow.nonce)
        .append_pair("code_challenge", &URL_SAFE_NO_PAD.encode(digest(&SHA256, flow.verifier.as_bytes())))
        .append_pair("code_challenge_method", "S256");
    if quirk_google(options) {
        url.query_pairs_mut().append_pair("prompt", "select_account");
    } else if flow.reauthenticate {
        // `max_age` obliges the provider to send `auth_time`. With 0, some ask for the password endlessly.
        url.query_pairs_mut().append_pair("prompt", "login").append_pair("max_age", &FRESH_LOGIN_SECONDS.to_string());
    }
    Ok(url.into())
}

pub async fn redeem(provider: &Provider, code: &str, flow: &Flow) -> Result<Authenticated, SourceError> {
    let published = provider.discovery.current(&provider.http).await?;
    let (options, metadata) = (&provider.options, &published.metadata);
    // RFC 9207 section 2.4: the code of one provider must not be sent to another.
    let may_be_absent = !metadata.authorization_response_iss_parameter_supported;
    let is_ours = flow.issuer.as_ref().map_or(may_be_absent, |issuer| *issuer == options.issuer);
    require(is_ours, "the authorization response does not name this issuer")?;
    let fields = token_request(code, &flow.redirect_uri, flow.verifier.as_str());
    let reply = provider.post(metadata, &metadata.token_endpoint, &fields).await?;
    require(reply.error() != Some("invalid_grant"), &reply.describe())?;
    let tokens: Tokens = reply.json()?;
    let (header, claims) = Claims::of_jwt(&tokens.id_token)?;
    provider.check_signature(&tokens.id_token, &header).await?;
    claims.check_id_token(options, flow, provider.now_seconds())?;
    let mut user = claims.user(options)?;
    if user.address.is_empty() {
        user = provider.userinfo(metadata, &tokens.access_token, &user).await?.unwrap_or(user);
    }
    Ok(Authenticated { user, expires_at: None })
}

/// Redeems a made-up code: most providers check the client's credentials first.
pub async fn check_client(provider: &Provider, metadata: &Metadata) -> Result<String, SourceError> {
    let filler = "mailnode-auth-test-".repeat(3);
    let fields = token_request(&filler, "https://mailnode.invalid/", &filler);
    let reply = provider.post(metadata, &metadata.token_endpoint, &fields).await?;
    match (reply.status.as_u16(), reply.error()) {
        (401, _) => Err(SourceError::Unavailable(format!("wrong client id or secret: {}", reply.describe()))),
        (_, Some("invalid_grant")) => Ok(format!("{} is not refused", provider.options.client_id)),
        // A provider may object to the made-up redirect URI with any code, even `invalid_client`.
        (400, Some(_)) => Ok(format!("only a login can check the secret: {}", reply.describe())),
        _ => Err(SourceError::Unavailable(reply.describe())),
    }
}

fn token_request<'a>(code: &'a str, redirect_uri: &'a str, verifier: &'a str) -> [(&'a str, &'a str); 4] {
    [("grant_type", "authorization_code"), ("code", code), ("redirect_uri", redirect_uri), ("code_verifier", verifier)]
}
