//! Outlook's autodiscover: the "plain old XML" exchange of MS-OXDSCLI, and the JSON query that leads to it. The address
//! is repeated but never looked up, and credentials are ignored.

use crate::handler::server;
use crate::limits::AUTODISCOVER_REQUEST_BYTES_MAX;
use crate::server::body_limit::BodyLimit;
use axum::body::Bytes;
use axum::extract::{Path, Query, State};
use axum::http::request::Parts;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use mail_api::mail::Discovery;
use mail_api::servers::{Port, Servers};
use protocols_base::address::Address;
use quick_xml::Reader;
use quick_xml::escape::{escape, unescape};
use quick_xml::events::Event;
use serde_json::json;
use std::sync::Arc;

const SCHEMAS: &str = "http://schemas.microsoft.com/exchange/autodiscover";
const OUTLOOK_SCHEMA: &str = "/outlook/responseschema/2006";

/// Exchange ignores the case of paths, and clients rely on that.
pub fn routes() -> Router<Arc<dyn Discovery>> {
    let paths = ["/autodiscover/{*file}", "/Autodiscover/{*file}", "/AutoDiscover/{*file}"];
    let router = paths.into_iter().fold(Router::new(), |router, path| router.route(path, get(answer).post(answer)));
    router.body_limit(AUTODISCOVER_REQUEST_BYTES_MAX)
}

async fn answer(
    State(discovery): State<Arc<dyn Discovery>>,
    Path(file): Path<String>,
    Query(query): Query<Vec<(String, String)>>,
    parts: Parts,
    body: Bytes,
) -> Response {
    match file.to_ascii_lowercase().split('/').next() {
        Some("autodiscover.xml") => {
            let document = document(&discovery.servers(), &decoded(&body));
            ([(header::CONTENT_TYPE, "text/xml; charset=utf-8")], document).into_response()
        }
        // The address follows as `/v1.0/ADDRESS` or as `?Email=ADDRESS`.
        Some("autodiscover.json") => locate(&query, &parts),
        _ => StatusCode::NOT_FOUND.into_response(),
    }
}

/// Version 2 only says where a protocol is served.
fn locate(query: &[(String, String)], parts: &Parts) -> Response {
    let Some(origin) = server(parts) else { return StatusCode::BAD_REQUEST.into_response() };
    let code = match query.iter().find(|(name, _)| name.eq_ignore_ascii_case("protocol")) {
        Some((_, protocol)) if protocol.eq_ignore_ascii_case("AutodiscoverV1") => {
            let url = format!("{origin}/autodiscover/autodiscover.xml");
            return Json(json!({ "Protocol": "AutodiscoverV1", "Url": url })).into_response();
        }
        Some(_) => "InvalidProtocol",
        None => "MandatoryParameterMissing",
    };
    let error = json!({ "ErrorCode": code, "ErrorMessage": "The only supported Protocol is 'AutodiscoverV1'." });
    (StatusCode::BAD_REQUEST, Json(error)).into_response()
}

/// UTF-8, or UTF-16 with a byte order mark (XML 1.0 section 4.3.3).
fn decoded(body: &[u8]) -> String {
    let unit = match body {
        [0xff, 0xfe, ..] => u16::from_le_bytes,
        [0xfe, 0xff, ..] => u16::from_be_bytes,
        _ => return String::from_utf8_lossy(body).into_owned(),
    };
    String::from_utf16_lossy(&Vec::from_iter(body.as_chunks().0.iter().copied().map(unit)))
}

/// The text of the first element with this name, in any case and namespace.
fn element(request: &str, name: &str) -> Option<String> {
    let mut reader = Reader::from_str(request);
    let mut text: Option<String> = None;
    loop {
        match (reader.read_event().ok()?, &mut text) {
            (Event::Start(tag), None) if tag.local_name().into_inner().eq_ignore_ascii_case(name) => {
                text = Some(String::new())
            }
            (Event::Text(piece), Some(text)) => text.push_str(&piece),
            (Event::CData(piece), Some(text)) => text.push_str(&piece),
            (Event::GeneralRef(entity), Some(text)) => text.push_str(&unescape(&format!("&{};", &*entity)).ok()?),
            (Event::End(_), Some(text)) => return Some(text.trim().to_owned()),
            (Event::Eof, _) => return None,
            _ => {}
        }
    }
}

/// Errors are documents too, with status 200.
fn document(servers: &Servers, request: &str) -> String {
    let address = element(request, "EMailAddress").filter(|address| Address::parse(address).is_ok());
    let response = match (address, element(request, "AcceptableResponseSchema")) {
        (None, _) => error(600, "Invalid Request"),
        // ActiveSync, which phones ask for first.
        (_, Some(schema)) if !schema.to_ascii_lowercase().contains(OUTLOOK_SCHEMA) => {
            error(601, "Provider is not available")
        }
        (Some(address), _) => settings(servers, &escape(address.as_str())),
    };
    format!(
        r#"<?xml version="1.0" encoding="utf-8"?>
<Autodiscover xmlns="{SCHEMAS}/responseschema/2006">
{response}
</Autodiscover>
"#
    )
}

fn error(code: u16, message: &str) -> String {
    format!(
        r#"  <Response>
    <Error Time="00:00:00" Id="0"><ErrorCode>{code}</ErrorCode><Message>{message}</Message><DebugData/></Error>
  </Response>"#
    )
}

/// `login` is escaped.
fn settings(servers: &Servers, login: &str) -> String {
    let protocol = |Port { protocol, number, starttls }| {
        // `Encryption` overrides `SSL`, which stays on so that a client that ignores it never uses plaintext.
        let (kind, host, encryption) =
            (protocol.to_ascii_uppercase(), &servers.host, if starttls { "TLS" } else { "SSL" });
        format!(
            "      <Protocol>
        <Type>{kind}</Type>
        <Server>{host}</Server>
        <Port>{number}</Port>
        <LoginName>{login}</LoginName>
        <DomainRequired>off</DomainRequired>
        <SPA>off</SPA>
        <SSL>on</SSL>
        <Encryption>{encryption}</Encryption>
        <AuthRequired>on</AuthRequired>
      </Protocol>
"
        )
    };
    let protocols: String = servers.incoming().into_iter().chain(servers.preferred("smtp")).map(protocol).collect();
    format!(
        r#"  <Response xmlns="{SCHEMAS}{OUTLOOK_SCHEMA}a">
    <Account>
      <AccountType>email</AccountType>
      <Action>settings</Action>
{protocols}    </Account>
  </Response>"#
    )
}
