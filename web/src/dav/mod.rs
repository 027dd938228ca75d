//! The endpoints of CalDAV and CardDAV: discovery (RFC 6764), and passing requests to the node's `DavService`.

mod files;
mod response;
#[cfg(test)]
mod tests;

use crate::auth::login::Credentials;
use crate::handler::{Mail, accepts, content};
use crate::server::listener::Peer;
use axum::Router;
use axum::extract::{ConnectInfo, Request, State};
use axum::http::{HeaderMap, Method, StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::any;
use mail_api::dav::{DavLogin, DavRequest, DavService, ROOT};
use std::sync::Arc;

type Dav = Arc<dyn DavService>;

/// The page answers `GET /`.
pub fn routes(dav: Dav) -> Router<Mail> {
    // After a 301, HTTP libraries drop the body of a PROPFIND.
    let redirect = any(|| async { Redirect::temporary(ROOT) });
    Router::new()
        .route("/.well-known/caldav", redirect.clone())
        .route("/.well-known/caldav/", redirect.clone())
        .route("/.well-known/carddav", redirect.clone())
        .route("/.well-known/carddav/", redirect)
        .route("/", any(site_root))
        .route("/dav", any(serve))
        .route("/dav/", any(serve))
        .route("/dav/{*rest}", any(serve))
        .with_state(dav)
        .merge(files::routes())
}

/// Clients that are given only a host name ask here for the user's principal.
async fn site_root(dav: State<Dav>, peer: ConnectInfo<Peer>, request: Request) -> Response {
    if !matches!(request.method().as_str(), "PROPFIND" | "OPTIONS") {
        return (StatusCode::METHOD_NOT_ALLOWED, [(header::ALLOW, "GET, HEAD, OPTIONS, PROPFIND")]).into_response();
    }
    serve(dav, peer, request).await
}

async fn serve(State(dav): State<Dav>, ConnectInfo(Peer(peer)): ConnectInfo<Peer>, request: Request) -> Response {
    let (parts, body) = request.into_parts();
    if parts.method == Method::POST && may_be_form(&parts.headers) {
        return (StatusCode::UNSUPPORTED_MEDIA_TYPE, "Content-Type must be XML or text/calendar\n").into_response();
    }
    let login = match Credentials::of(&parts.headers) {
        Some(Credentials::Password(name, password)) => Some(DavLogin::Password(name, password)),
        Some(Credentials::Token(token)) => Some(DavLogin::Token(token)),
        Some(Credentials::Cookie(_)) | None => None,
    };
    let public = parts.headers.iter().filter(|(name, _)| !matches!(name.as_str(), "authorization" | "cookie"));
    let headers = public
        .map(|(name, value)| (name.as_str().to_owned(), String::from_utf8_lossy(value.as_bytes()).into_owned()))
        .collect();
    let (method, path) = (parts.method.as_str().to_owned(), parts.uri.path().to_owned());
    let answer = dav.serve(DavRequest { peer, login, method, path, headers, body: content(body) }).await;
    response::respond(answer, accepts(&parts.headers, "gzip")).await
}

/// Whether any site could make a browser send this body without a CORS preflight, with a password that it remembers.
fn may_be_form(headers: &HeaderMap) -> bool {
    let value = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let media_type = value.split(';').next().unwrap_or_default().trim();
    !["application/xml", "text/xml", "text/calendar"].iter().any(|known| media_type.eq_ignore_ascii_case(known))
}
