//! Errors as problem details (RFC 9457).

use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use mail_api::admin::AdminError;
use mail_api::gate::GateError;
use mail_api::mail::LoginError;
use serde::Serialize;
use utoipa::ToSchema;

pub const MEDIA_TYPE: &str = "application/problem+json";

/// Why a handler ends without its output.
#[derive(Clone, Debug)]
pub enum Problem {
    Failed(Kind, String),
    /// An earlier request with this idempotency key has made the change.
    Replayed,
}

/// The problem types. Clients depend on their names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    InvalidRequest,
    Unauthenticated,
    Forbidden,
    NoRole,
    CrossSite,
    Network,
    ConfirmationRequired,
    WrongCredentials,
    CodeNeeded,
    WrongCode,
    NotFound,
    MethodNotAllowed,
    Exists,
    TooLarge,
    UnsupportedMediaType,
    Refused,
    Throttled,
    Internal,
    Unavailable,
}

/// An error (RFC 9457).
#[derive(Serialize, ToSchema)]
#[schema(as = Problem)]
pub struct Details {
    /// `urn:mailnode:problem:` and a stable name, such as `not-found`.
    r#type: String,
    title: &'static str,
    status: u16,
    /// For people. The wording may change.
    detail: String,
}

impl Kind {
    pub fn because(self, detail: impl Into<String>) -> Problem {
        Problem::Failed(self, detail.into())
    }

    fn describe(self) -> (u16, &'static str, &'static str) {
        match self {
            Kind::InvalidRequest => (400, "invalid-request", "Invalid request"),
            Kind::Unauthenticated => (401, "unauthenticated", "Not authenticated"),
            Kind::Forbidden => (403, "forbidden", "Not allowed for this role"),
            Kind::NoRole => (403, "no-role", "Not an administrator"),
            Kind::CrossSite => (403, "cross-site", "Cross-site request"),
            Kind::Network => (403, "network", "Not allowed from this network"),
            Kind::ConfirmationRequired => (403, "confirmation-required", "Confirmation required"),
            Kind::WrongCredentials => (403, "wrong-credentials", "Wrong credentials"),
            Kind::CodeNeeded => (403, "code-needed", "One-time password required"),
            Kind::WrongCode => (403, "wrong-code", "Wrong one-time password"),
            Kind::NotFound => (404, "not-found", "Not found"),
            Kind::MethodNotAllowed => (405, "method-not-allowed", "Method not allowed"),
            Kind::Exists => (409, "exists", "Already exists"),
            Kind::TooLarge => (413, "too-large", "Request too large"),
            Kind::UnsupportedMediaType => (415, "unsupported-media-type", "Unsupported media type"),
            Kind::Refused => (422, "refused", "Refused"),
            Kind::Throttled => (429, "throttled", "Too many requests"),
            Kind::Internal => (500, "internal", "Internal error"),
            Kind::Unavailable => (503, "unavailable", "Temporarily unavailable"),
        }
    }
}

impl Problem {
    pub fn unexpected_reply() -> Problem {
        Kind::Internal.because("unexpected reply to an admin command")
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let Problem::Failed(kind, detail) = self else {
            return (StatusCode::NO_CONTENT, [("idempotent-replayed", "true")]).into_response();
        };
        let (status, name, title) = kind.describe();
        let advice = match kind {
            Kind::Unauthenticated => Some([(header::WWW_AUTHENTICATE, "Bearer realm=\"api\"")]),
            Kind::Throttled | Kind::Unavailable => Some([(header::RETRY_AFTER, "5")]),
            _ => None,
        };
        let details = Details { r#type: format!("urn:mailnode:problem:{name}"), title, status, detail };
        let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let headers = [(header::CONTENT_TYPE, MEDIA_TYPE), (header::CACHE_CONTROL, "no-store")];
        (status, headers, advice, axum::Json(details)).into_response()
    }
}

impl From<AdminError> for Problem {
    fn from(error: AdminError) -> Problem {
        let kind = match error {
            AdminError::Refused(_) => Kind::Refused,
            AdminError::NotFound(_) => Kind::NotFound,
            AdminError::Exists(_) => Kind::Exists,
            AdminError::Forbidden(_) => Kind::Forbidden,
            AdminError::Unavailable(_) => Kind::Unavailable,
            AdminError::Version(_) => Kind::Internal,
        };
        kind.because(error.to_string())
    }
}

impl From<GateError> for Problem {
    fn from(error: GateError) -> Problem {
        let kind = match error {
            GateError::Admin(error) => return error.into(),
            GateError::Unauthenticated => Kind::Unauthenticated,
            GateError::NoRole => Kind::NoRole,
            GateError::Throttled => Kind::Throttled,
            GateError::Login(LoginError::CodeNeeded) => Kind::CodeNeeded,
            GateError::Login(LoginError::WrongCode) => Kind::WrongCode,
            GateError::Login(LoginError::Unavailable) => Kind::Unavailable,
            GateError::Login(_) => Kind::WrongCredentials,
        };
        kind.because(error.to_string())
    }
}
