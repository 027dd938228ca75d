//! Limits the request bodies that handlers read whole. axum's own refusal does not say what the limit is.

use axum::extract::DefaultBodyLimit;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::{Router, middleware};
use serde_json::{Value, json};

pub trait BodyLimit {
    /// Applies to the routes added so far.
    fn body_limit(self, bytes_max: usize) -> Self;
}

impl<S: Clone + Send + Sync + 'static> BodyLimit for Router<S> {
    fn body_limit(self, bytes_max: usize) -> Self {
        let explain = move |response: Response| async move {
            if response.status() != StatusCode::PAYLOAD_TOO_LARGE {
                return response;
            }
            let detail = format!("the body can have at most {bytes_max} bytes");
            too_large(&json!({ "type": "about:blank", "status": 413, "detail": detail }))
        };
        self.layer(DefaultBodyLimit::max(bytes_max)).route_layer(middleware::map_response(explain))
    }
}

/// A response with these problem details (RFC 7807).
pub fn too_large(problem: &Value) -> Response {
    let media_type = [(header::CONTENT_TYPE, "application/problem+json")];
    (StatusCode::PAYLOAD_TOO_LARGE, media_type, problem.to_string()).into_response()
}
