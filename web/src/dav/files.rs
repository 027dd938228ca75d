//! Exports and imports a calendar with a login of JMAP, such as the page's cookie, which the DAV service does not take.

use super::response::respond;
use crate::auth::login::User;
use crate::handler::{Mail, accepts, content};
use axum::Router;
use axum::body::Body;
use axum::extract::Path;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;

pub fn routes() -> Router<Mail> {
    Router::new().route("/jmap/calendar/{account}/{calendar}", get(export).post(import))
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
    let media_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    if !media_type.split(';').next().unwrap_or_default().trim().eq_ignore_ascii_case("text/calendar") {
        return (StatusCode::UNSUPPORTED_MEDIA_TYPE, "Content-Type must be text/calendar\n").into_response();
    }
    let answer = user.calendar(account, id, Some(content(body))).await;
    respond(answer, accepts(&headers, "gzip")).await
}
