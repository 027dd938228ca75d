//! Responses of JMAP in gzip: a list of Emails is a tenth as large on the wire.

use crate::handler::{self, accepts};
use crate::limits::COMPRESSED_BYTES_MIN;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use flate2::Compression;
use flate2::write::GzEncoder;
use mail_api::mail::Answer;
use std::io::{self, Write};

/// The response to a request with these headers.
pub async fn respond(request: &HeaderMap, mut answer: Answer) -> Response {
    let is_compressed = answer.body.len() >= COMPRESSED_BYTES_MIN && accepts(request, "gzip");
    if is_compressed {
        // Milliseconds for a large one.
        match tokio::task::spawn_blocking(move || gzip(&answer.body)).await {
            Ok(Ok(body)) => answer.body = body,
            _ => return StatusCode::INTERNAL_SERVER_ERROR.into_response(),
        }
    }
    let mut response = handler::respond(answer);
    let headers = response.headers_mut();
    headers.insert(header::VARY, HeaderValue::from_static("accept-encoding"));
    if is_compressed {
        headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    response
}

fn gzip(plain: &[u8]) -> io::Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::with_capacity(plain.len() / 4), Compression::fast());
    encoder.write_all(plain)?;
    encoder.finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::read::GzDecoder;
    use std::io::Read;

    async fn ask(bytes: usize, accepted: &'static str) -> (bool, Vec<u8>) {
        let request = HeaderMap::from_iter([(header::ACCEPT_ENCODING, HeaderValue::from_static(accepted))]);
        let answer = Answer { status: 200, media_type: "application/json", body: vec![b'a'; bytes] };
        let response = respond(&request, answer).await;
        let is_compressed = response.headers().get(header::CONTENT_ENCODING).is_some_and(|value| value == "gzip");
        assert_eq!(response.headers()[header::VARY], "accept-encoding");
        (is_compressed, axum::body::to_bytes(response.into_body(), 1 << 20).await.unwrap().to_vec())
    }

    #[tokio::test]
    async fn large_responses_are_compressed_for_those_who_accept_it() {
        let (is_compressed, body) = ask(100_000, "gzip, br").await;
        let mut plain = Vec::new();
        GzDecoder::new(&*body).read_to_end(&mut plain).unwrap();
        assert!(is_compressed && body.len() < 1_000 && plain == vec![b'a'; 100_000]);
        assert_eq!(ask(100_000, "gzip;q=0").await, (false, vec![b'a'; 100_000]));
        assert_eq!(ask(10, "gzip").await, (false, vec![b'a'; 10]));
    }
}
