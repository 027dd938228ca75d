//! Requests in the name of somebody who reads mail, to addresses that its sender has chosen: images, and leaving a mailing list. The
//! server learns no more than that a node has asked: there are no cookies, no referrer, no language, no address of the reader.

use super::destination::{Destinations, NoAddress};
use super::request::{Connection, connect, exchange, location, tls};
use crate::limits::{IMAGE_BYTES_MAX, IMAGE_TIMEOUT, IMAGES_AT_ONCE_MAX, REDIRECTS_MAX, UNSUBSCRIBE_TIMEOUT};
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::{BoxStream, try_unfold};
use http_body_util::{BodyExt, Full};
use hyper::body::{Body, Incoming};
use hyper::header::{ACCEPT, CONNECTION, CONTENT_TYPE, HOST, HeaderValue, USER_AGENT};
use hyper::{HeaderMap, Request, StatusCode};
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout, timeout_at};
use tokio_rustls::TlsConnector;
use url::{Position, Url};

/// What servers of images see of any reader.
const AGENT: &str = "Mozilla/5.0 (compatible; mail image proxy)";
/// Others take no HTTP, and a sender must not make a node speak to them.
const PORTS: [u16; 2] = [80, 443];

/// Bytes on their way, in pieces.
type Content = BoxStream<'static, io::Result<Vec<u8>>>;

/// See the module.
pub struct Foreign {
    destinations: Destinations,
    tls: TlsConnector,
    images: Arc<Semaphore>,
}

/// Why there is no answer to work with.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// Not an address of the web.
    #[error("not an http or https URL")]
    Url,
    /// A port or an address that is not for the public.
    #[error("the server has no public address")]
    Forbidden,
    /// Its addresses are not known.
    #[error(transparent)]
    Address(NoAddress),
    /// It was not reached, or it did not speak HTTP.
    #[error("cannot reach the server: {0}")]
    Io(#[from] io::Error),
    /// It answers something else.
    #[error("the server returned {0}")]
    Status(StatusCode),
    /// One redirect leads to another.
    #[error("too many redirects")]
    Redirects,
    /// Longer than an image or a text may be.
    #[error("the response is too large")]
    Large,
    /// No plain text.
    #[error("the response is not text/plain")]
    Type,
    /// It took too long.
    #[error("the request timed out")]
    Late,
}

impl Foreign {
    /// Reads the certificates that the system trusts.
    ///
    /// # Errors
    /// When TLS cannot be configured.
    pub fn new(destinations: Destinations) -> Result<Foreign, rustls::Error> {
        Ok(Foreign::trusting(destinations, tls()?))
    }

    /// Servers show certificates that `tls` takes.
    pub fn trusting(destinations: Destinations, tls: TlsConnector) -> Foreign {
        Foreign { destinations, tls, images: Arc::new(Semaphore::new(IMAGES_AT_ONCE_MAX)) }
    }

    /// The bytes at an address; they need not be those of an image.
    ///
    /// # Errors
    /// See [`Failure`]. The content ends with an error when it is too large or takes too long.
    pub async fn image(&self, url: &str) -> Result<Content, Failure> {
        let until = Instant::now() + IMAGE_TIMEOUT;
        let begun = async {
            let turn = self.images.clone().acquire_owned().await.map_err(io::Error::other)?;
            let headers = |_: &Url| HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("image/*"))]);
            Ok((self.follow(url, &headers).await?, turn))
        };
        let ((response, connection), turn) = timeout_at(until, begun).await.unwrap_or(Err(Failure::Late))?;
        if response.body().size_hint().lower() > IMAGE_BYTES_MAX {
            return Err(Failure::Large);
        }
        let content = Reading { body: response.into_body(), left: IMAGE_BYTES_MAX, until, _held: (connection, turn) };
        Ok(try_unfold(content, Reading::next).boxed())
    }

    /// A GET through redirects, with the fields for each URL. Any final status but 200 is an error.
    pub(super) async fn follow(
        &self,
        url: &str,
        headers: &(dyn Fn(&Url) -> HeaderMap + Sync),
    ) -> Result<(hyper::Response<Incoming>, Connection), Failure> {
        let mut url = Url::parse(url).map_err(|_| Failure::Url)?;
        for _ in 0..=REDIRECTS_MAX {
            let mut request = Request::new(Full::default());
            *request.headers_mut() = headers(&url);
            let (response, connection) = self.ask(&url, request).await?;
            match response.status() {
                StatusCode::OK => return Ok((response, connection)),
                status if status.is_redirection() && status != StatusCode::NOT_MODIFIED => {
                    url = location(&url, response.headers()).ok_or(Failure::Status(status))?;
                }
                status => return Err(Failure::Status(status)),
            }
        }
        Err(Failure::Redirects)
    }

    /// Leaves a mailing list (RFC 8058 section 3.2). Redirects are not followed: section 3.1 forbids them.
    ///
    /// # Errors
    /// See [`Failure`].
    pub async fn unsubscribe(&self, url: &str) -> Result<(), Failure> {
        let body = Bytes::from_static(b"List-Unsubscribe=One-Click");
        self.post(url, "application/x-www-form-urlencoded", body, UNSUBSCRIBE_TIMEOUT).await
    }

    /// Posts content of this type to an HTTPS address. Redirects are not followed.
    ///
    /// # Errors
    /// See [`Failure`].
    pub async fn post(&self, url: &str, kind: &str, body: Bytes, patience: Duration) -> Result<(), Failure> {
        let url = Url::parse(url).ok().filter(|url| url.scheme() == "https").ok_or(Failure::Url)?;
        let request = Request::post("/").header(CONTENT_TYPE, kind).body(Full::new(body));
        let asked = self.ask(&url, request.map_err(io::Error::other)?);
        let (response, _connection) = timeout(patience, asked).await.unwrap_or(Err(Failure::Late))?;
        if response.status().is_success() { Ok(()) } else { Err(Failure::Status(response.status())) }
    }

    /// Sends a request to where this URL leads. The addresses are those that were checked, whatever the name leads to a moment later.
    pub(super) async fn ask(
        &self,
        url: &Url,
        mut request: Request<Full<Bytes>>,
    ) -> Result<(hyper::Response<Incoming>, Connection), Failure> {
        let is_tls = url.scheme() == "https";
        let host = url.host_str().filter(|_| is_tls || url.scheme() == "http").ok_or(Failure::Url)?;
        let host = host.trim_start_matches('[').trim_end_matches(']');
        let port = url.port_or_known_default().ok_or(Failure::Url)?;
        let is_allowed = |address: IpAddr| self.destinations.is_allowed(address);
        let mut addresses = self.destinations.addresses(host).await.map_err(|error| match error {
            NoAddress::Forbidden => Failure::Forbidden,
            error @ NoAddress::Dns(_) => Failure::Address(error),
        })?;
        addresses.retain(|address| PORTS.contains(&port) || is_allowed(*address));
        if addresses.is_empty() {
            return Err(Failure::Forbidden);
        }
        let target = &url[Position::BeforePath..Position::AfterQuery];
        *request.uri_mut() = target.parse().map_err(|_| Failure::Url)?;
        let authority = &url[Position::BeforeHost..Position::AfterPort];
        let headers = request.headers_mut();
        headers.insert(HOST, authority.parse().map_err(|_| Failure::Url)?);
        headers.entry(USER_AGENT).or_insert(HeaderValue::from_static(AGENT));
        headers.insert(CONNECTION, HeaderValue::from_static("close"));
        let stream = connect(&addresses, port, is_allowed).await?;
        Ok(exchange(is_tls.then_some(&self.tls), host, stream, request).await?)
    }
}

/// An image that is being read.
struct Reading {
    body: Incoming,
    /// Bytes that may still come.
    left: u64,
    until: Instant,
    _held: (Connection, OwnedSemaphorePermit),
}

impl Reading {
    async fn next(mut self) -> io::Result<Option<(Vec<u8>, Reading)>> {
        let late = io::Error::other(Failure::Late);
        let Some(frame) = timeout_at(self.until, self.body.frame()).await.map_err(|_| late)? else { return Ok(None) };
        let piece = frame.map_err(io::Error::other)?.into_data().unwrap_or_default();
        self.left = self.left.checked_sub(piece.len() as u64).ok_or_else(|| io::Error::other(Failure::Large))?;
        Ok(Some((piece.into(), self)))
    }
}

#[cfg(test)]
#[path = "foreign_tests.rs"]
mod tests;
