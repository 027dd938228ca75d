//! The routes of DAV on the fake node.

use crate::router::router;
use crate::router::tests::{ask_as, node, services};
use crate::server::listener::Peer;
use axum::body::{Body, to_bytes};
use axum::extract::ConnectInfo;
use axum::http::Request;
use axum::http::request::Builder;
use axum::response::Response;
use flate2::read::GzDecoder;
use mail_api::fake::PASSWORD;
use std::io::Read;
use std::net::IpAddr;
use tower_service::Service;

const TOKEN: &str = "token-of-ann@example.org";

fn request(method: &str, uri: &str) -> Builder {
    Request::builder().method(method).uri(uri)
}

async fn status(password: Option<&str>, request: Builder) -> u16 {
    ask_as(node().await, password, request.body(Body::empty()).unwrap()).await.0
}

async fn report(uri: &str, encoding: &str, body: Vec<u8>) -> Response {
    let request = request("REPORT", uri).header("authorization", format!("Bearer {TOKEN}"));
    let request =
        request.header("accept-encoding", encoding).extension(ConnectInfo(Peer(IpAddr::from([192, 0, 2, 1]))));
    router(services(node().await)).call(request.body(Body::from(body)).unwrap()).await.unwrap()
}

#[tokio::test]
async fn well_known_addresses_redirect_every_method() {
    for uri in ["/.well-known/caldav", "/.well-known/carddav", "/.well-known/caldav/"] {
        for method in ["GET", "PROPFIND", "OPTIONS"] {
            let (status, headers, _) =
                ask_as(node().await, None, request(method, uri).body(Body::empty()).unwrap()).await;
            assert_eq!((status, headers["location"].to_str().unwrap()), (307, "/dav/"), "{method} {uri}");
        }
    }
}

#[tokio::test]
async fn the_site_root_is_the_page_and_the_root_of_dav() {
    for (method, expected) in [("PROPFIND", 207), ("OPTIONS", 207), ("PUT", 405), ("POST", 405)] {
        assert_eq!(status(Some(PASSWORD), request(method, "/")).await, expected, "{method}");
    }
    assert_eq!(status(None, request("GET", "/")).await, if crate::HAS_PAGE { 200 } else { 501 });
}

#[tokio::test]
async fn a_request_arrives_undecoded_and_without_its_credentials() {
    for path in ["/dav", "/dav/", "/dav/calendars/ann%40example.org/a%2Fb/%FF"] {
        let sent = request("MKCALENDAR", &format!("{path}?x")).header("cookie", "a=b").body(Body::from("<a/>"));
        let (status, headers, body) = ask_as(node().await, Some(PASSWORD), sent.unwrap()).await;
        assert_eq!((status, body), (207, format!("MKCALENDAR {path} host <a/>")));
        assert!(headers["dav"] == "1" && headers["cache-control"] == "private, no-cache");
    }
}

#[tokio::test]
async fn the_cookie_of_the_page_opens_nothing() {
    let propfind = || request("PROPFIND", "/dav/");
    assert_eq!(status(None, propfind().header("cookie", format!("__Host-session={TOKEN}"))).await, 401);
    assert_eq!(status(None, propfind().header("authorization", format!("Bearer {TOKEN}"))).await, 207);
}

#[tokio::test]
async fn a_form_cannot_post() {
    let post = || request("POST", "/dav/x");
    assert_eq!(status(Some(PASSWORD), post()).await, 415);
    for (media_type, expected) in [("text/plain", 415), ("Text/Calendar; charset=utf-8", 207)] {
        assert_eq!(status(Some(PASSWORD), post().header("content-type", media_type)).await, expected);
    }
}

#[tokio::test]
async fn long_responses_are_compressed_as_one_member() {
    for (uri, end) in [("/dav/whole", "aaa"), ("/dav/long", "a more more")] {
        let response = report(uri, "gzip", vec![b'a'; 100_000]).await;
        assert_eq!(response.headers()["content-encoding"], "gzip");
        let (body, mut plain) = (to_bytes(response.into_body(), 2_000).await.unwrap(), String::new());
        GzDecoder::new(&*body).read_to_string(&mut plain).unwrap();
        assert!(plain.len() > 100_000 && plain.ends_with(end), "{uri}");
    }
    assert!(!report("/dav/long", "identity", Vec::new()).await.headers().contains_key("content-encoding"));
}

#[tokio::test]
async fn an_error_within_a_stream_does_not_end_it_cleanly() {
    for encoding in ["gzip", "identity"] {
        let response = report("/dav/broken", encoding, Vec::new()).await;
        assert!(to_bytes(response.into_body(), 1 << 20).await.is_err(), "{encoding}");
    }
}
