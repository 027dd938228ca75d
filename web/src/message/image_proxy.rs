//! Images that the frame of a message loads, by signed addresses: parts of messages, and images of other servers, which the node
//! fetches, so that the sender does not learn who reads, and where. What an image is its own bytes say.

use super::signed_urls::{self, Kind};
use crate::handler::Mail;
use crate::limits::IMAGE_HEAD_BYTES;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Router};
use futures::{StreamExt, TryStreamExt, stream};
use mail_api::mail::{Content, RemoteContent};
use std::io;
use std::sync::Arc;

/// `/inline/…` and `/remote/…`.
pub fn routes() -> Router<Mail> {
    Router::new()
        .route("/inline/{until}/{signature}/{holder}/{blob}", get(inline))
        .route("/remote/{until}/{signature}/{url}", get(remote))
}

async fn inline(
    State(mail): State<Mail>,
    Path((until, signature, holder, blob)): Path<(u64, String, String, String)>,
) -> Response {
    let target = format!("{holder}/{blob}");
    let Some(left) = signed_urls::of(&mail).check(Kind::Inline, until, &signature, &target) else { return forbidden() };
    match mail.blob(&holder, &blob).await {
        Ok(Some(content)) => image(content, left).await,
        Ok(None) => not_found(),
        Err(_) => StatusCode::SERVICE_UNAVAILABLE.into_response(),
    }
}

async fn remote(
    State(mail): State<Mail>,
    Extension(remote): Extension<Arc<dyn RemoteContent>>,
    Path((until, signature, url)): Path<(u64, String, String)>,
) -> Response {
    let Some(left) = signed_urls::of(&mail).check(Kind::Remote, until, &signature, &url) else { return forbidden() };
    let Some(url) = signed_urls::remote_url(&url) else { return not_found() };
    match remote.fetch_image(&url).await {
        Ok(content) => image(content, left).await,
        Err(reason) => (StatusCode::BAD_GATEWAY, format!("{reason}\n")).into_response(),
    }
}

/// The browser may keep it as long as its address is good.
async fn image(mut content: Content, seconds: u64) -> Response {
    let mut head = Vec::new();
    while head.len() < IMAGE_HEAD_BYTES {
        match content.try_next().await {
            Ok(Some(piece)) => head.extend(piece),
            Ok(None) => break,
            Err(error) => return (StatusCode::BAD_GATEWAY, format!("{error}\n")).into_response(),
        }
    }
    let Some(media_type) = media_type(&head) else { return not_found() };
    let mut response = Body::from_stream(stream::iter([io::Result::Ok(head)]).chain(content)).into_response();
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_TYPE, HeaderValue::from_static(media_type));
    let cache = HeaderValue::from_str(&format!("private, immutable, max-age={seconds}"));
    headers.extend(cache.ok().map(|cache| (header::CACHE_CONTROL, cache)));
    response
}

fn forbidden() -> Response {
    (StatusCode::FORBIDDEN, "invalid or expired URL\n").into_response()
}

fn not_found() -> Response {
    (StatusCode::NOT_FOUND, "image not found\n").into_response()
}

/// The type of an image by its first bytes; `None` for anything that is none, or may have scripts.
fn media_type(bytes: &[u8]) -> Option<&'static str> {
    let brand = bytes.get(8..12).filter(|_| bytes.get(4..8) == Some(b"ftyp"));
    let is_webp = bytes.starts_with(b"RIFF") && bytes.get(8..12) == Some(b"WEBP");
    match bytes {
        _ if bytes.starts_with(b"\x89PNG\r\n\x1a\n") => Some("image/png"),
        _ if bytes.starts_with(&[0xff, 0xd8, 0xff]) => Some("image/jpeg"),
        _ if bytes.starts_with(b"GIF87a") || bytes.starts_with(b"GIF89a") => Some("image/gif"),
        _ if is_webp => Some("image/webp"),
        _ if brand == Some(b"avif") || brand == Some(b"avis") => Some("image/avif"),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::signed_urls::Links;
    use crate::router::tests::{ask_as, node};
    use axum::http::Request;
    use mail_api::fake::{BLOB, IMAGE, IMAGE_URL, LINK_KEY};

    async fn get(path: &str) -> (u16, String) {
        let (status, headers, _) = ask_as(node().await, None, Request::get(path).body(Body::empty()).unwrap()).await;
        let kind = headers.get("content-type").map(|kind| kind.to_str().unwrap().to_owned());
        assert_eq!(headers["x-content-type-options"], "nosniff");
        assert!(headers["content-security-policy"].to_str().unwrap().contains("sandbox"));
        (status, kind.unwrap_or_default())
    }

    #[tokio::test]
    async fn images_are_had_by_signed_addresses_alone() {
        let links = Links::new(&LINK_KEY, crate::message::signed_urls::now_seconds());
        let remote = links.remote(IMAGE_URL).unwrap();
        assert_eq!(get(&remote).await, (200, "image/gif".into()));
        assert_eq!(get(&links.inline("A1", IMAGE.0)).await, (200, "image/gif".into()));
        // Text is no image, whatever the sender says.
        assert_eq!(get(&links.inline("A1", BLOB.0)).await.0, 404);
        assert_eq!(get(&links.remote("https://other.example/").unwrap()).await.0, 502);
        for forged in [
            remote.replace("/remote/1", "/remote/2"),
            Links::new(b"x", crate::message::signed_urls::now_seconds()).inline("A1", IMAGE.0),
        ] {
            assert_eq!(get(&forged).await.0, 403, "{forged}");
        }
    }

    #[test]
    fn images_are_known_by_their_bytes() {
        for (bytes, expected) in [
            (&b"\x89PNG\r\n\x1a\nx"[..], Some("image/png")),
            (b"\xff\xd8\xff\xe0", Some("image/jpeg")),
            (b"RIFF\0\0\0\0WEBPVP8 ", Some("image/webp")),
            (b"\0\0\0\x20ftypavif", Some("image/avif")),
            (b"RIFF\0\0\0\0WAVE", None),
            (b"<svg xmlns='http://www.w3.org/2000/svg'>", None),
            (b"<html>GIF89a", None),
            (b"", None),
        ] {
            assert_eq!(media_type(bytes), expected);
        }
    }
}
