//! Downloads of blobs (RFC 8620 section 6.2), whole or one range of bytes (RFC 9110 section 14).

use super::media_type::MediaType;
use crate::auth::login::User;
use axum::body::Body;
use axum::extract::{Path, Query};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use mail_api::mail::{Blob, ByteRange};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use std::collections::HashMap;

/// Browsers show a PDF by pages of their own, which do not work in a sandbox.
const INLINE_POLICY: &str = "default-src 'none'; img-src 'self' data:; object-src 'self'; style-src 'unsafe-inline'; \
    form-action 'none'; base-uri 'none'; frame-ancestors 'self'";

/// What is encoded in a file's name (RFC 8187 section 3.2.1).
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// Serves a blob. The type is the one that was asked for if it is on our list, and never found out from the content.
pub async fn download(
    User(account): User,
    Path((owner, id, name)): Path<(String, String, String)>,
    Query(asked): Query<HashMap<String, String>>,
    headers: HeaderMap,
) -> Response {
    // An id always means the same bytes.
    let tag = format!("\"{id}\"");
    let range = wanted_range(&headers, &tag);
    let blob = match account.download(owner, id, range).await {
        Ok(Some(blob)) => blob,
        Ok(None) => return (StatusCode::NOT_FOUND, "blob not found\n").into_response(),
        Err(error) => {
            return (StatusCode::SERVICE_UNAVAILABLE, format!("cannot read the blob right now: {error}\n"))
                .into_response();
        }
    };
    let mut response = part(blob);
    let wanted = asked.get("type").or_else(|| asked.get("accept"));
    let media_type = MediaType::closest_to(wanted.map_or("", String::as_str));
    let is_inline = asked.get("inline").is_some_and(|inline| inline == "1") && media_type.may_be_inline();
    let headers = response.headers_mut();
    set(headers, header::CONTENT_TYPE, &media_type.field());
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("private, immutable, max-age=31536000"));
    headers.insert(header::ACCEPT_RANGES, HeaderValue::from_static("bytes"));
    set(headers, header::ETAG, &tag);
    dispose(headers, if is_inline { "inline" } else { "attachment" }, &name);
    if is_inline {
        headers.insert(header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(INLINE_POLICY));
    }
    response
}

/// The response is a file of this name, which the browser saves or shows.
pub fn dispose(headers: &mut HeaderMap, disposition: &str, name: &str) {
    let name = utf8_percent_encode(name, ENCODED);
    set(headers, header::CONTENT_DISPOSITION, &format!("{disposition}; filename*=UTF-8''{name}"));
}

/// Status, length and place of what is sent.
fn part(Blob { size, range, content }: Blob) -> Response {
    let total = size.map_or("*".to_owned(), |size| size.to_string());
    let (status, place, length) = match range {
        None => (StatusCode::OK, None, size),
        // RFC 9110 section 15.5.17.
        Some(range) if range.is_empty() => {
            let place = [(header::CONTENT_RANGE, format!("bytes */{total}"))];
            return (StatusCode::RANGE_NOT_SATISFIABLE, place, "range not satisfiable\n").into_response();
        }
        Some(range) => {
            let place = format!("bytes {}-{}/{total}", range.start, range.end - 1);
            (StatusCode::PARTIAL_CONTENT, Some(place), Some(range.end - range.start))
        }
    };
    let mut response = (status, Body::from_stream(content)).into_response();
    for (name, value) in [(header::CONTENT_RANGE, place), (header::CONTENT_LENGTH, length.map(|it| it.to_string()))] {
        value.into_iter().for_each(|value| set(response.headers_mut(), name.clone(), &value));
    }
    response
}

fn set(headers: &mut HeaderMap, name: HeaderName, value: &str) {
    if let Ok(value) = HeaderValue::from_str(value) {
        headers.insert(name, value);
    }
}

/// The range that a client wants of the blob with this tag. Anything but one valid range of bytes is ignored, as RFC 9110 section 14.2
/// allows.
fn wanted_range(headers: &HeaderMap, tag: &str) -> Option<ByteRange> {
    // Section 13.1.5: the client has a part of something else.
    if headers.get(header::IF_RANGE).is_some_and(|wanted| wanted.as_bytes() != tag.as_bytes()) {
        return None;
    }
    let (unit, range) = headers.get(header::RANGE)?.to_str().ok()?.split_once('=')?;
    let (first, last) = range.trim().split_once('-').filter(|_| unit.eq_ignore_ascii_case("bytes"))?;
    match (number(first), number(last)) {
        (Some(first), Some(last)) => (first <= last).then_some(ByteRange::From(first, Some(last))),
        (Some(first), None) if last.is_empty() => Some(ByteRange::From(first, None)),
        (None, Some(length)) if first.is_empty() => Some(ByteRange::Last(length)),
        _ => None,
    }
}

/// Digits alone; `parse` takes a sign as well.
fn number(digits: &str) -> Option<u64> {
    digits.bytes().all(|octet| octet.is_ascii_digit()).then(|| digits.parse().ok()).flatten()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::router::tests::{ask_as, node};
    use axum::http::Request;
    use mail_api::fake::PASSWORD;

    #[tokio::test]
    async fn only_what_has_no_scripts_is_shown_in_place() {
        for (asked, disposition) in [
            ("accept=image/png&inline=1", "inline"),
            ("type=text/plain;charset=utf-8&inline=1", "inline"),
            ("accept=application/pdf&inline=1", "inline"),
            ("accept=image/png", "attachment"),
            ("accept=image/svg%2Bxml&inline=1", "attachment"),
            ("accept=text/html&inline=1", "attachment"),
            ("accept=text/html,text/plain&inline=1", "attachment"),
            ("inline=1", "attachment"),
        ] {
            let request = Request::get(format!("/jmap/download/A1/B1/x?{asked}")).body(Body::empty()).unwrap();
            let (_, headers, _) = ask_as(node().await, Some(PASSWORD), request).await;
            let policy = headers["content-security-policy"].to_str().unwrap();
            assert!(headers["content-disposition"].to_str().unwrap().starts_with(disposition), "{asked}");
            assert!(headers["x-content-type-options"] == "nosniff" && policy.contains("default-src 'none'"), "{asked}");
            assert!(policy.contains("form-action 'none'"), "{asked}");
            assert_eq!(policy.contains("sandbox"), disposition == "attachment", "{asked}");
        }
    }

    #[tokio::test]
    async fn the_type_is_from_our_list_and_never_the_callers_text() {
        for (asked, sent) in [
            ("text/plain;,text/html", "text/plain"),
            ("text/plain;charset=utf-8,text/html", "text/plain"),
            ("image/png;x=%22,text/html;charset=utf-8", "image/png"),
            ("Text/Plain;%20format=flowed;%20Charset=%22ISO-8859-2%22", "text/plain; charset=iso-8859-2"),
            ("text/plain;charset=utf-7", "text/plain"),
            ("message/rfc822", "message/rfc822"),
            ("text/plain,text/html", "application/octet-stream"),
            ("text/html", "application/octet-stream"),
            ("text/javascript", "application/octet-stream"),
            ("text/css", "application/octet-stream"),
            ("image/svg%2Bxml", "application/octet-stream"),
            ("", "application/octet-stream"),
        ] {
            let request = Request::get(format!("/jmap/download/A1/B1/a.txt?inline=1&type={asked}"));
            let (_, headers, _) = ask_as(node().await, Some(PASSWORD), request.body(Body::empty()).unwrap()).await;
            assert_eq!(headers["content-type"], sent, "{asked}");
        }
    }

    #[test]
    fn one_range_of_bytes_is_understood_and_everything_else_ignored() {
        let wanted = |range: &str| {
            let headers = HeaderMap::from_iter([(header::RANGE, range.parse().unwrap())]);
            wanted_range(&headers, "\"B1\"")
        };
        assert_eq!(wanted("bytes=0-499"), Some(ByteRange::From(0, Some(499))));
        assert_eq!(wanted("Bytes= 500-"), Some(ByteRange::From(500, None)));
        assert_eq!(wanted("bytes=-500"), Some(ByteRange::Last(500)));
        let others = ["bytes=5-4", "bytes=-", "bytes=", "lines=1-2", "bytes=0-1,3-4", "bytes=+1-2", "bytes=1-x", "0-1"];
        for text in others {
            assert_eq!(wanted(text), None, "{text}");
        }
        assert_eq!(wanted(&format!("bytes={}-", "9".repeat(30))), None);
    }

    #[test]
    fn a_part_of_another_blob_is_not_continued() {
        let headers = |tag: &str| {
            HeaderMap::from_iter([
                (header::RANGE, "bytes=1-".parse().unwrap()),
                (header::IF_RANGE, tag.parse().unwrap()),
            ])
        };
        assert_eq!(wanted_range(&headers("\"B1\""), "\"B1\""), Some(ByteRange::From(1, None)));
        assert_eq!(wanted_range(&headers("\"B2\""), "\"B1\""), None);
    }
}
