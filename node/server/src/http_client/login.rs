//! Blocking requests with a user's password (RFC 7617), to a server that the operator names. The password goes only to
//! that scheme, host and port, or from HTTP to HTTPS on that host; a request to anywhere else is not sent at all.

use super::request::{exchange, location};
use crate::limits::outside::{BRIEF_RETRY_TIMEOUT, LONG_RETRY_TIMEOUT};
use crate::limits::{DAV_RESPONSE_BYTES_MAX, DAV_SILENCE_TIMEOUT, REDIRECTS_MAX};
use crate::outside::{self, Failed};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::header::{AUTHORIZATION, CONNECTION, CONTENT_TYPE, HOST, USER_AGENT};
use hyper::{Request, StatusCode};
use rustls::ClientConfig;
use std::cell::Cell;
use std::io;
use std::sync::Arc;
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use url::{Position, Url};
use zeroize::Zeroizing;

/// One user of one server.
pub struct Login {
    runtime: Runtime,
    tls: TlsConnector,
    server: Url,
    authorization: Zeroizing<String>,
    has_answered: Cell<bool>,
}

/// A request that may be repeated.
#[derive(Clone, Copy)]
pub struct Question<'a> {
    /// Such as `PROPFIND`.
    pub method: &'a str,
    /// The value of `Depth`, and a body in XML.
    pub xml: Option<(&'a str, &'a [u8])>,
}

/// A response with a status of 2xx.
#[derive(Debug)]
pub struct Answer {
    /// Where the last redirect has led.
    pub url: Url,
    /// All of it.
    pub body: Vec<u8>,
}

/// Why there is no [`Answer`].
#[derive(Debug, thiserror::Error)]
pub enum NoAnswer {
    /// The password must not go there.
    #[error("the server refers to {0}, where the password is not sent; if you trust that URL, name it instead")]
    Elsewhere(String),
    /// The server was not reached, or stayed unavailable.
    #[error("{0}")]
    Unreachable(String),
    /// Another status.
    #[error("the server returned {0}")]
    Status(StatusCode),
    /// One redirect leads to another.
    #[error("too many redirects")]
    Redirects,
    /// Above the limit.
    #[error("the response is larger than {DAV_RESPONSE_BYTES_MAX} bytes")]
    Large,
}

enum Step {
    Done(Vec<u8>),
    Redirect(Url),
}

impl Login {
    /// Sends nothing yet.
    ///
    /// # Errors
    /// When the system gives no runtime.
    pub fn new(server: Url, user: &str, password: &str, tls: ClientConfig) -> io::Result<Login> {
        let secret = Zeroizing::new(format!("{user}:{password}"));
        Ok(Login {
            runtime: Builder::new_current_thread().enable_all().build()?,
            tls: TlsConnector::from(Arc::new(tls)),
            server,
            authorization: Zeroizing::new(format!("Basic {}", STANDARD.encode(secret.as_bytes()))),
            has_answered: Cell::new(false),
        })
    }

    /// The URL that the operator has named.
    pub fn server(&self) -> &Url {
        &self.server
    }

    /// Follows redirects with the same method and body. Once the server has answered, an outage is waited out.
    ///
    /// # Errors
    /// See [`NoAnswer`].
    pub fn ask(&self, url: &Url, question: Question<'_>) -> Result<Answer, NoAnswer> {
        let (mut url, mut was_secure) = (url.clone(), false);
        for _ in 0..=REDIRECTS_MAX {
            if !may_get_password(&self.server, &url) || (was_secure && url.scheme() != "https") {
                return Err(NoAnswer::Elsewhere(url.into()));
            }
            was_secure = url.scheme() == "https";
            let patience = if self.has_answered.get() { LONG_RETRY_TIMEOUT } else { BRIEF_RETRY_TIMEOUT };
            let step = self.runtime.block_on(outside::retry(patience, || self.attempt(&url, question)))?;
            match step {
                Step::Done(body) => return Ok(Answer { url, body }),
                Step::Redirect(next) => url = next,
            }
        }
        Err(NoAnswer::Redirects)
    }

    async fn attempt(&self, url: &Url, question: Question<'_>) -> Result<Step, Failed<NoAnswer>> {
        let lost = |reason: &dyn std::fmt::Display| Failed::Temporary(NoAnswer::Unreachable(reason.to_string()), None);
        let silent = || lost(&"the server did not respond in time");
        let begun = timeout(DAV_SILENCE_TIMEOUT, self.send(url, question)).await.map_err(|_| silent())?;
        let (response, _connection) = begun.map_err(|error| lost(&error))?;
        let (status, headers) = (response.status(), response.headers());
        // A 500 is mostly about one resource, and stays.
        if outside::is_temporary(status) && !matches!(status.as_u16(), 500 | 507) {
            let error = NoAnswer::Unreachable(NoAnswer::Status(status).to_string());
            return Err(Failed::Temporary(error, outside::retry_after(headers)));
        }
        self.has_answered.set(true);
        if let Some(next) = location(url, headers).filter(|_| status.is_redirection()) {
            return Ok(Step::Redirect(next));
        }
        if !status.is_success() {
            return Err(Failed::Permanent(NoAnswer::Status(status)));
        }
        let (mut incoming, mut body) = (response.into_body(), Vec::new());
        while let Some(frame) = timeout(DAV_SILENCE_TIMEOUT, incoming.frame()).await.map_err(|_| silent())? {
            body.extend_from_slice(&frame.map_err(|error| lost(&error))?.into_data().unwrap_or_default());
            if body.len() > DAV_RESPONSE_BYTES_MAX {
                return Err(Failed::Permanent(NoAnswer::Large));
            }
        }
        Ok(Step::Done(body))
    }

    async fn send(
        &self,
        url: &Url,
        Question { method, xml }: Question<'_>,
    ) -> io::Result<(hyper::Response<hyper::body::Incoming>, super::request::Connection)> {
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let mut request = Request::builder()
            .method(method)
            .uri(&url[Position::BeforePath..Position::AfterQuery])
            .header(HOST, &url[Position::BeforeHost..Position::AfterPort])
            .header(USER_AGENT, "mailnode")
            .header(AUTHORIZATION, self.authorization.as_str())
            .header(CONNECTION, "close");
        if let Some((depth, _)) = xml {
            request = request.header("depth", depth).header(CONTENT_TYPE, "application/xml; charset=utf-8");
        }
        let body = Bytes::copy_from_slice(xml.map(|(_, body)| body).unwrap_or_default());
        let request = request.body(Full::new(body)).map_err(io::Error::other)?;
        let port = url.port_or_known_default().unwrap_or_default();
        let addresses = Vec::from_iter(tokio::net::lookup_host((host, port)).await?);
        let stream = outside::connect(&addresses).await?;
        exchange((url.scheme() == "https").then_some(&self.tls), host, stream, request).await
    }
}

impl NoAnswer {
    /// Whether the response had this status.
    pub fn is_status(&self, code: u16) -> bool {
        matches!(self, NoAnswer::Status(status) if status.as_u16() == code)
    }
}

fn may_get_password(server: &Url, url: &Url) -> bool {
    let is_upgrade = (server.scheme(), url.scheme()) == ("http", "https") && server.host() == url.host();
    is_upgrade || server.origin() == url.origin()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustls::RootCertStore;
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    fn url(text: &str) -> Url {
        text.parse().unwrap()
    }

    #[test]
    fn the_password_stays_with_its_server() {
        for (server, other, is_allowed) in [
            ("https://a.example/dav", "https://A.example:443/x", true),
            ("http://a.example:81", "https://a.example", true),
            ("https://a.example", "http://a.example", false),
            ("https://a.example", "https://a.example:8443", false),
            ("https://a.example", "https://dav.a.example", false),
            ("http://a.example", "https://b.example", false),
            ("http://a.example", "file:///a.example", false),
        ] {
            assert_eq!(may_get_password(&url(server), &url(other)), is_allowed, "{server} {other}");
        }
    }

    #[test]
    fn a_redirect_keeps_the_method_and_reaches_no_other_server() {
        let [own, other] = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
        let [server, elsewhere] = [&own, &other].map(|it| format!("http://{}/", it.local_addr().unwrap()));
        let moved = |to: &str| format!("301 Moved\r\nLocation: {to}");
        let responses = ["503 Busy".to_owned(), moved("/dav/"), "207 Fine".to_owned(), moved(&elsewhere)];
        let served = std::thread::spawn(move || {
            responses.map(|response| {
                let (mut stream, _) = own.accept().unwrap();
                let lines = BufReader::new(&stream).lines().map(Result::unwrap);
                let head = Vec::from_iter(lines.take_while(|line| !line.is_empty())).join("\n");
                write!(stream, "HTTP/1.1 {response}\r\nContent-Length: 0\r\n\r\n").unwrap();
                head
            })
        });
        let tls = ClientConfig::builder_with_provider(cluster::tls_provider());
        let tls = tls.with_safe_default_protocol_versions().unwrap().with_root_certificates(RootCertStore::empty());
        let login = Login::new(url(&server), "ann", "secret", tls.with_no_client_auth()).unwrap();
        let ask = || login.ask(login.server(), Question { method: "PROPFIND", xml: None });
        assert_eq!(ask().unwrap().url.path(), "/dav/");
        assert!(matches!(ask(), Err(NoAnswer::Elsewhere(to)) if to == elsewhere));
        let [_, _, followed, _] = served.join().unwrap();
        assert!(followed.starts_with("PROPFIND /dav/ ") && followed.contains("Basic YW5uOnNlY3JldA=="), "{followed}");
        other.set_nonblocking(true).unwrap();
        assert!(other.accept().is_err());
    }
}
