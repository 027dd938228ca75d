//! Errors of JMAP: of a whole request, of one method call, of one object.

use crate::limits::jmap::{CALLS_IN_REQUEST_MAX, REQUEST_BYTES_MAX, UPLOADS_AT_ONCE_MAX};
use model::ReadError;
use serde_json::{Map, Value, json};

/// Why a request is refused as a whole (RFC 8620 section 3.6.1).
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestError {
    /// The bytes are no JSON.
    #[error("the request is not valid JSON: {0}")]
    NotJson(String),
    /// They are JSON, but no request.
    #[error("the request does not conform to RFC 8620 section 3.3: {0}")]
    NotRequest(String),
    /// The client wants something that is not offered.
    #[error("unsupported capability {0}")]
    UnknownCapability(String),
    /// It is beyond a bound of the core capability, which is named.
    #[error("the request exceeds {}", with_value(.0))]
    Limit(&'static str),
}

impl RequestError {
    /// The body of the HTTP response with status 400, of type `application/problem+json` (RFC 7807).
    pub fn to_problem(&self) -> Value {
        let kind = match self {
            RequestError::NotJson(_) => "notJSON",
            RequestError::NotRequest(_) => "notRequest",
            RequestError::UnknownCapability(_) => "unknownCapability",
            RequestError::Limit(_) => "limit",
        };
        let kind = format!("urn:ietf:params:jmap:error:{kind}");
        let mut problem = json!({ "type": kind, "status": 400, "detail": self.to_string() });
        if let (RequestError::Limit(name), Some(problem)) = (self, problem.as_object_mut()) {
            problem.insert("limit".into(), json!(name));
        }
        problem
    }
}

fn with_value(limit: &str) -> String {
    match limit {
        "maxSizeRequest" => format!("{limit} ({REQUEST_BYTES_MAX} octets)"),
        "maxCallsInRequest" => format!("{limit} ({CALLS_IN_REQUEST_MAX})"),
        "maxConcurrentUpload" => format!("{limit} ({UPLOADS_AT_ONCE_MAX})"),
        _ => limit.to_owned(),
    }
}

/// Why a method call failed (RFC 8620 section 3.6.2). Nothing was changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MethodError {
    kind: &'static str,
    description: String,
}

impl MethodError {
    pub(crate) fn new(kind: &'static str, description: impl Into<String>) -> MethodError {
        MethodError { kind, description: description.into() }
    }

    pub(crate) fn invalid_arguments(description: impl Into<String>) -> MethodError {
        MethodError::new("invalidArguments", description)
    }

    pub(crate) fn no_account(kind: &'static str) -> MethodError {
        MethodError::new(kind, "account not found or not accessible")
    }

    /// The arguments of the response named `error`.
    pub(crate) fn to_json(&self) -> Value {
        json!({ "type": self.kind, "description": self.description })
    }
}

/// Rows or bytes that cannot be read now may be readable later.
impl From<ReadError> for MethodError {
    fn from(error: ReadError) -> MethodError {
        MethodError::new("serverUnavailable", format!("cannot read the account right now: {error}"))
    }
}

impl From<std::io::Error> for MethodError {
    fn from(error: std::io::Error) -> MethodError {
        MethodError::new("serverUnavailable", format!("cannot read a message right now: {error}"))
    }
}

/// Why one object was not created, updated or destroyed (RFC 8620 section 5.3).
#[derive(Clone, Debug, PartialEq)]
pub struct SetError {
    kind: &'static str,
    description: String,
    /// A further member, which some errors have.
    more: Option<(&'static str, Value)>,
}

impl SetError {
    pub(crate) fn new(kind: &'static str, description: impl Into<String>) -> SetError {
        SetError { kind, description: description.into(), more: None }
    }

    /// With a further member.
    pub(crate) fn with(self, name: &'static str, value: Value) -> SetError {
        SetError { more: Some((name, value)), ..self }
    }

    /// Some properties cannot have these values.
    pub(crate) fn invalid_properties<N: Into<String>>(
        properties: impl IntoIterator<Item = N>,
        description: impl Into<String>,
    ) -> SetError {
        let properties: Vec<String> = properties.into_iter().map(Into::into).collect();
        SetError::new("invalidProperties", description).with("properties", json!(properties))
    }

    /// The names and the description of an `invalidProperties`.
    pub(crate) fn properties(&self) -> Option<(&[Value], &str)> {
        match (self.kind, &self.more) {
            ("invalidProperties", Some((_, Value::Array(names)))) => Some((names, &self.description)),
            _ => None,
        }
    }

    /// The account has no such blob.
    pub(crate) fn blob_not_found(id: &str) -> SetError {
        SetError::new("blobNotFound", "no such blob").with("notFound", json!([id]))
    }

    pub(crate) fn to_json(&self) -> Value {
        let mut error = Map::new();
        error.insert("type".into(), json!(self.kind));
        error.insert("description".into(), json!(self.description));
        error.extend(self.more.clone().map(|(name, value)| (name.to_owned(), value)));
        Value::Object(error)
    }
}

/// What hinders a whole method hinders its objects.
impl From<MethodError> for SetError {
    fn from(error: MethodError) -> SetError {
        SetError::new(error.kind, error.description)
    }
}
