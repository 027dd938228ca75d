//! Messages as the webmail page shows them: the HTML in a frame of its own, all attachments as one file, and leaving a mailing list.
//!
//! ```text
//! email (JMAP) → outline: bounded shape → sanitize: what is allowed → document: headers, style, script
//!                                       ↘ sheet: its style sheets   ↗
//! ```
//!
//! The frame is given the registered domains that a message links to. It does not warn of a link whose text names
//! another host of the same domain.

mod archive;
mod css;
mod document;
mod elements;
pub mod email;
mod image_proxy;
mod images;
mod outline;
mod sanitize;
mod selector;
mod sheet;
mod signed_urls;
mod style;
mod text;
mod tokens;

use crate::auth::login::User;
use crate::handler::{Mail, server};
use crate::limits::{SHOWN_PARTS_MAX, TEXT_BYTES_MAX};
use ammonia::Url;
use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Extension, Json, Router};
use document::Look;
use email::{Body, Part, Text};
use images::Images;
use mail_api::mail::RemoteContent;
use protocols_base::mime::RelatedParts;
use sanitize::{Sanitized, sanitize};
use serde_json::{Value, json};
use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use tokens::{Token, Tokens};

/// `/message/…`.
pub fn routes(remote: Arc<dyn RemoteContent>) -> Router<Mail> {
    Router::new()
        .route("/message/{account}/{email}", get(show))
        .route("/message/{account}/{email}/attachments.zip", get(attachments))
        .route("/message/{account}/{email}/unsubscribe", post(unsubscribe))
        .merge(image_proxy::routes())
        .layer(Extension(remote))
}

/// An Email's HTML as a document for a frame.
async fn show(
    State(mail): State<Mail>,
    Extension(remote): Extension<Arc<dyn RemoteContent>>,
    User(account): User,
    Path((owner, id)): Path<(String, String)>,
    Query(asked): Query<HashMap<String, String>>,
    parts: Parts,
) -> Result<Response, Response> {
    let server = server(&parts).ok_or_else(|| (StatusCode::BAD_REQUEST, "missing Host header\n").into_response())?;
    let has = |name: &str, value: &str| asked.get(name).is_some_and(|given| given == value);
    let look = Look { images: has("images", "1"), dark: has("dark", "1") };
    let of = (owner.as_str(), id.as_str());
    let body = email::body(account.clone(), of).await?;
    let texts = body.html_body.iter().filter(|part| part.is_text()).count();
    // Of many texts each has its share.
    let share = TEXT_BYTES_MAX / texts.clamp(1, SHOWN_PARTS_MAX);
    let holder = account.link_holder(&owner);
    let texts = email::texts(account, of, share).await?;
    let images = Images::new(server.clone(), signed_urls::of(&mail), holder, related_parts(&body), look.images);
    let shown = tokio::task::spawn_blocking(move || {
        let images = Arc::new(images);
        let (parts, is_cut) = render(&body, texts, &images);
        document::respond(&server, look, &parts, &images, &linked(&parts, &*remote), is_cut)
    });
    // A panic of the parser is one message that is not shown.
    shown.await.map_err(|_| (StatusCode::INTERNAL_SERVER_ERROR, "cannot display the message\n").into_response())
}

async fn attachments(User(account): User, Path((owner, id)): Path<(String, String)>) -> Result<Response, Response> {
    archive::attachments(account, (&owner, &id)).await
}

/// Leaves a mailing list in the reader's name (RFC 8058).
async fn unsubscribe(
    Extension(remote): Extension<Arc<dyn RemoteContent>>,
    User(account): User,
    Path((owner, id)): Path<(String, String)>,
) -> Result<Response, Response> {
    const URLS: &str = "header:List-Unsubscribe:asURLs";
    const POST: &str = "header:List-Unsubscribe-Post:asText";
    let headers = email::headers(account, (&owner, &id), &[URLS, POST]).await?;
    // Section 3.1: exactly this, and one https URL.
    let is_one_click =
        headers.get(POST).and_then(Value::as_str).is_some_and(|it| it.trim() == "List-Unsubscribe=One-Click");
    let urls = headers.get(URLS).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
    let url = urls.into_iter().find(|url| url.get(..8).is_some_and(|start| start.eq_ignore_ascii_case("https://")));
    let Some(url) = url.filter(|_| is_one_click) else {
        return Err((StatusCode::NOT_FOUND, "the message has no unsubscribe address\n").into_response());
    };
    Ok(match remote.unsubscribe(url).await {
        Ok(()) => StatusCode::NO_CONTENT.into_response(),
        Err(reason) => (StatusCode::BAD_GATEWAY, Json(json!({ "error": reason }))).into_response(),
    })
}

/// The blobs of pictures that the text may name, and of those between texts, whose id is their blob.
fn related_parts(body: &Body) -> RelatedParts<String> {
    let mut related = RelatedParts::default();
    for blob in body.html_body.iter().filter_map(|part| part.blob_id.as_deref()) {
        related.add(blob.to_owned(), Some(blob), None);
    }
    for part in body.attachments.iter().chain(&body.html_body) {
        let Some(blob) = part.blob_id.clone() else { continue };
        related.add(blob, part.cid.as_deref(), part.location.as_deref().filter(|_| !part.is_text()));
    }
    related
}

/// The parts as safe HTML, and whether something is missing.
fn render(body: &Body, mut texts: HashMap<String, Text>, images: &Arc<Images>) -> (Vec<Sanitized>, bool) {
    let mut is_cut = body.html_body.len() > SHOWN_PARTS_MAX;
    let parts = || body.html_body.iter().take(SHOWN_PARTS_MAX).enumerate();
    let mut shown = vec![Sanitized::default(); parts().len()];
    for (at, part) in parts().filter(|(_, part)| part.is_text()) {
        let text = part.part_id.as_ref().and_then(|id| texts.remove(id)).unwrap_or_default();
        let is_html = part.media_type == "text/html";
        let safe = sanitize(&if is_html { text.value } else { text::to_html(&text.value) }, at, images);
        is_cut |= safe.is_cut || text.is_truncated;
        shown[at] = safe;
    }
    // In multipart/mixed, pictures within the HTML are parts between texts too (RFC 8621 section 4.1.4).
    let named = images.named();
    let is_named = |part: &Part| part.blob_id.as_ref().is_some_and(|blob| named.contains(blob));
    for (at, part) in parts().filter(|(_, part)| !part.is_text() && !is_named(part)) {
        shown[at] = sanitize(&picture(part), at, images);
    }
    (shown, is_cut)
}

/// A picture between texts.
fn picture(part: &Part) -> String {
    let blob = part.blob_id.as_ref().filter(|_| part.media_type.starts_with("image/"));
    blob.map(|blob| format!("<p><img src=\"cid:{blob}\"></p>")).unwrap_or_default()
}

/// The domains with spaces between them. They have no character that needs an escape in HTML.
fn linked(parts: &[Sanitized], remote: &dyn RemoteContent) -> String {
    let mut sites = BTreeSet::new();
    for token in parts.iter().flat_map(|part| Tokens::new(&part.html)) {
        let Token::Start("a", attributes) = token else { continue };
        let url = attributes.iter().find(|(key, _)| *key == "href").and_then(|(_, href)| Url::parse(href).ok());
        let host = url.as_ref().and_then(Url::domain).filter(|host| is_plain(host));
        sites.extend(host.map(|host| remote.owned_domain(host).to_owned()));
    }
    Vec::from_iter(sites).join(" ")
}

fn is_plain(host: &str) -> bool {
    host.bytes().all(|octet| octet.is_ascii_alphanumeric() || b".-_".contains(&octet))
}

#[cfg(test)]
mod tests {
    use super::images::tests::images;
    use super::linked;
    use super::sanitize::sanitize;
    use super::{Part, Text, render};
    use crate::router::tests::{ask_as, node};
    use axum::body::Body;
    use axum::http::{HeaderMap, Request};
    use mail_api::fake::FakeNode;
    use mail_api::fake::PASSWORD;

    async fn ask(method: &str, path: &str) -> (u16, HeaderMap, String) {
        let request = Request::builder().method(method).uri(path).body(Body::empty()).unwrap();
        ask_as(node().await, Some(PASSWORD), request).await
    }

    #[tokio::test]
    async fn a_message_is_shown_without_what_it_must_not_have() {
        let (status, headers, body) = ask("GET", "/message/A1/E1").await;
        assert_eq!((status, &headers["content-type"]), (200, &"text/html; charset=utf-8".parse().unwrap()));
        let policy = headers["content-security-policy"].to_str().unwrap();
        assert!(policy.starts_with("sandbox allow-scripts allow-popups") && !policy.contains("/remote/"), "{policy}");
        assert!(body.contains("data-blocked=\"1\"") && body.contains("<p>Hello "), "{body}");
        assert!(body.contains("https://mail.example.org:443/inline/") && !body.contains("images.example"), "{body}");
        assert!(body.contains("&lt;b&gt; <a href=\"https://a.example/\""), "{body}");
        let (_, headers, body) = ask("GET", "/message/A1/E1?images=1&dark=1").await;
        assert!(headers["content-security-policy"].to_str().unwrap().contains("https://mail.example.org:443/remote/"));
        assert!(body.contains("data-blocked=\"0\" class=\"dark\"") && body.contains(":443/remote/"), "{body}");
    }

    #[test]
    fn a_picture_within_the_html_is_not_shown_again_beside_it() {
        let part = |id: &str, media_type: &str| Part {
            part_id: Some(id.to_owned()),
            blob_id: Some(id.to_owned()),
            media_type: media_type.to_owned(),
            ..Part::default()
        };
        let html_body = vec![part("B7", "image/png"), part("1", "text/html"), part("B7", "image/png")];
        let body = super::Body { html_body, attachments: Vec::new() };
        for (html, count) in [("<img src=\"cid:a%40b\">", 1), ("<p>see below</p>", 2)] {
            let text = Text { value: html.to_owned(), is_truncated: false };
            let (shown, _) = render(&body, [("1".to_owned(), text)].into(), &images(false).into());
            let images = shown.iter().map(|part| part.html.matches("<img").count()).sum::<usize>();
            assert_eq!((shown.len(), images), (3, count), "{shown:?}");
        }
    }

    #[tokio::test]
    async fn a_list_is_left_by_one_request() {
        assert_eq!(ask("POST", "/message/A1/E1/unsubscribe").await.0, 204);
    }

    #[tokio::test]
    async fn all_attachments_come_as_one_file() {
        let (status, headers, body) = ask("GET", "/message/A1/E1/attachments.zip").await;
        assert_eq!((status, &headers["content-type"]), (200, &"application/zip".parse().unwrap()));
        for piece in ["_a.txtcontent", "a.txtGIF89a and more", "PK\x05\x06"] {
            assert!(body.contains(piece), "{body:?}");
        }
    }

    #[test]
    fn each_linked_domain_is_listed_once_and_cannot_end_its_attribute() {
        let html = "<a href=https://link.brand.example/x>a</a><a href=//b.example>b</a><a href=http://192.0.2.1>c</a>\
                    <a href='https://x\"y.example'>d</a><a href=http://BRAND.example>e</a><a href=webcal://a.c.example>";
        let parts = [sanitize(html, 0, &images(false).into())];
        assert_eq!(linked(&parts, &FakeNode::default()), "brand.example c.example");
    }
}
