//! Calendars and address books over HTTP (RFC 4791, RFC 6352), as plain requests and responses.

use crate::content::Content;
use futures::future::BoxFuture;
use std::net::IpAddr;

/// The path below which everything is served.
pub const ROOT: &str = "/dav/";

/// Answers the requests below [`ROOT`], including their logins.
pub trait DavService: Send + Sync + 'static {
    /// Reads the body only after the login, and only if it is within the limits.
    fn serve(&self, request: DavRequest) -> BoxFuture<'_, DavResponse>;
}

/// What `Authorization` says.
#[derive(Clone, PartialEq, Eq)]
pub enum DavLogin {
    /// A name and a password (RFC 7617).
    Password(String, String),
    /// A bearer token (RFC 6750).
    Token(String),
}

/// One request.
pub struct DavRequest {
    /// The client, also behind a proxy.
    pub peer: IpAddr,
    /// `None` without usable credentials.
    pub login: Option<DavLogin>,
    /// Such as `PROPFIND`.
    pub method: String,
    /// Still percent-encoded, without the query.
    pub path: String,
    /// With names in lower case, and without credentials.
    pub headers: Vec<(String, String)>,
    /// The body as it arrives.
    pub body: Content,
}

/// One response.
pub struct DavResponse {
    /// The HTTP status.
    pub status: u16,
    /// Names and values.
    pub headers: Vec<(String, String)>,
    /// The body, or its beginning.
    pub body: Vec<u8>,
    /// The rest of a long body. After an error the connection must break, or a part would pass for the whole.
    pub rest: Option<Content>,
}

impl DavResponse {
    /// The value of the first header field with this name, in any case.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(own, _)| own.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
    }
}
