//! The requests of a password link's page. The token travels only in request bodies, which proxies do not log.

use super::account::From;
use crate::handler::Mail;
use crate::limits::ACCOUNT_REQUEST_BYTES_MAX;
use crate::server::body_limit::BodyLimit;
use crate::server::listener::Peer;
use axum::extract::{ConnectInfo, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use mail_api::password_link::{LinkError, PasswordLinks};
use serde::Deserialize;
use serde_json::json;
use std::sync::Arc;

type Links = Arc<dyn PasswordLinks>;

#[derive(Deserialize)]
struct Form {
    token: String,
    #[serde(default)]
    password: String,
}

/// `/password-link/…`; no login is needed.
pub fn routes(links: Links) -> Router<Mail> {
    Router::new()
        .route("/password-link/check", post(check))
        .route("/password-link/redeem", post(redeem))
        .body_limit(ACCOUNT_REQUEST_BYTES_MAX)
        .with_state(links)
}

async fn check(State(links): State<Links>, ConnectInfo(Peer(peer)): From, Json(form): Json<Form>) -> Response {
    match links.check_link(peer, &form.token).await {
        Ok(name) => ([(header::CACHE_CONTROL, "no-store")], Json(json!({ "name": name }))).into_response(),
        Err(error) => refused(&error),
    }
}

async fn redeem(State(links): State<Links>, ConnectInfo(Peer(peer)): From, Json(form): Json<Form>) -> Response {
    match links.redeem_link(peer, &form.token, &form.password).await {
        Ok(()) => StatusCode::NO_CONTENT.into_response(),
        Err(error) => refused(&error),
    }
}

fn refused(error: &LinkError) -> Response {
    let (status, word) = match error {
        LinkError::Invalid => (StatusCode::FORBIDDEN, "invalid"),
        LinkError::Weak { kind, .. } => (StatusCode::UNPROCESSABLE_ENTITY, *kind),
        LinkError::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
    };
    (status, Json(json!({ "error": word, "text": error.to_string() }))).into_response()
}
