//! Why a request fails, and the response that says so.

use super::request::Method;
use super::response::{Head, Response};
use super::xml::{Element, Name};
use model::ReadError;
use protocols_ical::content::Invalid;
use protocols_ical::recurrence::TooManyInstances;
use serde::{Deserialize, Serialize};

/// A failed request. It has changed nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Error {
    /// A status with plain text.
    #[error("{1}")]
    Status(u16, String),
    /// A condition that an RFC names (RFC 4918 section 16).
    #[error("{text}")]
    Precondition {
        /// The status code.
        status: u16,
        /// The condition's element.
        name: Name,
        /// A resource that the element names, such as the one with the same UID.
        href: Option<String>,
        /// The reason, for people.
        text: String,
    },
    /// Rows or a body cannot be read now. It is 503, because clients take a 4xx for final.
    #[error("The data cannot be read at the moment. Try again.")]
    Unavailable,
}

impl Error {
    /// A condition without an href.
    pub fn precondition(status: u16, name: Name, text: impl Into<String>) -> Error {
        Error::Precondition { status, name, href: None, text: text.into() }
    }

    /// 400.
    pub fn bad_request(text: impl Into<String>) -> Error {
        Error::Status(400, text.into())
    }

    /// 403 with `DAV:need-privileges` (RFC 3744 section 7.1.1).
    pub fn forbidden() -> Error {
        Error::precondition(403, Name::dav("need-privileges"), "You lack the rights for this.")
    }

    /// 404.
    pub fn not_found() -> Error {
        Error::Status(404, "Not found.".to_owned())
    }

    /// 405.
    pub fn method_not_allowed() -> Error {
        Error::Status(405, "This method is not allowed here.".to_owned())
    }

    /// The status code.
    pub fn status(&self) -> u16 {
        match self {
            Error::Status(status, _) | Error::Precondition { status, .. } => *status,
            Error::Unavailable => 503,
        }
    }

    /// The `DAV:error` of a condition.
    pub fn element(&self) -> Option<Element> {
        let Error::Precondition { name, href, .. } = self else { return None };
        let condition = Element::new(name.clone()).with_all(href.as_deref().map(Element::href));
        Some(Element::new(Name::dav("error")).with(condition))
    }

    /// What the client gets.
    pub fn response(&self) -> Response {
        if let Some(error) = self.element() {
            let description = Element::new(Name::dav("responsedescription")).with_text(&self.to_string());
            return Response::xml(self.status(), &error.with(description));
        }
        let head = Head::new(self.status()).with("content-type", "text/plain; charset=utf-8");
        let head = match self.status() {
            405 => head.with("allow", Method::ALLOWED),
            503 => head.with("retry-after", "5"),
            _ => head,
        };
        Response { head, body: format!("{self}\n").into_bytes() }
    }
}

impl From<ReadError> for Error {
    fn from(_: ReadError) -> Error {
        Error::Unavailable
    }
}

/// The conditions of RFC 4791 section 5.3.2.1. Those of cards have other names.
impl From<Invalid> for Error {
    fn from(invalid: Invalid) -> Error {
        let (name, text) = match invalid {
            Invalid::Syntax(text) => ("valid-calendar-data", text),
            Invalid::Object(text) => ("valid-calendar-object-resource", text),
            Invalid::TooLarge(text) => ("max-resource-size", text),
        };
        Error::precondition(403, Name::caldav(name), text)
    }
}

impl From<TooManyInstances> for Error {
    fn from(error: TooManyInstances) -> Error {
        Error::precondition(403, Name::caldav("max-instances"), error.to_string())
    }
}
