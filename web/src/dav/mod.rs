//! The endpoints of CalDAV and CardDAV: discovery (RFC 6764), and passing requests to the node's `DavService`.
//!
//! Also exports and imports a calendar with a login of JMAP, such as the page's cookie, which the DAV service does not
//! take.

mod response;
#[cfg(test)]
mod tests;

use crate::auth::login::{Credentials, User};
use crate::handler::{Mail, accepts, content, header_text};
use crate::server::listener::Peer;
use axum::Router;
use axum::body::Body;
use axum::extract::{ConnectInfo, Path, Request, State};
use axum::http::{HeaderMap, Method, StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{any, get};
use mail_api::dav::{DavLogin, DavRequest, DavService, ROOT};
use response::respond;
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
        .route("/jmap/calendar/{account}/{calendar}", get(export).post(import))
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
    let value = header_text(headers, header::CONTENT_TYPE);
    let media_type = value.split(';').next().unwrap_or_default().trim();
    !["application/xml", "text/xml", "text/calendar"].iter().any(|known| media_type.eq_ignore_ascii_case(known))
}

async fn export(User(user): User, Path((account, id)): Path<(String, String)>, headers: HeaderMap) -> Response {
    let mut answer = user.calendar(account, id, None).await;
    answer.headers.push(("cache-control".to_owned(), "no-store".to_owned()));
    respond(answer, accepts(&headers, "gzip")).await
}

async fn import(
    User(user): User,
    Path((account, id)): Path<(String, String)>,
    headers: HeaderMap,
    body: Body,
) -> Response {
    // A form of another site cannot send this type.
    let media_type = header_text(&headers, header::CONTENT_TYPE);
    if !media_type.split(';').next().unwrap_or_default().trim().eq_ignore_ascii_case("text/calendar") {
        return (StatusCode::UNSUPPORTED_MEDIA_TYPE, "Content-Type must be text/calendar\n").into_response();
    }
    let answer = user.calendar(account, id, Some(content(body))).await;
    respond(answer, accepts(&headers, "gzip")).await
}
