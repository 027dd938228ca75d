//! The document that a page shows a message in: the sanitised parts, a style sheet, one script, and the headers that bind them.

use super::images::Images;
use super::sanitize::{Sanitized, class};
use super::signed_urls::Kind;
use axum::http::{HeaderMap, HeaderName, HeaderValue, header};
use axum::response::{Html, IntoResponse, Response};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::digest;
use std::sync::LazyLock;

/// One module: the frame may load no script.
const SCRIPT: &str = concat!(
    include_str!("frame/dark.js"),
    include_str!("frame/fit.js"),
    include_str!("frame/images.js"),
    include_str!("frame/layout.js"),
    include_str!("frame/links.js"),
    include_str!("frame/quotes.js"),
    include_str!("frame/main.js"),
);
const STYLE: &str = include_str!("frame/style.css");

/// The source expression of the script (Content Security Policy, section 2.3.1).
static SCRIPT_HASH: LazyLock<String> = LazyLock::new(|| {
    let hash = digest::digest(&digest::SHA256, SCRIPT.as_bytes());
    format!("'sha256-{}'", STANDARD.encode(hash.as_ref()))
});

/// How a page wants it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Look {
    /// Images of other servers are shown.
    pub images: bool,
    pub dark: bool,
}

/// The response with these sanitised parts. `sites`: from [`super::linked`]. `is_cut`: there is more than is shown.
pub fn respond(server: &str, look: Look, parts: &[Sanitized], images: &Images, sites: &str, is_cut: bool) -> Response {
    let mut response = Html(document(look, parts, images.blocked(), sites, is_cut)).into_response();
    protect(response.headers_mut(), server, look);
    response
}

fn document(look: Look, parts: &[Sanitized], blocked: usize, sites: &str, is_cut: bool) -> String {
    let dark = if look.dark { " class=\"dark\"" } else { "" };
    let mut html = format!(
        "<!doctype html><html data-sites=\"{sites}\" data-cut=\"{is_cut}\" data-blocked=\"{blocked}\"{dark}>\
         <head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">\
         <title></title><style>{STYLE}</style>"
    );
    // Without a `<` it cannot end its element.
    for part in parts.iter().filter(|part| !part.css.is_empty() && !part.css.contains('<')) {
        html.extend(["<style>", &part.css, "</style>"]);
    }
    html.push_str("</head><body>");
    for (at, part) in parts.iter().enumerate() {
        html.extend(["<div class=\"", &class(at), "\">", &part.html, "</div>"]);
    }
    html.extend(["<script type=\"module\">", SCRIPT, "</script></body></html>"]);
    html
}

/// The frame has no origin, cookies or forms, and loads nothing but images from here. Remote ones are blocked by this header too.
fn protect(headers: &mut HeaderMap, server: &str, look: Look) {
    let inline = Kind::Inline.folder();
    let remote = if look.images { format!(" {server}{}", Kind::Remote.folder()) } else { String::new() };
    let policy = format!(
        "sandbox allow-scripts allow-popups allow-popups-to-escape-sandbox; default-src 'none'; \
         img-src data: {server}{inline}{remote}; style-src 'unsafe-inline'; script-src {}; form-action 'none'; base-uri 'none'; \
         frame-ancestors 'self'",
        *SCRIPT_HASH
    );
    headers.extend(HeaderValue::from_str(&policy).ok().map(|policy| (header::CONTENT_SECURITY_POLICY, policy)));
    // The policy does not cover the look-up of names.
    headers.insert(HeaderName::from_static("x-dns-prefetch-control"), HeaderValue::from_static("off"));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::images::tests::images;

    #[test]
    fn the_script_and_style_end_where_they_should() {
        assert!(!SCRIPT.contains("</") && !SCRIPT.contains("<!--") && !STYLE.contains('<'));
        let part = |css: &str| Sanitized { html: "x".to_owned(), css: css.to_owned(), is_cut: false };
        let html = document(Look::default(), &[part("a{}"), part("</style><script>")], 3, "", true);
        for kept in
            ["data-blocked=\"3\"", "<style>a{}</style></head>", "<div class=\"part-1\">x</div>", "data-cut=\"true\""]
        {
            assert!(html.contains(kept), "{kept}");
        }
        assert_eq!(html.matches("<script").count(), 1);
    }

    #[test]
    fn remote_images_need_two_permissions() {
        for (shown, look) in [(false, Look::default()), (true, Look { images: true, ..Look::default() })] {
            let response = respond("https://own.example", look, &[], &images(shown), "", false);
            let policy = response.headers()["content-security-policy"].to_str().unwrap().to_owned();
            assert_eq!(policy.contains("https://own.example/remote/"), shown, "{policy}");
            assert!(policy.contains("default-src 'none'") && !policy.contains("allow-same-origin"), "{policy}");
        }
    }
}
