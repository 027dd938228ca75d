//! JSON over HTTPS. The operator names the provider, so it may be on a private network. Redirects are not followed.

use crate::dns::Dns;
use crate::http_client::{connect, exchange, tls_trusting, with_advice};
use crate::limits::oidc::{QUOTED_CHARS_MAX, RESPONSE_BYTES_MAX};
use crate::sources::NodeConnector;
use bytes::Bytes;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, HOST, USER_AGENT};
use hyper::{Method, Request, StatusCode};
use mail_logins::sources::SourceError;
use rustls::RootCertStore;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use serde::de::DeserializeOwned;
use serde_json::Value;
use std::sync::Arc;
use std::time::Duration;
use tokio_rustls::TlsConnector;
use url::{Position, Url};

type AnyError = Box<dyn std::error::Error + Send + Sync>;

pub struct Http {
    dns: Dns,
    tls: TlsConnector,
    pub time_limit: Duration,
}

pub struct Reply {
    url: Url,
    pub status: StatusCode,
    /// Null unless it is JSON.
    body: Value,
}

impl Http {
    pub fn new(node: &NodeConnector, ca_certificates: Option<&str>, time_limit: Duration) -> Result<Http, String> {
        let own = ca_certificates.map(authorities).transpose().map_err(|error| format!("CA certificates: {error}"))?;
        let tls =
            tls_trusting(own.map_or_else(|| node.authorities.clone(), Arc::new)).map_err(|error| error.to_string())?;
        Ok(Http { dns: node.dns.clone(), tls, time_limit })
    }

    /// A POST if there is a form, otherwise a GET.
    pub async fn send(
        &self,
        url: &Url,
        authorization: Option<String>,
        form: Option<String>,
    ) -> Result<Reply, SourceError> {
        let sent = tokio::time::timeout(self.time_limit, self.exchange(url, authorization, form)).await;
        let sent = sent.unwrap_or_else(|_| Err(format!("no response within {:?} (--timeout)", self.time_limit).into()));
        sent.map_err(|error| SourceError::Unavailable(format!("{url}: {error}")))
    }

    async fn exchange(
        &self,
        url: &Url,
        authorization: Option<String>,
        form: Option<String>,
    ) -> Result<Reply, AnyError> {
        let mut request = Request::get(&url[Position::BeforePath..Position::AfterQuery])
            .header(HOST, &url[Position::BeforeHost..Position::AfterPort])
            .header(USER_AGENT, concat!("mailnode/", env!("CARGO_PKG_VERSION")))
            .header(ACCEPT, "application/json");
        if let Some(value) = authorization {
            request = request.header(AUTHORIZATION, value);
        }
        if form.is_some() {
            request = request.method(Method::POST).header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        }
        let request = request.body(Full::<Bytes>::from(form.unwrap_or_default()))?;
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let addresses = self.dns.addresses_or_literal(host).await?;
        let stream = connect(&addresses, url.port().unwrap_or(443), |_| true).await?;
        stream.set_nodelay(true)?;
        let (response, _connection) = exchange(Some(&self.tls), host, stream, request)
            .await
            .map_err(|error| with_advice(&error, "give the CA with --ca-file"))?;
        let status = response.status();
        let body = match Limited::new(response.into_body(), RESPONSE_BYTES_MAX).collect().await {
            Err(error) if error.is::<LengthLimitError>() => {
                return Err(format!("the response exceeds the limit of {RESPONSE_BYTES_MAX} bytes").into());
            }
            body => body?.to_bytes(),
        };
        Ok(Reply { url: url.clone(), status, body: serde_json::from_slice(&body).unwrap_or_default() })
    }
}

impl Reply {
    /// The error code of RFC 6749 section 5.2.
    pub fn error(&self) -> Option<&str> {
        self.body["error"].as_str()
    }

    pub fn describe(&self) -> String {
        let details = [self.error(), self.body["error_description"].as_str()];
        let details: String = details.into_iter().flatten().map(|text| ", ".to_owned() + &quoted(text)).collect();
        format!("{} returned {}{details}", self.url, self.status)
    }

    /// The body of a successful response.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, SourceError> {
        if self.status != StatusCode::OK {
            return Err(SourceError::Unavailable(self.describe()));
        }
        if !self.body.is_object() {
            return Err(SourceError::Unavailable(format!("{} returned no JSON object", self.url)));
        }
        T::deserialize(&self.body)
            .map_err(|error| SourceError::Unavailable(format!("{}: {}", self.url, quoted(&error.to_string()))))
    }
}

pub fn https_url(text: &str) -> Option<Url> {
    let url = Url::parse(text).ok()?;
    let is_plain = url.username().is_empty() && url.password().is_none() && url.fragment().is_none();
    (url.scheme() == "https" && is_plain).then_some(url)
}

/// Outside text, made safe for logs and terminals.
pub fn quoted(text: &str) -> String {
    format!("{:?}", text.chars().take(QUOTED_CHARS_MAX).collect::<String>())
}

fn authorities(pem: &str) -> Result<RootCertStore, AnyError> {
    let mut roots = RootCertStore::empty();
    for certificate in CertificateDer::pem_slice_iter(pem.as_bytes()) {
        roots.add(certificate?)?;
    }
    if roots.is_empty() {
        return Err("no certificate in PEM format".into());
    }
    Ok(roots)
}
