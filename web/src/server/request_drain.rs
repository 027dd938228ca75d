//! Reads what a handler left of a small request body before the response is sent. HTTP/2 ends the stream of a request that is answered
//! early, and some clients then lose the response (curl: "stream error in the HTTP/2 framing layer").

use crate::limits::{UNREAD_BYTES_MAX, UNREAD_PATIENCE};
use axum::body::{Body, BodyDataStream, Bytes};
use axum::extract::Request;
use axum::http::Method;
use axum::middleware::Next;
use axum::response::Response;
use futures::{Stream, StreamExt};
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};
use tokio::time::timeout;

/// The body of a request, which the handler may drop before its end.
#[derive(Clone)]
struct Shared(Arc<Mutex<BodyDataStream>>);

impl Stream for Shared {
    type Item = Result<Bytes, axum::Error>;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).poll_next_unpin(context)
    }
}

/// A layer around all routes.
pub async fn read_rest(request: Request, next: Next) -> Response {
    // Neither has a body; that of CONNECT lasts as long as its WebSocket.
    if [Method::GET, Method::HEAD, Method::CONNECT].contains(request.method()) {
        return next.run(request).await;
    }
    let (parts, body) = request.into_parts();
    let mut shared = Shared(Arc::new(Mutex::new(body.into_data_stream())));
    let response = next.run(Request::from_parts(parts, Body::from_stream(shared.clone()))).await;
    let rest = async {
        let mut left = UNREAD_BYTES_MAX;
        while let Some(Ok(piece)) = shared.next().await {
            left = left.saturating_sub(piece.len());
            if left == 0 {
                break;
            }
        }
    };
    // A client that is slow gets its response all the same.
    let _ = timeout(UNREAD_PATIENCE, rest).await;
    response
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::Router;
    use axum::http::StatusCode;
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
