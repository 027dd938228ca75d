//! Documents that mail clients and other servers fetch without a login: autoconfig and the MTA-STS policy.

use crate::handler::{Mail, server};
use axum::Router;
use axum::extract::State;
use axum::http::request::Parts;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;

/// At their well-known paths.
pub fn routes() -> Router<Mail> {
    Router::new()
        .route("/.well-known/mta-sts.txt", get(sts_policy))
        .route("/.well-known/autoconfig/mail/config-v1.1.xml", get(autoconfig))
        .route("/mail/config-v1.1.xml", get(autoconfig))
}

/// RFC 8461 section 3.3: mail hosts ask for it without a login.
async fn sts_policy(State(mail): State<Mail>, parts: Parts) -> Response {
    let server = server(&parts).unwrap_or_default();
    let host = server.trim_start_matches("https://").split(':').next().unwrap_or_default();
    mail.sts_policy(host).map_or_else(|| StatusCode::NOT_FOUND.into_response(), IntoResponse::into_response)
}

/// Mail programs ask for it before they have a password.
async fn autoconfig(State(mail): State<Mail>) -> Response {
    ([(header::CONTENT_TYPE, "text/xml; charset=utf-8")], mail.autoconfig()).into_response()
}
