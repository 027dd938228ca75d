//! Connections over TLS, each with the version of HTTP that its handshake chose. `axum::serve` would find that out from the first bytes, in a
//! buffer of twice the size for as long as the connection lives: thousands of pages keep one to hear of changes.

use super::challenges::Handshake;
use super::listener::{BoundedListener, BoundedStream, Incoming, Peer};
use axum::Router;
use axum::extract::ConnectInfo;
use axum::http::Request;
use axum::serve::Listener;
use futures::FutureExt;
use futures::future::BoxFuture;
use hyper::server::conn::{http1, http2};
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo};
use std::pin::{Pin, pin};
use tokio::sync::watch;
use tokio_rustls::server::TlsStream;
use tower_service::Service;

/// Names in ALPN of what is spoken here, the preferred one first.
pub const SPOKEN: [&str; 2] = ["h2", "http/1.1"];

/// Serves until the sender of `stopping` is gone; requests on their way are answered.
pub async fn serve(
    mut listener: BoundedListener<impl Incoming>,
    handshake: Handshake,
    router: Router,
    stopping: watch::Receiver<()>,
) {
    // Each connection holds a receiver.
    let (all, open) = watch::channel(());
    let mut stopped = pin!(stop(stopping.clone()));
    loop {
        let (stream, peer) = tokio::select! {
            accepted = listener.accept() => accepted,
            () = &mut stopped => break,
        };
        let (accept, router, stopping) = (handshake.clone().accept(stream), router.clone(), stopping.clone());
        let (peer, open) = (Peer(peer.ip().to_canonical()), open.clone());
        // A slow handshake holds up no other client.
        tokio::spawn(async move {
            let secure = tokio::select! {
                secure = accept => secure,
                () = stop(stopping.clone()) => return,
            };
            match secure {
                // A task of its own has no place for a handshake any more: thousands are open.
                Ok(Some(secure)) => drop(tokio::spawn(answer(secure, peer, router, (stopping, open)))),
                Ok(None) => {}
                Err(error) => tracing::trace!(%error, peer = %peer.0, "https: the handshake failed"),
            }
        });
    }
    drop((listener, open));
    all.closed().await;
}

async fn stop(mut stopping: watch::Receiver<()>) {
    while stopping.changed().await.is_ok() {}
}

/// Until when a connection goes on, and who waits for its end.
type Hold = (watch::Receiver<()>, watch::Receiver<()>);

/// Answers the requests of one connection.
fn answer(secure: TlsStream<BoundedStream>, peer: Peer, router: Router, hold: Hold) -> BoxFuture<'static, ()> {
    let is_http2 = secure.get_ref().1.alpn_protocol() == Some(b"h2");
    let service = service_fn(move |mut request: Request<hyper::body::Incoming>| {
        request.extensions_mut().insert(ConnectInfo(peer));
        // A router is ready at any time.
        router.clone().call(request)
    });
    let stream = TokioIo::new(secure);
    if is_http2 {
        let mut http = http2::Builder::new(TokioExecutor::new());
        // WebSockets over HTTP/2 (RFC 8441).
        http.enable_connect_protocol();
        finish(Box::pin(http.serve_connection(stream, service)), |connection| connection.graceful_shutdown(), hold)
            .boxed()
    } else {
        let connection = http1::Builder::new().serve_connection(stream, service).with_upgrades();
        finish(Box::pin(connection), |connection| connection.graceful_shutdown(), hold).boxed()
    }
}

/// Drives a connection to its end, and asks it to end when the node stops.
async fn finish<C: Future<Output = hyper::Result<()>>>(
    mut connection: Pin<Box<C>>,
    end: fn(Pin<&mut C>),
    (stopping, open): Hold,
) {
    let ended = tokio::select! {
        ended = &mut connection => ended,
        () = stop(stopping) => {
            end(connection.as_mut());
            connection.await
        }
    };
    if let Err(error) = ended {
        tracing::trace!(%error, "https: a connection broke");
    }
    drop(open);
}
