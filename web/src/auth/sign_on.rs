//! Single sign-on over HTTP. The provider sends the browser to a static page, and our own page then posts the response.
//! So all cookies stay `SameSite=Strict`, the node redirects nowhere, and a callback that is fetched twice (as with a
//! service worker's navigation preload) does not use up the code.

use super::login::{SESSION_COOKIE, cookie, foreign_page, is_own_page, not_logged_in, session_cookie, set_cookie};
use crate::handler::{Mail, server};
use crate::limits::{SIGN_ON_BYTES_MAX, TICKET_COOKIE_SECONDS};
use crate::server::body_limit::BodyLimit;
use crate::server::listener::Peer;
use axum::extract::{ConnectInfo, State};
use axum::http::request::Parts;
use axum::http::{HeaderName, StatusCode, header};
use axum::response::{AppendHeaders, Html, IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use mail_api::admin::SIGN_ON_CALLBACK;
use mail_api::mail::LoginError;
use mail_api::sign_on::{Browser, Outcome, SignOnError, SignOnService, Step};
use serde_json::json;
use std::sync::Arc;

const FLOW_COOKIE: &str = "__Host-sign-on";
const CALLBACK_PAGE: &str = "<!doctype html><meta charset=\"utf-8\"><meta name=\"color-scheme\" content=\"light dark\">\
    <title>Mail</title><link rel=\"icon\" href=\"/favicon.svg\"><script type=\"module\" src=\"/sign-on.js\"></script>";
const CALLBACK_POLICY: &str = "default-src 'none'; script-src 'self'; img-src 'self'; form-action 'none'; \
    base-uri 'none'; frame-ancestors 'none'";
const NO_STORE: (HeaderName, &str) = (header::CACHE_CONTROL, "no-store");

type Service = Arc<dyn SignOnService>;

/// `/login/sso` and its callback.
pub fn routes(service: Service) -> Router<Mail> {
    let callback = || async { ([NO_STORE, (header::CONTENT_SECURITY_POLICY, CALLBACK_POLICY)], Html(CALLBACK_PAGE)) };
    Router::new()
        .route("/login/sso", get(offer).post(advance))
        .route(SIGN_ON_CALLBACK, get(callback))
        .body_limit(SIGN_ON_BYTES_MAX)
        .with_state(service)
}

/// `None` for a page of another site.
fn browser(parts: &Parts) -> Option<Browser> {
    let ConnectInfo(Peer(peer)) = parts.extensions.get::<ConnectInfo<Peer>>()?;
    let text = |name| parts.headers.get(name).and_then(|value| value.to_str().ok()).map(str::to_owned);
    // A proxy may have changed `Host`. The provider accepts only redirect URIs that are registered.
    let origin = text(header::ORIGIN).filter(|origin| origin != "null").or_else(|| server(parts))?;
    is_own_page(parts).then(|| Browser {
        peer: *peer,
        agent: text(header::USER_AGENT).unwrap_or_default(),
        redirect_uri: format!("{origin}{SIGN_ON_CALLBACK}"),
        session: cookie(&parts.headers, SESSION_COOKIE),
        flow: cookie(&parts.headers, FLOW_COOKIE),
    })
}

async fn offer(State(service): State<Service>, parts: Parts) -> Response {
    let Some(browser) = browser(&parts) else { return foreign_page() };
    service.offer(browser).await.map_or_else(refused, |offer| ([NO_STORE], Json(offer)).into_response())
}

async fn advance(State(service): State<Service>, parts: Parts, Json(step): Json<Step>) -> Response {
    let Some(browser) = browser(&parts) else { return foreign_page() };
    let kept = |flow: &str| (header::SET_COOKIE, set_cookie(FLOW_COOKIE, flow, TICKET_COOKIE_SECONDS));
    let ended = (header::SET_COOKIE, set_cookie(FLOW_COOKIE, "", 0));
    match service.advance(browser, step).await {
        Ok(Outcome::Redirect { url, flow }) => ([kept(&flow)], Json(json!({ "url": url }))).into_response(),
        Ok(Outcome::CodeNeeded(flow)) => ([kept(&flow)], not_logged_in(LoginError::CodeNeeded)).into_response(),
        Ok(Outcome::Confirmed(ticket)) => ([ended], Json(json!({ "ticket": ticket }))).into_response(),
        Ok(Outcome::Session(token)) => {
            (AppendHeaders([(header::SET_COOKIE, session_cookie(&token)), ended]), Json(json!({}))).into_response()
        }
        Err(error) => refused(error),
    }
}

fn refused(error: SignOnError) -> Response {
    let (status, word) = match error {
        SignOnError::Login(error) => return not_logged_in(error),
        SignOnError::ProviderDown => (StatusCode::SERVICE_UNAVAILABLE, "provider-down"),
        SignOnError::Expired => (StatusCode::FORBIDDEN, "expired"),
        SignOnError::Refused => (StatusCode::FORBIDDEN, "refused"),
        SignOnError::Unverified => (StatusCode::FORBIDDEN, "unverified"),
        SignOnError::NoAccount => (StatusCode::FORBIDDEN, "no-account"),
        SignOnError::OtherUser => (StatusCode::FORBIDDEN, "other-user"),
    };
    (status, Json(json!({ "error": word, "text": error.to_string() }))).into_response()
}

#[cfg(test)]
mod tests {
    use crate::router::tests::{ask_as, node};
    use axum::body::Body;
    use axum::http::Request;

    #[tokio::test]
    async fn only_our_own_page_takes_a_step() {
        for (site, expected) in [("same-origin", "expired"), ("same-site", "cross-site"), ("cross-site", "cross-site")]
        {
            let request = Request::post("/login/sso").header("content-type", "application/json");
            let request = request.header("sec-fetch-site", site).body(Body::from(r#"{"step":"finish"}"#)).unwrap();
            let (status, _, body) = ask_as(node().await, None, request).await;
            assert!(status == 403 && body.contains(expected), "{site}: {status} {body}");
        }
    }
}
