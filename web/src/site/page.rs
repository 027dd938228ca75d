//! The webmail page: files that `build.rs` has put into the binary. Any node may be asked for any of them; during an upgrade a node
//! may not have the one that another node's page names, and the page loads itself anew then.

use super::brand;
use super::page_file::{Encoded, File};
use crate::handler::{Mail, host};
use axum::Router;
use axum::extract::{Path, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::routing::get;
use mail_api::admin::Brand;
use std::sync::Once;

/// `MISSING`, why there is no page, and `FILES`.
mod built {
    use super::super::page_file;

    include!(concat!(env!("OUT_DIR"), "/page.rs"));
}

/// Whether this binary has the webmail page. A build without Node does not.
pub const HAS_PAGE: bool = built::MISSING.is_empty();

const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; style-src-attr 'unsafe-inline'; \
    img-src 'self' data: blob:; font-src 'self'; frame-src 'self'; connect-src 'self'; manifest-src 'self'; worker-src 'self'; \
    form-action 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; \
    trusted-types svelte-trusted-html dompurify service-worker pdf-worker 'allow-duplicates'";
/// Their names have a hash of their content.
pub(super) const FOR_EVER: &str = "public, max-age=31536000, immutable";

/// Logs a warning if this binary lacks the page, once for all listeners.
pub fn warn_if_missing() {
    static WARNED: Once = Once::new();
    if !HAS_PAGE {
        WARNED.call_once(|| {
            tracing::warn!(
                reason = built::MISSING,
                "the webmail page is missing from this build, and with it the console and the setup link; install \
                 Node 26 or later with npm, touch web/build.rs, and rebuild mailnode"
            );
        });
    }
}

/// `/`, the console at `/admin`, and their files.
pub fn routes() -> Router<Mail> {
    Router::new()
        .route("/", get(|mail, parts| branded("index.html", brand::html, mail, parts)))
        .route(
            "/manifest.webmanifest",
            get(|mail, parts| branded("manifest.webmanifest", brand::manifest, mail, parts)),
        )
        .route("/logo/{hash}", get(brand::logo))
        .route("/admin", get(console))
        .route("/admin/", get(|| async { Redirect::permanent("/admin") }))
        .route("/a/{*file}", get(|Path(file): Path<String>, headers| asset(format!("a/{file}"), headers)))
        .route("/{file}", get(|Path(file): Path<String>, headers| asset(file, headers)))
}

async fn console(headers: HeaderMap) -> Response {
    if HAS_PAGE { respond(&built::FILES, "admin.html", &headers).await } else { missing() }
}

async fn asset(path: String, headers: HeaderMap) -> Response {
    respond(&built::FILES, &path, &headers).await
}

/// A small text file, into which `apply` writes the brand of the requested host if that has one.
async fn branded(path: &str, apply: fn(&str, &Brand) -> String, State(mail): State<Mail>, parts: Parts) -> Response {
    let Some(file) = built::FILES.iter().find(|file| file.path == path) else { return missing() };
    let brand = mail.brand(&host(&parts));
    if brand == Brand::default() {
        return respond(&built::FILES, path, &parts.headers).await;
    }

    let Ok(plain) = file.encoded_for(&HeaderMap::new()).await else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };
    with_headers(path, None, apply(&String::from_utf8_lossy(plain.bytes), &brand))
}

/// The page of a node that was built without the real one.
fn missing() -> Response {
    let reason = built::MISSING.replace('&', "&amp;").replace('<', "&lt;");
    let text = format!(
        "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>Mail</title><h1>Webmail is not part of this build</h1>\
         <p>Mail programs can connect by IMAP, SMTP and JMAP. The page was left out when this node was built:</p><pre>{reason}</pre>\
         <p>Install Node 26 or later with npm. Then repeat <code>cargo install</code> with <code>--force</code>, or in a \
         checkout run <code>touch web/build.rs</code> and build again.</p></html>"
    );
    (StatusCode::NOT_IMPLEMENTED, [(header::CACHE_CONTROL, "no-store")], Html(text)).into_response()
}

async fn respond(files: &'static [File], path: &str, headers: &HeaderMap) -> Response {
    let Some(file) = files.iter().find(|file| file.path == path) else {
        return (StatusCode::NOT_FOUND, [(header::CACHE_CONTROL, "no-store")], "file not found\n").into_response();
    };
    let Ok(Encoded { encoding, bytes }) = file.encoded_for(headers).await else {
        return StatusCode::INTERNAL_SERVER_ERROR.into_response();
    };
    with_headers(path, encoding, bytes)
}

fn with_headers(path: &str, encoding: Option<&'static str>, body: impl IntoResponse) -> Response {
    let cache = if path.starts_with("a/") { FOR_EVER } else { "no-cache" };
    let mut response = body.into_response();
    let own = response.headers_mut();
    own.insert(header::CONTENT_TYPE, HeaderValue::from_static(media_type(path)));
    own.insert(header::CACHE_CONTROL, HeaderValue::from_static(cache));
    own.insert(header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(POLICY));
    own.insert(header::VARY, HeaderValue::from_static("accept-encoding"));
    own.extend(encoding.map(|encoding| (header::CONTENT_ENCODING, HeaderValue::from_static(encoding))));
    response
}

fn media_type(path: &str) -> &'static str {
    match path.rsplit('.').next().unwrap_or_default() {
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "json" | "map" => "application/json",
        "webmanifest" => "application/manifest+json",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "ico" => "image/x-icon",
        "webp" => "image/webp",
        "woff2" => "font/woff2",
        "txt" => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::router::tests::{ask_as, node};
    use crate::site::page_file::Embedded;
    use axum::body::{Body, to_bytes};
    use axum::http::Request;
    use std::io::Read;

    /// 200 times `a`.
    const PACKED: &[u8] = &[27, 199, 0, 248, 37, 194, 98, 177, 64, 32, 0];
    static FILES: [File; 2] =
        [File::new("index.html", Embedded::Plain(b"<p>")), File::new("a/x-1.js", Embedded::Brotli(PACKED))];

    async fn ask(path: &str, encodings: &str) -> (u16, HeaderMap, Vec<u8>) {
        let headers = HeaderMap::from_iter([(header::ACCEPT_ENCODING, encodings.parse().unwrap())]);
        let response = respond(&FILES, path, &headers).await;
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        (status, headers, to_bytes(response.into_body(), 1000).await.unwrap().to_vec())
    }

    #[tokio::test]
    async fn files_come_in_the_smallest_form_that_the_browser_takes() {
        let plain = "a".repeat(200);
        for (encodings, body) in
            [("gzip, deflate, br", PACKED), ("", plain.as_bytes()), ("identity, brx", plain.as_bytes())]
        {
            assert_eq!(ask("a/x-1.js", encodings).await.2, body, "{encodings}");
        }

        let (_, headers, body) = ask("a/x-1.js", "gzip;q=1, br;q=0").await;
        let mut unpacked = String::new();
        flate2::read::GzDecoder::new(&body[..]).read_to_string(&mut unpacked).unwrap();
        assert!(headers["content-encoding"] == "gzip" && unpacked == plain);

        let (status, headers, _) = ask("a/x-1.js", "br").await;
        assert!(status == 200 && headers["cache-control"] == FOR_EVER && headers["content-encoding"] == "br");
        assert_eq!(headers["content-type"], "text/javascript; charset=utf-8");
    }

    #[tokio::test]
    async fn the_page_is_asked_for_each_time_and_an_unknown_file_not_remembered() {
        let (status, headers, _) = ask("index.html", "br").await;
        assert!(
            status == 200 && headers["cache-control"] == "no-cache" && headers["content-security-policy"] == POLICY
        );
        let (status, headers, _) = ask("a/x-2.js", "br").await;
        assert!(status == 404 && headers["cache-control"] == "no-store");
    }

    #[tokio::test]
    async fn a_node_without_the_page_says_so() {
        let get = |path: &str| Request::get(path).body(Body::empty()).unwrap();
        let (status, _, body) = ask_as(node().await, None, get("/")).await;
        assert!(if built::FILES.is_empty() {
            status == 501 && body.contains("not part of this build")
        } else {
            status == 200
        });
        for path in ["/a/none.js", "/none.txt", "/a/../index.html"] {
            assert_eq!(ask_as(node().await, None, get(path)).await.0, 404, "{path}");
        }
        assert_eq!(ask_as(node().await, None, get("/healthz")).await.0, 200);
    }
}
