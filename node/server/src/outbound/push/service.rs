//! Sends a push message by HTTPS and says what became of it.

use super::encryption::encrypt;
use super::key::PushKey;
use super::recent::Recent;
use crate::http_client::{self, Destinations, NoAddress, Response};
use crate::limits::{PUSH_FAILURE_LOG_SECONDS, PUSH_TIMEOUT, PUSH_TTL_SECONDS, PUSHES_AT_ONCE_MAX};
use crate::outbound::queue::hosts::Hosts;
use crate::outbound::queue::route::NextHost;
use bytes::Bytes;
use cluster::Clock;
use futures::FutureExt;
use futures::future::BoxFuture;
use http_body_util::Full;
use hyper::Request;
use hyper::header::{AUTHORIZATION, CONTENT_ENCODING, CONTENT_TYPE, HOST};
use mail_access::jmap::push::{PushMessage, PushService, Pushed, Urgency};
use protocols_jmap::push_subscription::{Keys, PushUrl};
use std::fmt::Display;
use std::io;
use std::sync::Arc;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// See the module.
pub struct HttpPush {
    destinations: Destinations,
    key: PushKey,
    /// Who operates this server (RFC 8292 section 2.1).
    contact: String,
    clock: Arc<dyn Clock>,
    tls: TlsConnector,
    hosts: Hosts,
    requests: Semaphore,
    logged_failures: Recent<()>,
}

impl HttpPush {
    /// Signs with `key`; `hostname` is that of this node. Reads the certificates that the system trusts.
    ///
    /// # Errors
    /// When TLS cannot be configured.
    pub fn new(
        destinations: Destinations,
        key: PushKey,
        hostname: &str,
        clock: Arc<dyn Clock>,
    ) -> Result<HttpPush, rustls::Error> {
        Ok(HttpPush {
            destinations,
            key,
            contact: format!("https://{hostname}"),
            clock,
            tls: http_client::tls()?,
            hosts: Hosts::default(),
            requests: Semaphore::new(PUSHES_AT_ONCE_MAX),
            logged_failures: Recent::new(PUSH_FAILURE_LOG_SECONDS),
        })
    }

    async fn push(&self, url: &PushUrl, keys: Option<&Keys>, message: &PushMessage) -> Pushed {
        let origin = url.origin();
        let Ok(request) = self.request(url, keys, message) else {
            tracing::info!(origin, "cannot encrypt a push message with the subscription's keys");
            return Pushed::Gone;
        };
        // Only the number of requests to a host is shared. Each subscription backs off by itself, so that no failure
        // delays the messages of others.
        let host = NextHost { name: url.host.clone(), port: url.port, is_signed: false };
        let Ok(_place) = self.hosts.enter(&host).await else {
            self.log_failure(&origin, &"too many pending requests");
            return Pushed::Later(None);
        };
        // It is never closed.
        let _request = self.requests.acquire().await;
        let sending = async {
            match self.send_to(url, request.clone()).await {
                // Balancers drop a connection now and then, and a message that arrives twice does no harm.
                Err(Failure::Io(error)) if error.kind() != io::ErrorKind::TimedOut => {
                    tracing::debug!(origin, %error, "push request failed, retrying once");
                    self.send_to(url, request).await
                }
                sent => sent,
            }
        };
        match timeout(PUSH_TIMEOUT, sending).await.unwrap_or(Err(Failure::Io(io::ErrorKind::TimedOut.into()))) {
            Ok(response) => {
                tracing::debug!(origin, status = response.status, "a push message was sent");
                let pushed = outcome(response);
                if matches!(pushed, Pushed::Later(_)) {
                    self.log_failure(&origin, &format!("HTTP status {}", response.status));
                }
                pushed
            }
            Err(Failure::Address(NoAddress::Forbidden)) => {
                tracing::info!(origin, "{}", NoAddress::Forbidden);
                Pushed::Gone
            }
            Err(error) => {
                self.log_failure(&origin, &error);
                Pushed::Later(None)
            }
        }
    }

    fn log_failure(&self, origin: &str, error: &dyn Display) {
        let now_seconds = self.clock.now() / 1000;
        if self.logged_failures.get(origin, now_seconds).is_none() {
            self.logged_failures.insert(origin, now_seconds, ());
            tracing::warn!(origin, %error, "push service failed, will retry");
        }
    }

    async fn send_to(&self, url: &PushUrl, request: Request<Full<Bytes>>) -> Result<Response, Failure> {
        let addresses = self.destinations.addresses(&url.host).await?;
        let stream =
            http_client::connect(&addresses, url.port, |address| self.destinations.is_allowed(address)).await?;
        Ok(http_client::send(&self.tls, &url.host, stream, request).await?)
    }

    fn request(
        &self,
        url: &PushUrl,
        keys: Option<&Keys>,
        message: &PushMessage,
    ) -> Result<Request<Full<Bytes>>, Box<dyn std::error::Error>> {
        let text = message.text.as_bytes();
        let urgency = if message.urgency == Urgency::Low { "low" } else { "normal" };
        let mut request = Request::post(url.target.as_str())
            .header(HOST, url.authority())
            // RFC 8620 section 7.2.
            .header(CONTENT_TYPE, "application/json")
            .header("TTL", PUSH_TTL_SECONDS)
            .header("Urgency", urgency);
        if let Some(topic) = &message.topic {
            request = request.header("Topic", topic);
        }
        if let Some(field) = self.key.authorization(&url.origin(), &self.contact, self.clock.now() / 1000) {
            request = request.header(AUTHORIZATION, field);
        }
        let Some(keys) = keys else { return Ok(request.body(Full::new(Bytes::copy_from_slice(text)))?) };
        let body = encrypt(keys, text).map_err(|_| "invalid subscription keys")?;
        Ok(request.header(CONTENT_ENCODING, "aes128gcm").body(Full::new(body.into()))?)
    }
}

impl PushService for HttpPush {
    fn send<'a>(&'a self, url: &'a str, keys: Option<&'a Keys>, message: &'a PushMessage) -> BoxFuture<'a, Pushed> {
        async move {
            match PushUrl::parse(url) {
                Some(url) => self.push(&url, keys, message).await,
                None => Pushed::Gone,
            }
        }
        .boxed()
    }
}

#[derive(Debug, thiserror::Error)]
enum Failure {
    #[error(transparent)]
    Address(#[from] NoAddress),
    #[error(transparent)]
    Io(#[from] io::Error),
}

fn outcome(Response { status, retry_after }: Response) -> Pushed {
    match status {
        200..=299 => Pushed::Accepted,
        // RFC 8030 section 7.3 and RFC 9110 section 15.5.11.
        404 | 410 => Pushed::Gone,
        // A redirect would lead to an address that was not checked; others may be over later.
        _ => Pushed::Later(retry_after),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn responses_say_whether_to_go_on() {
        let of = |status| outcome(Response { status, retry_after: None });
        assert_eq!([200, 201, 204].map(of), [Pushed::Accepted; 3]);
        assert_eq!([404, 410].map(of), [Pushed::Gone; 2]);
        assert_eq!([301, 307, 400, 403, 429, 500, 503].map(of), [Pushed::Later(None); 7]);
        let wait = Some(Duration::from_secs(7));
        assert_eq!(outcome(Response { status: 429, retry_after: wait }), Pushed::Later(wait));
    }
}
