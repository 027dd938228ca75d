//! Responses, before HTTP frames them.

use super::xml::Element;
use serde::{Deserialize, Serialize};

/// The `Content-Type` of XML bodies.
pub const XML: &str = "application/xml; charset=utf-8";

/// The value of the field `DAV`. `access-control` stands for its properties and reports; the ACL method is refused.
pub const COMPLIANCE: &str = "1, 3, access-control, extended-mkcol, calendar-access, calendar-auto-schedule, \
    addressbook, calendarserver-sharing, calendarserver-principal-property-search";

/// Status and header fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    /// The status code.
    pub status: u16,
    /// Names in lower case. `content-length` is there only for HEAD, whose body is empty.
    pub headers: Vec<(String, String)>,
}

/// A whole response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Response {
    /// Status and header fields.
    pub head: Head,
    /// Empty for none.
    pub body: Vec<u8>,
}

impl Head {
    /// A status without fields.
    pub fn new(status: u16) -> Head {
        Head { status, headers: Vec::new() }
    }

    /// Appends a field.
    pub fn with(mut self, name: &str, value: impl AsRef<str>) -> Head {
        self.headers.push((name.to_ascii_lowercase(), value.as_ref().to_owned()));
        self
    }

    /// The first value of a field.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(own, _)| own.eq_ignore_ascii_case(name)).map(|(_, value)| value.as_str())
    }
}

impl Response {
    /// A response without a body.
    pub fn empty(head: Head) -> Response {
        Response { head, body: Vec::new() }
    }

    /// A response with an XML document.
    pub fn xml(status: u16, root: &Element) -> Response {
        Response { head: Head::new(status).with("content-type", XML), body: root.document() }
    }
}

/// The text of a `DAV:status`. Thunderbird compares all of it, so the phrases are exactly the usual ones.
pub fn status_line(status: u16) -> String {
    let phrase = match status {
        200 => "OK",
        201 => "Created",
        204 => "No Content",
        400 => "Bad Request",
        403 => "Forbidden",
        404 => "Not Found",
        409 => "Conflict",
        412 => "Precondition Failed",
        415 => "Unsupported Media Type",
        424 => "Failed Dependency",
        500 => "Internal Server Error",
        503 => "Service Unavailable",
        507 => "Insufficient Storage",
        _ => "Error",
    };
    format!("HTTP/1.1 {status} {phrase}")
}
