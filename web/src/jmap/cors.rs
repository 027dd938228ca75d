//! CORS for the JMAP endpoints. Pages of the origins in the setting `cors-origin` may use them with credentials that
//! they send themselves. Cookies are ignored, and `Access-Control-Allow-Credentials` is never sent.

use crate::auth::login::{ListedOrigin, is_own_page};
use crate::handler::Mail;
use crate::limits::PREFLIGHT_CACHE_SECONDS;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

const EXPOSED: &str = "Accept-Ranges, Content-Disposition, Content-Range, Retry-After, WWW-Authenticate";
/// A page cannot set headers on a WebSocket. It offers this subprotocol, followed by the header's value in base64url.
const AUTHORIZATION_PROTOCOL: &str = "authorization.";

/// A layer around the endpoints.
pub async fn allow_listed(State(mail): State<Mail>, request: Request, next: Next) -> Response {
    let (mut parts, body) = request.into_parts();
    let origin = parts.headers.get(header::ORIGIN).filter(|_| !is_own_page(&parts));
    let listed = origin.filter(|origin| origin.to_str().is_ok_and(|origin| mail.allows_origin(origin))).cloned();
    let is_preflight =
        parts.method == Method::OPTIONS && parts.headers.contains_key(header::ACCESS_CONTROL_REQUEST_METHOD);
    if listed.is_some() {
        keep_explicit_credentials(&mut parts.headers);
        parts.extensions.insert(ListedOrigin);
    }
    let mut response = match (is_preflight, &listed) {
        (true, Some(_)) => preflight(&parts.headers),
        (true, None) => (StatusCode::FORBIDDEN, "this origin is not in the setting cors-origin\n").into_response(),
        (false, _) => next.run(Request::from_parts(parts, body)).await,
    };
    let headers = response.headers_mut();
    // Also without an origin, because browsers cache downloads.
    headers.append(header::VARY, HeaderValue::from_static("Origin"));
    if let Some(origin) = listed {
        headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin);
        headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(EXPOSED));
    }
    response
}

/// Allows whichever headers the page asks for: `*` would not cover `Authorization`.
fn preflight(request: &HeaderMap) -> Response {
    let fixed = [
        (header::ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static("GET, POST")),
        (header::ACCESS_CONTROL_MAX_AGE, HeaderValue::from(PREFLIGHT_CACHE_SECONDS)),
    ];
    let asked = request.get(header::ACCESS_CONTROL_REQUEST_HEADERS).cloned();
    (StatusCode::NO_CONTENT, fixed, asked.map(|names| [(header::ACCESS_CONTROL_ALLOW_HEADERS, names)]), ())
        .into_response()
}

/// Removes what the browser adds by itself. On a WebSocket, which has no preflight, that includes a cached password.
fn keep_explicit_credentials(headers: &mut HeaderMap) {
    headers.remove(header::COOKIE);
    if headers.contains_key(header::SEC_WEBSOCKET_VERSION) {
        match offered_authorization(headers) {
            Some(value) => headers.insert(header::AUTHORIZATION, value),
            None => headers.remove(header::AUTHORIZATION),
        };
    }
}

fn offered_authorization(headers: &HeaderMap) -> Option<HeaderValue> {
    let offered = headers.get(header::SEC_WEBSOCKET_PROTOCOL)?.to_str().ok()?;
    let encoded = offered.split(',').find_map(|name| name.trim().strip_prefix(AUTHORIZATION_PROTOCOL))?;
    HeaderValue::from_bytes(&URL_SAFE_NO_PAD.decode(encoded).ok()?).ok()
}

#[cfg(test)]
mod tests {
    use crate::router::tests::{ask_as, node};
    use axum::body::Body;
    use axum::http::Request;

    #[tokio::test]
    async fn a_preflight_succeeds_only_for_jmap_and_the_exact_origin() {
        for (origin, path, is_allowed) in [
            ("https://client.example", "/.well-known/jmap", true),
            ("https://client.example", "/jmap/upload/A1", true),
            ("https://client.example", "/login", false),
            ("https://client.example", "/contacts.vcf", false),
            ("https://client.example:444", "/jmap/api", false),
            ("null", "/jmap/api", false),
        ] {
            let request =
                Request::options(path).header("origin", origin).header("access-control-request-method", "POST");
            let (status, headers, _) = ask_as(node().await, None, request.body(Body::empty()).unwrap()).await;
            let has_origin = headers.contains_key("access-control-allow-origin");
            assert_eq!((status == 204, has_origin), (is_allowed, is_allowed), "{origin} {path}");
            assert!(!headers.contains_key("access-control-allow-credentials"));
        }
    }
}
