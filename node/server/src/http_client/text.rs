//! A short plain text of another server, such as the policy of a domain.

use super::foreign::{Failure, Foreign};
use bytes::Bytes;
use flate2::read::{MultiGzDecoder, ZlibDecoder};
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::body::Incoming;
use hyper::header::{ACCEPT, CONTENT_ENCODING, CONTENT_TYPE, USER_AGENT};
use hyper::{Request, Response, StatusCode};
use std::io::{self, Read};
use std::time::Duration;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use url::Url;

pub(super) const AGENT: &str = concat!("mailnode/", env!("CARGO_PKG_VERSION"));
/// RFC 1952 section 2.3.1. No text begins so.
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

impl Foreign {
    /// The text at an HTTPS address. Redirects are not followed.
    ///
    /// # Errors
    /// See [`Failure`].
    pub async fn text(&self, url: &str, bytes_max: usize, patience: Duration) -> Result<Bytes, Failure> {
        let url = Url::parse(url).ok().filter(|url| url.scheme() == "https").ok_or(Failure::Url)?;
        let request = Request::get("/").header(ACCEPT, "text/plain").header(USER_AGENT, AGENT).body(Full::default());
        let request = request.map_err(io::Error::other)?;
        let read = async {
            let (response, _connection) = self.ask(&url, request).await?;
            if response.status() != StatusCode::OK {
                return Err(Failure::Status(response.status()));
            }
            let kind = response.headers().get(CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
            if !kind.split(';').next().unwrap_or_default().trim().eq_ignore_ascii_case("text/plain") {
                return Err(Failure::Type);
            }
            whole(response, bytes_max).await
        };
        timeout(patience, read).await.unwrap_or(Err(Failure::Late))
    }
}

/// A text of at most `bytes_max`, before and after it is unpacked. Some servers compress unasked, as iCloud does for
/// holidays. Gzip is known by its first bytes, since servers also send it without the field, and the field without it.
pub(super) async fn whole(response: Response<Incoming>, bytes_max: usize) -> Result<Bytes, Failure> {
    let encoding = response.headers().get(CONTENT_ENCODING);
    let is_deflated = encoding.is_some_and(|encoding| encoding.as_bytes().eq_ignore_ascii_case(b"deflate"));
    let body = match Limited::new(response.into_body(), bytes_max).collect().await {
        Ok(body) => body.to_bytes(),
        Err(error) if error.is::<LengthLimitError>() => return Err(Failure::Large),
        Err(error) => return Err(Failure::Io(io::Error::other(error))),
    };

    let unpacked = if body.starts_with(&GZIP_MAGIC) {
        spawn_blocking(move || read_within(MultiGzDecoder::new(&body[..]), bytes_max))
    } else if is_deflated {
        spawn_blocking(move || read_within(ZlibDecoder::new(&body[..]), bytes_max))
    } else {
        return Ok(body);
    };
    unpacked.await.map_err(io::Error::other)?
}

fn read_within(decoder: impl Read, bytes_max: usize) -> Result<Bytes, Failure> {
    let mut text = Vec::new();
    decoder.take(bytes_max as u64 + 1).read_to_end(&mut text)?;
    if text.len() > bytes_max { Err(Failure::Large) } else { Ok(text.into()) }
}
