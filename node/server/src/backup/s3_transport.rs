//! HTTP for `object_store`. Every request goes to the configured endpoint; redirects are not followed.

use crate::http_client;
use crate::limits::{
    CONNECT_TIMEOUT, S3_IDLE_CONNECTIONS_MAX, S3_IDLE_TIMEOUT, S3_SILENCE_TIMEOUT, S3_UPLOAD_RATE_MIN,
};
use http_body_util::BodyExt;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::HOST;
use hyper_util::rt::TokioIo;
use mail::limits::backup::OBJECT_BYTES_MAX;
use object_store::ClientOptions;
use object_store::client::{HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpService};
use object_store::client::{HttpRequest, HttpRequestBody, HttpResponse};
use parking_lot::Mutex;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_util::task::AbortOnDropHandle;
use url::Url;

type Result<T, E = Box<dyn std::error::Error + Send + Sync>> = std::result::Result<T, E>;

const SILENT: &str = "the service does not respond";

#[derive(Clone, Debug)]
pub struct Transport {
    host: String,
    port: u16,
    tls: Option<Arc<ClientConfig>>,
    idle: Arc<Mutex<Vec<(Instant, Connection)>>>,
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
        })
    }

    async fn connection(&self) -> Result<Connection> {
        let idle = self.idle.lock().pop().filter(|(since, _)| since.elapsed() < S3_IDLE_TIMEOUT);
        if let Some((_, mut connection)) = idle
            && connection.sender.ready().await.is_ok()
        {
            return Ok(connection);
        }
        let stream = TcpStream::connect((self.host.as_str(), self.port)).await?;
        stream.set_nodelay(true)?;
        match self.tls.clone().map(TlsConnector::from) {
            Some(tls) => open(tls.connect(ServerName::try_from(self.host.clone())?, stream).await?).await,
            None => open(stream).await,
        }
    }

    async fn exchange(&self, mut request: HttpRequest) -> Result<HttpResponse> {
        let uri = std::mem::take(request.uri_mut());
        request.headers_mut().entry(HOST).or_insert(uri.authority().map_or("", |host| host.as_str()).parse()?);
        *request.uri_mut() = uri.path_and_query().cloned().map(Into::into).unwrap_or_default();
        let mut connection = timeout(CONNECT_TIMEOUT, self.connection()).await.map_err(|_| SILENT)??;
        let upload = Duration::from_secs(request.body().content_length() as u64 / S3_UPLOAD_RATE_MIN);
        let response = timeout(S3_SILENCE_TIMEOUT + upload, connection.sender.send_request(request));
        let (head, mut body) = response.await.map_err(|_| SILENT)??.into_parts();
        let mut content = Vec::new();
        while let Some(frame) = timeout(S3_SILENCE_TIMEOUT, body.frame()).await.map_err(|_| SILENT)? {
            content.extend_from_slice(&frame?.into_data().unwrap_or_default());
            if content.len() > OBJECT_BYTES_MAX {
                return Err(format!("the response exceeds {OBJECT_BYTES_MAX} bytes").into());
            }
        }
        let mut idle = self.idle.lock();
        idle.truncate(S3_IDLE_CONNECTIONS_MAX - 1);
        idle.push((Instant::now(), connection));
        Ok(HttpResponse::from_parts(head, content.into()))
    }
}

async fn open(stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static) -> Result<Connection> {
    let (sender, driver) = handshake(TokioIo::new(stream)).await?;
    Ok(Connection { sender, _driver: AbortOnDropHandle::new(tokio::spawn(driver)) })
}

#[async_trait::async_trait]
impl HttpService for Transport {
    /// Every request of a backup is idempotent, so every error is of a kind that is retried.
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        self.exchange(request).await.map_err(|error| HttpError::new_boxed(HttpErrorKind::Request, error))
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(self.clone()))
    }
}
