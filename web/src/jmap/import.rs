//! Import of mail files. The page sends a file window by window to learn where its messages are, and then each
//! message. It holds the scanner's state, so the node keeps nothing between requests and any node can continue.

use crate::auth::login::User;
use crate::handler::{Mail, content, respond};
use crate::limits::{SCAN_ENTRIES_MAX, SCAN_REQUEST_BYTES_MAX};
use crate::server::body_limit::BodyLimit;
use axum::body::{Body, Bytes};
use axum::extract::{Path, Query};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use futures::{StreamExt, TryStreamExt, stream};
use mail_api::mail::Content;
use protocols_base::mbox::{Decoder, Dialect, Encoding, Entry, Scanner};
use serde::{Deserialize, Serialize};

pub fn routes() -> Router<Mail> {
    Router::new()
        .route("/mbox/scan", post(scan))
        .body_limit(SCAN_REQUEST_BYTES_MAX)
        .route("/import/{account}", post(import))
}

#[derive(Deserialize)]
struct Import {
    /// An EmailImport (RFC 8621 section 4.8) as JSON, without `blobId`.
    email: String,
    /// With `size`, the [`Encoding`] of a message from a file.
    dialect: Option<Dialect>,
    size: Option<u64>,
}

#[derive(Deserialize)]
struct File {
    size: u64,
    dialect: Option<Dialect>,
}

#[derive(Serialize)]
struct Scanned {
    entries: Vec<Entry>,
    /// The first line of the next request.
    cursor: String,
    /// Where its window starts; `None` at the end of the file.
    offset: Option<u64>,
}

/// A form of another site cannot send the types that are required here.
fn refuse_other_type(headers: &HeaderMap, required: &str) -> Option<Response> {
    let is_other = headers.get(header::CONTENT_TYPE).is_none_or(|value| value != required);
    is_other.then(|| (StatusCode::UNSUPPORTED_MEDIA_TYPE, format!("Content-Type must be {required}\n")).into_response())
}

/// One message, without an upload before: it takes one entry, and evicts no attachment of a draft.
async fn import(
    User(account): User,
    Path(owner): Path<String>,
    Query(Import { email, dialect, size }): Query<Import>,
    headers: HeaderMap,
    body: Body,
) -> Response {
    if let Some(refusal) = refuse_other_type(&headers, "message/rfc822") {
        return refusal;
    }
    let message = match dialect {
        Some(dialect) => decoded(content(body), Encoding { dialect, size }),
        None => content(body),
    };
    respond(account.import(owner, email, message).await)
}

fn decoded(content: Content, encoding: Encoding) -> Content {
    let pieces = stream::try_unfold(Some((content, Decoder::new(encoding))), |state| async {
        let Some((mut content, mut decoder)) = state else { return Ok(None) };
        let mut out = Vec::new();
        let Some(piece) = content.try_next().await? else {
            decoder.finish(&mut out);
            return Ok(Some((out, None)));
        };
        decoder.push(&piece, &mut out);
        Ok(Some((out, Some((content, decoder)))))
    });
    pieces.boxed()
}

/// The body is a line with the last cursor, empty at first, and then a window of the file.
async fn scan(_: User, Query(file): Query<File>, headers: HeaderMap, body: Bytes) -> Response {
    if let Some(refusal) = refuse_other_type(&headers, "application/octet-stream") {
        return refusal;
    }
    match tokio::task::spawn_blocking(move || scan_window(&file, &body)).await {
        Ok(Some(scanned)) => Json(scanned).into_response(),
        Ok(None) => (StatusCode::BAD_REQUEST, "invalid cursor\n").into_response(),
        Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
    }
}

fn scan_window(file: &File, body: &[u8]) -> Option<Scanned> {
    let mut pieces = body.splitn(2, |byte| *byte == b'\n');
    let (cursor, window) = (pieces.next()?, pieces.next()?);
    let mut scanner =
        if cursor.is_empty() { Scanner::new(file.size, file.dialect) } else { serde_json::from_slice(cursor).ok()? };
    let offset = scanner.wanted().unwrap_or(0);
    let entries = std::iter::from_fn(|| scanner.scan(offset, window)).take(SCAN_ENTRIES_MAX).collect();
    Some(Scanned { entries, cursor: serde_json::to_string(&scanner).ok()?, offset: scanner.wanted() })
}
