//! The router of the HTTPS port: joins the endpoints and adds the headers and limits that hold for all of them.

use crate::api::{self, ApiServices};
use crate::auth::{account, login, password_link, sign_on};
use crate::limits::REQUEST_BYTES_MAX;
use crate::server::request_drain::read_rest;
use crate::site::{discovery, junk_link, page};
use crate::{dav, jmap, message};
use axum::extract::DefaultBodyLimit;
use axum::http::{HeaderValue, header};
use axum::response::Response;
use axum::routing::get;
use axum::{Router, middleware};
use mail_api::dav::DavService;
use mail_api::mail::{Discovery, MailService, RemoteContent};
use mail_api::password_link::PasswordLinks;
use mail_api::sign_on::SignOnService;
use std::sync::Arc;

/// What answers the requests of the HTTPS port.
#[derive(Clone)]
pub struct MailServices {
    /// Logins and JMAP.
    pub mail: Arc<dyn MailService>,
    /// CalDAV and CardDAV.
    pub dav: Arc<dyn DavService>,
    /// Settings for mail programs, and the MTA-STS policy.
    pub discovery: Arc<dyn Discovery>,
    /// Remote images and unsubscribing.
    pub remote: Arc<dyn RemoteContent>,
    /// Links that set a password.
    pub links: Arc<dyn PasswordLinks>,
    /// Single sign-on.
    pub sign_on: Arc<dyn SignOnService>,
    /// Administration.
    pub api: ApiServices,
}

/// The routes of the port.
pub fn router(services: MailServices) -> Router {
    let MailServices { mail, dav, discovery, remote, links, sign_on, api } = services;
    Router::new()
        .route("/healthz", get(|| async { "ok\n" }))
        .merge(jmap::routes(mail.clone()))
        .merge(dav::routes(dav))
        .merge(login::routes())
        .merge(sign_on::routes(sign_on))
        .merge(account::routes())
        .merge(account::openings(api.gate.clone()))
        .merge(api::routes(api.clone()))
        .merge(password_link::routes(links))
        .merge(message::routes(remote))
        .merge(discovery::routes(discovery))
        .merge(junk_link::routes())
        .merge(page::routes())
        .layer(middleware::from_fn_with_state(api.gate, api::restrict))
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

#[cfg(test)]
pub mod tests {
    use super::*;
    use crate::handler::Mail;
    use crate::server::listener::Peer;
    use axum::body::Body;
    use axum::extract::ConnectInfo;
    use axum::http::{HeaderMap, Request};
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use mail_api::AdminService;
    use mail_api::admin::{Caller, command};
    use mail_api::fake::{BLOB, FakeNode, PASSWORD};
    use std::net::IpAddr;
    use tower_service::Service;

    /// One with an account.
    pub async fn node() -> Mail {
        let node = FakeNode::default();
        node.handle(Caller::local("root"), command::DomainAdd { name: "example.org".into() }.into()).await.unwrap();
        let add = command::AccountAdd { address: "ann@example.org".into(), password: None, admin: false };
        node.handle(Caller::local("root"), add.into()).await.unwrap();
        Arc::new(node)
    }

    /// These accounts, on a fake node.
    pub fn services(mail: Mail) -> MailServices {
        let fake = Arc::new(FakeNode::default());
        let api = ApiServices { admin: fake.clone(), gate: fake.clone() };
        let (dav, discovery) = (fake.clone(), fake.clone());
        MailServices { mail, dav, discovery, remote: fake.clone(), links: fake.clone(), sign_on: fake, api }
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
        let response = router(services(mail)).call(request).await.unwrap();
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
        let (status, _, body) = ask(PASSWORD, send("text/plain")).await;
        assert!(status == 415 && body.contains("error:notJSON"), "{status} {body}");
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
