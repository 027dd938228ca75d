//! Posts to the operator's webhook, which may be on any network. Its URL is secret and appears in no error.

use super::request::{connect, exchange, tls};
use crate::dns::Dns;
use http_body_util::Full;
use hyper::Request;
use hyper::header::{CONNECTION, CONTENT_TYPE, HOST, USER_AGENT};
use std::error::Error;
use url::{Position, Url};

/// Redirects are not followed.
///
/// # Errors
/// Unless the response has a status of 2xx.
pub async fn post_json(dns: &Dns, url: &str, json: String) -> Result<(), Box<dyn Error + Send + Sync>> {
    let url = Url::parse(url)?;
    let (host, port) = url.host_str().zip(url.port_or_known_default()).ok_or("not an http or https URL")?;
    let host = host.trim_matches(['[', ']']);
    let addresses = match host.parse() {
        Ok(address) => vec![address],
        Err(_) => dns.addresses(host).await?,
    };
    let request = Request::post(&url[Position::BeforePath..Position::AfterQuery])
        .header(HOST, &url[Position::BeforeHost..Position::AfterPort])
        .header(USER_AGENT, "mailnode")
        .header(CONTENT_TYPE, "application/json")
        .header(CONNECTION, "close");
    let tls = if url.scheme() == "https" { Some(tokio::task::spawn_blocking(tls).await??) } else { None };
    let stream = connect(&addresses, port, |_| true).await?;
    let (response, _connection) = exchange(tls.as_ref(), host, stream, request.body(Full::from(json))?).await?;
    let status = response.status();
    if status.is_success() { Ok(()) } else { Err(format!("the server returned {status}").into()) }
}
