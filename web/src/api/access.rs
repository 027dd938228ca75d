//! Reads from a request who sends it and from where, and asks the gate.

use super::PREFIX;
use super::problem::{Kind, Problem};
use crate::auth::login::{CONFIRMATION_COOKIE, EMERGENCY_COOKIE, SESSION_COOKIE, cookie};
use crate::limits::{CREDENTIALS_BYTES_MAX, IDEMPOTENCY_KEY_BYTES_MAX};
use crate::server::listener::Peer;
use axum::extract::{ConnectInfo, Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use mail_api::gate::{AdminGate, Assurance, Cookies, GateError, Identity, NETWORKS_SETTING};
use std::net::IpAddr;
use std::sync::Arc;

/// A layer around all routes, which keeps other networks from the API and the console.
pub async fn restrict(State(gate): State<Arc<dyn AdminGate>>, request: Request, next: Next) -> Response {
    let path = request.uri().path();
    let is_below = |root| path.strip_prefix(root).is_some_and(|rest: &str| rest.is_empty() || rest.starts_with('/'));
    let (is_api, is_console) = (is_below(PREFIX), is_below("/admin"));
    if (is_api || is_console)
        && let Some(ConnectInfo(Peer(peer))) = request.extensions().get::<ConnectInfo<Peer>>()
        && !gate.admits(*peer)
    {
        let detail = format!("the setting {NETWORKS_SETTING} does not allow administration from {peer}");
        return match is_api {
            true => Kind::Network.because(detail).into_response(),
            false => (StatusCode::FORBIDDEN, detail).into_response(),
        };
    }
    next.run(request).await
}

/// With `Authorization`, cookies are ignored.
pub async fn authenticate(gate: &dyn AdminGate, peer: IpAddr, parts: &Parts) -> Result<Identity, Problem> {
    let mut identity = match parts.headers.get(header::AUTHORIZATION) {
        Some(value) => gate.by_token(peer, bearer(value).ok_or(GateError::Unauthenticated)?).await?,
        None => gate.by_cookies(&cookies(&parts.headers)).await?,
    };
    if identity.assurance == Assurance::Emergency && !parts.method.is_safe() {
        let detail = "a session that was opened without a quorum cannot make changes; use the command line";
        return Err(Kind::Forbidden.because(detail));
    }
    identity.caller.peer = Some(peer);
    if !parts.method.is_safe() {
        identity.caller.idempotency_key = parts.headers.get("idempotency-key").map(idempotency_key).transpose()?;
    }
    Ok(identity)
}

pub fn cookies(headers: &HeaderMap) -> Cookies {
    let [session, confirmation, emergency] =
        [SESSION_COOKIE, CONFIRMATION_COOKIE, EMERGENCY_COOKIE].map(|name| cookie(headers, name));
    Cookies { session, confirmation, emergency }
}

fn bearer(value: &HeaderValue) -> Option<&str> {
    let (scheme, token) = value.to_str().ok().filter(|text| text.len() <= CREDENTIALS_BYTES_MAX)?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("Bearer").then(|| token.trim())
}

fn idempotency_key(value: &HeaderValue) -> Result<String, Problem> {
    let key = value.to_str().unwrap_or_default();
    if (1..=IDEMPOTENCY_KEY_BYTES_MAX).contains(&key.len()) && key.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Ok(key.to_owned());
    }
    let detail = format!("Idempotency-Key: expected 1 to {IDEMPOTENCY_KEY_BYTES_MAX} visible ASCII characters");
    Err(Kind::InvalidRequest.because(detail))
}
