//! Turns a DAV response into HTTP, in gzip where that helps: a listing shrinks to a tenth.

use crate::limits::COMPRESSED_BYTES_MIN;
use axum::body::Body;
use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use flate2::Compression;
use flate2::write::GzEncoder;
use futures::future::ready;
use futures::{StreamExt, TryStreamExt, stream};
use mail_api::dav::DavResponse;
use mail_api::mail::Content;
use std::io::{self, Write};

pub async fn respond(answer: DavResponse, accepts_gzip: bool) -> Response {
    // An ETag names exact bytes, and clients send it back in `If-Match`.
    let is_compressible = answer.header("etag").is_none()
        && answer.header("content-length").is_none()
        && (answer.rest.is_some() || answer.body.len() >= COMPRESSED_BYTES_MIN);
    let is_compressed = is_compressible && accepts_gzip;
    let DavResponse { status, headers, body, rest } = answer;
    let first = |bytes: Vec<u8>| stream::once(ready(Ok::<_, io::Error>(bytes)));
    let body = match (rest, is_compressed) {
        (None, false) => Body::from(body),
        (None, true) => match gzip(first(body).boxed()).try_concat().await {
            Ok(whole) => Body::from(whole),
            Err(_) => return StatusCode::INTERNAL_SERVER_ERROR.into_response(),
        },
        (Some(rest), false) => Body::from_stream(first(body).chain(rest)),
        (Some(rest), true) => Body::from_stream(gzip(first(body).chain(rest).boxed())),
    };
    let mut response = Response::new(body);
    *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let own = response.headers_mut();
    for (name, value) in headers {
        if let (Ok(name), Ok(value)) = (HeaderName::try_from(name), HeaderValue::try_from(value)) {
            own.append(name, value);
        }
    }
    own.entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static("private, no-cache"));
    if is_compressible {
        own.append(header::VARY, HeaderValue::from_static("accept-encoding"));
    }
    if is_compressed {
        own.insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    response
}

/// One gzip member, which has no end after an error.
fn gzip(plain: Content) -> Content {
    let encoder = GzEncoder::new(Vec::new(), Compression::fast());
    stream::try_unfold(Some((plain, encoder)), compress_next).boxed()
}

type Compressing = Option<(Content, GzEncoder<Vec<u8>>)>;

async fn compress_next(state: Compressing) -> io::Result<Option<(Vec<u8>, Compressing)>> {
    let Some((mut plain, mut encoder)) = state else { return Ok(None) };
    let Some(piece) = plain.try_next().await? else { return Ok(Some((encoder.finish()?, None))) };
    let compress = move || -> io::Result<GzEncoder<Vec<u8>>> {
        encoder.write_all(&piece)?;
        encoder.flush()?;
        Ok(encoder)
    };
    let mut encoder = tokio::task::spawn_blocking(compress).await??;
    let compressed = std::mem::take(encoder.get_mut());
    Ok(Some((compressed, Some((plain, encoder)))))
}
