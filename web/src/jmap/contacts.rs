//! `/contacts.vcf`: contacts as one vCard file (RFC 6350), and such files to be added to them. The parameter `book`
//! names one address book by its id.

use crate::auth::login::User;
use crate::handler::{Mail, header_text, respond};
use axum::Router;
use axum::body::Body;
use axum::extract::Query;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use futures::StreamExt;
use std::collections::HashMap;
use std::io;

pub fn routes() -> Router<Mail> {
    Router::new().route("/contacts.vcf", get(export).post(import))
}

/// Version 3.0, which all programs read; 4.0 when it is asked for.
async fn export(User(account): User, Query(mut asked): Query<HashMap<String, String>>) -> Response {
    let is_version_4 = asked.get("version").is_some_and(|version| version == "4.0");
    match account.contacts(asked.remove("book"), is_version_4).await {
        Ok(cards) => {
            let headers = [
                // RFC 6350 section 10.1.
                (header::CONTENT_TYPE, "text/vcard; charset=utf-8"),
                (header::CONTENT_DISPOSITION, "attachment; filename=\"contacts.vcf\""),
                (header::CACHE_CONTROL, "no-store"),
            ];
            (headers, Body::from_stream(cards)).into_response()
        }
        Err(error) => {
            (StatusCode::SERVICE_UNAVAILABLE, format!("cannot read contacts right now: {error}\n")).into_response()
        }
    }
}

async fn import(
    User(account): User,
    Query(mut asked): Query<HashMap<String, String>>,
    headers: HeaderMap,
    body: Body,
) -> Response {
    // A form of another site cannot send this type.
    let media_type = header_text(&headers, header::CONTENT_TYPE);
    let media_type = media_type.split(';').next().unwrap_or_default().trim();
    if !["text/vcard", "text/x-vcard", "text/csv"].iter().any(|known| known.eq_ignore_ascii_case(media_type)) {
        return (StatusCode::UNSUPPORTED_MEDIA_TYPE, "Content-Type must be text/vcard or text/csv\n").into_response();
    }
    let content = body.into_data_stream().map(|piece| piece.map(Into::into).map_err(io::Error::other)).boxed();
    respond(account.import_contacts(asked.remove("book"), content).await)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::router::tests::{ask_as, node};
    use axum::http::Request;
    use mail_api::fake::PASSWORD;

    #[tokio::test]
    async fn contacts_are_exported_and_imported() {
        let get = |path: &str| Request::get(path).body(Body::empty()).unwrap();
        let (status, headers, text) = ask_as(node().await, Some(PASSWORD), get("/contacts.vcf")).await;
        assert_eq!((status, &headers["content-type"]), (200, &"text/vcard; charset=utf-8".parse().unwrap()));
        assert!(text.contains("VERSION:3.0"), "{text}");
        let (_, _, text) = ask_as(node().await, Some(PASSWORD), get("/contacts.vcf?version=4.0")).await;
        assert!(text.contains("VERSION:4.0"), "{text}");
        for (media_type, expected) in
            [("text/vcard; charset=utf-8", (201, "4 cards")), ("text/plain", (415, "Content-Type"))]
        {
            let request = Request::post("/contacts.vcf").header("content-type", media_type).body(Body::from("card"));
            let (status, _, text) = ask_as(node().await, Some(PASSWORD), request.unwrap()).await;
            assert!(status == expected.0 && text.starts_with(expected.1), "{status} {text}");
        }
        assert_eq!(ask_as(node().await, None, get("/contacts.vcf")).await.0, 401);
    }

    #[tokio::test]
    async fn one_address_book_can_be_named() {
        for (method, end) in [("GET", "3.0club"), ("POST", "0 club")] {
            let request = Request::builder().method(method).uri("/contacts.vcf?book=club");
            let request = request.header("content-type", "text/vcard").body(Body::empty()).unwrap();
            let (_, _, text) = ask_as(node().await, Some(PASSWORD), request).await;
            assert!(text.ends_with(end), "{text}");
        }
    }
}
