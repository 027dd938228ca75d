//! ACME challenges: http-01 on the HTTP port (RFC 8555 section 8.3), tls-alpn-01 in the handshake of HTTPS (RFC 8737).

use super::listener::BoundedStream;
use crate::limits::ACME_TOKEN_BYTES_MAX;
use axum::Router;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::routing::get;
use futures::future::BoxFuture;
use std::io;
use std::sync::Arc;
use tokio::io::AsyncWriteExt;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::server::Acceptor;
use tokio_rustls::server::TlsStream;
use tokio_rustls::{LazyConfigAcceptor, TlsAcceptor};

const ACME_TLS: &[u8] = b"acme-tls/1";

/// Knows the open challenges.
pub trait Challenges: Send + Sync {
    /// The key authorization for a token, which has only the characters of base64url.
    fn http<'a>(&'a self, token: &'a str) -> BoxFuture<'a, Option<Vec<u8>>>;

    /// A configuration with the validation certificate for a name in lower case.
    fn tls_alpn<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Option<ServerConfig>>;
}

/// The server's side of TLS on the HTTPS port.
#[derive(Clone)]
pub struct Handshake {
    /// For clients.
    pub acceptor: TlsAcceptor,
    /// For CAs.
    pub challenges: Arc<dyn Challenges>,
}

impl Handshake {
    /// `None` after a validation, whose connection must carry no data.
    pub(super) async fn accept(self, stream: BoundedStream) -> io::Result<Option<TlsStream<BoundedStream>>> {
        let start = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
        let validated = {
            let hello = start.client_hello();
            let is_validation = hello.alpn().is_some_and(|offered| offered.eq([ACME_TLS]));
            hello.server_name().filter(|_| is_validation).map(str::to_ascii_lowercase)
        };
        if let Some(name) = validated
            && let Some(mut config) = self.challenges.tls_alpn(&name).await
        {
            config.alpn_protocols = vec![ACME_TLS.to_vec()];
            return start.into_stream(Arc::new(config)).await?.shutdown().await.map(|()| None);
        }
        start.into_stream(self.acceptor.config().clone()).await.map(Some)
    }
}

pub fn routes(challenges: Arc<dyn Challenges>) -> Router {
    Router::new().route("/.well-known/acme-challenge/{token}", get(respond)).with_state(challenges)
}

async fn respond(
    State(challenges): State<Arc<dyn Challenges>>,
    Path(token): Path<String>,
) -> Result<Vec<u8>, StatusCode> {
    let is_base64url = token.bytes().all(|octet| octet.is_ascii_alphanumeric() || b"-_".contains(&octet));
    if !is_base64url || token.len() > ACME_TOKEN_BYTES_MAX {
        return Err(StatusCode::NOT_FOUND);
    }
    challenges.http(&token).await.ok_or(StatusCode::NOT_FOUND)
}
