//! HTTP for `object_store`, with the retries of [`crate::outside`]. Every request goes to the configured endpoint;
//! redirects are not followed.

use crate::http_client;
use crate::limits::outside::{BRIEF_RETRY_TIMEOUT, LONG_RETRY_TIMEOUT, SILENCE_TIMEOUT};
use crate::limits::{CONNECT_TIMEOUT, S3_DOUBT_TIMEOUT, S3_IDLE_CONNECTIONS_MAX, S3_IDLE_TIMEOUT, S3_UPLOAD_RATE_MIN};
use crate::outside::{self, Backoff};
use bytes::Bytes;
use http_body_util::BodyExt;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::HOST;
use hyper::{Response, StatusCode};
use hyper_util::rt::TokioIo;
use mail_operations::backup::Work;
use mail_operations::limits::backup::OBJECT_BYTES_MAX;
use object_store::ClientOptions;
use object_store::client::{HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpService};
use object_store::client::{HttpRequest, HttpRequestBody, HttpResponse};
use parking_lot::Mutex;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, Instant};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::lookup_host;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsConnector;
use tokio_util::task::AbortOnDropHandle;
use url::Url;

type Result<T, E = Box<dyn std::error::Error + Send + Sync>> = std::result::Result<T, E>;

const SILENT: &str = "the service does not respond";

#[derive(Debug, thiserror::Error)]
#[error("the response exceeds {} bytes", OBJECT_BYTES_MAX)]
struct TooLarge;

/// Clones share their connections.
#[derive(Clone, Debug)]
pub struct Transport {
    host: String,
    port: u16,
    tls: Option<Arc<ClientConfig>>,
    idle: Arc<Mutex<Vec<(Instant, Connection)>>>,
    /// Until the service has responded once, its address may be mistyped, and no request is retried for long.
    has_responded: Arc<AtomicBool>,
    /// The operation for which requests are retried for long.
    long_work: Option<Work>,
}

#[derive(Debug)]
struct Connection {
    sender: SendRequest<HttpRequestBody>,
    _driver: AbortOnDropHandle<hyper::Result<()>>,
}

impl Transport {
    pub fn to(endpoint: &Url) -> Result<Transport, String> {
        let tls =
            (endpoint.scheme() == "https").then(http_client::tls).transpose().map_err(|error| error.to_string())?;
        Ok(Transport {
            host: endpoint.host_str().unwrap_or_default().trim_matches(['[', ']']).to_owned(),
            port: endpoint.port_or_known_default().unwrap_or_default(),
            tls: tls.map(|tls| tls.config().clone()),
            idle: Arc::default(),
            has_responded: Arc::default(),
            long_work: None,
        })
    }

    /// A clone that retries for minutes, until `work` is cancelled.
    pub fn outlasting_outages(&self, work: &Work) -> Transport {
        Transport { long_work: Some(work.clone()), ..self.clone() }
    }

    pub fn is_cancelled(&self) -> bool {
        self.long_work.as_ref().is_some_and(|work| work.cancelled.is_cancelled())
    }

    /// The last response or error. Every request of a backup is idempotent, so any may be repeated.
    pub async fn send(&self, request: HttpRequest) -> Result<Response<Bytes>> {
        let (mut brief, mut long) = (Backoff::new(BRIEF_RETRY_TIMEOUT), Backoff::new(LONG_RETRY_TIMEOUT));
        let (began, mut is_reported) = (Instant::now(), false);
        let mut doubt = Backoff::new(S3_DOUBT_TIMEOUT);
        loop {
            let result = self.exchange(request.clone()).await;
            let (reason, asked) = match &result {
                Ok(response) if is_temporary(response) => {
                    (format!("the service returned {}", response.status()), outside::retry_after(response.headers()))
                }
                Ok(response) if self.long_work.is_some() && !response.status().is_success() => {
                    let Some(pause) = doubt.pause(None) else { return result };
                    sleep(pause).await;
                    continue;
                }
                Err(error) if !error.is::<TooLarge>() => (error.to_string(), None),
                _ => return result,
            };
            let long_work = self.long_work.as_ref().filter(|_| self.has_responded.load(Relaxed));
            let backoff = if long_work.is_some() { &mut long } else { &mut brief };
            let Some(pause) = backoff.pause(asked) else { return result };
            if let Some(work) = long_work.filter(|_| !is_reported && began.elapsed() + pause > BRIEF_RETRY_TIMEOUT) {
                tracing::warn!(reason, "request to the backup target failed, will retry");
                *work.outage.lock() = Some(reason);
                is_reported = true;
            }
            sleep(pause).await;
        }
    }

    async fn connection(&self) -> Result<Connection> {
        let idle = self.idle.lock().pop().filter(|(since, _)| since.elapsed() < S3_IDLE_TIMEOUT);
        if let Some((_, mut connection)) = idle
            && connection.sender.ready().await.is_ok()
        {
            return Ok(connection);
        }
        let addresses: Vec<SocketAddr> = lookup_host((self.host.as_str(), self.port)).await?.collect();
        let stream = outside::connect(&addresses).await?;
        stream.set_nodelay(true)?;
        match self.tls.clone().map(TlsConnector::from) {
            Some(tls) => open(tls.connect(ServerName::try_from(self.host.clone())?, stream).await?).await,
            None => open(stream).await,
        }
    }

    async fn exchange(&self, mut request: HttpRequest) -> Result<Response<Bytes>> {
        let uri = std::mem::take(request.uri_mut());
        request.headers_mut().entry(HOST).or_insert(uri.authority().map_or("", |host| host.as_str()).parse()?);
        *request.uri_mut() = uri.path_and_query().cloned().map(Into::into).unwrap_or_default();
        let mut connection = timeout(CONNECT_TIMEOUT, self.connection()).await.map_err(|_| SILENT)??;
        let upload = Duration::from_secs(request.body().content_length() as u64 / S3_UPLOAD_RATE_MIN);
        let response = timeout(SILENCE_TIMEOUT + upload, connection.sender.send_request(request));
        let (head, mut body) = response.await.map_err(|_| SILENT)??.into_parts();
        let mut content = Vec::new();
        while let Some(frame) = timeout(SILENCE_TIMEOUT, body.frame()).await.map_err(|_| SILENT)? {
            content.extend_from_slice(&frame?.into_data().unwrap_or_default());
            if content.len() > OBJECT_BYTES_MAX {
                return Err(TooLarge.into());
            }
        }
        if head.status.is_success() {
            check_content(&content, uri.query().is_some_and(|query| query.contains("list-type=")))?;
        }
        self.has_responded.store(true, Relaxed);
        let mut idle = self.idle.lock();
        idle.truncate(S3_IDLE_CONNECTIONS_MAX - 1);
        idle.push((Instant::now(), connection));
        Ok(Response::from_parts(head, Bytes::from(content)))
    }
}

/// S3 reports an upload that has stalled with 400.
fn is_temporary(response: &Response<Bytes>) -> bool {
    let has_stalled = || String::from_utf8_lossy(response.body()).contains("<Code>RequestTimeout</Code>");
    outside::is_temporary(response.status()) || response.status() == StatusCode::BAD_REQUEST && has_stalled()
}

/// A proxy may answer 200 with a page of its own, which the library takes for an empty listing, or with half a listing.
/// No object of a backup begins like a page.
fn check_content(content: &[u8], is_listing: bool) -> Result<(), &'static str> {
    let content = content.trim_ascii();
    let begins = |start: &str| content.get(..start.len()).is_some_and(|it| it.eq_ignore_ascii_case(start.as_bytes()));
    if begins("<html") || begins("<!doctype html") {
        return Err("the service returned a web page");
    }
    if is_listing && !is_whole_listing(&String::from_utf8_lossy(content)) {
        return Err("the service returned an incomplete listing");
    }
    Ok(())
}

/// Whether the root element is closed. Its name is not the same in all services.
fn is_whole_listing(xml: &str) -> bool {
    let root = xml.split('<').skip(1).find(|tag| !tag.starts_with(['?', '!'])).unwrap_or_default();
    let name = root.split(|it: char| it == '>' || it == '/' || it.is_whitespace()).next().unwrap_or_default();
    name.contains("List") && (root.ends_with("/>") || xml.contains(&format!("</{name}>")))
}

async fn open(stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static) -> Result<Connection> {
    let (sender, driver) = handshake(TokioIo::new(stream)).await?;
    Ok(Connection { sender, _driver: AbortOnDropHandle::new(tokio::spawn(driver)) })
}

#[async_trait::async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let cancelled = self.long_work.as_ref().map(|work| work.cancelled.clone()).unwrap_or_default();
        let sent: Result<Response<Bytes>> = tokio::select! {
            sent = self.send(request) => sent,
            () = cancelled.cancelled() => Err("interrupted".into()),
        };
        let response = sent.map_err(|error| HttpError::new_boxed(HttpErrorKind::Request, error))?;
        Ok(response.map(Into::into))
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_listing_is_believed() {
        let whole = "<?xml version=\"1.0\"?>\n<ListBucketResult xmlns=\"http://a/\"><Prefix/></ListBucketResult>";
        for sound in [whole, "<ListBucketResult/>\n"] {
            assert_eq!(check_content(sound.as_bytes(), true), Ok(()));
        }
        assert!((0..whole.len()).all(|length| check_content(&whole.as_bytes()[..length], true).is_err()));
        assert!(check_content(b"<Error></Error>", true).is_err());
        assert!(check_content(b"\n<!DOCTYPE html><p>", false).is_err() && check_content(b"<\x01", false).is_ok());
    }
}
