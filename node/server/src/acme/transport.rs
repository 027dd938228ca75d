//! HTTPS for `instant_acme`, and its errors by their consequence.
//! The operator names the CA, so it may be on a private network.

use crate::dns::Dns;
use crate::http_client::{authorities, connect, exchange, tls_trusting, with_advice};
use crate::limits::acme::{REQUEST_TIMEOUT, RESPONSE_BYTES_MAX};
use crate::outside;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::{BodyExt, Full, Limited};
use hyper::header::{HOST, USER_AGENT};
use hyper::http::response::Parts;
use hyper::{Request, StatusCode};
use instant_acme::{BodyWrapper, BytesResponse, Error, HttpClient, Problem};
use mail_operations::acme::CaError;
use rustls::RootCertStore;
use std::cell::Cell;
use std::time::Duration;
use tokio_rustls::TlsConnector;

type AnyError = Box<dyn std::error::Error + Send + Sync>;

tokio::task_local! {
    /// The longest `Retry-After` within [`with_retry_after`].
    static ASKED: Cell<Duration>;
}

#[derive(Clone)]
pub(super) struct Transport {
    dns: Dns,
    tls: TlsConnector,
}

impl Transport {
    /// Trusts these roots, or without any those of the system.
    pub async fn new(dns: Dns, roots: &[String]) -> Result<Transport, CaError> {
        let mut trusted = RootCertStore::empty();
        trusted.add_parsable_certificates(roots.iter().filter_map(|root| Some(STANDARD.decode(root).ok()?.into())));
        if roots.is_empty() {
            trusted = tokio::task::spawn_blocking(authorities).await.map_err(unavailable)?;
        }
        Ok(Transport { dns, tls: tls_trusting(trusted).map_err(unavailable)? })
    }

    /// Overload is an error here, because `instant_acme` drops `Retry-After`.
    pub async fn send(&self, request: Request<BodyWrapper<Bytes>>) -> Result<(Parts, Bytes), CaError> {
        let response = tokio::time::timeout(REQUEST_TIMEOUT, self.exchange(request)).await;
        let (head, body) = response.map_err(|_| unavailable("no response"))?.map_err(unavailable)?;
        let reason =
            || serde_json::from_slice(&body).map_or_else(|_| head.status.to_string(), |found| describe(&found));
        let asked = outside::retry_after(&head.headers).unwrap_or_default();
        ASKED.try_with(|longest| longest.set(longest.get().max(asked))).ok();
        let wait_ms = asked.as_secs().saturating_mul(1000);
        match head.status {
            StatusCode::TOO_MANY_REQUESTS => Err(CaError::RateLimited(reason(), wait_ms)),
            status if status.is_server_error() || outside::is_temporary(status) => {
                Err(CaError::Unavailable(reason(), wait_ms))
            }
            // An order that the CA has forgotten; not every CA sends a problem document for it.
            StatusCode::NOT_FOUND => Err(CaError::Rejected(format!("the CA responds: {}", reason()))),
            _ => Ok((head, body)),
        }
    }

    async fn exchange(&self, request: Request<BodyWrapper<Bytes>>) -> Result<(Parts, Bytes), AnyError> {
        let (mut head, body) = request.into_parts();
        let url = std::mem::take(&mut head.uri);
        let authority = url.authority().filter(|_| url.scheme_str() == Some("https")).ok_or("not an https:// URL")?;
        head.uri = url.path_and_query().cloned().map(Into::into).unwrap_or_default();
        head.headers.insert(HOST, authority.as_str().parse()?);
        head.headers.insert(USER_AGENT, concat!("mailnode/", env!("CARGO_PKG_VERSION")).parse()?);
        let request = Request::from_parts(head, Full::new(body.collect().await?.to_bytes()));
        let host = authority.host().trim_matches(['[', ']']);
        let addresses = self.dns.addresses_or_literal(host).await.map_err(|error| format!("{host}: {error}"))?;
        let stream = connect(&addresses, authority.port_u16().unwrap_or(443), |_| true).await?;
        stream.set_nodelay(true)?;
        let (response, _connection) = exchange(Some(&self.tls), host, stream, request)
            .await
            .map_err(|error| with_advice(&error, "give the root with --acme-ca"))?;
        let (head, body) = response.into_parts();
        Ok((head, Limited::new(body, RESPONSE_BYTES_MAX).collect().await?.to_bytes()))
    }
}

impl HttpClient for Transport {
    fn request(&self, request: Request<BodyWrapper<Bytes>>) -> BoxFuture<'static, Result<BytesResponse, Error>> {
        let transport = self.clone();
        Box::pin(async move {
            let (parts, body) = transport.send(request).await.map_err(|error| Error::Other(Box::new(error)))?;
            Ok(BytesResponse { parts, body: Box::new(body) })
        })
    }
}

/// The result of some requests, with the longest pause that their responses ask for, which `instant_acme` drops.
pub(super) async fn with_retry_after<T>(requests: BoxFuture<'_, Result<T, CaError>>) -> Result<(T, Duration), CaError> {
    let observed = async move { requests.await.map(|value| (value, ASKED.with(Cell::get))) };
    ASKED.scope(Cell::new(Duration::ZERO), observed).await
}

pub(super) fn unavailable(error: impl ToString) -> CaError {
    CaError::Unavailable(error.to_string(), 0)
}

/// The last part of the type (RFC 8555 section 6.7).
pub(super) fn kind(problem: &Problem) -> &str {
    problem.r#type.as_deref().and_then(|urn| urn.rsplit(':').next()).unwrap_or("error")
}

/// How a CA answers every request of a deactivated account (RFC 8555 section 7.3.6), but not only those.
pub(super) fn is_unauthorized(error: &Error) -> bool {
    matches!(error, Error::Api(problem) if kind(problem) == "unauthorized")
}

pub(super) fn describe(problem: &Problem) -> String {
    let details = problem.detail.iter().chain(problem.subproblems.iter().flat_map(|part| &part.detail));
    format!("{} ({})", details.cloned().collect::<Vec<_>>().join(": "), kind(problem))
}

pub(super) fn classify(error: Error) -> CaError {
    match error {
        Error::Api(problem) => match kind(&problem) {
            "accountDoesNotExist" => CaError::UnknownAccount,
            "badNonce" | "serverInternal" | "userActionRequired" => unavailable(describe(&problem)),
            "rateLimited" => CaError::RateLimited(describe(&problem), 0),
            "externalAccountRequired" => {
                CaError::Rejected("the CA requires an external account: --acme-eab".to_owned())
            }
            _ => CaError::Rejected(format!("the CA responds: {}", describe(&problem))),
        },
        Error::Other(error) => error.downcast().map_or_else(|other| CaError::Rejected(other.to_string()), |own| *own),
        Error::Unsupported(_) => CaError::Rejected(error.to_string()),
        Error::Json(error) => unavailable(format!("its response is not ACME ({error})")),
        error => unavailable(error),
    }
}
