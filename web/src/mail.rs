//! Mail over HTTPS: JMAP (RFC 8620) for programs and pages.

use crate::account;
use crate::compress;
use crate::contacts;
use crate::download::download;
use crate::events::events;
use crate::export;
use crate::image;
use crate::limits::REQUEST_BYTES_MAX;
use crate::login::{self, User};
use crate::message;
use crate::page;
use crate::unread::read_rest;
use crate::websocket::websocket;
use axum::body::{Body, Bytes};
use axum::extract::{DefaultBodyLimit, Path, Query, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{any, get, post};
use axum::{Router, middleware};
use futures::StreamExt;
use mail_api::mail::{Answer, Content, MailService};
use serde::Deserialize;
use std::io;
use std::sync::Arc;

/// Who answers.
pub type Mail = Arc<dyn MailService>;

/// The routes of the port.
pub fn router(mail: Mail) -> Router {
    Router::new()
        .route("/healthz", get(|| async { "ok\n" }))
        // RFC 8620 section 2.2: where clients look first.
        .route("/.well-known/jmap", get(session))
        .route("/.well-known/mta-sts.txt", get(sts_policy))
        .route("/.well-known/autoconfig/mail/config-v1.1.xml", get(autoconfig))
        .route("/mail/config-v1.1.xml", get(autoconfig))
        .route("/jmap/session", get(session))
        .route("/jmap/api", post(request))
        .route("/jmap/upload/{account}", post(upload))
        .route("/import/{account}", post(import))
        .route("/jmap/events", get(events))
        // CONNECT opens one over HTTP/2 (RFC 8441 section 4).
        .route("/jmap/ws", any(websocket))
        .route("/jmap/download/{account}/{blob}/{name}", get(download))
        .merge(login::routes())
        .merge(account::routes())
        .merge(contacts::routes())
        .merge(export::routes())
        .merge(message::routes())
        .merge(image::routes())
        .merge(page::routes())
        .layer(DefaultBodyLimit::max(REQUEST_BYTES_MAX))
        .layer(middleware::map_response(harden))
        .layer(middleware::from_fn(read_rest))
        .with_state(mail)
}

/// What a browser must not do with any response.
async fn harden(mut response: Response) -> Response {
    let headers = response.headers_mut();
    let fixed = [
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (
            header::CONTENT_SECURITY_POLICY,
            "default-src 'none'; sandbox; form-action 'none'; base-uri 'none'; frame-ancestors 'none'",
        ),
        (header::REFERRER_POLICY, "no-referrer"),
        (header::STRICT_TRANSPORT_SECURITY, "max-age=31536000"),
    ];
    for (name, value) in fixed {
        headers.entry(name).or_insert(HeaderValue::from_static(value));
    }
    response
}

pub fn respond(answer: Answer) -> Response {
    let status = StatusCode::from_u16(answer.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let headers =
        [(header::CONTENT_TYPE, answer.media_type), (header::CACHE_CONTROL, "no-cache, no-store, must-revalidate")];
    // RFC 9110 section 15.5.2. With `Basic` a browser would ask for a password in a window of its own.
    let challenge =
        (status == StatusCode::UNAUTHORIZED).then_some([(header::WWW_AUTHENTICATE, "Bearer realm=\"mail\"")]);
    (status, headers, challenge, answer.body).into_response()
}

/// The address under which the client reached this server; it goes back to this client only.
pub fn server(parts: &Parts) -> Option<String> {
    let authority = parts.uri.authority().map(|authority| authority.as_str());
    let host = authority.or_else(|| parts.headers.get(header::HOST)?.to_str().ok())?;
    let is_plain = |octet: u8| octet.is_ascii_alphanumeric() || b".-:[]".contains(&octet);
    host.bytes().all(is_plain).then(|| format!("https://{host}"))
}

async fn session(User(account): User, parts: Parts) -> Response {
    match server(&parts) {
        Some(server) => respond(account.session(&server)),
        None => (StatusCode::BAD_REQUEST, "missing Host header\n").into_response(),
    }
}

/// RFC 8461 section 3.3: mail hosts ask for it without a login.
async fn sts_policy(State(mail): State<Mail>, parts: Parts) -> Response {
    let server = server(&parts).unwrap_or_default();
    let host = server.trim_start_matches("https://").split(':').next().unwrap_or_default();
    mail.sts_policy(host).map_or_else(|| StatusCode::NOT_FOUND.into_response(), IntoResponse::into_response)
}

/// Mail programs ask for it before they have a password.
async fn autoconfig(State(mail): State<Mail>) -> Response {
    ([(header::CONTENT_TYPE, "text/xml; charset=utf-8")], mail.autoconfig()).into_response()
}

async fn request(User(account): User, headers: HeaderMap, body: Bytes) -> Response {
    // Another type could be sent by a page of somebody else without being asked (RFC 8620 section 8.1 wants this one).
    let media_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    if !media_type.split(';').next().unwrap_or_default().trim().eq_ignore_ascii_case("application/json") {
        return (StatusCode::UNSUPPORTED_MEDIA_TYPE, "Content-Type must be application/json\n").into_response();
    }
    compress::respond(&headers, account.request(body.into()).await).await
}

/// RFC 8620 section 6.1. The type is what the client says, and never found out from the content.
async fn upload(User(account): User, Path(owner): Path<String>, headers: HeaderMap, body: Body) -> Response {
    let media_type = headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok());
    let media_type = media_type.unwrap_or("application/octet-stream").to_owned();
    respond(account.upload(owner, media_type, content(body)).await)
}

fn content(body: Body) -> Content {
    body.into_data_stream().map(|piece| piece.map(Into::into).map_err(io::Error::other)).boxed()
}

#[derive(Deserialize)]
struct Import {
    /// An EmailImport (RFC 8621 section 4.8) as JSON, without `blobId`.
    email: String,
}

/// One message, without an upload before: an account has a bounded number of uploads a day.
async fn import(
    User(account): User,
    Path(owner): Path<String>,
    Query(Import { email }): Query<Import>,
    headers: HeaderMap,
    body: Body,
) -> Response {
    // A form of another site cannot send this type.
    if headers.get(header::CONTENT_TYPE).is_none_or(|value| value != "message/rfc822") {
        return (StatusCode::UNSUPPORTED_MEDIA_TYPE, "Content-Type must be message/rfc822\n").into_response();
    }
    respond(account.import(owner, email, content(body)).await)
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use crate::listener::Peer;
    use axum::extract::ConnectInfo;
    use axum::http::Request;
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use mail_api::AdminService;
    use mail_api::admin::AdminCommand;
    use mail_api::fake::{BLOB, FakeNode, PASSWORD};
    use std::net::IpAddr;
    use tower_service::Service;

    /// One with an account.
    pub async fn node() -> Mail {
        let node = FakeNode::default();
        node.handle(AdminCommand::DomainAdd { name: "example.org".into() }).await.unwrap();
        let add = AdminCommand::AccountAdd { address: "ann@example.org".into(), password: None, admin: false };
        node.handle(add).await.unwrap();
        Arc::new(node)
    }

    async fn ask(
        password: &str,
        change: impl FnOnce(axum::http::request::Builder) -> Request<Body>,
    ) -> (u16, HeaderMap, String) {
        ask_as(node().await, Some(password), change(Request::builder())).await
    }

    /// Status, headers and body of the response, for somebody with this password or with what is in the request.
    pub async fn ask_as(mail: Mail, password: Option<&str>, mut request: Request<Body>) -> (u16, HeaderMap, String) {
        request.headers_mut().insert("host", HeaderValue::from_static("mail.example.org:443"));
        if let Some(password) = password {
            let credentials = STANDARD.encode(format!("ann@example.org:{password}"));
            request.headers_mut().insert("authorization", format!("Basic {credentials}").parse().unwrap());
        }
        request.extensions_mut().insert(ConnectInfo(Peer(IpAddr::from([192, 0, 2, 1]))));
        let response = router(mail).call(request).await.unwrap();
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let body = axum::body::to_bytes(response.into_body(), 1 << 20).await.unwrap();
        (status, headers, String::from_utf8_lossy(&body).into_owned())
    }

    fn get(uri: &str) -> impl FnOnce(axum::http::request::Builder) -> Request<Body> {
        let uri = uri.to_owned();
        move |request| request.uri(uri).body(Body::empty()).unwrap()
    }

    #[tokio::test]
    async fn who_logs_in_learns_where_to_go_on() {
        let (status, _, body) = ask(PASSWORD, get("/.well-known/jmap")).await;
        assert_eq!((status, body.as_str()), (200, "ann@example.org https://mail.example.org:443"));
        let (status, headers, _) = ask("wrong", get("/jmap/session")).await;
        assert_eq!((status, headers.contains_key("www-authenticate")), (401, true));
    }

    #[tokio::test]
    async fn other_mail_hosts_find_the_policy_of_a_domain() {
        let (status, headers, body) =
            ask_as(node().await, None, get("/.well-known/mta-sts.txt")(Request::builder())).await;
        assert_eq!((status, body.as_str()), (200, "version: STSv1\r\n"));
        assert_eq!(headers["content-type"], "text/plain; charset=utf-8");
    }

    #[tokio::test]
    async fn mail_programs_find_their_settings_without_a_login() {
        for path in ["/mail/config-v1.1.xml?emailaddress=a@example.org", "/.well-known/autoconfig/mail/config-v1.1.xml"]
        {
            let (status, headers, body) = ask_as(node().await, None, get(path)(Request::builder())).await;
            assert_eq!((status, body.as_str()), (200, "<clientConfig/>"));
            assert_eq!(headers["content-type"], "text/xml; charset=utf-8");
        }
    }

    #[tokio::test]
    async fn requests_are_json() {
        let send = |media_type: &'static str| {
            move |request: axum::http::request::Builder| {
                request
                    .method("POST")
                    .uri("/jmap/api")
                    .header("content-type", media_type)
                    .body(Body::from("{}"))
                    .unwrap()
            }
        };
        let (status, headers, body) = ask(PASSWORD, send("application/json; charset=utf-8")).await;
        assert_eq!((status, body.as_str()), (200, "{}"));
        assert_eq!(headers["x-content-type-options"], "nosniff");
        assert_eq!(ask(PASSWORD, send("text/plain")).await.0, 415);
    }

    #[tokio::test]
    async fn uploads_are_passed_on_with_their_type() {
        let upload = |request: axum::http::request::Builder| {
            let request = request.method("POST").uri("/jmap/upload/A1").header("content-type", "image/png");
            request.body(Body::from("12345")).unwrap()
        };
        let (status, _, body) = ask(PASSWORD, upload).await;
        assert_eq!((status, body.as_str()), (201, "5 image/png"));
    }

    #[tokio::test]
    async fn a_message_is_imported_with_its_properties() {
        let import = |media_type: &'static str| {
            move |request: axum::http::request::Builder| {
                let request = request.method("POST").uri("/import/A1?email=%7B%7D").header("content-type", media_type);
                request.body(Body::from("12345")).unwrap()
            }
        };
        let (status, _, body) = ask(PASSWORD, import("message/rfc822")).await;
        assert_eq!((status, body.as_str()), (201, "5 {}"));
        assert_eq!(ask(PASSWORD, import("text/plain")).await.0, 415);
    }

    #[tokio::test]
    async fn events_tell_of_the_types_that_are_wanted() {
        let uri = "/jmap/events?types=Email,Thread&closeafter=state&ping=0";
        let request = |request: axum::http::request::Builder| {
            request.uri(uri).header("last-event-id", "7").body(Body::empty()).unwrap()
        };
        let (status, headers, body) = ask(PASSWORD, request).await;
        assert_eq!((status, &headers["content-type"]), (200, &"text/event-stream; charset=utf-8".parse().unwrap()));
        let data = r#"{"@type":"StateChange","changed":{"ann@example.org":{"Email":"7"}}}"#;
        assert_eq!(body, format!("id: 7+\nevent: state\ndata: {data}\n\n"));
    }

    #[tokio::test]
    async fn a_blob_has_the_type_that_was_asked_for() {
        let (status, headers, body) = ask(PASSWORD, get("/jmap/download/A1/B1/caf%C3%A9.txt?type=text/plain")).await;
        assert_eq!((status, body.as_bytes()), (200, BLOB.1));
        assert_eq!(
            (&headers["content-type"], &headers["content-disposition"]),
            (&"text/plain".parse().unwrap(), &"attachment; filename*=UTF-8''caf%C3%A9.txt".parse().unwrap())
        );
        assert_eq!(ask(PASSWORD, get("/jmap/download/A1/B9/x")).await.0, 404);
    }

    #[tokio::test]
    async fn a_range_of_a_blob_can_be_had() {
        let get = |range: &'static str| {
            move |request: axum::http::request::Builder| {
                request.uri("/jmap/download/A1/B1/x").header("range", range).body(Body::empty()).unwrap()
            }
        };
        let (status, headers, body) = ask(PASSWORD, get("bytes=2-4")).await;
        assert_eq!((status, body.as_bytes()), (206, &BLOB.1[2..5]));
        assert!(headers["content-range"] == "bytes 2-4/7" && headers["content-length"] == "3");
        let (status, headers, _) = ask(PASSWORD, get("bytes=7-")).await;
        assert!(status == 416 && headers["content-range"] == "bytes */7");
        let (status, headers, body) = ask(PASSWORD, get("bytes=0-1,3-4")).await;
        assert!((status, body.len()) == (200, 7) && headers["accept-ranges"] == "bytes");
    }
}
