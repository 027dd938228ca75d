//! Discards what a handler left of a request body. Dropping it would reset the HTTP/2 stream or the HTTP/1 connection,
//! and clients then lose the response (curl: "stream error in the HTTP/2 framing layer").

use crate::limits::{DRAIN_AFTER_RESPONSE, DRAIN_BEFORE_RESPONSE, DRAINED_BYTES_MAX};
use axum::body::{Body, BodyDataStream, Bytes};
use axum::extract::Request;
use axum::http::{Method, StatusCode, Version, header};
use axum::middleware::Next;
use axum::response::Response;
use futures::{Stream, StreamExt};
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::time::timeout;

/// The body of a request, which the handler may drop before its end.
#[derive(Clone)]
struct Shared(Arc<Mutex<State>>);

struct State {
    pieces: BodyDataStream,
    /// The client sends nothing before `100 Continue`, which the first read triggers (RFC 9110 section 10.1.1).
    awaits_continue: bool,
}

impl Shared {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Stream for Shared {
    type Item = Result<Bytes, axum::Error>;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let mut state = self.state();
        state.awaits_continue = false;
        state.pieces.poll_next_unpin(context)
    }
}

/// A layer around all routes.
pub async fn read_rest(request: Request, next: Next) -> Response {
    // Neither has a body; that of CONNECT lasts as long as its WebSocket.
    if [Method::GET, Method::HEAD, Method::CONNECT].contains(request.method()) {
        return next.run(request).await;
    }
    let (parts, body) = request.into_parts();
    let awaits_continue = parts.version == Version::HTTP_11 && parts.headers.contains_key(header::EXPECT);
    let body = Shared(Arc::new(Mutex::new(State { pieces: body.into_data_stream(), awaits_continue })));
    let response = next.run(Request::from_parts(parts, Body::from_stream(body.clone()))).await;
    let is_sending = !body.state().awaits_continue;
    if is_sending && timeout(DRAIN_BEFORE_RESPONSE, discard(body.clone(), DRAIN_AFTER_RESPONSE)).await.is_err() {
        // A stalled request must not keep the connection of a revoked credential open (I18).
        let is_unauthorized = response.status() == StatusCode::UNAUTHORIZED;
        let pause_max = if is_unauthorized { DRAIN_BEFORE_RESPONSE } else { DRAIN_AFTER_RESPONSE };
        tokio::spawn(timeout(DRAIN_AFTER_RESPONSE, discard(body, pause_max)));
    }
    response
}

async fn discard(mut body: Shared, pause_max: Duration) {
    let mut bytes = 0;
    while let Ok(Some(Ok(piece))) = timeout(pause_max, body.next()).await {
        bytes += piece.len();
        if bytes > DRAINED_BYTES_MAX {
            break;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::Router;
    use axum::middleware::from_fn;
    use axum::routing::post;
    use futures::stream;
    use std::sync::atomic::{AtomicBool, Ordering};
    use tower_service::Service;

    #[tokio::test]
    async fn a_request_that_is_refused_at_once_is_read_to_its_end() {
        let mut router =
            Router::new().route("/", post(|| async { StatusCode::UNAUTHORIZED })).layer(from_fn(read_rest));
        let is_read = Arc::new(AtomicBool::new(false));
        let seen = is_read.clone();
        let end = stream::once(async move {
            seen.store(true, Ordering::Relaxed);
            Ok::<_, axum::Error>(Bytes::new())
        });
        let pieces = stream::iter([Ok(Bytes::from_static(b"{}"))]).chain(end);
        let response = router.call(Request::post("/").body(Body::from_stream(pieces)).unwrap()).await.unwrap();
        assert_eq!(response.status(), StatusCode::UNAUTHORIZED);
        assert!(is_read.load(Ordering::Relaxed));
    }
}
